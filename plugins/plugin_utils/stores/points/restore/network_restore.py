# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the node that restores a copy to network storage, and find the services that must stop meanwhile. Pure."""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.storage import LocalData, is_named, paths_overlap, remote_of_path
from .....module_utils.errors import Refused
from ..choice.succession import NONE, Succession
from ..choice.target import RestoreTarget
from ..point.manifest import Copy
from ..sources.network_storage import NetworkStorage, network_lineage
from ..sources.swarm_data import SwarmData

_EXTRACT = "extract the files with quorate.swarm.restore_files"


class NetworkRestore:
    """Plans the restores to network storage in one run of restore_data. Methods raise Refused.

    Attributes:
        users: The names of the services that mount any of it.
        names: The volumes and paths that lead to it, by host.
    """

    def __init__(self, swarm: SwarmData, succession: Succession) -> None:
        self._swarm = swarm
        self._succession = succession
        self._targets: list[RestoreTarget] = []
        self._declared: dict[LocalData, str] = {}  #: the host that replaces each
        self.users: set[str] = set()
        self.names: dict[str, set[LocalData]] = collections.defaultdict(set)

    @property
    def lines(self) -> list[str]:
        return [
            say.warning(
                f"{target.data} is network storage, which {target.host} will replace for ALL its clients. "
                "Stop those outside this swarm yourself"
            )
            for target in self._targets
        ]

    def add(self, copy: Copy, candidates: t.Mapping[str, LocalData], homes: t.Container[str]) -> RestoreTarget:
        """Choose the node that restores a copy, given the data's name on each candidate.

        The nodes of its tasks, `homes`, are preferred.
        """
        attempted = f"restore {copy.data}"
        self._require_all_nodes(attempted)
        remotes = {}
        for node_id, data in candidates.items():
            if remote := self._remote(copy, node_id, data):
                remotes[node_id] = remote
        if not remotes:
            remedy = f"Mount it or deploy its service first, or {_EXTRACT}"
            raise Refused(attempted, "no node that could get it has network storage of that name", remedy)
        nodes = [key for key in sorted(remotes) if key in homes] or sorted(remotes)
        nodes = [key for key in nodes if network_lineage(copy.data, remotes[key]) == copy.lineage] or nodes
        if len({remotes[key] for key in nodes}) > 1:
            cause = f"{', '.join(self._swarm.hosts[key] for key in nodes)} have different storage of that name"
            raise Refused(
                attempted,
                cause,
                t"Choose one of these hosts: add {self._succession.option_with({copy.node_id: 'HOST'})}",
            )
        target = RestoreTarget(copy, self._swarm.hosts[nodes[0]], candidates[nodes[0]].source, remote=remotes[nodes[0]])
        self._require_separate(target)
        self._targets.append(target)
        self._add_users(target, nodes[0])
        return target

    def require_same_kind(self, target: RestoreTarget) -> None:
        """Refuse to restore a copy of local data over network storage."""
        node_id = next(key for key in self._swarm.facts if self._swarm.hosts[key] == target.host)
        if not target.remote and self._swarm.remote_of(node_id, target.data):
            cause = f"the copy is of local data, but on {target.host} that name is network storage"
            option = self._succession.option_with({target.copy.node_id: NONE})
            remedy = t"You can {_EXTRACT}. To leave out the data of that node, add {option}"
            raise Refused(f"restore {target.data}", cause, remedy)

    def add_if_declared(self, target: RestoreTarget) -> None:
        """Note the services that must stop if a target is declared as shared storage. Refuse to restore it from two nodes.

        Storage in swarm_shared_volumes has a copy from each node, but may be one directory for all of them.
        """
        source = target.data.source
        patterns = self._swarm.workloads.policy.shared
        names = [source, *(f"{use.service}:{source}" for use in target.copy.uses)]
        if not any(is_named(name, patterns) for name in names):
            return
        first = self._declared.setdefault(target.data, target.host)
        if first != target.host:
            cause = f"it is in swarm_shared_volumes, and {first} would replace it at the same time"
            option = self._succession.option_with({target.copy.node_id: NONE})
            remedy = t"Restore it from one node at a time: add {option}"
            raise Refused(f"restore {target.data} on {target.host}", cause, remedy)
        for node in self._swarm.nodes.values():
            self.users.update(service.name for service, dummy in self._swarm.mounts.naming(target.data, node))

    def _remote(self, copy: Copy, node_id: str, data: LocalData) -> str:
        """Identify the network storage behind some data on a node.

        A node reports the links in a path only while a container has it, so the recorded real path counts too.
        """
        remote = self._swarm.remote_of(node_id, data)
        if remote or data.kind == "volume":
            return remote
        return remote_of_path(copy.path, self._swarm.facts[node_id].remotes)

    def _require_all_nodes(self, attempted: str) -> None:
        """Refuse unless the nodes that may use the storage have answered.

        A node that Swarm lists as down may still run its containers, and reach the file server.
        """
        for key, node in self._swarm.nodes.items():
            if key not in self._swarm.facts:
                cause = t"node {say.node(node.hostname)} may still write to this network storage ({self._swarm.why_unseen(key)})"
                remedy = "Run it on all nodes. Power a lost node off, and remove it with quorate.swarm.remove_node"
                raise Refused(attempted, cause, remedy)

    def _require_separate(self, target: RestoreTarget) -> None:
        """Refuse overlapping restores through different nodes.

        Two nodes must never move the same files. One server may have several addresses, so equal names count too.
        """
        for other in self._targets:
            if paths_overlap(other.remote, target.remote) or other.data == target.data:
                cause = f"it may be the same network storage as {other.data} on {other.host}"
                outer = min(other, target, key=lambda candidate: len(candidate.remote))
                option = say.options({"restore_data": [outer.data.selector]})
                if other.data == target.data:
                    outer = other
                    option = self._succession.option_with({target.copy.node_id: NONE})
                remedy = t"Restore one at a time. To begin with {outer.data} on {outer.host}, add {option}"
                raise Refused(f"restore {target.data} on {target.host}", cause, remedy)

    def _add_users(self, target: RestoreTarget, node_id: str) -> None:
        storage = NetworkStorage(self._swarm, target.remote)
        self.users.update(use.service for item in storage.items for use in item.uses)
        for key, names in storage.names.items():
            has_namesake = key == node_id or self._swarm.remote_of(key, target.data)
            for data in [*names, target.data] if has_namesake else names:
                self.names[self._swarm.hosts[key]].add(data)
                self.users.update(service.name for service in self._swarm.mounts.near(data, self._swarm.nodes[key]))
