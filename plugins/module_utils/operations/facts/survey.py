# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the facts for planning data backups."""

from __future__ import annotations

import collections
import dataclasses
import os
import typing as t
from pathlib import Path

from ...data.containers.image_store import has_containerd_store, source_repositories
from ...data.files.network import remotes
from ...data.files.shares import is_stalled, real_path
from ...data.volumes.lineage import read_lineages
from ...data.volumes.locations import (
    content_path,
    is_started,
    is_system_mount,
    name_of,
    obstacle_of,
    own_purpose,
    service_of,
)
from ...data.volumes.lock import holder
from ...data.volumes.volume_guard import VolumeGuard
from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import Task
from ...engine.services.activity import (
    activity_of,
    has_started,
    is_presumed_one_shot,
    may_have_finished,
    runs_to_completion,
)
from ...engine.services.data_environment import data_environment
from ...engine.services.placement import REPLACED
from ...engine.services.purpose import is_declared_job
from ...engine.services.registry_service import is_registry_cache, registry_directory
from ...engine.services.running_tasks import by_service, has_just_crashed
from ...engine.services.storage import BACKUP, bound_path
from ...engine.services.stray_labels import stray_labels
from ...results.data_info import DataInfo, ImageInfo, Replica, ServiceDataInfo, StandaloneWriter, VolumeInfo
from ...workloads.workload import shared_storage, volumes_of
from ..hosts.read_storage import storage_of
from .mount_survey import (
    anonymous_mounts,
    bare_parents,
    postgresql_volumes,
    read_only_paths,
    routes_of_mounts,
    standalone_containers,
)
from .revision import revision_of


def data_facts(engine: Engine, is_manager: bool, root: Path) -> DataInfo:
    """Gather the subset `data` of swarm_info. `root` is the engine's data root."""
    containers = engine.containers()
    info = engine.info()
    recorded = list(read_lineages(root))
    volumes = _volumes(engine, containers, {record.source for record in recorded}, root)
    names = {volume.name for volume in volumes}
    lineages = []
    for record in recorded:
        if record.kind == "volume":
            exists = record.source in names
        else:
            exists = is_stalled(record.source) or os.path.exists(record.source)
        if exists:
            lineages.append(record)
    bound: set[str] = set()
    for container in containers:
        bound.update(mount["Source"] for mount in container.get("Mounts") or () if mount["Type"] == "bind")
    recorded_paths = [record.source for record in lineages if record.kind != "volume"]
    real_paths = {path: str(real_path(path)) for path in bound.union(recorded_paths)}
    read_only = read_only_paths(containers, root)
    data_paths = [*real_paths.values(), *(volume.path for volume in volumes)]
    return DataInfo(
        volumes=volumes,
        images=_images(engine, containers, source_repositories(info)),
        keeps_digests=has_containerd_store(info),
        services=_services(engine) if is_manager else [],
        lineages=lineages,
        links={os.path.normpath(path): real for path, real in sorted(real_paths.items()) if real != path},
        writers=list(_standalone_writers(containers, root)),
        anonymous_mounts=list(anonymous_mounts(containers, volumes, root)),
        read_only_paths=read_only,
        bare_parents=bare_parents(read_only, data_paths),
        routes=routes_of_mounts(containers, volumes_of(engine), root),
        standalone=list(standalone_containers(containers)),
        postgresql_volumes=list(postgresql_volumes(volumes)),
        lock=holder(),
        remotes=remotes(volumes_of(engine)),
        storage=storage_of(engine, root),
    )


def _volumes(engine: Engine, containers: t.Sequence[Json], backed_up: t.Iterable[str], root: Path) -> list[VolumeInfo]:
    """Describe the volumes of this engine.

    A restored or set-aside volume counts as data once a container mounts it, and still does after its first backup.
    """
    adopted = {mount.get("Name") for container in containers for mount in container.get("Mounts") or ()}.union(
        backed_up
    )
    users = collections.defaultdict(list)
    shared = shared_storage(engine)
    for container in filter(is_started, containers):
        for mount in container.get("Mounts") or ():
            users[mount.get("Name")].append(name_of(container))
    found = []
    for volume in sorted(volumes_of(engine), key=lambda volume: volume["Name"]):
        purpose = own_purpose(volume)
        if purpose and not (purpose in ("restored", "set-aside") and volume["Name"] in adopted):
            continue
        obstacle = obstacle_of(volume, shared)
        path = "" if obstacle else str(content_path(volume))
        is_deleted = not obstacle and _is_deleted(volume, root)
        found.append(VolumeInfo(volume["Name"], obstacle, sorted(users[volume["Name"]]), path, is_deleted))
    return found


