# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find which data each node of a swarm holds, and which services use it. Pure."""

import collections
import dataclasses
import functools
import glob
import typing as t

from .....module_utils import say
from .....module_utils.data.files.optional_paths import may_be_own_file
from .....module_utils.data.volumes.lineage import Lineage
from .....module_utils.data.volumes.locations import ANONYMOUS
from .....module_utils.encoding import Json
from .....module_utils.engine.model import Node
from .....module_utils.engine.services import storage
from .....module_utils.engine.services.host_storage import HostStorage
from .....module_utils.engine.services.placement import qualifies
from .....module_utils.engine.services.storage import LocalData
from .....module_utils.errors import Refused
from .....module_utils.file_names import point_directory
from .....module_utils.parsing.lists import parse_list
from .....module_utils.results.data_info import DataInfo
from .....module_utils.results.storage_info import StorageInfo
from .....module_utils.workloads.data_location import Claims, TaskData, locate_data
from .....module_utils.workloads.former_mounts import FormerMount, MountHistory
from ....framework.planning.plan import Play
from ....framework.planning.swarm_workloads import workloads_of
from ....framework.planning.swarms import Swarm, hosts_of
from ..point.manifest import Use
from .services import MountIndex, Service
from .settings import Selector

_NETWORK_VOLUME = "network volume"
_NETWORK_PATH = "network file system"
PRIVATE = "it has the swarm's state or archives, which the workers must not be able to read"


@dataclasses.dataclass(frozen=True)
class DataItem:
    """A volume or a bind mount on one node."""

    node: Node
    data: LocalData
    uses: list[Use]
    obstacle: str  #: why it cannot be backed up; empty if it can
    is_expendable: bool  #: whether it is declared disposable or shared, or is a path that services only read
    containers: list[str]  #: the running containers that mount a volume
    path: str = ""  #: of its content on the node, without symbolic links; empty if that is not known
    lineage: Lineage | None = None  #: its record on the node, once it has been backed up or restored
    is_network: bool = False  #: whether it is network storage, which is backed up despite its obstacle if it is named
    #: Identifies network storage on all nodes (module_utils/data/files/network.py); empty if its node is silent.
    remote: str = ""
    is_deleted: bool = False  #: whether it is a volume whose directory was deleted

    def __str__(self) -> str:
        return say.text(t"{self.data} on {say.node(self.node.hostname)}")

    @property
    def key(self) -> tuple[str, LocalData]:
        return self.node.id, self.data

    @property
    def writers(self) -> list[Use]:
        return [use for use in self.uses if not use.read_only]


