# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the content of a location with a snapshot, without writing to any disk."""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import os
import stat
import tarfile
import threading
import typing as t
from pathlib import Path

from ... import say
from ...data.staged.staging import Staging
from ...data.store.entries import StoredEntry, read_snapshot, walk
from ...data.store.repository import DataRepository
from ...data.store.restore_steps import SnapshotStep
from ...errors import CopyFailed
from ...moment import moment_text
from ...parsing.excludes import NOTHING
from ...results.data_restore import ContentSummary

#: The kinds of entries that are compared. Sockets and pipes hold no data.
_KINDS = {"file": stat.S_IFREG, "dir": stat.S_IFDIR, "symlink": stat.S_IFLNK}
_CHUNK = 1 << 20
#: How many paths of each difference are remembered.
_MOST_PATHS = 1000


@dataclasses.dataclass
class _Tally:
    files: int = 0
    size: int = 0
    newest: int = 0  #: in nanoseconds since 1970

    def add(self, size: int, mtime: int) -> None:
        self.files += 1
        self.size += size
        self.newest = max(self.newest, mtime)

    def summary(self) -> ContentSummary:
        return ContentSummary(self.files, self.size, moment_text(self.newest // 10**9) if self.files else "")


def summarize(path: Path) -> ContentSummary:
    """Return the number, size and newest modification time of the regular files at or below a path, which need not exist."""
    tally = _Tally()
    with contextlib.suppress(FileNotFoundError):
        for dummy, status in walk(path, NOTHING, is_live=True):
            if stat.S_ISREG(status.st_mode):
                tally.add(status.st_size, status.st_mtime_ns)
    return tally.summary()


class SnapshotComparison:
    """Finds the files of a snapshot that a location lacks or has changed. Further files, owners and modes do not matter. Raises CopyFailed.

    Attributes:
        missing: The paths of the snapshot that could be added to the location.
        is_behind: Whether any entry was last modified before its version in the snapshot.
    """

    def __init__(
        self, repository: DataRepository, snapshot: SnapshotStep, staging: Staging, mounts: t.Iterable[Staging] = ()
    ) -> None:
        self._repository = repository
        self._snapshot = snapshot
        self._root = staging.location.path
        self._parts = [staging, *mounts]
        self._tally = _Tally()
        self.missing: list[Path] = []
        self.is_behind = False
        self._different: list[Path] = []
        #: The entries that have the right kind and size, but another time.
        self._unsure: set[str] = set()
        read_snapshot(repository, snapshot.snapshot, self._compare_metadata)

    @property
    def stored(self) -> ContentSummary:
        return self._tally.summary()

    def has_everything(self) -> bool:
        return not (self.missing or self._different or self.find_different())

    def find_different(self) -> list[Path]:
        """Return the paths whose content on this host differs from the snapshot. This may read the whole snapshot."""
        if self._unsure:
            self._compare_contents()
            self._different += map(Path, self._unsure)
            self._unsure.clear()
        return sorted(self._different)

    def _compare_metadata(self, entry: StoredEntry) -> None:
        path = self._root / os.fsdecode(entry.path)
        if entry.kind == "file":
            self._tally.add(entry.size, entry.mtime)
        if entry.kind not in _KINDS or path.name == "lost+found" or not any(part.covers(path) for part in self._parts):
            return
        try:
            status = path.lstat()
        except OSError:
            if len(self.missing) < _MOST_PATHS and not (self._different and self._different[-1] in path.parents):
                self.missing.append(path)
            return
        self.is_behind |= entry.kind != "symlink" and status.st_mtime_ns < entry.mtime
        if stat.S_IFMT(status.st_mode) != _KINDS[entry.kind] or (entry.kind == "file" and status.st_size != entry.size):
            self._different[_MOST_PATHS:] = [path]
        elif entry.kind != "dir" and status.st_size and status.st_mtime_ns != entry.mtime:
            self._unsure.add(str(path))

    def _compare_contents(self) -> None:
        """Compare the content of the entries whose time differs, and forget the equal ones. restic delivers a directory as a tar archive."""
        try:
            with self._open_content() as content:
                if self._root.is_dir():
                    self._compare_archive(content)
                elif _has_bytes(self._root, content):
                    self._unsure.clear()
        except (OSError, tarfile.TarError) as error:
            raise CopyFailed(f"compare {self._root} with its copy", say.quoted(error), "Run again") from error

    def _compare_archive(self, content: t.IO[bytes]) -> None:
        with tarfile.open(fileobj=content, mode="r|", bufsize=_CHUNK) as archive:
            for member in archive:
                path = self._root / member.name.lstrip("/").partition("/")[2]
                if str(path) not in self._unsure:
                    continue
                if member.issym():
                    is_equal = os.readlink(path) == member.linkname
                else:
                    is_equal = _has_bytes(path, t.cast("t.IO[bytes]", archive.extractfile(member)))
                if is_equal:
                    self._unsure.remove(str(path))

    @contextlib.contextmanager
    def _open_content(self) -> t.Iterator[t.IO[bytes]]:
        reading, writing = os.pipe()
        ended: concurrent.futures.Future[None] = concurrent.futures.Future()

        def download() -> None:
            try:
                with open(writing, "wb") as pipe:
                    self._repository.read_all(self._snapshot.snapshot, self._snapshot.entry, pipe)
                ended.set_result(None)
            except Exception as error:  # raised again in the caller's thread
                ended.set_exception(error)

        threading.Thread(target=download, daemon=True).start()
        with open(reading, "rb") as content:
            with contextlib.suppress(tarfile.ReadError):  # restic says why its output has ended early
                yield content
            while content.read(_CHUNK):
                pass
        ended.result()


def _has_bytes(path: Path, expected: t.IO[bytes]) -> bool:
    with path.open("rb") as file:
        while chunk := expected.read(_CHUNK):
            if file.read(len(chunk)) != chunk:
                return False
        return not file.read(1)
