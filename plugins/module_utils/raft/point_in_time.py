# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the entry of the raft log at which to cut it, for a time, an index or "before KIND/NAME".

Swarm dates creations and updates, but not removals. All that is known of a removal is that it happened between the dated entries
around it. If the requested time falls between those, the cut is made before the removal, which is reported as ambiguous.
"""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from ..errors import Refused
from ..moment import moment, moment_given
from .cut import reach
from .history import KINDS, Event, committed_log, history, require_words
from .objects import Change, changes_of, written_at
from .seal import DoesNotOpen, RaftKeys
from .store import CHANGES

_BEFORE = "before "
#: Seconds within which the parts of a stack are removed.
_AT_ONCE = 60


@dataclasses.dataclass(frozen=True)
class LogEntry:
    """What an entry tells about time."""

    index: int
    time: str = ""  #: empty if it is undated
    changes: tuple[Change, ...] = ()  #: the creations and removals of objects other than tasks


@dataclasses.dataclass(frozen=True)
class AmbiguousRemoval:
    """An object that is kept, although it may have been removed by the requested time."""

    kind: str
    name: str
    index: int  #: of the entry that removes it
    earliest: str
    latest: str  #: empty if no dated entry follows


@dataclasses.dataclass(frozen=True)
class Point:
    """The point in the log that was reached."""

    index: int  #: of the last entry that is kept
    time: str  #: of the last dated entry that is kept; empty if there is none
    ambiguous: tuple[AmbiguousRemoval, ...] = ()
    clock_went_back: bool = False  #: whether later entries are dated before the requested time, too

    def summary(self) -> list[str]:
        """Describe it for the operator."""
        dated = f", last change at {self.time}" if self.time else ""
        lines = [f"Point in time: raft log entry {self.index}{dated}"]
        lines += [
            f"AMBIGUOUS: {removal.kind[:-1]} {removal.name} is kept, but may already have been removed by the requested "
            f"time. It was removed between {removal.earliest} and {removal.latest or 'the backup'}; Swarm does not record "
            f"when. For the state after the removal, give {removal.index} instead of the time"
            for removal in self.ambiguous
        ]
        if self.clock_went_back:
            lines.append(
                "AMBIGUOUS: the leader's clock went back, so the requested time occurs more than once in the log. This is "
                "the first occurrence. For another, give the index of a log entry, which history_file lists"
            )
        return lines

    def as_dict(self) -> dict[str, t.Any]:
        """The return value C(point) of the modules."""
        ambiguous = [dataclasses.asdict(removal) for removal in self.ambiguous]
        return {**dataclasses.asdict(self), "ambiguous": ambiguous, "summary": self.summary()}


def find_point(state_dir: Path, keys: RaftKeys, at: str, *, created: str | None = None) -> Point:
    """Find the point that the operator means in the log of an archive, which was made at the time C(created).

    Raises:
        Refused: It cannot be parsed, or the log does not cover it.
    """
    attempted = f"go back to {at}"
    if at.isdecimal():
        return _point_at_index(_read_log(state_dir, keys), int(at))
    if at.startswith(_BEFORE):
        removal = removal_of(history(state_dir, keys).events, at[len(_BEFORE) :])
        return _point_at_index(_read_log(state_dir, keys), removal - 1)
    try:
        time = moment_given(at)
    except ValueError as error:
        remedy = "Give one such as 2026-01-31 03:03 +01:00, or before secret/db-password, or the index of a log entry"
        raise Refused(attempted, str(error), remedy) from None
    if created and time > created:
        raise Refused(attempted, f"the archive was made before, at {created}", "Use a newer archive")
    return point_at_time(list(_read_log(state_dir, keys)), time, first=reach(state_dir)[0])


def _read_log(state_dir: Path, keys: RaftKeys) -> t.Iterator[LogEntry]:
    """The committed entries, except those that are sealed with a former key."""
    for entry in committed_log(state_dir):
        if entry.type != CHANGES or not len(entry.sealed):
            yield LogEntry(entry.index)
            continue
        try:
            request = keys.open(entry.sealed)
        except DoesNotOpen:
            continue
        changes = (
            change for change in changes_of(request) if change.object.kind in KINDS and change.action != "update"
        )
        yield LogEntry(entry.index, written_at(request), tuple(changes))


def _point_at_index(entries: t.Iterable[LogEntry], index: int) -> Point:
    times = [entry.time for entry in entries if entry.time and entry.index <= index]
    return Point(index, times[-1] if times else "")


def point_at_time(entries: t.Sequence[LogEntry], time: str, *, first: int = 0) -> Point:
    """Choose the cut for a time, in a log that can be cut from the entry C(first) on. Pure.

    Changes during that second are included, up to the first removal: a removal is applied only if it certainly happened before
    that second.

    Raises:
        Refused: The log does not cover that time.
    """
    # Entries before "certain" were written before that second, and those from "later" on after it.
    later = next((place for place, entry in enumerate(entries) if entry.time > time), len(entries))
    certain = max((place + 1 for place in range(later) if "" < entries[place].time < time), default=0)
    dated = max((place for place in range(later) if entries[place].time), default=-1)
    removals = [place for place in range(certain, later) if _removes(entries[place])]
    end = min(removals, default=later)
    # Undated entries at the end may be a manager that joins or leaves days later. Keep only those that the snapshot includes.
    kept = [entry for place, entry in enumerate(entries[:end]) if place <= dated or entry.index <= first]
    if not any(entry.time for entry in kept) or kept[-1].index < first:
        raise _out_of_reach(entries, time, first)
    _require_no_gap(entries[len(kept) - 1 : later + 1], time)
    point = _point_at_index(kept, kept[-1].index)
    return dataclasses.replace(
        point,
        ambiguous=tuple(_ambiguous_removals(entries[end : later + 1], point.time, time)),
        clock_went_back=any("" < entry.time <= time for entry in entries[later:]),
    )


def _removes(entry: LogEntry) -> bool:
    return any(change.action == "remove" for change in entry.changes)


def _ambiguous_removals(dropped: t.Sequence[LogEntry], earliest: str, time: str) -> t.Iterator[AmbiguousRemoval]:
    """The objects that exist at the cut, and that the entries behind it may have removed by that time."""
    created = set()
    for place, entry in enumerate(dropped):
        if entry.time > time:
            return
        earliest = entry.time or earliest
        for change in entry.changes:
            found = change.object
            if change.action == "create":
                created.add(found.id)
            elif found.id not in created:
                latest = next((following.time for following in dropped[place:] if following.time), "")
                yield AmbiguousRemoval(found.kind, found.name or found.id, entry.index, earliest, latest)


def _require_no_gap(entries: t.Sequence[LogEntry], time: str) -> None:
    """A manager that was away for long gets a snapshot instead of the entries that it missed."""
    for before, after in zip(entries, entries[1:]):
        if after.index != before.index + 1:
            cause = f"this manager's raft log lacks the entries {before.index + 1} to {after.index - 1}, which cover that time"
            raise Refused(f"go back to {time}", cause, "Use an archive of another manager")


def _out_of_reach(entries: t.Sequence[LogEntry], time: str, first: int) -> Refused:
    times = [entry.time for entry in entries if entry.time and entry.index >= first]
    cause = f"the raft log reaches from {times[0]} to {times[-1]}" if times else "nothing in the raft log has a time"
    remedy = "Use an older archive. Hourly hot backups leave no gap"
    return Refused(f"go back to {time}", cause, remedy, first=first, last=entries[-1].index if entries else first)


def removal_of(events: t.Iterable[Event], word: str) -> int:
    """Index of the entry that last removed an object, see require_words(); for a stack, that removed its first part. Pure.

    Raises:
        Refused: The log has no such removal.
    """
    attempted = f"go back to before {word} was removed"
    require_words([word], attempted=attempted)
    matching = [event for event in events if event.is_of(word)]
    removals = [event for event in matching if event.action == "remove"]
    if not removals:
        remedy = "See quorate.swarm.history for what was removed, and use an archive that was made after that"
        raise Refused(attempted, "the raft log has no such removal", remedy)
    last = removals[-1]
    deployed = max(
        (event.index for event in matching if event.action == "create" and event.index < last.index), default=0
    )
    # In a quiet swarm the entry before the first removal is days old, so the entry after each removal decides.
    return min(
        event.index
        for event in removals
        if event.index > deployed and (not event.until or moment(last.time) - moment(event.until) <= _AT_ONCE)
    )
