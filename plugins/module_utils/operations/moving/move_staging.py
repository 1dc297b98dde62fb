# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stage one volume or bind mount on the source and the target of a move. Both use the records of a restore, and so resume and revert alike."""

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from ...data.files import trees
from ...data.staged.leftover import Leftover
from ...data.staged.staging import ASIDE, EMPTIED, READY, copy_attributes
from ...data.volumes.locations import Location, Volumes
from ...data.volumes.parent_directories import count_missing_parents, restore_parents
from ...errors import EngineError, Refused
from ...host.disk import replace_file, sync_directory

#: Written before a copy that is taken back is set aside. It has the name of that volume or path.
_KEPT = "kept"
#: Exists while the source is set aside as a whole. Whatever is at its location then is not its data.
_RENAMED = "renamed"
#: Written if the location did not exist before the move.
_NEW = "new"
#: How many directories above the location were created for the move, until they have their owners.
_NEW_PARENTS = "new-parents"


class MoveStaging(Leftover):
    """The workspace of a location for the move with this ID."""

    REASON = "before-move"

    def __init__(self, volumes: Volumes, location: Location, move_id: str) -> None:
        super().__init__(volumes, location)
        self._snapshot = move_id

    def require_mount(self, expected: str) -> None:
        """Verify that the location's file system is mounted.

        After a reboot, an empty mount point could be mistaken for the data.
        """
        if trees.mount_point_of(self.location.path) != expected:
            cause = f"it is no longer on the file system at {expected}"
            raise Refused(f"move {self.location}", cause, "Mount that disk as before, and run again")

    def discard(self) -> None:
        if self._has(_KEPT):  # an interrupted return may not have set it aside yet
            self._keep_content()
        super().discard()

    def remove_if_empty(self) -> None:
        """Remove the location, so that it cannot be taken for a copy of the data."""
        location = self.location
        if self.has_content or self._is_mount_point:
            return
        with contextlib.suppress(OSError):
            location.path.rmdir()
        if location.data.kind != "volume" or os.path.lexists(location.path):
            return
        if location.is_in_data_root and self._volumes.exists(location.data.source):
            location.path.mkdir()
        with contextlib.suppress(EngineError):  # a stopped container refers to it
            self._volumes.remove(location.data.source)

    def _decide_to_keep(self) -> None:
        if not self._has(_KEPT):
            replace_file(self.workspace.path / _KEPT, os.fsencode(self._aside_name("failed-move")))

    def _keep_content(self) -> str:
        """Set aside the content that revert() has taken out of the location. Returns its volume or path."""
        self._decide_to_keep()
        if os.path.lexists(self.content):
            self._rename_aside(self.content, self._read(_KEPT))
        return self._read(_KEPT)


