# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Update the list of copies that retention must keep, from recovery points that predate that list and from verification results. Pure."""

import dataclasses
import re
import typing as t

from .judgement import IN_TRANSIT, STAND_IN, SUBSTITUTE, marked
from .kept_dates import date_after, with_expiry, with_kept_of
from .manifest import REVIEW_VERSION, CheckedCopy, Copy, CopyBaseline, Doubt, Flaw, KeptCopy, Point, Review
from .review import FAILING, loss_between, reviewed
from .verification_record import Verified

_FAILED_LATER = "a later copy failed verification"
#: The failures, in the words of releases 1.0.0 and 1.1.0, that concern a copy which was stored. Each names its service.
_IN_TRANSIT = re.compile(r"The data of service (\S+) (?:is being moved|may be half restored)\.")
_LOST = re.compile(r"Service (\S+) has lost its ")
_LEFT = re.compile(r"Task (\S+?)(?:\.\w+)? has left its ")


def review_of(points: t.Iterable[Point]) -> Review:
    """Build the current review from the points of one swarm, newest first. Reading stops at the first complete review."""
    later = []
    review = Review()
    for point in points:
        if point.review and not point.review.unread:
            review = _converted(point.review)
            break
        later.append(point)
    for point in reversed(later):
        if point.review:
            review = with_kept_of(reviewed(review, point), _converted(point.review))
        else:
            review = _with_old_point(review, point)
    return review


def joined_review(point: Point, before: Review) -> Review | None:
    """Merge the review of a point with `before`, the review of the secondary repository into which it is copied.

    The main repository may be new, or may have lost points. So the secondary retains its own kept copies, and compares the
    point with its own last copies.
    """
    if not point.review or not point.review.days:  # from before release 1.3.0
        return point.review
    review = with_kept_of(_converted(point.review), reviewed(before, point))
    baselines = {lineage: own.with_checked(before.of(lineage).checked) for lineage, own in review.data.items()}
    review = dataclasses.replace(
        review, data=baselines, unread=[*review.unread, *before.unread], adopted=before.adopted
    )
    return with_expiry(review, point.id, review.days)


def with_known_crashes(point: Point, before: Review) -> Point:
    """Mark a copy of files as suspect if a secondary repository knows that its dumped service has crashed, and a new main one does not."""
    if not point.review:
        return point
    baselines = dict(point.review.data)
    copies = []
    for copy in point.copies:
        known = before.of(copy.lineage)
        own = point.review.of(copy.lineage)
        failing = [point.services[name] for name, trouble in copy.troubles.items() if trouble.is_failing]
        is_down = known.has_dump and known.is_failing and any(service.restore or service.recipe for service in failing)
        is_unaware = known.good and own.cleared <= known.good.point and known.good.point not in point.review.kept_points
        if is_down and is_unaware and copy.method != "dump" and not copy.flaw:
            baselines[copy.lineage] = dataclasses.replace(own, good=known.good)
            copies.append(marked(copy, STAND_IN))
        else:
            copies.append(copy)
    return dataclasses.replace(point, copies=copies, review=dataclasses.replace(point.review, data=baselines))


def _converted(review: Review) -> Review:
    """Convert a stored review to the current version. Release 1.3.0 drops unknown fields but passes the version on."""
    if review.version == 1:
        return Review({lineage: _from_version_1(baseline) for lineage, baseline in review.data.items()})
    baselines = dict(review.data)
    for lineage, baseline in review.data.items():
        if any(kept.since and not kept.until for kept in baseline.kept):
            baselines[lineage] = _from_version_2(baseline, review.days)
    return dataclasses.replace(review, data=baselines, version=REVIEW_VERSION)


def _from_version_2(old: CopyBaseline, days: int) -> CopyBaseline:
    """Add the expiry dates that release 1.3.0 has printed, which it derived from the days of the review."""
    dated = [dataclasses.replace(kept, until=kept.since and date_after(kept.since, days)) for kept in old.kept]
    return dataclasses.replace(old, kept=dated, last_loss=max(kept.since for kept in dated))


