# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cgroup freezer of a container, for the moments in which the engine cannot operate it.

Engine 20.10 deadlocks if a pause catches an exec that is starting (docs/development/swarm_behaviour.md, Pause).
"""

from __future__ import annotations

import contextlib
import shlex
from dataclasses import dataclass
from pathlib import Path

from ... import say
from ...errors import CopyFailed
from ...wait import watch

_CGROUPS = Path("/sys/fs/cgroup")
_ATTEMPTS = 10


@dataclass(frozen=True)
class _Interface:
    """The control files and values of a cgroup version (Linux documentation: freezer-subsystem, cgroup-v2)."""

    control: str
    frozen: str
    thawed: str
    report: str
    all_frozen: str


_V1 = _Interface("freezer.state", "FROZEN", "THAWED", report="freezer.state", all_frozen="FROZEN")
_V2 = _Interface("cgroup.freeze", "1", "0", report="cgroup.events", all_frozen="frozen 1")


class Freezer:
    """Freezes and thaws the processes of one container, without the engine's knowledge."""

    def __init__(self, directory: Path, interface: _Interface) -> None:
        self._directory = directory
        self._interface = interface

    @classmethod
    def of(cls, container_id: str, pid: int, *, cgroups: Path = _CGROUPS, proc: Path = Path("/proc")) -> Freezer | None:
        """Find a container's freezer through one of its processes.

        Returns None unless that process is in a cgroup named after the container.
        """
        try:
            lines = (proc / str(pid) / "cgroup").read_text().splitlines()
        except OSError:
            return None
        paths = {}
        for line in lines:
            dummy, controllers, path = line.split(":", 2)
            paths[controllers] = path
        for controller, interface in (("freezer", _V1), ("", _V2)):
            inner = cgroups / controller / paths.get(controller, "").lstrip("/")
            for directory in reversed([inner, *inner.parents]):
                if container_id in directory.name and (directory / interface.control).exists():
                    return cls(directory, interface)
        return None

    def thaw(self) -> None:
        self._write(self._interface.thawed)

    def freeze(self) -> None:
        """Freeze all processes, and wait until they are frozen. On failure, thaws them and raises CopyFailed."""
        for dummy in range(_ATTEMPTS):
            self._write(self._interface.frozen)
            if watch(self._is_frozen, bool, first=False, timeout=1):
                return
            self.thaw()  # a process may be waiting for one that is frozen already
        cause = "some of its processes do not stop"
        raise CopyFailed("freeze a container", cause, "Check the disks of the host, or use a dump command")

    @property
    def thaw_command(self) -> str:
        return self._command(self._interface.thawed)

    @property
    def freeze_command(self) -> str:
        return self._command(self._interface.frozen)

    def _command(self, word: str) -> str:
        return f"echo {word} > {shlex.quote(str(self._directory / self._interface.control))}"

    def _write(self, word: str) -> None:
        try:
            with contextlib.suppress(FileNotFoundError):  # the container has ended
                (self._directory / self._interface.control).write_text(word)
        except OSError as error:
            raise CopyFailed(
                f"write to {self._directory}", say.quoted(error.strerror), "Run the task with become"
            ) from error

    def _is_frozen(self) -> bool:
        try:
            return self._interface.all_frozen in (self._directory / self._interface.report).read_text().splitlines()
        except FileNotFoundError:  # the container has ended
            return True
