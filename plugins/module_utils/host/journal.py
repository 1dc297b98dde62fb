# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the engine's errors from the systemd journal."""

from __future__ import annotations

import re

from .. import say
from ..redaction import redacted
from .runner import Runner

_ROUTINE = re.compile(r'level(=|":")(trace|debug|info|warn)')
_FATAL = re.compile(r'^(panic:|fatal error:|failed to |unable to )|level(=|":")(fatal|panic)')
_PANIC = re.compile(r'level(=|":")panic')
_ERROR = re.compile(r'level(=|":")error')
_OF_SWARM = re.compile(r"^panic|^fatal error|cluster|swarm")
#: Limits the time that a search takes in the journal of an engine that has run for months.
_MOST_LINES = 10000


def logged_failure(run: Runner, unit: str, *, since: float) -> str:
    """Return the line of the journal that says why the engine has exited; empty if there is none."""
    run(["journalctl", "--sync"])
    lines = [line for line in _lines(run, unit, f"--since=@{since:.3f}") if not _ROUTINE.search(line)]
    fatal = [line for line in lines if _FATAL.search(line)]
    return say.quoted(redacted(" ".join(fatal[:1] or lines[-3:])))


def last_failure(run: Runner, unit: str) -> str:
    """Say why the last run of the engine ended. Empty if it was stopped or killed, or the journal cannot be read."""
    newest = run(["journalctl", f"_SYSTEMD_UNIT={unit}", "--lines=1", "--output=export", "--quiet"])[1]
    invocation = re.search(r"^_SYSTEMD_INVOCATION_ID=\w+$", newest, re.MULTILINE)
    lines = _lines(run, unit, invocation[0]) if invocation else []
    fatal = [line for line in lines if _FATAL.search(line)]
    # Go prints a panic that was logged once more, but only as a pointer to the log entry.
    crashes = [line for line in fatal if _PANIC.search(line) or line.startswith(("panic:", "fatal error:"))]
    unformatted = [line for line in lines[-1:] if not re.search(r'level(=|":")|^\d{4}/', line)]  # such as a bad flag
    return next(map(message_of, [*crashes, *reversed(fatal), *unformatted]), "")


def panics(run: Runner, unit: str) -> list[str]:
    """Return the engine's messages of level panic from the newest journal lines of all its runs, oldest first."""
    return [message_of(line) for line in _lines(run, unit) if _PANIC.search(line)]


def recent_lines(run: Runner, unit: str, *, seconds: float) -> list[str]:
    """Return what the engine has logged in the last seconds, oldest first. The lines may contain secrets."""
    return _lines(run, unit, f"--since=-{seconds:.0f}s")


def recent_errors(run: Runner, unit: str, *, seconds: float) -> list[str]:
    """Return the lines of level error that the engine has logged in the last seconds."""
    return [line for line in recent_lines(run, unit, seconds=seconds) if _ERROR.search(line)]


def message_of(line: str) -> str:
    """Quote the fields `msg` and `error` of a log line in text or JSON format, or else the line, without credentials."""
    fields = (re.search(rf'\b{name}(?:=|":)(?:"((?:\\.|[^"\\])*)"|(\S+))', line) for name in ("msg", "error"))
    parts = [(field[1] or field[2] or "").replace('\\"', '"') for field in fields if field]
    return say.quoted(redacted(": ".join(parts) if re.search(r'level(=|":")', line) and parts else line))


def _lines(run: Runner, unit: str, *selection: str) -> list[str]:
    argv = ["journalctl", f"_SYSTEMD_UNIT={unit}", *selection, f"--lines={_MOST_LINES}", "--output=cat", "--quiet"]
    return [line for line in run(argv)[1].splitlines() if line.strip()]


def may_be_caused_by_swarm_state(message: str) -> bool:
    """Whether the swarm state may be the cause of a crash with this message."""
    return bool(_OF_SWARM.search(message))
