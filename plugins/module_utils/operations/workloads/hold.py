# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep tasks with local data on a node while it is away, and make sure that its tasks run again afterwards.

A change of nothing but the placement replaces only the tasks whose nodes no longer meet it (docs/development/swarm_behaviour.md, Tasks).
So a hold restarts nothing, neither when it is placed nor when it is released. The exception is the first write through another
engine version, which may add fields to the spec and so replace every task. That always happens under the hold.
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
from ...engine.services.activity import resting_tasks
from ...engine.services.placement import REPLACED, is_active
from ...engine.services.previous_spec import forget_previous_spec
from ...engine.services.purpose import Purpose, is_scheduled, purpose_of
from ...engine.services.storage import Policy, local_data
from ...engine.services.task_errors import show_tasks
from ...errors import ELECTION_ERRORS, Refused, TimedOut
from ...moment import moment, moment_text
from ...wait import watch
from ...workloads.impact import Effect, Impact
from ...workloads.move_record import Move
from ...workloads.node_rules import IN_MAINTENANCE
from ...workloads.overlooked import nodes_with_room, waiting_tasks
from ...workloads.overrides.hold_label import HOLD, Hold, with_hold, without_hold
from ...workloads.overrides.parking_label import PARKED
from ...workloads.overrides.record_label import UNREADABLE
from ...workloads.overrides.registry import overrides_of, unreadable_labels
from ...workloads.overrides.spec_edits import with_label, without_label
from ...workloads.workload import read_workloads

#: Seconds after which the managers know of every task that has stopped on a node that is ready.
REPORTED = 30.0
#: Seconds after which a hold whose tasks have never stopped counts as abandoned.
_ABANDONED = 3600
#: Seconds in which the orchestrator replaces a dead task after an update.
_REPLACED_IN = 20
#: Seconds in which a global service gets a task on a node that has become active, if its restart policy allows one.
_GLOBAL_STARTS_IN = 10
#: Seconds after a write by which the orchestrator has begun the update that it causes.
_UPDATE_BEGINS_IN = 1.0
#: Seconds in which the scheduler places a waiting task, unless it has overlooked it.
PLACED_IN = 10
#: Every node meets it, so only the tasks without a node are replaced.
_ANY_NODE = "node.id!=none"


def hold(engine: Engine, impact: Impact, *, timeout: float = 120) -> None:
    """Keep the tasks with local data on their node during a stop, and note the tasks that Swarm may not restart.

    Raises Refused or TimedOut.
    """
    since = moment_text()
    fragile = [effect for effect in impact.effects if effect.may_stay_dead]
    if fragile:
        _require_readable_labels(engine, fragile)
    kept = [
        (effect, _renewed(engine, effect.service_id, effect.hold, since)) for effect in impact.effects if effect.hold
    ]
    for effect, wanted in kept:
        write_hold(engine, effect.service_id, effect.service, wanted)
    restarted = _wait_for_updates(engine, [effect.service_id for effect, dummy in kept], timeout=timeout)

    def task_ids(effect: Effect) -> tuple[str, ...]:
        tasks = engine.tasks(service_id=effect.service_id) if effect.service_id in restarted else effect.tasks
        return tuple(task.id for task in tasks if task.node_id == effect.node_id and is_active(task))

    for effect, wanted in kept:
        if effect.service_id in restarted:
            write_hold(engine, effect.service_id, effect.service, dataclasses.replace(wanted, tasks=task_ids(effect)))
    for node_id in sorted({effect.node_id for effect in fragile}):
        on_node = [effect for effect in fragile if effect.node_id == node_id]
        noted = tuple(task_id for effect in on_node for task_id in task_ids(effect))
        change = functools.partial(_with_node_label, Hold(node_id, since, noted))
        engine.update_node(node_id, change, attempted=f"record the tasks of node {node_id}")


def _renewed(engine: Engine, service_id: str, wanted: Hold, since: str) -> Hold:
    """Return the hold to write. If it replaces a move's hold on the same node, the move remains its owner."""
    earlier = Hold.of(engine.service(service_id)["Spec"].get("Labels"))
    owner = earlier.move if earlier and earlier.node == wanted.node else ""
    return dataclasses.replace(wanted, since=since, move=wanted.move or owner)


