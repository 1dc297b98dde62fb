# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record on which network storage this host has an unfinished restore (docs/reference/labels_and_host_files.md).

All nodes can see its workspace. With the record, only one of them cancels the restore, and none searches other storage.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
from pathlib import Path

from ... import say
from ...engine.services.storage import LocalData
from ...errors import Refused, SwarmError
from ...host.disk import replace_file
from ...parsing.json_documents import BadJson, read_json
from .locations import Location, Volumes

_VERSION = 1
_PREFIX = "quorate-swarm-network-restore-"


def remember(volumes: Volumes, data: LocalData) -> None:
    replace_file(_file(volumes, data), json.dumps({"version": _VERSION, **dataclasses.asdict(data)}).encode())


def forget(volumes: Volumes, data: LocalData) -> None:
    _file(volumes, data).unlink(missing_ok=True)


def unfinished(volumes: Volumes) -> dict[LocalData, Location]:
    """Return the network locations with an unfinished restore.

    Raises Refused for storage that cannot be reached, because it may be half replaced.
    """
    locations = []
    for file in sorted(volumes.root.glob(f"{_PREFIX}*.json")):
        try:
            locations.append(volumes.locate({**read_json(file, LocalData), "network": True}))
        except BadJson as error:
            remedy = "It records an unfinished restore to network storage. Check that data, and then remove the file"
            raise Refused(error.attempted, error.cause, remedy) from None
        except SwarmError as error:
            remedy = say.text("{}. If that storage is gone for good, remove {}", error.remedy, say.literal(file))
            raise Refused(error.attempted + ", which has an unfinished restore", error.cause, remedy) from None
    return {location.data: location for location in locations}


def _file(volumes: Volumes, data: LocalData) -> Path:
    return volumes.root / f"{_PREFIX}{hashlib.sha256(str(data).encode()).hexdigest()[:24]}.json"
