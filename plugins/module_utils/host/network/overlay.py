# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send ICMP echo requests through an overlay network, to test the data path to other nodes.

VXLAN never answers a datagram, so a UDP probe cannot tell an open port from a blocked one. But every node on an overlay
network has a load balancer endpoint in it, and the kernel's tables name the node behind each endpoint.
"""

from __future__ import annotations

import collections
import contextlib
import fcntl
import ipaddress
import os
import select
import socket
import struct
import time
import typing as t
from pathlib import Path

from .namespaces import NAMESPACES, socket_in

# rtnetlink(7)
_RTM_NEWNEIGH = 28
_RTM_GETNEIGH = 30
_DUMP_REQUEST = 0x301
_NDA_DST = 1
_NDA_LLADDR = 2
_AF_BRIDGE = 7
_HEADER = struct.Struct("=IHHII")
_NEIGHBOUR = struct.Struct("=BxxxiHBB")
_ATTRIBUTE = struct.Struct("=HH")
# netdevice(7)
_SIOCGIFMTU = 0x8921
_INTERFACE_REQUEST = struct.Struct("=16si20x")
# ip(7): set "don't fragment", and ignore a path MTU that the kernel has learned
_IP_MTU_DISCOVER = 10
_IP_PMTUDISC_PROBE = 3
# icmp(7)
_ECHO_REQUEST = 8
_ECHO_REPLY = 0
_ECHO = struct.Struct("!BBHHH")
#: Bytes of an IP packet with an empty echo request.
_SMALLEST = 28
#: How many sizes below the MTU are tried after a full-size packet was lost. They are at least ten bytes apart.
_SMALLER_SIZES = 60
_RESEND_SECONDS = 0.25


def endpoints_by_node(network_id: str) -> dict[str, list[str]]:
    """Return the addresses in an overlay network, by the data path address of the other node that has them.

    Raises OSError without root, and if this host has no namespace for the network.
    """
    namespace = next(NAMESPACES.glob(f"*-{network_id[:10]}*"), NAMESPACES / network_id)
    with socket_in(namespace, socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as netlink:
        netlink.settimeout(5)
        nodes = dict(_neighbours(netlink, _AF_BRIDGE))
        endpoints = collections.defaultdict(list)
        for mac, address in _neighbours(netlink, socket.AF_INET):
            if mac in nodes:
                endpoints[nodes[mac]].append(address)
    return {node: sorted(addresses, key=ipaddress.ip_address) for node, addresses in endpoints.items()}


def load_balancer_namespace(network_id: str, *, ingress: bool) -> Path:
    """Return the network namespace of this node's load balancer endpoint (moby libnetwork/controller.go, NewSandbox())."""
    return NAMESPACES / ("ingress_sbox" if ingress else f"lb_{network_id[:9]}")


def mtu_in(namespace: Path) -> int:
    """Return the MTU of a load balancer endpoint, which is that of the containers on its network. Raises OSError."""
    with socket_in(namespace, socket.AF_INET, socket.SOCK_DGRAM) as handle:
        answer = fcntl.ioctl(handle, _SIOCGIFMTU, _INTERFACE_REQUEST.pack(b"eth0", 0))
    return int(_INTERFACE_REQUEST.unpack(answer)[1])


def largest_packets(
    namespace: Path, endpoints: t.Mapping[str, t.Sequence[str]], *, mtu: int, timeout: float
) -> dict[str, int]:
    """Measure for each node the bytes of the largest unfragmented packet that one of its endpoints answers; 0 if none does.

    Returns as soon as every node has answered a packet of `mtu` bytes. Raises OSError without the namespace.
    """
    with socket_in(namespace, socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP) as icmp:
        icmp.setsockopt(socket.IPPROTO_IP, _IP_MTU_DISCOVER, _IP_PMTUDISC_PROBE)
        icmp.setblocking(False)
        return _Echoes(icmp, endpoints, mtu).measure(timeout)


class _Echoes:
    """Measures the largest packet that reaches each node, with ICMP echo requests. The sequence number of a request is its size."""

    def __init__(self, icmp: socket.socket, endpoints: t.Mapping[str, t.Sequence[str]], mtu: int) -> None:
        self._icmp = icmp
        self._endpoints = endpoints
        self._mtu = mtu
        self._answering: dict[str, str] = {}
        self._node_of = {address: node for node, addresses in endpoints.items() for address in addresses}
        self._largest = dict.fromkeys(endpoints, 0)
        self._identifier = os.getpid() & 0xFFFF

    def measure(self, timeout: float) -> dict[str, int]:
        end = time.monotonic() + timeout
        is_first = True
        while not self._is_complete() and time.monotonic() < end + self._extension():
            for node in self._endpoints:
                for address, size in self._requests_for(node, is_first=is_first):
                    with contextlib.suppress(OSError):  # it stays unanswered
                        self._icmp.sendto(_echo_request(self._identifier, size), (address, 0))
                    self._receive(seconds=0)
            self._receive(seconds=_RESEND_SECONDS)
            is_first = False
        return self._largest

    def _extension(self) -> float:
        """Return the extra seconds for the measurement, so that a node which first answers at the very end is still sent larger packets."""
        return 3 * _RESEND_SECONDS if self._answering else 0

    def _is_complete(self) -> bool:
        return all(size == self._mtu for size in self._largest.values())

    def _requests_for(self, node: str, *, is_first: bool) -> list[tuple[str, int]]:
        """Choose the next echo requests for a node.

        A full-size packet; after a loss the smallest to every endpoint; once one answers, the sizes in between.
        """
        endpoints = self._endpoints[node]
        largest = self._largest[node]
        if is_first:
            return [(endpoints[0], self._mtu)]
        if largest == 0:
            return [(address, _SMALLEST) for address in endpoints]
        step = max(10, (self._mtu - largest) // _SMALLER_SIZES // 10 * 10)
        return [(self._answering[node], size) for size in range(self._mtu, largest, -step)]

    def _receive(self, *, seconds: float) -> None:
        end = time.monotonic() + seconds
        while not self._is_complete() and select.select([self._icmp], [], [], max(0, end - time.monotonic()))[0]:
            packet, (sender, dummy) = self._icmp.recvfrom(128)
            message = packet[(packet[0] & 0x0F) * 4 :].ljust(_ECHO.size, b"\xff")
            kind, dummy, dummy, identifier, size = _ECHO.unpack_from(message)
            if sender in self._node_of and (kind, identifier) == (_ECHO_REPLY, self._identifier):
                node = self._node_of[sender]
                self._answering[node] = sender
                self._largest[node] = max(self._largest[node], min(size, self._mtu))
            if seconds and time.monotonic() > end:  # other ICMP traffic must not prolong the wait
                return


def _echo_request(identifier: int, size: int) -> bytes:
    """Build an echo request (RFC 792) for an IP packet of `size` bytes. Its data is zeros, which add nothing to the checksum."""
    total = (_ECHO_REQUEST << 8) + identifier + size
    while total > 0xFFFF:
        total = (total & 0xFFFF) + (total >> 16)
    return _ECHO.pack(_ECHO_REQUEST, 0, 0xFFFF - total, identifier, size) + bytes(size - _SMALLEST)


def _neighbours(netlink: socket.socket, family: int) -> t.Iterator[tuple[bytes, str]]:
    """Yield each MAC address with its IP address (AF_INET), or with the address of its tunnel endpoint (AF_BRIDGE)."""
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