def _require_readable_labels(engine: Engine, fragile: t.Collection[Effect]) -> None:
    """Refuse if reviving these tasks would overwrite an unreadable hold label of their service or their node."""
    service_ids = {effect.service_id for effect in fragile}
    node_ids = {effect.node_id for effect in fragile}
    for service in engine.services():
        if service["ID"] in service_ids:
            without_hold(service["Spec"])
    for node in engine.nodes():
        if node.id in node_ids and HOLD in node.labels and Hold.of(node.labels) is None:
            command = say.command("docker node update --label-rm {} {}", HOLD, node.id)
            remedy = say.text("Use the release that wrote it, or run: {}", command)
            raise Refused(say.text("read the label {} of node {}", HOLD, node.name), UNREADABLE, remedy, label=HOLD)


def _wait_for_updates(engine: Engine, service_ids: t.Collection[str], *, timeout: float) -> set[str]:
    """Wait for the rolling updates that a write of these held services may have begun, and return their IDs."""
    if not service_ids:
        return set()
    time.sleep(_UPDATE_BEGINS_IN)

    def unfinished() -> dict[str, str]:
        own = (service for service in engine.services() if service["ID"] in service_ids and service.get("UpdateStatus"))
        return {
            service["ID"]: service["Spec"]["Name"]
            for service in own
            if service["UpdateStatus"].get("State") != "completed"
        }

    late = watch(
        unfinished,
        lambda names: not names,
        first={service_id: service_id for service_id in service_ids},
        timeout=timeout,
        tolerate=ELECTION_ERRORS,
    )
    if late:
        names = sorted(late.values())
        cause = f"Swarm began to replace the tasks of {' '.join(names)}, and has not finished after {timeout:g} s. They stay held"
        raise TimedOut("hold tasks on their node", cause, say.text("See {}, then run again", show_tasks(*names)))
    return {
        service["ID"] for service in engine.services() if service["ID"] in service_ids and service.get("UpdateStatus")
    }


def _with_node_label(note: Hold, spec: Json) -> dict[str, t.Any]:
    """Add these tasks to the hold label of a node, keeping those of an interrupted run."""
    earlier = Hold.of(spec.get("Labels")) or note
    merged = dataclasses.replace(note, tasks=tuple(sorted({*earlier.tasks, *note.tasks})))
    return with_label(spec, HOLD, merged.label())


def write_hold(engine: Engine, service_id: str, name: str, wanted: Hold | None) -> None:
    """Set or remove the hold of a service."""
    change = without_hold if wanted is None else functools.partial(with_hold, hold=wanted)
    attempted = f"change the placement of service {name}"
    engine.update_service(service_id, change, attempted=attempted)
    forget_previous_spec(engine, service_id, attempted=attempted)


