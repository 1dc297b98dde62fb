# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse the module options `snapshots` and `images`, which tell a node what to download."""

from __future__ import annotations

import dataclasses
import typing as t

from ...encoding import Json
from ..files.route_plan import parse_route
from ..files.routes import Waypoint
from ..volumes.owed_hooks import TaskHook


@dataclasses.dataclass(frozen=True)
class VolumeStep:
    """A volume or path that a snapshot fills."""

    kind: str
    source: str
    size: int
    allocated: int
    target: str  #: where a restore command finds it
    owner: str
    mode: int
    options: dict[str, str]
    labels: dict[str, str]
    lineage: str = ""
    chosen: bool = False  #: whether it becomes the current copy of its tasks
    chosen_for: list[str] = dataclasses.field(default_factory=list)  #: those tasks
    network: bool = False
    id_range: str = ""
    selinux_label: str = ""
    route: list[Waypoint] = dataclasses.field(default_factory=list)
    mount_point: str = ""
    parents: list[str] = dataclasses.field(default_factory=list)
    excludes: list[str] = dataclasses.field(default_factory=list)
    created: str = ""
    directories: list[str] = dataclasses.field(default_factory=list)
    last_change: int = 0
    unrecorded: bool = False


@dataclasses.dataclass(frozen=True)
class SnapshotStep:
    """A snapshot with the volumes or paths that it fills. A dump may have several."""

    snapshot: str
    entry: str
    data: list[VolumeStep]
    restore: str = ""  #: for a dump, the command with its image and user
    image: str = ""
    user: str = ""
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    optional: bool = False
    other_content: str = "unchecked"
    hooks: list[TaskHook] = dataclasses.field(default_factory=list)  #: those whose command `after` the data still needs


@dataclasses.dataclass(frozen=True)
class ImageVariant:
    """An image as it was saved for another architecture."""

    architecture: str
    snapshot: str
    size: int


@dataclasses.dataclass(frozen=True)
class ImageStep:
    """A saved image."""

    id: str
    snapshot: str
    size: int
    tags: list[str]
    digests: list[str] = dataclasses.field(default_factory=list)
    allocated: int = 0
    optional: bool = False
    architecture: str = ""
    variants: list[ImageVariant] = dataclasses.field(default_factory=list)


def parse_snapshots(option: t.Iterable[Json]) -> list[SnapshotStep]:
    """Read the option `snapshots`, after Ansible has validated it. Raises Refused."""
    steps = []
    for snapshot in option:
        volumes = [VolumeStep(**{**data, "route": parse_route(data)}) for data in snapshot["data"]]
        hooks = [TaskHook(**hook) for hook in snapshot["hooks"]]
        steps.append(SnapshotStep(**{**snapshot, "data": volumes, "hooks": hooks}))
    return steps


def parse_images(option: t.Iterable[Json]) -> list[ImageStep]:
    """Read the option `images`, after Ansible has validated it."""
    steps = []
    for image in option:
        variants = [ImageVariant(**variant) for variant in image["variants"]]
        steps.append(ImageStep(**{**image, "variants": variants}))
    return steps
