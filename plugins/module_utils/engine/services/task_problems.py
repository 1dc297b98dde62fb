# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out from the tasks of a service why it does not run as specified. Pure."""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from ...encoding import Json
from ...redaction import redacted
from ..model import Task, seconds_since
from .placement import ENDED, REPLACED
from .running_tasks import by_position, desired_count, has_unfinished_update, is_crash_looping

#: Seconds after which a task without an error counts as stuck. Allocation takes milliseconds, a pull may take long.
_PATIENCE = {"new": 5}
_USUAL_PATIENCE = 60
#: Errors often name the task, and then no two are equal.
_MOST_PROBLEMS = 3
#: In the error of a network whose subnet is in use (moby libnetwork/ipamapi).
POOL_OVERLAPS = "Pool overlaps"


@dataclasses.dataclass(frozen=True)
class TaskProblem:
    """Tasks of one service that do not run, for the same reason."""

    service_id: str
    state: str
    error: str  #: Docker's message; empty if it gives none
    tasks: int
    node_ids: list[str]
    seconds: int  #: since the oldest of them was created
    networks: list[str] = dataclasses.field(default_factory=list)  #: IDs; only if a network may be the cause


def is_suspect(service: Json) -> bool:
    """Whether an entry of GET /services?status=true lacks tasks, or has an unfinished update."""
    status = service.get("ServiceStatus") or {}
    is_short = (status.get("RunningTasks") or 0) < desired_count(service)
    return is_short or has_unfinished_update(service)


def task_problems(service: Json, tasks: t.Iterable[Task]) -> list[TaskProblem]:
    """Return the most frequent problems among the tasks of a service, which include its task history."""
    template = service["Spec"].get("TaskTemplate") or {}
    values = [variable.partition("=")[2] for variable in (template.get("ContainerSpec") or {}).get("Env") or ()]
    alike = collections.defaultdict(list)
    for task in filter(None, map(_explaining_task, by_position(tasks, service["Spec"]))):
        alike[task.state, redacted(task.error, values)].append(task)
    problems = []
    for (state, error), group in alike.items():
        concerns_networks = state == "new" or POOL_OVERLAPS in error
        problem = TaskProblem(
            service_id=service["ID"],
            state=state,
            error=error,
            tasks=len(group),
            node_ids=sorted({task.node_id for task in group if task.node_id}),
            seconds=max(seconds_since(task.created) for task in group),
            networks=_networks_of(service) if concerns_networks else [],
        )
        problems.append(problem)
    return sorted(problems, key=lambda problem: (-problem.tasks, problem.state, problem.error))[:_MOST_PROBLEMS]


def _explaining_task(tasks: t.Sequence[Task]) -> Task | None:
    """Return the task that explains why a slot does not run: the newest task or, while that is starting, its failed predecessor."""
    newest, *older = tasks
    if newest.state == "running" and is_crash_looping(newest, tasks):
        return older[0]
    if newest.state == "running" or (newest.state in ENDED and not _has_failed(newest)):
        return None
    if newest.error:
        return newest
    is_stuck = seconds_since(newest.created) >= _PATIENCE.get(newest.state, _USUAL_PATIENCE)
    if older and _has_failed(older[0]) and not (is_stuck and newest.state == "new"):
        return older[0]
    awaits_delay = newest.state == newest.desired == "ready" and any(task.state == "complete" for task in older[:1])
    return newest if is_stuck and newest.desired not in REPLACED and not awaits_delay else None


def _has_failed(task: Task) -> bool:
    return task.state in ("failed", "rejected") and bool(task.error)


def _networks_of(service: Json) -> list[str]:
    """Return the networks in which a task needs an address. A published port adds a virtual IP in the ingress network."""
    spec = service["Spec"]
    attached = (spec.get("TaskTemplate") or {}).get("Networks") or spec.get("Networks") or ()
    virtual = (service.get("Endpoint") or {}).get("VirtualIPs") or ()
    return sorted({*(entry["Target"] for entry in attached), *(entry["NetworkID"] for entry in virtual)})
