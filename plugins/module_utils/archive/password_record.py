# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which archives of a directory have the same password, without knowing it (docs/reference/archive_format.md).

Trying a password on an archive takes seconds. With the record, one try answers for all archives that it lists.
"""

from __future__ import annotations

import base64
import contextlib
import json
import re
import typing as t
from pathlib import Path

from ..host.files import write_atomically
from ..parsing.json_documents import BadJson, read_json

VERSION = 1
#: The header of age's passphrase format (https://age-encryption.org/v1), and the same in its ASCII armor.
_HEADER = re.compile(rb"age-encryption\.org/v1\n-> scrypt ([A-Za-z0-9+/]{22}) ")
_ARMOR = re.compile(rb"\s*-----BEGIN AGE ENCRYPTED FILE-----\r?\n([A-Za-z0-9+/]{64})\r?\n([A-Za-z0-9+/]{64})")


def salt_of(path: Path) -> str:
    """Return the random salt of a file that age has encrypted with a password; empty for any other file."""
    with path.open("rb") as file:
        head = file.read(512)
    if armor := _ARMOR.match(head):
        head = base64.b64decode(armor[1] + armor[2])
    header = _HEADER.match(head)
    return header[1].decode() if header else ""


class PasswordRecord:
    """The archives of one swarm in a directory that had the same password. Salts name them, so a replaced file drops out."""

    def __init__(self, directory: Path, cluster: str) -> None:
        self._directory = directory
        self._path = directory / f".swarm_{cluster}.password.json"

    def groups(self, names: t.Iterable[str]) -> list[list[str]]:
        """Group the password-encrypted files among `names`, so that the files of a group are known to share one password."""
        recorded = self._read()
        salts = self._salts(names)
        known = [name for name, salt in salts.items() if salt in recorded]
        others = [[name] for name in salts if name not in known]
        return [known, *others] if known else others

    def write(self, names: t.Iterable[str]) -> None:
        """Record that these files have the same password."""
        salts = sorted(self._salts(names).values())
        if salts != self._read():
            with write_atomically(self._path) as file:
                file.write(json.dumps({"version": VERSION, "salts": salts}, indent=1).encode() + b"\n")

    def _salts(self, names: t.Iterable[str]) -> dict[str, str]:
        salts = {}
        for name in names:
            with contextlib.suppress(FileNotFoundError):  # retention has just removed it
                if salt := salt_of(self._directory / name):
                    salts[name] = salt
        return salts

    def _read(self) -> list[str]:
        """Return the recorded salts. A record that cannot be used only costs time."""
        try:
            document = read_json(self._path, {"version": int, "salts": [str]})
        except (FileNotFoundError, BadJson):
            return []
        return list(document["salts"]) if document["version"] == VERSION else []
