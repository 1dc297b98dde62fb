# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore volumes, bind mounts and images on this host. Everything is downloaded before anything is moved."""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import functools
import os
import typing as t
from pathlib import Path

from ...data import network, trees
from ...data.failures import is_interruption
from ...data.layout import Download, RestoreDestination, RestoreLayout
from ...data.lineage import lineage_file, read_lineage, replace_record, write_lineage
from ...data.locations import Volumes, name_of
from ...data.lock import hold_data_lock
from ...data.login_files import find_login_files, keep_login_permissions
from ...data.missing_files import add_missing_files
from ...data.progress import publish
from ...data.restore_records import RestoreRecords
from ...data.restore_steps import ImageStep, parse_images, parse_snapshots
from ...data.shares import is_stalled, real_path
from ...data.staging import Staging
from ...data.volume_guard import guard_of
from ...data.workspace import Workspace
from ...errors import CopyFailed, Refused, SwarmError
from ...host.background import programs_at_once, run_in_background
from ...host.critical import ended_with_controller, uninterrupted
from ...host.time_limit import GRACE
from ...module import Host
from ...moment import moment
from ...results.data_restore import DataRestoreResult, RestoredData
from ...results.steps import steps_taken
from ...severity import warning
from ..recovery.obstacles import Obstacles
from .cancel import CANCEL_STEPS
from .download import Downloader, images_by_name, require_same_ids
from .in_place import Overwrite, obstacle_of, undo_snapshots, undo_tags
from .release import await_release
from .restore_checks import DataRestoreChecks, require_movable, require_unused, unfinished_moves
from .restore_choice import RestoreChoice
from .restore_routes import RouteRestore
from .staged_download import StagedDownloads, disk_errors
from .survival import DECLINED, PROVEN, SurvivalProofs

_ATTEMPTED = "restore data on this node"


def restore_data(host: Host) -> DataRestoreResult:
    state = host.params["state"]
    if state == "released":
        return await_release(host)
    has_next_step = state in ("downloaded", "reserved", "saved", "moved", "reverted")
    only_reads = host.check or state == "listed"
    with ended_with_controller(), hold_data_lock(host.params["run"], reserve=has_next_step, check=only_reads):
        if state in CANCEL_STEPS:
            return CANCEL_STEPS[state](host)
        if state == "reserved":
            return DataRestoreResult()
        return _DataRestore(host).run()


def _is_optional(item: Download | str) -> bool:
    return isinstance(item, Download) and item.is_optional


def _renew_ctime(path: Path) -> None:
    """Set the ctime of a path to now, so that kept content that is older than its copy does not look rolled back."""
    with contextlib.suppress(OSError):  # such as a read-only file system
        status = path.stat()
        os.utime(path, ns=(status.st_atime_ns, status.st_mtime_ns))


