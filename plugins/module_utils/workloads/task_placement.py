# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide on which node each task of a recreated service has to start, to find its local data. Pure.

data_location.py says where the data of each slot is. This file assigns copies without a history to the remaining slots,
and checks that each task can start on its node.
"""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from .. import say
from ..encoding import Json
from ..engine.services.host_storage import HostStorage
from ..engine.services.placement import SchedulerNode, may_run, most_per_node
from ..engine.services.storage import LocalData, Policy
from ..raft.lookup import PastTask
from .current_copy import TaskRun
from .data_location import DataLocator, Status, TaskData, data_on
from .node_map import NodeMap
from .workload import Workloads


@dataclasses.dataclass(frozen=True)
class TargetSwarm:
    """The nodes of the swarm, and what is known of their storage.

    Attributes:
        places: By node ID.
        hosts: What each node stores, by node ID. A node that was not inspected is missing.
    """

    places: t.Mapping[str, SchedulerNode]
    hosts: t.Mapping[str, HostStorage]
    successors: NodeMap
    policy: Policy


@dataclasses.dataclass(frozen=True)
class SlotHistory:
    """The nodes on which the slots of a service have run.

    Attributes:
        nodes: For each slot, the ID that the node had on which it last ran.
        slots: Those that were in use at the end. Scaling down can leave gaps.
        history: For each slot, the tasks of the service that have run, on the nodes as they were then.
    """

    nodes: t.Mapping[int, str]
    slots: t.Collection[int]
    history: t.Mapping[int, t.Sequence[TaskRun]] = dataclasses.field(default_factory=dict)

    @classmethod
    def of(cls, tasks: t.Iterable[PastTask], service_id: str, removed: int = 0) -> SlotHistory:
        """Build the slot history from the tasks of all services of one name. `removed` is the log index of the service's removal."""
        ordered = sorted(tasks, key=lambda task: task.created)
        nodes = {task.slot: task.node_id for task in ordered if task.has_run}
        own = [task for task in ordered if task.service_id == service_id]
        history = collections.defaultdict(list)
        for task in own:
            if not task.has_run:
                continue
            created = task.created // 10**9
            history[task.slot].append(TaskRun(task.node_id, created, container_created=created))
        return cls(nodes, {task.slot for task in own if not task.retired or 0 < removed < task.retired}, dict(history))

    def runs(self, slot: int) -> list[TaskRun]:
        """Return the history of a slot, which ends on the node where it last ran."""
        history = list(self.history.get(slot, ()))
        last = self.nodes.get(slot, "")
        if history and history[-1].node_id == last:
            return history
        return [TaskRun(last)] if last else []

    def renumbered(self, old_slots: t.Sequence[int]) -> SlotHistory:
        """Return a copy in which these slots are renumbered from 1."""
        numbers = dict(enumerate(old_slots, 1))
        nodes = {new: self.nodes[old] for new, old in numbers.items() if old in self.nodes}
        return SlotHistory(nodes, numbers, {new: self.history.get(old, ()) for new, old in numbers.items()})


@dataclasses.dataclass
class TaskPlacement:
    """Where the tasks of a service start.

    Attributes:
        slots: The ID of a node for each slot; empty when the scheduler can be left to itself.
        kept: The slots whose tasks keep running.
        lines: Which data each task gets, for the plan.
        problems: Why a task cannot have its data.
    """

    slots: dict[int, str] = dataclasses.field(default_factory=dict)
    kept: dict[int, str] = dataclasses.field(default_factory=dict)
    lines: list[str] = dataclasses.field(default_factory=list)
    problems: list[str] = dataclasses.field(default_factory=list)


def plan_placement(
    spec: Json,
    swarm: TargetSwarm,
    past: SlotHistory,
    *,
    expects_data: bool,
    service_id: str = "",
    kept: t.Mapping[int, str] | None = None,
    must_place: bool = False,
) -> TaskPlacement:
    """Choose a node for each task of a service, so that the task finds its local data.

    Args:
        expects_data: Whether missing data is a problem. On the hosts of a new swarm it is only worth a line.
        service_id: The ID of the service, if it exists.
        kept: The node of each task that keeps running.
        must_place: Return slots even where the constraints of the service leave the scheduler no choice.
    """
    planner = _PlacementPlanner(spec, swarm, expects_data, service_id)
    if "Replicated" in spec["Mode"]:
        planner.plan_replicated(past, kept or {})
    elif "ReplicatedJob" in spec["Mode"]:
        planner.plan_job(past)
    else:
        planner.plan_global()
    if len(planner.eligible) == 1 and not must_place:
        planner.placement.slots = {}
    return planner.placement


def _listed(values: t.Iterable[object]) -> str:
    return ", ".join(map(str, values))


