# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore a copy over the current data, after storing that in the repository and reading it back.

The data is renamed into its workspace meanwhile, so that not even a deployment can start a task on a part of it.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import os
import typing as t
from pathlib import Path

from ... import say
from ...data.files import trees
from ...data.files.private import PrivatePlaces, stray_secret
from ...data.incremental import timestamps
from ...data.incremental.live_tree import LiveTree
from ...data.incremental.parents import Parents
from ...data.staged import partial_trees
from ...data.staged.leftover import Leftover
from ...data.staged.staging import ASIDE, DOWNLOAD, EMPTIED, GATHERED, READY, REST, TAKEN
from ...data.store.entries import stamp, walk
from ...data.store.note_tags import UNDO_TAG, place_key
from ...data.store.repository import DataRepository
from ...data.store.restore_steps import SnapshotStep
from ...data.volumes.locations import Volumes
from ...encoding import Json
from ...errors import CopyFailed, Refused, SwarmError
from ...host.disk import replace_file, sync_directory
from ...module import Host
from ...parsing.excludes import NOTHING, Excludes
from ...restic.restic_program import Listing
from ..downloads.download import Downloader, data_names
from .layout import Download
from .undo_record import UndoRecord

#: Days for which the last backup's knowledge of unchanged files is used.
_REREAD_DAYS = 30


def obstacle_of(download: Download) -> str:
    """Say why a copy cannot be restored in place, as a clause; empty if it can."""
    staging = download.stagings[0]
    if download.snapshot.restore:
        return "it is a dump"
    if staging.location.is_network:
        return "it is network storage"
    if staging.holes:
        return "another copy or a mount lies inside it"
    return "" if staging.is_taken or staging.location.path.is_dir() else "it is not a directory"


def undo_tags(params: t.Mapping[str, t.Any]) -> list[str]:
    return [UNDO_TAG, f"swarm={params['cluster_id']}", f"point={params['undo_id']}"]


def _place_key(host: Host, snapshot: SnapshotStep) -> str:
    """Identify the data and its node in a tag. Several nodes can have the same host name."""
    return place_key(map(vars, snapshot.data), host.engine.local_state().node_id)


def undo_snapshots(host: Host, repository: DataRepository, steps: t.Iterable[SnapshotStep]) -> list[SnapshotStep]:
    """Replace the snapshots of a restore by those that undo it.

    Each destination gets the data that the first in-place restore since the ID in the option `undo` has saved.
    """
    params = host.params
    stored = repository.snapshots_with(UNDO_TAG, f"swarm={params['cluster_id']}")
    described = [(_tag_values(listed), listed) for listed in reversed(stored.snapshots)]
    ids = {*params["undo_ids"], *(tags["point"] for tags, dummy in described)}
    if params["undo"] not in ids:
        known = ", ".join(sorted(ids)) or "none"
        _require_whole(stored, f"undo the restore {params['undo']}")
        raise Refused(
            f"undo the restore {params['undo']}", "the repository has no such data", f"Use one of its IDs: {known}"
        )
    replaced = []
    for given in steps:
        key = _place_key(host, given)
        own = [
            (tags, listed) for tags, listed in described if tags.get("place") == key and tags["point"] >= params["undo"]
        ]
        if not any(tags["point"] == params["undo"] for tags, dummy in own):
            _require_whole(stored, f"undo the restore {params['undo']}")
        if not own:
            cause = f"it has not overwritten {data_names(given)} on this node"
            option = say.options({"restore_data_nodes": "NODE=none"})
            remedy = say.text(
                "Name only the volumes that were restored in place, and repeat the restore_data_nodes of that restore. "
                "Leave out a node that had nothing to overwrite with {}. If the node has joined anew since, restore the "
                "snapshot that has the tags {},point={} AND a tag place= by hand, as "
                "docs/reference/recovery_point_format.md describes. Those without place= are incomplete",
                option,
                UNDO_TAG,
                params["undo"],
            )
            raise Refused(f"undo the restore {params['undo']}", cause, remedy)
        tags, snapshot = min(own, key=lambda pair: pair[0]["point"])
        allocated = int(tags["allocated"])
        excludes = _stored_excludes(snapshot)
        data = [dataclasses.replace(volume, allocated=allocated, excludes=excludes) for volume in given.data]
        entry = os.path.basename(snapshot["paths"][0])
        replaced.append(dataclasses.replace(given, snapshot=snapshot["id"], entry=entry, restore="", data=data))
    return replaced


