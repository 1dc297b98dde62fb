# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_recover, swarm_storage_info and swarm_unpark. C(parked) of a swarm names its parked databases."""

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
    answer["impact"] = [f"{name}.1 will stay with its data" for name in swarm.get("databases", ())]
    if options["preview"]:
        return answer | {"changed": False, "outcome": "recoverable"}
    if not set(members) - {host["node"]} <= set(options["down_managers"]):
        raise Failed("Could not recover: another manager may be alive.")
    if options["keep_parked"] and swarm.get("databases"):
        swarm["parked"] = sorted(swarm["databases"])
    host.update(engine=True, locked=False)
    for node, entry in swarm["nodes"].items():
        entry["member"] = node == host["node"]
    answer |= {"inventory": inventory_of(world, cluster), "difference": {}, "dropped": []}
    return answer if call.check else answer | {"quarantine": "/var/lib/docker/swarm.before"}


def swarm_storage_info(call: Call) -> Json:
    lists = {name: [] for name in ("volumes", "paths", "shared", "containers", "tasks")}
    return {"changed": False, "storage": {"hostname": call.name, "node_id": call.host["node"] or "", **lists}}


def swarm_unpark(call: Call) -> Json:
    call.require_manager()
    swarm = call.world.swarm(call.name)
    parked, seen = swarm.get("parked", []), {each["node_id"] for each in call.options["host_storage"]}
    lost = [name for name in parked if swarm["databases"][name] not in seen]
    slots = [{"service": name, "slot": 1, "node": "", "data": [], "message": f"{name}.1 has no data"} for name in lost]
    remaining = [] if call.options["allow_empty_volumes"] else lost
    if parked and not call.check:
        swarm["parked"] = remaining
    return {
        "changed": remaining != parked,
        "found": bool(parked),
        "released": sorted(set(parked) - set(remaining)),
        "waiting": slots if remaining else [],
        "started_empty": [] if remaining else slots,
        "paths": [],
        "wanted_tasks": {},
    }
