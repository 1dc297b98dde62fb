# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a move on a manager: record each phase, and stop and start the services as a restore does."""

from __future__ import annotations

import dataclasses
import functools
import typing as t

from ...encoding import Json
from ...engine.model import replicas_of
from ...engine.placement import Place, constraints_of, is_active, qualifies
from ...engine.running_tasks import PROBATION
from ...engine.survey import survey
from ...errors import Refused, Unsettled, UpdateFailed
from ...host.critical import ended_with_controller
from ...module import Host
from ...moment import moment_text
from ...results.data_move import HandoverResult
from ...workloads.data_location import data_label
from ...workloads.move_record import FINISH_MOVE, HOME, MOVE, Move, MovedService, Phase, mounts_digest
from ...workloads.node_rules import changed_spec
from ...workloads.overrides.hold_label import HOLD
from ...workloads.overrides.registry import original_spec, overrides_of
from ...workloads.overrides.restoring_label import restored_point
from ...workloads.overrides.spec_edits import with_label, without_label
from ..data import services
from ..workloads.placer import write_final_spec
from .source_hold import hold_on_source, is_held_for, release_from_source

#: The phases from which each step of the way forward may be taken.
_FOLLOWS = {
    "stopped": (Phase.COPYING, Phase.STOPPED),
    "verified": (Phase.STOPPED, Phase.VERIFIED, Phase.STARTED),
    "started": (Phase.VERIFIED, Phase.STARTED),
}
_PLAN_AGAIN = "Cancel the move with move_data_cancel=true, and run it again"


def hand_over(host: Host) -> HandoverResult:
    planned, state = Move.parse(host.params["move"]), host.params["state"]
    survey(host.engine).require_manager()
    recorded = Move.of(host.engine.swarm()["Spec"].get("Labels"))
    _require_turn(state, planned, recorded)
    if host.check:
        return HandoverResult()
    handover = _Handover(host, recorded or planned, recorded)
    with ended_with_controller():
        getattr(handover, state)()
    return HandoverResult(notes=handover.notes)


def _require_turn(state: str, planned: Move, recorded: Move | None) -> None:
    """Refuse a step whose plan another run, or the module of a killed one, has outdated."""
    attempted = f"move {planned.names}"
    if recorded and recorded.id != planned.id:
        raise Refused(attempted, f"the move of {recorded.names} has not finished", FINISH_MOVE)
    if recorded is None:
        is_due = state == "forgotten" or (state == "recorded" and planned.phase is Phase.COPYING)
    elif state == "recorded":
        is_due = recorded == planned
    elif state in _FOLLOWS:
        is_due = recorded.phase in _FOLLOWS[state] and not recorded.returns
    elif state == "returning":
        is_due = recorded.phase is not Phase.DONE
    else:
        is_due = state == "forgotten" or recorded.returns
    if not is_due:
        raise _overtaken(planned)


def _overtaken(move: Move) -> Unsettled:
    return Unsettled(f"move {move.names}", "another run has continued this move", "Run again when that has ended")


