# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What happens to a swarm: events, and the playbooks with which the runbooks answer them.

An episode begins with working applications, and `mend` returns to that afterwards.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace

from helpers.backup import is_healthy
from helpers.gossip import wait_for_rotations
from helpers.restore import knows_of_loss
from soak import promises
from soak.promises import Run, Violation
from soak.records import SUFFIX, Record, copies_in
from soak.session import DEPLOYMENT, FULL, KILLED, OVERLAP, SLOW, Abandoned, Request, Session
from soak.stacks import SECRET
from soak.world import World, within

from quorate_lab import Host
from quorate_lab.process import in_parallel


@dataclass(frozen=True)
class Episode:
    """
    Attributes:
        fits: Whether it can happen to a swarm with so many managers and workers.
        weight: How often it is chosen.
        position: Negative if it must be the first of a history, positive if the last.
    """

    happen: Callable[[Session], None]
    disturbances: tuple[str, ...]
    fits: Callable[[int, int], bool]
    weight: float
    position: int


EPISODES: dict[str, Episode] = {}


def episode(
    *disturbances: str, managers: Collection[int] = (1, 3), workers: int = 0, weight: float = 1, position: int = 0
) -> Callable[[Callable[[Session], None]], None]:
    """Register an episode for swarms with one of these numbers of *managers*, and at least so many *workers*."""

    def register(happen: Callable[[Session], None]) -> None:
        def fits(has_managers: int, has_workers: int) -> bool:
            return has_managers in managers and has_workers >= workers

        EPISODES[happen.__name__] = Episode(happen, disturbances, fits, weight, position)

    return register


def mend(session: Session) -> None:
    """Do what an operator does after an incident. The applications must work afterwards."""
    world = session.world
    world.settle()
    if not world.problems(patience=10) and not world.drained and not world.leftovers():
        return
    advice = _consult_health(session)
    world.activate()
    world.settle()
    destroyed = world.destroyed()
    if destroyed:
        stacks = sorted({world.services[record.service].stack for record in destroyed})
        nodes = ",".join(f"{name}={name}" for name in world.lab.hosts)
        request = _restore_data(session, stacks)
        session.play(replace(request, variables={**request.variables, "restore_data_nodes": nodes}))
    if world.problems(patience=10) or world.leftovers():
        services = ",".join(promises.services_to_send_back(advice))
        variables = {"bring_nodes_back_send_back": services} if services else {}
        session.play(Request("bring_nodes_back", variables, asked=_everything(world)))
    problems = world.problems(patience=30)
    if problems:
        session.report(Violation(8, f"after every remedy, {problem.message}") for problem in problems)
        raise Abandoned


def _consult_health(session: Session) -> Run:
    """Run `health`, and paste its docker commands. A deployment then ends the pins that these have added."""
    world = session.world
    run = session.play(Request("health", {"health_fault_tolerance": 0}, must_succeed=False))
    commands = promises.remedies(run, [*world.services, *world.lab.hosts])
    for command in commands:
        session.paste(command)
    if commands:
        world.deploy()
    return run


def _everything(world: World) -> list[str]:
    """The services that a recovery brings back. A global one starts on a fresh host without its data, as documented."""
    return [name for name, service in world.services.items() if service.replicas or not service.mounts]


def _data_stacks(world: World) -> list[str]:
    return sorted({service.stack for service in world.services.values() if service.mounts})


def _latest(session: Session) -> dict[str, Record]:
    """For each stream, what the newest complete point that has it must restore."""
    complete = [point for point in session.points if point.is_complete]
    return {record.stream: record for point in complete for record in session.acknowledged[point.id]}


def _back_up(session: Session, *, anew: bool = False) -> None:
    """Make a recovery point, unless all data is in one."""
    if anew or session.world.ledger.due().keys() - _latest(session).keys():
        known = {point.id for point in session.points}
        session.play(Request("backup_data"))
        session.require(any(each.is_complete and each.id not in known for each in session.points), "there is a point")


