# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Placement constraints that name a node, and what they become when another node replaces it. Pure."""

from __future__ import annotations

import dataclasses
import re
import typing as t

from .. import say
from ..encoding import Json
from ..engine.services.placement import constraints_of
from .node_map import NodeMap
from .overrides.spec_edits import with_constraints

#: Swarm ignores case, and white space around the key and the value (moby/swarmkit manager/constraint).
_ON_A_NODE = re.compile(r"(\s*node\.(id|hostname)\s*[=!]=\s*)(.*?)(\s*)", re.IGNORECASE)


@dataclasses.dataclass(frozen=True)
class NodeReference:
    """What a constraint names. Both fields are in lower case, and empty if it does not name a node that way."""

    node_id: str = ""
    hostname: str = ""

    @classmethod
    def of(cls, constraint: str) -> NodeReference:
        match = _ON_A_NODE.fullmatch(constraint)
        if match is None:
            return cls()
        return cls(node_id=match[3].lower()) if match[2].lower() == "id" else cls(hostname=match[3].lower())


def is_pin(constraint: str) -> bool:
    """Whether a constraint demands one node by its ID or its host name."""
    return "==" in constraint and NodeReference.of(constraint) != NodeReference()


def with_node(constraint: str, name: str) -> str:
    """Replace the node ID or host name in a constraint, and keep the rest as the user wrote it."""
    match = _ON_A_NODE.fullmatch(constraint)
    return f"{match[1]}{name}{match[4]}" if match else constraint


def constraint_changes(service: str, pairs: t.Iterable[tuple[str, str]]) -> list[str]:
    """Return a line of the plan for each pair of an old and a new constraint that differ."""
    return [
        f"service {service} will get the constraint {new} instead of {old}. Change your stack file too"
        for old, new in pairs
        if old != new
    ]


def with_current_nodes(spec: Json, nodes: NodeMap) -> tuple[Json, list[str]]:
    """Return a service spec whose constraints name the present nodes, and a message for each changed or stale constraint."""
    results = [_carried_over(constraint, nodes) for constraint in constraints_of(spec)]
    lines = [line for dummy, line in results if line]
    return with_constraints(spec, [constraint for constraint, dummy in results]), lines


def _carried_over(constraint: str, nodes: NodeMap) -> tuple[str, str]:
    named = NodeReference.of(constraint)
    if nodes.new_hostname(named.hostname):
        new = with_node(constraint, nodes.new_hostname(named.hostname))
        return new, f"constraint {new} instead of {constraint}"
    if not named.node_id:
        return constraint, ""
    node = nodes.of(named.node_id)
    if node is None:
        hostname = nodes.hostname_of(named.node_id)
        return constraint, f"constraint {constraint} for the node {hostname}, which is not in this swarm"
    if node.id == named.node_id:
        return constraint, ""
    new = with_node(constraint, node.id)
    return new, say.text("constraint {} ({}) instead of {}", new, say.node(node.hostname), constraint)
