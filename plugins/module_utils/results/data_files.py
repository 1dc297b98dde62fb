# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of swarm_data_files_info and swarm_data_extract."""

from __future__ import annotations

import dataclasses


@dataclasses.dataclass(frozen=True)
class StoredFile:
    path: str  #: relative to the root of its volume, which is `.`
    type: str  #: as restic names it: `file`, `dir`, `symlink`, ...
    size: int
    owner: str  #: `UID:GID`
    mode: str  #: octal
    modified: str


@dataclasses.dataclass
class StoredFiles:
    files: list[StoredFile] = dataclasses.field(default_factory=list)  #: at most the requested number
    total: int = 0  #: the number of all entries
    size: int = 0  #: bytes of all regular files
    changed: bool = False


@dataclasses.dataclass(frozen=True)
class Extracted:
    destination: str  #: under the key path, Ansible would replace size by that of the directory entry
    volume: str  #: its name, if it is a volume
    size: int  #: bytes of the regular files; for a dump in check mode an estimate
    has_owners: bool  #: whether the files got their former owners
    changed: bool = True
