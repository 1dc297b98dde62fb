# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspect the mounts of this host's containers for data that the specs of services do not show."""

from __future__ import annotations

import contextlib
import glob
import itertools
import os
import typing as t
from pathlib import Path

from ...data.files.network import is_on_network
from ...data.files.optional_paths import OF_SYSTEM, SPANS_FILE_SYSTEMS, may_be_own_file, why_unfit
from ...data.files.routes import LocalPaths, Waypoint
from ...data.files.shares import is_stalled
from ...data.files.trees import entry_sizes, has_content
from ...data.volumes.locations import ANONYMOUS, is_started, is_system_mount, name_of, service_of
from ...encoding import Json
from ...engine.services.registry_service import REGISTRY_DIRECTORY
from ...engine.services.storage import bound_path
from ...host import mounts as mount_table
from ...results.data_info import AnonymousMount, ContainerMount, StandaloneContainer, VolumeInfo

_MOST_MEASURED_ENTRIES = 20_000
_POSTGRESQL_FILES = ("PG_VERSION", "data/PG_VERSION", "pgdata/PG_VERSION", "[1-9][0-9]/docker/PG_VERSION")


def anonymous_mounts(
    containers: t.Iterable[Json], volumes: t.Iterable[VolumeInfo], root: Path
) -> t.Iterator[AnonymousMount]:
    """Measure the anonymous volumes that are below another mount, or have a registry's images.

    The engine creates a volume for each VOLUME of an image, unless exactly that path is mounted.
    """
    anonymous = {volume.name for volume in volumes if volume.obstacle == ANONYMOUS}
    for container in filter(is_started, filter(service_of, containers)):
        mounts = container.get("Mounts") or ()
        for mount in mounts:
            if mount.get("Name") not in anonymous:
                continue
            target = Path(os.path.normpath(mount["Destination"]))
            content = root / "volumes" / mount["Name"] / "_data"
            is_below_mount = any(Path(other["Destination"]) in target.parents for other in mounts)
            if is_below_mount or str(target) == REGISTRY_DIRECTORY:
                sizes = entry_sizes(content)
                with contextlib.suppress(OSError):
                    if size := sum(itertools.islice(sizes, _MOST_MEASURED_ENTRIES)):
                        yield AnonymousMount(service_of(container), mount["Name"], str(target), size)


def read_only_paths(containers: t.Iterable[Json], root: Path) -> dict[str, str]:
    """Map each bind mount that is backed up only when named to the reason. These are read-only mounts and bound system files."""
    sources = set()
    for source, is_writable in _bound_by_tasks(containers, root):
        if not is_writable or may_be_own_file(source):
            sources.add(source)
    return {source: why_unfit(source) for source in sorted(sources)}


def routes_of_mounts(containers: t.Iterable[Json], volumes: t.Iterable[Json], root: Path) -> dict[str, list[Waypoint]]:
    """List the directories and links on the way to each bind mount of a task, and to each bound volume."""
    sources = {source for source, dummy in _bound_by_tasks(containers, root)}
    devices = (bound_path(volume.get("Options") or {}) for volume in volumes)
    sources.update(os.path.normpath(device) for device in devices if device)
    paths = LocalPaths()
    return {source: paths.route_of(source) for source in sorted(sources)}


def _bound_by_tasks(containers: t.Iterable[Json], root: Path) -> t.Iterator[tuple[str, bool]]:
    """Yield each path that a task bind-mounts and that may hold user data, and whether the task can write to it."""
    for container in filter(service_of, containers):
        for mount in container.get("Mounts") or ():
            if mount["Type"] != "bind":
                continue
            source = os.path.normpath(mount["Source"])
            if may_be_own_file(source) or not is_system_mount(mount, root):
                yield source, bool(mount.get("RW"))


def bare_parents(read_only: t.Mapping[str, str], data_paths: t.Collection[str]) -> dict[str, list[str]]:
    """Find the read-only paths that have no files outside `data_paths`. Return the data paths inside each."""
    found = {}
    for source, reason in read_only.items():
        inner = sorted({path for path in data_paths if path.startswith(f"{source}/")})
        if not inner or reason in (OF_SYSTEM, SPANS_FILE_SYSTEMS) or is_on_network(Path(source)):
            continue
        if not has_content(Path(source), {*map(Path, inner), *mount_table.mount_points()}):
            found[source] = inner
    return found


def standalone_containers(containers: t.Iterable[Json]) -> t.Iterator[StandaloneContainer]:
    """Describe the started containers that belong to no service. Their commands and variables may be secret."""
    for container in sorted(filter(is_started, containers), key=name_of):
        if not service_of(container):
            mounts = []
            for mount in container.get("Mounts") or ():
                if mount["Type"] in ("bind", "volume"):
                    source = mount.get("Name") or mount["Source"]
                    mounts.append(ContainerMount(source, mount.get("Destination", ""), not mount.get("RW")))
            yield StandaloneContainer(name_of(container), container.get("Image", ""), sorted(mounts))


def postgresql_volumes(volumes: t.Iterable[VolumeInfo]) -> t.Iterator[str]:
    """Yield the volumes in use that have a PostgreSQL cluster in one of the usual places."""
    for volume in volumes:
        if not volume.path or not volume.containers or is_stalled(volume.path):
            continue
        if _has_any(volume.path, _POSTGRESQL_FILES):
            yield volume.name


def _has_any(directory: str, patterns: t.Iterable[str]) -> bool:
    return any(glob.glob(os.path.join(glob.escape(directory), pattern)) for pattern in patterns)
