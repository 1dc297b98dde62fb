# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store one image of this host, without exporting it if the repository already has it."""

from __future__ import annotations

import contextlib
import os
import tempfile
import typing as t
from pathlib import Path

from ...data.containers.docker_command import DockerCommand
from ...data.store.entries import StoredEntry, read_snapshot
from ...data.store.repository import STREAM, DataRepository, DataSnapshot
from ...data.store.streams import store_chunks
from ...errors import SwarmError
from .upload import Uploads


def store_image(
    params: t.Mapping[str, t.Any],
    uploads: Uploads,
    image_id: str,
    *,
    share: float = 1,
    before_export: t.Callable[[], object] = lambda: None,
) -> DataSnapshot:
    """Store an image within a share of the remaining time. Raises SwarmError or OSError."""
    name = f"image {image_id[:19]}"
    earlier = params["image_snapshots"].get(image_id)
    if earlier and uploads.has_snapshot(earlier) and not params["full_copy"]:
        with contextlib.suppress(SwarmError, OSError):  # the export below decides
            if snapshot := _repeat_snapshot(uploads.repository(name), earlier):
                return snapshot
    before_export()
    docker = DockerCommand(params, uploads.seconds(name, share))
    with docker.save(image_id, attempted=f"save {name}") as chunks:
        return t.cast(DataSnapshot, store_chunks(uploads.repository(name), chunks))  # save() refuses an empty stream


def _repeat_snapshot(repository: DataRepository, earlier: str) -> DataSnapshot | None:
    """Snapshot an image again without exporting it, from an earlier snapshot, which will be removed with its own recovery point.

    restic takes the content of a sparse stand-in from the parent if its index has every blob. Otherwise it reads the
    zeros, and the result is None.
    """
    entries: list[StoredEntry] = []
    read_snapshot(repository, earlier, entries.append)
    if len(entries) != 1:
        return None
    with tempfile.TemporaryDirectory() as directory:
        stand_in = Path(directory, STREAM)
        stand_in.touch()
        os.truncate(stand_in, entries[0].size)
        os.utime(stand_in, ns=(entries[0].mtime, entries[0].mtime))
        snapshot = repository.store_stand_ins(stand_in, earlier)
    return snapshot if snapshot.reused == 1 and not snapshot.gap else None
