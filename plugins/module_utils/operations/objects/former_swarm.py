# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what a swarm contained, from an archive or from the raft log of this manager.

A private engine gets a copy of the store with the removed objects put back, and returns them through the Engine API. So no code
of ours translates a spec.
"""

from __future__ import annotations

import contextlib
import shutil
import typing as t
from pathlib import Path, PosixPath

from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import Task
from ...engine.private import require_programs
from ...engine.services.activity import Activity, activity_of
from ...errors import BadArchive
from ...file_names import NODE_KEY
from ...module import Host
from ...raft.lookup import Lookup, last_workloads, look_up
from ...raft.past import PastObject, PastState, past_objects, put_back, state_at
from ...raft.point_in_time import find_point
from ...raft.reached_point import LogPoint
from ...raft.store import RaftContents, position
from ...state.facts import check_state
from ...state.node_keys import fitting_key, open_node_key, parse_node_key, parse_unlock_keys, raft_keys
from ...wait import wait_for
from ...workloads.overrides.registry import overrides_of
from ..backups.check import open_in_work_folder
from ..backups.drill import Drill, create_drill_folder

Objects = dict[str, list[Json]]
Result = t.TypeVar("Result")
#: As a point in time: the end of the log.
LATEST = "latest"


def _has_spec(kind: str, dummy: str) -> bool:
    return kind in ("services", "networks")


class _NamedPath(PosixPath):
    """The path of a temporary copy, which messages show by the name of its original."""

    shown: str | None = None

    def __format__(self, spec: str) -> str:
        return format(self.shown or str(self), spec)


class FormerSwarm:
    """A copy of a manager's state directory.

    Attributes:
        objects: All that its store knows, by ID, removed ones included. Services and networks have their specs.
    """

    def __init__(self, copy: Path, unlock_key: bytes | None, cluster_id: str, folder: Path) -> None:
        self.cluster_id = cluster_id
        self._copy = copy
        self._unlock_key = unlock_key
        self._folder = folder
        self._node_key = parse_node_key((copy / NODE_KEY).read_bytes())
        self._keys = raft_keys(self._node_key, unlock_key)
        self.objects = past_objects(copy, self._keys, _has_spec)
        self._until: int | None = None

    def go_back(self, at: str) -> tuple[LogPoint, PastState]:
        """Return the swarm at a point in time, to which the values and activities refer from now on. Raises Refused."""
        at = str(position(self._copy).commit_index) if at == LATEST else at
        point = find_point(self._copy, self._keys, at, is_cut=False)
        self._until = point.index
        return point, state_at(self._copy, self._keys, point.index, _has_spec)

    def look_up(self, service_names: t.Container[str]) -> Lookup:
        """Read the tasks of these services, host names and digests from the copied raft store."""
        return look_up(self._copy, self._keys, service_names)

    def activities(self) -> dict[str, Activity]:
        """Return what each service was doing last, by ID. One that an operation had stopped or held is left out."""
        return {
            service["ID"]: activity_of(service["Spec"], map(Task.from_api, tasks))
            for service, tasks in last_workloads(self._copy, self._keys, self._until)
            if tasks and not overrides_of(service["Spec"])
        }

    def running_services(self) -> set[str]:
        """Return the IDs of the services that had a running task."""
        workloads = last_workloads(self._copy, self._keys, self._until)
        return {
            service["ID"] for service, tasks in workloads if "running" in (task["Status"]["State"] for task in tasks)
        }

    def with_values(self, ids: t.Collection[str]) -> dict[str, PastObject]:
        """Return these objects by ID, with the values of secrets and configs."""

        def is_wanted(dummy: str, object_id: str) -> bool:
            return object_id in ids

        if self._until is None:
            found = past_objects(self._copy, self._keys, is_wanted)
        else:
            found = state_at(self._copy, self._keys, self._until, is_wanted).objects
        return {object_id: found[object_id] for object_id in ids}

    def read(self, wanted: t.Iterable[PastObject], *, timeout: int) -> Objects:
        """Start a private engine on the copy, and return the swarm's objects and cluster volumes by kind.

        The wanted objects are included even if they were removed.

        The copy cannot be used afterwards.
        """
        absent = [found for found in wanted if found.removed or self._until is not None]
        ids = {found.id for found in absent}
        names = {(found.kind, found.name.lower()) for found in absent}
        present = [found for found in self.objects.values() if not found.removed]
        replaced = [found for found in present if found.id in ids or (found.kind, found.name.lower()) in names]
        put_back(self._copy, self._keys, absent, replaced)
        if self._node_key.sealed:
            # The swarm in the copy may have had another unlock key then. The folder is root's alone.
            (self._copy / NODE_KEY).write_bytes(open_node_key(self._node_key, self._unlock_key or b""))
        facts = check_state(self._copy, decode=True)
        contents = t.cast(RaftContents, facts.contents)
        hostname = next((node.name for node in contents.of_kind("nodes") if node.id == facts.node_id), "")
        read: Objects = {"cluster_volumes": [{"Name": volume.name} for volume in contents.of_kind("volumes")]}
        drill = Drill(self._copy, facts, unlock_key=None, hostname=hostname, folder=self._folder, wait_timeout=timeout)
        drill.run(lambda engine: read.update(read_objects(engine)))
        return read


@contextlib.contextmanager
def open_former_swarm(host: Host) -> t.Iterator[FormerSwarm]:
    """Open the archive of the option `archive`, or else a copy of this manager's state. Nothing is left behind."""
    require_programs()
    with create_drill_folder(host.state) as folder:
        if host.params["archive"]:
            keys = _unlock_keys(host)
            archive = _NamedPath(host.params["archive"])
            archive.shown = host.params["archive_name"]
            with open_in_work_folder(archive, unlock_keys=keys, folder=folder) as found:
                yield FormerSwarm(found.copy, found.unlock_key, found.contents.cluster_object.id, folder)
            return
        copy = folder / "copy"
        host.state.require_room()

        def copy_state() -> bytes | None:
            shutil.rmtree(copy, ignore_errors=True)
            host.state.copy_to(copy)
            key = _own_unlock_key(host, copy)
            check_state(copy, unlock_key=key)
            return key

        yield FormerSwarm(copy, _while_running(host, copy_state), host.engine.cluster().id, folder)


