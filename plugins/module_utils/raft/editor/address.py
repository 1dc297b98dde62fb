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
from pathlib import Path

from ...errors import BadArchive
from .. import wal
from ..protobuf import Region
from ..seal import DecryptionFailed, RaftKeys
from ..snapshot import checked_snapshot, newest_snapshot_index, reseal, snapshots, with_members
from ..store import MEMBERS, RaftMember
from .segments import Content, LogRewrite, metadata_of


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
    log = LogRewrite(rewrite.record)
    try:
        log.rewrite(wal.segments_from(state_dir, None)[: -len(needed)], ends_log=False)
    except BadArchive:
        _drop_history(state_dir, before=needed[0])
        log = LogRewrite(rewrite.record)
    log.rewrite(needed, ends_log=True)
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
    """Rewrites the manager's address in the records and snapshots of one store."""

    def __init__(self, keys: RaftKeys, raft_id: int, address: str) -> None:
        self._keys = keys
        self._raft_id = raft_id
        self._address = address.encode()

    def record(self, record: wal.Record) -> list[Content]:
        """Return a record of the WAL with the new address."""
        if record.type == wal.METADATA:
            return [(record.type, self._member(Region.of(record.data)))]
        return [(record.type, self._entry(record.data) if record.type == wal.ENTRY else record.data)]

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
            reseal(checked_snapshot(path), self._keys, lambda plain: with_members(plain, self._members))

    def _members(self, membership: Region) -> bytes:
        """Put the new address into an api.ClusterSnapshot{members=1}."""
        return membership.replaced({1: [self._member(member) for member in membership.parts(1)]})