class NodeHolds:
    """A snapshot of the holds on one node, and of the tasks that they concern."""

    def __init__(self, engine: Engine, node_id: str) -> None:
        self.engine = engine
        self.node_id = node_id
        self.services = {service["ID"]: service["Spec"] for service in engine.services()}
        found = {service_id: Hold.of(spec.get("Labels")) for service_id, spec in self.services.items()}
        self.holds = {service_id: record for service_id, record in found.items() if record and record.node == node_id}
        self.node = next((node for node in engine.nodes() if node.id == node_id), None)
        self.note = Hold.of(self.node.labels) if self.node else None
        self.records = [*self.holds.values(), *([self.note] if self.note else [])]
        self.tasks = [task for task in engine.tasks() if task.service_id in self.services] if self.records else []

    @functools.cached_property
    def of_move(self) -> set[str]:
        """The IDs of the services that the unfinished move holds here. Only that move releases them."""
        if not any(record.move for record in self.holds.values()):
            return set()
        move = Move.of(self.engine.swarm()["Spec"].get("Labels"))
        return {
            key for key, record in self.holds.items() if move and (record.move, record.node) == (move.id, move.source)
        }

    @property
    def names(self) -> list[str]:
        """Names of the held services that a release frees."""
        return sorted(self.services[service_id]["Name"] for service_id in self.holds.keys() - self.of_move)

    @property
    def unstopped(self) -> list[Task]:
        """The recorded tasks that Swarm has not replaced yet. Right after an engine start that may be stale."""
        before = {task_id for record in self.records for task_id in record.tasks}
        return [task for task in self.tasks if task.id in before and task.desired not in REPLACED]

    @property
    def dead(self) -> list[Task]:
        """The tasks in the node's hold label that have ended without a successor."""
        dead = []
        for task in self.tasks:
            if not self.note or task.id not in self.note.tasks or task.desired != "shutdown":
                continue
            spec = self.services[task.service_id]
            if PARKED in overrides_of(spec) or _needs_no_revival(spec, task):
                continue
            if not any(_replaces(other, task) for other in self.tasks):
                dead.append(task)
        return dead

    def starting(self, service_id: str) -> list[Task]:
        """Return the held tasks of a service that do not run yet."""
        slots = self.holds[service_id].slots
        own = [task for task in self.tasks if task.service_id == service_id and task.slot in slots]
        unawaited = own if self.holds[service_id].unawaited else resting_tasks(self.services[service_id], own)
        own = [task for task in own if not (task.node_id and task in unawaited)]
        return [task for task in own if task.desired not in REPLACED and task.state != "running"]

    def revive(self, *, with_global: bool = True) -> bool:
        """Let Swarm replace the tasks that their restart policy has left dead. Returns whether there were any."""
        interrupted = {service_id for service_id, record in self.holds.items() if record.reviving}
        wanted = {task.service_id for task in self.dead if task.slot or with_global} | interrupted
        for service_id in sorted(wanted):
            spec = self.services[service_id]
            if "Replicated" in spec["Mode"]:
                self._revive_slots(service_id, spec)
            else:
                self.engine.update_service(service_id, force_updated, attempted=f"restart service {spec['Name']}")
        return bool(wanted)

    def _revive_slots(self, service_id: str, spec: Json) -> None:
        """Restart a service's dead tasks by excluding the node for a moment: Swarm then replaces the tasks there, dead ones included, and no others."""
        before = Hold.of(spec.get("Labels"))
        during = dataclasses.replace(before or Hold(self.node_id, moment_text()), node=self.node_id, reviving=True)
        write_hold(self.engine, service_id, spec["Name"], during)
        watch(
            lambda: any(task.service_id == service_id for task in NodeHolds(self.engine, self.node_id).dead),
            lambda is_dead: not is_dead,
            first=True,
            timeout=_REPLACED_IN,
            tolerate=ELECTION_ERRORS,
        )
        after = dataclasses.replace(before, reviving=False) if before and before.slots else None
        write_hold(self.engine, service_id, spec["Name"], after)

    def lift(self, *, excluded: t.Container[str] = ()) -> None:
        """Remove the holds on this node without waiting for the tasks, except for the `excluded` services and those of a move."""
        for service_id, held in self.holds.items():
            remaining = dataclasses.replace(held, after_outage=False) if service_id in self.of_move else None
            if service_id not in excluded and remaining != held:
                write_hold(self.engine, service_id, self.services[service_id]["Name"], remaining)
        if not excluded:
            self.forget_note()

    def forget_note(self) -> None:
        if self.note:
            change = functools.partial(without_label, label=HOLD)
            self.engine.update_node(self.node_id, change, attempted=f"change node {self.node_id}")


def _needs_no_revival(spec: Json, ended: Task) -> bool:
    """Whether a task is that of a job which has done its work, or which its scheduler starts again."""
    return purpose_of(spec) is Purpose.JOB and (ended.state == "complete" or is_scheduled(spec))


def _replaces(other: Task, task: Task) -> bool:
    """Whether a task has replaced another in its slot."""
    return other.position == task.position and (other.desired not in REPLACED or other.created > task.created)


def force_updated(spec: Json) -> dict[str, t.Any]:
    """Return a service's spec with ForceUpdate raised, which restarts its tasks (docs/development/swarm_behaviour.md, Tasks)."""
    template = spec["TaskTemplate"]
    return {**spec, "TaskTemplate": {**template, "ForceUpdate": (template.get("ForceUpdate") or 0) + 1}}


def replace_overlooked(engine: Engine, node_id: str, own: t.Iterable[Task]) -> None:
    """Make Swarm replace the pending tasks in the slots of `own`, which the scheduler has not placed although their node has room.

    That replaces every waiting task of the service. So with local data, all must belong there, and fit nowhere else.
    """
    workloads = read_workloads(engine, Policy())
    slots = {task.position for task in own}
    for service in workloads.services:
        spec = service["Spec"]
        waiting = waiting_tasks(workloads, service)
        is_own = [task.position in slots for task in waiting]
        if (
            not any(is_own)
            or "Replicated" not in spec["Mode"]
            or PARKED in overrides_of(spec)
            or unreadable_labels(spec)
        ):
            continue
        takers = nodes_with_room(workloads, service)
        stays_with_data = all(is_own) and takers == {node_id}
        if stays_with_data or (node_id in takers and not local_data(spec, workloads.policy)):
            _replace_waiting(engine, service, {task.id for task in waiting}, node_id)


