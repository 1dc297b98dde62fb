# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which data a return to a point in time takes from a recovery point. Pure."""

import dataclasses
import functools
import typing as t

from ....module_utils.engine.services.host_storage import HostStorage
from ....module_utils.engine.services.storage import LocalData, is_named
from ....module_utils.moment import moment, moment_text
from ....module_utils.results.bring_back import BringBackResult, NewerData
from ....module_utils.results.storage_info import StorageInfo
from ...framework.planning.host_info import HostInfos
from ...framework.planning.plan import Play
from ...stores.points.choice.succession import Succession
from ...stores.points.point.manifest import Copy, Point, created_of
from ...stores.points.restore.lost_swarm import DataPlan
from ...stores.points.restore.other_content import ContentChoice
from ...stores.points.results import ChosenPoint
from ...swarm.recovery.recreation import RecreationPlan

#: Seconds by which the clock of a node may be ahead of the leader's.
_SKEW = 3


def recreated_volumes(play: Play, survey: BringBackResult, infos: HostInfos) -> dict[str, str]:
    """Return the volumes that were in use at the point, and of which only younger ones exist, each with a time before those.

    Swarm creates a removed volume again, empty, and the application fills it. A restore or a move marks its volume as chosen.
    """
    if not survey.point_time:
        return {}
    stores = [info.facts.applications.storage for info in infos.values() if info.facts.applications]
    recreated = {}
    for name in survey.used_volumes:
        copies = list(filter(None, (storage.copy_of(LocalData("volume", name)) for storage in stores)))
        is_younger = all(copy.created > moment(survey.point_time) + _SKEW and not copy.chosen for copy in copies)
        if copies and is_younger and f"volume/{name}" not in play.shared.swarm_data_keep_content:
            recreated[name] = moment_text(min(copy.created for copy in copies) - 1)
    return recreated


def deleted_sources(survey: BringBackResult, infos: HostInfos) -> dict[str, list[str]]:
    """Return the requested services' volumes and paths that were deleted under a running task, by host."""
    deleted = {}
    for host, info in infos.items():
        mounts = info.facts.symptoms.deleted_mounts.values() if info.facts.symptoms else ()
        deleted[host] = sorted({source for sources in mounts for source in sources}.intersection(survey.sources))
    return deleted


def copies_before(point: Point, newer: NewerData) -> list[Copy]:
    """Return the copies of some data that were made before the other image has used it."""
    own = [copy for copy in point.copies if newer.source in copy.mounted_as and not copy.is_network]
    return [copy for copy in own if created_of(copy.point or point.id) <= newer.since]


def storage_by_host(play: Play, infos: HostInfos) -> dict[str, HostStorage]:
    """Return what each host stores, with the paths that the services had mounted."""
    storage = {host: info.facts.applications.storage for host, info in infos.items() if info.facts.applications}
    for host, outcome in play.outcomes("stored", StorageInfo).items():
        if outcome.value and host in infos:
            storage[host] = outcome.value.storage
    return storage


@dataclasses.dataclass(frozen=True)
class DataSearch:
    """Compares the data that the requested services had with a recovery point."""

    play: Play
    chosen: ChosenPoint
    survey: BringBackResult
    infos: HostInfos

    def add_restore(self, plan: RecreationPlan) -> None:
        """Plan to restore the data that is lost or unwanted, and let the tasks be placed as if it were there already."""
        point = self.chosen.point
        succession = Succession.of(point.nodes, self.infos, {}, "")
        storage = storage_by_host(self.play, self.infos)
        own = [copy for copy in point.copies if not (copy.is_network or copy.is_optional)]
        own = [copy for copy in own if not copy.mounted_as.isdisjoint(self.survey.sources)]
        snapshots = {copy.snapshot for copy in own if self._is_needed(copy, succession, storage)}
        copies = [copy for copy in own if copy.snapshot in snapshots]
        if plan.names_point:
            plan.point = point.id
            plan.kept_data = sorted({LocalData(copy.kind, copy.source).selector for copy in own if copy not in copies})
        if not copies:
            return
        part = dataclasses.replace(
            point, copies=copies, images=[], bind_sources=[], image_origins={}, standalone={}, skipped=[]
        )
        node_ids = {host: info.node_id for host, info in self.infos.items() if info.node_id}
        plan.data = DataPlan.of(self.play, dataclasses.replace(self.chosen, point=part), succession, node_ids)
        plan.restored = sorted({source for copy in copies for source in copy.mounted_as})
        plan.host_storage = [plan.data.added_to(host, stored) for host, stored in storage.items()]
        plan.volumes.update({stored.node_id: list(stored.volumes) for stored in plan.host_storage})

    @functools.cached_property
    def _recreated(self) -> dict[str, str]:
        return recreated_volumes(self.play, self.survey, self.infos)

    def _is_needed(self, copy: Copy, succession: Succession, storage: t.Mapping[str, HostStorage]) -> bool:
        point = self.chosen.point
        data = LocalData(copy.kind, copy.source)
        choice = ContentChoice(self.play).option_for(point, [data], {use.service for use in copy.uses})
        host = succession.hosts.get(copy.node_id, "")
        if choice == "keep" or host not in storage:
            return False
        if choice != "fail" and any(copy in copies_before(point, newer) for newer in self.survey.newer_data):
            return True
        if copy.source in deleted_sources(self.survey, {host: self.infos[host]})[host]:
            return True
        if copy.source in self._recreated:
            return created_of(copy.point or point.id) <= self._recreated[copy.source]
        if not copy.size or is_named(copy.source, self.play.shared.swarm_disposable_volumes):
            return False
        for stored in storage.values():
            found = stored.copy_of(data)
            if found and copy.lineage and found.lineage == copy.lineage and not found.is_empty:
                return False  # perhaps on another node, to which it was moved
        return self._is_lost(copy, storage[host])

    def _is_lost(self, copy: Copy, storage: HostStorage) -> bool:
        """Whether data is missing or empty, or other data has taken its place since the point in time."""
        data = LocalData(copy.kind, copy.source)
        found = storage.copy_of(data)
        if found is None:
            return storage.holds(data) is False
        ledger = self.chosen.point.ledger
        is_marked = any(known.is_marked and known.lineage == copy.lineage for known in (ledger.data if ledger else ()))
        then = moment(self.survey.point_time) if self.survey.point_time else 0
        is_younger = 0 < then <= found.since
        # The directory of the backup was empty at that point already, as a queue is that has been worked off.
        was_empty = 0 < found.emptied < then and found.created <= moment(copy.created)
        is_other = found.has_replaced(copy.size) or (is_marked and is_younger and not found.chosen)
        return is_other or (found.is_empty and not was_empty)
