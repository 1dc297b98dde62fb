# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the services whose tasks do not run, and the published ports that are closed."""

import collections
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Task
from ....module_utils.engine.services.activity import Activity, activity_of, idle_count, runs_to_completion
from ....module_utils.engine.services.running_tasks import by_position
from ....module_utils.engine.services.task_problems import TaskProblem
from ....module_utils.results.info import ServiceInfo
from ...stores.points.backup.service_commands import declare_job_command
from . import task_causes
from .data_advice import DataService, start_advice
from .observation import Observation
from .problem import Problem

BELOW_REPLICAS = "service_below_replicas"
PORT_CLOSED = "published_port_closed"
HOST_PORT_MISSING = "host_port_missing"
ENDED_CLEANLY = "its task exited with status 0, and its restart policy starts no other"
#: The protocols whose sockets swarm_info lists.
_LISTED_PROTOCOLS = ("tcp", "udp")


def problems(seen: Observation, unproven: t.Collection[Task] = ()) -> list[Problem]:
    """Return the services' missing tasks and closed ports as problems. The tasks in `unproven` do not count as running."""
    return [*_missing_tasks(seen, unproven), *_closed_ports(seen), *_missing_host_ports(seen)]


def ended_unnoticed(seen: Observation) -> list[Task]:
    """Return the tasks that the managers take for running, although their own host says that they do not run."""
    if seen.applications is None:
        return []
    local: dict[str, set[str]] = {}
    for node in seen.nodes:
        info = seen.info_of(node)
        if info and info.facts.applications:
            local[node.id] = set(info.facts.applications.local_tasks)
    # A task that has just started may be newer than the answer of its host.
    steady = set(seen.applications.running).difference(seen.applications.on_probation)
    return [
        task
        for task in seen.history
        if task.id in steady
        and task.service_id not in seen.applications.plugins
        and task.node_id in local
        and task.id not in local[task.node_id]
    ]


def unconfirmed(seen: Observation) -> list[str]:
    """Name the services whose tasks count as running only because a new leader still waits for their node."""
    running = set(seen.applications.running if seen.applications else ())
    sentences = []
    for node in seen.nodes:
        info = seen.info_of(node)
        if node.state != "unknown" or (info and info.facts.applications):
            continue
        own = {task.service_id for task in seen.history if task.node_id == node.id and task.id in running}
        services = sorted(service["Spec"]["Name"] for service in seen.workloads.services if service["ID"] in own)
        if services:
            sentences.append(
                say.text(
                    t"the leader has not heard from {seen.name_of(node)} yet, so these services may have lost their tasks "
                    t"there: {', '.join(services)}. Run quorate.swarm.health in three minutes"
                )
            )
    return sentences


def on_probation(seen: Observation) -> list[Task]:
    """Return the running tasks that have only just started, and have passed no health check."""
    new = set(seen.applications.on_probation if seen.applications else ())
    return [task for task in seen.history if task.id in new and not task.has_health_check]


def job_or_server_advice(seen: Observation, service_id: str) -> str:
    """Return the remedy for a service whose task has exited with status 0, and is not restarted."""
    name = seen.specs[service_id]["Name"]
    return say.text(
        t"If it is a server, {start_advice(seen, service_id)}. If it is a job, say so: {declare_job_command(name)}"
    )


def _missing_tasks(seen: Observation, unproven: t.Collection[Task]) -> t.Iterator[Problem]:
    causes: dict[str, list[TaskProblem]] = collections.defaultdict(list)
    for cause in seen.swarm.view.facts.task_problems or ():
        causes[cause.service_id].append(cause)
    discounted = collections.Counter(task.service_id for task in (*ended_unnoticed(seen), *unproven))
    for service in seen.swarm.view.facts.services or ():
        running = (service.running or 0) - discounted[service.id]
        if missing := _missing_count(seen, service, running, has_cause=bool(causes[service.id])):
            yield _below_replicas(seen, service, running, missing, causes[service.id])


def _missing_count(seen: Observation, service: ServiceInfo, running: int, *, has_cause: bool) -> int:
    """Count the tasks of a service that should run and do not."""
    missing = 0 if service.is_job else max(0, (service.desired or 0) - running)
    if service.is_job or service.id not in seen.specs:
        return missing
    spec = seen.specs[service.id]
    history = seen.histories[service.id]
    activity = activity_of(spec, history)
    if uncounted := _abandoned_global_tasks(seen, service):
        return missing + uncounted
    if service.mode == "global" and not service.desired:
        return int(activity is Activity.FAILING)
    is_starting = activity is Activity.NEVER_STARTED and not has_cause
    if (activity is Activity.RUNNING or is_starting) and runs_to_completion(spec, history):
        return 0
    return max(0, missing - idle_count(spec, history))