class SwarmData:
    """The nodes, services and data of a swarm, from swarm_info with gather=nodes,identity,workloads,data on all its hosts.

    Attributes:
        hosts: The inventory host of each node that has one, by node ID.
        facts: What each node that has answered holds, by node ID.
        searched: By the ID of each node that has looked for bind mounts without a task, those with content there.
    """

    def __init__(self, play: Play, swarm: Swarm) -> None:
        view = swarm.view.facts
        if view.data is None or view.workloads is None:
            attempted = say.text(t"read the services and volumes of {say.swarm(swarm.cluster_id)}")
            raise Refused(attempted, "its manager did not list them", "Run again, as a user who becomes root")
        self.swarm = swarm
        self.workloads = workloads_of(play, swarm.view, swarm.infos.values())
        self.nodes = self.workloads.nodes
        self._backup_directory = play.shared.swarm_backup_directory
        self._selected = play.shared.swarm_data_select
        self._own_directories = {host: play.for_host(host).shared.swarm_backup_directory for host in swarm.infos}
        self.hosts = {
            key: host for key, host in hosts_of(swarm.infos, self.nodes.values()).items() if key in self.nodes
        }
        self.facts: dict[str, DataInfo] = {}
        for node_id, host in self.hosts.items():
            if data := swarm.infos[host].facts.data:
                self.facts[node_id] = data
        specs = {service["ID"]: service["Spec"] for service in self.workloads.services}
        found = (Service(specs[facts.id], facts) for facts in view.data.services if facts.id in specs)
        self.services = {service.name: service for service in sorted(found, key=lambda service: service.name)}
        self.mounts = MountIndex(self.services.values())
        self.has_searched = play.has_result("searched")
        searches = play.outcomes("searched", StorageInfo) if self.has_searched else {}
        results = {node_id: searches[host].value for node_id, host in self.hosts.items() if host in searches}
        self.searched = {node_id: result.storage.paths for node_id, result in results.items() if result}

    def data_root(self, node_id: str) -> str:
        """Return the data root of a node's engine. Empty for a node that has not answered."""
        return (self.swarm.infos[self.hosts[node_id]].facts.engine.root_dir or "") if node_id in self.hosts else ""

    def is_system_path(self, path: str, node_id: str = "") -> bool:
        """Whether a path on a node belongs to the operating system or the engine.

        For an unreachable or unspecified node, the other nodes decide.
        """
        root = self.data_root(node_id)
        if not root:
            answered = [other_id for other_id in self.facts or self.nodes if self.data_root(other_id)]
            is_everywhere = bool(answered) and all(self.is_system_path(path, other_id) for other_id in answered)
            return is_everywhere or storage.is_system_path(path)
        real = self.facts[node_id].links.get(path, "") if node_id in self.facts else ""
        return storage.leads_to_system_path(path, real, root)

    def is_declared(self, service: Service, name: str) -> bool:
        """Whether the user has declared a volume or a path disposable or shared for a service."""
        mount = {"Type": "volume", "Source": name}
        return not storage.local_data(storage.with_only_mount(service.spec, mount), self.workloads.policy)

    @functools.cached_property
    def named_paths(self) -> dict[str, Selector]:
        """The paths in swarm_data_select that have no wildcard."""
        paths = (text for text in map(str, parse_list(list(self._selected))) if text.startswith("/"))
        selectors = sorted(Selector.parse(paths, "swarm_data_select"), key=lambda selector: selector.is_whole)
        return {selector.text: selector for selector in selectors if glob.escape(selector.text) == selector.text}

    @functools.cached_property
    def host_paths(self) -> list[str]:
        """The paths in swarm_data_select that are looked for on every node. Any other stands for the bind mounts at or below it."""
        paths = (
            path for path, selector in self.named_paths.items() if selector.is_whole or not self.has_mount_in(path)
        )
        return [path for path in paths if not self.is_system_path(path)]

    def has_mount_in(self, path: str) -> bool:
        """Whether a service binds this path, or one below it."""
        sources = {data.source for own in self.mounted.values() for data in own}
        sources.update(service.source_of(mount) for service in self.services.values() for mount in service.mounts)
        return any(f"{source}/".startswith(f"{path}/") for source in sources)

    def why_unseen(self, node_id: str) -> str:
        """Return why nothing is known of the volumes of a node."""
        if node_id not in self.hosts:
            return "no host of this run is that node"
        info = self.swarm.infos[self.hosts[node_id]]
        return info.why if info.is_silent or info.state == "daemon_down" else "its volumes could not be read"

    @functools.cached_property
    def items(self) -> list[DataItem]:
        """All volumes, the bind mounts of tasks, and the mounted or named paths that were found or backed up there.

        For a node that has not answered, the mounts of its tasks.
        """
        nodes = sorted(self.nodes.values(), key=lambda node: (node.hostname, node.id))
        return [item for node in nodes for item in self._items_of(node)]

    @functools.cached_property
    def system_files(self) -> list[DataItem]:
        """The small files in system directories that tasks mount. They are not among the items, and cannot be named."""
        found = []
        for node_id, facts in self.facts.items():
            for data in sorted(self.mounted[node_id]):
                if may_be_own_file(data.source) and facts.read_only_paths.get(data.source) == "":
                    found.append(self._item(self.nodes[node_id], data, "", facts.links.get(data.source, data.source)))
        return found

    def locate(self, claims: Claims | None = None) -> list[TaskData]:
        """Find the node with the current data of each task."""
        tasks = [task for service in self.services.values() for task in service.facts.tasks]
        return locate_data(dataclasses.replace(self.workloads, tasks=tasks), self._storage, claims)

    def mount_history(self, recorded: t.Iterable[FormerMount]) -> MountHistory:
        """Compare the mounts of the services with their former ones, given those that a recovery point knows."""
        applications = self.swarm.view.facts.applications
        tasks = applications.history if applications else ()
        return MountHistory(
            dataclasses.replace(self.workloads, tasks=tasks or self.workloads.tasks), self._storage, recorded
        )

    @property
    def _storage(self) -> dict[str, HostStorage]:
        return {node_id: facts.storage for node_id, facts in self.facts.items() if facts.storage}

    def eligible_nodes(self, service: Service) -> list[Node]:
        """Return the nodes that meet the constraints of a service, whatever their state."""
        return [place.node for place in self.workloads.places if qualifies(place, service.spec["TaskTemplate"])]

    @property
    def any_node(self) -> Node:
        """An arbitrary node, for queries about a mount that do not depend on the node."""
        return next(iter(self.nodes.values()))

    @functools.cached_property
    def recorded_lineages(self) -> set[str]:
        """The lineages on all nodes that have answered, including those of paths that no service mounts."""
        return {record.id for facts in self.facts.values() for record in facts.lineages}

    @functools.cached_property
    def mounted(self) -> dict[str, dict[LocalData, Json]]:
        """The volumes and paths that the tasks on each node mount, by node ID, each with one of its mounts."""
        found: dict[str, dict[LocalData, Json]] = collections.defaultdict(dict)
        for service in self.services.values():
            for replica in service.facts.replicas:
                if node := self.nodes.get(replica.node_id):
                    found[node.id].update(
                        (service.data_of(mount, node, replica.slot), mount) for mount in service.mounts
                    )
        return found

    def _items_of(self, node: Node) -> t.Iterator[DataItem]:
        if node.id not in self.facts:
            for data, mount in sorted(self.mounted[node.id].items()):
                if data.kind == "volume" or not self.is_system_path(data.source, node.id):
                    yield self.assumed_item(node, data, mount)
            return
        facts = self.facts[node.id]
        lineages = {record.data: record for record in facts.lineages}
        for volume in facts.volumes:
            data = LocalData("volume", volume.name)
            item = self._item(node, data, volume.obstacle, volume.path)
            item = dataclasses.replace(
                item, containers=volume.containers, lineage=lineages.get(data), is_deleted=volume.is_deleted
            )
            yield self._with_remote(item)
        former = (data for data in lineages if self.mounts.naming(data, node) or data.source in self.named_paths)
        idle = (data for data in self._idle_paths if self.remote_of(node.id, data))
        found = (LocalData("bind mount", path) for path in self.searched.get(node.id, ()))
        for data in sorted({*self.mounted[node.id], *former, *idle, *found}):
            if data.kind != "volume" and not self.is_system_path(data.source, node.id):
                item = self._item(node, data, "", facts.links.get(data.source, data.source))
                yield self._with_remote(dataclasses.replace(item, lineage=lineages.get(data)))

    @functools.cached_property
    def _idle_paths(self) -> list[LocalData]:
        """The bind mounts of the services that have no task on any node."""
        idle = (service for service in self.services.values() if not service.has_run)
        paths = {service.source_of(mount) for service in idle for mount in service.mounts if mount["Type"] == "bind"}
        return [LocalData("bind mount", path) for path in paths if "{{" not in path]

    def remote_of(self, node_id: str, data: LocalData) -> str:
        """Return the network storage behind a name on a node that has answered; empty for local data."""
        facts = self.facts[node_id]
        if data.kind == "volume":
            return facts.remotes.get(data.source, "")
        return storage.remote_of_path(facts.links.get(data.source, data.source), facts.remotes)

    def _with_remote(self, item: DataItem) -> DataItem:
        remote = self.remote_of(item.node.id, item.data)
        if not remote:
            return item
        obstacle = item.obstacle or _NETWORK_PATH
        return dataclasses.replace(item, obstacle=obstacle, is_network=True, remote=remote, lineage=None)

    def assumed_item(self, node: Node, data: LocalData, mount: Json) -> DataItem:
        """Build the item that a node would hold, from the spec of a mount alone."""
        if data.kind != "volume":
            item = self._item(node, data, "", data.source)
            return dataclasses.replace(item, is_network=item.obstacle == _NETWORK_PATH)
        driver, options = storage.driver_of(mount)
        path = storage.bound_path(options)
        if storage.is_shared_volume(driver, options, ()):
            return dataclasses.replace(self._item(node, data, _NETWORK_VOLUME, ""), is_network=driver in ("", "local"))
        if driver not in ("", "local") or (options.get("type") and not path):
            return self._item(node, data, "volume of a plugin or a device", "")
        return self._item(node, data, "", path)

    def _obstacle_of_path(self, node: Node, path: str) -> str:
        if storage.is_named(path, self.workloads.shared.get(node.id, ())):
            return _NETWORK_PATH
        if node.role == "manager" and any(
            storage.paths_overlap(path, private) for private in self._private_paths(node)
        ):
            return PRIVATE
        return ""

    def _private_paths(self, node: Node) -> list[str]:
        """Return the known paths of a node that must not be backed up.

        The node checks again, and also finds private files elsewhere.
        """
        host = self.hosts.get(node.id, "")
        state = self.swarm.infos[host].state_directory.path if host else ""
        return [state or "", *self.archive_directories(host)]

    def archive_directories(self, host: str) -> list[str]:
        """Return where backup and backup_data keep the raft archives of a host."""
        own = self._own_directories.get(host, self._backup_directory)
        return [own, point_directory(self._backup_directory)]

    def _item(self, node: Node, data: LocalData, obstacle: str, path: str) -> DataItem:
        policy = self.workloads.policy
        uses = []
        is_local = False
        if path and not obstacle:
            obstacle = self._obstacle_of_path(node, path)
        for service, mount, use in self.mounts.uses_of(data, node):
            uses.append(use)
            obstacle = obstacle or (ANONYMOUS if storage.is_anonymous(mount) else "")
            alone = storage.with_only_mount(service.spec, mount)
            is_local |= bool(
                storage.local_data(alone, policy, values=service.values(node, next(iter(use.slots), None)))
            )
        is_declared = storage.is_named(data.source, (*policy.disposable, *policy.shared))
        return DataItem(node, data, uses, obstacle, is_declared or (bool(uses) and not is_local), [], path)
