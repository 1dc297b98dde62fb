# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe why the tasks of a service do not run, and choose the remedy from Docker's message."""

import ipaddress
import itertools
import re
import typing as t

from ....module_utils import say
from ....module_utils.encoding import Json
from ....module_utils.engine.services.placement import constraints_of
from ....module_utils.engine.services.purpose import restart_condition, restart_policy
from ....module_utils.engine.services.storage import local_data
from ....module_utils.engine.services.task_errors import MISSING_IMAGE
from ....module_utils.engine.services.task_problems import POOL_OVERLAPS, TaskProblem
from ....module_utils.listing import abridged
from ....module_utils.results.info import NetworkInfo, ServiceInfo
from ....module_utils.workloads.overlooked import nodes_with_room
from ....module_utils.workloads.overrides.hold_label import HOLD
from ....module_utils.workloads.overrides.parking_label import PARKED
from ...framework.planning.host_info import FREE_SPACE_SAFELY
from .data_advice import BRING_NODES_BACK, DataService, start_advice
from .network_remedies import restart_engine
from .observation import Observation
from .task_remedies import (
    CHECK_OUTPUT,
    DELETE_VXLAN,
    FULL_INGRESS,
    FULL_NETWORK,
    JUST_STARTING,
    LIST_TASKS,
    OVERLAP,
    OVERLOOKED,
    STILL_STARTING,
    STOP_FIRST,
    Remedy,
    for_message,
)


def describe(seen: Observation, problems: t.Iterable[TaskProblem]) -> str:
    return say.join("; ", (_describe(seen, problem) for problem in problems))


def _describe(seen: Observation, problem: TaskProblem) -> str:
    text = f"{problem.tasks} in state {problem.state}"
    if problem.node_ids:
        text += say.text(t" on {_node_names(seen, problem)}")
    if not problem.error:
        text += f" for {problem.seconds} s"
    networks = _networks(seen, problem)
    if _is_local_overlap(problem):
        text += f", where {_describe_overlap(seen, problem)}"
    elif networks:
        listed = (f"{network.name} ({', '.join(network.subnets) or 'no subnet'})" for network in networks)
        text += f", waiting for an address in {' or '.join(listed)}"
    return say.text(t'{text}: "{say.quoted(problem.error)}"') if problem.error else text


def _networks(seen: Observation, problem: TaskProblem) -> list[NetworkInfo]:
    return [network for network in seen.swarm.view.facts.networks or () if network.id in problem.networks]


def _is_local_overlap(problem: TaskProblem) -> bool:
    """Whether a node has rejected a subnet. If the leader rejects it, the task is never assigned to a node."""
    return POOL_OVERLAPS in problem.error and bool(problem.node_ids)


def _overlaps(seen: Observation, problem: TaskProblem) -> list[tuple[NetworkInfo, str]]:
    """Return each overlay network of the tasks that overlaps a local network of their nodes, with a description of the latter."""
    found = []
    for host in (seen.hosts.get(node_id, "") for node_id in problem.node_ids):
        facts = seen.swarm.infos[host].facts.applications if host else None
        if facts is None:
            continue
        for local, overlay in itertools.product(facts.local_networks, _networks(seen, problem)):
            pairs = itertools.product(local.subnets, overlay.subnets)
            if any(
                ipaddress.ip_network(own, False).overlaps(ipaddress.ip_network(other, False)) for own, other in pairs
            ):
                found.append((overlay, f"the network {local.name} ({', '.join(local.subnets)}) of {host}"))
    return found


def _describe_overlap(seen: Observation, problem: TaskProblem) -> str:
    phrases = [
        f"the overlay network {overlay.name} ({', '.join(overlay.subnets)}) overlaps {local}"
        for overlay, local in _overlaps(seen, problem)
    ]
    return " and ".join(phrases) or "one of its overlay networks overlaps a network of the node"


def remedy(seen: Observation, service: ServiceInfo, problem: TaskProblem | None) -> str:
    """Return the remedy for the most frequent problem of a service's tasks. Words in capitals are for the operator to fill in."""
    labels = seen.specs.get(service.id, {}).get("Labels") or {}
    data = DataService.of(seen, service.id)
    if PARKED in labels:
        return say.text(
            t"The service is parked. Unless a restore waits for your choice, release it: {BRING_NODES_BACK}"
        )
    if data and (obstacles := data.obstacles()):
        return say.join(". ", obstacles)
    if HOLD in labels and problem and problem.state == "pending":
        return say.text(t"An operation holds the service on its node. If it was interrupted, run: {BRING_NODES_BACK}")
    problem = problem or TaskProblem(service.id, state="", error="", tasks=0, node_ids=[], seconds=0)
    remedies = [_fill_in(_choose(seen, service, problem), seen, service, problem)]
    if seen.abandoned(service.id):
        why = _why_abandoned(seen.specs[service.id])
        remedies.append(say.text(t"{why}. Once the cause is gone, {start_advice(seen, service.id)}"))
    hint = _hidden_images(seen, _hosts(seen, problem)) if re.search(MISSING_IMAGE, problem.error) else ""
    return hint + say.join(". ", remedies)


