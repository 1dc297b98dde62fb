# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remember on a node from which snapshot the next backup of a tree may continue (docs/reference/labels_and_host_files.md)."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import time
import typing as t
from pathlib import Path

from ...host.disk import replace_file
from ...parsing.json_documents import OversizedJson, read_json
from .timestamps import ClockIdentity

_VERSION = 1
_PARENT = {"snapshot": str, "barrier": int, "doubts": [[int]], "read_at": int, "clock": [(str, int)]}
#: In the data root, with one file for each tree.
_DIRECTORY = "quorate-swarm-parents"
#: A tree that is backed up to several repositories has a parent in each.
_MOST_PARENTS = 4


@dataclasses.dataclass(frozen=True)
class Parent:
    """A snapshot of a live tree from which the next backup may continue."""

    snapshot: str
    barrier: int  #: that of its pass
    #: Ranges of ctimes, in nanoseconds. A file that it has with such a ctime may have changed without getting a new one.
    doubts: list[tuple[int, int]]
    read_at: int  #: when every file was last read, in seconds since 1970
    clock: ClockIdentity


class Parents:
    """The record of one tree's parent snapshots. A damaged or unwritable record only causes a full read."""

    def __init__(self, data_root: Path, tree: Path) -> None:
        self._tree = tree
        self._file = data_root / _DIRECTORY / f"{hashlib.sha256(os.fsencode(tree)).hexdigest()[:24]}.json"

    def usable(self, snapshots: t.Collection[str], reread_days: float) -> Parent | None:
        """Return the newest recorded parent snapshot that the repository still has; None if every file has to be read again."""
        for parent in self._read():
            is_recent = 0 <= time.time() - parent.read_at < reread_days * 86400
            if (
                is_recent
                and parent.clock.is_current
                and any(snapshot_id.startswith(parent.snapshot) for snapshot_id in snapshots)
            ):
                return parent
        return None

    def replace(self, old: Parent | None, new: Parent) -> None:
        parents = [new, *(parent for parent in self._read() if parent != old)][:_MOST_PARENTS]
        with contextlib.suppress(OSError):
            record = {"version": _VERSION, "root": self._root, "parents": list(map(dataclasses.asdict, parents))}
            self._file.parent.mkdir(mode=0o700, exist_ok=True)
            replace_file(self._file, json.dumps(record).encode())

    def forget(self) -> None:
        if self._file.exists():
            self._file.unlink()

    @property
    def _root(self) -> list[int]:
        status = self._tree.stat()
        return [status.st_dev, status.st_ino]

    def _read(self) -> list[Parent]:
        with contextlib.suppress(OSError, ValueError, OversizedJson):  # without parents, every file is read
            record = read_json(self._file, {"version": int, "root": [int], "parents": [_PARENT]})
            if record["version"] == _VERSION and record["root"] == self._root:
                return list(map(_parse, record["parents"]))
        return []


def _parse(fields: t.Mapping[str, t.Any]) -> Parent:
    doubts = [(first, last) for first, last in fields["doubts"]]
    (boot, booted_at) = fields["clock"]
    return Parent(fields["snapshot"], fields["barrier"], doubts, fields["read_at"], ClockIdentity(boot, int(booted_at)))
