# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a tree's timestamps can show that its files are unchanged (docs/development/mechanisms.md)."""

from __future__ import annotations

import time
import typing as t
from pathlib import Path

from ...host import mounts as mount_table
from ..files import trees

#: These set the ctime at the first write to a mapped page after it has been flushed, and have no other clients.
_TRUSTED = ("ext4", "xfs", "btrfs")
#: Seconds that a write may go on after it has set the ctime.
WRITE_TIME = 5.0
#: Nanoseconds by which the clock may be set without a consequence. It is well within WRITE_TIME.
_SMALL_STEP = 500_000_000
#: Linux's value, for a Python that was built against old headers, as portable builds are.
_CLOCK_BOOTTIME: int = getattr(time, "CLOCK_BOOTTIME", 7)


class ClockIdentity(t.NamedTuple):
    """A value that changes when the host reboots or its clock is set. Slewing does not change it."""

    boot: str
    booted_at: int  #: nanoseconds since 1970

    @classmethod
    def now(cls) -> ClockIdentity:
        boot = Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()
        return cls(boot, time.time_ns() - time.clock_gettime_ns(_CLOCK_BOOTTIME))

    @property
    def is_current(self) -> bool:
        now = ClockIdentity.now()
        return now.boot == self.boot and abs(now.booted_at - self.booted_at) < _SMALL_STEP


def _file_systems(root: Path) -> dict[Path, str]:
    """Return the type of the file system of a tree, and of each that is mounted inside it."""
    points = mount_table.mount_points()
    inner = {point: kind for point, kind in points.items() if root in point.parents and point.exists()}
    return {root: points.get(Path(trees.mount_point_of(root)), "an unknown file system"), **inner}


def why_untrusted(root: Path) -> str:
    """Say why the timestamps of a tree prove nothing, as a clause; empty if they can be trusted."""
    for path, kind in _file_systems(root).items():
        if kind not in _TRUSTED:
            return f"timestamps on {kind} do not prove that a file is unchanged"
        if path.stat().st_ctime_ns % 10**9 == 0:
            return "its file system has timestamps of whole seconds"
    return ""


def set_barrier(root: Path) -> int:
    """Flush a tree's file systems, and return a time such that any later change to an entry with an older ctime updates that ctime."""
    barrier = time.time_ns() - int(WRITE_TIME * 1e9)
    for path in _file_systems(root):
        trees.flush(path)
    return barrier
