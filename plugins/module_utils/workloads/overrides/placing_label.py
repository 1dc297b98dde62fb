# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service whose tasks a run is placing on their nodes. Pure; docs/reference/labels_and_host_files.md has the format.

Unlike the other labels, it records the whole placement and the replica count, and its undo writes both back. So it matters
whether another temporary change was made before or after it: holds and parking always come after it, all others before.
"""

from __future__ import annotations

import collections
import dataclasses
import json
import typing as t

from ...encoding import Json
from ...engine.services.placement import constraints_of
from ...errors import Refused
from .hold_label import without_hold
from .parking_label import without_parking
from .record_label import json_record, labels_of, read_label
from .spec_edits import exclusions, placement_of, with_label, with_placement, with_replicas, without_label

PLACING = "quorate.swarm.placing"
VERSION = 1
#: The ID of a node for each slot.
Slots = t.Mapping[int, str]


@dataclasses.dataclass(frozen=True)
class Placing:
    """The replicas and the placement of the final spec, and the node of each slot."""

    replicas: int
    placement: Json
    nodes: Slots


def _parse(value: str) -> Placing:
    record = json_record(value, {"replicas": int, "placement": dict, "nodes": {str: str}}, VERSION)
    nodes = {int(slot): node for slot, node in record["nodes"].items()}
    return Placing(record["replicas"], record["placement"], nodes)


def placing_record(spec: Json) -> Placing | None:
    """Read the placing label of a service. Raises Refused for an unreadable label."""
    return read_label(spec, PLACING, _parse)


def recorded_slots(spec: Json) -> dict[int, str]:
    """Return the node ID of each slot that an unfinished run was placing; empty if there is no such run."""
    record = placing_record(spec)
    return dict(record.nodes) if record else {}


def require_not_placing(spec: Json, attempted: str) -> None:
    """Refuse a change of the replicas or the placement that the end of the placing would overwrite."""
    if PLACING in labels_of(spec):
        cause = f"another run is placing the tasks of {spec['Name']}"
        raise Refused(attempted, cause, "Run again when it has ended. If it was interrupted, see quorate.swarm.health")


def without_placing(spec: Json) -> dict[str, t.Any]:
    """Return a spec with its recorded placement and replicas back, and without any hold or parking, which the placing replaces."""
    record = placing_record(spec)
    if record is None:
        return dict(spec)
    free = without_label(without_hold(without_parking(spec)), PLACING)
    return with_replicas(with_placement(free, record.placement), record.replicas)


def confined(
    spec: Json, slots: Slots, placed: Slots, node_ids: t.Iterable[str], *, per_node: int = 0
) -> dict[str, t.Any]:
    """Return the temporary spec that runs only the tasks `placed`, and records all `slots` in the label.

    Args:
        spec: The final spec. A hold, a parking or an earlier placing of it is replaced.
        node_ids: All nodes of the swarm. Constraints have no "or", so several nodes are chosen by excluding the others.
        per_node: The limit of replicas per node; by default what `placed` needs.
    """
    final = without_placing(without_hold(without_parking(spec)))
    record = {"version": VERSION, "replicas": len(slots), "placement": placement_of(final), "nodes": slots}
    counts = collections.Counter(placed.values())
    unused = sorted(set(node_ids) - counts.keys()) if placed else []
    temporary = {
        **placement_of(final),
        "Constraints": [*constraints_of(final), *exclusions(unused)],
        "MaxReplicas": per_node or max(counts.values(), default=0),
    }
    labelled = with_label(final, PLACING, json.dumps(record, sort_keys=True))
    return with_replicas(with_placement(labelled, temporary), len(placed))
