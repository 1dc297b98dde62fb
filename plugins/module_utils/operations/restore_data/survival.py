# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prove that the content at the destination of a restore continues the backed-up data.

That a place has files proves nothing: provisioning and deployments create them on new hosts too.
docs/reference/rules.md lists the proofs.
"""

from __future__ import annotations

import os
import stat
import typing as t
from pathlib import Path

from ...data.files import routes
from ...data.files.identity import birth_time, directory_of, identity_of
from ...data.staged.staging import Staging
from ...data.store.entries import has_changed_since, walk
from ...data.volumes.lineage import Lineage, current_record, is_backdated, recorded_identity, vouched_until
from ...data.volumes.locations import Volumes
from ...data.volumes.restore_records import RestoreRecords
from ...moment import moment, moment_text
from ...parsing.excludes import NOTHING
from ...results.data_restore import ContentSummary, KeptBecause
from ..downloads.download import Downloader
from .comparison import SnapshotComparison, summarize
from .layout import Download, RestoreDestination, RestoreLayout

#: In a lineage record, precedes the ID of a snapshot instead of which the user has kept other content.
DECLINED = "declined:"
#: Likewise, for content that had no record, but another proof for that snapshot.
PROVEN = "proven:"
#: Seconds. A record whose time is further from its choice was renewed by a backup.
_TIME_TO_RECORD = 10


class SurvivalProofs:
    """Looks for proof that existing content continues the backed-up data. It changes nothing."""

    def __init__(
        self, volumes: Volumes, layout: RestoreLayout, records: RestoreRecords, downloader: Downloader
    ) -> None:
        self._volumes = volumes
        self._layout = layout
        self._records = records
        self._downloader = downloader
        self._comparisons: dict[Download, SnapshotComparison] = {}

    def find(self, download: Download, *, compares: bool) -> KeptBecause:
        """Return the reason why the content may stay in place of a snapshot; empty without proof. The volumes of a dump each need one."""
        proofs = [self._of_place(staging) for staging in download.stagings]
        if all(proofs) and not (proofs[0] == "survived" and self._has_lost_mount(download)):
            return proofs[0]
        if compares and not download.snapshot.restore and self.compare(download).has_everything():
            return "identical"
        return ""

    def has_just_restored(self, download: Download) -> bool:
        """Whether an earlier run has put this snapshot in place, and no backup has seen the data since."""
        return all(staging.is_in_place for staging in download.stagings) or all(
            map(self._is_just_restored, self._layout.requested_for(download))
        )

    def _is_just_restored(self, destination: RestoreDestination) -> bool:
        location = destination.location
        record = current_record(self._volumes.root, location)
        if record is None or self.by_record(destination) != "restored":
            return False
        is_renewed = vouched_until(self._volumes, location) > (record.chosen + _TIME_TO_RECORD) * 10**9
        return is_backdated(self._volumes, location) or not is_renewed

    def may_be_newer(self, destination: RestoreDestination) -> bool:
        """Whether the content may be newer than the backup: it has or had the record of this data, and has missed no backup.

        That is no proof: a data root that was copied to another disk has such records, but so has half a copy.
        """
        location = destination.location
        if self._records.is_undecided_and_may_be_newer(location.path):
            return True
        record = current_record(self._volumes.root, location)
        if record is None or destination.given.lineage not in (record.id, *record.replaced):
            return False
        if _has_missed_copy(record, destination, vouched_until(self._volumes, location)):
            return False
        return destination.staging.has_content and not _has_only_placeholders(destination)

    def compare(self, download: Download) -> SnapshotComparison:
        """Compare a snapshot of files with its destination. Raises CopyFailed."""
        if download not in self._comparisons:
            if not self._comparisons:  # fails sooner than a transfer
                self._downloader.repository.require_open()
            repository = self._downloader.repository_for(download.snapshot)
            self._comparisons[download] = SnapshotComparison(
                repository, download.snapshot, download.stagings[0], download.mounts
            )
        return self._comparisons[download]

    def sides(self, destination: RestoreDestination) -> tuple[ContentSummary, ContentSummary]:
        """Summarize the files at a destination and those in its snapshot, in that order."""
        if destination.download.snapshot.restore:
            stored = ContentSummary(None, destination.given.size, destination.given.created)
        else:
            stored = self.compare(destination.download).stored
        return summarize(destination.location.path), stored

    def outdated_since(self, destination: RestoreDestination) -> str:
        """Return when a destination's content was last confirmed, if it is an earlier state of the backed-up data; else empty."""
        record = current_record(self._volumes.root, destination.location)
        if not record or record.id != destination.given.lineage or record.snapshot.startswith((DECLINED, PROVEN)):
            return ""
        vouched = vouched_until(self._volumes, destination.location)
        return moment_text(vouched // 10**9) if _has_missed_copy(record, destination, vouched) else ""

    @staticmethod
    def is_original(download: Download, staging: Staging) -> bool:
        """Whether a place is the very directory from which a snapshot was made."""
        identity = identity_of(staging.location.path)
        return any(identity in data.directories for data in download.snapshot.data)

    def has_original_files(self, destination: RestoreDestination) -> bool:
        """Whether a place is the original directory, and was not emptied since its copy was made."""
        if not self.is_original(destination.requested, destination.staging):
            return False
        return any(_predates_copy(file, destination) for file, dummy in _files(destination.location.path))

    def _has_lost_mount(self, download: Download) -> bool:
        """Whether another file system is mounted inside the data, and lacks files of the snapshot."""
        if download.snapshot.restore or not download.snapshot.data[0].directories:
            return False
        new = (mount for mount in download.mounts if not self.is_original(download, mount))
        return any(mount.covers(path) for mount in new for path in self.compare(download).missing)

    def _of_place(self, staging: Staging) -> KeptBecause:
        """Return why the content of one location may stay, checking each of its names; empty without a proof."""
        if staging.is_in_place:
            return "restored"
        for destination in self._layout.destinations:
            if destination.staging is staging:
                if proof := self.by_record(destination):
                    return proof
                if self._has_survived_without_record(destination):
                    return "survived"
        return ""

    def by_record(self, destination: RestoreDestination) -> KeptBecause:
        """Return why a destination's content may stay by its lineage record, or empty. A record can outlive its files, or be copied."""
        given = destination.given
        location = destination.location
        record = current_record(self._volumes.root, location)
        if record is None or given.lineage not in (record.id, *record.replaced):
            return ""
        vouched = vouched_until(self._volumes, location)
        if _has_missed_copy(record, destination, vouched) or not self._is_of_directory(record, destination, vouched):
            return ""
        snapshot = destination.requested.snapshot.snapshot
        if record.snapshot in (snapshot, DECLINED + snapshot):
            return "restored" if record.snapshot == snapshot else "chosen"
        if record.snapshot and vouched > _created(destination) and is_backdated(self._volumes, location):
            return ""  # the user has tried a later point, and now asks for this one
        return "" if _has_only_placeholders(destination) else "survived"

    def _is_of_directory(self, record: Lineage, destination: RestoreDestination, vouched: int) -> bool:
        """Whether the directory for which a record was written is still there, and was not rolled back without it."""
        location = destination.location
        last_change = 0 if record.chosen * 10**9 > _created(destination) else destination.given.last_change
        if not location.path.exists() or not has_changed_since(location.path, last_change):
            return False
        if not record.directory:  # a restore gives the record the time of its copy
            return birth_time(directory_of(location.path)) <= max(vouched, (record.chosen + 1) * 10**9)
        identities = [recorded_identity(self._volumes, location)]
        if location.named_path and location.named_path != location.path:  # a deployment may have moved the link
            links = routes.links_of(destination.given.route)
            identities.append(identity_of(routes.walk(location.named_path, links.get)[-1]))
        return record.directory in identities

    def _has_survived_without_record(self, destination: RestoreDestination) -> bool:
        """Whether the data has outlived its data root, or is on its own node and has never had a record."""
        download = destination.download
        path = destination.location.path
        record = current_record(self._volumes.root, destination.location)
        if record and record.snapshot.startswith(PROVEN) and is_backdated(self._volumes, destination.location):
            record = None  # it says nothing of other points
        has_own_record = record and record.directory in ("", recorded_identity(self._volumes, destination.location))
        if has_own_record or self._records.is_same_undecided(path):
            return False
        if not self.has_original_files(destination):
            return destination.given.unrecorded and not self._records.has_failed(path)
        if download.snapshot.restore:
            return has_changed_since(path, destination.given.last_change)
        return not self.compare(download).is_behind


def _created(destination: RestoreDestination) -> int:
    """When the copy was begun, in nanoseconds since 1970, rounded down to a second."""
    created = destination.given.created
    return int(moment(created)) * 10**9 if created else 0


def _has_missed_copy(record: Lineage, destination: RestoreDestination, vouched: int) -> bool:
    """Whether this host's data was last confirmed before the backup began. Backups before 1.4.0 confirmed nothing, so for them only restored data is judged."""
    return bool(destination.given.last_change or record.snapshot) and vouched < _created(destination)


def _predates_copy(file: Path, destination: RestoreDestination) -> bool:
    return birth_time(file) < _created(destination) + 10**9


def _has_only_placeholders(destination: RestoreDestination) -> bool:
    """Whether the destination has only new, empty files, such as a .gitkeep, although the copy has data."""
    if not (destination.given.size and destination.staging.has_content):
        return False
    return not any(size or _predates_copy(file, destination) for file, size in _files(destination.location.path))


def _files(path: Path) -> t.Iterator[tuple[Path, int]]:
    """Yield the regular files at or below a path, with their sizes."""
    for name, status in walk(path, NOTHING, is_live=True):
        if stat.S_ISREG(status.st_mode):
            yield path / os.fsdecode(name), status.st_size
