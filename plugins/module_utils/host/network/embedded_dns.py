# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the engine's embedded DNS server what a container would be told.

The queries use TCP, because the addresses of a service with many tasks do not fit into a datagram (RFC 1035).
"""

from __future__ import annotations

import ipaddress
import socket
import struct
import typing as t
from pathlib import Path

from .namespaces import socket_in

#: Where each container on a user-defined network finds the server.
SERVER = ("127.0.0.11", 53)
#: Seconds for an answer. The server has the names of services in memory, and forwards only those that it does not know.
_TIMEOUT = 1.0
#: Unanswered queries after which the remaining names are not tried.
_MOST_TIMEOUTS = 3
_HEADER = struct.Struct("!HHHHHH")
_QUESTION = struct.Struct("!HH")
_RECORD = struct.Struct("!HHIH")
_LENGTH = struct.Struct("!H")
_RECURSION_DESIRED = 0x0100
_TYPE_A = 1
_CLASS_IN = 1
_POINTER = 0xC0


def resolve(namespace: Path, names: t.Iterable[str]) -> dict[str, list[str]]:
    """The IPv4 addresses of each name. A name that could not be asked is absent.

    Raises OSError without root, and if no server listens in the namespace.
    """
    answers: dict[str, list[str]] = {}
    timeouts = 0
    for name in filter(_is_valid, names):
        with socket_in(namespace, socket.AF_INET, socket.SOCK_STREAM) as connection:
            connection.settimeout(_TIMEOUT)
            connection.connect(SERVER)
            try:
                answers[name] = _ask(connection, name)
            except socket.timeout:
                answers[name] = []
                timeouts += 1
        if timeouts == _MOST_TIMEOUTS:
            break
    return answers


def _is_valid(name: str) -> bool:
    """Whether a name is valid in DNS. Docker accepts names of networks that DNS cannot express."""
    return name.isascii() and len(name) <= 253 and all(0 < len(label) < 64 for label in name.split("."))


def _ask(connection: socket.socket, name: str) -> list[str]:
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = _HEADER.pack(1, _RECURSION_DESIRED, 1, 0, 0, 0) + labels + b"\0" + _QUESTION.pack(_TYPE_A, _CLASS_IN)
    connection.sendall(_LENGTH.pack(len(query)) + query)
    with connection.makefile("rb") as stream:
        try:
            (length,) = _LENGTH.unpack(stream.read(_LENGTH.size))
            return _addresses(stream.read(length))
        except (struct.error, IndexError, ValueError):  # the server closes the connection if it cannot forward
            return []


def _addresses(message: bytes) -> list[str]:
    questions, records = _HEADER.unpack_from(message)[2:4]
    offset = _HEADER.size
    addresses = []
    for dummy in range(questions):
        offset = _after_name(message, offset) + _QUESTION.size
    for dummy in range(records):
        offset = _after_name(message, offset)
        kind, dummy, dummy, length = _RECORD.unpack_from(message, offset)
        offset += _RECORD.size
        if kind == _TYPE_A:
            addresses.append(ipaddress.IPv4Address(message[offset : offset + length]))
        offset += length
    return [str(address) for address in sorted(addresses)]


def _after_name(message: bytes, offset: int) -> int:
    """The offset after a name in a DNS message.

    A name ends with an empty label, or with a pointer to an earlier name.
    """
    while 0 < message[offset] < _POINTER:
        offset += 1 + message[offset]
    return offset + (2 if message[offset] else 1)
