# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolve paths of this host without waiting for a network share whose server is down.

Any access to such a share blocks until the server returns. A share that answers is read like a local disk, because it
may contain symbolic links.
"""

from __future__ import annotations

import contextlib
import functools
import os
import subprocess
import time
import typing as t
from pathlib import Path

from ...engine.services.storage import is_network_file_system
from ...host import mounts as mount_table
from .routes import walk

#: Seconds in which a share must answer.
PATIENCE = 5.0


class _Shares:
    """The network mounts of this host. They are probed once, when a path first leads to one of them."""

    def __init__(self) -> None:
        mounts = mount_table.mount_points()
        self.points = {str(point) for point, kind in mounts.items() if is_network_file_system(kind)} - {"/"}
        self.awaited: set[str] = set()

    def is_stalled_point(self, path: str) -> bool:
        return path in self.points and path not in self.awaited and path not in self._answering

    @functools.cached_property
    def _answering(self) -> set[str]:
        return _probe(self.points)


@functools.cache
def _shares() -> _Shares:
    return _Shares()


def real_path(path: Path | str, *, wait: bool = False) -> Path:
    """Resolve the symbolic links in a path, which need not exist. The part on a stalled share stays as it is written.

    Args:
        wait: The caller needs the content. The shares on the way no longer count as stalled, however slow they are.
    """
    shares = _shares()
    if not shares.points:
        return Path(os.path.realpath(path))

    def link_at(entry: Path) -> str:
        if wait and str(entry) in shares.points:
            shares.awaited.add(str(entry))
        return os.readlink(entry) if not _is_on_stalled_share(entry) and os.path.islink(entry) else ""

    return walk(Path(path).absolute(), link_at)[-1]


def is_stalled(path: Path | str) -> bool:
    """Whether a path leads to a share that does not answer."""
    return bool(_shares().points) and _is_on_stalled_share(real_path(path))


def _is_on_stalled_share(real: Path) -> bool:
    return any(is_stalled_point(str(directory)) for directory in (real, *real.parents))


def is_stalled_point(real: str) -> bool:
    """Whether a real path is the mount point of a share that does not answer. Fast enough for each entry of a tree."""
    return _shares().is_stalled_point(real)


def _probe(points: t.Iterable[str]) -> set[str]:
    """Return the mount points that answer statfs(2), which unlike stat(2) is not served from the kernel's cache.

    Each probe is a process without our descriptors, and is not waited for after the kill: it may be unable to end.
    """
    probes = {}
    for point in points:
        probes[point] = subprocess.Popen(  # pylint: disable=ansible-bad-function
            ["stat", "-f", point], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
    deadline = time.monotonic() + PATIENCE
    for probe in probes.values():
        with contextlib.suppress(subprocess.TimeoutExpired):
            probe.wait(max(0.0, deadline - time.monotonic()))
        probe.kill()
    return {point for point, probe in probes.items() if probe.returncode == 0}
