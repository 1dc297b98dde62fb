# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep tasks with their local data when a swarm gets its quorum back, and release them once their nodes are back.

Nothing can be written before the quorum. After it, Swarm starts the replacement of a task that has died after the restart
delay (5 s by default), and replaces the tasks of a node that stays away after 30 s. A hold within that time prevents the move.
"""

from __future__ import annotations

import dataclasses
import functools
import time
import typing as t

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import Task
from ...engine.services.activity import abandoned_tasks, has_started
from ...engine.services.placement import ENDED, REPLACED, is_active, qualifies
from ...engine.services.purpose import Purpose, purpose_of, restart_condition
from ...engine.services.running_tasks import by_service
from ...engine.services.storage import Policy
from ...errors import ELECTION_ERRORS, SwarmError, TimedOut
from ...module import Host
from ...moment import moment_text
from ...results.hold import HoldResult
from ...wait import wait_for, watch
from ...workloads.impact import Effect, Event, Fate, impact_of
from ...workloads.overrides.hold_label import HOLD, Hold, with_hold
from ...workloads.overrides.parking_label import PARKED
from ...workloads.overrides.placing_label import PLACING
from ...workloads.workload import Workloads, read_workloads, shared_storage
from .hold import REPORTED, NodeHolds, release

#: Seconds after which a new leader lists every node as ready or down, with a margin.
_NODES_KNOWN_IN = 45
#: Seconds for which a request is repeated while the managers elect a leader.
_ELECTION = 30


class _AlreadyHeld(Exception):
    """Another manager has already held the service."""


def endangered(workloads: Workloads) -> list[Effect]:
    """Return the tasks that Swarm may now start without their data. Each has a hold, or the obstacle to one. Pure."""
    history = by_service(workloads.tasks)
    effects: list[Effect] = []
    for service in workloads.services:
        if "Replicated" in service["Spec"]["Mode"] and not _is_controlled(service["Spec"]):
            if purpose_of(service["Spec"]) is Purpose.JOB:  # a hold could start it, and it may run anywhere
                continue
            if restart_condition(service["Spec"]) == "none":  # Swarm starts no task that could move
                continue
            effects += _effects_on(workloads, service, history[service["ID"]])
    return effects


def _is_controlled(spec: Json) -> bool:
    """Whether an operation already decides where the tasks of a service start."""
    return not {HOLD, PARKED, PLACING}.isdisjoint(spec.get("Labels") or {})


def _effects_on(workloads: Workloads, service: Json, history: t.Sequence[Task]) -> list[Effect]:
    template = service["Spec"]["TaskTemplate"]
    allowed = {place.node.id for place in workloads.places if qualifies(place, template)}
    tasks = [task for task in _last_started(history) if task.node_id in allowed]
    nodes = {task.node_id for task in tasks}
    if len(nodes) > 1:  # a hold serves one node, so spend it on the node that needs it
        nodes = {task.node_id for task in tasks if _has_stopped(task) or workloads.nodes[task.node_id].state != "ready"}
    as_before = [dataclasses.replace(task, state="running", desired="running") for task in tasks]
    as_before += abandoned_tasks(service["Spec"], history)
    impact = impact_of(dataclasses.replace(workloads, services=[service], tasks=as_before), nodes, Event.RESTART)
    return impact.with_fate(Fate.KEPT, Fate.LEAVES_DATA)


def _last_started(history: t.Iterable[Task]) -> list[Task]:
    """Return the newest started task of each slot that should run."""
    ordered = sorted(history, key=lambda task: task.created)
    wanted = {task.slot for task in ordered if task.desired not in REPLACED}
    return list({task.slot: task for task in ordered if task.slot in wanted and has_started(task)}.values())


def _has_stopped(task: Task) -> bool:
    return task.state in ENDED or task.desired in REPLACED


def _read_endangered(engine: Engine, policy: Policy) -> list[Effect]:
    """Read the tasks that may start without their data. This manager's shared storage counts for all: no other can be asked in time."""
    workloads = read_workloads(engine, policy)
    shared = dict.fromkeys(workloads.nodes, shared_storage(engine))
    return endangered(dataclasses.replace(workloads, shared=shared))


