# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look up in a raft store what the Engine API does not return: where removed tasks ran, and whether secret values are equal."""

from __future__ import annotations

import collections
import dataclasses
import hashlib
import typing as t
from pathlib import Path

from ..encoding import Json
from ..errors import Refused
from .history import committed_entries, committed_log
from .objects import actions_of
from .protobuf import Region
from .seal import DecryptionFailed, RaftKeys
from .snapshot import checked_snapshot, messages_in, newest_snapshot, oldest_snapshot, snapshots
from .store import CHANGES
from .workloads import api_mounts, api_service, api_task

#: TaskState in moby/swarmkit api/types.proto.
_STARTING = 448
_RUNNING = 512
_COMPLETE = 576
_SHUTDOWN = 640
_FAILED = 704
#: In place of an action, for an object that existed already.
_STORED = "stored"


@dataclasses.dataclass(frozen=True)
class PastTask:
    """A task that a swarm has, or had.

    Attributes:
        created: Nanoseconds since 1970.
        has_run: Whether it had a container on its node, and so may have written data there.
        retired: Index of the log entry since which it should no longer run; 0 while it should.
        has_started: Like `has_run`, but also true if its container never became healthy.
    """

    service_id: str
    service_name: str
    slot: int
    node_id: str
    created: int
    has_run: bool
    retired: int
    has_started: bool = False
    image: str = ""
    mounts: t.Sequence[Json] = ()


@dataclasses.dataclass(frozen=True)
class ServiceVersion:
    """The mounts that a service has had from a log entry on. A removed service has none."""

    index: int  #: 0 if the version is older than the log
    mounts: t.Sequence[Json]


@dataclasses.dataclass
class Lookup:
    """The tasks, host names and digests that look_up() found.

    Attributes:
        hostnames: By node ID, removed nodes included.
        digests: By object ID: of the value of a secret or config, or of the registry login of a service. Empty where there is
            none. A weak password can be guessed from its digest, so these are never shown.
        versions: By service name, oldest first.
    """

    tasks: list[PastTask] = dataclasses.field(default_factory=list)
    hostnames: dict[str, str] = dataclasses.field(default_factory=dict)
    digests: dict[str, bytes] = dataclasses.field(default_factory=dict, repr=False)
    versions: dict[str, list[ServiceVersion]] = dataclasses.field(default_factory=dict)


def look_up(state_dir: Path, keys: RaftKeys, service_names: t.Container[str], *, is_led: bool = False) -> Lookup:
    """Read host names, object digests, and the tasks of the named services from a raft store.

    With `is_led` the store belongs to a running manager with a leader, so its last entries count as committed.
    """
    found = Lookup()
    tasks: dict[str, PastTask] = {}
    stored: dict[str, ServiceVersion] = {}
    for index, action, kind, written in _writes(state_dir, keys, is_led):
        object_id = written.part(1).text()
        spec = written.part(3)
        if kind == "nodes":
            found.hostnames[object_id] = written.part(4).part(1).text()
        elif kind in ("secrets", "configs"):
            found.digests[object_id] = _digest(spec.part(2))
        elif kind == "services":
            # ServiceSpec{task=2{container=1{pull_options=10{registry_auth=64}}}}
            found.digests[object_id] = _digest(spec.part(2).part(1).part(10).part(64))
            name = spec.part(1).part(1).text()
            versions = found.versions.setdefault(name, [])
            version = _version(index, action, written)
            if action == _STORED:
                stored[name] = version
            elif not versions or version.mounts != versions[-1].mounts:
                versions.append(version)
        elif kind == "tasks" and written.part(8).part(1).text() in service_names:
            tasks[object_id] = _task(written, index, action == "remove", tasks.get(object_id))
    found.tasks = list(tasks.values())
    found.versions = {name: _with_snapshot(versions, stored.get(name)) for name, versions in found.versions.items()}
    return found


def _version(index: int, action: str, written: Region) -> ServiceVersion:
    container = written.part(3).part(2).part(1)
    return ServiceVersion(index, [] if action == "remove" else api_mounts(container))


def _with_snapshot(versions: list[ServiceVersion], stored: ServiceVersion | None) -> list[ServiceVersion]:
    """Add the version in the snapshot as the oldest one, unless the log has an older one."""
    if stored is None or (versions and versions[0].index <= stored.index):
        return versions
    return [dataclasses.replace(stored, index=0), *versions]


