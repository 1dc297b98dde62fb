# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine which members of the quorum really vote. The hosts' own answers show more than the node list."""

import collections

from ....module_utils.engine import quorum
from ....module_utils.engine.model import Node
from ....module_utils.results.info import CLUSTER
from .blocked_links import blocked_links
from .context import Context


def observed_quorum(context: Context) -> quorum.QuorumHealth | None:
    """Return the quorum, whose `can_lose` relies only on managers that work and reach each other. None without a leader."""
    if context.swarm.view.quorum is None:
        return None
    separated = _separated_managers(context)

    def is_doubtful(node: Node) -> bool:
        if context.name_of(node) in separated:
            return True
        info = context.info_of(node)
        return quorum.is_vote_unproven(node) and (info is None or info.state != "manager")

    return quorum.quorum_health(context.nodes, is_doubtful)


def _separated_managers(context: Context) -> set[str]:
    """Return the reachable managers that blocked ports cut off. The remaining managers can all connect to each other."""
    names = {context.name_of(node) for node in quorum.reachable_of(context.nodes)}
    links = [(link.source.name, link.target.name) for link in blocked_links(context) if link.purpose == CLUSTER]
    separated: set[str] = set()
    while links := [ends for ends in links if set(ends) <= names - separated]:
        counts = collections.Counter(name for ends in links for name in ends)
        separated.add(counts.most_common(1)[0][0])
    return separated


def stale_members(context: Context) -> dict[str, Node]:
    """Map the ID of each stale member of the quorum to the manager that has provably taken its raft address."""
    in_use = {info.node_id for info in context.swarm.infos.values()}
    found = {}
    for node in quorum.managers_of(context.nodes):
        voter = quorum.voter_in_place_of(node, context.nodes)
        if voter is None or node.id in in_use:
            continue
        if voter.id in in_use or (node.state, voter.state) == ("down", "ready"):
            found[node.id] = voter
    return found