def _from_version_1(old: CopyBaseline) -> CopyBaseline:
    """Convert a baseline of release 1.2.0, which protected the copy `good` while the newer ones were small, or of a failing service."""
    is_failing = old.flaw is Flaw.STAND_IN
    kept = []
    if old.good and old.last:
        reason = FAILING if is_failing else loss_between(old.good, old.last) or "it had shrunk"
        kept.append(KeptCopy(old.good.point, old.good.size, reason, with_history=old.flaw is not None))
    good = old.good if is_failing else old.last or old.good
    return CopyBaseline(good, is_failing, kept, failed=old.failed, cleared=old.cleared, doubts=old.doubts)


def _with_old_point(review: Review, point: Point) -> Review:
    """Judge a point from before release 1.2.0 by its manifest."""
    baselines = dict(review.data)
    copies = []
    for copy in point.copies:
        baseline = review.of(copy.lineage)
        if doubt := _old_doubt(point, copy, baseline):
            baselines[copy.lineage] = dataclasses.replace(baseline, doubts={**baseline.doubts, point.id: doubt})
        copies.append(marked(dataclasses.replace(copy, is_failing=doubt is STAND_IN), doubt))
    return reviewed(dataclasses.replace(review, data=baselines), dataclasses.replace(point, copies=copies))


def _old_doubt(point: Point, copy: Copy, baseline: CopyBaseline) -> Doubt | None:
    in_transit, lost, left = (_named(pattern, point, copy) for pattern in (_IN_TRANSIT, _LOST, _LEFT))
    if any(point.is_unclaimed(copy, service) for service in lost) or (left and point.is_stale(copy)):
        return SUBSTITUTE
    if in_transit:
        return IN_TRANSIT
    writers = [use for use in copy.uses if not use.read_only]
    if copy.method == "dump" or not baseline.has_dump or len(writers) != 1 or writers[0].subpath:
        return None
    service = point.services[writers[0].service]
    has_failed = writers[0].slots or baseline.is_failing  # a service that is scaled to 0 has no slots
    return STAND_IN if has_failed and (service.restore or service.recipe) else None


def _named(failure: re.Pattern[str], point: Point, copy: Copy) -> set[str]:
    return {match[1] for match in map(failure.match, point.failures) if match} & {use.service for use in copy.uses}


def with_verifications(review: Review, results: t.Iterable[tuple[str, int, Verified]]) -> Review:
    """Add verification results to a review.

    Each result comes with the lineage and the size of its copy. The record keeps a failure until that very test passes.
    """
    baselines = dict(review.data)
    for lineage, size, verified in sorted(results, key=lambda result: result[2].result == "failed"):
        baseline = baselines.get(lineage, CopyBaseline())
        if verified.result == "checked" and lineage in baselines:
            baseline = baseline.with_checked(CheckedCopy(verified.point, size))
            baselines[lineage] = baseline
        if verified.result == "failed":
            baselines[lineage] = dataclasses.replace(baseline, failed=sorted({*baseline.failed, verified.point}))
        elif baseline.failed:
            failed = [point_id for point_id in baseline.failed if point_id != verified.point]
            baselines[lineage] = dataclasses.replace(
                baseline, failed=failed, cleared=max(baseline.cleared, verified.point)
            )
    return dataclasses.replace(review, data={lineage: _keeping_checked(own) for lineage, own in baselines.items()})


def _keeping_checked(baseline: CopyBaseline) -> CopyBaseline:
    """Keep the last copy that has passed verification if a later one has failed. Each failure renews it."""
    checked = baseline.checked
    if not checked or checked.point >= baseline.failing_since:
        return baseline
    kept = {copy.point: copy for copy in baseline.kept}
    copy = kept.get(checked.point) or KeptCopy(checked.point, checked.size, _FAILED_LATER, is_precaution=True)
    kept[checked.point] = dataclasses.replace(copy, renewed=max(copy.renewed, *baseline.failed))
    return dataclasses.replace(baseline, kept=[kept[point_id] for point_id in sorted(kept)])
