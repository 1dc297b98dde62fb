# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Match the nodes that a swarm had to those that it, or another swarm, has now. Pure."""

from __future__ import annotations

import re
import typing as t

from .model import Node

Json = t.Dict[str, t.Any]

_ON_A_NODE = re.compile(r"(\s*node\.(id|hostname)\s*[=!]=\s*)(.*?)\s*", re.IGNORECASE)


def constraint_changes(service: str, pairs: t.Iterable[tuple[str, str]]) -> list[str]:
    """A line of a plan for each of these old and new constraints that differ."""
    return [
        f"service {service} will get the constraint {new} instead of {old}. Change your stack file too"
        for old, new in pairs
        if old != new
    ]


class Successors:
    """A node that joins again gets a new ID, so nodes are matched by host name where their ID is gone.

    Args:
        hostnames: Of the former nodes, by ID.
        nodes: The present nodes.
        renamed: New host names, by former ones.
    """

    def __init__(self, hostnames: t.Mapping[str, str], nodes: t.Sequence[Node], renamed: t.Mapping[str, str]) -> None:
        self._hostnames, self._nodes, self._renamed = hostnames, nodes, renamed

    def hostname_of(self, former_id: str) -> str:
        """The former host name of a node, or its ID where that is unknown."""
        return self._hostnames.get(former_id) or former_id

    def of(self, former_id: str) -> Node | None:
        """The node in the place of a former one; None when there is none, or several have its host name."""
        hostname = self.hostname_of(former_id)
        itself = [node for node in self._nodes if node.id == former_id and hostname not in self._renamed]
        namesakes = [node for node in self._nodes if node.hostname == self._renamed.get(hostname, hostname)]
        for candidates in (_ready(itself), _ready(namesakes), itself, namesakes):
            if len(candidates) == 1:
                return candidates[0]
        return None

    def carry_over(self, spec: Json) -> tuple[Json, list[str]]:
        """Return a service spec whose constraints name the present nodes, and a line for each that was changed or is stale."""
        placement = spec["TaskTemplate"].get("Placement") or {}
        results = [self._constraint(constraint) for constraint in placement.get("Constraints") or ()]
        lines = [line for dummy, line in results if line]
        if not lines:
            return spec, []
        placement = {**placement, "Constraints": [constraint for constraint, dummy in results]}
        return {**spec, "TaskTemplate": {**spec["TaskTemplate"], "Placement": placement}}, lines

    def _constraint(self, constraint: str) -> tuple[str, str]:
        match = _ON_A_NODE.fullmatch(constraint)
        if match is None:
            return constraint, ""
        prefix, value = match[1], match[3].lower()
        if match[2].lower() == "hostname":
            name = next((new for old, new in self._renamed.items() if old.lower() == value), "")
            if not name:
                return constraint, ""
            return f"{prefix}{name}", f"constraint {prefix}{name} instead of {constraint}"
        node = self.of(value)
        if node is None:
            return (
                constraint,
                f"constraint {constraint} for the node {self.hostname_of(value)}, which is not in this swarm",
            )
        if node.id == value:
            return constraint, ""
        return f"{prefix}{node.id}", f"constraint {prefix}{node.id} ({node.hostname}) instead of {constraint}"


def _ready(nodes: t.Iterable[Node]) -> list[Node]:
    return [node for node in nodes if node.state == "ready"]