def _filled(slots: t.Collection[int], count: int) -> list[int]:
    """Return `count` slot numbers: these first, then the lowest free ones."""
    free = [slot for slot in range(1, count + 1) if slot not in slots]
    return sorted([*sorted(slots), *free][:count])


class _PlacementPlanner:
    def __init__(self, spec: Json, swarm: TargetSwarm, expects_data: bool, service_id: str) -> None:
        self._spec = spec
        self._swarm = swarm
        self._expects_data = expects_data
        self._service_id = service_id
        self.eligible = [node_id for node_id, place in swarm.places.items() if may_run(place, spec["TaskTemplate"])]
        self.placement = TaskPlacement()
        self._located: dict[int, TaskData] = {}

    def plan_replicated(self, past: SlotHistory, kept: t.Mapping[int, str]) -> None:
        replicas = self._spec["Mode"]["Replicated"].get("Replicas") or 0
        new = [slot for slot in _filled(kept, replicas) if slot not in kept]
        former = past if kept else self._without_gaps(past, replicas)
        located = self._locate(new, former, kept)
        if not located:
            return
        self.placement.kept = dict(kept)
        self.placement.slots = slots = {**kept, **located}
        for slot in new:
            if slot not in slots:
                slots[slot] = min(self.eligible, key=list(slots.values()).count)

    def plan_job(self, past: SlotHistory) -> None:
        """Plan the placement of a job. Every update runs a job again, so it cannot have a temporary constraint."""
        mode = self._spec["Mode"]["ReplicatedJob"]
        slots = range(mode.get("TotalCompletions") or mode.get("MaxConcurrent") or 1)
        located = self._locate(slots, SlotHistory(past.nodes, past.slots), {})
        if located and len(self.eligible) > 1:
            self.placement.lines = []
            for slot, node_id in located.items():
                obstacle = "a job cannot be placed there while other nodes are active"
                self._add_problem(slot, say.text("is on {}, and {}", self._names([node_id]), obstacle))

    def plan_global(self) -> None:
        for node_id in self.eligible:
            absent = [data for data in self._data(0, node_id) if self._has(node_id, data) is False]
            if absent:
                self.placement.lines.append(
                    say.text("task on {} with EMPTY {}", self._names([node_id]), _listed(absent))
                )

    def _without_gaps(self, past: SlotHistory, replicas: int) -> SlotHistory:
        """Renumber the former slots from 1 without gaps, as Swarm numbers new tasks, unless their data is named by slot."""
        old = _filled(past.slots, replicas)
        if self._data(1) == self._data(2):
            return past.renumbered(old)
        for slot in old:
            if slot > replicas and slot in past.nodes:
                reason = f"would be unused, because the new tasks get the slots 1 to {replicas}"
                self._add_problem(slot, say.text("on {} {}", self._former_name(past.nodes[slot]), reason))
        return past

    def _locate(self, slots: t.Iterable[int], past: SlotHistory, kept: t.Mapping[int, str]) -> dict[int, str]:
        """Return the node of each slot whose data was found, and can be used."""
        nodes = {}
        lost = []
        former = past.nodes
        wanted = list(filter(self._data, slots))
        self._located = self._locate_copies(past, [*wanted, *kept])
        for slot in wanted:
            node_id = self._former_node(slot)
            if node_id:
                nodes[slot] = node_id
            else:
                lost.append(slot)
        for number, slot in enumerate(lost):
            taken = [node for other, node in {**kept, **nodes}.items() if self._data(other) == self._data(slot)]
            seekers = sum(self._data(other) == self._data(slot) for other in lost[number:])
            node_id = self._other_node(slot, former.get(slot, ""), taken, seekers)
            if node_id:
                nodes[slot] = node_id
        usable = {}
        counts = collections.Counter(kept.values())
        for slot, node_id in sorted(nodes.items()):
            obstacle = self._obstacle(node_id, counts[node_id])
            if obstacle:
                self._add_problem(slot, say.text("is on {}, which {}", self._names([node_id]), obstacle))
            else:
                usable[slot] = node_id
                counts[node_id] += 1
                self._describe(slot, node_id, former.get(slot, ""))
        return usable

    def _locate_copies(self, past: SlotHistory, slots: t.Iterable[int]) -> dict[int, TaskData]:
        swarm = self._swarm
        runs = {}
        for slot in slots:
            known = past.runs(slot) if swarm.successors.of(past.nodes.get(slot, "")) else []
            nodes = [swarm.successors.of(run.node_id) for run in known]
            runs[slot] = [dataclasses.replace(run, node_id=node.id) for run, node in zip(known, nodes) if node]
        locator = DataLocator(Workloads(places=list(swarm.places.values()), policy=swarm.policy), swarm.hosts)
        return locator.of_runs({"ID": self._service_id, "Spec": self._spec}, runs)

    def _former_node(self, slot: int) -> str:
        """Return the node with a slot's current data if the task may return there, else the node where it last ran."""
        found = self._located.get(slot)
        if found is None or not found.node:
            return ""
        if found.can_return and found.home in self.eligible:
            return found.home
        presence = [self._has(found.node, data) for data in self._data(slot, found.node)]
        return found.node if True in presence or False not in presence else ""

    def _other_node(self, slot: int, former_id: str, taken: t.Container[str], seekers: int) -> str:
        """Find another node with the volumes of a slot. `seekers` is the number of slots that need these volume names."""
        holders = [node_id for node_id in self._holders(slot) if node_id not in taken]
        holders = [node_id for node_id in holders if node_id in self.eligible] or holders
        found = self._located.get(slot)
        if found and found.home in holders and not found.node and seekers == 1:
            return found.home
        if len(holders) > seekers:
            self._add_problem(
                slot, say.text("exists on {}, and nothing shows which copy is current", self._names(holders))
            )
            return ""
        if holders:
            return holders[0]
        unseen = [node_id for node_id in self._swarm.places if node_id not in self._swarm.hosts]
        is_verifiable = all(data.kind == "volume" for data in self._data(slot))
        reason = "was not found on any node" if is_verifiable else "could not be located"
        if former_id:
            reason += say.text(" (it was on {})", self._former_name(former_id))
        if unseen:
            reason += say.text(" (not inspected: {})", self._names(unseen))
        if self._expects_data and (former_id or unseen or (not is_verifiable and len(self.eligible) > 1)):
            self._add_problem(slot, reason)
        else:
            self.placement.lines.append(f"task {slot} with EMPTY {_listed(self._data(slot))}, which " + reason)
        return ""

    def _obstacle(self, node_id: str, tasks: int) -> str:
        node = self._swarm.places[node_id].node
        if node.state != "ready":
            return f"is {node.state}"
        if node.availability != "active":
            return f"has the availability {node.availability}"
        if node_id not in self.eligible:
            return "does not meet the placement constraints of the service"
        return "may not run another task of the service" if tasks >= most_per_node(self._spec) else ""

    def _describe(self, slot: int, node_id: str, former_id: str) -> None:
        hostname = self._names([node_id])
        parts = []
        for data in self._data(slot, node_id):
            presence = self._has(node_id, data)
            parts.append({True: f"{data}", False: f"EMPTY {data}", None: f"{data} (not verified)"}[presence])
            if presence is False:
                elsewhere = [other for other in self._swarm.places if self._has(other, data)]
                if elsewhere or self._expects_data:
                    where = self._names(elsewhere) or "no node"
                    problem = say.text("{} of task {} is on {}, and its other data on {}", data, slot, where, hostname)
                    self.placement.problems.append(problem)
        line = say.text("task {} on {} with {}", slot, hostname, _listed(parts))
        successor = self._swarm.successors.of(former_id)
        found = self._located.get(slot)
        if found and found.can_return and found.home == node_id:
            line += say.text("; it had left that data, and what it wrote on {} stays there", self._names([found.node]))
        elif found and found.status is Status.LEFT and found.node == node_id:
            line += say.text("; it may have left its data on {}", self._names([found.home]))
        elif former_id and (successor is None or successor.id != node_id):
            line += say.text("; it last ran on {}, so this copy may be older", self._former_name(former_id))
        self.placement.lines.append(line)

    def _add_problem(self, slot: int, text: str) -> None:
        self.placement.problems.append(f"{_listed(self._data(slot))} of task {slot} " + text)

    def _data(self, slot: int, node_id: str = "") -> tuple[LocalData, ...]:
        hostname = self._swarm.places[node_id].node.hostname if node_id else ""
        return data_on({"ID": self._service_id, "Spec": self._spec}, slot, node_id, hostname, self._swarm.policy)

    def _has(self, node_id: str, data: LocalData) -> bool | None:
        """Whether a node has a volume, or content at a path; None where that is unknown."""
        if ".Service.ID" in data.source:  # of a service that is yet to be created
            return False
        holds = self._swarm.hosts[node_id].holds(data) if node_id in self._swarm.hosts else None
        return holds if data.kind == "volume" else holds or None  # a task may have left its directory empty

    def _holders(self, slot: int) -> list[str]:
        """Return the nodes that have the most of the volumes of a slot."""
        counts = {}
        for node_id in self._swarm.places:
            present = [data for data in self._data(slot, node_id) if self._has(node_id, data)]
            counts[node_id] = len(present)
        most = max(counts.values())
        return [node_id for node_id, count in counts.items() if count == most > 0]

    def _names(self, node_ids: t.Iterable[str]) -> str:
        return say.nodes(sorted(self._swarm.places[node_id].node.hostname for node_id in node_ids))

    def _former_name(self, former_id: str) -> str:
        return say.node(self._swarm.successors.hostname_of(former_id))
