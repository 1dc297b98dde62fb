# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The constraints that keep a service with its data after a move. Pure."""

import re
import typing as t

from ....module_utils.engine.model import Node
from ....module_utils.workloads.move_record import home_constraint
from ....module_utils.workloads.node_constraints import NodeReference, is_pin, with_node


def without_pins(service: str, constraints: t.Iterable[str]) -> list[str]:
    """Remove the constraints that only name the present nodes of a service."""
    return [
        constraint
        for constraint in constraints
        if not is_pin(constraint) and "".join(constraint.split()) != home_constraint(service)
    ]


def pinned(
    service: str, constraints: t.Sequence[str], homes: t.Sequence[str], nodes: t.Mapping[str, Node]
) -> list[str]:
    """Return the constraints that confine a service to these node IDs.

    An existing pin keeps its form, and only its node changes.
    """
    others = without_pins(service, constraints)
    if len(homes) > 1:
        return [*others, home_constraint(service)]
    node = nodes[homes[0]]
    former = next(filter(is_pin, constraints), "node.hostname==NAME")
    namesakes = [other for other in nodes.values() if other.hostname.lower() == node.hostname.lower()]
    if NodeReference.of(former).node_id:
        return [*others, with_node(former, node.id)]
    if len(namesakes) == 1 and re.fullmatch(r"[\w.-]+", node.hostname, re.ASCII):
        return [*others, with_node(former, node.hostname)]
    return [*others, f"node.id=={node.id}"]
