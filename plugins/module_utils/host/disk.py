# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write to disk atomically and durably, and check for free space."""

from __future__ import annotations

import errno
import os
import shutil
import typing as t
from pathlib import Path

from ..errors import Refused
from ..listing import mebibytes_text
from .files import is_zeros
from .system_calls import system_call

#: Bytes that have to stay free on a disk of a running manager.
MARGIN = 256 << 20
_AT_FDCWD = -100
_RENAME_EXCHANGE = 2


def room(place: Path) -> int:
    """Return the usable free bytes on the file system of a path."""
    return max(0, shutil.disk_usage(place).free - MARGIN)


def require_room(place: Path, needed: int, *, attempted: str) -> None:
    """Raise Refused if the file system of a path lacks the needed bytes."""
    free = room(place)
    if free < needed:
        raise Refused(
            attempted,
            f"{mebibytes_text(free)} are available, {mebibytes_text(needed)} are needed ({mebibytes_text(MARGIN)} are reserved)",
            "Free space on that file system",
            room=free,
            needed=needed,
        )


def require_reserve(place: Path, *, attempted: str) -> None:
    """Raise Refused if only the reserve is left. Work that is under way calls this often, because an estimate can be wrong."""
    if room(place) <= 0:
        cause = f"it was stopped, because the free space in {place} fell to the reserve of {mebibytes_text(MARGIN)}"
        raise Refused(attempted, cause, "Free space on that file system")


def reserve_space(path: Path, size: int) -> None:
    """Create a file that occupies the given number of bytes until it is removed. Raises OSError if they are not free."""
    with open(path, "xb") as file:
        try:
            os.posix_fallocate(file.fileno(), 0, size)
        except OSError as error:
            if error.errno not in (errno.EOPNOTSUPP, errno.EINVAL):  # some file systems cannot reserve space
                raise


def replace_file(path: Path, content: bytes) -> None:
    """Atomically replace a file with a new file of mode 0600.

    Raises:
        OSError: The write failed, or a symbolic link is in the way. The old file is unchanged.
    """
    partial = path.with_name(f"{path.name}.partial")
    with open(os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW, 0o600), "wb") as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
    os.replace(partial, path)
    sync_directory(path.parent)


def exchange(one: Path, other: Path) -> None:
    """Let two paths trade places in one step. Raises OSError where the file system cannot do that."""
    system_call("renameat2", _AT_FDCWD, str(one), _AT_FDCWD, str(other), _RENAME_EXCHANGE)


def sync_tree(top: Path) -> None:
    """Sync all files and directories of a tree to disk."""
    for directory, dummy, files in os.walk(top):
        for name in files:
            with open(os.path.join(directory, name), "rb") as file:
                os.fsync(file.fileno())
        sync_directory(Path(directory))


def sync_directory(directory: Path) -> None:
    """Sync a directory, so that its renamed, created and removed entries survive a power cut."""
    handle = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


def write_with_holes(file: t.BinaryIO, chunks: t.Iterable[bytes]) -> None:
    """Write chunks to an empty file, with a hole for each that is all zeros, as most of a WAL segment is."""
    for chunk in chunks:
        if is_zeros(chunk):
            file.seek(len(chunk), os.SEEK_CUR)
        else:
            file.write(chunk)
    file.truncate()
