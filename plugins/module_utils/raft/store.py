# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a manager's raft store from disk: its log position and, with the key, the swarm's objects.

What is encrypted is the content of the entries and of the snapshot; checksums, indexes and the identity of the member
are in clear. So damage is found, and the position in the raft log is known, without the unlock key. With the keys that
swarm-node.key carries, every record is decrypted, and the swarm is described as an engine would find it after a forced
new cluster: entries after the commit index are dropped then, and are reported separately here.

Memory does not grow with the store. It is only read.
"""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from .. import say
from ..file_names import SNAPSHOTS, WAL
from . import wal
from .objects import ClusterObject, StoreChange, StoreObject, changes_of, objects_of, written_at
from .protobuf import ProtobufError, Region
from .seal import RaftKeys, require_library
from .snapshot import newest_snapshot
from .wal import ENTRY, HARD_STATE, METADATA, SNAPSHOT, Record, damage_error, locate_errors, records, segments_from

#: Types of an entry: what is in the swarm, or who belongs to its managers.
CHANGES = 0
MEMBERS = 1


@dataclasses.dataclass(frozen=True)
class RaftPosition:
    """The term and indexes of a manager's raft log.

    Attributes:
        term: Raft term of the last hard state.
        commit_index: Index of the last entry this manager knows to be committed. `--force-new-cluster` drops what is
            after it (docs/development/raft_store.md, Commit index).
        last_index: Index of the last entry.
        snapshot_index: Index of the newest snapshot; 0 without one.
        node_id: Node ID of the manager that wrote the store.
        warnings: Harmless anomalies: signs of earlier damage, or of a copy that was cut off.
    """

    term: int
    commit_index: int
    last_index: int
    snapshot_index: int
    node_id: str
    warnings: tuple[str, ...] = ()

    @property
    def uncommitted(self) -> int:
        """The number of uncommitted entries, which a forced new cluster would drop."""
        return self.last_index - self.commit_index


@dataclasses.dataclass(frozen=True)
class RaftMember:
    """A manager in the raft group: its member number, node ID and raft address (`IP:port`)."""

    raft_id: int
    node_id: str
    address: str

    @classmethod
    def of(cls, message: Region) -> RaftMember:
        """Parse an api.RaftMember{raft_id=1, node_id=2, addr=3}."""
        return cls(message.integer(1), message.part(2).text(), message.part(3).text())


@dataclasses.dataclass(frozen=True)
class RaftContents:
    """The decrypted content of a raft store, without the payloads of secrets and configs or the environment of tasks.

    Attributes:
        position: The term and indexes of its log.
        members: The managers of the swarm, by node ID.
        objects: All objects up to the commit index, by kind and ID.
        uncommitted: The changes after it, in order: what a forced new cluster loses.
        since: When the first entry after the newest snapshot was written that has a time; empty when none has.
    """

    position: RaftPosition
    members: tuple[RaftMember, ...]
    objects: tuple[StoreObject, ...]
    uncommitted: tuple[StoreChange, ...]
    since: str = ""

    @property
    def cluster_object(self) -> StoreObject:
        """The object that stands for the swarm itself: its ID is the cluster ID."""
        return next(found for found in self.objects if found.cluster is not None)

    @property
    def cluster(self) -> ClusterObject:
        """The swarm's settings from the cluster object: autolock, the root CA with its key, and the unlock key."""
        return t.cast("ClusterObject", self.cluster_object.cluster)

    @property
    def recent_unlock_keys(self) -> list[bytes]:
        """The committed unlock key, then the keys of uncommitted entries.

        A rotation may be the last entry, which nothing marks as committed yet (docs/development/raft_store.md, Commit index).
        """
        clusters = [self.cluster, *(change.object.cluster for change in self.uncommitted)]
        keys: list[bytes] = []
        for cluster in clusters:
            if cluster is not None:
                keys += cluster.unlock_keys
        return keys

    def of_kind(self, kind: str) -> list[StoreObject]:
        """Return the objects of one kind that the Engine API shows too, by ID."""
        return [found for found in self.objects if found.kind == kind and not found.facts.get("predefined")]


@dataclasses.dataclass(frozen=True)
class RaftEntry:
    """A log entry: raftpb.Entry{Type=1, Term=2, Index=3, Data=4}, its data still sealed, and the record that has it."""

    index: int
    term: int
    type: int
    sealed: Region
    record: Record


