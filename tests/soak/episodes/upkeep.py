# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Planned work on nodes and keys."""

from __future__ import annotations

from soak.episodes.operator import (
    cold_backup,
    everything,
    fresh_engine,
    require_quorum,
)
from soak.episodes.registry import episode
from soak.problems import LEFT, copies_in_place
from soak.services import GLOBAL, ON_MANAGER
from soak.session import DEPLOYMENT, KILLED, OVERLAP, Request, Session
from soak.world import within


@episode(KILLED, DEPLOYMENT, OVERLAP, weight=2)
def maintain(session: Session) -> None:
    tasks = session.controller.home / "restart.yml"
    tasks.write_text("- name: Restart the engine\n  ansible.builtin.command: systemctl restart docker\n")
    work = session.rng.choice(({"maintain_reboot": "always"}, {"maintain_tasks": str(tasks)}))
    known = [f"service_below_replicas:{name}" for name, each in session.world.services.items() if each.is_broken]
    known += session.known_jobs()
    variables = {**work, "maintain_allow_outage": True, "maintain_pause_after": 2, "swarm_accepted_findings": known}
    run = session.operate(Request("maintain", variables), cold_backup())
    labels = [label for node in session.world.swarm().nodes for label in node["Spec"]["Labels"]]
    session.require(run.status != 0 or "quorate.swarm.maintained" in labels, "a node is maintained")


@episode(KILLED, managers=[3])
def rejoin_manager(session: Session) -> None:
    world = session.world
    name = session.rng.choice(world.managers)
    node = world.observe().machines[name].node_id
    session.operate(Request("rejoin_manager", {"rejoin_manager_host": name, "rejoin_manager_even_if_healthy": True}))
    session.require(world.observe().machines[name].node_id != node, f"{name} is a new node")
    require_quorum(session)


@episode(KILLED)
def move_manager(session: Session) -> None:
    world = session.world
    name = session.rng.choice(world.managers)
    session.note(f"give {name} another address")
    world.renumber(name)
    world.settle(absent=world.workers if len(world.managers) == 1 else ())
    moved = {problem.service for problem in world.problems() if problem.kind == LEFT}
    session.operate(Request("move_manager", must_succeed=not moved, asked=everything(world)))
    addresses = [node.get("ManagerStatus", {}).get("Addr") for node in world.swarm().nodes]
    session.require(f"{world.addresses[name]}:2377" in addresses, f"{name} has its new address")
    require_quorum(session)


@episode(KILLED)
def spare_worker(session: Session) -> None:
    """A worker joins, takes tasks without data, and is removed again."""
    world = session.world
    session.note("boot w9")
    world.add("w9", fresh_engine(session))
    session.play(Request("bootstrap", joins=["w9"]))
    method = session.rng.choice(("force_update", "scale"))
    session.operate(Request("rebalance", {"rebalance_services": "*", "rebalance_method": method}))
    world.members.remove("w9")
    session.play(Request("remove_node", {"remove_node_node": "w9"}))
    session.require(len(world.swarm().nodes) == len(world.members), "w9 is removed")
    world.retire("w9")


@episode(KILLED, workers=1)
def drain_manager(session: Session) -> None:
    """It may refuse if a service has data there, or needs the only manager."""
    world = session.world
    state = world.observe()
    needed = {host for host in world.managers for each in world.services.values() if copies_in_place(state, each, host)}
    if (
        any(ON_MANAGER in each.rules for each in world.services.values() if each.replicas or each.mode == GLOBAL)
        and len(world.managers) == 1
    ):
        needed.add("m1")
    name = session.rng.choice([name for name in world.managers if name not in needed] or world.managers)
    world.drained.add(name)
    run = session.operate(Request("drain_managers", {"drain_managers_nodes": name}, name not in needed))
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
