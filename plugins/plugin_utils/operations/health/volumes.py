# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Match the volumes and bind mounts of a swarm with their last backups and verifications. Pure."""

import collections
import typing as t

from ....module_utils.data.volumes.locations import ANONYMOUS
from ....module_utils.moment import moment_text
from ....module_utils.workloads.node_map import Machine, Match
from ...stores.points.point.manifest import Copy, Point
from ...stores.points.point.verification_record import Verified
from ...stores.points.results import SwarmBackups
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.swarm_data import DataItem
from ...swarm.health.result import LastBackup, LastVerification, VolumeHealth


class _Candidates:
    """Finds the few copies and verifications that may be those of an item, so that no item is compared with all of them."""

    def __init__(self, backups: SwarmBackups, node_ids: t.Collection[str]) -> None:
        self.backups = backups
        self._node_ids = node_ids
        self._copies = [(point, copy) for point in backups.points for copy in point.copies]
        self._copies_by_name: dict[str, set[int]] = collections.defaultdict(set)
        self._copies_by_lineage: dict[str, set[int]] = collections.defaultdict(set)
        self._records_by_name: dict[str, set[int]] = collections.defaultdict(set)
        for position, (dummy, copy) in enumerate(self._copies):
            self._copies_by_lineage[copy.lineage].add(position)
            for name in self._names(copy.source, copy.node_id):
                self._copies_by_name[name].add(position)
        for position, record in enumerate(backups.verified):
            for name in self._names(record.source, record.node_id):
                self._records_by_name[name].add(position)

    def _names(self, source: str, node_id: str) -> set[str]:
        """Return the names that a backed-up volume or path can have today. A name may contain a node ID, which a restore has changed."""
        successors = self._node_ids if node_id in source else ()
        return {source, *(source.replace(node_id, successor) for successor in successors)}

    def copies(self, item: DataItem) -> list[tuple[Point, Copy]]:
        """Return the copies with the name or the lineage of an item, in the order of their points."""
        of_lineage = self._copies_by_lineage[item.lineage.id] if item.lineage else set()
        return [self._copies[position] for position in sorted(self._copies_by_name[item.data.source] | of_lineage)]

    def verifications(self, names: t.Iterable[str]) -> list[Verified]:
        """Return the verifications of data with one of these names, in the order of the record."""
        positions = {position for name in names for position in self._records_by_name[name]}
        return [self.backups.verified[position] for position in sorted(positions)]


def volumes_of(selection: DataSelection, backups: SwarmBackups, now: float) -> list[VolumeHealth]:
    """Return the backup state of all volumes and bind mounts, except unused anonymous volumes."""
    items = [item for item in selection.swarm.items if item.obstacle != ANONYMOUS or item.containers]
    candidates = _Candidates(backups, {item.node.id for item in items})
    return [_volume_health(selection, item, candidates, now) for item in items]


def _volume_health(selection: DataSelection, item: DataItem, candidates: _Candidates, now: float) -> VolumeHealth:
    return VolumeHealth(
        node_id=item.node.id,
        hostname=item.node.hostname,
        kind=item.data.kind,
        source=item.data.source,
        services=sorted({use.service for use in item.uses}),
        skipped=selection.why_skipped(item),
        is_optional=selection.is_optional(item),
        is_overlooked=_is_overlooked(selection, item),
        backup=_last_backup(selection, item, candidates),
        verification=_last_verification(selection, item, candidates),
        since=_since(selection, item, now),
    )


def _since(selection: DataSelection, item: DataItem, now: float) -> str:
    facts = selection.swarm.facts.get(item.node.id)
    copy = facts.storage.copy_of(item.data) if facts and facts.storage else None
    seconds = (now if copy.is_empty else copy.since) if copy else 0
    return moment_text(seconds) if seconds else ""


def _is_overlooked(selection: DataSelection, item: DataItem) -> bool:
    if item.obstacle or item.is_expendable or not selection.why_skipped(item):
        return False
    is_declined = bool(item.uses) and all(selection.settings[use.service].is_selected is False for use in item.uses)
    return not is_declined and (bool(item.containers) or any(use.slots for use in item.uses))


def _is_origin(selection: DataSelection, item: DataItem, node_id: str, hostname: str, source: str) -> bool:
    """Whether a copy was made of an item. After a restore a node has its former host name, and another ID.

    A name may contain the ID of its node. Volume names and bind mount paths cannot collide.
    """
    if item.remote:  # any node may have read network storage
        return item.data.source == source
    has_name = Machine.of(item.node).match(Machine(node_id, hostname)) >= Match.HOSTNAME
    is_successor = has_name and node_id not in selection.swarm.facts
    is_same_node = node_id == item.node.id or is_successor
    return is_same_node and item.data.source in (source, source.replace(node_id, item.node.id))


def _continues(item: DataItem, copy: Copy) -> bool:
    """Whether an item has the lineage of a copy, and so is the same data even after a move or a restore to another node."""
    return item.lineage is not None and item.lineage.id == copy.lineage


def _is_complete(point: Point, copy: Copy, backups: SwarmBackups) -> bool:
    return copy.point not in backups.incomplete if copy.point else point.is_complete


def _last_backup(selection: DataSelection, item: DataItem, candidates: _Candidates) -> LastBackup | None:
    for point, copy in candidates.copies(item):
        is_from_item = not copy.is_retired and _is_origin(
            selection, item, copy.node_id, point.hostname(copy.node_id), copy.source
        )
        if is_from_item or _continues(item, copy):
            is_complete = _is_complete(point, copy, candidates.backups)
            return LastBackup(copy.created, copy.method, copy.size, copy.point or point.id, is_complete)
    return None


def _last_verification(selection: DataSelection, item: DataItem, candidates: _Candidates) -> LastVerification | None:
    earlier = {
        (copy.point or point.id, copy.node_id, copy.source)
        for point, copy in candidates.copies(item)
        if _continues(item, copy)
    }
    found = []
    for record in candidates.verifications([item.data.source, *(source for dummy, dummy, source in earlier)]):
        if record.kind != item.data.kind:
            continue
        is_from_item = _is_origin(selection, item, record.node_id, record.hostname, record.source)
        if is_from_item or (record.point, record.node_id, record.source) in earlier:
            found.append(LastVerification(record.time, record.point, record.result, record.is_only_read))
    last = max(found, key=lambda verification: (verification.time, verification.point), default=None)
    # The success of an older copy does not hide the failure of the newest one that was tried.
    newest = max(found, key=lambda verification: (verification.point, verification.time), default=None)
    return newest if newest and newest.result == "failed" else last
