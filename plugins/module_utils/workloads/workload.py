# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The services and tasks of a swarm, as input for impact.py."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import os
import typing as t
from pathlib import Path

from ..encoding import Json
from ..engine.model import Node, Task, replicas_of
from ..engine.services.activity import Activity, abandoned_tasks, activity_of, may_have_finished, runs_to_completion
from ..engine.services.placement import SchedulerNode, constraints_of, is_active
from ..engine.services.purpose import PURPOSE, SCHEDULED, purpose_of
from ..engine.services.running_tasks import by_position, by_service
from ..engine.services.storage import (
    BACKUP,
    AnonymousVolume,
    LocalData,
    Policy,
    bound_path,
    disposable_patterns,
    driver_of,
    is_named,
    is_network_file_system,
    is_shared_volume,
    local_data,
    mounts_of,
)
from ..host.mounts import mount_points
from .overrides.hold_label import Hold, without_hold

if t.TYPE_CHECKING:  # planners import this file, and need not load the Docker SDK
    from ..engine.client import Engine


@dataclasses.dataclass(frozen=True)
class Workloads:
    """The services, tasks and nodes of a swarm, with facts that only each node's own engine has."""

    services: t.Sequence[Json] = ()  #: as the API lists them
    tasks: t.Sequence[Task] = ()
    places: t.Sequence[SchedulerNode] = ()
    policy: Policy = dataclasses.field(default_factory=Policy)
    #: By node ID, the names of its running standalone containers. Only the engine of a node knows them.
    containers: t.Mapping[str, t.Sequence[str]] = dataclasses.field(default_factory=dict)
    #: By node ID, its volumes and directories that are shared storage. Likewise.
    shared: t.Mapping[str, t.Sequence[str]] = dataclasses.field(default_factory=dict)
    #: By node ID, the anonymous volumes to which its tasks have written. A node that was not inspected has no entry.
    anonymous: t.Mapping[str, t.Sequence[AnonymousVolume]] = dataclasses.field(default_factory=dict)
    #: By service ID, what a manager has concluded from the ended tasks, which `tasks` may lack.
    activities: t.Mapping[str, Activity] = dataclasses.field(default_factory=dict)
    #: The IDs of the jobs of any kind among those services.
    jobs: t.Container[str] = ()
    #: By service ID, likewise, the result of anchors_of() where it is not empty.
    anchors: t.Mapping[str, t.Sequence[str]] = dataclasses.field(default_factory=dict)
    #: The same of abandoned_on().
    abandoned: t.Mapping[str, t.Sequence[str]] = dataclasses.field(default_factory=dict)
    #: The IDs of the services for which a manager has found may_have_finished().
    possibly_finished: t.Container[str] = ()
    #: How many tasks Swarm keeps for each slot. Negative if it keeps all, and 0 if that is unknown.
    task_history_limit: int = 0

    @functools.cached_property
    def nodes(self) -> dict[str, Node]:
        return {place.node.id: place.node for place in self.places}

    @functools.cached_property
    def active_tasks(self) -> dict[str, list[Task]]:
        """The tasks that run or are about to, for the ID of each service."""
        found: dict[str, list[Task]] = {service["ID"]: [] for service in self.services}
        for task in self.tasks:
            if task.service_id in found and is_active(task):
                found[task.service_id].append(task)
        return found

    @functools.cached_property
    def _histories(self) -> dict[str, list[Task]]:
        return by_service(self.tasks)

    def activity(self, service: Json) -> Activity:
        return self.activities.get(service["ID"]) or activity_of(service["Spec"], self._histories[service["ID"]])

    def runs_to_completion(self, service: Json) -> bool:
        """Whether a service is a job of any kind."""
        if service["ID"] in self.activities:
            return service["ID"] in self.jobs
        return runs_to_completion(service["Spec"], self._histories[service["ID"]])

    def may_have_finished(self, service: Json) -> bool:
        """Whether a service that only resembles a server is down after an exit with status 0."""
        if service["ID"] in self.activities:
            return service["ID"] in self.possibly_finished
        return may_have_finished(service["Spec"], self._histories[service["ID"]])

    def anchors_of(self, service: Json) -> t.Sequence[str]:
        """Return the IDs of the nodes whose removal makes Swarm run a finished job again.

        A task with outdated constraints is only kept while its node meets the new ones (moby/swarmkit IsTaskDirty).
        """
        if service["ID"] in self.activities:
            return self.anchors.get(service["ID"], ())
        if "Replicated" not in (service["Spec"].get("Mode") or ()) or self.activity(service) is not Activity.FINISHED:
            return ()
        last = (history[0] for history in by_position(self._histories[service["ID"]]))
        return sorted({task.node_id for task in last if list(task.constraints) != constraints_of(service["Spec"])})

    def abandoned_on(self, service: Json) -> t.Sequence[str]:
        """Return the IDs of the nodes with an ended task of a server that Swarm leaves down."""
        if service["ID"] in self.activities:
            return self.abandoned.get(service["ID"], ())
        ended = abandoned_tasks(service["Spec"], self._histories[service["ID"]])
        return sorted({task.node_id for task in ended if task.node_id})

    def hostname(self, node_id: str) -> str:
        return (self.nodes[node_id].hostname if node_id in self.nodes else "") or node_id

    def data_of(self, service: Json, task: Task) -> tuple[LocalData, ...]:
        """Return the node-local data of a task."""
        values = {
            "Service.ID": service["ID"],
            "Task.Slot": str(task.slot or task.node_id),
            "Node.ID": task.node_id,
            "Node.Hostname": self.hostname(task.node_id),
        }
        return local_data(service["Spec"], self.policy, values=values, shared=self.shared.get(task.node_id, ()))

    def anonymous_volumes_of(self, service: Json, task: Task) -> list[AnonymousVolume]:
        """Return the anonymous volumes to which a task has written, except those that are declared disposable."""
        own = [volume for volume in self.anonymous.get(task.node_id, ()) if volume.task_id == task.id]
        disposable = disposable_patterns(service["Spec"], self.policy) if own else []
        return [volume for volume in own if not is_named(volume.target, disposable)]

    def after_release(self, node_ids: t.Container[str]) -> Workloads:
        """Return the workloads once these nodes are back, with their held tasks on them again."""
        holds = {service["ID"]: Hold.of(service["Spec"].get("Labels")) for service in self.services}
        homes = {service_id: hold.node for service_id, hold in holds.items() if hold and hold.node in node_ids}
        services = [
            {**service, "Spec": without_hold(service["Spec"])} if service["ID"] in homes else service
            for service in self.services
        ]
        tasks = [
            dataclasses.replace(task, node_id=task.node_id or homes.get(task.service_id, "")) for task in self.tasks
        ]
        return dataclasses.replace(self, services=services, tasks=tasks)


