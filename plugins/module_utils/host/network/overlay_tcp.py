# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test whether TCP crosses an overlay network. A faulty checksum offload drops it, while echo requests pass."""

from __future__ import annotations

import contextlib
import errno
import selectors
import socket
import time
import typing as t
from pathlib import Path

from .namespaces import socket_in

#: The port of the discard service. Nothing needs to listen, because a reset proves the path.
_PORT = 9
#: Seconds after which all endpoints of a silent node are tried. A container may have its own firewall.
_FIRST_WAIT = 0.25


def nodes_answering_tcp(namespace: Path, endpoints: t.Mapping[str, t.Sequence[str]], *, timeout: float) -> set[str]:
    """Return the nodes of which an endpoint accepts or refuses a connection. Raises OSError without the namespace."""
    answering = _connect(namespace, {node: own[:1] for node, own in endpoints.items()}, _FIRST_WAIT)
    silent = {node: own for node, own in endpoints.items() if node not in answering}
    return answering | _connect(namespace, silent, timeout)


def _connect(namespace: Path, endpoints: t.Mapping[str, t.Sequence[str]], timeout: float) -> set[str]:
    answering: set[str] = set()
    with contextlib.ExitStack() as sockets, selectors.DefaultSelector() as waiting:
        for node, addresses in endpoints.items():
            for address in addresses:
                client = sockets.enter_context(socket_in(namespace, socket.AF_INET, socket.SOCK_STREAM))
                client.setblocking(False)
                if client.connect_ex((address, _PORT)) in (0, errno.EINPROGRESS, errno.ECONNREFUSED):
                    waiting.register(client, selectors.EVENT_WRITE, (node, client))
        end = time.monotonic() + timeout
        while len(answering) < len(endpoints) and (ready := waiting.select(max(0, end - time.monotonic()))):
            for key, dummy in ready:
                node, client = key.data
                waiting.unregister(client)
                if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) in (0, errno.ECONNREFUSED):
                    answering.add(node)
    return answering
