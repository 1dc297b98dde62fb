# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what would keep a restore of data from succeeding on this host. Nothing here changes anything."""

from __future__ import annotations

import collections
import os
import typing as t
from pathlib import Path

from ... import say
from ...data.containers.image_store import image_store
from ...data.files import trees
from ...data.staged.staging import Staging
from ...data.store.restore_steps import ImageStep
from ...data.volumes.locations import Volumes, is_started, name_of, service_of
from ...encoding import Json
from ...errors import Refused, SwarmError
from ...file_names import RAFT
from ...host.disk import require_room
from ...module import Host
from ...state.directory import utc_stamp
from ...wait import watch
from ..downloads.download import bytes_to_load, image_name, require_same_ids
from ..recovery.obstacles import Obstacles
from .in_place import obstacle_of
from .layout import Download
from .restore_images import HostImages
from .restore_plan import DownloadPlan, PlannedDownload, RestoreContext

_ATTEMPTED = "restore data on this node"
_IMAGE_REMEDY = (
    "Start its registry, or log in to a private one with docker login as root on this host, or load the image with docker load."
    " Then run again"
)
_IN_PLACE = say.options({"restore_data_in_place": "true"})
_WITHOUT_ROOM = (
    ", but keep the current data. For single files, use quorate.swarm.restore_files. To store the current data in the "
    "repository and then overwrite it, add " + _IN_PLACE
)


