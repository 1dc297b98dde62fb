# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the copies of a recovery point into the work of each host, and describe what the hosts report. Pure."""

from __future__ import annotations

import collections
import dataclasses
import posixpath
import re
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.storage import LocalData, bound_path, rendered
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_restore import DataRestoreResult, RestoredData
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Copy, Point, SavedImage, size_text
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.points import listing
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.settings import overrides_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Plan, Play

_ORIGINS = {"pause": "copy", "dump": "dump", "live": "LIVE copy, which may be inconsistent"}


@dataclasses.dataclass(frozen=True)
class Target:
    """Where a copy is restored."""

    copy: Copy
    host: str
    source: str  #: the name of the volume there, or its path

    @property
    def data(self) -> LocalData:
        return LocalData(self.copy.kind, self.source)


@dataclasses.dataclass(frozen=True)
class VolumeStep:
    kind: str
    source: str
    size: int
    allocated: int
    target: str  #: where a restore command finds it
    owner: str
    mode: int
    options: dict[str, str]
    labels: dict[str, str]


@dataclasses.dataclass(frozen=True)
class SnapshotStep:
    snapshot: str
    entry: str
    data: list[VolumeStep]
    restore: str = ""  #: for a dump, the command with its image and user
    image: str = ""
    user: str = ""


@dataclasses.dataclass(frozen=True)
class ImageStep:
    id: str
    snapshot: str
    size: int
    tags: list[str]

    @classmethod
    def of(cls, image: SavedImage) -> ImageStep:
        return cls(image.id, image.snapshot, image.size, image.tags)


@dataclasses.dataclass
class HostSteps:
    """The options of swarm_data_restore on one host."""

    snapshots: list[SnapshotStep] = dataclasses.field(default_factory=list)
    images: list[ImageStep] = dataclasses.field(default_factory=list)
    origins: dict[str, str] = dataclasses.field(default_factory=dict)  #: for the report, by the data's name
    hostname: str = ""


def name_on(point: Point, copy: Copy, node_id: str, hostname: str, service_ids: t.Mapping[str, str]) -> str:
    """The name that a volume has on another node: a template may have put the node, or the service's ID, into it."""
    source = copy.source
    for use in copy.uses:
        former = point.services[use.service].id
        template = posixpath.normpath(use.template)
        # A volume that no task used has its slot only in its name. The slot of a global task is its node's ID.
        for slot in (*map(str, use.slots), copy.node_id, *re.findall(r"\d+", copy.source)):
            values = {"Service.Name": use.service, "Service.ID": former, "Node.ID": copy.node_id, "Task.Slot": slot}
            if rendered(template, {**values, "Node.Hostname": point.hostname(copy.node_id)}) == source:
                source = rendered(template, {**values, "Node.Hostname": hostname})
                break
        source = source.replace(former, service_ids.get(use.service, former))
    return source.replace(copy.node_id, node_id)


def host_steps(
    play: Play, point: Point, targets: t.Iterable[Target], images: t.Iterable[tuple[str, SavedImage]], attempted: str
) -> dict[str, HostSteps]:
    """Group targets, and pairs of a host and an image, by host. Raises Refused if two copies have one target."""
    by_snapshot: dict[tuple[str, str], list[Target]] = collections.defaultdict(list)
    taken: dict[tuple[str, LocalData], Copy] = {}
    steps: dict[str, HostSteps] = collections.defaultdict(HostSteps)
    for target in targets:
        copy, first = target.copy, taken.setdefault((target.host, target.data), target.copy)
        if first is not copy:
            cause = f"{point.describe(first)} and {point.describe(copy)} would both be restored on {target.host}"
            raise Refused(attempted, cause, "Map these nodes to different hosts, or one of them to none")
        by_snapshot[target.host, copy.snapshot].append(target)
        details = f"{size_text(copy.size)}, {_ORIGINS[copy.method]} of {copy.created}"
        if path := bound_path(copy.options):
            details += f", bound to {path}"
        steps[target.host].origins[str(target.data)] = f"from {point.hostname(copy.node_id)} ({details})"
    for (host, dummy), own in by_snapshot.items():
        steps[host].snapshots.append(snapshot_step(play, point, own))
    for host, image in images:
        if ImageStep.of(image) not in steps[host].images:
            steps[host].images.append(ImageStep.of(image))
    return {host: dataclasses.replace(own, hostname=play.infos[host].hostname) for host, own in steps.items()}


