# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the versions of services, the lives of their tasks, and what they depend on, while history() reads a raft log.

Field numbers are those of moby/swarmkit api/objects.proto and api/types.proto. All times are seconds by the leader's clock.
"""

from __future__ import annotations

import collections
import dataclasses
import hashlib
import typing as t

from ..history import STACK
from ..protobuf import Region
from ..specs import Value, fields_of

#: Indexes of a spec that is older than the log, and of the previous spec that a service carries beside that one.
BEFORE_LOG = 0
PREVIOUS = -1
#: The index of what has not happened.
NEVER = 1 << 64
_RUNNING = 512
_COMPLETE = 576
_FAILED = 704
_REJECTED = 768
_PAUSED = 2


@dataclasses.dataclass
class TimedSpec:
    """The spec that a service had from one log entry to another."""

    service_id: str
    index: int
    time: int
    fields: dict[str, Value]
    spec_version: int
    until: int = NEVER  #: index of the entry that changed or removed it
    until_time: int = 0
    has_failed: bool = False  #: whether its update was paused when the log began

    @property
    def stack(self) -> str:
        return str(self.fields.get(f"labels.{STACK}", ""))


@dataclasses.dataclass
class TaskLife:
    """When a task was created, began to run and ended."""

    position: int | str  #: its slot or, in a global service, its node
    spec_version: int
    created: int | None  #: index; None if that is before the log
    created_time: int
    started: int = NEVER
    started_time: int = 0
    ended: int = NEVER  #: index of the entry in which it ended, or was told to
    ended_time: int = 0
    has_failed: bool = False  #: whether it has failed or was rejected before it could run
    has_exited: bool = False  #: whether its process has ended without being told to
    is_complete: bool = False  #: whether that was with status 0


@dataclasses.dataclass
class Dependency:
    """A secret, config or network."""

    kind: str
    name: str
    stack: str
    content: bytes = dataclasses.field(repr=False)  #: a hash of the value of a secret or config
    created: int
    removed: int = NEVER

    def exists_at(self, index: int) -> bool:
        return self.created <= max(index, BEFORE_LOG) < self.removed


class Timeline:
    """What a raft log tells about the services. A service keeps its versions if it is removed and created again.

    Args:
        temporary_labels: A spec with one of these labels is a temporary change, and no version of its own.
    """

    def __init__(self, temporary_labels: t.Iterable[str] = ()) -> None:
        self._temporary = [f"labels.{label}" for label in temporary_labels]
        self.time = 0  #: of the last dated entry
        self.versions: dict[str, list[TimedSpec]] = {}  #: by name
        self.tasks: dict[str, dict[str, TaskLife]] = collections.defaultdict(dict)  #: by service ID and task ID
        self.dependencies: dict[str, Dependency] = {}  #: by ID
        self.node_labels: dict[str, list[tuple[int, dict[str, Value]]]] = {}  #: by node ID, each with its index
        self.hostnames: dict[str, str] = {}  #: by node ID
        self._undated: list[TimedSpec] = []

    def forget(self) -> None:
        """Drop everything, because the log has a gap."""
        for known in (self.versions, self.tasks, self.dependencies, self.node_labels, self.hostnames):
            known.clear()

    def record(self, index: int, action: str, kind: str, message: Region) -> None:
        """Take note of a change. The action `found` stands for an object of a snapshot."""
        if action in ("create", "update"):
            self.time = message.part(2).part(3).integer(1) or self.time
            while self._undated:  # Swarm stops the tasks of a removed service at once
                self._undated.pop().until_time = self.time
        if kind == "services":
            self._record_service(index, action, message)
        elif kind == "tasks":
            self._record_task(index, action, message)
        elif kind == "nodes":
            self._record_node(index, action, message)
        elif kind in ("secrets", "configs", "networks"):
            self._record_dependency(index, action, kind, message)

    def _record_service(self, index: int, action: str, message: Region) -> None:
        fields = _service_fields(message.part(3))
        service_id = message.part(1).text()
        versions = self.versions.setdefault(str(fields.get("name", "")), [])
        version = TimedSpec(service_id, index, self.time, fields, message.part(10).integer(1))
        if action == "create":
            versions.append(version)
        elif not versions or versions[-1].service_id != service_id:
            # A user's update clears UpdateStatus, and Swarm's own updates set it.
            if action != "update" or 5 in message.last:
                version.index = BEFORE_LOG
                version.has_failed = message.part(5).integer(1) == _PAUSED
                version.time = message.part(5).part(2).integer(1) or message.part(2).part(3).integer(1)
            if 6 in message.last:
                previous = _service_fields(message.part(6))
                spec_version = message.part(11).integer(1)
                versions.append(TimedSpec(service_id, PREVIOUS, 0, previous, spec_version, version.index, version.time))
            versions.append(version)
        elif fields != versions[-1].fields and not any(label in fields for label in self._temporary):
            versions[-1].until = index
            versions[-1].until_time = self.time
            versions.append(version)
        if action == "remove":
            versions[-1].until = index
            versions[-1].until_time = self.time
            self._undated.append(versions[-1])

    def _record_task(self, index: int, action: str, message: Region) -> None:
        tasks = self.tasks[message.part(4).text()]
        task_id = message.part(1).text()
        is_new = task_id not in tasks
        if is_new:
            position = message.integer(5) or message.part(6).text()
            created = index if action == "create" else None
            tasks[task_id] = TaskLife(
                position, message.part(14).integer(1), created, message.part(2).part(2).integer(1)
            )
        task = tasks[task_id]
        if task.ended != NEVER:
            return
        status = message.part(9)
        state = status.integer(2)
        # For a state from before this entry: when a manager applied it, else the clock of the task's node.
        reported = status.part(8).integer(1) or status.part(1).integer(1)
        if state == _RUNNING and task.started == NEVER:
            task.started = BEFORE_LOG if is_new else index
            task.started_time = reported if is_new else self.time
        if state > _RUNNING or message.integer(10) > _COMPLETE or action == "remove":
            task.ended = index
            task.ended_time = reported if is_new and state > _RUNNING else self.time
            task.has_exited = state in (_COMPLETE, _FAILED)
            task.has_failed = state in (_FAILED, _REJECTED) and task.started == NEVER
            task.is_complete = state == _COMPLETE

    def _record_node(self, index: int, action: str, message: Region) -> None:
        node_id = message.part(1).text()
        if action == "remove":
            self.node_labels.pop(node_id, None)
            return
        self.hostnames[node_id] = message.part(4).part(1).text()
        fields = fields_of("nodes", message.part(3))
        labels = {path: value for path, value in fields.items() if path.startswith("labels.")}
        known = self.node_labels.setdefault(node_id, [])
        if not known or known[-1][1] != labels:
            known.append((index if known or action == "create" else PREVIOUS, labels))

    def _record_dependency(self, index: int, action: str, kind: str, message: Region) -> None:
        object_id = message.part(1).text()
        if object_id not in self.dependencies:
            spec = message.part(3)
            labels = {label.part(1).text(): label.part(2).text() for label in spec.part(1).parts(2)}
            content = b"" if kind == "networks" else hashlib.sha256(spec.part(2).octets()).digest()
            created = index if action == "create" else BEFORE_LOG
            name = spec.part(1).part(1).text()
            self.dependencies[object_id] = Dependency(kind, name, labels.get(STACK, ""), content, created)
        if action == "remove":
            self.dependencies[object_id].removed = index

    def version_at(self, name: str, index: int) -> TimedSpec | None:
        """Return the version that a service had after a log entry; None if it did not exist."""
        return next(
            (version for version in self.versions.get(name, ()) if version.index <= index < version.until), None
        )

    def current(self, name: str) -> TimedSpec | None:
        """Return the version that a service has at the end of the log; None if it does not exist."""
        return self.version_at(name, NEVER - 1)

    def references(self, version: TimedSpec) -> dict[str, Dependency | None]:
        """Return the secrets, configs and networks of a spec by ID. None stands for one that is not in the log."""
        ids = []
        for path, value in version.fields.items():
            if path.startswith(("secrets.", "configs.")) and path.endswith(".id"):
                ids.append(str(value))
            elif path.startswith("networks."):
                ids.append(path.split(".")[1])
        return {object_id: self.dependencies.get(object_id) for object_id in ids}


def _service_fields(spec: Region) -> dict[str, Value]:
    """Return the fields of a service, without those that change in a restart or with each login to the registry."""
    fields = fields_of("services", spec)
    return {path: value for path, value in fields.items() if path not in ("force_update", "registry_login")}
