# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the longest unbroken history in a damaged raft store: a snapshot, and the entries that follow it without a gap.

Nothing is written; editor/rebuild.py writes the result. Entries after a missing one are never used, because each was
made for the state that the missing one had produced.
"""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import typing as t
from pathlib import Path

from ..errors import BadArchive
from ..file_names import WAL
from . import wal
from .objects import StoreChange, StoreObject, changes_of, objects_of, written_at
from .protobuf import ProtobufError, Region
from .scan import LogGap, ScannedRecord, open_damaged, record_at, scan
from .seal import RaftKeys, require_library
from .snapshot import RaftSnapshot, checked_snapshot, snapshots
from .store import CHANGES, MEMBERS, RaftMember

#: raftpb.ConfChangeType
_REMOVE_MEMBER = 1


@dataclasses.dataclass(frozen=True)
class LocatedEntry:
    """A log entry that decrypts, and the frame that holds it."""

    index: int
    term: int
    segment: Path
    offset: int
    size: int
    is_verified: bool


@dataclasses.dataclass
class SalvagedSwarm:
    """The members and objects after some entries. `time` is when the last of them was written, if known."""

    members: dict[int, RaftMember] = dataclasses.field(default_factory=dict)
    objects: dict[tuple[str, str], StoreObject] = dataclasses.field(default_factory=dict)
    time: str = ""

    def apply(self, kind: int, plain: Region) -> None:
        if kind == MEMBERS:
            self.members.pop(plain.integer(3), None)
            if plain.integer(2) != _REMOVE_MEMBER:
                self.members[plain.integer(3)] = RaftMember.of(plain.part(4))
            return
        self.time = written_at(plain) or self.time
        for change in changes_of(plain):
            key = change.object.kind, change.object.id
            self.objects.pop(key, None)
            if change.action != "remove":
                self.objects[key] = change.object

    def of_kind(self, kind: str) -> list[StoreObject]:
        return [found for found in self.objects.values() if found.kind == kind]


@dataclasses.dataclass(frozen=True)
class Salvage:
    """The usable history of a damaged raft store, and what is lost.

    Attributes:
        snapshot: The newest intact snapshot; empty if the history begins with the first entry.
        entries: The entries that follow it without a gap.
        swarm: The swarm after them.
        term: The highest term that any record names.
        owner: The member that wrote the log; None if no segment says so any more.
        damaged_snapshots: Why each newer snapshot cannot be used.
        gaps: The damage in the log.
        highest_index: The highest index of which there is any trace. Above `last_index`, entries are lost.
        committed_index: The highest index that is known to have been committed.
        has_open_end: Whether the log ends in damage, which may have held further entries.
        behind: The changes in the entries that are readable but lost, each with its index.
        later_members: The managers that those entries add.
        readable_behind: The number of those entries.
    """

    snapshot: RaftSnapshot
    entries: t.Sequence[LocatedEntry]
    swarm: SalvagedSwarm
    term: int
    owner: RaftMember | None
    damaged_snapshots: t.Sequence[LogGap]
    gaps: t.Sequence[LogGap]
    highest_index: int
    committed_index: int
    has_open_end: bool
    behind: t.Sequence[tuple[int, StoreChange]]
    later_members: t.Sequence[RaftMember]
    readable_behind: int

    @property
    def last_index(self) -> int:
        return self.entries[-1].index if self.entries else self.snapshot.index

    @property
    def last_term(self) -> int:
        return self.entries[-1].term if self.entries else self.snapshot.term

    @property
    def is_lossless(self) -> bool:
        return self.highest_index <= self.last_index and not self.has_open_end

    @property
    def drops_committed(self) -> bool:
        """Whether the damage is in the middle of the log: a committed entry is missing, and readable entries follow."""
        return self.readable_behind > 0 and self.committed_index > self.last_index


def salvage(state_dir: Path, keys: RaftKeys) -> Salvage:
    """Find the usable history of a damaged raft store. Memory grows with the number of objects and entries, not with their size."""
    require_library()
    snapshot, swarm, damaged = _newest_intact_snapshot(state_dir, keys)
    segments = _segments_from(state_dir, snapshot.index)
    walk = _Walk(snapshot, keys)
    if not segments:
        walk.take_gap(LogGap(state_dir / WAL, None, "there is no .wal file"))
    for found in scan(segments):
        if isinstance(found, LogGap):
            walk.take_gap(found)
        else:
            walk.take_record(found)
    walk.finish(is_alone=lambda: len(_replayed(swarm, walk.kept, keys).members) == 1)
    later = SalvagedSwarm()
    behind = []
    for entry, kind, plain in _opened(walk.behind, keys):
        if kind == MEMBERS:
            later.apply(kind, plain)
        else:
            behind += [(entry.index, change) for change in changes_of(plain)]
    committed = max([walk.committed, *snapshots(state_dir)])
    return Salvage(
        snapshot=snapshot,
        entries=walk.kept,
        swarm=_replayed(swarm, walk.kept, keys),
        term=walk.term,
        owner=walk.owner,
        damaged_snapshots=damaged,
        gaps=walk.gaps,
        highest_index=max([committed, walk.highest, *(segment.index - 1 for segment in segments)]),
        committed_index=committed,
        has_open_end=walk.ends_in_gap or not (walk.knows_snapshot or walk.highest >= snapshot.index),
        behind=behind,
        later_members=list(later.members.values()),
        readable_behind=len(walk.behind),
    )


def entry_records(entries: t.Iterable[LocatedEntry]) -> t.Iterator[tuple[LocatedEntry, bytes]]:
    """Read the salvaged entries from disk again, as raftpb.Entry. Raises BadArchive if one has changed or gone."""
    for path, group in itertools.groupby(entries, key=lambda entry: entry.segment):
        with wal.locate_errors(path), open_damaged(path) as file:
            size = path.stat().st_size
            for entry in group:
                record = record_at(file, path, entry.offset, size)
                if record is None or Region.of(record.data).integer(3) != entry.index:
                    raise wal.damage_error(
                        path, f"entry {entry.index} was readable a moment ago, and is not now", entry.offset
                    )
                yield entry, record.data


def _opened(entries: t.Iterable[LocatedEntry], keys: RaftKeys) -> t.Iterator[tuple[LocatedEntry, int, Region]]:
    for entry, data in entry_records(entries):
        fields = Region.of(data)
        with wal.locate_errors(entry.segment, entry.offset, f"entry {entry.index}"):
            yield entry, fields.integer(1), keys.open(fields.part(4))


def _replayed(start: SalvagedSwarm, entries: t.Iterable[LocatedEntry], keys: RaftKeys) -> SalvagedSwarm:
    swarm = SalvagedSwarm(dict(start.members), dict(start.objects))
    for dummy, kind, plain in _opened(entries, keys):
        swarm.apply(kind, plain)
    return swarm


def _newest_intact_snapshot(state_dir: Path, keys: RaftKeys) -> tuple[RaftSnapshot, SalvagedSwarm, list[LogGap]]:
    damaged: list[LogGap] = []
    for dummy, path in sorted(snapshots(state_dir).items(), reverse=True):
        try:
            snapshot = checked_snapshot(path)
            with wal.locate_errors(path, what="the store in it"), open(path, "rb") as file:
                plain = keys.open(Region.in_file(file, *snapshot.sealed))
                members = {member.raft_id: member for member in map(RaftMember.of, plain.part(2).parts(1))}
                objects = {(found.kind, found.id): found for found in objects_of(plain.part(3))}
            return snapshot, SalvagedSwarm(members, objects), damaged
        except BadArchive as error:
            damaged.append(LogGap(path, None, error.cause))
    return RaftSnapshot(), SalvagedSwarm(), damaged


def _segments_from(state_dir: Path, index: int) -> list[wal.Segment]:
    """Return the segments that an engine reads after a snapshot, as far as they exist."""
    found: list[wal.Segment] = []
    with contextlib.suppress(BadArchive):
        found = wal.all_segments(state_dir)
    return found[max((place for place, segment in enumerate(found) if segment.index <= index), default=0) :]


class _Walk:
    """Follows a log from a snapshot on, and sorts its entries into those that are kept and those after a missing one."""

    def __init__(self, snapshot: RaftSnapshot, keys: RaftKeys) -> None:
        self._snapshot = snapshot
        self._keys = keys
        self.kept: list[LocatedEntry] = []
        self.behind: list[LocatedEntry] = []
        self.gaps: list[LogGap] = []
        self.owner: RaftMember | None = None
        self.term = snapshot.term
        self.committed = snapshot.index
        self.highest = 0
        self.knows_snapshot = self.ends_in_gap = False
        #: No leader can have replaced the kept entries up to this index.
        self._certain = snapshot.index
        #: Whether records may be missing since the last kept entry.
        self._is_interrupted = False

    @property
    def _last(self) -> int:
        return self._snapshot.index + len(self.kept)

    def _term_at(self, index: int) -> int:
        return self.kept[index - self._snapshot.index - 1].term if index > self._snapshot.index else self._snapshot.term

    def take_gap(self, gap: LogGap) -> None:
        if not self.ends_in_gap:  # one damage often spoils several records
            self.gaps.append(gap)
        self._is_interrupted = self.ends_in_gap = True

    def take_record(self, found: ScannedRecord) -> None:
        record = found.record
        data = Region.of(found.record.data)
        if record.type == wal.ENTRY:
            entry = LocatedEntry(
                data.integer(3), data.integer(2), record.segment, record.offset, len(record.data), found.is_verified
            )
            self._take_entry(entry, data)
        elif not found.is_verified:
            return
        elif record.type == wal.HARD_STATE:
            term = data.integer(1)
            commit = data.integer(3)
            self.term = max(self.term, term)
            self.committed = max(self.committed, commit)
            if not self._is_interrupted or term == self._term_at(self._last):
                self._certain = max(self._certain, min(commit, self._last))
        elif record.type == wal.SNAPSHOT:
            self.committed = max(self.committed, data.integer(1))
            self.knows_snapshot = self.knows_snapshot or data.integer(1) == self._snapshot.index
        elif record.type == wal.METADATA:
            self.owner = RaftMember.of(data)

    def _take_entry(self, entry: LocatedEntry, data: Region) -> None:
        if entry.is_verified:
            self.term = max(self.term, entry.term)
            self.highest = entry.index
        if entry.index <= self._snapshot.index:  # it may be encrypted with a key that is gone
            self.ends_in_gap = self.ends_in_gap and not entry.is_verified
            if entry.is_verified and self._certain == self._snapshot.index:
                self.kept = []
                self.behind = []
                self._is_interrupted = False
        elif not self._opens(data):
            self.take_gap(LogGap(entry.segment, entry.offset, "the entry cannot be decrypted with swarm-node.key"))
        elif self._follows(entry):
            self.kept[entry.index - self._snapshot.index - 1 :] = [entry]
            self.behind = []
            self._is_interrupted = False
            self.ends_in_gap = False
        else:
            if not self._is_interrupted:
                self.gaps.append(LogGap(entry.segment, entry.offset, f"the entries before {entry.index} are missing"))
            self._is_interrupted = True
            self.ends_in_gap = False
            self.behind.append(entry)

    def _opens(self, data: Region) -> bool:
        """Whether an entry decrypts, and its content matches its type.

        The encryption authenticates the content of an entry. Only a change of members has a third field.
        """
        try:
            return data.integer(1) == (MEMBERS if 3 in self._keys.open(data.part(4)).last else CHANGES)
        except ProtobufError:
            return False

    def _follows(self, entry: LocatedEntry) -> bool:
        """Whether an entry continues the kept ones, or replaces their uncommitted end as a new leader does."""
        if not self._certain < entry.index <= self._last + 1:
            return False
        before = self._term_at(entry.index - 1)
        if not entry.is_verified:
            return entry.index == self._last + 1 and entry.term == before
        # Across a gap, a lost record may have replaced the entry before it, unless both are of one leader.
        is_safe = not self._is_interrupted or entry.index - 1 <= self._certain
        return entry.term == before or (entry.term > before and is_safe)

    def finish(self, *, is_alone: t.Callable[[], bool]) -> None:
        """Drop the last kept entries if the damage after them makes them unreliable."""
        last = self._last
        if self._is_interrupted and last > self._certain and self.term > self._term_at(last) and not is_alone():
            last = self._certain
        while self.behind and last > self._certain and not self.kept[last - self._snapshot.index - 1].is_verified:
            last -= 1
        count = last - self._snapshot.index
        if self.kept:
            self.highest = max(self.highest, self._last)
        self.behind = [*self.kept[count:], *self.behind]
        self.kept = self.kept[:count]
