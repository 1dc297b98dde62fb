# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store an archive of this host in a directory or a restic repository."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ...archive.places import Place, keep
from ...archive.retention import archive_copies, keep_rules
from ...errors import CopyFailed, Refused
from ...host.files import remove_leftovers
from ...module import Host


def checksum_of(host: Host, archive: Path) -> str:
    """SHA-256 of the archive on this host.

    Raises:
        Refused: It does not have the name of an archive, which says of which swarm it is.
        CopyFailed: It is not there, or is not the one that was meant.
    """
    attempted = f"copy {archive}"
    if not archive_copies([archive.name]):
        remedy = "Give it the name again that swarm_backup gave it"
        raise Refused(attempted, "its name is not that of an archive", remedy)
    found: str | None = host.module.sha256(str(archive))
    wanted = (host.params["checksum"] or "").lower()
    if found is None and not host.check:
        raise CopyFailed(attempted, "there is no such file on this host", "Give the path of an archive")
    if found and wanted and found != wanted:
        raise CopyFailed(attempted, f"its SHA-256 is {found}, not {wanted}", "Make a new backup")
    return found or ""


def store_archive(host: Host, place: Place, archive: Path) -> dict[str, t.Any]:
    """Store and verify the archive, and apply retention. Takes the options and returns the result of swarm_archive_copy."""
    rules, checksum = keep_rules(host.params), checksum_of(host, archive)
    made = place.prepare(initialize=host.params["initialize"], check_mode=host.check)
    if host.check:
        return {"changed": made or archive.name not in place.archives(), "removed": []}
    remove_leftovers(archive.parent)
    return keep(place, archive, checksum, rules)
