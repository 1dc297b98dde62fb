# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove superseded archives and dead partial files from a manager's backup directory."""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import time
import typing as t
from pathlib import Path

from ... import say
from ...archive.listing import is_same_manager, list_archives
from ...archive.manifest import is_unchanged, time_of_name
from ...archive.retention import UNRECORDED, Pruning, plan_pruning
from ...archive.verification import ArchiveFacts
from ...errors import SwarmError

_PARTIAL_IS_DEAD = 24 * 60 * 60


def prune(new: ArchiveFacts, rules: t.Mapping[str, int], *, all_series: bool = False) -> Pruning:
    """Remove older archives of the same manager, method and series, and partial files that a killed backup left behind.

    The *rules* say how many are kept, the new one included; without any, all are. Unless a rule keeps archives by
    period, an older archive with the same swarm state as the new one is removed. Archives with a problem stay, and displace no other.

    Raises:
        SwarmError: The directory cannot be read, or a file cannot be removed.
    """
    directory = new.path.parent
    manifest = new.manifest or {}
    name_of_manager = new.path.name.rpartition("_")[0] + "_"
    own_manifests = {}
    has_unreadable = False
    for listed in list_archives(directory):
        if not listed.manifest:
            has_unreadable |= listed.path.name.startswith(name_of_manager)
        elif is_same_manager(listed.manifest, manifest) and listed.manifest.get("method") == manifest.get("method"):
            own_manifests[str(listed.path)] = listed.manifest
    series = {path: known.get("series", UNRECORDED) for path, known in own_manifests.items()}
    planned = plan_pruning(series, new.path.name, rules, all_series=all_series, may_adopt=not has_unreadable)
    superseded = set(planned.removed)
    if rules.keys() <= {"keep_last"}:  # the new archive cannot take the place of an earlier day's
        superseded.update(path for path in planned.own if is_unchanged(own_manifests[path], manifest))
    removed = [path for path in planned.own if path in superseded]
    try:
        for path in removed:
            Path(path).unlink()
        _remove_dead_partials(directory)
    except OSError as error:
        raise SwarmError(f"remove old archives of {directory}", say.quoted(error), "Check the permissions") from error
    return dataclasses.replace(planned, removed=removed)


def _remove_dead_partials(directory: Path) -> None:
    """Remove partial files that nobody writes any more: not locked or, where there are no locks, a day old."""
    for path in directory.glob(".swarm_*.partial"):
        if not time_of_name(path.name[1 : -len(".partial")]):
            continue
        with contextlib.suppress(FileNotFoundError), open(path, "rb") as file:
            try:
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                continue
            except OSError:
                if time.time() - path.lstat().st_mtime < _PARTIAL_IS_DEAD:
                    continue
            path.unlink()
