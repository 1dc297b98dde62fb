# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepare an existing tree, so that restic can restore a snapshot over it without extra disk space."""

from __future__ import annotations

import contextlib
import errno
import os
import stat
import typing as t
from pathlib import Path

from ...data.store.entries import Cursor, Spool, StoredEntry, is_utf8, read_snapshot, walk
from ...data.store.repository import DataRepository
from ...parsing.excludes import Excludes


def trim(tree: Path, repository: DataRepository, snapshot: str, *, kept: Excludes, has_holes: bool) -> None:
    """Delete the entries of a tree that the snapshot lacks, or that restic cannot repair. restic itself would delete only at its end.

    Args:
        kept: Paths that stay as they are.
        has_holes: Whether the snapshot has sparse files. restic fills the holes of a file that it repairs.
    """
    top = os.fsencode(tree)
    directories = []
    linked = {}
    with contextlib.closing(Spool(tree.parent)) as wanted:

        def take(entry: StoredEntry) -> None:
            if is_utf8(entry.path):
                wanted.append(tuple(entry))

        if repository.repairs_files:
            read_snapshot(repository, snapshot, take)
        cursor = Cursor(wanted)
        for name, status in walk(tree, kept):
            path = os.path.join(top, name) if name else top
            row = cursor.find(name)
            stored = StoredEntry(*row) if row else None
            if stat.S_ISDIR(status.st_mode):
                if name and (stored is None or stored.kind != "dir"):
                    directories.append(path)
            elif stored is None or status.st_ino in linked or not _is_reusable(status, stored, has_holes=has_holes):
                os.unlink(path)
            elif status.st_nlink > 1:
                linked[status.st_ino] = path, stored.size
            else:
                _cut(path, status, stored.size)
    _keep_single_names(linked.values())
    for path in reversed(directories):
        try:
            os.rmdir(path)
        except OSError as error:
            if error.errno != errno.ENOTEMPTY:  # it has excluded paths
                raise


def _is_reusable(status: os.stat_result, stored: StoredEntry, *, has_holes: bool) -> bool:
    would_be_filled = has_holes and status.st_blocks * 512 < stored.size and status.st_mtime_ns != stored.mtime
    return stat.S_ISREG(status.st_mode) and stored.kind == "file" and not would_be_filled


def _cut(path: bytes, status: os.stat_result, size: int) -> None:
    if status.st_size > size:
        os.truncate(path, size)


def _keep_single_names(files: t.Iterable[tuple[bytes, int]]) -> None:
    """Remove additional hard links, so that each file has one name.

    restic replaces a file with several names by an empty one, and then writes only the parts that differed
    (internal/restorer/fileswriter.go, createFile). It creates the links of the snapshot again.
    """
    for path, size in files:
        status = os.lstat(path)
        if status.st_nlink > 1:  # it has a name outside the tree
            os.unlink(path)
        else:
            _cut(path, status, size)