class _Handover:
    """Each public method is a state of swarm_data_handover. Services that have been removed are left out."""

    def __init__(self, host: Host, move: Move, recorded: Move | None) -> None:
        self._host, self._engine, self._move, self._recorded = host, host.engine, move, recorded
        self._specs = {each["ID"]: each["Spec"] for each in self._engine.services()}
        self._services = [each for each in move.services if each.id in self._specs]
        self.notes: list[str] = []

    def recorded(self) -> None:
        if self._move.phase is Phase.COPYING and not self._move.returns:
            self._require_as_planned()
            self._record(self._move)
            hold_on_source(self._engine, self._move, timeout=self._host.params["wait_timeout"])

    def stopped(self) -> None:
        self._require_as_planned()
        self._advance(phase=Phase.STOPPED)
        self._stop(self._services)

    def verified(self) -> None:
        if self._move.phase is Phase.STARTED:
            return
        self._require_as_planned()
        self._stop(self._services)
        self._advance(phase=Phase.VERIFIED)

    def started(self) -> None:
        """Raises UpdateFailed only if the tasks have failed on a node that works."""
        self._advance(phase=Phase.STARTED)
        try:
            self._start(PROBATION)
        except UpdateFailed as error:
            if not any(node.id == self._move.target and node.state == "ready" for node in self._engine.nodes()):
                raise Unsettled(f"start {self._move.names}", "the target is not ready", "Bring it back") from error
            raise UpdateFailed("start the services on the target", error.cause) from error
        self._advance(phase=Phase.DONE)

    def returning(self) -> None:
        self._advance(returns=True)
        if self._move.has_stopped:
            self._stop(self._services)

    def returned(self) -> None:
        try:
            if self._move.has_stopped:
                self._start(probation=0)
        except UpdateFailed as error:
            if not self._release_pinned():
                raise
            self.notes.append(f"Not all tasks run on their former nodes. {error.cause}")
        if self._host.params["keep_copy"]:
            self._advance(phase=Phase.COPYING, returns=False)
        else:
            self._release_holds()
            self._advance(phase=Phase.DONE)

    def forgotten(self) -> None:
        self._record(None)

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
        services.require_no_maintenance(self._host, map(self._step, self._services), self._engine.nodes())

    def _change_of(self, service: MovedService) -> str:
        if service.id not in self._specs:
            return "it has been removed"
        now = self._specs[service.id]
        own = [HOLD] if is_held_for(self._move, now) else []
        if overrides_of(now) != own and restored_point(now) != self._move.id:
            return "another operation has changed it"
        spec = original_spec(now)
        if mounts_digest(spec) != service.mounts or replicas_of(spec) != len(service.nodes):
            return "its mounts or replicas have changed"
        if not _has_planned_constraints(service, spec):
            return "its constraints have changed"
        if self._move.phase is Phase.COPYING and self._strays(service, service.former_nodes):
            return "Swarm has moved one of its tasks"
        return ""

    def _active_nodes(self, service: MovedService) -> list[str]:
        """The node of each slot, in their order; empty for one whose task is not assigned or has ended."""
        tasks = [task for task in self._engine.tasks(service_id=service.id) if task.desired != "remove"]
        nodes = {task.slot: task.node_id for task in tasks if is_active(task)}
        slots = nodes if len(nodes) == len(service.nodes) else {task.slot for task in tasks}
        return [nodes.get(slot, "") for slot in sorted(slots)]

    def _strays(self, service: MovedService, nodes: t.Sequence[str]) -> bool:
        return any(found not in ("", wanted) for found, wanted in zip(self._active_nodes(service), nodes))

    def _step(self, service: MovedService) -> Json:
        """An entry of the option services of swarm_data_services. What the user has changed meanwhile stays."""
        returns = self._move.returns
        constraints = service.former_constraints if returns else service.constraints
        is_ours = _has_planned_constraints(service, original_spec(self._specs[service.id]))
        return {
            "id": service.id,
            "nodes": service.former_nodes if returns else service.nodes,
            "constraints": constraints if is_ours else None,
            "former_nodes": service.former_nodes,
            "replicas": len(service.nodes),
            "recovery_point": None,
        }

    def _stop(self, stopping: t.Sequence[MovedService]) -> None:
        names = {node.id: node.hostname for node in self._engine.nodes()}
        for service in stopping:
            is_deployed = self._host.params["state"] != "stopped" or self._strays(service, service.former_nodes)
            where = sorted({names.get(key, key) for key in self._active_nodes(service) if key})
            if is_deployed and where and not restored_point(self._specs[service.id]):
                self.notes.append(
                    f"service {service.name} had tasks on {', '.join(where)} during the move, and was stopped again. "
                    "What they wrote there may not be in its current data"
                )
        services.stop(self._host, [self._step(each) for each in stopping], self._move.id)

    def _start(self, probation: float) -> None:
        """Tasks that an interrupted run has started on the right nodes keep running."""
        self._stop([each for each in self._services if self._active_nodes(each) != self._step(each)["nodes"]])
        self._label_nodes()
        services.start(self._host, [self._step(each) for each in self._services], self._move.id, probation=probation)

    def _label_nodes(self) -> None:
        """Declare which copies are current. The stop has erased the task history, which showed that."""
        now = moment_text()
        for node in self._engine.nodes():
            labels: dict[str, str | None] = {}
            for service in self._services:
                homes = service.former_homes if self._move.returns else service.homes
                labels[HOME + service.name] = "true" if node.id in homes else None
                for slot, node_id in enumerate(self._step(service)["nodes"] or homes, 1):
                    labels[data_label(service.name, slot)] = now if node_id == node.id else None
            if any(node.labels.get(name) != value for name, value in labels.items()):
                change = functools.partial(changed_spec, labels=labels)
                self._engine.update_node(node.id, change, attempted=f"label node {node.name}")

    def _release_holds(self) -> None:
        answers, timeout = self._host.params["source_answers"], self._host.params["wait_timeout"]
        self.notes += [
            f"service {name} stays held on the source, or it could start without its data. See quorate.swarm.health"
            for name in release_from_source(self._engine, self._move, answers=answers, timeout=timeout)
        ]

    def _release_pinned(self) -> bool:
        """Give the services that cannot leave their node their own specs. Returns whether none stays confined."""
        places, is_complete = [Place.from_api(each) for each in self._engine.node_objects()], True
        for service in self._services:
            now = self._engine.service(service.id)["Spec"]
            spec = original_spec(now)
            if sum(qualifies(place, spec["TaskTemplate"]) for place in places) > 1:
                is_complete = is_complete and not restored_point(now)
            elif restored_point(now):
                write_final_spec(self._engine, service.id, spec)
        return is_complete


def _has_planned_constraints(service: MovedService, spec: Json) -> bool:
    return sorted(constraints_of(spec)) in (sorted(service.former_constraints), sorted(service.constraints))
