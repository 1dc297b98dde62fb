# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a copy is good or suspect, for restores, retention and listings. Pure."""

import dataclasses
import typing as t

from .linking import linked
from .manifest import Copy, Doubt, Flaw, Point, Review, Use

#: The slot number that stands for a service without tasks.
_STOPPED = -1

IN_TRANSIT = Doubt(Flaw.IN_TRANSIT, "a restore or a move of its data was unfinished")
SUBSTITUTE = Doubt(Flaw.SUBSTITUTE, "it was made after the task had lost or left its original data")
STAND_IN = Doubt(Flaw.STAND_IN, "it has the files of a crashed service instead of a dump")
FAILED = Doubt(Flaw.FAILED, "it failed verification")
_COMPANION = Doubt(Flaw.COMPANION, "it belongs together with data that is missing or suspect there")


@dataclasses.dataclass(frozen=True)
class Judgement:
    """The review and the known damage that decide which copies of one swarm are suspect. judging.read_judgement() gathers it."""

    review: Review = dataclasses.field(default_factory=Review)  #: the newest one
    #: The snapshots that the repository cannot restore, by the ID of their point.
    damaged: t.Mapping[str, t.Collection[str]] = dataclasses.field(default_factory=dict)

    def doubts(self, point: Point) -> dict[str, Doubt]:
        """Return why copies of a stored point are suspect, by lineage. All other copies are good, even in an incomplete point."""
        found = {}
        for stored in point.copies:
            if own_doubt := self._own_doubt(point, stored):
                found[stored.lineage] = own_doubt
        # A dump is not of one moment with any files, so the files in its place spoil no others.
        spoilt = {lineage for lineage, doubt in found.items() if doubt.flaw is not Flaw.STAND_IN}
        spoilt |= _without_companions(point, point.review or self.review)
        for group in copied_together(point) if spoilt else ():
            if any(copy.lineage in spoilt for copy in group):
                found.update({copy.lineage: _COMPANION for copy in group if copy.lineage not in found})
        return found

    def _own_doubt(self, point: Point, copy: Copy) -> Doubt | None:
        baseline = self.review.of(copy.lineage)
        if self.is_damaged(point.id, copy.snapshot):
            return Doubt(Flaw.DAMAGED, "the repository has lost some of its content")
        doubt = Doubt(copy.flaw, copy.suspect) if copy.flaw else baseline.doubts.get(point.id)
        if doubt and doubt.flaw is not Flaw.SHRUNK:
            return doubt
        return FAILED if point.id in baseline.failed else None

    def is_damaged(self, point_id: str, snapshot: str) -> bool:
        """Whether the snapshot of a copy or an image is known not to restore."""
        return snapshot in self.damaged.get(point_id, ())

    def hindsight(self, point_id: str) -> frozenset[tuple[str, Flaw]]:
        """Return the flaws that were found in a point after it was stored.

        Points with the same tag `contents` and the same hindsight have the same flaws, so one manifest stands for all.
        """
        found = {(snapshot, Flaw.DAMAGED) for snapshot in self.damaged.get(point_id, ())}
        for lineage, baseline in self.review.data.items():
            if point_id in baseline.doubts:
                found.add((lineage, baseline.doubts[point_id].flaw))
            if point_id in baseline.failed:
                found.add((lineage, Flaw.FAILED))
        return frozenset(found)


def marked(copy: Copy, doubt: Doubt | None) -> Copy:
    return dataclasses.replace(copy, suspect=doubt.reason if doubt else "", flaw=doubt.flaw if doubt else None)


def _without_companions(point: Point, review: Review) -> set[str]:
    """Return the lineages of the copies whose task has other selected data that the backup failed to store."""
    if point.is_complete or not point.ledger:
        return set()
    stored = {copy.lineage for copy in point.copies}
    tasks = set()
    for known in point.ledger.data:
        if known.coverage and not known.coverage.is_mounted:  # its claims are from before a change of mounts
            continue
        if known.lineage not in stored and point.has_selected(known) and not review.of(known.lineage).has_dump:
            claims = [dataclasses.replace(claim, slots=[*claim.slots, _STOPPED]) for claim in known.claims]
            tasks |= _tasks(known.node_id, claims)
    return {copy.lineage for copy in point.copies if copy.method == "pause" and tasks & _tasks(copy.node_id, copy.uses)}


def copied_together(point: Point) -> list[list[Copy]]:
    """Group the copies of a point by the dump or the pause that made them."""
    ties = [_ties(copy) for copy in point.copies]
    groups = []
    for positions in linked(ties):
        groups.append([point.copies[position] for position in positions])
    return groups


def _ties(copy: Copy) -> set[str]:
    if copy.method != "pause":
        return {copy.snapshot} if copy.method == "dump" else set()
    tasks = _tasks(copy.node_id, copy.uses)
    return {*tasks, f"{copy.node_id}/{copy.point}/{copy.group}"} if copy.group else tasks


def _tasks(node_id: str, uses: t.Iterable[Use]) -> set[str]:
    tasks: set[str] = set()
    for use in uses:
        if not use.read_only:
            slots = use.slots or [_STOPPED]
            tasks.update(f"{node_id}/{use.service}/{slot}" for slot in slots)
    return tasks
