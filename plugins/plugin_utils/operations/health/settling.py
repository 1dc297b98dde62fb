# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect a swarm whose state is still changing, as during an election."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.engine.quorum import majority
from ...framework.planning.host_info import HostInfo
from ...framework.planning.swarms import LEADERLESS, Swarm


def unsettled_reasons(swarm: Swarm) -> list[str]:
    """Return the signs that a swarm's state is still changing, so that a second query may give a different result."""
    if swarm.host is None:
        return _pending_election(swarm)
    hung = {info.node_id for info in swarm.infos.values() if info.hung_process}  # waiting does not bring them back
    return [*disagreements(swarm), *_transient_node_states([node for node in swarm.view.nodes if node.id not in hung])]


def disagreements(swarm: Swarm) -> list[str]:
    """Return how the managers' views of the quorum differ."""
    if swarm.host is None:
        return []
    leader, reachable = _leader_and_reachable(swarm.view)
    reasons = []
    for host, info in sorted(swarm.infos.items()):
        if info.state == "manager" and _leader_and_reachable(info) != (leader, reachable):
            reasons.append(
                say.text(
                    t"{host} disagrees about the leader or the reachable managers with {say.node(swarm.view.hostname)}"
                )
            )
        elif info.state == "manager" and info.node_id not in reachable:
            reasons.append(f"{host} answers as a manager, but is listed as unreachable")
        elif awaits_leader(info) and info.node_id in reachable:
            reasons.append(say.text(t"{host}: {info.why}, but it is listed as reachable"))
    return reasons


def awaits_leader(info: HostInfo) -> bool:
    """Whether an election could change what a host reports. It does not help an engine that hangs."""
    return info.state in LEADERLESS and not info.hung_process


def _leader_and_reachable(info: HostInfo) -> tuple[str | None, set[str]]:
    return info.quorum.leader if info.quorum else None, {node.id for node in info.nodes if node.is_reachable}


def _transient_node_states(nodes: t.Sequence[Node]) -> list[str]:
    """Report node states that may change within seconds.

    Nodes are in state unknown after every leader change, and down just after a start.
    """
    unknown = [node.hostname or node.id for node in nodes if node.state == "unknown"]
    reasons = [say.text(t"the state of {say.nodes(unknown)} is not known")] if unknown else []
    down = [node for node in nodes if node.state == "down" and node.is_reachable]
    return [*reasons, *(say.text(t"{say.node(node.hostname or node.id)} is reachable, but down") for node in down)]


def _pending_election(swarm: Swarm) -> list[str]:
    """Report that an election may still be running.

    A leader may still be elected while a majority is running, or a manager has given no final answer.
    """
    running = {host: info for host, info in sorted(swarm.infos.items()) if awaits_leader(info)}
    managers = max((len(info.known_managers) for info in running.values()), default=0)
    is_undecided = any(info.state != "quorum_lost" for info in running.values())
    if is_undecided or len(running) >= majority(managers):
        return [say.text(t"{host}: {info.why}") for host, info in running.items()]
    return []