def _fill_in(chosen: Remedy, seen: Observation, service: ServiceInfo, problem: TaskProblem) -> str:
    spec = seen.specs.get(service.id, {})
    data = DataService.of(seen, service.id)
    suspects = _suspect_networks(seen, problem)
    has_data = bool(data or (spec and "Replicated" not in spec["Mode"] and local_data(spec, seen.workloads.policy)))
    chosen = (chosen.with_data if has_data else None) or chosen
    update = say.command("docker service update")
    if data and data.only_home:
        update = say.command(t"{update} {data.pin_option()}")
    elif data and data.exists and "{update}" in chosen.command:  # no pin can keep the new tasks with their data
        chosen = Remedy(
            f"{chosen.text}. An update may start its tasks on nodes without their data, so pin each to its node first"
        )
    constraints = constraints_of(spec) if spec else []
    hosts = _hosts(seen, problem)
    pattern = ",".join(hosts) or "HOST"
    return chosen.filled(
        restart=restart_engine(seen, hosts[0]) if hosts else "Then restart the engine",
        free_space=FREE_SPACE_SAFELY,
        update=update,
        service=service.name,
        running=service.running or 0,
        nodes=_node_names(seen, problem) or "the node",
        read_check=say.ad_hoc(pattern, CHECK_OUTPUT.format(id=service.id), module="shell"),
        delete_vxlan=say.ad_hoc(pattern, DELETE_VXLAN, module="shell"),
        constraint=constraints[0] if len(constraints) == 1 else "CONSTRAINT",
        network=suspects[0].name if len(suspects) == 1 else "NETWORK",
    )


def _hosts(seen: Observation, problem: TaskProblem) -> list[str]:
    return [seen.hosts[node_id] for node_id in problem.node_ids if node_id in seen.hosts]


def _why_abandoned(spec: Json) -> str:
    condition = restart_condition(spec)
    if condition != "none" and restart_policy(spec).get("MaxAttempts"):
        return "Swarm has used up restart_policy.max_attempts, and does not try again"
    return f"Its restart condition is {condition}, so Swarm does not try again"


def _waits_for_old_task(service: ServiceInfo, problem: TaskProblem) -> bool:
    """Whether a new task cannot be scheduled until the task that it replaces has stopped.

    Insufficient resources do not count: the new task may not fit even without the old one.
    """
    is_complete = (service.running or 0) >= (service.desired or 1)
    return (
        service.start_first and is_complete and bool(re.search("host-mode port|max replicas per node", problem.error))
    )


def _hidden_images(seen: Observation, hosts: t.Iterable[str]) -> str:
    """Return a hint if a host's images are hidden by a switch of the image store, as after a downgrade from 29; else empty."""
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
    """Whether Swarm overlooks a pending task: it last found no available or matching node, although one has capacity now."""
    if problem.state != "pending" or not re.search("not available for new tasks|scheduling constraints", problem.error):
        return False
    if re.search("port already in use|insufficient resources|missing plugin", problem.error):
        return False
    workloads = seen.workloads
    return any(
        nodes_with_room(workloads, candidate) for candidate in workloads.services if candidate["ID"] == service.id
    )


def _suspect_networks(seen: Observation, problem: TaskProblem) -> list[NetworkInfo]:
    networks = _networks(seen, problem)
    named = {overlay.id for overlay, dummy in _overlaps(seen, problem)}
    return [network for network in networks if network.id in problem.error or network.id in named] or networks


def _choose(seen: Observation, service: ServiceInfo, problem: TaskProblem) -> Remedy:
    if _waits_for_old_task(service, problem):
        return STOP_FIRST
    if _is_overlooked(seen, service, problem):
        return OVERLOOKED
    if problem.state == "starting" and not problem.error:
        return STILL_STARTING
    suspects = _suspect_networks(seen, problem)
    is_ingress = len(suspects) == 1 and suspects[0].ingress
    if _is_local_overlap(problem):
        return Remedy("Remove the network of the node, or give it another subnet") if is_ingress else OVERLAP
    if is_ingress:
        return FULL_INGRESS
    return for_message(problem.error) or _for_unexplained(seen, service, problem)


def _for_unexplained(seen: Observation, service: ServiceInfo, problem: TaskProblem) -> Remedy:
    """Return the remedy for tasks whose message, if they have one, names no known cause."""
    if problem.state == "new" and problem.networks:
        return FULL_NETWORK
    is_starting = any(task.state == "starting" and task.desired == "running" for task in seen.histories[service.id])
    return JUST_STARTING if is_starting else LIST_TASKS


def _node_names(seen: Observation, problem: TaskProblem) -> str:
    names = [seen.name_of(node) for node in seen.nodes if node.id in problem.node_ids]
    return abridged(names, 3)
