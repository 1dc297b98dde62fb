# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the write-ahead log (WAL) of a manager: its segments, their frames and the chain of checksums.

What is encrypted is the content of the entries; the frames around them and the checksums are in clear, so damage is found
without any key. The format is etcd's (etcd server/storage/wal). The log is only read, never repaired as an engine would:
an engine drops everything after a damaged frame and comes up active with what is left. What is missing or damaged raises
BadArchive, with the file and the offset.
"""

from __future__ import annotations

import contextlib
import dataclasses
import os
import re
import typing as t
from pathlib import Path

from .. import say
from ..errors import BadArchive
from ..file_names import NO_WAL, WAL
from ..host.files import is_zeros, sparse_chunks_of
from ..wait import wait_for
from .crc32c import crc32c
from .protobuf import ProtobufError, Region

SEGMENT_SIZE = 64_000_000
#: Ten times what SwarmKit allows a transaction (manager/state/store/memory.go, MaxTransactionBytes).
_LARGEST_RECORD = 16 << 20

METADATA = 1
ENTRY = 2
HARD_STATE = 3
CRC = 4
SNAPSHOT = 5

_NAME = re.compile(r"([0-9a-f]{16})-([0-9a-f]{16})\.wal")


@dataclasses.dataclass(frozen=True)
class Record:
    """One record of the WAL, with a verified checksum: METADATA, ENTRY, HARD_STATE, CRC or SNAPSHOT.

    Its data is a protobuf message, an entry's content still encrypted. `crc` is the CRC-32C of all records up to and
    with this one; its frame is between `offset` and `end` in the file.
    """

    type: int
    data: bytes = dataclasses.field(repr=False)
    crc: int
    segment: Path
    offset: int
    end: int


@dataclasses.dataclass(frozen=True)
class Segment:
    """One file of the WAL: its sequence number and the index of the first entry it was made for."""

    path: Path
    sequence: int
    index: int


def segments_from(state_dir: Path, index: int | None) -> list[Segment]:
    """Return the segments that an engine reads when its snapshot is at `index`, in order and without a gap; all of them for None."""
    found = all_segments(state_dir)
    index = found[0].index if index is None else index
    first = max((place for place, segment in enumerate(found) if segment.index <= index), default=None)
    if first is None:
        raise damage_error(
            found[0].path,
            f"it is the oldest segment and begins at entry {found[0].index}, after the newest snapshot ({index}): "
            "the segments or the snapshot before it are missing",
        )
    for before, after in zip(found[first:], found[first + 1 :]):
        if after.sequence != before.sequence + 1:
            raise damage_error(after.path, f"segment {before.sequence + 1} before it is missing")
    return found[first:]


def newest_entry(state_dir: Path) -> tuple[int, int]:
    """Return the term and index of the newest entry that an engine has written, also while it runs; term 0 in a new segment.

    It verifies no checksums and reads only the frame headers, so it is cheap enough for polling, whatever the size of
    the store. An entry that is only half written yet raises BadArchive.

    An engine writes the commit index to disk with the next entry, when a new term begins, and when it is stopped
    (etcd server/storage/wal/wal.go, Save(), and raft/node.go, MustSync()).
    """
    segment = all_segments(state_dir)[-1]
    offset = 0
    newest = None
    with locate_errors(segment.path, what="its last entry cannot be parsed"), open(segment.path, "rb") as file:
        size = segment.path.stat().st_size
        while True:
            length, padding = frame_at(file, offset, size)
            begin = offset + 8
            offset = offset + 8 + length + padding
            if not length or offset > size:
                break
            record = Region.in_file(file, begin, begin + length)
            if next(record.fields()) == (1, ENTRY):
                newest = record
        if newest is None:
            return 0, segment.index - 1
        entry = newest.part(3)
        return entry.integer(2), entry.integer(3)


def wait_for_entry(state_dir: Path, index: int, *, attempted: str, timeout: float, remedy: str = "") -> None:
    """Wait until a running engine has written the log entry with this index, or a later entry. Raises TimedOut."""
    wait_for(
        lambda: newest_entry(state_dir)[1],
        lambda newest: newest >= index,
        attempted=attempted,
        timeout=timeout,
        tolerate=(BadArchive,),  # it is half written
        remedy=remedy,
    )


def all_segments(state_dir: Path) -> list[Segment]:
    """Return all segments of the WAL in order, at least one."""
    matches = [match for match in map(_NAME.fullmatch, names(state_dir / WAL)) if match]
    if not matches:
        raise damage_error(state_dir / WAL, f"there is no .wal file: {NO_WAL}")
    return [Segment(state_dir / WAL / match[0], int(match[1], 16), int(match[2], 16)) for match in matches]


def records(segment: Segment, *, crc: int, is_last: bool, checksums: bool = True) -> t.Iterator[Record]:
    """Yield the records of one segment, verifying each checksum and the unused space at the end.

    Args:
        segment: The file.
        crc: CRC-32C of the records so far; 0 for the first segment.
        is_last: Whether no segment follows. Only the last one is preallocated; the others end with their last frame.
        checksums: False trusts the checksum that each record claims.
    """
    size = segment.path.stat().st_size
    offset = 0
    with open(segment.path, "rb") as file:
        while True:
            length, padding = frame_at(file, offset, size)
            if not length:
                stray = first_data(file, offset)
                length, padding = frame_at(file, offset, size)  # a running engine may have appended meanwhile
                if stray is None or not length:
                    break
            if padding != -length % 8:
                raise damage_error(segment.path, f"the frame of {length} bytes is padded with {padding}", offset)
            end = offset + 8 + length + padding
            if end > size:
                raise damage_error(
                    segment.path, f"the frame ends at {end}, beyond the end of the file ({size})", offset
                )
            with locate_errors(segment.path, offset, "the frame holds no record"):
                kind, expected, data = parse_record(Region.in_file(file, offset + 8, offset + 8 + length))
            if kind != CRC:
                crc = crc32c(data, crc) if checksums else expected
            elif crc == 0:
                crc = expected
            if crc != expected:
                raise damage_error(
                    segment.path, f"the checksum is {crc:08x}, but the record specifies {expected:08x}", offset
                )
            yield Record(type=kind, data=data, crc=crc, segment=segment.path, offset=offset, end=end)
            offset = end
    if stray is not None:
        raise damage_error(
            segment.path, f"the log ends at {offset}, but more data follows: a part was overwritten", stray
        )
    if is_last and offset >= SEGMENT_SIZE:
        raise damage_error(segment.path, "the segment is full, but the next segment is missing", offset)
    if not is_last and offset != size:
        raise damage_error(segment.path, "the segment has no frame here, though another segment follows it", offset)


def names(directory: Path) -> list[str]:
    """Return the names in a directory in order; none when it does not exist."""
    try:
        return sorted(os.listdir(directory))
    except (FileNotFoundError, NotADirectoryError):
        return []


def damage_error(path: Path, cause: str, offset: int | None = None) -> BadArchive:
    """Build the error that says what is wrong with a file of the raft store, and where."""
    where = "" if offset is None else f" at offset {offset}"
    remedy = "Use another backup; for a copy of a running manager, copy it again"
    return BadArchive(say.text("read {}{}", path, where), cause, remedy, path=str(path), offset=offset)


@contextlib.contextmanager
def locate_errors(path: Path, offset: int | None = None, what: str = "it cannot be parsed") -> t.Iterator[None]:
    """Convert read and parse errors in the block into BadArchive errors that name their location."""
    try:
        yield
    except ProtobufError as error:
        raise damage_error(path, f"{what}: {error}", offset) from None
    except OSError as error:
        raise damage_error(path, say.quoted(error), offset) from error


def frame_at(file: t.BinaryIO, offset: int, size: int) -> tuple[int, int]:
    """Return the lengths of the record and of its padding in the frame at this offset; 0 if no frame begins there."""
    file.seek(offset)
    head = int.from_bytes(file.read(8), "little") if offset + 8 <= size else 0
    return head & ((1 << 56) - 1), (head >> 56) & 7 if head >> 63 else 0


def parse_record(record: Region) -> tuple[int, int, bytes]:
    """Return the type, checksum and data of walpb.Record{type=1, crc=2, data=3}."""
    if len(record) > _LARGEST_RECORD:
        raise ProtobufError(f"it is larger than {_LARGEST_RECORD >> 20} MiB")
    if list(record.last) not in ([1, 2], [1, 2, 3]):
        raise ProtobufError("it does not consist of a type, a checksum and data")
    kind = record.integer(1)
    if not METADATA <= kind <= SNAPSHOT:
        raise ProtobufError(f"unknown type {kind}")
    return kind, record.integer(2), record.part(3).octets()


def first_data(file: t.BinaryIO, offset: int) -> int | None:
    """Return the offset of the first non-zero byte at or after `offset`; None if only preallocated zeros follow."""
    file.seek(offset)
    for chunk in sparse_chunks_of(file):
        if not is_zeros(chunk):
            return offset + len(chunk) - len(chunk.lstrip(b"\0"))
        offset += len(chunk)
    return None
