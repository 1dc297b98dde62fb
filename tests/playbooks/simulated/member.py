# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_join_token_info, swarm_member, swarm_address and swarm_node."""

from __future__ import annotations

import json

from simulated_swarm import FIRST_ROOT_CA, Json

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.results.address import AddressResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import UnfinishedRejoin
from ansible_collections.quorate.swarm.plugins.module_utils.results.join_token import JoinTokenResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.member import MemberResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.node import NodeDrain, NodeResult, NodeSummary
from ansible_collections.quorate.swarm.plugins.module_utils.state.network_settings import NetworkSettings
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from simulated.call import Call, Failed
from simulated.facts import new_key, nodes_of


def swarm_join_token_info(call: Call) -> Json:
    call.require_manager()
    return encode(JoinTokenResult(f"SWMTKN-1-{call.options['role']}-{call.host['cluster']}"))


def swarm_member(call: Call) -> Json:
    world, host, options = call.world, call.host, call.options
    wanted, state = options["state"], world.state(call.name)
    previous, changed, quarantine = host["node"], False, None
    if options["join_token"] == "":
        raise Failed(f"Could not make this host a {wanted}: join_token is empty.")
    if options["rejoin"] and host["cluster"] in ("", options["cluster_id"]):
        if not world.has_quorum(options["cluster_id"]):
            raise Failed("Could not rejoin: this host reaches no manager.")
        quarantine = None if host["engine"] else "/var/lib/docker/swarm.replaced"
        world.leave(call.name)
        if state != "inactive":
            record = UnfinishedRejoin(options["cluster_id"], previous, NetworkSettings())
            host.setdefault("rejoin", encode(record))
        host["engine"], state = True, "inactive"
    if wanted == "absent" and host["cluster"] and options["cluster_id"] in (None, host["cluster"]):
        if state != "worker" and not options["force"]:
            raise Failed(f"Could not leave: this host is {state}. Set force.")
        quarantine = None if host["engine"] else "/var/lib/docker/swarm.replaced"
        world.leave(call.name)
        host["engine"] = True
        changed = True
    elif wanted != "absent" and state == "inactive":
        cluster = f"{call.name}0000000000000000000000000"[:25] if options["init"] else ""
        if options["init"]:
            key = new_key(call.name) if options["autolock"] else ""
            world.swarms[cluster] = {
                "key": key,
                "index": 1,
                "leader": "",
                "nodes": {},
                "services": [],
                "root_ca": FIRST_ROOT_CA,
            }
        elif options["join_token"]:
            role, cluster = options["join_token"].split("-")[2:]
            if role != wanted or not world.has_quorum(cluster):
                raise Failed(f"Could not join as {wanted}: no manager of {cluster} takes this token.")
        else:
            raise Failed("Could not join: there is no token.")
        world.enter(call.name, cluster, wanted, address=options["advertise_address"].partition(":")[0])
        changed = True
    elif wanted not in ("absent", state):
        raise Failed(f"Could not make this host a {wanted}: it is {state}.")
    has_record = "rejoin" in host and host["rejoin"]["cluster_id"] == options["cluster_id"]
    if has_record and options["finish_rejoin"]:
        del host["rejoin"]
        changed = True
    is_predicted = call.check and changed  # its identity is not known before the real run
    is_member = bool(host["cluster"]) and not is_predicted
    is_manager = is_member and world.state(call.name) == "manager"
    role = world.role(call.name) if is_member else "absent"
    result = MemberResult(
        changed=changed,
        state=wanted if is_predicted else role,
        node_id=host["node"] if is_member else None,
        cluster_id=host["cluster"] if is_member else None,
        address=host["address"] if is_member else None,
        previous_node_id=previous or None,
        rejoin_unfinished=has_record and not options["finish_rejoin"],
        quarantine=None if is_predicted else quarantine,
        nodes=decode(list[Node], nodes_of(world, host["cluster"])) if is_manager else None,
    )
    return encode(result)


def swarm_address(call: Call) -> Json:
    host, options = call.host, call.options
    address = options["address"] or (call.world.entry(call.name) or host)["address"]
    before = host["lent"]
    if options["state"] == "absent":
        host["lent"] = "" if address == before else before
    elif address != host["address"]:
        host["lent"] = address
    has = address in (host["address"], host["lent"])
    result = AddressResult(
        changed=host["lent"] != before,
        address=address,
        kind="none" if not has else "permanent" if address == host["address"] else "temporary",
        interface="eth0" if has else None,
        prefix=24 if has else None,
    )
    return encode(result)


def swarm_node(call: Call) -> Json:
    call.require_manager()
    world, options = call.world, call.options
    cluster = call.host["cluster"]
    swarm = world.swarms[cluster]
    node, entry = call.node(options["node"])
    if entry is None:
        if options["state"] == "absent":
            return encode(NodeResult(changed=False, node=None, drained=None))
        raise Failed(f"Could not change {node}: there is no such node.")
    before = json.dumps([swarm, entry])
    if options["replaces"] is not None:
        for former, old in list(swarm["nodes"].items()):
            is_namesake = old["hostname"] == entry["hostname"] and not world.is_up(former)
            if former != node and (former in options["replaces"] or is_namesake):
                if old["member"]:
                    raise Failed(f"Could not replace {former}: it is a member of the quorum.")
                if not entry["labels"]:
                    entry.update(labels=old["labels"], availability=old["availability"])
                del swarm["nodes"][former]
    if options["role"] == "manager" and entry["role"] == "worker" and not world.is_up(node):
        raise Failed(f"Could not promote {node}: it is down, not ready.")
    leaves = options["role"] == "worker" or options["state"] == "absent"
    if leaves and entry["member"]:
        left = {other: is_up for other, is_up in world.members(cluster).items() if other != node}
        if sum(left.values()) <= len(left) // 2:
            raise Failed(f"Could not demote {node}: the quorum would be lost.")
    if options["state"] == "absent":
        if world.is_up(node) and not options["force"]:
            raise Failed(f"Could not remove {node}: it is not down.")
        del swarm["nodes"][node]
    if options["step_down"]:
        world.hosts[entry["host"]].pop("damage", None)  # a demoted manager deletes its raft store
        swarm["leader"] = next((other for other, up in world.members(cluster).items() if up and other != node), node)
    entry.update({name: options[name] for name in ("role", "availability") if options[name]})
    entry["member"] = entry["role"] == "manager" and (entry["member"] or options["role"] == "manager")
    entry["labels"] = {
        name: value for name, value in {**entry["labels"], **(options["labels"] or {})}.items() if value is not None
    }
    state = "ready" if world.is_up(node) else "down"
    summary = NodeSummary(node, entry["hostname"], entry["role"], entry["availability"], entry["labels"], state)
    drained = NodeDrain(services=swarm["services"], moved_first=[], stranded=[], interrupted=[], containers=[])
    result = NodeResult(
        changed=json.dumps([swarm, entry]) != before,
        node=None if options["state"] == "absent" else summary,
        drained=drained if options["availability"] == "drain" else None,
        constraints=None if options["replaces"] is None else [],
    )
    return encode(result)
