# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which copies retention keeps because data may have been lost after them. This guess never chooses what is restored. Pure."""

import dataclasses

from .....module_utils.listing import size_text
from .manifest import (
    Copy,
    CopyBaseline,
    CopySize,
    Flaw,
    KeptCopy,
    Point,
    Review,
    WriterState,
    WriterTrouble,
    days_between,
)
from .verification_record import ARCHIVE

FAILING = "its service began to fail"
_CRASHED = "a task of its service failed"
_NOT_DUMPED = "its files were copied instead of a dump"
_REPLACED = "its task got other data in its place"
#: Days for which a kept copy may stand for further losses.
_SHARED_DAYS = 7
#: The most days between two losses in a row.
_ROUTINE_DAYS = 14
#: A crash loop may pause for some hourly backups, but not from one night to the next.
_RECOVERY_HOURS = 20


def reviewed(before: Review, point: Point) -> Review:
    """Update a review with a new point whose suspect copies are marked. Its new kept copies have no date yet."""
    baselines = dict(before.data)
    for copy in point.copies:
        if copy.is_optional or copy.flaw in (Flaw.IN_TRANSIT, Flaw.SUBSTITUTE):  # its size says nothing of a loss
            continue
        baselines[copy.lineage] = _compared(before.of(copy.lineage), copy, point.id)
    if point.ledger:
        known = {ARCHIVE, *(data.lineage for data in point.ledger.data)}
        baselines = {lineage: baseline for lineage, baseline in baselines.items() if lineage in known or baseline.kept}
    substitutes = {copy.data for copy in point.copies if copy.flaw is Flaw.SUBSTITUTE}
    claimed = [known for known in point.ledger.data if known.claims] if point.ledger else []
    replaced = {known.lineage for known in claimed if known.data in substitutes}
    for lineage in baselines.keys() - {copy.lineage for copy in point.copies}:
        baselines[lineage] = _without_new_copy(baselines[lineage], point.id, is_replaced=lineage in replaced)
    return dataclasses.replace(before, data=baselines)


def _without_new_copy(baseline: CopyBaseline, now: str, *, is_replaced: bool) -> CopyBaseline:
    """Update the baseline of data that the point lacks: keep its last copy if a substitute replaced it, or renew the pre-crash copy."""
    last = baseline.good
    if last and last.size and is_replaced:
        new = KeptCopy(last.point, last.size, _REPLACED, writers=last.writers, is_precaution=True)
        return _with_kept(baseline, new, now, is_last_good=True)
    if not last or last.writers is WriterState.WELL:
        return baseline
    return _with_renewed(baseline, _newest_without_crash(baseline.kept), now)


def _newest_without_crash(copies: list[KeptCopy]) -> list[KeptCopy]:
    """Return the newest kept copy that was made while its services were well, as a list that may be empty."""
    return [copy for copy in copies if copy.writers is WriterState.WELL][-1:]


def _with_renewed(baseline: CopyBaseline, renewed: list[KeptCopy], now: str) -> CopyBaseline:
    """Restart the retention period of these kept copies."""
    kept = [dataclasses.replace(copy, renewed=now) if copy in renewed else copy for copy in baseline.kept]
    return dataclasses.replace(baseline, kept=kept)


def _compared(baseline: CopyBaseline, copy: Copy, now: str) -> CopyBaseline:
    dump_format = "dump" if copy.method == "dump" else ""
    if _crashed_writers(baseline, copy):
        baseline = dataclasses.replace(baseline, last_crash=now)
    writers = _writer_state(baseline, copy, now)
    size = CopySize(now, copy.size, copy.allocated, dump_format, copy.excludes, copy.files, writers)
    previous = baseline.good
    if previous and dump_format and not previous.dump_format:  # scaling to 0 may have hidden a crash
        dumps = [kept for kept in baseline.kept if kept.reason == _NOT_DUMPED]
        baseline = _with_renewed(baseline, [*_newest_without_crash(baseline.kept), *dumps[-1:]], now)
    if previous and previous.size:
        loss = FAILING if _begins_to_fail(baseline, copy) else loss_between(previous, size)
        if reason := loss or _precaution(baseline, copy):
            new = KeptCopy(previous.point, previous.size, reason, writers=previous.writers, is_precaution=not loss)
            baseline = _with_kept(baseline, new, now, is_last_good=baseline.has_dump and not dump_format)
    good = previous if copy.flaw else size
    return dataclasses.replace(baseline, good=good, is_failing=copy.is_failing, troubles=copy.troubles)


def _writer_state(baseline: CopyBaseline, copy: Copy, now: str) -> WriterState:
    if copy.is_failing:
        return WriterState.FAILING
    is_recent = baseline.last_crash and days_between(baseline.last_crash, now) * 24 < _RECOVERY_HOURS
    return WriterState.CRASHED if is_recent else WriterState.WELL