def _abandoned_global_tasks(seen: Observation, service: ServiceInfo) -> int:
    """Count the global tasks that Swarm no longer lists as desired, because it will not restart them."""
    return len(seen.abandoned(service.id)) if service.mode == "global" else 0


def _below_replicas(
    seen: Observation, service: ServiceInfo, running: int, missing: int, causes: list[TaskProblem]
) -> Problem:
    desired = (service.desired or 0) + _abandoned_global_tasks(seen, service)
    message = f"{running} of {desired or missing} tasks are running"
    remedy = task_causes.remedy(seen, service, next(iter(causes), None))
    if causes:
        message += say.text(t"; {task_causes.describe(seen, causes)}")
    elif service.id in seen.specs and any(
        history[0].state == "complete" for history in by_position(seen.histories[service.id])
    ):
        message += f"; {ENDED_CLEANLY}"
        remedy = say.text(
            t"A server also exits like this when its health check fails or its engine stops, so it needs the restart "
            t"condition any. {job_or_server_advice(seen, service.id)}"
        )
    return Problem(
        BELOW_REPLICAS,
        service.name,
        message,
        remedy,
        severity="warning" if running else "error",
        service=service.name,
        broken=missing,
        working=running,
    )


def _closed_ports(seen: Observation) -> t.Iterator[Problem]:
    """Find the published ports on which a node does not listen.

    Every engine binds the ports of the routing mesh as long as their service has a task (moby libnetwork).
    """
    if seen.applications is None:
        return
    serving = {service.id: service.name for service in seen.swarm.view.facts.services or () if service.running}
    listening: dict[str, set[str]] = {}
    for node in seen.nodes:
        info = seen.info_of(node)
        if info is None or info.facts.applications is None or node.state != "ready":
            continue
        ports = info.facts.applications.listening
        overlay = info.facts.overlay
        # Without IPVS, which network.py reports, no port opens.
        if ports is not None and (overlay is None or overlay.ipvs):
            listening[seen.name_of(node)] = set(ports)
    for published in seen.applications.published:
        if published.mode != "ingress" or published.protocol not in _LISTED_PROTOCOLS:
            continue
        if published.service_id not in serving:
            continue
        port = f"{published.port}/{published.protocol}"
        name = serving[published.service_id]
        closed = sorted(host for host, ports in listening.items() if port not in ports)
        if closed:
            yield Problem(
                PORT_CLOSED,
                f"{name} {port}",
                f"the published port is closed on {', '.join(closed)}",
                "Fix any problem of the overlay networks first. Then search the engine's journal there for 'ingress'",
                severity="warning" if len(closed) < len(listening) else "error",
                service=name,
                hosts=tuple(closed),
                broken=len(closed),
            )


def _missing_host_ports(seen: Observation) -> t.Iterator[Problem]:
    """Find the running containers that lack a port which their service publishes in host mode."""
    if seen.applications is None:
        return
    running = set(seen.applications.running)
    lacking: dict[tuple[str, str], list[str]] = collections.defaultdict(list)
    for task in seen.history:
        host = seen.hosts.get(task.node_id, "")
        facts = seen.swarm.infos[host].facts.applications if host in seen.swarm.infos else None
        if task.id not in running or task.service_id not in seen.specs:
            continue
        if facts is None or task.id not in facts.container_ports:
            continue
        wanted = set(seen.applications.host_mode_ports.get(task.service_id, ()))
        for port in sorted(wanted.difference(facts.container_ports[task.id])):
            lacking[task.service_id, port].append(host)
    for (service_id, port), task_hosts in lacking.items():
        name = seen.specs[service_id]["Name"]
        hosts = sorted(set(task_hosts))
        yield Problem(
            HOST_PORT_MISSING,
            f"{name} {port}",
            f"the service publishes this container port in host mode, but runs without it on {', '.join(hosts)}",
            _new_task_advice(seen, service_id),
            severity="warning",
            service=name,
            hosts=tuple(hosts),
            broken=len(task_hosts),
        )


def _new_task_advice(seen: Observation, service_id: str) -> str:
    """Say how to replace the running tasks of a service without moving them away from their data."""
    if service_id in seen.workloads.jobs:
        return "The next run of this job gets the port"
    data = DataService.of(seen, service_id)
    if data is not None and len(data.homes) > 1:
        return "Only a new task gets the port. Reboot these hosts with quorate.swarm.maintain, which keeps tasks on their data"
    return say.text(t"Only a new task gets the port, so {start_advice(seen, service_id)}")
