# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write, list, read and forget the snapshots of recovery points. It runs restic on the controller."""

import collections
import concurrent.futures
import contextlib
import dataclasses
import json
import math
import os
import shutil
import tempfile
import time
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.archive.retention import series_of
from .....module_utils.archive.sheet_file import STORED_SHEET
from .....module_utils.archive.shell_output import strip_shell_output
from .....module_utils.data.store.note_tags import UNPRUNED_TAG, store_note
from .....module_utils.data.store.restic_version import require_restic
from .....module_utils.encoding import encode
from .....module_utils.errors import BadArchive, CopyFailed, Refused, SwarmError
from .....module_utils.host.disk import sync_tree
from .....module_utils.listing import abridged
from .....module_utils.restic.restic_program import OPEN_TIMEOUT, READ_CONFIG, UNLOCK, NoRepository, ResticProgram
from ..access import directory
from ..access.password_change import change_password
from ..access.repository import POINTS, VOLUMES, Repository
from ..access.stores import removal_label, store_for
from ..point import points
from ..point.contents import contents_of, digest_of
from ..point.data_snapshots import SEAL_TAG, DataSnapshots
from ..point.manifest import Point, PointArchive, Review, created_of, point_id, serial_of, tag_value, tags_of, with_tags
from ..point.notes import Note, Notes
from ..point.points import ListedPoint
from .losses import corrupt_snapshots, is_unreadable_for_good, proving_losses, read_file
from .stores import (
    VanishedStore,
    all_stores,
    create_shared_store,
    for_each,
    list_stores,
    open_stores,
    recorded_stores,
    snapshot_files,
    store_tags,
    unreadable_files,
)

#: The tag of the snapshot of every recovery point.
POINT_TAG = "quorate-swarm-point"
#: The additional tag of a point without failures.
COMPLETE_TAG = "complete"
#: The tag of a snapshot with a later version of a manifest.
_AMENDMENT_TAG = "quorate-swarm-amendment-1"
MANIFEST = "manifest.json"
ALLOW_NEW = "swarm_data_allow_new_repository"
_SEAL = "seal"
#: Characters of the ID of a snapshot that every version of restic reports.
_SHORTEST_ID = 4


@dataclasses.dataclass(frozen=True)
class RepositoryListing:
    """The snapshots of one swarm in `points` and in the stores."""

    points: list[ListedPoint]  #: newest first
    snapshots: DataSnapshots
    unreadable: list[str]  #: the snapshot files, of any swarm, that restic has skipped or that are corrupt
    notes: Notes = dataclasses.field(default_factory=Notes)  #: of all swarms
    #: Why the store of a host could not be listed, by its name. `unreadable` has that name too.
    failures: dict[str, str] = dataclasses.field(default_factory=dict)

    @property
    def unreadable_data(self) -> list[str]:
        """The paths of the skipped snapshots of the stores. They exist, but their tags are unknown."""
        return [path for path in self.unreadable if path.startswith(VOLUMES)]

    def data_of(self, point_id: str) -> dict[str, list[str]]:
        """Return the IDs of the snapshots that may have data of a point, by their store."""
        found = _by_store(
            (self.snapshots.stores[snapshot], snapshot) for snapshot in self.snapshots.data.get(point_id, ())
        )
        for path in self.unreadable_data:
            store, dummy, snapshot = path.partition("/snapshots/")
            found[store].append(snapshot)
        return found

    def require_whole(self) -> None:
        """Raise Refused if restic has skipped a snapshot, because data that looks unused might belong to a skipped point."""
        for store, problem in self.failures.items():
            raise Refused("apply retention", t"{store} cannot be listed. {problem}", "Nothing was removed")
        if self.unreadable:
            raise Refused(
                "apply retention",
                f"restic cannot read {', '.join(self.unreadable)}",
                "Nothing was removed. If the storage works and the next backup cannot read these files either, copy them "
                "back from another copy of the repository, or delete them",
            )


