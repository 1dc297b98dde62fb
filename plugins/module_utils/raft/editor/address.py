# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change the raft address of the manager that owns a copy of a state directory.

The address is in the metadata of each WAL segment, in the entries that add the manager to its raft group, and in the member
list of each snapshot. All of them are rewritten. An appended entry would not do: an engine ignores an update of its own
member (moby/swarmkit manager/state/raft/raft.go, applyUpdateNode()), and a manager that joins later is sent the older records.
"""

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from ...errors import BadArchive
from .. import wal
from ..protobuf import ProtobufError, Region, head, message
from ..seal import DecryptionFailed, RaftKeys
from ..snapshot import checked_snapshot, newest_snapshot_index, reseal, snapshots
from ..store import MEMBERS, RaftMember
from .segments import Content, metadata_of, segment_name, write_segment


def change_address(state_dir: Path, keys: RaftKeys, address: str) -> None:
    """Give the manager another raft address, `IP:port`, throughout its store. Memory does not grow with the store.

    Only for a copy on which no engine runs, and whose other managers are gone: they would keep the old address. After an
    error the copy is unusable. Damaged segments and snapshots from before the newest snapshot are removed.

    Raises:
        BadArchive: A part that an engine needs is damaged, or does not open.
    """
    newest = newest_snapshot_index(state_dir)
    needed = wal.segments_from(state_dir, newest)
    rewrite = _Rewrite(keys, RaftMember.of(Region.of(metadata_of(needed[0]))).raft_id, address)
    try:
        rewrite.rewrite_segments(wal.segments_from(state_dir, None)[: -len(needed)], ends_log=False)
    except BadArchive:
        _drop_history(state_dir, before=needed[0])
        rewrite.begin_log()
    rewrite.rewrite_segments(needed, ends_log=True)
    for index, path in snapshots(state_dir).items():
        try:
            rewrite.rewrite_snapshot(path)
        except BadArchive:
            if index == newest:
                raise
            path.unlink()


def _drop_history(state_dir: Path, *, before: wal.Segment) -> None:
    """Remove the WAL segments older than `before`, and the snapshots that need them."""
    for path in before.path.parent.glob("*.wal"):
        if path.name < before.path.name:
            path.unlink()
    for index, path in snapshots(state_dir).items():
        if index < before.index:
            path.unlink()


class _Rewrite:
    """Rewrites the manager's address in the files of one store. Segments must come in order, because their checksums form a chain."""

    def __init__(self, keys: RaftKeys, raft_id: int, address: str) -> None:
        self._keys = keys
        self._raft_id = raft_id
        self._address = address.encode()
        self._hard_state = b""
        self._last_index = 0
        self.begin_log()

    def begin_log(self) -> None:
        """Treat the next segment as the first segment of the log."""
        self._read_crc = self._written_crc = 0

    def rewrite_segments(self, segments: t.Sequence[wal.Segment], *, ends_log: bool) -> None:
        """Rewrite WAL segments with the new address, one at a time, so that the disk needs room for only one more."""
        for segment in segments:
            is_last = ends_log and segment is segments[-1]
            written = segment.path.with_name("moved.tmp")
            written.touch(mode=0o600)
            self._last_index = segment.index - 1
            with wal.locate_errors(segment.path):
                content = self._content(segment, is_last=is_last)
                self._written_crc = write_segment(written, content, self._written_crc, is_last=False)
            written.replace(segment.path)
            if is_last:
                self._end_log(segment)

    def _end_log(self, last: wal.Segment) -> None:
        """Preallocate the last segment, or begin another one if a longer address has filled it."""
        if last.path.stat().st_size < wal.SEGMENT_SIZE:
            os.truncate(last.path, wal.SEGMENT_SIZE)
            return
        path = last.path.with_name(segment_name(last.sequence + 1, self._last_index + 1))
        path.touch(mode=0o600)
        write_segment(path, [(wal.METADATA, metadata_of(last)), (wal.HARD_STATE, self._hard_state)], self._written_crc)

    def _content(self, segment: wal.Segment, *, is_last: bool) -> t.Iterator[Content]:
        for record in wal.records(segment, crc=self._read_crc, is_last=is_last):
            self._read_crc = record.crc
            data = record.data
            if record.type == wal.METADATA:
                data = self._member(Region.of(data))
            elif record.type == wal.ENTRY:
                self._last_index = Region.of(data).integer(3)
                data = self._entry(data)
            elif record.type == wal.SNAPSHOT:
                self._last_index = max(self._last_index, Region.of(data).integer(1))
            elif record.type == wal.HARD_STATE:
                self._hard_state = data
            if record.type != wal.CRC:
                yield record.type, data

    def _entry(self, data: bytes) -> bytes:
        """Put the new address into a raftpb.Entry{Type=1, Data=4}, which holds a sealed raftpb.ConfChange{node_id=3, context=4}."""
        entry = Region.of(data)
        if entry.integer(1) == MEMBERS:
            with contextlib.suppress(DecryptionFailed):  # before the newest snapshot, its key may be gone
                change, key = self._keys.open_with_key(entry.part(4))
                if change.integer(3) == self._raft_id and len(change.part(4)):
                    return entry.replaced({4: [key.seal(change.replaced({4: [self._member(change.part(4))]}))]})
        return data

    def _member(self, member: Region) -> bytes:
        """Put the new address into an api.RaftMember{raft_id=1, addr=3}, if that member is this manager."""
        return member.replaced({3: [self._address]}) if member.integer(1) == self._raft_id else member.octets()

    def rewrite_snapshot(self, path: Path) -> None:
        with wal.locate_errors(path, what="the store in it"):
            reseal(checked_snapshot(path), self._keys, self._store)

    def _store(self, plain: Region) -> t.Iterator[Region]:
        """Put the new address into an api.Snapshot{membership=2{members=1}, store=3}. The store passes through unparsed."""
        if 2 not in plain.last:
            raise ProtobufError("it lists no managers")
        for number, value in plain.fields():
            if isinstance(value, int):
                yield Region.of(message((number, value)))
            elif number == 2:
                members = [self._member(member) for member in value.parts(1)]
                yield Region.of(message((number, value.replaced({1: members}))))
            else:
                yield Region.of(head(number, len(value)))
                yield value
