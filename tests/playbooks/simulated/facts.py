# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What simulated modules report about a swarm."""

from __future__ import annotations

import base64
import hashlib

from simulated_swarm import OLD, Json, World

from ansible_collections.quorate.swarm.plugins.module_utils.engine import model, quorum
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode

KINDS = ("services", "networks", "secrets", "configs")


FAR = "2036-01-01T00:00:00Z"


def nodes_of(world: World, cluster: str) -> list[Json]:
    """The node list."""
    leader = world.leader(cluster)
    silent = "unknown" if world.swarms[cluster].get("has_new_leader") else "down"
    return [
        {
            "id": node,
            "hostname": entry["hostname"],
            "role": entry["role"],
            "availability": entry["availability"],
            "state": "ready" if world.is_up(node) else silent,
            "address": entry["address"],
            "labels": entry["labels"],
            "engine_version": world.hosts.get(entry["host"], {"version": OLD})["version"],
            "manager": {
                "address": f"{entry['address']}:2377",
                "reachability": "reachable" if world.is_up(node) else "unreachable",
                "leader": node == leader,
            }
            if entry["member"]
            else None,
            "version": 1,
        }
        for node, entry in world.swarms[cluster]["nodes"].items()
    ]


def quorum_of(world: World, cluster: str) -> quorum.QuorumHealth:
    return quorum.quorum_health(decode(list[model.Node], nodes_of(world, cluster)))


def inventory_of(world: World, cluster: str) -> Json:
    """What a swarm consists of, as a manifest has it."""
    nodes = [{name: node[name] for name in ("id", "hostname", "role", "address")} for node in nodes_of(world, cluster)]
    return {"nodes": nodes, **{kind: items_of(world, cluster, kind) for kind in KINDS}}


def items_of(world: World, cluster: str, kind: str) -> list[Json]:
    names = world.swarms[cluster]["services"] if kind == "services" else [f"{kind}-of-web"]
    return [{"id": f"id-{kind}-{number}", "name": name, "version": 1} for number, name in enumerate(names)]


def root_ca_of(world: World, cluster: str) -> str:
    """The digest of the root CA of a swarm."""
    return hashlib.sha256(f"{cluster} {world.swarms[cluster]['root_ca']}".encode()).hexdigest()


def fingerprint(key: str) -> str | None:
    return node_keys.fingerprint(node_keys.parse_unlock_key(key)) if key else None


def new_key(*words: object) -> str:
    """An unlock key that is always the same for the same words."""
    digest = hashlib.sha256(repr(words).encode()).digest()
    return "SWMKEY-1-" + base64.b64encode(digest).decode().rstrip("=")
