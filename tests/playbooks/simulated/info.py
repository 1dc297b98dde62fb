# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_info and swarm_quorum."""

from __future__ import annotations

from simulated_swarm import NEW, OLD, Json

from simulated.call import Call, Failed
from simulated.facts import FAR, KINDS, items_of, nodes_of, quorum_of, root_ca_of
from simulated.workloads import workload_facts


def swarm_info(call: Call) -> Json:
    world, host, gather = call.world, call.host, call.options["gather"]
    state, cluster, runs = world.state(call.name), host["cluster"], host["engine"]
    led = state == "manager"
    nodes = nodes_of(world, cluster) if led else []
    leader = world.leader(cluster) if led else ""
    known = nodes_of(world, cluster) if cluster and world.role(call.name) == "manager" else []
    gone = "rpc error: The swarm does not have a leader."
    engine = {
        "version": host["version"],
        "api_version": "1.41",
        "root_dir": "/var/lib/docker",
        "hostname": host["hostname"],
    }
    return {
        "state": state,
        "node": {
            "id": host["node"] if state != "locked" else "",
            "address": host["address"] if cluster else "",
            "hostname": host["hostname"],
            "is_manager": bool(known),
            "local_node_state": state if state in ("inactive", "locked", "pending", "error") else "active",
            "is_leader": leader == host["node"] if led else None,
            "error": gone if state == "quorum_lost" else "",
            "remote_managers": [
                {"id": node["id"], "address": node["manager"]["address"]} for node in known if node["manager"]
            ],
        }
        if runs
        else dict.fromkeys("id address hostname is_manager local_node_state is_leader".split()),
        "engine": engine if runs else dict.fromkeys(engine),
        "cluster": {
            "id": cluster,
            "created": "2026-01-01T00:00:00Z",
            "data_path_port": 4789,
            "default_address_pool": ["10.0.0.0/8"],
            "subnet_size": 24,
            "spec": {"labels": {}, "task_history_limit": 5, "raft": {}, "dispatcher": {}}
            | {"node_certificate_expiry": None, "external_cas": []},
            "autolock": bool(world.key(call.name)),
            "root_ca_sha256": root_ca_of(world, cluster),
            "root_ca_issued": world.swarms[cluster]["root_ca"],
            "join_tokens_name_root_ca": True,
            "root_ca_expires": FAR,
            "root_rotation_in_progress": False,
            "node_certificate_expiry": 90 * 86400 * 10**9,
        }
        if led
        else None,
        "nodes": nodes if led and "nodes" in gather else None,
        "managers": [
            {
                name: {**node, **node["manager"]}[name]
                for name in ("id", "hostname", "address", "reachability", "leader")
            }
            | {"state": node["state"]}
            for node in nodes
            if node["manager"]
        ]
        if led
        else None,
        "quorum": quorum_of(world, cluster).as_dict() if led else None,
        "services": [
            {
                **{name: item[name] for name in ("id", "name")},
                **{"mode": "replicated", "desired": 1, "running": 1, "start_first": False},
            }
            for item in items_of(world, cluster, "services")
        ]
        if led and "services" in gather
        else None,
        **{kind: items_of(world, cluster, kind) if led and kind in gather else None for kind in KINDS[2:]},
        "networks": [
            {"id": item["id"], "name": item["name"], "encrypted": False}
            for item in items_of(world, cluster, "networks")
        ]
        if led and "networks" in gather
        else None,
        "tasks": [] if led and "tasks" in gather else None,
        "containers": [] if runs and "containers" in gather else None,
        "workloads": workload_facts(call) if runs and "workloads" in gather else None,
        "volumes": host.get("volumes", []) if runs and "volumes" in gather else None,
        "start_problems": host.get("start_problems", []) if "start" in gather else None,
        "stopped_containers": host.get("stopped_containers", []) if runs and "start" in gather else None,
        "state_directory": state_directory(call) if {"disk", "identity"}.intersection(gather) else None,
        "addresses": [
            {"address": address, "prefix": 24, "interface": "eth0", "kind": kind}
            for address, kind in ((host["address"], "permanent"), (host["lent"], "temporary"))
            if address
        ]
        if "addresses" in gather
        else None,
        "packages": {
            "manager": "apt",
            "names": ["docker-ce"],
            "installed": release(host["installed"]),
            "available": [release(NEW), release(OLD)],
            "held": [],
            "upgrades": ["docker-ce"] if host["installed"] == OLD else [],
        }
        if "packages" in gather
        else None,
        "reboot_required": False if "reboot" in gather else None,
    }


def release(version: str) -> Json:
    return {"version": version, "packages": [f"docker-ce=5:{version}-1~debian.12~bookworm"]}


def state_directory(call: Call) -> Json:
    world, host, there = call.world, call.host, bool(call.host["cluster"])
    index = world.swarm(call.name)["index"] if there else 0
    key = world.key(call.name) if there else ""
    return {
        "path": "/var/lib/docker/swarm",
        "exists": there,
        "size": 1000,
        "free": 1 << 40,
        "snapshot_size": 0,
        "certificate_expires": FAR if there else None,
        "root_ca_sha256": root_ca_of(world, host["cluster"]) if there else None,
        "key": "absent" if not there else "sealed" if key else "open",
        "kek_version": 0 if there else None,
        "raft": {"term": 1, "commit_index": index, "last_index": index, "snapshot_index": 0} | {"node_id": host["node"]}
        if there and world.role(call.name) == "manager"
        else None,
        "node_id": host["node"] or None,
        "cluster_id": host["cluster"] or None,
        "role": world.role(call.name) if there else None,
        "address": f"{(world.entry(call.name) or host)['address']}:2377" if there else None,
        "network": dict.fromkeys(("advertise_address", "listen_address", "data_path_address"), "")
        | host.get("network", {}),
        "rejoin": host.get("rejoin"),
        "problems": [],
    }


def swarm_quorum(call: Call) -> Json:
    state = call.world.state(call.name)
    health = quorum_of(call.world, call.host["cluster"]).as_dict() if state == "manager" else None
    reasons = list(health["reasons"]) if health else [{"code": state, "message": f"is {state}", "remedy": "Repair it"}]
    answer: Json = {"verdict": {"ok": not reasons, "reasons": reasons}, "state": state, "quorum": health}
    if reasons and not call.options["report_only"]:
        raise Failed("The quorum does not pass.", **answer)
    return {"changed": False, **answer}
