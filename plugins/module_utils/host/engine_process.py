# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the process of an engine, and whether stopping a systemd service could end it."""

from __future__ import annotations

import contextlib
import dataclasses
import os
from pathlib import Path

from .runner import Runner

PROC = Path("/proc")
#: dockerd keeps this database of its data root open until it ends. The PID file and the socket are configurable.
_DATABASE = "volumes/metadata.db"
#: The properties of a unit that list the units which stop with it (systemd.unit(5)).
_STOPPED_WITH = ("Names", "BoundBy", "ConsistsOf", "RequiredBy", "PropagatesStopTo")


@dataclasses.dataclass(frozen=True)
class EngineProcess:
    """A dockerd that uses a data root."""

    pid: str
    data_root: Path

    def is_running(self) -> bool:
        """Whether this process has the data root's database open. False if this user may not see its files."""
        try:
            descriptors = list((PROC / self.pid / "fd").iterdir())
        except OSError:
            return False
        for descriptor in descriptors:
            with contextlib.suppress(OSError):
                # The name comes first, because stat() hangs on a file of a dead NFS server.
                if os.readlink(descriptor).endswith("/metadata.db") and descriptor.samefile(self.data_root / _DATABASE):
                    return True
        return False

    def services(self) -> list[str]:
        """Return the systemd services whose cgroups contain this process, innermost last. Empty in a scope, which anything may make."""
        with contextlib.suppress(OSError):
            lines = (PROC / self.pid / "cgroup").read_text().splitlines()
            paths = dict(line.split(":", 2)[1:] for line in lines)
            groups = (paths.get("name=systemd") or paths.get("", "")).split("/")
            if not groups[-1].endswith(".scope"):
                return [group for group in groups if group.endswith(".service")]
        return []


def find_engine(data_root: Path) -> EngineProcess | None:
    """Return the process of the engine with this data root; None if it is stopped or cannot be seen."""
    for pid in filter(str.isdigit, os.listdir(PROC)):
        process = EngineProcess(pid, data_root)
        with contextlib.suppress(OSError):
            if b"dockerd" in (PROC / pid / "comm").read_bytes() and process.is_running():
                return process
    return None


def foreign_service(run: Runner, process: EngineProcess, service: str) -> str:
    """Return the unit that runs the engine, if stopping `service` and its socket would leave it running; else empty."""
    owners = process.services()
    unit = f"{service}.service"
    if not owners or unit in owners:
        return ""
    # A unit without a process may control the engine with its ExecStop. Only the stop shows whether it does.
    if "exited" in _words(run, {unit}, "SubState") and _words(run, {unit}, "ExecStop"):
        return ""
    stopped: set[str] = set()
    further = {unit, f"{service}.socket"}
    while further:
        stopped |= further
        # systemctl quotes a name with a backslash, and would escape it again and again.
        further = {name for name in _words(run, further, *_STOPPED_WITH) - stopped if "\\" not in name}
    return owners[-1] if stopped.isdisjoint(owners) else ""


def _words(run: Runner, units: set[str], *properties: str) -> set[str]:
    """Return all words in the values of these properties of systemd units."""
    shown = run(["systemctl", "show", f"--property={','.join(properties)}", "--", *sorted(units)])[1]
    return {word for line in shown.splitlines() for word in line.partition("=")[2].split()}
