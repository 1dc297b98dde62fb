# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which failed port probes show a blocked port, and not a node that is down, restarting or behind NAT."""

import dataclasses

from ....module_utils.address import host_of
from ....module_utils.engine.model import Node
from ....module_utils.results.info import CLUSTER, GOSSIP, OVERLAY, PortProbe
from ...framework.planning.host_info import HostInfo
from ...framework.planning.swarms import LEADERLESS
from ...swarm.applications.network_views import proves_open_port
from ...swarm.nodes.manager_addresses import addresses_of
from .context import Context

_MEMBER = ("manager", "worker")


@dataclasses.dataclass(frozen=True)
class LinkEnd:
    """One end of a link."""

    name: str
    host: str  #: empty if the node is not a host of the play
    address: str
    is_manager: bool


@dataclasses.dataclass(frozen=True)
class Link:
    """A failed port probe from one node to another that is known to be listening."""

    purpose: str
    source: LinkEnd
    target: LinkEnd
    port: int
    protocol: str
    error: str


def blocked_links(context: Context) -> list[Link]:
    """Return the failed port probes that show a blocked port. After a second query, a failure must have occurred in both."""
    listeners = {
        CLUSTER: _raft_listeners(context),
        GOSSIP: _members(context, GOSSIP),
        OVERLAY: _members(context, OVERLAY),
    }
    links = []
    for host, info in sorted(context.swarm.infos.items()):
        earlier = {(probe.purpose, probe.address) for probe in _failures(context.play.infos[host])}
        for probe in _failures(info):
            target = listeners.get(probe.purpose, {}).get(probe.address)
            if target and target.host != host and (probe.purpose, probe.address) in earlier:
                source = _peer(host, info, probe.purpose)
                port = probe.port or context.data_path_port
                links.append(Link(probe.purpose, source, target, port, probe.protocol, probe.error))
    return links


def cut_off_hosts(context: Context) -> set[str]:
    """Return the hosts that cannot connect to the cluster port of a running manager."""
    return {link.source.host for link in blocked_links(context) if link.purpose == CLUSTER}


def _failures(info: HostInfo) -> list[PortProbe]:
    """Return the failed port probes. A dead ingress network says nothing about the port if another network works."""
    failed = [probe for probe in info.facts.ports.probes if probe.error] if info.facts.ports else []
    others = [network for network in info.facts.overlay.networks if not network.ingress] if info.facts.overlay else []
    return [probe for probe in failed if probe.purpose != OVERLAY or not proves_open_port(others, probe.address)]


def _peer(host: str, info: HostInfo, purpose: str) -> LinkEnd:
    stored = info.state_directory
    data_path = stored.network.data_path_address if purpose == OVERLAY else ""
    address = data_path or info.address or host_of(stored.address or "")
    return LinkEnd(host, host, address, info.state == "manager" or stored.role == "manager")


def _outside_peer(node: Node) -> LinkEnd:
    return LinkEnd(node.name, "", host_of(node.manager.address) if node.manager else node.address, bool(node.manager))


def _raft_listeners(context: Context) -> dict[str, LinkEnd]:
    """Return the running managers by raft address. One whose host lacks that address is reported by another check."""
    listeners = [_outside_peer(node) for node in context.nodes if node.is_reachable and node.id not in context.hosts]
    for host, info in context.swarm.infos.items():
        peer = _peer(host, info, CLUSTER)
        address = host_of(info.raft_address or info.state_directory.address or "")
        has_address = address in addresses_of(info, context.play.address_of(host))
        if peer.is_manager and info.state in ("manager", *LEADERLESS) and has_address:
            listeners.append(dataclasses.replace(peer, address=address))
    return {peer.address: peer for peer in listeners}


def _members(context: Context, purpose: str) -> dict[str, LinkEnd]:
    """Return the running nodes by the address that they advertise. Behind NAT, the node list has another one."""
    peers = _gossip_peers(context.swarm.view)
    known = [node for node in _ready_outside(context) if not node.places.isdisjoint(peers)]
    members = [_outside_peer(node) for node in (*known, *(_absent_nodes(context) if purpose == GOSSIP else ()))]
    members += [_peer(host, info, purpose) for host, info in context.swarm.infos.items() if info.state in _MEMBER]
    return {peer.address: peer for peer in members}


def _ready_outside(context: Context) -> list[Node]:
    """Return the ready nodes that are no hosts of the play. Without Windows nodes, whose ingress endpoint need not answer."""
    outside = [node for node in context.nodes if node.state == "ready" and node.id not in context.hosts]
    places = context.workloads.places if outside else ()
    windows = {place.node.id for place in places if place.facts.get("node.platform.os") == "windows"}
    return [node for node in outside if node.id not in windows]


def _gossip_peers(info: HostInfo) -> set[str]:
    return set(info.facts.ports.gossip_peers or ()) if info.facts.ports else set()


def _absent_nodes(context: Context) -> list[Node]:
    """Return the ready nodes outside the play that are not gossip peers. Empty while any peer cannot be matched to a node."""
    peers = _gossip_peers(context.swarm.view)
    known = {info.address for info in context.swarm.infos.values()}.union(*(node.places for node in context.nodes))
    if not peers or peers - known:
        return []
    return [node for node in _ready_outside(context) if node.places.isdisjoint(peers)]
