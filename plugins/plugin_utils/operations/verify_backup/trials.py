# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide a recovery point into test restores, one for each task that has a check command. Pure."""

import collections
import dataclasses
import posixpath
import re
import typing as t

from ....module_utils.data.store.restore_steps import ImageStep, SnapshotStep
from ....module_utils.errors import Refused
from ....module_utils.parsing.object_names import names_of
from ...framework.planning.plan import Play
from ...stores.points.choice.target import RestoreTarget
from ...stores.points.point.manifest import Copy, Point, Use
from ...stores.points.point.path_index import PathIndex
from ...stores.points.restore.restoring import dumping_service, image_of, image_step, snapshot_step
from ...stores.points.sources.commands import Command, check_command, scratch_environment
from ...stores.points.sources.settings import Selector


@dataclasses.dataclass(frozen=True)
class MountStep:
    kind: str
    source: str
    target: str
    subpath: str = ""


@dataclasses.dataclass(frozen=True)
class TrialStep:
    snapshots: list[int]
    check: str = ""
    image: str = ""
    user: str = ""
    mounts: list[MountStep] = dataclasses.field(default_factory=list)
    environment: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass
class VerifySteps:
    """The options of swarm_data_verify for one recovery point."""

    snapshots: list[SnapshotStep]
    images: list[ImageStep]
    trials: list[TrialStep]


@dataclasses.dataclass(frozen=True)
class RestoreTrial:
    """Copies of one node that are restored together."""

    copies: list[Copy]  #: those that get its result
    service: str = ""  #: whose check command runs; empty if none does
    refusal: str = ""  #: why it cannot be tried. It then has no step


@dataclasses.dataclass(frozen=True)
class _TrialMount:
    copy: Copy
    target: str
    subpath: str


CopyKey = tuple[str, str, str]


def key_of(copy: Copy) -> CopyKey:
    return copy.node_id, copy.kind, copy.source


def selects(selector: Selector, point: Point, copy: Copy) -> bool:
    names = (names_of("services", use.service, point.services[use.service].stack) for use in copy.uses)
    return selector.is_all or selector.names_data(copy.data) or any(map(selector.selects_service, names))


