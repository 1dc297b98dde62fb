# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan a restore on blank hosts, and compare what it brings with what the services need. Pure."""

import collections
import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.errors import Refused
from .....module_utils.parsing.excludes import Excludes
from ....framework.planning.plan import Play
from ..choice.succession import Succession
from ..point.manifest import Copy, Point, days_between
from ..point.needs import UNMOUNTED, VERSION, DataNeed, ServiceNeeds
from ..point.path_index import PathIndex
from ..point.readiness import RETURNS, RETURNS_OLDER, WILL_NOT_RETURN, Readiness, RecoveryGap, ServiceReadiness
from ..restore.image_outlook import image_outlook
from ..restore.lost_swarm import DataPlan
from ..results import ChosenPoint
from .engine_needs import engine_dependencies

_BACK_UP = "Correct the cause, and run quorate.swarm.backup_data"
#: Data that only another schedule selects may be this much older, which allows for a weekly one.
_OTHER_SCHEDULE_DAYS = 8


def forecast(chosen: ChosenPoint) -> Readiness:
    """Predict which services would return on blank hosts. `chosen` is what `latest` restores."""
    point = chosen.point
    if point.needs is None or point.needs.version != VERSION:
        problem = f"another release has made recovery point {point.id}, so only the next backup will tell"
        return Readiness(point.cluster_id, point.id, problem=problem)
    restore = _BlankRestore(chosen)
    services = {name: restore.of_service(name, needs) for name, needs in point.needs.services.items()}
    found = [_with_provider(service, point, services) for service in services.values()]
    return Readiness(point.cluster_id, point.id, found).accepting(point.declarations.accepted_findings)


def _with_provider(
    service: ServiceReadiness, point: Point, all_services: t.Mapping[str, ServiceReadiness]
) -> ServiceReadiness:
    """Mark a service as not returning if its image is in a registry of the swarm that will not return."""
    provider = all_services.get(image_outlook(point, service.name).provider)
    if provider is None or provider.outcome != WILL_NOT_RETURN:
        return service
    gap = RecoveryGap(
        "image", f"its image is in {provider.name}, which will not return", f"Back up what {provider.name} needs"
    )
    return dataclasses.replace(service, outcome=WILL_NOT_RETURN, gaps=[*service.gaps, gap])


def _plan_for_blank_hosts(chosen: ChosenPoint) -> DataPlan:
    """Plan a restore without any settings, on one blank host for each node, named by its ID. Raises Refused."""
    nodes = chosen.point.nodes
    infos = {node.id: {"state": "inactive", "node": {"hostname": node.hostname}, "engine": {}} for node in nodes}
    play = Play(list(infos), {}, {}, {"info": infos}, {})
    return DataPlan.of(play, chosen, Succession(nodes, play.infos, "restore_nodes", {key: key for key in infos}), {})


