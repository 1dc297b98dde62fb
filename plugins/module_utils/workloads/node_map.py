# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which node or host replaces which former node. Pure.

A host that joins again gets a new node ID, and a rebuilt host has only the name of the old one. So a match has a strength,
and what cannot be undone asks for a strong one.
"""

from __future__ import annotations

import dataclasses
import enum
import typing as t

from ..engine.model import Node


class Match(enum.IntEnum):
    """How strongly a machine is known to replace a node."""

    NONE = 0
    INVENTORY_NAME = 1
    HOSTNAME = 2  #: enough to look for data there. Host names need not be unique
    ADDRESS = 3  #: the host name and an address: enough to remove the former node
    FORMER_ID = 4  #: it has a record of having been that node
    NODE_ID = 5


@dataclasses.dataclass(frozen=True)
class Machine:
    """What identifies a node or a host. What is unknown is empty."""

    node_id: str = ""
    hostname: str = ""
    host: str = ""  #: its name in the inventory
    addresses: t.AbstractSet[str] = frozenset()
    former_ids: t.AbstractSet[str] = frozenset()  #: the node IDs that it is known to have had
    is_up: bool = True
    aliases: t.AbstractSet[str] = frozenset()  #: names that may be its host name, if that is unknown

    @classmethod
    def of(cls, node: Node, former_ids: t.Iterable[str] = ()) -> Machine:
        return cls(node.id, node.hostname, "", node.places, frozenset(former_ids), node.state == "ready")

    def match(self, former: Machine) -> Match:
        """Rate the evidence that this machine replaces a former machine. Like Swarm, it ignores the case of host names."""
        if former.node_id and former.node_id == self.node_id:
            return Match.NODE_ID
        if former.node_id and former.node_id in self.former_ids:
            return Match.FORMER_ID
        if former.hostname and former.hostname.lower() in map(str.lower, (self.hostname, *self.aliases)):
            return Match.HOSTNAME if self.addresses.isdisjoint(former.addresses) else Match.ADDRESS
        if self.host and self.host == (former.host or former.hostname):
            return Match.INVENTORY_NAME
        return Match.NONE

    def matches(self, node: Node, least: Match) -> bool:
        """Whether this machine matches a node with at least the given strength."""
        return self.match(Machine.of(node)) >= least


def successor_of(former: Machine, machines: t.Iterable[Machine], least: Match = Match.INVENTORY_NAME) -> Machine | None:
    """Return the machine that best matches a former node, preferring those that are up. None without a match, or on a tie."""
    ranks = [((machine.is_up, machine.match(former)), machine) for machine in machines]
    ranks = [(rank, machine) for rank, machine in ranks if rank[1] >= least]
    for rank in sorted({rank for rank, dummy in ranks}, reverse=True):
        equals = [machine for other, machine in ranks if other == rank]
        if len(equals) == 1:
            return equals[0]
    return None


def former_nodes(machine: Machine, nodes: t.Iterable[Node]) -> list[Node]:
    """Return the entries that a machine has left behind in the list of nodes, which can be removed once it has joined."""
    found = []
    for node in nodes:
        match = machine.match(Machine.of(node))
        is_abandoned = match is Match.ADDRESS and node.state == "down" and node.manager is None
        if match is Match.FORMER_ID or is_abandoned:
            found.append(node)
    return found


class NodeMap:
    """Maps the nodes that a swarm had to those that it, or another swarm, has now.

    Args:
        hostnames: The host names of the former nodes, by ID. Nodes that are still listed may be left out.
        nodes: The present nodes.
        renamed: New host names, by former ones, as the user has given them.
        former_ids: By present node ID, the IDs that its host is known to have had.
    """

    def __init__(
        self,
        hostnames: t.Mapping[str, str],
        nodes: t.Iterable[Node],
        renamed: t.Mapping[str, str] | None = None,
        former_ids: t.Mapping[str, t.Iterable[str]] | None = None,
    ) -> None:
        self._nodes = {node.id: node for node in nodes}
        self._hostnames = {**{key: node.hostname for key, node in self._nodes.items()}, **hostnames}
        self._renamed = {old.lower(): new for old, new in (renamed or {}).items()}
        self._machines = [Machine.of(node, (former_ids or {}).get(key, ())) for key, node in self._nodes.items()]
        self._found: dict[tuple[str, Match], Node | None] = {}

    def hostname_of(self, former_id: str) -> str:
        """Return the former host name of a node, or its ID where that is unknown."""
        return self._hostnames.get(former_id) or former_id

    def new_hostname(self, hostname: str) -> str:
        """Return the name that the user has given in place of a former one; empty if there is none."""
        return self._renamed.get(hostname.lower(), "")

    def of(self, former_id: str, least: Match = Match.HOSTNAME) -> Node | None:
        """Return the present node that replaces a former node ID, which may be that node itself."""
        if (former_id, least) not in self._found:
            found = successor_of(self._former(former_id), self._machines, least)
            self._found[former_id, least] = self._nodes[found.node_id] if found else None
        return self._found[former_id, least]

    def _former(self, node_id: str) -> Machine:
        hostname = self.hostname_of(node_id)
        if self.new_hostname(hostname):
            return Machine(hostname=self.new_hostname(hostname))
        listed = self._nodes.get(node_id)
        return Machine(node_id, hostname, addresses=listed.places if listed else frozenset())
