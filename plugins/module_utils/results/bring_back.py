# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_bring_back. A failed run returns the parts that it had reached, so every field has a default."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE


@dataclasses.dataclass
class SwarmObject:
    kind: str  #: in the plural, such as `secrets`
    name: str


@dataclasses.dataclass
class ObjectOutcome(SwarmObject):
    """An object that is created, updated or compared."""

    time: str | None = None
    was_removed: bool | None = None
    asked_for: bool | None = None
    exists: bool = False
    created: bool | None = None  #: None if it does not have to be created or reverted
    released: bool = False
    held: bool = False
    resumed: bool = False
    cannot_run: str = ""
    differences: list[str] = dataclasses.field(default_factory=list)
    substitutions: list[str] = dataclasses.field(default_factory=list)
    data: list[str] = dataclasses.field(default_factory=list)
    stops_first: bool = False
    was_failing: bool = False  #: whether the service did not work before either, and is not waited for
    runs_early: bool = False  #: whether it is a periodic job, which Swarm runs as soon as it has tasks
    left_data: list[str] = dataclasses.field(default_factory=list)  #: what it has written to, and no longer mounts
    replaces_tasks: bool = False
    mounted: list[str] = dataclasses.field(default_factory=list)  #: the targets of its named volumes and bind mounts


@dataclasses.dataclass
class LeftOut(SwarmObject):
    reason: str


@dataclasses.dataclass
class ReplayedNode:
    name: str
    exists: bool
    changes: list[str]


@dataclasses.dataclass
class Rival:
    """A live service that has to stop, because it is in the way of a returning one."""

    name: str
    reasons: list[str] = dataclasses.field(default_factory=list)  #: clauses
    ports: list[str] = dataclasses.field(default_factory=list)  #: those that it gives up, as NUMBER/PROTOCOL
    returns: bool = False  #: whether it is reverted itself, and so starts again


@dataclasses.dataclass
class NewerData:
    """Data on which another image has run since the version to which its service returns."""

    service: str
    kind: str
    source: str
    image: str
    former_image: str
    since: str  #: up to this time, no other image has used it


@dataclasses.dataclass
class RestoredLabel:
    node: str  #: host name
    label: str
    value: str | None  #: None if the node did not have it
    affected: list[str] = dataclasses.field(default_factory=list)  #: clauses on other services


@dataclasses.dataclass
class PointPart:
    """The fields that are known once the point in time has been found."""

    point_index: int = 0
    point_time: str = ""
    services: list[str] = dataclasses.field(default_factory=list)  #: the names of those requested
    sources: list[str] = dataclasses.field(default_factory=list)  #: the volumes and paths that they mounted then


@dataclasses.dataclass
class SurveyPart:
    used_volumes: list[str] = dataclasses.field(default_factory=list)  #: the local ones of the services that ran then
    bind_paths: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class SourcePart:
    """The fields that are known once the archive or the log has been opened."""

    source_cluster_id: str = ""


@dataclasses.dataclass
class SelectionPart:
    """The fields that are known once all checks have passed."""

    objects: list[ObjectOutcome] = dataclasses.field(default_factory=list)
    left_out: list[LeftOut] = dataclasses.field(default_factory=list)
    replaced: list[SwarmObject] = dataclasses.field(default_factory=list)
    resumed_nodes: list[str] = dataclasses.field(default_factory=list)
    lacking_tasks: list[str] = dataclasses.field(default_factory=list)
    still_missing: list[str] = dataclasses.field(default_factory=list)
    detached: list[str] = dataclasses.field(default_factory=list)
    in_the_way: list[Rival] = dataclasses.field(default_factory=list)
    newer_data: list[NewerData] = dataclasses.field(default_factory=list)
    data_users: dict[str, str] = dataclasses.field(default_factory=dict)
    labels: list[RestoredLabel] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class SettingsPart:
    """The fields that are known once a replay has applied the node and swarm settings."""

    nodes: list[ReplayedNode] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    settings: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass
class SuccessPart:
    changed: bool = False


@dataclasses.dataclass
class BringBackResult(SourcePart, PointPart, SurveyPart, SelectionPart, SettingsPart, SuccessPart):
    """The complete result of swarm_bring_back."""
