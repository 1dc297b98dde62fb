# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rename the volumes that are named after a former node, for the node ID that this host has now."""

from __future__ import annotations

import os
import re
import typing as t
from pathlib import Path

from ... import say
from ...data.files import trees
from ...data.volumes.lineage import read_lineage, write_lineage
from ...data.volumes.locations import Location, Volumes, containers_using, is_started, obstacle_of
from ...data.volumes.lock import hold_data_lock
from ...errors import Refused
from ...host import mounts as mount_table
from ...host.disk import sync_directory
from ...module import Host
from ...results.data_restore import AdoptResult
from ...workloads.workload import volumes_of

_NODE_ID = re.compile(r"[0-9a-z]{25}")


def adopt(host: Host) -> AdoptResult:
    """Rename the volumes of former nodes.

    The node must not have been given tasks yet. A volume that has content under its new name stays as it is.
    """
    former_ids = host.params["former_nodes"]
    node_id = host.engine.local_state().node_id
    if not all(map(_NODE_ID.fullmatch, former_ids)):
        raise Refused("rename volumes", "an entry of former_nodes is not a node ID", "Give IDs, not host names")
    if not node_id:
        raise Refused("rename volumes", "this host is in no swarm", "Join it with the availability pause first")
    volumes = Volumes(host.engine, host.state.path.parent)
    with hold_data_lock():
        pairs = list(_pairs(host, volumes, node_id))
        for old, new in pairs:
            if any(map(is_started, containers_using(host.engine, [old, new]))):
                raise Refused(f"rename {old}", "a container uses it already", "Pause the node, and stop the container")
            _require_movable(volumes, old, new)
        if not host.check:
            for old, new in pairs:
                _rename(volumes, old, new)
    return AdoptResult(changed=bool(pairs), renamed={old.data.source: new.data.source for old, new in pairs})


def _pairs(host: Host, volumes: Volumes, node_id: str) -> t.Iterator[tuple[Location, Location]]:
    """Yield each volume that is renamed, with its new location. If two would get the same name, the first with content wins."""
    taken = set()
    names = [volume["Name"] for volume in volumes_of(host.engine) if not obstacle_of(volume, ())]
    for name in names:
        for former in host.params["former_nodes"]:
            if former not in name or former == node_id:
                continue
            old = volumes.locate({"kind": "volume", "source": name})
            new = volumes.locate({"kind": "volume", "source": name.replace(former, node_id), "options": old.options})
            if new.data in taken or (old.is_in_data_root and trees.has_content(new.path)):
                continue
            if trees.has_content(old.path):
                taken.add(new.data)
            yield old, new
            break


def _has_entries(volumes: Volumes, location: Location) -> bool:
    """Whether a volume has content to move to its new name. An interrupted run may have moved it already."""
    directory = volumes.directory(location.data.source)
    return location.is_in_data_root and (directory.is_symlink() or (directory.exists() and bool(os.listdir(directory))))


def _require_movable(volumes: Volumes, old: Location, new: Location) -> None:
    if not _has_entries(volumes, old):
        return
    source = volumes.directory(old.data.source)
    target = volumes.directory(new.data.source)
    directories = {Path(os.path.realpath(path.parent)) for path in (source, target)}
    for mount in mount_table.mount_points():
        if not directories.isdisjoint((mount, *mount.parents)):
            remedy = f"Mount it in {target.parent} instead, move any other files of the volume there, and run again"
            raise Refused(f"rename {old}", f"a file system is mounted on {mount}", remedy)
    if os.path.lexists(target) and not trees.has_only_directories(target):
        move = say.command("mv -T {} {}", target, f"{target}.{trees.aside_suffix()}")
        remedy = say.text("Run again after: {}", move)
        raise Refused(f"rename {old}", f"{target} is a link or has links", remedy)


def _rename(volumes: Volumes, old: Location, new: Location) -> None:
    """Move the content of a volume to its new name.

    Content that is linked to another disk stays there, and the link moves.
    """
    volumes.create(new.data.source, labels=old.labels, options=old.options)
    if lineage := read_lineage(volumes, old):
        write_lineage(volumes, new, lineage)
    source = volumes.directory(old.data.source)
    target = volumes.directory(new.data.source)
    if _has_entries(volumes, old):
        if target.exists():
            trees.remove_directories(target)
        source.rename(target)
        sync_directory(target.parent)
        if lineage:  # again, because a record vouches only for the directory for which it was written
            write_lineage(volumes, new, lineage)
    source.mkdir(exist_ok=True)
    volumes.remove(old.data.source)
