# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe why the tasks of a service do not run, and choose the remedy from Docker's message."""

from __future__ import annotations

import re
import shlex
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Json
from ansible_collections.quorate.swarm.plugins.module_utils.engine.parking import PARKED
from ansible_collections.quorate.swarm.plugins.module_utils.engine.task_problems import TaskProblem
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import ServiceInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.context import Context

_NEW_NETWORK = (
    "docker network create --driver overlay --subnet SUBNET NEW && "
    "docker service update --network-rm {network} --network-add NEW {service}"
)
_FULL_NETWORK = f"A network has no free address. Remove tasks from it, or move to a larger one: {_NEW_NETWORK}"
_SCALE = "docker service scale {service}={running}"
_FULL_INGRESS = f"The ingress network has no free address. Remove services with published ports, or run: {_SCALE}"
#: Patterns of Docker's messages (moby/swarmkit manager/scheduler/filter.go, manager/allocator) with their remedies. The
#: first match counts. The scheduler also lists the nodes that are merely unavailable, so that comes last.
_REMEDIES = {
    "Pool overlaps|non-overlapping|no available network|allocation for network|local network state": (
        f"A network got no subnet. Replace it with one in a free range: {_NEW_NETWORK}"
    ),
    "available IP|ip addresses may be exhausted|no available .*addresses": _FULL_NETWORK,
    "insufficient resources": (
        "Add a node, or reserve less: docker service update --reserve-memory 0 --reserve-cpu 0 {service}"
    ),
    "host-mode port already in use": f"Each node can publish the port once. Add a node, or run: {_SCALE}",
    "max replicas per node": "Add a node, or lift the limit: docker service update --replicas-max-per-node 0 {service}",
    "missing plugin": "Install the volume, network or log plugin on a node: docker plugin install PLUGIN",
    "unsupported platform": (
        "Use an image for the platform of the nodes: docker service update --image IMAGE {service}"
    ),
    "scheduling constraints": (
        "Label or activate a node that matches, or run: docker service update --constraint-rm {constraint} {service}"
    ),
    "no suitable node": "Bring a node back, or activate one: docker node update --availability active NODE",
    "No such image|pull access denied|manifest unknown": (
        "Check the image name. For a private registry, run docker login, then: "
        "docker service update --with-registry-auth --force {service}"
    ),
    "address already in use|port is already allocated": "Find the program that has the port on {nodes}: ss -lntup",
    "invalid mount config": (
        "Create the source on {nodes}, or remove the mount: docker service update --mount-rm TARGET {service}"
    ),
    "non-zero exit|unhealthy container": "Read the application's log: docker service logs --tail 50 {service}",
}
_LIST_TASKS = "Run docker service ps --no-trunc {service}"


def describe(context: Context, problems: t.Iterable[TaskProblem]) -> str:
    return "; ".join(_describe(context, problem) for problem in problems)


def _describe(context: Context, problem: TaskProblem) -> str:
    text = f"{problem.tasks} in state {problem.state}"
    if problem.node_ids:
        text += f" on {_node_names(context, problem)}"
    if not problem.error:
        text += f" for {problem.seconds} s"
    networks = [network for network in context.swarm.view.facts.networks or () if network.id in problem.networks]
    if networks:
        listed = (f"{network.name} ({', '.join(network.subnets) or 'no subnet'})" for network in networks)
        text += f", waiting for an address in {' or '.join(listed)}"
    return f'{text}: "{problem.error}"' if problem.error else text


def remedy(context: Context, service: ServiceInfo, problem: TaskProblem | None) -> str:
    """Return what to do about the most frequent problem. Words in capitals are for the operator to fill in."""
    spec: Json = next((entry["Spec"] for entry in context.workloads.services if entry["ID"] == service.id), {})
    if problem is None:
        return _LIST_TASKS.format(service=service.name)
    if PARKED in (spec.get("Labels") or {}):
        return "The service is parked: run quorate.swarm.bring_nodes_back"
    unexplained = _FULL_NETWORK if problem.state == "new" and problem.networks else _LIST_TASKS
    advice = next((text for pattern, text in _REMEDIES.items() if re.search(pattern, problem.error)), unexplained)
    constraints: list[str] = ((spec.get("TaskTemplate") or {}).get("Placement") or {}).get("Constraints") or []
    networks = [network for network in context.swarm.view.facts.networks or () if network.id in problem.networks]
    suspects = [network for network in networks if network.id in problem.error] or networks
    if len(suspects) == 1 and suspects[0].ingress:
        advice = _FULL_INGRESS
    return advice.format(
        service=service.name,
        running=service.running or 0,
        nodes=_node_names(context, problem) or "the node",
        constraint=shlex.quote(constraints[0]) if len(constraints) == 1 else "CONSTRAINT",
        network=suspects[0].name if len(suspects) == 1 else "NETWORK",
    )


def _node_names(context: Context, problem: TaskProblem) -> str:
    names = [context.name_of(node) for node in context.nodes if node.id in problem.node_ids]
    return ", ".join(names[:3]) + (f" and {len(names) - 3} more" if len(names) > 3 else "")
