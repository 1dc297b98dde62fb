# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write WAL segments in etcd's format. Every offline change of a raft store goes through this file."""

from __future__ import annotations

import typing as t
from pathlib import Path

from .. import wal
from ..crc32c import crc32c
from ..protobuf import message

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


def _frame(record: bytes) -> bytes:
    """Frame a record: a length field that also encodes the padding, the record, and zeros up to a multiple of 8 bytes."""
    padding = -len(record) % 8
    return (len(record) | (0x80 | padding if padding else 0) << 56).to_bytes(8, "little") + record + bytes(padding)
