# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure, copy and flush directory trees. The programs of coreutils need no memory per file in our process."""

from __future__ import annotations

import contextlib
import os
import shutil
from pathlib import Path

from ..errors import CopyFailed
from .programs import output_of, running

#: Begins the names of our own entries in a directory that is a mount point.
OWN_PREFIX = ".quorate-swarm-"
#: Seconds for reading the metadata of a tree, or for flushing a file system.
_PATIENCE = 3600


def entries_of(directory: Path) -> list[str]:
    """The names in a directory that belong to the application."""
    return [name for name in os.listdir(directory) if _is_data(name)]


def has_content(path: Path) -> bool:
    """Whether a path is a directory with entries, or a file with bytes. Provisioning creates empty ones on a fresh host."""
    if not path.is_dir():
        return path.exists() and path.stat().st_size > 0
    with os.scandir(path) as entries:
        return any(_is_data(entry.name) for entry in entries)


def _is_data(name: str) -> bool:
    return name != "lost+found" and not name.startswith(OWN_PREFIX)


def is_mount_point(path: Path) -> bool:
    """Whether a path cannot be renamed because something is mounted on it, including a bind mount."""
    escaped = os.fsencode(path)
    for character in b"\\ \t\n":
        escaped = escaped.replace(bytes([character]), b"\\%03o" % character)
    return any(line.split(b" ")[4] == escaped for line in Path("/proc/self/mountinfo").read_bytes().splitlines())


def allocated_bytes(path: Path) -> int:
    """The disk space of a tree. Files that vanish meanwhile are not an error."""
    attempted, printed = f"measure {path}", b""
    try:
        argv = ["du", "--summarize", "--block-size=1", "--", str(path)]
        with running(argv, attempted=attempted, remedy="Check the path", timeout=_PATIENCE) as output:
            printed = output.read()
    except CopyFailed:
        if not printed:
            raise
    return int(printed.split()[0])


def flush(path: Path) -> None:
    """Write everything that is pending on the file system of a path to its disk."""
    argv = ["sync", "--file-system", "--", str(path)]
    output_of(argv, attempted=f"flush {path}", remedy="Check the disk", timeout=_PATIENCE)


def can_clone(source: Path, directory: Path) -> bool:
    """Whether a copy of a tree in this directory would share its blocks (reflink), as on XFS and Btrfs."""
    probe = directory / "probe"
    if source.stat().st_dev != directory.stat().st_dev:
        return False
    try:
        probe.write_bytes(bytes(8192))
        argv = ["cp", "--reflink=always", "--", str(probe), f"{probe}.clone"]
        output_of(argv, attempted="clone a file", remedy="", timeout=30)
    except (CopyFailed, OSError):
        return False
    return True


def copy_tree(source: Path, target: Path, *, attempted: str, timeout: float) -> None:
    """Copy a file or a tree with all metadata, by reflink where that is possible. Raises CopyFailed."""
    argv = ["cp", "--archive", "--reflink=auto", "--no-target-directory", "--", str(source), str(target)]
    output_of(argv, attempted=attempted, remedy="Check the disk and its free space", timeout=timeout)


def remove_tree(path: Path) -> None:
    """Remove a file or a tree, if it exists."""
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        with contextlib.suppress(FileNotFoundError):
            path.unlink()
