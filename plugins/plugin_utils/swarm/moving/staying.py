# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The mounts of a group that do not move with it, and that its target must therefore have already. Pure."""

import dataclasses
import typing as t
from pathlib import PurePosixPath

from ....module_utils.encoding import Json
from ....module_utils.engine.services.storage import (
    LocalData,
    bound_path,
    driver_of,
    is_anonymous,
    is_named,
    local_data,
)
from .groups import MoveGroup
from .layout import TaskLayout


@dataclasses.dataclass(frozen=True)
class StayingPath:
    """A path of the host that a task needs. Its name on the target differs if it contains the node's name."""

    source: str
    target: str
    needs_files: bool  #: False for a disposable path, and for one that every host has of its own


def staying_paths(layout: TaskLayout, group: MoveGroup, node_id: str) -> list[StayingPath]:
    """Return the host paths that a group mounts, and that do not move with it.

    Only a path at or below moved data comes along. One above it would be created, but without its other files.
    """
    moved = [path for data in group.data for path in (data.source, layout.path_of(data, group.source)) if path]
    found = []
    for name, mount, old, new in _mounts(layout, group, node_id):
        device = bound_path(driver_of(mount)[1])
        source, target = (device, device) if old.kind == "volume" else (old.source, new.source)
        if source and not any(map(PurePosixPath(source).is_relative_to, moved)):
            found.append(StayingPath(source, target, _would_count_as_data(layout, name, mount, old)))
    return found


def missing_volume(layout: TaskLayout, group: MoveGroup, node_id: str) -> str:
    """Name a shared volume that the spec does not define. The target's engine would create an empty local one."""
    shared = layout.swarm.workloads.shared
    for name, mount, old, new in _mounts(layout, group, node_id):
        driver, options = driver_of(mount)
        if (
            old.kind != "volume"
            or driver not in ("", "local")
            or options
            or not _would_count_as_data(layout, name, mount, old)
        ):
            continue
        if is_named(old.source, shared.get(group.source, ())):
            is_missing = not is_named(new.source, shared.get(node_id, ()))
        else:
            is_missing = layout.has_volume(old.source, group.source) and not layout.has_volume(new.source, node_id)
        if is_missing:
            return f"it lacks the shared {new}, which is mounted and does not move. Create it there as on the source"
    return ""


def _mounts(layout: TaskLayout, group: MoveGroup, node_id: str) -> t.Iterator[tuple[str, Json, LocalData, LocalData]]:
    """Yield each mount that does not move: its service, its spec, and its data on the source and on this node."""
    for slot in group.slots:
        mounts = layout.swarm.services[slot.service].mounts
        for mount, old, new in zip(
            mounts, layout.mounts_of(slot, group.source), layout.mounts_of(slot, node_id), strict=False
        ):
            if old not in group.data and not is_anonymous(mount):
                yield slot.service, mount, old, new


def _would_count_as_data(layout: TaskLayout, name: str, mount: Json, data: LocalData) -> bool:
    """Whether a mount would count as data if it were writable and not shared. A pattern may name it with its template."""
    mounts = [{"Type": mount["Type"], "Source": source} for source in (mount["Source"], data.source)]
    spec = {**layout.specs[name], "TaskTemplate": {"ContainerSpec": {"Mounts": mounts}}}
    return len(local_data(spec, dataclasses.replace(layout.swarm.workloads.policy, shared=()))) == len(mounts)
