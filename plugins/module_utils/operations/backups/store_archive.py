# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store an archive of this host in a directory or a restic repository."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ... import say
from ...archive.manifest import cluster_of_name
from ...archive.places import Directory, Place
from ...archive.retention import Pruning, archive_copies, keep_rules, plan_pruning, series_of
from ...errors import CopyFailed, Refused
from ...host.files import remove_leftovers
from ...module import Host
from ...results.archive_copy import ArchiveCopyResult


def checksum_of(host: Host, archive: Path) -> str:
    """Return the SHA-256 of the archive on this host.

    Raises:
        Refused: Its file name is not an archive name, which identifies the swarm.
        CopyFailed: It is missing, or does not have the expected checksum.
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
    rules = keep_rules(host.params)
    checksum = checksum_of(host, archive)
    made = place.prepare(initialize=host.params["initialize"], check_mode=host.check)
    if host.check:
        changed = made or archive.name not in place.archives()
        return ArchiveCopyResult(changed=changed, removed=[], password_groups=_password_groups(place, archive.name))
    remove_leftovers(archive.parent)
    is_new = not place.has(archive.name, checksum)
    if is_new:
        place.store(archive, series_of(rules), _sheet_text(host))
    _verify(place, archive.name, checksum)
    pruning = _prune(host, place, archive.name, rules)
    if isinstance(place, Directory) and host.params.get("same_password"):
        place.record_same_password(host.params["same_password"])
    return ArchiveCopyResult(
        changed=is_new or bool(pruning.removed),
        checksum=checksum,
        removed=pruning.removed,
        other_series=pruning.other_series,
        password_groups=_password_groups(place, archive.name),
    )


def _password_groups(place: Place, name: str) -> list[list[str]] | None:
    groups = place.password_groups(cluster_of_name(name)) if isinstance(place, Directory) else []
    return groups or None


def _sheet_text(host: Host) -> str:
    """Return the text of the recovery sheet in the module's options.

    A suboption would make Ansible crash on a value that is no dictionary, so the key is checked here.
    """
    sheet = host.params.get("sheet") or {"text": ""}
    if not isinstance(sheet.get("text"), str):
        raise Refused("store the recovery sheet", "sheet has no text", "Give its content as the key text")
    return str(sheet["text"])


def _verify(place: Place, name: str, checksum: str) -> None:
    """Read a copy back. Raises CopyFailed if it has another checksum."""
    found = place.read(name)
    if found != checksum:
        raise CopyFailed(
            f"verify the copy of {name}",
            f"the stored copy has SHA-256 {found}, and the archive has {checksum}",
            say.text("Check the storage. For a restic repository, run {}", say.command("restic check --read-data")),
        )


def _prune(host: Host, place: Place, name: str, rules: t.Mapping[str, int]) -> Pruning:
    """Remove old archives by the retention rules. Raises CopyFailed instead of removing anything by an incomplete listing."""
    if not rules:
        return Pruning([], [], {})
    series, gap = place.series(cluster_of_name(name))
    pruning = plan_pruning(series, name, rules, all_series=bool(host.params.get("prune_all_series")))
    if gap:
        remedy = say.text(
            "Run {}. If that file in snapshots/ is damaged, replace it or move it out of the repository",
            say.command("restic check"),
        )
        if pruning.removed:
            raise CopyFailed(
                "apply retention", say.text("the copy is stored and verified, but nothing was removed: {}", gap), remedy
            )
        host.warn(f"{gap}. {remedy}.")
    if pruning.removed:
        place.remove(pruning.removed)
    return pruning
