# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record in a workspace that a restore in place has stored the current data and read it back (docs/reference/labels_and_host_files.md)."""

from __future__ import annotations

import dataclasses
import json
from pathlib import Path

from ...errors import Refused
from ...host.disk import replace_file
from ...parsing.json_documents import read_json, require_shape

_VERSION = 2
_FILE = "undo"


@dataclasses.dataclass(frozen=True)
class UndoRecord:
    id: str = ""  #: of the run that stored it; empty if none has
    digest: str = ""  #: of the tree's stamps at that time

    @classmethod
    def read(cls, workspace: Path) -> UndoRecord:
        if not (workspace / _FILE).exists():
            return cls()
        fields = read_json(workspace / _FILE, {"version": int})
        if fields["version"] == 1:  # its data was never read back, so only an overwrite that has begun may rely on it
            fields["digest"] = ""
        elif fields["version"] != _VERSION:
            cause = "a newer release of this collection has begun a restore in place"
            raise Refused(f"use {workspace}", cause, "Finish the restore with that release")
        require_shape(fields, {"id": str, "digest": str}, str(workspace / _FILE))
        return cls(fields["id"], fields["digest"])

    def write(self, workspace: Path) -> None:
        replace_file(workspace / _FILE, json.dumps({"version": _VERSION, **dataclasses.asdict(self)}).encode())
