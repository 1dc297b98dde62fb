# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a tar file that nobody vouches for: forward only, constant memory, plain files and directories.

Python's tarfile reads it, and takes a damaged header in the middle for the end of the archive, follows links and sparse maps, and
reads headers of any length into memory. A backup has to be refused for the smallest doubt instead, so all that is checked here.
"""

from __future__ import annotations

import bz2
import contextlib
import gzip
import os
import shutil
import stat
import subprocess
import tarfile
import typing as t
import zlib
from pathlib import Path

from ..errors import BadArchive, MissingLibrary
from ..host.files import CHUNK, chunks_of, is_zeros, sha256_of

try:
    import lzma
except ImportError:  # a Python that was built without it
    lzma = None  # type: ignore[assignment]

_DAMAGED = "The archive is damaged or was cut short; use another one, or copy it again"
_NO_SPECIAL_FILES = "A swarm state directory holds plain files and directories only; do not trust this archive"
_SPECIAL = {
    tarfile.LNKTYPE: "a hard link",
    tarfile.SYMTYPE: "a symbolic link",
    tarfile.CHRTYPE: "a character device",
    tarfile.BLKTYPE: "a block device",
    tarfile.FIFOTYPE: "a FIFO",
}
#: What a damaged archive makes tarfile and the decompressors raise.
_DAMAGE = (tarfile.TarError, EOFError, OSError, ValueError, zlib.error, *([lzma.LZMAError] if lzma else []))


def is_normal(name: str) -> bool:
    """Whether a path stays below the place it is put: relative, no C(..), no empty or C(.) part, nothing unprintable."""
    return name.isprintable() and "\\" not in name and not {"", ".", ".."}.intersection(name.split("/"))


class TarStream:
    """The members of one archive, in order: plain tar, or compressed with gzip, xz, bzip2 or zstd.

    Use it as a context manager, and its members() once.

    Raises:
        BadArchive: It is not a readable file, or compressed with something unknown.
        MissingLibrary: It cannot be decompressed on this host.
    """

    def __init__(self, path: Path) -> None:
        self._attempted = f"read the archive {path}"
        self._path = str(path)
        self._program: subprocess.Popen[bytes] | None = None
        try:  # a FIFO would wait for a writer
            self._file = open(path, "rb", buffering=0, opener=lambda name, how: os.open(name, how | os.O_NONBLOCK))  # noqa: SIM115
        except OSError as error:
            raise self.bad(error.strerror or str(error), "Give a readable archive") from None
        try:
            facts = os.fstat(self._file.fileno())
            if not stat.S_ISREG(facts.st_mode):
                raise self.bad("it is not a regular file", "Give a readable archive")
            self.size = facts.st_size
            self._content = _Forward(self._decompressed())
        except BaseException:
            self._file.close()
            raise

    def __enter__(self) -> TarStream:
        return self

    def __exit__(self, *exception: object) -> None:
        if self._program is not None:
            self._program.kill()
            self._program.communicate()
        self._file.close()

    @property
    def sha256(self) -> str:
        """Hexadecimal SHA-256 of the archive file itself, once members() has come to its end."""
        self._file.seek(0)
        return sha256_of(chunks_of(self._file))

    def bad(self, cause: str, remedy: str = _DAMAGED, **details: t.Any) -> BadArchive:
        """The error that says what is wrong with this archive."""
        return BadArchive(self._attempted, cause, remedy, path=self._path, **details)

    @contextlib.contextmanager
    def _damage_told(self) -> t.Iterator[None]:
        try:
            yield
        except _DAMAGE as error:
            raise self.bad(f"its data is damaged or cut short ({error})") from None

    def members(self) -> t.Iterator[tarfile.TarInfo]:
        """Walk over the archive to its very end. Names have no leading C(./) and no trailing slash; C(./) itself is empty.

        What the caller does not read of a member with chunks() is skipped.

        Raises:
            BadArchive: The archive is damaged, cut short, or has a member that is not a plain file or directory, has
                a path that is not normal, or setuid, setgid or sticky bits.
        """
        with self._damage_told():
            self._tar = tarfile.TarFile(fileobj=t.cast("t.IO[bytes]", self._content), encoding="utf-8")
            self._member = self._tar.next()
            if self._member is None:
                raise self.bad("it is empty")
            while self._member is not None:
                self._check(self._member)
                yield self._member
                self._member = self._tar.next()
            # tarfile takes every header that it cannot read for the end.
            if self._content.last.count(0) != tarfile.BLOCKSIZE:
                raise self.bad("a member's header is damaged or cut short")
            while rest := self._content.read(CHUNK):
                if not is_zeros(rest):
                    raise self.bad("data follows the end of the archive")
            if self._program is not None and self._program.wait() != 0:
                raise self.bad("its data is damaged or cut short (zstd does not decompress it)")

    def chunks(self) -> t.Iterator[bytes]:
        """The content of the current member, in pieces of at most CHUNK bytes. Raises BadArchive as members() does."""
        with self._damage_told():
            content = self._tar.extractfile(t.cast(tarfile.TarInfo, self._member))
            yield from chunks_of(content) if content else ()

    def _decompressed(self) -> t.IO[bytes]:
        head = self._file.read(tarfile.BLOCKSIZE)
        self._file.seek(0)
        if head.startswith(b"\x28\xb5\x2f\xfd"):
            return self._through_zstd()
        for start, library in ((b"\x1f\x8b", gzip), (b"BZh", bz2), (b"\xfd7zXZ\0", lzma)):
            if head.startswith(start):
                if library is None:
                    raise MissingLibrary(self._attempted, "this Python has no lzma module", "Recompress it with gzip")
                return t.cast("t.IO[bytes]", library.open(self._file))
        if head[257:262] != b"ustar":
            cause = "it is not a tar file, plain or compressed with gzip, xz, bzip2 or zstd"
            raise self.bad(cause, "Give a backup archive")
        return t.cast("t.IO[bytes]", self._file)

    def _through_zstd(self) -> t.IO[bytes]:
        program = shutil.which("zstd")
        if program is None:
            raise MissingLibrary(
                self._attempted,
                "it is compressed with zstd, which is not installed",
                "Install zstd, or recompress the archive with gzip",
            )
        # run_command() waits for the end.
        self._program = subprocess.Popen(  # pylint: disable=ansible-bad-function
            [program, "-dcq"], stdin=self._file, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
        )
        return t.cast("t.IO[bytes]", self._program.stdout)

    def _check(self, member: tarfile.TarInfo) -> None:
        """Refuse a member that is not what it has to be, and bring its name into its form."""
        shown = member.name.encode("unicode_escape").decode("ascii")

        def bad(what: str, remedy: str = _NO_SPECIAL_FILES) -> BadArchive:
            return self.bad(f"its member {shown} {what}", remedy, member=shown)

        if member.issparse() or any(key.startswith("GNU.sparse.") for key in member.pax_headers):
            raise bad("is a sparse file", "Make the archive without --sparse: compression takes care of the zeros")
        if member.type not in (tarfile.REGTYPE, tarfile.AREGTYPE, tarfile.DIRTYPE):
            raise bad(f"is {_SPECIAL.get(member.type, f'of the unknown type {member.type!r}')}")
        if {"path", "size"}.intersection(self._tar.pax_headers):
            raise self.bad("a global header names a path or a size", _NO_SPECIAL_FILES)
        if member.size < 0:
            raise bad("has a negative size", _DAMAGED)
        if member.isdir() and member.size:
            raise bad("is a directory with content")
        if member.mode & 0o7000:
            raise bad("carries setuid, setgid or sticky bits")
        name = member.name[2:] if member.name.startswith("./") else member.name
        member.name = "" if member.isdir() and name == "." else name
        if not is_normal(name) and not (member.isdir() and not member.name):
            raise bad("has a path that may lead elsewhere", "Paths are relative, without ..; do not trust this archive")


class _Forward:
    """What tarfile reads: it never goes back, and no header is longer than CHUNK.

    Attributes:
        last: What was read last.
    """

    def __init__(self, stream: t.IO[bytes]) -> None:
        self._stream = stream
        self._place = 0
        self.last = b""

    def tell(self) -> int:
        return self._place

    def seek(self, place: int) -> None:
        while self._place < place and self.read(min(place - self._place, CHUNK)):
            pass

    def read(self, size: int) -> bytes:
        if size > CHUNK:
            raise ValueError("an extended header is too long")
        self.last = self._stream.read(size)
        self._place += len(self.last)
        return self.last
