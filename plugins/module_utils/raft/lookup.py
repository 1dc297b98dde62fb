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
from .history import committed_entries
from .objects import actions_of
from .protobuf import Region
from .seal import DecryptionFailed, RaftKeys
from .snapshot import messages_in, newest_snapshot
from .workloads import api_service, api_task

#: TaskState in moby/swarmkit api/types.proto.
_RUNNING = 512
_COMPLETE = 576
_SHUTDOWN = 640
_FAILED = 704


@dataclasses.dataclass(frozen=True)
class PastTask:
    """A task that a swarm has, or had.

    Attributes:
        created: Nanoseconds since 1970.
        has_run: Whether it had a container on its node, and so may have written data there.
        retired: Index of the log entry since which it should no longer run; 0 while it should.
    """

    service_id: str
    service_name: str
    slot: int
    node_id: str
    created: int
    has_run: bool
    retired: int


@dataclasses.dataclass
class Lookup:
    """The tasks, host names and digests that look_up() found.

    Attributes:
        hostnames: By node ID, removed nodes included.
        digests: By object ID: of the value of a secret or config, or of the registry login of a service. Empty where there is
            none. A weak password can be guessed from its digest, so these are never shown.
    """

    tasks: list[PastTask] = dataclasses.field(default_factory=list)
    hostnames: dict[str, str] = dataclasses.field(default_factory=dict)
    digests: dict[str, bytes] = dataclasses.field(default_factory=dict, repr=False)


def look_up(state_dir: Path, keys: RaftKeys, service_names: t.Container[str], *, is_led: bool = False) -> Lookup:
    """Read host names, object digests, and the tasks of the named services from a raft store.

    With `is_led` the store belongs to a running manager with a leader, so its last entries count as committed.
    """
    found = Lookup()
    tasks: dict[str, PastTask] = {}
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
        elif kind == "tasks" and written.part(8).part(1).text() in service_names:
            tasks[object_id] = _task(written, index, action == "remove", tasks.get(object_id))
    found.tasks = list(tasks.values())
    return found


def last_workloads(state_dir: Path, keys: RaftKeys) -> list[tuple[Json, list[Json]]]:
    """Return each service with its tasks, in the form of the Engine API. A removed service is as it was at its removal."""
    services: dict[str, Json] = {}
    tasks: dict[str, dict[str, Json]] = collections.defaultdict(dict)
    removed = set()
    for dummy, action, kind, written in _writes(state_dir, keys, False):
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
    )


def _writes(state_dir: Path, keys: RaftKeys, is_led: bool) -> t.Iterator[tuple[int, str, str, Region]]:
    """Yield the index, action, kind and message of each object in the snapshot, then in the whole log. An object's last one is current."""
    snapshot = newest_snapshot(state_dir)
    for kind, written in messages_in(snapshot, keys):
        yield snapshot.index, "create", kind, written
    for index, sealed in committed_entries(state_dir, is_led):
        try:
            request = keys.open(sealed)
        except DecryptionFailed:  # written before autolock was switched
            continue
        for action, kind, written in actions_of(request):
            yield index, action, kind, written
