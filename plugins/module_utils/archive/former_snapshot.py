# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry a raft snapshot over from the previous archive, so that every point in time stays restorable."""

from __future__ import annotations

import contextlib
import typing as t
from pathlib import Path

from ..errors import SwarmError
from ..file_names import SNAPSHOTS
from ..raft.snapshot import oldest_snapshot, snapshots
from ..raft.wal import segments_from
from .extraction import extract_file
from .formats import open_reader
from .listing import of_same_manager
from .manifest import STATE
from .reader import FILE, is_macos_metadata


def take_former_snapshot(directory: Path, copy: Path, manifest: dict[str, t.Any]) -> None:
    """Close a gap between two archives of a manager: an engine has written a snapshot since the last one, and dropped that before it.

    So the moments between could not be gone back to. Where the log of the copy still begins before, the snapshot of the last
    archive is put beside the new one, which engines ignore. `raft.since` in the manifest then says how far it goes back.
    """
    raft, former = manifest["raft"], of_same_manager(directory, manifest)
    if not former:
        return
    path, known = former[0]
    index, made = known["raft"]["snapshot_index"], known["created"]
    has_gap = index < raft["snapshot_index"] and made < raft.get("since", "")
    if not has_gap or segments_from(copy, None)[0].index > index:
        return
    if index and index not in snapshots(copy) and not _take_snapshot(path, index, copy):
        if index in snapshots(copy):
            snapshots(copy)[index].unlink()
        return  # the backup is as good without it
    raft["since"] = made


def _take_snapshot(archive: Path, index: int, copy: Path) -> bool:
    """Extract one snapshot of an archive into a copy of a state directory. Returns whether it is there, and good."""
    with contextlib.suppress(SwarmError, OSError), open_reader(archive) as reader:
        for member in reader.members():
            if member.kind != FILE or is_macos_metadata(member.name):
                continue
            if member.name.startswith(f"{STATE}{SNAPSHOTS}/") and member.name.endswith(f"-{index:016x}.snap"):
                extract_file(reader, copy / member.name[len(STATE) :], mode=0o600)
                return oldest_snapshot(copy).index == index
    return False
