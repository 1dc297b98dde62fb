# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write WAL segments in etcd's format. Every offline change of a raft store goes through this file."""

from __future__ import annotations

import os
import typing as t
from pathlib import Path

from .. import wal
from ..crc32c import crc32c
from ..protobuf import Region, message

#: The type and the data of a record. Its checksum is computed when it is written.
Content = tuple[int, bytes]


def metadata_of(segment: wal.Segment) -> bytes:
    """Return a WAL segment's metadata record, which names the raft member that owns the log."""
    return next(record.data for record in wal.records(segment, crc=0, is_last=False) if record.type == wal.METADATA)


def segment_name(sequence: int, index: int) -> str:
    return f"{sequence:016x}-{index:016x}.wal"


def write_segment(path: Path, content: t.Iterable[Content], crc: int = 0, *, is_last: bool = True) -> int:
    """Write a segment that follows records with the checksum `crc`, and return the checksum at its end.

    Only the last segment of a log is preallocated; the others end with their last record.
    """
    with open(path, "wb") as file:
        file.write(_frame(message((1, wal.CRC), (2, crc))))
        for kind, data in content:
            crc = crc32c(data, crc)
            file.write(_frame(message((1, kind), (2, crc), (3, data))))
        if is_last:
            file.truncate(max(wal.SEGMENT_SIZE, file.tell()))
    return crc


class LogRewrite:
    """Replaces WAL segments by what `change` makes of each record. They must come in order: their checksums form a chain."""

    def __init__(self, change: t.Callable[[wal.Record], t.Iterable[Content]]) -> None:
        self._change = change
        self._read_crc = 0
        self._written_crc: int | None = None
        self._hard_state = b""
        self._last_index = 0

    def rewrite(self, segments: t.Sequence[wal.Segment], *, ends_log: bool) -> None:
        """Rewrite segments one at a time, so that the disk needs room for only one more."""
        for segment in segments:
            is_last = ends_log and segment is segments[-1]
            written = segment.path.with_name("rewritten.tmp")
            written.unlink(missing_ok=True)
            written.touch(mode=0o600)
            self._last_index = segment.index - 1
            with wal.locate_errors(segment.path):
                crc = _first_crc(segment) if self._written_crc is None else self._written_crc
                self._written_crc = write_segment(written, self._content(segment, is_last=is_last), crc, is_last=False)
            written.replace(segment.path)
            if is_last:
                self._end_log(segment, self._written_crc)

    def _end_log(self, last: wal.Segment, crc: int) -> None:
        """Preallocate the last segment, or begin another one if the changes have filled it."""
        if last.path.stat().st_size < wal.SEGMENT_SIZE:
            os.truncate(last.path, wal.SEGMENT_SIZE)
            return
        path = last.path.with_name(segment_name(last.sequence + 1, self._last_index + 1))
        path.touch(mode=0o600)
        write_segment(path, [(wal.METADATA, metadata_of(last)), (wal.HARD_STATE, self._hard_state)], crc)

    def _content(self, segment: wal.Segment, *, is_last: bool) -> t.Iterator[Content]:
        for record in wal.records(segment, crc=self._read_crc, is_last=is_last):
            self._read_crc = record.crc
            if record.type == wal.ENTRY:
                self._last_index = Region.of(record.data).integer(3)
            elif record.type == wal.SNAPSHOT:
                self._last_index = max(self._last_index, Region.of(record.data).integer(1))
            elif record.type == wal.HARD_STATE:
                self._hard_state = record.data
            if record.type != wal.CRC:
                yield from self._change(record)


def _first_crc(segment: wal.Segment) -> int:
    """Return the checksum with which a segment continues the one before it."""
    first = next(wal.records(segment, crc=0, is_last=False), None)
    return first.crc if first and first.type == wal.CRC else 0


def _frame(record: bytes) -> bytes:
    """Frame a record: a length field that also encodes the padding, the record, and zeros up to a multiple of 8 bytes."""
    padding = -len(record) % 8
    return (len(record) | (0x80 | padding if padding else 0) << 56).to_bytes(8, "little") + record + bytes(padding)
