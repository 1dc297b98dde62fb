# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify an archive level by level, and report the findings.

Hand-made backups are accepted. Errors are those of open_archive().
"""

from __future__ import annotations

import contextlib
import dataclasses
import shutil
import tempfile
import typing as t
from pathlib import Path

from ...archive import verification
from ...archive.listing import ListedArchive
from ...archive.opened import OpenedArchive, naming_the_archive, open_archive
from ...errors import SwarmError
from ...host.disk import require_room
from ...results.backup_info import ArchiveInfo, RaftMemberInfo, ReachedPoint, ReissuedCertificate, UncommittedChange
from ...results.manifest import Manifest, SwarmObjects
from ...state.directory import StateDir
from ...state.inventory import inventory_of_store, uncommitted_facts
from ...state.node_keys import fingerprint
from .drill import Drill, create_drill_folder
from .specs import archived_specs

#: Verifies an archive, and returns the findings.
Verify = t.Callable[[Path], ArchiveInfo]
#: What each level adds to the one before it, in order.
LEVELS = ("manifest", "files", "raft", "boot")
#: Bytes that the packages of an engine take, packed and unpacked.
_ENGINE_SIZE = 400 << 20
#: What only a manifest could say.
_UNKNOWN = (
    "when it was made",
    "whether the engine was stopped while it was made",
    "whether its files are unchanged, because it has no checksums",
    "whether the end of the raft log was lost at a record boundary",
)


def entry_of(listed: ListedArchive, verify: Verify | None, *, allow_foreign: bool) -> ArchiveInfo:
    """Describe one archive as swarm_backup_info does, after verifying it if that is requested."""
    problem = listed.problem
    if verify is not None and (problem is None or (listed.is_foreign and allow_foreign)):
        try:
            return dataclasses.replace(verify(listed.path), path=str(listed.path), size=listed.size)
        except SwarmError as error:
            if "requirements" in error.details:  # this host lacks a library, which says nothing about the archive
                raise
            problem = error
    return ArchiveInfo(
        path=str(listed.path),
        size=listed.size,
        good=problem is None,
        problem=str(problem) if problem else None,
        error=problem.kind if problem else None,
        manifest=Manifest.without_files(listed.manifest) if listed.manifest else None,
    )


def contents_of(
    path: Path,
    *,
    level: str,
    unlock_keys: t.Collection[bytes],
    folder: Path,
    at: str | None = None,
    read_specs: bool = False,
) -> ArchiveInfo:
    """Verify an archive at the level `files` or `raft`, and return the findings.

    For `raft`, the folder is a private one on a file system with room for its state, and `at` is as for open_archive().
    """
    if level == "files":
        return _files_info(verification.verify(path, allow_missing_manifest=True))
    with open_in_work_folder(path, unlock_keys=unlock_keys, at=at, folder=folder) as found:
        return _raft_info(found, read_specs=read_specs)


def boot(
    path: Path,
    *,
    unlock_keys: t.Collection[bytes],
    place: StateDir,
    wait_timeout: int,
    at: str | None = None,
    read_specs: bool = False,
    unpack: t.Callable[[Path], None] | None = None,
) -> ArchiveInfo:
    """Verify an archive at the level `boot`: the level `raft`, followed by a test restore.

    That is done in a private folder beside a state directory, which need not exist. A requested engine version that is
    not installed is unpacked there first.
    """
    with (
        create_drill_folder(place) as folder,
        open_in_work_folder(path, unlock_keys=unlock_keys, at=at, folder=folder) as found,
    ):
        info = _raft_info(found, read_specs=read_specs)
        root = None
        if unpack:
            root = folder / "engine"
            root.mkdir()
            require_room(root, _ENGINE_SIZE, attempted="unpack the engine for the test restore")
            unpack(root)
        drill = Drill(
            found.copy,
            found.facts,
            unlock_key=found.unlock_key,
            hostname=found.manifest["node"]["hostname"],
            folder=folder,
            wait_timeout=wait_timeout,
            root=root,
        )
        reissued = ReissuedCertificate(**found.reissued) if found.reissued else None
        return dataclasses.replace(info, boot=dataclasses.replace(drill.run(), certificate_reissued=reissued))


def _files_info(archive: verification.ArchiveFacts) -> ArchiveInfo:
    """Describe an archive that passed the level `files`."""
    return ArchiveInfo(
        path=str(archive.path),
        size=archive.size,
        good=True,
        problem=None,
        error=None,
        manifest=Manifest.without_files(archive.manifest) if archive.manifest else None,
        unknown=None if archive.manifest else list(_UNKNOWN),
        warnings=archive.warnings or None,
    )


def _raft_info(found: OpenedArchive, *, read_specs: bool) -> ArchiveInfo:
    """Describe an archive that passed the level `raft`."""
    facts = found.facts
    contents = found.contents
    warnings = list(found.facts.warnings)
    if found.reissued:
        warnings.append(f"its node certificate expired at {found.reissued['expired']}: a restore will reissue it")
    if not contents.cluster.root_ca_key:
        warnings.append("the swarm uses an external CA, which was not tested and must be reachable during a restore")
    volumes = ", ".join(sorted(volume.name for volume in contents.of_kind("volumes")))
    if volumes:
        warnings.append(f"the archive has the definitions of these cluster volumes, but not their data: {volumes}")
    return dataclasses.replace(
        _files_info(found.archive),
        manifest=Manifest.without_files(found.manifest),
        unknown=[] if found.archive.manifest else list(_UNKNOWN),
        inventory=SwarmObjects.from_json(inventory_of_store(contents, sizes=True)),
        managers=[RaftMemberInfo(member.node_id, member.address) for member in contents.members],
        uncommitted=[UncommittedChange(**change) for change in uncommitted_facts(contents)],
        unlock_key_is_current=facts.key_is_current,
        recorded_key_fingerprints=sorted({fingerprint(key) for key in contents.recent_unlock_keys}),
        restorable_until=facts.root_ca_expires if contents.cluster.root_ca_key else facts.certificate_expires,
        warnings=warnings,
        point=ReachedPoint.of(found.point) if found.point else None,
        specs=archived_specs(found) if read_specs else None,
    )


@contextlib.contextmanager
def open_in_work_folder(
    path: Path, *, unlock_keys: t.Collection[bytes], folder: Path, at: str | None = None
) -> t.Iterator[OpenedArchive]:
    """Open an archive in a temporary folder, which is removed at the end. See open_archive()."""
    with tempfile.TemporaryDirectory(prefix="quorate-swarm-", dir=folder) as work:
        archive = verification.verify(path, allow_missing_manifest=True, room=shutil.disk_usage(work).free)
        found = open_archive(archive, Path(work, "swarm"), unlock_keys=unlock_keys, at=at)
        with naming_the_archive(archive, found.copy):
            yield found
