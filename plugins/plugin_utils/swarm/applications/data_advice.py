# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remedies for services with local data. None of their commands lets a task start on a node without its data."""

import dataclasses
import re
import typing as t

from ....module_utils import say
from ....module_utils.encoding import Json
from ....module_utils.engine.model import Node
from ....module_utils.engine.services.placement import constraints_of
from ....module_utils.engine.services.purpose import JOB
from ....module_utils.workloads.data_location import Status, TaskData, data_label
from ....module_utils.workloads.impact import evicted_services
from ....module_utils.workloads.node_constraints import is_pin
from ....module_utils.workloads.overrides.registry import without_readable
from ...stores.points.backup.service_commands import send_back_command
from .observation import Observation

BRING_NODES_BACK = say.playbook("bring_nodes_back")
_NOW = say.literal("$(date -u +%Y-%m-%dT%H:%M:%SZ)")
_LABEL = re.compile(r"\s*node\.labels\.(\S+?)\s*==\s*(.*?)\s*", re.IGNORECASE)


def start_advice(seen: Observation, service_id: str) -> str:
    """Advise how to start a service that Swarm leaves down, as the end of a sentence."""
    name = seen.specs[service_id]["Name"]
    data = DataService.of(seen, service_id)
    if data is None or not data.exists:
        return "start it: " + say.command(t"docker service update --force {name}")
    if data.only_home:
        return "start it on its data: " + say.command(t"docker service update {data.pin_option()} --force {name}")
    if len(data.homes) > 1 and seen.abandoned(service_id):
        return say.text(t"restart all its tasks, each on its data: {send_back_command(name)}")
    if len(data.homes) > 1:
        return f"label it with {JOB}=false. The next health check then prints how to start it"
    return "find the node with its data, and pin the service to that node"


def accept_command(seen: Observation, task: TaskData) -> str:
    """Return the command that declares the data on the present node of a task to be current."""
    label = data_label(task.service, task.slot)
    return say.command(
        t"docker node update --label-add {label}={_NOW} {_argument(seen, seen.workloads.nodes[task.node])}"
    )


def services_with_data_on(seen: Observation, node_id: str) -> list[str]:
    """Return the names of the services whose current data is on a node, wherever their tasks are.

    A global service has data on each of its nodes, so it counts only if no node is left to run it.
    """
    names = []
    for tasks in seen.task_data.values():
        if any(task.home == node_id for task in tasks):
            names.append(tasks[0].service)
    for service in seen.workloads.services:
        if any(task.node_id == node_id and seen.workloads.data_of(service, task) for task in seen.stranded(service)):
            names.append(service["Spec"]["Name"])
    return sorted(names)


def node_name(seen: Observation, node_id: str) -> str:
    return seen.hosts.get(node_id) or say.node(seen.workloads.hostname(node_id))


def _argument(seen: Observation, node: Node) -> str:
    """Return the name or ID of a node for a docker command, which rejects ambiguous host names."""
    namesakes = [other for other in seen.workloads.nodes.values() if other.hostname == node.hostname]
    is_usable = len(namesakes) == 1 and re.fullmatch(r"\w[\w.-]*", node.hostname)
    return node.hostname if is_usable else node.id


