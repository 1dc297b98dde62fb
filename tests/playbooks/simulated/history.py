# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_history."""

from __future__ import annotations

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.raft.timeline.earlier_state import (
    EarlierState,
    StateDifference,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.history import HistoryEvent, HistoryResult
from simulated.backup import read_archive
from simulated.call import Call
from simulated.facts import FAR


def swarm_history(call: Call) -> Json:
    """Somebody has removed a secret."""
    if call.options["archive"]:
        read_archive(call, call.options["archive"])
    event = HistoryEvent(
        index=7, time=FAR, until="", action="remove", kind="secrets", id="x", name="password", changes={}, stack=None
    )
    undo = EarlierState(FAR, "6", ["secret/password"], [StateDifference("secret", "password", "removed")])
    limits = {"older": 0, "read_since": FAR, "read_until": FAR, "missing": 0, "sealed": 0}
    return encode(HistoryResult([event], unmatched=[], undo=undo if call.options["undo"] else None, **limits))
