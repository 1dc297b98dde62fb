# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the mount table, and map paths to their file systems through any bind mounts."""

from __future__ import annotations

import collections
import dataclasses
import os
import re
from pathlib import Path

MOUNT_TABLE = Path("/proc/self/mountinfo")


@dataclasses.dataclass(frozen=True)
class Extent:
    """A file or a tree, identified by its device and its path within that file system."""

    device: str
    path: Path

    def contains(self, other: Extent) -> bool:
        return self.device == other.device and is_within(other.path, self.path)


@dataclasses.dataclass(frozen=True)
class _Mount:
    id: str
    parent: str
    source: Extent
    point: Path
    file_system: str = ""  #: its type
    origin: str = ""  #: what was mounted, such as a device or `server:/export`
    is_deleted: bool = False  #: whether the mounted file or directory has been deleted


def is_within(path: Path, tree: Path) -> bool:
    return path.parts[: len(tree.parts)] == tree.parts


def mount_points() -> dict[Path, str]:
    """Return the type of the file system at each mount point, including bind mounts."""
    return {mount.point: mount.file_system for mount in _read_table()}


def mount_origins() -> dict[Path, tuple[str, str, Path]]:
    """Return for each mount point the file system type, the mount source, and the mounted directory within that source."""
    return {mount.point: (mount.file_system, mount.origin, mount.source.path) for mount in _read_table()}


class Mounts:
    """The mounts of this host when the object was made (proc_pid_mountinfo(5)). Paths must have no symbolic links."""

    def __init__(self, table: Path | None = None) -> None:
        """Read the mount table of this process, or the mountinfo file `table` of another process."""
        self._all = _read_table(table)
        known = {mount.id for mount in self._all}
        self._children: dict[tuple[str, Path], _Mount] = {}
        self._points_below: dict[Path, list[Path]] = collections.defaultdict(list)
        for mount in self._all:
            has_parent = mount.parent in known and mount.parent != mount.id
            self._children[mount.parent if has_parent else "", mount.point] = mount
            for directory in mount.point.parents:
                self._points_below[directory].append(mount.point)

    def extents(self, tree: Path) -> list[Extent]:
        """Return the extents that a walk of the tree would read: the tree itself, and everything that is mounted below it."""
        return [self._extent(path) for path in (tree, *self._points_below.get(tree, ()))]

    def covered_extents(self, path: Path) -> set[Extent]:
        """Return the extents that a path showed before other file systems were mounted on it or above it."""
        above = (mount for mount in self._all if is_within(path, mount.point))
        shown = {Extent(mount.source.device, mount.source.path / path.relative_to(mount.point)) for mount in above}
        return shown - {self._extent(path)}

    def deleted_points(self) -> set[Path]:
        """Return the mount points that show a file or a directory which has been deleted since."""
        return {mount.point for mount in self._all if mount.is_deleted}

    def _extent(self, path: Path) -> Extent:
        """Return the device and the path within it that a path leads to: a mount hides earlier mounts below its point."""
        mount = _Mount("", "", Extent("", Path("/")), Path("/"))  # the table of a chroot may lack the root
        for directory in (*reversed(path.parents), path):
            while (mount.id, directory) in self._children:
                mount = self._children[mount.id, directory]
        return Extent(mount.source.device, mount.source.path / path.relative_to(mount.point))


def _read_table(table: Path | None = None) -> list[_Mount]:
    return [_parse(line) for line in (table or MOUNT_TABLE).read_bytes().splitlines()]


def _parse(line: bytes) -> _Mount:
    fields = line.split(b" ")
    own, parent, device, root, point = map(_unescaped, fields[:5])
    described = fields.index(b"-", 6) + 1  # a hyphen ends the optional fields
    file_system, origin = map(_unescaped, fields[described : described + 2])
    return _Mount(own, parent, Extent(device, Path(root)), Path(point), file_system, origin, root.endswith("//deleted"))


def _unescaped(field: bytes) -> str:
    return os.fsdecode(re.sub(rb"\\([0-7]{3})", lambda octal: bytes([int(octal[1], 8)]), field))
