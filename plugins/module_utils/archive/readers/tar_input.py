# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stream that Python's tarfile reads from: forward only, with limits on the headers that it keeps in memory."""

from __future__ import annotations

import contextlib
import re
import tarfile
import typing as t

from ...host.files import CHUNK
from . import limits

_PAX_TYPES = (b"x", b"g", b"X")
_PAX_RECORD = re.compile(rb"(\d{1,6}) [^=]+=")
_ALL_DIGITS_TO_ZERO = bytes.maketrans(b"123456789", b"0" * 9)
_TOO_MANY_DIGITS = b"0" * 100


class TarInput:
    """A forward-only file object for tarfile.

    Raises ValueError for headers that are too long or malformed.

    Attributes:
        last: What was read last.
    """

    def __init__(self, stream: t.IO[bytes]) -> None:
        self._stream = stream
        self._place = 0
        self._headers_left = limits.HEADERS_SIZE
        self._headers_end: int | None = None
        self.last = b""

    @contextlib.contextmanager
    def headers(self) -> t.Iterator[None]:
        """Treat what is read within the block as the headers of one member."""
        start = self._place
        self.last = b""
        self._headers_end = start + min(limits.MEMBER_HEADERS_SIZE, self._headers_left)
        yield
        self._headers_end = None
        self._headers_left -= self._place - start

    def tell(self) -> int:
        return self._place

    def seek(self, place: int) -> None:
        if place < self._place:
            raise ValueError("members overlap")
        while self._place < place:
            if not self.read(min(place - self._place, CHUNK)):
                raise EOFError("unexpected end of data")

    def read(self, size: int) -> bytes:
        if size < 0:
            raise ValueError("a header has a negative size")
        if self._headers_end is not None and self._place + size > self._headers_end:
            raise ValueError("its headers are too long")
        previous = self.last
        self.last = self._stream.read(size)
        self._place += len(self.last)
        if self._headers_end is not None and _is_pax_header(previous) and not _are_pax_records(self.last):
            raise ValueError("an extended header is malformed")
        return self.last


def _is_pax_header(block: bytes) -> bool:
    if block[156:157] not in _PAX_TYPES:
        return False
    try:
        tarfile.TarInfo.frombuf(block, "utf-8", "surrogateescape")
    except tarfile.HeaderError:
        return False
    return True


def _are_pax_records(data: bytes) -> bool:
    """Whether a pax header has well-formed records.

    Older versions of tarfile take quadratic time for overlapping records and for long runs of digits.
    """
    place = 0
    end = len(data.rstrip(b"\0"))
    while place < end:
        record = _PAX_RECORD.match(data, place)
        if record is None:
            return False
        place += int(record[1])
        if not record.end() < place <= end:
            return False
    return _TOO_MANY_DIGITS not in data.translate(_ALL_DIGITS_TO_ZERO)
