# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the anonymous volumes with data that a user would expect in the backup. Pure."""

import dataclasses
import posixpath
import typing as t

from .....module_utils.engine.services.storage import LocalData
from .....module_utils.parsing.excludes import Excludes
from ..point.path_index import PathIndex
from .swarm_data import DataItem, SwarmData


@dataclasses.dataclass(frozen=True)
class HiddenVolume:
    service: str  #: name
    node_id: str
    target: str  #: the path in the container
    hidden_size: int = 0  #: the bytes that it hides from a copied mount around it; 0 if there is no such mount


def find_hidden_volumes(
    swarm: SwarmData,
    copied: t.Iterable[DataItem],
    excludes: t.Mapping[tuple[str, LocalData], list[str]],
    dumped: t.Container[str],
) -> t.Iterator[HiddenVolume]:
    """Yield the anonymous volumes that hide a part of the `copied` items, or to which a server has written.

    Caches, excluded paths, and the other volumes of the `dumped` services are left out.
    """
    services = {service.facts.id: service for service in swarm.services.values()}
    below_copies = set()
    uses = {(item.node.id, use.service, use.target): (item, use) for item in copied for use in item.uses}
    for node_id, facts in swarm.facts.items():
        for hidden in facts.anonymous_mounts:
            if hidden.service_id not in services or services[hidden.service_id].facts.is_registry_cache:
                continue
            service = services[hidden.service_id]
            if any(swarm.is_declared(service, name) for name in (hidden.volume, hidden.target)):
                continue
            targets = PathIndex((posixpath.normpath(mount["Target"]), mount["Target"]) for mount in service.mounts)
            outer = max(targets.above(hidden.target), key=len, default="")
            if (node_id, service.name, outer) not in uses:
                continue
            below_copies.add(HiddenVolume(service.name, node_id, hidden.target))
            item, use = uses[node_id, service.name, outer]
            inside = posixpath.join(use.subpath, posixpath.relpath(hidden.target, outer))
            is_excluded = f"{inside}/*" in Excludes(excludes[item.key])
            if not is_excluded:
                yield HiddenVolume(service.name, node_id, hidden.target, hidden.size)
    for written in _written_by_servers(swarm):
        if written not in below_copies and written.service not in dumped:
            yield written


def _written_by_servers(swarm: SwarmData) -> t.Iterator[HiddenVolume]:
    workloads = swarm.workloads
    for service in workloads.services:
        for task in () if workloads.runs_to_completion(service) else workloads.active_tasks.get(service["ID"], ()):
            for volume in workloads.anonymous_volumes_of(service, task):
                if not volume.is_cache:
                    yield HiddenVolume(service["Spec"]["Name"], task.node_id, volume.target)
