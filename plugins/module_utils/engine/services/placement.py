# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine where Swarm's scheduler may put the tasks of a service. Pure.

It follows moby/swarmkit manager/scheduler (filter.go, nodeset.go) and manager/constraint.
"""

from __future__ import annotations

import collections
import dataclasses
import ipaddress
import re
import typing as t

from ...encoding import Json
from ..model import Node, Task, reservations_of

#: States of a task that has ended (moby api/types/swarm TaskState).
ENDED = frozenset(("complete", "shutdown", "failed", "rejected", "remove", "orphaned"))
#: Desired states of a task that has had its successor.
REPLACED = frozenset(("shutdown", "remove"))
_SAME_ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}


@dataclasses.dataclass(frozen=True)
class SchedulerNode:
    """A node as the scheduler sees it.

    Attributes:
        facts: What constraints and placement preferences name, such as `node.labels.disk`.
        plugins: Names of the plugins that its engine has, the built-in ones included.
        resources: Nano-CPUs, and bytes of memory.
    """

    node: Node
    facts: t.Mapping[str, str]
    plugins: frozenset[str]
    resources: tuple[int, int]

    @classmethod
    def from_api(cls, entry: Json) -> SchedulerNode:
        node = Node.from_api(entry)
        description: Json = entry.get("Description") or {}
        platform: Json = description.get("Platform") or {}
        engine: Json = description.get("Engine") or {}
        resources: Json = description.get("Resources") or {}
        facts = {
            "node.id": node.id,
            "node.hostname": node.hostname,
            "node.ip": node.address,
            "node.role": node.role,
            "node.platform.os": platform.get("OS") or "",
            "node.platform.arch": platform.get("Architecture") or "",
            **{f"node.labels.{name}": value for name, value in node.labels.items()},
            **{f"engine.labels.{name}": value for name, value in (engine.get("Labels") or {}).items()},
        }
        plugins = frozenset(plugin["Name"] for plugin in engine.get("Plugins") or ())
        return cls(node, facts, plugins, (int(resources.get("NanoCPUs") or 0), int(resources.get("MemoryBytes") or 0)))

    def with_node(self, node: Node) -> SchedulerNode:
        """Return a copy of this node with the role, availability and labels of `node`."""
        facts = {name: value for name, value in self.facts.items() if not name.startswith("node.labels.")}
        facts.update({f"node.labels.{name}": value for name, value in node.labels.items()})
        return dataclasses.replace(self, node=node, facts={**facts, "node.role": node.role})

    def has(self, name: str, value: str) -> bool:
        """Whether an attribute of the node has this value, ignoring case. A missing label equals the empty string."""
        return _plain(self.facts.get(name, "")) == _plain(value)

    def meets(self, constraint: str) -> bool:
        """Whether the node meets a constraint, such as `node.role != manager`. An unknown constraint is never met."""
        match = re.fullmatch(r"\s*(\S+?)\s*(==|!=)\s*(.*?)\s*", constraint)
        if match is None:
            return False
        kind, labels, label = match[1].partition(".labels.")
        name = f"{kind.lower()}{labels}{label}"
        known = name in self.facts or (labels and label and kind.lower() in ("node", "engine"))
        if name == "node.ip":
            return _is_in(self.node.address, match[3]) is (match[2] == "==")
        return bool(known) and self.has(name, match[3]) is (match[2] == "==")


def _is_in(address: str, network: str) -> bool | None:
    """Whether an address equals another address or lies in a subnet; None if either is malformed."""
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(network, strict=False)
    except ValueError:
        return None


def _plain(text: str) -> str:
    return _SAME_ARCHITECTURE.get(text.lower(), text.lower())


def constraints_of(spec: Json) -> list[str]:
    return list((spec["TaskTemplate"].get("Placement") or {}).get("Constraints") or ())


def label_of(constraint: str) -> str:
    """Return the node label that a constraint tests; empty if it tests something else."""
    match = re.match(r"\s*(?i:node)\.labels\.(\S+?)\s*[=!]=", constraint)
    return match[1] if match else ""


def is_active(task: Task) -> bool:
    """Whether a task is running or starting, so that the scheduler counts it."""
    return task.state not in ENDED and task.desired not in REPLACED


def may_run(place: SchedulerNode, template: Json) -> bool:
    """Whether the scheduler may put a task with this template on a node, if there is room for it."""
    return (place.node.state, place.node.availability) == ("ready", "active") and qualifies(place, template)


def eligible_nodes(places: t.Iterable[SchedulerNode], spec: Json) -> tuple[str, ...]:
    """Return the IDs of the nodes that may run the tasks of a service now."""
    return tuple(place.node.id for place in places if may_run(place, spec["TaskTemplate"]))


def qualifies(place: SchedulerNode, template: Json) -> bool:
    """Whether a node meets the constraints, platforms and drivers of a task template, whatever its state and availability."""
    placement: Json = template.get("Placement") or {}
    platforms = placement.get("Platforms") or ()
    mounts = (template.get("ContainerSpec") or {}).get("Mounts") or ()
    drivers = {((mount.get("VolumeOptions") or {}).get("DriverConfig") or {}).get("Name") for mount in mounts}
    drivers.add((template.get("LogDriver") or {}).get("Name"))
    return (
        all(place.meets(constraint) for constraint in placement.get("Constraints") or ())
        and (not platforms or any(_suits(place, platform) for platform in platforms))
        and all({name, f"{name}:latest"} & place.plugins for name in drivers - {None, "", "none", "local"})
    )


def _suits(place: SchedulerNode, platform: Json) -> bool:
    wanted = {"node.platform.os": platform.get("OS"), "node.platform.arch": platform.get("Architecture")}
    return all(not value or place.has(name, value) for name, value in wanted.items())


def host_ports(spec: Json) -> list[Json]:
    """Return the ports that a service publishes in host mode, on the node of each task."""
    return [port for port in (spec.get("EndpointSpec") or {}).get("Ports") or () if port.get("PublishMode") == "host"]


def reserved_ports(spec: Json) -> set[tuple[int, str]]:
    """Return the numbers and protocols that the scheduler reserves for a task. A port without a number gets a free one."""
    numbered = (port for port in host_ports(spec) if port.get("PublishedPort"))
    return {(port["PublishedPort"], port.get("Protocol") or "tcp") for port in numbered}


def nodes_with_port_taken(service: Json, services: t.Iterable[Json], tasks: t.Iterable[Task]) -> set[str]:
    """Return the IDs of the nodes on which a task of another service has one of this service's ports in host mode."""
    needed = reserved_ports(service["Spec"])
    if not needed:
        return set()
    rivals = {other["ID"] for other in services if needed & reserved_ports(other["Spec"])} - {service["ID"]}
    return {task.node_id for task in tasks if task.service_id in rivals and is_active(task)}


def most_per_node(spec: Json) -> int:
    """Count how many tasks of a service one node may have, by its replica limit and its ports in host mode."""
    if reserved_ports(spec):
        return 1
    return int((spec["TaskTemplate"].get("Placement") or {}).get("MaxReplicas") or 1 << 31)


def capacity_by_node(service: Json, places: t.Iterable[SchedulerNode], tasks: t.Iterable[Task]) -> dict[str, int]:
    """Count how many tasks of a service each node has room for, by node ID. Nodes that may have none are left out."""
    template: Json = service["Spec"]["TaskTemplate"]
    most = most_per_node(service["Spec"])
    taken: dict[str, list[int]] = collections.defaultdict(lambda: [0, 0])
    for task in tasks:
        if is_active(task) and task.service_id != service["ID"]:
            taken[task.node_id][0] += task.cpus
            taken[task.node_id][1] += task.memory
    result = {}
    for place in places:
        if may_run(place, template):
            resources = zip(place.resources, taken[place.node.id], reservations_of(template))
            free = [(total - used) // needed for total, used, needed in resources if needed]
            result[place.node.id] = max(0, min([most, *free]))
    return result
