# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure, copy and flush directory trees. The programs of coreutils need no memory per file in our process."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import time
import typing as t
from pathlib import Path

from ...errors import CopyFailed
from ...host import mounts as mount_table
from ...host.disk import require_reserve
from .programs import run_program, start_program, stream_program
from .shares import is_stalled, is_stalled_point

#: Begins the names of our own entries in a directory that is a mount point.
OWN_PREFIX = ".quorate-swarm-"
DISK_REMEDY = "Check the disk and its free space"
_COPY = ("cp", "--archive", "--reflink=auto")
#: Seconds between two looks at the free space during a copy. A fast disk takes 40 MB meanwhile.
_SPACE_INTERVAL = 0.02
#: Seconds for reading the metadata of a tree, or for flushing a file system.
_PATIENCE = 3600
#: The end of a name of aside_suffix(), with the number that a name gets if it is taken.
_SET_ASIDE = re.compile(r"\.(before-restore|before-move|failed-move)-\d{8}T\d{6}Z(\.\d+)?$")


def entries_of(directory: Path) -> list[str]:
    """Return the names in a directory that are application data, without the collection's own entries."""
    return [name for name in os.listdir(directory) if _is_data(name)]


def has_content(path: Path, holes: t.Container[Path] = ()) -> bool:
    """Whether a path has data: a file that is not empty, or a tree with a regular file outside `holes`.

    Provisioning creates empty files, directories and links on a fresh host, so these are no sign of surviving data. Nor is
    what a restore has set aside. A directory that cannot be read counts as content, and so does a stalled share.
    """
    if is_stalled(path):
        return True
    if not os.path.isdir(path):
        return os.path.isfile(path) and path.stat().st_size > 0
    pending = [path]
    while pending:
        try:
            with os.scandir(pending.pop()) as entries:
                for entry in entries:
                    if not _is_data(entry.name) or is_set_aside(entry.name) or Path(entry.path) in holes:
                        continue
                    if is_stalled_point(entry.path) or entry.is_file(follow_symlinks=False):
                        return True
                    if entry.is_dir(follow_symlinks=False):
                        pending.append(Path(entry.path))
        except FileNotFoundError:  # an application has just removed it
            continue
        except OSError:
            return True
    return False


def _is_data(name: str) -> bool:
    return name != "lost+found" and not name.startswith(OWN_PREFIX)


def aside_suffix(reason: str = "before-restore") -> str:
    """Return the name suffix for data that is set aside at the current time."""
    return f"{reason}-{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"


def is_set_aside(name: str) -> bool:
    return _SET_ASIDE.search(name) is not None


def is_directory(path: Path) -> bool:
    """Whether a path is a directory itself, and not a link to one."""
    return os.path.isdir(path) and not os.path.islink(path)


def has_only_directories(path: Path) -> bool:
    """Whether a path is a directory without any file or link at any depth."""
    return is_directory(path) and all(map(has_only_directories, path.iterdir()))


def remove_directories(path: Path) -> None:
    """Remove a tree that has only directories. Raises OSError rather than remove anything else."""
    for entry in filter(is_directory, list(path.iterdir())):
        remove_directories(entry)
    path.rmdir()


def is_mount_point(path: Path) -> bool:
    """Whether a path cannot be renamed because something is mounted on it."""
    return path in mount_table.mount_points()


def can_rename(source: Path, other: Path) -> bool:
    """Whether entries can be renamed from one directory into the other. Neither needs to exist yet."""
    points = mount_table.mount_points()

    def file_system(directory: Path) -> tuple[Path | None, int]:
        real = Path(os.path.realpath(directory))
        upwards = (real, *real.parents)
        existing = next(path for path in upwards if path.exists())
        return next((path for path in upwards if path in points), None), existing.stat().st_dev

    return file_system(source) == file_system(other)


def allocated_bytes(path: Path) -> int:
    """Return the disk space of a tree. Files may vanish meanwhile; if directories may move, use partial_trees.measure()."""
    attempted = f"measure {path}"
    printed = b""
    try:
        argv = ["du", "--summarize", "--block-size=1", "--", str(path)]
        with stream_program(argv, attempted=attempted, remedy="Check the path", timeout=_PATIENCE) as output:
            printed = output.read()
    except CopyFailed:
        if not printed:
            raise
    return int(printed.split()[0])


def entry_sizes(directory: Path) -> t.Iterator[int]:
    """Yield the bytes of each entry of a tree; 0 for all but regular files. Raises OSError."""
    pending = [str(directory)]
    while pending:
        with contextlib.suppress(FileNotFoundError, NotADirectoryError), os.scandir(pending.pop()) as entries:
            for entry in entries:
                if entry.is_dir(follow_symlinks=False):
                    pending.append(entry.path)
                with contextlib.suppress(FileNotFoundError):
                    yield entry.stat().st_size if entry.is_file(follow_symlinks=False) else 0


def flush(path: Path) -> None:
    """Write everything that is pending on the file system of a path to its disk."""
    argv = ["sync", "--file-system", "--", str(path)]
    run_program(argv, attempted=f"flush {path}", remedy="Check the disk", timeout=_PATIENCE)


def can_clone(source: Path, directory: Path) -> bool:
    """Whether a copy of a tree in this directory would share its blocks (reflink), as on XFS and Btrfs."""
    probe = directory / f"{OWN_PREFIX}probe"
    if source.stat().st_dev != directory.stat().st_dev:
        return False
    try:
        probe.write_bytes(bytes(8192))
        argv = ["cp", "--reflink=always", "--", str(probe), f"{probe}.clone"]
        run_program(argv, attempted="clone a file", remedy="", timeout=30)
    except (CopyFailed, OSError):
        return False
    return True


def is_likely_to_clone(source: Path, directory: Path) -> bool:
    """Whether a copy would probably share its blocks, judged without writing. An XFS from before 2019 may lack reflinks."""
    kind = mount_table.mount_points().get(Path(mount_point_of(source)))
    return kind in ("xfs", "btrfs") and source.stat().st_dev == directory.stat().st_dev


def copy_tree(source: Path, target: Path, *, attempted: str, timeout: float) -> None:
    """Copy a file or a tree with all metadata, by reflink where that is possible.

    Raises CopyFailed, or Refused if the free space falls to the reserve.
    """
    _copy(["--no-target-directory", "--", str(source), str(target)], target.parent, attempted, timeout)


def copy_entries(source: Path, paths: t.Iterable[str], target: Path, *, attempted: str, timeout: float) -> None:
    """Copy some relative paths of a tree with all metadata. Their parent directories must exist in the target."""
    require_reserve(target, attempted=attempted)  # each of many batches may end before the first look
    _copy(["--parents", f"--target-directory={target}", "--", *paths], target, attempted, timeout, source)


def _copy(arguments: list[str], disk: Path, attempted: str, timeout: float, directory: Path | None = None) -> None:
    with start_program(
        [*_COPY, *arguments], attempted=attempted, remedy=DISK_REMEDY, timeout=timeout, pipes=(), directory=directory
    ) as program:
        while not program.ends_within(_SPACE_INTERVAL):
            require_reserve(disk, attempted=attempted)


def remove_tree(path: Path) -> None:
    """Remove a file or a tree, if it exists."""
    if is_directory(path):
        shutil.rmtree(path)
    else:
        with contextlib.suppress(FileNotFoundError, NotADirectoryError):
            path.unlink()


def mount_point_of(path: Path) -> str:
    """Return the mount point at or above a real path, which need not exist."""
    points = mount_table.mount_points()
    return str(next((directory for directory in (path, *path.parents) if directory in points), ""))
