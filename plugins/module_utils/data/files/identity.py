# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognize a directory of the host again, also when its disk is attached to another host.

A directory keeps its inode number and birth time for life, and no copy of it gets both.
"""

from __future__ import annotations

import contextlib
import ctypes
import hashlib
import os
import struct
from pathlib import Path

from ...engine.services.storage import is_network_file_system
from ...host import mounts as mount_table
from .trees import mount_point_of

MACHINE_ID = Path("/etc/machine-id")
#: The file systems that come with a machine image. All hosts of one image have the same directories there.
_OF_IMAGES = ("/", "/home", "/usr", "/var")
#: From statx(2). The structure is the same on all architectures.
_AT_FDCWD = -100
_STATX_BTIME = 0x800
_STATX = struct.Struct("=I76xqI164x")


def identity_of(path: Path, *, may_be_of_image: bool = True) -> str:
    """Return a digest of the inode and birth time of the directory at a real path; empty without birth times.

    A file has the identity of its directory, because many programs save a file by replacing it.
    """
    born = birth_time(directory_of(path))
    if not born:
        return ""
    facts = f"{directory_of(path).stat().st_ino} {born}".encode()
    if may_be_of_image and mount_point_of(path) in _OF_IMAGES:
        with contextlib.suppress(OSError):
            facts += MACHINE_ID.read_bytes()
    return hashlib.sha256(facts).hexdigest()[:24]


def identities_in(path: Path) -> list[str]:
    """Return the identities of a directory and of the local file systems that are mounted inside it."""
    directories = [path]
    for point, kind in sorted(mount_table.mount_points().items()):
        if path in point.parents and not is_network_file_system(kind):
            directories.append(point)
    return list(filter(None, map(identity_of, directories)))


def birth_time(path: Path) -> int:
    """Return when a file or a directory was created, in nanoseconds since 1970; 0 if that is unknown."""
    statx = getattr(ctypes.CDLL(None), "statx", None)  # since glibc 2.28
    answer = ctypes.create_string_buffer(_STATX.size)
    if statx is None or statx(_AT_FDCWD, os.fsencode(path), 0, _STATX_BTIME, answer):
        return 0
    fields, seconds, nanoseconds = _STATX.unpack(answer.raw)
    return int(seconds * 10**9 + nanoseconds) if fields & _STATX_BTIME else 0


def directory_of(path: Path) -> Path:
    return path.parent if os.path.isfile(path) else path
