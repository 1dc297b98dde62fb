# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which read-only bind mounts get an optional copy, and on which nodes a restore needs it. Pure."""

import collections
import typing as t

from .....module_utils.data.files.optional_paths import MISSING, OF_SYSTEM, is_of_system, may_be_own_file
from .....module_utils.engine.services.placement import constraints_of
from .....module_utils.engine.services.storage import local_data
from ..point.manifest import ANY_NODE, Use
from ..point.path_index import PathIndex
from .swarm_data import DataItem, SwarmData

NAME_IT = "Name it in swarm_data_select, beside the default entry all, to back it up"


class ReadOnlyMounts:
    """Decides which read-only bind mounts get an optional copy, beside the `wanted` items that get ordinary copies."""

    def __init__(self, swarm: SwarmData, wanted: t.Iterable[DataItem]) -> None:
        self._swarm = swarm
        self._wanted = {item.key for item in wanted}
        by_node = collections.defaultdict(list)
        for item in swarm.items:
            if item.writers or item.key in self._wanted:
                by_node[item.node.id].append((item.path, item))
        self._data = {node_id: PathIndex(by_node[node_id]) for node_id in swarm.nodes}

    def readers(self, item: DataItem) -> list[str]:
        """Return the services whose tasks need an item, if it is a local path that is only read and has no ordinary copy."""
        is_written = bool(item.writers) and not may_be_own_file(item.data.source)
        if item.data.kind == "volume" or item.obstacle or is_written or item.key in self._wanted:
            return []
        return [use.service for use in item.uses if use.slots and is_needed(self._swarm, use, item.data.source)]

    def skip_reason(self, item: DataItem) -> tuple[str, str]:
        """Return why an item with readers gets no optional copy, and the remedy if it has one. Both are empty if it gets one."""
        if item.node.id not in self._swarm.facts:
            return self._swarm.why_unseen(item.node.id), ""
        data = self._data[item.node.id]
        for outer in (*data.at(item.path), *data.above(item.path)):
            if outer.key in self._wanted:
                return f"it is a part of {outer.data}, which is backed up", ""
        reason = self._swarm.facts[item.node.id].read_only_paths.get(item.data.source, "")
        if belongs_to_system(self._swarm, item):
            reason = OF_SYSTEM
        elif others := data.overlapping(item.path):  # a live copy of a database must not pass for its data
            reason = f"it shares files with {others[0].data}"
            if others[0].path.startswith(f"{item.path}/"):
                reason += ", so any other files in it would be missing"
        return (reason, "") if reason in ("", MISSING) else (f"read-only, and {reason}", NAME_IT)


def belongs_to_system(swarm: SwarmData, item: DataItem) -> bool:
    """Whether an item is a file of the operating system, a socket or a device, which a new host must provide."""
    examined = swarm.facts[item.node.id].read_only_paths if item.node.id in swarm.facts else {}
    return is_of_system(item.data.source) or examined.get(item.data.source) == OF_SYSTEM


def is_needed(swarm: SwarmData, use: Use, source: str) -> bool:
    """Whether a service has this read-only mount or system file, and it is not declared disposable or shared."""
    service = swarm.services.get(use.service)
    if service is None or swarm.is_declared(service, source):
        return False
    mounts = (mount for mount in service.mounts if mount["Source"] == use.template)
    return any(mount.get("ReadOnly") or may_be_own_file(source) for mount in mounts)


def eligible_nodes(swarm: SwarmData, item: DataItem) -> list[str]:
    """Return the nodes on which a restore places the copy of a read-only mount, for Copy.eligible_nodes.

    A service with local data does not count: the lack of its file may be all that keeps it from starting on empty volumes.
    """
    found: set[str] = set()
    for use in item.uses:
        if not use.slots or ".Node." in use.template:
            continue
        service = swarm.services[use.service]
        if local_data(service.spec, swarm.workloads.policy, shared=swarm.facts[item.node.id].remotes):
            continue
        if not constraints_of(service.spec):
            return [ANY_NODE]
        found.update(node.id for node in swarm.eligible_nodes(service))
    return sorted(found)
