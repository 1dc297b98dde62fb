# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from the systemd journal why the engine has failed."""

from __future__ import annotations

import re
import typing as t

if t.TYPE_CHECKING:
    from .daemon import Runner

_ROUTINE = re.compile(r'level(=|":")(trace|debug|info|warn)')
_FATAL = re.compile(r'^(panic:|fatal error:|failed to |unable to )|level(=|":")(fatal|panic)')


def logged_failure(run: Runner, unit: str, *, since: float) -> str:
    """The line of the journal that says why the engine has exited; empty if there is none."""
    run(["journalctl", "--sync"])
    argv = ["journalctl", f"_SYSTEMD_UNIT={unit}", f"--since=@{since:.3f}", "--output=cat", "--quiet"]
    lines = [line for line in run(argv)[1].splitlines() if line.strip() and not _ROUTINE.search(line)]
    fatal = [line for line in lines if _FATAL.search(line)]
    return " ".join(fatal[:1] or lines[-3:])[:1000]