def _is_deleted(volume: Json, root: Path) -> bool:
    """Whether the content of a local volume is gone. Behind a link or a bound path, its disk may only be unmounted."""
    directory = root / "volumes" / volume["Name"] / "_data"
    if bound_path(volume.get("Options") or {}) or is_stalled(directory) or os.path.lexists(directory):
        return False
    is_in_reach = os.path.isdir(root / "volumes") and not os.path.islink(directory.parent)
    return is_in_reach and not VolumeGuard(root, volume["Name"]).is_set


def _standalone_writers(containers: t.Iterable[Json], root: Path) -> t.Iterator[StandaloneWriter]:
    """Yield the writable mounts of standalone containers. Stopped containers count too: their files are still there."""
    for container in containers:
        for mount in container.get("Mounts") or ():
            if service_of(container) or not mount.get("RW"):
                continue
            if mount["Type"] == "volume":
                yield StandaloneWriter(name_of(container), mount["Name"], "")
            elif mount["Type"] == "bind" and not is_system_mount(mount, root):
                yield StandaloneWriter(name_of(container), "", str(real_path(mount["Source"])))


def _images(engine: Engine, containers: t.Iterable[Json], sources: t.Mapping[str, list[str]]) -> list[ImageInfo]:
    services = collections.defaultdict(set)
    for container in filter(is_started, containers):
        services[container["ImageID"]].add(service_of(container))
    found = []
    for image in engine.call("GET", "/images/json", attempted="read the images"):
        names = [*(image.get("RepoTags") or ()), *(image.get("RepoDigests") or ())]
        named = [name for name in names if not name.startswith("<none>")]
        users = sorted(services[image["Id"]] - {""})
        found.append(ImageInfo(image["Id"], named, users, image.get("Size") or 0, sources.get(image["Id"])))
    return found


def _services(engine: Engine) -> list[ServiceDataInfo]:
    tasks = by_service(engine.tasks())
    return [service_data(service, tasks[service["ID"]]) for service in engine.services()]


def service_data(service: Json, tasks: t.Iterable[Task]) -> ServiceDataInfo:
    """Describe a service of the API, given its tasks with their history. Pure."""
    labels = service["Spec"].get("Labels") or {}
    prefix = f"{BACKUP}."
    container = service["Spec"]["TaskTemplate"].get("ContainerSpec") or {}
    positions = collections.defaultdict(list)
    for task in tasks:
        if task.desired != "remove":
            positions[task.position_in(service["Spec"])].append(task)
    history = [task for own in positions.values() for task in own]
    return ServiceDataInfo(
        id=service["ID"],
        stack=labels.get("com.docker.stack.namespace", ""),
        image=container.get("Image") or "",
        user=container.get("User") or "",
        settings={name[len(prefix) :]: value for name, value in labels.items() if name.startswith(prefix)},
        replicas=sorted(map(_replica, positions.values()), key=lambda replica: (replica.slot, replica.node_id)),
        environment=data_environment(service["Spec"]),
        tasks=[dataclasses.replace(task, error="") for task in history] if container.get("Mounts") else [],
        activity=activity_of(service["Spec"], history),
        runs_to_completion=runs_to_completion(service["Spec"], history),
        may_change_nodes=is_declared_job(service["Spec"]) or is_presumed_one_shot(service["Spec"], history),
        may_have_finished=may_have_finished(service["Spec"], history),
        has_just_crashed=has_just_crashed(history),
        stray_labels=list(stray_labels(service["Spec"])),
        registry_directory=registry_directory(container),
        is_registry_cache=is_registry_cache(container),
        revision=revision_of(container),
    )


def _replica(history: t.Sequence[Task]) -> Replica:
    started = filter(has_started, history)
    last = max(started, key=lambda task: (task.desired not in REPLACED, task.created), default=None)
    if last is None:
        return Replica(history[0].slot, "")
    return Replica(last.slot, last.node_id, last.id if last.state == "running" and last.desired not in REPLACED else "")