@dataclasses.dataclass(frozen=True)
class DataService:
    """A replicated service with local data."""

    seen: Observation
    spec: Json
    tasks: t.Sequence[TaskData]

    @classmethod
    def all_of(cls, seen: Observation) -> list[DataService]:
        specs = {service["ID"]: service["Spec"] for service in seen.workloads.services}
        return [cls(seen, specs[key], tasks) for key, tasks in seen.task_data.items()]

    @classmethod
    def of(cls, seen: Observation, service_id: str) -> DataService | None:
        """Look up a service; None unless it is replicated and has local data."""
        if service_id not in seen.task_data:
            return None
        spec = next(service["Spec"] for service in seen.workloads.services if service["ID"] == service_id)
        return cls(seen, spec, seen.task_data[service_id])

    @property
    def has_left(self) -> bool:
        return any(task.status is Status.LEFT for task in self.tasks)

    @property
    def name(self) -> str:
        return self.tasks[0].service

    @property
    def homes(self) -> list[str]:
        """The IDs of the nodes that are known to have the service's data."""
        return sorted({task.home for task in self.tasks if task.home})

    @property
    def exists(self) -> bool:
        """Whether any node has data of the service."""
        return any(task.home or task.candidates for task in self.tasks)

    @property
    def only_home(self) -> str:
        """The node to which the whole service can be pinned; empty if there is none, or if that is in doubt."""
        is_known = all(task.home and task.is_certain and not task.stays_behind for task in self.tasks)
        return self.homes[0] if is_known and len(self.homes) == 1 else ""

    @property
    def constraints(self) -> list[str]:
        """The placement constraints of the service, without temporary ones."""
        return constraints_of(without_readable(self.spec))

    def where(self) -> str:
        """List the service's data with the nodes that have it."""
        return say.join("; ", map(self._describe_data_on, self.homes))

    def _describe_data_on(self, node_id: str) -> str:
        data = sorted({data for task in self.tasks if task.home == node_id for data in task.data})
        return say.text(t"{', '.join(map(str, data))} on {node_name(self.seen, node_id)}")

    def pin_option(self) -> str:
        """Return the option of docker service update that pins the service to only_home. A node ID survives a new host name."""
        return say.words(["--constraint-add", f"node.id=={self.only_home}"])

    def unmet(self, node_id: str) -> list[str]:
        """Return the service's constraints that exclude a node."""
        place = next(place for place in self.seen.workloads.places if place.node.id == node_id)
        return [constraint for constraint in self.constraints if not place.meets(constraint)]

    def repinned(self) -> list[str] | None:
        """Return the service's constraints, with a pin to a wrong node replaced by one to its data. None without such a pin."""
        wrong = self.unmet(self.homes[0]) if len(self.homes) == 1 else []
        if not wrong or not all(map(is_pin, wrong)):
            return None
        kept = [constraint for constraint in self.constraints if constraint not in wrong]
        return list(dict.fromkeys([*kept, f"node.id=={self.homes[0]}"]))

    def obstacles(self, *, may_repin: bool = False) -> list[str]:
        """Say why the nodes with the service's data cannot run its tasks, and what to do. Empty if they can."""
        found = [self._unavailable(node_id) for node_id in self.homes]
        if not (may_repin and self.repinned()):
            found += [self._excluded(node_id) for node_id in self.homes]
        return [obstacle for obstacle in found if obstacle]

    def _unavailable(self, node_id: str) -> str:
        node = self.seen.workloads.nodes[node_id]
        subject = say.text(t"The node with its data ({self._describe_data_on(node_id)})")
        if node.state != "ready":
            return say.text(
                t"{subject} is {node.state}. If it is lost for good, see quorate.swarm.restore_data. Otherwise start "
                t"its host, and run: {BRING_NODES_BACK}"
            )
        if node.availability != "active":
            state = "drained" if node.availability == "drain" else "paused"
            activate = say.command(t"docker node update --availability active {_argument(self.seen, node)}")
            return say.text(t"{subject} is {state}. Run: {activate}")
        return ""

    def _excluded(self, node_id: str) -> str:
        node = self.seen.workloads.nodes[node_id]
        unmet = self.unmet(node_id)
        if not unmet:
            return ""
        cause = say.text(
            t"The node with its data ({self._describe_data_on(node_id)}) does not meet {' and '.join(unmet)}"
        )
        if any("node.hostname" in constraint.lower() for constraint in unmet):
            cause += f", because its host name is {node.hostname}"
        if labels := self._missing_labels(node, unmet):
            options = say.words(word for name, value in labels.items() for word in ("--label-add", f"{name}={value}"))
            return say.text(t"{cause}. Run: ") + say.command(
                t"docker node update {options} {_argument(self.seen, node)}"
            )
        if not self.only_home:
            return say.text(t"{cause}. Change the node or the constraint so that only the nodes with its data match")
        options = say.words(word for constraint in unmet for word in ("--constraint-rm", constraint))
        return say.text(t"{cause}. Run: ") + say.command(
            t"docker service update {self.pin_option()} {options} {self.name}"
        )

    def _missing_labels(self, node: Node, unmet: t.Sequence[str]) -> dict[str, str]:
        """Return the node labels that would satisfy these constraints; empty if labels cannot, or would evict other tasks."""
        matches = [match for match in map(_LABEL.fullmatch, unmet) if match]
        labels = {match[1]: match[2] for match in matches}
        if len(labels) < len(unmet):
            return {}
        evicted = evicted_services(self.seen.workloads, dataclasses.replace(node, labels={**node.labels, **labels}))
        here = {task.service_id for task in self.seen.workloads.tasks if task.node_id == node.id}
        return {} if evicted & here else labels
