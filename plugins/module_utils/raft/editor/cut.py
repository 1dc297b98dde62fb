# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Edit the raft log in a copy of a state directory: truncate it, or append entries.

An engine loads its newest snapshot, and replays the committed log entries after it (docs/development/raft_store.md, Log and
snapshots). So it can go back to the oldest snapshot that is kept, or to the beginning where the log still has that.
"""

from __future__ import annotations

import itertools
import os
import typing as t
from pathlib import Path

from ...errors import Refused
from ...host.disk import sync_directory, sync_tree
from ..protobuf import message
from ..snapshot import snapshots
from ..store import CHANGES, Log, RaftPosition, position
from ..wal import ENTRY, HARD_STATE, METADATA, SNAPSHOT, records, segments_from
from .segments import metadata_of, segment_name, write_segment


def reach(state_dir: Path) -> tuple[int, int]:
    """Return the range of indexes at which the log can be truncated: from the oldest usable start to the commit index."""
    last = position(state_dir).commit_index
    is_whole = segments_from(state_dir, None)[0].index == 0
    if is_whole:  # a manager that has joined from a snapshot gives its first segment the same name
        is_whole = any(entry.index == 1 for entry in itertools.islice(Log(state_dir, whole=True).entries(), 1))
    return 0 if is_whole else min(snapshots(state_dir)), last


def cut(state_dir: Path, index: int | None, *, added: t.Sequence[bytes] = ()) -> None:
    """Truncate the log after an entry, and make that entry the last committed one.

    Args:
        state_dir: The copy. No engine runs on it.
        index: Index of the entry; None for the last one that is committed.
        added: The sealed content of entries that are appended as committed.

    Raises:
        BadArchive: The log is damaged.
        Refused: It does not reach back that far, or the entry is not committed.
    """
    first, last = reach(state_dir)
    index = last if index is None else index
    if not first <= index <= last:
        remedy = "Use an older archive" if index < first else ""
        cause = f"the log of this manager can be cut after the entries {first} to {last}"
        raise Refused(f"go back to entry {index} of the raft log", cause, remedy, first=first, last=last)
    for snapshot_index, path in snapshots(state_dir).items():
        if snapshot_index > index:
            path.unlink()
    log = Log(state_dir, whole=True)
    term = 0
    knows_snapshot = False
    place = None
    for entry in log.entries():
        if entry.index == index:  # the last one counts: a new leader may have written it again
            term = max(log.term, entry.term)
            knows_snapshot = log.knows_snapshot
            place = entry.record
    if place is None:
        raise Refused(f"go back to entry {index} of the raft log", "it is not in the log", "Use another entry")
    segments = segments_from(state_dir, None)
    (segment,) = (segment for segment in segments if segment.path == place.segment)
    content = [(METADATA, metadata_of(segment))]
    for later in segments[segments.index(segment) + 1 :]:
        later.path.unlink()
    os.truncate(segment.path, place.end)
    if not knows_snapshot:
        content.append((SNAPSHOT, message((1, log.snapshot.index), (2, log.snapshot.term))))
    for number, data in enumerate(added, index + 1):
        content.append((ENTRY, message((1, CHANGES), (2, term), (3, number), (4, data))))
    content.append((HARD_STATE, message((1, term), (2, 0), (3, index + len(added)))))
    # Each file but the last one ends with its last record, so what is new begins another one, whatever room there is.
    write_segment(segment.path.with_name(segment_name(segment.sequence + 1, index + 1)), content, place.crc)


def append(state_dir: Path, added: t.Sequence[bytes]) -> None:
    """Append encrypted entries after the last committed entry, and mark them as committed.

    They replace any uncommitted entries. After a power cut the log has all of them or none. No other manager has these
    entries, so a new cluster must be forced before this log meets one.
    """
    found = position(state_dir)
    _append_after(state_dir, found, found.commit_index, added)


def commit_all(state_dir: Path) -> None:
    """Mark every entry as committed, as the only manager of a swarm does when it starts."""
    found = position(state_dir)
    _append_after(state_dir, found, found.last_index, [])


def _append_after(state_dir: Path, found: RaftPosition, kept: int, added: t.Sequence[bytes]) -> None:
    """Add a WAL segment with the entries `added` after the index `kept`, and mark every entry as committed."""
    last = segments_from(state_dir, None)[-1]
    end = crc = 0
    for record in records(last, crc=0, is_last=True):
        end = record.end
        crc = record.crc
    content = [(METADATA, metadata_of(last))]
    for index, data in enumerate(added, kept + 1):
        content.append((ENTRY, message((1, CHANGES), (2, found.term), (3, index), (4, data))))
    content.append((HARD_STATE, message((1, found.term), (2, 0), (3, kept + len(added)))))
    written = last.path.with_name("appended.tmp")
    written.touch(mode=0o600)
    write_segment(written, content, crc)
    os.truncate(last.path, end)
    sync_tree(last.path.parent)
    written.rename(last.path.with_name(segment_name(last.sequence + 1, found.last_index + 1)))
    sync_directory(last.path.parent)
