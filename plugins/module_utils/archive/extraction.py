# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extract the state directory of a verified archive."""

from __future__ import annotations

import os
import re
import shutil
from pathlib import Path

from .. import say
from ..errors import SwarmError
from ..file_names import WAL, WORKER
from ..host.disk import sync_directory, write_with_holes
from .formats import open_reader
from .readers.reader import DIRECTORY, FILE, ArchiveReader, is_macos_metadata
from .verification import ArchiveFacts

#: What an engine does without: preallocated segments, and the tasks of the node.
UNNEEDED = re.compile(rf"{WAL}/[^/]+\.tmp|{WORKER}(/.*)?", re.DOTALL)


def extract(archive: ArchiveFacts, target: Path) -> None:
    """Extract the state directory of a verified archive, and check that the archive has not changed since verify().

    Directories get mode 0700, files 0600 or 0644, and root owns everything. Files that the engine does not need are
    skipped. The target must not exist, its parent must.

    Raises:
        BadArchive: The archive changed since it was verified.
        SwarmError: A file system operation failed. Nothing is left behind.
    """
    attempted = f"extract {archive.path} to {target}"
    try:
        target.mkdir(mode=0o700)
    except OSError as error:
        raise SwarmError(attempted, say.quoted(error), "Specify a path that does not exist yet") from error
    try:
        _extract_members(archive, target)
        for directory, dummy, dummy in os.walk(target):
            os.chmod(directory, 0o700)
            _own_by_root(directory)
            sync_directory(Path(directory))
        sync_directory(target.parent)
    except BaseException as error:
        shutil.rmtree(target, ignore_errors=True)
        if isinstance(error, OSError):
            raise SwarmError(attempted, say.quoted(error), "Free disk space, and run again") from error
        raise


def _extract_members(archive: ArchiveFacts, target: Path) -> None:
    """Write the state directory's members below the target, and raise BadArchive if the archive has changed.

    No link is ever created and no name contains `..`, so nothing is written outside the target.
    """
    with open_reader(archive.path) as reader:
        changed = reader.bad("it was changed after it had been verified", "Run again when nothing writes to it")
        for member in reader.members():
            name = member.name[len(archive.prefix) :]
            if not member.name.startswith(archive.prefix) or is_macos_metadata(name) or UNNEEDED.fullmatch(name):
                continue
            if member.kind == DIRECTORY:
                (target / name).mkdir(parents=True, exist_ok=True)
            elif member.kind == FILE and archive.files.get(name) == member.size:
                (target / name).parent.mkdir(parents=True, exist_ok=True)
                extract_file(reader, target / name, mode=member.mode)
            else:
                raise changed
        if reader.sha256 != archive.sha256:
            raise changed


def extract_file(reader: ArchiveReader, path: Path, *, mode: int) -> None:
    """Write the archive's current member to a new file that root owns."""
    mode = 0o600 if path.suffix == ".key" or not mode & 0o044 else 0o644
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, mode), "wb") as file:
        write_with_holes(file, reader.chunks())
        os.fchmod(file.fileno(), mode)
        _own_by_root(file.fileno())
        os.fsync(file.fileno())


def _own_by_root(path: str | int) -> None:
    """Make root the owner and group of a path, because a setgid parent directory could have changed the group.

    Only root can do this, and only root restores.
    """
    if os.geteuid() == 0:
        os.chown(path, 0, 0)