def last_workloads(state_dir: Path, keys: RaftKeys, until: int | None = None) -> list[tuple[Json, list[Json]]]:
    """Return each service with its tasks, in the form of the Engine API. A removed service is as it was at its removal.

    `until` is the index of the last log entry that counts.
    """
    services: dict[str, Json] = {}
    tasks: dict[str, dict[str, Json]] = collections.defaultdict(dict)
    removed = set()
    writes = _writes(state_dir, keys, False) if until is None else writes_until(state_dir, keys, until)
    for dummy, action, kind, written in writes:
        object_id = written.part(1).text()
        if kind == "services":
            services[object_id] = api_service(written)
            if action == "remove":
                removed.add(object_id)
        elif kind == "tasks" and written.part(4).text() not in removed:
            own = tasks[written.part(4).text()]
            own[object_id] = api_task(written)
            if action == "remove":
                del own[object_id]
    return [(service, list(tasks[key].values())) for key, service in services.items()]


def _digest(value: Region) -> bytes:
    return hashlib.sha256(value.octets()).digest() if len(value) else b""


def _task(written: Region, index: int, is_removed: bool, before: PastTask | None) -> PastTask:
    """Parse a Task{meta=2{created_at=2}, service_id=4, slot=5, node_id=6, status=9{state=2, container=5}, desired_state=10}."""
    created = written.part(2).part(2)
    status = written.part(9)
    state = status.integer(2)
    if before is None and state == _SHUTDOWN:  # its life is not in the log
        has_run = len(status.part(5).part(1)) > 0
    else:
        has_run = state in (_RUNNING, _COMPLETE, _FAILED) or (before is not None and before.has_run)
    container = written.part(3).part(1)
    retired = 0
    if is_removed or written.integer(10) > _COMPLETE:
        retired = before.retired if before and before.retired else index
    return PastTask(
        service_id=written.part(4).text(),
        service_name=written.part(8).part(1).text(),
        slot=written.integer(5),
        node_id=written.part(6).text(),
        created=created.integer(1) * 10**9 + created.integer(2),
        has_run=has_run,
        retired=retired,
        has_started=has_run or state == _STARTING or (before is not None and before.has_started),
        image=container.part(1).text(),
        mounts=before.mounts if before else api_mounts(container),
    )


def _writes(state_dir: Path, keys: RaftKeys, is_led: bool) -> t.Iterator[tuple[int, str, str, Region]]:
    """Yield the index, action, kind and message of each object in the snapshot, then in the whole log. An object's last one is current."""
    snapshot = newest_snapshot(state_dir)
    for kind, written in messages_in(snapshot, keys):
        yield snapshot.index, _STORED, kind, written
    for index, sealed in committed_entries(state_dir, is_led):
        try:
            request = keys.open(sealed)
        except DecryptionFailed:  # written before autolock was switched
            continue
        for action, kind, written in actions_of(request):
            yield index, action, kind, written


def writes_until(state_dir: Path, keys: RaftKeys, last: int) -> t.Iterator[tuple[int, str, str, Region]]:
    """Yield the index, action, kind and message of the writes that give the state after the entry `last`.

    If all snapshots are newer, the oldest one supplies the objects that the log does not mention. An object whose first
    entry is a later update has an unknown state. That update is yielded with the action `unknown`.

    Raises:
        Refused: The log lacks entries that this needs, or they are sealed with a former key.
    """
    earlier = {index: path for index, path in snapshots(state_dir).items() if index <= last}
    snapshot = checked_snapshot(earlier[max(earlier)]) if earlier else oldest_snapshot(state_dir)
    for kind, written in messages_in(snapshot, keys) if earlier else ():
        yield snapshot.index, _STORED, kind, written
    seen = set()
    for index, request in _requests(state_dir, keys, *sorted((last, snapshot.index))):
        for action, kind, written in actions_of(request):
            object_id = written.part(1).text()
            if index <= last:
                if not earlier or index > snapshot.index or action == "remove":
                    yield index, action, kind, written
            elif object_id not in seen and action != "create":
                yield 0, _STORED if action == "remove" else "unknown", kind, written
            seen.add(object_id)
    for kind, written in () if earlier else messages_in(snapshot, keys):
        if written.part(1).text() not in seen:
            yield 0, _STORED, kind, written


def _requests(state_dir: Path, keys: RaftKeys, after: int, last: int) -> t.Iterator[tuple[int, Region]]:
    """Yield the readable changes up to the entry `last`. Raises Refused unless they include all that follow the entry `after`."""
    reached = after
    for entry in committed_log(state_dir):
        if entry.index > last:
            break
        if entry.type == CHANGES and len(entry.sealed):
            try:
                yield entry.index, keys.open(entry.sealed)
            except DecryptionFailed:  # written before autolock was switched
                continue
        if entry.index == reached + 1:
            reached += 1
    if reached < last:
        raise Refused("read the raft log", f"it no longer has entry {reached + 1}", "Use an older archive")
