# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rename the volumes that are named after a former node, for the node ID that this host has now."""

from __future__ import annotations

import re

from ...data import trees
from ...data.locations import Location, Volumes, containers_using, is_started, obstacle_of
from ...data.workspace import exclusive
from ...engine.workload import volumes_of
from ...errors import Refused
from ...host.disk import sync_directory
from ...module import Host
from ...results.data_restore import AdoptResult

_NODE_ID = re.compile(r"[0-9a-z]{25}")


def adopt(host: Host) -> AdoptResult:
    """The node must not have been given tasks yet. A volume that has content under its new name stays as it is."""
    former_ids, node_id = host.params["former_nodes"], host.engine.local_state().node_id
    if not all(map(_NODE_ID.fullmatch, former_ids)):
        raise Refused("rename volumes", "an entry of former_nodes is not a node ID", "Give IDs, not host names")
    if not node_id:
        raise Refused("rename volumes", "this host is in no swarm", "Join it with the availability pause first")
    volumes, renamed = Volumes(host.engine, host.state.path.parent), {}
    with exclusive():
        names = (volume["Name"] for volume in volumes_of(host.engine) if not obstacle_of(volume, ()))
        for name, former in [(name, former) for name in names for former in former_ids if former in name]:
            old = volumes.locate({"kind": "volume", "source": name})
            new = volumes.locate({"kind": "volume", "source": name.replace(former, node_id), "options": old.options})
            if new.data == old.data or (old.is_in_data_root and trees.has_content(new.path)):
                continue
            if any(map(is_started, containers_using(host.engine, [old, new]))):
                raise Refused(f"rename {old}", "a container uses it already", "Pause the node, and stop the container")
            renamed[name] = new.data.source
            if not host.check:
                _rename(volumes, old, new)
    return AdoptResult(changed=bool(renamed), renamed=renamed)


def _rename(volumes: Volumes, old: Location, new: Location) -> None:
    volumes.create(new.data.source, labels=old.labels, options=old.options)
    if old.is_in_data_root:
        old.path.rename(new.path)
        sync_directory(new.path.parent)
        old.path.mkdir()
    volumes.remove(old.data.source)