def look_up_here(host: Host, service_names: t.Container[str]) -> Lookup:
    """Read the tasks of these services, host names and digests from the raft store of this running manager."""
    path = host.state.path

    def read() -> Lookup:
        keys = raft_keys(parse_node_key((path / NODE_KEY).read_bytes()), _own_unlock_key(host, path))
        return look_up(path, keys, service_names, is_led=True)

    return _while_running(host, read)


def _while_running(host: Host, read: t.Callable[[], Result]) -> Result:
    """Read the store of the running engine, and retry when its last record was half written."""
    attempted = f"read {host.state.path} while its engine runs"
    return wait_for(read, lambda dummy: True, attempted=attempted, timeout=10, tolerate=(BadArchive,))


def _unlock_keys(host: Host) -> list[bytes]:
    """Return the current unlock key of the swarm, if it has one, and the given ones."""
    texts = list(host.params["unlock_keys"] or ())
    current = host.engine.unlock_key()
    if current:
        host.hide(current)
        texts.insert(0, current)
    return parse_unlock_keys(texts)


def _own_unlock_key(host: Host, state_dir: Path) -> bytes | None:
    """Return the key that opens this manager's state directory, or a copy of it; None without autolock."""
    node_key = parse_node_key((state_dir / NODE_KEY).read_bytes())
    return fitting_key(node_key, _unlock_keys(host), attempted=f"open {host.state.path}")


def read_objects(engine: Engine) -> Objects:
    """Return the objects of a swarm by kind, as the API returns them. `swarm` has one entry, without the join tokens."""
    networks = engine.networks()
    return {
        "networks": [found for found in networks if found["Scope"] == "swarm"],
        "config_only": [found for found in networks if found.get("ConfigOnly")],
        "secrets": engine.secrets(),
        "configs": engine.configs(),
        "services": engine.services(),
        "nodes": engine.node_objects(),
        "swarm": [{name: value for name, value in engine.swarm().items() if name != "JoinTokens"}],
    }