class Catalog:
    """Reads and writes the recovery points of a repository. Every method raises SwarmError."""

    def __init__(self, repository: Repository, *, needs_all_points: bool = False) -> None:
        """Set up the catalog, which requires restic. `needs_all_points` makes an unreadable snapshot an error, for finding the newest."""
        require_restic(where="the controller")
        self.repository = repository
        self._needs_all_points = needs_all_points
        self._directory = Path(repository.location) if repository.is_directory else None
        self._manifests: dict[str, Point] = {}  #: by snapshot
        #: All snapshots of `points` at the last listing, which spares the readers of its records their own.
        self.last_listing: list[dict[str, t.Any]] | None = None
        #: The files that restic could not read in the last listed(), unless all of them are proven to be corrupt.
        self.skipped: list[str] = []

    @property
    def _points(self) -> ResticProgram:
        return self.repository.restic(POINTS)

    @property
    def _volumes(self) -> ResticProgram:
        return self.repository.restic(VOLUMES)

    def tidy(self) -> list[str]:
        """Remove what failed uploads have left in a directory, and rebuild a corrupt index. Returns warnings."""
        if not self._directory:
            return []
        warnings = directory.tidy(self._directory, self.repository.restic)
        return [*warnings, *directory.repair_points_index(self._directory, lambda: self._points)]

    def prepare(self, *, check_mode: bool, known: t.Container[str] = ()) -> bool:
        """Verify that `points` and `volumes` open, or create them if that is allowed.

        `known` has the labels of the places at which a repository has existed, so that none may be created there.
        Returns whether one was or would be created.
        """
        self.repository.require_password()
        is_created = self._open_or_create(check_mode=check_mode, known=known)
        if not check_mode:
            self.repository.add_quick_keys()
        return is_created

    def change_password(self, others: t.Iterable[Repository], *, check_mode: bool) -> str:
        """Move an existing repository to its current password. Returns a line for the report if that was needed."""
        repository = self.repository
        file = repository.stored_password_file
        had_other_password = bool(repository.earlier_passwords)
        if not change_password(repository, lambda: all_stores(repository), others, check_mode=check_mode):
            return ""
        if check_mode:
            return f"{repository.label} would be moved to its new password" + (f", and {file} deleted" if file else "")
        self.repository = repository.with_password(repository.given_password)
        self.repository.add_quick_keys()
        if not had_other_password:
            return f"{file} is deleted, but the password is still the one that earlier copies of that directory contain"
        deletion = f", and {file} is deleted" if file else ""
        moved = f"{repository.label} now opens only with its new password{deletion}"
        return f"{moved}. The old password and an earlier copy of the repository can still decrypt its backups"

    def open_stores(self, stores: t.Collection[str]) -> dict[str, SwarmError]:
        """Create or unlock stores for uploads. Returns the errors by store name. The points must have been listed."""
        of_points = self.last_listing or []
        if {VOLUMES, *recorded_stores(of_points)}.issuperset(stores):
            return open_stores(self.repository, stores, of_points)
        with self._room():
            problems = open_stores(self.repository, stores, of_points)
        self.listed()
        return problems

    def open_host_stores(
        self, cluster_id: str, hosts: t.Iterable[str], labels: t.Collection[str] = (), *, check_mode: bool = False
    ) -> tuple[dict[str, str], dict[str, SwarmError]]:
        """Open the store of each host for uploads. Returns the stores by host, and the errors by store. A vanished one gets a successor."""
        existing = recorded_stores(self.last_listing or ())
        stores = {host: store_for(cluster_id, host, existing, labels) for host in hosts}
        problems = {} if check_mode else self.open_stores(stores.values())
        successors = {
            host: store_for(cluster_id, host, existing, [removal_label(host, time.time())])
            for host, store in stores.items()
            if isinstance(problems.get(store), VanishedStore)
        }
        return stores | successors, problems | self.open_stores(successors.values())

    @property
    def stores(self) -> list[str]:
        """The names of the repository's stores, as of the last listing."""
        return all_stores(self.repository, self.last_listing)

    def _open_or_create(self, *, check_mode: bool, known: t.Container[str]) -> bool:
        repository = self.repository
        has_existed = repository.swarm_label in known
        if repository.is_directory and repository.initialize:
            is_absent = not os.path.exists(repository.address(POINTS))
            if is_absent and has_existed:
                raise self._vanished()
            if is_absent and check_mode:
                return True
            if not check_mode:
                repository.create_directory()
        if self._directory:
            directory.require_room(self._directory, check_mode=check_mode)
            if directory.is_ready(self._directory):  # each caller lists it next, which proves the password
                return False
        probe = READ_CONFIG if check_mode else UNLOCK

        def is_missing(restic: ResticProgram) -> bool:
            return restic.prepare(initialize=repository.initialize or has_existed, check_mode=True, probe=probe)

        parts = [restic.with_timeout(OPEN_TIMEOUT) for restic in (self._points, self._volumes)]
        missing = run_concurrently(lambda: is_missing(parts[0]), lambda: is_missing(parts[1]))
        if any(missing) and has_existed:
            raise self._vanished()
        if missing[0] and not check_mode:
            parts[0].run(["init"])  # it may create the bucket
        if missing[1] and not check_mode:
            create_shared_store(repository)
        return any(missing)

    def _vanished(self) -> Refused:
        remedy = say.text(
            t"Mount its disk, or bring it back. To start anew there, run once with {say.options({ALLOW_NEW: 'true'})}"
        )
        if not self.repository.initialize:
            remedy += ", and set its key initialize to true"
        cause = f"an earlier backup used a repository at {self.repository}, and it is no longer there"
        return Refused(f"open {self.repository.variable}", cause, remedy)

    def listed(self) -> list[ListedPoint]:
        """Return the recovery points, newest first, without those in `skipped`."""
        self.repository.require_points()
        listing = self._points.with_timeout(OPEN_TIMEOUT).listing("--no-lock")
        self.last_listing = listing.snapshots
        listed = listed_points(with_tags(listing.snapshots, POINT_TAG))
        is_explained = listing.is_whole or corrupt_snapshots(self.repository, POINTS).issuperset(listing.unreadable)
        self.skipped = [] if is_explained else snapshot_files(POINTS, listing.unreadable)
        if self.skipped and self._needs_all_points:
            raise CopyFailed(
                "find the newest recovery point",
                f"restic cannot read {abridged(self.skipped)}, which may be newer than the others",
                t"Check the storage, and run again. If these files are damaged, move them out of the repository. "
                t"To choose one of the others ({points.format_points(listed) or 'none can be read'}), add {say.options({'swarm_recovery_point': 'ID'})}",
            )
        return listed

    def read_listing(self, cluster_id: str) -> RepositoryListing:
        tag = f"swarm={cluster_id}"
        of_points = self._points.listing("--no-lock")
        self.last_listing = of_points.snapshots
        of_data = list_stores(self.repository, self.stores)
        unreadable = unreadable_files(POINTS, of_points, corrupt_snapshots(self.repository, POINTS))
        return RepositoryListing(
            listed_points(with_tags(of_points.snapshots, POINT_TAG, tag)),
            DataSnapshots(with_tags(of_data.snapshots, tag)),
            [*unreadable, *of_data.unreadable],
            Notes.of(of_data.snapshots),
            of_data.failures,
        )

    def read(self, listed: ListedPoint) -> Point:
        if listed.snapshot not in self._manifests:
            point = Point.parse(read_file(self._points, listed.snapshot, MANIFEST), listed.id)
            self._manifests[listed.snapshot] = self._with_amended_review(listed, point)
        return self._manifests[listed.snapshot]

    def _with_amended_review(self, listed: ListedPoint, point: Point) -> Point:
        for snapshot in self._amendments(listed):
            try:
                amended = Point.parse(read_file(self._points, snapshot["id"], MANIFEST), listed.id)
                return dataclasses.replace(point, review=amended.review)
            except SwarmError as error:
                if not is_unreadable_for_good(error):
                    raise
        return point

    def _amendments(self, listed: ListedPoint) -> list[dict[str, t.Any]]:
        """Return the snapshots that amend a point's review, newest first, as of the last listing."""
        found = with_tags(self.last_listing or (), _AMENDMENT_TAG, *tags_of(listed.cluster_id, listed.id))
        return sorted(found, key=serial_of, reverse=True)

    def amend(self, listed: ListedPoint, review: Review) -> None:
        """Store a newer review of a point as a further snapshot."""
        point = dataclasses.replace(self.read(listed), review=review)
        serial = max(map(serial_of, self._amendments(listed)), default=0) + 1
        tags = [_AMENDMENT_TAG, *tags_of(point.cluster_id, point.id), f"serial={serial}"]
        with self._room(), tempfile.TemporaryDirectory() as staging:
            Path(staging, MANIFEST).write_text(json.dumps(encode(point), indent=1), encoding="utf-8")
            _back_up(self._points, point, tags, Path(staging), [MANIFEST])
        self._manifests[listed.snapshot] = point

    def preview(self, point: Point) -> ListedPoint:
        """Make a point readable with read() before it is written, and return its entry for a listing."""
        self._manifests[point.id] = point
        return ListedPoint(
            point.id, point.cluster_id, point.is_complete, point.id, contents=digest_of(contents_of(point))
        )

    def extract_archive(self, listed: ListedPoint, archive: PointArchive, target: Path) -> Path:
        """Write the raft archive of a point into a directory, and return its path."""
        path = target / os.path.basename(archive.name)
        with path.open("wb") as file, proving_losses(self._points):
            checksum = self._points.run(["dump", "--no-lock", listed.snapshot, f"/{archive.name}"], output=file)
        # Before 1.2.0, a stored archive could begin with the output of the manager's login shell.
        if checksum != archive.sha256 and not strip_shell_output(path, archive.sha256):
            cause = f"its SHA-256 is {checksum}, and the manifest has {archive.sha256}"
            raise BadArchive(f"read the archive of recovery point {listed.id}", cause, "Choose another recovery point")
        return path

    def write(
        self, point: Point, archive: Path | None, staging: Path, sheet: str = "", unnamed: int = 0
    ) -> ListedPoint:
        """Seal the data of a point, and then write its manifest. `staging` is an empty, temporary directory.

        `unnamed` counts the further snapshots with its tags, such as those of live passes. They must not hide a lost one.
        """
        contents = digest_of(contents_of(point))
        tags = tags_of(point.cluster_id, point.id)
        series = series_of(self.repository.keep)
        count = len(point.snapshots) + unnamed
        point_tags = [POINT_TAG, *tags, f"series={series}", f"contents={contents}", f"snapshots={count}"]
        point_tags += [f"size={point.size}", *store_tags(point.snapshots_by_store)]
        (staging / MANIFEST).write_text(json.dumps(encode(point), indent=1), encoding="utf-8")
        names = [MANIFEST]
        if point.archive and archive:
            shutil.copyfile(archive, staging / point.archive.name)
            names.append(point.archive.name)
        if sheet:
            (staging / STORED_SHEET).write_text(sheet, encoding="utf-8")
            names.append(STORED_SHEET)
        (staging / _SEAL).write_text(f"{point.id}\n", encoding="utf-8")
        with self._room():
            _back_up(self._volumes, point, [SEAL_TAG, *tags], staging, [_SEAL])
            if self._directory:
                for store in point.snapshots_by_store:
                    sync_tree(self._directory / store)  # rclone does not sync what it stores
            _back_up(self._points, point, [*point_tags, *([COMPLETE_TAG] if point.is_complete else [])], staging, names)
        return ListedPoint(point.id, point.cluster_id, point.is_complete, "", series, contents, count, point.size)

    def forget(self, listing: RepositoryListing, ids: t.Collection[str], *, wait: bool) -> None:
        """Remove the points with these IDs, and the snapshots of their data. Without `wait`, a lock raises RepositoryInUse.

        The seals go first and the data last: after an interruption a point is whole, or its data is known to be unused.
        """
        wanted = set(ids)
        seals = [snapshot for identifier in ids for snapshot in listing.snapshots.seals.get(identifier, ())]
        data = (snapshot for identifier in ids for snapshot in listing.snapshots.data.get(identifier, ()))
        by_store = _by_store((listing.snapshots.stores[snapshot], snapshot) for snapshot in data)
        manifests = []
        for listed in listing.points:
            if listed.id in wanted:
                manifests += [listed.snapshot, *(snapshot["id"] for snapshot in self._amendments(listed))]
        with self._room():
            self._volumes.forget(seals, prune=False, wait=wait)
            _forget(self._points, manifests, wait=wait)
            for_each(lambda store: _forget(self.repository.restic(store), by_store[store], wait=wait), by_store)

    def forget_notes(self, notes: t.Iterable[Note], *, wait: bool) -> None:
        by_store = _by_store((note.store, note.snapshot) for note in notes)
        with self._room():
            for_each(
                lambda store: self.repository.restic(store).forget(by_store[store], prune=False, wait=wait), by_store
            )

    def note_unpruned(self, now: str) -> None:
        with self._room():
            store_note(self._volumes, [UNPRUNED_TAG, f"point={point_id(now)}"])

    def prune(self, *, wait: bool) -> None:
        """Delete the data that no snapshot uses, including the packs of unfinished uploads."""
        with self._room():
            errors = []
            for part in (*self.stores, POINTS):  # one at a time: each may use half of the free space
                try:
                    self._prune(self.repository.restic(part), wait=wait)
                except NoRepository:
                    continue
                except SwarmError as error:
                    errors.append(error)
            if errors:
                raise errors[0]

    def index_uploads(self, uploads: t.Iterable[Note]) -> None:
        """Index the packs of unfinished uploads, so that the next backup reuses them. restic writes an index only every ten minutes."""
        stores = {upload.store for upload in uploads}
        for_each(lambda store: self.repository.restic(store).run_once(["rebuild-index", "--quiet"]), stores)

    def free_bytes(self) -> float:
        """Return the free space of the repository. A remote backend counts as unlimited."""
        return shutil.disk_usage(directory.nearest_existing(self._directory)).free if self._directory else math.inf

    def _prune(self, restic: ResticProgram, *, wait: bool) -> None:
        if self._directory:
            directory.prune(self._directory, restic, wait=wait)
        else:
            (restic.run if wait else restic.run_once)(["prune", "--quiet"])

    def _room(self) -> t.ContextManager[object]:
        return directory.make_room_for_removal(self._directory) if self._directory else contextlib.nullcontext()


