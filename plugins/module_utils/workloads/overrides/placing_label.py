# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service whose tasks a run is placing on their nodes. Pure."""

from __future__ import annotations

import collections
import json
import typing as t

from .record_label import Json, record_in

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


#: The ID of a node for each slot.
Slots = t.Mapping[int, str]


def without_placing(spec: Json) -> Json:
    """A spec without the temporary changes of an unfinished run."""
    record = placing_record(spec)
    if record is None:
        return spec
    labels = {name: value for name, value in spec["Labels"].items() if name != PLACING}
    return _changed(spec, labels, record["replicas"], record["placement"])


def confined(spec: Json, slots: Slots, placed: Slots, node_ids: t.Iterable[str], *, per_node: int = 0) -> Json:
    """The temporary spec with which a service has the tasks C(placed), on its way to C(slots).

    Args:
        spec: The final spec.
        node_ids: All nodes of the swarm. Constraints have no "or", so several nodes are chosen by excluding the others.
        per_node: The limit of replicas per node; by default what C(placed) needs.
    """
    placement = spec["TaskTemplate"].get("Placement") or {}
    record = {"version": VERSION, "replicas": len(slots), "placement": placement, "nodes": slots}
    counts = collections.Counter(placed.values())
    added = [f"node.id!={node_id}" for node_id in sorted(node_ids) if counts and node_id not in counts]
    temporary = {
        **placement,
        "Constraints": [*(placement.get("Constraints") or ()), *added],
        "MaxReplicas": per_node or max(counts.values(), default=0),
    }
    labels = {**(spec.get("Labels") or {}), PLACING: json.dumps(record, sort_keys=True)}
    return _changed(spec, labels, len(placed), temporary)


def _changed(spec: Json, labels: Json, replicas: int, placement: Json) -> Json:
    template = {**spec["TaskTemplate"], "Placement": placement}
    return {**spec, "Labels": labels, "Mode": {"Replicated": {"Replicas": replicas}}, "TaskTemplate": template}
