# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volumes and task containers that one host really has. After a restore, the swarm's own view is out of date."""

from __future__ import annotations

import dataclasses
import typing as t

from ..errors import Refused
from .model import Json
from .storage import LocalData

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
class HostStorage:
    """What swarm_storage_info returns."""

    hostname: str
    node_id: str = ""  #: empty while the engine is down, locked or in no swarm
    volumes: t.Sequence[str] = ()
    paths: t.Sequence[str] = ()  #: the requested paths that have data
    shared: t.Sequence[str] = ()  #: volumes and directories on shared storage
    tasks: t.Sequence[TaskContainer] = ()
    containers: t.Sequence[str] = ()  #: names of the running standalone containers

    @classmethod
    def from_facts(cls, facts: Json) -> HostStorage:
        try:
            return cls(**{**facts, "tasks": [TaskContainer(**task) for task in facts["tasks"]]})
        except (KeyError, TypeError) as error:
            remedy = "Pass the value 'storage' that swarm_storage_info returns for each host"
            raise Refused("read host_storage", f"an entry has the wrong form ({error})", remedy) from error

    def containers_of(self, service_id: str, slot: int) -> list[TaskContainer]:
        return [each for each in self.tasks if (each.service, each.slot) == (service_id, slot)]

    def has(self, data: t.Iterable[LocalData]) -> bool:
        return all(each.source in (self.volumes if each.kind == "volume" else self.paths) for each in data)
