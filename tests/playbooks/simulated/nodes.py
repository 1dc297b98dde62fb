# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated modules that change nodes and move tasks."""

from __future__ import annotations

import dataclasses

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine import model
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.results.maintenance import MaintenanceResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.node import DrainSummary
from ansible_collections.quorate.swarm.plugins.module_utils.results.rebalance import RebalanceResult, ServiceBalance
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_rules import (
    IN_MAINTENANCE,
    MAINTAINED,
    LastMaintenance,
    MaintenanceRecord,
)
from simulated.call import Call, Failed


def swarm_maintenance(call: Call) -> Json:
    call.require_manager()
    options = call.options
    node, entry = call.node(options["node"])
    if entry is None:
        raise Failed(f"Could not maintain {node}: there is no such node.")
    nodes = call.world.swarm(call.name)["nodes"]
    absence = MaintenanceRecord.of(entry["labels"])
    version = call.world.hosts[entry["host"]]["version"]
    result = MaintenanceResult(
        changed=True, drained=None, interrupted=[], since=absence and absence.since, engine_version=version
    )
    if options["state"] == "ended":
        if absence is None:
            return encode(dataclasses.replace(result, changed=False))
        if absence.run != options["run"] or not call.world.is_up(node):
            raise Failed(f"Could not put {node} back into service: another run has it, or it is down.")
        if not model.is_version(version, options["engine_version"]):
            raise Failed(f"Could not put {node} back into service: its engine is {version}.")
        entry["availability"] = absence.availability
        del entry["labels"][IN_MAINTENANCE]
        if options["work"]:
            entry["labels"][MAINTAINED] = str(LastMaintenance(moment_text(), 1, options["work"]))
        return encode(result)
    others = [other for other in nodes if other != node and IN_MAINTENANCE in nodes[other]["labels"]]
    if set(others) - set(options["together"]):
        raise Failed(f"Could not take {node} out of service: {others} are in maintenance.")
    left = [is_up for other, is_up in call.world.members(call.host["cluster"]).items() if other != node]
    if entry["member"] and sum(left) <= (len(left) + 1) // 2 and not options["allow_outage"]:
        raise Failed(
            say.text(
                "Could not take {} out of service: the quorum would be lost. {}.",
                node,
                say.capitalized(say.switch("allow_outage")),
            )
        )
    absence = absence or MaintenanceRecord(entry["role"], entry["availability"], moment_text(), "")
    entry["labels"][IN_MAINTENANCE] = str(dataclasses.replace(absence, run=options["run"]))
    entry["availability"] = "drain"
    swarm = call.world.swarm(call.name)
    if call.world.leader(call.host["cluster"]) == node:
        members = call.world.members(call.host["cluster"])
        swarm["leader"] = next((other for other, is_up in members.items() if is_up and other != node), node)
    drained = DrainSummary(swarm["services"], moved_first=[], stranded=[], interrupted=[])
    return encode(dataclasses.replace(result, drained=drained))


def swarm_rebalance(call: Call) -> Json:
    call.require_manager()
    swarm = call.world.swarm(call.name)
    chosen = [name for name in swarm["services"] if {"*", name}.intersection(call.options["services"])]
    moved = [name for name in chosen if name not in swarm.setdefault("even", [])]
    if not call.check:
        swarm["even"] += moved
    services = [
        ServiceBalance(
            id=f"id-{name}",
            name=name,
            outcome="rebalanced" if name in moved else "even",
            reason="",
            moves=int(name in moved),
            before={call.name: 2 if name in moved else 1},
            after={call.name: 1},
        )
        for name in chosen
    ]
    return encode(RebalanceResult(bool(moved), services, unmatched_labels=call.options["labels"], underused_nodes={}))
