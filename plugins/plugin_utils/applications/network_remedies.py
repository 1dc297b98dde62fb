# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands that repair the overlay networks, and that keep every task with its data."""

from __future__ import annotations

import shlex

from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import managers_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.network_views import View
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.observation import Observation


def restart_engine(seen: Observation, view: View) -> str:
    """Hold the node's tasks, restart its engine, and release them. Each command runs only if the one before succeeded."""
    manager, node = seen.swarm.host, view.info.node_id
    if not manager:
        return f"Recover the quorum, and then run quorate.swarm.health for the commands that restart {view.host}"
    cluster = seen.swarm.view.facts.cluster
    commands = []
    if view.is_manager and len(managers_of(seen.nodes)) > 2:  # with fewer, every restart interrupts the quorum
        commands.append(_module(manager, "swarm_quorum", f"stopping={node}"))
    commands.append(_module(manager, "swarm_hold", f"node={node}"))
    commands.append(_module(view.host, "swarm_engine", "state=restarted"))
    if view.is_manager and cluster and cluster.autolock:
        commands.append("ansible-playbook quorate.swarm.unlock")
    commands.append(_module(manager, "swarm_hold", f"node={node} state=absent"))
    return f"Restart its engine, while tasks with local data wait for it: {' && '.join(commands)}"


def _module(host: str, module: str, arguments: str) -> str:
    return f"ansible {shlex.quote(host)} --become -m quorate.swarm.{module} -a {shlex.quote(arguments)}"
