# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The point in a raft log that point_in_time.py has found. Results name it without loading the raft readers."""

from __future__ import annotations

import dataclasses

from .. import say


@dataclasses.dataclass(frozen=True)
class AmbiguousRemoval:
    """An object that is kept, although it may have been removed by the requested time."""

    kind: str
    name: str
    index: int  #: of the entry that removes it
    earliest: str
    latest: str  #: empty if no dated entry follows


@dataclasses.dataclass(frozen=True)
class LogPoint:
    """The point in the log that was reached."""

    index: int  #: of the last entry that is kept
    time: str  #: of the last dated entry that is kept; empty if there is none
    ambiguous: tuple[AmbiguousRemoval, ...] = ()
    clock_went_back: bool = False  #: whether later entries are dated before the requested time, too

    def summary(self) -> list[str]:
        """Describe the point and its ambiguities for the operator."""
        dated = f", last change at {self.time}" if self.time else ""
        lines = [f"Point in time: raft log entry {self.index}{dated}"]
        lines += [
            f"AMBIGUOUS: {removal.kind[:-1]} "
            + (say.node(removal.name) if removal.kind == "nodes" else removal.name)
            + " is kept, but may already have been removed by the requested time. It was removed between "
            f"{removal.earliest} and {removal.latest or 'the backup'}; Swarm does not record "
            f"when. For the state after the removal, give {removal.index} instead of the time"
            for removal in self.ambiguous
        ]
        if self.clock_went_back:
            lines.append(
                "AMBIGUOUS: the leader's clock went back, so the requested time occurs more than once in the log. This is "
                "the first occurrence. For another, give the index of a log entry, which history_file lists"
            )
        return lines
