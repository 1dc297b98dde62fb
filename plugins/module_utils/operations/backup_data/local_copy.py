# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy that is made on the node during a pause, and what it would cost."""

from __future__ import annotations

import contextlib
import heapq
import itertools
import os
import stat
import time
import typing as t
from pathlib import Path

from ...data.files.trees import DISK_REMEDY
from ...data.staged import partial_trees
from ...data.store.entries import Entry, Row, Spool, stamp, walk
from ...data.volumes.locations import Location
from ...errors import CopyFailed
from ...parsing.excludes import Excludes

#: Seconds that a fast disk takes to create a file.
_PER_ENTRY = 0.00003
#: Bytes per second that a fast disk takes. A sample from the page cache would promise more.
_FASTEST = 2e9
#: Limits of a sample of the speed. The bytes are per file.
_SAMPLE_FILES = 8
_SAMPLE_BYTES = 4 << 20
_SAMPLE_SECONDS = 1
#: Bytes that a stand-in takes besides any blocks: its inode on XFS, and its name.
_STAND_IN = 600

_Value = t.TypeVar("_Value")


def copied_bytes(status: os.stat_result) -> int:
    """Return the disk space that a copy of an entry needs, without sparse holes and the space that XFS preallocates."""
    return min(status.st_blocks * 512, status.st_size + 4096)


class Cost:
    """The space and time needed to copy some entries of a tree.

    Attributes:
        allocated: Their bytes on disk.
        file_bytes: The part of these in regular files. A reflink copy shares only that.
        entries: Their number.
        search: The seconds that it takes to find them during a pause.
        stand_ins: The further entries that will be created without content.
        stand_in_bytes: Their bytes on disk.
    """

    def __init__(self, root: Path, entries: t.Iterable[Entry] = ()) -> None:
        self._root = root
        self._largest: list[tuple[int, bytes]] = []
        self._linked: set[int] = set()
        self.allocated = self.file_bytes = self.entries = self.stand_ins = self.stand_in_bytes = 0
        self.search = 0.0
        for path, status in entries:
            self.add(path, status)

    def add(self, path: bytes, status: os.stat_result) -> None:
        self.entries += 1
        is_file = stat.S_ISREG(status.st_mode)
        if is_file and status.st_nlink > 1:
            if status.st_ino in self._linked:
                return
            self._linked.add(status.st_ino)
        self.allocated += copied_bytes(status)
        if is_file:
            self.file_bytes += copied_bytes(status)
            heapq.heappush(self._largest, (status.st_blocks, path))
            if len(self._largest) > _SAMPLE_FILES:
                heapq.heappop(self._largest)

    def add_stand_in(self, status: os.stat_result) -> None:
        """Count an unchanged entry. Directories and long symbolic links take their blocks again."""
        self.stand_ins += 1
        self.stand_in_bytes += _STAND_IN + (0 if stat.S_ISREG(status.st_mode) else copied_bytes(status))

    @property
    def largest(self) -> str:
        """The relative path of the largest file; empty if there is none."""
        return max(self._largest)[1].decode(errors="replace") if self._largest else ""

    def seconds(self, *, is_clone: bool) -> float:
        """Estimate optimistically how many seconds the copy would pause the containers. It reads a sample of the files."""
        content = 0 if is_clone or self.allocated <= _SAMPLE_BYTES else self.allocated / self._reading_speed()
        return self.search + self.entries * _PER_ENTRY + content

    def _reading_speed(self) -> float:
        began = time.monotonic()
        size = 0
        for dummy, path in sorted(self._largest, reverse=True):
            with contextlib.suppress(OSError):  # the application has removed or replaced it
                handle = os.open(self._root / os.fsdecode(path), os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
                try:
                    size += len(os.pread(handle, _SAMPLE_BYTES, max(0, os.fstat(handle).st_size - _SAMPLE_BYTES) // 2))
                finally:
                    os.close(handle)
            if time.monotonic() - began > _SAMPLE_SECONDS:
                break
        return min(_FASTEST, size / (time.monotonic() - began)) if size >= _SAMPLE_BYTES else _FASTEST


class LocalCopy(t.Protocol):
    """Interface of a temporary copy on the node. Its path does not exist before make()."""

    location: Location
    path: Path

    def cost(self) -> Cost:
        """Return the space and time that making this copy would take."""

    def make(self, *, attempted: str, timeout: float) -> None:
        """Create the copy. Raises CopyFailed, with `expired` in its details if the time is up.

        Raises Refused if the free space falls to the reserve.
        """

    def changed_entry(self, since: int, deadline: float) -> bytes | None:
        """Return the relative path of an entry that changed during the pause; None if none is found by the monotonic deadline.

        Call it after make(), and before the pause ends. The pause began at `since`, in nanoseconds since 1970.
        """


class FullCopy:
    """A LocalCopy of the entire tree."""

    def __init__(self, location: Location, path: Path, excludes: Excludes) -> None:
        self.location = location
        self.path = path
        self._excludes = excludes
        self._before = Spool(path.parent)  #: the stamps with which make() began

    def close(self) -> None:
        self._before.close()

    def cost(self) -> Cost:
        return Cost(self.location.path, walk(self.location.path, self._excludes, is_live=True))

    def make(self, *, attempted: str, timeout: float) -> None:
        deadline = time.monotonic() + timeout
        self._before.close()
        self._before = Spool(self.path.parent)
        for row in until(deadline, self._stamps()):
            self._before.append(row)
        seconds = deadline - time.monotonic()
        if seconds <= 0:
            raise CopyFailed(attempted, f"it did not finish within {timeout:.0f} s", DISK_REMEDY, expired=True)
        partial_trees.copy(self.location.path, self.path, self._excludes, attempted=attempted, timeout=seconds)

    def changed_entry(self, since: int, deadline: float) -> bytes | None:
        """Find an entry that changed during the pause. It compares stamps, not times, because network storage has another clock."""
        for before, after in until(deadline, itertools.zip_longest(self._before, self._stamps())):
            if before != after:
                paths: list[bytes] = [row[0] for row in (before, after) if row]
                return min(paths, key=lambda path: path.split(b"/"))
        return None

    def _stamps(self) -> t.Iterator[Row]:
        """Yield each entry with the stamp that reveals changes. Pipes get none, nor directories, which change with excluded entries."""
        for path, status in walk(self.location.path, self._excludes, is_live=True):
            yield path, stamp(status) if stat.S_ISREG(status.st_mode) or stat.S_ISLNK(status.st_mode) else None


def until(deadline: float, values: t.Iterable[_Value]) -> t.Iterator[_Value]:
    """Yield values until the monotonic clock reaches the deadline."""
    return itertools.takewhile(lambda dummy: time.monotonic() < deadline, values)
