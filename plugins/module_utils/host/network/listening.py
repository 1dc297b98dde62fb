# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ports on which this host accepts connections."""

from __future__ import annotations

from pathlib import Path

SOCKETS = Path("/proc/net")
#: The column st of a socket that waits for clients (linux include/net/tcp_states.h: TCP_LISTEN, and TCP_CLOSE for UDP).
_WAITING = {"tcp": "0A", "udp": "07"}


def listening_ports() -> list[str] | None:
    """List the ports that are bound on all addresses, such as `8080/tcp`. None if the kernel does not tell."""
    if not (SOCKETS / "tcp").exists():
        return None
    ports = set()
    for protocol, waiting in _WAITING.items():
        for table in (SOCKETS / protocol, SOCKETS / f"{protocol}6"):
            rows = table.read_text(encoding="ascii").splitlines()[1:] if table.exists() else []
            for row in rows:
                columns = row.split()
                address, port = columns[1].split(":")
                if columns[3] == waiting and int(address, 16) == 0:
                    ports.add(f"{int(port, 16)}/{protocol}")
    return sorted(ports)
