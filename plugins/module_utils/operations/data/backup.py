# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store the volumes, bind mounts, dumps and images of this host in the repository."""

from __future__ import annotations

import collections
import contextlib
import select
import stat
import typing as t
from pathlib import Path

from ...data import trees
from ...data.docker_command import DockerCommand
from ...data.locations import Location, Volumes
from ...data.private import PrivatePlaces
from ...data.repository import STREAM, DataRepository, Snapshot
from ...data.workspace import Workspace, exclusive, remove_leftovers
from ...engine.model import Json
from ...errors import CopyFailed, DaemonFailed, Refused, SwarmError
from ...host.critical import ended_with_controller
from ...host.disk import require_room
from ...module import Host
from ...moment import moment_text
from ...results.data_backup import DataBackupResult, StoredData, StoredImage
from ...results.steps import steps_taken
from .pause import Pause

#: The share of a tree's size that must be free for a reflink copy: blocks that change during the upload exist twice.
_CHANGING_SHARE = 0.1


class DataBackup:
    """One run of swarm_data_backup. A group that fails does not keep the others from being stored."""

    def __init__(self, host: Host) -> None:
        self._host, self._params, self._steps = host, host.params, host.steps
        self._volumes = Volumes(host.engine, host.state.path.parent)
        self._repository, self._docker = DataRepository(host.params), DockerCommand(host.params)
        self._pause = Pause(host)
        self._result = DataBackupResult()
        self._failures: list[str] = []

    def run(self) -> DataBackupResult:
        """Raises CopyFailed, which names everything that was not stored."""
        with ended_with_controller(), exclusive():
            self._host.engine.version()  # fails with the reason if the engine is down
            if not self._host.check:
                remove_leftovers(self._volumes, "backup")
                with self._steps.step("open the repository"):
                    self._repository.require_open()  # before any application is paused
            for group in self._params["groups"]:
                with self._failure_noted():
                    self._store_group(group)
            for image in self._params["images"] if not self._host.check else ():
                with self._failure_noted(), self._steps.step(f"store image {image[:19]}"):
                    self._store_image(image)
            self._result.notes += [
                f"{name} is still unhealthy after its pause, and Swarm will not replace it. Check the application"
                for name in self._pause.unhealthy(self._params["wait_timeout"])
            ]
        self._result.paused, self._result.steps = self._pause.longest, steps_taken(self._steps)
        if self._failures:
            self._host.report(self._result)
            raise CopyFailed("back up all data of this node", " ".join(self._failures))
        return self._result

    @contextlib.contextmanager
    def _failure_noted(self) -> t.Iterator[None]:
        try:
            yield
        except DaemonFailed:  # the dead man's switch acts when this process ends
            raise
        except SwarmError as error:
            self._failures.append(str(error))

    def _store_group(self, group: Json) -> None:
        locations = [self._volumes.locate(data) for data in group["data"]]
        names = ", ".join(map(str, locations))
        private = PrivatePlaces(self._host.state.path, self._params["private_paths"])
        for location in locations:
            reason = private.reason(location.path)
            if reason:
                cause = f"{reason}, and every node can read the repository"
                raise Refused(f"back up {location}", cause, "List it in swarm_disposable_volumes, or do not select it")
            if not location.path.exists():
                raise Refused(f"back up {location}", f"{location.path} does not exist", "Check the service's mounts")
        try:
            sizes = [trees.allocated_bytes(location.path) for location in locations]
            if group["method"] == "pause":
                self._store_paused(locations, sizes)
            elif not self._host.check and group["method"] == "dump":
                self._store_dump(group, locations, sizes)
            elif not self._host.check:
                self._store_live(locations, sizes)
        except OSError as error:
            raise CopyFailed(f"back up {names}", str(error), "Check the disk and its free space") from error
        except CopyFailed as error:
            if error.attempted.startswith("run restic"):
                error.attempted += f" for {names}"
            raise

    def _store_paused(self, locations: t.Sequence[Location], sizes: t.Sequence[int]) -> None:
        workspaces = [Workspace.for_backup(self._volumes, location) for location in locations]
        if self._host.check:
            return
        with contextlib.ExitStack() as cleanup:
            targets = [
                (location, cleanup.enter_context(workspace.temporary()) / "data")
                for location, workspace in zip(locations, workspaces)
            ]

            def clear() -> None:
                for dummy, path in targets:
                    trees.remove_tree(path)

            with self._steps.step("prepare the copy"):
                _prepare_copies(targets, sizes)
            created = moment_text()
            with self._steps.step("pause and copy"):
                self._pause.copy(targets, clear=clear)
            for (location, path), size in zip(targets, sizes):
                with self._steps.step(f"store {location}"):
                    self._record([location], [size], "pause", created, self._repository.store_tree(path), path.name)

    def _store_live(self, locations: t.Sequence[Location], sizes: t.Sequence[int]) -> None:
        for location, size in zip(locations, sizes):
            created = moment_text()
            with self._steps.step(f"store {location}"):
                snapshot = self._repository.store_tree(location.path, is_live=True)
            self._record([location], [size], "live", created, snapshot, location.path.name)

    def _store_dump(self, group: Json, locations: t.Sequence[Location], sizes: t.Sequence[int]) -> None:
        attempted, created = f"dump {', '.join(map(str, locations))}", moment_text()
        container_id = self._container_of(group["task"], attempted)
        with self._steps.step(attempted), self._docker.execute(
            container_id, group["dump"], targets=group["targets"], attempted=attempted
        ) as dump:
            # Versions of restic differ in what they make of an empty input.
            snapshot = self._repository.store_stream(dump) if _has_output(dump) else None
        if snapshot is None:
            raise CopyFailed(attempted, "the dump command printed nothing", "It must write the dump to standard output")
        self._record(locations, sizes, "dump", created, snapshot, STREAM)

    def _container_of(self, task_id: str, attempted: str) -> str:
        for container in self._host.engine.containers():
            is_task = (container.get("Labels") or {}).get("com.docker.swarm.task.id") == task_id
            if is_task and container["State"] == "running":
                return str(container["Id"])
        raise Refused(attempted, f"task {task_id} is not running on this node", "Run again when the service is stable")

    def _store_image(self, image_id: str) -> None:
        with self._docker.save(image_id, attempted=f"save image {image_id[:19]}") as stream:
            snapshot = self._repository.store_stream(stream)
        self._result.images.append(StoredImage(image_id, snapshot.id, snapshot.size))
        self._result.added += snapshot.added

    def _record(
        self,
        locations: t.Sequence[Location],
        sizes: t.Sequence[int],
        method: str,
        created: str,
        snapshot: Snapshot,
        entry: str,
    ) -> None:
        self._result.added += snapshot.added
        for location, size in zip(locations, sizes):
            root = location.path.stat()
            stored = StoredData(
                kind=location.data.kind,
                source=location.data.source,
                method=method,
                created=created,
                snapshot=snapshot.id,
                entry=entry,
                size=snapshot.size,
                allocated=size,
                owner=f"{root.st_uid}:{root.st_gid}",
                mode=stat.S_IMODE(root.st_mode),
                options=dict(location.options),
                labels=dict(location.labels),
            )
            self._result.stored.append(stored)


def _prepare_copies(targets: t.Sequence[tuple[Location, Path]], sizes: t.Sequence[int]) -> None:
    """Refuse copies that would fill a disk. Flush what will be cloned, because a clone would do that during the pause."""
    needed: t.Counter[int] = collections.Counter()
    for (location, path), size in zip(targets, sizes):
        is_clone, device = trees.can_clone(location.path, path.parent), path.parent.stat().st_dev
        needed[device] += int(size * _CHANGING_SHARE) if is_clone else size
        require_room(path.parent, needed[device], attempted=f"make a local copy of {location} in {path.parent}")
        if is_clone:
            trees.flush(location.path)


def _has_output(pipe: t.IO[bytes]) -> bool:
    """Wait until a pipe has bytes or is closed, without reading from it."""
    poll = select.poll()
    poll.register(pipe, select.POLLIN)
    return bool(poll.poll()[0][1] & select.POLLIN)
