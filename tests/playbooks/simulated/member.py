# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_member and swarm_address."""

from __future__ import annotations

from simulated_swarm import FIRST_ROOT_CA, Json

from simulated.call import Call, Failed
from simulated.facts import new_key, nodes_of


def swarm_member(call: Call) -> Json:
    world, host, options = call.world, call.host, call.options
    wanted, state = options["state"], world.state(call.name)
    previous, changed, quarantine = host["node"], False, None
    if options["rejoin"] and host["cluster"] in ("", options["cluster_id"]):
        if not world.has_quorum(options["cluster_id"]):
            raise Failed("Could not rejoin: this host reaches no manager.")
        quarantine = None if host["engine"] else "/var/lib/docker/swarm.replaced"
        world.leave(call.name)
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
                "former_key": "",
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
    if call.check and changed:  # nobody can tell yet what it would get
        told = {"state": wanted, "node_id": None, "cluster_id": None, "address": None, "rejoin_unfinished": False}
        return {"changed": True, **told, "previous_node_id": previous or None, "quarantine": None, "nodes": None}
    return {
        "changed": changed,
        "state": world.role(call.name) if host["cluster"] else "absent",
        "node_id": None if changed and call.check else host["node"] or None,
        "cluster_id": host["cluster"] or None,
        "address": host["address"] if host["cluster"] else None,
        "previous_node_id": previous or None,
        "rejoin_unfinished": False,
        "quarantine": quarantine,
        "nodes": nodes_of(world, host["cluster"]) if world.state(call.name) == "manager" else None,
    }


def swarm_address(call: Call) -> Json:
    host, options = call.host, call.options
    address = options["address"] or (call.world.entry(call.name) or host)["address"]
    before = host["lent"]
    if options["state"] == "absent":
        host["lent"] = "" if address == before else before
    elif address != host["address"]:
        host["lent"] = address
    has = address in (host["address"], host["lent"])
    return {
        "changed": host["lent"] != before,
        "address": address,
        "kind": "none" if not has else "permanent" if address == host["address"] else "temporary",
        "interface": "eth0" if has else None,
        "prefix": 24 if has else None,
    }
