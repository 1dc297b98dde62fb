# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take the flock(2) locks that serialize the operations on one host."""

from __future__ import annotations

import fcntl
import typing as t

from ansible.module_utils.common.warnings import warn

from ..errors import TimedOut
from ..wait import wait_for


def try_lock(file: t.IO[t.Any] | int, kind: int = fcntl.LOCK_EX) -> bool:
    """Lock a file without blocking. Returns False if another process holds a conflicting lock."""
    try:
        fcntl.flock(file, kind | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def wait_for_lock(acquire: t.Callable[[], bool], timeout: float) -> bool:
    """Call `acquire` until it succeeds, and warn the operator if that took a wait. Returns False after `timeout` seconds."""
    if acquire():
        return True
    try:
        wait_for(acquire, bool, attempted="get the lock", timeout=timeout)
    except TimedOut:
        return False
    warn("Waited for another quorate.swarm operation on this host to finish.")
    return True