def _restore_data(session: Session, stacks: Sequence[str]) -> Request:
    services = [name for name, service in session.world.services.items() if service.stack in stacks]
    due = session.world.ledger.due()
    records = [each for each in _latest(session).values() if each.service in services and each.stream in due]
    selection = ",".join(f"stack/{stack}" for stack in stacks)
    return Request("restore_data", {"restore_data": selection}, asked=services, restores=records)


def _replace(session: Session, names: Sequence[str], *, keep_addresses: bool) -> None:
    """Destroy hosts and boot fresh ones, which may have the other image store."""
    world = session.world
    version = world.lab.engine.partition("+")[0]
    engine = version if version == "20.10" else session.rng.choice((version, f"{version}+containerd"))
    is_provisioned = session.rng.random() < 0.5
    where = "the same" if keep_addresses else "new"
    session.note(f"lose {', '.join(names)}; fresh hosts have engine {engine} and {where} addresses")
    world.destroy([name for name in names if name in world.lab.hosts])
    for name in names:
        world.add(name, engine, keeps_address=keep_addresses)
        if is_provisioned:
            world.provision(name)


def _restore(session: Session, names: Sequence[str], *, keep_addresses: bool, **source: object) -> None:
    """Lose these hosts, among them all managers, and restore the newest recovery point."""
    world = session.world
    variables: dict[str, object] = {"swarm_recovery_point": "latest", **source}
    if not keep_addresses:
        variables["restore_move_address"] = True
        variables["restore_lost_managers"] = [world.addresses[name] for name in world.managers]
    cluster = world.swarm().settings["ID"]
    world.has_quorum = False
    _replace(session, names, keep_addresses=keep_addresses)
    records = [_latest(session)[record.stream] for record in world.destroyed()]
    session.operate(Request("restore", variables, asked=world.services, restores=records, joins=names))
    session.require(world.swarm().settings["ID"] == cluster, "the swarm has its former ID")
    _require_quorum(session)


def _require_quorum(session: Session) -> None:
    hosts = session.world.lab.hosts
    is_whole = within(30, lambda: all(is_healthy(hosts[name]) for name in session.world.managers))
    session.require(is_whole, "every manager is reachable and every node is ready")


def _cold_backup() -> Request:
    return Request("backup", {"backup_method": "cold", "backup_allow_control_plane_outage": True})


@episode(KILLED, DEPLOYMENT, OVERLAP, weight=2)
def backup(session: Session) -> None:
    def archives() -> set[str]:
        return {name for machine in session.world.observe().machines.values() for name in machine.archives}

    known = archives()
    run = session.operate(session.rng.choice((Request("backup"), _cold_backup())), _cold_backup())
    session.require(run.status != 0 or archives() - known, "there is a new archive")


@episode(KILLED, DEPLOYMENT, OVERLAP, SLOW, FULL, weight=3)
def backup_data(session: Session) -> None:
    """All data, and then more often one stack, as before its upgrade."""
    session.operate(Request("backup_data"))
    stack = session.rng.choice(_data_stacks(session.world))
    for dummy in range(session.rng.choice((0, 2))):
        session.play(Request("backup_data", {"swarm_data_select": f"stack/{stack}"}, selected=[stack]))


@episode(KILLED, DEPLOYMENT, DEPLOYMENT, OVERLAP, SLOW, weight=4)
def restore_data(session: Session) -> None:
    world = session.world
    _back_up(session)
    stacks = _data_stacks(world)
    request = _restore_data(session, sorted(session.rng.sample(stacks, session.rng.randint(1, len(stacks)))))
    stored = [copy for point in session.points for copy in point.copies]

    def unsaved() -> list[Record]:
        due = [world.ledger.due()[record.stream] for record in request.restores]
        return [record for record in due if not any(copy.has(record) for copy in stored)]

    within(10, lambda: len(unsaved()) == len(request.restores))
    given_up = unsaved()
    run = session.operate(request, session.rng.choice((Request("backup_data"), request)))
    if run.status == 0 and session.twist.disturbance != OVERLAP:  # a point of the overlapping run has these records
        read = [copy for task in world.observe().tasks for copy in task.copies.values()]
        kept = [record.stream for record in given_up if any(copy.has(record) for copy in read)]
        session.require(not kept, f"the data of {', '.join(kept)} was replaced")


