# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy during a pause only what has changed since the live pass, and make one snapshot of both (docs/development/mechanisms.md)."""

from __future__ import annotations

import itertools
import os
import stat
import time
import typing as t
from pathlib import Path

from ... import say
from ...data.files import trees
from ...data.incremental.live_tree import LiveTree
from ...data.staged import partial_trees
from ...data.store.entries import Cursor, Spool, StoredEntry, is_utf8, stamp, walk
from ...data.store.repository import DataSnapshot
from ...data.volumes.locations import Location
from ...errors import CopyFailed
from ...host.disk import require_reserve, require_room
from .local_copy import Cost, copied_bytes, until
from .metadata import Metadata


class Unproven(CopyFailed):
    """A snapshot may differ from the tree, so it must not become part of a recovery point."""


class ChangesCopy:
    """A LocalCopy of a directory. Call prepare() before the pause, make() during it, and store() after it."""

    def __init__(self, location: Location, tree: LiveTree, workspace: Path) -> None:
        self.location = location
        self._tree = tree
        self.path = workspace / "changes" / tree.root.name  # restic finds a file in its parent by the path
        self.path.parent.mkdir(exist_ok=True)
        self._workspace = workspace
        self._source = os.fsencode(tree.root) + b"/"
        self._target = os.fsencode(self.path) + b"/"
        self._is_clone = trees.can_clone(tree.root, workspace)
        self._cost = Cost(tree.root)
        self._stored = Spool(workspace)  #: a StoredEntry for each file of the live snapshot
        self._known = Spool(workspace)  #: the Metadata of each entry that needs no copy while it keeps its stamp
        self._is_kept = bytearray()  #: for each of these, whether it had that stamp during the pause
        self._directories: list[Metadata] = []  #: those that have changed
        self._copies: list[bytes] = []  #: all other changed entries
        self._copied_links: dict[tuple[int, int], bytes] = {}  #: a copied name of each file that has several

    def close(self) -> None:
        self._stored.close()
        self._known.close()

    def cost(self) -> Cost:
        return self._cost

    def prepare(self) -> None:
        """Record the entries that the last live pass has stored correctly, and estimate the cost of copying the others."""
        twins = self._read_stored()
        began = time.monotonic()
        stored = Cursor(self._stored)
        for path, status in walk(self._tree.root, self._tree.excludes, is_live=True):
            if stat.S_ISREG(status.st_mode):
                row = stored.find(path)
                needs_no_copy = row is not None and self._is_proven(StoredEntry(*row), status, twins)
            else:
                needs_no_copy = stat.S_ISDIR(status.st_mode) or stat.S_ISLNK(status.st_mode)
            if needs_no_copy and self._tree.is_settled(status) and self._record(path, status):
                self._cost.add_stand_in(status)
            else:
                self._cost.add(path, status)
        self._cost.search = (
            time.monotonic() - began
        ) / 4  # a pause makes one of these three system calls, and no record

    def _read_stored(self) -> set[int]:
        """Read the entries of the live snapshot. Returns the keys that several files share, if this restic reports no inodes."""
        seen: set[int] = set()
        twins = set()

        def take(entry: StoredEntry) -> None:
            if is_utf8(entry.path):
                self._stored.append(tuple(entry))
            if not entry.inode:
                key = _twin_key(entry)
                if key in seen:
                    twins.add(key)
                seen.add(key)

        self._tree.read_stored(take)
        return twins

    def _is_proven(self, stored: StoredEntry, status: os.stat_result, twins: t.Container[int]) -> bool:
        """Whether the live snapshot is known to hold the current content of an entry.

        While a directory had another name, restic may have read a different file at this path.
        """
        is_same_file = stored.inode == status.st_ino if stored.inode else _twin_key(stored) not in twins
        is_same_version = (stored.size, stored.mtime, stored.ctime) == (
            status.st_size,
            status.st_mtime_ns,
            status.st_ctime_ns,
        )
        return is_same_file and is_same_version and not self._tree.is_in_doubt(stored.ctime)

    def _record(self, path: bytes, status: os.stat_result) -> bool:
        try:
            metadata = Metadata.read(self._source, path, status)
            if stamp(os.lstat(self._source + path)) != metadata.stamp:
                return False
        except OSError:  # it has vanished. Any other error recurs during the pause
            return False
        self._known.append(tuple(metadata))
        return True

    def make(self, *, attempted: str, timeout: float) -> None:
        seconds_left = partial_trees.countdown(timeout, attempted=attempted)
        try:
            further_names, allocated = self._find_changes(seconds_left)
            if not self._is_clone:
                require_room(self.path.parent, allocated, attempted=attempted)
            for directory in sorted({b"", *map(os.path.dirname, self._copies)}):
                self._make_directory(directory)
            for batch in partial_trees.batches(os.fsdecode(path) for path in self._copies if path not in further_names):
                trees.copy_entries(self._tree.root, batch, self.path, attempted=attempted, timeout=seconds_left())
            for path, first in further_names.items():
                os.link(self._target + first, self._target + path, follow_symlinks=False)
        except OSError as error:
            raise CopyFailed(attempted, say.quoted(error), trees.DISK_REMEDY) from error

    def _find_changes(self, require_time: t.Callable[[], object]) -> tuple[dict[bytes, bytes], int]:
        """Find the entries that have changed since the live pass, and so must be copied.

        Returns the first path for each further hard link of a changed file, and the bytes to copy.
        """
        self._is_kept = bytearray(self._cost.stand_ins)
        self._directories = []
        self._copies = []
        self._copied_links = {}
        known = Cursor(self._known)
        further_names = {}
        allocated = 0
        for path, status in walk(self._tree.root, self._tree.excludes):
            require_time()
            row = known.find(path)
            if row and row[1] == stamp(status):
                self._is_kept[known.position] = True
            elif stat.S_ISDIR(status.st_mode):
                self._directories.append(Metadata.read(self._source, path, status))
            elif not stat.S_ISSOCK(status.st_mode):
                self._copies.append(path)
                first = self._copied_links.setdefault(stamp(status)[:2], path) if status.st_nlink > 1 else path
                if first == path:
                    allocated += copied_bytes(status)
                else:
                    further_names[path] = first
        return further_names, allocated

    def changed_entry(self, since: int, deadline: float) -> bytes | None:
        """Find a copied entry that changed during the pause. The others are stored as they were when the pause began."""
        for path in until(deadline, [*self._copies, *(directory.path for directory in self._directories)]):
            try:
                if self._has_changed(path, since):
                    return path
            except (FileNotFoundError, NotADirectoryError):
                return path
        return None

    def _has_changed(self, path: bytes, since: int) -> bool:
        status = os.lstat(self._source + path)
        if not since < status.st_ctime_ns <= time.time_ns():
            return False
        if stat.S_ISDIR(status.st_mode):  # its ctime also changes with its excluded entries
            entries = (os.path.join(path, name) for name in os.listdir(self._source + path))
            return not any(os.fsdecode(entry) in self._tree.excludes for entry in entries)
        return stat.S_ISREG(status.st_mode) or stat.S_ISLNK(status.st_mode)

    def store(self) -> DataSnapshot:
        """Store the tree as it was during the pause, and return the snapshot. Raises Unproven, SwarmError or OSError."""
        live = self._tree.snapshot
        if not self._tree.has_same_clock:
            raise self._unproven("the clock of this host was set")
        if self._tree.is_whole and not self._copies and not self._directories:
            return live
        stand_ins = self._add_stand_ins()
        self._distinguish_copies()
        repository = self._tree.repository(self._cost.allocated).keeping_reserve(self._workspace)
        snapshot = repository.store_stand_ins(self.path, live.id)
        self._tree.added += snapshot.added
        if snapshot.gap:
            raise self._unproven(snapshot.gap.cause)
        self._require_same_content(live, snapshot)
        if snapshot.reused != stand_ins:
            raise self._unproven(f"restic took {snapshot.reused} files for unchanged, instead of {stand_ins}")
        return snapshot

    def _kept(self) -> t.Iterator[Metadata]:
        return map(Metadata._make, itertools.compress(self._known, self._is_kept))

    def _all_directories(self) -> t.Iterator[Metadata]:
        return itertools.chain(self._directories, (entry for entry in self._kept() if stat.S_ISDIR(entry.mode)))

    def _add_stand_ins(self) -> int:
        """Complete the copy with the unchanged entries. Returns the number of its files that have no content."""
        for directory in self._all_directories():
            self._make_directory(directory.path)
            partial_trees.remove_acls(self._target + directory.path)
        count = 0
        first_names = dict(self._copied_links)
        for entry in self._kept():
            if stat.S_ISDIR(entry.mode):
                continue
            self._require_reserve()
            first = first_names.setdefault(entry.inode, entry.path) if entry.links > 1 else entry.path
            if first == entry.path:
                entry.create(self._target)
            else:
                os.link(self._target + first, self._target + entry.path, follow_symlinks=False)
            if entry.inode in self._copied_links:
                self._copies.append(entry.path)
            elif not entry.target:
                count += 1
        for directory in self._all_directories():
            directory.apply(self._target + directory.path)
        return count

    def _make_directory(self, path: bytes) -> None:
        self._require_reserve()
        os.makedirs(self._target + path, exist_ok=True)

    def _require_reserve(self) -> None:
        require_reserve(self._workspace, attempted=f"make a local copy of {self.location}")

    def _distinguish_copies(self) -> None:
        """Make a copied file a nanosecond newer if the live snapshot has its size and mtime. Otherwise restic would skip it."""
        stored = Cursor(self._stored)
        shifted = set()
        for path in sorted(self._copies, key=lambda copied: copied.split(b"/")):
            row = stored.find(path)
            status = os.lstat(self._target + path)
            entry = StoredEntry(*row) if row else None
            looks_stored = (
                (entry.size, entry.mtime) == (status.st_size, status.st_mtime_ns) if entry else not is_utf8(path)
            )
            if looks_stored and stat.S_ISREG(status.st_mode) and status.st_ino not in shifted:
                shifted.add(status.st_ino)
                os.utime(self._target + path, ns=(status.st_atime_ns, status.st_mtime_ns + 1))

    def _require_same_content(self, live: DataSnapshot, snapshot: DataSnapshot) -> None:
        """Verify that restic has reused the content of the sparse placeholder files, which it would otherwise store as zeros."""
        changed = {
            path[1:].partition("/")[2].encode() for path in self._tree.repository().changed_paths(live.id, snapshot.id)
        }
        for entry in self._kept():
            if entry.path in changed and stat.S_ISREG(entry.mode):
                raise self._unproven(f"restic stored other content for the unchanged file {entry.path.decode()}")

    def _unproven(self, cause: str) -> Unproven:
        self._tree.start_afresh()
        return Unproven(f"prove the incremental copy of {self.location}", cause, "The next backup reads all its files")


def _twin_key(entry: StoredEntry) -> int:
    return hash((entry.path.rpartition(b"/")[2], entry.size, entry.mtime, entry.ctime))
