# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which recovery points and which snapshots retention removes. Pure.

The rules are applied to each volume and bind mount on its own, among the points that have a copy of it. A point stays if
any of its copies does. So a point is displaced only by newer ones with the same data.
"""

from __future__ import annotations

import collections
import dataclasses
import functools
import hashlib
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.archive.retention import (
    adopts_unrecorded,
    kept_by,
    series_of,
)
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Copy, Point, created_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.points import ListedPoint

#: What a point has: the lineages of its copies, and the following.
Contents = t.FrozenSet[str]
_POINT, _ARCHIVE, _IMAGE = "point", "archive", "image:"
#: Begins an entry `LINEAGE:PATTERN` for paths that a copy lacks.
_EXCLUDED = "excluded:"
#: Seconds after which a backup that has stored no point is taken for dead.
_ABANDONED = 86400


def contents_of(point: Point) -> Contents:
    omissions = (f"{_EXCLUDED}{copy.lineage}:{pattern}" for copy in point.copies for pattern in copy.excludes)
    return frozenset({_POINT, *other_contents(point), *(copy.lineage for copy in point.copies), *omissions})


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
    images = {_IMAGE + name: f"the image of {name}" for image in point.images for name in image.services}
    return {_ARCHIVE: "the swarm's state", **images} if point.archive else images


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


@dataclasses.dataclass(frozen=True)
class Verdict:
    superseded: list[ListedPoint]  #: newest first
    #: The points that the rules alone would remove, each with the retired lineages for which it stays.
    last_copies: dict[str, list[str]]
    not_covered: list[ListedPoint]  #: the others of those: newer points lack some of their data


def judge(points: t.Mapping[ListedPoint, Contents], new: Point, rules: t.Mapping[str, int]) -> Verdict:
    """Apply the rules to the points of one series, including the new one.

    Of data that no longer exists, of paths that are now excluded, and of the images of existing services, only the newest copies stay.
    """
    ledger = new.ledger
    retired = {each.lineage for each in ledger.data if each.is_retired} if ledger else set()
    images = {_IMAGE + name for name in ledger.images} if ledger else set()
    holders = collections.defaultdict(list)
    for point in sorted(points, key=lambda each: each.id, reverse=True):
        for item in points[point]:
            if not item.startswith(_EXCLUDED):
                holders[item].append(point)
    ruled = {tuple(own) for item, own in holders.items() if item not in retired and not item.startswith(_IMAGE)}
    kept = {identifier for own in ruled for identifier in _kept(own, rules)}
    kept.update(identifier for item in images for identifier in _kept(holders[item], {"keep_last": 1}))
    last_copies = collections.defaultdict(list)
    for item in sorted(retired):
        for identifier in _kept(holders[item], {"keep_last": 1}) - kept:
            last_copies[identifier].append(item)
    staying = kept.union(last_copies)
    for lineage in sorted({each for contents in points.values() for each in _excludes(contents)}):
        patterns = {point: _excludes(points[point]).get(lineage, set()) for point in holders[lineage]}
        fuller = _fuller(patterns, staying)
        staying |= fuller
        kept |= fuller
    superseded = [point for point in holders[_POINT] if point.id not in staying]
    beyond_rules = kept - _kept(holders[_POINT], rules)
    return Verdict(superseded, dict(last_copies), [point for point in holders[_POINT] if point.id in beyond_rules])


def _fuller(newest_first: t.Mapping[ListedPoint, t.AbstractSet[str]], staying: t.Container[str]) -> set[str]:
    """The further points that stay for paths that all newer copies exclude, given the patterns of each copy."""
    found: set[str] = set()
    newer: set[tuple[bool, frozenset[str]]] = set()
    for point, own in newest_first.items():
        if point.id not in staying:
            if any(other <= own and (is_complete or not point.is_complete) for is_complete, other in newer):
                continue
            found.add(point.id)
        newer.add((point.is_complete, frozenset(own)))
    return found


def _kept(newest_first: t.Sequence[ListedPoint], rules: t.Mapping[str, int]) -> set[str]:
    """Incomplete points are counted on their own, and go once a complete one is newer."""
    complete = {point.id: point.created for point in newest_first if point.is_complete}
    newest = next(iter(complete), "")
    recent = {point.id: point.created for point in newest_first if point.id > newest}
    return kept_by(rules, complete) | kept_by(rules, recent)


def is_overdue(identifier: str, new: ListedPoint) -> bool:
    """Whether a backup with this ID has ended by now, with or without a point."""
    return bool(created_of(identifier)) and moment(created_of(identifier)) < moment(new.created) - _ABANDONED