def snapshot_step(play: Play, point: Point, targets: t.Sequence[Target]) -> SnapshotStep:
    """The step for all targets of one snapshot. A restore command of the inventory replaces the recorded one."""
    first = targets[0].copy
    writers = (use.service for use in first.uses if use.slots and not use.read_only)
    dumping = (name for name in writers if point.services[name].restore)
    name = next(dumping, "") if first.method == "dump" else ""
    data = [
        VolumeStep(
            kind=each.copy.kind,
            source=each.source,
            size=each.copy.size,
            allocated=each.copy.allocated,
            target=next((use.target for use in each.copy.uses if use.service == name), ""),
            owner=each.copy.owner,
            mode=each.copy.mode,
            options=each.copy.options,
            labels=each.copy.labels,
        )
        for each in targets
    ]
    if not name:
        return SnapshotStep(first.snapshot, first.entry, data)
    service = point.services[name]
    command = str(overrides_of(play.site.swarm_data_services, name).get("restore") or service.restore)
    return SnapshotStep(first.snapshot, first.entry, data, command, image_of(point, name, first.node_id), service.user)


def saved_image(point: Point, service: str, node_id: str) -> SavedImage | None:
    """The saved image of a service, preferably in the version that a node had."""
    own = (image for image in point.images if service in image.services)
    return max(own, key=lambda image: node_id in image.node_ids, default=None)


def image_of(point: Point, service: str, node_id: str) -> str:
    """The name by which a host finds the image of a service, once a saved one is loaded."""
    saved = saved_image(point, service, node_id)
    return next(iter(saved.tags), saved.id) if saved else point.services[service].image


def point_lines(chosen: ChosenPoint) -> list[str]:
    """Name the point, what it lacks, and the other points."""
    point, others = chosen.point, [each for each in chosen.points if each.id != chosen.point.id]
    lines = [f"Recovery point {point.id} of swarm {point.cluster_id}"]
    lines += [f"WARNING: it is INCOMPLETE. {failure}" for failure in point.failures]
    return lines + ([f"Other recovery points: {listing(others)}"] if others else [])


def describe(play: Play, name: str, steps: t.Mapping[str, HostSteps], *, is_done: bool) -> Plan:
    """Describe a registered result of swarm_data_restore. Each host that has work and did not succeed is a failure."""
    described = Plan()
    for host, own in steps.items():
        outcome = play.outcome(name, DataRestoreResult, host)
        if outcome.value is None:
            described.failures.append(f"{host}: {outcome.cause or 'the host did not answer'}.")
            continue
        described.lines += [
            f"{host}: {'loaded' if is_done else 'will load'} image {each}" for each in outcome.value.images
        ]
        described.lines += [f"{host}: {_data_line(each, own, is_done)}" for each in outcome.value.data]
    return described


def has_work(play: Play, name: str) -> bool:
    """Whether any host has changed something in a registered result of swarm_data_restore, or would."""
    results = (outcome.value for outcome in play.outcomes(name, DataRestoreResult).values() if outcome.value)
    return any(result.images or any(each.action != "kept" for each in result.data) for result in results)


def _data_line(data: RestoredData, steps: HostSteps, is_done: bool) -> str:
    name = str(LocalData(data.kind, data.source))
    if data.action == "kept":
        return f"{name} has survived, and {'was kept' if is_done else 'will be kept'} instead of the backup"
    line = f"{'restored' if is_done else 'will restore'} {name} {steps.origins.get(name, '')}"
    if data.action == "replaced":
        line += f"; its previous data is in {data.set_aside}" if is_done else ", and set its current data aside"
    return line
