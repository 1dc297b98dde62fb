# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store an archive of this host in a directory or a restic repository."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ...archive.places import Place
from ...archive.retention import archive_copies, keep_rules, superseded_copies
from ...errors import CopyFailed, Refused
from ...host.files import remove_leftovers
from ...module import Host
from ...results.archive_copy import ArchiveCopyResult


def checksum_of(host: Host, archive: Path) -> str:
    """SHA-256 of the archive on this host.

    Raises:
        Refused: It does not have the name of an archive, which says of which swarm it is.
        CopyFailed: It is not there, or is not the one that was meant.
    """
    attempted = f"copy {archive}"
    if not archive_copies([archive.name]):
        remedy = "Restore the file name that swarm_backup gave the archive"
        raise Refused(attempted, "its name is not a valid archive name", remedy)
    found: str | None = host.module.sha256(str(archive))
    wanted = (host.params["checksum"] or "").lower()
    if found is None and not host.check:
        raise CopyFailed(attempted, "there is no such file on this host", "Specify the path of an archive")
    if found and wanted and found != wanted:
        raise CopyFailed(attempted, f"its SHA-256 is {found}, not {wanted}", "Make a new backup")
    return found or ""


def store_archive(host: Host, place: Place, archive: Path) -> ArchiveCopyResult:
    """Store and verify the archive, and apply retention. Takes the options and returns the result of swarm_archive_copy."""
    rules, checksum = keep_rules(host.params), checksum_of(host, archive)
    made = place.prepare(initialize=host.params["initialize"], check_mode=host.check)
    if host.check:
        return ArchiveCopyResult(changed=made or archive.name not in place.archives(), removed=[])
    remove_leftovers(archive.parent)
    return _store(place, archive, checksum, rules)


def _store(place: Place, archive: Path, checksum: str, rules: t.Mapping[str, int]) -> ArchiveCopyResult:
    """Store an archive, verify the copy, and apply retention.

    Raises:
        CopyFailed: It could not be stored, or the copy has another checksum. Nothing was removed then.
    """
    changed = not place.has(archive.name, checksum)
    if changed:
        place.store(archive)
    names, found = place.archives(), place.read(archive.name)
    if found != checksum:
        raise CopyFailed(
            f"verify the copy of {archive.name}",
            f"the stored copy has SHA-256 {found}, and the archive has {checksum}",
            "Check the storage. For a restic repository, run restic check --read-data",
        )
    removed = superseded_copies(names, archive.name, rules)
    if removed:
        place.remove(removed)
    return ArchiveCopyResult(changed=changed or bool(removed), checksum=found, removed=removed)
