# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and create the links and directories of recorded routes that this host lacks. No existing entry is changed."""

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from ... import say
from ...encoding import Json
from ...errors import Refused
from ...host.disk import sync_directory
from .routes import LocalPaths, Waypoint, links_of, walk


def parse_route(given: Json) -> list[Waypoint]:
    """Read the suboption `route` of a volume or a path. Raises Refused."""
    try:
        return [Waypoint(**waypoint) for waypoint in given.get("route") or ()]
    except TypeError as error:
        raise Refused(
            f"read the route of {given['source']}", say.quoted(error), "Pass it as the backup has it"
        ) from None


class RoutePlan:
    """The links and directories to create. Paths resolve as if these existed, so that check mode sees what a real run will."""

    def __init__(self, data_root: Path) -> None:
        self.host = LocalPaths()
        self._data_root = Path(os.path.realpath(data_root))
        self._planned: dict[Path, Waypoint] = {}

    @property
    def links(self) -> dict[Path, str]:
        return links_of(self._planned.values())

    def link_at(self, path: Path) -> str:
        return self._planned[path].link if path in self._planned else self.host.link_at(path)

    def follow(self, source: Path | str, route: t.Sequence[Waypoint] = ()) -> list[Path]:
        """Return the entries that a path passes, as if the missing links of its recorded route existed."""
        missing = {path: target for path, target in links_of(route).items() if self._lacks(path)}
        return walk(source, lambda path: missing.get(path) or self.link_at(path))

    def add(self, source: Path | str, route: t.Sequence[Waypoint], *, with_end: bool = False) -> list[Waypoint]:
        """Plan the missing directories and links on the way to a path, and return them. Plans nothing unless all can be created.

        Args:
            with_end: Also plan the directory that the path leads to. A template may have changed its name.
        """
        passed = self.follow(source, route)
        end = passed[-1]
        missing = list(filter(self._lacks, dict.fromkeys(passed)))
        if any(map(self.host.is_shared, passed)) or not all(map(_is_creatable, missing)):
            return []
        recorded = {Path(waypoint.path): waypoint for waypoint in route}
        if route:
            recorded.setdefault(end, Waypoint(str(end), route[-1].owner, route[-1].mode))
        added = {path: recorded.get(path, Waypoint(str(path))) for path in missing if with_end or path != end}
        self._planned.update(added)
        return list(added.values())

    def create(self) -> None:
        """Create the planned entries. Raises OSError."""
        for path, waypoint in self._planned.items():
            if os.path.lexists(path):
                continue
            if waypoint.link:
                path.symlink_to(waypoint.link)
            else:
                path.mkdir()
            user, group = waypoint.owner.split(":")
            with contextlib.suppress(PermissionError):  # a file system without owners
                os.lchown(path, int(user), int(group))
                if not waypoint.link:
                    path.chmod(waypoint.mode)
            sync_directory(path.parent)

    def _lacks(self, path: Path) -> bool:
        """Whether a path is missing on this host and not yet planned. The layout of the data root is left to the engine."""
        is_of_engine = self._data_root in path.parents
        return path not in self._planned and not is_of_engine and self.host.is_absent(path)


def _is_creatable(path: Path) -> bool:
    nearest = next(filter(os.path.lexists, path.parents))
    return nearest.is_dir() and os.access(nearest, os.W_OK)
