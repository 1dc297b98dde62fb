# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect Docker's own messages about an engine that does not work and about tasks that do not run."""

from __future__ import annotations

import dataclasses
import re
import typing as t

from ... import say
from ...encoding import Json
from ...engine.model import Task
from ...engine.services.running_tasks import by_service
from ...engine.services.task_problems import TaskProblem, is_suspect, task_problems
from ...engine.survey import Survey
from ...host import journal
from ...module import Host
from ...redaction import redacted

#: With more services, one request for all tasks is faster than one for each service.
_FEW_SERVICES = 5
#: Seconds of the journal in which a pending node has tried to connect several times.
_PENDING_SECONDS = 60
_SWARM_LINE = re.compile(r'\bmodule(=|":")"?node')


def engine_error(host: Host, found: Survey) -> str:
    """Say why the engine is down, pending or in state error, from its API or its journal. Empty if neither says."""
    if found.local and found.local.error and found.state in ("error", "pending"):
        return redacted(found.local.error)
    if not host.daemon.systemd:
        return ""
    if found.local is None:  # an engine in a crash loop does not refuse a connection, but hangs
        return journal.last_failure(host.run, _unit(host))
    if found.state == "pending":
        errors = journal.recent_errors(host.run, _unit(host), seconds=_PENDING_SECONDS)
        return next((journal.message_of(line) for line in reversed(errors) if _SWARM_LINE.search(line)), "")
    return ""


def service_problems(host: Host, services: t.Iterable[Json]) -> list[TaskProblem]:
    """Return the reasons why tasks do not run. No request is made if all services are complete."""
    suspects = [service for service in services if is_suspect(service)]
    if len(suspects) > _FEW_SERVICES:
        tasks = host.engine.tasks()
    else:
        tasks = [task for service in suspects for task in host.engine.tasks(service_id=service["ID"])]
    histories = by_service(tasks)
    problems = [problem for service in suspects for problem in task_problems(service, histories[service["ID"]])]
    waited = [problem.seconds for problem in problems if problem.state == "new"]
    if not waited or not host.daemon.systemd:
        return problems
    errors = journal.recent_errors(host.run, _unit(host), seconds=max(waited) + 3600)  # a network is created earlier
    return [with_allocation_error(problem, histories[problem.service_id], errors) for problem in problems]


def with_allocation_error(problem: TaskProblem, tasks: t.Iterable[Task], errors: t.Sequence[str]) -> TaskProblem:
    """Add the address allocator's error from the journal to the problem of a task that stays in state new.

    A task that gets no address stays in state new without an error. Only the leader logs why.
    """
    if problem.state != "new" or problem.error:
        return problem
    subjects = [  # the most basic failure first
        *(f"Failed allocation for network {network}" for network in problem.networks),
        f"Failed allocation for service {problem.service_id}",
        *(f"for task {task.id}" for task in tasks if task.state == "new"),
    ]
    for subject in subjects:
        for line in reversed(errors):
            if subject in line:
                return dataclasses.replace(problem, error=say.quoted(journal.message_of(line)))
    return problem


def _unit(host: Host) -> str:
    return f"{host.params['service_name']}.service"