class Log:
    """The log of a manager from its newest snapshot on, by etcd's rules (etcd server/storage/wal, ReadAll).

    With `whole`, it is read from its oldest segment on, which may be long before the snapshot. Without `checksums`, only
    its structure is verified.

    Attributes:
        snapshot: The snapshot.
        term, commit_index: Those of the last hard state that was read.
        last_index: Index of the last entry that was read.
        knows_snapshot: Whether the log has named the snapshot so far.
    """

    def __init__(self, state_dir: Path, *, whole: bool = False, checksums: bool = True) -> None:
        self._state_dir = state_dir
        self._whole = whole
        self._checksums = checksums
        with locate_errors(state_dir):
            self.snapshot = newest_snapshot(state_dir, checksums=checksums)
            self._segments = segments_from(state_dir, None if whole else self.snapshot.index)
        self.term = self.commit_index = 0
        self.last_index = self._segments[0].index - 1 if whole else self.snapshot.index
        self.knows_snapshot = False
        self._member: RaftMember | None = None

    def entries(self) -> t.Iterator[RaftEntry]:
        """Yield the entries after the snapshot in the order of writing, verifying each checksum.

        An entry that repeats an index comes from a new leader, and replaces the entries from that index on. Entries
        before the snapshot are skipped: they may be encrypted with a discarded key.
        """
        crc = 0
        newest = self._segments[0].index - 1
        for segment in self._segments:
            if segment.index != newest + 1:
                cause = (
                    f"its name says that it begins at entry {segment.index}, but the previous segment ends at {newest}"
                )
                raise damage_error(segment.path, cause)
            with locate_errors(segment.path):
                for record in records(
                    segment, crc=crc, is_last=segment is self._segments[-1], checksums=self._checksums
                ):
                    crc = record.crc
                    with locate_errors(segment.path, record.offset, "the record cannot be parsed"):
                        entry = self._take(record)
                    if record.type == SNAPSHOT:
                        newest = max(newest, Region.of(record.data).integer(1))
                        self.last_index = max(self.last_index, newest) if self._whole else self.last_index
                    elif entry:
                        newest = entry.index
                        if self._whole or newest > self.snapshot.index:
                            self.last_index = newest
                            yield entry

    def _take(self, record: Record) -> RaftEntry | None:
        """Update the position of the log from a record, and return the entry in that record, if any."""
        data = Region.of(record.data)
        if record.type == METADATA:
            member = RaftMember.of(data)
            if self._member not in (None, member):
                raise damage_error(
                    record.segment, "it was written by a different member than the previous segment", record.offset
                )
            self._member = member
        elif record.type == HARD_STATE:
            self.term = data.integer(1)
            self.commit_index = data.integer(3)
        elif record.type == SNAPSHOT and data.integer(1) == self.snapshot.index:
            if data.integer(2) != self.snapshot.term:
                cause = f"the snapshot has term {data.integer(2)} here, but {self.snapshot.term} in its file"
                raise damage_error(record.segment, cause, record.offset)
            self.knows_snapshot = True
        elif record.type == ENTRY:
            entry = RaftEntry(data.integer(3), data.integer(2), data.integer(1), data.part(4), record)
            if entry.index > self.last_index + 1:
                cause = f"entry {entry.index} follows entry {self.last_index}: entries are missing"
                raise damage_error(record.segment, cause, record.offset)
            return entry
        return None

    def position(self) -> RaftPosition:
        """Return the position of the log, once all entries have been read."""
        last = self._segments[-1].path
        snapshot = self.snapshot.index
        if self._member is None:
            raise damage_error(last, "the WAL has no member ID")
        if not self.knows_snapshot:
            raise damage_error(
                last, f"the WAL has no record of the snapshot at {snapshot}: it is older than the snapshot"
            )
        if not snapshot <= self.commit_index <= self.last_index:
            raise damage_error(
                last,
                f"commit index {self.commit_index} is not between the snapshot ({snapshot}) and the last entry "
                f"({self.last_index}): the WAL is truncated",
            )
        return RaftPosition(
            term=self.term,
            commit_index=self.commit_index,
            last_index=self.last_index,
            snapshot_index=snapshot,
            node_id=self._member.node_id,
            warnings=tuple(self._warnings(last)),
        )

    def _warnings(self, last: Path) -> t.Iterator[str]:
        """Yield warnings about a truncated last segment, and about files that earlier damage has left."""
        size = last.stat().st_size
        if size < wal.SEGMENT_SIZE:
            cause = "the copy was truncated between two frames, or an engine repaired the log before"
            yield say.text("{} has {} bytes, but an engine preallocates {}: {}", last, size, wal.SEGMENT_SIZE, cause)
        for directory in (self._state_dir / WAL, self._state_dir / SNAPSHOTS):
            for name in wal.names(directory):
                if name.endswith(".broken"):
                    path = directory / name
                    yield say.text("{} is left from earlier damage, at which an engine may have dropped changes", path)


