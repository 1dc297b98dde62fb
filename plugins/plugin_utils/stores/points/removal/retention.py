# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which recovery points and which snapshots retention removes. Pure.

The rules are applied to each volume and bind mount on its own, among the points that have a copy of it. A point stays if
any of its copies does. So a point is displaced only by newer ones with the same data, and a good copy only by good ones.
"""

import collections
import dataclasses
import enum
import functools
import itertools
import typing as t

from .....module_utils.archive.retention import adopts_unrecorded, kept_by, series_of, series_pruned_by
from .....module_utils.moment import moment
from ..point.contents import COMPANION, IMAGE, POINT, REMARKS, SUSPECT, Contents, excludes_of
from ..point.judgement import Judgement
from ..point.manifest import OPTIONAL_LINEAGE, KeptCopy, Ledger, Point, created_of, days_between
from ..point.points import ListedPoint

#: Seconds after which a backup that has stored no point is taken for dead.
_ABANDONED = 86400
_NEWEST = {"keep_last": 1}


@dataclasses.dataclass(frozen=True)
class Series:
    """The older points of a swarm, split by whether the retention rules of this run apply to them."""

    own: list[ListedPoint]  #: those to which its rules apply
    other: list[ListedPoint]

    @classmethod
    def of(
        cls,
        older: t.Iterable[ListedPoint],
        new: ListedPoint,
        rules: t.Mapping[str, int],
        adopted: t.Mapping[str, str],
        *,
        takes_all: bool,
    ) -> Series:
        """Split the older points into this run's series and the others.

        Points that are dated after the new one are in neither list: a clock was wrong.
        """
        older = [point for point in older if point.cluster_id == new.cluster_id and point.id < new.id]
        names = series_pruned_by(rules)
        unrecorded = {point.id: point.created for point in older if not point.series}
        if adopts_unrecorded(rules, unrecorded, any(point.series not in ("", *names) for point in older)):
            names.add("")
        series = cls([], [])
        for point in older:
            is_own = takes_all or point.series in names or adopted.get(point.id) in names
            (series.own if is_own else series.other).append(point)
        return series


def with_adoptions(new: Point, older: t.Iterable[ListedPoint], rules: t.Mapping[str, int], *, takes_all: bool) -> Point:
    """Add to this run's series the foreign points that swarm_prune_all_series spares for a kept copy, so that they go when it expires."""
    review = new.review
    if not review or not (takes_all or review.adopted):
        return new
    series = {point.id: point.series for point in older if point.id < new.id}
    adopted = {point_id: name for point_id, name in review.adopted.items() if point_id in series}
    if takes_all:
        staying = kept_by(
            rules, {point_id: created_of(point_id) for point_id in sorted([new.id, *series], reverse=True)}
        )
        spared = sorted(review.kept_points.intersection(series) - staying)
        adopted.update((point_id, series_of(rules)) for point_id in spared if series[point_id] != series_of(rules))
    return dataclasses.replace(new, review=dataclasses.replace(review, adopted=adopted))


class KeepReason(enum.Enum):
    """Why a point is kept although the retention rules would remove it."""

    LAST = enum.auto()  #: its data is no longer backed up
    GOOD = enum.auto()  #: newer copies are suspect
    KEPT = enum.auto()  #: it is from before a possible loss
    CHECKED = enum.auto()  #: no newer copy has passed its check command
    LACKING = enum.auto()  #: newer points lack the data, or some of its paths
    COMPLETE = enum.auto()  #: newer points are incomplete


@dataclasses.dataclass(frozen=True)
class RetentionDecision:
    superseded: list[ListedPoint]  #: newest first
    #: The points that the rules alone would remove, newest first, each with the entries of its contents for which it stays.
    spared: dict[ListedPoint, dict[KeepReason, list[str]]]