class _DataRestore:
    """One run of swarm_data_restore, under the data lock."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._params = host.params
        self._steps = host.steps
        self._volumes = Volumes(host.engine, host.state.path.parent)
        self._downloader = Downloader(host.params)
        snapshots = parse_snapshots(host.params["snapshots"])
        if host.params["undo"]:
            snapshots = undo_snapshots(host, self._downloader.repository, snapshots)
        self._login_files = find_login_files()
        self._replaces = host.params["existing"] == "set_aside"
        spared = () if host.params["in_place"] else self._login_files
        self._layout = RestoreLayout(self._volumes, snapshots, spared, replaces=self._replaces)
        self._routes = RouteRestore(self._layout, host.params["routes"], check=host.check)
        self._records = RestoreRecords(self._volumes.root)
        self._proofs = SurvivalProofs(self._volumes, self._layout, self._records, self._downloader)
        self._checks = DataRestoreChecks(host, self._volumes, self._downloader, self._layout)
        self._staged = StagedDownloads(host.params, self._volumes, self._downloader, self._layout)
        #: The downloads in the background, oldest first. Their threads only fill their own workspaces.
        self._running: dict[Download, concurrent.futures.Future[None]] = {}
        #: The downloads that will be put in place, each with the parts that are not kept. One that fails is taken out.
        self._wanted: dict[Download, list[Staging]] = {}
        self._named_images = images_by_name(parse_images(host.params["images"]))
        #: The images that the engine lacks, by name. One that fails is taken out.
        self._images: dict[str, ImageStep] = {}
        #: Why an image of another architecture is left out, by name. Swarm may still pull it, with the service's login.
        self._foreign_images: dict[str, str] = {}
        #: Why a download, or an image by its name, has failed.
        self._problems: dict[Download | str, SwarmError] = {}
        self._overwrites: dict[Download, Overwrite] = {}
        self._postponed: set[Download] = set()
        #: The names of the containers that keep a postponed download from being moved into place.
        self._used_by: dict[Download, list[str]] = {}

    @functools.cached_property
    def _choice(self) -> RestoreChoice:
        in_use = self._checks.users(part for download in self._layout.downloads for part in download.parts)
        return RestoreChoice(self._params, self._layout, self._records, self._proofs, in_use)

    def run(self) -> DataRestoreResult:
        state = self._params["state"]
        if state == "cleaned":
            return DataRestoreResult(changed=self._clean(self._layout.downloads))
        self._choose()
        unrecorded = self._unrecorded()
        with self._steps.step("check"):
            self._check_optional()
            self._check(unrecorded)
        replaced = {staging for staging in self._stagings if self._has_previous_data(staging)}
        unregistered = self._unregistered()
        is_moving = state in ("restored", "moved") and not self._host.check
        if not self._host.check:
            self._routes.create_planned()
            self._load_images()
            self._download_all()
        if self._overwrites and not self._host.check:
            if state in ("downloaded", "restored"):
                self._read_copies()
            if state == "downloaded":
                self._prepare_overwrites()
            else:
                self._overwrite(only_saves=state == "saved")
        if is_moving:
            self._hold_back_used()
            self._put_in_place()
            self._record_lineages(unrecorded)
        if state in ("restored", "moved"):
            self._routes.add_other_mounts(self._wanted, {*self._problems, *self._postponed})
        if is_moving:
            self._record()
        has_work = bool(self._wanted or self._images or unregistered or self._routes.created or unrecorded)
        result = DataRestoreResult(
            data=[self._explained_outcome(destination, replaced) for destination in self._layout.destinations],
            images=list(self._images),
            steps=steps_taken(self._steps),
            changed=has_work,
            has_work=has_work,
            failed_images=self._image_problems(optional=False),
            skipped_images={**self._image_problems(optional=True), **self._foreign_images, **self._taken_tags()},
            created_paths=self._routes.created,
            missing_paths=self._missing_paths(),
            empty_paths=[
                path
                for path in self._params.get("network_paths", ())
                if not trees.has_content(real_path(path)) and os.path.exists(path)
            ],
            notes=[
                *(note for download in self._wanted for note in self._mount_notes(download, replaced)),
                *self._in_place_notes(replaced),
                *self._guard_notes(),
                *self._routes.notes({*self._wanted, *self._postponed}),
                *self._login_notes(),
                *self._choice.notes,
            ],
        )
        if is_moving and not self._params["resume"]:
            kept = {*self._problems, *(destination.download for destination in self._occupied)}
            self._clean(download for download in self._layout.downloads if download not in kept)
        return result

    @property
    def _stagings(self) -> list[Staging]:
        return [staging for stagings in self._wanted.values() for staging in stagings]

    @property
    def _exclusive(self) -> list[Staging]:
        """The places that no container may use. A container keeps running on a mounted file that was deleted."""
        exclusive: list[Staging] = []
        for download, stagings in self._wanted.items():
            if not download.is_optional:
                exclusive += stagings
        return exclusive

    @property
    def _missing(self) -> list[Download]:
        """The requested downloads that no earlier run has completed.

        Data that is already in place counts as complete only until an application uses it.
        """
        missing = []
        for download, stagings in self._wanted.items():
            is_in_place = all(staging.is_in_place for staging in stagings)
            is_used = is_in_place and (not self._params["resume"] or self._was_emptied(download))
            if is_used or not all(staging.is_ready for staging in stagings):
                missing.append(download)
        return missing

    def _was_emptied(self, download: Download) -> bool:
        """Whether the files that an earlier run has put in place are gone, while they can still be downloaded again."""
        if self._params["state"] not in ("downloaded", "restored") or not download.snapshot.data[0].size:
            return False
        return not any(trees.has_content(staging.location.path) for staging in download.stagings)

    @property
    def _pending_overwrites(self) -> list[Overwrite]:
        return [self._overwrites[download] for download in self._missing if download in self._overwrites]

    def _choose(self) -> None:
        """Decide which data is kept, and which images are loaded."""
        self._wanted.update(self._choice.wanted)
        self._postponed.update(self._choice.postponed)
        self._problems.update(self._choice.problems.items())
        if self._params["in_place"] and self._replaces:
            self._choose_overwrites()
        if self._volumes.is_engine_up:
            self._choose_images()

    def _choose_images(self) -> None:
        """A dump needs the very image that has made it, whichever image has its tag by now."""
        of_dumps = {download.snapshot.image for download in (*self._missing, *self._postponed)}
        for name, image in self._named_images.items():
            if image.optional and self._params["state"] in ("saved", "moved"):
                continue
            if self._downloader.lacks(image) or (image.id in of_dumps and not self._downloader.present_id(image)):
                self._add_image(name, image)

    def _add_image(self, name: str, image: ImageStep) -> None:
        obstacle = self._downloader.architecture_obstacle(image)
        if obstacle is None:
            self._images[name] = image
        elif image.optional or self._params["keep_going"]:
            self._foreign_images[name] = str(obstacle)
        else:
            self._problems[name] = obstacle

    @property
    def _required_images(self) -> dict[str, ImageStep]:
        return {name: image for name, image in self._images.items() if not image.optional}

    def _choose_overwrites(self) -> None:
        """Choose the copies to restore in place.

        Empty locations and finished downloads are restored normally, because that needs no extra space.
        """
        missing = self._missing
        for download in self._wanted:
            if download.is_optional or obstacle_of(download):
                continue
            overwrite = Overwrite(self._host, self._volumes, self._downloader, download)
            staging = download.stagings[0]
            if staging.is_taken or (staging.has_content if download in missing else overwrite.undo_id):
                self._overwrites[download] = overwrite

    def _check_optional(self) -> None:
        """Give up the optional downloads rather than let them raise an obstacle of the whole host."""
        missing = self._missing
        optional = [download for download in missing if download.is_optional]
        if not optional:
            return
        try:
            if self._params["state"] in ("saved", "moved"):
                raise Refused(_ATTEMPTED, "the download is missing", "Run again")
            if not self._volumes.is_engine_up:
                raise Refused(_ATTEMPTED, "the engine of this host is down", "Run quorate.swarm.restore_data later")
            if optional == missing:
                self._downloader.repository.require_open()
            self._checks.require_room([download for download in missing if download not in self._overwrites], [], {})
        except SwarmError as error:
            for download in optional:
                self._fail(download, error)

    def _check(self, unrecorded: t.Iterable[RestoreDestination]) -> None:
        """Report all obstacles before anything is changed. With keep_going, an obstacle to one item fails only that item."""
        missing = self._missing
        staged = [download for download in missing if download not in self._overwrites]
        if self._params["state"] in ("saved", "moved") and (staged or self._images):
            raise Refused(_ATTEMPTED, "a download is missing, or was removed", "Run again from the beginning")
        if self._wanted and not self._volumes.is_engine_up:
            names = ", ".join(map(str, self._wanted))
            raise Refused(f"restore {names}", "the engine of this host is down", self._checks.start_remedy())
        obstacles = Obstacles(_ATTEMPTED)
        unreserved = [staging for staging in self._exclusive if self._replaces or staging not in self._choice.reserved]
        obstacles.add(*self._checks.in_use(unreserved))
        if not self._replaces:
            adopted = (destination.download for destination in unrecorded)
            coming = (*self._wanted, *self._postponed, *self._choice.problems, *adopted)
            obstacles.add(*self._routes.obstacles([download for download in coming if not download.is_optional]))
        for download in missing:
            obstacles.add(*unfinished_moves(download, is_in_place=download in self._overwrites))
        for download in (*missing, *self._postponed):
            with obstacles.collect():
                require_same_ids(download.snapshot, self._volumes.root)
        for overwrite in self._pending_overwrites:
            with obstacles.collect():
                overwrite.require_storable()
        with obstacles.collect():
            for item, error in self._checks.lost_snapshots(missing, self._required_images):
                self._fail(item, error)
        for download in self._missing:
            try:
                for staging in self._wanted[download]:
                    require_movable(staging)
                    self._require_no_login_file(staging)
                self._checks.require_image(download, coming=self._images.values())
            except Refused as error:
                self._fail(download, error)
        if not self._params["keep_going"]:
            obstacles.add(*(error for item, error in self._problems.items() if not _is_optional(item)))
        with obstacles.collect():
            reused = {
                download: self._overwrites[download].reusable_bytes
                for download in self._missing
                if download in self._overwrites
            }
            self._checks.require_room(self._missing, list(self._required_images.values()), reused)
            self._fit_optional_images(reused)
        if obstacles:
            raise obstacles.error()

    def _require_no_login_file(self, staging: Staging) -> None:
        if staging.location.path in self._login_files and not self._replaces and staging in self._exclusive:
            remedy = "Keep its content, and get what it lacks with quorate.swarm.restore_files"
            raise Refused(f"replace {staging.location}", "Ansible needs it to log in", remedy)

    def _fit_optional_images(self, reused: t.Mapping[Download, int]) -> None:
        """Leave out the optional images that would take the space of anything else."""
        fitting = list(self._required_images.values())
        for name, image in list(self._images.items()):
            if image.optional:
                try:
                    self._checks.require_room([*self._missing, *self._postponed], [*fitting, image], reused)
                    fitting.append(image)
                except Refused as error:
                    self._fail(name, Refused(f"load image {name}", error.cause, "Free space, and run again"))

    def _fail(self, item: Download | str, error: SwarmError) -> None:
        self._problems[item] = error
        if isinstance(item, str):
            del self._images[item]
        else:
            self._wanted.pop(item, None)  # it may have failed with the copy around it while it was downloaded

    def _go_on_without(self, item: Download | str, error: SwarmError) -> None:
        """Raise the error of one item, unless keep_going is set and the engine and the repository still answer."""
        if not self._params["keep_going"] and not _is_optional(item):
            raise error
        self._host.engine.version()
        self._downloader.repository.require_open()
        self._fail(item, error)

    def _load_images(self) -> None:
        for name, image in list(self._images.items()):
            try:
                with self._steps.step(f"load image {name}"):
                    self._downloader.load(image)
            except SwarmError as error:
                if image.optional:
                    self._fail(name, error)
                elif isinstance(error, CopyFailed):
                    self._go_on_without(name, error)
                else:
                    raise

    def _download_all(self) -> None:
        """Download the missing copies in order, small ones several at a time. _check() has found room for all together.

        The first one runs alone: it fills restic's cache, and measures the memory needed.
        """
        pending = [download for download in self._missing if download not in self._overwrites]
        try:
            for number, download in enumerate(pending):
                at_once = programs_at_once() if number and self._staged.may_overlap(download) else 1
                self._await_downloads(leaving=at_once - 1)
                if at_once > 1:  # a small download may end before its first line of progress
                    publish(f"downloading {download}: copy {number + 1} of {len(pending)}")
                if download in self._wanted:  # otherwise it has failed with the copy around it
                    self._start_download(download, in_background=at_once > 1)
            self._await_downloads(leaving=0)
        except BaseException:
            self._cancel_downloads()
            raise

    def _start_download(self, download: Download, *, in_background: bool) -> None:
        try:
            self._checks.require_image(download, coming=())  # the saved one may have failed
        except Refused as error:
            self._go_on_without(download, error)
            return
        stagings = self._wanted[download]

        def fill() -> None:
            with self._steps.step(f"download {download.stagings[0].location}"):
                self._staged.fill(download, stagings)

        with self._handle_failure(download):
            self._staged.begin(download, stagings)
            if in_background:
                self._running[download] = run_in_background(fill)
            else:
                fill()

    def _await_downloads(self, *, leaving: int) -> None:
        while len(self._running) > leaving:
            oldest = next(iter(self._running))
            concurrent.futures.wait([self._running[oldest]])  # if a signal ends this, it still has to be cancelled
            with self._handle_failure(oldest):
                self._running.pop(oldest).result()

    def _cancel_downloads(self) -> None:
        """End the downloads in the background, so that none writes after the data lock is released."""
        self._downloader.repository.cancel_downloads()
        concurrent.futures.wait(self._running.values(), timeout=2 * GRACE)
        for download, future in self._running.items():
            if future.done() and (error := future.exception()):
                self._clean_unless_resumable(download, error)

    @contextlib.contextmanager
    def _handle_failure(self, download: Download) -> t.Iterator[None]:
        try:
            yield
        except BaseException as error:
            self._clean_unless_resumable(download, error)
            if not isinstance(error, CopyFailed):
                raise
            self._go_on_without(download, error)
            if "path" in error.details:  # an inner copy would be put where its service will not look
                for inner in set(self._layout.reached_through(Path(error.details["path"]))) & set(self._wanted):
                    self._fail(inner, error)

    def _clean_unless_resumable(self, download: Download, error: BaseException) -> None:
        if not (download.stagings[0].is_partial and is_interruption(error)):
            self._clean([download])

    def _read_copies(self) -> None:
        """Find a damaged copy before any service is stopped."""
        for overwrite in self._pending_overwrites:
            if not overwrite.staging.is_taken:
                with self._steps.step(f"read the copy of {overwrite.staging.location}"):
                    overwrite.read_copy()

    def _prepare_overwrites(self) -> None:
        """Find out before any service is stopped whether the repository takes data from this node."""
        untouched = [overwrite for overwrite in self._pending_overwrites if not overwrite.staging.is_taken]
        if untouched:
            self._downloader.repository.store_note(undo_tags(self._params))
        for overwrite in untouched:
            if not overwrite.undo_id or not self._params["resume"]:
                overwrite.staging.discard()

    def _overwrite(self, *, only_saves: bool) -> None:
        overwrites = self._pending_overwrites
        require_unused(
            self._volumes,
            [overwrite.staging for overwrite in overwrites],
            replaces=True,
            timeout=self._params["wait_timeout"],
        )
        for overwrite in overwrites:
            location = overwrite.staging.location
            with disk_errors(f"restore {location} in place"):
                with self._steps.step(f"store the current data of {location}"):
                    overwrite.save()
                if not only_saves:
                    require_unused(self._volumes, [overwrite.staging], replaces=True, timeout=0)
                    with self._steps.step(f"overwrite {location}"):
                        overwrite.run()

    def _hold_back_used(self) -> None:
        """Keep a postponed download if a deployment has started a container on its place."""
        in_use = {} if self._replaces else self._checks.users(self._choice.reserved)
        for download, stagings in list(self._wanted.items()):
            names = sorted({name_of(container) for staging in stagings for container in in_use.get(staging, ())})
            if names:
                remedy = "The download is kept. Stop these containers, and run the same command again"
                self._go_on_without(
                    download, Refused(f"replace {download}", f"it is in use by {' '.join(names)}", remedy)
                )
                self._used_by[download] = names

    def _put_in_place(self) -> None:
        exclusive = self._exclusive
        additions = {download.stagings[0] for download in self._choice.additions}
        require_unused(self._volumes, exclusive, replaces=self._replaces, timeout=self._params["wait_timeout"])
        with self._steps.step("move into place"), uninterrupted():
            for staging in sorted(self._stagings, key=lambda staging: staging.location.path):  # an outer one first
                if staging in exclusive:  # a deployment is quick
                    require_unused(self._volumes, [staging], replaces=self._replaces, timeout=0)
                if staging in additions:
                    add_missing_files(staging)
                else:
                    keep_login_permissions(staging, self._login_files)
                    staging.put_in_place()

    def _unregistered(self) -> list[RestoreDestination]:
        """The volumes that the engine lacks although their data is there, such as one that is bound to a surviving disk."""
        if not self._volumes.is_engine_up:
            return []
        found = []
        for destination in self._layout.destinations:
            is_there = destination.download not in self._problems and (
                destination.staging.is_in_place or destination.staging.has_content
            )
            if (
                is_there
                and destination.location.data.kind == "volume"
                and not self._volumes.exists(destination.location.data.source)
            ):
                found.append(destination)
        return found

    def _unrecorded(self) -> list[RestoreDestination]:
        """The destinations whose content is kept, although the records of this host do not count it as their data."""
        found = []
        for destination in self._layout.destinations:
            path = destination.location.path
            if destination.download in self._choice.kept and destination.given.lineage and path.exists():
                is_held_back = self._records.is_undecided(path) or self._records.is_postponed(path)
                is_chosen = self._choice.kept[destination.download] == "chosen"
                proof = self._proofs.by_record(destination)
                if is_held_back or not proof or (is_chosen and proof != "chosen"):
                    found.append(destination)
        return found

    def _is_undecided(self, destination: RestoreDestination) -> bool:
        """Whether a destination is left with content that has neither a proof nor the user's consent."""
        is_unread = destination.download in self._choice.problems and not destination.download.is_optional
        return (is_unread or destination in self._choice.other_content) and not destination.staging.is_in_place

    def _record_lineages(self, unrecorded: t.Container[RestoreDestination]) -> None:
        """Let the engine and later backups know which data is in place."""
        for destination in self._unregistered():
            location = destination.location
            self._volumes.create(location.data.source, labels=location.labels, options=location.options)
        for destination in self._layout.destinations:
            given = destination.given
            location = destination.location
            if not given.lineage:
                continue
            snapshot = destination.requested.snapshot.snapshot
            write = functools.partial(
                write_lineage,
                self._volumes,
                location,
                given.lineage,
                is_restore=True,
                is_chosen=given.chosen,
                chosen_for=given.chosen_for,
                # Whoever replaces data on purpose gives up its newer backups.
                until=moment(given.created) if given.created and not self._replaces else None,
            )
            if destination.download not in self._problems and destination.staging.is_in_place:
                write(snapshot=snapshot)
            elif destination in unrecorded:
                if self._choice.kept[destination.download] in ("", "chosen"):
                    write(snapshot=DECLINED + snapshot)
                else:  # data that has never left its node continues all its copies
                    write(snapshot="" if given.unrecorded else PROVEN + snapshot)
                if not self._proofs.by_record(destination):
                    _renew_ctime(location.path)
            elif self._is_undecided(destination) and read_lineage(self._volumes, location) == given.lineage:
                replace_record(lineage_file(self._volumes, location), None)  # the next backup would vouch for it

    def _record(self) -> None:
        """Let the release of parked services know which data is in place."""
        records = self._records
        paths = [destination.location.path for destination in self._layout.destinations]
        for path in (*paths, *map(real_path, self._params["required_paths"])):
            download, staging = self._layout.owner(path) or (None, None)
            if download is not None and download in self._postponed:
                records.note_postponed(path, download.snapshot.snapshot)
            elif download in self._choice.kept:
                records.note_complete(path)
            elif records.is_postponed(path) and not (staging is not None and staging.is_in_place):
                continue
            elif staging is not None and download in self._problems:
                records.note_failed(path, staging.holes)
            elif staging is not None and (staging.is_in_place or staging.has_content):
                records.note_complete(path)
        for destination in filter(self._is_undecided, self._layout.destinations):
            records.note_undecided(destination.location.path, self._sources_of(destination.staging))
        for download in self._wanted.keys() - self._choice.additions:
            if download.is_optional and download.snapshot.other_content != "unchecked":
                records.note_optional(download.stagings[0].location.path, download.snapshot.snapshot)
        records.save()
        self._update_guards()

    def _sources_of(self, staging: Staging) -> set[str]:
        """The names and paths under which services mount a place, or a part of it."""
        sources = {path for path in self._params["required_paths"] if staging.covers(real_path(path))}
        for destination in self._layout.destinations:
            if destination.staging is staging:
                sources.add(destination.location.data.source)
        return sources

    def _update_guards(self) -> None:
        """Make the volumes that await their data unmountable. A volume in use is left to _hold_back_used()."""
        in_use = self._checks.users(staging for download in self._postponed for staging in download.stagings)
        for destination in self._layout.destinations:
            location = destination.location
            guard = guard_of(self._volumes, location)
            if guard and (destination.staging.is_in_place or destination.download in self._choice.kept):
                guard.lift()
            elif guard and destination.download in self._postponed and destination.staging not in in_use:
                if not self._volumes.exists(location.data.source):
                    self._volumes.create(location.data.source, labels=location.labels, options=location.options)
                guard.set()

    @property
    def _occupied(self) -> list[RestoreDestination]:
        """The destinations that were used while they awaited another snapshot, or one that is not recorded."""
        chosen = {*self._wanted, *self._problems, *self._postponed, *self._choice.kept}
        return [destination for destination in self._choice.awaited if destination.download not in chosen]

    def _login_notes(self) -> t.Iterator[str]:
        for staging in self._stagings:
            if spared := ", ".join(map(str, sorted(self._login_files & staging.holes))):
                yield warning(
                    f"In {staging.location}, Ansible needs {spared}. These stay as they are, and so do the owners and modes "
                    "of the directories above them. quorate.swarm.restore_files fetches their backed-up versions."
                )

    def _guard_notes(self) -> t.Iterator[str]:
        for destination in self._layout.destinations:
            guard = guard_of(self._volumes, destination.location)
            if guard and guard.is_set and not self._host.check and destination.download not in self._wanted:
                yield (
                    f"{destination.location} cannot be mounted until its data has arrived. If you give up the restore, "
                    f"run on that host: {guard.lifting_command}"
                )

    def _has_previous_data(self, staging: Staging) -> bool:
        if staging.is_in_place and self._params["resume"]:
            return bool(staging.set_aside)
        return self._choice.may_replace(staging) and (
            staging.has_content or (staging.is_ready and bool(staging.set_aside))
        )

    def _explained_outcome(self, destination: RestoreDestination, replaced: t.Container[Staging]) -> RestoredData:
        resumes = self._params["resume"] and self._params["state"] == "downloaded"
        return dataclasses.replace(
            self._outcome(destination, replaced),
            was_in_place=resumes and destination.staging.was_moved,
            differs=destination.download in self._choice.differing,
            kept_because=self._choice.kept.get(destination.download, ""),
            other_content=self._choice.other_content.get(destination),
        )

    def _outcome(self, destination: RestoreDestination, replaced: t.Container[Staging]) -> RestoredData:
        data = destination.location.data
        staging = destination.staging
        if destination.download in self._problems:
            problem = str(self._problems[destination.download])
            used_by = self._used_by.get(destination.download, [])
            return RestoredData(data.kind, data.source, "failed", problem=problem, used_by=used_by)
        set_aside = network.display_path(staging.set_aside) if staging.is_in_place else ""
        if destination.download in self._postponed:
            return RestoredData(data.kind, data.source, "postponed")
        if overwrite := self._overwrites.get(destination.download):
            return RestoredData(data.kind, data.source, "overwritten", set_aside, undo=overwrite.undo_id)
        if destination.download not in self._wanted:
            return RestoredData(
                data.kind, data.source, "kept", set_aside, was_postponed=destination in self._choice.awaited
            )
        return RestoredData(
            data.kind,
            data.source,
            "replaced" if staging in replaced else "restored",
            set_aside,
            was_postponed=destination in self._choice.awaited,
        )

    def _in_place_notes(self, replaced: t.Container[Staging]) -> t.Iterator[str]:
        for download in self._wanted if self._params["in_place"] else ():
            if download.stagings[0] in replaced and obstacle_of(download):
                yield f"The copy of {download} is not restored in place, because {obstacle_of(download)}."
        for download in self._overwrites if self._params["undo"] else ():
            if patterns := ", ".join(download.snapshot.data[0].excludes):
                yield f"The paths of {download} that match {patterns} were not stored for the undo, and stay as they are."
        if self._overwrites and not self._downloader.repository.repairs_files:
            yield "restic is older than 0.17 here, so a restore in place downloads all files while the services are stopped."

    def _taken_tags(self) -> dict[str, str]:
        """Name each required image whose tag another image has. In a running swarm, that is an ordinary update."""
        problems = {}
        for name, image in self._named_images.items() if self._volumes.is_engine_up and not self._replaces else ():
            if not image.optional and (tag := self._downloader.taken_tag(image)):
                problems[name] = (
                    f"{tag} is not known to be the saved image here, and is NOT replaced. To get the saved one, run "
                    f"'docker tag {tag} {tag}-replaced && docker rmi {tag}' on that host, repeat this run, and restart its services"
                )
        return problems

    def _image_problems(self, *, optional: bool) -> dict[str, str]:
        """Problems by image name: failed loads, and images whose local ID differs from the ID that services use."""
        problems = {}
        for name, image in self._named_images.items() if self._volumes.is_engine_up else ():
            if image.optional != optional:
                continue
            if problem := self._problems.get(name) or self._downloader.renamed_problem(image):
                problems[name] = str(problem)
        return problems

    def _mount_notes(self, download: Download, replaced: t.Container[Staging]) -> list[str]:
        """A sentence on each file system that is mounted inside the destinations of a download."""
        outcomes = {path: f"is not restored, because {reason}" for path, reason in download.left.items()}
        for mount in download.mounts:
            if mount not in self._wanted[download]:
                outcome = "keeps its content"
            elif mount.is_in_place and not mount.was_moved:
                outcome = "keeps its content, because the copy does not have that directory"
            elif mount.is_in_place and mount.set_aside:
                outcome = f"has its part of the copy, and its previous content in {mount.set_aside}"
            elif mount in replaced:
                outcome = "gets its part of the copy, and its content is set aside"
            else:
                outcome = "gets its part of the copy"
            outcomes[mount.location.path] = outcome
        return [f"The mount {path} inside {download} {outcome}." for path, outcome in sorted(outcomes.items())]

    def _missing_paths(self) -> list[str]:
        coming = [*self._stagings, *(staging for download in self._postponed for staging in download.stagings)]
        pending = {staging.location.path: staging for staging in coming if not staging.is_in_place}
        ends = {path: str(self._layout.routes.follow(path)[-1]) for path in self._params["required_paths"]}
        return [
            path for path, end in ends.items() if not (end in self._routes.created or self._will_exist(end, pending))
        ]

    @staticmethod
    def _will_exist(given: str, pending: t.Mapping[Path, Staging]) -> bool:
        """A path inside a copy that has not been downloaded is taken to be a part of it."""
        path = real_path(given)
        staging = next((pending[directory] for directory in (path, *path.parents) if directory in pending), None)
        if staging is None or not staging.covers(path):
            return is_stalled(path) or path.exists() or any(path in pending_path.parents for pending_path in pending)
        is_known = staging.is_ready and not staging.is_half_moved
        return (
            not is_known or os.path.lexists(staging.staged(path)) or any(path in hole.parents for hole in staging.holes)
        )

    def _clean(self, downloads: t.Iterable[Download]) -> bool:
        """Remove the workspaces, except those that a later run needs. Returns whether there were any."""
        is_found = False
        is_allowed = self._volumes.is_engine_up and not self._host.check
        for download in downloads:
            if download in self._postponed or any(staging.is_half_moved for staging in download.parts):
                continue
            for staging in download.parts:
                # Release 1.0.0 downloaded to the data root even for a volume on another disk.
                former = Workspace.in_data_root(self._volumes, "restore", str(staging.location))
                is_found = is_found or staging.workspace.path.exists() or former.path.exists()
                if is_allowed:
                    staging.discard()
                    former.remove()
        return is_found
