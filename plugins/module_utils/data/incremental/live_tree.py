# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Back up a tree while it is in use, and track which files of the snapshot may be stale (docs/development/mechanisms.md)."""

from __future__ import annotations

import dataclasses
import os
import stat
import time
import typing as t
from pathlib import Path

from ...parsing.excludes import Excludes
from ...restic.restic_program import FilesVanished, ResticFailed
from ..store.entries import StoredEntry, read_snapshot, stamp, walk
from ..store.repository import DataRepository, DataSnapshot
from . import timestamps
from .parents import Parent, Parents

#: restic compares each path with each pattern. With more of them, it is quicker to read everything.
_MOST_LEFT_OUT = 20_000
#: Nanoseconds that restic roughly takes for one such comparison, to open a file, and to read a byte.
_COMPARISON_TIME = 40
_FILE_TIME = 100_000
_BYTE_TIME = 10
#: Each pass adds a range of doubt, and only a look at the snapshot shows which are no longer needed.
_MOST_DOUBTS = 30


@dataclasses.dataclass
class _TreeSurvey:
    """The state of a tree before a backup pass."""

    digest: int = 0
    entries: int = 0
    size: int = 0
    new_size: int = 0  #: of the files that have changed since the parent
    last_change: int = 0  #: the newest ctime after the barrier; 0 if there is none
    doubtful: list[bytes] = dataclasses.field(default_factory=list)  #: files that the parent may have wrongly
    recent: list[bytes] = dataclasses.field(default_factory=list)  #: other files with a ctime after the barrier

    def is_worth_leaving_out(self, files: int) -> bool:
        """Whether excluding so many files by pattern is cheaper than the alternative, which at worst reads the whole tree."""
        reading = self.entries * _FILE_TIME + self.size * _BYTE_TIME
        return files <= _MOST_LEFT_OUT and files * self.entries * _COMPARISON_TIME <= reading


