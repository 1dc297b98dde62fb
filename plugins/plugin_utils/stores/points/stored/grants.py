# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which parts of a repository a host can access during one task: its own store, and a loan of the other snapshots that it needs."""

import contextlib
import typing as t

from .....module_utils.data.store.note_tags import place_key
from .....module_utils.encoding import Json
from .....module_utils.errors import Refused
from ..access.damaged_files import SNAPSHOTS
from ..access.files import RepositoryFiles
from ..access.key_files import master_key
from ..access.loan import LendingStore, Loan
from ..access.relay import open_files
from ..access.repository import VOLUMES, Repository
from ..access.stores import current_stores_of, is_host_store, stores_of
from ..access.tunnel import Grant
from ..point.manifest import tag_value
from ..point.notes import Notes
from .catalog import Catalog
from .stores import all_stores, for_each, list_stores


def own_store(repository: Repository, cluster_id: str, host: str) -> str:
    """Return the store of a host, ready for an upload that no backup has prepared. Raises SwarmError."""
    catalog = Catalog(repository)
    catalog.listed()
    stores, problems = catalog.open_host_stores(cluster_id, [host])
    if stores[host] in problems:
        raise problems[stores[host]]
    return stores[host]


def upload_grant(repository: Repository, host: str, store: str, tags: t.Sequence[str]) -> Grant:
    """Return write access to a host's store for a backup: the given store, or else that for the tagged swarm. Raises SwarmError."""
    repository.require_password()
    store = store or own_store(repository, tag_value({"tags": tags}, "swarm"), host)
    if not is_host_store(store) or not stores_of(host, [store]):
        raise Refused(f"back up the data of {host}", f"{store} is not its store", "Omit the option store")
    return Grant(store, writes=True)


def needed_snapshots(options: Json) -> set[str]:
    """Return the IDs of the snapshots that the options of a module name."""
    images = options.get("images") or []
    steps = [options, *(options.get("snapshots") or ()), *images]
    steps += [variant for image in images for variant in image.get("variants") or ()]
    return {str(step["snapshot"]) for step in steps if step.get("snapshot")}


def undo_options(repository: Repository, host: str, options: Json) -> tuple[set[str], Json]:
    """Find the snapshots that an undo may need in a host's earlier stores, including the one that all hosts once shared.

    Returns the IDs of those snapshots, and the further options of the module. Raises SwarmError.
    """
    stores = all_stores(repository)
    listing = list_stores(repository, stores)
    earlier = {VOLUMES, *stores_of(host, stores, options["cluster_id"])}
    for path in listing.unreadable:
        if path.partition("/")[0] in earlier:
            remedy = "Run again when the storage is healthy, or repair the repository"
            raise Refused(f"undo the restore {options['undo']}", f"restic cannot read {path}", remedy)
    places = {place_key(step["data"], options.get("node_id") or "") for step in options["snapshots"]}
    own = (snapshot for snapshot in listing.snapshots if snapshot["store"] in earlier)
    ids = {snapshot["id"] for snapshot in own if tag_value(snapshot, "place") in places}
    return ids, {"undo_ids": Notes.of(listing.snapshots).undo_ids([options["cluster_id"]])}


@contextlib.contextmanager
def download_grant(
    repository: Repository, host: str, needed: t.Collection[str], cluster_id: str | None, *, writes: bool, undoes: bool
) -> t.Iterator[Grant]:
    """Provide the grant for reading these snapshots during the block. Raises SwarmError.

    The host gets its own store only if that has one of them, or if the task `writes` to it or `undoes` a restore.
    """
    written = own_store(repository, cluster_id or "", host) if writes else ""
    stores = all_stores(repository)
    with open_files(repository, f"find the data for {host} in {repository.label}") as files:
        own = ""
        lacking = set(needed)
        for store in [written] if written else current_stores_of(host, stores, cluster_id):
            found = _matches(lacking, files.below(store).names(SNAPSHOTS))
            if found or writes or undoes:
                own = store
                lacking -= found.keys()
                break
        loan = Loan() if lacking or not own else None
        if loan and lacking:
            _lend(repository, files, [store for store in stores if store != own], lacking, loan)
        yield Grant(own, writes, loan)


def _lend(repository: Repository, files: RepositoryFiles, stores: t.Sequence[str], ids: set[str], loan: Loan) -> None:
    """Find snapshots in these stores, and add them to a loan. A store's failure matters only if a snapshot is in no other store."""

    def look_in(store: str) -> tuple[LendingStore, t.Iterable[str]] | OSError | Refused | None:
        try:
            found = _matches(ids, files.below(store).names(SNAPSHOTS)).values()
            if not found:
                return None
            return LendingStore(files.below(store), master_key(repository, files.below(store), store)), found
        except (OSError, Refused) as error:
            return error

    results = for_each(look_in, stores)
    for result in results:
        if isinstance(result, tuple):
            for snapshot_id in result[1]:
                loan.add(result[0], snapshot_id)
    if ids - _matches(ids, loan.snapshots).keys():
        for result in results:
            if isinstance(result, Exception):
                raise result


def _matches(ids: t.Iterable[str], listed: t.Collection[str]) -> dict[str, str]:
    """Map abbreviated snapshot IDs to the full IDs in a listing. restic prints only eight digits of an ID."""
    by_start = {name[:8]: name for name in listed}
    found = {given: given if given in listed else by_start.get(given[:8], "") for given in ids}
    return {given: name for given, name in found.items() if name and name.startswith(given)}