def _tag_values(snapshot: Json) -> dict[str, str]:
    """Return the values of a snapshot's NAME=VALUE tags, by name."""
    values = {}
    for tag in snapshot["tags"]:
        name, dummy, value = tag.partition("=")
        values[name] = value
    return values


def _require_whole(listing: Listing, attempted: str) -> None:
    """Refuse to conclude from a listing that a snapshot does not exist, if restic has skipped some."""
    if not listing.is_whole:
        cause = f"restic cannot read the snapshots {', '.join(snapshot[:8] for snapshot in listing.unreadable)}"
        raise Refused(attempted, cause, "Run again when the storage is healthy, or repair the repository")


def _stored_excludes(snapshot: Json) -> list[str]:
    """Return the patterns with which a tree was stored, from its root. Raises Refused if the snapshot does not show them.

    restic records each --exclude in the snapshot. DataRepository.store_changes() begins all of them with the root.
    """
    recorded = snapshot.get("excludes") or []
    own = f"/**/{trees.OWN_PREFIX}*"
    root = next((pattern[: -len(own)] for pattern in recorded if pattern.endswith(own)), None)
    if root is None or not all(pattern.startswith(f"{root}/") for pattern in recorded):
        remedy = "Restore it by hand, as docs/reference/recovery_point_format.md describes"
        raise Refused(f"use snapshot {snapshot['id'][:8]}", "it does not record which paths it excludes", remedy)
    return [pattern[len(root) :] for pattern in recorded if pattern != root + own]