def listed_points(snapshots: t.Iterable[t.Mapping[str, t.Any]]) -> list[ListedPoint]:
    found = []
    for snapshot in snapshots:
        count = tag_value(snapshot, "snapshots")
        size = tag_value(snapshot, "size")
        point = ListedPoint(
            id=tag_value(snapshot, "point"),
            cluster_id=tag_value(snapshot, "swarm"),
            is_complete=COMPLETE_TAG in snapshot["tags"],
            snapshot=snapshot["id"],
            series=tag_value(snapshot, "series"),
            contents=tag_value(snapshot, "contents"),
            data_snapshots=int(count) if count.isdecimal() else 0,
            size=int(size) if size.isdecimal() else None,
        )
        if created_of(point.id):
            found.append(point)
    return points.newest_first(found)


def _by_store(snapshots: t.Iterable[tuple[str, str]]) -> dict[str, list[str]]:
    found = collections.defaultdict(list)
    for store, snapshot in snapshots:
        found[store].append(snapshot)
    return found


def _back_up(restic: ResticProgram, point: Point, tags: t.Iterable[str], staging: Path, names: t.Iterable[str]) -> None:
    created = point.created.replace("T", " ").rstrip("Z")
    command = ["backup", "--quiet", "--force", "--time", created, "--tag", ",".join(tags)]
    restic.run([*command, "--", *sorted(names)], directory=staging)


