# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Split the addresses of nodes into host and port."""

from __future__ import annotations

LOOPBACK = "127.0.0.1"


def split_address(address: str) -> tuple[str, int]:
    """Return the host and port of `ip:port`, `[ip6]:port` or a bare address; the port is 2377 when there is none."""
    host, dummy, port = address.rpartition(":")
    if host.endswith("]") or (host and ":" not in host):
        return host.strip("[]"), int(port)
    return address.strip("[]"), 2377


def host_of(address: str) -> str:
    return split_address(address)[0]
