# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_info and swarm_quorum."""

from __future__ import annotations

import dataclasses

from simulated_swarm import NEW, OLD, Json

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import (
    Reason,
    quorum_health,
    tolerance_reasons,
)
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.held_state import (
    held_state as real_held_state,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results import info
from ansible_collections.quorate.swarm.plugins.module_utils.results.engine_setup import EngineSetup
from ansible_collections.quorate.swarm.plugins.module_utils.results.quorum import QuorumResult, QuorumVerdict
from ansible_collections.quorate.swarm.plugins.module_utils.state.network_settings import NetworkSettings
from ansible_collections.quorate.swarm.plugins.module_utils.state.origin_record import StateOrigin
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from simulated.applications import application_facts, await_services, service_facts
from simulated.call import Call, Failed
from simulated.data import data_facts
from simulated.facts import FAR, items_of, nodes_of, quorum_of, root_ca_of
from simulated.recover import storage_facts
from simulated.workloads import workload_facts

CERTIFICATE_EXPIRY = 90 * 86400 * 10**9


def swarm_info(call: Call) -> Json:
    if "applications" in call.options["gather"]:
        call.options["gather"] = [*call.options["gather"], "services", "networks", "workloads"]
    if call.options["await_services"]:
        await_services(call)
    facts = host_facts(call)
    if call.host["engine"]:
        facts = with_engine(call, facts)
    if facts.state == "manager":
        facts = with_swarm(call, facts)
    return encode(facts)


def host_facts(call: Call) -> info.SwarmInfo:
    host, gather = call.host, call.options["gather"]
    addresses = [
        info.AddressInfo(address, 24, "eth0", kind)
        for address, kind in ((host["address"], "permanent"), (host["lent"], "temporary"))
        if address
    ]
    problems = [info.StartProblem(**problem) for problem in host.get("start_problems", [])]
    return info.SwarmInfo(
        state=call.world.state(call.name),
        node=info.OwnNode(),
        engine=info.EngineInfo(),
        start_problems=problems if "start" in gather else None,
        state_directory=state_directory(call) if {"disk", "identity"}.intersection(gather) else None,
        addresses=addresses if "addresses" in gather else None,
        packages=packages(host["installed"]) if "packages" in gather else None,
        storage=storage_facts(call) if "storage" in gather else None,
        reboot_required=False if "reboot" in gather else None,
        held_state=held_state(call) if call.options["archive_directory"] else None,
    )


def held_state(call: Call) -> info.HeldState:
    """The real listing of the host's files. A copy on another host is never taken for the same file."""
    directory = call.path(call.options["archive_directory"])
    held = real_held_state(str(directory), call.path("/var/lib/docker/swarm"))
    root = str(call.world.root(call.name))
    offset = 60 * list(call.world.hosts).index(call.name) if str(directory).startswith(root) else 0
    archives = [info.HeldArchive(each.path.removeprefix(root), offset, each.is_of_point) for each in held.archives]
    return info.HeldState(archives, [path.removeprefix(root) for path in held.set_aside])


def with_engine(call: Call, facts: info.SwarmInfo) -> info.SwarmInfo:
    host, gather = call.host, call.options["gather"]
    return dataclasses.replace(
        facts,
        node=own_node(call, facts.state),
        engine=info.EngineInfo(host["version"], "1.41", "/var/lib/docker", host["hostname"]),
        engine_setup=EngineSetup(host["version"], host.get("min_api", "1.24")) if "engine_setup" in gather else None,
        containers=[] if "containers" in gather else None,
        workloads=decode(info.WorkloadInfo, workload_facts(call)) if "workloads" in gather else None,
        volumes=[*host.get("volumes", ()), *host.get("data", ())] if "volumes" in gather else None,
        data=data_facts(call) if "data" in gather else None,
        applications=application_facts(call) if "applications" in gather else None,
        stopped_containers=host.get("stopped_containers", []) if "start" in gather else None,
    )


def with_swarm(call: Call, facts: info.SwarmInfo) -> info.SwarmInfo:
    gather, nodes = call.options["gather"], node_list(call)

    def objects(kind: str) -> list[info.ObjectInfo]:
        return [info.ObjectInfo(**item) for item in items_of(call.world, call.host["cluster"], kind)]

    networks = [info.NetworkInfo(item.id, item.name, encrypted=False, ingress=True) for item in objects("networks")]
    return dataclasses.replace(
        facts,
        cluster=cluster_info(call),
        nodes=nodes if "nodes" in gather else None,
        managers=info.ManagerInfo.among(nodes),
        quorum=quorum_health(nodes),
        services=service_facts(call) if "services" in gather else None,
        networks=networks if "networks" in gather else None,
        secrets=objects("secrets") if "secrets" in gather else None,
        configs=objects("configs") if "configs" in gather else None,
        tasks=[] if "tasks" in gather else None,
    )


def node_list(call: Call) -> list[Node]:
    return decode(list[Node], nodes_of(call.world, call.host["cluster"]))


def own_node(call: Call, state: str) -> info.OwnNode:
    world, host, cluster = call.world, call.host, call.host["cluster"]
    known = node_list(call) if cluster and world.role(call.name) == "manager" else []
    return info.OwnNode(
        id=host["node"] if state != "locked" else "",
        address=host["address"] if cluster else "",
        hostname=host["hostname"],
        is_manager=bool(known),
        local_node_state=state if state in ("inactive", "locked", "pending", "error") else "active",
        is_leader=world.leader(cluster) == host["node"] if state == "manager" else None,
        error="rpc error: The swarm does not have a leader." if state == "quorum_lost" else "",
        remote_managers=[info.RemoteManager(node.id, node.manager.address) for node in known if node.manager],
    )


def cluster_info(call: Call) -> info.ClusterInfo:
    world, cluster = call.world, call.host["cluster"]
    return info.ClusterInfo(
        id=cluster,
        created="2026-01-01T00:00:00Z",
        data_path_port=4789,
        default_address_pool=["10.0.0.0/8"],
        subnet_size=24,
        spec=info.ClusterSpec(
            labels=dict(world.swarms[cluster].get("labels", {})),
            task_history_limit=5,
            raft={},
            dispatcher={},
            node_certificate_expiry=CERTIFICATE_EXPIRY,
            external_cas=[],
        ),
        autolock=bool(world.key(call.name)),
        root_ca_sha256=root_ca_of(world, cluster),
        root_ca_issued=world.swarms[cluster]["root_ca"],
        join_tokens_name_root_ca=True,
        root_ca_expires=FAR,
        root_rotation_in_progress=False,
        node_certificate_expiry=CERTIFICATE_EXPIRY,
    )


def packages(installed: str) -> info.PackageInfo:
    return info.PackageInfo(
        manager="apt",
        names=["docker-ce"],
        installed=release(installed),
        available=[release(NEW), release(OLD)],
        held=[],
        upgrades=["docker-ce"] if installed == OLD else [],
    )


def release(version: str) -> info.EngineRelease:
    return info.EngineRelease(version, [f"docker-ce=5:{version}-1~debian.12~bookworm"])


def state_directory(call: Call) -> info.StateDirectoryInfo:
    world, host = call.world, call.host
    empty = info.StateDirectoryInfo(
        path="/var/lib/docker/swarm",
        size=1000,
        free=1 << 40,
        snapshot_size=0,
        key="absent",
        node_id=host["node"] or None,
        network=NetworkSettings(**host.get("network", {})),
        rejoin=decode(info.UnfinishedRejoin, host["rejoin"]) if host.get("rejoin") else None,
    )
    if not host["cluster"]:
        return empty
    index, role = world.swarm(call.name)["index"], world.role(call.name)
    members = world.manager_addresses(host["cluster"]).items()
    known = [("former", address) for address in host.get("knows", ())] or members
    return dataclasses.replace(
        empty,
        managers=[info.RemoteManager(node, f"{address}:2377") for node, address in known],
        exists=True,
        certificate_expires=FAR,
        root_ca_sha256=root_ca_of(world, host["cluster"]),
        key="sealed" if world.key(call.name) else "open",
        kek_version=0,
        raft=info.RaftInfo(1, index, index, 0, host["node"]) if role == "manager" else None,
        cluster_id=host["cluster"],
        origin=decode(StateOrigin, host["origin"]) if host.get("origin") else None,
        role=role,
        address=f"{(world.entry(call.name) or host)['address']}:2377",
    )


def swarm_quorum(call: Call) -> Json:
    state = call.world.state(call.name)
    health = quorum_of(call.world, call.host["cluster"]) if state == "manager" else None
    reasons = list(health.reasons) if health else [Reason(state, f"is {state}", "Repair it")]
    if health and call.options["minimum_fault_tolerance"] is not None:
        reasons += tolerance_reasons(health, call.options["minimum_fault_tolerance"])
    result = encode(QuorumResult(QuorumVerdict(not reasons, reasons), state, health, zones=None))
    if reasons and not call.options["report_only"]:
        raise Failed("The quorum does not pass.", **result)
    return result
