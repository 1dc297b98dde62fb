# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mount a file system for this process and its children only. The kernel unmounts it when they end, even by a kill.

The system call keeps the options, which may have a password, out of any command line, and needs no mount helper.
"""

from __future__ import annotations

import functools
import typing as t
from pathlib import Path

from .system_calls import system_call

_CLONE_NEWNS = 0x20000
_MS_REC = 0x4000
_MS_SLAVE = 0x80000
#: The options of mount(8) that set and clear each flag of mount(2). All others go to the file system.
_FLAGS = {
    0x1: ("ro", "rw"),
    0x2: ("nosuid", "suid"),
    0x4: ("nodev", "dev"),
    0x8: ("noexec", "exec"),
    0x10: ("sync", "async"),
    0x40: ("mand", "nomand"),
    0x80: ("dirsync",),
    0x400: ("noatime", "atime"),
    0x800: ("nodiratime", "diratime"),
    0x200000: ("relatime", "norelatime"),
    0x1000000: ("strictatime", "nostrictatime"),
    0: ("defaults", "private", "rprivate", "shared", "rshared", "slave", "rslave", ""),
}


def mount(origin: str, point: Path, file_system: str, options: t.Iterable[str]) -> None:
    """Mount a file system in a private mount namespace. Call it from the main thread. Raises OSError."""
    flags = 0
    own = []
    for option in options:
        flag = next((flag for flag, names in _FLAGS.items() if option in names), None)
        if flag is None:
            own.append(option)
        elif option == _FLAGS[flag][0]:
            flags |= flag
        else:
            flags &= ~flag
    _enter_own_namespace()
    system_call("mount", origin, str(point), file_system, flags, ",".join(own))


@functools.cache
def _enter_own_namespace() -> None:
    """Enter a new mount namespace. With slave propagation it follows the host's unmounts, and keeps no mount busy."""
    system_call("unshare", _CLONE_NEWNS)
    system_call("mount", "none", "/", "", _MS_REC | _MS_SLAVE, "")
