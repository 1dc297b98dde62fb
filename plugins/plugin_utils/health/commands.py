# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook commands that several findings print."""

from __future__ import annotations

import shlex


def removal_command(node: str) -> str:
    """C(node) is an inventory host or a node ID."""
    options = f"-e remove_node_node={shlex.quote(node)} -e remove_node_confirmed=true"
    return f"ansible-playbook quorate.swarm.remove_node {options}"


def rejoin_command(host: str) -> str:
    options = f"-e rejoin_manager_host={shlex.quote(host)} -e rejoin_manager_confirmed=true"
    return f"ansible-playbook quorate.swarm.rejoin_manager {options}"
