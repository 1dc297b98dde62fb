# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put downloaded data in the place of a volume or a bind mount, without deleting any file.

Files in the workspace record the progress, so that a later run continues after a kill or a power failure.
"""

from __future__ import annotations

import itertools
import json
import os
import shutil
import typing as t
from pathlib import Path

from ...errors import Refused
from ...host.disk import replace_file, sync_directory
from ...parsing.json_documents import read_json, require_shape
from ..files import trees
from ..incremental.parents import Parents
from ..volumes import network_restores
from ..volumes.lineage import lineage_file
from ..volumes.locations import OWN_VOLUME, Location, Volumes
from ..volumes.workspace import Workspace

#: The entry of a workspace that has the downloaded data.
CONTENT = "content"
#: The directory to which restic writes.
DOWNLOAD = "download"
#: Written before a download that can be continued. It has the ID of the snapshot.
PARTIAL = "partial"
#: Exists while a restore in place has the current data in the workspace.
TAKEN = "taken"
#: The directory in which a restore in place collects the entries of a mount point.
GATHERED = "entries"
#: Written once the download is on disk. It has the ID of the snapshot.
READY = "ready"
#: Written before existing data is moved. It has the name of the volume or the path that receives it.
ASIDE = "aside"
#: Written before entries are moved around holes. It has their relative paths, since a later run may be given others.
HOLES = "holes"
_HOLES_VERSION = 1
#: Written when the old entries have been moved away one by one.
EMPTIED = "emptied"
#: The content, once all its entries have been moved.
REST = "rest"
#: Written before existing data is moved. It has the lineage record of that data, or nothing.
LINEAGE = "lineage"


class Staging:
    """Downloads one snapshot into a workspace, and moves it into the place of a volume or a bind mount.

    `holes` are paths inside the location that belong to another copy or another file system. Nothing at or below a hole is
    moved, in either direction, and the directories above it stay where they are.
    """

    #: Part of the name of the workspace.
    PURPOSE = "restore"
    #: Part of the name of the data that is set aside.
    REASON = "before-restore"

    def __init__(self, volumes: Volumes, location: Location, snapshot: str, holes: t.Iterable[Path] = ()) -> None:
        self._volumes = volumes
        self.location = location
        self._snapshot = snapshot
        self.workspace = Workspace.for_restore(volumes, location, self.PURPOSE)
        self.content = self.workspace.path / CONTENT
        self.holes = frozenset(holes)
        if self.is_half_moved:
            self.holes |= self._recorded_holes()
        self._above_holes = {parent for hole in self.holes for parent in hole.parents}

    @property
    def is_ready(self) -> bool:
        """Whether this snapshot has been downloaded. It may be in place too."""
        return self._read(READY) == self._snapshot

    @property
    def is_in_place(self) -> bool:
        return self.is_ready and not os.path.lexists(self.content)

    @property
    def is_half_moved(self) -> bool:
        """Whether a run was interrupted while it moved entries, so that the location has only a part of the data."""
        has_begun = self._has(HOLES) or (self._is_mount_point and self._has(ASIDE))
        return self.is_taken or (has_begun and self.content.exists())

    @property
    def is_taken(self) -> bool:
        return self._has(TAKEN)

    @property
    def taken_data(self) -> Path | None:
        """Where a restore in place has the files of the location, once it has moved them into the workspace.

        The marker file is written before that. If a run was killed before the last rename, a deployment may have
        written data since.
        """
        places = (self.content, *self.workspace.path.glob(f"{DOWNLOAD}/*")) if self.is_taken else ()
        return next(filter(os.path.lexists, places), None)

    @property
    def is_partial(self) -> bool:
        """Whether the workspace has a partial download of this snapshot, which can be resumed."""
        return self._read(PARTIAL) == self._snapshot and not self._has(READY) and not os.path.lexists(self.content)

    @property
    def was_moved(self) -> bool:
        """Whether downloaded content has been moved into place. A mount with nothing in the snapshot is in place without a move."""
        return self.is_in_place and self._has(ASIDE)

    @property
    def set_aside(self) -> str:
        """The volume or the path with the previous data; empty if there was none."""
        return self._read(ASIDE)

    @property
    def has_content(self) -> bool:
        """Whether the location has data now, apart from its holes."""
        return trees.has_content(self.location.path, self.holes)

    def covers(self, path: Path) -> bool:
        """Whether a real path is the location or lies in it, and not at or below a hole."""
        upwards = (path, *path.parents)
        return self.location.path in upwards and self.holes.isdisjoint(upwards)

    def staged(self, path: Path) -> Path:
        """Map a path of the location to the corresponding path in the download."""
        return self.content / path.relative_to(self.location.path)

    def begin(self) -> Path:
        """Discard any earlier download, and return a new, empty workspace."""
        self.discard()
        if self.location.is_network:
            network_restores.remember(self._volumes, self.location.data)
        return self.workspace.create()

    def begin_or_continue(self) -> None:
        """Prepare the workspace for a download, keeping a partial download of the same snapshot."""
        if not self.is_partial:
            replace_file(self.begin() / PARTIAL, self._snapshot.encode())

    def return_gathered(self) -> None:
        """Move back the entries that a killed run took out of a mount point. Entries that were written since are kept."""
        gathered = self.workspace.path / GATHERED
        if gathered.exists():
            _merge(gathered, self.location.path)
            trees.remove_tree(gathered)

    def mark_ready(self) -> None:
        trees.flush(self.workspace.path)
        replace_file(self.workspace.path / READY, self._snapshot.encode())

    def discard(self) -> None:
        """Remove the workspace, starting with its marker file, so that a partly removed download is never taken as complete."""
        if self._has(READY):
            (self.workspace.path / READY).unlink()
            sync_directory(self.workspace.path)
        self.workspace.remove()
        if self.location.is_network:
            network_restores.forget(self._volumes, self.location.data)

    def put_in_place(self) -> None:
        """Replace the location's content with the download. No container may use the location. Idempotent."""
        if not self.is_in_place:
            self._replace_location()
        if self.is_taken:
            (self.workspace.path / TAKEN).unlink()
            sync_directory(self.workspace.path)

    def _replace_location(self) -> None:
        location = self.location
        Parents(self._volumes.root, location.path).forget()
        if not self._has(ASIDE):
            record = lineage_file(self._volumes, location)
            replace_file(self.workspace.path / LINEAGE, record.read_bytes() if record.exists() else b"")
            replace_file(self.workspace.path / ASIDE, os.fsencode(self._aside_name() if self.has_content else ""))
        if location.data.kind == "volume":
            self._volumes.provide(location)
        if self._is_mount_point or self.holes:
            self._move_entries()
        else:
            self._clear_path()
            self.content.rename(location.path)
            sync_directory(location.path.parent)

    @property
    def _is_mount_point(self) -> bool:
        """Whether the location's directory must not be renamed. A directory on network storage counts as a mount point."""
        return self.workspace.path.parent == self.location.path

    def _aside_name(self, reason: str = "") -> str:
        suffix = trees.aside_suffix(reason or self.REASON)
        if self._is_mount_point:
            return str(self.location.path / f"{trees.OWN_PREFIX}{suffix}")
        return f"{self.location.data.source if self.workspace.volume else self.location.path}.{suffix}"

    def _reserve_aside_name(self) -> str:
        if not self.set_aside:
            replace_file(self.workspace.path / ASIDE, os.fsencode(self._aside_name()))
        return self.set_aside

    def _clear_path(self) -> None:
        """Clear the location's path by setting its data aside as a whole. Empty directories and an empty file need not be kept."""
        path = self.location.path
        if not os.path.lexists(path):
            return
        if trees.has_only_directories(path):
            trees.remove_directories(path)
        elif path.is_file() and not self.has_content:
            path.unlink()
        else:
            self._rename_aside(path, self._reserve_aside_name())

    def _rename_aside(self, path: Path, aside: str) -> None:
        target = self._unused_target(aside)
        path.rename(target)  # onto a directory only if that is empty
        sync_directory(target.parent)

    def _unused_target(self, aside: str) -> Path:
        """Find a free name for the data that is set aside.

        The name is taken if the location got new content after an interrupted run had moved the old one.
        """
        if not self.workspace.volume:
            return unused_path(aside)
        return next(path for path in map(self._create_aside_volume, _numbered(aside)) if not os.listdir(path))

    def _create_aside_volume(self, name: str) -> Path:
        return self._volumes.create(name, labels={OWN_VOLUME: "set-aside"})

    def _move_entries(self) -> None:
        path = self.location.path
        if self.holes:
            holes = sorted(str(hole.relative_to(path)) for hole in self.holes)
            replace_file(self.workspace.path / HOLES, json.dumps({"version": _HOLES_VERSION, "holes": holes}).encode())
        if not path.is_dir():
            self._clear_path()
            path.mkdir()
        self._empty_once()
        self._fill(path)
        trees.flush(path)
        self.content.rename(self.workspace.path / REST)
        sync_directory(self.workspace.path)

    def _empty_once(self) -> None:
        if not self._has(EMPTIED):
            self._empty(self.location.path)
            trees.flush(self.location.path)
            replace_file(self.workspace.path / EMPTIED, b"")

    def _empty(self, directory: Path) -> None:
        for name in trees.entries_of(directory):
            entry = directory / name
            if entry in self.holes or trees.is_set_aside(name):  # earlier results have named that path
                continue
            if entry in self._above_holes and trees.is_directory(entry):
                self._empty(entry)
            else:
                self._set_entry_aside(entry)

    def _fill(self, directory: Path) -> None:
        source = self.staged(directory)
        for name in trees.entries_of(source):
            entry = directory / name
            if entry in self.holes:
                continue
            if entry in self._above_holes and trees.is_directory(source / name):
                entry.mkdir(mode=0o700, exist_ok=True)
                self._fill(entry)
                continue
            if os.path.lexists(entry):  # written after an interrupted run
                self._set_entry_aside(entry)
            (source / name).rename(entry)
        copy_attributes(source, directory)

    def _set_entry_aside(self, entry: Path) -> None:
        if not self.set_aside and trees.has_only_directories(entry):
            trees.remove_directories(entry)
            return
        aside = self._reserve_aside_name()
        original = self.location.path
        directory = self._create_aside_volume(aside) if self.workspace.volume else Path(aside)
        directory.mkdir(mode=0o700, exist_ok=True)
        for name in entry.parent.relative_to(original).parts:
            original = original / name
            directory = directory / name
            if not directory.exists():
                directory.mkdir(mode=0o700)
                copy_attributes(original, directory)
        entry.rename(unused_path(str(directory / entry.name)))

    def _recorded_holes(self) -> set[Path]:
        if not self._has(HOLES):
            return set()
        record = read_json(self.workspace.path / HOLES, {"version": int})
        if record["version"] != _HOLES_VERSION:
            cause = "a newer release of this collection was interrupted while it moved the files"
            raise Refused(f"restore {self.location}", cause, "Finish the restore with that release")
        require_shape(record, {"holes": [str]}, str(self.workspace.path / HOLES))
        return {self.location.path / hole for hole in record["holes"]}

    def _has(self, name: str) -> bool:
        return (self.workspace.path / name).exists()

    def _read(self, name: str) -> str:
        return os.fsdecode((self.workspace.path / name).read_bytes()) if self._has(name) else ""


def copy_attributes(source: Path, target: Path) -> None:
    status = source.stat()
    os.chown(target, status.st_uid, status.st_gid)
    shutil.copystat(source, target)


def _merge(old: Path, new: Path) -> None:
    """Move the entries that `new` lacks from `old` into it, including excluded paths, which are in no snapshot."""
    if not os.path.lexists(new):
        old.rename(new)
    elif trees.is_directory(old) and trees.is_directory(new):
        for name in os.listdir(old):
            _merge(old / name, new / name)


def _numbered(name: str) -> t.Iterator[str]:
    yield name
    yield from (f"{name}.{number}" for number in itertools.count(2))


def unused_path(path: str) -> Path:
    return Path(next(candidate for candidate in _numbered(path) if not os.path.lexists(candidate)))
