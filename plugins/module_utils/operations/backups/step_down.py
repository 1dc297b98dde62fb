# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the manager on this host hand over its leadership, through the Engine API of another manager."""

from __future__ import annotations

from ...engine.model import Node
from ...module import Host


def step_down_through(peer_docker_host: str, host: Host, node: Node, *, check: bool) -> None:
    """Hand the leadership over through another manager's API, because a demoted manager cannot promote itself again.

    With `check`, only the guards run. Raises SwarmError.
    """
    from ..nodes.change import CHANGES, NodeChange  # large, and most backups do not need it

    options = {
        **host.params,
        **dict.fromkeys(CHANGES),
        "docker_host": peer_docker_host,
        "node": node.id,
        "state": "present",
        "replaces": None,
        "step_down": True,
    }
    NodeChange(Host(options, host.run, check=check, hide=host.hide, warn=host.warn)).run()
