# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read an untrusted tar file, forward only and in constant memory.

Python's tarfile takes a damaged header in the middle for the end of the archive, and trusts sparse maps. Both are checked here.
"""

from __future__ import annotations

import bz2
import gzip
import lzma
import shutil
import subprocess
import tarfile
import typing as t
import zlib
from pathlib import Path

from ... import say
from ...errors import MissingLibrary
from ...host.files import CHUNK, chunks_of, is_zeros
from ...listing import mebibytes_text
from . import limits
from .reader import DIRECTORY, FILE, ArchiveMember, FileReader
from .signatures import Format
from .tar_input import TarInput

_KINDS = {
    tarfile.REGTYPE: FILE,
    tarfile.AREGTYPE: FILE,
    tarfile.GNUTYPE_SPARSE: FILE,
    tarfile.DIRTYPE: DIRECTORY,
    tarfile.LNKTYPE: "a hard link",
    tarfile.SYMTYPE: "a symbolic link",
    tarfile.CHRTYPE: "a character device",
    tarfile.BLKTYPE: "a block device",
    tarfile.FIFOTYPE: "a FIFO",
}
#: tarfile copies the records of global headers into every member.
_MOST_GLOBAL_RECORDS = 100


class TarStream(FileReader):
    """Reads a plain or compressed tar file. Raises MissingLibrary when it cannot be decompressed on this host."""

    # IndexError: a sparse header is cut short.
    _damage = (tarfile.TarError, EOFError, OSError, ValueError, IndexError, zlib.error, lzma.LZMAError)

    def __init__(self, path: Path, compression: Format) -> None:
        super().__init__(path)
        self._program: subprocess.Popen[bytes] | None = None
        try:
            self._input = TarInput(self._decompressed(compression))
        except BaseException:
            self._resources.close()
            raise

    def chunks(self) -> t.Iterator[bytes]:
        with self._reporting_damage():
            content = self._tar.extractfile(t.cast(tarfile.TarInfo, self._current))
            yield from chunks_of(content) if content else ()

    def _stored_members(self) -> t.Iterator[ArchiveMember]:
        with self._reporting_damage():
            with self._input.headers():
                self._tar = tarfile.TarFile(fileobj=t.cast("t.IO[bytes]", self._input), encoding="utf-8")
            if not self._tar.offset:
                raise self.bad("it is empty")
            # Newer Pythons drop a first member whose extended header has a negative size, and would read on after it.
            if vars(self._tar)["firstmember"] is None:
                raise self.bad("a member's header is damaged or truncated")
            self._current: tarfile.TarInfo | None = self._tar.next()
            while self._current is not None:
                yield self._member_of(self._current)
                self._input.seek(self._tar.offset)
                with self._input.headers():
                    self._current = self._tar.next()
            self._check_end()

    def _check_end(self) -> None:
        if self._input.last.count(0) != tarfile.BLOCKSIZE:
            raise self.bad("a member's header is damaged or truncated")
        end = self._input.tell()
        while rest := self._input.read(CHUNK):
            if not is_zeros(rest):
                raise self.bad("data follows the end of the archive")
            if self._input.tell() - end > limits.PADDING_SIZE:
                raise self.bad(
                    f"more than {mebibytes_text(limits.PADDING_SIZE)} of padding follow the end of the archive"
                )
        if self._program is not None and self._program.wait() != 0:
            raise self.bad("its data is damaged or truncated (zstd does not decompress it)")

    def _decompressed(self, compression: Format) -> t.IO[bytes]:
        if compression is Format.TAR:
            return self._file
        if compression is Format.ZSTD:
            return self._through_zstd()
        library: t.Any = {Format.GZIP: gzip, Format.BZIP2: bz2, Format.XZ: lzma}[compression]
        return t.cast("t.IO[bytes]", library.open(self._file))

    def _through_zstd(self) -> t.IO[bytes]:
        program = shutil.which("zstd")
        if program is None:
            raise MissingLibrary(
                f"read the archive {self.path}",
                "it is compressed with zstd, which is not installed",
                say.text("Install zstd: {}", say.playbook("prepare", {"prepare_programs": "zstd"})),
            )
        # run_command() waits for the end.
        self._program = subprocess.Popen(  # pylint: disable=ansible-bad-function
            [program, "-dcq"], stdin=self._file, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
        )
        self._resources.callback(self._program.communicate)
        self._resources.callback(self._program.kill)
        return t.cast("t.IO[bytes]", self._program.stdout)

    def _member_of(self, info: tarfile.TarInfo) -> ArchiveMember:
        shared = self._tar.pax_headers
        if {"path", "size"}.intersection(shared) or len(shared) > _MOST_GLOBAL_RECORDS:
            raise self.bad("a global header names a path or a size, or has too many records")
        if info.size < 0:
            raise self.bad_member(info.name, "has a negative size")
        if info.isdir() and info.size:
            raise self.bad_member(info.name, "is a directory with content")
        if not _matches_stored_size(info, self._tar.offset - info.offset_data):
            raise self.bad_member(info.name, "has a size or a sparse map that does not match its data")
        return ArchiveMember(
            info.name, _KINDS.get(info.type, f"of the unknown type {info.type!r}"), info.size, info.mode
        )


def _matches_stored_size(info: tarfile.TarInfo, stored: int) -> bool:
    """Whether the extents of a member are in order, lie within it, and fill the blocks that the archive has for it."""
    extents: t.Any = info.sparse if info.issparse() else [(0, info.size)]
    end = total = 0
    for offset, length in extents:
        if (offset, length) == (0, 0):  # an unused slot of a GNU header
            continue
        if offset < end or length < 0:
            return False
        end = offset + length
        total = total + length
    return end <= info.size and 0 <= stored - total < tarfile.BLOCKSIZE
