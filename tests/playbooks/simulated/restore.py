# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_restore."""

from __future__ import annotations

import dataclasses

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.results.forced_cluster import Peer
from ansible_collections.quorate.swarm.plugins.module_utils.results.manifest import Manifest, SwarmObjects
from ansible_collections.quorate.swarm.plugins.module_utils.results.restore import (
    ArchivedManager,
    ArchivedSwarm,
    CompletedRestore,
    RestoreResult,
    StoredNode,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.steps import Step
from ansible_collections.quorate.swarm.plugins.module_utils.state.origin_record import StateOrigin
from simulated.backup import read_archive
from simulated.call import STEPS, Call, Failed
from simulated.data import note_start
from simulated.facts import inventory_of


def swarm_restore(call: Call) -> Json:
    world, host, options = call.world, call.host, call.options
    archive = read_archive(call, options["archive"])
    manifest, swarm = archive["manifest"], archive["swarm"]
    cluster, node = manifest["cluster"]["id"], manifest["node"]["id"]
    if "made_by_hand" in archive and not options["allow_missing_manifest"]:
        raise Failed(
            say.text(
                "Could not restore: the archive has no manifest. If it was made by hand, {}.",
                say.switch("allow_missing_manifest"),
            )
        )
    if host["cluster"] and not options["replace_state"]:
        state = {"state": world.state(call.name)}
        raise Failed(
            say.text("Could not restore: this host is in a swarm. {}.", say.capitalized(say.switch("replace_state"))),
            error_details=state,
        )
    if swarm["key"] not in ("", *options["unlock_keys"]):
        raise Failed("Could not restore: the unlock key does not fit.", "wrong_key")
    moves = manifest["node"]["address"] != host["address"]
    members = {member: entry for member, entry in swarm["nodes"].items() if entry["member"]}
    result = RestoreResult(
        changed=True,
        guarded_mounts=swarm.get("guarded_mounts", {}),
        incomplete_services=swarm.get("incomplete_services", []),
        servers=swarm.get("servers", []),
        impact=[],
        staying={},
        cluster_id=cluster,
        node_id=node,
        address=host["address"],
        moved_from=manifest["node"]["address"] if moves else None,
        autolock=bool(swarm["key"]),
        certificate_reissued=None,
        point=None,
        revoked_join_tokens=[],
        nodes=[
            StoredNode(key, entry["hostname"], entry["role"], entry["address"], [])
            for key, entry in swarm["nodes"].items()
        ],
        peers=[
            Peer(f"{entry['address']}:2377", "closed", "refused") for member, entry in members.items() if member != node
        ],
        managers=[ArchivedManager(member, entry["hostname"], entry["address"]) for member, entry in members.items()],
        manifest=Manifest.from_json(manifest),
        steps=[Step(**step) for step in STEPS],
    )
    if moves and not options["move_address"]:
        known = {field.name: encode(result)[field.name] for field in dataclasses.fields(ArchivedSwarm)}
        raise Failed(
            say.text(
                "Could not restore: {} does not lead to this host. {}.",
                result.moved_from,
                say.capitalized(say.switch("move_address")),
            ),
            **known,
        )
    if call.check:
        return encode(result)
    quarantine = "/var/lib/docker/swarm.replaced" if host["cluster"] else None
    world.swarms[cluster] = swarm
    swarm["nodes"][node]["host"] = call.name
    for renamed, hostname in (options["hostnames"] or {}).items():
        swarm["nodes"][renamed]["hostname"] = hostname
    swarm["refused"] = [*options["remove_nodes"], *options["replaced_nodes"]]
    swarm["has_new_tokens"] = options["rotate_join_tokens"]
    for removed in options["remove_nodes"]:
        del swarm["nodes"][removed]
    note_start(world, swarm)
    host.update(engine=True, cluster=cluster, node=node, locked=False)
    archived = result.manifest
    host["origin"] = encode(
        StateOrigin(node, archived.created, archived.raft.last_index, options["at"] or "", moment_text())
    )
    if moves:
        world.move(call.name)
    for member, entry in swarm["nodes"].items():
        entry["member"] = member == node
    inventory = SwarmObjects.from_json(inventory_of(world, cluster))
    return encode(CompletedRestore(**vars(result), inventory=inventory, difference={}, quarantine=quarantine))
