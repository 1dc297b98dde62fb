# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the engine restarts of roles/swarm/tasks/gossip.yml (docs/development/swarm_behaviour.md, Gossip)."""

import dataclasses

from ....module_utils.errors import Refused
from ....module_utils.results.gossip import GossipResult
from ....module_utils.results.info import RemoteManager
from ....module_utils.results.overlay import AbsentPeer
from ...framework.planning.host_info import HostInfo
from ...framework.planning.plan import Plan, Play
from ...framework.planning.swarms import JoinEndpoint
from ..nodes import joining
from ..nodes.steps import HeldNode
from .phases import ManagersPlan

#: For the intent of an operation, which cannot know before the swarm runs again.
MAY_RESTART = (
    "A surviving worker that cannot rejoin the overlay networks will have its engine restarted; its containers restart, "
    "and tasks with local data wait for it."
)


@dataclasses.dataclass(kw_only=True)
class GossipPlan(Plan):
    through: JoinEndpoint
    reconnect: list[str] = dataclasses.field(default_factory=list)  #: the workers whose engines restart
    managers: list[RemoteManager] = dataclasses.field(default_factory=list)
    holds: list[HeldNode] = dataclasses.field(default_factory=list)


def plan_gossip_restarts(play: Play) -> GossipPlan:
    """Plan engine restarts for the ready workers that the manager misses as gossip peers, unless a closed port explains that."""
    plan = GossipPlan(through=play.required("managers", ManagersPlan).through)
    view = play.host_infos("gossip").get(plan.through.host, HostInfo())
    workers = {node.id for node in view.nodes if node.role == "worker"}
    hosts = {info.node_id: host for host, info in play.everybody().items() if not info.is_silent}
    plan.managers = [RemoteManager(node.id, node.manager.address) for node in view.nodes if node.manager]
    for peer in play.required("peers", GossipResult).absent:
        if peer.node_id in workers and peer.node_id in hosts and _can_be_brought_in(peer):
            _add_restart(plan, play, hosts[peer.node_id], view, peer)
    return plan


def previewed_gossip(play: Play) -> list[str]:
    """Describe what would be done for the nodes that are outside the gossip now."""
    peers = play.outcome("peers", GossipResult).value
    hosts = {info.node_id: host for host, info in play.everybody().items()}
    names = [
        hosts.get(peer.node_id, peer.address) for peer in filter(_can_be_brought_in, peers.absent if peers else ())
    ]
    if not names:
        return []
    return [
        f"Will bring {', '.join(names)} into the gossip of the overlay networks. A worker that stays outside will have its "
        "engine and its containers restarted"
    ]


def _can_be_brought_in(peer: AbsentPeer) -> bool:
    return peer.other_keys or not peer.port_error


def _add_restart(plan: GossipPlan, play: Play, host: str, view: HostInfo, peer: AbsentPeer) -> None:
    try:
        holds, lines = joining.plan_restart(play, host, view, attempted=f"restart the engine of {host}")
    except Refused as error:
        plan.lines.append(str(error))
        return
    reason = "it has other gossip keys than the managers" if peer.other_keys else "it has not rejoined the gossip"
    plan.reconnect.append(host)
    plan.holds += holds
    plan.lines += [f"Will restart the engine of {host}, because {reason}; its containers will restart", *lines]
