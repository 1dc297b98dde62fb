# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the steps of a move on a manager: record each phase, and stop and start the services as a restore does."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import time
import typing as t

from ... import say
from ...encoding import Json
from ...engine.model import Task, replicas_of
from ...engine.services.activity import Activity, activity_of, runs_to_completion
from ...engine.services.placement import SchedulerNode, constraints_of, is_active, qualifies
from ...engine.services.running_tasks import PROBATION, is_on_probation
from ...engine.services.task_errors import show_tasks
from ...engine.survey import survey
from ...errors import Refused, Unsettled, UpdateFailed
from ...host.critical import ended_with_controller
from ...module import Host
from ...moment import moment_text
from ...results.data_move import HandoverResult
from ...workloads.data_location import data_label
from ...workloads.move_record import (
    CANCEL_MOVE,
    DISCARD_WRITES,
    HOME,
    MOVE,
    Move,
    MovedService,
    MovePhase,
    home_constraint,
    mounts_digest,
)
from ...workloads.move_tasks import activity_for_move, find_strays, may_have_written_to_target, writers
from ...workloads.node_constraints import is_pin
from ...workloads.node_rules import changed_spec
from ...workloads.other_runs import require_in_service, require_no_move
from ...workloads.overlaps import Operation
from ...workloads.overrides.hold_label import HOLD
from ...workloads.overrides.registry import original_spec, overrides_of
from ...workloads.overrides.restoring_label import restored_point
from ...workloads.overrides.spec_edits import with_constraints, with_label, with_replicas, without_label
from ..restore_data import services
from ..workloads.placer import write_final_spec
from .source_hold import hold_on_source, is_held_for, release_from_source

#: The phases from which each step of the way forward may be taken.
_FOLLOWS = {
    "stopped": (MovePhase.COPYING, MovePhase.STOPPED),
    "verified": (MovePhase.STOPPED, MovePhase.VERIFIED, MovePhase.STARTED),
    "started": (MovePhase.VERIFIED, MovePhase.STARTED),
}
_PLAN_AGAIN = say.text("Cancel the move, and then begin it anew. To cancel it, run: {}", CANCEL_MOVE)
#: How often the services are started if deployments keep undoing their placement.
_MOST_STARTS = 3


class _Deployed(Exception):
    """A deployment has undone the new constraints of a service."""


def hand_over(host: Host) -> HandoverResult:
    planned = Move.parse(host.params["move"])
    state = host.params["state"]
    survey(host.engine).require_manager()
    recorded = Move.of(host.engine.swarm()["Spec"].get("Labels"))
    _require_turn(state, planned, recorded)
    if host.check:
        return HandoverResult()
    handover = _DataHandover(host, recorded or planned, recorded)
    steps = {
        "recorded": handover.record_move,
        "stopped": handover.stop_services,
        "verified": handover.mark_verified,
        "started": handover.start_services,
        "returning": handover.begin_return,
        "returned": handover.finish_return,
        "forgotten": handover.forget_move,
    }
    with ended_with_controller():
        steps[state]()
    return handover.result()


def _require_turn(state: str, planned: Move, recorded: Move | None) -> None:
    """Refuse a step if the recorded move has advanced since the plan, through another run or a killed run's module."""
    attempted = f"move {planned.names}"
    if recorded and recorded.id != planned.id:
        require_no_move(Operation.MOVE_DATA, attempted, recorded)
    if recorded is None:
        is_due = state == "forgotten" or (state == "recorded" and planned.phase is MovePhase.COPYING)
    elif state == "recorded":
        is_due = recorded == planned
    elif state in _FOLLOWS:
        is_due = recorded.phase in _FOLLOWS[state] and not recorded.returns
    elif state == "returning":
        is_due = recorded.phase is not MovePhase.DONE
    else:
        is_due = state == "forgotten" or recorded.returns
    if not is_due:
        raise _overtaken(planned)


def _overtaken(move: Move) -> Unsettled:
    return Unsettled(f"move {move.names}", "another run has continued this move", "Run again when that has ended")


