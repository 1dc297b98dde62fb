# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the VXLAN interfaces that an engine has left behind.

An interface that is in use is in the namespace of its network. One in the namespace of the host makes every task on that
network fail with `error creating vxlan interface: file exists`.
"""

from __future__ import annotations

import re
import socket

#: The name has the VXLAN ID and the start of the network ID.
_NAME = "vx-[0-9a-f]{6}-[0-9a-z]{5}"


def leftover_interfaces() -> list[str]:
    """Return the engine's VXLAN interfaces in the host's network namespace.

    Call it only while the engine is stopped, because a running one creates each interface here before it moves it.
    """
    try:
        return [name for dummy, name in socket.if_nameindex() if re.fullmatch(_NAME, name)]
    except OSError:
        return []
