# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read every record that is still readable in a damaged WAL, and locate the damage.

raft/wal.py stops at the first damage. This reader goes on after it: frames begin at multiples of 8 bytes, and each record
carries the running checksum, so the chain can be picked up again one record later.
"""

from __future__ import annotations

import dataclasses
import errno
import io
import os
import re
import typing as t
from pathlib import Path

from ..host.files import CHUNK
from . import wal
from .crc32c import crc32c
from .protobuf import ProtobufError, Region

#: How every record begins: its type, and the key of its checksum.
_RECORD_START = re.compile(rb"\x08[\x01-\x05]\x10")
_ALIGNMENT = 8
_BLOCK = 4096
#: The fields of each type of record that are numbers, and those that are bytes. The checksum does not cover the type.
_SHAPES: dict[int, tuple[set[int], set[int]]] = {
    wal.METADATA: ({1}, {2, 3, 4}),
    wal.ENTRY: ({1, 2, 3}, {4}),
    wal.HARD_STATE: ({1, 2, 3}, set()),
    wal.CRC: (set(), set()),
    wal.SNAPSHOT: ({1, 2}, {3}),
}


@dataclasses.dataclass(frozen=True)
class LogGap:
    """A place where records are damaged or missing."""

    path: Path
    offset: int | None
    cause: str

    def __str__(self) -> str:
        return f"{self.path}{'' if self.offset is None else f' at offset {self.offset}'}: " + self.cause


@dataclasses.dataclass(frozen=True)
class ScannedRecord:
    """A record that parses. Unless it `is_verified` by its checksum, any of its bytes may be wrong."""

    record: wal.Record
    is_verified: bool


def scan(segments: t.Sequence[wal.Segment]) -> t.Iterator[ScannedRecord | LogGap]:
    """Yield the readable records of these WAL segments and the gaps between them, in order."""
    chain = _Chain()
    for before, segment in zip([None, *segments], segments):
        if before is not None and segment.sequence != before.sequence + 1:
            yield LogGap(segment.path, None, f"segment {before.sequence + 1} before it is missing")
            chain.forget()
        with open_damaged(segment.path) as file:
            yield from _scan_segment(file, segment.path, chain, is_last=segment is segments[-1])


def open_damaged(path: Path) -> t.BinaryIO:
    """Open a file that may have bad blocks. A block that the disk cannot read comes as bytes of 0xFF, which no record accepts."""
    return t.cast(t.BinaryIO, io.BufferedReader(_DamagedFile(path)))


def record_at(file: t.BinaryIO, path: Path, offset: int, size: int) -> wal.Record | None:
    """Return the record in the frame at this offset, with the checksum that it claims; None if there is no such frame."""
    length, padding = wal.frame_at(file, offset, size)
    end = offset + 8 + length + padding
    if not length or padding != -length % _ALIGNMENT or end > size:
        return None
    try:
        kind, crc, data = wal.parse_record(Region.in_file(file, offset + 8, offset + 8 + length))
        fields = Region.of(data).last
    except ProtobufError:
        return None
    numbers, others = _SHAPES[kind]
    fits = all(number in (numbers if isinstance(value, int) else others) for number, value in fields.items())
    is_complete = bool(fields) == (kind != wal.CRC) and (kind != wal.ENTRY or 4 in fields)
    return wal.Record(kind, data, crc, path, offset, end) if fits and is_complete else None


class _Chain:
    """The running checksum. After a mismatch it has two possible values, because data or checksum may be damaged."""

    def __init__(self) -> None:
        self._values: set[int] = set()

    @property
    def is_known(self) -> bool:
        return bool(self._values)

    def forget(self) -> None:
        self._values = set()

    def verify(self, record: wal.Record) -> bool:
        computed = {crc32c(record.data, value) for value in self._values}
        self._values = {record.crc} if record.crc in computed else {record.crc, *sorted(computed)[:2]}
        return record.crc in computed


def _scan_segment(file: t.BinaryIO, path: Path, chain: _Chain, *, is_last: bool) -> t.Iterator[ScannedRecord | LogGap]:
    size = path.stat().st_size
    offset = 0
    while True:
        record = record_at(file, path, offset, size)
        if record is not None:
            was_known = chain.is_known
            is_verified = chain.verify(record)
            if was_known and not is_verified:
                is_border = record.type == wal.CRC
                yield LogGap(
                    path, offset, "records before it are missing" if is_border else "the checksum does not match"
                )
            yield ScannedRecord(record, is_verified)
            offset = record.end
            continue
        if wal.first_data(file, offset) is None:
            break
        yield LogGap(path, offset, "the record is torn or overwritten")
        chain.forget()
        following = _next_frame(file, path, offset + _ALIGNMENT, size)
        if following is None:
            return
        offset = following
    cause = _wrong_end(offset, size, is_last=is_last)
    if cause:
        yield LogGap(path, offset, cause)


def _wrong_end(used: int, size: int, *, is_last: bool) -> str:
    """Say what is wrong with a segment whose records end after `used` bytes. An engine preallocates the last one, and trims the others."""
    if not used:
        return "the file has no records"
    if not is_last:
        return "the end of the segment is zeroed" if used != size else ""
    if used >= wal.SEGMENT_SIZE:
        return "the segment is full, but the next segment is missing"
    return "the file is truncated" if size < wal.SEGMENT_SIZE else ""


def _next_frame(file: t.BinaryIO, path: Path, offset: int, size: int) -> int | None:
    for begin in range(offset + 8, size, CHUNK):
        file.seek(begin)
        for match in _RECORD_START.finditer(file.read(CHUNK)):
            frame = begin + match.start() - 8
            if frame % _ALIGNMENT == 0 and record_at(file, path, frame, size):
                return frame
    return None


class _DamagedFile(io.FileIO):
    def readinto(self, buffer: t.Any) -> int | None:
        try:
            return super().readinto(buffer)
        except OSError as error:
            if error.errno != errno.EIO:
                raise
        place = self.tell()
        length = min(len(buffer), _BLOCK - place % _BLOCK, os.fstat(self.fileno()).st_size - place)
        try:
            data = os.pread(self.fileno(), length, place)
        except OSError:
            data = b"\xff" * length
        buffer[: len(data)] = data
        self.seek(place + len(data))
        return len(data)