class DataRestoreChecks:
    """The checks of one run of swarm_data_restore. The problem of a single item is noted in the plan or the images."""

    def __init__(self, context: RestoreContext, plan: DownloadPlan, images: HostImages) -> None:
        self._context = context
        self._plan = plan
        self._images = images
        self._host = context.host
        self._volumes = context.volumes
        self._downloader = context.downloader
        self._follows_download = context.params["state"] in ("saved", "moved")
        self._image_problems: dict[str, str] = {}

    def run(self) -> None:
        """Raise all obstacles to the restore before any change. With keep_going, an obstacle to one item fails only that item."""
        plan = self._plan
        self._check_optional()
        if self._follows_download and (self._images.missing or not all(entry.overwrite for entry in plan.missing)):
            raise Refused(_ATTEMPTED, "a download is missing, or was removed", "Run again from the beginning")
        if plan.wanted and not self._volumes.is_engine_up:
            names = ", ".join(str(entry.download) for entry in plan.wanted)
            raise Refused(f"restore {names}", "the engine of this host is down", self._start_remedy())
        obstacles = Obstacles(_ATTEMPTED)
        obstacles.add(*self._in_use(), *self._displaced_links())
        for entry in plan.missing:
            obstacles.add(*unfinished_moves(entry.download, is_in_place=bool(entry.overwrite)))
        for entry in (*plan.missing, *plan.postponed):
            with obstacles.collect():
                require_same_ids(entry.download.snapshot, self._volumes.root)
        for overwrite in plan.overwrites:
            with obstacles.collect():
                overwrite.require_storable()
        with obstacles.collect():
            self._check_snapshots()
        failed = [entry for entry in plan.entries.values() if entry.problem]
        for entry in plan.missing:
            try:
                self._require_restorable(entry)
            except Refused as error:
                entry.problem = error
                failed.append(entry)
        if not self._context.params["keep_going"]:
            obstacles.add(*self._images.problems.values())
            obstacles.add(*(entry.problem for entry in failed if entry.problem and not entry.download.is_optional))
        with obstacles.collect():
            self._check_room()
        if obstacles:
            raise obstacles.error()

    def _check_optional(self) -> None:
        """Skip the optional downloads if the host cannot take them, so that they do not fail the others."""
        missing = self._plan.missing
        optional = [entry for entry in missing if entry.download.is_optional]
        if not optional:
            return
        try:
            if self._follows_download:
                raise Refused(_ATTEMPTED, "the download is missing", "Run again")
            if not self._volumes.is_engine_up:
                raise Refused(_ATTEMPTED, "the engine of this host is down", "Run quorate.swarm.restore_data later")
            if optional == missing:
                self._downloader.repository.require_open()
            self._require_room([entry.download for entry in missing if not entry.overwrite], [], {})
        except SwarmError as error:
            for entry in optional:
                entry.problem = error

    def _in_use(self) -> t.Iterator[Refused]:
        """Yield a refusal for each location in use by a container that the restore does not stop. A reserved location can wait."""
        replaces = self._context.replaces
        reserved = {part for entry in self._plan.wanted for part in entry.reserved}
        stagings = [staging for staging in self._plan.exclusive if replaces or staging not in reserved]
        stopped = self._context.params["services"]
        for staging, containers in users_of(self._volumes, stagings, replaces=replaces).items():
            if names := [name_of(container) for container in containers if service_of(container) not in stopped]:
                remedy = "Stop these containers for the time of the restore"
                yield Refused(f"replace {staging.location}", f"it is in use by {' '.join(names)}", remedy)

    def _displaced_links(self) -> list[Refused]:
        coming = [destination.download for destination in self._plan.unrecorded]
        for download, entry in self._plan.entries.items():
            if entry.decision.action not in ("keep", "leave") and not download.is_optional:
                coming.append(download)
        return [] if self._context.replaces else self._context.routes.obstacles(coming)

    def _start_remedy(self) -> str:
        """Say how to start this host's engine. A restore of the swarm refuses while a former manager runs."""
        state = self._host.state.path
        if not (state / RAFT).is_dir():
            return "Start it, and run again"
        aside = f"{state}.quarantine-{utc_stamp()}"
        command = say.command("mv {} {} && systemctl start {}", state, aside, self._host.params["service_name"])
        return (
            "Start it, and run again. If you are restoring the whole swarm, this former manager must start without its "
            "swarm state. Run on this host: " + command
        )

    def _check_snapshots(self) -> None:
        """Fail each image and download whose snapshot the repository lacks. Raises CopyFailed if the repository does not open."""
        images = {name: image.snapshot for name, image in self._images.required.items()}
        downloads = {entry: entry.download.snapshot.snapshot for entry in self._plan.missing}
        snapshots = [*images.values(), *downloads.values()]
        lost = self._downloader.repository.missing_snapshots(snapshots) if snapshots else set()
        for name, snapshot in images.items():
            if snapshot in lost:
                self._images.fail(name, _lost(f"image {name}", snapshot))
        for entry, snapshot in downloads.items():
            if snapshot in lost:
                entry.problem = _lost(str(entry.download), snapshot)

    def _require_restorable(self, entry: PlannedDownload) -> None:
        spares_logins = not (self._context.replaces or entry.download.is_optional)
        for staging in entry.parts:
            require_movable(staging)
            if spares_logins and staging.location.path in self._context.login_files:
                remedy = "Keep its content, and get what it lacks with quorate.swarm.restore_files"
                raise Refused(f"replace {staging.location}", "Ansible needs it to log in", remedy)
        self.require_image(entry.download, coming=self._images.missing.values())

    def require_image(self, download: Download, coming: t.Iterable[ImageStep]) -> None:
        """Refuse a dump whose image is not here, not among the images that will be loaded, and cannot be pulled."""
        name = download.snapshot.image
        if not download.snapshot.restore or any(name in (image.id, *image.tags) for image in coming):
            return
        if name not in self._image_problems:
            self._image_problems[name] = self._downloader.image_problem(name)
        if self._image_problems[name]:
            raise Refused(f"run the restore command for {download}", self._image_problems[name], _IMAGE_REMEDY)

    def _check_room(self) -> None:
        """Refuse if the required data and images do not fit on disk. Leave out the optional images that would take their space."""
        downloads = [entry.download for entry in self._plan.missing]
        reused = {entry.download: entry.overwrite.reusable_bytes for entry in self._plan.missing if entry.overwrite}
        fitting = list(self._images.required.values())
        self._require_room(downloads, fitting, reused)
        downloads += [entry.download for entry in self._plan.postponed]
        for name, image in list(self._images.missing.items()):
            if image.optional:
                try:
                    self._require_room(downloads, [*fitting, image], reused)
                    fitting.append(image)
                except Refused as error:
                    self._images.fail(name, Refused(f"load image {name}", error.cause, "Free space, and run again"))

    def _require_room(
        self, downloads: t.Sequence[Download], images: t.Sequence[ImageStep], reused: t.Mapping[Download, int]
    ) -> None:
        """Refuse a restore that would not fit on disk.

        `reused` has the bytes that each restore in place takes over from the current data.
        """
        needs: list[tuple[Path, int, str]] = []
        if images:
            store = image_store(self._host.engine, self._volumes.root)
            needs += [(store, bytes_to_load(image), f"image {image_name(image)}") for image in images]
        for download in downloads:
            for destination in self._context.layout.requested_for(download):
                workspace = destination.staging.workspace
                if destination.download is not download:
                    workspace = download.stagings[0].workspace
                partial = trees.allocated_bytes(workspace.path) if workspace.path.exists() else 0
                size = self._downloader.needed_bytes(download.snapshot, destination.given) - partial
                needs.append((workspace.disk, max(0, size - reused.get(download, 0)), str(destination.location)))
        by_device = collections.defaultdict(list)
        for need in needs:
            by_device[need[0].stat().st_dev].append(need)
        for own in by_device.values():
            disks, sizes, names = zip(*own)
            try:
                require_room(disks[0], sum(sizes), attempted=f"restore {', '.join(names)} in {disks[0]}")
            except Refused as error:
                if any(
                    download not in reused and download.stagings[0].has_content and not obstacle_of(download)
                    for download in downloads
                ):
                    error.remedy += _WITHOUT_ROOM
                raise


