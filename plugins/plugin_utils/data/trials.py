# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide a recovery point into test restores, one for each task that has a check command. Pure."""

from __future__ import annotations

import collections
import dataclasses
import re
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.parsing.object_names import names_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Copy, Point, Use
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.restoring import (
    ImageStep,
    SnapshotStep,
    Target,
    image_of,
    saved_image,
    snapshot_step,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.settings import Selector, overrides_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Play


@dataclasses.dataclass(frozen=True)
class Trial:
    """Copies of one node that are restored together."""

    copies: list[Copy]
    service: str = ""  #: whose check command runs; empty if none does
    targets: list[str] = dataclasses.field(default_factory=list)  #: where that command finds each copy


@dataclasses.dataclass(frozen=True)
class MountStep:
    kind: str
    source: str
    target: str


@dataclasses.dataclass(frozen=True)
class TrialStep:
    snapshots: list[int]
    check: str = ""
    image: str = ""
    user: str = ""
    mounts: list[MountStep] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class VerifySteps:
    """The options of swarm_data_verify for one recovery point."""

    snapshots: list[SnapshotStep]
    images: list[ImageStep]
    trials: list[TrialStep]


def check_command(play: Play, point: Point, service: str) -> str:
    """The command of the inventory replaces the recorded one."""
    return str(overrides_of(play.site.swarm_data_services, service).get("check") or point.services[service].check)


def selects(selector: Selector, point: Point, copy: Copy) -> bool:
    names = (names_of("services", use.service, point.services[use.service].stack) for use in copy.uses)
    return selector.is_all or selector.names_data(copy.data) or any(map(selector.selects_service, names))


def trials_of(play: Play, point: Point, selectors: t.Sequence[Selector]) -> list[Trial]:
    """The trials that cover the selected copies, or all of them without selectors."""
    wanted = [copy for copy in point.copies if not selectors or any(selects(each, point, copy) for each in selectors)]
    mounted = collections.defaultdict(list)
    for copy in point.copies:
        for use in (each for each in copy.uses if check_command(play, point, each.service)):
            mounted[copy.node_id, use.service].append((copy, use))
    trials = [
        Trial([copy for copy, dummy in task], service, [use.target for dummy, use in task])
        for (node_id, service), mounts in mounted.items()
        for task in _by_task(mounts)
        if any(copy in wanted for copy, dummy in task)
    ]
    unchecked = collections.defaultdict(list)
    for copy in wanted:
        if not any(copy in trial.copies for trial in trials):
            unchecked[copy.snapshot].append(copy)
    return trials + [Trial(copies) for copies in unchecked.values()]


def _by_task(mounts: t.Sequence[tuple[Copy, Use]]) -> list[list[tuple[Copy, Use]]]:
    """Divide the mounts of a service on one node. Its tasks share those whose name does not depend on the task."""
    shared, own = [], collections.defaultdict(list)
    for copy, use in mounts:
        if ".Task." in use.template:
            own[_task_in(copy.source, use.template)].append((copy, use))
        else:
            shared.append((copy, use))
    return [[*shared, *each] for each in own.values()] or [shared]


def _task_in(source: str, template: str) -> str:
    """What stands for the task in a name. Use.slots does not tell for data that a task has left behind."""
    parts = re.split(r"(\{\{.*?\}\})", template.rstrip("/"))
    pattern = "".join("(.+)" if ".Task." in part else ".+" if "{{" in part else re.escape(part) for part in parts)
    match = re.fullmatch(pattern, source)
    return match[1] if match and match.groups() else source


def verify_steps(play: Play, point: Point, trials: t.Sequence[Trial]) -> VerifySteps:
    """A dump is restored with all its volumes, even if a trial mounts only one."""
    needed = list(dict.fromkeys((copy.node_id, copy.snapshot) for trial in trials for copy in trial.copies))
    steps = VerifySteps(
        [_snapshot_step(play, point, *key) for key in needed], list(map(ImageStep.of, point.images)), []
    )
    for trial in trials:
        positions = sorted({needed.index((copy.node_id, copy.snapshot)) for copy in trial.copies})
        if not trial.service:
            steps.trials.append(TrialStep(positions))
            continue
        steps.trials.append(
            TrialStep(
                positions,
                check=check_command(play, point, trial.service),
                image=_image(point, trial.service, trial.copies[0].node_id),
                user=point.services[trial.service].user,
                mounts=[MountStep(copy.kind, copy.source, path) for copy, path in zip(trial.copies, trial.targets)],
            )
        )
    return steps


def _snapshot_step(play: Play, point: Point, node_id: str, snapshot: str) -> SnapshotStep:
    copies = [copy for copy in point.copies if (copy.node_id, copy.snapshot) == (node_id, snapshot)]
    step = snapshot_step(play, point, [Target(copy, "", copy.source) for copy in copies])
    owners = (use.service for use in copies[0].uses if image_of(point, use.service, node_id) == step.image)
    return dataclasses.replace(step, image=_image(point, next(owners), node_id)) if step.restore else step


def _image(point: Point, service: str, node_id: str) -> str:
    """A saved image goes by its ID: on the verifying host its tag may be that of another version."""
    saved = saved_image(point, service, node_id)
    return saved.id if saved else point.services[service].image
