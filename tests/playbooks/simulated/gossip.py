# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_gossip.

C(gossip) of a host says why it is no peer of the managers: C(late), C(other_keys) or C(blocked).
"""

from __future__ import annotations

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.gossip import GossipResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.overlay import AbsentPeer
from simulated.call import Call, Failed


def swarm_gossip(call: Call) -> Json:
    if call.world.state(call.name) != "manager":
        raise Failed("Could not read the node list of the swarm: this host is no manager with a quorum.")
    introduced, absent = [], []
    for host in call.world.hosts.values():
        reason = host.get("gossip") if host["cluster"] == call.host["cluster"] else None
        if reason == "late":
            introduced.append(host["node"])
            if not call.check:
                del host["gossip"]
        elif reason:
            error = "timed out" if reason == "blocked" else ""
            absent.append(AbsentPeer(host["node"], host["address"], error, reason == "other_keys"))
    return encode(GossipResult(bool(introduced), introduced, absent))
