# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put downloaded data in the place of a volume or a bind mount, without deleting anything.

A file in the workspace records the progress, so that a later run continues after a kill or a power failure.
"""

from __future__ import annotations

import itertools
import os
import shutil
import time
import typing as t
from pathlib import Path

from ..host.disk import replace_file, sync_directory
from . import trees
from .locations import OWN_VOLUME, Location, Volumes
from .workspace import Workspace

#: The entry of a workspace that has the downloaded data.
CONTENT = "content"
#: Written once the download is on disk. It has the ID of the snapshot.
_READY = "ready"
#: Written before existing data is moved. It has the name of the volume or the path that receives it.
_ASIDE = "aside"
#: In a mount point, written when the old entries have been moved away.
_EMPTIED = "emptied"


class Staging:
    """The way of one snapshot to one location."""

    def __init__(self, volumes: Volumes, location: Location, snapshot: str) -> None:
        self._volumes, self.location, self._snapshot = volumes, location, snapshot
        self.workspace = Workspace.for_restore(volumes, location)
        self._content = self.workspace.path / CONTENT

    @property
    def is_ready(self) -> bool:
        """Whether this snapshot has been downloaded. It may be in place too."""
        return self._read(_READY) == self._snapshot

    @property
    def is_in_place(self) -> bool:
        return self.is_ready and not os.path.lexists(self._content)

    @property
    def is_half_moved(self) -> bool:
        """Whether a run was interrupted while it moved entries, so that a mount point has only a part of the data."""
        return self._is_by_entries and self._content.exists() and (self.workspace.path / _ASIDE).exists()

    @property
    def set_aside(self) -> str:
        """The volume or the path with the previous data; empty if there was none."""
        return self._read(_ASIDE)

    def mark_ready(self) -> None:
        trees.flush(self.workspace.path)
        replace_file(self.workspace.path / _READY, self._snapshot.encode())

    def put_in_place(self) -> None:
        """No container may use the location. It is safe to call this again."""
        location = self.location
        if self.is_in_place:
            return
        if not (self.workspace.path / _ASIDE).exists():
            aside = self._aside_name() if trees.has_content(location.path) else ""
            replace_file(self.workspace.path / _ASIDE, os.fsencode(aside))
        if location.data.kind == "volume" and not self._volumes.exists(location.data.source):
            self._volumes.create(location.data.source, labels=location.labels, options=location.options)
        if self._is_by_entries:
            self._move_entries()
        else:
            self._move_whole()

    @property
    def _is_by_entries(self) -> bool:
        return self.workspace.path.parent == self.location.path

    def _aside_name(self) -> str:
        stamp = f"before-restore-{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"
        if self._is_by_entries:
            return str(self.location.path / f"{trees.OWN_PREFIX}{stamp}")
        return f"{self.location.data.source if self.location.is_in_data_root else self.location.path}.{stamp}"

    def _move_whole(self) -> None:
        path = self.location.path
        if os.path.lexists(path) and (trees.has_content(path) or not self._can_be_replaced(path)):
            target = self._unused_target(self._recorded_aside())
            path.rename(target)  # onto a directory only if that is empty
            sync_directory(target.parent)
        self._content.rename(path)
        sync_directory(path.parent)

    def _recorded_aside(self) -> str:
        if not self.set_aside:
            replace_file(self.workspace.path / _ASIDE, os.fsencode(self._aside_name()))
        return self.set_aside

    def _unused_target(self, aside: str) -> Path:
        """The name is taken if the location got new content after an interrupted run had moved the old one."""
        if not self.location.is_in_data_root:
            return _unused_path(aside)
        volumes = (self._volumes.create(name, labels={OWN_VOLUME: "set-aside"}) for name in _numbered(aside))
        return next(path for path in volumes if not os.listdir(path))

    def _can_be_replaced(self, empty: Path) -> bool:
        return empty.is_dir() == self._content.is_dir() and not (empty.is_dir() and os.listdir(empty))

    def _move_entries(self) -> None:
        path = self.location.path
        if not (self.workspace.path / _EMPTIED).exists():
            for name in trees.entries_of(path):
                self._set_entry_aside(name)
            trees.flush(path)
            replace_file(self.workspace.path / _EMPTIED, b"")
        for name in trees.entries_of(self._content):
            if os.path.lexists(path / name):  # written after an interrupted run
                self._set_entry_aside(name)
            (self._content / name).rename(path / name)
        root = self._content.stat()
        os.chown(path, root.st_uid, root.st_gid)
        shutil.copystat(self._content, path)
        trees.flush(path)
        self._content.rename(self.workspace.path / "rest")

    def _set_entry_aside(self, name: str) -> None:
        directory = Path(self._recorded_aside())
        directory.mkdir(mode=0o700, exist_ok=True)
        (self.location.path / name).rename(_unused_path(str(directory / name)))

    def _read(self, name: str) -> str:
        try:
            return os.fsdecode((self.workspace.path / name).read_bytes())
        except FileNotFoundError:
            return ""


def _numbered(name: str) -> t.Iterator[str]:
    yield name
    yield from (f"{name}.{number}" for number in itertools.count(2))


def _unused_path(path: str) -> Path:
    return Path(next(each for each in _numbered(path) if not os.path.lexists(each)))
