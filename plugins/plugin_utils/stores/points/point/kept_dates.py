# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set the expiry dates of kept copies, and carry them from one review to another. A printed date never moves back. Pure."""

import dataclasses
import typing as t

from .....module_utils.moment import moment, moment_text
from .manifest import CopyBaseline, KeptCopy, Review, WriterState, created_of

#: Dates are compared as text, so their year must have four digits.
_MOST_DAYS = 10**6


def date_after(point_id: str, days: int) -> str:
    """Return the UTC date that lies a number of days after a recovery point."""
    return moment_text(moment(created_of(point_id)) + min(days, _MOST_DAYS) * 86400)[:10]


def with_expiry(review: Review, now: str, days: int) -> Review:
    """Start the retention period of new kept copies at the point `now`, and release those that have expired."""
    baselines = dict(review.data)
    for lineage, baseline in review.data.items():
        if baseline.kept:
            is_first = baseline.losses and not any(kept.since for kept in baseline.losses)
            warned = now if is_first else baseline.warned
            baselines[lineage] = dataclasses.replace(baseline, kept=_remaining(baseline, now, days), warned=warned)
    return dataclasses.replace(review, data=baselines, days=days)


def _remaining(baseline: CopyBaseline, now: str, days: int) -> list[KeptCopy]:
    today = date_after(now, 0)
    remaining = []
    for kept in baseline.kept:
        since = kept.since or now
        until = max(kept.until, date_after(max(since, kept.renewed), days))
        if today <= until or _prolongation(baseline, kept):
            with_history = kept.with_history and today <= until
            remaining.append(dataclasses.replace(kept, since=since, until=until, with_history=with_history))
    return remaining


def _prolongation(baseline: CopyBaseline, kept: KeptCopy) -> str:
    """Say why a copy is kept beyond its expiry date; empty if it is not."""
    if baseline.is_failing and kept.writers is not WriterState.FAILING:
        return "its service is failing"
    if baseline.checked and baseline.checked.point == kept.point < baseline.failing_since:
        return "no newer copy passes verification"
    return "it is empty" if baseline.good and not baseline.good.size else ""


def expiry_of(baseline: CopyBaseline, kept: KeptCopy) -> str:
    """Say for how long a copy is kept."""
    if not kept.until:
        return "until a date that the next backup sets"
    cause = _prolongation(baseline, kept)
    return f"until {kept.until}, and for as long as {cause}" if cause else f"until {kept.until}"


def with_kept_of(review: Review, other: Review) -> Review:
    """Merge the kept copies of another review into a review. Of two expiry dates, the later counts."""
    baselines = dict(review.data)
    for lineage, theirs in other.data.items():
        if not theirs.kept:
            continue
        own = baselines.get(lineage, theirs)
        by_point = {kept.point: kept for kept in own.kept}
        for kept in theirs.kept:
            same = by_point.get(kept.point, kept)
            by_point[kept.point] = dataclasses.replace(
                same,
                since=same.since or kept.since,
                until=max(same.until, kept.until),
                renewed=max(same.renewed, kept.renewed),
            )
        baselines[lineage] = dataclasses.replace(own, kept=[by_point[point_id] for point_id in sorted(by_point)])
    return dataclasses.replace(review, data=baselines)


def later_dates(review: Review, other: Review, stored: t.Container[str]) -> Review:
    """Return the kept copies in the `stored` points for which the other review has a later expiry date, or the only one."""
    baselines = {}
    for lineage, theirs in other.data.items():
        dates = {kept.point: kept.until for kept in review.of(lineage).kept}
        if later := [kept for kept in theirs.kept if kept.point in stored and kept.until > dates.get(kept.point, "")]:
            baselines[lineage] = dataclasses.replace(theirs, kept=later)
    return Review(baselines)


def with_removals(review: Review, stored: t.Container[str]) -> Review:
    """Mark the kept copies whose points the main repository lacks. They stay recorded for the other repositories."""
    baselines = dict(review.data)
    for lineage, baseline in review.data.items():
        if any(kept.is_removed == (kept.point in stored) for kept in baseline.kept):
            marked = [dataclasses.replace(kept, is_removed=kept.point not in stored) for kept in baseline.kept]
            baselines[lineage] = dataclasses.replace(baseline, kept=marked)
    return dataclasses.replace(review, data=baselines)
