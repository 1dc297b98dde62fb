# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe why the tasks of a service do not run, and choose the remedy from Docker's message."""

from __future__ import annotations

import dataclasses
import ipaddress
import itertools
import re
import shlex
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.engine.placement import constraints_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.storage import local_data
from ansible_collections.quorate.swarm.plugins.module_utils.engine.task_problems import POOL_OVERLAPS, TaskProblem
from ansible_collections.quorate.swarm.plugins.module_utils.listing import abridged
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import NetworkInfo, ServiceInfo
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overlooked import nodes_with_room
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.hold_label import HOLD
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.parking_label import PARKED
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.data_advice import (
    BRING_NODES_BACK,
    DataService,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.observation import Observation


@dataclasses.dataclass(frozen=True)
class _Remedy:
    """What to do about a cause. `{update}` is docker service update, with a pin if the service has local data."""

    text: str
    #: For a service with local data, if the text would move or remove its tasks, or take a mount away.
    with_data: str = ""


#: What Docker says of an image that a node neither has nor can pull.
MISSING_IMAGE = "No such image|pull access denied|manifest unknown"
_NEW_NETWORK = (
    "docker network create --driver overlay --subnet SUBNET NEW && "
    "{update} --network-rm {network} --network-add NEW {service}"
)
_FULL_NETWORK = _Remedy(f"A network has no free address. Remove tasks from it, or move to a larger one: {_NEW_NETWORK}")
_SCALE = "docker service scale {service}={running}"
_FULL_INGRESS = _Remedy(
    f"The ingress network has no free address. Remove services with published ports, or run: {_SCALE}",
    "The ingress network has no free address. Remove other services with published ports",
)
_OVERLAP = _Remedy(
    f"Remove the network of the node if nothing needs it, or replace the overlay network: {_NEW_NETWORK}"
)
_DATA_UNKNOWN = (
    "The service has local data, and would start without it on any other node. Label or activate the node that has "
    "the data. If that node is lost, see quorate.swarm.restore_data"
)
#: The engine moves each VXLAN interface that it uses out of the host's namespace (moby libnetwork/drivers/overlay).
_DELETE_VXLAN = 'ip -brief link show type vxlan | grep -o "^vx-[0-9a-f]*-[0-9a-z]*" | xargs -rn1 ip link delete'
#: Patterns of Docker's messages (moby/swarmkit manager/scheduler/filter.go, manager/allocator) with their remedies. The
#: first match counts. The scheduler also lists the nodes that are merely unavailable, so that comes last.
_REMEDIES = {
    "Pool overlaps|non-overlapping|no available network|allocation for network|local network state": _Remedy(
        f"A network got no subnet. Replace it with one in a free range: {_NEW_NETWORK}"
    ),
    "error creating vxlan interface: file exists": _Remedy(
        "An unused VXLAN interface is left on {nodes}. If the error stays, reboot with quorate.swarm.maintain. "
        f"To delete it: ansible {{hosts}} --become -m shell -a '{_DELETE_VXLAN}'"
    ),
    "available IP|ip addresses may be exhausted|no available .*addresses": _FULL_NETWORK,
    "insufficient resources": _Remedy(
        "Add a node, or reserve less: {update} --reserve-memory 0 --reserve-cpu 0 {service}",
        "Free resources on the node with its data, or reserve less: {update} --reserve-memory 0 --reserve-cpu 0 {service}",
    ),
    "host-mode port already in use": _Remedy(
        f"Each node can publish the port once. Add a node, or run: {_SCALE}",
        "Each node can publish the port once. Free it on the node with the data of the task",
    ),
    "max replicas per node": _Remedy(
        "Add a node, or lift the limit: {update} --replicas-max-per-node 0 {service}",
        "Add a node for each new replica. Without the limit, replicas on one node would share their volumes",
    ),
    "missing plugin": _Remedy(
        "Install the volume, network or log plugin on a node: docker plugin install PLUGIN",
        "Install the volume, network or log plugin on the node with its data: docker plugin install PLUGIN",
    ),
    "unsupported platform": _Remedy("Use an image for the platform of the nodes: {update} --image IMAGE {service}"),
    "scheduling constraints": _Remedy(
        "Label or activate a node that matches, or run: {update} --constraint-rm {constraint} {service}", _DATA_UNKNOWN
    ),
    "no suitable node": _Remedy(
        "Bring a node back, or activate one: docker node update --availability active NODE", _DATA_UNKNOWN
    ),
    MISSING_IMAGE: _Remedy(
        "Check the image name. For a private registry, run docker login, then: "
        "{update} --with-registry-auth --force {service}"
    ),
    "address already in use|port is already allocated": _Remedy(
        "Find the program that has the port on {nodes}: ss -lntup"
    ),
    "invalid mount config": _Remedy(
        "Create the source on {nodes}, or remove the mount: {update} --mount-rm TARGET {service}",
        "The source is missing on {nodes}. Mount or restore it there, or pin the service to the node that has it. "
        "Create an empty one only for a new service",
    ),
    "non-zero exit|unhealthy container": _Remedy("Read the application's log: docker service logs --tail 50 {service}"),
}
_OVERLOOKED = _Remedy(
    "A node has room, but Swarm overlooks a task whose service was deployed while it waited. Replace it: "
    "{update} --force {service}"
)
_LIST_TASKS = _Remedy("Run docker service ps --no-trunc {service}")


def describe(seen: Observation, problems: t.Iterable[TaskProblem]) -> str:
    return "; ".join(_describe(seen, problem) for problem in problems)


def _describe(seen: Observation, problem: TaskProblem) -> str:
    text = f"{problem.tasks} in state {problem.state}"
    if problem.node_ids:
        text += f" on {_node_names(seen, problem)}"
    if not problem.error:
        text += f" for {problem.seconds} s"
    networks = _networks(seen, problem)
    if _is_local_overlap(problem):
        text += f", where {_describe_overlap(seen, problem)}"
    elif networks:
        listed = (f"{network.name} ({', '.join(network.subnets) or 'no subnet'})" for network in networks)
        text += f", waiting for an address in {' or '.join(listed)}"
    return f'{text}: "{problem.error}"' if problem.error else text


def _networks(seen: Observation, problem: TaskProblem) -> list[NetworkInfo]:
    return [network for network in seen.swarm.view.facts.networks or () if network.id in problem.networks]


def _is_local_overlap(problem: TaskProblem) -> bool:
    """Whether a node has refused a subnet. Where the leader does, the task gets no node."""
    return POOL_OVERLAPS in problem.error and bool(problem.node_ids)


def _overlaps(seen: Observation, problem: TaskProblem) -> list[tuple[NetworkInfo, str]]:
    """Return each overlay network of the tasks that overlaps a network of their nodes, with a phrase on that one."""
    found = []
    for host in (seen.hosts.get(node_id, "") for node_id in problem.node_ids):
        facts = seen.swarm.infos[host].facts.applications if host else None
        if facts is None:
            continue
        for local, overlay in itertools.product(facts.local_networks, _networks(seen, problem)):
            pairs = itertools.product(local.subnets, overlay.subnets)
            if any(ipaddress.ip_network(one, False).overlaps(ipaddress.ip_network(two, False)) for one, two in pairs):
                found.append((overlay, f"the network {local.name} ({', '.join(local.subnets)}) of {host}"))
    return found


def _describe_overlap(seen: Observation, problem: TaskProblem) -> str:
    phrases = [
        f"the overlay network {overlay.name} ({', '.join(overlay.subnets)}) overlaps {local}"
        for overlay, local in _overlaps(seen, problem)
    ]
    return " and ".join(phrases) or "one of its overlay networks overlaps a network of the node"


def remedy(seen: Observation, service: ServiceInfo, problem: TaskProblem | None) -> str:
    """Return what to do about the most frequent problem. Words in capitals are for the operator to fill in."""
    spec: Json = next((entry["Spec"] for entry in seen.workloads.services if entry["ID"] == service.id), {})
    labels, data = spec.get("Labels") or {}, DataService.of(seen, service.id)
    if PARKED in labels:
        return "The service is parked: run quorate.swarm.bring_nodes_back"
    if data and (obstacles := data.obstacles()):
        return ". ".join(obstacles)
    if problem is None:
        return _LIST_TASKS.text.format(service=shlex.quote(service.name))
    if HOLD in labels and problem.state == "pending":
        return f"An operation holds the service on its node. If it was interrupted, run: {BRING_NODES_BACK}"
    suspects = _suspect_networks(seen, problem)
    chosen = _OVERLOOKED if _is_overlooked(seen, service, problem) else _choose(problem, suspects)
    has_data = bool(data or (spec and "Replicated" not in spec["Mode"] and local_data(spec, seen.workloads.policy)))
    text, update = (chosen.with_data if has_data else "") or chosen.text, "docker service update"
    if data and data.only_home:
        update += f" {data.pin_option()}"
    elif data and "{update}" in text:
        text = _without_update(text, data)
    constraints = constraints_of(spec) if spec else []
    hosts = [seen.hosts[node_id] for node_id in problem.node_ids if node_id in seen.hosts]
    hint = _hidden_images(seen, hosts) if re.search(MISSING_IMAGE, problem.error) else ""
    return hint + text.format(
        update=update,
        service=shlex.quote(service.name),
        running=service.running or 0,
        nodes=_node_names(seen, problem) or "the node",
        hosts=shlex.quote(",".join(hosts)) if hosts else "HOST",
        constraint=shlex.quote(constraints[0]) if len(constraints) == 1 else "CONSTRAINT",
        network=shlex.quote(suspects[0].name) if len(suspects) == 1 else "NETWORK",
    )


def _hidden_images(seen: Observation, hosts: t.Iterable[str]) -> str:
    """Sentences on the first host whose engine has changed its image store, as a downgrade from 29 can; else empty."""
    for host in hosts:
        if store := seen.swarm.infos[host].facts.engine.unused_image_store:
            value = "true" if store == "containerd" else "false"
            return (
                f"{host} also has images in the {store} image store, which its engine does not use. If an upgrade or a "
                f"downgrade has hidden this one, set features.containerd-snapshotter to {value} in daemon.json, and "
                "restart the engine. "
            )
    return ""


def _is_overlooked(seen: Observation, service: ServiceInfo, problem: TaskProblem) -> bool:
    """Whether the scheduler's last word was that a node is unavailable, and one has room now."""
    if problem.state != "pending" or "not available for new tasks" not in problem.error:
        return False
    if re.search("port already in use|insufficient resources|missing plugin", problem.error):
        return False
    workloads = seen.workloads
    return any(nodes_with_room(workloads, each) for each in workloads.services if each["ID"] == service.id)


def _suspect_networks(seen: Observation, problem: TaskProblem) -> list[NetworkInfo]:
    networks = _networks(seen, problem)
    named = {overlay.id for overlay, dummy in _overlaps(seen, problem)}
    return [network for network in networks if network.id in problem.error or network.id in named] or networks


def _choose(problem: TaskProblem, suspects: t.Sequence[NetworkInfo]) -> _Remedy:
    is_ingress = len(suspects) == 1 and suspects[0].ingress
    if _is_local_overlap(problem):
        return _Remedy("Remove the network of the node, or give it another subnet") if is_ingress else _OVERLAP
    if is_ingress:
        return _FULL_INGRESS
    unexplained = _FULL_NETWORK if problem.state == "new" and problem.networks else _LIST_TASKS
    return next((each for pattern, each in _REMEDIES.items() if re.search(pattern, problem.error)), unexplained)


def _without_update(text: str, data: DataService) -> str:
    """Drop the command from a remedy where no pin can keep the replaced tasks with their data."""
    if not data.homes and not any(task.candidates for task in data.tasks):
        return text  # no node has any data yet
    advice = text.rpartition(": ")[0].removesuffix(", then")
    return f"{advice}. An update may start its tasks on nodes without their data, so pin each to its node first"


def _node_names(seen: Observation, problem: TaskProblem) -> str:
    names = [seen.name_of(node) for node in seen.nodes if node.id in problem.node_ids]
    return abridged(names, 3)
