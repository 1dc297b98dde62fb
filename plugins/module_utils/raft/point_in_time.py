# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the entry of the raft log at which to cut it, for a time, an index or "before KIND/NAME".

Swarm dates creations and updates, but not removals. All that is known of a removal is that it happened between the dated entries
around it. If the requested time falls between those, the cut is made before the removal, which is reported as ambiguous.
"""

from __future__ import annotations

import dataclasses
import re
import typing as t
from pathlib import Path

from ..errors import Refused
from ..moment import moment
from ..parsing.object_names import ObjectName, names_of, nearest_names, parse_object_name, resolve, suggestion
from ..parsing.text import unquoted
from ..parsing.times import parse_time
from .editor.cut import reach
from .history import KINDS, ObjectEvent, committed_log, history
from .objects import StoreChange, changes_of, written_at
from .reached_point import AmbiguousRemoval, LogPoint
from .seal import DecryptionFailed, RaftKeys
from .store import CHANGES

_BEFORE = re.compile(r"before(?:[\s:]+(.*))?", re.IGNORECASE)
_INDEX = re.compile(r"(?:(?:raft )?(?:log )?entry )?(\d{1,20})", re.IGNORECASE)
_FORMS = "Give a time such as 2026-01-31T03:03+01:00 or 2h, or before:secret/db-password, or the index of a log entry"
_UNIX_TIME_DIGITS = 10
#: Seconds within which the parts of a stack are removed.
_AT_ONCE = 60


@dataclasses.dataclass(frozen=True)
class LogEntry:
    """The timing information of one log entry."""

    index: int
    time: str = ""  #: empty if it is undated
    changes: tuple[StoreChange, ...] = ()  #: the creations and removals of objects other than tasks


def find_point(
    state_dir: Path, keys: RaftKeys, at: str, *, created: str | None = None, is_cut: bool = True
) -> LogPoint:
    """Find the log entry to which `at` rolls back an archive that was made at the time `created`.

    Without `is_cut` the log is only read, so the entry may be older than the oldest snapshot.

    Raises:
        Refused: It cannot be parsed, or the log does not cover it.
    """
    at = unquoted(at)
    attempted = f"go back to {at}"
    index = _index_given(state_dir, keys, at)
    if index is not None:
        return _point_at_index(_read_log(state_dir, keys), index)
    try:
        time = parse_time(at)
    except Refused as error:
        raise Refused(attempted, error.cause, _FORMS) from None
    if created and time > created:
        raise Refused(attempted, f"the archive was made earlier, at {created}", "Use a newer archive")
    return point_at_time(list(_read_log(state_dir, keys)), time, first=reach(state_dir)[0] if is_cut else 0)


def _index_given(state_dir: Path, keys: RaftKeys, at: str) -> int | None:
    """Return the log index that a number or "before KIND/NAME" means; None if `at` must be a time."""
    before = _BEFORE.fullmatch(at)
    if before:
        if not before[1]:
            cause = "it names no object; -e truncates a value at the first space unless it has inner quotes"
            raise Refused(f"go back to {at}", cause, _FORMS)
        wanted = parse_object_name(before[1])
        log = history(state_dir, keys)
        return removal_of(log.events, str(resolve(wanted, log.names()))) - 1
    number = _INDEX.fullmatch(at)
    if number is None:
        return None
    index = int(number[1])
    first, last = reach(state_dir)
    if index <= last:
        return index
    if at.isdecimal() and len(at) == _UNIX_TIME_DIGITS:
        return None
    cause = f"the log of this manager can be cut after the entries {first} to {last}"
    remedy = "A number is the index of a log entry. For a time, use a form such as 2026-01-31T14:03Z"
    raise Refused(f"go back to entry {index} of the raft log", cause, remedy, first=first, last=last)


def _read_log(state_dir: Path, keys: RaftKeys) -> t.Iterator[LogEntry]:
    """Yield the committed entries, except those that are sealed with a former key."""
    for entry in committed_log(state_dir):
        if entry.type != CHANGES or not len(entry.sealed):
            yield LogEntry(entry.index)
            continue
        try:
            request = keys.open(entry.sealed)
        except DecryptionFailed:
            continue
        changes = (
            change for change in changes_of(request) if change.object.kind in KINDS and change.action != "update"
        )
        yield LogEntry(entry.index, written_at(request), tuple(changes))


def _point_at_index(entries: t.Iterable[LogEntry], index: int) -> LogPoint:
    times = [entry.time for entry in entries if entry.time and entry.index <= index]
    return LogPoint(index, times[-1] if times else "")


def point_at_time(entries: t.Sequence[LogEntry], time: str, *, first: int = 0) -> LogPoint:
    """Choose the last log entry to keep for a time, in a log that can be cut from the entry `first` on. Pure.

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
    """Yield the objects that exist at the cut, and that the entries after it may have removed by that time."""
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
    """Refuse a time that falls into a gap in the log.

    A manager that was away for long gets a snapshot instead of the entries that it missed.
    """
    for before, after in zip(entries, entries[1:]):
        if after.index != before.index + 1:
            cause = f"this manager's raft log lacks the entries {before.index + 1} to {after.index - 1}, which cover that time"
            raise Refused(f"go back to {time}", cause, "Use an archive of another manager")


def _out_of_reach(entries: t.Sequence[LogEntry], time: str, first: int) -> Refused:
    times = [entry.time for entry in entries if entry.time and entry.index >= first]
    cause = (
        f"the raft log covers the period from {times[0]} to {times[-1]}"
        if times
        else "the raft log contains no timestamps"
    )
    remedy = "Use an older archive. Hourly hot backups leave no gap"
    return Refused(f"go back to {time}", cause, remedy, first=first, last=entries[-1].index if entries else first)


def removal_of(events: t.Sequence[ObjectEvent], word: str) -> int:
    """Find the index of the entry that last removed an object; for a stack, of the one that removed its first part. Pure.

    Raises:
        Refused: The log has no such removal.
    """
    attempted = f"go back to before {word} was removed"
    matching = [event for event in events if event.matches(word)]
    removals = [event for event in matching if event.action == "remove"]
    if not removals:
        remedy = "See quorate.swarm.history for what was removed, and use an archive that was made after that"
        removed: set[ObjectName] = set()
        for event in events:
            if event.action == "remove":
                removed.update(names_of(event.kind, event.name, event.stack))
        nearest = suggestion(nearest_names(parse_object_name(word), removed))
        raise Refused(attempted, "the raft log has no such removal", f"{remedy}. {nearest}" if nearest else remedy)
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
