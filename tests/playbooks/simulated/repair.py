# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_repair and swarm_worker_identity.

A host may have C(damage), a list of kinds. C(lost) is the number of entries that its raft log has lost, C(readable) the
names of the configs that are behind the damage, and C(obstacle) the kind of a refusal. C(unfinished) stands for the
leftovers of an interrupted repair, and with C(disconnects) the connection fails when they are to be removed.
"""

from __future__ import annotations

import dataclasses
import time

from ansible.errors import AnsibleConnectionFailure
from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results import repair
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup_info import RaftMemberInfo
from simulated.call import Call, Failed


def swarm_repair(call: Call) -> Json:
    found, world, host, options = diagnosis(call), call.world, call.host, call.options
    assert found.role != "worker" or not options["unlock_keys"], "a worker was given unlock keys"
    if call.check or options["preview"]:
        return encode(found)
    if found.unfinished:
        if host.get("disconnects"):
            raise AnsibleConnectionFailure("Failed to connect to the host via ssh: Connection reset")
        host["unfinished"] = False
    if found.method == "none":
        return encode(found)
    if found.refusal or found.method == "replicate":
        raise Failed(f"Could not repair this node: {found.refusal or 'another manager must send the store'}.")
    if found.identity_request and not options["worker_identity"]:
        raise Failed("Could not repair this node: a worker needs worker_identity.")
    if found.loss and found.loss.drops_committed and not options["allow_dropping_committed"]:
        raise Failed(say.text("Could not repair this node: {}.", say.switch("allow_dropping_committed")))
    if found.method == "alone":
        others = {node: is_up for node, is_up in world.members(host["cluster"]).items() if node != host["node"]}
        if any(others.values()) or not set(others) <= set(options["down_managers"]):
            raise Failed("Could not repair this node: another manager may be alive.")
        for node, entry in world.swarm(call.name)["nodes"].items():
            entry["member"] = node == host["node"]
        world.swarm(call.name)["continued_from"] = call.name
    host.update(damage=[], lost=0, engine=True, locked=False)
    return encode(dataclasses.replace(found, quarantine="/var/lib/docker/swarm.before"))


def diagnosis(call: Call) -> repair.RepairResult:
    world, host = call.world, call.host
    clock = time.time() + host.get("clock_offset", 0)
    if not host["cluster"]:
        return repair.RepairResult(False, "none", "", "", "", [], "", "", "", clock)
    role, swarm = world.role(call.name), world.swarm(call.name)
    damage = [repair.Damage(kind, f"its {kind} is damaged", f"mend its {kind}") for kind in host.get("damage", [])]
    is_store = any(each.is_in_store for each in damage)
    has_key = (
        role == "worker" or world.state(call.name) == "manager" or swarm["key"] in ("", *call.options["unlock_keys"])
    )
    obstacle = damage and (host.get("obstacle", "") if has_key else "unlock_key")
    managers = [RaftMemberInfo(node, swarm["nodes"][node]["address"]) for node in world.members(host["cluster"])]
    method = method_of(call, bool(damage), is_store, is_alone=role == "manager" and len(managers) == 1)
    lost = host.get("lost", 0)
    readable = [repair.LostChange(1000, "create", "config", name) for name in host.get("readable", [])]
    summary = [f"{lost} entries are lost", *(f"Lost: create config {change.name}" for change in readable)]
    needs_identity = role == "worker" and any(each.kind in ("certificate", "state_file") for each in damage)
    return repair.RepairResult(
        changed=method not in ("none", "replicate") and not obstacle,
        method=method,
        role=role,
        cluster_id=host["cluster"],
        node_id=host["node"],
        damage=damage,
        start_hazard="starting the engine may drop entries" if is_store else "",
        refusal=f"the obstacle is its {obstacle}" if obstacle else "",
        obstacle=obstacle or "",
        clock=clock,
        unfinished=host.get("unfinished", False),
        managers=managers,
        log_end=repair.LogEnd(1, swarm["index"] - lost) if role == "manager" and not obstacle else None,
        loss=repair.Loss(lost, False, bool(readable), readable, summary) if is_store and not obstacle else None,
        identity_request=repair.IdentityRequest(host["node"], "") if needs_identity else None,
    )


def method_of(call: Call, is_damaged: bool, is_store: bool, *, is_alone: bool) -> str:
    is_loaded = call.host["engine"] and not call.host["locked"]
    if call.options["force_new_cluster"] and call.world.state(call.name) != "manager":
        return "alone"
    if not is_damaged:
        return "none"
    if is_loaded:
        return "replicate" if is_store else "in_place"
    return "alone" if is_alone else "replicate" if is_store else "restart"


def swarm_worker_identity(call: Call) -> Json:
    nodes, result = call.world.swarm(call.name)["nodes"], repair.WorkerIdentities({}, {})
    for worker in call.options["workers"]:
        node = worker["public_key"]
        if node in nodes:
            result.identities[worker["name"]] = repair.WorkerIdentity(node, "crt", "ca", nodes[node]["address"], [])
        else:
            result.refused[worker["name"]] = "the swarm has no node with its key"
    return encode(result)
