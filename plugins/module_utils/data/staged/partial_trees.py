# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure and copy a tree without its excluded paths. An excluded directory is never read.

cp cannot exclude. So the directories that lose an entry are created here, and cp copies everything else in them.
"""

from __future__ import annotations

import contextlib
import dataclasses
import os
import stat
import time
import typing as t
from pathlib import Path

from ... import say
from ...errors import CopyFailed
from ...host.disk import require_reserve
from ...parsing.excludes import Excludes
from ..files import trees
from .staging import copy_attributes

#: Bytes of paths for one start of cp. Linux allows at least 128 KiB of arguments and environment.
_BATCH = 96 << 10
_ACLS = ("system.posix_acl_access", "system.posix_acl_default")


@dataclasses.dataclass(frozen=True)
class TreeSize:
    allocated: int  #: bytes on disk, without the excluded paths
    has_lost_all: bool = False  #: whether paths are excluded, and no regular file is left


def measure(root: Path, excludes: Excludes) -> TreeSize:
    """Measure a tree without its excluded paths.

    Raises CopyFailed or OSError. Entries that vanish or move meanwhile are not an error.
    """
    if not root.is_dir():
        return TreeSize(trees.allocated_bytes(root))
    if not excludes:
        try:
            return TreeSize(trees.allocated_bytes(root))
        except CopyFailed as error:  # du is faster, but can give up or crash when a directory is renamed
            if error.details.get("expired"):
                raise
    blocks = root.stat().st_blocks
    linked = set()
    has_files = False
    has_excluded = False
    for path, status in _walk(root, excludes):
        if status is None:
            has_excluded = has_excluded or trees.OWN_PREFIX not in path
        elif (status.st_dev, status.st_ino) not in linked:
            blocks += status.st_blocks
            has_files = has_files or stat.S_ISREG(status.st_mode)
            if _has_other_names(status):
                linked.add((status.st_dev, status.st_ino))
    return TreeSize(blocks * 512, has_excluded and not has_files)


def copy(source: Path, target: Path, excludes: Excludes, *, attempted: str, timeout: float) -> None:
    """Copy a tree with all metadata, without its excluded paths. Raises CopyFailed or Refused."""
    if not excludes or not source.is_dir():
        trees.copy_tree(source, target, attempted=attempted, timeout=timeout)
        return
    try:
        _PartialCopy(source, target, excludes, attempted, timeout).run()
    except OSError as error:
        raise CopyFailed(attempted, say.quoted(error), trees.DISK_REMEDY) from error


def remove_acls(directory: Path | bytes) -> None:
    """Remove the ACLs of a directory, so that new entries inherit no permissions."""
    for name in _ACLS:
        with contextlib.suppress(OSError):  # the directory has no such ACL
            os.removexattr(directory, name)


def countdown(timeout: float, *, attempted: str) -> t.Callable[[], float]:
    """Start the time limit of a copy. The result returns the seconds that are left, or raises CopyFailed."""
    deadline = time.monotonic() + timeout

    def seconds_left() -> float:
        left = deadline - time.monotonic()
        if left <= 0:
            raise CopyFailed(attempted, f"it did not finish within {timeout:.0f} s", trees.DISK_REMEDY, expired=True)
        return left

    return seconds_left


class _PartialCopy:
    """One copy of a tree with exclusions. All paths are relative, and the empty path is the root."""

    def __init__(self, source: Path, target: Path, excludes: Excludes, attempted: str, timeout: float) -> None:
        self._source = source
        self._target = target
        self._excludes = excludes
        self._attempted = attempted
        self._seconds = countdown(timeout, attempted=attempted)
        #: The directories that cp cannot copy as a whole.
        self._partial = {""}
        #: The first name of each further name of a file. cp keeps hard links only within one start.
        self._links: dict[str, str] = {}

    def run(self) -> None:
        self._survey()
        directories = sorted(self._partial)
        self._target.mkdir(mode=0o700)
        remove_acls(self._target)
        for directory in self._in_time(directories[1:]):
            require_reserve(self._target, attempted=self._attempted)
            (self._target / directory).mkdir(mode=0o700)
        for batch in batches(self._whole_entries(directories)):
            trees.copy_entries(self._source, batch, self._target, attempted=self._attempted, timeout=self._seconds())
        for path in self._in_time(self._links):
            os.link(self._target / self._links[path], self._target / path, follow_symlinks=False)
        for directory in self._in_time(reversed(directories)):
            copy_attributes(self._source / directory, self._target / directory)

    def _survey(self) -> None:
        first_names: dict[tuple[int, int], str] = {}
        for path, status in _walk(self._source, self._excludes):
            self._seconds()
            if status is None:
                self._leave_out(path)
            elif _has_other_names(status):
                first = first_names.setdefault((status.st_dev, status.st_ino), path)
                if first != path:
                    self._links[path] = first
                    self._leave_out(path)

    def _leave_out(self, path: str) -> None:
        while (path := os.path.dirname(path)) not in self._partial:
            self._partial.add(path)

    def _whole_entries(self, directories: t.Iterable[str]) -> t.Iterator[str]:
        for directory in self._in_time(directories):
            for name in os.listdir(self._source / directory):
                path = os.path.join(directory, name)
                if not (path in self._partial or path in self._links or path in self._excludes):
                    yield path

    def _in_time(self, paths: t.Iterable[str]) -> t.Iterator[str]:
        for path in paths:
            self._seconds()
            yield path


def _walk(root: Path, excludes: Excludes) -> t.Iterator[tuple[str, os.stat_result | None]]:
    """Yield each relative path of a tree with its stat result, which is None for an excluded path. Links are not followed."""
    pending = [""]
    while pending:
        prefix = pending.pop()
        with contextlib.suppress(FileNotFoundError, NotADirectoryError), os.scandir(root / prefix) as entries:
            for entry in entries:
                path = prefix + entry.name
                try:
                    status = None if path in excludes else entry.stat(follow_symlinks=False)
                except FileNotFoundError:
                    continue
                yield path, status
                if status and stat.S_ISDIR(status.st_mode):
                    pending.append(f"{path}/")


def _has_other_names(status: os.stat_result) -> bool:
    return status.st_nlink > 1 and not stat.S_ISDIR(status.st_mode)


def batches(paths: t.Iterable[str]) -> t.Iterator[list[str]]:
    """Split paths into as few command lines as possible."""
    batch = []
    size = 0
    for path in paths:
        batch.append(path)
        size += len(os.fsencode(path)) + 9  # with its terminator and its pointer
        if size >= _BATCH:
            yield batch
            batch = []
            size = 0
    if batch:
        yield batch