def hold_after_outage(engine: Engine, policy: Policy, *, check: bool = False) -> HoldResult:
    """Hold every task with local data on the node where it last ran. Several managers may do this at once."""
    written: list[str] = []

    def attempt() -> list[Effect]:
        effects = _read_endangered(engine, policy)
        for effect in effects:
            if effect.hold and (check or _write_once(engine, effect, effect.hold)):
                written.append(effect.service)
        return effects

    attempted = "hold the tasks with local data"
    effects = wait_for(attempt, lambda dummy: True, attempted=attempted, timeout=_ELECTION, tolerate=ELECTION_ERRORS)
    unheld = [effect.where + ", and cannot be held there: " + effect.obstacle for effect in effects if not effect.hold]
    return HoldResult(changed=bool(written), services=sorted(written), impact=unheld)


def try_to_hold(host: Host) -> bool:
    """Hold the tasks with local data on their nodes after an outage. Returns whether a service changed. A failure only warns."""
    try:
        with host.steps.step("hold tasks"):
            return hold_after_outage(host.engine, Policy.from_options(host.params), check=host.check).changed
    except SwarmError as error:
        host.warn(str(error))
        return False


def _write_once(engine: Engine, effect: Effect, wanted: Hold) -> bool:
    """Write a hold unless the service has one. A second write would keep a pending task pending (previous_spec.py)."""

    def change(spec: Json) -> dict[str, t.Any]:
        if _is_controlled(spec):
            raise _AlreadyHeld
        return with_hold(spec, dataclasses.replace(wanted, since=moment_text(), after_outage=True))

    try:
        engine.update_service(effect.service_id, change, attempted=f"hold service {effect.service}")
    except _AlreadyHeld:
        return False
    return True


def release_after_outage(engine: Engine, *, timeout: float, check: bool = False) -> HoldResult:
    """Release the holds that an outage caused, where the node is back and the tasks run. The result explains the others."""
    if not check:
        # Tasks without a hold are awaited too, so that the caller sees whether they have moved or stay down.
        probe = functools.partial(_has_unknown_nodes, engine)
        watch(probe, lambda found: not found, first=True, timeout=_NODES_KNOWN_IN, tolerate=ELECTION_ERRORS)
    reported_at = time.monotonic() + REPORTED
    released: list[str] = []
    waiting = []
    for node_id in _held_nodes(engine):
        held = NodeHolds(engine, node_id)
        if held.node is None or (held.node.state, held.node.availability) != ("ready", "active"):
            waiting.append(_describe_wait(held))
            continue
        try:
            if not check:
                release(engine, node_id, timeout=timeout, grace=max(0.0, reported_at - time.monotonic()))
            released += held.names
        except TimedOut as error:
            released += set(held.names).difference(NodeHolds(engine, node_id).names)
            waiting.append(str(error).rstrip("."))
    return HoldResult(changed=bool(released), services=sorted(released), impact=[], waiting=waiting)


def _held_nodes(engine: Engine) -> list[str]:
    holds = (Hold.of(service["Spec"].get("Labels")) for service in engine.services())
    return sorted({record.node for record in holds if record and record.after_outage})


def _has_unknown_nodes(engine: Engine) -> bool:
    unknown = {node.id for node in engine.nodes() if node.state == "unknown"}
    if not unknown:
        return False
    return not unknown.isdisjoint([*_held_nodes(engine), *(task.node_id for task in engine.tasks() if is_active(task))])


def _describe_wait(held: NodeHolds) -> str:
    if held.node is None:
        state = "has been removed"
    elif held.node.state == "ready":
        state = f"has the availability {held.node.availability}"
    else:
        state = f"is {held.node.state}"
    node = held.node.name if held.node else held.node_id
    where = say.text("{}: held on {}, which has the data and {}. ", ", ".join(held.names), node, state)
    command = say.playbook("bring_nodes_back")
    return where + say.text("Swarm will start the tasks when that node is back. Then release the hold: {}", command)
