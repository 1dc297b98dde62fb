# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine the labels and the availability of several nodes that one host replaces. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from .. import say
from ..errors import Refused
from .move_record import HOME


def is_passed_on(label: str) -> bool:
    """Whether a node's successor inherits a label.

    Our labels record the state of an operation on one node. Only those that constraints name go to its successor.
    """
    return label.startswith(HOME) or not label.startswith("quorate.swarm.")


#: The tasks of each of the nodes must be able to run, so the first of these that any node has applies.
_AVAILABILITIES = ("active", "pause", "drain")


@dataclasses.dataclass(frozen=True)
class NodeSettings:
    """What an operator has set on a node."""

    labels: dict[str, str]
    availability: str


def merged_settings(
    nodes: t.Mapping[str, NodeSettings], chosen: t.Mapping[str, str], *, host: str, remedy: str
) -> NodeSettings:
    """Return the settings of a host that replaces all of these nodes, which are given by host name.

    A label that has different values on them gets its value from `chosen`. Raises Refused if it has none there.
    """
    values: dict[str, dict[str, str]] = {}
    for hostname, node in nodes.items():
        for label, value in node.labels.items():
            if is_passed_on(label):
                values.setdefault(label, {})[hostname] = value
    labels = {}
    conflicts = []
    for label, by_node in sorted(values.items()):
        # Constraints ignore the case of values (moby/swarmkit manager/constraint).
        if len({value.lower() for value in by_node.values()}) == 1:
            labels[label] = next(iter(by_node.values()))
        elif label in chosen:
            labels[label] = chosen[label]
        else:
            places = say.join(" and ", (f"{value} on " + say.node(hostname) for hostname, value in by_node.items()))
            conflicts.append(say.text("the label {} is {}", label, places))
    if conflicts:
        attempted = say.text("give {} the labels of {}", host, say.join(" and ", map(say.node, nodes)))
        raise Refused(attempted, say.join("; ", conflicts), remedy)
    availability = min((node.availability for node in nodes.values()), key=_AVAILABILITIES.index)
    return NodeSettings(labels, availability)
