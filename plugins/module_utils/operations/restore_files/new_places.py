# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put restored files where they replace nothing: into a new entry of a directory, or into a new volume.

The files are assembled in a private workspace on the same file system, and get their name by one rename.
"""

from __future__ import annotations

import contextlib
import os
import tempfile
import typing as t
from pathlib import Path

from ...data.files import trees
from ...data.files.shares import real_path
from ...data.staged.staging import unused_path
from ...data.volumes.locations import OWN_VOLUME, Volumes
from ...data.volumes.workspace import Workspace
from ...errors import Refused
from ...host.critical import uninterrupted
from ...host.disk import sync_directory
from ...host.file_lock import try_lock
from ...host.mounts import is_within

_UNFINISHED = f"{trees.OWN_PREFIX}unfinished-"


class NewEntry:
    """A new file or directory on this host that receives restored files. Raises Refused if that directory is part of live data."""

    def __init__(self, directory: str, name: str, live_paths: t.Iterable[str]) -> None:
        self._directory = real_path(directory, wait=True)
        self._name = name
        self._attempted = f"restore files into {directory}"
        upwards = (self._directory, *self._directory.parents)
        self.disk = next(path for path in upwards if path.exists())
        if not self.disk.is_dir():
            raise Refused(self._attempted, f"{self.disk} is not a directory", "Choose another directory")
        live = [real_path(path) for path in live_paths]
        live += [path for path in upwards if path.name == "volumes" and (path / "metadata.db").exists()]  # an engine's
        for path in live:
            if is_within(self._directory, path):
                raise Refused(self._attempted, f"it is inside the live data in {path}", "Choose another directory")

    def next_path(self) -> Path:
        return unused_path(str(self._directory / self._name))

    @contextlib.contextmanager
    def open_workspace(self) -> t.Iterator[Path]:
        """Provide a temporary workspace, and remove the workspaces that killed runs of this user have left."""
        self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        with self._lock_directory():
            for leftover in self._directory.glob(f"{_UNFINISHED}*"):
                if leftover.lstat().st_uid == os.geteuid():
                    _remove(leftover)
            path = Path(tempfile.mkdtemp(prefix=_UNFINISHED, dir=self._directory))
            try:
                yield path
            finally:
                _remove(path)

    @contextlib.contextmanager
    def _lock_directory(self) -> t.Iterator[None]:
        descriptor = os.open(self._directory, os.O_RDONLY | os.O_DIRECTORY)
        try:
            if not try_lock(descriptor):
                cause = "another restore is writing to that directory"
                raise Refused(self._attempted, cause, "Wait for it, or choose another directory")
            yield
        finally:
            os.close(descriptor)

    def publish(self, content: Path) -> Path:
        path = self.next_path()
        content.rename(path)
        sync_directory(path.parent)
        return path


class NewVolume:
    """A new volume for restored files, without the original's options and labels. Backups ignore it until it is used."""

    def __init__(self, volumes: Volumes, name: str, file_name: str) -> None:
        """Choose the name of the volume. `file_name` is for content that is a single file."""
        self._volumes = volumes
        self._name = name
        self._file_name = file_name
        self.disk = volumes.root / "volumes"

    def next_path(self) -> Path:
        return self._volumes.directory(unused_path(str(self.disk / self._name)).name)

    def open_workspace(self) -> t.ContextManager[Path]:
        """Provide a scratch volume.

        Its name is fixed, so it replaces a killed run's leftover. The caller holds the data lock.
        """
        return Workspace.in_data_root(self._volumes, "extract", "files").create_temporarily()

    def publish(self, content: Path) -> Path:
        name = self.next_path().parent.name
        with uninterrupted():
            path = self._volumes.create(name, labels={OWN_VOLUME: "restored"})
            target = path if content.is_dir() else path / self._file_name
            try:
                content.rename(target)  # onto a directory only if that is empty
            except OSError:
                if not os.listdir(path):
                    self._volumes.remove(name)
                raise
            sync_directory(target.parent)
        return path


def _remove(workspace: Path) -> None:
    """Remove a tree, including read-only directories, which only root could empty without changing their mode."""
    if os.geteuid() and trees.is_directory(workspace):
        for parent, names, dummy in os.walk(workspace):
            for directory in filter(trees.is_directory, (Path(parent, name) for name in names)):
                directory.chmod(0o700)
    trees.remove_tree(workspace)
