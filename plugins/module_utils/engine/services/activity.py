# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Classify a service as running, idle, stopped or failing, by its spec and its task history. Pure, apart from the clock.

A task that ends gets the desired state `shutdown`. If the restart policy allows a successor, that waits out the restart
delay with the desired state `ready` (moby/swarmkit manager/orchestrator/restart).
"""

from __future__ import annotations

import enum
import typing as t

from ...encoding import Json
from ..model import Task, is_job, replicas_of, seconds_since
from .placement import REPLACED, is_active
from .purpose import Purpose, is_presumed_server, is_scheduled, purpose_of, restart_condition, restart_policy
from .running_tasks import by_position, is_crash_looping, is_restarted

#: States of a task that has had a container with its volumes.
_HAS_STARTED = ("starting", "running", "complete", "shutdown", "failed", "orphaned")
#: States of a task that has ended without being told to.
_OUTCOMES = ("complete", "failed", "rejected")
#: Seconds after which a task that has no node is stuck.
_SCHEDULING = 60


class Activity(enum.Enum):
    RUNNING = "running"  #: its tasks run, or are being replaced
    RESTING = "resting"  #: a job between two runs
    FINISHED = "finished"  #: a job that has done its work
    STOPPED = "stopped"  #: scaled to 0, or global without an eligible node
    NEVER_STARTED = "never started"  #: it should have tasks, and none that Swarm remembers has had a container
    FAILING = "failing"  #: a task that should run does not, or the last run of a job failed

    @property
    def is_idle(self) -> bool:
        """Whether the service is a job that is not expected to have a running task."""
        return self in (Activity.RESTING, Activity.FINISHED)


#: A service has the first of these that any of its slots has.
_PRECEDENCE = (Activity.FAILING, Activity.RUNNING, Activity.RESTING, Activity.FINISHED)


def has_started(task: Task) -> bool:
    return bool(task.node_id) and task.state in _HAS_STARTED


def activity_of(spec: Json, tasks: t.Iterable[Task]) -> Activity:
    """Classify what a service is doing. `tasks` are its tasks, including those that have ended."""
    mode = spec.get("Mode") or {}
    positions = _positions(spec, tasks)
    is_replicated = "Replicated" in mode
    if is_replicated and not replicas_of(spec):
        return Activity.RESTING if is_scheduled(spec) else Activity.STOPPED
    found = {_of_position(spec, history) for history in positions}
    activity = next((candidate for candidate in _PRECEDENCE if candidate in found), None)
    if activity is None and not is_replicated:
        return Activity.FINISHED if is_job(spec) else Activity.STOPPED
    if activity is not Activity.RESTING and not any(has_started(task) for history in positions for task in history):
        return Activity.NEVER_STARTED
    return activity or Activity.FAILING


def runs_to_completion(spec: Json, tasks: t.Iterable[Task]) -> bool:
    """Whether a service is a job of any kind, also while it runs. Without evidence, it counts as a server.

    This may be a guess. It can spare a service a rerun, a wait, or an alarm for not running, but no check of its data.
    """
    purpose = purpose_of(spec)
    if purpose is not Purpose.UNCLEAR:
        return purpose is Purpose.JOB
    own = list(tasks)
    if activity_of(spec, own).is_idle:
        return True
    # One exit with status 0 may have been the shutdown of a server.
    return any(_outcomes(history)[:2] == ["complete", "complete"] for history in _positions(spec, own))


def is_presumed_one_shot(spec: Json, tasks: t.Iterable[Task]) -> bool:
    """Whether a service passes for a job without being declared one, and Swarm will not start it again by itself.

    Its next run may legitimately be on another node. So if it leaves its data, that is a warning instead of a failure.
    """
    history = list(tasks)
    if purpose_of(spec) is not Purpose.UNCLEAR or not runs_to_completion(spec, history):
        return False
    return restart_condition(spec) == "none" or activity_of(spec, history) is Activity.FINISHED


def idle_count(spec: Json, tasks: t.Iterable[Task]) -> int:
    """Return the number of slots, or nodes of a global service, that are not expected to have a running task."""
    return sum(_of_position(spec, history).is_idle for history in _positions(spec, tasks))


def unreplaced_tasks(spec: Json, tasks: t.Iterable[Task]) -> list[Task]:
    """Return the tasks that have exited, and for which the restart policy starts no successor."""
    return [task for task in _without_successor(spec, tasks) if task.state in ("complete", "failed")]


def abandoned_tasks(spec: Json, tasks: t.Sequence[Task]) -> list[Task]:
    """Return the ended tasks of a server that Swarm does not replace, whatever their exit status.

    Of a global service, they include those on nodes that may no longer run it.
    """
    if runs_to_completion(spec, tasks):
        return []
    is_server = purpose_of(spec) is Purpose.SERVER
    ended = [task for task in _without_successor(spec, tasks) if is_server or task.state != "complete"]
    if "Replicated" not in (spec.get("Mode") or ()):
        return ended
    vacant = replicas_of(spec) - len({task.slot for task in tasks if is_active(task)})
    return sorted(ended, key=lambda task: task.slot)[: max(0, vacant)]  # a slot that was scaled away keeps its task


def may_have_finished(spec: Json, tasks: t.Sequence[Task]) -> bool:
    """Whether a presumed server is down after an exit with status 0. It may be a job, so no restore starts it."""
    if any(map(is_active, tasks)) or not is_presumed_server(spec):
        return False
    return any(task.state == "complete" for task in abandoned_tasks(spec, tasks))


def resting_tasks(spec: Json, tasks: t.Sequence[Task]) -> list[Task]:
    """Return the tasks of a job that wait out its restart delay, which may last for days. No operation waits for them."""
    waiting = [task for task in tasks if task.desired == "ready" and is_active(task)]
    return waiting if waiting and runs_to_completion(spec, tasks) else []


def _without_successor(spec: Json, tasks: t.Iterable[Task]) -> list[Task]:
    is_limited = bool(restart_policy(spec).get("MaxAttempts"))
    ended = [history[0] for history in _positions(spec, tasks) if not is_active(history[0])]
    return [task for task in ended if not is_restarted(spec, task.state) or (is_limited and task.desired in REPLACED)]


def _positions(spec: Json, tasks: t.Iterable[Task]) -> list[list[Task]]:
    return by_position((task for task in tasks if task.desired != "remove"), spec)


def _outcomes(history: t.Iterable[Task]) -> list[str]:
    return [task.state for task in history if task.state in _OUTCOMES]


def _of_position(spec: Json, history: t.Sequence[Task]) -> Activity:
    """Return the activity of one slot, or of one node of a global service. `history` begins with its current task."""
    current = history[0]
    purpose = purpose_of(spec)
    last_outcome = next(iter(_outcomes(history)), "")
    has_succeeded = purpose is not Purpose.SERVER and last_outcome == "complete"
    awaits_delay = current.desired == "ready" and is_restarted(spec, "complete") and not is_job(spec)
    is_forgotten = purpose is Purpose.JOB and not last_outcome  # the task history may be switched off
    is_resting = awaits_delay and (has_succeeded or is_forgotten)
    if is_resting and current.state == "orphaned":  # its node is gone, and Swarm replaces it after the delay
        return Activity.RESTING
    if not is_active(current):
        return _without_task(spec, current, purpose)
    if current.state == "running":
        return Activity.FAILING if is_crash_looping(current, history) and not has_succeeded else Activity.RUNNING
    if is_resting:
        return Activity.RESTING
    is_stuck = current.state in ("new", "pending") and (current.error or seconds_since(current.created) > _SCHEDULING)
    follows_a_crash = bool(_outcomes(history[1:2])) and not has_succeeded
    return Activity.FAILING if is_stuck or follows_a_crash else Activity.RUNNING


def _without_task(spec: Json, last: Task, purpose: Purpose) -> Activity:
    """Return the activity of a slot or node whose last task has no successor."""
    if last.state == "complete" and purpose is not Purpose.SERVER:
        awaits_restart = last.desired not in REPLACED and is_restarted(spec, "complete") and not is_job(spec)
        return Activity.RESTING if is_scheduled(spec) or awaits_restart else Activity.FINISHED
    if any(mode.startswith("Global") for mode in spec.get("Mode") or ()) and last.desired in REPLACED:
        would_restart = is_restarted(spec, last.state) and not restart_policy(spec).get("MaxAttempts")
        if would_restart or last.state not in _OUTCOMES:  # its node is down, drained or no longer eligible
            return Activity.STOPPED
    return Activity.FAILING
