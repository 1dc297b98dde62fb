# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether and how the tasks of a service can be moved to given nodes. Pure. Slots map to node IDs."""

from __future__ import annotations

import collections
import typing as t

from ..encoding import Json
from .overrides.hold_label import HOLD
from .overrides.parking_label import PARKED
from .overrides.placing_label import placing_record
from .overrides.restoring_label import RESTORING

_BUSY = {
    HOLD: "an operation holds its tasks",
    PARKED: "it is parked",
    RESTORING: "a run of restore_data or move_data has not finished",
}
#: Stands for the node of a slot whose task Swarm leaves down. Only scaling to 0 frees such a slot.
ABANDONED = ""


def can_move_alone(occupied: t.Mapping[int, str], wanted: t.Mapping[int, str]) -> bool:
    """Whether some tasks of a service can move to the wanted nodes while its other tasks keep running.

    Swarm has no placement per slot. So the tasks that move must be on nodes that can be excluded, and a limit of replicas
    per node must leave room on their target only.
    """
    if ABANDONED in occupied.values():
        return False
    moving = [slot for slot in wanted if occupied.get(slot) != wanted[slot]]
    targets = {wanted[slot] for slot in moving}
    counts = collections.Counter(wanted.values())
    if len(targets) > 1 or any(occupied.get(slot) in counts for slot in moving):
        return False
    return not targets or all(count == max(counts.values()) for node, count in counts.items() if node not in targets)


def why_unmovable(spec: Json, occupied: t.Mapping[int, str], wanted: t.Mapping[int, str]) -> str:
    """Say why the tasks of a service cannot be moved, whatever the state of the nodes. Empty if they can."""
    if "Replicated" not in spec["Mode"]:
        return "it is not a replicated service"
    for label, reason in _BUSY.items():
        if label in (spec.get("Labels") or {}):
            return reason
    record = placing_record(spec)
    replicas = record.replicas if record else spec["Mode"]["Replicated"].get("Replicas") or 0
    if replicas != len(wanted):
        return f"it has {replicas} replicas, and a node is known for {len(wanted)}"
    if sorted(wanted) != list(range(1, replicas + 1)) and not can_move_alone(occupied, wanted):
        return "all its tasks would have to restart, and would get other slot numbers"
    return ""
