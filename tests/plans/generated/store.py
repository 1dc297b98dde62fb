# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes a generated swarm as its raft store has it. Field numbers are those of moby/swarmkit api/*.proto."""

from __future__ import annotations

from soak.services import SECOND

from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region, message
from ansible_collections.quorate.swarm.plugins.module_utils.raft.workloads import StoredWorkloads

MODES = {"Replicated": 3, "Global": 4, "ReplicatedJob": 10, "GlobalJob": 11}
STATES = {"pending": 64, "ready": 384, "running": 512, "complete": 576, "shutdown": 640, "failed": 704, "rejected": 768}


def _encoded(fields):
    """A list is a repeated field, a dictionary a message, and None is left out."""
    pairs = []
    for number, given in fields.items():
        for value in given if isinstance(given, list) else [given]:
            if isinstance(value, dict):
                pairs.append((number, _encoded(value)))
            elif value is not None:
                pairs.append((number, value.encode() if isinstance(value, str) else int(value)))
    return message(*pairs)


def _map(entries):
    return [{1: key, 2: value} for key, value in entries.items()]


def _mount(mount):
    driver = mount.get("VolumeOptions", {}).get("DriverConfig")
    options = driver and {3: {1: driver["Name"], 2: _map(driver.get("Options", {}))}}
    kind = ("bind", "volume", "tmpfs").index(mount["Type"])
    return {1: kind, 2: mount.get("Source"), 3: mount["Target"], 4: mount.get("ReadOnly"), 6: options}


def _task_spec(template):
    container, restart, placement = template["ContainerSpec"], template.get("RestartPolicy"), template["Placement"]
    check, conditions = container.get("Healthcheck"), ("none", "on-failure", "any")
    return {
        1: {
            1: container["Image"],
            3: container.get("Command"),
            8: list(map(_mount, container["Mounts"])),
            16: check and {1: check["Test"]},
        },
        4: restart
        and {
            1: conditions.index(restart["Condition"]),
            2: {1: restart["Delay"] // SECOND},
            3: restart.get("MaxAttempts"),
        },
        5: {1: placement.get("Constraints"), 4: placement.get("MaxReplicas")},
    }


def _service(service):
    spec = service["Spec"]
    ((mode, counts),) = spec["Mode"].items()
    ports = [
        {3: each["TargetPort"], 4: each["PublishedPort"], 5: "PublishMode" in each}
        for each in service["Endpoint"].get("Ports", ())
    ]
    annotations = {1: spec["Name"], 2: _map(spec["Labels"])}
    fields = {
        1: annotations,
        2: _task_spec(spec["TaskTemplate"]),
        MODES[mode]: dict(enumerate(counts.values(), 1)),
        8: {2: ports},
    }
    return {1: service["ID"], 3: fields, 4: {2: ports}}


def _task(task, service, node_id):
    return {
        1: task.id,
        2: {2: {1: task.created}},
        3: _task_spec(service["Spec"]["TaskTemplate"]),
        4: service["ID"],
        5: task.slot,
        6: node_id,
        9: {1: {1: task.since}, 2: STATES[task.state], 4: task.error, 5: {1: task.id} if task.has_container else None},
        10: STATES[task.desired],
        16: {1: 1} if task.is_job else None,
    }


def _node(name, node_id):
    spec = {1: {2: _map({"home": name})}, 2: name.startswith("m")}
    return {
        1: node_id,
        3: spec,
        4: {1: name, 2: {1: "x86_64", 2: "linux"}, 4: {3: {2: "rexray/ebs:latest"}}},
        5: {1: 2},
    }


def stored_workloads(orchestrator):
    services, ids = orchestrator.api_services(), orchestrator.node_ids
    objects = {
        "services": map(_service, services),
        "tasks": [
            _task(task, each, ids.get(task.host))
            for each in services
            for task in orchestrator.tasks[each["Spec"]["Name"]]
        ],
        "nodes": map(_node, ids, ids.values(), strict=False),
        "clusters": [{1: "cluster"}],
    }
    return StoredWorkloads(
        **{kind: {each[1]: Region.of(_encoded(each)) for each in found} for kind, found in objects.items()}
    )
