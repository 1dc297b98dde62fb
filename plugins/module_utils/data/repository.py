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
import typing as t
from pathlib import Path

from ansible.module_utils.common.warnings import warn

from ..archive.restic_program import FilesVanished, ResticFailed, ResticProgram, bandwidth_options, environment_of
from ..errors import CopyFailed, Refused
from ..parsing.excludes import NOTHING, Excludes, literal
from . import links, selinux
from .restic_version import version_of
from .trees import OWN_PREFIX

#: doc_fragments/data_repository.py
REPOSITORY_OPTIONS: dict[str, t.Any] = {
    "repository": {"type": "str"},
    "password": {"type": "str", "no_log": True},
    "environment": {"type": "list", "elements": "str", "default": [], "no_log": True},
    "transfer_timeout": {"type": "int", "default": 21600},
    "limit_upload": {"type": "int", "default": 0},
    "limit_download": {"type": "int", "default": 0},
}
#: The variables that name a repository or its password. They are not inherited: they may be those of other backups.
OWN_VARIABLES = tuple(
    f"RESTIC_{name}" for name in ("REPOSITORY", "REPOSITORY_FILE", "PASSWORD", "PASSWORD_FILE", "PASSWORD_COMMAND")
)
#: Seconds to open a repository. Newer versions of restic retry a wrong address for a quarter of an hour.
OPEN_TIMEOUT = 90
#: The name of a dump or an image in its snapshot.
STREAM = "stream"
#: The first versions of restic with these features.
_SPARSE_FILES, _ANY_LINK_TARGET, _EXCLUDE_XATTR = (0, 15), (0, 16), (0, 18)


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
        environment["RESTIC_PROGRESS_FPS"] = "0.01"
        limits = bandwidth_options(upload=params.get("limit_upload", 0), download=params.get("limit_download", 0))
        self._restic = ResticProgram(environment, timeout=params["transfer_timeout"], options=limits)
        self._tags = ",".join(params.get("tags") or ())

    @functools.cached_property
    def _version(self) -> tuple[int, ...]:
        return version_of(self._restic, where="this node")

    @property
    def restores_holes(self) -> bool:
        """Whether restic restores sparse files as such."""
        return self._version >= _SPARSE_FILES

    def require_program(self) -> tuple[int, ...]:
        """Return the version of restic, without using the repository. Raises SwarmError if it is missing or too old."""
        return self._version

    def require_open(self) -> None:
        """Raises SwarmError if restic is too old, the repository cannot be reached, or the password is wrong."""
        self.require_program()
        self._restic.with_timeout(OPEN_TIMEOUT).prepare(initialize=False, check_mode=True)

    def missing_snapshots(self, ids: t.Iterable[str]) -> set[str]:
        """Those of these full IDs that the repository lacks. Raises as require_open() does."""
        self.require_program()
        wanted = set(ids)
        listed = self._restic.with_timeout(OPEN_TIMEOUT).snapshots("--no-lock", *sorted(wanted))
        return wanted.difference(each["id"] for each in listed)

    def require_snapshots(self, wanted: t.Mapping[str, str]) -> None:
        """Refuse if any of these snapshots is missing. `wanted` has what each contains, by ID."""
        lost = self.missing_snapshots(wanted)
        missing = [f"{what} (snapshot {snapshot[:8]})" for snapshot, what in wanted.items() if snapshot in lost]
        if missing:
            cause = f"the repository lacks {', '.join(missing)}"
            raise Refused("restore data", cause, "Choose another recovery point with swarm_recovery_point")

    def store_tree(self, path: Path, *, is_live: bool = False, excludes: Excludes = NOTHING) -> Snapshot:
        """Store a file or a directory, with the owner and mode of its root. Files of a live tree may vanish meanwhile.

        Every file is read: a write through mmap changes no timestamp, so restic could not tell that it has changed.
        """
        self._require_storable_links(path, excludes)
        printed = io.BytesIO()
        patterns = [f"{literal(str(path))}/**/{OWN_PREFIX}*"]
        patterns += [text for pattern in excludes.patterns for text in pattern.for_restic(str(path))]
        command = [*self._backup, "--force", *(f"--exclude={text}" for text in patterns), "--", path.name]
        try:
            self._restic.run(command, directory=path.parent, output=printed)
        except FilesVanished:
            if not is_live:
                raise
        return _summary(printed)

    def _require_storable_links(self, path: Path, excludes: Excludes) -> None:
        endangered = links.links_not_utf8(path) if self._version < _ANY_LINK_TARGET else []
        endangered = [link for link in endangered if link not in excludes]
        if endangered:
            version = ".".join(map(str, self._version))
            cause = (
                f"restic {version} would corrupt symbolic links whose target is not UTF-8: {links.named(endangered)}"
            )
            remedy = "Install restic 0.16 or newer on all nodes, or change these links"
            raise CopyFailed("run restic backup", cause, remedy)

    def store_stream(self, source: t.IO[bytes]) -> Snapshot:
        """Store what a pipe delivers. restic cannot tell whether the writer has failed, so the caller has to."""
        printed = io.BytesIO()
        self._restic.run_once([*self._backup, "--stdin", f"--stdin-filename={STREAM}"], source=source, output=printed)
        return _summary(printed)

    def list_tree(self, snapshot: str, paths: t.Sequence[Path], output: t.IO[bytes]) -> None:
        """Write a line of JSON for the snapshot, and one for each entry at or below these absolute paths in it."""
        self._restic.run(["ls", "--json", "--no-lock", "--recursive", snapshot, *map(str, paths)], output=output)

    def restore_tree(self, snapshot: str, directory: Path, paths: t.Sequence[Path] = ()) -> None:
        """Restore a snapshot of store_tree() as an entry of this directory: all of it, or these absolute paths in it."""
        options = ["--sparse"] if self.restores_holes else []
        options += [f"--include={literal(str(path))}" for path in paths]
        if self._lacks_the_labels_of(directory, snapshot):
            options.append(f"--exclude-xattr={selinux.LABEL}")  # instead of one error for each file
        try:
            self._restic.run(["restore", "--quiet", "--no-lock", *options, f"--target={directory}", snapshot])
        except ResticFailed as error:
            if not selinux.only_attributes_were_kept(error.messages):
                raise
        suspect = links.links_with_replacement(directory)
        if suspect:
            warn(
                f"Restored symbolic links have the character U+FFFD in their target: {links.named(suspect)}. restic before "
                "0.16 writes it for bytes that are not UTF-8, in a backup and in a restore. Check these links."
            )

    def _lacks_the_labels_of(self, directory: Path, snapshot: str) -> bool:
        """A snapshot that has SELinux labels keeps them: a container may need that of its bind mount."""
        if self._version < _EXCLUDE_XATTR or not selinux.labels_files(directory):
            return False
        return not selinux.has_labels(self._restic.read(["cat", "--no-lock", "tree", f"{snapshot}:/"]))

    def restore_stream(self, snapshot: str, target: t.IO[bytes]) -> None:
        self._restic.run_once(["dump", "--quiet", "--no-lock", snapshot, f"/{STREAM}"], output=target)

    @property
    def _backup(self) -> list[str]:
        return ["backup", "--json", "--quiet", *([f"--tag={self._tags}"] if self._tags else [])]


def _summary(printed: io.BytesIO) -> Snapshot:
    for line in reversed(printed.getvalue().splitlines()):
        if b'"message_type":"summary"' in line:
            summary = json.loads(line[line.index(b"{") :])
            return Snapshot(summary["snapshot_id"], summary["total_bytes_processed"], summary["data_added"])
    raise CopyFailed("run restic backup", "it reported no snapshot", "Use restic 0.14 or newer")
