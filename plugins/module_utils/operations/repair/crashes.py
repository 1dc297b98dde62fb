# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explain the crash of an engine whose files are intact, from its journal."""

from __future__ import annotations

import dataclasses
import re

from ...host import journal
from ...module import Host

#: The leader's heartbeat names an entry that this member once acknowledged, and now lacks (etcd raft/log.go, commitTo).
_BEHIND = re.compile(r"tocommit\((\d+)\) is out of range \[lastIndex\((\d+)\)\]")


@dataclasses.dataclass(frozen=True)
class Rollback:
    """A raft log that is shorter than the leader knows it to be, as after a return to a snapshot of the machine."""

    message: str  #: the engine's panic
    missing_entries: int  #: at least so many


def logged_rollback(host: Host, last_index: int) -> Rollback | None:
    """Find in the journal the engine's panic that its raft log, which ends at `last_index`, was rolled back.

    It need not be in the last run: systemd starts the engine again, and with autolock that one waits for its key.
    """
    if not host.daemon.systemd:
        return None
    for message in reversed(journal.panics(host.run, _unit(host))):
        found = _BEHIND.search(message)
        if found and int(found[2]) == last_index:
            return Rollback(message, int(found[1]) - last_index)
    return None


def last_crash(host: Host) -> str:
    """Return the message with which the engine has ended; empty if it logged none."""
    return journal.last_failure(host.run, _unit(host))


def _unit(host: Host) -> str:
    return f"{host.params['service_name']}.service"
