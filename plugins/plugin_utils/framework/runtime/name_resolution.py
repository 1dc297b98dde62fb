# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolve the host names of the inventory on the controller."""

import socket


def addresses_of(name: str) -> set[str]:
    """Return the addresses of a host name; none if it cannot be resolved."""
    try:
        return {str(address[0]) for *dummy, address in socket.getaddrinfo(name, None)}
    except OSError, UnicodeError:
        return set()
