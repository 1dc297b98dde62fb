# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hold the collection to its promises, knowing only which copies were sound and what was printed.

It has no code and no rule of the collection: it sees neither sizes, nor the states of tasks, nor manifests.
If a seed fails, correct the collection. Do not add an exception here.
"""

from __future__ import annotations

import collections
import dataclasses
import datetime
import re

#: For how long after an accident the owner can still get the data back.
TIME_TO_NOTICE = datetime.timedelta(days=90)
#: How much older than the last sound copy that data may be. Last year's copy is no recovery.
MOST_LOST_WORK = datetime.timedelta(days=7)
POINT_ID = re.compile(r"\d{8}T\d{6}Z")
_DATA = re.compile(r"(?:volume|bind mount) (\S+) of (\w+)")
_DATE = re.compile(r"until (\d{4}-\d\d-\d\d)")


@dataclasses.dataclass(frozen=True, order=True)
class StoredCopy:
    point: str
    source: str
    node: str

    def __repr__(self):
        return f"{self.source}@{self.node} in {self.point}"


@dataclasses.dataclass
class Need:
    """What a repository owes the owner after an accident."""

    accident: str
    until: datetime.datetime
    copies: set[StoredCopy]  #: any of them will do


class Oracle:
    """C(faults) has the first breach of each promise, and C(seen) counts what was really checked."""

    def __init__(self):
        self.sound = {}  #: the time of each sound copy
        self._dates = {}  #: the latest date that was printed for a copy
        self._held = collections.defaultdict(set)  #: the copies at the last check, by repository
        self._needs = collections.defaultdict(list)  #: by repository
        self.faults = {}
        self.seen = collections.Counter()

    def read(self, lines):
        """Note the dates in printed lines."""
        for line in lines:
            if date := _DATE.search(line):
                copy = StoredCopy(POINT_ID.search(line)[0], *_DATA.search(line).groups())
                self.seen["printed date"] += copy not in self._dates
                self._dates[copy] = max(date[1], self._dates.get(copy, ""))

    def note_accident(self, now, kind, source, node):
        """Each repository that has a sound copy owes one. It may also be one that reaches the repository later."""
        sound = {copy for copy in self.sound if (copy.source, copy.node) == (source, node)}
        for repository, held in self._held.items():
            if last := max(sound & held, default=None):
                recent = {copy for copy in sound if self.sound[last] - self.sound[copy] <= MOST_LOST_WORK}
                self._needs[repository].append(Need(f"{kind} of {now:%F}", now + TIME_TO_NOTICE, recent))
                self.seen["accident"] += 1

    def note_removal(self, now, repository, points, plan):
        """The owner has read a plan, and removes points from one repository."""
        named = {copy for copy in self._held[repository] if copy.point in points}
        promised = {copy for copy in named if self._is_promised(copy, now)}
        for copy in sorted(promised):
            self.seen["promised copy removed"] += 1
            if not any(copy.point in line and (copy.source, copy.node) in _DATA.findall(line) for line in plan):
                self._fault("a plan names the promised copies that it removes", now, f"{copy} of {repository}: {plan}")
        held = self._held[repository]
        needs = self._needs[repository]
        needs[:] = [need for need in needs if max(need.copies & held) not in named and not need.copies & promised]
        held -= named

    def note_destroyed(self, repository):
        self._held[repository].clear()
        self._needs[repository].clear()

    def check(self, now, repository, held):
        """Compare with the copies that a repository can restore now."""
        for copy in sorted(self._held[repository] - held):
            if self._is_promised(copy, now):
                self._fault("a printed date is kept", now, f"{repository} lacks {copy}, due {self._dates[copy]}")
            elif copy in self._dates:
                self.seen[f"date kept in {repository}"] += 1
        self._held[repository] = held
        open_needs = []
        for need in self._needs[repository]:
            if now >= need.until:
                self.seen[f"90 days in {repository}"] += 1
            elif need.copies & held:
                open_needs.append(need)
            else:
                detail = f"{repository} lacks {max(need.copies)}, from before the {need.accident}"
                self._fault("a sound copy exists for 90 days", now, detail)
        self._needs[repository] = open_needs

    def _is_promised(self, copy, now):
        return f"{now:%F}" <= self._dates.get(copy, "")

    def _fault(self, promise, now, detail):
        self.faults.setdefault(promise, f"{now:%F}: {detail}")
