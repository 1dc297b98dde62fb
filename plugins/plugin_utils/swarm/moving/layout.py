# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Track the node of each task and its data, now and after the planned moves. Pure."""

import dataclasses
import posixpath
import typing as t

from ....module_utils import say
from ....module_utils.encoding import Json
from ....module_utils.engine.model import Task, replicas_of, reservations_of
from ....module_utils.engine.services.activity import Activity
from ....module_utils.engine.services.storage import LocalData, local_data, paths_overlap
from ....module_utils.workloads.move_record import HOME, Move
from ....module_utils.workloads.move_tasks import activity_for_move
from ....module_utils.workloads.overrides.registry import without_readable
from ....module_utils.workloads.overrides.spec_edits import with_constraints
from ....module_utils.workloads.workload import Workloads
from ...stores.points.sources.services import Service
from ...stores.points.sources.swarm_data import SwarmData

ATTEMPTED = "move data"


class ServiceSlot(t.NamedTuple):
    service: str
    number: int

    def __str__(self) -> str:
        return f"{self.service}.{self.number}"


class TaskLayout:
    """Where the tasks of a swarm's replicated services are, now and after the planned moves, by service name.

    Attributes:
        specs: As the user wrote them.
        nodes: The node ID of each slot; empty if that is unknown. A service with 0 replicas has slot 1, where its data is.
        homes: The IDs of the nodes that have the label HOME of a service.
        activities: How a move treats each service. A finished job that may run again is like a resting one.
        located: What is known of the data of each slot, before any move.
        moved: The services that a move has changed.
    """

    def __init__(self, swarm: SwarmData, rerun_jobs: t.Container[str]) -> None:
        self.swarm = swarm
        services = [service for service in swarm.services.values() if "Replicated" in service.spec["Mode"]]
        self.specs = {service.name: without_readable(service.spec) for service in services}
        self.activities = {service.name: self._activity_of(service, service.name in rerun_jobs) for service in services}
        self.located = {ServiceSlot(task.service, task.slot or 1): task for task in swarm.locate()}
        self.nodes = {service.name: self._nodes_of(service) for service in services}
        self.homes: dict[str, list[str]] = {}
        for name in self.specs:
            self.homes[name] = sorted(key for key, node in swarm.nodes.items() if HOME + name in node.labels)
        self.moved: set[str] = set()
        self._volumes: dict[str, dict[str, str]] = {}
        for node_id, facts in swarm.facts.items():
            self._volumes[node_id] = {volume.name: volume.path for volume in facts.volumes}

    def _activity_of(self, service: Service, may_rerun: bool) -> Activity:
        is_job = service.facts.runs_to_completion
        found = activity_for_move(self.specs[service.name], service.facts.activity, is_job=is_job)
        return Activity.RESTING if is_job and may_rerun and found in (Activity.FINISHED, Activity.RUNNING) else found

    def _nodes_of(self, service: Service) -> dict[int, str]:
        replicas = replicas_of(self.specs[service.name])
        active = {task.slot: task.node_id for task in self.swarm.workloads.active_tasks[service.facts.id]}
        last = {replica.slot: replica.node_id for replica in service.facts.replicas}
        found = {}
        for number in sorted(active if len(active) == replicas else last) or [1]:
            located = self.located.get(ServiceSlot(service.name, number))
            assigned = "" if self.has_never_started(service.name) else active.get(number)
            found[number] = assigned or (located.home if located else last.get(number, ""))
        return found

    def is_idle(self, name: str) -> bool:
        return not replicas_of(self.specs[name])

    def has_never_started(self, name: str) -> bool:
        return self.activities[name] is Activity.NEVER_STARTED

    def is_started_by_move(self, name: str) -> bool:
        return self.activities[name] not in (Activity.STOPPED, Activity.FINISHED, Activity.NEVER_STARTED)

    def has_volume(self, name: str, node_id: str) -> bool:
        return name in self._volumes.get(node_id, ())

    def slots_on(self, node_id: str) -> list[ServiceSlot]:
        slots = []
        for name, node_by_slot in self.nodes.items():
            slots += [ServiceSlot(name, number) for number, key in node_by_slot.items() if key == node_id]
        return slots

    def data_of(self, slot: ServiceSlot, node_id: str) -> list[LocalData]:
        """Return the local data of a slot, which would be missing on another node."""
        workloads = self.swarm.workloads
        node = self.swarm.nodes[node_id]
        values = self.swarm.services[slot.service].values(node, slot.number)
        found = local_data(
            self.specs[slot.service], workloads.policy, values=values, shared=workloads.shared.get(node_id, ())
        )
        if self.has_never_started(slot.service) and node_id in self._volumes:
            found = tuple(data for data in found if data.kind != "volume" or self.has_volume(data.source, node_id))
        return [LocalData(data.kind, posixpath.normpath(data.source)) for data in found]

    def mounts_of(self, slot: ServiceSlot, node_id: str) -> list[LocalData]:
        """Return the volume or path of each mount of a slot, with the templates filled in for a node."""
        service = self.swarm.services[slot.service]
        return [service.data_of(mount, self.swarm.nodes[node_id], slot.number) for mount in service.mounts]

    def path_of(self, data: LocalData, node_id: str) -> str:
        """Return the real path of local data on a node that has answered; empty for anything else."""
        if data.kind == "volume":
            return self._volumes[node_id].get(data.source, "")
        return (
            ""
            if self.swarm.is_system_path(data.source, node_id)
            else self.swarm.facts[node_id].links.get(data.source, data.source)
        )

    def uses(self, slot: ServiceSlot, node_id: str, data: t.Collection[LocalData]) -> bool:
        """Whether a slot on a node has access to any of this data, also by a path above or below it."""
        return any(
            own == other or paths_overlap(self.path_of(own, node_id), self.path_of(other, node_id))
            for own in self.mounts_of(slot, node_id)
            for other in data
        )

    def place(self, slots: t.Iterable[ServiceSlot], node_id: str) -> None:
        for slot in slots:
            self.nodes[slot.service][slot.number] = node_id
            self.moved.add(slot.service)

    def apply(self, move: Move) -> None:
        """Update the layout as if a move had succeeded. The slots keep their present numbers."""
        for service in move.services:
            if service.name not in self.specs:
                continue
            nodes = service.nodes or [move.target]
            numbers = sorted(self.nodes[service.name])
            self.nodes[service.name] = dict(
                zip(numbers, nodes, strict=False) if len(numbers) == len(nodes) else enumerate(nodes, 1)
            )
            self.specs[service.name] = with_constraints(self.specs[service.name], service.constraints)
            self.homes[service.name] = service.homes
            self.activities[service.name] = service.activity
            self.moved.add(service.name)

    def workloads(self) -> Workloads:
        """Return the swarm's workloads as they will be after the moves so far."""
        now = self.swarm.workloads
        names = {self.swarm.services[name].facts.id: name for name in sorted(self.moved)}
        services: list[Json] = [
            {**service, "Spec": self.specs[names[service["ID"]]]} if service["ID"] in names else service
            for service in now.services
        ]
        tasks = [task for task in now.tasks if task.service_id not in names]
        for key, name in names.items():
            cpus, memory = reservations_of(self.specs[name]["TaskTemplate"])
            for number, node_id in self.nodes[name].items() if self.is_started_by_move(name) else ():
                tasks.append(Task("", key, node_id, number, "running", "running", "", "", 0, cpus, memory))
        return dataclasses.replace(now, services=services, tasks=tasks)

    def name(self, node_id: str) -> str:
        """Name a node for a message: by its inventory name, or else by its host name."""
        return self.swarm.hosts.get(node_id) or say.node(self.swarm.workloads.hostname(node_id))
