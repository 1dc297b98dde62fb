# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read services, tasks and nodes from a raft store, in the form of the Engine API, as far as placement and activity need them.

Field numbers are those of moby/swarmkit api/objects.proto, api/specs.proto and api/types.proto.
"""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from ..encoding import Json
from ..moment import moment_text
from .history import committed_entries
from .objects import actions_of
from .protobuf import Region
from .seal import RaftKeys
from .snapshot import messages_in, newest_snapshot

_MODES = {3: "Replicated", 4: "Global", 10: "ReplicatedJob", 11: "GlobalJob"}
_MOUNT_TYPES = {0: "bind", 1: "volume", 2: "tmpfs", 3: "npipe", 4: "cluster"}
_PROTOCOLS = {0: "tcp", 1: "udp", 2: "sctp"}
_CONDITIONS = {0: "none", 1: "on-failure", 2: "any"}
_UPDATE_STATES = dict(
    enumerate("updating paused completed rollback_started rollback_paused rollback_completed".split(), 1)
)
_NODE_STATES = {0: "unknown", 1: "down", 2: "ready", 3: "disconnected"}
_AVAILABILITIES = {0: "active", 1: "pause", 2: "drain"}
_TASK_STATES = {
    0: "new",
    64: "pending",
    192: "assigned",
    256: "accepted",
    320: "preparing",
    384: "ready",
    448: "starting",
    512: "running",
    576: "complete",
    640: "shutdown",
    704: "failed",
    768: "rejected",
    800: "remove",
    832: "orphaned",
}


@dataclasses.dataclass(frozen=True, repr=False)
class StoredWorkloads:
    """The whole message of each object, by ID. They include environment variables, logins and keys."""

    services: t.Mapping[str, Region]
    tasks: t.Mapping[str, Region]
    nodes: t.Mapping[str, Region]
    clusters: t.Mapping[str, Region]


def stored_workloads(state_dir: Path, keys: RaftKeys) -> StoredWorkloads:
    """Read the services, tasks, nodes and cluster object of a raft store, up to its commit index."""
    found: dict[str, dict[str, Region]] = {"services": {}, "tasks": {}, "nodes": {}, "clusters": {}}

    def apply(action: str, kind: str, written: Region) -> None:
        if kind in found and action == "remove":
            found[kind].pop(written.part(1).text(), None)
        elif kind in found:
            found[kind][written.part(1).text()] = Region.of(written.octets())

    snapshot = newest_snapshot(state_dir)
    for kind, written in messages_in(snapshot, keys):
        apply("create", kind, written)
    for index, sealed in committed_entries(state_dir):
        if index > snapshot.index:
            for change in actions_of(keys.open(sealed)):
                apply(*change)
    return StoredWorkloads(**found)


def api_service(service: Region) -> Json:
    spec = service.part(3)
    task = spec.part(2)
    template: Json = {"ContainerSpec": _container(task.part(1))}
    if 4 in task.last:
        restart = task.part(4)
        template["RestartPolicy"] = {
            "Condition": _CONDITIONS.get(restart.integer(1)),
            "Delay": restart.part(2).integer(1) * 10**9 + restart.part(2).integer(2),
            "MaxAttempts": restart.integer(3),
        }
    if 5 in task.last:
        placement = {
            "Constraints": [constraint.text() for constraint in task.part(5).parts(1)],
            "Platforms": [_platform(platform) for platform in task.part(5).parts(3)],
            "MaxReplicas": task.part(5).integer(4),
        }
        template["Placement"] = {name: value for name, value in placement.items() if value}
    modes: Json = {mode: {} for number, mode in _MODES.items() if number in spec.last}
    if "Replicated" in modes:
        modes["Replicated"] = {"Replicas": spec.part(3).integer(1)}
    return {
        "ID": service.part(1).text(),
        "Endpoint": {"Ports": [_port(port) for port in service.part(4).parts(2)]},
        "UpdateStatus": {"State": _UPDATE_STATES.get(service.part(5).integer(1), "")},
        "Spec": {
            "Name": spec.part(1).part(1).text(),
            "Labels": _map(spec.part(1), 2),
            "Mode": modes,
            "EndpointSpec": {"Ports": [_port(port) for port in spec.part(8).parts(2)]},
            "TaskTemplate": template,
        },
    }


def _container(container: Region) -> Json:
    """Read a ContainerSpec. Commands may hold passwords, so only their first word is kept: it tells a job from a server."""

    def first_word(parent: Region, number: int) -> list[str]:
        return [word.octets().decode(errors="replace") for word in parent.parts(number)][:1]

    return {
        "Command": first_word(container, 3),
        "Args": first_word(container, 4),
        "Healthcheck": {"Test": first_word(container.part(16), 1)},
        "Mounts": api_mounts(container),
    }


def api_mounts(container: Region) -> list[Json]:
    return [_mount(mount) for mount in container.parts(8)]


def _port(port: Region) -> Json:
    return {
        "Protocol": _PROTOCOLS.get(port.integer(2)),
        "TargetPort": port.integer(3),
        "PublishedPort": port.integer(4),
        "PublishMode": "host" if port.integer(5) else "ingress",
    }


def api_task(task: Region) -> Json:
    return {
        "ID": task.part(1).text(),
        "CreatedAt": moment_text(task.part(2).part(2).integer(1)),
        "ServiceID": task.part(4).text(),
        "Slot": task.integer(5),
        "NodeID": task.part(6).text(),
        "Status": {
            "State": _TASK_STATES.get(task.part(9).integer(2)),
            "Timestamp": moment_text(task.part(9).part(1).integer(1)),
            "Err": task.part(9).part(4).octets().decode(errors="replace"),
        },
        "DesiredState": _TASK_STATES.get(task.integer(10)),
        **({"JobIteration": {"Index": task.part(16).integer(1)}} if 16 in task.last else {}),
    }


def api_cluster_spec(cluster: Region) -> Json:
    spec = cluster.part(3)
    period = spec.part(5).part(1)
    nanoseconds = period.integer(1) * 10**9 + period.integer(2)
    return {"Labels": _map(spec.part(1), 2), "Dispatcher": {"HeartbeatPeriod": nanoseconds}}


def api_node(node: Region) -> Json:
    spec = node.part(3)
    description = node.part(4)
    status = node.part(5)
    engine = description.part(4)
    return {
        "ID": node.part(1).text(),
        "Spec": {
            "Labels": _map(spec.part(1), 2),
            "Role": "manager" if spec.integer(2) else "worker",
            "Availability": _AVAILABILITIES.get(spec.integer(4)),
        },
        "Description": {
            "Hostname": description.part(1).text(),
            "Platform": _platform(description.part(2)),
            "Engine": {
                "Labels": _map(engine, 2),
                "Plugins": [{"Name": plugin.part(2).text()} for plugin in engine.parts(3)],
            },
        },
        "Status": {"State": _NODE_STATES.get(status.integer(1)), "Addr": status.part(3).text()},
    }


def environment_of(service: Region) -> list[str]:
    """Return the variables of a service, as `NAME=VALUE`. They may be secret."""
    return [entry.octets().decode(errors="replace") for entry in service.part(3).part(2).part(1).parts(5)]


def version_of(stored: Region) -> int:
    """Return the raft index of an object's last change."""
    return stored.part(2).part(1).integer(1)