def _lost(what: str, snapshot: str) -> Refused:
    cause = f"the repository lacks {what} (snapshot {snapshot[:8]})"
    remedy = say.text("Choose another recovery point: add {}", say.options({"swarm_recovery_point": "ID"}))
    return Refused("restore data", cause, remedy)


def unfinished_moves(download: Download, *, is_in_place: bool) -> t.Iterator[Refused]:
    """Yield a refusal for each part that an interrupted run has half replaced.

    A restore in place resumes an interrupted restore in place.
    """
    for staging in download.parts:
        if not staging.is_half_moved:
            continue
        attempted = f"replace {staging.location}"
        if not staging.is_taken:
            cause = "the restore of another recovery point was interrupted while it moved the files"
            yield Refused(attempted, cause, "Finish that restore first")
        elif not is_in_place:
            remedy = say.text("To finish it, run restore_data with {}", _IN_PLACE)
            yield Refused(attempted, "its restore in place is unfinished", remedy)


def require_movable(staging: Staging, verb: str = "restore") -> None:
    """Refuse a location that no rename can replace."""
    attempted = f"{verb} {staging.location}"
    path = staging.location.path
    disk = staging.workspace.disk
    if not path.is_dir() and trees.is_mount_point(path):
        raise Refused(attempted, f"a file is mounted on {path}", "Unmount it, and run again")
    if not disk.is_dir():
        raise Refused(attempted, f"{disk} is not a directory", "Move it away, and run again")
    if not os.access(disk, os.W_OK):
        raise Refused(attempted, f"{disk} is read-only", "Make it writable, and run again")


def users_of(volumes: Volumes, stagings: t.Iterable[Staging], *, replaces: bool) -> dict[Staging, list[Json]]:
    """Return the started containers that use each location, if there are any.

    One that mounts a directory around the location counts only if data may be replaced. Otherwise a running service would
    keep an inner copy from being restored to a place that is still empty.

    Swarm keeps creating containers for a volume that lacks its directory. They cannot start before a rename brings all data.
    """
    users_at = collections.defaultdict(list)
    users_at_or_below = collections.defaultdict(list)
    for path, container in volumes.users():
        if any(name.startswith(trees.OWN_PREFIX) for name in path.parts):
            continue  # the restore command of a killed run, in its workspace
        users_at[path].append(container)
        for directory in (path, *path.parents):
            users_at_or_below[directory].append((path, container))
    found = {}
    for staging in stagings:
        containers = [container for path, container in users_at_or_below[staging.location.path] if staging.covers(path)]
        if staging.location.is_in_data_root and not staging.holes and not os.path.lexists(staging.location.path):
            containers = list(filter(is_started, containers))
        if replaces:
            containers += [container for parent in staging.location.path.parents for container in users_at[parent]]
        if containers:
            found[staging] = list({name_of(container): container for container in containers}.values())
    return found


def require_unused(
    volumes: Volumes, stagings: t.Sequence[Staging], *, replaces: bool, timeout: float, verb: str = "restore"
) -> None:
    """Wait until no container uses these locations. Raises Refused."""
    users: dict[Staging, list[Json]] = users_of(volumes, stagings, replaces=replaces)
    if users and timeout:
        users = watch(
            lambda: users_of(volumes, stagings, replaces=replaces),
            lambda found: not found,
            first=users,
            timeout=timeout,
        )
    if users:
        names = sorted({name_of(container) for containers in users.values() for container in containers})
        cause = f"{', '.join(names)} still uses the data after {timeout:g} s"
        raise Refused(f"{verb} data on this node", cause, "Stop it, and run again")


def volumes_here(host: Host) -> Volumes:
    host.engine.version()  # fails with the reason if the engine is down
    return Volumes(host.engine, host.state.path.parent)
