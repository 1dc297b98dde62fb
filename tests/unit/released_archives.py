# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The archives that released versions wrote on lab hosts (fixtures/record_archives.py). The swarms no longer exist."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace

RELEASED = Path(__file__).with_name("fixtures") / "released"


def released_archive(release="8abcfec", kind="plain"):
    """The path of an archive, with what Docker reported about its swarm."""
    folder = RELEASED / release / "archives"
    expected = json.loads((folder / "expected.json").read_text())[kind]
    return SimpleNamespace(path=folder / expected["file"], **expected)


def objects_of(entry):
    """The ID of each object by kind and name, from an entry of swarm_backup_info."""
    kinds = ("secrets", "configs", "networks", "services")
    return {kind: {found["name"]: found["id"] for found in entry["inventory"][kind]} for kind in kinds}
