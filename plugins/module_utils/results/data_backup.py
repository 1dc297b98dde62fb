# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_data_backup."""

from __future__ import annotations

import dataclasses

from ..data.files.routes import Waypoint
from .steps import Step


@dataclasses.dataclass(frozen=True)
class StoredData:
    """A volume or a bind mount in the repository."""

    kind: str
    source: str
    method: str
    created: str
    snapshot: str  #: restic before 0.17 reports only the beginning of an ID
    entry: str  #: the file or directory at the top of the snapshot
    size: int  #: bytes of content
    allocated: int  #: bytes on the disk of the node
    owner: str  #: `UID:GID` of its root
    mode: int  #: permissions of its root
    options: dict[str, str]  #: of the volume
    labels: dict[str, str]  #: of the volume
    parents: list[str] = dataclasses.field(default_factory=list)  #: see data/volumes/parent_directories.py
    selinux_label: str = ""  #: of its root
    files: int | None = None  #: regular files in the snapshot; None for a dump, and before release 1.3.0
    route: list[Waypoint] = dataclasses.field(default_factory=list)  #: of a path that has a symbolic link in it
    mount_point: str = ""  #: of its file system; empty for network storage, and before release 1.4.0
    directories: list[str] = dataclasses.field(default_factory=list)  #: see data/files/identity.py
    last_change: int = 0  #: a ctime that the original had reached, in seconds since 1970; 0 before release 1.4.0


@dataclasses.dataclass(frozen=True)
class StoredImage:
    id: str
    snapshot: str
    size: int


@dataclasses.dataclass(frozen=True)
class PauseSpan:
    containers: list[str]  #: names
    ended: float  #: seconds since 1970
    seconds: float


@dataclasses.dataclass
class DataBackupResult:
    """What a node has stored. A failed run returns it too."""

    stored: list[StoredData] = dataclasses.field(default_factory=list)
    images: list[StoredImage] = dataclasses.field(default_factory=list)
    unsavable_images: list[str] = dataclasses.field(default_factory=list)  #: optional ones, by ID
    skipped_images: dict[str, str] = dataclasses.field(default_factory=dict)  #: the problem of each extra one, by ID
    added: int = 0  #: bytes that were new to the repository, before compression
    paused: float = 0.0  #: seconds of the longest pause
    pauses: list[PauseSpan] = dataclasses.field(default_factory=list)
    unpaused: list[str] = dataclasses.field(default_factory=list)  #: the sources that proved to need no pause
    new_sizes: list[int] = dataclasses.field(default_factory=list)  #: bytes of each group, if they were only measured
    notes: list[str] = dataclasses.field(default_factory=list)
    steps: list[Step] = dataclasses.field(default_factory=list)
    changed: bool = True
