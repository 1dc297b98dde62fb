# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find who uses the network storage of a swarm, under any name and on any node, and which node reads it. Pure."""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.storage import LocalData, paths_overlap
from ..point.manifest import Use, lineage_id
from .swarm_data import DataItem, SwarmData

#: Begins the lineage of network storage. No node records it: it follows from the name and the remote.
NETWORK_LINEAGE = "network-"


def network_lineage(data: LocalData, remote: str) -> str:
    return NETWORK_LINEAGE + lineage_id(data, remote)


class Writer(t.NamedTuple):
    node_id: str
    name: str  #: of a service or a standalone container
    source: str  #: the volume or path that it mounts


class NetworkStorage:
    """One directory of a file server, with the volumes and paths that lead to it.

    Attributes:
        names: The volumes and paths through which each node reaches any of it, by node ID.
        items: The items that contain any of it.
    """

    def __init__(self, swarm: SwarmData, remote: str) -> None:
        self._swarm = swarm
        self.names: dict[str, list[LocalData]] = {}
        for node_id, facts in swarm.facts.items():
            self.names[node_id] = _names_leading_to(remote, facts.remotes)
        self.items = [item for item in swarm.items if self._reaches(item.node.id, item.data.source, item.path)]

    def _reaches(self, node_id: str, name: str, path: str) -> bool:
        """Whether a volume or path on a node leads to this storage.

        An unreachable node is assumed to use the same names as the others.
        """
        names = self.names.get(node_id, (data for own in self.names.values() for data in own))
        return any(data.source == name or paths_overlap(data.source, path) for data in names)

    @property
    def containers(self) -> list[Writer]:
        """The standalone containers that can write to this storage."""
        found = []
        for node_id, facts in self._swarm.facts.items():
            for writer in facts.writers:
                if self._reaches(node_id, writer.volume, writer.path):
                    found.append(Writer(node_id, writer.container, writer.volume or writer.path))
        return found

    def unpaused_writers(self, item: DataItem) -> list[str]:
        """Return the tasks and containers that a pause of an item would miss: on other nodes, or with another volume."""

        def is_paused(node_id: str, source: str) -> bool:
            return node_id == item.node.id and (source == item.data.source or paths_overlap(source, item.path))

        tasks = [
            Writer(part.node.id, use.service, part.data.source) for part in self.items for use in _active_writers(part)
        ]
        missed = {(name, key) for key, name, source in (*tasks, *self.containers) if not is_paused(key, source)}
        return sorted(say.text(t"{name} on {say.node(self._swarm.workloads.hostname(key))}") for name, key in missed)

    def has_writers(self) -> bool:
        return bool(self.containers) or any(map(_active_writers, self.items))


def _names_leading_to(remote: str, node_remotes: t.Mapping[str, str]) -> list[LocalData]:
    """Return the volumes and paths of a node that reach any of a remote, given the remote of each volume and mount point."""
    names = []
    for name, mounted in node_remotes.items():
        if not paths_overlap(mounted, remote):
            continue
        if name.startswith("/"):
            names.append(LocalData("bind mount", name + remote[len(mounted) :]))
        else:
            names.append(LocalData("volume", name))
    return names


def readers(named: t.Iterable[DataItem]) -> dict[LocalData, list[DataItem]]:
    """Choose the node that reads each network volume or path for the backup; one for each remote if a name has several.

    A node keeps the options with which it first created a volume. So an unused one counts only if none is in use.
    """
    namesakes = collections.defaultdict(list)
    for item in named:
        namesakes[item.data].append(item)
    found = {}
    for data, items in namesakes.items():
        in_use = [namesake for namesake in items if _is_in_use(namesake)]
        by_remote: dict[str, DataItem] = {}
        for item in sorted(in_use or items, key=lambda namesake: not _active_writers(namesake)):
            by_remote.setdefault(item.remote, item)
        found[data] = list(by_remote.values())
    return found


def _is_in_use(item: DataItem) -> bool:
    return bool(item.containers) or any(use.slots for use in item.uses)


def _active_writers(item: DataItem) -> list[Use]:
    return [use for use in item.writers if use.slots]