@episode(weight=0.5)
def remove_points(session: Session) -> None:
    _back_up(session, anew=True)
    if session.controller.has("remove_points"):
        point = session.rng.choice(session.points).id
        session.operate(Request("remove_points", {"remove_points_ids": point}, removes=point))
        session.require(point not in [each.id for each in session.points], f"{point} is removed")


@episode(KILLED, workers=1, weight=2)
def lost_worker(session: Session) -> None:
    world = session.world
    _back_up(session)
    name = session.rng.choice(world.workers)
    node = world.observe().machines[name].node_id
    session.note(f"lose {name}")
    world.destroy([name])
    world.settle()
    _consult_health(session)
    session.operate(Request("remove_node", {"remove_node_node": node, "remove_node_allow_stranded": True}))
    session.require(node not in [each["ID"] for each in world.swarm().nodes], f"{name} is removed")
    if world.destroyed():
        session.play(Request("backup_data", must_succeed=False))
    _replace(session, [name], keep_addresses=session.rng.random() < 0.5)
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
        session.operate(Request("unlock", must_succeed=not late, asked=_everything(world)))
        world.has_quorum = True
    world.settle()
    in_parallel(Host.start, [world.lab.hosts[name] for name in late])


@episode(KILLED, workers=1, weight=2)
def lost_managers(session: Session) -> None:
    _back_up(session, anew=True)
    _restore(session, session.world.managers, keep_addresses=session.rng.random() < 0.6)


@episode(workers=1, position=-1)
def aged_archive(session: Session) -> None:
    """The managers are lost when their archive is four rotations of the overlay keys old, which is two days."""
    _back_up(session, anew=True)
    wait_for_rotations(session.world.lab.hosts["m1"])
    _restore(session, session.world.managers, keep_addresses=True)


@episode(KILLED, SLOW, weight=3)
def total_loss(session: Session) -> None:
    _back_up(session, anew=True)
    _restore(session, list(session.world.lab.hosts), keep_addresses=session.rng.random() < 0.5)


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
    _back_up(session)
    survivor, *lost = session.rng.sample(world.managers, 3)
    variables = {"recover_quorum_lost_managers": [world.addresses[name] for name in lost]}
    world.has_quorum = False
    _replace(session, lost, keep_addresses=session.rng.random() < 0.5)
    within(60, lambda: knows_of_loss(world.lab.hosts[survivor]))
    variables["recover_quorum_settle_timeout"] = 10
    session.operate(Request("recover_quorum", variables, asked=_everything(world), joins=lost))
    _require_quorum(session)


@episode(KILLED, DEPLOYMENT, OVERLAP, weight=2)
def maintain(session: Session) -> None:
    tasks = session.controller.home / "restart.yml"
    tasks.write_text("- name: Restart the engine\n  ansible.builtin.command: systemctl restart docker\n")
    work = session.rng.choice(({"maintain_reboot": "always"}, {"maintain_tasks": str(tasks)}))
    variables = {**work, "maintain_allow_outage": True, "maintain_pause_after": 2}
    run = session.operate(Request("maintain", variables), _cold_backup())
    labels = [label for node in session.world.swarm().nodes for label in node["Spec"]["Labels"]]
    session.require(run.status != 0 or "quorate.swarm.maintained" in labels, "a node is maintained")


@episode(KILLED, managers=[3])
def rejoin_manager(session: Session) -> None:
    world = session.world
    name = session.rng.choice(world.managers)
    node = world.observe().machines[name].node_id
    session.operate(Request("rejoin_manager", {"rejoin_manager_host": name, "rejoin_manager_even_if_healthy": True}))
    session.require(world.observe().machines[name].node_id != node, f"{name} is a new node")
    _require_quorum(session)


