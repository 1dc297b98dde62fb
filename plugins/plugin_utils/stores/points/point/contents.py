# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summarize what a recovery point has, so that points can be compared without their manifests. Pure."""

import functools
import hashlib
import typing as t

from .judgement import Judgement
from .manifest import OPTIONAL_LINEAGE, Copy, Flaw, Point
from .verification_record import ARCHIVE

#: What a point has: the lineages of its copies, and the following.
Contents = frozenset[str]
POINT = "point"
IMAGE = "image:"
#: Begins an entry `LINEAGE:PATTERN` for paths that a copy lacks.
_EXCLUDED = "excluded:"
#: Begins an entry with the lineage of a suspect copy.
SUSPECT = "suspect:"
#: Begins an entry with the lineage of a copy whose companion is suspect or missing.
COMPANION = "companion:"
REMARKS = (_EXCLUDED, SUSPECT, COMPANION)


def contents_of(point: Point, judgement: Judgement | None = None) -> Contents:
    """Summarize a point as a set of strings: its lineages, archive, images, exclude patterns and flaws.

    Without a judgement, it has only the flaws that were known when the point was stored.
    """
    ordinary = (copy for copy in point.copies if not copy.is_optional)
    remarks = [f"{_EXCLUDED}{copy.lineage}:{pattern}" for copy in ordinary for pattern in copy.excludes]
    judgement = judgement or Judgement()
    if (ARCHIVE, Flaw.FAILED) in judgement.hindsight(point.id):
        remarks.append(SUSPECT + ARCHIVE)
    for lineage, doubt in judgement.doubts(point).items():
        remarks.append((COMPANION if doubt.flaw is Flaw.COMPANION else SUSPECT) + lineage)
    return frozenset({POINT, *other_contents(point), *(copy.lineage for copy in point.copies), *remarks})


def covers(contents: Contents, copy: Copy) -> bool:
    """Whether a point has the data of a copy, and excludes no other paths from it."""
    return copy.lineage in contents and excludes_of(contents).get(copy.lineage, set()) <= set(copy.excludes)


@functools.cache
def excludes_of(contents: Contents) -> t.Mapping[str, t.AbstractSet[str]]:
    """Return the exclude patterns of each lineage that has any."""
    found: dict[str, set[str]] = {}
    for item in contents:
        if item.startswith(_EXCLUDED):
            lineage, pattern = item.removeprefix(_EXCLUDED).split(":", 1)
            found.setdefault(lineage, set()).add(pattern)
    return found


def other_contents(point: Point) -> dict[str, str]:
    """Map the contents entries for a point's archive and images to their descriptions."""
    images = [IMAGE + name for image in point.images for name in image.services]
    return {item: describe(item, {}) for item in ([ARCHIVE, *images] if point.archive else images)}


def describe(item: str, names: t.Mapping[str, str]) -> str:
    """Put an entry of the contents into words, given the names of lineages."""
    if item.startswith(IMAGE):
        return f"the image of {item.removeprefix(IMAGE)}"
    if item.startswith(OPTIONAL_LINEAGE):
        return "a read-only bind mount"
    return "the swarm's state" if item == ARCHIVE else names.get(item, "data that the swarm no longer has")


def digest_of(contents: t.Iterable[str]) -> str:
    return hashlib.sha256("\n".join(sorted(contents)).encode()).hexdigest()[:24]
