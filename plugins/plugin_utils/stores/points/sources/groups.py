# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide how the selected data of one node is copied: by a dump, paused or live. Pure.

A restore replaces the whole of a volume or a path by what a dump builds. So a dump is used only for data that no other
service or container writes to, or whose other parts have copies of their own.
"""

import collections
import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.engine.model import seconds_since
from .....module_utils.engine.services.activity import Activity
from .....module_utils.engine.services.storage import BACKUP, LocalData
from .....module_utils.results.data_info import Replica, ServiceDataInfo
from ..point.linking import linked
from ..point.path_index import PathIndex
from .commands import dumped_targets
from .exclusion import Exclusion
from .network_storage import NetworkStorage
from .settings import ServiceSettings
from .swarm_data import DataItem, SwarmData

#: Seconds for which a failed task counts as a sign that the next one will fail too.
_RECENT = 3600


@dataclasses.dataclass
class BackupGroup:
    """Volumes and paths of one node that are copied together, by one method."""

    method: str
    data: list[LocalData]
    task: str = ""
    dump: str = ""
    targets: list[str] = dataclasses.field(default_factory=list)  #: the mount targets that the dump stands for
    fallback: bool = False  #: whether the files are copied if the dump fails


class NodeGroups:
    """Divides the wanted data of one node into backup groups. Each wanted item is in exactly one.

    Attributes:
        notes: Where they deviate from the settings.
        failures: The settings that cannot be followed.
        excludes: The patterns of the paths that each copy leaves out, by the key of its item.
    """

    def __init__(
        self,
        swarm: SwarmData,
        settings: t.Mapping[str, ServiceSettings],
        items: t.Sequence[DataItem],
        wanted: t.Sequence[DataItem],
        exclusion: Exclusion,
    ) -> None:
        self._swarm = swarm
        self._settings = settings
        self._node_id = wanted[0].node.id
        self._paths = PathIndex((item.path, item) for item in items)
        self._wanted = {item.data for item in wanted}
        self._network = {item.data: NetworkStorage(swarm, item.remote) for item in wanted if item.remote}
        self._dumped: set[LocalData] = set()
        self.notes: list[str] = []
        self.failures: list[str] = []
        self.groups = self._dumps(wanted)
        rest = [item for item in wanted if item.data not in self._dumped]
        self.notes += filter(None, map(self._unpaused_note, rest))
        # One server that does not answer must not fail other data.
        self.groups += [BackupGroup("live", [item.data]) for item in rest if item.remote and self._is_live(item)]
        live = [item for item in rest if not item.remote and self._is_live(item)]
        if unhooked := [item.data for item in live if not self._has_hooks(item)]:
            self.groups.append(BackupGroup("live", unhooked))
        # A task's command `after` must not wait for the uploads of other services.
        self.groups += _linked_groups("live", [item for item in live if self._has_hooks(item)])
        self.groups += _linked_groups("pause", [item for item in rest if not self._is_live(item)])
        self.excludes = {item.key: self._excludes(item, exclusion) for item in wanted}

    def _excludes(self, item: DataItem, exclusion: Exclusion) -> list[str]:
        if item.data in self._dumped:
            exclusion.note_dump(item)
            return []
        return exclusion.patterns(item, self._parts(item), self._standalone_writers(item))

    def _has_hooks(self, item: DataItem) -> bool:
        return any(self._settings[use.service].has_hooks for use in item.writers)

    def _is_live(self, item: DataItem) -> bool:
        storage = self._network.get(item.data)
        is_pause_useless = storage and (storage.unpaused_writers(item) or not storage.has_writers())
        return bool(is_pause_useless) or self._is_live_by_choice(item)

    def _unpaused_note(self, item: DataItem) -> str:
        writers = self._network[item.data].unpaused_writers(item) if item.remote else []
        if not writers or self._is_live_by_choice(item):
            return ""
        return say.text(
            t"{item} is copied LIVE, because a pause there would not stop {say.join(', ', writers)}. "
            t"Run all that write to it on one node, or accept that with the label {BACKUP}.method=live"
        )

    def _is_live_by_choice(self, item: DataItem) -> bool:
        writers = [use for alias in (item, *self._paths.at(item.path)) for use in alias.writers]
        return bool(writers) and all(self._settings[use.service].method == "live" for use in writers)

    def _dumps(self, wanted: t.Sequence[DataItem]) -> list[BackupGroup]:
        """Plan one dump for each running task, unless it shares its volumes with an earlier one."""
        by_task: dict[tuple[str, int], dict[str, DataItem]] = collections.defaultdict(dict)
        for item in wanted:
            for use in item.writers:
                if self._settings[use.service].method != "dump":
                    continue
                for slot in use.slots:
                    by_task[use.service, slot][use.target] = item
        groups = []
        for (name, slot), mounted in sorted(by_task.items()):
            own = {target: candidate for target, candidate in mounted.items() if candidate.data not in self._dumped}
            group = self._dump(name, self._replica(name, slot), own) if own else None
            if group:
                groups.append(group)
                self._dumped.update(group.data)
        return groups

    def _replica(self, name: str, slot: int) -> Replica:
        replicas = self._swarm.services[name].facts.replicas
        return next(replica for replica in replicas if (replica.slot, replica.node_id) == (slot, self._node_id))

    def _dump(self, name: str, replica: Replica, own: t.Mapping[str, DataItem]) -> BackupGroup | None:
        """Plan the dump of a task with these items, by mount target; None if their files are copied instead."""
        settings = self._settings[name]
        if not replica.task:
            self.notes.append(f"{name} is not running, so its files are copied instead of a dump")
            return None
        targets = dumped_targets(self._swarm.services[name].facts, settings, own.keys())
        if not targets:
            failure = say.text(
                t"Service {name} has selected data at {', '.join(sorted(own))}, which was copied instead of a dump. "
                t"List the mount targets that its dump contains in the label {say.literal(f'{BACKUP}.dumped')}."
            )
            self.failures.append(failure)
            return None
        for target in targets:
            if reason := self._why_not_covered(name, own[target]):
                outcome = "is paused and copied instead of the dump"
                if self._is_live(own[target]):
                    outcome = "is copied LIVE instead of the dump"
                self.notes.append(say.text(t"{own[target]} {outcome} of {name}, because {reason}"))
                return None
        data = list(dict.fromkeys(own[target].data for target in targets))
        if len(data) > 1 and not self._network.keys().isdisjoint(data):
            self.notes.append(
                f"The files of {name} are copied instead of a dump, which would tie network storage to other data"
            )
            return None
        fallback = _keeps_crashing(self._swarm.services[name].facts)
        return BackupGroup("dump", data, replica.task, settings.dump, targets, fallback)

    def _why_not_covered(self, name: str, item: DataItem) -> str:
        """Return why an item may have files that the dump of a service lacks; empty if it has none."""
        subpaths = [use.subpath for use in item.writers if use.service == name and use.subpath]
        if subpaths:
            return f"that service mounts only its subpath {subpaths[0]}"
        others = {f"service {use.service}" for part in self._parts(item) for use in part.writers}
        others.update(f"container {container}" for container in self._standalone_writers(item))
        others.discard(f"service {name}")
        return (
            f"{', '.join(sorted(others))} can write to it too. A read-only mount would allow the dump" if others else ""
        )

    def _parts(self, item: DataItem) -> list[DataItem]:
        """Return the volumes and paths that are restored from this item's copy, including the item itself."""
        if item.remote:
            return [part for part in self._network[item.data].items if f"{part.remote}/".startswith(f"{item.remote}/")]
        uncopied = [part for part in self._paths.below(item.path) if part.data not in self._wanted]
        return [item, *self._paths.at(item.path), *uncopied]

    def _standalone_writers(self, item: DataItem) -> set[str]:
        if item.remote:
            return {writer.name for writer in self._network[item.data].containers}
        volumes = {part.data.source for part in self._parts(item) if part.data.kind == "volume"}
        return {
            writer.container
            for writer in self._swarm.facts[self._node_id].writers
            if writer.volume in volumes or (item.path and f"{writer.path}/".startswith(f"{item.path}/"))
        }


def _keeps_crashing(facts: ServiceDataInfo) -> bool:
    """Whether a service is in a crash loop.

    Between two crashes a database can look as if it ran, for as long as it tries to recover.
    """
    recent = (task for task in facts.tasks if task.state == "failed" and seconds_since(task.created) < _RECENT)
    crashes = collections.Counter(task.slot or task.node_id for task in recent)
    return facts.activity is Activity.FAILING or any(count > 1 for count in crashes.values())


def _linked_groups(method: str, items: t.Sequence[DataItem]) -> list[BackupGroup]:
    """Group the items that share a writing task or container, directly or transitively."""
    writers = [_writers_of(item) for item in items]
    groups = []
    for positions in linked(writers):
        groups.append(BackupGroup(method, [items[position].data for position in positions]))
    return groups


def _writers_of(item: DataItem) -> set[str]:
    return {f"{use.service}/{slot}" for use in item.writers for slot in use.slots} or set(item.containers)
