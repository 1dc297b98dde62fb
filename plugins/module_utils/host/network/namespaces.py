# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open sockets in the network namespaces of the engine and its containers."""

from __future__ import annotations

import concurrent.futures
import socket
from pathlib import Path

from ..system_calls import system_call

#: The network namespaces of an engine with the default exec-root.
NAMESPACES = Path("/run/docker/netns")
_CLONE_NEWNET = 0x40000000


def socket_in(namespace: Path, family: int, kind: int, protocol: int = 0) -> socket.socket:
    """Create a socket in a network namespace.

    Only a short-lived thread enters the namespace. Raises OSError without root.
    """

    def create() -> socket.socket:
        with open(namespace, "rb") as file:
            system_call("setns", file.fileno(), _CLONE_NEWNET)
        return socket.socket(family, kind, protocol)

    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        return thread.submit(create).result()
