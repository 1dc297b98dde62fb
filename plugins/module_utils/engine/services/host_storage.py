# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volumes and task containers that one host really has. After a restore, the swarm's own view is out of date."""

from __future__ import annotations

import dataclasses
import functools
import posixpath
import typing as t

from ...encoding import Json
from ...errors import Refused
from .storage import LocalData, is_named

#: The option by which a module learns what other hosts have.
HOST_STORAGE: dict[str, t.Any] = {"host_storage": {"type": "list", "elements": "dict", "default": []}}


@dataclasses.dataclass(frozen=True)
class TaskContainer:
    """The container of a replicated task that has been started on a host."""

    service: str  #: ID
    slot: int
    task: str  #: ID
    node: str  #: the node ID that the host had then
    created: int  #: seconds since 1970
    running: bool


@dataclasses.dataclass(frozen=True)
class TaskMount:
    """A volume or a path to which the container of a task can write, or could before it ended."""

    service: str  #: ID
    task: str  #: ID
    created: int  #: the container, in seconds since 1970
    image: str
    target: str
    source: str


@dataclasses.dataclass(frozen=True)
class StandaloneMount:
    """A volume or a path to which a running container without a task can write."""

    container: str  #: name
    started: int  #: seconds since 1970
    kind: str  #: `volume` or `bind`
    source: str


@dataclasses.dataclass(frozen=True)
class DataCopy:
    """A volume or the source of a bind mount on one host. Times are in seconds since 1970, and 0 if they are unknown."""

    kind: str
    source: str
    is_empty: bool = False
    created: int = 0  #: only of a volume in the data root
    filled: int = 0  #: it has had content at least since then
    written: int = 0  #: the last change of its top level
    lineage: str = ""  #: see data/volumes/lineage.py, also for the next three
    replaced: t.Sequence[str] = ()
    chosen: int = 0
    chosen_for: t.Sequence[str] = ()
    claimed_by: t.Sequence[str] = ()  #: the tasks, as SERVICE.SLOT, for which a recovery point counts this copy
    is_in_use: bool = False  #: whether it has content, and a running container can write to it
    sampled_size: int = (
        0  #: bytes in its first files, if it was compared with another copy (data/volumes/successors.py)
    )
    oldest_file: int = 0  #: the birth of the oldest among those
    copied_from: t.Sequence[str] = ()  #: the volumes and paths whose files that comparison has found in it
    #: Bytes in a bound directory that has replaced the backed-up one. None for the original, and if it has very many files.
    replacement_size: int | None = None
    emptied: int = 0  #: it has been empty at least since then
    is_file: bool = False  #: whether a bind mount has a single file

    def has_replaced(self, size: int) -> bool:
        """Whether a directory with this many bytes was deleted, and the present one has less than half as many."""
        return self.replacement_size is not None and 2 * self.replacement_size < size

    @property
    def since(self) -> int:
        """The earliest time at which the copy is known to have existed."""
        return self.created or self.filled


@dataclasses.dataclass(frozen=True)
class HostStorage:
    """The storage of one host, as swarm_storage_info returns it."""

    hostname: str
    node_id: str = ""  #: empty while the engine is down, locked or in no swarm
    volumes: t.Sequence[str] = ()
    paths: t.Sequence[str] = ()  #: the requested paths that have data
    shared: t.Sequence[str] = ()  #: volumes and directories on shared storage
    tasks: t.Sequence[TaskContainer] = ()
    containers: t.Sequence[str] = ()  #: names of the running standalone containers
    #: Its local volumes, and the paths that were requested, are bound by a task's container or have a lineage.
    copies: t.Sequence[DataCopy] = ()
    guarded: t.Sequence[str] = ()  #: the volumes that cannot be mounted until a restore brings their data
    undecided: t.Sequence[str] = ()  #: the volumes and paths on which a restore has found other content than their copy
    #: The mounts of its task containers, for the targets at which a service had data that no container uses now.
    changed_mounts: t.Sequence[TaskMount] = ()
    standalone_mounts: t.Sequence[StandaloneMount] = ()

    @classmethod
    def from_facts(cls, facts: Json) -> HostStorage:
        try:
            tasks = [TaskContainer(**task) for task in facts["tasks"]]
            copies = [DataCopy(**copy) for copy in facts.get("copies") or ()]
            mounts = [TaskMount(**mount) for mount in facts.get("changed_mounts") or ()]
            standalone = [StandaloneMount(**mount) for mount in facts.get("standalone_mounts") or ()]
            parsed = {"tasks": tasks, "copies": copies, "changed_mounts": mounts, "standalone_mounts": standalone}
            return cls(**{**facts, **parsed})
        except (KeyError, TypeError) as error:
            remedy = "Pass the value 'storage' that swarm_storage_info returns for each host"
            raise Refused("read host_storage", f"an entry has the wrong form ({error})", remedy) from error

    def containers_of(self, service_id: str, slot: int) -> list[TaskContainer]:
        return [container for container in self.tasks if (container.service, container.slot) == (service_id, slot)]

    def has(self, data: t.Iterable[LocalData]) -> bool:
        """Whether this host has all of this data. Beside other data, a directory on its shared storage may be empty."""
        parts = list(data)
        lacking = [part for part in parts if not self.holds(part)]
        return not lacking or (lacking != parts and all(map(self.is_shared, lacking)))

    @property
    def former_ids(self) -> set[str]:
        """The node IDs under which this host has run tasks."""
        return {container.node for container in self.tasks}

    @functools.cached_property
    def stored(self) -> dict[LocalData, DataCopy]:
        """The volumes of this host, and the paths that were inspected."""
        listed = [DataCopy("volume", name) for name in self.volumes]
        found = {LocalData(copy.kind, posixpath.normpath(copy.source)): copy for copy in (*listed, *self.copies)}
        for path in self.paths:
            data = LocalData("bind mount", posixpath.normpath(path))
            if data not in found or found[data].is_empty:  # a plan has added what it will restore
                found[data] = DataCopy(data.kind, data.source)
        return found

    def copy_of(self, data: LocalData) -> DataCopy | None:
        return self.stored.get(LocalData(data.kind, posixpath.normpath(data.source)))

    def holds(self, data: LocalData) -> bool | None:
        """Whether this host has a volume, or content at a path. None for a path that was not inspected, or a template."""
        copy = self.copy_of(data)
        if copy is not None:
            return data.kind == "volume" or not copy.is_empty
        return False if data.kind == "volume" and "{{" not in data.source else None

    def is_undecided(self, data: LocalData) -> bool:
        return posixpath.normpath(data.source) in self.undecided

    def is_shared(self, data: LocalData) -> bool:
        return is_named(data.source, self.shared)
