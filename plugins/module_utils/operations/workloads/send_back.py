# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move tasks back to the nodes that have their data. No volume is touched.

The temporary placement is recorded on the service (placer.py), so a later run can finish the work.
"""

from __future__ import annotations

import dataclasses
import functools
import typing as t

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...engine.services.activity import Activity, abandoned_tasks, activity_of, resting_tasks, runs_to_completion
from ...engine.services.task_errors import show_tasks
from ...errors import ELECTION_ERRORS, Refused, SwarmError, UpdateFailed
from ...module import Host
from ...moment import moment_text
from ...results.send_back import SendBackResult
from ...wait import wait_for
from ...workloads.data_location import data_label
from ...workloads.node_rules import changed_spec
from ...workloads.overrides.placing_label import confined, recorded_slots
from ...workloads.overrides.registry import TASK_COUNT_OVERRIDES, original_spec
from ...workloads.overrides.spec_edits import with_constraints
from ...workloads.sending_back import ABANDONED, can_move_alone, why_unmovable
from .placer import Placer, occupied_slots, resume_nodes, write_spec


@dataclasses.dataclass(frozen=True)
class _ServiceReturn:
    """The return of one service's tasks to their data. Its dictionaries map slots to node IDs."""

    service_id: str
    spec: Json  #: as it is now
    final: dict[str, t.Any]
    occupied: dict[int, str]
    wanted: dict[int, str]

    @classmethod
    def read(cls, engine: Engine, request: Json) -> _ServiceReturn:
        """Read the service and the present nodes of its tasks. Raises Refused."""
        service = engine.service(request["id"])
        spec = service["Spec"]
        final = original_spec(spec, keep=TASK_COUNT_OVERRIDES)
        if request["constraints"] is not None:
            final = with_constraints(final, request["constraints"])
        history = engine.tasks(service_id=service["ID"])
        occupied = occupied_slots(final, history)
        occupied.update((task.slot, ABANDONED) for task in abandoned_tasks(spec, history))
        wanted = {task["slot"]: task["node"] for task in request["tasks"]}
        unknown = set(wanted.values()).difference(node.id for node in engine.nodes())
        cause = f"the swarm has no node {min(unknown)}" if unknown else why_unmovable(spec, occupied, wanted)
        if not cause and occupied != wanted and activity_of(spec, history) is Activity.FINISHED:
            cause = "it is a finished job, which would run again"
        if cause:
            raise Refused(f"send the tasks of {spec['Name']} back", cause, "Nothing was changed")
        return cls(service["ID"], spec, final, occupied, wanted)

    @property
    def is_needed(self) -> bool:
        return self.occupied != self.wanted or bool(recorded_slots(self.spec))

    @property
    def is_on_its_way(self) -> bool:
        """Whether an interrupted run has already taken every task off the wrong nodes."""
        return recorded_slots(self.spec) == self.wanted and self.occupied.items() <= self.wanted.items()


def send_back(host: Host) -> SendBackResult:
    """Move the tasks of the requested services to their target nodes.

    Raises Refused before any change, or UpdateFailed after all services have had their turn.
    """
    engine = host.engine
    requested = (_ServiceReturn.read(engine, given) for given in host.params["services"])
    moves = [move for move in requested if move.is_needed]
    result = SendBackResult(bool(moves), sorted(move.spec["Name"] for move in moves))
    if host.check or not moves:
        return result
    resume_nodes(engine)
    failures = []
    for move in moves:
        try:
            _carry_out(engine, move, host.params["wait_timeout"])
        except SwarmError as error:
            failures.append(str(error).rstrip("."))
    if failures:
        raise UpdateFailed("send all tasks back", say.join(". ", failures), "Run again to finish")
    return result


def _carry_out(engine: Engine, move: _ServiceReturn, timeout: float) -> None:
    _record_decision(engine, move)
    placer = Placer(engine, move.service_id, move.final, move.wanted, timeout)
    node_ids = [node.id for node in engine.nodes()]
    if move.is_on_its_way and move.spec["Mode"] != move.final["Mode"]:
        placer.start()
    elif not can_move_alone(move.occupied, move.wanted):
        write_spec(engine, move.service_id, confined(move.final, move.wanted, {}, node_ids))
        placer.start()
    elif not move.is_on_its_way:
        write_spec(engine, move.service_id, confined(move.final, move.wanted, move.wanted, node_ids))
    _wait_until_running(engine, move, timeout)
    placer.finish()


def _record_decision(engine: Engine, move: _ServiceReturn) -> None:
    """Label the nodes whose data is current. The task history, which shows that so far, may not survive the move."""
    for slot, node_id in move.wanted.items():
        if move.occupied.get(slot) != node_id:
            change = functools.partial(changed_spec, labels={data_label(move.spec["Name"], slot): moment_text()})
            engine.update_node(node_id, change, attempted=f"label node {node_id}")


def _wait_until_running(engine: Engine, move: _ServiceReturn, timeout: float) -> None:
    def missing() -> list[str]:
        tasks = sorted(engine.tasks(service_id=move.service_id), key=lambda task: task.created)
        back = [task for task in tasks if move.wanted.get(task.slot) == task.node_id]
        running = {task.slot for task in back if (task.state, task.desired) == ("running", "running")}
        if runs_to_completion(move.final, tasks):
            running.update(task.slot for task in back if task.state == "complete")
        running.update(task.slot for task in resting_tasks(move.final, tasks) if task in back)
        errors = {task.slot: say.quoted(task.error) for task in tasks if task.error}
        return [f"task {slot}: " + errors.get(slot, "not running") for slot in sorted(move.wanted.keys() - running)]

    name = move.spec["Name"]
    wait_for(
        missing,
        lambda found: not found,
        attempted=f"start the tasks of {name} on the nodes with their data",
        timeout=timeout,
        tolerate=ELECTION_ERRORS,
        remedy=say.text("See {}. The service stays confined to those nodes", show_tasks(name)),
    )
