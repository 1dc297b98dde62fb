# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook commands that several findings print. None is confirmed, so the user first sees a plan."""

from ....module_utils import say
from ....module_utils.engine.model import Node
from ...swarm.applications.data_advice import services_with_data_on
from ...swarm.applications.observation import Observation

UNLOCK = say.playbook("unlock")


def removal_advice(seen: Observation, node: Node, lead: str = "If it is gone for good, remove it") -> str:
    """Advise how to remove a node that is down.

    Swarm has already moved or stopped the tasks of a node that is down, so remove_node would not see their data.
    """
    services = services_with_data_on(seen, node.id)
    if services:
        return f"It has the data of {', '.join(services)}, so do not remove it before that data is moved or restored"
    return say.text(t"{lead}: {say.playbook('remove_node', {'remove_node_node': node.id})}")


def rejoin_command(host: str) -> str:
    return say.playbook("rejoin_manager", {"rejoin_manager_host": host})
