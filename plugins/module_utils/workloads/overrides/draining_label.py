# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service that is kept off the nodes of a drain. Pure; docs/reference/labels_and_host_files.md has the format."""

from __future__ import annotations

import re
import typing as t

from ...encoding import Json
from .placing_label import require_not_placing
from .record_label import read_label
from .spec_edits import exclusions, with_added_constraints, with_label, without_added_constraints, without_label

DRAINING = "quorate.swarm.leaves"


def _parse(value: str) -> list[str]:
    if not re.fullmatch(r"[\w-]+( [\w-]+)*", value):
        raise ValueError("not a list of node IDs")
    return value.split()


def drained_nodes(spec: Json) -> list[str]:
    """Return the IDs of the nodes that a drain has excluded. Raises Refused for an unreadable label."""
    return read_label(spec, DRAINING, _parse) or []


def with_draining(spec: Json, node_ids: t.Iterable[str]) -> dict[str, t.Any]:
    """Return a spec that keeps tasks off these nodes, in place of the nodes of an earlier drain. Raises Refused."""
    require_not_placing(spec, "move tasks off the nodes to drain")
    excluded = sorted(node_ids)
    labelled = with_label(without_draining(spec), DRAINING, " ".join(excluded))
    return with_added_constraints(labelled, exclusions(excluded))


def without_draining(spec: Json) -> dict[str, t.Any]:
    """Return a spec without the label and the constraints of a drain. Raises Refused for an unreadable label."""
    return without_added_constraints(without_label(spec, DRAINING), exclusions(drained_nodes(spec)))
