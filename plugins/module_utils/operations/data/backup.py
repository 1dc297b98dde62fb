# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store the volumes, bind mounts, dumps and images of this host in the repository."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import math
import stat
import time
import typing as t
from pathlib import Path

from ...data import partial_trees, trees
from ...data.docker_command import DockerCommand
from ...data.image_archive import lacks_layers
from ...data.lineage import write_lineage
from ...data.locations import Location, Volumes
from ...data.lock import exclusive
from ...data.network import SERVER_ENTRIES
from ...data.private import PrivatePlaces, stray_secret
from ...data.repository import STREAM, DataRepository, Snapshot
from ...data.scripts import ENDING_TIME
from ...data.streams import store_chunks
from ...data.workspace import Workspace, remove_leftovers
from ...encoding import Json
from ...errors import CopyFailed, DaemonFailed, EngineError, Refused, SwarmError, TimedOut
from ...host.critical import ended_with_controller
from ...host.disk import require_room
from ...module import Host
from ...moment import moment_text
from ...parsing.excludes import Excludes
from ...results.data_backup import DataBackupResult, StoredData, StoredImage
from ...results.steps import steps_taken
from .pause import LocalCopy, Pause

#: The share of a tree's size that must be free for a reflink copy: blocks that change during the upload exist twice.
_CHANGING_SHARE = 0.1
#: With a time limit, the seconds at its end that are kept for ending a program and cleaning up; at most a tenth of it.
_RESERVE = 60
#: What network storage has besides its data: the snapshots of its server, and what restores have set aside.
_NOT_DATA = (*(f"/{name}" for name in SERVER_ENTRIES), f"{trees.OWN_PREFIX}*")


@dataclasses.dataclass(frozen=True)
class _Item:
    """A volume or a bind mount to store."""

    location: Location
    allocated: int
    lineage: str
    is_chosen: bool
    excludes: Excludes

    def __str__(self) -> str:
        return str(self.location)


