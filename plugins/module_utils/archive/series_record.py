# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of the retention series of the copies in a directory (docs/reference/archive_format.md).

A copy's name is fixed and its content may be encrypted, so its series is kept beside it. Each swarm has its own file,
because several swarms are copied at the same time.
"""

from __future__ import annotations

import json
from pathlib import Path

from ..errors import CopyFailed
from ..host.files import write_atomically
from ..parsing.json_documents import BadJson, read_json

VERSION = 1


class SeriesRecord:
    """The file that records the retention series of one swarm's archives in a directory."""

    def __init__(self, directory: Path, cluster: str) -> None:
        self._path = directory / f".swarm_{cluster}.series.json"

    def read(self) -> dict[str, str]:
        """Return each archive's series by file name; empty without a record. Raises CopyFailed for a damaged or unknown record."""
        try:
            document = read_json(self._path, {"version": int, "copies": {str: str}})
        except FileNotFoundError:
            return {}
        except BadJson:
            document = None
        if not document or document["version"] != VERSION:
            raise CopyFailed(
                "apply retention",
                f"the copy is stored, but nothing was removed: {self._path} is damaged or from a newer release",
                "Upgrade the collection, or delete that file; the existing copies then have no recorded rules",
            )
        return dict(document["copies"])

    def add(self, name: str, series: str) -> None:
        """Record the series of a new archive, and drop the entries of deleted archives. Raises as read() does."""
        copies = {
            known: known_series for known, known_series in self.read().items() if (self._path.parent / known).exists()
        }
        document = {"version": VERSION, "copies": {**copies, name: series}}
        with write_atomically(self._path) as file:
            file.write(json.dumps(document, indent=1).encode() + b"\n")
