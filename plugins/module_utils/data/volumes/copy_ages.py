# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read how old the volumes and bind mounts of this host are, to tell the current copy of a task's data from others."""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import os
import typing as t
from pathlib import Path

from ...engine.services.host_storage import DataCopy
from ...engine.services.storage import LocalData, is_named, is_system_path
from ..files.identity import identity_of
from ..files.shares import is_stalled, is_stalled_point, real_path
from .lineage import read_lineages
from .restore_records import RestoreRecords
from .successors import small_size

#: How many entries of a directory are read.
_SAMPLE = 100


def read_copies(
    root: Path, volumes: t.Mapping[str, Path], paths: t.Iterable[str], shared: t.Collection[str]
) -> list[DataCopy]:
    """Return the age and lineage of these volumes and paths, and of all paths with a lineage. Shared storage may hang, and is not read.

    Args:
        root: The engine's data root.
        volumes: Where the content of each volume is, by name.
    """
    records = RestoreRecords(root)
    lineages = {}
    with contextlib.suppress(OSError):
        lineages = {stored.data: stored for stored in read_lineages(root)}
    sources = {*map(os.path.normpath, paths), *(data.source for data in lineages if data.kind != "volume")}
    contents = {LocalData("volume", name): path for name, path in volumes.items()}
    for source in sources:
        if not is_system_path(source, root) and not is_named(source, shared):
            contents[LocalData("bind mount", source)] = Path(source)
    copies = []
    for data, path in sorted(contents.items()):
        copy = DataCopy(data.kind, data.source)
        with contextlib.suppress(OSError):  # what cannot be read may have data, of unknown age
            copy = _with_ages(copy, path, records)
        if record := lineages.get(data):
            copy = dataclasses.replace(
                copy, lineage=record.id, replaced=record.replaced, chosen=record.chosen, chosen_for=record.chosen_for
            )
            if data.kind != "volume" and record.directory and not is_stalled(path):
                with contextlib.suppress(OSError):
                    copy = _with_replacement(copy, real_path(path), record.directory)
        copies.append(copy)
    return copies


def _with_replacement(copy: DataCopy, path: Path, recorded: str) -> DataCopy:
    """Add the size of a directory that is not the one which the last backup or restore has seen."""
    is_replaced = path.is_dir() and identity_of(path) not in ("", recorded)
    return dataclasses.replace(copy, replacement_size=small_size(path)) if is_replaced else copy


def _with_ages(copy: DataCopy, path: Path, records: RestoreRecords) -> DataCopy:
    """Return the description of a copy with the times at which it was created, filled and last written.

    Change times are used because copying cannot preserve them.

    The API's CreatedAt is a change time too (moby volume/local), so it moves when a lineage is recorded.
    """
    if is_stalled(path):
        return copy
    is_in_data_root = copy.kind == "volume" and (path.parent.name, path.name) == (copy.source, "_data")
    created = int(path.parent.stat().st_mtime) if is_in_data_root else 0
    if not records.has_data(path):
        real = real_path(path)
        emptied = int(real.stat().st_ctime) if real.exists() else 0
        return dataclasses.replace(copy, is_empty=True, created=created, emptied=emptied)
    times = _change_times(real_path(path))
    return dataclasses.replace(
        copy, created=created, filled=min(times), written=max(times), is_file=not real_path(path).is_dir()
    )


def _change_times(path: Path) -> list[int]:
    """Return the ctimes of a path and its entries. A directory's ctime changes when an entry is added or removed."""
    times = [int(path.stat().st_ctime)]
    if not path.is_dir():
        return times
    with os.scandir(path) as entries:
        for entry in itertools.islice(entries, _SAMPLE):
            with contextlib.suppress(FileNotFoundError):
                if entry.name != "lost+found" and not is_stalled_point(entry.path):
                    times.append(int(entry.stat(follow_symlinks=False).st_ctime))
    return times
