# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record from which archive a restore has made the state directory, so that a rerun can tell it from a surviving one.

The record is a file beside the directory, which keeps it out of archives. It only decides what a run says.
"""

from __future__ import annotations

import dataclasses
import json
from pathlib import Path

from ..host.disk import replace_file
from ..parsing.json_documents import BadJson, read_json

FILE_NAME = "quorate-swarm-origin.json"
_VERSION = 1


@dataclasses.dataclass(frozen=True)
class StateOrigin:
    """The archive from which a state directory was restored, with the point in time that was asked for."""

    node_id: str
    created: str
    last_index: int
    at: str
    restored: str = dataclasses.field(default="", compare=False)  #: when, as ISO 8601 in UTC


def write(state_directory: Path, origin: StateOrigin) -> None:
    """Record from which archive the present state directory was restored. Raises OSError."""
    record = {"version": _VERSION, "inode": state_directory.stat().st_ino, "origin": dataclasses.asdict(origin)}
    replace_file(state_directory.parent / FILE_NAME, json.dumps(record).encode())


def read(state_directory: Path, node_id: str | None) -> StateOrigin | None:
    """Return the archive that the state was restored from. None if unreadable, or the directory or node ID has changed since."""
    try:
        record = read_json(state_directory.parent / FILE_NAME, {"version": int, "inode": int, "origin": StateOrigin})
        if record["version"] != _VERSION or record["inode"] != state_directory.stat().st_ino:
            return None
        origin = StateOrigin(**record["origin"])
    except (OSError, BadJson, TypeError):
        return None
    return origin if origin.node_id == node_id else None
