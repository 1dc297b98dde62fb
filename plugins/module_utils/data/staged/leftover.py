# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspect and revert what an unfinished restore has left for one location.

Every intermediate state of a revert also occurs during a restore, so after a kill the restore can be finished or
cancelled.
"""

from __future__ import annotations

import os
import typing as t
from pathlib import Path

from ...host.disk import sync_directory
from ..files import trees
from ..volumes.lineage import lineage_file, replace_record
from ..volumes.locations import Location, Volumes
from .staging import ASIDE, EMPTIED, HOLES, LINEAGE, READY, REST, TAKEN, Staging, copy_attributes, unused_path

#: What ASIDE is renamed to when the previous data is back.
_REVERTED = "reverted"
#: In READY, instead of the ID of a snapshot: the content is what a restore in place had reached when it was given up.
_GIVEN_UP = "given up"
Progress = t.Literal["unused", "downloaded", "moving", "moved"]


class Leftover(Staging):
    """What an unfinished restore of any snapshot has left in the workspace of a location."""

    def __init__(self, volumes: Volumes, location: Location) -> None:
        super().__init__(volumes, location, "")
        self._snapshot = self._read(READY) or "none"
        self.holes = frozenset(self._recorded_holes())
        self._above_holes = {parent for hole in self.holes for parent in hole.parents}

    @property
    def progress(self) -> Progress:
        """How far the restore has come. `unused` means a partial download, or a mount for which the snapshot has no data."""
        if self.is_taken or self.is_given_up:
            return "moving"
        if self.was_moved:
            return "moved"
        if not self.is_ready or self.is_in_place:
            return "unused"
        return "moving" if self._has(ASIDE) else "downloaded"

    @property
    def is_given_up(self) -> bool:
        """Whether give_up() has put partly overwritten data into the location."""
        return self._snapshot == _GIVEN_UP and not self.is_taken

    @property
    def lacks_previous_data(self) -> bool:
        """Whether somebody has removed the previous data that the restore had set aside."""
        is_replaced = self.was_moved or (self.progress == "moving" and self._has(EMPTIED))
        return is_replaced and bool(self.set_aside) and not os.path.lexists(self._previous)

    @property
    def _previous(self) -> Path:
        return self._volumes.directory(self.set_aside) if self.workspace.volume else Path(self.set_aside)

    def revert(self) -> None:
        """Give the location its previous data back. No container may use it. It is safe to call this again."""
        if self.progress not in ("moving", "moved"):
            return
        if self._is_mount_point or self._has(HOLES):
            self._revert_entries()
        else:
            self._revert_whole()
        self._remove_empty_aside()
        if self._has(LINEAGE):
            record = lineage_file(self._volumes, self.location)
            if record.parent.exists():
                replace_record(record, (self.workspace.path / LINEAGE).read_bytes() or None)
        (self.workspace.path / HOLES).unlink(missing_ok=True)
        (self.workspace.path / ASIDE).rename(self.workspace.path / _REVERTED)
        sync_directory(self.workspace.path)

    def give_up(self) -> None:
        """Abandon a restore in place, and give the location its files as they are now. No container may use it. Idempotent."""
        if not self.is_ready:
            taken = self.taken_data
            if taken is None:
                self.return_gathered()
                (self.workspace.path / TAKEN).unlink(missing_ok=True)
                return
            taken.rename(self.content)
            self._snapshot = _GIVEN_UP
            self.mark_ready()
        self.put_in_place()

    def keep_if_written(self) -> str:
        """Set aside restored data that was changed while it was in place. Returns its volume or path; empty if unchanged."""
        if not (self._has(_REVERTED) and self.progress == "downloaded"):
            return ""
        ready = (self.workspace.path / READY).stat().st_mtime_ns
        files = (path for path in (self.content, *self.content.rglob("*")) if not trees.is_directory(path))
        if all(file.lstat().st_mtime_ns <= ready for file in files):
            return ""
        target = self._unused_target(self._aside_name())
        self.content.rename(target)
        return target.parent.name if self.workspace.volume else str(target)

    def _revert_whole(self) -> None:
        path = self.location.path
        if not os.path.lexists(self.content):
            path.rename(self.content)
        if self.set_aside and os.path.lexists(self._previous) and not self._is_empty_aside_volume:
            self._clear_path()  # what a container has written since the interruption
            self._previous.rename(path)
        elif not os.path.lexists(path) and trees.is_directory(self.content):
            path.mkdir()
            copy_attributes(self.content, path)
        sync_directory(path.parent)

    @property
    def _is_empty_aside_volume(self) -> bool:
        """Whether the volume for the previous data is still empty. It is created before the data is moved."""
        return bool(self.workspace.volume) and not os.listdir(self._previous)

    def _revert_entries(self) -> None:
        path = self.location.path
        if not os.path.lexists(self.content):
            (self.workspace.path / REST).rename(self.content)
        if self._has(EMPTIED):
            self._transfer(path, self.content, path)
            trees.flush(path)
            (self.workspace.path / EMPTIED).unlink()
            sync_directory(self.workspace.path)
        if self.set_aside and trees.is_directory(self._previous):
            path.mkdir(exist_ok=True)
            self._transfer(self._previous, path, path)
            trees.flush(path)

    def _transfer(self, source: Path, target: Path, directory: Path) -> None:
        """Move the entries of `source`, which stands for `directory` of the location, to `target`. Skips the holes (see Staging)."""
        for name in trees.entries_of(source):
            if directory / name in self.holes or trees.is_set_aside(name):
                continue
            if directory / name in self._above_holes and trees.is_directory(source / name):
                (target / name).mkdir(mode=0o700, exist_ok=True)
                copy_attributes(source / name, target / name)
                self._transfer(source / name, target / name, directory / name)
            else:
                (source / name).rename(unused_path(str(target / name)))

    def _remove_empty_aside(self) -> None:
        if not self.set_aside:
            return
        if trees.has_only_directories(self._previous):
            trees.remove_directories(self._previous)
        if self.workspace.volume and not os.path.lexists(self._previous) and self._volumes.exists(self.set_aside):
            self._volumes.remove(self.set_aside)
