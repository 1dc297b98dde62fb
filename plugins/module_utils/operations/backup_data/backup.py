# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store the volumes, bind mounts, dumps and images of this host in the repository."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import itertools
import json
import stat
import typing as t
from pathlib import Path

from ... import say
from ...data.containers.docker_command import DockerCommand
from ...data.containers.image_archive import lacks_layers
from ...data.containers.scripts import ENDING_TIME
from ...data.files import trees
from ...data.files.identity import identities_in
from ...data.files.network import SERVER_ENTRIES
from ...data.files.optional_paths import why_unfit
from ...data.files.private import PrivatePlaces, stray_secret
from ...data.files.routes import LocalPaths, links_of
from ...data.files.selinux import label_of
from ...data.files.shares import real_path
from ...data.staged import partial_trees
from ...data.store.entries import sample_last_change
from ...data.store.repository import STREAM, DataSnapshot
from ...data.store.streams import store_chunks
from ...data.volumes.lineage import write_lineage
from ...data.volumes.locations import Location, Volumes, name_of, service_of
from ...data.volumes.lock import hold_data_lock
from ...data.volumes.parent_directories import describe_parents
from ...data.volumes.restore_records import RestoreRecords
from ...data.volumes.volume_guard import guard_of
from ...data.volumes.workspace import remove_leftovers
from ...encoding import Json
from ...engine.services.storage import paths_overlap
from ...errors import CopyFailed, DaemonFailed, EngineError, Refused, SwarmError
from ...host.background import run_in_background
from ...host.critical import ended_with_controller
from ...host.disk import require_room
from ...listing import size_text
from ...module import Host
from ...moment import moment, moment_text
from ...parsing.excludes import Excludes
from ...results.data_backup import DataBackupResult, StoredData, StoredImage
from ...results.steps import steps_taken
from ..hosts.task_mounts import covered_mounts, deleted_mounts
from .file_backup import SMALL_BYTES, FileBackup, FileBackupOutcome
from .hooks import HookFailed, Hooks
from .image_backup import store_image
from .pause import LIVE_LABEL, Pause
from .upload import Item, Uploads, names_of

#: What network storage has besides its data: the snapshots of its server, and what restores have set aside.
_NOT_DATA = (*(f"/{name}" for name in SERVER_ENTRIES), f"{trees.OWN_PREFIX}*")


@dataclasses.dataclass(frozen=True)
class _UploadGroup:
    options: Json
    items: t.Sequence[Item]

    @property
    def method(self) -> str:
        return str(self.options["method"])

    @property
    def size(self) -> int:
        return sum(item.allocated for item in self.items)

    @property
    def new_items(self) -> list[Item]:
        """The items whose files need their size in the repository. A dump is smaller than its database."""
        must_fit = (given["room"] is not None and self.method != "dump" for given in self.options["data"])
        return list(itertools.compress(self.items, must_fit))

    @property
    def new_size(self) -> int:
        return sum(item.allocated for item in self.new_items)


