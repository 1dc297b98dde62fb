# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which recovery points and which snapshots retention removes. Pure.

The rules are applied to each volume and bind mount on its own, among the points that have a copy of it. A point stays if
any of its copies does. So a point is displaced only by newer ones with the same data, and a good copy only by good ones.
"""

from __future__ import annotations

import collections
import dataclasses
import enum
import functools
import hashlib
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.archive.retention import (
    adopts_unrecorded,
    kept_by,
    series_of,
)
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.judgement import Judgement
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import (
    Copy,
    Flaw,
    Point,
    Standing,
    created_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.points import ListedPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification_record import ARCHIVE

#: What a point has: the lineages of its copies, and the following.
Contents = t.FrozenSet[str]
_POINT, _IMAGE = "point", "image:"
#: Begins an entry `LINEAGE:PATTERN` for paths that a copy lacks.
_EXCLUDED = "excluded:"
#: Each begins an entry with the lineage of a copy: a suspect one, one whose companion is suspect or missing, an emptied spool.
_SUSPECT, _COMPANION, _DRAINED = "suspect:", "companion:", "drained:"
_REMARKS = (_EXCLUDED, _SUSPECT, _COMPANION, _DRAINED)
#: Seconds after which a backup that has stored no point is taken for dead.
_ABANDONED = 86400
_NEWEST = {"keep_last": 1}


def contents_of(point: Point, judgement: Judgement | None = None) -> Contents:
    """Without a judgement, it has only the flaws that were known when the point was stored."""
    remarks = [f"{_EXCLUDED}{copy.lineage}:{pattern}" for copy in point.copies for pattern in copy.excludes]
    remarks += [_DRAINED + copy.lineage for copy in point.copies if copy.is_drained]
    remarks += [_COMPANION + copy.lineage for copy in _without_companions(point)]
    judgement = judgement or Judgement()
    if (ARCHIVE, Flaw.FAILED) in judgement.hindsight(point.id):
        remarks.append(_SUSPECT + ARCHIVE)
    for lineage, doubt in judgement.doubts(point).items():
        remarks.append((_COMPANION if doubt.flaw is Flaw.COMPANION else _SUSPECT) + lineage)
    return frozenset({_POINT, *other_contents(point), *(copy.lineage for copy in point.copies), *remarks})


def _without_companions(point: Point) -> list[Copy]:
    """The copies of tasks whose other data is missing from an incomplete point."""
    if point.is_complete or not point.ledger:
        return []
    stored = {copy.lineage for copy in point.copies}
    claims = (claim for each in point.ledger.data if each.lineage not in stored for claim in each.claims)
    tasks = {(claim.service, slot) for claim in claims for slot in claim.slots}
    return [
        copy for copy in point.copies if any((use.service, slot) in tasks for use in copy.uses for slot in use.slots)
    ]


def is_full_and_good(contents: Contents, lineage: str) -> bool:
    """Of a copy that the point has."""
    return contents.isdisjoint((_SUSPECT + lineage, _DRAINED + lineage))


def covers(contents: Contents, copy: Copy) -> bool:
    """Whether a point has the data of a copy, and excludes no other paths from it."""
    return copy.lineage in contents and _excludes(contents).get(copy.lineage, set()) <= set(copy.excludes)


@functools.lru_cache(maxsize=None)
def _excludes(contents: Contents) -> t.Mapping[str, t.AbstractSet[str]]:
    """The patterns of each lineage that has any."""
    found: dict[str, set[str]] = {}
    for item in contents:
        if item.startswith(_EXCLUDED):
            lineage, pattern = item.removeprefix(_EXCLUDED).split(":", 1)
            found.setdefault(lineage, set()).add(pattern)
    return found


def other_contents(point: Point) -> dict[str, str]:
    """Its archive and its images, each in words."""
    images = [_IMAGE + name for image in point.images for name in image.services]
    return {item: describe(item, {}) for item in ([ARCHIVE, *images] if point.archive else images)}


def describe(item: str, names: t.Mapping[str, str]) -> str:
    """An entry of the contents in words, given the names of lineages."""
    if item.startswith(_IMAGE):
        return f"the image of {item.removeprefix(_IMAGE)}"
    return "the swarm's state" if item == ARCHIVE else names.get(item, "data that the swarm no longer has")


def digest_of(contents: Contents) -> str:
    return hashlib.sha256("\n".join(sorted(contents)).encode()).hexdigest()[:24]


@dataclasses.dataclass(frozen=True)
class Series:
    """The older points of a swarm, as one run sees them."""

    own: list[ListedPoint]  #: those to which its rules apply
    other: list[ListedPoint]

    @classmethod
    def of(
        cls, older: t.Iterable[ListedPoint], new: ListedPoint, rules: t.Mapping[str, int], *, takes_all: bool
    ) -> Series:
        """Points that are dated after the new one are in neither list: a clock was wrong."""
        older = [each for each in older if each.cluster_id == new.cluster_id and each.id < new.id]
        names = {series_of(rules)}
        unrecorded = {each.id: each.created for each in older if not each.series}
        if adopts_unrecorded(rules, unrecorded, any(each.series not in ("", *names) for each in older)):
            names.add("")
        own = [each for each in older if takes_all or each.series in names]
        return cls(own, [each for each in older if not takes_all and each.series not in names])


class Reason(enum.Enum):
    """Why a point stays that the rules alone would remove."""

    LAST = enum.auto()  #: its data no longer exists
    GOOD = enum.auto()  #: newer copies are suspect
    FULL = enum.auto()  #: newer copies are drained
    LACKING = enum.auto()  #: newer points lack the data, or some of its paths
    COMPLETE = enum.auto()  #: newer points are incomplete


@dataclasses.dataclass(frozen=True)
class Verdict:
    superseded: list[ListedPoint]  #: newest first
    #: The points that the rules alone would remove, newest first, each with the entries of its contents for which it stays.
    spared: dict[ListedPoint, dict[Reason, list[str]]]


def judge(
    points: t.Mapping[ListedPoint, Contents], new: Point, rules: t.Mapping[str, int], judgement: Judgement
) -> Verdict:
    """Apply the rules to the points of one series, including the new one.

    Of data that no longer exists, of paths that are now excluded, and of the images of existing services, only the newest copies stay.
    """
    retired = {each.lineage for each in new.ledger.data if each.is_retired} if new.ledger else set()
    images = {_IMAGE + name for name in new.ledger.images} if new.ledger else set()
    holders: dict[str, dict[ListedPoint, Contents]] = collections.defaultdict(dict)
    for point in sorted(points, key=lambda each: each.id, reverse=True):
        for item in (each for each in points[point] if not each.startswith(_REMARKS)):
            holders[item][point] = points[point]
    everything = list(holders.pop(_POINT, ()))
    reasons: dict[ListedPoint, dict[Reason, list[str]]] = collections.defaultdict(dict)
    for item, own in sorted(holders.items()):
        failing_since = judgement.review.data.get(item, Standing()).failing_since
        if item in retired:
            needed = dict.fromkeys(_needed(item, own, _NEWEST, failing_since), Reason.LAST)
        elif item.startswith(_IMAGE):
            needed = _needed(item, own, _NEWEST, "") if item in images else {}
        else:
            needed = _needed(item, own, rules, failing_since)
        for point, reason in needed.items():
            reasons[point].setdefault(reason, []).append(item)
    ruled = set(_kept(everything, rules))
    for lineage in sorted({each for contents in points.values() for each in _excludes(contents)}):
        for point in _fuller(lineage, holders[lineage], ruled.union(reasons)):
            reasons[point].setdefault(Reason.LACKING, []).append(lineage)
    others = [point for point in everything if point not in ruled]
    return Verdict(
        [each for each in others if each not in reasons], {each: reasons[each] for each in others if each in reasons}
    )


def _needed(
    item: str, newest_first: t.Mapping[ListedPoint, Contents], rules: t.Mapping[str, int], failing_since: str
) -> dict[ListedPoint, Reason]:
    """The points that stay for one item. Suspect copies are counted on their own, and go once a good one is newer."""
    good = [point for point, own in newest_first.items() if _SUSPECT + item not in own]
    recent = [point for point in newest_first if not good or point.id > good[0].id]
    restorable = [point for point in good if _COMPANION + item not in newest_first[point]]
    full = [point for point in good if _DRAINED + item not in newest_first[point]]
    # A copy that follows a failed verification probably has the same defect.
    trusted = [point for point in good if point.id < failing_since]
    needed = dict.fromkeys([point for point in restorable if point.is_complete][:1], Reason.COMPLETE)
    needed.update(dict.fromkeys(full[:1], Reason.FULL))
    needed.update(dict.fromkeys([*_kept(good, rules), *_kept(trusted, rules), *restorable[:1]], Reason.GOOD))
    in_turn = [point for point in _kept(newest_first, rules) if point in needed]
    needed.update(dict.fromkeys([*in_turn, *_kept(recent, rules)], Reason.LACKING))
    return needed


def _fuller(
    lineage: str, newest_first: t.Mapping[ListedPoint, Contents], staying: t.Container[ListedPoint]
) -> t.Iterator[ListedPoint]:
    """The further points that stay for paths that all newer copies exclude."""
    newer: set[tuple[bool, frozenset[str]]] = set()
    for point, contents in newest_first.items():
        own, is_good = frozenset(_excludes(contents).get(lineage, ())), _SUSPECT + lineage not in contents
        if point not in staying:
            if any(other <= own and (is_other_good or not is_good) for is_other_good, other in newer):
                continue
            yield point
        newer.add((is_good, own))


def _kept(newest_first: t.Iterable[ListedPoint], rules: t.Mapping[str, int]) -> t.Sequence[ListedPoint]:
    return _kept_of(tuple(newest_first), tuple(rules.items()))


@functools.lru_cache
def _kept_of(newest_first: tuple[ListedPoint, ...], rules: tuple[tuple[str, int], ...]) -> t.Sequence[ListedPoint]:
    """Most volumes are in the same points."""
    ids = kept_by(dict(rules), {point.id: point.created for point in newest_first})
    return [point for point in newest_first if point.id in ids]


def is_overdue(identifier: str, new: ListedPoint) -> bool:
    """Whether a backup with this ID has ended by now, with or without a point."""
    return bool(created_of(identifier)) and moment(created_of(identifier)) < moment(new.created) - _ABANDONED
