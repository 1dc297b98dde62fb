# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service that is stopped while its data is replaced. Pure; docs/reference/labels_and_host_files.md has the format."""

from __future__ import annotations

import json
import typing as t

from ...encoding import Json
from ...engine.services.activity import Activity
from .record_label import json_record, labels_of, read_label
from .spec_edits import (
    exclusions,
    with_added_constraints,
    with_label,
    without_added_constraints,
    without_label,
)

RESTORING = "quorate.swarm.restoring"
_VERSION = 1
#: What a service may have been doing before its stop, for which its tasks are not waited for afterwards.
NOT_AWAITED = tuple(activity.value for activity in (Activity.RESTING, Activity.FAILING, Activity.NEVER_STARTED))
_NOTES = ("choice", "activity", "former_nodes", "former_constraints", "replicas")


def _record_of(spec: Json) -> Json | None:
    return read_label(spec, RESTORING, lambda value: json_record(value, {"point": str, "nodes": [str]}, _VERSION))


def restored_point(spec: Json) -> str:
    """Return the ID of the recovery point that an unfinished run was restoring; empty if there is none."""
    record = _record_of(spec)
    return str(record["point"]) if record else ""


def excluded_nodes(spec: Json) -> list[str]:
    """Return the IDs of the nodes on which an unfinished run has stopped a global service."""
    record = _record_of(spec)
    return list(record["nodes"]) if record else []


def recorded_notes(spec: Json) -> dict[str, t.Any]:
    """Return the optional fields that an unfinished run has recorded: former_nodes, former_constraints and replicas."""
    record = _record_of(spec) or {}
    return {name: record[name] for name in _NOTES if name in record}


def being_restored(services: t.Iterable[Json]) -> list[str]:
    """Return the names of the services of the API that a running or interrupted restore has stopped."""
    return sorted(service["Spec"]["Name"] for service in services if RESTORING in labels_of(service["Spec"]))


def with_restoring(spec: Json, point: str, nodes: t.Sequence[str] = (), notes: Json | None = None) -> dict[str, t.Any]:
    """Return a spec with the restoring label, and with constraints that keep its tasks off these nodes."""
    record = {"version": _VERSION, "point": point, "nodes": list(nodes), **(notes or {})}
    labelled = with_label(without_restoring(spec), RESTORING, json.dumps(record, separators=(",", ":")))
    return with_added_constraints(labelled, exclusions(nodes))


def without_restoring(spec: Json) -> dict[str, t.Any]:
    """Return a spec without the label and the constraints of a restore. Raises Refused for an unreadable label."""
    return without_added_constraints(without_label(spec, RESTORING), exclusions(excluded_nodes(spec)))
