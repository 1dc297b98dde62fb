# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Call the system calls of Linux that Python's standard library does not wrap."""

from __future__ import annotations

import ctypes
import errno
import os


def system_call(name: str, *arguments: str | int) -> None:
    """Call a function of the C library that returns 0 on success. Raises OSError, also if the library lacks it."""
    function = getattr(ctypes.CDLL(None, use_errno=True), name, None)
    if function is None:
        raise OSError(errno.ENOSYS, os.strerror(errno.ENOSYS))
    converted = [
        os.fsencode(argument) if isinstance(argument, str) else ctypes.c_ulong(argument) for argument in arguments
    ]
    if function(*converted):
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