class Trials:
    """The trials that cover the selected copies of a point, or all of them without selectors.

    Attributes:
        steps: Has a step for each trial without a refusal, in the same order. It names only the snapshots and
            images that these need, because the host can read all that it names.
    """

    def __init__(self, play: Play, point: Point, selectors: t.Sequence[Selector]) -> None:
        self._play = play
        self._point = point
        self._by_snapshot: dict[tuple[str, str], list[Copy]] = collections.defaultdict(list)
        by_node = collections.defaultdict(list)
        for copy in point.copies:
            self._by_snapshot[copy.node_id, copy.snapshot].append(copy)
            if not copy.is_optional:
                by_node[copy.node_id].append((copy.path, copy))
        self._paths = {node_id: PathIndex(copies) for node_id, copies in by_node.items()}
        self._positions: dict[tuple[str, str], int] = {}
        self.trials: list[RestoreTrial] = []
        self.steps = VerifySteps([], [], [])

        wanted = []
        for copy in point.copies:
            if not selectors or any(selects(selector, point, copy) for selector in selectors):
                wanted.append(copy)
        self._add_checks(set(map(key_of, wanted)))
        checked = {key_of(copy) for trial in self.trials for copy in trial.copies}
        unchecked = collections.defaultdict(list)
        for copy in wanted:
            if key_of(copy) not in checked:
                unchecked[copy.snapshot].append(copy)
        for copies in unchecked.values():
            self._add(RestoreTrial(copies), copies, TrialStep([]))
        needed = {step.image for step in self.steps.trials} | {step.image for step in self.steps.snapshots}
        self.steps.images = [image_step(point, image) for image in point.images if image.id in needed]

    def _add_checks(self, wanted: t.AbstractSet[CopyKey]) -> None:
        mounted = collections.defaultdict(list)
        # A check runs without the network and the secrets that a service's configuration may refer to.
        for copy in self._point.copies:
            if copy.is_optional:
                continue
            for use in copy.uses:
                mounted[copy.node_id, use.service].append((copy, use))
        for (dummy, service), mounts in mounted.items():
            for task in _by_task(mounts):
                if any(key_of(copy) in wanted for copy, dummy in task):
                    command = check_command(self._play, self._point, service, self._environment(service, task))
                    if command:
                        self._add_check(service, command, task)

    def _add_check(self, service: str, command: Command, task: t.Sequence[tuple[Copy, Use]]) -> None:
        copies = [copy for copy, dummy in task]
        if command.refusal:
            self.trials.append(RestoreTrial(copies, service, command.refusal))
            return
        mounts = self._mounts(task)
        step = TrialStep(
            [],
            check=command.script,
            image=image_of(self._point, service, _decisive_copy(copies)),
            user=command.user,
            mounts=[MountStep(mount.copy.kind, mount.copy.source, mount.target, mount.subpath) for mount in mounts],
            environment=command.environment,
        )
        self._add(RestoreTrial(copies, service), [mount.copy for mount in mounts], step)

    def _mounts(self, task: t.Sequence[tuple[Copy, Use]]) -> list[_TrialMount]:
        """Return the mounts of a task at the time of the backup. Of two nested copies, the inner copy provides the data."""
        by_target: dict[str, _TrialMount] = {}
        # What is mounted on a directory hides its content, so outer mounts come first.
        for copy, use in sorted(task, key=lambda pair: pair[1].target.rstrip("/").count("/")):
            target = posixpath.normpath(use.target)
            mount = _TrialMount(copy, use.target, use.subpath)
            for hidden in [path for path in by_target if path.startswith(f"{target}/")]:
                del by_target[hidden]
            by_target[target] = mount
            if not copy.path:
                continue
            paths = self._paths[copy.node_id]
            top = posixpath.normpath(posixpath.join(copy.path, use.subpath))
            holder = max([*paths.above(top), *paths.at(top)], key=lambda outer: len(outer.path))
            if holder.path != copy.path:
                by_target[target] = _TrialMount(holder, use.target, top[len(holder.path) + 1 :])
            for inner in paths.below(top):
                inner_target = posixpath.join(target, posixpath.relpath(inner.path, top))
                by_target[inner_target] = _TrialMount(inner, inner_target, "")
        return list(by_target.values())

    def _environment(self, service: str, mounts: t.Sequence[tuple[Copy, Use]]) -> dict[str, str] | None:
        """Return the environment that a service's restore command and check command share."""
        dumped = [use.target for copy, use in mounts if copy.method == "dump" and use.service == service]
        if dumped:
            return scratch_environment(self._play, self._point, service, min(dumped))
        return self._point.services[service].environment

    def _add(self, trial: RestoreTrial, needed: t.Sequence[Copy], step: TrialStep) -> None:
        try:
            positions = sorted({self._position(copy) for copy in needed})
        except Refused as error:
            self.trials.append(dataclasses.replace(trial, refusal=str(error)))
            return
        self.trials.append(trial)
        self.steps.trials.append(dataclasses.replace(step, snapshots=positions))

    def _position(self, copy: Copy) -> int:
        """Return the index of a copy's snapshot among the steps. Raises Refused."""
        key = (copy.node_id, copy.snapshot)
        if key not in self._positions:
            self.steps.snapshots.append(self._snapshot_step(self._by_snapshot[key]))
            self._positions[key] = len(self.steps.snapshots) - 1
        return self._positions[key]

    def _snapshot_step(self, copies: t.Sequence[Copy]) -> SnapshotStep:
        """Return the step that restores the snapshot of a copy.

        A dump is restored with all its volumes, even if a trial mounts only one. Raises Refused.
        """
        targets = [RestoreTarget(copy, "", copy.source) for copy in copies]
        service = dumping_service(self._point, copies[0])
        if not service:
            return snapshot_step(self._play, self._point, targets)
        environment = self._environment(service, [(copy, use) for copy in copies for use in copy.uses])
        return snapshot_step(self._play, self._point, targets, {} if environment is None else {service: environment})


def _by_task(mounts: t.Sequence[tuple[Copy, Use]]) -> list[list[tuple[Copy, Use]]]:
    """Group the mounts of a service on one node by task. The tasks share the mounts whose name does not depend on the task."""
    shared = []
    own = collections.defaultdict(list)
    for copy, use in mounts:
        if ".Task." in use.template:
            own[_task_in(copy.source, use.template)].append((copy, use))
        else:
            shared.append((copy, use))
    return [[*shared, *task_mounts] for task_mounts in own.values()] or [shared]


def _task_in(source: str, template: str) -> str:
    """Return the task-specific part of a volume name. Use.slots is not enough for data that a task has left behind."""
    parts = re.split(r"(\{\{.*?\}\})", template.rstrip("/"))
    pattern = ""
    for part in parts:
        if ".Task." in part:
            pattern += "(.+)"
        elif "{{" in part:
            pattern += ".+"
        else:
            pattern += re.escape(part)
    match = re.fullmatch(pattern, source)
    return match[1] if match and match.groups() else source


def _decisive_copy(copies: t.Sequence[Copy]) -> Copy:
    """Return the copy whose image checks a task's data. A dump is checked in the image that restores it."""
    return max(copies, key=lambda copy: copy.method == "dump")
