# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide from which recovery point each volume or bind mount is restored. Pure."""

import typing as t

from .judgement import Judgement, copied_together
from .manifest import Flaw, Point

#: Where no copy is usable, one that may have all data is better than one that lacks some, or cannot be read.
_PENALTIES = {
    Flaw.COMPANION: 1,
    Flaw.FAILED: 3,
    Flaw.STAND_IN: 3,
    Flaw.IN_TRANSIT: 4,
    Flaw.SUBSTITUTE: 4,
    Flaw.DAMAGED: 5,
}
_EMPTY = 2


class JudgedPoint:
    """A stored recovery point with the doubts about its copies. Its dictionaries are by lineage."""

    def __init__(self, point: Point, judgement: Judgement) -> None:
        self.point = point
        self.doubts = judgement.doubts(point)
        self.copies = {copy.lineage: copy for copy in point.copies}
        self.groups = {copy.lineage: group for group in copied_together(point) for copy in group}
        self.images = [image for image in point.images if not judgement.is_damaged(point.id, image.snapshot)]

    def penalty(self, lineage: str, emptied: t.Container[str]) -> int:
        """Rate how flawed a copy is; 0 if it is usable. An empty copy of an `emptied` lineage counts as flawed."""
        if doubt := self.doubts.get(lineage):
            return _PENALTIES[doubt.flaw]
        has_content = any(copy.size for copy in self.groups[lineage] if copy.lineage in emptied)
        return _EMPTY if lineage in emptied and not has_content else 0


def best_points(
    points: t.Sequence[JudgedPoint], lineages: t.Container[str], emptied: t.Container[str]
) -> dict[str, JudgedPoint]:
    """Return by lineage the newest point with the least flawed copy. `points` are sorted newest first."""
    best: dict[str, JudgedPoint] = {}
    for point in points:
        for lineage in filter(lineages.__contains__, point.copies):
            if lineage not in best or point.penalty(lineage, emptied) < best[lineage].penalty(lineage, emptied):
                best[lineage] = point
    return best
