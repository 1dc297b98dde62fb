# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Edits of a service spec that several temporary changes share. Pure: each returns a changed copy."""

from __future__ import annotations

import typing as t

from ...encoding import Json
from ...engine.services.placement import constraints_of
from .record_label import labels_of


def with_label(spec: Json, label: str, value: str) -> dict[str, t.Any]:
    return {**spec, "Labels": {**labels_of(spec), label: value}}


def without_label(spec: Json, label: str) -> dict[str, t.Any]:
    return {**spec, "Labels": {name: value for name, value in labels_of(spec).items() if name != label}}


def with_replicas(spec: Json, replicas: int) -> dict[str, t.Any]:
    return {**spec, "Mode": {"Replicated": {"Replicas": replicas}}}


def placement_of(spec: Json) -> dict[str, t.Any]:
    return dict(spec["TaskTemplate"].get("Placement") or {})


def with_placement(spec: Json, placement: Json) -> dict[str, t.Any]:
    return {**spec, "TaskTemplate": {**spec["TaskTemplate"], "Placement": dict(placement)}}


def with_constraints(spec: Json, constraints: t.Sequence[str]) -> dict[str, t.Any]:
    """Replace the constraints. An empty list is left out, as the API does.

    An empty placement stays: an update that removes it can crash the leader.
    """
    if list(constraints) == constraints_of(spec):
        return dict(spec)
    placement = {**placement_of(spec), "Constraints": list(constraints)}
    if not constraints:
        del placement["Constraints"]
    return with_placement(spec, placement)


def with_added_constraints(spec: Json, added: t.Iterable[str]) -> dict[str, t.Any]:
    return with_constraints(spec, [*constraints_of(spec), *added])


def without_added_constraints(spec: Json, added: t.Iterable[str]) -> dict[str, t.Any]:
    """Remove the last occurrence of each constraint. An identical one that the user wrote comes earlier, and stays."""
    last_first = constraints_of(spec)[::-1]
    for constraint in added:
        if constraint in last_first:
            last_first.remove(constraint)
    return with_constraints(spec, last_first[::-1])


def exclusions(node_ids: t.Iterable[str]) -> list[str]:
    """Return the constraints that keep tasks off these nodes."""
    return [f"node.id!={node_id}" for node_id in node_ids]
