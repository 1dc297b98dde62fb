# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Probe other nodes from this host, for the subsets `ports` and `overlay` of swarm_info."""

from __future__ import annotations

import contextlib
import ipaddress
import socket
import typing as t

from ...encoding import Json
from ...host.network import overlay
from ...host.network.overlay_tcp import nodes_answering_tcp
from ...results.overlay import PathProbe

#: Seconds for an answer. TCP repeats a lost SYN after one second.
TIMEOUT = 2.5
#: Other nodes that each host tests besides the managers, so that the work grows linearly with the swarm.
SAMPLE = 8
#: Endpoints that may be tried for each node that may be probed. Fewer nodes share the whole number.
_ENDPOINTS = 4


def sample(addresses: t.Iterable[str], own: str, most: int = SAMPLE) -> list[str]:
    """Choose up to `most` addresses to probe. They are evenly spaced on a ring, so that all nodes are probed equally often."""
    ring = sorted({*addresses, own})
    start = ring.index(own)
    others = ring[start + 1 :] + ring[:start]
    return others[:: max(1, len(others) // most)][:most]


def is_usable(address: str) -> bool:
    """Whether an address can be connected to. A manager may be listed with 0.0.0.0."""
    with contextlib.suppress(ValueError):
        return not ipaddress.ip_address(address).is_unspecified
    return False


def connection_error(address: str, port: int) -> str:
    """Say why no TCP connection is possible; empty if it is."""
    try:
        socket.create_connection((address, port), timeout=TIMEOUT).close()
    except OSError as error:
        return (error.strerror or str(error)).lower()
    return ""


def probe_paths(network: Json, own: str, *, most: int, with_tcp: bool = False) -> tuple[int, list[PathProbe]]:
    """Send full-size packets through a network to at most `most` nodes. Returns its MTU, and a probe for every node.

    A container may ignore echo requests, but a node's load balancer endpoint does not. So silence counts only if all
    endpoints of the node were tried. Raises OSError without root or the network's namespaces.
    """
    namespace = overlay.load_balancer_namespace(network["Id"], ingress=bool(network.get("Ingress")))
    mtu = overlay.mtu_in(namespace)
    endpoints = overlay.endpoints_by_node(network["Id"])
    nodes = sample(endpoints, own, most)
    chosen = {node: endpoints[node][: _ENDPOINTS * most // len(nodes)] for node in nodes}
    largest = overlay.largest_packets(namespace, chosen, mtu=mtu, timeout=TIMEOUT)
    conclusive = {node: size for node, size in largest.items() if size or chosen[node] == endpoints[node]}
    tcp: dict[str, bool] = {}
    if with_tcp:
        reached = {node: chosen[node] for node, size in largest.items() if size}
        with contextlib.suppress(OSError):  # it stays unchecked
            answering = nodes_answering_tcp(namespace, reached, timeout=TIMEOUT)
            tcp = {node: node in answering for node in reached if node in answering or chosen[node] == endpoints[node]}
    return mtu, [PathProbe(node, conclusive.get(node), tcp.get(node)) for node in sorted(endpoints)]


def obstacle(error: OSError) -> str:
    """Turn the error of a probe that could not run into a short reason, such as "it needs root"."""
    if isinstance(error, PermissionError):
        return "it needs root"
    if isinstance(error, FileNotFoundError):
        return "its namespace was not found"
    return (error.strerror or str(error)).lower()
