# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the services of an archive that must be running after a restore. Pure."""

from __future__ import annotations

import typing as t

from ..encoding import Json
from ..engine.model import Task
from ..engine.services.activity import abandoned_tasks, may_have_finished, runs_to_completion
from ..engine.services.placement import is_active
from ..engine.services.running_tasks import by_service
from ..raft.workloads import StoredWorkloads, api_service, api_task


def clean_exits(spec: Json, tasks: t.Sequence[Task]) -> list[Task]:
    """Return the tasks of a known server that have exited with status 0, as at a shutdown, and that Swarm does not replace."""
    if may_have_finished(spec, tasks):
        return []
    return [task for task in abandoned_tasks(spec, tasks) if task.state == "complete"]


def archived_servers(stored: StoredWorkloads) -> list[str]:
    """Name the services that were running and did not count as jobs, and the known servers that had exited cleanly."""
    histories = by_service(Task.from_api(api_task(task)) for task in stored.tasks.values())
    names = []
    for service in map(api_service, stored.services.values()):
        spec = service["Spec"]
        tasks = histories[service["ID"]]
        was_running = any(task.state == "running" and is_active(task) for task in tasks)
        if (was_running and not runs_to_completion(spec, tasks)) or clean_exits(spec, tasks):
            names.append(spec["Name"])
    return sorted(names)
