# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record which paths were restored successfully, so that the right parked services are released.

A restored copy may have no files, and its service must start. The place of a failed copy may have the files of other copies,
or be a volume that provisioning has created, and its service must not start.
"""

from __future__ import annotations

import contextlib
import json
import os
import typing as t
from pathlib import Path

from ...host.disk import replace_file
from ...parsing.json_documents import BadJson, read_json
from ..files import trees
from ..files.identity import identity_of
from ..files.shares import is_stalled, real_path

_VERSION = 1
#: In the data root (docs/reference/labels_and_host_files.md).
_FILE = "quorate-swarm-restored.json"
_RECORD = {
    "version": int,
    "empty": {str: int},
    "failed": {str: [str]},
    "postponed?": [str],
    "snapshots?": {str: str},
    "undecided?": {str: {"sources": [str], "directory": str}},
    "optional?": {str: {"snapshot": str, "directory": str}},
}


class RestoreRecords:
    """The outcomes of restores on one host, by real path. A file that cannot be read is ignored, and set aside by save()."""

    def __init__(self, root: Path) -> None:
        self._file = root / _FILE
        self._empty: dict[str, int] = {}  #: the inode of each path that is complete without any file
        self._failed: dict[str, list[str]] = {}  #: the holes of each path whose copy has failed
        #: Those among them that a restore has deferred, each with the ID of its snapshot. Release 1.2.0 recorded no ID.
        self._postponed: dict[str, str] = {}
        #: The paths with other content than their copy, each with the `sources` that name it, its `directory`,
        #: and whether it `may_be_newer`.
        self._undecided: dict[str, dict[str, t.Any]] = {}
        #: The restored optional copies, which have no lineage record, each with its `snapshot` and its `directory`.
        self._optional: dict[str, dict[str, str]] = {}
        self._is_read = False
        with contextlib.suppress(OSError, BadJson):
            stored = read_json(self._file, _RECORD)
            if stored["version"] == _VERSION:
                self._is_read = True
                self._empty = stored["empty"]
                self._failed = stored["failed"]
                self._postponed = {**dict.fromkeys(stored.get("postponed", ()), ""), **stored.get("snapshots", {})}
                self._undecided = dict(stored.get("undecided", {}))
                self._optional = dict(stored.get("optional", {}))

    def has_data(self, path: Path) -> bool:
        """Whether a service that mounts this path finds its data."""
        if is_stalled(path):
            return True
        real = str(real_path(path))
        if real in self._empty and os.path.exists(real) and os.stat(real).st_ino == self._empty[real]:
            return True
        return trees.has_content(Path(real), set(map(Path, self._failed.get(real, ()))))

    def has_failed(self, path: Path) -> bool:
        return str(real_path(path)) in self._failed

    def awaits_data(self, path: Path) -> bool:
        """Whether the restore of a path has failed, and nobody has put data there since."""
        return self.has_failed(path) and not self.has_data(path)

    def note_complete(self, path: Path) -> None:
        self._forget(path)
        if path.exists() and not trees.has_content(path):
            self._empty[str(path)] = path.stat().st_ino

    def note_optional(self, path: Path, snapshot: str) -> None:
        self._optional[str(path)] = {"snapshot": snapshot, "directory": identity_of(path)}

    def has_optional(self, path: Path, snapshot: str) -> bool:
        """Whether an earlier run has restored this optional copy into this very directory."""
        return self._optional.get(str(path)) == {"snapshot": snapshot, "directory": identity_of(path)}

    def note_failed(self, path: Path, holes: t.Iterable[Path]) -> None:
        self._forget(path)
        self._failed[str(path)] = sorted(map(str, holes))

    def note_postponed(self, path: Path, snapshot: str = "") -> None:
        self.note_failed(path, ())
        self._postponed[str(path)] = snapshot

    def note_undecided(self, path: Path, sources: t.Iterable[str], *, may_be_newer: bool = False) -> None:
        """Record that a path's content is not known to be the data of the parked services, so that they stay parked."""
        self._undecided[str(path)] = {
            "sources": sorted(sources),
            "directory": identity_of(path),
            "may_be_newer": may_be_newer,
        }

    def is_undecided(self, path: Path) -> bool:
        return str(path) in self._undecided

    def is_same_undecided(self, path: Path) -> bool:
        """Whether an undecided path still has the same directory, and not a disk that was attached since."""
        return self.is_undecided(path) and self._undecided[str(path)]["directory"] == identity_of(path)

    def is_undecided_and_may_be_newer(self, path: Path) -> bool:
        """Whether undecided content had a current lineage record, which the run that found it has removed."""
        return self.is_same_undecided(path) and bool(self._undecided[str(path)].get("may_be_newer"))

    @property
    def undecided_sources(self) -> list[str]:
        """The names and paths under which services mount undecided content."""
        return sorted({source for entry in self._undecided.values() for source in entry["sources"]})

    def note_given_up(self, path: Path) -> None:
        """Forget that a path is postponed or undecided, so that whatever is written there counts as its data."""
        self._postponed.pop(str(path), None)
        self._undecided.pop(str(path), None)

    def awaited_snapshot(self, path: Path) -> str:
        """Return the ID of the snapshot that was postponed for a path; empty if none is recorded."""
        return self._postponed.get(str(path), "")

    def is_postponed(self, path: Path) -> bool:
        return str(path) in self._postponed

    def save(self) -> None:
        """Write the records to disk. The caller holds the data lock. Raises OSError."""
        if not self._is_read:
            with contextlib.suppress(FileNotFoundError):
                self._file.replace(self._file.with_suffix(".unreadable"))
            self._is_read = True
        if self._empty or self._failed or self._undecided or self._optional:
            record = {"version": _VERSION, "empty": self._empty, "failed": self._failed}
            if self._postponed:
                record["postponed"] = sorted(self._postponed)
                record["snapshots"] = self._postponed
            if self._undecided:
                record["undecided"] = self._undecided
            if self._optional:
                record["optional"] = self._optional
            replace_file(self._file, json.dumps(record).encode())
        else:
            trees.remove_tree(self._file)

    def _forget(self, path: Path) -> None:
        self._empty.pop(str(path), None)
        self._failed.pop(str(path), None)
        self.note_given_up(path)
