# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the facts for the health checks of applications, and wait for services to run."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import functools
import re
import time
import typing as t

from ...data.volumes.locations import service_of
from ...encoding import Json
from ...engine.client import QUICK, Engine
from ...engine.model import TASK_ID_LABEL, Node, Task, subnets_of
from ...engine.services.activity import idle_count, resting_tasks
from ...engine.services.placement import REPLACED
from ...engine.services.running_tasks import (
    PROBATION,
    by_service,
    completed_count,
    desired_count,
    has_unfinished_update,
    is_on_probation,
    is_unproven,
    running_tasks,
    with_true_counts,
)
from ...engine.services.task_errors import MISSING_IMAGE
from ...errors import EngineError, QuorumLost, TimedOut, Unsettled
from ...host.network.listening import listening_ports
from ...module import Host
from ...moment import seconds_of
from ...results.info import ApplicationsInfo, LocalNetwork, PublishedPort
from ...wait import wait_for
from ..hosts.read_storage import read_storage

#: Seconds after which a task for which the scheduler finds no node is given up. Four heartbeats of a returning node.
_UNSCHEDULABLE = 2 * PROBATION
_LACKING = re.compile(f"{MISSING_IMAGE}|bind source path does not exist")


@dataclasses.dataclass(frozen=True)
class Services:
    """The services and tasks of a swarm, each read once and only if it is needed."""

    engine: Engine
    nodes: t.Sequence[Node]

    @functools.cached_property
    def listed(self) -> list[Json]:
        """The services as the API lists them, with corrected counts of running and desired tasks."""
        services = self.engine.services()
        return with_true_counts(services, self.tasks, self.running) if services else []

    @functools.cached_property
    def tasks(self) -> list[Task]:
        return self.engine.tasks()

    @functools.cached_property
    def running(self) -> list[Task]:
        return running_tasks(self.tasks, self.nodes)


def application_facts(host: Host, services: Services | None, *, is_worker: bool = False) -> ApplicationsInfo:
    """Describe what runs on this host and, given the services that a manager knows, in the swarm."""
    started = [container for container in host.engine.containers() if container["State"] in ("running", "paused")]
    labels = [container.get("Labels") or {} for container in started]
    networks = _local_networks(host.engine) if services or is_worker else []
    own = ApplicationsInfo(
        storage=read_storage(host),
        local_tasks=sorted(
            container_labels[TASK_ID_LABEL] for container_labels in labels if TASK_ID_LABEL in container_labels
        ),
        listening=listening_ports() if host.engine.base_url.startswith("unix:") else None,
        local_networks=[LocalNetwork(network["Name"], subnets_of(network)) for network in networks],
        # The engine creates this network anew at each start. Only live-restore would keep it, and Swarm forbids that.
        engine_started=next((network.get("Created") or "" for network in networks if network["Name"] == "bridge"), ""),
        container_ports=_container_ports(host.engine, started),
    )
    if services is None:
        return own
    return dataclasses.replace(
        own,
        plugins=[
            service["ID"] for service in services.listed if "ContainerSpec" not in service["Spec"]["TaskTemplate"]
        ],
        history=[dataclasses.replace(task, error="") for task in services.tasks],  # an error may quote a secret
        running=[task.id for task in services.running],
        on_probation=[task.id for task in services.running if is_on_probation(task)],
        published=[port for service in services.listed for port in _published_ports(service)],
        host_mode_ports=_host_mode_ports(services.listed),
    )


def _local_networks(engine: Engine) -> list[Json]:
    """List the local networks of this engine. A manager without a leader would let this request hang."""
    listed = engine.call("GET", "/networks", attempted="list the networks of this host")
    return [network for network in listed if network.get("Scope") == "local"]


def _published_ports(service: Json) -> list[PublishedPort]:
    published = []
    for port in (service.get("Endpoint") or {}).get("Ports") or ():
        if port.get("PublishedPort"):
            protocol = port.get("Protocol") or "tcp"
            mode = port.get("PublishMode") or "ingress"
            published.append(PublishedPort(service["ID"], port["PublishedPort"], protocol, mode))
    return published


def _host_mode_ports(services: t.Iterable[Json]) -> dict[str, list[str]]:
    """List by service ID the container ports that every task should publish on its own node."""
    found: dict[str, list[str]] = {}
    for service in services:
        for port in (service["Spec"].get("EndpointSpec") or {}).get("Ports") or ():
            if port.get("PublishMode") == "host" and port.get("TargetPort") and not has_unfinished_update(service):
                found.setdefault(service["ID"], []).append(f"{port['TargetPort']}/{port.get('Protocol') or 'tcp'}")
    return found


