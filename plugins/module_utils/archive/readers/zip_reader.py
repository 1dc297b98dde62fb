# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read an untrusted zip file in constant memory."""

from __future__ import annotations

import stat
import struct
import typing as t
import zipfile
import zlib

from ...host.files import chunks_of
from . import limits
from .reader import DIRECTORY, FILE, ArchiveMember, FileReader, kind_of

_ENCRYPTED_FLAG = 1
_UNPACK = "Unpack it with unzip, and give the directory instead"


class ZipReader(FileReader):
    """Reads a zip file whose members are stored or deflated. Python decompresses other methods without a limit on memory."""

    _damage = (
        zipfile.BadZipFile,
        EOFError,
        OSError,
        ValueError,
        OverflowError,
        NotImplementedError,
        struct.error,
        zlib.error,
    )
    _current: zipfile.ZipInfo

    def chunks(self) -> t.Iterator[bytes]:
        info = self._current
        size = 0
        if info.flag_bits & _ENCRYPTED_FLAG:
            raise self.bad("it is protected with a password", _UNPACK)
        if info.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
            raise self.bad_member(info.filename, "is compressed with a method other than deflate", _UNPACK)
        with self._reporting_damage(), self._zip.open(info) as content:
            for chunk in chunks_of(content):
                size += len(chunk)
                yield chunk
        if size != info.file_size:
            raise self.bad_member(info.filename, "is truncated")

    def _stored_members(self) -> t.Iterator[ArchiveMember]:
        with self._reporting_damage():
            self._zip: zipfile.ZipFile = zipfile.ZipFile(t.cast("t.IO[bytes]", _LimitedReads(self._file)))
        self._check_count(len(self._zip.infolist()))
        for info in self._zip.infolist():
            self._current = info
            name = info.filename.replace("\\", "/")  # as some Windows tools write it
            mode = info.external_attr >> 16
            kind = kind_of(mode) if stat.S_IFMT(mode) else FILE
            yield ArchiveMember(name, DIRECTORY if name.endswith("/") else kind, info.file_size, stat.S_IMODE(mode))


class _LimitedReads:
    """A file that refuses large reads: zipfile loads the whole index with one."""

    def __init__(self, file: t.BinaryIO) -> None:
        self._file = file
        self.seek = file.seek
        self.tell = file.tell
        self.seekable = file.seekable

    def read(self, size: int = limits.HEADERS_SIZE) -> bytes:
        if size > limits.HEADERS_SIZE:
            raise ValueError("its headers are too long")
        return self._file.read(size)