def judge(
    points: t.Mapping[ListedPoint, Contents], new: Point, rules: t.Mapping[str, int], judgement: Judgement
) -> RetentionDecision:
    """Decide which points of one series, including the new one, retention removes and which it spares.

    Of data that is no longer backed up, of paths that are now excluded, and of the images of existing services, only the newest copies stay.
    """
    ledger = new.ledger or Ledger()
    dropped = {data.lineage for data in ledger.data if data.is_retired or (data.coverage and data.coverage.is_dropped)}
    current = {IMAGE + name for name in new.services_needing_images} | {path.lineage for path in ledger.optional}
    holders: dict[str, dict[ListedPoint, Contents]] = collections.defaultdict(dict)
    for point in sorted(points, key=lambda listed: listed.id, reverse=True):
        for item in points[point]:
            if not item.startswith(REMARKS):
                holders[item][point] = points[point]
    everything = list(holders.pop(POINT, ()))
    reasons: dict[ListedPoint, dict[KeepReason, list[str]]] = collections.defaultdict(dict)
    for item, own in sorted(holders.items()):
        baseline = judgement.review.of(item)
        if item in dropped:
            needed = dict.fromkeys(_needed(item, own, _NEWEST), KeepReason.LAST)
        elif item.startswith((IMAGE, OPTIONAL_LINEAGE)):
            needed = _needed(item, own, _NEWEST) if item in current else {}
        else:
            needed = _needed(item, own, rules)
            if baseline.checked and days_between(baseline.checked.point, new.id) <= judgement.review.days:
                checked = [point for point in own if point.id == baseline.checked.point]
                needed = {**dict.fromkeys(checked, KeepReason.CHECKED), **needed}
        # A copy that follows a failed verification probably has the same defect.
        trusted = [point for point in own if point.id < baseline.failing_since and SUSPECT + item not in own[point]]
        needed = {**dict.fromkeys(_kept(trusted, rules), KeepReason.GOOD), **needed}
        needed.update(dict.fromkeys(_with_kept_copies(item, own, rules, baseline.kept), KeepReason.KEPT))
        for point, reason in needed.items():
            reasons[point].setdefault(reason, []).append(item)
    kept_by_rules = set(_kept(everything, rules))
    with_excludes: set[str] = set()
    for contents in points.values():
        with_excludes.update(excludes_of(contents))
    for lineage in sorted(with_excludes):
        for point in _with_paths_excluded_later(lineage, holders[lineage], kept_by_rules.union(reasons)):
            reasons[point].setdefault(KeepReason.LACKING, []).append(lineage)
    others = [point for point in everything if point not in kept_by_rules]
    return RetentionDecision(
        [listed for listed in others if listed not in reasons],
        {listed: reasons[listed] for listed in others if listed in reasons},
    )


def _needed(
    item: str, newest_first: t.Mapping[ListedPoint, Contents], rules: t.Mapping[str, int]
) -> dict[ListedPoint, KeepReason]:
    """Return the points to keep for one volume, image or archive. Suspect copies count on their own, and go once a good one is newer."""
    good = [point for point, own in newest_first.items() if SUSPECT + item not in own]
    recent = [point for point in newest_first if not good or point.id > good[0].id]
    restorable = [point for point in good if COMPANION + item not in newest_first[point]]
    needed = dict.fromkeys([point for point in restorable if point.is_complete][:1], KeepReason.COMPLETE)
    needed.update(dict.fromkeys([*_kept(good, rules), *restorable[:1]], KeepReason.GOOD))
    in_turn = [point for point in _kept(newest_first, rules) if point in needed]
    needed.update(dict.fromkeys([*in_turn, *_kept(recent, rules)], KeepReason.LACKING))
    return needed


def _with_kept_copies(
    item: str,
    newest_first: t.Mapping[ListedPoint, Contents],
    rules: t.Mapping[str, int],
    kept_copies: t.Iterable[KeptCopy],
) -> t.Iterator[ListedPoint]:
    """Yield the points of kept copies. Where such a copy is suspect, or has never arrived, the good one before it stays."""
    for kept in kept_copies:
        exact = [point for point in newest_first if point.id == kept.point]
        yield from exact
        if exact or not kept.is_removed:
            earlier = (
                point for point, own in newest_first.items() if point.id <= kept.point and SUSPECT + item not in own
            )
            yield from _kept(earlier, rules) if kept.with_history else itertools.islice(earlier, 1)


def _with_paths_excluded_later(
    lineage: str, newest_first: t.Mapping[ListedPoint, Contents], staying: t.Container[ListedPoint]
) -> t.Iterator[ListedPoint]:
    """Yield the further points to keep, because they have paths that all newer copies exclude."""
    newer: set[tuple[bool, frozenset[str]]] = set()
    for point, contents in newest_first.items():
        own = frozenset(excludes_of(contents).get(lineage, ()))
        is_good = SUSPECT + lineage not in contents
        if point not in staying:
            if any(other <= own and (is_other_good or not is_good) for is_other_good, other in newer):
                continue
            yield point
        newer.add((is_good, own))


def _kept(newest_first: t.Iterable[ListedPoint], rules: t.Mapping[str, int]) -> t.Sequence[ListedPoint]:
    return _kept_of(tuple(newest_first), tuple(rules.items()))


@functools.lru_cache
def _kept_of(newest_first: tuple[ListedPoint, ...], rules: tuple[tuple[str, int], ...]) -> t.Sequence[ListedPoint]:
    """Return the points that the rules keep. The result is cached, because most volumes are in the same points."""
    ids = kept_by(dict(rules), {point.id: point.created for point in newest_first})
    return [point for point in newest_first if point.id in ids]


def is_overdue(identifier: str, new: ListedPoint) -> bool:
    """Whether a backup with this ID began over a day before the new point, and so must have ended."""
    return bool(created_of(identifier)) and moment(created_of(identifier)) < moment(new.created) - _ABANDONED
