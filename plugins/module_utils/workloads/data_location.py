# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find where the local data of each task is, and whether the task has left it. Pure.

This file collects the evidence from the task history, the labels and the hosts; current_copy.py weighs it.
"""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import enum
import posixpath
import typing as t

from ..encoding import Json
from ..engine.model import Node, Task
from ..engine.services.activity import has_started, is_presumed_one_shot
from ..engine.services.host_storage import DataCopy, HostStorage
from ..engine.services.placement import REPLACED, is_active
from ..engine.services.purpose import is_declared_job
from ..engine.services.running_tasks import by_service
from ..engine.services.storage import LocalData, Policy, local_data
from ..errors import Refused
from ..moment import seconds_of
from .current_copy import CurrentCopy, Evidence, TaskRun, current_copy, guess_chosen_slots
from .first_run import FIRST_RUN, first_run_label
from .node_map import Match, NodeMap
from .overrides.parking_label import Parking
from .overrides.placing_label import recorded_slots
from .workload import Workloads

#: The ID of the node on whose copy a task ran at the last backup, by service name, slot and data.
Claims = t.Mapping[tuple[str, int, LocalData], str]
#: By node ID and data, the slots that have used that copy, and whether a decision for the copy seems meant for each.
_Visitors = t.Mapping[tuple[str, LocalData], t.Mapping[int, bool]]


class Status(enum.Enum):
    AT_HOME = "at home"  #: its task is on the node with its current data
    LEFT = "left"  #: its task is on another node
    NO_TASK = "no task"  #: it has no task on any node


@dataclasses.dataclass(frozen=True)
class TaskData:
    """The local data of one slot of a replicated service."""

    service_id: str
    service: str
    slot: int  #: 0 if the service has no task at all
    data: tuple[LocalData, ...]  #: as it is named on the node that has it
    node: str  #: ID of the node of its task; empty if it has none
    home: str  #: ID of the node with its current data, which may be down; empty if that is unknown
    is_certain: bool = True  #: False if only the age of the copies suggests it, or a ready node was not inspected
    candidates: tuple[str, ...] = ()  #: the nodes with a copy, if nothing shows which one is current
    stays_behind: tuple[LocalData, ...] = ()  #: data of the task whose current copy is on another node than home
    as_server: TaskData | None = None  #: for a presumed one-shot job, the result if it is a server after all

    @property
    def name(self) -> str:
        return f"{self.service}.{self.slot}" if self.slot else self.service

    @property
    def status(self) -> Status:
        if not self.node:
            return Status.NO_TASK
        return Status.AT_HOME if self.home in ("", self.node) else Status.LEFT

    @property
    def can_return(self) -> bool:
        """Whether the task has certainly left its data, and would leave none behind by going back."""
        return self.status is Status.LEFT and self.is_certain and not self.stays_behind


def data_label(service: str, slot: int) -> str:
    """Return the node label that declares the data of a slot on that node to be current. Its value is the time of that decision."""
    return f"quorate.swarm.data.{service}.{slot}"


def data_on(service: Json, slot: int, node_id: str, hostname: str, policy: Policy) -> tuple[LocalData, ...]:
    """Return the local data of a slot, as it is named on a node. Templates stay where a value is empty.

    In a global service, the node's ID stands for the slot (moby/swarmkit template/context.go).
    """
    values = {
        "Service.ID": service.get("ID"),
        "Task.Slot": str(slot or node_id),
        "Node.ID": node_id,
        "Node.Hostname": hostname,
    }
    return local_data(service["Spec"], policy, values={name: text for name, text in values.items() if text})


def recorded_nodes(spec: Json) -> dict[int, str]:
    """Return the node of each slot of a service that an unfinished run has stopped or parked. Raises Refused."""
    parking = Parking.of(spec)
    parked = {slot.number: "" if slot.replaced else slot.node for slot in parking.slots} if parking else {}
    return recorded_slots(spec) or parked


def locate_data(
    workloads: Workloads, hosts: t.Mapping[str, HostStorage], claims: Claims | None = None
) -> list[TaskData]:
    """Locate the data of every replicated service.

    Global services keep data on each node, and declared jobs are not tied to a node.

    Args:
        workloads: With the ended tasks.
        hosts: What each host that has answered stores, by node ID.
        claims: What the recovery points know.
    """
    locator = DataLocator(workloads, hosts, claims)
    tasks = by_service(workloads.tasks)
    services = sorted(workloads.services, key=lambda service: service["Spec"]["Name"])
    replicated = [service for service in services if "Replicated" in service["Spec"]["Mode"]]
    return [task_data for service in replicated for task_data in locator.of_service(service, tasks[service["ID"]])]


class DataLocator:
    """Finds the node with the current data of each slot of a service. `hosts` lacks the nodes that were not inspected."""

    def __init__(self, workloads: Workloads, hosts: t.Mapping[str, HostStorage], claims: Claims | None = None) -> None:
        self._workloads = workloads
        self._nodes = workloads.nodes
        self._claims = claims or _claims_on(hosts)
        self._claimed_nodes = collections.defaultdict(set)
        for (name, slot, dummy), node_id in self._claims.items():
            self._claimed_nodes[name, slot].add(node_id)
        self._hosts = {node_id: host for node_id, host in hosts.items() if node_id in self._nodes}
        self._map = NodeMap({}, self._nodes.values(), {}, {key: host.former_ids for key, host in self._hosts.items()})
        self._containers = {
            container.task: container.created for host in self._hosts.values() for container in host.tasks
        }
        self._named: dict[tuple[str, int, str], tuple[LocalData, ...]] = {}
        self._holders: dict[LocalData, list[str]] = collections.defaultdict(list)
        for node_id, host in self._hosts.items():
            for data in host.stored:
                self._holders[data].append(node_id)
        self._labelled: dict[str, dict[str, int]] = collections.defaultdict(dict)
        for node in self._nodes.values():
            for label, value in node.labels.items():
                if label.startswith(("quorate.swarm.data.", FIRST_RUN)) and (seconds := int(seconds_of(value))):
                    holder = self._present(node.id) or node.id
                    self._labelled[label][holder] = max(seconds, self._labelled[label].get(holder, 0))
        #: The services whose tasks use each copy now.
        self._users: dict[tuple[str, LocalData], set[str]] = collections.defaultdict(set)
        for service in workloads.services:
            for task in workloads.active_tasks[service["ID"]]:
                for data in self._data(service, task.slot, task.node_id):
                    self._users[task.node_id, data].add(service["ID"])

    def of_service(self, service: Json, tasks: t.Sequence[Task]) -> list[TaskData]:
        if not self._data(service, 1, ""):
            return []
        slots = collections.defaultdict(list)
        for task in sorted(tasks, key=lambda task: (task.desired not in REPLACED, task.created)):
            if task.desired != "remove":
                slots[task.slot].append(task)
        active = {}
        for slot, history in slots.items():
            for task in filter(is_active, history):
                active[slot] = task.node_id
        nodes = {slot: self._present(node_id) for slot, node_id in active.items()}
        runs = self._runs(service, slots) or {0: []}
        found = self._of_slots(service, runs, nodes)
        if is_declared_job(service["Spec"]):
            return [self._of_job(service, task, runs[task.slot]) for task in found]
        if is_presumed_one_shot(service["Spec"], tasks):
            return [dataclasses.replace(self._of_job(service, task, runs[task.slot]), as_server=task) for task in found]
        return found

    def _of_job(self, service: Json, task: TaskData, runs: t.Sequence[TaskRun]) -> TaskData:
        """Locate the data of a job. Each run may be on another node, so that of the last run is always the current data."""
        if runs:
            last = self._settled(service, dataclasses.replace(task, node=runs[-1].node_id))
            host = self._hosts.get(last.home)
            if host is None or any(host.holds(data) is not False for data in last.data):
                task = dataclasses.replace(last, node=task.node)
        return dataclasses.replace(task, node="") if task.status is Status.LEFT else task

    def of_runs(self, service: Json, runs: t.Mapping[int, t.Sequence[TaskRun]]) -> dict[int, TaskData]:
        """Locate each slot's data from the task history of a raft store. Each task counts as being where it last ran.

        A decision is recorded with the chosen copy. So an answer is only certain if that copy could be examined too.
        """
        nodes = {slot: own[-1].node_id for slot, own in runs.items() if own}
        found = {}
        for task_data in self._of_slots(service, runs, nodes):
            is_examined = all(
                self._is_examined(service, task_data.slot, key) for key in (task_data.home, task_data.node)
            )
            found[task_data.slot] = dataclasses.replace(task_data, is_certain=task_data.is_certain and is_examined)
        return found

    def _is_examined(self, service: Json, slot: int, node_id: str) -> bool:
        copies = [self._copy_on(node_id, data) for data in self._data(service, slot, node_id)]
        return all(copy is not None and (copy.since or copy.is_empty) for copy in copies)

    def run_of(self, task: Task) -> TaskRun:
        return TaskRun(task.node_id, int(seconds_of(task.created)), self._containers.get(task.id, 0))

    def _of_slots(
        self, service: Json, runs: t.Mapping[int, t.Sequence[TaskRun]], nodes: t.Mapping[int, str]
    ) -> list[TaskData]:
        visitors = self._visitors(service, runs)
        trusts_owners = not self._may_have_swapped(service, runs, visitors)
        found = (
            self._of_slot(service, slot, nodes.get(slot, ""), runs[slot], visitors, trusts_owners)
            for slot in sorted(runs)
        )
        return self._without_exchanges(service, [task_data for task_data in found if task_data.data])

    def _visitors(self, service: Json, runs: t.Mapping[int, t.Sequence[TaskRun]]) -> _Visitors:
        name = service["Spec"]["Name"]
        histories: dict[tuple[str, LocalData], dict[int, t.Sequence[TaskRun]]] = collections.defaultdict(dict)
        for slot, own in runs.items():
            for node_id in {*(run.node_id for run in own), *self._claimed_nodes[name, slot]}:
                for data in self._data(service, slot, node_id):
                    histories[node_id, data][slot] = own
        visitors = {}
        for (node_id, data), slots in histories.items():
            copy = self._copy_on(node_id, data)
            claiming = {slot for slot in slots if node_id in self._claimed_nodes[name, slot]}
            meant = guess_chosen_slots(node_id, copy.chosen, slots, claiming) if copy and copy.chosen else set()
            visitors[node_id, data] = {slot: slot in meant for slot in slots}
        return visitors

    def _may_have_swapped(self, service: Json, runs: t.Mapping[int, t.Sequence[TaskRun]], visitors: _Visitors) -> bool:
        """Whether a copy has passed from the slot in its record to another, as after a swap or a renumbering."""
        name = service["Spec"]["Name"]
        for (node_id, data), slots in visitors.items():
            copy = self._copy_on(node_id, data)
            owners = _recorded_owners(copy, name) if copy else set()
            if copy is None or slots.keys() <= owners:
                continue
            for owner in owners:
                visited = {run.node_id for run in runs.get(owner, ()) if run.created >= copy.chosen}
                if owner not in runs or (visited | self._claimed_nodes[name, owner]) - {node_id}:
                    return True
        return False

    def _data(self, service: Json, slot: int, node_id: str) -> tuple[LocalData, ...]:
        """Return the local data of a slot, as it is named on a node. Slot 0, of a service without tasks, counts as slot 1."""
        hostname = self._nodes[node_id].hostname if node_id in self._nodes else ""
        key = service["ID"], slot or 1, node_id
        if key not in self._named:
            named = data_on(service, slot or 1, node_id, hostname, self._workloads.policy)
            self._named[key] = tuple(LocalData(data.kind, posixpath.normpath(data.source)) for data in named)
        return self._named[key]

    def _present(self, node_id: str) -> str:
        """Return the current node ID of a former node's host. An equal host name is not enough: it may be another machine."""
        node = self._map.of(node_id, Match.ADDRESS) if node_id else None
        return node.id if node else ""

    def _runs(self, service: Json, slots: t.Mapping[int, t.Sequence[Task]]) -> dict[int, list[TaskRun]]:
        """Return the nodes on which each slot's tasks have run, in order, without removed nodes."""
        recorded: dict[int, str] = {}
        with contextlib.suppress(Refused):  # the run that needs a damaged label reports it
            recorded = recorded_nodes(service["Spec"])
        found = {}
        for slot in {*slots, *recorded}:
            runs = [self.run_of(task) for task in slots.get(slot, ()) if has_started(task)]
            deleted = self._labelled.get(first_run_label(service["ID"], slot), {})
            earlier = [TaskRun(node_id, deleted[node_id]) for node_id in sorted(deleted, key=deleted.__getitem__)]
            runs = [*earlier, *runs] if runs else [TaskRun(recorded.get(slot, ""))]
            moved = (dataclasses.replace(run, node_id=self._present(run.node_id)) for run in runs)
            found[slot] = [run for run in moved if run.node_id]
        return found

    def _of_slot(
        self,
        service: Json,
        slot: int,
        node_id: str,
        runs: t.Sequence[TaskRun],
        visitors: _Visitors,
        trusts_owners: bool,
    ) -> TaskData:
        choices: dict[int, CurrentCopy] = {}
        for position in range(len(self._data(service, slot, ""))):
            evidence = self._evidence(service, slot, position, runs, visitors, trusts_owners)
            if evidence:
                choices[position] = current_copy(evidence)

        def weight(choice: CurrentCopy) -> tuple[bool, bool, bool]:
            return bool(choice.node_id), choice.node_id != node_id, choice.is_certain

        best = max(choices.values(), key=weight, default=CurrentCopy())
        data = []
        behind = []
        for position, choice in choices.items():
            named = self._data(service, slot, choice.node_id)[position]
            if choice.node_id in ("", best.node_id):
                data.append(named)
            elif self._has_content(choice.node_id, named):
                behind.append(named)
        name = service["Spec"]["Name"]
        return TaskData(
            service["ID"],
            name,
            slot,
            tuple(data),
            node_id,
            best.node_id,
            best.is_certain,
            best.candidates,
            tuple(behind),
        )

    def _copy_on(self, node_id: str, data: LocalData) -> DataCopy | None:
        return self._hosts[node_id].copy_of(data) if node_id in self._hosts else None

    def _has_content(self, node_id: str, data: LocalData) -> bool:
        copy = self._copy_on(node_id, data)
        return copy is None or not copy.is_empty

    def _evidence(
        self,
        service: Json,
        slot: int,
        position: int,
        runs: t.Sequence[TaskRun],
        visitors: _Visitors,
        trusts_owners: bool,
    ) -> Evidence | None:
        """Collect the evidence on where the current copy of one mount of a slot is. None if a node reports it as shared storage."""
        name = service["Spec"]["Name"]
        claimed = ""
        labelled = self._labelled.get(data_label(name, slot or 1), {})
        for node_id in sorted(self._claimed_nodes[name, slot or 1] & self._nodes.keys()):
            if self._claims.get((name, slot or 1, self._data(service, slot, node_id)[position])) == node_id:
                claimed = node_id
        named = {*(run.node_id for run in runs), *labelled, claimed} - {""}
        anywhere = self._data(service, slot, "")[position]
        is_per_node = "{{" in anywhere.source
        copies: dict[str, DataCopy] = {}
        unknown = {}
        of_others = set()
        dedicated = set()
        holders = self._hosts if is_per_node else self._holders.get(anywhere, ())
        for node_id in sorted({*named, *holders}):
            data = self._data(service, slot, node_id)[position] if is_per_node else anywhere
            host = self._hosts.get(node_id)
            if host and host.is_shared(data):
                return None
            copy = host.copy_of(data) if host else None
            slots = visitors.get((node_id, data), {})
            if copy:
                recorded = _recorded_owners(copy, name) if slot and trusts_owners else set()
                if slot in recorded:
                    dedicated.add(node_id)
                owners = recorded or {visitor for visitor, is_meant in slots.items() if is_meant}
                is_chosen_for_others = owners and slot not in owners
                copies[node_id] = dataclasses.replace(copy, chosen=0) if is_chosen_for_others else copy
            elif node_id in named and (host is None or host.holds(data) is None):
                unknown[node_id] = _is_down(self._nodes[node_id])
            other_slots = slots.keys() - {slot}
            if other_slots or self._users.get((node_id, data), set()) - {service["ID"]}:
                of_others.add(node_id)
        return Evidence(runs, copies, unknown, labelled, of_others, claimed, dedicated)

    def _without_exchanges(self, service: Json, found: t.Sequence[TaskData]) -> list[TaskData]:
        """Ignore replicas that have only swapped nodes.

        With one volume name they are interchangeable, so a copy is not abandoned while any replica uses it.
        """
        left = {task_data.slot: task_data for task_data in found if task_data.status is Status.LEFT}
        users = collections.defaultdict(set)
        for task_data in found:
            users[task_data.node, self._data(service, task_data.slot, task_data.node)].add(task_data.slot)
        heirs = {
            slot: users[task_data.home, self._data(service, slot, task_data.home)] for slot, task_data in left.items()
        }
        leaving: set[int] = set()
        while more := {slot for slot in left.keys() - leaving if heirs[slot] <= leaving}:
            leaving |= more
        staying = left.keys() - leaving
        return [self._settled(service, task_data) if task_data.slot in staying else task_data for task_data in found]

    def _settled(self, service: Json, task: TaskData) -> TaskData:
        data = self._data(service, task.slot, task.node)
        return TaskData(task.service_id, task.service, task.slot, data, task.node, task.node)


def _recorded_owners(copy: DataCopy, service: str) -> set[int]:
    """Return the slots of a service for which a copy was chosen, according to its record."""
    tasks = (task.rpartition(".") for task in copy.chosen_for)
    return {int(slot) for name, dummy, slot in tasks if name == service and slot.isdecimal()}


def _claims_on(hosts: t.Mapping[str, HostStorage]) -> Claims:
    """Return the claims that a restore has entered in the copies. Two copies that are claimed for one mount prove nothing."""
    holders = collections.defaultdict(list)
    for node_id, host in hosts.items():
        for data, copy in host.stored.items():
            for task in copy.claimed_by:
                service, slot = task.rsplit(".", 1)
                holders[service, int(slot), data].append(node_id)
    return {mount: node_ids[0] for mount, node_ids in holders.items() if len(node_ids) == 1}


def _is_down(node: Node) -> bool:
    return node.state != "ready"
