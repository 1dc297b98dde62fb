# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and write the verification records, which are snapshots beside the recovery points. It runs restic on the controller."""

import contextlib
import functools
import json
import typing as t
from pathlib import Path

from .....module_utils.encoding import encode
from .....module_utils.errors import SwarmError
from .....module_utils.restic.restic_program import OPEN_TIMEOUT
from ..access.repository import POINTS, Repository
from ..point.manifest import serial_of, tag_value, with_tags
from ..point.verification_record import VerificationRecord
from .losses import is_unreadable_for_good

TAG = "quorate-swarm-verification"
#: Seconds for a read in another repository, whose outage must not delay the run.
FOREIGN_TIMEOUT = 15
_FILE = "verification.json"


class VerificationStore:
    """The verification records of a repository. Every method raises SwarmError."""

    def __init__(
        self, repository: Repository, listing: list[dict[str, t.Any]] | None = None, timeout: int = OPEN_TIMEOUT
    ) -> None:
        """Set up the store. `listing` has the snapshots of `points`, if the caller has just listed them."""
        self._listing = listing
        self._restic = repository.restic(POINTS).with_timeout(timeout)

    @functools.cached_property
    def _snapshots(self) -> list[dict[str, t.Any]]:
        if self._listing is not None:
            return with_tags(self._listing, TAG)
        return self._restic.snapshots("--no-lock", "--tag", TAG)

    def _snapshots_of(self, cluster_id: str) -> list[dict[str, t.Any]]:
        """Return the record snapshots of a swarm, oldest first. They are numbered, because the clocks of controllers may differ."""
        return sorted(
            (snapshot for snapshot in self._snapshots if tag_value(snapshot, "swarm") == cluster_id), key=serial_of
        )

    def read(self, cluster_id: str) -> VerificationRecord:
        own = self._snapshots_of(cluster_id)
        if not own:
            return VerificationRecord(cluster_id, [])
        return VerificationRecord.parse(
            self._restic.read(["dump", "--no-lock", own[-1]["id"], f"/{_FILE}"]), cluster_id
        )

    def add(self, new: VerificationRecord, directory: Path, points: t.Container[str] | None = None) -> None:
        """Add verification results to their swarm's stored record. `points` are those that exist; `directory` is empty and temporary."""
        try:
            record = self.read(new.cluster_id).updated(new.volumes)
        except SwarmError as error:
            if not is_unreadable_for_good(error):
                raise
            record = new
        if points is not None:
            record = record.within(points)
        older = self._snapshots_of(new.cluster_id)
        tags = [TAG, f"swarm={new.cluster_id}", f"serial={max(map(serial_of, older), default=0) + 1}"]
        (directory / _FILE).write_text(json.dumps(encode(record), indent=1), encoding="utf-8")
        self._restic.run(["backup", "--quiet", "--force", "--tag", ",".join(tags), "--", _FILE], directory=directory)
        if older:
            with contextlib.suppress(SwarmError):  # append-only, or locked. Only the newest record is ever read
                self._restic.forget([snapshot["id"] for snapshot in older], prune=False, wait=False)
