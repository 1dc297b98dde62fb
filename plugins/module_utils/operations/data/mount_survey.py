# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look into the mounts of this host's containers, for what the specs of services do not show."""

from __future__ import annotations

import contextlib
import glob
import itertools
import os
import typing as t
from pathlib import Path

from ...data.locations import ANONYMOUS, is_started, is_system_mount, name_of, service_of
from ...data.optional_paths import why_unfit
from ...data.shares import is_stalled
from ...data.trees import entry_sizes
from ...encoding import Json
from ...results.data_info import AnonymousMount, ContainerMount, StandaloneContainer, VolumeInfo

_MOST_MEASURED_ENTRIES = 20_000


def anonymous_mounts(
    containers: t.Iterable[Json], volumes: t.Iterable[VolumeInfo], root: Path
) -> t.Iterator[AnonymousMount]:
    """The engine creates a volume for each VOLUME of an image, even if a directory above it is mounted."""
    anonymous = {volume.name for volume in volumes if volume.obstacle == ANONYMOUS}
    for container in filter(is_started, filter(service_of, containers)):
        mounts = container.get("Mounts") or ()
        for mount in mounts:
            if mount.get("Name") not in anonymous:
                continue
            target = Path(os.path.normpath(mount["Destination"]))
            if any(Path(other["Destination"]) in target.parents for other in mounts):
                sizes = entry_sizes(root / "volumes" / mount["Name"] / "_data")
                with contextlib.suppress(OSError):
                    if size := sum(itertools.islice(sizes, _MOST_MEASURED_ENTRIES)):
                        yield AnonymousMount(service_of(container), mount["Name"], str(target), size)


def read_only_paths(containers: t.Iterable[Json], root: Path) -> dict[str, str]:
    """Examine the read-only bind mounts of tasks."""
    sources = set()
    for container in filter(service_of, containers):
        for mount in container.get("Mounts") or ():
            if mount["Type"] == "bind" and not mount.get("RW") and not is_system_mount(mount, root):
                sources.add(os.path.normpath(mount["Source"]))
    return {source: why_unfit(source) for source in sorted(sources)}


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
    """The volumes in use that have a PostgreSQL cluster in one of the usual places."""
    places = ("", "data", "pgdata", "[1-9][0-9]/docker")
    for volume in volumes:
        if not volume.path or not volume.containers or is_stalled(volume.path):
            continue
        if any(glob.glob(os.path.join(glob.escape(volume.path), place, "PG_VERSION")) for place in places):
            yield volume.name