@episode(KILLED)
def move_manager(session: Session) -> None:
    world = session.world
    name = session.rng.choice(world.managers)
    session.note(f"give {name} another address")
    world.renumber(name)
    world.settle(absent=world.workers if len(world.managers) == 1 else ())
    moved = {problem.service for problem in world.problems() if problem.kind == promises.LEFT}
    session.operate(Request("move_manager", must_succeed=not moved, asked=_everything(world)))
    addresses = [node.get("ManagerStatus", {}).get("Addr") for node in world.swarm().nodes]
    session.require(f"{world.addresses[name]}:2377" in addresses, f"{name} has its new address")
    _require_quorum(session)


@episode(KILLED)
def spare_worker(session: Session) -> None:
    """A worker joins, takes tasks without data, and is removed again."""
    world = session.world
    session.note("boot w9")
    world.add("w9", world.lab.engine)
    session.play(Request("bootstrap", joins=["w9"]))
    method = session.rng.choice(("force_update", "scale"))
    session.operate(Request("rebalance", {"rebalance_services": "*", "rebalance_method": method}))
    world.members.remove("w9")
    session.play(Request("remove_node", {"remove_node_node": "w9"}))
    session.require(len(world.swarm().nodes) == len(world.members), "w9 is removed")
    world.destroy(["w9"])
    for record in world.ledger.due().values():
        if record.slot == "w9":
            world.ledger.forget(record.stream)


@episode(KILLED, workers=1)
def drain_manager(session: Session) -> None:
    """It must refuse or name the service if a task has data there."""
    world = session.world
    with_data = {task.host for task in world.observe().tasks if task.copies and world.services[task.service].replicas}
    name = session.rng.choice([name for name in world.managers if name not in with_data] or world.managers)
    world.drained.add(name)
    run = session.operate(Request("drain_managers", {"drain_managers_nodes": name}, name not in with_data))
    session.require(run.status != 0 or within(15, lambda: not world.observe().machines[name].tasks), f"{name} is idle")
    world.activate()


@episode(workers=1, weight=1.5)
def drained_by_hand(session: Session) -> None:
    world = session.world
    name = session.rng.choice(sorted({task.host for task in world.observe().tasks if task.copies}))
    session.note(f"drain {name} by hand")
    world.drain(name)


@episode(KILLED)
def renew_trust(session: Session) -> None:
    former = session.world.swarm().settings["TLSInfo"]["TrustRoot"]
    session.operate(Request("renew_trust", {"renew_trust_older_than": 0}))
    session.require(session.world.swarm().settings["TLSInfo"]["TrustRoot"] != former, "the root CA is new")


@episode(KILLED)
def rotate_unlock_key(session: Session) -> None:
    """A swarm without autolock gets it."""
    former = session.world.ask("GET", "/swarm/unlockkey")["UnlockKey"]
    session.operate(Request("rotate_unlock_key", {} if former else {"rotate_unlock_key_autolock": "enabled"}))
    session.require(session.world.ask("GET", "/swarm/unlockkey")["UnlockKey"] != former, "the unlock key is new")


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
    moved = any(problem.kind == promises.LEFT for problem in world.problems())
    session.operate(Request("repair", must_succeed=not moved, asked=_everything(world)))
    _require_quorum(session)


@episode(managers=[3])
def stopped_manager(session: Session) -> None:
    world = session.world
    name = session.rng.choice(world.managers)
    session.note(f"stop the engine of {name}")
    world.stop_engine(name)
    world.settle()
    variables = {"health_remedy": "restart", "health_settle_timeout": 10}
    session.operate(Request("health", variables, must_succeed=False, asked=_everything(world)))
    _require_quorum(session)


@episode(KILLED, weight=1.5)
def removed_stack(session: Session) -> None:
    world = session.world
    stack = session.rng.choice(["front", *_data_stacks(world)])
    services = [name for name, service in world.services.items() if service.stack == stack]
    session.note(f"remove the stack {stack}")
    for name in services:
        world.ask("DELETE", f"/services/{name}")
    if stack == "front":
        world.ask("DELETE", f"/secrets/{SECRET}")
    within(30, lambda: not any(task.service in services for task in world.observe().tasks))
    session.operate(Request("bring_back", {"bring_back": f"stack/{stack}"}, asked=services))


