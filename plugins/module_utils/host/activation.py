# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect what can start a stopped engine: a connection to its socket (systemd socket activation), or another unit."""

from __future__ import annotations

import contextlib
import os
import re
from pathlib import Path

from . import daemon

_STOPPED = ("inactive", "failed", "deactivating")


def would_start_engine(run: daemon.Runner, service: str, docker_host: str) -> bool:
    """Whether a connection to this address would start the engine: its service is stopped, and its socket unit listens there.

    No command is run while the default engine is running.
    """
    scheme, dummy, path = docker_host.partition("://")
    if scheme not in ("unix", "http+unix") or not daemon.has_systemd():
        return False
    path = os.path.realpath("/" + path.lstrip("/"))
    if not os.path.exists(path) or (service == "docker" and _is_running()):
        return False
    shown = run(["systemctl", "show", "--property=ActiveState,Listen", f"{service}.socket", f"{service}.service"])[1]
    states = re.findall(r"^ActiveState=(.*)", shown, re.MULTILINE)
    listened = re.findall(r"^Listen=(/.*) \(Stream\)", shown, re.MULTILINE)
    is_dormant = len(states) == 2 and states[0] == "active" and states[1] in _STOPPED
    return is_dormant and path in map(os.path.realpath, listened)


def active_units(run: daemon.Runner, service: str) -> list[str]:
    """Return the systemd units that run the engine, are about to, or can start it. Empty without systemd."""
    if not daemon.has_systemd():
        return []
    units = [f"{service}.socket", f"{service}.service", f"{daemon.STARTER}.timer", f"{daemon.SWITCH}.service"]
    shown = run(["systemctl", "show", "--property=ActiveState", *units])[1]
    states = re.findall(r"^ActiveState=(.*)", shown, re.MULTILINE)
    return [unit for unit, state in zip(units, states) if state not in ("inactive", "failed")]


def _is_running() -> bool:
    """Whether the PID file names a dockerd. An engine that was killed leaves the file behind."""
    with contextlib.suppress(OSError, ValueError):
        return Path("/proc", str(int(daemon.PID_FILE.read_bytes())), "comm").read_bytes() == b"dockerd\n"
    return False
