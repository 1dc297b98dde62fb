# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the raft stores of two state directories by their content.

Indexes and terms prove nothing here: two swarms that began with the same log write different entries under the same numbers.
The manager's own address is left out, because a restore rewrites it.
"""

from __future__ import annotations

import dataclasses
import enum
import hashlib
from pathlib import Path

from ..errors import BadArchive
from .edits import is_offline_edit
from .protobuf import Region
from .seal import RaftKeys
from .snapshot import RaftSnapshot
from .store import MEMBERS, Log, RaftMember
from .wal import locate_errors


class StoreRelation(enum.Enum):
    """How a raft store relates to an original store."""

    SAME = enum.auto()
    EDITED = enum.auto()  #: the original's committed entries, followed only by those that this collection has added
    DIFFERENT = enum.auto()  #: or it cannot be read


@dataclasses.dataclass(frozen=True)
class _Content:
    snapshot: tuple[int, bytes]  #: its index, and a digest of its objects
    entries: list[bytes]  #: a digest of each entry after the snapshot
    offline: list[bool]  #: whether each is an offline edit
    committed: int  #: the number of committed entries


def compare_stores(state_dir: Path, original: Path, keys: RaftKeys) -> StoreRelation:
    """Tell whether a raft store equals an original, is an offline edit of it, or differs. An engine may run on `state_dir`."""
    try:
        if Log(state_dir).snapshot.index != Log(original).snapshot.index:
            return StoreRelation.DIFFERENT
        found = _read(state_dir, keys)
        expected = _read(original, keys)
    except BadArchive:
        return StoreRelation.DIFFERENT
    if found == expected:
        return StoreRelation.SAME
    common = expected.committed
    has_same_past = (found.snapshot, found.entries[:common]) == (expected.snapshot, expected.entries[:common])
    return StoreRelation.EDITED if has_same_past and all(found.offline[common:]) else StoreRelation.DIFFERENT


def _read(state_dir: Path, keys: RaftKeys) -> _Content:
    log = Log(state_dir)
    entries: list[bytes] = []
    offline: list[bool] = []
    for entry in log.entries():
        place = entry.index - log.snapshot.index - 1  # it replaces the entries from there on
        with locate_errors(entry.record.segment, entry.record.offset, f"entry {entry.index}"):
            plain = keys.open(entry.sealed)
            entries[place:] = [_member_change(plain) if entry.type == MEMBERS else _digest(plain)]
            offline[place:] = [entry.type != MEMBERS and is_offline_edit(plain)]
    committed = log.position().commit_index - log.snapshot.index
    return _Content((log.snapshot.index, _objects_in(log.snapshot, keys)), entries, offline, committed)


def _member_change(change: Region) -> bytes:
    """Summarize a raftpb.ConfChange{type=2, node_id=3, context=4} for comparison, without the address in its context."""
    return f"{change.integer(2)} {change.integer(3)} {RaftMember.of(change.part(4)).node_id}".encode()


def _objects_in(snapshot: RaftSnapshot, keys: RaftKeys) -> bytes:
    """Return a digest of the objects in a snapshot: api.Snapshot{store=3}."""
    if not snapshot.index:
        return b""
    with locate_errors(snapshot.path, what="the store in it"), open(snapshot.path, "rb") as file:
        return _digest(keys.open(Region.in_file(file, *snapshot.sealed)).part(3))


def _digest(region: Region) -> bytes:
    digest = hashlib.sha256()
    for piece in region.pieces():
        digest.update(piece)
    return digest.digest()
