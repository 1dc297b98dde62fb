# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service whose tasks a run is placing on their nodes. Pure."""

from __future__ import annotations

import typing as t

from ..engine.record_label import Json, record_in

#: Service label, JSON: C(version), the C(replicas) and C(placement) of the final spec, and C(nodes), a node ID for each slot.
PLACING = "quorate.swarm.placing"
VERSION = 1


def placing_record(spec: t.Mapping[str, t.Any]) -> Json | None:
    """Raises Refused if the label is damaged."""
    keys = {"replicas", "placement", "nodes"}
    return record_in(spec, PLACING, version=VERSION, keys=keys, damaged="the service's replicas and constraints")


def recorded_slots(spec: t.Mapping[str, t.Any]) -> dict[int, str]:
    """Where an unfinished run was placing the tasks of a service; empty when none was."""
    record = placing_record(spec)
    return {int(slot): node for slot, node in record["nodes"].items()} if record else {}
