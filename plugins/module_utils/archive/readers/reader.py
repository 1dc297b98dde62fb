# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base classes of the readers of tar files, zip files and directories, which check member paths and limits."""

from __future__ import annotations

import abc
import contextlib
import dataclasses
import os
import stat
import typing as t
from pathlib import Path

from ... import say
from ...errors import BadArchive
from ...host.files import chunks_of, sha256_of
from . import limits

DAMAGED = "The archive is damaged or truncated; use another one, or copy it again"
ONLY_THE_STATE = "Specify an archive of one swarm state directory (/var/lib/docker/swarm)"

FILE = "a file"
DIRECTORY = "a directory"
_KINDS = {
    stat.S_IFREG: FILE,
    stat.S_IFDIR: DIRECTORY,
    stat.S_IFLNK: "a symbolic link",
    stat.S_IFIFO: "a FIFO",
}


@dataclasses.dataclass(frozen=True)
class ArchiveMember:
    """One entry of an archive. Its kind is FILE, DIRECTORY, or a description such as `a symbolic link`."""

    name: str
    kind: str
    size: int
    mode: int


def is_macos_metadata(name: str) -> bool:
    """Whether a member is one of those that the Finder, tar and zip of macOS add."""
    return any(part in (".DS_Store", "__MACOSX") or part.startswith("._") for part in name.split("/"))


def kind_of(mode: int) -> str:
    """Return the kind of a member, from its `st_mode`."""
    return _KINDS.get(stat.S_IFMT(mode), "a device or socket")


def is_safe_path(name: str) -> bool:
    """Whether a path stays inside the extraction directory: relative, printable, and without `..`, `.` or empty components."""
    return name.isprintable() and "\\" not in name and not {"", ".", ".."}.intersection(name.split("/"))


def escaped(name: str) -> str:
    """Shorten and escape the name of a member, so that it is safe to print."""
    return name[:200].encode("unicode_escape").decode("ascii")


def bad_archive(path: Path, cause: str, remedy: str = DAMAGED, **details: t.Any) -> BadArchive:
    return BadArchive(f"read the archive {path}", cause, remedy, path=str(path), **details)


def open_regular_file(path: Path) -> t.BinaryIO:
    """Open a file without waiting for the writer of a FIFO. Raises BadArchive."""
    try:
        file = open(path, "rb", buffering=0, opener=lambda name, flags: os.open(name, flags | os.O_NONBLOCK))  # noqa: SIM115
    except OSError as error:
        raise bad_archive(path, say.quoted(error.strerror or error), "Specify a readable archive") from None
    if not stat.S_ISREG(os.fstat(file.fileno()).st_mode):
        file.close()
        raise bad_archive(path, "it is not a regular file", "Specify a readable archive")
    return file


class ArchiveReader(abc.ABC):
    """The members of an untrusted archive, in order. Use it as a context manager, and call members() once.

    Attributes:
        size: Bytes of the archive itself.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.size = 0
        self._content_size = 0
        self._resources = contextlib.ExitStack()

    def __enter__(self) -> ArchiveReader:
        return self

    def __exit__(self, *exception: object) -> None:
        self._resources.close()

    @property
    @abc.abstractmethod
    def sha256(self) -> str:
        """Hexadecimal SHA-256 that identifies the archive, once members() has ended."""

    @abc.abstractmethod
    def chunks(self) -> t.Iterator[bytes]:
        """Yield the content of the current member, which must be a file, in pieces. Raises BadArchive."""

    @abc.abstractmethod
    def _stored_members(self) -> t.Iterator[ArchiveMember]:
        """Yield the members, with their names as they are stored."""

    def members(self) -> t.Iterator[ArchiveMember]:
        """Yield every member of the archive. Names are relative, without `.` parts; that of the top directory is empty.

        Raises:
            BadArchive: The archive is damaged, exceeds a limit, or has a path that contains `..`.
        """
        for count, member in enumerate(self._stored_members(), 1):
            self._check_count(count)
            self._add_content(member.size)
            yield dataclasses.replace(member, name=self._relative_name(member))

    def bad(self, cause: str, remedy: str = DAMAGED, **details: t.Any) -> BadArchive:
        """Build the error that says what is wrong with this archive."""
        return bad_archive(self.path, cause, remedy, **details)

    def bad_member(self, name: str, problem: str, remedy: str = DAMAGED) -> BadArchive:
        return self.bad(f"its member {escaped(name)} {problem}", remedy, member=escaped(name))

    def unsafe_path(self, name: str) -> BadArchive:
        remedy = "Paths are relative, without ..; do not trust this archive"
        return self.bad_member(name, "has an unsafe path", remedy)

    def _check_count(self, count: int) -> None:
        if count > limits.MEMBERS:
            raise self.bad(f"it has more than {limits.MEMBERS} members", ONLY_THE_STATE)

    def _add_content(self, size: int) -> None:
        self._content_size += size
        if self._content_size > limits.CONTENT_SIZE:
            raise self.bad(f"it unpacks to more than {limits.CONTENT_SIZE >> 30} GiB", ONLY_THE_STATE)

    def _relative_name(self, member: ArchiveMember) -> str:
        name = member.name
        parts = [part for part in name.split("/") if part not in ("", ".")]
        if len(parts) > limits.PATH_DEPTH:
            raise self.bad_member(name, f"is more than {limits.PATH_DEPTH} levels deep", ONLY_THE_STATE)
        if len(name) > limits.PATH_LENGTH:
            raise self.bad_member(name, f"has a path of more than {limits.PATH_LENGTH} characters", ONLY_THE_STATE)
        if ".." in parts or (not parts and member.kind != DIRECTORY):
            raise self.unsafe_path(name)
        return "/".join(parts)


class FileReader(ArchiveReader):
    """The base class of the readers of archives that are one file. Raises BadArchive when that cannot be opened."""

    #: What the library that parses the format raises for damaged data.
    _damage: tuple[type[Exception], ...] = ()

    def __init__(self, path: Path) -> None:
        super().__init__(path)
        self._file = self._resources.enter_context(open_regular_file(path))
        self.size = os.fstat(self._file.fileno()).st_size

    @property
    def sha256(self) -> str:
        self._file.seek(0)
        return sha256_of(chunks_of(self._file))

    @contextlib.contextmanager
    def _reporting_damage(self) -> t.Iterator[None]:
        try:
            yield
        except self._damage as error:
            raise self.bad(say.text("its data is damaged or truncated ({})", say.quoted(escaped(str(error))))) from None
