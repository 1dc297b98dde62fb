# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a read-only path of this host is small enough to be backed up without being named."""

from __future__ import annotations

import itertools
import re
import stat

from ... import say
from ...host import mounts as mount_table
from ...listing import size_text
from .network import is_on_network
from .shares import real_path
from .trees import entry_sizes, has_content

MOST_BYTES = 10_000_000
MOST_ENTRIES = 1000
MISSING = "it does not exist"
OF_SYSTEM = "it belongs to the operating system"
SPANS_FILE_SYSTEMS = "it contains another file system"
HAS_FILES_AND_MOUNTS = "it contains another file system besides its own files"
#: What monitors read besides the system paths of engine/services/storage.py. Unlike those, a user can select it by name.
_OF_SYSTEM = re.compile(
    r"/usr|/var|/var/lib|/(boot|lib|lib64|usr/lib|usr/lib64|var/lib/docker)(/.*)?"
    r"|/etc/(passwd|group|g?shadow|ssh|docker|systemd)|/var/log/(syslog|messages|secure|auth\.log|kern\.log)"
)
#: The system paths of engine/services/storage.py at which users keep files that a new host lacks.
_OWN_FILES = re.compile(
    r"/(usr/bin|usr/local/bin|usr/share/zoneinfo|etc/ssl/certs)/(?!ca-(certificates|bundle)\.).+|/etc/timezone"
)


def may_be_own_file(source: str) -> bool:
    """Whether a system path gets an optional copy if it is a small regular file."""
    return _OWN_FILES.fullmatch(source) is not None


def is_of_system(source: str) -> bool:
    return _OF_SYSTEM.fullmatch(source) is not None


def why_unfit(source: str) -> str:
    """Say why a path is backed up only if the user names it; empty otherwise. Network storage may hang, and is not read."""
    path = real_path(source)
    if is_of_system(source):
        return OF_SYSTEM
    if is_on_network(path):
        return "it is on a network file system"
    if points := {point for point in mount_table.mount_points() if path in point.parents}:
        return HAS_FILES_AND_MOUNTS if has_content(path, points) else SPANS_FILE_SYSTEMS
    try:
        status = path.stat()
        is_own_directory = stat.S_ISDIR(status.st_mode) and not may_be_own_file(source)
        if not (is_own_directory or stat.S_ISREG(status.st_mode)):
            return OF_SYSTEM
        sizes = list(itertools.islice(entry_sizes(path), MOST_ENTRIES + 1)) if path.is_dir() else [status.st_size]
    except FileNotFoundError:
        return MISSING
    except OSError as error:
        return say.text("it cannot be read ({})", say.quoted(error.strerror))
    if sum(sizes) > MOST_BYTES:
        return f"it is larger than {size_text(MOST_BYTES)}"
    return f"it has more than {MOST_ENTRIES} files and directories" if len(sizes) > MOST_ENTRIES else ""
