# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which data each node of a swarm holds, and which services use it. Pure."""

from __future__ import annotations

import dataclasses
import functools
import posixpath
import re
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine import storage
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Json, Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.storage import LocalData
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.object_names import ObjectName, names_of
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import DataInfo, ServiceDataInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Use
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarms import Swarm, hosts_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import workloads_of

_KINDS = {"volume": "volume", "bind": "bind mount"}
_ID = "[0-9a-z]{25}"
ANONYMOUS = "anonymous volume"


def point_directory(play: Play) -> str:
    """Where a manager keeps the raft archive of its last recovery point, apart from the archives of backup."""
    return f"{play.site.swarm_backup_directory.rstrip('/')}.recovery-point"


@dataclasses.dataclass(frozen=True)
class Service:
    """A service, without what may be secret."""

    spec: Json
    facts: ServiceDataInfo

    @property
    def name(self) -> str:
        return str(self.spec["Name"])

    @property
    def names(self) -> list[ObjectName]:
        """The names that select it."""
        return names_of("services", self.name, self.facts.stack)

    @property
    def is_global(self) -> bool:
        return any(mode.startswith("Global") for mode in self.spec["Mode"])

    @property
    def mounts(self) -> list[Json]:
        """Its named volumes and bind mounts."""
        return [each for each in storage.mounts_of(self.spec) if each.get("Type") in _KINDS and each.get("Source")]

    def values(self, node: Node, slot: int | None) -> dict[str, str]:
        """What the templates in its mounts stand for on a node. The slot of a global task is its node's ID."""
        known = {"Service.Name": self.name, "Service.ID": self.facts.id, "Node.ID": node.id}
        known["Node.Hostname"] = node.hostname
        if self.is_global or slot is not None:
            known["Task.Slot"] = node.id if self.is_global else str(slot)
        return known

    def data_of(self, mount: Json, node: Node, slot: int | None) -> LocalData:
        """What a mount names on a node. Templates that cannot be resolved stay."""
        source = storage.rendered(mount["Source"], self.values(node, slot))
        return LocalData(_KINDS[mount["Type"]], posixpath.normpath(source))

    def mount_names(self, mount: Json, data: LocalData, node: Node, slot: int | None) -> bool:
        """Whether a mount of a slot, or of any slot, names this data."""
        named = self.data_of(mount, node, slot)
        parts = re.split(r"(\{\{.*?\}\})", named.source)
        return named.kind == data.kind and re.fullmatch("".join(map(self._pattern, parts)), data.source) is not None

    def _pattern(self, part: str) -> str:
        """The regular expression for a part of a name, which may be a template."""
        if not part.startswith("{{"):
            return re.escape(part)
        known = {"Task.Slot": r"\d+", "Task.ID": _ID, "Task.Name": rf"{re.escape(self.name)}\.\w+\.{_ID}"}
        return next((pattern for name, pattern in known.items() if name in part), ".+")

    def slots_on(self, node_id: str) -> list[int]:
        return [replica.slot for replica in self.facts.replicas if replica.node_id == node_id]


@dataclasses.dataclass(frozen=True)
class Holding:
    """A volume or a bind mount on one node."""

    node: Node
    data: LocalData
    uses: list[Use]
    obstacle: str  #: why it cannot be backed up; empty if it can
    is_expendable: bool  #: whether it is declared disposable or shared, or is a path that services only read
    containers: list[str]  #: the running containers that mount a volume

    def __str__(self) -> str:
        return f"{self.data} on {self.node.hostname}"


