# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the engine's embedded DNS server what a container would be told.

The queries use TCP, because the addresses of a service with many tasks do not fit into a datagram (RFC 1035).
"""

from __future__ import annotations

import ipaddress
import socket
import typing as t
from pathlib import Path

from ..software import private_environment
from .namespaces import socket_in

private_environment.activate()

try:
    import dns.exception
    import dns.message
    import dns.name
    import dns.query
    from dns.rdatatype import RdataType

    HAS_DNSPYTHON = True
except Exception:  # a broken library can raise anything
    HAS_DNSPYTHON = False

#: Where each container on a user-defined network finds the server.
SERVER = ("127.0.0.11", 53)
#: Seconds for an answer. The server has the names of services in memory, and forwards only those that it does not know.
_TIMEOUT = 1.0
#: Unanswered queries after which the remaining names are not tried.
_MOST_TIMEOUTS = 3


def resolve(namespace: Path, names: t.Iterable[str]) -> dict[str, list[str]]:
    """Ask the embedded DNS for each name's IPv4 addresses. A name that could not be asked is absent. Needs dnspython.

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
            except dns.exception.Timeout:
                answers[name] = []
                timeouts += 1
        if timeouts == _MOST_TIMEOUTS:
            break
    return answers


def _is_valid(name: str) -> bool:
    """Whether a name is valid in DNS. Docker accepts names of networks that DNS cannot express."""
    return name.isascii() and len(name) <= 253 and all(0 < len(label) < 64 for label in name.split("."))


def _ask(connection: socket.socket, name: str) -> list[str]:
    query = dns.message.make_query(dns.name.Name(f"{name}.".encode().split(b".")), RdataType.A)
    connection.setblocking(False)
    try:
        reply = dns.query.tcp(query, SERVER[0], timeout=_TIMEOUT, one_rr_per_rrset=True, sock=connection)
    except (EOFError, dns.exception.FormError):  # the server closes the connection if it cannot forward
        return []
    addresses = [records[0].address for records in reply.answer if records.rdtype == RdataType.A]
    return sorted(addresses, key=ipaddress.IPv4Address)
