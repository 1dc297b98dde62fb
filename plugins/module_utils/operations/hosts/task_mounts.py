# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the mounts of containers with the file systems of their host."""

from __future__ import annotations

import contextlib
import json
import re
import typing as t
from pathlib import Path

from ...data.files.shares import real_path
from ...data.files.trees import mount_point_of
from ...encoding import Json
from ...engine.client import QUICK, Engine
from ...engine.services.storage import bound_path, is_system_path, paths_overlap
from ...errors import EngineError
from ...host.disk import replace_file
from ...host.engine_process import PROC
from ...host.mounts import Mounts
from ...module import Host
from ...parsing.json_documents import BadJson, read_json
from ...workloads.workload import volumes_of

#: In the data root (docs/reference/labels_and_host_files.md).
_RECORD = "quorate-swarm-mounts.json"
_CONTAINER_ID = re.compile(rb"[0-9a-f]{64}")


def inspect_container(engine: Engine, container: Json) -> Json:
    path = f"/containers/{container['Id']}/json"
    return dict(engine.call("GET", path, attempted="inspect a container", timeout=QUICK))


def _data_mounts(container: Json) -> t.Iterator[Json]:
    """Yield the local volumes and bound directories of a running container, without the paths of the system."""
    if container["State"] != "running":
        return
    for mount in container.get("Mounts") or ():
        is_local_volume = mount.get("Driver") == "local" and mount.get("Source")
        if is_local_volume or (mount["Type"] == "bind" and not is_system_path(mount["Source"])):
            yield mount


def covered_mounts(engine: Engine, containers: t.Iterable[Json]) -> t.Iterator[tuple[Json, Json]]:
    """Yield each container with a mount that a later mount on the host has hidden.

    It reads only mount tables, because network storage may hang.
    """
    host = Mounts()
    for container in containers:
        for mount in _data_mounts(container):
            if covered := host.covered_extents(Path(mount["Source"])):
                with contextlib.suppress(EngineError, OSError):  # it has just ended
                    own = Mounts(Path(f"/proc/{inspect_container(engine, container)['State']['Pid']}/mountinfo"))
                    if own.extents(Path(mount["Destination"]))[0] in covered:
                        yield container, mount


def container_processes() -> dict[str, int]:
    """Return a process of each container, by its ID. The control groups tell them without a request for each container."""
    processes: dict[str, int] = {}
    for pid in sorted(int(entry.name) for entry in PROC.iterdir() if entry.name.isdecimal()):
        with contextlib.suppress(OSError):  # it has just ended
            for container_id in _CONTAINER_ID.findall((PROC / str(pid) / "cgroup").read_bytes()):
                processes.setdefault(container_id.decode(), pid)
    return processes


def deleted_mounts(
    engine: Engine, containers: t.Iterable[Json], processes: t.Mapping[str, int] | None = None
) -> t.Iterator[tuple[Json, Json]]:
    """Yield each container with a mounted directory that was deleted on the host, even if that path exists again.

    A deleted file is left out: editors replace files, and the container can still use the old one.
    The engine is asked for the process of a container that `processes` lacks.
    """
    for container in containers:
        mounts = list(_data_mounts(container))
        if not mounts:
            continue
        with contextlib.suppress(EngineError, OSError):  # it has just ended
            pid = (processes or {}).get(container["Id"]) or inspect_container(engine, container)["State"]["Pid"]
            process = PROC / str(pid)
            deleted = Mounts(process / "mountinfo").deleted_points()
            for mount in mounts:
                target = Path(mount["Destination"])
                if target in deleted and (process / "root" / target.relative_to("/")).is_dir():
                    yield container, mount


def data_mount_points(engine: Engine) -> list[str]:
    """Return the mount points of the host to which containers write, without those that the engine or a container provides."""
    mounts = [mount for container in engine.containers() for mount in _data_mounts(container) if mount.get("RW")]
    provided = [mount["Source"] for mount in mounts if mount.get("Propagation") in ("shared", "rshared")]
    volumes = volumes_of(engine) if mounts else []
    bound = {volume["Name"]: bound_path(volume.get("Options") or {}) for volume in volumes}
    points = set()
    for mount in mounts:
        path = mount["Source"]
        if mount["Type"] != "bind":
            path = bound.get(mount["Name"]) or str(Path(path).parent)
        if not any(paths_overlap(path, other) for other in provided):
            points.add(mount_point_of(real_path(path)))
    return sorted(points - {"", "/"})


def remember_mount_points(host: Host, *, drained: bool) -> list[str]:
    """Record and return the mount points to which containers write. A drained node has no tasks, so its earlier record counts."""
    file = host.state.path.with_name(_RECORD)
    recorded: list[str] = []
    with contextlib.suppress(FileNotFoundError, BadJson):
        recorded = read_json(file, {"mount_points": [str]})["mount_points"]
    if drained or not host.daemon.active_for():
        return recorded
    points = data_mount_points(host.engine)
    if points != recorded and not host.check:
        replace_file(file, json.dumps({"version": 1, "mount_points": points}).encode())
    return points
