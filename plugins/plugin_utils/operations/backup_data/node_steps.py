# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn a new recovery point into the options of swarm_data_backup for each node. Pure."""

import dataclasses
import functools
import typing as t

from ....module_utils.data.volumes.owed_hooks import TaskHook
from ....module_utils.engine.services.storage import LocalData
from ....module_utils.results.data_backup import DataBackupResult
from ...stores.points.point.data_snapshots import DATA_TAG, SEALING_TAG
from ...stores.points.point.manifest import tags_of
from .new_point import NewPoint


@dataclasses.dataclass(frozen=True)
class DataStep:
    kind: str
    source: str
    lineage: str
    chosen: bool
    chosen_for: list[str]
    excludes: list[str]
    network: bool
    room: int | None


@dataclasses.dataclass(frozen=True)
class GroupStep:
    method: str
    data: list[DataStep]
    task: str
    dump: str
    targets: list[str]
    fallback: bool


@dataclasses.dataclass(frozen=True)
class OptionalPathStep:
    source: str
    excludes: list[str]


@dataclasses.dataclass(frozen=True)
class ExtraImageStep:
    id: str
    size: int


@dataclasses.dataclass(frozen=True)
class NodeBackupStep:
    """The options of swarm_data_backup on one host."""

    tags: list[str]
    groups: list[GroupStep]
    images: list[str]
    private_paths: list[str]
    optional_images: list[str]
    optional_paths: list[OptionalPathStep]
    extra_images: list[ExtraImageStep]
    image_snapshots: dict[str, str]
    store: str
    hooks: list[TaskHook]


class Room:
    """The space in the repository that the nodes of a swarm may use for new data that the user has not named."""

    def __init__(self, point: NewPoint) -> None:
        self._point = point
        self._swarm = point.selection.swarm
        self._free = point.opened.free if point.opened else None

    @functools.cached_property
    def unasked_new_data(self) -> set[tuple[str, LocalData]]:
        """The keys of the items that no point has, and that the user has not named. They are stored only if they fit."""
        known = {data.lineage for data in self._point.ledger.data}
        new = (item for item in self._point.selection.wanted if self._point.comparison.lineages[item.key] not in known)
        return {item.key for item in new if not self._point.selection.is_named(item)}

    @property
    def hosts_sharing_room(self) -> list[str]:
        """The hosts that measure their new data first, because together they could fill a repository directory."""
        hosts = sorted(
            {self._swarm.hosts[node_id] for node_id, dummy in self.unasked_new_data if node_id in self._swarm.facts}
        )
        return hosts if len(hosts) > 1 and self._free is not None else []

    def of_node(self, node_id: str) -> int | None:
        """Return the bytes of new data that a node may store. None if the free space of the repository is unknown."""
        return self._shares.get(self._swarm.hosts[node_id], self._free)

    @functools.cached_property
    def _shares(self) -> dict[str, int]:
        if not self._point.play.has_result("measured") or self._free is None:
            return {}
        results = {
            host: self._point.play.outcome("measured", DataBackupResult, host).value for host in self.hosts_sharing_room
        }
        return _shares_of(self._free, {host: result.new_sizes for host, result in results.items() if result})


def _shares_of(free: int, sizes: t.Mapping[str, t.Sequence[int]]) -> dict[str, int]:
    """Return the bytes that each host may add, given the sizes of its new data. Smaller data goes first.

    What is left is divided equally, because the data may grow before it is stored.
    """
    shares = dict.fromkeys(sizes, 0)
    for size, host in sorted((size, host) for host, own in sizes.items() for size in own):
        if size <= free:
            shares[host] += size
            free -= size
    return {host: share + free // len(shares) for host, share in shares.items()}


def node_steps(point: NewPoint) -> dict[str, NodeBackupStep]:
    """Return the options of swarm_data_backup, by host."""
    swarm = point.selection.swarm
    room = Room(point)
    steps = {}
    tags = [DATA_TAG, SEALING_TAG, *tags_of(point.cluster_id, point.id)]
    for node_id in point.busy_nodes:
        host = swarm.hosts[node_id]
        groups = list(_group_steps(point, room, node_id))
        images = point.images_from(node_id)
        required = (image for image in point.images.read_from(node_id) if not image.is_optional)
        optional = [image.id for image in required if point.images.selected.isdisjoint(image.services)]
        extra = [ExtraImageStep(image.id, image.allocated) for image in point.extra_images_from(node_id)]
        steps[host] = NodeBackupStep(
            tags,
            groups,
            images,
            swarm.archive_directories(host),
            optional,
            _optional_paths(point, node_id),
            extra,
            _earlier_images(point, node_id),
            point.store_of(node_id),
            list(_hooks(point, node_id)),
        )
    return steps


def _hooks(point: NewPoint, node_id: str) -> t.Iterator[TaskHook]:
    """Yield the hooks of a node's tasks, also of those without selected data: the node may still owe them a command."""
    selection = point.selection
    for name, settings in selection.settings.items():
        for slot in selection.swarm.services[name].slots_on(node_id) if settings.has_hooks else ():
            sources = [
                item.data.source
                for item in selection.wanted
                if item.node.id == node_id and any(use.service == name and slot in use.slots for use in item.writers)
            ]
            yield TaskHook(name, slot, settings.before, settings.after, settings.timeout, sources)


def _earlier_images(point: NewPoint, node_id: str) -> dict[str, str]:
    """Return the previous point's snapshots of the images of a node, by ID. Another node may have another platform."""
    images = point.opened.images.get(point.cluster_id, []) if point.opened else []
    return {image.id: image.snapshot for image in images if image.node_ids[0] == node_id}


def _optional_paths(point: NewPoint, node_id: str) -> list[OptionalPathStep]:
    items = (item for item in point.selection.optional if item.node.id == node_id)
    return [OptionalPathStep(item.data.source, point.selection.excludes[item.key]) for item in items]


def _group_steps(point: NewPoint, room: Room, node_id: str) -> t.Iterator[GroupStep]:
    for group in point.selection.groups.get(node_id, ()):
        data = [_data_step(point, room, node_id, member) for member in group.data]
        yield GroupStep(group.method, data, group.task, group.dump, group.targets, group.fallback)


def _data_step(point: NewPoint, room: Room, node_id: str, data: LocalData) -> DataStep:
    key = node_id, data
    is_network = bool(point.selection.swarm.remote_of(*key))
    return DataStep(
        kind=data.kind,
        source=data.source,
        lineage="" if is_network else point.comparison.lineages[key],
        chosen=key in point.comparison.chosen,
        chosen_for=point.comparison.chosen.get(key, []),
        excludes=point.selection.excludes[key],
        network=is_network,
        room=room.of_node(node_id) if key in room.unasked_new_data else None,
    )