class _BlankRestore:
    def __init__(self, chosen: ChosenPoint) -> None:
        self._chosen = chosen
        self._point = chosen.point
        self._common_gaps = []
        if self._point.archive is None:
            self._common_gaps.append(
                RecoveryGap("archive", "no recovery point has a good archive of the swarm", _BACK_UP)
            )
        try:
            self._plan = _plan_for_blank_hosts(chosen)
        except Refused as error:
            self._plan = DataPlan()
            self._common_gaps.append(RecoveryGap("archive", "the restore would refuse: " + error.cause, error.remedy))
        copies = self._planned_copies()
        self._by_place = {(copy.node_id, copy.data): copy for copy in copies}
        self._by_path = PathIndex((copy.path, copy) for copy in copies if copy.method != "dump")
        #: By service, source and slot. A global task finds an older copy by its host name, which is empty for lost data.
        self._by_mount: dict[tuple[str, str, int | str], Copy] = {}
        for copy in copies:
            self._by_mount.update({(use.service, use.template, slot): copy for use in copy.uses for slot in use.slots})
            for hostname in (self._point.hostname(copy.node_id), "") if copy.point else ():
                self._by_mount.update({(use.service, use.template, hostname): copy for use in copy.uses})
        #: By service, the dependencies that a copy has settled.
        self._stored_paths: dict[str, set[str]] = collections.defaultdict(set)
        for copy in copies:
            for use in copy.uses if copy.is_optional else ():
                self._stored_paths[use.service].add(f"host path {copy.source}")
        self._passed_over = {newer.instead: newer.reason for newer in chosen.passed_over}
        known = self._point.ledger.data if self._point.ledger else ()
        self._coverage = {entry.lineage: entry.coverage for entry in known}
        optional = self._point.ledger.optional if self._point.ledger else ()
        self._unselected_paths = {path.lineage for path in optional if path.is_left_to_others}

    def _planned_copies(self) -> list[Copy]:
        planned = {step.snapshot for steps in self._plan.hosts.values() for step in steps.snapshots}
        return [copy for copy in self._point.copies if copy.snapshot in planned]

    def of_service(self, name: str, needs: ServiceNeeds) -> ServiceReadiness:
        image = image_outlook(self._point, name)
        gaps = [RecoveryGap("image", image.problem, image.remedy)] if image.problem else []
        if name in self._chosen.unarchived_services:
            problem = f"it is newer than the last good archive, in {self._chosen.archive_point}"
            gaps.append(RecoveryGap("archive", problem, _BACK_UP))
        copies = []
        for need in needs.data:
            copy = self._copy_for(name, need)
            if copy is None:
                gaps.append(self._missing(name, need))
            elif not need.is_disposable:
                copies.append(copy)
                gaps += self._gaps_of(need, copy)
        gaps = list(dict.fromkeys(self._common_gaps or gaps))
        outcome = RETURNS_OLDER if any(copy.point for copy in copies) else RETURNS
        return ServiceReadiness(
            name=name,
            outcome=WILL_NOT_RETURN if any(gap.is_fatal for gap in gaps) else outcome,
            was_working=needs.was_working,
            gaps=gaps,
            dependencies=sorted(
                {*needs.dependencies, *engine_dependencies(self._point, name), image.dependency}
                - {"", *self._stored_paths[name]}
            ),
            data=sorted({str(self._point.describe(copy)) for copy in copies if not copy.is_optional}),
            data_time=min((copy.created for copy in copies), default=""),
        )

    def _copy_for(self, service: str, need: DataNeed) -> Copy | None:
        """Find the copy with a service's data: that of the same place, of the same mount on another node, or of a parent directory."""
        found = [self._by_place.get((need.node_id, need.data))]
        found += [self._by_mount.get((service, need.template, slot)) for slot in need.slots if slot]
        if not any(need.slots):
            found.append(self._by_mount.get((service, need.template, self._point.hostname(need.node_id))))
        for outer in (*self._by_path.at(need.path), *self._by_path.above(need.path)):
            if outer.node_id == need.node_id and need.path[len(outer.path) + 1 :] not in Excludes(outer.excludes):
                found.append(outer)
        return next(filter(None, found), None)

    def _missing(self, service: str, need: DataNeed) -> RecoveryGap:
        node = say.node(self._point.hostname(need.node_id))
        name = say.text(t"{need.data} of {node}") if need.node_id else str(need.data)
        if need.kind == UNMOUNTED:
            return RecoveryGap(need.source, f"it no longer mounts {need.source}, which has its data", _BACK_UP)
        if need.reason:
            return RecoveryGap(need.source, say.text(t"{name} is not backed up ({need.reason})"), need.remedy)
        if service in self._plan.refused_services:
            return RecoveryGap(need.source, "the restore would leave out " + name, say.join(" ", self._plan.refusals))
        return RecoveryGap(need.source, say.text(t"no recovery point has {name}"), _BACK_UP)

    def _gaps_of(self, need: DataNeed, copy: Copy) -> t.Iterator[RecoveryGap]:
        name = self._point.describe(copy)
        if copy.suspect:
            yield RecoveryGap(need.source, say.text(t"the best copy of {name} is suspect: {copy.suspect}"), _BACK_UP)
        elif copy.point and (copy.lineage in self._passed_over or not self._has_other_schedule(copy)):
            reason = need.reason or "the newest backup could not store it"
            if copy.lineage in self._passed_over:
                reason = f"its newer copy is not used: {self._passed_over[copy.lineage]}"
            problem = say.text(t"{name} comes from recovery point {copy.point} ({reason})")
            yield RecoveryGap(need.source, problem, need.remedy or _BACK_UP, is_fatal=False)

    def _has_other_schedule(self, copy: Copy) -> bool:
        """Whether another backup schedule covers this data: the newest backup did not select it, and a wider one stored it recently."""
        coverage = self._coverage.get(copy.lineage)
        is_left_to_others = bool(coverage and coverage.unselected_since and not coverage.is_dropped)
        is_left_to_others |= copy.lineage in self._unselected_paths
        return is_left_to_others and days_between(copy.point, self._point.id) <= _OTHER_SCHEDULE_DAYS
