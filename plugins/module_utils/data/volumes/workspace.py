# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private directories for temporary copies, on the file system of the data so that it can be cloned or renamed."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import typing as t
from pathlib import Path

from ..files.trees import OWN_PREFIX, can_rename, is_mount_point, remove_tree
from .locations import OWN_VOLUME, Location, Volumes
from .parent_directories import create_parents

#: Whoever uses workspaces holds a lock on this file (lock.py).
LOCK = Path("/run/quorate-swarm-data.lock")


@dataclasses.dataclass(frozen=True)
class Workspace:
    """A scratch volume, or a hidden directory. Its name is always the same, so that a later run finds a leftover."""

    volumes: Volumes
    path: Path
    volume: str = ""  #: its name, if it is a volume

    @classmethod
    def in_data_root(cls, volumes: Volumes, purpose: str, key: str) -> Workspace:
        name = f"quorate-swarm-{purpose}-{_digest(key)}"
        return cls(volumes, volumes.root / "volumes" / name / "_data", name)

    @classmethod
    def for_backup(cls, volumes: Volumes, location: Location) -> Workspace:
        """Return the workspace of a backup: next to a path on another disk, otherwise in the data root.

        A mount point cannot be copied into itself.
        """
        is_elsewhere = location.path.stat().st_dev != (volumes.root / "volumes").stat().st_dev
        if is_elsewhere and not is_mount_point(location.path) and not location.is_network:
            return cls._hidden(volumes, location.path.parent, "backup", location)
        return cls.in_data_root(volumes, "backup", str(location))

    @classmethod
    def for_restore(cls, volumes: Volumes, location: Location, purpose: str = "restore") -> Workspace:
        """Return the workspace of a restore, on the data's file system so that a rename works.

        A link or a mount may put a volume's content on another disk.
        """
        if location.is_network:
            return cls._on_network(volumes, location)
        if location.path.is_dir() and is_mount_point(location.path):
            return cls._hidden(volumes, location.path, purpose, location)
        if location.is_in_data_root and can_rename(volumes.root / "volumes", location.path.parent):
            return cls.in_data_root(volumes, purpose, str(location))
        return cls._hidden(volumes, location.path.parent, purpose, location)

    @classmethod
    def _on_network(cls, volumes: Volumes, location: Location) -> Workspace:
        """Choose the workspace on network storage.

        It lies inside the target directory if that exists, because other clients would follow that directory if it were renamed.
        """
        beside = cls._hidden(volumes, location.path.parent, "restore-network", location)
        if beside.path.exists() or not location.path.is_dir():
            return beside
        return dataclasses.replace(beside, path=location.path / beside.path.name)

    @classmethod
    def _hidden(cls, volumes: Volumes, directory: Path, purpose: str, location: Location) -> Workspace:
        return cls(volumes, directory / f"{OWN_PREFIX}{purpose}-{_digest(str(location))}")

    @property
    def disk(self) -> Path:
        """An existing directory on the workspace's file system."""
        return next(path for path in (self.path, *self.path.parents) if path.exists())

    def create(self) -> Path:
        """Create the workspace, empty."""
        self.remove()
        if self.volume:
            self.volumes.create(self.volume, labels={OWN_VOLUME: "scratch"})
        create_parents(self.path)
        self.path.mkdir(mode=0o700, exist_ok=True)
        self.path.chmod(0o700)
        return self.path

    def remove(self) -> None:
        if not self.volume:
            remove_tree(self.path)
        elif self.path.parent.exists():
            self.volumes.remove(self.volume)

    @contextlib.contextmanager
    def create_temporarily(self) -> t.Iterator[Path]:
        try:
            yield self.create()
        finally:
            self.remove()


def remove_leftovers(volumes: Volumes, purpose: str) -> None:
    """Remove the scratch volumes that killed runs have left. The caller holds the lock."""
    for name in volumes.scratch_names():
        if name.startswith(f"quorate-swarm-{purpose}-"):
            volumes.remove(name)


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:12]
