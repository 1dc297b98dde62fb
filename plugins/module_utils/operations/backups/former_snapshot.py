# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry a raft snapshot over from the previous archive, so that every point in time stays restorable."""

from __future__ import annotations

import contextlib
import typing as t
from pathlib import Path

from ...archive.extraction import extract_file
from ...archive.formats import open_reader
from ...archive.listing import of_same_manager
from ...archive.manifest import STATE
from ...archive.readers.reader import FILE, is_macos_metadata
from ...errors import SwarmError
from ...file_names import SNAPSHOTS
from ...raft.snapshot import oldest_snapshot, snapshots
from ...raft.wal import segments_from


def take_former_snapshot(directory: Path, copy: Path, manifest: dict[str, t.Any]) -> None:
    """Add the previous archive's raft snapshot to a copy, so that the time between the two archives stays restorable.

    The engine deletes its old snapshot when it writes a new one. If the copy's log still reaches back to the old
    snapshot, that file is placed next to the new snapshot, where engines ignore it. `raft.since` in the manifest then
    records the earliest restorable time.
    """
    raft = manifest["raft"]
    former = of_same_manager(directory, manifest)
    if not former:
        return
    path, known = former[0]
    index = known["raft"]["snapshot_index"]
    made = known["created"]
    has_gap = index < raft["snapshot_index"] and made < raft.get("since", "")
    if not has_gap or segments_from(copy, None)[0].index > index:
        return
    if index and index not in snapshots(copy) and not _take_snapshot(path, index, copy):
        if index in snapshots(copy):
            snapshots(copy)[index].unlink()
        return  # the backup is as good without it
    raft["since"] = made


def _take_snapshot(archive: Path, index: int, copy: Path) -> bool:
    """Extract one snapshot of an archive into a copy of a state directory. Returns whether it was found and is valid."""
    with contextlib.suppress(SwarmError, OSError), open_reader(archive) as reader:
        for member in reader.members():
            if member.kind != FILE or is_macos_metadata(member.name):
                continue
            if member.name.startswith(f"{STATE}{SNAPSHOTS}/") and member.name.endswith(f"-{index:016x}.snap"):
                extract_file(reader, copy / member.name[len(STATE) :], mode=0o600)
                return oldest_snapshot(copy).index == index
    return False
