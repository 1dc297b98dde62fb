# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hosts fail or are lost."""

from __future__ import annotations

from helpers.gossip import wait_for_rotations
from helpers.restore import knows_of_loss
from soak.episodes.operator import (
    back_up,
    consult_health,
    everything,
    lose_all_hosts,
    pass_time,
    replace_for_restore,
    replace_hosts,
    require_quorum,
    restore,
    take_backup,
)
from soak.episodes.registry import episode
from soak.problems import LEFT
from soak.session import KILLED, SLOW, Request, Session
from soak.world import within

from quorate_lab import Host
from quorate_lab.process import in_parallel


@episode(KILLED, workers=1, weight=2)
def lost_worker(session: Session) -> None:
    world = session.world
    back_up(session)
    name = session.rng.choice(world.workers)
    node = world.observe().machines[name].node_id
    session.note(f"lose {name}")
    world.destroy([name])
    world.settle()
    consult_health(session)
    session.operate(Request("remove_node", {"remove_node_node": node, "remove_node_allow_stranded": True}))
    session.require(node not in [each["ID"] for each in world.swarm().nodes], f"{name} is removed")
    if world.destroyed():
        session.play(Request("backup_data", must_succeed=False))
    replace_hosts(session, [name], keep_addresses=session.rng.random() < 0.5)
    session.play(Request("bring_nodes_back", must_succeed=not world.problems(), joins=[name]))
    world.members.add(name)
    world.label(name)
    world.deploy()


@episode(KILLED, weight=3)
def power_failure(session: Session) -> None:
    world = session.world
    late = [name for name in world.workers if session.rng.random() < 0.7]
    session.note(f"cut the power of all hosts{''.join(f'; {name} boots late' for name in late)}")
    in_parallel(Host.kill, world.hosts)
    in_parallel(Host.start, [host for host in world.hosts if host.name not in late])
    if any(machine.role == "locked" for machine in world.observe().machines.values()):
        world.has_quorum = False
        session.operate(Request("unlock", must_succeed=not late, asked=everything(world)))
        world.has_quorum = True
    world.settle()
    in_parallel(Host.start, [world.lab.hosts[name] for name in late])


@episode(KILLED, workers=1, weight=2)
def lost_managers(session: Session) -> None:
    pass_time(session)
    restore(session, session.world.managers, keep_addresses=session.rng.random() < 0.6)


@episode(workers=1, position=-1)
def aged_archive(session: Session) -> None:
    """The managers are lost when their archive is four rotations of the overlay keys old, which is two days."""
    back_up(session, anew=True)
    wait_for_rotations(session.world.lab.hosts["m1"])
    restore(session, session.world.managers, keep_addresses=True)


@episode(KILLED, SLOW, weight=3)
def total_loss(session: Session) -> None:
    pass_time(session)
    lose_all_hosts(session)


@episode(KILLED, managers=[1])
def restore_in_place(session: Session) -> None:
    """The only manager returns to an archive, and loses the secrets that are newer."""
    world = session.world
    copies = session.controller.home / "copies"
    session.play(Request("backup", {"swarm_copies": str(copies)}))
    names = [f"newer_{number}" for number in range(session.rng.randint(1, 6))]
    session.note(f"create {len(names)} secrets")
    for name in names:
        world.create_secret(name)
    variables = {"restore_host": "m1", "swarm_archive": f"{copies}/latest", "restore_replace_state": True}
    session.operate(Request("restore", variables, asked=world.services))
    session.require(not world.swarm().objects.keys() & set(names), "the newer secrets are gone")


@episode(KILLED, managers=[3], weight=2)
def lost_quorum(session: Session) -> None:
    world = session.world
    back_up(session)
    survivor, *lost = session.rng.sample(world.managers, 3)
    variables = {"recover_quorum_lost_managers": [world.addresses[name] for name in lost]}
    world.has_quorum = False
    replace_hosts(session, lost, keep_addresses=session.rng.random() < 0.5)
    within(60, lambda: knows_of_loss(world.lab.hosts[survivor]))
    variables["recover_quorum_settle_timeout"] = 10
    session.operate(Request("recover_quorum", variables, asked=everything(world), joins=lost))
    require_quorum(session)


@episode(KILLED, weight=1.5)
def damaged_manager(session: Session) -> None:
    world = session.world
    name = session.rng.choice(world.managers)
    file = session.rng.choice(("state.json", "worker/tasks.db", "certificates/swarm-node.crt"))
    session.note(f"stop the engine of {name}, and overwrite its {file}")
    world.has_quorum = len(world.managers) > 1
    world.stop_engine(name)
    path = world.lab.hosts[name].docker_directory / "swarm" / file
    path.write_bytes(bytes(path.stat().st_size))
    world.settle()
    moved = any(problem.kind == LEFT for problem in world.problems())
    session.operate(Request("repair", must_succeed=not moved, asked=everything(world)))
    require_quorum(session)


@episode(managers=[3])
def stopped_manager(session: Session) -> None:
    world = session.world
    name = session.rng.choice(world.managers)
    session.note(f"stop the engine of {name}")
    world.stop_engine(name)
    world.settle()
    variables = {"health_remedy": "restart", "health_settle_timeout": 10}
    session.operate(Request("health", variables, must_succeed=False, asked=everything(world)))
    require_quorum(session)


@episode(KILLED, position=2)
def replay(session: Session) -> None:
    """The applications move to a new swarm on fresh hosts."""
    world = session.world
    back_up(session, anew=True)
    names = list(world.lab.hosts)
    world.has_quorum = False
    content = replace_for_restore(session, names, keep_addresses=False)
    session.play(Request("bootstrap", {"bootstrap_autolock": session.rng.random() < 0.5}))
    variables = {"swarm_recovery_point": "latest", "replay_start": True}
    records = [session.latest()[record.stream] for record in world.destroyed()]
    take_backup(session, Request("replay", variables, asked=world.services, restores=records, joins=names), content)
    back_up(session, anew=True)  # the earlier points belong to another swarm


@episode(KILLED, SLOW, weight=2)
def lost_repository(session: Session) -> None:
    """All hosts are lost with the first repository."""
    session.add_second_repository()
    back_up(session, anew=True)
    source = session.lose_repository()
    restore(session, list(session.world.lab.hosts), keep_addresses=session.rng.random() < 0.5, **source)
