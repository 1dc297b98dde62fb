# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore volumes, bind mounts and images on this host. Everything is downloaded before anything is moved."""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from ...data import trees
from ...data.locations import Volumes, containers_using, is_started, name_of, service_of
from ...data.staging import Staging
from ...data.workspace import exclusive
from ...engine.model import Json
from ...errors import Refused
from ...host.critical import ended_with_controller, uninterrupted
from ...host.disk import require_room
from ...module import Host
from ...results.data_restore import DataRestoreResult, RestoredData
from ...results.steps import steps_taken
from ...wait import watch
from ..recovery.obstacles import Obstacles
from .download import Downloader, image_name

_ATTEMPTED = "restore data on this node"


@dataclasses.dataclass(frozen=True)
class _Download:
    """One snapshot, and where each of its volumes goes."""

    snapshot: Json
    stagings: list[Staging]


class DataRestore:
    """One run of swarm_data_restore."""

    def __init__(self, host: Host) -> None:
        self._host, self._params, self._steps = host, host.params, host.steps
        self._volumes = Volumes(host.engine, host.state.path.parent)
        self._downloader = Downloader(host.params)
        self._replaces = host.params["existing"] == "set_aside"

    def run(self) -> DataRestoreResult:
        with ended_with_controller(), exclusive():
            downloads = self._downloads()
            if self._params["state"] == "cleaned":
                return DataRestoreResult(changed=self._clean(downloads))
            wanted = [download for download in downloads if not self._stays(download)]
            is_up = self._volumes.is_engine_up
            images = [image for image in self._params["images"] if is_up and self._downloader.lacks(image)]
            missing = [download for download in wanted if not self._is_downloaded(download)]
            stagings = [staging for download in wanted for staging in download.stagings]
            moves = self._params["state"] != "downloaded"
            if self._params["state"] == "moved" and (missing or images):
                raise Refused(_ATTEMPTED, "a download is missing, or was removed", "Run again from the beginning")
            with self._steps.step("check"):
                self._check(stagings, missing, images)
            actions = {staging.location.data: self._action(staging) for staging in stagings}
            if not self._host.check:
                self._download(missing, images)
                if moves:
                    self._put_in_place(stagings)
            result = DataRestoreResult(
                data=[
                    _outcome(staging, actions.get(staging.location.data, "kept"))
                    for download in downloads
                    for staging in download.stagings
                ],
                images=list(map(image_name, images)),
                steps=steps_taken(self._steps),
                changed=bool(stagings or images),
            )
            if moves and not self._params["resume"]:
                self._clean(downloads)
            return result

    def _downloads(self) -> list[_Download]:
        """The requested snapshots. A path inside another one is restored as a part of that."""
        found = [
            _Download(
                each, [Staging(self._volumes, self._volumes.locate(data), each["snapshot"]) for data in each["data"]]
            )
            for each in self._params["snapshots"]
        ]
        paths = {staging.location.path for download in found for staging in download.stagings}
        return [each for each in found if any(paths.isdisjoint(one.location.path.parents) for one in each.stagings)]

    def _stays(self, download: _Download) -> bool:
        """Whether this host has data that must not be replaced. The volumes of a dump belong together."""
        if self._replaces or any(staging.is_half_moved for staging in download.stagings):
            return False
        unrestored = [staging for staging in download.stagings if not staging.is_in_place]
        if not unrestored:  # by an interrupted run, and possibly lost again since
            unrestored = download.stagings
        return any(trees.has_content(staging.location.path) for staging in unrestored) or bool(self._users(unrestored))

    def _is_downloaded(self, download: _Download) -> bool:
        """Whether an earlier run has downloaded it. Data that is in place counts only while no application has used it."""
        if not all(staging.is_ready for staging in download.stagings):
            return False
        is_used = all(staging.is_in_place for staging in download.stagings) and not self._params["resume"]
        return not is_used

    def _action(self, staging: Staging) -> str:
        if staging.is_in_place and self._params["resume"]:
            return "replaced" if staging.set_aside else "restored"
        return "replaced" if self._replaces and trees.has_content(staging.location.path) else "restored"

    def _users(self, stagings: t.Iterable[Staging]) -> list[Json]:
        if not self._volumes.is_engine_up:
            return []
        return list(filter(is_started, containers_using(self._host.engine, (each.location for each in stagings))))

    def _check(self, stagings: t.Sequence[Staging], missing: t.Sequence[_Download], images: t.Sequence[Json]) -> None:
        """Refuse with every obstacle, before anything is changed."""
        if stagings and not self._volumes.is_engine_up:
            names = ", ".join(str(staging.location) for staging in stagings)
            raise Refused(f"restore {names}", "the engine of this host is down", "Start it, and run again")
        obstacles = Obstacles(_ATTEMPTED)
        for staging in stagings:
            others = [each for each in self._users([staging]) if service_of(each) not in self._params["services"]]
            if others:
                names = " ".join(map(name_of, others))
                remedy = "Stop these containers for the time of the restore"
                obstacles.add(Refused(f"replace {staging.location}", f"it is in use by {names}", remedy))
        for staging in (each for download in missing for each in download.stagings if each.is_half_moved):
            cause = "the restore of another recovery point was interrupted while it moved the files"
            obstacles.add(Refused(f"replace {staging.location}", cause, "Finish that restore first"))
        wanted = {image["snapshot"]: f"image {image_name(image)}" for image in images}
        wanted.update((each.snapshot["snapshot"], str(each.stagings[0].location)) for each in missing)
        if wanted:
            with obstacles.noted():
                self._downloader.repository.require_snapshots(wanted)
            with obstacles.noted():
                self._require_room(missing, images)
        if obstacles:
            raise obstacles.error()

    def _require_room(self, missing: t.Iterable[_Download], images: t.Iterable[Json]) -> None:
        # The engine unpacks an image before it stores the layers.
        needs = [(self._volumes.root, 2 * image["size"], f"image {image_name(image)}") for image in images]
        for download in missing:
            for data, staging in zip(download.snapshot["data"], download.stagings):
                partial = trees.allocated_bytes(staging.workspace.path) if staging.workspace.path.exists() else 0
                size = self._downloader.needed_bytes(download.snapshot, data) - partial
                needs.append((staging.workspace.disk, size, str(staging.location)))
        by_device = collections.defaultdict(list)
        for need in needs:
            by_device[need[0].stat().st_dev].append(need)
        for own in by_device.values():
            disks, sizes, names = zip(*own)
            require_room(disks[0], sum(sizes), attempted=f"restore {', '.join(names)} in {disks[0]}")

    def _download(self, missing: t.Iterable[_Download], images: t.Iterable[Json]) -> None:
        for image in images:  # a restore command needs its image
            with self._steps.step(f"load image {image_name(image)}"):
                self._downloader.load(image)
        for download in missing:
            if download.snapshot["restore"]:
                self._downloader.docker.remove_one_off()
            try:
                with self._steps.step(f"download {download.stagings[0].location}"):
                    self._downloader.download(
                        download.snapshot, [each.workspace.create() for each in download.stagings]
                    )
                    for staging in download.stagings:
                        staging.mark_ready()
            except BaseException:
                self._clean([download])
                raise

    def _put_in_place(self, stagings: t.Sequence[Staging]) -> None:
        timeout = self._params["wait_timeout"]
        users: list[Json] = watch(lambda: self._users(stagings), lambda found: not found, first=[], timeout=timeout)
        if users:
            cause = f"{', '.join(map(name_of, users))} still uses the data after {timeout} s"
            raise Refused(_ATTEMPTED, cause, "Stop it, and run again")
        with self._steps.step("move into place"), uninterrupted():
            for staging in stagings:
                staging.put_in_place()

    def _clean(self, downloads: t.Iterable[_Download]) -> bool:
        """Remove the workspaces, unless one has a part of the data in place. Returns whether there were any."""
        stagings = (staging for download in downloads for staging in download.stagings if not staging.is_half_moved)
        found = [staging.workspace for staging in stagings if staging.workspace.path.exists()]
        for workspace in found if self._volumes.is_engine_up and not self._host.check else ():
            workspace.remove()
        return bool(found)


def _outcome(staging: Staging, action: t.Any) -> RestoredData:
    data = staging.location.data
    return RestoredData(data.kind, data.source, action, staging.set_aside if staging.is_in_place else "")