class SwarmData:
    """A swarm as swarm_info describes it with gather=nodes,identity,workloads,data on all its hosts.

    Attributes:
        hosts: The inventory host of each node that has one, by node ID.
        facts: What each node that has answered holds, by node ID.
    """

    def __init__(self, play: Play, swarm: Swarm) -> None:
        view = swarm.view.facts
        if view.data is None or view.workloads is None:
            raise Refused(f"read the services of swarm {swarm.cluster_id}", "its manager did not answer", "Run again")
        self.swarm, self.workloads = swarm, workloads_of(play, swarm.view, swarm.infos.values())
        self.nodes = self.workloads.nodes
        self._archive_directories = (play.site.swarm_backup_directory, point_directory(play))
        self.hosts = {
            key: host for key, host in hosts_of(swarm.infos, self.nodes.values()).items() if key in self.nodes
        }
        self.facts: dict[str, DataInfo] = {
            node_id: data for node_id, host in self.hosts.items() if (data := swarm.infos[host].facts.data)
        }
        specs = {service["ID"]: service["Spec"] for service in self.workloads.services}
        found = (Service(specs[facts.id], facts) for facts in view.data.services if facts.id in specs)
        self.services = {service.name: service for service in sorted(found, key=lambda service: service.name)}

    def why_unseen(self, node_id: str) -> str:
        """Why nothing is known of the volumes of a node."""
        if node_id not in self.hosts:
            return "no host of this run is that node"
        info = self.swarm.infos[self.hosts[node_id]]
        return info.why if info.is_silent or info.state == "daemon_down" else "its volumes could not be read"

    @functools.cached_property
    def holdings(self) -> list[Holding]:
        """All volumes, and the bind mounts of tasks. For a node that has not answered, the mounts of its tasks."""
        nodes = sorted(self.nodes.values(), key=lambda node: (node.hostname, node.id))
        return [holding for node in nodes for holding in self._holdings_of(node)]

    def _holdings_of(self, node: Node) -> t.Iterator[Holding]:
        volumes = self.facts[node.id].volumes if node.id in self.facts else []
        for volume in volumes:
            yield self._holding(node, LocalData("volume", volume.name), volume.obstacle, volume.containers)
        implied = {
            service.data_of(mount, node, slot): mount
            for service in self.services.values()
            for slot in service.slots_on(node.id)
            for mount in service.mounts
            if mount["Type"] == "bind" or node.id not in self.facts
        }
        for data, mount in sorted(implied.items()):
            if data.kind == "volume":
                is_shared = storage.is_shared_volume(*storage.driver_of(mount), ())
                yield self._holding(node, data, "network volume" if is_shared else "", [])
            elif not storage.is_system_path(data.source):
                yield self._holding(node, data, self._obstacle_of_path(node, data.source), [])

    def _obstacle_of_path(self, node: Node, path: str) -> str:
        if storage.is_named(path, self.workloads.shared.get(node.id, ())):
            return "network file system"
        if node.role == "manager" and any(storage.paths_overlap(path, each) for each in self._private_paths(node)):
            return "it has the swarm's state or archives, which the workers must not be able to read"
        return ""

    def _private_paths(self, node: Node) -> list[str]:
        host = self.hosts.get(node.id)
        state = self.swarm.infos[host].state_directory.path if host else ""
        return [state or "", *self._archive_directories]

    def _holding(self, node: Node, data: LocalData, obstacle: str, containers: list[str]) -> Holding:
        policy, uses, is_local = self.workloads.policy, [], False
        for service, mount in self.mounts_naming(data, node):
            slots = [slot for slot in service.slots_on(node.id) if service.mount_names(mount, data, node, slot)]
            uses.append(Use(service.name, mount["Source"], mount["Target"], slots, bool(mount.get("ReadOnly"))))
            obstacle = obstacle or (ANONYMOUS if storage.is_anonymous(mount) else "")
            alone = {**service.spec, "TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}}}
            is_local |= bool(storage.local_data(alone, policy, values=service.values(node, next(iter(slots), None))))
        is_declared = storage.is_named(data.source, (*policy.disposable, *policy.shared))
        return Holding(node, data, uses, obstacle, is_declared or (bool(uses) and not is_local), containers)

    def mounts_naming(self, data: LocalData, node: Node) -> t.Iterator[tuple[Service, Json]]:
        for service in self.services.values():
            yield from ((service, mount) for mount in service.mounts if service.mount_names(mount, data, node, None))
