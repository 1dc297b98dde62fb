# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Select and check the nodes that a plan joins, demotes or removes."""

import dataclasses
import typing as t

from ....module_utils.engine import releases
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.workloads.node_map import Match
from ....module_utils.workloads.node_rules import demotion_reasons
from ...framework.planning.host_info import HostInfo
from ...framework.planning.machines import machine_of


@dataclasses.dataclass(frozen=True)
class NodeRef:
    """A node as an item of a task's loop."""

    id: str
    name: str


def node_refs(nodes: t.Iterable[Node]) -> list[NodeRef]:
    return [NodeRef(node.id, node.name) for node in nodes]


def is_left_out(node: Node) -> bool:
    """Whether a node has the manager role but is neither in the quorum nor joining, as after a forced new cluster."""
    return node.role == "manager" and not node.manager and node.state != "ready"


def former_nodes(info: HostInfo, nodes: t.Iterable[Node], *, has_moved: bool = False) -> list[Node]:
    """Return a host's earlier nodes that are neither in the quorum nor ready.

    A node matches by the ID on the host's disk. It matches by host name if a forced new cluster left it out, if it is
    down at the host's address, or if the host has moved from an unknown address.
    """

    machine = machine_of(info)

    def belonged_to_host(node: Node) -> bool:
        if has_moved or is_left_out(node):
            return machine.matches(node, Match.HOSTNAME if info.hostname else Match.NODE_ID)
        return machine.matches(node, Match.ADDRESS if node.state == "down" and info.hostname else Match.NODE_ID)

    return [node for node in nodes if not node.manager and node.state != "ready" and belonged_to_host(node)]


def require_quorum_without(attempted: str, nodes: t.Iterable[Node], leaving: t.Iterable[Node]) -> None:
    """Raise Refused if demoting these managers one by one would lose the quorum."""
    remaining = {node.id: node for node in nodes}
    for node in leaving:
        for reason in demotion_reasons(remaining.values(), node):
            raise Refused(attempted, reason.message, t"Nothing was changed. {reason.remedy}")
        del remaining[node.id]


def require_joinable(attempted: str, view: HostInfo, joining: HostInfo) -> None:
    """Raise Refused if the managers in a view run a release that is known to break when another manager joins."""
    others = [node for node in view.nodes if node.id != joining.node_id]
    profile = releases.Profile.of(others, snapshot_size=view.state_directory.snapshot_size or 0)
    releases.require_joinable(attempted, profile)
