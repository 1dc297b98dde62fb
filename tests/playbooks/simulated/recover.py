# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_recover, swarm_storage_info and swarm_unpark. C(parked) of a swarm names its parked databases."""

from __future__ import annotations

import dataclasses

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup_info import RaftMemberInfo
from ansible_collections.quorate.swarm.plugins.module_utils.results.manifest import SwarmObjects
from ansible_collections.quorate.swarm.plugins.module_utils.results.recover import CompletedRecovery, RecoverResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.steps import Step
from ansible_collections.quorate.swarm.plugins.module_utils.results.storage_info import StorageInfo
from ansible_collections.quorate.swarm.plugins.module_utils.results.unpark import ParkedReplica, UnparkResult
from simulated.call import STEPS, Call, Failed
from simulated.facts import inventory_of


def swarm_recover(call: Call) -> Json:
    world, host, options = call.world, call.host, call.options
    if not host["cluster"]:
        raise Failed("Could not recover: there is no state of a swarm.")
    cluster, swarm, state = host["cluster"], world.swarm(call.name), world.state(call.name)
    members = {node: swarm["nodes"][node]["address"] for node in world.members(cluster)}
    result = RecoverResult(
        changed=state != "manager",
        outcome="has_quorum" if state == "manager" else "recovered",
        cluster_id=cluster,
        node_id=host["node"],
        address=host["address"],
        autolock=bool(swarm["key"]),
        managers=[RaftMemberInfo(node, address) for node, address in members.items()],
        steps=[Step(**step) for step in STEPS],
    )
    if state == "manager":
        return encode(result)
    if swarm["key"] not in ("", *options["unlock_keys"]):
        raise Failed("Could not recover: none of the unlock keys fits.", "wrong_key")
    moved_from = members[host["node"]] if members[host["node"]] not in (host["address"], host["lent"]) else None
    if moved_from and not options["move_address"]:
        raise Failed(
            say.text(
                "Could not recover: {} does not lead to this host. {}.",
                moved_from,
                say.capitalized(say.switch("move_address")),
            )
        )
    result = dataclasses.replace(result, moved_from=moved_from)
    impact = [f"{name}.1 will stay with its data" for name in swarm.get("databases", ())]
    if options["preview"]:
        return encode(dataclasses.replace(result, changed=False, outcome="recoverable", impact=impact))
    if not set(members) - {host["node"]} <= set(options["down_managers"]):
        raise Failed("Could not recover: another manager may be alive.")
    if options["keep_parked"] and swarm.get("databases"):
        swarm["parked"] = sorted(swarm["databases"])
    host.update(engine=True, locked=False)
    if moved_from:
        world.move(call.name)
    for node, entry in swarm["nodes"].items():
        entry["member"] = node == host["node"]
    result = dataclasses.replace(result, impact=impact, dropped=[])
    if call.check:
        return encode(result)
    inventory, quarantine = SwarmObjects.from_json(inventory_of(world, cluster)), "/var/lib/docker/swarm.before"
    return encode(CompletedRecovery(**vars(result), inventory=inventory, difference={}, quarantine=quarantine))


def storage_facts(call: Call) -> HostStorage:
    return HostStorage(hostname=call.name, node_id=call.host["node"] or "")


def swarm_storage_info(call: Call) -> Json:
    return encode(StorageInfo(storage_facts(call)))


def swarm_unpark(call: Call) -> Json:
    call.require_manager()
    swarm = call.world.swarm(call.name)
    parked, seen = swarm.get("parked", []), {each["node_id"] for each in call.options["host_storage"]}
    if not call.options["release"]:
        return encode(UnparkResult(bool(parked), bool(parked), [], [], [], [], {}))
    lost = [name for name in parked if swarm["databases"][name] not in seen]
    slots = [ParkedReplica(service=name, slot=1, node="", data=[], message=f"{name}.1 has no data") for name in lost]
    remaining = [] if call.options["allow_empty_volumes"] else lost
    if parked and not call.check:
        swarm["parked"] = remaining
    result = UnparkResult(
        changed=remaining != parked,
        found=bool(parked),
        released=sorted(set(parked) - set(remaining)),
        waiting=slots if remaining else [],
        started_empty=[] if remaining else slots,
        paths=[],
        wanted_tasks={},
    )
    return encode(result)
