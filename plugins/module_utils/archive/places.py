# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The storage backends for archives.

A new kind of place is a class with the methods of Restic. Its options are in PLACE_ARGUMENTS and doc_fragments/place.py, and
the checks of these in parsing/destinations.py.
"""

from __future__ import annotations

import os
import typing as t
from pathlib import Path

from ..errors import CopyFailed
from ..host.files import chunks_of, sha256_of, write_atomically
from ..parsing.destinations import LOCATIONS
from ..restic.restic_program import environment_of
from .manifest import ENCRYPTED, cluster_of_name
from .password_record import PasswordRecord
from .restic import Restic
from .retention import UNRECORDED, archive_copies
from .series_record import SeriesRecord
from .sheet_file import write_sheet

#: doc_fragments/place.py. Ansible masks a value with no_log wherever it sees it, also where `20` is a part of a path;
#: `GOGC=20` is in no path.
PLACE_ARGUMENTS: dict[str, t.Any] = {
    "directory": {"type": "path"},
    "repository": {"type": "str"},
    "repository_file": {"type": "path"},
    "password": {"type": "str", "no_log": True},
    "password_file": {"type": "path", "no_log": False},
    "environment": {"type": "list", "elements": "str", "default": [], "no_log": True},
    "timeout": {"type": "int", "default": 3600},
}
#: A module is told one place.
ONE_PLACE = [list(LOCATIONS), ["password", "password_file"]]


class Directory:
    """A directory of this host."""

    def __init__(self, path: Path) -> None:
        self._path = path

    def prepare(self, *, initialize: bool, check_mode: bool) -> bool:
        if self._path.is_dir():
            return False
        if not check_mode:
            self._path.mkdir(mode=0o700, parents=True, exist_ok=True)  # another run may have been faster
        return True

    def archives(self) -> list[str]:
        try:
            return archive_copies(os.listdir(self._path))  # glob() would take an unreadable directory for an empty one
        except FileNotFoundError:
            return []

    all_archives = archives

    def series(self, cluster: str) -> tuple[dict[str, str], str]:
        recorded = SeriesRecord(self._path, cluster).read()
        return {name: recorded.get(name, UNRECORDED) for name in self.archives()}, ""

    def has(self, name: str, checksum: str) -> bool:
        return (self._path / name).exists() and self.read(name) == checksum

    def store(self, archive: Path, series: str, sheet: str = "") -> None:
        if sheet:  # first, so that the archive is the newest file
            write_sheet(self._path, cluster_of_name(archive.name), sheet)
        is_new = not (self._path / archive.name).exists()
        with archive.open("rb") as source, write_atomically(self._path / archive.name) as target:
            checksum = sha256_of(chunks_of(source), target)
            if not is_new:  # the file that it replaces may be the only copy
                _require_written(target, checksum, archive.name)
        if is_new:
            SeriesRecord(self._path, cluster_of_name(archive.name)).add(archive.name, series)

    def read(self, name: str, target: t.IO[bytes] | None = None) -> str:
        with (self._path / name).open("rb") as source:
            return sha256_of(chunks_of(source), target)

    def remove(self, names: t.Sequence[str]) -> None:
        for name in names:
            (self._path / name).unlink()

    def password_groups(self, cluster: str) -> list[list[str]]:
        """Group a swarm's password-encrypted archives by the password that they are known to share; newest first."""
        names = [name for name in self.archives() if cluster_of_name(name) == cluster and name.endswith(ENCRYPTED)]
        return PasswordRecord(self._path, cluster).groups(names)

    def record_same_password(self, names: t.Sequence[str]) -> None:
        PasswordRecord(self._path, cluster_of_name(names[0])).write(names)


def _require_written(file: t.IO[bytes], checksum: str, name: str) -> None:
    """Verify a new file by reading it back from its storage. Raises CopyFailed if it has another checksum."""
    file.flush()
    os.fsync(file.fileno())
    with open(file.fileno(), "rb", closefd=False) as written:
        written.seek(0)
        if sha256_of(chunks_of(written)) != checksum:
            raise CopyFailed(f"replace {name}", "the new file differs when it is read back", "Check the storage")


Place = t.Union[Directory, Restic]


def names_place(options: t.Mapping[str, t.Any]) -> bool:
    """Whether a module's options name a directory or a repository. A repository may be named in the option environment alone."""
    return any(options.get(name) is not None for name in LOCATIONS) or bool(options.get("environment"))


def place_of(params: t.Mapping[str, t.Any], environment: t.Mapping[str, str]) -> Place:
    """Return the directory or restic repository that a module's options (PLACE_ARGUMENTS) and its environment name."""
    if params["directory"]:
        return Directory(Path(params["directory"]))
    return Restic(
        environment_of(params, environment), timeout=params["timeout"], use_cache=params.get("use_cache", True)
    )