def _container_ports(engine: Engine, containers: t.Iterable[Json]) -> dict[str, list[str]]:
    """List by task ID the ports that its container was created to publish. An unreadable container is left out.

    The open ports in the list of containers would not do: Docker opens none on an internal or the host's network.
    """
    found = {}
    with contextlib.suppress(Unsettled):  # a stuck container does not answer, and the others may be stuck too
        for container in containers:
            task_id = (container.get("Labels") or {}).get(TASK_ID_LABEL)
            if not task_id:
                continue
            with contextlib.suppress(EngineError):  # it has just been removed
                path = f"/containers/{container['Id']}/json"
                details = engine.call("GET", path, attempted="inspect a container", timeout=QUICK)
                found[task_id] = sorted(details["HostConfig"].get("PortBindings") or ())
    return found


def await_services(
    engine: Engine,
    service_ids: t.Collection[str],
    ended: t.Collection[str],
    *,
    unstartable: t.Mapping[str, t.Sequence[str]],
    timeout: float,
) -> None:
    """Wait until all tasks of these services have run for a while, or cannot be scheduled. Never fails on a timeout.

    Args:
        engine: A manager.
        service_ids: The services to wait for.
        ended: IDs of tasks that are known to have ended, although the managers may still list them as running.
        unstartable: By service ID, the nodes whose rejections end the wait for that service.
        timeout: Seconds.
    """
    started = time.monotonic()
    rejecting: dict[str, set[str]] = collections.defaultdict(set)  # node IDs, for Swarm keeps only a short history

    def is_rejected(service: Json, history: t.Iterable[Task]) -> bool:
        nodes = rejecting[service["ID"]]
        nodes.update(task.node_id for task in history if _was_just_rejected(task))
        if service["ID"] not in unstartable or not nodes:
            return False
        return "Global" in service["Spec"]["Mode"] or nodes.issuperset(unstartable[service["ID"]])

    def is_decided() -> bool:
        services = Services(engine, engine.nodes())
        steady = [task for task in services.running if task.id not in ended and not is_unproven(task)]
        counts = collections.Counter(task.service_id for task in steady)
        awaited = [service for service in services.listed if service["ID"] in service_ids]
        histories = by_service(services.tasks)
        awaited = [service for service in awaited if not is_rejected(service, histories[service["ID"]])]
        for service in awaited:
            spec = service["Spec"]
            history = histories[service["ID"]]
            resting = len(resting_tasks(spec, history))  # also after a run that has failed
            counts[service["ID"]] += max(idle_count(spec, history), completed_count(spec, history), resting)
        if time.monotonic() - started >= _UNSCHEDULABLE:
            counts.update(task.service_id for task in services.tasks if _is_unschedulable(task))
        return all(counts[service["ID"]] >= desired_count(service) for service in awaited)

    with contextlib.suppress(TimedOut):
        wait_for(is_decided, bool, attempted="", timeout=timeout, sleep=0.5, tolerate=(Unsettled, QuorumLost))


def _was_just_rejected(task: Task) -> bool:
    """Whether a node lacks the image or a bind source of a task. An older rejection may come from a restored archive."""
    is_recent = task.state == "rejected" and time.time() - seconds_of(task.since or task.created) < PROBATION
    return is_recent and bool(_LACKING.search(task.error))


def await_probation(engine: Engine, service_ids: t.Container[str], *, is_manager: bool) -> None:
    """Wait until the tasks that these services run now have passed a health check or their probation. A worker knows only its own."""
    if is_manager:
        running = [task for task in engine.tasks() if task.service_id in service_ids and task.state == "running"]
        starts = [int(seconds_of(task.since)) for task in running if is_unproven(task)]
    else:
        containers = [container for container in engine.containers() if service_of(container) in service_ids]
        containers = [container for container in containers if not container.get("Status", "").endswith("(healthy)")]
        starts = [_start_of(engine, container["Id"]) for container in containers if container["State"] == "running"]
    remaining = max(starts, default=0) + PROBATION - time.time()
    if remaining > 0:
        time.sleep(min(remaining, PROBATION))


def _start_of(engine: Engine, container_id: str) -> int:
    container = engine.call("GET", f"/containers/{container_id}/json", attempted="inspect a container")
    return int(seconds_of(container["State"]["StartedAt"]))


def _is_unschedulable(task: Task) -> bool:
    return task.state == "pending" and bool(task.error) and task.desired not in REPLACED
