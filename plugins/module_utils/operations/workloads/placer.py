# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start each task of a replicated service on a given node, and leave its spec as it should be.

Swarm has no placement per slot. But scaling up fills the lowest free slot, and a change of placement restarts no task whose node
still satisfies the constraints (moby/swarmkit manager/orchestrator, addTasks and IsTaskDirty). So the service grows one task at a
time, confined to the nodes that have its tasks plus the next one. A limit of replicas per node excludes those with more tasks than
the next one. The others, which exist only where a node gets a second task, are paused until the task is assigned.

Every temporary change is written together with a label that records it, so that a later run can finish the work.
"""

from __future__ import annotations

import collections
import typing as t

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import Task
from ...engine.services.running_tasks import is_restarted
from ...engine.services.task_errors import show_tasks
from ...errors import Unsettled, UpdateFailed
from ...wait import wait_for
from ...workloads.node_rules import changed_spec
from ...workloads.overrides.placing_label import VERSION, Slots, confined, recorded_slots, without_placing
from ...workloads.overrides.spec_edits import placement_of, with_placement

#: Label of a node that was active before it was paused here. Its value is the version.
PAUSED = "quorate.swarm.placing-paused"


def occupied_slots(spec: Json, tasks: t.Iterable[Task]) -> dict[int, str]:
    """Return the node of each slot whose task is assigned, or has ended and will not be replaced."""
    newest = {task.slot: task for task in sorted(tasks, key=lambda task: task.created)}
    occupied = {}
    for slot, task in newest.items():
        if not task.node_id:
            continue
        stays_ended = task.desired == "shutdown" and not is_restarted(spec, task.state)
        if task.desired in ("ready", "running") or stays_ended:
            occupied[slot] = task.node_id
    return occupied


def write_spec(engine: Engine, service_id: str, spec: Json, *, registry_login: str = "") -> None:
    """Replace the spec of a service. Without a registry login it keeps the one that it has."""

    def change(now: Json) -> dict[str, t.Any]:
        # A leader dereferences a nil pointer when an update only drops Placement (moby/swarmkit, nodeMatches).
        return with_placement(spec, placement_of(spec)) if "Placement" in now["TaskTemplate"] else dict(spec)

    attempted = f"update the service {spec['Name']}"
    engine.update_service(service_id, change, attempted=attempted, registry_login=registry_login)


def write_final_spec(engine: Engine, service_id: str, spec: Json) -> None:
    """Replace a temporary spec. It is written twice, or docker service rollback would return to the temporary one."""
    write_spec(engine, service_id, spec)
    write_spec(engine, service_id, spec)


def is_paused_for_placing(node: Json) -> bool:
    """Whether a run has paused a node while it places a task, and has not resumed it."""
    return PAUSED in (node["Spec"].get("Labels") or {})


def resumed(spec: Json) -> dict[str, t.Any]:
    """Return the spec of a node without our pause. A node that somebody has drained since stays drained."""
    if PAUSED not in (spec.get("Labels") or {}):
        return dict(spec)
    availability = "active" if spec["Availability"] == "pause" else spec["Availability"]
    return changed_spec(spec, availability=availability, labels={PAUSED: None})


def _paused(spec: Json) -> dict[str, t.Any]:
    if spec["Availability"] != "active":
        return dict(spec)
    return changed_spec(spec, availability="pause", labels={PAUSED: str(VERSION)})


def resume_nodes(engine: Engine) -> None:
    """Resume the nodes that this or a killed run has paused. Pending tasks are withdrawn first, or they could go there."""
    paused = [node["ID"] for node in engine.node_objects() if is_paused_for_placing(node)]
    if not paused:
        return
    for service in engine.services():
        slots = recorded_slots(service["Spec"])
        if slots:
            Placer(engine, service["ID"], without_placing(service["Spec"]), slots).withdraw_pending()
    for node_id in paused:
        engine.update_node(node_id, resumed, attempted=f"resume node {node_id}")


class Placer:
    """Places the tasks of one service, which has a spec made by confined().

    Args:
        spec: The final spec.
        slots: Where its tasks belong.
        timeout: Seconds for each wait.
    """

    def __init__(self, engine: Engine, service_id: str, spec: Json, slots: Slots, timeout: float = 30) -> None:
        self._engine = engine
        self._id = service_id
        self._spec = spec
        self._slots = slots
        self._timeout = timeout
        self._nodes = {node.id: node for node in engine.nodes()}

    def start(self) -> None:
        """Get every task assigned to its node. It does not wait for them to run, as they may need one another for that."""
        if self._engine.service(self._id)["Spec"]["Mode"]["Replicated"].get("Replicas"):
            placed = self.withdraw_pending()
        else:
            placed = {}
            self._wait(self._clear_old_tasks, "stop the old tasks")
        for slot in sorted(self._slots.keys() - placed.keys()):
            self._add(slot, placed)
            placed[slot] = self._slots[slot]
        self._write(placed)

    def withdraw_pending(self) -> dict[int, str]:
        """Scale the service down to the tasks that have a node, and return the node of each such slot."""

        def pending() -> list[str]:
            return [task.id for task in self._tasks() if not task.node_id and task.desired in ("ready", "running")]

        placed = occupied_slots(self._spec, self._tasks())
        if pending():
            self._write(placed)
            self._wait(pending, "withdraw the pending tasks")
        return placed

    def finish(self) -> None:
        """Give the service its final spec. Raises UpdateFailed when a task has left its node meanwhile."""
        write_final_spec(self._engine, self._id, self._spec)
        name = self._spec["Name"]
        moved = []
        for slot, node_id in sorted(occupied_slots(self._spec, self._tasks()).items()):
            home = self._slots.get(slot, node_id)
            if node_id != home:
                moved.append(f"task {name}.{slot} was restarted away from " + say.node(self._nodes[home].hostname))
        if moved:
            remedy = say.text("Its data is still there. See {}", show_tasks(name))
            raise UpdateFailed(f"keep the tasks of {name} with their data", say.join("; ", moved), remedy)

    def _add(self, slot: int, placed: Slots) -> None:
        target = self._slots[slot]
        counts = collections.Counter(placed.values())
        rivals = [node_id for node_id, count in counts.items() if node_id != target and count <= counts[target]]

        def unassigned() -> list[str]:
            tasks = [task for task in self._tasks() if task.slot == slot]
            if occupied_slots(self._spec, tasks):
                return []
            return [say.quoted(task.error or task.state) for task in tasks] or ["no task yet"]

        try:
            for node_id in rivals:
                self._engine.update_node(node_id, _paused, attempted=f"pause node {node_id}")
            self._write({**placed, slot: target}, per_node=counts[target] + 1)
            self._wait(unassigned, f"place task {slot} on " + say.node(self._nodes[target].hostname))
        finally:
            if rivals:
                resume_nodes(self._engine)

    def _clear_old_tasks(self) -> list[str]:
        """List the tasks left after scaling to 0, and update the service to free their slots, which ended tasks keep until then.

        A task that its restart policy does not replace even keeps its slot until Swarm has deleted it.
        """
        left = [
            task for task in self._tasks() if task.node_id in self._nodes and self._nodes[task.node_id].state == "ready"
        ]
        if left and all(task.state in ("complete", "shutdown", "failed", "rejected") for task in left):
            left = [task for task in left if task.desired != "remove" or not is_restarted(self._spec, task.state)]
            if {task.desired for task in left} != {"remove"}:  # each write would postpone their deletion
                self._write({})
        return [f"task {task.slot} is {task.state}" for task in left]

    def _tasks(self) -> list[Task]:
        return self._engine.tasks(service_id=self._id)

    def _write(self, placed: Slots, *, per_node: int = 0) -> None:
        write_spec(self._engine, self._id, confined(self._spec, self._slots, placed, self._nodes, per_node=per_node))

    def _wait(self, outstanding: t.Callable[[], list[str]], attempted: str) -> None:
        name = self._spec["Name"]
        wait_for(
            outstanding,
            lambda found: not found,
            attempted=say.text("{} (service {})", attempted, name),
            timeout=self._timeout,
            tolerate=(Unsettled,),
            remedy=say.text(
                "See {}. The service stays confined to the nodes with its data until the next run", show_tasks(name)
            ),
        )
