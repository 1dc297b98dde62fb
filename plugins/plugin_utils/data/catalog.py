# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store, list, read and remove recovery points. It runs restic on the controller."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import functools
import itertools
import json
import os
import shutil
import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import (
    READ_CONFIG,
    RepositoryInUse,
    ResticProgram,
)
from ansible_collections.quorate.swarm.plugins.module_utils.data.repository import OPEN_TIMEOUT
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, CopyFailed, Refused, SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.host.disk import sync_tree
from ansible_collections.quorate.swarm.plugins.plugin_utils.data import points
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import (
    Point,
    PointArchive,
    created_of,
    tag_value,
    tags_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.points import Listed
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.repository import POINTS, VOLUMES, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import StoredPoint

#: Tags of the snapshot of a recovery point.
POINT_TAG, COMPLETE_TAG = "quorate-swarm-point", "complete"
#: Tag of the snapshots of volumes, dumps and images.
DATA_TAG = "quorate-swarm-data"
MANIFEST = "manifest.json"

T = t.TypeVar("T")
U = t.TypeVar("U")
Snapshots = t.List[t.Dict[str, t.Any]]


class Catalog:
    """The recovery points of a repository. Every method raises SwarmError."""

    def __init__(self, repository: Repository) -> None:
        if shutil.which("restic") is None:
            raise Refused("open swarm_data_repository", "the controller has no restic", "Install restic there")
        self.repository = repository

    @functools.cached_property
    def _points(self) -> ResticProgram:
        return self.repository.restic(POINTS)

    @functools.cached_property
    def _volumes(self) -> ResticProgram:
        return self.repository.restic(VOLUMES)

    def prepare(self, *, check_mode: bool) -> bool:
        """See that both repositories open, or create them if that is allowed. Returns whether one was or would be created."""
        repository = self.repository
        if repository.is_directory and repository.initialize:
            if check_mode and not os.path.exists(repository.address(POINTS)):
                return True
            if not check_mode:
                repository.create_directory()
        # restic unlock opens a repository, and removes only the locks of processes that have died.
        probe = READ_CONFIG if check_mode else ("unlock",)

        def is_missing(restic: ResticProgram) -> bool:
            return restic.prepare(initialize=repository.initialize, check_mode=True, probe=probe)

        parts = [restic.with_timeout(OPEN_TIMEOUT) for restic in (self._points, self._volumes)]
        missing = _at_once(lambda: is_missing(parts[0]), lambda: is_missing(parts[1]))
        for restic in itertools.compress(parts, missing) if not check_mode else ():
            restic.run(["init"])  # one at a time: the first may create the bucket
        return any(missing)

    def listed(self) -> list[Listed]:
        """All recovery points, newest first."""
        snapshots = self._points.with_timeout(OPEN_TIMEOUT).snapshots("--no-lock", "--tag", POINT_TAG)
        found = (
            Listed(tag_value(each, "point"), tag_value(each, "swarm"), COMPLETE_TAG in each["tags"], each["id"])
            for each in snapshots
        )
        return points.newest_first(point for point in found if created_of(point.id))

    def read(self, listed: Listed) -> Point:
        return Point.parse(self._points.read(["dump", "--no-lock", listed.snapshot, f"/{MANIFEST}"]), listed.id)

    def extract_archive(self, listed: Listed, archive: PointArchive, directory: Path) -> Path:
        """Write the raft archive of a point into a directory, and return its path."""
        path = directory / os.path.basename(archive.name)
        with path.open("wb") as file:
            checksum = self._points.run(["dump", "--no-lock", listed.snapshot, f"/{archive.name}"], output=file)
        if checksum != archive.sha256:
            cause = f"its SHA-256 is {checksum}, and the manifest has {archive.sha256}"
            raise BadArchive(f"read the archive of recovery point {listed.id}", cause, "Choose another recovery point")
        return path

    def store(self, point: Point, archive: Path | None, directory: Path) -> StoredPoint:
        """Write a point, last of all that belongs to it, and apply retention. C(directory) is empty and temporary.

        The stored point has full snapshot IDs, and a failure for each snapshot that is missing.
        """
        tags = f"{DATA_TAG},swarm={point.cluster_id}"
        older, snapshots = _at_once(self.listed, lambda: self._volumes.snapshots("--no-lock", "--tag", tags))
        point = with_full_ids(point, [each["id"] for each in snapshots if tag_value(each, "point") == point.id])
        self._write(point, archive, directory)
        try:
            return StoredPoint(point, self._apply_retention(point, older, snapshots))
        except SwarmError as error:
            return StoredPoint(point, [], str(error), isinstance(error, RepositoryInUse))

    def _write(self, point: Point, archive: Path | None, directory: Path) -> None:
        if self.repository.is_directory:
            sync_tree(Path(self.repository.address(VOLUMES)))  # the server does not
        (directory / MANIFEST).write_text(json.dumps(encode(point), indent=1), encoding="utf-8")
        if point.archive and archive:
            shutil.copyfile(archive, directory / point.archive.name)
        tags = [POINT_TAG, *tags_of(point.cluster_id, point.id), *([COMPLETE_TAG] if point.is_complete else [])]
        created = point.created.replace("T", " ").rstrip("Z")
        command = ["backup", "--quiet", "--force", "--time", created, "--tag", ",".join(tags)]
        self._points.run([*command, "--", *sorted(os.listdir(directory))], directory=directory)

    def _apply_retention(self, point: Point, older: t.Sequence[Listed], snapshots: Snapshots) -> list[str]:
        """Remove the points that a new one supersedes, and then their data. Returns their IDs.

        Raises RepositoryInUse without waiting. A later backup then removes them.
        """
        if not self.repository.keep:
            return []
        new = Listed(point.id, point.cluster_id, point.is_complete, "")
        doomed = points.superseded([new, *older], new, self.repository.keep)
        removed = [each.id for each in doomed]
        kept = {each.id for each in (new, *older) if each.cluster_id == point.cluster_id} - set(removed)
        unused = [each["id"] for each in snapshots if points.is_unused(tag_value(each, "point"), kept, removed, new)]
        _forget(self._points, [each.snapshot for each in doomed])
        _forget(self._volumes, unused)
        return removed


def with_full_ids(point: Point, listed: t.Sequence[str]) -> Point:
    """Replace the IDs that the nodes reported by those that the repository lists. What it lacks becomes a failure. Pure."""
    matches = {given: [each for each in listed if given and each.startswith(given)] for given in point.snapshots}
    full = {given: found[0] for given, found in matches.items() if len(found) == 1}
    missing = [point.describe(copy) for copy in point.copies if copy.snapshot not in full]
    missing += [f"the image of {', '.join(image.services)}" for image in point.images if image.snapshot not in full]
    return dataclasses.replace(
        point,
        copies=[
            dataclasses.replace(each, snapshot=full[each.snapshot]) for each in point.copies if each.snapshot in full
        ],
        images=[
            dataclasses.replace(each, snapshot=full[each.snapshot]) for each in point.images if each.snapshot in full
        ],
        failures=[*point.failures, *(f"The repository does not list the snapshot of {name}." for name in missing)],
    )


def _forget(restic: ResticProgram, snapshots: t.Sequence[str]) -> None:
    """Remove snapshots and free their space. Some versions of restic exit with 0 when a backend refuses that."""
    if not snapshots:
        return
    restic.run_once(["forget", "--quiet", "--prune", *snapshots])
    left = {each["id"] for each in restic.snapshots("--no-lock")}.intersection(snapshots)
    if left:
        remedy = "Remove the keep rules if the storage is append-only"
        raise CopyFailed("remove old recovery points", f"{len(left)} snapshots are still listed", remedy)


def _at_once(first: t.Callable[[], T], second: t.Callable[[], U]) -> tuple[T, U]:
    """Each start of restic spends half a second on its password."""
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        pending = pool.submit(second)
        return first(), pending.result()
