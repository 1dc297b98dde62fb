# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the route of a path: the directories and symbolic links that the kernel passes to reach it."""

from __future__ import annotations

import dataclasses
import os
import stat
import typing as t
from pathlib import Path

from ...engine.services.storage import is_network_file_system
from ...host import mounts as mount_table

#: The kernel follows no more links in one path (path_resolution(7)).
_MOST_LINKS = 40
#: A route in the options of a module.
ROUTE_OPTION: dict[str, t.Any] = {"type": "list", "elements": "dict", "default": []}


@dataclasses.dataclass(frozen=True)
class Waypoint:
    """A directory or a symbolic link on a route."""

    path: str  #: without links above it
    owner: str = "0:0"  #: `UID:GID`
    mode: int = 0o755
    link: str = ""  #: its target; empty for a directory


def links_of(route: t.Iterable[Waypoint]) -> dict[Path, str]:
    return {Path(waypoint.path): waypoint.link for waypoint in route if waypoint.link}


def walk(source: Path | str, link_at: t.Callable[[Path], str | None]) -> list[Path]:
    """Return the entries that an absolute path passes, in order. The last one is its real path. Pure."""
    current = Path("/")
    passed = []
    names = list(Path(source).parts)
    followed = 0
    while names:
        current = Path(os.path.normpath(current / names.pop(0)).replace("//", "/"))  # normpath keeps a leading pair
        passed.append(current)
        target = link_at(current)
        if target and followed < _MOST_LINKS:
            followed += 1
            names = [*(Path(target).parts or (".",)), *names]
            current = current.parent
    return passed


class LocalPaths:
    """Reads the paths of this host without touching a network share, whose server may be down."""

    def __init__(self) -> None:
        self._mounts = mount_table.mount_points()
        self._shares = {point for point, kind in self._mounts.items() if is_network_file_system(kind)}

    def is_shared(self, path: Path) -> bool:
        return not self._shares.isdisjoint((path, *path.parents))

    def is_absent(self, path: Path) -> bool:
        return not self.is_shared(path) and not os.path.lexists(path)

    def link_at(self, path: Path) -> str:
        return os.readlink(path) if not self.is_shared(path) and os.path.islink(path) else ""

    def mount_point_of(self, path: Path) -> Path:
        return next((directory for directory in (path, *path.parents) if directory in self._mounts), Path("/"))

    def route_of(self, source: Path | str) -> list[Waypoint]:
        """Return the directories and links that lead to a path, and the path if it is a directory. Empty if missing or on a share."""
        route = []
        try:
            for path in dict.fromkeys(walk(source, self.link_at)):
                if self.is_shared(path):
                    return []
                status = path.lstat()
                if path.name and (stat.S_ISDIR(status.st_mode) or stat.S_ISLNK(status.st_mode)):
                    owner = f"{status.st_uid}:{status.st_gid}"
                    route.append(Waypoint(str(path), owner, stat.S_IMODE(status.st_mode), self.link_at(path)))
        except OSError:
            return []
        return route
