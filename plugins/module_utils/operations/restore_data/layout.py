# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide the paths of a host among the requested copies, so that each path is restored from exactly one.

An inner copy is authoritative for its part of an outer one. Of two copies of one real path a dump wins, else the first. A file
system that is mounted inside a copy stays mounted, and gets its part of that copy.
"""

from __future__ import annotations

import collections
import dataclasses
import os
import typing as t
from pathlib import Path

from ... import say
from ...data.files import trees
from ...data.files.network import SERVER_ENTRIES
from ...data.files.route_plan import RoutePlan
from ...data.files.routes import links_of
from ...data.files.shares import is_stalled
from ...data.staged.staging import Staging
from ...data.store.restore_steps import SnapshotStep, VolumeStep
from ...data.volumes.locations import Location, Volumes
from ...engine.services.storage import LocalData, is_network_file_system
from ...errors import CopyFailed
from ...host import mounts as mount_table


@dataclasses.dataclass(eq=False)
class Download:
    """One requested snapshot, with the places for which it is authoritative."""

    snapshot: SnapshotStep
    stagings: list[Staging] = dataclasses.field(default_factory=list)
    #: For each file system that is mounted in one of these, the staging whose download has its part.
    mounts: dict[Staging, Staging] = dataclasses.field(default_factory=dict)
    #: The mounts in these that are not restored, with the reason.
    left: dict[Path, str] = dataclasses.field(default_factory=dict)

    def __str__(self) -> str:
        return ", ".join(str(staging.location) for staging in self.stagings)

    @property
    def is_optional(self) -> bool:
        """Whether the snapshot is optional: its failure does not fail the others."""
        return self.snapshot.optional

    @property
    def parts(self) -> list[Staging]:
        return [*self.stagings, *self.mounts]


@dataclasses.dataclass(frozen=True, eq=False)
class RestoreDestination:
    """One requested volume or bind mount."""

    given: VolumeStep  #: its options
    location: Location
    requested: Download  #: the snapshot for which it was given
    download: Download  #: the one that is authoritative for its path
    staging: Staging


class RestoreLayout:
    """Which of the requested snapshots restores which path of this host. `downloads` has those that restore any path."""

    def __init__(
        self,
        volumes: Volumes,
        snapshots: t.Iterable[SnapshotStep],
        spared: t.Iterable[Path] = (),
        *,
        replaces: bool = False,
    ) -> None:
        """Assign each path to one snapshot. `spared` are real paths that stay as they are when the data around them is replaced."""
        self._volumes = volumes
        self._spared = set(spared)
        #: The recorded links that this host lacks. All paths of the layout assume that they exist.
        self.routes = RoutePlan(volumes.root)
        downloads = [Download(snapshot) for snapshot in snapshots]
        requests = [
            (download, data, volumes.locate(vars(data))) for download in downloads for data in download.snapshot.data
        ]
        links = self._plan_routes(requests, replaces=replaces)
        requests = [(download, data, self._relocated(location)) for download, data, location in requests]
        locations = [request[2] for request in requests]
        #: The paths that belong to a copy: its real path, and its source if that is a link.
        self._sources = {path for location in locations for path in self._sources_of(location)}
        #: The directories and links through which services reach the copies.
        self._approaches = {path for location in locations for path in self._approach(location)} | links
        self._mounts = {
            path: kind
            for path, kind in mount_table.mount_points().items()
            if not self._sources.isdisjoint(path.parents)
            and (is_stalled(path) or os.path.lexists(path))  # a later mount may hide it
        }
        self._holes: dict[Path, set[Path]] = collections.defaultdict(set)
        for hole in (*self._sources, *self._mounts, *filter(os.path.islink, self._approaches), *links):
            for parent in hole.parents:
                self._holes[parent].add(hole)
        self._owners: dict[Path, tuple[Download, Staging]] = {}
        for download, dummy, location in sorted(requests, key=lambda request: not request[0].snapshot.restore):
            if location.path not in self._owners:
                download.stagings.append(self._staging(download, location))
                self._owners[location.path] = download, download.stagings[-1]
        for path in sorted(self._mounts):
            self._add_mount(path)
        self.downloads = sorted((download for download in downloads if download.stagings), key=_depth)
        self.destinations = [
            RestoreDestination(data, location, download, *self._owners[location.path])
            for download, data, location in requests
        ]

    def requested_for(self, download: Download) -> list[RestoreDestination]:
        """Return the destinations that were requested for a snapshot, including those that another snapshot restores."""
        return [destination for destination in self.destinations if destination.requested is download]

    def owner(self, path: Path) -> tuple[Download, Staging] | None:
        """Return the download and the staging of the innermost requested copy that contains a real path; None if no copy does."""
        return next((self._owners[directory] for directory in (path, *path.parents) if directory in self._owners), None)

    def stands_alone(self, download: Download) -> bool:
        """Whether a download shares no path with another copy, so that it can be restored independently."""
        if any(
            (destination.requested is download) != (destination.download is download)
            for destination in self.destinations
        ):
            return False
        return not any(
            staging.holes - self._spared or self.owner(staging.location.path.parent) for staging in download.stagings
        )

    def require_same_approaches(self, staging: Staging) -> None:
        """Raise CopyFailed if a download differs from this host in the directories and links that lead to an inner copy or a mount.

        The error has that path in `details["path"]`.
        """
        attempted = f"restore {staging.location}"
        if staging.holes and not trees.is_directory(staging.content):
            cause = f"its copy is a file, but {min(staging.holes)} lies inside it"
            raise CopyFailed(attempted, cause, "Restore only one of the two")
        approaches = self._approaches.union(*(hole.parents for hole in staging.holes)) - self._sources
        for path in sorted(path for path in approaches if staging.covers(path.parent) and path not in self._mounts):
            staged = staging.staged(path)
            if os.path.lexists(staged) and (_link(staged) != _link(path) or _is_file(staged)):
                raise CopyFailed(attempted, *_mismatch(path, staged), path=str(path))

    def reached_through(self, path: Path) -> list[Download]:
        """Return the downloads with a destination whose source leads through this directory or link."""
        return [
            destination.download for destination in self.destinations if path in self._approach(destination.location)
        ]

    def _plan_routes(self, requests: t.Sequence[tuple[Download, VolumeStep, Location]], *, replaces: bool) -> set[Path]:
        """Plan the missing links to the copies, and return the recorded links that this host will have.

        No new link may cause the replacement of content that was not requested.
        """
        requested = {request[2].path for request in requests}
        links = set()
        for download, data, location in requests:
            route = data.route
            if not route or location.named_path is None:
                continue
            end = self.routes.follow(location.named_path, route)[-1]
            is_foreign = replaces and not download.is_optional and requested.isdisjoint((end, *end.parents))
            if not (is_foreign and trees.has_content(end)):
                self.routes.add(location.named_path, route)
            recorded = links_of(route)
            for path in self.routes.follow(location.named_path):
                if recorded.get(path) == self.routes.link_at(path):
                    links.add(path)
        return links

    def _relocated(self, location: Location) -> Location:
        if location.named_path is None or location.is_network:
            return location
        return dataclasses.replace(location, path=self.routes.follow(location.path)[-1])

    def _real_entry(self, path: Path) -> Path:
        """Resolve the symbolic links in a path, except in its last component."""
        return Path(os.path.realpath(self.routes.follow(path.parent)[-1]), path.name)

    def _sources_of(self, location: Location) -> list[Path]:
        named = location.named_path
        return [location.path, self._real_entry(named)] if named else [location.path]

    def _approach(self, location: Location) -> list[Path]:
        named = location.named_path
        return [self._real_entry(parent) for parent in named.parents] if named else []

    def _staging(self, download: Download, location: Location) -> Staging:
        holes = set(self._holes.get(location.path, ()))
        if not download.is_optional:
            holes.update(path for path in self._spared if location.path in path.parents)
        if location.is_network:
            holes.update(filter(os.path.isdir, (location.path / name for name in SERVER_ENTRIES)))
        return Staging(self._volumes, location, download.snapshot.snapshot, holes)

    def _add_mount(self, path: Path) -> None:
        owner = self.owner(path)
        if owner is None or path in self._owners:
            return
        download, outer = owner
        if is_network_file_system(self._mounts[path]):
            download.left[path] = "it is shared storage"
        elif not os.path.isdir(path) or not os.access(path, os.W_OK):
            download.left[path] = "it is not a writable directory"
        else:
            download.mounts[self._staging(download, Location(LocalData("bind mount", str(path)), path))] = outer


def _depth(download: Download) -> int:
    return min(len(staging.location.path.parts) for staging in download.stagings)


def _is_file(path: Path) -> bool:
    return not path.is_symlink() and not path.is_dir()


def _link(path: Path) -> str:
    return os.readlink(path) if os.path.islink(path) else ""


def _mismatch(path: Path, staged: Path) -> tuple[str, str]:
    """Return the cause and the remedy for a path that differs between this host and the backup."""
    start = f"another copy or a mount is reached through {path}, which is"
    move = say.command("mv -T {} {}", path, f"{path}.{trees.aside_suffix()}")
    if _is_file(staged):
        return f"{start} a file in this copy", "Restore only one of the two"
    if not _link(staged):
        return f"{start} a link on this host, but a directory in this copy", say.text("Run again after: {}", move)
    first = move if os.path.lexists(path) else say.command("mkdir -p {}", path.parent)
    remedy = say.text("Run again after: {}", say.command("{} && ln -s -- {} {}", first, _link(staged), path))
    return f"{start} a link to {_link(staged)} in this copy, but not on this host", remedy
