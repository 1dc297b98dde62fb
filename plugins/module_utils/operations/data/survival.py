# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prove that the content at the destination of a restore continues the backed-up data.

That a place has files proves nothing: provisioning and deployments create them on new hosts too.
docs/recovery/what_a_restore_takes.md lists the proofs.
"""

from __future__ import annotations

from ...data.entries import has_changed_since
from ...data.identity import birth_time, identity_of
from ...data.layout import Download, RestoreDestination, RestoreLayout
from ...data.lineage import current_record, is_beside_record, vouched_until
from ...data.locations import Volumes
from ...data.restore_records import RestoreRecords
from ...data.staging import Staging
from ...moment import moment
from ...results.data_restore import ContentSummary, KeptBecause
from .comparison import SnapshotComparison, summarize
from .download import Downloader


class SurvivalProofs:
    """Examines the destinations of one run of swarm_data_restore. It changes nothing."""

    def __init__(
        self, volumes: Volumes, layout: RestoreLayout, records: RestoreRecords, downloader: Downloader
    ) -> None:
        self._volumes = volumes
        self._layout = layout
        self._records = records
        self._downloader = downloader
        self._comparisons: dict[Download, SnapshotComparison] = {}

    def find(self, download: Download, *, compares: bool) -> KeptBecause:
        """Why the content may stay in place of a snapshot; empty without proof. The volumes of a dump each need one."""
        proofs = [self._of_place(staging) for staging in download.stagings]
        if all(proofs):
            return proofs[0]
        if compares and not download.snapshot["restore"] and self.compare(download).has_everything():
            return "identical"
        return ""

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
        """Summarize what a destination has, and what its snapshot has."""
        if destination.download.snapshot["restore"]:
            stored = ContentSummary(None, destination.given["size"], destination.given["created"])
        else:
            stored = self.compare(destination.download).stored
        return summarize(destination.location.path), stored

    @staticmethod
    def is_original(download: Download, staging: Staging) -> bool:
        """Whether a place is the very directory from which a snapshot was made."""
        identity = identity_of(staging.location.path)
        return any(identity in data["directories"] for data in download.snapshot["data"])

    def _of_place(self, staging: Staging) -> KeptBecause:
        """Find a proof for a place under any of its names."""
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
        """What the lineage record proves. That of a path is kept in the data root, and can outlive the directory."""
        given = destination.given
        location = destination.location
        record = current_record(self._volumes.root, location)
        if record is None or given["lineage"] not in (record.id, *record.replaced):
            return ""
        vouched = vouched_until(self._volumes, location)
        if record.directory:
            is_of_content = record.directory == identity_of(location.path)
        else:
            is_of_content = is_beside_record(self._volumes, location) or birth_time(location.path) <= vouched
        # Only the backups that note the last change also renew the record.
        is_outdated = given["last_change"] and given["created"] and vouched < moment(given["created"]) * 10**9
        if is_outdated or not is_of_content:
            return ""
        return "restored" if record.snapshot == destination.requested.snapshot["snapshot"] else "survived"

    def _has_survived_without_record(self, destination: RestoreDestination) -> bool:
        """Whether the data has outlived its data root, or is on its own node and has never had a record."""
        given = destination.given
        path = destination.location.path
        record = current_record(self._volumes.root, destination.location)
        if self._records.is_same_undecided(path) or (record and record.directory in ("", identity_of(path))):
            return False
        if self.is_original(destination.requested, destination.staging):
            return has_changed_since(path, given["last_change"])
        return bool(given["unrecorded"]) and not self._records.has_failed(path)