def with_full_ids(point: Point, listed: t.Mapping[str, t.Sequence[str]]) -> Point:
    """Replace the short snapshot IDs in a point by the full ones that its stores list. An unlisted snapshot becomes a failure. Pure."""
    full = {}
    for store, reported in point.snapshots_by_store.items():
        by_start = collections.defaultdict(list)
        for full_id in listed.get(store, ()):
            by_start[full_id[:_SHORTEST_ID]].append(full_id)
        for given in filter(None, reported):
            found = [candidate for candidate in by_start[given[:_SHORTEST_ID]] if candidate.startswith(given)]
            if len(found) == 1:
                full[store, given] = found[0]
    lost_copies = [copy for copy in point.copies if (copy.store, copy.snapshot) not in full]
    lost_images = [
        image for image in point.images if (image.store, image.snapshot) not in full and not image.is_optional
    ]
    lost = dataclasses.replace(point, copies=lost_copies, images=lost_images)
    return dataclasses.replace(
        point,
        copies=[
            dataclasses.replace(copy, snapshot=full[copy.store, copy.snapshot])
            for copy in point.copies
            if (copy.store, copy.snapshot) in full
        ],
        images=[
            dataclasses.replace(image, snapshot=full[image.store, image.snapshot])
            for image in point.images
            if (image.store, image.snapshot) in full
        ],
        failures=[
            *point.failures,
            *(f"The repository does not list the snapshot of {name}." for name in lost.names_of(lost.snapshots)),
        ],
    )


def _forget(restic: ResticProgram, snapshots: t.Sequence[str], *, wait: bool) -> None:
    """Forget snapshots, and verify that they are gone.

    Some versions of restic exit with 0 when a backend refuses to delete.
    """
    if not snapshots:
        return
    restic.forget(snapshots, prune=False, wait=wait)
    left = restic.snapshot_ids().intersection(snapshots)
    if left:
        remedy = "Remove the keep rules if the storage is append-only"
        raise CopyFailed("remove old recovery points", f"{len(left)} snapshots are still listed", remedy)


def run_concurrently[T, U](first: t.Callable[[], T], second: t.Callable[[], U]) -> tuple[T, U]:
    """Call two functions at the same time. A start of restic may spend half a second on its password."""
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        pending = pool.submit(second)
        return first(), pending.result()
