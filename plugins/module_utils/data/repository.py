# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restic repository with the content of volumes, as a node uses it."""

from __future__ import annotations

import dataclasses
import functools
import io
import json
import os
import re
import typing as t
from pathlib import Path

from ..archive.restic_program import FilesVanished, ResticProgram, environment_of
from ..errors import CopyFailed, Refused
from .trees import OWN_PREFIX

#: doc_fragments/data_repository.py
REPOSITORY_OPTIONS: dict[str, t.Any] = {
    "repository": {"type": "str"},
    "password": {"type": "str", "no_log": True},
    "environment": {"type": "list", "elements": "str", "default": [], "no_log": True},
    "transfer_timeout": {"type": "int", "default": 21600},
}
#: The variables that name a repository or its password. They are not inherited: they may be those of other backups.
OWN_VARIABLES = tuple(
    f"RESTIC_{name}" for name in ("REPOSITORY", "REPOSITORY_FILE", "PASSWORD", "PASSWORD_FILE", "PASSWORD_COMMAND")
)
#: Seconds to open a repository. Newer versions of restic retry a wrong address for a quarter of an hour.
OPEN_TIMEOUT = 90
#: The name of a dump or an image in its snapshot.
STREAM = "stream"


@dataclasses.dataclass(frozen=True)
class Snapshot:
    id: str
    size: int  #: bytes of content
    added: int  #: bytes that were new to the repository


class DataRepository:
    """Stores and reads snapshots. Reading takes no lock, so it works with read-only credentials."""

    def __init__(self, params: t.Mapping[str, t.Any]) -> None:
        inherited = {name: value for name, value in os.environ.items() if name not in OWN_VARIABLES}
        environment = environment_of({**params, "repository_file": None, "password_file": None}, inherited)
        # Without a limit restic prints 60 lines of progress a second.
        self._restic = ResticProgram({**environment, "RESTIC_PROGRESS_FPS": "0.01"}, timeout=params["transfer_timeout"])
        self._tags = ",".join(params.get("tags") or ())

    @functools.cached_property
    def restores_holes(self) -> bool:
        """Whether restic is 0.15 or newer, and so restores sparse files as such."""
        version = re.search(rb"(\d+)\.(\d+)", self._restic.read(["version"]))
        return version is not None and (int(version[1]), int(version[2])) >= (0, 15)

    def require_open(self) -> None:
        """Raises CopyFailed if the repository cannot be reached, or the password is wrong."""
        self._restic.with_timeout(OPEN_TIMEOUT).prepare(initialize=False, check_mode=True)

    def require_snapshots(self, wanted: t.Mapping[str, str]) -> None:
        """Refuse if any of these snapshots is missing. C(wanted) has what each contains, by ID."""
        listed = {each["id"] for each in self._restic.with_timeout(OPEN_TIMEOUT).snapshots("--no-lock", *wanted)}
        missing = [f"{what} (snapshot {snapshot[:8]})" for snapshot, what in wanted.items() if snapshot not in listed]
        if missing:
            cause = f"the repository lacks {', '.join(missing)}"
            raise Refused("restore data", cause, "Choose another recovery point with swarm_recovery_point")

    def store_tree(self, path: Path, *, is_live: bool = False) -> Snapshot:
        """Store a file or a directory, with the owner and mode of its root. Files of a live tree may vanish meanwhile.

        Every file is read: a write through mmap changes no timestamp, so restic could not tell that it has changed.
        """
        printed = io.BytesIO()
        command = [*self._backup, "--force", f"--exclude={_literal(path)}/{OWN_PREFIX}*", "--", path.name]
        try:
            self._restic.run(command, directory=path.parent, output=printed)
        except FilesVanished:
            if not is_live:
                raise
        return _summary(printed)

    def store_stream(self, source: t.IO[bytes]) -> Snapshot:
        """Store what a pipe delivers. restic cannot tell whether the writer has failed, so the caller has to."""
        printed = io.BytesIO()
        self._restic.run_once([*self._backup, "--stdin", f"--stdin-filename={STREAM}"], source=source, output=printed)
        return _summary(printed)

    def restore_tree(self, snapshot: str, directory: Path) -> None:
        """Restore a snapshot of store_tree() as an entry of this directory."""
        sparse = ["--sparse"] if self.restores_holes else []
        self._restic.run(["restore", "--quiet", "--no-lock", *sparse, f"--target={directory}", snapshot])

    def restore_stream(self, snapshot: str, target: t.IO[bytes]) -> None:
        self._restic.run_once(["dump", "--quiet", "--no-lock", snapshot, f"/{STREAM}"], output=target)

    @property
    def _backup(self) -> list[str]:
        return ["backup", "--json", "--quiet", *([f"--tag={self._tags}"] if self._tags else [])]


def _literal(path: Path) -> str:
    """A path as a pattern of restic."""
    return re.sub(r"([*?\[\\])", r"\\\1", str(path))


def _summary(printed: io.BytesIO) -> Snapshot:
    for line in reversed(printed.getvalue().splitlines()):
        if b'"message_type":"summary"' in line:
            summary = json.loads(line[line.index(b"{") :])
            return Snapshot(summary["snapshot_id"], summary["total_bytes_processed"], summary["data_added"])
    raise CopyFailed("run restic backup", "it reported no snapshot", "Use restic 0.14 or newer")
