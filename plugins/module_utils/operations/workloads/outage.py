# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until stopped tasks run again, and measure for how long their services had no running task."""

from __future__ import annotations

import typing as t

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import Task
from ...engine.services.activity import resting_tasks
from ...engine.services.purpose import is_labelled_one_shot
from ...engine.services.running_tasks import by_service
from ...engine.services.task_errors import show_tasks
from ...errors import ELECTION_ERRORS, TimedOut
from ...moment import moment, seconds_of
from ...results.interruption import Interruption
from ...wait import watch
from .hold import PLACED_IN, replace_overlooked

#: Seconds after a crash in which the next task is not known to work.
_RECENT_CRASH = 600


def drained_from(tasks: t.Sequence[Task], node_id: str, since: str) -> list[Task]:
    """Return the tasks that Swarm has shut down on a node since a time.

    A task that had just replaced a crashed one may never have worked, and is left to the application check.
    """
    ended = (task for task in tasks if task.node_id == node_id and task.service_id and task.state == "shutdown")
    began = moment(since)
    return [task for task in ended if seconds_of(task.since) >= began and not _follows_a_crash(task, tasks, began)]


def _follows_a_crash(stopped: Task, tasks: t.Iterable[Task], began: float) -> bool:
    earlier = [task for task in tasks if task.position == stopped.position and task.created < stopped.created]
    previous = max(earlier, key=lambda task: task.created, default=stopped)
    return previous.state in ("failed", "rejected") and began - seconds_of(stopped.created) < _RECENT_CRASH


def _successors(stopped: Task, tasks: t.Iterable[Task]) -> list[Task]:
    same = (task for task in tasks if task.position == stopped.position and task.id != stopped.id)
    return [task for task in same if seconds_of(task.created) >= seconds_of(stopped.created)]


def missing(stopped: t.Iterable[Task], tasks: t.Sequence[Task]) -> list[Task]:
    """Return the stopped tasks that have no running successor. A finished job or a slot that was scaled away needs none."""
    wanted = {task.position for task in tasks if task.desired != "remove"}
    finished = {task.id for task in tasks if task.state == task.desired == "complete"}
    unreplaced = []
    for old in stopped:
        needs_successor = old.position in wanted and old.id not in finished
        if needs_successor and not any(task.state in ("running", "complete") for task in _successors(old, tasks)):
            unreplaced.append(old)
    return unreplaced


def outages(stopped: t.Sequence[Task], tasks: t.Sequence[Task], *, began: float | None = None) -> dict[str, float]:
    """Measure the seconds from the request to stop a service's last task until one ran again, by service ID.

    Args:
        stopped: The tasks that were stopped.
        tasks: All tasks, afterwards.
        began: When an engine was told to stop. After a drain the tasks tell the time: Swarm creates a replacement at once.
    """
    found = {}
    for service_id in {task.service_id for task in stopped}:
        own = [task for task in tasks if task.service_id == service_id]
        old = [task for task in stopped if task.service_id == service_id]
        back = min((seconds_of(task.since) for task in own if task.state == "running"), default=0.0)
        last = max(old, key=lambda task: seconds_of(task.since))
        ended = began or seconds_of(last.since)
        if back > ended:
            # A restore can leave an earlier successor that was never used.
            created = [seconds_of(task.created) for task in _successors(last, own)]
            if began:  # a hold may have replaced the task before the engine stopped
                requested = min(began, max(created, default=began))
            else:
                requested = max((seconds for seconds in created if seconds <= ended), default=ended)
            found[service_id] = back - requested
    return found


def wait_until_running(
    engine: Engine, stopped: t.Sequence[Task], *, timeout: float, began: float | None = None
) -> list[Interruption]:
    """Wait for the successors of the stopped tasks of one node. Returns the outages. Raises TimedOut."""
    if not stopped:
        return []
    specs: dict[str, Json] = {}

    def read_tasks() -> list[Task]:
        if not specs:  # within the wait, which outlasts an election
            specs.update((service["ID"], service["Spec"]) for service in engine.services())
        return engine.tasks()

    def awaited(seen: t.Sequence[Task]) -> list[Task]:
        histories = by_service(seen)
        resting = {task.position for key, spec in specs.items() for task in resting_tasks(spec, histories[key])}
        one_shots = {service_id for service_id, spec in specs.items() if is_labelled_one_shot(spec)}
        unreplaced = missing(stopped, seen)
        return [task for task in unreplaced if task.position not in resting and task.service_id not in one_shots]

    def wait(seconds: float) -> list[Task]:
        return watch(
            read_tasks,
            lambda seen: not awaited(seen),
            first=list(stopped),
            timeout=seconds,
            tolerate=ELECTION_ERRORS,
        )

    patience = min(timeout, PLACED_IN)
    tasks = wait(patience)
    if awaited(tasks):
        if any(task.state == "pending" and not task.node_id for task in tasks):
            replace_overlooked(engine, stopped[0].node_id, stopped)
        tasks = wait(timeout - patience)
    names = {service["ID"]: service["Spec"]["Name"] for service in engine.services()}
    late = sorted({names[task.service_id] for task in awaited(tasks) if task.service_id in names})
    if late:
        cause = f"{', '.join(late)} did not run again within {timeout:g} s"
        raise TimedOut("restart the stopped tasks", cause, say.text("Run: {}", show_tasks(*late)))
    seconds = {names.get(service, service): gap for service, gap in outages(stopped, tasks, began=began).items()}
    return [Interruption(name, round(gap, 1)) for name, gap in sorted(seconds.items())]
