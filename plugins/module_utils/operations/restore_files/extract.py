# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore a copy, or some of its files, into a new place. No service is stopped, and nothing is replaced."""

from __future__ import annotations

import contextlib
import functools
import os
import posixpath
import re
import stat
import sys
import typing as t
from pathlib import Path

from ...data.files import trees
from ...data.staged.staging import CONTENT
from ...data.store.repository import STREAM
from ...data.store.restore_steps import parse_snapshots
from ...data.volumes.locations import Volumes
from ...data.volumes.lock import hold_data_lock
from ...errors import CopyFailed, Refused
from ...host.critical import ended_with_controller
from ...host.disk import require_room
from ...module import Host
from ...parsing.volume_paths import relative_paths
from ...results.data_files import Extracted
from ..downloads.borrowed_images import BorrowedImages
from ..downloads.download import Downloader
from .new_places import NewEntry, NewVolume
from .stored_files import list_files, not_in_copy

_ATTEMPTED = "restore files"
#: What the engine accepts as the name of a volume (moby daemon/names).
_NAME = re.compile(r"[a-zA-Z0-9][a-zA-Z0-9_.-]+")


class Extraction:
    """Restores files into a new place for swarm_data_extract. Only a new volume and the restore command of a dump need the engine."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._params = host.params
        snapshots = parse_snapshots(host.params["snapshots"])
        if len(snapshots) != 1 or not snapshots[0].data:
            raise Refused(_ATTEMPTED, "snapshots must have one entry with data", "Restore one copy at a time")
        if not _NAME.fullmatch(host.params["name"]):
            raise Refused(_ATTEMPTED, "name is not valid for a volume", "Use only letters, digits and _.-")
        self._snapshot = snapshots[0]
        self._paths = relative_paths(host.params["paths"])
        self._downloader = Downloader(host.params)

    @functools.cached_property
    def _volumes(self) -> Volumes:
        return Volumes(self._host.engine, self._host.state.path.parent)

    def run(self) -> Extracted:
        place = self._place()
        is_volume = isinstance(place, NewVolume)
        is_dump = bool(self._snapshot.restore)
        with ended_with_controller(), contextlib.ExitStack() as stack:
            if is_volume or is_dump:
                if not self._volumes.is_engine_up:
                    raise Refused(
                        _ATTEMPTED, "the engine of this host does not answer", "Start it, or use another host"
                    )
                stack.enter_context(hold_data_lock(check=self._host.check, attempted=_ATTEMPTED))
            size = self._check_dump() if is_dump else self._check_files()
            if self._host.check:
                self._require_room(place.disk, size)
                path = place.next_path()
            else:
                workspace = stack.enter_context(place.open_workspace())
                self._require_room(place.disk, size)
                content = self._rebuild(workspace) if is_dump else self._download(workspace)
                size = self._verified_size(content, None if is_dump else size)
                _flush(workspace)
                path = place.publish(content)
        return Extracted(str(path), path.parent.name if is_volume else "", size, has_owners=os.geteuid() == 0)

    def _place(self) -> NewEntry | NewVolume:
        name = self._params["name"]
        if self._params["directory"]:
            return NewEntry(self._params["directory"], name, self._params["live_paths"])
        return NewVolume(self._volumes, name, posixpath.basename(self._snapshot.data[0].source))

    def _check_files(self) -> int:
        """Check the requested files, and return their total size in bytes."""
        snapshot = self._snapshot
        return list_files(self._downloader.repository, snapshot.snapshot, snapshot.entry, self._paths, 0).size

    def _check_dump(self) -> int:
        """Check that the dump can be restored, and return the original size of its volume in bytes."""
        self._downloader.repository.require_snapshots({self._snapshot.snapshot: "this dump"})
        image = self._snapshot.image
        saved = self._downloader.saved.get(image)
        if self._host.check and (saved is None or self._downloader.is_foreign(saved)):
            problem = self._downloader.image_problem(image)
            if problem:
                raise Refused(_ATTEMPTED, problem, "Pull it on this host, or use another host")
        return self._snapshot.data[0].allocated

    def _require_room(self, disk: Path, size: int) -> None:
        needed = sum(self._downloader.needed_bytes(self._snapshot, data) for data in self._snapshot.data)
        if self._paths and not self._snapshot.restore:
            needed = min(needed, size)
        require_room(disk, needed, attempted=f"{_ATTEMPTED} in {disk}")

    def _download(self, workspace: Path) -> Path:
        self._downloader.download(self._snapshot, [workspace], self._paths)
        content = workspace / CONTENT
        if self._snapshot.entry == STREAM and content.is_file():
            content.chmod(0o600)  # restic stores a dump as readable for all
        return content

    def _rebuild(self, workspace: Path) -> Path:
        """Restore a dump with all its volumes, and keep only the requested files of the first volume."""
        parts = [workspace / str(number) for number in range(len(self._snapshot.data))]
        for part in parts:
            part.mkdir()
        images = BorrowedImages(self._host.engine, self._volumes, self._downloader)
        try:
            self._downloader.docker.remove_one_off()
            images.provide(self._snapshot.image)
            self._downloader.download(self._snapshot, parts)
        finally:
            self._downloader.docker.remove_one_off()
            images.give_back()
        content = parts[0] / CONTENT
        if self._paths:
            _keep_only(content, {content / path for path in self._paths})
        return content

    def _verified_size(self, content: Path, expected: int | None) -> int:
        """Verify that the files were restored, and return their size.

        restic restore succeeds even if it has restored nothing.
        """
        missing = [path for path in self._paths if not os.path.lexists(content / path)]
        if missing:
            raise not_in_copy(missing)
        size = _file_bytes(content)
        if expected not in (None, size):
            cause = f"restic restored {size} bytes, but lists {expected}"
            raise CopyFailed(_ATTEMPTED, cause, "Run restic check, or choose another recovery point")
        return size


def _keep_only(path: Path, wanted: t.AbstractSet[Path]) -> None:
    """Remove all but the wanted paths, and the directories above them. No link is followed."""
    if path in wanted:
        return
    if trees.is_directory(path) and any(path in wanted_path.parents for wanted_path in wanted):
        for entry in list(path.iterdir()):
            _keep_only(entry, wanted)
    else:
        trees.remove_tree(path)


def _file_bytes(top: Path) -> int:
    size = 0
    pending = [top]
    while pending:
        path = pending.pop()
        status = path.lstat()
        if stat.S_ISDIR(status.st_mode):
            pending.extend(path.iterdir())
        elif stat.S_ISREG(status.st_mode):
            size += status.st_size
    return size


def _flush(path: Path) -> None:
    """Flush the restored files to disk. The controller's operating system may be unable to flush a single file system."""
    if sys.platform == "linux":
        trees.flush(path)
    else:
        os.sync()
