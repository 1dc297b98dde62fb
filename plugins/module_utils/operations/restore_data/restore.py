# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore volumes, bind mounts and images on this host. Everything is downloaded before anything is moved.

A run observes and decides (restore_observer.py, restore_choice.py), checks, acts, and reports (restore_report.py).
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import os
import typing as t
from pathlib import Path

from ...data.files.shares import real_path
from ...data.staged.login_files import keep_login_permissions
from ...data.staged.staging import Staging
from ...data.volumes.lineage import lineage_file, read_lineage, replace_record, write_lineage
from ...data.volumes.locations import name_of
from ...data.volumes.lock import hold_data_lock
from ...data.volumes.progress import publish
from ...data.volumes.volume_guard import guard_of
from ...data.volumes.workspace import Workspace
from ...errors import CopyFailed, Refused, SwarmError
from ...host.background import programs_at_once, run_in_background
from ...host.critical import ended_with_controller, uninterrupted
from ...host.time_limit import GRACE
from ...module import Host
from ...moment import moment
from ...results.data_restore import DataRestoreResult
from ..hosts.hook_guard import HookGuard
from .cancel import CANCEL_STEPS
from .failures import is_interruption
from .in_place import undo_tags
from .layout import Download, RestoreDestination
from .missing_files import add_missing_files
from .release import await_release
from .restore_checks import DataRestoreChecks, require_unused, users_of
from .restore_images import HostImages
from .restore_observer import DestinationObserver
from .restore_plan import DownloadPlan, PlannedDownload, RestoreContext
from .restore_report import report
from .staged_download import StagedDownloads, disk_errors
from .survival import DECLINED, PROVEN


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
        context = RestoreContext(host)
        if state == "cleaned":
            return DataRestoreResult(changed=_clean(context, context.layout.downloads))
        return _DataRestore(context, DestinationObserver(context).plan()).run()


