# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which versions of a service have run, and until when. Pure."""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from .recording import BEFORE_LOG, NEVER, PREVIOUS, TaskLife, TimedSpec, Timeline

#: Seconds for which a task must run. After crashes it must also outlive the quickest of them twice, up to _CERTAIN.
_PROBATION = 10
_CERTAIN = 600
#: Seconds after which a single crash says nothing against a version.
_SINGLE_CRASH = 60


@dataclasses.dataclass(frozen=True)
class GoodRun:
    """A period in which a version of a service had all its tasks."""

    version: TimedSpec
    since: int  #: index
    until: int  #: index of the entry that ended it; NEVER while it lasts
    until_time: int


@dataclasses.dataclass(frozen=True)
class _Stint:
    """The part of a task's life in which it served one version."""

    task: TaskLife
    seconds: int
    until: int
    until_time: int
    is_own: bool  #: whether it was made from this version, which is only known as a previous spec

    @property
    def has_crashed(self) -> bool:
        return (self.task.has_exited or self.task.has_failed) and (self.is_own or self.task.ended <= self.until)


def good_runs(timeline: Timeline, name: str, now: int) -> list[GoodRun]:
    """Return the run of each version of a service that has worked, oldest first.

    A version that was replaced within its probation counts only if it has not crashed, and no earlier one has run longer.
    """
    runs = []
    longest = -1
    for version in timeline.versions.get(name, ()):
        served = list(_served(timeline, version, now))
        crashes = [part.seconds for part in served if part.has_crashed]
        needed = min(_CERTAIN if len(crashes) > 1 else _SINGLE_CRASH, _PROBATION + 2 * min(crashes, default=0))
        if version.until != NEVER and not crashes:
            needed = min(needed, longest + 1)
        is_job = _is_job(version)
        good = [
            part
            for part in served
            if (is_job and part.task.is_complete) or (part.task.started < part.until and part.seconds >= needed)
        ]
        if run := _run_of(timeline, version, good, now):
            runs.append(run)
            longest = max(longest, *(part.seconds for part in good))
    return runs


def has_crashed(timeline: Timeline, version: TimedSpec, now: int) -> bool:
    """Whether the log has a failed task of a version."""
    return any(part.has_crashed for part in _served(timeline, version, now))


def _is_job(version: TimedSpec) -> bool:
    """Whether an exit with status 0 can be a success: Swarm does not restart the task, or only after a long delay."""
    fields = version.fields
    if any(path.partition(".")[0] in ("job", "global_job") for path in fields):
        return True
    delay = float(str(fields.get("restart.delay", "0s"))[:-1])
    return fields.get("restart.condition", "any") != "any" or delay >= 60


def _served(timeline: Timeline, version: TimedSpec, now: int) -> t.Iterator[_Stint]:
    """Yield the tasks of a version: those that it has created, and older ones until it creates their successors."""

    versions = timeline.versions[str(version.fields["name"])]
    first_indexes = {older.spec_version: older.index for older in versions if older.index <= BEFORE_LOG}

    def created(task: TaskLife) -> int:
        if task.created is not None:
            return task.created
        return first_indexes.get(task.spec_version, PREVIOUS - 1)

    by_position = collections.defaultdict(list)
    for task in timeline.tasks[version.service_id].values():
        is_over = task.ended <= version.index or (task.ended != NEVER and task.ended_time < version.time)
        if created(task) < version.until and not is_over:
            by_position[task.position].append(task)
    for tasks in by_position.values():
        own = [task for task in tasks if created(task) >= version.index]
        successor = min(((created(task), task.created_time) for task in own), default=(NEVER, now))
        for task in tasks:
            ends = [(version.until, version.until_time), (task.ended, task.ended_time)]
            if created(task) < version.index:
                ends.append(successor)
            until, until_time = min(ends)
            until_time = now if until == NEVER else until_time
            seconds = until_time - max(task.started_time, version.time) if task.started < until else 0
            yield _Stint(task, max(0, seconds), until, until_time, created(task) == version.index == PREVIOUS)


def _run_of(timeline: Timeline, version: TimedSpec, good: list[_Stint], now: int) -> GoodRun | None:
    """Return the run that these good tasks make; None if they are too few, or if a secret or config was missing."""
    if any(found is None or found.removed <= version.index for found in timeline.references(version).values()):
        return None
    last: dict[int | str, tuple[int, int]] = {}
    for part in good:
        end = (part.until, part.until_time)
        if part.task.is_complete and _is_job(version):
            end = (version.until, now if version.until == NEVER else version.until_time)
        last[part.task.position] = max(end, last.get(part.task.position, end))
    replicas = version.fields.get("replicas", 1)
    if not isinstance(replicas, int) or not 0 < replicas <= len(last):
        return None
    since = max(version.index, min(min(part.task.started, part.task.ended) for part in good))
    return GoodRun(version, since, *sorted(last.values())[-replicas])
