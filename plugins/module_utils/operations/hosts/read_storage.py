# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the volumes and task containers of this host."""

from __future__ import annotations

import contextlib
import socket
import typing as t
from pathlib import Path

from ...data.volumes.copy_ages import read_copies
from ...data.volumes.locations import content_path, is_started, obstacle_of, service_of
from ...data.volumes.restore_records import RestoreRecords
from ...data.volumes.successors import changed_mounts, source_of, with_comparisons
from ...data.volumes.volume_guard import guarded_volumes
from ...encoding import Json
from ...engine.client import PATIENT, Engine
from ...engine.services.host_storage import HostStorage, StandaloneMount, TaskContainer
from ...errors import SwarmError, Unreachable, Unsettled
from ...module import Host
from ...moment import nanoseconds_of
from ...parsing.json_documents import read_json
from ...workloads.workload import shared_storage, volumes_of
from .task_mounts import inspect_container

_LABEL = "com.docker.swarm."


def read_storage(host: Host, paths: t.Iterable[str] = ()) -> HostStorage:
    return storage_of(host.engine, host.state.path.parent, paths)


def storage_of(engine: Engine, root: Path, paths: t.Iterable[str] = ()) -> HostStorage:
    """List this host's volumes and task containers through the engine, or from its data root if it does not answer.

    An empty volume whose restore has failed is left out, so that its service does not start on it.
    """
    paths = list(paths)
    records = RestoreRecords(root)
    filled = [path for path in paths if records.has_data(Path(path))]
    try:
        local = engine.local_state(timeout=PATIENT)
    except (Unreachable, Unsettled):
        contents = {path.parent.name: path for path in root.glob("volumes/*/_data") if not records.awaits_data(path)}
        # The content of a volume with options may be elsewhere.
        plain = {name: path for name, path in contents.items() if not path.with_name("opts.json").exists()}
        return HostStorage(
            socket.gethostname(),
            volumes=sorted(contents),
            paths=filled,
            tasks=list(_stored_containers(root)),
            copies=read_copies(root, plain, paths, ()),
            guarded=guarded_volumes(root),
            undecided=records.undecided_sources,
        )
    listed = [
        volume
        for volume in volumes_of(engine)
        if obstacle_of(volume, ()) or not records.awaits_data(content_path(volume))
    ]
    shared = shared_storage(engine)
    containers = engine.containers()
    contents = {volume["Name"]: content_path(volume) for volume in listed if not obstacle_of(volume, shared)}
    copies = read_copies(root, contents, [*paths, *_bound_by_tasks(containers)], shared)
    mounts = changed_mounts(containers)
    return HostStorage(
        hostname=local.hostname,
        node_id=local.node_id,
        volumes=sorted(volume["Name"] for volume in listed),
        paths=filled,
        shared=shared,
        tasks=_task_containers(containers),
        containers=engine.plain_containers(),
        copies=with_comparisons(copies, containers, mounts, contents),
        changed_mounts=mounts,
        standalone_mounts=list(_standalone_mounts(engine, containers)),
        guarded=guarded_volumes(root),
        undecided=records.undecided_sources,
    )


def _standalone_mounts(engine: Engine, containers: t.Iterable[Json]) -> t.Iterator[StandaloneMount]:
    for container in containers:
        mounts = [
            mount for mount in container.get("Mounts") or () if mount.get("RW") and mount["Type"] in ("volume", "bind")
        ]
        if not mounts or service_of(container) or not is_started(container):
            continue
        started = container["Created"]
        with contextlib.suppress(SwarmError):  # it has just ended, or hangs
            started = nanoseconds_of(inspect_container(engine, container)["State"]["StartedAt"]) // 10**9
        for mount in mounts:
            yield StandaloneMount(container["Names"][0].lstrip("/"), started, mount["Type"], source_of(mount))


def task_containers(engine: Engine) -> list[TaskContainer]:
    return _task_containers(engine.containers())


def _task_containers(containers: t.Iterable[Json]) -> list[TaskContainer]:
    found = []
    for container in containers:
        if container["State"] == "created":
            continue
        is_running = container["State"] in ("running", "paused")
        parsed = _container(container.get("Labels") or {}, container["Created"], running=is_running)
        if parsed is not None:
            found.append(parsed)
    return found


def _bound_by_tasks(containers: t.Iterable[Json]) -> list[str]:
    """Return the paths that tasks can write to, or could before they ended."""
    paths = []
    for container in filter(service_of, containers):
        for mount in container.get("Mounts") or ():
            if mount["Type"] == "bind" and mount.get("RW"):
                paths.append(mount["Source"])
    return paths


def _stored_containers(root: Path) -> t.Iterator[TaskContainer]:
    """Yield the task containers of a stopped engine (moby container/container.go)."""
    shape = {"Created": str, "Config": {"Labels": ({str: str}, None)}, "HasBeenStartedBefore": bool}
    for path in sorted(root.glob("containers/*/config.v2.json")):
        with contextlib.suppress(OSError, ValueError):  # the engine skips a damaged container too
            config = read_json(path, shape)
            created = nanoseconds_of(config["Created"]) // 10**9
            found = _container(config["Config"]["Labels"] or {}, created, running=False)
            if found is not None and config["HasBeenStartedBefore"]:
                yield found


def _container(labels: t.Mapping[str, str], created: int, *, running: bool) -> TaskContainer | None:
    """Parse the container of a replicated task, which is named SERVICE.SLOT.ID. None for any other container."""
    name, service, task, node = (
        labels.get(_LABEL + key, "") for key in ("task.name", "service.id", "task.id", "node.id")
    )
    slot = name.rpartition(".")[0].rpartition(".")[2]
    return TaskContainer(service, int(slot), task, node, created, running) if slot.isdecimal() else None