class DataBackup:
    """One run of swarm_data_backup. A group that fails does not keep the others from being stored."""

    def __init__(self, host: Host) -> None:
        self._host, self._params, self._steps = host, host.params, host.steps
        limit = host.params["time_limit"]
        self._deadline = time.monotonic() + limit - min(_RESERVE, limit / 10) if limit else math.inf
        self._volumes = Volumes(host.engine, host.state.path.parent)
        self._pause = Pause(host)
        self._result = DataBackupResult()
        self._failures: list[str] = []

    def run(self) -> DataBackupResult:
        """Raises CopyFailed, which names everything that was not stored."""
        with ended_with_controller(), exclusive(self._params["run"], check=self._host.check):
            self._host.engine.version()  # fails with the reason if the engine is down
            if self._host.check:
                DataRepository(self._params).require_program()
            else:
                remove_leftovers(self._volumes, "backup")
                with self._steps.step("open the repository"):
                    self._repository("the data of this node").require_open()  # before any application is paused
            self._store_all()
            patience = max(0, min(self._params["wait_timeout"], self._deadline - time.monotonic()))
            self._result.notes += [
                f"{name} is still unhealthy after its pause, and Swarm will not replace it. Check the application"
                for name in self._pause.unhealthy(patience)
            ]
        self._result.paused, self._result.steps = self._pause.longest, steps_taken(self._steps)
        if self._failures:
            self._host.report(self._result)
            raise CopyFailed("back up all data of this node", " ".join(self._failures))
        return self._result

    def _store_all(self) -> None:
        """Dumps come last, because they may hang. The largest is the very last, since that one gets all the time left."""
        dumps = []
        for group in self._params["groups"]:
            with self._failure_noted():
                items = self._items(group)
                if group["method"] == "dump":
                    dumps.append((group, items))
                else:
                    self._store_files(group["method"], items)
        if self._host.check:
            return
        for image in self._params["images"]:
            with self._failure_noted(), self._steps.step(f"store image {image[:19]}"):
                self._store_image(image)
        dumps.sort(key=lambda dump: sum(item.allocated for item in dump[1]))
        for number, (group, items) in enumerate(dumps, 1):
            with self._failure_noted():
                self._store_dump_or_files(group, items, share=1 if number == len(dumps) else 0.5)

    @contextlib.contextmanager
    def _failure_noted(self) -> t.Iterator[None]:
        try:
            yield
        except DaemonFailed:  # the dead man's switch acts when this process ends
            raise
        except SwarmError as error:
            self._failures.append(str(error))

    def _seconds(self, what: object, share: float = 1) -> int:
        """The time that the next program may take. Raises TimedOut if none is left."""
        left = self._deadline - time.monotonic()
        if left <= 0:
            cause = f"the time limit of {self._params['time_limit']} s was reached"
            raise TimedOut(f"back up {what}", cause, "Raise the time limit, or select less data")
        return math.ceil(min(float(self._params["transfer_timeout"]), left * share))

    def _repository(self, what: object) -> DataRepository:
        return DataRepository(self._within(self._seconds(what)))

    def _within(self, seconds: int) -> dict[str, t.Any]:
        return {**self._params, "transfer_timeout": seconds}

    def _items(self, group: Json) -> list[_Item]:
        """Find and measure the data of a group. Raises Refused if it is missing or private."""
        locations = [self._volumes.locate(data) for data in group["data"]]
        private = PrivatePlaces(self._host.state.path, self._params["private_paths"])
        with _naming(locations):
            return [
                self._item(location, data, private, is_dumped=group["method"] == "dump")
                for location, data in zip(locations, group["data"])
            ]

    def _item(self, location: Location, given: Json, private: PrivatePlaces, *, is_dumped: bool) -> _Item:
        attempted = f"back up {location}"
        if not location.path.exists():
            raise Refused(attempted, f"{location.path} does not exist", "Check the service's mounts")
        if is_dumped and given["excludes"]:
            raise Refused(attempted, "a dump cannot exclude paths", "Omit excludes, or use another method")
        excludes = Excludes([*given["excludes"], *(_NOT_DATA if location.is_network else ())])
        reason = private.reason(location.path)
        if not reason and not is_dumped:
            reason = stray_secret(location.path, timeout=self._seconds(location), excluded=excludes)
        if reason:
            remedy = "Keep these files elsewhere, list the data in swarm_disposable_volumes, or do not select it"
            raise Refused(attempted, f"{reason}, and every node can read the repository", remedy)
        measured = partial_trees.measure(location.path, excludes)
        if measured.has_lost_all and given["excludes"]:
            self._result.notes.append(
                f"The copy of {location} has NO FILES, because it excludes {', '.join(given['excludes'])}. "
                "Check these patterns"
            )
        return _Item(location, measured.allocated, given["lineage"], given["chosen"], excludes)

    def _store_files(self, method: str, items: t.Sequence[_Item]) -> None:
        with _naming(items):
            if method == "pause":
                self._store_paused(items)
            elif not self._host.check:
                self._store_live(items)

    def _store_paused(self, items: t.Sequence[_Item]) -> None:
        workspaces = [Workspace.for_backup(self._volumes, item.location) for item in items]
        if self._host.check:
            return
        with contextlib.ExitStack() as cleanup:
            paths = [cleanup.enter_context(workspace.temporary()) / "data" for workspace in workspaces]

            def clear() -> None:
                for path in paths:
                    trees.remove_tree(path)

            with self._steps.step("prepare the copy"):
                _prepare_copies(items, paths)
            created = moment_text()
            with self._steps.step("pause and copy"):
                targets = [LocalCopy(item.location, path, item.excludes) for item, path in zip(items, paths)]
                self._pause.copy(targets, clear=clear, timeout=self._seconds(_names(items)))
            for item, path in zip(items, paths):
                with self._steps.step(f"store {item}"):
                    self._record([item], "pause", created, self._repository(item).store_tree(path), path.name)

    def _store_live(self, items: t.Sequence[_Item]) -> None:
        for item in items:
            created, path = moment_text(), item.location.path
            with self._steps.step(f"store {item}"):
                snapshot = self._repository(item).store_tree(path, is_live=True, excludes=item.excludes)
            self._record([item], "live", created, snapshot, path.name)

    def _store_dump_or_files(self, group: Json, items: t.Sequence[_Item], *, share: float) -> None:
        try:
            with _naming(items):
                self._store_dump(group, items, share=share)
        except (CopyFailed, Refused, EngineError) as error:
            if not group["fallback"]:
                raise
            self._result.notes.append(f"The files of {_names(items)} are copied instead of a dump. {error}")
            self._store_files("pause", self._items({**group, "method": "pause"}))

    def _store_dump(self, group: Json, items: t.Sequence[_Item], *, share: float) -> None:
        attempted, created = f"dump {_names(items)}", moment_text()
        seconds = self._seconds(_names(items), share)
        container_id = self._container_of(group["task"], attempted)
        docker = DockerCommand(self._within(seconds))
        # restic gets longer, so that the error names a dump that hangs.
        repository = DataRepository(self._within(seconds + ENDING_TIME))
        dump = docker.dump(container_id, group["dump"], targets=group["targets"], attempted=attempted)
        try:
            with self._steps.step(attempted), dump as chunks:
                snapshot = store_chunks(repository, chunks)
        except CopyFailed as error:
            if error.details.get("expired"):
                limit = "the repository's timeout" if seconds == self._params["transfer_timeout"] else "the time limit"
                error.remedy = f"Check what the dump command waits for, or raise {limit}"
            raise
        if snapshot is None:
            raise CopyFailed(attempted, "the dump command printed nothing", "It must write the dump to standard output")
        self._record(items, "dump", created, snapshot, STREAM)

    def _container_of(self, task_id: str, attempted: str) -> str:
        for container in self._host.engine.containers():
            is_task = (container.get("Labels") or {}).get("com.docker.swarm.task.id") == task_id
            if is_task and container["State"] == "running":
                return str(container["Id"])
        raise Refused(attempted, f"task {task_id} is not running on this node", "Run again when the service is stable")

    def _store_image(self, image_id: str) -> None:
        name = f"image {image_id[:19]}"
        docker = DockerCommand(self._within(self._seconds(name)))
        try:
            with _naming([name]), docker.save(image_id, attempted=f"save {name}") as chunks:
                # save() refuses an empty stream.
                snapshot = t.cast(Snapshot, store_chunks(self._repository(name), chunks))
        except CopyFailed as error:
            if image_id not in self._params["optional_images"] or not lacks_layers(error.cause):
                raise
            self._result.unsavable_images.append(image_id)
            self._result.notes.append(f"A restore of the dumps of {name} will have to pull that image. {error}")
            return
        self._result.images.append(StoredImage(image_id, snapshot.id, snapshot.size))
        self._result.added += snapshot.added

    def _record(self, items: t.Sequence[_Item], method: str, created: str, snapshot: Snapshot, entry: str) -> None:
        self._result.added += snapshot.added
        for item in items:
            location, root = item.location, item.location.path.stat()
            stored = StoredData(
                kind=location.data.kind,
                source=location.data.source,
                method=method,
                created=created,
                snapshot=snapshot.id,
                entry=entry,
                size=snapshot.size,
                allocated=item.allocated,
                owner=f"{root.st_uid}:{root.st_gid}",
                mode=stat.S_IMODE(root.st_mode),
                options=dict(location.options),
                labels=dict(location.labels),
            )
            self._result.stored.append(stored)
        for item in items:
            if item.lineage:
                write_lineage(self._volumes, item.location, item.lineage, is_chosen=item.is_chosen)


def _names(items: t.Iterable[object]) -> str:
    return ", ".join(map(str, items))


@contextlib.contextmanager
def _naming(items: t.Iterable[object]) -> t.Iterator[None]:
    """Let the errors of the disk and of restic say which data they concern."""
    try:
        yield
    except OSError as error:
        raise CopyFailed(f"back up {_names(items)}", str(error), "Check the disk and its free space") from error
    except CopyFailed as error:
        if error.attempted.startswith("run restic"):
            error.attempted += f" for {_names(items)}"
        raise


def _prepare_copies(items: t.Sequence[_Item], paths: t.Sequence[Path]) -> None:
    """Refuse copies that would fill a disk. Flush what will be cloned, because a clone would do that during the pause."""
    needed: t.Counter[int] = collections.Counter()
    for item, path in zip(items, paths):
        location, size = item.location, item.allocated
        is_clone, device = trees.can_clone(location.path, path.parent), path.parent.stat().st_dev
        needed[device] += int(size * _CHANGING_SHARE) if is_clone else size
        require_room(path.parent, needed[device], attempted=f"make a local copy of {location} in {path.parent}")
        if is_clone:
            trees.flush(location.path)
