# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find, create and list the stores of a repository. It runs restic on the controller.

Not every backend can list a directory, so `points` has a record of each host's store. It is written before the store.
"""

import concurrent.futures
import dataclasses
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.data.store.note_tags import store_note
from .....module_utils.errors import CopyFailed, SwarmError
from .....module_utils.restic.restic_program import OPEN_TIMEOUT, UNLOCK, Listing, NoRepository
from ..access.damaged_files import LOCKS
from ..access.files import exists
from ..access.relay import open_files
from ..access.repository import POINTS, VOLUMES, Repository, stores_in_directory
from ..access.store_creation import create_store
from ..access.stores import is_host_store
from ..point.data_snapshots import DATA_TAG, SEAL_TAG
from ..point.manifest import tag_value, tags_of, with_tags
from .losses import corrupt_snapshots

#: The tag of a snapshot in `points` whose tags `store=NAME` record stores. The number is the version of this format.
STORES_TAG = "quorate-swarm-stores-1"
#: Stores that are worked on at the same time. Each restic holds an index in memory.
_AT_ONCE = 4

Snapshots = t.Sequence[dict[str, t.Any]]


class VanishedStore(SwarmError):
    """A store is gone. A new one of its name would have another key, and spoil the mirrors that still have the old one."""

    remedy = "Copy it back, or remove those points with quorate.swarm.remove_points"


@dataclasses.dataclass(frozen=True)
class StoresListing:
    """The snapshots of several stores. Each has the further key `store`."""

    snapshots: list[dict[str, t.Any]] = dataclasses.field(default_factory=list)
    #: The paths of the snapshot files that restic has skipped or that are corrupt, and the stores in `failures`.
    unreadable: list[str] = dataclasses.field(default_factory=list)
    corrupt: set[str] = dataclasses.field(default_factory=set)  #: those paths that are proven to be corrupt
    failures: dict[str, str] = dataclasses.field(default_factory=dict)  #: why a host's store could not be listed


def for_each[T, U](work: t.Callable[[T], U], items: t.Iterable[T]) -> list[U]:
    """Call a function for several stores in parallel. An error is raised only after all have had their turn."""
    with concurrent.futures.ThreadPoolExecutor(_AT_ONCE) as pool:
        return [future.result() for future in [pool.submit(work, item) for item in items]]


def recorded_stores(of_points: Snapshots) -> list[str]:
    """Return the hosts' stores that a listing of `points` records. A point names its own too, in case a record is lost."""
    tags = {tag for snapshot in of_points for tag in snapshot.get("tags") or ()}
    return sorted(filter(is_host_store, (tag.removeprefix("store=") for tag in tags)))


def store_tags(stores: t.Iterable[str]) -> list[str]:
    return [f"store={store}" for store in sorted(stores) if is_host_store(store)]


def all_stores(repository: Repository, of_points: Snapshots | None = None) -> list[str]:
    """Return the names of all stores: VOLUMES and those of the hosts. `of_points` spares a listing of `points`. Raises SwarmError."""
    if of_points is None and repository.local_path:
        return stores_in_directory(Path(repository.local_path))
    if of_points is None:
        of_points = repository.restic(POINTS).with_timeout(OPEN_TIMEOUT).snapshots("--no-lock")
    return [VOLUMES, *recorded_stores(of_points)]


def list_stores(repository: Repository, stores: t.Sequence[str]) -> StoresListing:
    """List the snapshots of stores. One host's trouble does not hide the others. Raises SwarmError for VOLUMES."""
    found = StoresListing()
    for store, listing in zip(stores, for_each(lambda store: _listing(repository, store), stores), strict=True):
        if isinstance(listing, SwarmError):
            found.unreadable.append(store)
            found.failures[store] = str(listing)
            continue
        found.snapshots.extend({**snapshot, "store": store} for snapshot in listing.snapshots)
        corrupt = corrupt_snapshots(repository, store)
        found.unreadable.extend(unreadable_files(store, listing, corrupt))
        found.corrupt.update(snapshot_files(store, corrupt))
    return found


def _listing(repository: Repository, store: str) -> Listing | SwarmError:
    try:
        return repository.restic(store).listing("--no-lock")
    except SwarmError as error:
        if store == VOLUMES:
            raise
        return Listing([], is_whole=True) if isinstance(error, NoRepository) else error


def unreadable_files(part: str, listing: Listing, corrupt: t.AbstractSet[str]) -> list[str]:
    """Return the snapshot files that restic has skipped, or could read only from its cache."""
    cached = corrupt & {snapshot["id"] for snapshot in listing.snapshots}
    return snapshot_files(part, [*listing.unreadable, *sorted(cached)])


def snapshot_files(part: str, ids: t.Iterable[str]) -> list[str]:
    return [f"{part}/snapshots/{name}" for name in ids]


def create_shared_store(repository: Repository) -> None:
    """Create the shared store VOLUMES beside `points`. Raises SwarmError."""
    with open_files(repository, f"create {VOLUMES} in {repository.label}") as files:
        create_store(files.below(VOLUMES), repository.password_of(VOLUMES))


def open_stores(repository: Repository, stores: t.Collection[str], of_points: Snapshots) -> dict[str, SwarmError]:
    """Record and create the stores that are new, and remove the locks of dead processes from the others.

    Returns why some could not be opened, by their name. Raises SwarmError if the repository as a whole fails.
    """
    wanted = sorted(filter(is_host_store, stores))
    if not wanted:
        return {}
    with_data = recorded_stores([snapshot for snapshot in of_points if STORES_TAG not in (snapshot.get("tags") or ())])
    with open_files(repository, f"open the stores of {repository.label}") as files:
        if unrecorded := sorted(set(wanted).difference(recorded_stores(of_points))):
            _seal_earlier_data(repository, [store for store in unrecorded if exists(files.below(store))])
            store_note(repository.restic(POINTS), [STORES_TAG, *store_tags(unrecorded)])

        def problem_of(store: str) -> SwarmError | None:
            try:
                if store in with_data and not exists(files.below(store)):
                    raise VanishedStore(f"open {store}", "it has vanished, but recovery points have data there")
                create_store(files.below(store), repository.password_of(store))
                if files.below(store).names(LOCKS):
                    repository.restic(store).with_timeout(OPEN_TIMEOUT).run(UNLOCK)
            except SwarmError as error:
                return error
            except OSError as error:
                return CopyFailed(f"open {store}", say.quoted(error), "Check the storage, and run again")
            return None

        problems = for_each(problem_of, wanted)
    return {store: problem for store, problem in zip(wanted, problems, strict=True) if problem}


def _seal_earlier_data(repository: Repository, stores: t.Sequence[str]) -> None:
    """Seal the data in stores that have outlived `points`, so that retention keeps it. Its seals may have been lost too."""
    found = list_stores(repository, [VOLUMES, *stores]).snapshots if stores else []

    def points_with(tag: str) -> set[tuple[str, str]]:
        return {(tag_value(snapshot, "swarm"), tag_value(snapshot, "point")) for snapshot in with_tags(found, tag)}

    for cluster_id, point_id in sorted(points_with(DATA_TAG) - points_with(SEAL_TAG)):
        store_note(repository.restic(VOLUMES), [SEAL_TAG, *tags_of(cluster_id, point_id)])
