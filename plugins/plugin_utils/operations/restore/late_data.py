# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which data of a lost swarm is restored only after the swarm is back, and in which order. Pure.

Only data that no task can use before its service is released may wait. roles/restore/README.md has the rules.
"""

import dataclasses
import fnmatch
import glob
import posixpath
import typing as t

from ....module_utils import say
from ....module_utils.data.store.restore_steps import ImageStep, SnapshotStep, VolumeStep
from ....module_utils.engine.services.storage import TEMPLATE, LocalData, bound_path, is_system_path, paths_overlap
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged, size_text
from ....module_utils.results.data_restore import ArrivalResult, DataRestoreResult
from ...framework.planning.plan import Play
from ...stores.points.point.manifest import Point
from ...stores.points.restore.image_outlook import image_outlook
from ...stores.points.restore.restoring import HostReports, HostSteps, add_result
from ...stores.points.restore.undoing import CANCEL
from .late_deployments import DeploymentsPlan

#: Bytes of each host for which the swarm waits. Releasing a service later takes longer than their download.
SMALL = 64_000_000
_HAS_IMAGES = "other services pull their images from that registry"
_CANNOT_WAIT = (
    "not all its users can be made to wait for it, such as a job, a global or stopped service, or one that mounts it "
    "under another name"
)
_DEPLOYMENTS = (
    "Do not deploy until the restore has ended. No task can start on a volume that awaits its data, but a deployed one may "
    "start on another node or on an empty bind mount. After the downloads, the restore will start such a service again on "
    "its data, and keep what it wrote apart"
)


@dataclasses.dataclass(frozen=True)
class ArrivalStep:
    """One call of swarm_data_arrival."""

    state: t.Literal["restored", "released"]
    host: str
    label: str
    snapshots: list[SnapshotStep] = dataclasses.field(default_factory=list)
    images: list[ImageStep] = dataclasses.field(default_factory=list)
    required_paths: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class LateData:
    """The data that is restored after the swarm is back, by the host that downloads it."""

    steps: dict[str, list[ArrivalStep]] = dataclasses.field(default_factory=dict)
    postponed: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: IDs of snapshots
    lines: list[str] = dataclasses.field(default_factory=list)

    @classmethod
    def of(
        cls,
        play: Play,
        hosts: t.Mapping[str, HostSteps],
        manager: str,
        guarded_mounts: t.Mapping[str, bool] | None,
        first: t.Sequence[str],
        registries: t.Collection[str] = (),
    ) -> LateData:
        """Decide which data is deferred.

        Without `guarded_mounts` the swarm is back already, and the decisions of the run that restored it hold.
        The data of the services in `registries` is not deferred: other tasks would use up their restart attempts.
        """
        late = cls()
        for host, steps in hosts.items():
            checked = play.outcome("data_checked", DataRestoreResult, host).value or DataRestoreResult()
            missing = {result.source: result for result in checked.data if result.action in ("restored", "replaced")}
            ordinary = (snapshot for snapshot in steps.snapshots if not snapshot.optional)
            wanted = [step for step in ordinary if _has_only(step, missing)]
            used = {
                source for source, result in missing.items() if result.other_content and result.other_content.containers
            }
            in_use = [step for step in wanted if _has_only(step, used)]
            wanted = [step for step in wanted if step not in in_use]
            if in_use:  # only a running swarm can stop their services
                late._add(host, manager, steps, in_use)
                late.lines.append(f"{host}: the services that use {_label(in_use)} will be stopped for its restore")
            if guarded_mounts is None:
                postponed = {source for source, result in missing.items() if result.was_postponed}
                may_wait = [step for step in wanted if _has_only(step, postponed)]
            elif guarded_mounts and play.infos[host].state == "inactive":
                may_wait = []
                for snapshot in wanted:
                    if _users(snapshot, steps).intersection(registries):
                        continue
                    if all(_may_wait(data, steps, guarded_mounts) for data in snapshot.data):
                        may_wait.append(snapshot)
            else:  # no mount is guarded, or the node has survived and so counts as having its data
                continue
            for batch in _late_batches(may_wait, steps, first):
                late._add(host, manager, steps, batch)
            if host in late.steps:
                labels = (arrival.label for arrival in late.steps[host] if arrival.snapshots)
                order = "; then ".join(labels)
                late.lines.append(
                    f"{host}: will restore after the swarm is back, while only its services wait: {order}"
                )
            for snapshot in wanted:
                if snapshot in may_wait or _size([snapshot]) <= SMALL:
                    continue
                reason = _HAS_IMAGES if _users(snapshot, steps).intersection(registries) else _CANNOT_WAIT
                late.lines.append(f"{host}: {_label([snapshot])} comes first, because {reason}")
        if late.steps:
            late.lines.append(_DEPLOYMENTS)
        return late

    def resume(self, manager: str) -> None:
        """Make the run look for services that an interrupted run has stopped, even if no data is left to download."""
        self.steps.setdefault(manager, [])

    def _add(self, host: str, manager: str, steps: HostSteps, batch: list[SnapshotStep]) -> None:
        sources = {data.source for snapshot in batch for data in snapshot.data}
        paths = [path for path in steps.required_paths if path in sources]
        needed_images = {snapshot.image for snapshot in batch}
        images = [image for image in steps.images if needed_images.intersection([image.id, *image.tags])]
        self.postponed.setdefault(host, []).extend(snapshot.snapshot for snapshot in batch)
        self.steps.setdefault(host, []).extend(
            [
                ArrivalStep("restored", host, _label(batch), batch, images, paths),
                ArrivalStep("released", manager, "start its services"),
            ]
        )

    def outcome(self, play: Play, hosts: t.Mapping[str, HostSteps], deployed: DeploymentsPlan) -> HostReports:
        """Report what the hosts have restored. A release that has failed is repeated for all services afterwards."""
        reports = HostReports()
        for host, steps in self.steps.items():
            outcome = play.outcome("data_arrived", ArrivalResult, host)
            moved_later = {data.source for snapshot in deployed.steps.get(host, ()) for data in snapshot.data}
            for number, step in enumerate(steps):
                item = outcome.items[number] if number < len(outcome.items) else None
                if item and item.value:
                    reported = [data for data in item.value.data if data.action != "kept" or data.was_postponed]
                    result = dataclasses.replace(
                        item.value, data=[data for data in reported if data.source not in moved_later]
                    )
                    add_result(reports, host, hosts[host], result, is_done=True)
                    if result.released:
                        reports.lines.append(f"Started with their data: {', '.join(result.released)}")
                elif step.snapshots:
                    cause = (item or outcome).cause or "the host did not answer"
                    reports.problems.append(say.text(t"{host}: {step.label} was not restored: {cause}."))
        deployed.add_outcome(reports, play, hosts)
        if reports.problems:
            reports.problems.append(
                say.text(
                    t"Services without their data stay parked, and volumes that await it cannot be mounted. Run the same "
                    t"command again: what was restored stays. To give up the missing data: {CANCEL}"
                )
            )
        return reports


def _has_only(snapshot: SnapshotStep, sources: t.Container[str]) -> bool:
    """Whether all data of a snapshot is among these volumes and paths."""
    return all(data.source in sources for data in snapshot.data)


def _users(snapshot: SnapshotStep, steps: HostSteps) -> set[str]:
    return {service for data in snapshot.data for service in steps.users[_name(data)]}


def needed_registries(point: Point) -> set[str]:
    """Return the services of the swarm from which others must pull an image that the point lacks."""
    return {image_outlook(point, name).provider for name in point.image_origins} - {""}


def first_services(given: t.Iterable[str], point: Point) -> list[str]:
    """Return the names of the services that restore_first selects, in its order. Raises Refused if an entry matches none."""
    names = []
    for entry in given:
        kind, dummy, pattern = entry.rpartition("/")
        candidates = {name: service.stack if kind == "stack" else name for name, service in point.services.items()}
        found = [name for name in sorted(candidates) if fnmatch.fnmatchcase(candidates[name], pattern)]
        if not found or kind not in ("", "service", "stack"):
            remedy = f"Give service/NAME or stack/NAME. It has the data of {abridged(sorted(point.services), 20)}"
            raise Refused(f"use {entry} in restore_first", "the recovery point has no data of such a service", remedy)
        names += found
    return names


def _may_wait(data: VolumeStep, steps: HostSteps, guarded_mounts: t.Mapping[str, bool]) -> bool:
    """Whether the restore of a copy can be deferred.

    Its tasks must name exactly this data, because a release looks only at the mounts of the service.
    """
    path = bound_path(data.options) if data.kind == "volume" else data.source
    if _name(data) in steps.aliased:
        return False
    for source, is_guarded in guarded_mounts.items():
        pattern = TEMPLATE.sub("*", glob.escape(posixpath.normpath(source)))
        if fnmatch.fnmatchcase(data.source, pattern) or (data.kind == "volume" and "{{" in pattern):
            # A volume that is named after its node is renamed when the node joins.
            if not is_guarded or ".Node.ID" in source or "{{" in pattern:
                return False
        elif f"/volumes/{data.source}/" in f"{source}/" or (
            not is_system_path(source) and paths_overlap(_fixed_part(source), path)
        ):
            return False
    return True


def _fixed_part(source: str) -> str:
    return posixpath.dirname(source.partition("{{")[0]) if "{{" in source else source


def _late_batches(
    snapshots: t.Sequence[SnapshotStep], steps: HostSteps, first: t.Sequence[str]
) -> list[list[SnapshotStep]]:
    """Order the deferred data by service: the named services first, then by ascending size, and unused data last."""
    by_service: dict[str, list[SnapshotStep]] = {}
    for snapshot in snapshots:
        for user in _users(snapshot, steps) or {""}:
            by_service.setdefault(user, []).append(snapshot)
    by_size = sorted(by_service, key=lambda name: (not name, _size(by_service[name]), name))
    taken: dict[str, SnapshotStep] = {}
    for name in by_size:
        if _size([*taken.values(), *by_service[name]]) <= SMALL:
            taken.update((step.snapshot, step) for step in by_service[name])
    batches: list[list[SnapshotStep]] = []
    for name in (*first, *by_size):
        own = [step for step in by_service.get(name, ()) if step.snapshot not in taken]
        taken.update((step.snapshot, step) for step in own)
        if batches and _size([*batches[-1], *own]) <= SMALL:
            batches[-1] += own
        elif own:
            batches.append(own)
    return batches


def _label(snapshots: t.Sequence[SnapshotStep]) -> str:
    return (
        f"{abridged(_name(data) for snapshot in snapshots for data in snapshot.data)} ({size_text(_size(snapshots))})"
    )


def _name(data: VolumeStep) -> str:
    return str(LocalData(data.kind, data.source))


def _size(snapshots: t.Iterable[SnapshotStep]) -> int:
    total = 0
    for snapshot in snapshots:
        total += max(data.size for data in snapshot.data)  # each volume of a dump has the size of the whole dump
    return total
