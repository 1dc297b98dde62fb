# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tags of the snapshots in a store that belong to no recovery point (docs/reference/recovery_point_format.md)."""

from __future__ import annotations

import hashlib
import os
import tempfile
import typing as t
from pathlib import Path

from ...restic.restic_program import ResticProgram

#: A node has begun a large upload. The snapshot that ends it has the same tag `upload=KEY`.
UPLOAD_TAG = "quorate-swarm-upload-1"
#: Retention has left data for a later prune.
UNPRUNED_TAG = "quorate-swarm-unpruned-1"
#: What a restore in place has stored before it overwrote anything.
UNDO_TAG = "quorate-swarm-undo-1"


def key_of(data: object, node_id: str = "") -> str:
    """Return the digest that identifies some data of this host in a tag. Without a node ID, it uses the host name."""
    return hashlib.sha256(os.fsencode(f"{node_id or os.uname().nodename} {data}")).hexdigest()[:16]


def place_key(data: t.Iterable[t.Mapping[str, str]], node_id: str) -> str:
    """Return the digest of a snapshot's destination and node, for the tag `place=` of an undo."""
    return key_of(", ".join(f"{part.get('kind', 'volume')} {part['source']}" for part in data), node_id)


def store_note(restic: ResticProgram, tags: t.Iterable[str]) -> None:
    """Store a marker snapshot, whose only information is in its tags."""
    with tempfile.TemporaryDirectory(prefix="quorate-swarm-") as directory:
        Path(directory, "note").touch()
        restic.run(["backup", "--quiet", "--force", "--tag", ",".join(tags), "--", "note"], directory=Path(directory))
