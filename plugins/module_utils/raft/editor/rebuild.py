# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a new raft store from what was salvaged of a damaged one.

Every entry in it counts as committed, so it must never meet another manager's log: force a new cluster first.
"""

from __future__ import annotations

import shutil
import typing as t
from pathlib import Path

from ...file_names import RAFT, SNAPSHOTS, WAL
from .. import wal
from ..protobuf import message
from ..salvage import LocatedEntry, Salvage, entry_records
from ..store import RaftMember
from .segments import Content, segment_name, write_segment

#: The maximum overhead of an entry in bytes: frame, type and checksum.
_OVERHEAD = 32


def rebuild(saved: Salvage, owner: RaftMember, target: Path) -> None:
    """Write the salvaged snapshot and log into the state directory `target`, which has no raft store yet."""
    for name in (RAFT, WAL, SNAPSHOTS):
        (target / name).mkdir(mode=0o700)
    snapshot = saved.snapshot
    if snapshot.index:
        shutil.copy(snapshot.path, target / SNAPSHOTS)
    metadata = message((1, owner.raft_id), (2, owner.node_id.encode()), (3, owner.address.encode()))

    def content(entries: t.Sequence[LocatedEntry], is_first: bool) -> t.Iterator[Content]:
        yield wal.METADATA, metadata
        if is_first:
            yield wal.SNAPSHOT, message((1, snapshot.index), (2, snapshot.term))
        for dummy, data in entry_records(entries):
            yield wal.ENTRY, data
        yield wal.HARD_STATE, message((1, saved.term), (2, 0), (3, entries[-1].index if entries else snapshot.index))

    batches = _batches(saved.entries)
    crc = 0
    for sequence, entries in enumerate(batches):
        path = target / WAL / segment_name(sequence, entries[0].index if sequence else snapshot.index)
        path.touch(mode=0o600)
        crc = write_segment(path, content(entries, sequence == 0), crc, is_last=entries is batches[-1])


def _batches(entries: t.Iterable[LocatedEntry]) -> list[list[LocatedEntry]]:
    """Split entries into WAL segments, at least one. The last segment must not be full, or the next counts as missing."""
    batches: list[list[LocatedEntry]] = [[]]
    size = 0
    for entry in entries:
        size += entry.size + _OVERHEAD
        if batches[-1] and size > wal.SEGMENT_SIZE * 3 // 4:
            batches.append([])
            size = entry.size + _OVERHEAD
        batches[-1].append(entry)
    return batches