class _DataRestore:
    """Restores data on this host as far as the option `state` asks, under the data lock."""

    def __init__(self, context: RestoreContext, plan: DownloadPlan) -> None:
        self._context = context
        self._plan = plan
        self._params = context.params
        self._steps = context.host.steps
        self._images = HostImages(context, plan)
        self._checks = DataRestoreChecks(context, plan, self._images)
        self._recorder = RestoreRecorder(context, plan)
        self._staged = StagedDownloads(context.params, context.volumes, context.downloader, context.layout)
        #: The downloads in the background, oldest first. Their threads only fill their own workspaces.
        self._running: dict[PlannedDownload, concurrent.futures.Future[None]] = {}

    def run(self) -> DataRestoreResult:
        context = self._context
        plan = self._plan
        is_last_step = self._params["state"] in ("restored", "moved")
        with self._steps.step("check"):
            self._checks.run()
        lacks_records = bool(plan.unrecorded or self._recorder.unregistered())
        if not context.host.check:
            context.routes.create_planned()
            self._images.load()
            self._download_all()
            self._overwrite_all()
        if is_last_step:
            self._finish()
        has_work = bool(plan.wanted or self._images.missing or context.routes.created or lacks_records)
        result = report(context, plan, self._images, has_work=has_work)
        if is_last_step and not context.host.check and not self._params["resume"]:
            _clean(context, (download for download, entry in plan.entries.items() if not self._is_needed_later(entry)))
        return result

    def _finish(self) -> None:
        """Move the downloads into place, and record the outcome. Check mode only plans the remaining links."""
        plan = self._plan
        if not self._context.host.check:
            self._hold_back_used()
            for hook in (hook for entry in plan.wanted for hook in entry.download.snapshot.hooks):
                HookGuard(self._context.host).arm(hook, may_interrupt=False)
            self._put_in_place()
            self._recorder.record_lineages()
        unavailable = [entry for entry in plan.entries.values() if entry.problem] + plan.postponed
        self._context.routes.add_other_mounts(
            {entry.download for entry in plan.wanted}, {entry.download for entry in unavailable}
        )
        if not self._context.host.check:
            self._recorder.record_progress()

    def _is_needed_later(self, entry: PlannedDownload) -> bool:
        """Whether a download's workspace must be kept for a later run: the download failed, is postponed or is still awaited."""
        if entry.decision.action == "leave":
            return any(destination.download is entry.download for destination in self._plan.awaited)
        return bool(entry.problem) or entry.decision.action == "postpone"

    def _go_on_without(self, entry: PlannedDownload, error: SwarmError) -> None:
        self._context.tolerate(error, is_optional=entry.download.is_optional)
        entry.problem = error

    def _download_all(self) -> None:
        """Download the missing copies in order, small ones several at a time. The check has found room for all together.

        The first one runs alone: it fills restic's cache, and measures the memory needed.
        """
        pending = [entry for entry in self._plan.missing if not entry.overwrite]
        most = self._context.downloader.repository.most_readers
        try:
            for number, entry in enumerate(pending):
                at_once = programs_at_once(most) if number and self._staged.may_overlap(entry.download) else 1
                self._await_downloads(leaving=at_once - 1)
                if at_once > 1:  # a small download may end before its first line of progress
                    publish(f"downloading {entry.download}: copy {number + 1} of {len(pending)}")
                if entry.is_wanted:  # otherwise it has failed with the copy around it
                    self._start_download(entry, in_background=at_once > 1)
            self._await_downloads(leaving=0)
        except BaseException:
            self._cancel_downloads()
            raise

    def _start_download(self, entry: PlannedDownload, *, in_background: bool) -> None:
        try:
            self._checks.require_image(entry.download, coming=())  # the saved one may have failed
        except Refused as error:
            self._go_on_without(entry, error)
            return

        def fill() -> None:
            with self._steps.step(f"download {entry.parts[0].location}"):
                self._staged.fill(entry.download, entry.parts)

        with self._handle_failure(entry):
            self._staged.begin(entry.download, entry.parts)
            if in_background:
                self._running[entry] = run_in_background(fill)
            else:
                fill()

    def _await_downloads(self, *, leaving: int) -> None:
        while len(self._running) > leaving:
            oldest = next(iter(self._running))
            concurrent.futures.wait([self._running[oldest]])  # if a signal ends this, it still has to be cancelled
            with self._handle_failure(oldest):
                self._running.pop(oldest).result()

    def _cancel_downloads(self) -> None:
        """End the background downloads, so that none writes after the data lock is released."""
        self._context.downloader.repository.cancel_downloads()
        concurrent.futures.wait(self._running.values(), timeout=2 * GRACE)
        for entry, future in self._running.items():
            if future.done() and (error := future.exception()):
                self._clean_unless_resumable(entry.download, error)

    @contextlib.contextmanager
    def _handle_failure(self, entry: PlannedDownload) -> t.Iterator[None]:
        try:
            yield
        except BaseException as error:
            self._clean_unless_resumable(entry.download, error)
            if not isinstance(error, CopyFailed):
                raise
            self._go_on_without(entry, error)
            if "path" in error.details:  # an inner copy would be put where its service will not look
                for inner in self._context.layout.reached_through(Path(error.details["path"])):
                    if self._plan.entries[inner].is_wanted:
                        self._plan.entries[inner].problem = error

    def _clean_unless_resumable(self, download: Download, error: BaseException) -> None:
        if not (download.stagings[0].is_partial and is_interruption(error)):
            _clean(self._context, [download])

    def _overwrite_all(self) -> None:
        """Carry out the steps of the restores in place that the option `state` asks for."""
        state = self._params["state"]
        untouched = [overwrite for overwrite in self._plan.overwrites if not overwrite.staging.is_taken]
        if state in ("downloaded", "restored"):  # find a damaged copy before any service is stopped
            for overwrite in untouched:
                with self._steps.step(f"read the copy of {overwrite.staging.location}"):
                    overwrite.read_copy()
        if state == "downloaded" and untouched:  # likewise, whether the repository takes data from this node
            self._context.downloader.repository.store_note(undo_tags(self._params))
            for overwrite in untouched:
                if not overwrite.undo_id or not self._params["resume"]:
                    overwrite.staging.discard()
        if state != "downloaded" and self._plan.overwrites:
            self._overwrite(only_saves=state == "saved")

    def _overwrite(self, *, only_saves: bool) -> None:
        volumes = self._context.volumes
        stagings = [overwrite.staging for overwrite in self._plan.overwrites]
        require_unused(volumes, stagings, replaces=True, timeout=self._params["wait_timeout"])
        for overwrite in self._plan.overwrites:
            location = overwrite.staging.location
            with disk_errors(f"restore {location} in place"):
                with self._steps.step(f"store the current data of {location}"):
                    overwrite.save()
                if not only_saves:
                    require_unused(volumes, [overwrite.staging], replaces=True, timeout=0)
                    with self._steps.step(f"overwrite {location}"):
                        overwrite.run()

    def _hold_back_used(self) -> None:
        """Leave a postponed download in its workspace if a deployment has started a container on its destination."""
        reserved = [part for entry in self._plan.wanted for part in entry.reserved]
        in_use = {} if self._context.replaces else users_of(self._context.volumes, reserved, replaces=False)
        for entry in self._plan.wanted:
            names = sorted({name_of(container) for part in entry.parts for container in in_use.get(part, ())})
            if names:
                cause = f"it is in use by {' '.join(names)}"
                remedy = "The download is kept. Stop these containers, and run the same command again"
                self._go_on_without(entry, Refused(f"replace {entry.download}", cause, remedy))
                entry.used_by = names

    def _put_in_place(self) -> None:
        context = self._context
        exclusive = self._plan.exclusive
        actions = {part: entry.decision.action for entry in self._plan.wanted for part in entry.parts}
        require_unused(context.volumes, exclusive, replaces=context.replaces, timeout=self._params["wait_timeout"])
        with self._steps.step("move into place"), uninterrupted():
            for staging in sorted(actions, key=lambda staging: staging.location.path):  # an outer one first
                if staging in exclusive:  # a deployment is quick
                    require_unused(context.volumes, [staging], replaces=context.replaces, timeout=0)
                if actions[staging] == "add":
                    add_missing_files(staging)
                else:
                    keep_login_permissions(staging, context.login_files)
                    staging.put_in_place()


