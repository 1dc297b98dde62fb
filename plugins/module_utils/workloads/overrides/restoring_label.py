# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service that is stopped while its data is replaced. Pure; docs/data_format.md has the format."""

from __future__ import annotations

import json
import typing as t

from ...engine.model import Json
from ...engine.placement import constraints_of
from .record_label import record_in

RESTORING = "quorate.swarm.restoring"
_VERSION = 1
_NOTES = ("former_nodes", "former_constraints", "replicas")


def _record_of(spec: Json) -> Json | None:
    return record_in(spec, RESTORING, version=_VERSION, keys={"point", "nodes"}, damaged="the service")


def restored_point(spec: Json) -> str:
    """The ID of the recovery point that an unfinished run was restoring; empty if there is none."""
    record = _record_of(spec)
    return str(record["point"]) if record else ""


def excluded_nodes(spec: Json) -> list[str]:
    """The IDs of the nodes on which an unfinished run has stopped a global service."""
    record = _record_of(spec)
    return list(record["nodes"]) if record else []


def recorded_notes(spec: Json) -> dict[str, t.Any]:
    """What an unfinished run has noted: C(former_nodes), C(former_constraints) and C(replicas), each only if it matters."""
    record = _record_of(spec) or {}
    return {name: record[name] for name in _NOTES if name in record}


def being_restored(services: t.Iterable[Json]) -> list[str]:
    """The names of the services of the API that a running or interrupted restore has stopped."""
    return sorted(each["Spec"]["Name"] for each in services if RESTORING in (each["Spec"].get("Labels") or {}))


def with_restoring(spec: Json, point: str, nodes: t.Sequence[str] = (), notes: Json | None = None) -> dict[str, t.Any]:
    """A spec with the label, and without tasks on these nodes."""
    free = without_restoring(spec)
    record = {"version": _VERSION, "point": point, "nodes": list(nodes), **(notes or {})}
    label = json.dumps(record, separators=(",", ":"))
    labelled = {**free, "Labels": {**free["Labels"], RESTORING: label}}
    return with_constraints(labelled, [*constraints_of(free), *(f"node.id!={node}" for node in nodes)])


def without_restoring(spec: Json) -> dict[str, t.Any]:
    constraints = constraints_of(spec)[::-1]
    for added in (f"node.id!={node}" for node in excluded_nodes(spec)):
        if added in constraints:
            constraints.remove(added)
    labels = {name: value for name, value in (spec.get("Labels") or {}).items() if name != RESTORING}
    return with_constraints({**spec, "Labels": labels}, constraints[::-1])


def with_constraints(spec: Json, constraints: t.Sequence[str]) -> dict[str, t.Any]:
    if list(constraints) == constraints_of(spec):
        return dict(spec)
    placement = {**(spec["TaskTemplate"].get("Placement") or {}), "Constraints": list(constraints)}
    return {**spec, "TaskTemplate": {**spec["TaskTemplate"], "Placement": placement}}
