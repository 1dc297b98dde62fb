# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep containers off an empty volume that awaits its data. Unlike a label of the service, this survives a deployment.

The engine cannot mount a local volume that lacks its directory, and creates that directory only with the volume
(moby volume/local/local.go, Create). So the empty directory gets another name until the data takes its place.
"""

from __future__ import annotations

import os
from pathlib import Path

from ... import say
from ...host.disk import sync_directory
from ..files import trees
from .locations import Location, Volumes

#: The name of the empty directory meanwhile (docs/reference/labels_and_host_files.md).
_AWAITING = "quorate-swarm-awaiting-data"


class VolumeGuard:
    """Keeps containers off one empty volume by renaming its directory. `root` is the engine's data root."""

    def __init__(self, root: Path, name: str) -> None:
        self._path = root / "volumes" / name / "_data"
        self._renamed = self._path.with_name(_AWAITING)

    @property
    def is_set(self) -> bool:
        return self._renamed.exists() and not os.path.lexists(self._path)

    @property
    def lifting_command(self) -> str:
        return say.command("mv -T {} {}", self._renamed, self._path)

    def set(self) -> None:
        """Make the volume unmountable, unless it has a file, or is a link or a mount point."""
        if trees.has_only_directories(self._path) and not trees.is_mount_point(self._path):
            self.lift()
            self._path.rename(self._renamed)
            sync_directory(self._path.parent)

    def lift(self) -> None:
        """Make the volume mountable again: rename its empty directory back, or remove that if the volume has a new one."""
        if self.is_set:
            self._renamed.rename(self._path)
            sync_directory(self._path.parent)
        elif trees.has_only_directories(self._renamed):
            trees.remove_directories(self._renamed)


def guard_of(volumes: Volumes, location: Location) -> VolumeGuard | None:
    """Return the guard of a volume in the data root; None for a path of the host, which other programs may use and create."""
    return VolumeGuard(volumes.root, location.data.source) if location.is_in_data_root else None


def guarded_volumes(root: Path) -> list[str]:
    """Return the names of the volumes below a data root that cannot be mounted, because they await their data."""
    names = (path.parent.name for path in root.glob(f"volumes/*/{_AWAITING}"))
    return sorted(name for name in names if VolumeGuard(root, name).is_set)
