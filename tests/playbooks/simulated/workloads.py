# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workloads of a simulated swarm, swarm_hold and swarm_send_back.

C(databases) of a swarm has the node ID of each unpinned service with a local volume, C(held) the nodes whose tasks are held.
C(containers) of a host are its standalone containers.
"""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node, Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.results.hold import HoldResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import WorkloadInfo
from ansible_collections.quorate.swarm.plugins.module_utils.results.send_back import SendBackResult
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.hold_label import HOLD, Hold
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.parking_label import (
    PARKED,
    ParkedSlot,
    Parking,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.workload import Workloads
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from simulated.call import Call, Failed
from simulated.data import applications_of
from simulated.facts import nodes_of


def workload_facts(call: Call):
    """What swarm_info returns as workloads."""
    services, tasks, places = [], [], []
    if call.world.state(call.name) == "manager":
        for node in decode(list[Node], nodes_of(call.world, call.host["cluster"])):
            places.append(
                SchedulerNode(
                    node, {"node.id": node.id, "node.hostname": node.hostname}, frozenset(), (0, 0)
                ).with_node(node)
            )
        for name, node_id in call.world.swarm(call.name).get("databases", {}).items():
            template = {"ContainerSpec": {"Mounts": [{"Type": "volume", "Source": f"{name}-data", "Target": "/data"}]}}
            spec = {"Name": name, "Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": template}
            if name in call.world.swarm(call.name).get("parked", ()):
                spec["Labels"] = {
                    PARKED: Parking((ParkedSlot(1, f"{name}.standby", node=node_id),), blocked=True).label()
                }
            elif node_id in call.world.swarm(call.name).get("held", ()):
                spec["Labels"] = {HOLD: Hold(node_id, "2026-01-01T00:00:00Z").label()}
            elif name in call.world.swarm(call.name).get("held_after_outage", ()):
                spec["Labels"] = {HOLD: Hold(node_id, "2026-01-01T00:00:00Z", after_outage=True).label()}
            services.append({"ID": name, "Spec": spec})
            running = {"Slot": 1, "Status": {"State": "running"}, "DesiredState": "running"}
            tasks.append(Task.from_api({"ID": f"{name}.1", "ServiceID": name, "NodeID": node_id, **running}))
    for service, own in applications_of(call):
        services.append(service)
        tasks += own
    return WorkloadInfo.of(Workloads(services, tasks, places), containers=call.host.get("containers", []))


def swarm_hold(call: Call):
    call.require_manager()
    if call.options["after_outage"]:  # simulated tasks never move
        if call.options["state"] == "absent" and not call.check:
            call.world.swarm(call.name).pop("held_after_outage", None)
        return encode(HoldResult(changed=False, services=[], impact=[]))
    swarm, wanted = call.world.swarm(call.name), call.options["state"] == "present"
    node, entry = call.node(call.options["node"])
    if wanted and entry is None:
        raise Failed(f"Could not hold the tasks of {node}: the swarm has no such node.")
    services = sorted(name for name, place in swarm.get("databases", {}).items() if place == node)
    before = set(swarm.get("held", ()))
    after = before | {node} if wanted and services else before - {node}
    if after != before:
        swarm["held"] = sorted(after)
    return encode(HoldResult(changed=after != before, services=services, impact=[]))


def swarm_send_back(call: Call):
    call.require_manager()
    databases = call.world.swarm(call.name)["databases"]
    wanted = {service["id"]: service["tasks"][0]["node"] for service in call.options["services"]}
    moved = sorted(name for name, node in wanted.items() if databases[name] != node)
    if not call.check:
        databases.update(wanted)
    return encode(SendBackResult(changed=bool(moved), services=moved))
