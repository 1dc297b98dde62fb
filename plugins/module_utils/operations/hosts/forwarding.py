# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out whether an address that is on none of this host's interfaces is forwarded to it (NAT)."""

from __future__ import annotations

import contextlib
import os
import socket
import typing as t

from ...address import host_of, split_address
from ...errors import SwarmError
from ...host.network.own_addresses import OwnAddresses, is_ip_address
from ...module import Host
from . import fence

#: Seconds for a connection that only passes a gateway.
_TIMEOUT = 2.0


def own_addresses(
    host: Host, doubtful: t.Iterable[str] = (), *, declared: str = "", listen: bool = False
) -> OwnAddresses:
    """Return the addresses of this host, and those among `doubtful` that lead to it.

    Args:
        host: This host.
        doubtful: Raft addresses, `IP:port`. Only those that the host is not known to have are probed.
        declared: The advertise address that the operator gave this host.
        listen: Whether the port may be opened for a moment where no manager runs. Only for a caller that has claimed the
            host, because an engine that starts meanwhile could not listen.
    """
    known = OwnAddresses(host.addresses, declared=declared)
    unknown = {address for address in doubtful if is_ip_address(host_of(address)) and host_of(address) not in known}
    forwarded = {host_of(address) for address in unknown if arrives_here(host, address, listen=listen)}
    return OwnAddresses(host.addresses, forwarded, declared)


def arrives_here(host: Host, address: str, *, listen: bool) -> bool:
    """Whether a connection to `IP:port` reaches a listener of this process, or else this host's manager."""
    ip, port = split_address(address)
    if listen:
        family = socket.AF_INET6 if ":" in ip else socket.AF_INET
        with contextlib.suppress(OSError), socket.create_server(("", port), family=family) as server:
            return _echoes(server, ip, port)
    try:
        presented = fence.certificate_at(address, timeout=_TIMEOUT)
        return presented is not None and presented.node_id == host.engine.local_state().node_id
    except SwarmError:  # without cryptography, or an engine, nothing is proven
        return False


def _echoes(server: socket.socket, ip: str, port: int) -> bool:
    """Whether random bytes that are sent to an address come in at this listener. Other nodes may connect to it too."""
    token = os.urandom(16)
    server.settimeout(_TIMEOUT)
    with contextlib.suppress(OSError), socket.create_connection((ip, port), timeout=_TIMEOUT) as client:
        client.sendall(token)
        for dummy in range(socket.SOMAXCONN):
            with server.accept()[0] as accepted, contextlib.suppress(OSError):
                accepted.settimeout(_TIMEOUT)
                if accepted.recv(len(token)) == token:
                    return True
    return False
