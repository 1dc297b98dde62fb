# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated modules for unlock keys and the root CA."""

from __future__ import annotations

import time

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.operations.keys.unlock_key import rotation_policy
from ansible_collections.quorate.swarm.plugins.module_utils.results.ca import CaResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.unlock import (
    QuorumNumbers,
    UnlockFacts,
    UnlockResult,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.unlock_key import KeyFile, UnlockKeyResult
from simulated.call import STEPS, Call, Failed
from simulated.facts import fingerprint, new_key, root_ca_of


def with_steps(result: object) -> Json:
    return {**encode(result), "steps": encode(STEPS)}


def swarm_unlock(call: Call) -> Json:
    world, host = call.world, call.host
    locked, cluster = host["locked"], host["cluster"]
    if not cluster or world.role(call.name) == "worker" or not host["engine"]:
        state = world.state(call.name)
        raise Failed(
            f"Could not unlock: this host is {state}.", "not_a_manager", **with_steps(unlock_facts(call, None))
        )
    key, keys = world.seal(call.name), call.options["unlock_keys"]
    recovered = key not in keys and host.get("copy") in keys
    if locked and key not in keys and not recovered:
        raise Failed(
            "Could not unlock: none of these keys matches.", "wrong_key", **with_steps(unlock_facts(call, None))
        )
    if locked and not call.check:
        host["locked"] = False
        world.return_to_quorum(call.name)
        host.pop("seal", None)
    facts = unlock_facts(call, key if locked else None)
    facts.recovered = locked and recovered
    outcome = "unlocked" if locked else "already_unlocked"
    return with_steps(UnlockResult(**vars(facts), changed=locked, outcome=outcome, stuck=False))


def unlock_facts(call: Call, key: str | None) -> UnlockFacts:
    world, cluster = call.world, call.host["cluster"]
    members = world.members(cluster) if cluster else {}
    led = world.state(call.name) == "manager"
    return UnlockFacts(
        state=world.state(call.name),
        quorum=QuorumNumbers(
            managers=len(members) or None,
            majority=len(members) // 2 + 1 if members else None,
            reachable=sum(members.values()) if led else None,
        ),
        unlock_key_fingerprint=fingerprint(key or ""),
        kek_version=0,
        recovered=False,
        cluster_id=cluster or None,
    )


def swarm_unlock_key(call: Call) -> Json:
    call.require_manager()
    world, options, swarm = call.world, call.options, call.world.swarm(call.name)
    before, wanted = swarm["key"], options["autolock"]
    change = "none"
    if wanted is not None and wanted != bool(before):
        change = "enable" if wanted else "disable"
    elif before and rotation_policy(options["rotate"]) != "never":
        change = "rotate"
    after = {"none": before, "disable": ""}.get(change, new_key(before, swarm["index"]))
    if options["raft_key"] == "replace":
        change = "replace_raft_key"
        after = before and new_key(before, swarm["index"])
        swarm["raft_keys"] = swarm.get("raft_keys", 0) + (not call.check)
    if (options["keep_key_file"] or options["raft_key"]) and before:
        call.host["copy"] = before
    if change != "none" and not call.check:
        for node, is_up in world.members(call.host["cluster"]).items():
            if not is_up and world.host_of(node):
                world.hosts[world.host_of(node)].setdefault("seal", before)
        swarm.update(key=after, index=swarm["index"] + 1)
    key = swarm["key"]
    if options["keep_key_file"] is False and (not key or key in options["unlock_keys"]):
        call.host.pop("copy", None)
    current = fingerprint(key)
    raft_key = f"rk1:{call.name}-{swarm.get('raft_keys', 0)}"
    result = UnlockKeyResult(
        changed=change != "none",
        change=change,
        autolock=bool(key),
        unlock_key_fingerprint=current,
        previous_fingerprint=fingerprint(before),
        unlock_key=(key or before) if options["return_key"] else None,
        key_file=KeyFile(
            sealed=bool(key),
            kek_version=0,
            opened_by=[current] if current else [],
            proven=raft_key != options["former_raft_key"],
            raft_key=raft_key,
        ),
        cluster_id=call.host["cluster"],
        node_id=call.host["node"],
        unreachable_managers=[
            world.host_of(node) or node for node, is_up in world.members(call.host["cluster"]).items() if not is_up
        ],
    )
    return with_steps(result)


def swarm_ca(call: Call) -> Json:
    call.require_manager()
    world, cluster, swarm = call.world, call.host["cluster"], call.world.swarm(call.name)
    away = [node for node in swarm["nodes"] if not world.is_up(node)]
    if away:
        raise Failed(f"Could not rotate the root CA: {away} are down.")
    swarm["root_ca"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    digest = root_ca_of(world, cluster)
    return encode(CaResult(changed=True, cluster_id=cluster, root_ca_sha256=digest, root_ca_issued=swarm["root_ca"]))
