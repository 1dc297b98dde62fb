# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of swarm_data_move and swarm_data_handover."""

from __future__ import annotations

import dataclasses

from ..workloads.move_record import Move


@dataclasses.dataclass(frozen=True)
class InspectedData:
    """A volume or a bind mount on a node from which, or to which, it may move."""

    kind: str
    source: str
    problem: str = ""  #: why it cannot take part in a move, with the remedy; the other fields are empty then
    path: str = ""  #: of its content, without symbolic links
    mount: str = ""  #: the mount point at or above that path
    exists: bool = False
    has_content: bool = False
    size: int = 0  #: allocated bytes: of the data on a source, and of an unfinished copy on a target
    disk: int = 0  #: identifies its file system
    room: int = 0  #: bytes that may be written there
    options: dict[str, str] = dataclasses.field(default_factory=dict)
    users: dict[str, str] = dataclasses.field(default_factory=dict)  #: the service ID of each container, by name


@dataclasses.dataclass(frozen=True)
class Origin:
    """What the target learns about one volume or bind mount of the source."""

    is_directory: bool
    has_selinux_labels: bool
    labels: dict[str, str]
    lineage: str
    parents: list[str] = dataclasses.field(default_factory=list)  #: see data/volumes/parent_directories.py


@dataclasses.dataclass(frozen=True)
class CopyProgress:
    activity: str
    copied: int = 0  #: bytes


@dataclasses.dataclass(frozen=True)
class DataMoveResult:
    changed: bool = True
    done: bool = True  #: False while a copy runs
    data: list[InspectedData] = dataclasses.field(default_factory=list)
    lacking: dict[str, str] = dataclasses.field(default_factory=dict)  #: the problem of each missing image and path
    certificate: str = ""
    address: str = ""
    port: int = 0
    origins: list[Origin] = dataclasses.field(default_factory=list)
    route_problem: str = ""
    progress: CopyProgress | None = None
    set_aside: list[str] = dataclasses.field(default_factory=list)
    empty_paths: list[str] = dataclasses.field(default_factory=list)  #: required paths without files of their own
    lost: list[str] = dataclasses.field(default_factory=list)  #: data of an unfinished move that its source lacks
    rewritten: list[str] = dataclasses.field(default_factory=list)  #: data that got new files after it was set aside


@dataclasses.dataclass(frozen=True)
class HandoverResult:
    changed: bool = True
    done: bool = True
    notes: list[str] = dataclasses.field(default_factory=list)  #: warnings for the report
    move: Move | None = None  #: as it is recorded after the step