class _DataHandover:
    """Implements the states of swarm_data_handover. Services that have been removed are skipped."""

    def __init__(self, host: Host, move: Move, recorded: Move | None) -> None:
        self._host = host
        self._engine = host.engine
        self._move = move
        self._recorded = recorded
        self._read_specs()
        self._notes: list[str] = []
        #: When each task was first seen running on the target, by the monotonic clock.
        self._running_since: dict[str, float] = {}

    def result(self) -> HandoverResult:
        return HandoverResult(notes=self._notes, move=self._move)

    def record_move(self) -> None:
        if self._move.phase is MovePhase.COPYING and not self._move.returns:
            self._require_as_planned()
            self._record(self._move)
            hold_on_source(self._engine, self._move, timeout=self._host.params["wait_timeout"])
        elif self._move.has_stopped:
            self._note_unwatched_tasks()
        elif self._move.phase is MovePhase.DONE and not self._move.returns:
            self._repin()

    def stop_services(self) -> None:
        self._require_as_planned()
        if self._move.phase is MovePhase.COPYING:
            tasks = self._engine.tasks()
            own = {}
            for service in self._move.services:
                own[service.id] = [task for task in tasks if task.service_id == service.id]
            self._advance(
                phase=MovePhase.STOPPED,
                services=[self._with_present_activity(service, own[service.id]) for service in self._move.services],
                last_task=max((task.created for service_tasks in own.values() for task in service_tasks), default=""),
            )
        self._stop(self._services)

    def mark_verified(self) -> None:
        if self._move.phase is MovePhase.STARTED:
            return
        self._note_unwatched_tasks()
        if not self._move.has_served:
            self._require_as_planned()
        self._stop(self._services)
        self._advance(phase=MovePhase.VERIFIED)

    def start_services(self) -> None:
        """Start the services on the target.

        Raises UpdateFailed only if the tasks have failed on a working node, and none has run successfully there.
        """
        self._advance(phase=MovePhase.STARTED)
        try:
            self._start_on_target()
        except UpdateFailed as error:
            if not any(node.id == self._move.target and node.state == "ready" for node in self._engine.nodes()):
                raise Unsettled(f"start {self._move.names}", "the target is not ready", "Bring it back") from error
            if self._move.has_served:
                command = show_tasks(*(service.name for service in self._services))
                remedy = say.text("Repair or remove that service. To see why it fails, run: {}", command)
                raise Unsettled("start all services on the target", error.cause, remedy) from error
            raise UpdateFailed("start the services on the target", error.cause) from error
        self._pin_others()
        self._label_nodes(
            [service for service in self._move.services if service.id in self._specs and not service.is_restarted]
        )
        self._advance(phase=MovePhase.DONE)

    def begin_return(self) -> None:
        if not self._move.returns and not self._host.params["discard_writes"]:
            self._require_unserved()
        self._advance(returns=True)
        if self._move.has_stopped:
            self._stop(self._services)

    def finish_return(self) -> None:
        try:
            if self._move.has_stopped:
                self._start(probation=0)
        except UpdateFailed as error:
            if not self._release_pinned():
                raise
            self._notes.append(say.text("Not all tasks run on their former nodes. {}", error.cause))
        if self._host.params["keep_copy"]:
            self._advance(phase=MovePhase.COPYING, returns=False, last_task="", strays=[])
        else:
            self._release_holds()
            self._advance(phase=MovePhase.DONE)

    def forget_move(self) -> None:
        self._record(None)

    def _read_specs(self) -> None:
        self._specs = {service["ID"]: service["Spec"] for service in self._engine.services()}

    @property
    def _services(self) -> list[MovedService]:
        """The services that the move stops and starts."""
        return [service for service in self._move.services if service.id in self._specs and service.is_restarted]

    def _with_present_activity(self, service: MovedService, tasks: t.Sequence[Task]) -> MovedService:
        """Return a moved service with its activity brought up to date.

        During the copy, a job may have finished, and a service may have started for the first time.
        """
        spec = self._specs[service.id]
        now = activity_for_move(spec, activity_of(spec, tasks), is_job=runs_to_completion(spec, tasks))
        has_ended = now.is_idle and not service.activity.is_idle
        has_begun = service.activity is Activity.NEVER_STARTED and self._active_nodes(service) == service.former_nodes
        return dataclasses.replace(service, activity=now) if has_ended or has_begun else service

    def _start_on_target(self) -> None:
        for dummy in range(_MOST_STARTS):
            self._note_unwatched_tasks()
            with contextlib.suppress(_Deployed):
                self._start(PROBATION, self._observe)
                self._observe(self._engine.tasks())
                return
        cause = "deployments keep undoing the new constraints"
        raise Unsettled(f"start {self._move.names}", cause, "Suspend them, or change the stack file")

    def _observe(self, tasks: t.Sequence[Task]) -> None:
        """Record in the move when a task passes its probation on the target. Raises _Deployed if the constraints were undone."""
        now = time.monotonic()
        for task in self._writers_on_target(tasks):
            if task.state == "running" and now - self._running_since.setdefault(task.id, now) >= PROBATION:
                self._advance(has_served=True)
        self._read_specs()
        # A deployment removes the label. If it ends a task early, that is not the fault of the target.
        if self._running_since and not all(restored_point(self._specs[service.id]) for service in self._services):
            self._advance(has_served=True)
        if any(map(self._is_undone, self._services)):
            raise _Deployed

    def _writers_on_target(self, tasks: t.Iterable[Task]) -> list[Task]:
        return [task for task in writers(self._move, self._specs, tasks) if task.node_id == self._move.target]

    def _note_unwatched_tasks(self) -> None:
        """Record that tasks which ran on the target between two runs may have served requests."""
        if may_have_written_to_target(self._move, self._specs, self._engine.tasks()):
            self._advance(has_served=True)

    def _require_unserved(self) -> None:
        """Verify that no task has run successfully on the target.

        A slow task may have become healthy since the wait for it ended.
        """
        tasks = self._writers_on_target(self._engine.tasks()) if self._move.phase is MovePhase.STARTED else []
        if self._move.has_served or any(task.state == "running" and not is_on_probation(task) for task in tasks):
            self._advance(has_served=True)
            raise Refused(f"take {self._move.names} back", "the target has the current data", DISCARD_WRITES)

    def _is_undone(self, service: MovedService) -> bool:
        """Whether a service that should have its new constraints has lost its pin, or has that of another node."""
        found = _without_spaces(constraints_of(original_spec(self._specs[service.id])))
        wanted = _without_spaces(service.constraints)
        only_pins_differ = all(
            is_pin(constraint) or constraint == home_constraint(service.name) for constraint in found ^ wanted
        )
        return not self._move.returns and found != wanted and only_pins_differ

    def _repin(self) -> None:
        """Restore the constraints that a deployment has undone. Otherwise, after the cleanup, a task could start on the source with an empty volume."""
        if not any(node.id == self._move.target for node in self._engine.nodes()):
            return
        if any(self._is_undone(service) or restored_point(self._specs[service.id]) for service in self._services):
            self._start(probation=0)
        self._pin_others()

    def _pin_others(self) -> None:
        """Give the services that are not restarted their new constraints.

        Swarm runs a finished job again if its node no longer meets its constraints, unless it has 0 replicas.
        """
        for service in self._move.services:
            if service.is_restarted or service.id not in self._specs:
                continue
            spec = original_spec(self._specs[service.id])
            if _has_planned_constraints(service, spec):
                spec = with_constraints(spec, service.constraints)
                spec = with_replicas(spec, 0) if service.activity is Activity.FINISHED else spec
            if spec != self._specs[service.id]:
                write_final_spec(self._engine, service.id, spec)

    def _advance(self, **changes: t.Any) -> None:
        self._move = dataclasses.replace(self._move, **changes)
        self._record(self._move)

    def _record(self, move: Move | None) -> None:
        def change(spec: Json) -> Json:
            if Move.of(spec.get("Labels")) not in (self._recorded, move):
                raise _overtaken(self._move)
            return with_label(spec, MOVE, move.label()) if move else without_label(spec, MOVE)

        if move != self._recorded:
            self._engine.update_swarm(change, attempted="record the progress of the move")
            self._recorded = move

    def _require_as_planned(self) -> None:
        for service in self._move.services:
            if change := self._change_of(service):
                raise Refused(f"move service {service.name}", f"{change} since the plan was made", _PLAN_AGAIN)
        needed = {
            self._engine.local_state().node_id,
            *(key for service in self._services for key in self._step(service)["nodes"]),
        }
        require_in_service(Operation.MOVE_DATA, "stop the services", self._engine.nodes(), needed)

    def _change_of(self, service: MovedService) -> str:
        if service.id not in self._specs:
            return "it has been removed"
        now = self._specs[service.id]
        own = [HOLD] if is_held_for(self._move, now) else []
        if overrides_of(now) != own and restored_point(now) != self._move.id:
            return "another operation has changed it"
        spec = original_spec(now)
        is_scaled = service.is_restarted and replicas_of(spec) != len(service.nodes)
        if mounts_digest(spec) != service.mounts or is_scaled:
            return "its mounts or replicas have changed"
        if not _has_planned_constraints(service, spec):
            return "its constraints have changed"
        if self._move.phase is MovePhase.COPYING and service.is_restarted and self._has_left(service):
            return "Swarm has moved one of its tasks"
        return ""

    def _active_nodes(self, service: MovedService) -> list[str]:
        """Return the node ID of each slot of a service, in slot order; empty for a slot whose task is not assigned or has ended."""
        tasks = [task for task in self._engine.tasks(service_id=service.id) if task.desired != "remove"]
        nodes = {task.slot: task.node_id for task in tasks if is_active(task)}
        slots = nodes if len(nodes) == len(service.nodes) else {task.slot for task in tasks}
        return [nodes.get(slot, "") for slot in sorted(slots)]

    def _has_left(self, service: MovedService) -> bool:
        return any(found not in ("", own) for found, own in zip(self._active_nodes(service), service.former_nodes))

    def _step(self, service: MovedService) -> Json:
        """Build a service's entry for the option `services` of swarm_data_services. Constraints that the user has changed stay."""
        returns = self._move.returns
        constraints = service.former_constraints if returns else service.constraints
        is_ours = _has_planned_constraints(service, original_spec(self._specs[service.id]))
        return {
            "id": service.id,
            "nodes": service.former_nodes if returns else service.nodes,
            "constraints": constraints if is_ours or self._is_undone(service) else None,
            "former_nodes": service.former_nodes,
            "replicas": len(service.nodes),
            "recovery_point": None,
            "activity": None if service.activity is Activity.RUNNING else service.activity.value,
        }

    def _stop(self, stopping: t.Sequence[MovedService]) -> None:
        """Stop the services. Misplaced tasks are recorded first, because the stop erases the task history."""
        is_in_place = self._move.phase in (MovePhase.STARTED, MovePhase.DONE)
        tasks = self._engine.tasks()
        nodes = self._engine.nodes()
        self._advance(strays=find_strays(self._move, self._specs, tasks, nodes, is_in_place=is_in_place))
        services.stop(self._host, [self._step(service) for service in stopping], self._move.id)

    def _start(self, probation: float, observe: services.Observer | None = None) -> None:
        """Start the services on their nodes.

        Tasks that an interrupted run has started on the right nodes keep running.
        """
        undone = list(filter(self._is_undone, self._services))
        self._notes += [
            f"a deployment undid the new constraints of service {service.name}, and the move set them again"
            for service in undone
        ]
        self._stop([service for service in self._services if service in undone or self._is_misplaced(service)])
        self._label_nodes(self._services)
        steps = [self._step(service) for service in self._services]
        services.start(self._host, steps, self._move.id, probation=probation, observe=observe)

    def _is_misplaced(self, service: MovedService) -> bool:
        return bool(self._active_nodes(service) != self._step(service)["nodes"])

    def _label_nodes(self, moved: t.Sequence[MovedService]) -> None:
        """Label the nodes that have the current data. The stop has erased the task history, which showed that."""
        now = moment_text()
        for node in self._engine.nodes():
            labels: dict[str, str | None] = {}
            for service in moved:
                homes = service.former_homes if self._move.returns else service.homes
                labels[HOME + service.name] = "true" if node.id in homes else None
                for slot, node_id in enumerate(self._step(service)["nodes"] or homes, 1):
                    labels[data_label(service.name, slot)] = now if node_id == node.id else None
            if any(node.labels.get(name) != value for name, value in labels.items()):
                change = functools.partial(changed_spec, labels=labels)
                self._engine.update_node(node.id, change, attempted=say.text("label node {}", node.name))

    def _release_holds(self) -> None:
        answers = self._host.params["source_answers"]
        timeout = self._host.params["wait_timeout"]
        self._notes += [
            f"service {name} stays held on the source, or it could start without its data. See quorate.swarm.health"
            for name in release_from_source(self._engine, self._move, answers=answers, timeout=timeout)
        ]

    def _release_pinned(self) -> bool:
        """Restore the specs of the services that cannot leave their node.

        Returns whether no temporary constraint is left.
        """
        places = [SchedulerNode.from_api(node) for node in self._engine.node_objects()]
        is_complete = True
        for service in self._services:
            now = self._engine.service(service.id)["Spec"]
            spec = original_spec(now)
            if sum(qualifies(place, spec["TaskTemplate"]) for place in places) > 1:
                is_complete = is_complete and not restored_point(now)
            elif restored_point(now):
                write_final_spec(self._engine, service.id, spec)
        return is_complete


def _without_spaces(constraints: t.Iterable[str]) -> set[str]:
    return {"".join(constraint.split()) for constraint in constraints}


def _has_planned_constraints(service: MovedService, spec: Json) -> bool:
    return sorted(constraints_of(spec)) in (sorted(service.former_constraints), sorted(service.constraints))