def _replace_waiting(engine: Engine, service: Json, task_ids: t.AbstractSet[str], node_id: str) -> None:
    """Replace pending tasks by adding a constraint for a moment. It is a hold, so that the next run undoes it if this one is killed."""

    def still_wait() -> bool:
        own = filter(is_active, engine.tasks(service_id=service["ID"]))
        return any(task.id in task_ids or not task.node_id for task in own)

    name = service["Spec"]["Name"]
    before = Hold.of(service["Spec"].get("Labels"))
    during = before or Hold(node_id, moment_text())
    write_hold(engine, service["ID"], name, dataclasses.replace(during, constraints=(*during.constraints, _ANY_NODE)))
    timeout = _REPLACED_IN * len(task_ids)
    watch(still_wait, lambda waits: not waits, first=True, timeout=timeout, tolerate=ELECTION_ERRORS)
    write_hold(engine, service["ID"], name, before)


def rewrite_held(engine: Engine, names: t.Mapping[str, str], *, timeout: float) -> None:
    """Write these held services again unchanged, because the first write through another engine version may replace every task."""
    for service_id, name in names.items():
        engine.update_service(service_id, dict, attempted=f"rewrite service {name}")
    _wait_for_updates(engine, names, timeout=timeout)


def release(engine: Engine, node_id: str, *, timeout: float, grace: float = REPORTED) -> list[str]:
    """Wait until the tasks of a node that is back run again, and undo their holds. Returns the names of these services.

    Args:
        engine: A manager.
        node_id: The node.
        timeout: Seconds for the tasks to start.
        grace: Seconds after which a task that still counts as running has not been stopped. 0 where that is known.

    Raises:
        TimedOut: Tasks do not run. Their services stay held, because Swarm would try them on other nodes.
    """
    first = held = NodeHolds(engine, node_id)
    if not held.records:
        return []

    def wait(done: t.Callable[[NodeHolds], bool], seconds: float) -> NodeHolds:
        return watch(lambda: NodeHolds(engine, node_id), done, first=held, timeout=seconds, tolerate=ELECTION_ERRORS)

    def late(seen: NodeHolds) -> list[Task]:
        stale = seen.unstopped if seen.node is None or seen.node.state != "ready" else []
        return [*seen.dead, *stale, *(task for service_id in seen.holds for task in seen.starting(service_id))]

    held = wait(lambda seen: seen.node is None or seen.node.state == "ready", timeout)
    held = wait(lambda seen: not seen.unstopped, grace)
    held = wait(lambda seen: all(task.slot for task in seen.dead), _GLOBAL_STARTS_IN)
    held.revive()
    patience = min(timeout, PLACED_IN)
    held = wait(lambda seen: not late(seen), patience)
    if any(not task.node_id for task in late(held)):
        replace_overlooked(engine, node_id, late(held))
    held = wait(lambda seen: not late(seen), timeout - patience)
    failing = {task.service_id: say.quoted(task.error or task.state) for task in late(held)}
    running = sorted(held.holds.keys() - failing.keys())
    rewrite_held(engine, {key: held.services[key]["Name"] for key in running}, timeout=timeout)
    held.lift(excluded=failing)
    if failing:
        causes = sorted(say.text("{} ({})", held.services[key]["Name"], error) for key, error in failing.items())
        raise TimedOut(
            say.text("start the tasks of {} again", held.node.name if held.node else node_id),
            say.text(
                "not running after {:g} s: {}. Services with local data stay held on that node",
                timeout,
                say.join(", ", causes),
            ),
            say.text("See {}. Once the tasks run, the next backup releases the hold", show_tasks("SERVICE")),
        )
    return first.names


def release_leftovers(engine: Engine, *, timeout: float, here: str = "") -> list[str]:
    """Undo the holds that killed runs have left, where the node is back in service. Returns a message for each node.

    Another run may be about to stop tasks that it has just held. That is ruled out only for the node `here`, whose host
    the caller has locked.
    """
    nodes = {node.id: node for node in engine.nodes()}
    on_services = (Hold.of(service["Spec"].get("Labels")) for service in engine.services())
    wanted = {record.node for record in on_services if record} | {
        node.id for node in nodes.values() if Hold.of(node.labels)
    }
    messages = []
    for node_id in sorted(wanted.intersection(nodes)):
        node = nodes[node_id]
        held = NodeHolds(engine, node_id)
        if (node.state, node.availability) != ("ready", "active") or IN_MAINTENANCE in node.labels:
            continue
        if held.of_move:  # a copy can take many hours
            continue
        is_recent = any(time.time() - moment(record.since) < _ABANDONED for record in held.records)
        if held.unstopped and is_recent and node_id != here:
            continue
        try:
            names = release(engine, node_id, timeout=timeout, grace=REPORTED if is_recent else 0)
            messages.append(
                say.text("Released the hold that an interrupted run left on {}.", say.join(", ", [node.name, *names]))
            )
        except (Refused, TimedOut) as error:
            messages.append(str(error))
    return messages
