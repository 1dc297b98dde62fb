# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan to restart, on their restored data, the services that were deployed before that data had arrived. Pure.

A deployment ends the parking of a service. Its task may then have started on a bind mount, on a recreated volume, or on
another node. Such a service is stopped and started as restore_data does it. A rerun also starts the services
that an interrupted run has stopped for that.
"""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.data.store.restore_steps import SnapshotStep
from ....module_utils.errors import Refused
from ....module_utils.results.data_restore import ArrivalResult, DataRestoreResult, DataServicesResult, RestoredData
from ....module_utils.results.unpark import UnparkResult
from ....module_utils.workloads.overrides.parking_label import PARKED
from ....module_utils.workloads.overrides.registry import overrides_of
from ....module_utils.workloads.overrides.restoring_label import restored_point
from ...framework.planning.plan import Plan, Play
from ...framework.planning.swarms import swarms_of
from ...stores.points.choice.kept_choice import recorded_choice
from ...stores.points.choice.succession import Succession
from ...stores.points.point.manifest import Copy, Point
from ...stores.points.restore.live_restore import LiveRestore, ServiceStep
from ...stores.points.restore.restoring import HostReports, HostSteps, add_result
from ...stores.points.restore.undoing import CANCEL
from ...stores.points.restore.unfinished_restore import recorded_homes
from ...stores.points.results import ChosenPoint
from ...stores.points.sources.swarm_data import SwarmData


@dataclasses.dataclass(kw_only=True)
class DeploymentsPlan(Plan):
    """The services to stop and start. The steps are the downloads that each host moves into place in between."""

    steps: dict[str, list[SnapshotStep]] = dataclasses.field(default_factory=dict)
    point: str = ""
    services: list[ServiceStep] = dataclasses.field(default_factory=list)
    starts: list[ServiceStep] = dataclasses.field(default_factory=list)  #: these, and those that an earlier run stopped
    strays: list[str] = dataclasses.field(default_factory=list)  #: lines on the tasks that ran on other nodes
    problems: list[str] = dataclasses.field(default_factory=list)

    def add_outcome(self, reports: HostReports, play: Play, hosts: t.Mapping[str, HostSteps]) -> None:
        """Add to the reports whether the late data was moved into place, and whether its services were started again."""
        reports.problems += self.problems
        if not self.starts:
            return
        reports.lines += self.strays
        stopped = play.outcome("late_stopped", DataServicesResult)
        if self.services and stopped.value is None:
            reports.problems.append(say.text(t"{stopped.cause or 'The manager did not answer'}."))
            return
        for host in self.steps:
            moved = play.outcome("late_moved", DataRestoreResult, host)
            if moved.value:
                add_result(reports, host, hosts[host], moved.value, is_done=True)
            else:
                reports.problems.append(say.text(t"{host}: {moved.cause or 'the host did not answer'}."))
        started = play.outcome("late_started", DataServicesResult)
        if started.value:
            reports.lines.append(f"Started again on the restored data: {', '.join(started.value.services)}")
        elif not started.skipped:
            cause = started.cause or "The manager did not answer"
            reports.problems.append(say.text(t"{cause}. To end the restore of these services, run: {CANCEL}"))


@dataclasses.dataclass(frozen=True)
class _PlacedCopy:
    copy: Copy
    host: str
    step: SnapshotStep
    is_late: bool
    results: list[RestoredData]  #: of a late copy; empty if its host has not answered

    @property
    def users(self) -> set[str]:
        return {use.service for use in self.copy.uses}

    @property
    def is_in_use(self) -> bool:
        """Whether the copy is downloaded, but a container keeps it from being moved into place."""
        return any(data.used_by for data in self.results)

    @property
    def is_missing(self) -> bool:
        has_arrived = bool(self.results) and all(data.action in ("restored", "replaced") for data in self.results)
        return self.is_late and not has_arrived and not self.is_in_use


def plan_deployments(
    play: Play,
    cluster_id: str,
    chosen: ChosenPoint,
    hosts: t.Mapping[str, HostSteps],
    late: t.Mapping[str, t.Container[str]],
    held_back: t.Container[str] = (),
) -> DeploymentsPlan:
    """Decide which services are stopped for their data, and which are started on it.

    Args:
        late: The IDs of the deferred snapshots by host.
        held_back: `service/NAME` of those that lack data which was not deferred.
    """
    found = [
        swarm for swarm in swarms_of(play.host_infos("late_info")) if swarm.cluster_id == cluster_id and swarm.host
    ]
    if not found:
        return DeploymentsPlan(problems=["No manager has answered after the data was restored."])
    placed = list(_placed(play, chosen.point, hosts, late))
    try:
        deployments = _Deployments(play, SwarmData(play, found[0]), chosen.point, placed)
        planned = deployments.plan()
        left_stopped = deployments.left_stopped({listed.id for listed in chosen.points}, held_back)
    except Refused as error:
        return DeploymentsPlan(problems=[str(error)])
    planned.starts = list({step.id: step for step in (*left_stopped, *planned.services)}.values())
    return planned


def _placed(
    play: Play, point: Point, hosts: t.Mapping[str, HostSteps], late: t.Mapping[str, t.Container[str]]
) -> t.Iterator[_PlacedCopy]:
    for host in late:
        arrived = [data for result in _arrivals(play, host) for data in result.data]
        for step in hosts[host].snapshots:
            sources = {data.source for data in step.data}
            results = [data for data in arrived if data.source in sources]
            is_current = any(data.chosen for data in step.data)
            for copy in point.copies:
                if copy.snapshot == step.snapshot and (is_current or any(data.used_by for data in results)):
                    yield _PlacedCopy(copy, host, step, step.snapshot in late[host], results)


def _arrivals(play: Play, host: str) -> list[ArrivalResult]:
    return [item.value for item in play.outcome("data_arrived", ArrivalResult, host).items if item.value]


class _Deployments:
    def __init__(self, play: Play, swarm: SwarmData, point: Point, placed: t.Sequence[_PlacedCopy]) -> None:
        self._swarm = swarm
        self._point = point
        self._placed = placed
        self._rerun = play.shared.swarm_rerun_jobs
        first = play.outcome("unparked", UnparkResult).value
        self._released = set(first.released if first else ())
        for host in {placed_copy.host for placed_copy in placed}:
            self._released.update(name for result in _arrivals(play, host) for name in result.released)

    def plan(self) -> DeploymentsPlan:
        planned = DeploymentsPlan(point=self._point.id)
        wanted = []
        for placed in self._placed:
            if placed.is_late and not placed.is_missing and (placed.is_in_use or self._has_deployed_user(placed)):
                try:
                    self._live_restore([placed])
                    wanted.append(placed)
                except Refused as error:
                    planned.problems.append(
                        say.text(t"A service was deployed before {placed.copy.data} had arrived. {error}")
                    )
        if not wanted:
            return planned
        live = self._live_restore(wanted)
        # A cancellation must not send a task back to the node to which it had strayed.
        planned.services = [dataclasses.replace(step, former_nodes=None) for step in live.services]
        planned.lines = ["Services were started or moved before their data had arrived:", *live.lines]
        for placed in wanted if planned.services else ():
            if placed.is_in_use and placed.step not in planned.steps.setdefault(placed.host, []):
                planned.steps[placed.host].append(placed.step)
            planned.strays += [
                say.warning(
                    t"{task} ran on {say.node(node)} without its data. What it wrote stays in {placed.copy.data} on that node"
                )
                for task, node in self._strayed_tasks(placed)
            ]
        return planned

    def left_stopped(self, point_ids: t.Container[str], held_back: t.Container[str]) -> list[ServiceStep]:
        """Return the services that an earlier run has stopped for one of these points, and whose data is all in place.

        Those of restore_data, whose label has its choice of copies, are left to it: their data may be half replaced.
        """
        waiting = {name for placed in self._placed if placed.is_missing or placed.is_in_use for name in placed.users}
        steps = []
        for name, service in self._swarm.services.items():
            is_own = restored_point(service.spec) in point_ids and not recorded_choice(service.spec)
            if is_own and name not in waiting and f"service/{name}" not in held_back:
                nodes = [node_id for dummy, node_id in recorded_homes(service)]
                steps.append(ServiceStep(service.facts.id, nodes))
        return steps

    def _has_deployed_user(self, placed: _PlacedCopy) -> bool:
        """Whether a task that uses the copy runs on another node, or could start there because its service is no longer parked."""
        for use in placed.copy.uses:
            service = self._swarm.services.get(use.service)
            if service and use.slots and PARKED not in overrides_of(service.spec) and use.service not in self._released:
                return True
        return any(self._strayed_tasks(placed))

    def _strayed_tasks(self, placed: _PlacedCopy) -> t.Iterator[tuple[str, str]]:
        """Yield the name and the node of each task that should use a copy, but runs on another node."""
        for use in placed.copy.uses:
            service = self._swarm.services.get(use.service)
            for replica in service.facts.replicas if service else ():
                if replica.task and replica.slot in use.slots and self._swarm.hosts.get(replica.node_id) != placed.host:
                    yield f"{use.service}.{replica.slot}", self._swarm.workloads.hostname(replica.node_id)

    def _live_restore(self, wanted: t.Sequence[_PlacedCopy]) -> LiveRestore:
        """Plan a live restore of these copies and the other data of their services, so no task moves without a part. Raises Refused."""
        users = {name for placed in wanted for name in placed.users}
        related = [placed for placed in self._placed if placed.users & users]
        hosts = {placed.copy.node_id: placed.host for placed in related}
        succession = Succession(self._point.nodes, self._swarm.swarm.infos, "restore_nodes", hosts, set(hosts))
        copies = [placed.copy for placed in related]
        live = LiveRestore(self._swarm, self._point, copies, succession, rerun=self._rerun)
        ids = {step.id for step in live.services}
        stopped = {name for name, service in self._swarm.services.items() if service.facts.id in ids}
        for placed in self._placed:
            if placed.is_missing and placed.users & stopped:
                raise Refused(
                    f"start {', '.join(sorted(stopped))} on the restored data", f"{placed.copy.data} is missing"
                )
        return live