def position(state_dir: Path, *, checksums: bool = True) -> RaftPosition:
    """Verify a manager's raft store from its newest snapshot on, and return its log position.

    On the state directory of a running engine the last frame may be half written.

    Raises:
        BadArchive: A checksum does not match, a frame is cut off, a file is missing, entries are missing, or snapshot
            and WAL do not belong together. The message names the file and the offset. Not detectable without outside
            knowledge: a tail of the WAL that was zeroed from a frame border on.
        MissingLibrary: crc32c is not installed, and `checksums` are wanted.
    """
    log = Log(state_dir, checksums=checksums)
    for dummy in log.entries():
        pass
    return log.position()


def contents(state_dir: Path, keys: RaftKeys) -> RaftContents:
    """Verify and decrypt a manager's raft store, and return its content.

    Raises:
        BadArchive: As position() does; or a record does not open, or does not parse, or there is no swarm in the store.
        MissingLibrary: PyNaCl or crc32c is not installed.
    """
    require_library()
    log = Log(state_dir)
    swarm = _StoreReplay(log.snapshot.index)
    if log.snapshot.index:
        with (
            open(log.snapshot.path, "rb") as file,
            locate_errors(log.snapshot.path, log.snapshot.sealed[0], "the store in it"),
        ):
            # api.Snapshot{membership=2{members=1}, store=3}
            plain = keys.open(Region.in_file(file, *log.snapshot.sealed))
            swarm.members = {member.raft_id: member for member in map(RaftMember.of, plain.part(2).parts(1))}
            swarm.objects = {(found.kind, found.id): found for found in objects_of(plain.part(3))}
    since = ""
    for entry in log.entries():
        swarm.commit(log.commit_index)
        with locate_errors(entry.record.segment, entry.record.offset, f"entry {entry.index}"):
            plain = keys.open(entry.sealed)
            swarm.add(entry.index, tuple(_changes(entry.type, plain)))
            since = since or (written_at(plain) if entry.type == CHANGES else "")
    found = log.position()
    swarm.commit(found.commit_index)
    if not any(kind == "clusters" for kind, dummy in swarm.objects):
        raise damage_error(state_dir / WAL, "it contains no cluster object: the swarm is empty")
    uncommitted = []
    for changes in swarm.waiting:
        uncommitted += [change for change in changes if isinstance(change, StoreChange)]
    return RaftContents(
        position=found,
        members=tuple(sorted(swarm.members.values(), key=lambda member: member.node_id)),
        objects=tuple(swarm.objects[key] for key in sorted(swarm.objects)),
        uncommitted=tuple(uncommitted),
        since=since,
    )


@dataclasses.dataclass(frozen=True)
class _MemberChange:
    """A manager is added or changes its address. Without a member, the manager is removed."""

    raft_id: int
    member: RaftMember | None


class _StoreReplay:
    """Rebuilds the swarm's objects by applying log entries to the snapshot.

    Entries wait until they are known to be committed, for until then another leader may replace them.
    """

    def __init__(self, index: int) -> None:
        self._applied_index = index
        self.objects: dict[tuple[str, str], StoreObject] = {}
        self.members: dict[int, RaftMember] = {}
        self.waiting: list[tuple[StoreChange | _MemberChange, ...]] = []

    def add(self, index: int, changes: tuple[StoreChange | _MemberChange, ...]) -> None:
        """Queue the changes of the next log entry, which may replace an uncommitted entry."""
        place = index - self._applied_index - 1
        if place < 0:
            raise ProtobufError("it overwrites a committed entry")
        self.waiting[place:] = [changes]

    def commit(self, index: int) -> None:
        """Apply the queued entries up to this index."""
        while self.waiting and self._applied_index < index:
            self._applied_index += 1
            for change in self.waiting.pop(0):
                if isinstance(change, _MemberChange):
                    self.members.pop(change.raft_id, None)
                    if change.member:
                        self.members[change.raft_id] = change.member
                elif change.action == "remove":
                    self.objects.pop((change.object.kind, change.object.id), None)
                else:
                    self.objects[change.object.kind, change.object.id] = change.object


def _changes(kind: int, plain: Region) -> t.Iterator[StoreChange | _MemberChange]:
    """Yield the changes in an entry: an InternalRaftRequest, or raftpb.ConfChange{type=2, node_id=3, context=4}."""
    if kind == CHANGES:
        yield from changes_of(plain)
    elif kind != MEMBERS:
        raise ProtobufError(f"it has the unknown type {kind}")
    elif plain.integer(2) == 1:  # the others add and update
        yield _MemberChange(plain.integer(3), None)
    else:
        member = RaftMember.of(plain.part(4))
        yield _MemberChange(member.raft_id, member)