class Overwrite:
    """The restore in place of one copy. Each step can be repeated after a kill."""

    def __init__(self, host: Host, volumes: Volumes, downloader: Downloader, download: Download) -> None:
        self._host = host
        self._volumes = volumes
        self._downloader = downloader
        self._snapshot = download.snapshot
        self.staging = download.stagings[0]
        self._path = self.staging.location.path
        self._workspace = self.staging.workspace.path
        self._excludes = Excludes(download.snapshot.data[0].excludes)

    @property
    def undo_id(self) -> str:
        return UndoRecord.read(self._workspace).id

    @property
    def reusable_bytes(self) -> int:
        """The disk space that overwriting the current data frees; 0 if that data is in the workspace already."""
        return 0 if self.staging.taken_data else partial_trees.measure(self._path, self._excludes).allocated

    def require_storable(self) -> None:
        """Refuse to overwrite files that cannot be stored, or that an interrupted run has not stored."""
        if taken := self.staging.taken_data:
            self._require_covered(taken)
            return
        reason = PrivatePlaces(self._host.state.path, ()).reason(self._path) or stray_secret(
            self._path, timeout=self._host.params["transfer_timeout"], excluded=self._excludes
        )
        if reason:
            attempted = f"store the current data of {self.staging.location}"
            raise Refused(attempted, f"{reason}, which must not get into a host's store", "Move these files away")

    def _require_covered(self, tree: Path) -> None:
        saved = self._saved_snapshots()
        if not saved.snapshots:
            _require_whole(saved, f"overwrite {self.staging.location}")
        unsaved = Excludes(_stored_excludes(saved.snapshots[-1])) if saved.snapshots else NOTHING
        for name, dummy in walk(tree, self._excludes) if unsaved else ():
            if name and os.fsdecode(name) in unsaved:
                cause = f"the interrupted restore has not stored {os.fsdecode(name)}, which this copy does not exclude"
                raise Refused(f"overwrite {self.staging.location}", cause, "Finish or undo that restore first")

    def read_copy(self) -> None:
        """Read the whole copy, to prove that the repository can deliver it. The data may be in use. Raises CopyFailed."""
        repository = self._downloader.repository_for(self._snapshot)
        with _reading(f"read the copy of {self.staging.location}"):
            repository.read_all(self._snapshot.snapshot, self._snapshot.entry)

    def save(self) -> None:
        """Store the current data in the repository, and read it back. No container may use the data.

        restic does not upload content that the repository lists, even if it is damaged there.
        """
        if self.staging.taken_data:
            return
        self.staging.return_gathered()
        location = self.staging.location
        digest = self._digest()
        if UndoRecord.read(self._workspace).digest == digest and self._saved_snapshots().snapshots:
            return
        allocated = self.reusable_bytes
        repository = self._downloader.repository.for_transfer(f"the current data of {location}", allocated)
        repository = repository.tagged(*undo_tags(self._host.params))
        parents = Parents(self._volumes.root, self._path)
        parent = (
            None if timestamps.why_untrusted(self._path) else parents.usable(repository.snapshot_ids(), _REREAD_DAYS)
        )
        tree = LiveTree(self._path, self._excludes, parents, parent, lambda *sizes: repository)
        stored = tree.store_everything(f"place={_place_key(self._host, self._snapshot)}", f"allocated={allocated}")
        stored.require_whole()
        with _reading(f"read back the stored data of {location}"):
            repository.read_all(stored.id, self._path.name)
        if self._digest() != digest:
            remedy = "Stop the program that writes to it, and run again"
            raise CopyFailed(f"store the current data of {location}", "it has changed meanwhile", remedy)
        UndoRecord(self._host.params["undo_id"], digest).write(self.staging.begin())

    def _saved_snapshots(self) -> Listing:
        """List the snapshots of the current data that an earlier call has stored. remove_points may have removed them since."""
        tags = undo_tags({**self._host.params, "undo_id": self.undo_id})
        place = f"place={_place_key(self._host, self._snapshot)}"
        return self._downloader.repository.snapshots_with(*tags, place)

    def _digest(self) -> str:
        """Return a digest that detects changes to the current data.

        The root is left out, because the workspace may lie in it.
        """
        digest = hashlib.sha256()
        for path, status in walk(self._path, self._excludes, is_live=True):
            if path:
                digest.update(repr((path, stamp(status))).encode())
        return digest.hexdigest()

    def run(self) -> None:
        """Restore the snapshot over the saved data, and mark the result as a complete download."""
        if (self._workspace / READY).exists():
            self._finish_other_snapshot()
        replace_file(self._workspace / TAKEN, b"")
        directory = self._workspace / DOWNLOAD
        directory.mkdir(exist_ok=True)
        self._current_data(directory).rename(directory / self._snapshot.entry)
        sync_directory(directory)
        try:
            self._downloader.download(self._snapshot, [self._workspace])
        except SwarmError as error:
            files = say.literal(self.staging.taken_data)
            where = say.text("The partly overwritten files of {} are in {}", self.staging.location, files)
            error.remedy = error.remedy.rstrip(".") + ". " + where if error.remedy else where
            raise
        self.staging.mark_ready()

    def _finish_other_snapshot(self) -> None:
        """Finish moving another snapshot into place after an interrupted run.

        Its data is in the repository, so it need not be saved.
        """
        Leftover(self._volumes, self.staging.location).put_in_place()
        for name in (REST, EMPTIED, ASIDE, READY):
            trees.remove_tree(self._workspace / name)

    def _current_data(self, directory: Path) -> Path:
        """Return the path of the current data, as a directory that can be renamed."""
        for taken in (self.staging.content, *directory.iterdir()):
            if os.path.lexists(taken):
                return taken
        if self._workspace.parent != self._path:
            return self._path
        gathered = self._workspace / GATHERED
        gathered.mkdir(exist_ok=True)
        for name in trees.entries_of(self._path):
            (self._path / name).rename(gathered / name)
        return gathered


@contextlib.contextmanager
def _reading(attempted: str) -> t.Iterator[None]:
    try:
        yield
    except CopyFailed as error:
        remedy = (
            "This data was not overwritten. Run again when the storage is healthy. If the repository is damaged, choose "
            "another recovery point, restore single files with quorate.swarm.restore_files, or restore beside the data"
        )
        raise CopyFailed(attempted, error.cause, remedy, **error.details) from error