def is_plugin(service: Region) -> bool:
    return 1 not in service.part(3).part(2).last


def has_container(task: Region) -> bool:
    """Whether a node has reported a container for the task."""
    return len(task.part(9).part(5).part(1)) > 0


def has_other_spec(task: Region, service: Region) -> bool:
    """Whether a task was made from another version of its service's spec."""
    return 14 in task.last and task.part(14).integer(1) != service.part(10).integer(1)


def has_other_placement(task: Region, service: Region) -> bool:
    own = task.part(3).parts(5)
    wanted = service.part(3).part(2).parts(5)
    return [part.octets() for part in own] != [part.octets() for part in wanted]


def _mount(mount: Region) -> Json:
    driver = mount.part(6).part(3)
    return {
        "Type": _MOUNT_TYPES.get(mount.integer(1), "unknown"),
        "Source": mount.part(2).text(),
        "Target": mount.part(3).text(),
        "ReadOnly": bool(mount.integer(4)),
        "VolumeOptions": {"DriverConfig": {"Name": driver.part(1).text(), "Options": _map(driver, 2)}},
    }


def _platform(platform: Region) -> Json:
    fields = {"Architecture": platform.part(1).text(), "OS": platform.part(2).text()}
    return {name: value for name, value in fields.items() if value}


def _map(parent: Region, number: int) -> dict[str, str]:
    return {entry.part(1).text(): entry.part(2).text() for entry in parent.parts(number)}