def _clean(context: RestoreContext, downloads: t.Iterable[Download]) -> bool:
    """Remove the workspaces, except those of an interrupted move. Returns whether there were any."""
    is_found = False
    is_allowed = context.volumes.is_engine_up and not context.host.check
    for download in downloads:
        if any(staging.is_half_moved for staging in download.parts):
            continue
        for staging in download.parts:
            # Release 1.0.0 downloaded to the data root even for a volume on another disk.
            former = Workspace.in_data_root(context.volumes, "restore", str(staging.location))
            is_found = is_found or staging.workspace.path.exists() or former.path.exists()
            if is_allowed:
                staging.discard()
                former.remove()
    return is_found


class RestoreRecorder:
    """Records which data one run of swarm_data_restore has put in place, for later backups and parked services."""

    def __init__(self, context: RestoreContext, plan: DownloadPlan) -> None:
        self._context = context
        self._plan = plan
        self._volumes = context.volumes
        self._destinations = context.layout.destinations
        self._maybe_newer: set[RestoreDestination] = set()  #: the undecided ones whose record is current

    def unregistered(self) -> list[RestoreDestination]:
        """Return the volumes that the engine lacks although their data is there, such as one that is bound to a surviving disk."""
        found = []
        for destination in self._destinations if self._volumes.is_engine_up else ():
            data = destination.location.data
            if data.kind != "volume" or self._plan.entries[destination.download].problem:
                continue
            is_there = destination.staging.is_in_place or destination.staging.has_content
            if is_there and not self._volumes.exists(data.source):
                found.append(destination)
        return found

    def record_lineages(self) -> None:
        """Register the restored volumes with the engine, and write the lineage records for later backups."""
        for destination in self.unregistered():
            location = destination.location
            self._volumes.create(location.data.source, labels=location.labels, options=location.options)
        for destination in self._destinations:
            entry = self._plan.entries[destination.download]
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
                until=moment(given.created) if given.created and not self._context.replaces else None,
            )
            if not entry.problem and destination.staging.is_in_place:
                write(snapshot=snapshot)
            elif destination in self._plan.unrecorded:
                if entry.decision.kept_because in ("", "chosen"):
                    write(snapshot=DECLINED + snapshot)
                else:  # data that has never left its node continues all its copies
                    write(snapshot="" if given.unrecorded else PROVEN + snapshot)
                if not self._context.proofs.by_record(destination):
                    _renew_ctime(location.path)
            elif self._is_undecided(destination):
                self._withdraw_record(destination)

    def _withdraw_record(self, destination: RestoreDestination) -> None:
        """Remove the lineage record of undecided content, so that the next backup does not confirm it. Note first whether it may be newer."""
        context = self._context
        location = destination.location
        may_be_newer = context.proofs.may_be_newer(destination)
        context.records.note_undecided(location.path, self._sources_of(destination.staging), may_be_newer=may_be_newer)
        context.records.save()
        if may_be_newer:
            self._maybe_newer.add(destination)
        if read_lineage(self._volumes, location) == destination.given.lineage:
            replace_record(lineage_file(self._volumes, location), None)

    def record_progress(self) -> None:
        """Record which data is in place, for the release of parked services."""
        records = self._context.records
        paths = [destination.location.path for destination in self._destinations]
        for path in (*paths, *map(real_path, self._context.params["required_paths"])):
            owner = self._context.layout.owner(path)
            if owner is None:
                continue
            download, staging = owner
            entry = self._plan.entries[download]
            if entry.decision.action == "postpone":
                records.note_postponed(path, download.snapshot.snapshot)
            elif entry.decision.action == "keep":
                records.note_complete(path)
            elif records.is_postponed(path) and not staging.is_in_place:
                continue
            elif entry.problem:
                records.note_failed(path, staging.holes)
            elif staging.is_in_place or staging.has_content:
                records.note_complete(path)
        for destination in filter(self._is_undecided, self._destinations):
            sources = self._sources_of(destination.staging)
            records.note_undecided(destination.location.path, sources, may_be_newer=destination in self._maybe_newer)
        for entry in self._plan.wanted:
            snapshot = entry.download.snapshot
            if snapshot.optional and snapshot.other_content != "unchecked" and entry.decision.action != "add":
                records.note_optional(entry.parts[0].location.path, snapshot.snapshot)
        records.save()
        self._update_guards()

    def _is_undecided(self, destination: RestoreDestination) -> bool:
        """Whether a destination is left with content that has neither a proof nor the user's consent."""
        entry = self._plan.entries[destination.download]
        is_unread = entry.decision.action == "fail" and not entry.download.is_optional
        return (is_unread or destination in entry.other_content) and not destination.staging.is_in_place

    def _sources_of(self, staging: Staging) -> set[str]:
        """Return the names and paths under which services mount a place, or a part of it."""
        sources = {path for path in self._context.params["required_paths"] if staging.covers(real_path(path))}
        for destination in self._destinations:
            if destination.staging is staging:
                sources.add(destination.location.data.source)
        return sources

    def _update_guards(self) -> None:
        """Make the volumes that await their data unmountable. A volume in use is left to the call that restores it."""
        postponed = [staging for entry in self._plan.postponed for staging in entry.download.stagings]
        in_use = users_of(self._volumes, postponed, replaces=self._context.replaces)
        for destination in self._destinations:
            action = self._plan.entries[destination.download].decision.action
            location = destination.location
            guard = guard_of(self._volumes, location)
            if guard and (destination.staging.is_in_place or action == "keep"):
                guard.lift()
            elif guard and action == "postpone" and destination.staging not in in_use:
                if not self._volumes.exists(location.data.source):
                    self._volumes.create(location.data.source, labels=location.labels, options=location.options)
                guard.set()


def _renew_ctime(path: Path) -> None:
    """Set the ctime of a path to now, so that kept content that is older than its copy does not look rolled back."""
    with contextlib.suppress(OSError):  # such as a read-only file system
        status = path.stat()
        os.utime(path, ns=(status.st_atime_ns, status.st_mtime_ns))
