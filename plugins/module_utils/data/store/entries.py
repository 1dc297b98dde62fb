# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List a tree on disk or in a snapshot, both in restic's order, so that lists of any length are compared as streams."""

from __future__ import annotations

import contextlib
import itertools
import marshal
import os
import stat
import tempfile
import typing as t
import zlib
from pathlib import Path

from ...host.disk import require_reserve
from ...moment import nanoseconds_of
from ...parsing.excludes import NOTHING, Excludes
from ..files.trees import OWN_PREFIX
from ..volumes.progress import line_by_line
from .repository import DataRepository, parse_listed_node

_OWN = OWN_PREFIX.encode()
#: Rows that a spool keeps in memory.
_BATCH = 4096
#: Bytes of compressed rows that it keeps in memory too.
_IN_MEMORY = 16 << 20
#: Entries of a tree that a backup reads for the time of its last change.
_SAMPLE = 1000

#: A path from the root of a tree, which has the empty one, and its status.
Entry = tuple[bytes, os.stat_result]
#: Plain values, of which the first is such a path.
Row = tuple[t.Any, ...]


def walk(root: Path, excludes: Excludes, *, is_live: bool = False) -> t.Iterator[Entry]:
    """Yield the entries of a tree that restic would store. Entries of a live tree may vanish. Raises OSError."""
    top = os.fsencode(root) + b"/"
    has_excludes = bool(excludes)
    vanished = (FileNotFoundError, NotADirectoryError) if is_live else ()

    def paths_in(prefix: bytes) -> t.Iterator[bytes]:
        with contextlib.suppress(*vanished):
            return (prefix + name for name in sorted(os.listdir(top + prefix)) if not name.startswith(_OWN))
        return iter(())

    status = os.lstat(root)
    yield b"", status
    pending = [paths_in(b"")] if stat.S_ISDIR(status.st_mode) else []
    while pending:
        for path in pending[-1]:
            if has_excludes and os.fsdecode(path) in excludes:
                continue
            try:
                status = os.lstat(top + path)
            except vanished:
                continue
            yield path, status
            if stat.S_ISDIR(status.st_mode):
                pending.append(paths_in(path + b"/"))
                break
        else:
            pending.pop()


def sample_last_change(root: Path, excludes: Excludes) -> int:
    """Return the newest ctime among the first entries of a live tree, in seconds since 1970. Raises OSError."""
    sample = itertools.islice(walk(root, excludes, is_live=True), _SAMPLE)
    return int(max(status.st_ctime for dummy, status in sample))


def has_changed_since(root: Path, seconds: int) -> bool:
    """Whether any entry of a live tree has at least this ctime. Raises OSError."""
    return any(status.st_ctime >= seconds for dummy, status in walk(root, NOTHING, is_live=True))


def stamp(status: os.stat_result) -> tuple[int, int, int, int]:
    """Return the metadata that changes when an entry is modified or replaced. No program can set the ctime back."""
    return status.st_dev, status.st_ino, status.st_ctime_ns, status.st_size


def is_utf8(path: bytes) -> bool:
    """Whether restic prints a path unambiguously. It replaces other bytes by U+FFFD."""
    return "\ufffd" not in path.decode(errors="replace")


class Spool:
    """A list of rows in an anonymous temporary file. It can be read any number of times."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._file = tempfile.SpooledTemporaryFile(_IN_MEMORY, dir=str(directory))  # noqa: SIM115 -- see close()
        self._rows: list[Row] = []
        self._batches: list[tuple[int, int]] = []

    def append(self, row: Row) -> None:
        self._rows.append(row)
        if len(self._rows) == _BATCH:
            self._file.seek(0, os.SEEK_END)
            if self._file.tell() > _IN_MEMORY:
                require_reserve(self._directory, attempted="write a list of files")
            self._batches.append((self._file.tell(), self._file.write(zlib.compress(marshal.dumps(self._rows), 1))))
            self._rows = []

    def __iter__(self) -> t.Iterator[Row]:
        for start, size in self._batches:
            self._file.seek(start)
            yield from marshal.loads(zlib.decompress(self._file.read(size)))
        yield from self._rows

    def close(self) -> None:
        self._file.close()


class Cursor:
    """Looks up paths in a list that has the order of walk(). They must be asked for in that order too."""

    def __init__(self, rows: t.Iterable[Row]) -> None:
        self._rows = iter(rows)
        self._next = next(self._rows, None)
        #: The position in the list of the row that was found last.
        self.position = -1

    def find(self, path: bytes) -> Row | None:
        while (row := self._next) is not None:
            if row[0] != path and row[0].split(b"/") > path.split(b"/"):
                break
            self._next = next(self._rows, None)
            self.position += 1
            if row[0] == path:
                return row
        return None


class StoredEntry(t.NamedTuple):
    """An entry of a snapshot. Times are in nanoseconds."""

    path: bytes
    kind: str  #: as restic names it: file, dir, symlink and so on
    size: int
    mtime: int
    ctime: int
    inode: int  #: 0 before restic 0.16


def read_snapshot(repository: DataRepository, snapshot: str, take: t.Callable[[StoredEntry], None]) -> None:
    """Pass each entry of a snapshot with one tree to `take`. Only the paths that pass is_utf8() are in order."""

    def parse(line: bytes) -> None:
        node = parse_listed_node(line)
        if node:
            path = node["path"][1:].partition("/")[2].encode()
            mtime = nanoseconds_of(node["mtime"])
            ctime = nanoseconds_of(node["ctime"])
            take(StoredEntry(path, node["type"], node.get("size", 0), mtime, ctime, node.get("inode", 0)))

    repository.list_tree(snapshot, (), line_by_line(parse))
