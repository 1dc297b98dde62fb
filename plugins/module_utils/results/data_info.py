# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts that swarm_info gathers for data backups."""

from __future__ import annotations

import dataclasses

from ..data.files.routes import Waypoint
from ..data.volumes.lineage import Lineage
from ..data.volumes.lock import Holder
from ..engine.model import Task
from ..engine.services.activity import Activity
from ..engine.services.host_storage import HostStorage
from ..engine.services.stray_labels import StrayLabel


@dataclasses.dataclass(frozen=True)
class VolumeInfo:
    """A volume of one engine. Those that this collection has created for its own work are left out."""

    name: str
    obstacle: str = ""  #: why it cannot be backed up, such as `network volume`; empty if it can
    containers: list[str] = dataclasses.field(default_factory=list)  #: names of the running containers that mount it
    path: str = ""  #: of its content, without symbolic links; empty with an obstacle
    is_deleted: bool = False  #: whether the engine still lists it, although its directory was deleted


@dataclasses.dataclass(frozen=True)
class StandaloneWriter:
    """A writable mount of a container that belongs to no service."""

    container: str
    volume: str  #: empty for a bind mount
    path: str  #: without symbolic links


@dataclasses.dataclass(frozen=True)
class StandaloneContainer:
    name: str
    image: str
    mounts: list[ContainerMount]


@dataclasses.dataclass(frozen=True, order=True)
class ContainerMount:
    source: str  #: the name of a volume, or a path of the host
    target: str
    read_only: bool

    def __str__(self) -> str:
        return f"{self.source}:{self.target}{':ro' if self.read_only else ''}"


@dataclasses.dataclass(frozen=True)
class AnonymousMount:
    """An anonymous volume with content, which a running task has where it may be mistaken for stored data."""

    service_id: str
    volume: str
    target: str
    size: int  #: bytes; a lower bound if it has very many files


@dataclasses.dataclass(frozen=True)
class ImageInfo:
    id: str
    names: list[str]  #: its tags, and its `name@digest` in registries
    services: list[str]  #: IDs of the services whose containers on this host have it
    size: int = 0  #: bytes in the image store
    #: In the containerd store, the repositories from which it was pulled or to which it was pushed. None if unknown.
    repositories: list[str] | None = None


@dataclasses.dataclass(frozen=True)
class Replica:
    """Where a slot of a service runs, or ran last."""

    slot: int  #: 0 in a global service
    node_id: str  #: empty if it has never started
    task: str = ""  #: ID of its task, if that is running


@dataclasses.dataclass(frozen=True)
class Revision:
    """Short digests that show whether a service has changed."""

    spec: str = ""  #: of its container, apart from the secrets
    secrets: str = ""  #: of their IDs
    #: Like these two, but independent of IDs and of the order of mounts. Empty before release 1.4.0.
    normal_spec: str = ""
    secret_names: str = ""


@dataclasses.dataclass(frozen=True)
class ServiceDataInfo:
    id: str
    stack: str
    image: str
    user: str
    settings: dict[str, str]  #: the labels quorate.swarm.backup.NAME, by NAME
    replicas: list[Replica]
    environment: dict[str, str] = dataclasses.field(default_factory=dict)  #: the variables that say where its data is
    tasks: list[Task] = dataclasses.field(default_factory=list)  #: with the ended ones, if it has mounts
    activity: Activity = Activity.RUNNING
    runs_to_completion: bool = False  #: whether it is a job of any kind, which may be a guess
    may_change_nodes: bool = False  #: whether it is a declared job or a presumed one-shot job
    revision: Revision = Revision()
    has_just_crashed: bool = False  #: whether it may be running only between two crashes
    stray_labels: list[StrayLabel] = dataclasses.field(default_factory=list)
    registry_directory: str = ""  #: see engine/services/registry_service.py
    is_registry_cache: bool = False
    may_have_finished: bool = False  #: see engine/services/activity.py


@dataclasses.dataclass(frozen=True)
class DataInfo:
    volumes: list[VolumeInfo]
    images: list[ImageInfo]
    keeps_digests: bool  #: whether the engine uses the containerd image store
    services: list[ServiceDataInfo]  #: on a manager only
    lineages: list[Lineage] = dataclasses.field(default_factory=list)  #: of the volumes and paths that exist
    #: The real path of each source of a bind mount that has a symbolic link in it.
    links: dict[str, str] = dataclasses.field(default_factory=dict)
    writers: list[StandaloneWriter] = dataclasses.field(default_factory=list)
    lock: Holder | None = None  #: the run that has the data lock of the host
    storage: HostStorage | None = None
    #: The remote (data/files/network.py) of each network volume by its name, and of each network file system by its mount point.
    remotes: dict[str, str] = dataclasses.field(default_factory=dict)
    #: For each read-only bind mount of a task's container, why it is backed up only by name; empty if it needs none.
    read_only_paths: dict[str, str] = dataclasses.field(default_factory=dict)
    #: For each of these that has no file outside other mounts and volumes, the real paths of those.
    bare_parents: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    standalone: list[StandaloneContainer] = dataclasses.field(default_factory=list)  #: those that are started
    #: Of the paths that tasks mount, and those of bound volumes.
    routes: dict[str, list[Waypoint]] = dataclasses.field(default_factory=dict)
    postgresql_volumes: list[str] = dataclasses.field(default_factory=list)
    anonymous_mounts: list[AnonymousMount] = dataclasses.field(default_factory=list)