def read_workloads(engine: Engine, policy: Policy, *, here: str = "") -> Workloads:
    """Read the workloads from a manager. Given its node ID `here`, include its containers and shared storage."""
    services = engine.services()
    has_data = any(local_data(service["Spec"], policy) for service in services)
    return Workloads(
        services,
        engine.tasks(),
        [SchedulerNode.from_api(entry) for entry in engine.node_objects()],
        policy,
        containers={here: engine.plain_containers()} if here else {},
        shared={here: shared_storage(engine)} if here and has_data else {},
    )


def volumes_of(engine: Engine) -> list[Json]:
    """List the engine's volumes, without the entry `lost+found` that it shows if the volumes directory is a mount point."""
    listed = engine.call("GET", "/volumes", attempted="read the volumes").get("Volumes") or ()
    return [volume for volume in listed if volume["Name"] != "lost+found"]


def shared_storage(engine: Engine) -> list[str]:
    """Return the directories of this host on network file systems, and the volumes of its engine with their data elsewhere."""
    paths = []
    if engine.base_url.startswith("unix:"):
        with contextlib.suppress(OSError):
            for point, kind in mount_points().items():
                if is_network_file_system(kind) and point != Path("/"):
                    paths.append(os.fsencode(point).decode(errors="replace"))  # the result must be valid UTF-8
    volumes = volumes_of(engine)
    names = [
        volume["Name"] for volume in volumes if is_shared_volume(volume["Driver"], volume.get("Options") or {}, paths)
    ]
    return sorted({*paths, *names})


def without_secrets(service: Json) -> dict[str, t.Any]:
    """Reduce a service to what decides where its tasks run. Commands, labels and driver options may hold passwords."""
    spec = service["Spec"]
    template = service["Spec"]["TaskTemplate"]
    labels = spec.get("Labels") or {}
    return {
        **_only(service, "ID", "CreatedAt"),
        "UpdateStatus": _only(service.get("UpdateStatus") or {}, "State"),
        "Endpoint": _only(service.get("Endpoint") or {}, "Ports"),
        **_previous_mounts(service),
        "Spec": {
            **_only(spec, "Name", "Mode", "EndpointSpec", "UpdateConfig"),
            PURPOSE: purpose_of(spec).value,
            "Labels": {name: value for name, value in labels.items() if _is_public(name)},
            "TaskTemplate": {
                **_only(template, "Placement", "RestartPolicy", "Resources"),
                "LogDriver": _only(template.get("LogDriver") or {}, "Name"),
                "ContainerSpec": _container_without_secrets(spec),
            },
        },
    }


def _container_without_secrets(spec: Json) -> dict[str, t.Any]:
    mounts = [_mount_without_secrets(mount) for mount in mounts_of(spec)]
    return {**_only(spec["TaskTemplate"].get("ContainerSpec") or {}, "Image"), "Mounts": mounts}


def _previous_mounts(service: Json) -> dict[str, t.Any]:
    """Return the image and mounts of a service before its last update, with the time of that, if it has lost a mount."""
    previous = service.get("PreviousSpec") or {}
    changed = (service.get("UpdateStatus") or {}).get("StartedAt") or service.get("UpdatedAt")
    if not changed or all(mount in mounts_of(service["Spec"]) for mount in mounts_of(previous)):
        return {}
    was_stopped = "Replicated" in previous["Mode"] and not replicas_of(previous)
    container = {"Image": "", **_container_without_secrets(previous)}
    return {"PreviousMounts": {**container, "Until": changed, "WasStopped": was_stopped}}


def _is_public(label: str) -> bool:
    """Whether a service label may be returned to planners: they read it, and it holds no command."""
    return label == SCHEDULED or (label.startswith("quorate.swarm.") and not label.startswith(f"{BACKUP}."))


def _mount_without_secrets(mount: Json) -> dict[str, t.Any]:
    driver, options = driver_of(mount)
    path = bound_path(options)
    config = {"Name": driver, "Options": {"o": "bind", "device": path} if path else _only(options, "type")}
    volume_options = {"DriverConfig": config, **_only(mount.get("VolumeOptions") or {}, "Subpath")}
    return {**_only(mount, "Type", "Source", "Target", "ReadOnly"), "VolumeOptions": volume_options}


def _only(message: Json, *names: str) -> dict[str, t.Any]:
    return {name: message[name] for name in names if name in message}