class SourceStaging(MoveStaging):
    """The staging on the source node.

    Its data is set aside, and nothing takes its place: the engine starts no container on a missing path.
    """

    PURPOSE = "departure"

    @property
    def current(self) -> Path:
        """Where the data is now."""
        return self._previous if self.is_vacated else self.location.path

    @property
    def is_vacated(self) -> bool:
        if not self.is_ready or not self.set_aside or not os.path.lexists(self._previous):
            return False
        if self._is_mount_point:
            return self._has(EMPTIED)
        return not (self._is_empty_aside_volume and os.path.lexists(self.location.path))

    @property
    def is_lost(self) -> bool:
        """Whether the data is neither in place nor where it was set aside."""
        is_removed = self.progress == "moving" and self._has(_RENAMED) and not os.path.lexists(self._previous)
        is_pruned = not self.is_ready and self._mark.exists() and self._mark.read_bytes() == self._snapshot.encode()
        return is_removed or is_pruned or self.lacks_previous_data or not self.current.exists()

    @property
    def _mark(self) -> Path:
        """The marker of vacated data, like _RENAMED but outside the volumes: a pruned volume may be created again under its name."""
        return self._volumes.root / f"{self.workspace.volume or self.workspace.path.name}.mark"

    def discard(self) -> None:
        self._mark.unlink(missing_ok=True)
        super().discard()

    def require_data(self) -> None:
        if self.is_lost:
            cause = f"its data is not in {self.set_aside or self.location.path}"
            raise Refused(f"move {self.location}", cause, "Put it there. If it is lost, cancel the move")

    def vacate(self) -> None:
        """Set the data aside, so that no container can start on it on the source. No container may use the location. Idempotent."""
        if self.is_vacated:
            return
        path = self.location.path
        if self.progress != "moving":  # not earlier: in a mount point, the application would see the workspace
            self.begin()
            self.content.mkdir()
            if path.is_dir():
                copy_attributes(path, self.content)
            self.mark_ready()
        aside = self._reserve_aside_name()
        if self._is_mount_point:
            Path(aside).mkdir(mode=0o700, exist_ok=True)
            copy_attributes(self.content, Path(aside))
            self._empty_once()
        else:
            self._rename_aside(path, aside)
            sync_directory(path.parent)
            replace_file(self.workspace.path / _RENAMED, b"")
            replace_file(self._mark, self._snapshot.encode())

    def reinstate(self) -> str:
        """Put the data back in place on the source. Returns where any files are kept that were written to the emptied location."""
        self.require_data()
        if self.location.data.kind == "volume":  # docker volume prune removes it while no container exists
            self._volumes.create(self.location.data.source, labels=self.location.labels, options=self.location.options)
        self._mark.unlink(missing_ok=True)
        if self._has(_RENAMED):
            (self.workspace.path / _RENAMED).unlink()
            sync_directory(self.workspace.path)
        self.revert()
        return self._keep_content() if self._has(_KEPT) or trees.has_content(self.content) else ""


class TargetStaging(MoveStaging):
    """The staging on the target node. A partial copy is kept for the next run."""

    PURPOSE = "arrival"

    def prepare(self) -> None:
        if self._has(ASIDE) or self._has(_KEPT) or not self.workspace.path.exists():
            missing = count_missing_parents(self.location)
            self.begin()
            if missing:
                replace_file(self.workspace.path / _NEW_PARENTS, str(missing).encode())
        (self.workspace.path / READY).unlink(missing_ok=True)
        if not os.path.lexists(self.location.path):
            replace_file(self.workspace.path / _NEW, b"")
        sync_directory(self.workspace.path)

    def finish_parents(self, of_source: t.Sequence[str]) -> None:
        """Give the directories that prepare() has created the owners and modes of the source's."""
        if self._has(_NEW_PARENTS):
            restore_parents(self.location, of_source[: int(self._read(_NEW_PARENTS))])
            (self.workspace.path / _NEW_PARENTS).unlink()

    def require_ready(self) -> None:
        if not self.is_ready:
            cause = f"its records are missing in {self.workspace.path}"
            raise Refused(f"move {self.location}", cause, "Mount that disk if it is missing, or cancel the move")

    def keep_partial_copy(self) -> str:
        """Set aside a copy that is not in place. Returns its volume or path; empty if there is none."""
        return self._keep_content() if trees.has_content(self.content) else ""

    def withdraw(self) -> str:
        """Take the copy out of its place on the target. A copy that was in place is kept, and its volume or path is returned."""
        if not self.is_ready and self.has_content:
            cause = f"its records are missing in {self.workspace.path}, and it may have the newest data"
            raise Refused(f"take {self.location} back", cause, "Move its content elsewhere, and run again")
        if self.progress in ("moving", "moved"):
            self._decide_to_keep()
        self.revert()
        kept = self._keep_content() if self._has(_KEPT) else ""
        if self._has(_NEW):
            self.remove_if_empty()
        return kept


def discard_all(volumes: Volumes, stagings: t.Collection[MoveStaging]) -> None:
    """Remove the workspaces and sync the removal.

    The move's record is deleted next, so no run would clean up a workspace that reappeared after a power cut.
    """
    for staging in stagings:
        staging.discard()
    for disk in {volumes.root / "volumes", *(staging.workspace.disk for staging in stagings)}:
        trees.flush(disk)