class LiveTree:
    """Backs up a tree that is in use, in several passes. Each continues from the snapshot of the one before.

    Args:
        connect: Returns the repository for a pass, given the bytes of the tree and those that are new.

    Attributes:
        snapshot: The snapshot of the last pass.
        added: Bytes that all passes have added to the repository.
    """

    snapshot: DataSnapshot

    def __init__(
        self,
        root: Path,
        excludes: Excludes,
        parents: Parents,
        parent: Parent | None,
        connect: t.Callable[[int, int], DataRepository],
    ) -> None:
        self.root = root
        self.excludes = excludes
        self._parents = parents
        self._parent = parent
        self._connect = connect
        self._before = _TreeSurvey()
        self._barrier = 0
        self._is_partial = False
        self._clock = timestamps.ClockIdentity.now()
        self.added = 0

    def repository(self, new_size: int = 0) -> DataRepository:
        return self._connect(self._before.size, new_size)

    @property
    def has_same_clock(self) -> bool:
        """Whether the clock has not been set since the last pass began."""
        return self._clock.is_current

    @property
    def is_whole(self) -> bool:
        """Whether the last snapshot equals the tree, provided that the tree has not changed since that pass began."""
        return not (self._is_partial or self._before.last_change or self.snapshot.gap)

    def store_settled(self) -> None:
        """Run a backup pass that excludes the files whose stored content may be stale.

        restic reads them in the next pass, because its parent lacks them.
        """
        self._begin()
        self._store([*self._before.doubtful, *self._before.recent])

    def store_everything(self, *tags: str) -> DataSnapshot:
        """Take a complete snapshot, with each file as it is at some time during this call. Only it gets the tags. Raises CopyFailed."""
        self._begin()
        if self._before.doubtful or len(self._doubts) > _MOST_DOUBTS:
            self._store(self._before.doubtful)
            self.read_stored(lambda entry: None)
        self._store([], tags)
        if self.snapshot.gap and not isinstance(self.snapshot.gap, FilesVanished):  # the parent may be damaged
            self.start_afresh()
            self._store([], tags)
        return self.snapshot.require_whole(is_live=True)

    def check_unchanged(self) -> bool:
        """Whether no entry has changed since the last pass began.

        If so, the parent snapshot is recorded as fully reliable.
        """
        digest = 0
        for path, status in walk(self.root, self.excludes, is_live=True):
            if status.st_ctime_ns > self._before.last_change and self._is_recent(status):
                return False
            digest = hash((digest, path, stamp(status)))
        if digest != self._before.digest or not self.has_same_clock:
            return False
        if self._is_partial or not self._before.recent:
            self._keep_doubts([])
        return True

    def await_rest(self) -> None:
        """Wait until the changes from before the last pass are older than a new timestamp barrier (see set_barrier())."""
        time.sleep(max(0.0, min(0.0, self._before.last_change / 1e9 - time.time()) + timestamps.WRITE_TIME))

    def read_stored(self, take: t.Callable[[StoredEntry], None]) -> None:
        """Pass each file of the last snapshot to `take`. Doubts that concern none of them are dropped."""
        needed: set[tuple[int, int]] = set()

        def note(entry: StoredEntry) -> None:
            if entry.kind == "file":
                if self.is_in_doubt(entry.ctime):
                    needed.update((first, last) for first, last in self._doubts if first <= entry.ctime <= last)
                take(entry)

        read_snapshot(self.repository(), self.snapshot.id, note)
        self._keep_doubts(sorted(needed))

    def is_in_doubt(self, ctime: int) -> bool:
        """Whether the last snapshot may have stale content for a file with this ctime."""
        return any(first <= ctime <= last for first, last in self._doubts)

    def is_settled(self, status: os.stat_result) -> bool:
        """Whether any further change to an entry is certain to update its timestamps."""
        return not self._is_recent(status)

    def start_afresh(self) -> None:
        """Forget the parent snapshot, so that the next pass reads every file."""
        self._parents.forget()
        self._parent = None

    @property
    def _doubts(self) -> t.Sequence[tuple[int, int]]:
        return self._parent.doubts if self._parent else ()

    def _keep_doubts(self, doubts: list[tuple[int, int]]) -> None:
        if self._parent:
            self._remember(dataclasses.replace(self._parent, doubts=doubts))

    def _remember(self, parent: Parent) -> None:
        self._parents.replace(self._parent, parent)
        self._parent = parent

    def _is_recent(self, status: os.stat_result) -> bool:
        """Whether an entry has changed since the barrier. A ctime in the future predates a clock change, and any write resets it."""
        return self._barrier <= status.st_ctime_ns <= time.time_ns()

    def _begin(self) -> None:
        if not self.has_same_clock:
            self.start_afresh()
        self._clock = timestamps.ClockIdentity.now()
        self._barrier = timestamps.set_barrier(self.root)
        self._before = survey = _TreeSurvey()
        has_doubts = bool(self._doubts)
        stored_at = self._parent.barrier if self._parent else 0
        for path, status in walk(self.root, self.excludes, is_live=True):
            survey.digest = hash((survey.digest, path, stamp(status)))
            survey.entries += 1
            is_recent = self._is_recent(status)
            if is_recent:
                survey.last_change = max(survey.last_change, status.st_ctime_ns)
            if not stat.S_ISREG(status.st_mode):
                continue
            survey.size += status.st_size
            if status.st_ctime_ns >= stored_at:
                survey.new_size += status.st_size
            if has_doubts and self.is_in_doubt(status.st_ctime_ns):
                survey.doubtful.append(path)
            elif is_recent:
                survey.recent.append(path)

    def _store(self, left_out: t.Sequence[bytes], tags: t.Sequence[str] = ()) -> None:
        if not self._before.is_worth_leaving_out(len(left_out)) or b"" in left_out:
            left_out = []
            if self._before.doubtful:
                self.start_afresh()
        parent = self._parent
        size = self._before.size
        repository = self.repository(self._before.new_size if parent else size).tagged(*tags)
        try:
            self.snapshot = repository.store_changes(
                self.root, parent.snapshot if parent else "", excludes=self.excludes, left_out=left_out
            )
        except ResticFailed as error:
            if not parent or parent.snapshot[:8] not in error.messages:
                raise
            self.start_afresh()  # the parent has just been removed, or cannot be read
            self._store(left_out, tags)
            return
        self.added += self.snapshot.added
        self._is_partial = bool(left_out)
        doubts = [*self._doubts, (self._barrier, time.time_ns())]
        read_at = parent.read_at if parent else int(time.time())
        self._remember(Parent(self.snapshot.id, self._barrier, doubts, read_at, self._clock))