def _begins_to_fail(baseline: CopyBaseline, copy: Copy) -> bool:
    if not baseline.is_failing:
        return copy.is_failing
    return any(trouble.is_failing and not baseline.was_failing(name) for name, trouble in copy.troubles.items())


def _crashed_writers(baseline: CopyBaseline, copy: Copy) -> list[str]:
    """Return the services of which a task has failed since the last backup."""
    crashed = []
    for name, trouble in copy.troubles.items():
        known = baseline.troubles.get(name, WriterTrouble()).failed_tasks
        if set(trouble.failed_tasks).difference(known):
            crashed.append(name)
    return crashed


def _precaution(baseline: CopyBaseline, copy: Copy) -> str:
    """Name an event that is usually harmless, but may hide a broken database; empty if there is none."""
    if baseline.has_dump and copy.method != "dump" and not copy.flaw:
        return _NOT_DUMPED
    is_new = any(not baseline.was_failing(name) for name in _crashed_writers(baseline, copy))
    return _CRASHED if is_new else ""


def _with_kept(baseline: CopyBaseline, new: KeptCopy, now: str, *, is_last_good: bool) -> CopyBaseline:
    """Add a kept copy, or renew an earlier one that serves as well. This never drops a kept copy."""
    kept = {copy.point: copy for copy in baseline.kept}
    usable = [copy for copy in baseline.kept if not copy.is_removed and copy.point not in baseline.failed]
    # The new one may be broken already.
    renewed = [copy for copy in usable if new.writers.is_worse_than(copy.writers)][-1:]
    if new.writers is not WriterState.WELL:
        renewed += _newest_without_crash(usable)
        # A secondary repository may still have one that was removed from the main one.
        renewed += _newest_without_crash(baseline.kept)
    is_routine = _has_routine_losses(baseline, now)
    may_share = (new.is_precaution or is_routine) and not is_last_good
    if new.point in kept:  # such as the last dump of a database that has started afresh
        same = kept[new.point]
        if same.is_precaution and not new.is_precaution:  # it is announced like a new one
            same = dataclasses.replace(same, reason=new.reason, since="", is_precaution=False)
        kept[new.point] = same
        renewed.append(same)
    elif usable and may_share and _can_stand_for(usable[-1], new, now):
        renewed.append(usable[-1])
    else:
        kept[new.point] = new
    if not new.is_precaution:
        baseline = dataclasses.replace(baseline, last_loss=now, warned=baseline.warned if is_routine else now)
    return _with_renewed(dataclasses.replace(baseline, kept=list(kept.values())), renewed, now)


def _has_routine_losses(baseline: CopyBaseline, now: str) -> bool:
    """Whether data shrinks routinely, like a queue or a rotated log: a loss at the point `now` would be at least the third in a row.

    Such a loss causes no warning, and may share a kept copy. The second one may be a wipe after a clean-up.
    """
    last = baseline.last_loss
    if not baseline.losses or not last or days_between(last, now) >= _ROUTINE_DAYS:
        return False
    if baseline.warned < last:  # that one was routine already
        return True
    earlier = [kept.since for kept in baseline.losses if "" < kept.since < last]
    return any(days_between(since, last) < _ROUTINE_DAYS for since in earlier)


def _can_stand_for(last: KeptCopy, new: KeptCopy, now: str) -> bool:
    """Whether the last kept copy makes a further one unnecessary. This bounds the points of a busy queue."""
    if not last.since or days_between(last.since, now) >= _SHARED_DAYS or last.writers.is_worse_than(new.writers):
        return False
    if days_between(last.point, new.point) >= _SHARED_DAYS:  # the backups had a gap
        return False
    if new.is_precaution and new.writers is not WriterState.WELL:  # a crash loop goes on
        return True
    if new.reason == FAILING and last.reason != FAILING:  # the user may remove the copy of an intended clean-up
        return False
    return new.size <= last.size and (new.is_precaution or not last.is_precaution)


def loss_between(earlier: CopySize, later: CopySize) -> str:
    """Describe the loss of at least half of the bytes or files between two copies; empty if there is none."""
    if not set(later.excludes) <= set(earlier.excludes):  # retention keeps the fuller copy anyway
        return ""
    is_comparable = bool(earlier.dump_format) == bool(later.dump_format) or not later.size
    before = earlier.size if is_comparable else earlier.allocated
    after = later.size if is_comparable else later.allocated
    if before and after <= before / 2:
        return f"it fell from {size_text(before)} to {size_text(after)}"
    if earlier.files and later.files is not None and later.files <= earlier.files / 2:
        return f"its number of files fell from {earlier.files} to {later.files}"
    return ""
