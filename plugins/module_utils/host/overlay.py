# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send ICMP echo requests through the ingress network, to test the overlay data path to other nodes.

VXLAN never answers a datagram, so a UDP probe cannot tell an open port from a blocked one. But every node has an
endpoint in the ingress network, and the kernel's tables name the node behind each endpoint.
"""

from __future__ import annotations

import collections
import concurrent.futures
import contextlib
import ipaddress
import os
import select
import socket
import struct
import time
import typing as t
from pathlib import Path

#: The network namespaces of an engine with the default exec-root.
NAMESPACES = Path("/run/docker/netns")

_CLONE_NEWNET = 0x40000000
# rtnetlink(7)
_RTM_NEWNEIGH, _RTM_GETNEIGH, _DUMP_REQUEST, _NDA_DST, _NDA_LLADDR = 28, 30, 0x301, 1, 2
_AF_BRIDGE = 7
_HEADER, _NEIGHBOUR, _ATTRIBUTE = struct.Struct("=IHHII"), struct.Struct("=BxxxiHBB"), struct.Struct("=HH")
_ECHO_REQUEST, _ECHO_REPLY = 8, 0
#: Endpoints that are tried on each node. One answer is enough, but a task may have just stopped.
_ENDPOINTS = 4
_RESEND_SECONDS = 0.5


def endpoints_by_node(network_id: str) -> dict[str, list[str]]:
    """The addresses in an overlay network, by the data path address of the other node that has them.

    Raises OSError without root, and if this host has no namespace for the network.
    """
    namespace = next(NAMESPACES.glob(f"*-{network_id[:10]}*"), NAMESPACES / network_id)
    with _socket_in(namespace, socket.AF_NETLINK, socket.NETLINK_ROUTE) as netlink:
        netlink.settimeout(5)
        nodes = dict(_neighbours(netlink, _AF_BRIDGE))
        endpoints = collections.defaultdict(list)
        for mac, address in _neighbours(netlink, socket.AF_INET):
            if mac in nodes:
                endpoints[nodes[mac]].append(address)
    return {node: sorted(addresses, key=ipaddress.ip_address) for node, addresses in endpoints.items()}


def answering_nodes(endpoints: t.Mapping[str, t.Sequence[str]], *, timeout: float) -> set[str]:
    """Those nodes of endpoints_by_node() that answer this host's ingress endpoint. Raises OSError without one."""
    node_of = {address: node for node, addresses in endpoints.items() for address in addresses[:_ENDPOINTS]}
    answered: set[str] = set()
    end = time.monotonic() + timeout
    with _socket_in(NAMESPACES / "ingress_sbox", socket.AF_INET, socket.IPPROTO_ICMP) as icmp:
        icmp.setblocking(False)
        while len(answered) < len(endpoints) and time.monotonic() < end:
            for address, node in node_of.items():
                if node not in answered:
                    with contextlib.suppress(OSError):  # it stays unanswered
                        icmp.sendto(_echo_request(), (address, 0))
            resend = time.monotonic() + _RESEND_SECONDS
            while len(answered) < len(endpoints) and _is_readable(icmp, until=resend):
                packet, (sender, dummy) = icmp.recvfrom(1500)
                if sender in node_of and packet[(packet[0] & 0x0F) * 4] == _ECHO_REPLY:
                    answered.add(node_of[sender])
    return answered


def _is_readable(icmp: socket.socket, *, until: float) -> bool:
    left = until - time.monotonic()
    return left > 0 and bool(select.select([icmp], [], [], left)[0])


def _echo_request() -> bytes:
    """An echo request without data (RFC 792). The identifier is small enough for a checksum without carry."""
    identifier = os.getpid() & 0x7FFF
    return struct.pack("!BBHHH", _ECHO_REQUEST, 0, 0xFFFF - (_ECHO_REQUEST << 8) - identifier, identifier, 0)


def _socket_in(namespace: Path, family: int, protocol: int) -> socket.socket:
    """Create a raw socket in a network namespace. Only a thread that then ends enters the namespace."""

    def create() -> socket.socket:
        try:
            import ctypes  # some builds of Python lack it
        except ImportError as error:
            raise OSError(str(error)) from error
        with open(namespace, "rb") as file:
            if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), _CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        return socket.socket(family, socket.SOCK_RAW, protocol)

    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        return thread.submit(create).result()


def _neighbours(netlink: socket.socket, family: int) -> t.Iterator[tuple[bytes, str]]:
    """Each MAC address with its IP address (AF_INET), or with the address of its tunnel endpoint (AF_BRIDGE)."""
    request = _NEIGHBOUR.pack(family, 0, 0, 0, 0)
    netlink.send(_HEADER.pack(_HEADER.size + len(request), _RTM_GETNEIGH, _DUMP_REQUEST, 0, 0) + request)
    while True:
        for kind, message in _records(netlink.recv(1 << 16), _HEADER):
            if kind != _RTM_NEWNEIGH:  # the end of the dump, or an error
                return
            attributes = dict(_records(message[_NEIGHBOUR.size :], _ATTRIBUTE))
            if _NDA_DST in attributes and _NDA_LLADDR in attributes:
                yield attributes[_NDA_LLADDR], str(ipaddress.ip_address(attributes[_NDA_DST]))


def _records(data: bytes, header: struct.Struct) -> t.Iterator[tuple[int, bytes]]:
    """Split netlink messages or attributes into type and payload. Both start with their length and type."""
    offset = 0
    while offset + header.size <= len(data):
        length, kind = header.unpack_from(data, offset)[:2]
        yield kind, data[offset + header.size : offset + length]
        offset += max(header.size, (length + 3) & ~3)