class DataBackup:
    """One run of swarm_data_backup. A group that fails does not keep the others from being stored."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._params = host.params
        self._steps = host.steps
        self._volumes = Volumes(host.engine, host.state.path.parent)
        self._uploads = Uploads(host.params, self._volumes.root)
        self._pause = Pause(host)
        self._hooks = Hooks(host)
        self._result = DataBackupResult()
        self._failures: list[str] = []

    def run(self) -> DataBackupResult:
        """Store all data and images. Raises CopyFailed, which names everything that was not stored."""
        with ended_with_controller(), hold_data_lock(self._params["run"], check=self._host.check):
            self._host.engine.version()  # fails with the reason if the engine is down
            if self._params["only_measure"]:
                return DataBackupResult(new_sizes=[group.new_size for group in self._groups()], changed=False)
            if not self._host.check:
                self._hooks.run_owed()
                remove_leftovers(self._volumes, "backup")
            with self._steps.step("open the repository"):
                self._uploads.open(check=self._host.check)  # before any application is paused
            self._store_all()
            self._uploads.trim_cache()
            patience = max(0, min(self._params["wait_timeout"], self._uploads.seconds_left))
            self._result.notes += [
                f"{name} is still unhealthy after its pause, and Swarm will not replace it. Check the application"
                for name in self._pause.unhealthy(patience)
            ]
        self._result.pauses = self._pause.spans
        self._result.steps = steps_taken(self._steps)
        self._result.paused = max((span.seconds for span in self._pause.spans), default=0.0)
        self._failures += self._hooks.failures
        if self._failures:
            self._host.report(self._result)
            raise CopyFailed("back up all data of this node", say.join(" ", self._failures))
        return self._result

    def _groups(self) -> list[_UploadGroup]:
        """Find and measure the groups of data to back up, and return them smallest first."""
        groups = []
        for options in self._params["groups"]:
            with self._record_failure():
                groups.append(_UploadGroup(options, self._items(options)))
        return sorted(groups, key=lambda group: group.size)

    def _store_all(self) -> None:
        """Store small files, dumps, images and large files in that order, so that a slow upload cannot starve the others."""
        groups = self._fitting(self._groups())
        dumps = [group for group in groups if group.method == "dump"]
        small = [group for group in groups if group.method != "dump" and group.size <= SMALL_BYTES]
        large = [group for group in groups if group.method != "dump" and group.size > SMALL_BYTES]
        large.sort(key=lambda group: sum(item.allocated for item in group.items if not self._uploads.parent_of(item)))
        self._store_small(small)
        if not self._host.check:
            for number, group in enumerate(dumps, 1):
                with self._record_failure():
                    share = self._share_of(group, [*dumps[number:], *large])
                    self._store_dump_or_files(group.options, group.items, share=share)
            for image in self._params["images"]:
                with self._record_failure(), self._steps.step(f"store image {image[:19]}"):
                    self._store_image(image)
        self._store_groups(large)
        self._store_optional_paths()
        for image in () if self._host.check else self._params["extra_images"]:
            with self._steps.step(f"store image {image['id'][:19]}"):
                self._store_extra_image(image["id"], image["size"])

    def _fitting(self, groups: t.Iterable[_UploadGroup]) -> list[_UploadGroup]:
        """Return the groups for which the repository has room. The others would fill its disk, and so fail all backups."""
        given = (data["room"] for group in self._params["groups"] for data in group["data"])
        room = min((free for free in given if free is not None), default=0)
        fitting = []
        for group in groups:
            size = group.new_size
            if size <= room:
                room -= size
                fitting.append(group)
                continue
            largest = max(group.new_items, key=lambda item: item.allocated).location.data
            cause = f"it has {size_text(size)}, and beside the other new data, the repository has room for {size_text(room)}"
            setting = say.literal(f"swarm_data_select: {json.dumps(['all', largest.selector], ensure_ascii=False)}")
            remedy = (
                f"Nothing was paused for it. Free space there. If it may be lost, add {largest.source} to "
                "swarm_disposable_volumes. If it would fit when compressed, select it by name too, as in " + setting
            )
            self._failures.append(str(Refused(f"back up {names_of(group.items)}", cause, remedy)))
        return fitting

    def _store_optional_paths(self) -> None:
        pending = [] if self._host.check else list(self._params["optional_paths"])
        while pending:
            size = self._uploads.at_once if self._result.stored else 1
            with self._steps.step("store read-only bind mounts"):
                running = [run_in_background(functools.partial(self._upload_optional, path)) for path in pending[:size]]
                for given, future in zip(pending, running):
                    try:
                        with _name_data_in_errors([given["source"]]):
                            self._record_files("live", [future.result()])
                    except SwarmError as error:
                        self._result.notes.append("A read-only bind mount was left out. " + str(error))
            del pending[:size]

    def _upload_optional(self, given: Json) -> FileBackupOutcome:
        if reason := why_unfit(given["source"]):
            remedy = "Check the path, and list it in swarm_disposable_volumes, or in swarm_data_select beside the default entry all"
            raise Refused(f"back up {given['source']}", reason, remedy)
        data = {**given, "kind": "bind mount", "lineage": "", "chosen": False, "chosen_for": []}
        (item,) = self._items({"method": "live", "data": [data]})
        path = item.location.path
        created = moment_text()
        snapshot = self._uploads.repository(item, item.allocated).store_tree(path, is_live=True, excludes=item.excludes)
        return FileBackupOutcome(item, created, snapshot, path.name)

    def _store_groups(self, groups: t.Iterable[_UploadGroup]) -> None:
        for group in groups:
            with self._record_failure():
                self._store_files_of_sound_hooks(group.method, group.items)

    def _store_files_of_sound_hooks(self, method: str, items: t.Sequence[Item]) -> None:
        """Store files. If the command `before` of a task fails, the others that were to be copied with it go on without its data."""
        while items:
            try:
                self._store_files(method, items)
                return
            except HookFailed as failed:
                self._failures.append(str(failed.error))
                items = [item for item in items if item.location.data.source not in failed.hook.sources]

    def _store_small(self, groups: t.Sequence[_UploadGroup]) -> None:
        """Upload small groups in parallel, because each mostly waits for restic to start.

        The first upload measures the memory needed.
        """
        self._store_groups(groups[:1])
        size = self._uploads.at_once
        for start in range(1, len(groups), size):
            self._store_together(groups[start : start + size])

    def _store_together(self, groups: t.Sequence[_UploadGroup]) -> None:
        """Back up several small groups in parallel. All are copied before any is uploaded, so that no upload prolongs a pause."""
        copied = []
        others = []
        seen: set[Path] = set()
        with (
            self._record_failure(),
            _name_data_in_errors(item for group in groups for item in group.items),
            contextlib.ExitStack() as cleanup,
        ):
            for group in groups:
                with self._record_failure(), self._explain_errors(group.items):
                    backup = self._file_backup(group.items)
                    paths = {item.location.path for item in group.items}
                    # A workspace is named after its data, and may lie inside the data of another group.
                    overlaps = any(paths_overlap(str(path), str(other)) for path in paths for other in seen)
                    runs_alone = self._host.check or overlaps or self._hooks.of(group.items)
                    if backup.is_small and group.method == "pause" and not runs_alone:
                        seen |= paths
                        copied.append((group, backup.copy_small(cleanup)))
                    else:
                        others.append(group)
            running = [(group, run_in_background(upload)) for group, upload in copied]
            for group, future in running:
                with self._record_failure(), self._explain_errors(group.items):
                    self._record_files(group.method, future.result())
        self._store_groups(others)

    def _share_of(self, dump: _UploadGroup, later: t.Sequence[_UploadGroup]) -> float:
        """Return the share of the remaining time that a dump may take. The rest is kept in case the dump hangs."""
        if later:
            return min(0.9, max(0.5, dump.size / max(1, dump.size + sum(group.size for group in later))))
        return 0.9 if self._params["images"] else 1

    @contextlib.contextmanager
    def _record_failure(self) -> t.Iterator[None]:
        try:
            yield
        except DaemonFailed:  # the dead man's switch acts when this process ends
            raise
        except HookFailed as failed:
            self._failures.append(str(failed.error))
        except SwarmError as error:
            self._failures.append(str(error))

    def _items(self, group: Json) -> list[Item]:
        """Find and measure the data of a group. Raises Refused if it is missing or private."""
        locations = [self._volumes.locate(data) for data in group["data"]]
        private = PrivatePlaces(self._host.state.path, self._params["private_paths"])
        with _name_data_in_errors(locations):
            return [
                self._item(location, data, private, is_dumped=group["method"] == "dump")
                for location, data in zip(locations, group["data"])
            ]

    @functools.cached_property
    def _hidden_writers(self) -> dict[Path, str]:
        """Map each directory that a later mount has hidden, by real path, to a container that still writes to it."""
        covered = covered_mounts(self._host.engine, self._host.engine.containers())
        return {real_path(mount["Source"]): name_of(container) for container, mount in covered if mount.get("RW")}

    @functools.cached_property
    def _orphaned_writers(self) -> dict[Path, str]:
        """Map each directory that was deleted under a running task which writes to it, by real path, to that container."""
        tasks = filter(service_of, self._host.engine.containers())
        deleted = deleted_mounts(self._host.engine, tasks)
        return {real_path(mount["Source"]): name_of(container) for container, mount in deleted if mount.get("RW")}

    def _item(self, location: Location, given: Json, private: PrivatePlaces, *, is_dumped: bool) -> Item:
        attempted = f"back up {location}"
        if writer := self._orphaned_writers.get(location.path):
            cause = f"it was deleted after {writer} had started, which therefore sees no files there"
            raise Refused(attempted, cause, "Restore the data, or restart the task to keep the directory as it is now")
        if not location.path.exists():
            raise Refused(attempted, f"{location.path} does not exist", self._remedy_for_missing(location))
        if not is_dumped and (writer := self._hidden_writers.get(location.path)):
            cause = (
                f"its disk was mounted after {writer} had started, which therefore has other files than the host shows"
            )
            remedy = (
                "Copy what that container has written out of it, or a restart hides it. Then pin its service to this "
                "node, restart its task, and back up again"
            )
            raise Refused(attempted, cause, remedy)
        if is_dumped and given["excludes"]:
            raise Refused(attempted, "a dump cannot exclude paths", "Omit excludes, or use another method")
        excludes = Excludes([*given["excludes"], *(_NOT_DATA if location.is_network else ())])
        reason = private.reason(location.path)
        if not reason and not is_dumped:
            reason = stray_secret(location.path, timeout=self._uploads.seconds(location), excluded=excludes)
        if reason:
            remedy = "Keep these files elsewhere, list the data in swarm_disposable_volumes, or do not select it"
            raise Refused(attempted, f"{reason}, which must not get into a host's store", remedy)
        measured = partial_trees.measure(location.path, excludes)
        if measured.has_lost_all and given["excludes"]:
            self._result.notes.append(
                f"The copy of {location} has NO FILES, because it excludes {', '.join(given['excludes'])}. "
                "Check these patterns"
            )
        return Item(location, measured.allocated, given["lineage"], given["chosen"], excludes, given["chosen_for"])

    def _remedy_for_missing(self, location: Location) -> str:
        guard = guard_of(self._volumes, location)
        if guard is None:
            return "Check the service's mounts"
        if guard.is_set:
            return "The volume awaits its data. Let quorate.swarm.restore finish, or run it again"
        command = say.playbook("restore_data", {"restore_data": location.data.selector})
        return say.text("If it was deleted, restore it: {}", command)

    def _file_backup(self, items: t.Sequence[Item]) -> FileBackup:
        return FileBackup(self._host, self._volumes, self._uploads, self._pause, self._hooks, items)

    def _store_files(self, method: str, items: t.Sequence[Item]) -> None:
        with self._explain_errors(items):
            backup = self._file_backup(items)
            if self._host.check:
                if method == "pause":
                    backup.predict()
                return
            if method == "pause":
                self._record_files(method, backup.store_consistent())
            else:
                with self._hooks.around(items):  # a live copy is safe only once it is uploaded
                    self._record_files(method, backup.store_live())
            if backup.fallback:
                self._result.notes.append(f"All files of {names_of(items)} were copied. " + backup.fallback)

    @contextlib.contextmanager
    def _explain_errors(self, items: t.Sequence[Item]) -> t.Iterator[None]:
        """Name the affected data in errors, and report the time limit instead if that has stopped restic."""
        try:
            with _name_data_in_errors(items):
                yield
        except CopyFailed as error:
            if error.details.get("timed_out") and self._uploads.seconds_left <= 0:
                raise self._uploads.out_of_time(names_of(items)) from error
            raise

    def _record_files(self, method: str, files: t.Iterable[FileBackupOutcome]) -> None:
        for stored in files:
            self._record([stored.item], method, stored.created, stored.snapshot, stored.entry)
            if stored.is_unpaused:
                self._result.unpaused.append(stored.item.location.data.source)
            if stored.changed_entry is not None:
                path = stored.item.location.path / stored.changed_entry.decode(errors="replace")
                self._result.notes.append(
                    f"The copy of {stored.item} may be inconsistent: {path} changed during the pause. A process outside "
                    "this node's containers writes there, such as a cron job. Run it at another time, exclude its files, "
                    "or accept this with the label " + LIVE_LABEL
                )

    def _store_dump_or_files(self, group: Json, items: t.Sequence[Item], *, share: float) -> None:
        try:
            with _name_data_in_errors(items), self._hooks.around(items):
                self._store_dump(group, items, share=share)
        except (CopyFailed, Refused, EngineError) as error:
            if not group["fallback"]:
                raise
            self._result.notes.append(f"The files of {names_of(items)} are copied instead of a dump. " + str(error))
            self._store_files("pause", self._items({**group, "method": "pause"}))

    def _store_dump(self, group: Json, items: t.Sequence[Item], *, share: float) -> None:
        attempted = f"dump {names_of(items)}"
        created = moment_text()
        seconds = self._uploads.seconds(names_of(items), share)
        container_id = self._container_of(group["task"], attempted)
        docker = DockerCommand(self._params, seconds)
        size = sum(item.allocated for item in items)
        repository = self._uploads.repository(names_of(items), size, size, seconds + ENDING_TIME)
        dump = docker.dump(container_id, group["dump"], targets=group["targets"], attempted=attempted)
        try:
            with self._steps.step(attempted), dump as chunks:
                snapshot = store_chunks(repository, chunks)
        except CopyFailed as error:
            if error.details.get("expired"):
                limit = "the repository's timeout" if seconds >= self._params["transfer_timeout"] else "the time limit"
                error.remedy = f"Check what the dump command waits for, or raise {limit}"
            raise
        if snapshot is None:
            raise CopyFailed(attempted, "the dump command printed nothing", "It must write the dump to standard output")
        self._record(items, "dump", created, snapshot, STREAM)
        limit = self._params["pause_limit"]
        for blocked in docker.blocked_writes:
            if blocked.seconds > limit:
                note = (
                    f"The dump of {names_of(items)} blocked writes for {blocked.seconds} s, "
                    f"which is longer than the pause limit of {limit} s. {blocked.explanation}"
                )
                self._result.notes.append(note.rstrip(". "))

    def _container_of(self, task_id: str, attempted: str) -> str:
        for container in self._host.engine.containers():
            is_task = (container.get("Labels") or {}).get("com.docker.swarm.task.id") == task_id
            if is_task and container["State"] == "running":
                return str(container["Id"])
        raise Refused(attempted, f"task {task_id} is not running on this node", "Run again when the service is stable")

    def _store_image(self, image_id: str) -> None:
        name = f"image {image_id[:19]}"
        try:
            with _name_data_in_errors([name]):
                snapshot = store_image(self._params, self._uploads, image_id)
        except CopyFailed as error:
            if image_id not in self._params["optional_images"] or not lacks_layers(error):
                raise
            self._result.unsavable_images.append(image_id)
            self._result.notes.append(f"A restore of the dumps of {name} will have to pull that image. " + str(error))
            return
        self._record_image(image_id, snapshot)

    def _store_extra_image(self, image_id: str, size: int) -> None:
        """Store an optional image. It may neither fail the run nor use up its time or the disk."""
        try:
            with _name_data_in_errors([f"image {image_id[:19]}"]):
                # The classic store builds the whole archive in the data root.
                check = functools.partial(
                    require_room, self._volumes.root, size, attempted=f"save image {image_id[:19]}"
                )
                snapshot = store_image(self._params, self._uploads, image_id, share=0.5, before_export=check)
                self._record_image(image_id, snapshot)
        except SwarmError as error:
            self._result.skipped_images[image_id] = str(error)

    def _record_image(self, image_id: str, snapshot: DataSnapshot) -> None:
        self._result.images.append(StoredImage(image_id, snapshot.id, snapshot.size))
        self._result.added += snapshot.added

    def _record(self, items: t.Sequence[Item], method: str, created: str, snapshot: DataSnapshot, entry: str) -> None:
        self._result.added += snapshot.added
        paths = LocalPaths()
        for item in items:
            location = item.location
            route = paths.route_of(location.named_path) if location.named_path else []
            root = item.location.path.stat()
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
                parents=describe_parents(location),
                route=route if links_of(route) else [],
                mount_point="" if location.is_network else str(paths.mount_point_of(location.path)),
                selinux_label=label_of(location.path),
                files=None if method == "dump" else snapshot.files,
                directories=identities_in(location.path),
                last_change=min(sample_last_change(location.path, item.excludes), int(moment(created))),
            )
            self._result.stored.append(stored)
        for item in items:
            if item.lineage:
                write_lineage(
                    self._volumes, item.location, item.lineage, is_chosen=item.is_chosen, chosen_for=item.chosen_for
                )
            if item.is_chosen:  # the user has given up the data that a restore would have put here
                records = RestoreRecords(self._volumes.root)
                records.note_given_up(item.location.path)
                records.save()


@contextlib.contextmanager
def _name_data_in_errors(items: t.Iterable[object]) -> t.Iterator[None]:
    """Add the name of the affected data to disk and restic errors."""
    try:
        yield
    except OSError as error:
        remedy = "Check the disk and its free space"
        raise CopyFailed(f"back up {names_of(items)}", say.quoted(error), remedy) from error
    except CopyFailed as error:
        if error.attempted.startswith("run restic"):
            error.attempted += f" for {names_of(items)}"
        raise
