# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which tasks really run. Pure, apart from the clock.

Docker's own count (moby/swarmkit manager/controlapi ListServiceStatuses) takes every task whose last reported state is
running. That includes the tasks of a dead node, and a container in the moment between two crashes.
"""

from __future__ import annotations

import collections
import typing as t

from ...encoding import Json
from ..model import Node, Task, replicas_of, seconds_since
from .placement import ENDED, REPLACED
from .purpose import restart_condition

#: Seconds that a new task has to run before it is trusted. Twice Swarm's default delay between two restarts.
PROBATION = 10
#: A task that exits within this many seconds of its creation has crashed. That includes the delay before its start.
_SHORT_LIFE = 30
#: One crash may be the restart of an engine.
_CRASHES_OF_A_LOOP = 2


def by_service(tasks: t.Iterable[Task]) -> dict[str, list[Task]]:
    """Group tasks by the ID of their service. Any other key has an empty list."""
    found = collections.defaultdict(list)
    for task in tasks:
        found[task.service_id].append(task)
    return found


def by_position(tasks: t.Iterable[Task], spec: Json | None = None) -> list[list[Task]]:
    """Group tasks by slot or, in a global service, by node. The current task comes first, then the newest.

    A task that was withdrawn before it had a node comes last. The release of a parked service leaves such tasks.
    """

    def rank(task: Task) -> tuple[bool, bool, str]:
        is_wanted = task.desired not in REPLACED
        return is_wanted, is_wanted or bool(task.node_id), task.created

    positions = collections.defaultdict(list)
    for task in tasks:
        positions[task.position_in(spec or {})].append(task)
    return [sorted(group, key=rank, reverse=True) for group in positions.values()]


def running_tasks(tasks: t.Iterable[Task], nodes: t.Iterable[Node]) -> list[Task]:
    """Return the tasks that should run and do run, on a node that is not down. `tasks` includes the task history."""
    up = {node.id for node in nodes if node.state != "down"}
    running = []
    for group in by_position(tasks):
        current = next((task for task in group if task.state == "running" and task.desired not in REPLACED), None)
        if current and current.node_id in up and not is_crash_looping(current, group):
            running.append(current)
    return running


def is_crash_looping(current: Task, group: t.Sequence[Task], seconds_ago: int = 0) -> bool:
    """Whether a task is in a crash loop: its last predecessors crashed, and it had not outlived them when the tasks were listed."""
    predecessors = [task for task in group if task.state in ENDED][:_CRASHES_OF_A_LOOP]
    if current.is_job or len(predecessors) < _CRASHES_OF_A_LOOP:
        return False
    if any(task.state not in ("failed", "complete") for task in predecessors):
        return False
    longest = max(map(lifetime, predecessors))
    return longest <= _SHORT_LIFE and seconds_since(current.created) - seconds_ago < longest + PROBATION


def lifetime(task: Task) -> int:
    """Return the seconds from the creation of an ended task to the last report of its end."""
    return seconds_since(task.created) - seconds_since(task.since)


def is_on_probation(task: Task) -> bool:
    """Whether a running task has only just started. A start far in the future comes from a wrong clock."""
    return not task.is_job and abs(seconds_since(task.since)) < PROBATION


def is_unproven(task: Task) -> bool:
    """Whether a running task may yet turn out not to work: it has only just started, and has passed no health check."""
    return is_on_probation(task) and not task.has_health_check


def has_just_crashed(tasks: t.Iterable[Task]) -> bool:
    """Whether a task of a service has only just replaced a failed one, so that its running proves nothing yet."""
    restarted = (group[0] for group in by_position(tasks) if len(group) > 1 and group[1].state == "failed")
    return any(task.state == "running" and is_on_probation(task) for task in restarted)


def desired_count(service: Json) -> int:
    """Return the number of tasks that an entry of GET /services?status=true should have."""
    return int((service.get("ServiceStatus") or {}).get("DesiredTasks") or 0)


def is_restarted(spec: Json, state: str) -> bool:
    """Whether the restart policy of a service replaces a task that has ended in this state."""
    condition = restart_condition(spec)
    return condition == "any" or (condition == "on-failure" and state != "complete")


def completed_count(spec: Json, tasks: t.Iterable[Task]) -> int:
    """Count how many slots of a service have exited with status 0, and are not restarted. `tasks` is its task history."""
    if is_restarted(spec, "complete"):
        return 0
    return sum(group[0].state == "complete" for group in by_position(tasks))


def update_state(service: Json) -> str:
    """Return the state of the last update of a service; empty if there was none."""
    return str((service.get("UpdateStatus") or {}).get("State") or "")


def has_unfinished_update(service: Json) -> bool:
    """Whether an update or a rollback is under way or paused, so that tasks may have an earlier spec."""
    return update_state(service) in ("updating", "paused", "rollback_started", "rollback_paused")


def has_all_tasks(service: Json, tasks: t.Iterable[Task] = ()) -> bool:
    """Whether all tasks of a service run, or have completed for good. A job only has to exist."""
    spec = service["Spec"]
    status = service["ServiceStatus"]
    if update_state(service) == "updating":
        return False
    working = status["RunningTasks"] + completed_count(spec, tasks)
    if "Replicated" in spec["Mode"]:
        return bool(working >= replicas_of(spec))
    if "Global" in spec["Mode"]:
        return bool(status["RunningTasks"] == status["DesiredTasks"] and working > 0)
    return True


def with_true_counts(services: t.Iterable[Json], tasks: t.Iterable[Task], running: t.Iterable[Task]) -> list[Json]:
    """Return the services with their counts of running and desired tasks (ServiceStatus) corrected.

    Docker leaves a global task out of the desired ones while it waits for its restart, so a crash loop shows as 0/0.
    """
    counts = collections.Counter(task.service_id for task in running)
    wanted = {task.position for task in tasks if task.desired not in REPLACED}
    positions = collections.Counter(service_id for service_id, dummy in wanted)
    corrected: list[Json] = []
    for service in services:
        status = {**(service.get("ServiceStatus") or {}), "RunningTasks": counts[service["ID"]]}
        if "Global" in (service["Spec"].get("Mode") or {}):
            status["DesiredTasks"] = positions[service["ID"]]
        corrected.append({**service, "ServiceStatus": status})
    return corrected
