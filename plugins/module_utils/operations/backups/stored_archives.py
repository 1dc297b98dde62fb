# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the archives of a directory or a restic repository."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import posixpath
from pathlib import Path

from ...archive.choice import newest_first
from ...archive.listing import renamed_archives
from ...archive.manifest import ENCRYPTED, cluster_of_name, time_of_name
from ...archive.places import Directory
from ...archive.restic import TAG
from ...archive.retention import archive_copies
from ...archive.verification import verify
from ...errors import BadArchive, SwarmError
from ...listing import abridged, counted
from ...module import Host
from ...restic.restic_program import OPEN_TIMEOUT, ResticProgram, environment_of, parse_reply
from ...results.archive_info import StoredArchive, StoredArchives

_KINDS = ("node", "service", "network", "secret", "config")


def stored_archives(host: Host) -> StoredArchives:
    if host.params["directory"]:
        return _in_directory(Path(host.params["directory"]), host.params["inspect"])
    return _in_repository(ResticProgram(environment_of(host.params, os.environ), timeout=host.params["timeout"]))


def _in_directory(directory: Path, inspect: int) -> StoredArchives:
    names = newest_first(Directory(directory).archives(), renamed_archives(directory))
    found: list[StoredArchive] = []
    for name, original in names.items():
        path = directory / name
        with contextlib.suppress(FileNotFoundError):  # retention has just removed it
            archive = StoredArchive(name, cluster_of_name(original), time_of_name(original), path.stat().st_size)
            is_inspected = len(found) < inspect and not name.endswith(ENCRYPTED)
            found.append(inspect_archive(archive, path) if is_inspected else archive)
    return StoredArchives(found, exists=directory.exists())


def inspect_archive(archive: StoredArchive, path: Path) -> StoredArchive:
    """Verify the checksums of a plain archive, and add its state and content."""
    if not os.access(path, os.R_OK):
        return dataclasses.replace(archive, problem="This user may not read it.")
    try:
        manifest = verify(path).manifest or {}
    except SwarmError as error:
        is_damaged = isinstance(error, BadArchive)
        return dataclasses.replace(archive, state="damaged" if is_damaged else "unchecked", problem=str(error))
    inventory = manifest.get("inventory") or {}
    content = [counted(len(inventory[f"{kind}s"]), kind) for kind in _KINDS if inventory.get(f"{kind}s")]
    return dataclasses.replace(archive, state="complete", content=content)


def _in_repository(restic: ResticProgram) -> StoredArchives:
    """Describe the archives in a restic repository. restic find reports the sizes in all snapshots at once."""
    listing = restic.with_timeout(OPEN_TIMEOUT).listing("--no-lock", "--tag", TAG)
    names = {posixpath.basename(path) for snapshot in listing.snapshots for path in snapshot.get("paths") or ()}
    reply = restic.read(["find", "--json", "--no-lock", "--tag", TAG, "swarm_*"])
    hits = parse_reply("find", reply, [{"matches": [{"path": str, "size?": int}]}])
    sizes = {posixpath.basename(match["path"]): match.get("size", 0) for hit in hits for match in hit["matches"]}
    archives = [
        StoredArchive(name, cluster_of_name(name), time_of_name(name), sizes.get(name))
        for name in archive_copies(names)
    ]
    problem = "" if listing.is_whole else f"restic cannot read the snapshots {abridged(listing.unreadable)}."
    return StoredArchives(archives, problem=problem)