@episode(KILLED, position=1)
def replay(session: Session) -> None:
    """The applications move to a new swarm on fresh hosts."""
    world = session.world
    _back_up(session, anew=True)
    names = list(world.lab.hosts)
    world.has_quorum = False
    _replace(session, names, keep_addresses=False)
    session.play(Request("bootstrap", {"bootstrap_autolock": session.rng.random() < 0.5}))
    variables = {"swarm_recovery_point": "latest", "replay_start": True}
    records = [_latest(session)[stream] for stream in world.ledger.due()]
    session.operate(Request("replay", variables, asked=world.services, restores=records, joins=names))


@episode(KILLED, KILLED, OVERLAP, weight=2)
def second_repository(session: Session) -> None:
    """It catches up with an earlier point, and all later backups of the history copy to it."""
    _back_up(session)
    session.add_second_repository()
    session.operate(Request("backup_data"))


@episode(KILLED, SLOW, weight=2)
def lost_repository(session: Session) -> None:
    """All hosts are lost with the first repository."""
    session.add_second_repository()
    _back_up(session, anew=True)
    source = session.lose_repository()
    _restore(session, list(session.world.lab.hosts), keep_addresses=session.rng.random() < 0.5, **source)


@episode(weight=0.5)
def list_backups(session: Session) -> None:
    _back_up(session)
    if session.controller.has("list_backups"):
        run = session.look(Request("list_backups", {"list_backups_require_all": True}))
        for point in [*session.points, *(session.second.points() if session.second else ())]:
            session.require(point.id in run.output, f"{point.id} is listed")


@episode(KILLED, SLOW)
def restore_files(session: Session) -> None:
    """One volume goes into a directory of any host. Every history has a service with such a volume."""
    world = session.world
    _back_up(session)
    if not session.controller.has("restore_files"):
        return
    names = [
        name for name in ("pinned_db", "unpinned_db", "slots_db", "dumps_db", "cached_db") if name in world.services
    ]
    service, host = world.services[session.rng.choice(names)], session.rng.choice(world.hosts)
    variables = {
        "restore_files_source": service.mounts[0]["Source"].replace("{{.Task.Slot}}", "1"),
        "restore_files_directory": "/opt/restored",
        "restore_files_host": host.name,
    }
    session.look(Request("restore_files", variables))
    record = _latest(session)[service.streams("1")[0]]
    files = (host.disk / "opt/restored").glob(f"*.restored-*/*{SUFFIX}")
    is_restored = any(copy.has(record) for file in files for copy in copies_in(file.read_bytes()))
    session.require(is_restored, f"the restored files have {record}")


@episode(KILLED, KILLED, KILLED, OVERLAP, weight=3)
def move_data(session: Session) -> None:
    """A stack moves to a new worker. The operator then writes the printed constraint into its file."""
    world = session.world
    if not session.controller.has("move_data"):
        return
    stack = session.rng.choice([each for each in _data_stacks(world) if each not in ("everywhere", "built")])
    services = [service for service in world.services.values() if service.stack == stack]
    session.note("boot w8")
    world.add("w8", world.lab.engine)
    session.play(Request("bootstrap", joins=["w8"]))
    world.services.update({each.name: replace(each, pin="hostname") for each in services if each.pin == "label"})
    world.deploy()
    moved = [replace(each, pin=world.services[each.name].pin or "hostname", homes=("w8",)) for each in services]
    variables = {"move_data": f"stack/{stack}", "move_data_target": "w8", "move_data_bind_mounts": True}
    session.twist = replace(session.twist, step=session.rng.randint(2, 13))  # a move has many more steps than most
    request = Request("move_data", variables, asked=[each.name for each in services], redefines=moved)
    session.operate(request, session.rng.choice((Request("backup_data"), request)))
    hosts = {task.host for task in world.observe().tasks if task.service in request.asked}
    session.require(hosts == {"w8"}, f"{stack} runs on w8")
    session.require(not world.swarm().settings["Spec"]["Labels"], "the move is no longer recorded")
    world.deploy()
