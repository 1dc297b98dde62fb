# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_recover."""

from __future__ import annotations

from simulated_swarm import Json

from simulated.call import STEPS, Call, Failed
from simulated.facts import inventory_of


def swarm_recover(call: Call) -> Json:
    world, host, options = call.world, call.host, call.options
    if not host["cluster"]:
        raise Failed("Could not recover: there is no state of a swarm.")
    cluster, swarm, state = host["cluster"], world.swarm(call.name), world.state(call.name)
    members = {node: swarm["nodes"][node]["address"] for node in world.members(cluster)}
    answer = {
        "changed": state != "manager",
        "outcome": "has_quorum" if state == "manager" else "recovered",
        "cluster_id": cluster,
        "steps": STEPS,
    }
    if state == "manager":
        return answer
    if swarm["key"] not in ("", *options["unlock_keys"]):
        raise Failed("Could not recover: none of the unlock keys fits.", "wrong_key")
    if not set(members) - {host["node"]} <= set(options["down_managers"]):
        raise Failed("Could not recover: another manager may be alive.")
    host.update(engine=True, locked=False)
    for node, entry in swarm["nodes"].items():
        entry["member"] = node == host["node"]
    answer |= {"inventory": inventory_of(world, cluster), "difference": {}, "dropped": []}
    return answer if call.check else answer | {"quarantine": "/var/lib/docker/swarm.before"}
