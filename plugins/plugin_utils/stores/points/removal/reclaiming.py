# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide when the data of removed points is deleted. A prune reads all trees, and deletes what unfinished uploads have sent."""

import typing as t

from .....module_utils import say
from ..point.manifest import Point
from ..point.notes import Note, Notes
from ..stored.catalog import Catalog

#: Days for which unused data may wait for a prune, and an unfinished upload for its next attempt.
WAITING_DAYS = 7
# A backup that adds this many bytes, and this share of its size, makes about as much old data unused.
_LARGE_ADDITION = 64 << 20
_LARGE_SHARE = 0.05
#: Free bytes below which a directory is short of space, however small its points are.
_LEAST_ROOM = 1 << 30


def waiting_uploads(notes: Notes, now: str) -> list[Note]:
    return [upload for upload in notes.unfinished if upload.days_from(now) < WAITING_DAYS]


def reclaim_if_due(catalog: Catalog, notes: Notes, point: Point, *, has_removed: bool) -> list[str]:
    """Prune after retention if enough data is unused or space is short, or else record a pending prune. Returns report lines."""
    uploads = waiting_uploads(notes, point.created)
    is_pending = has_removed or bool(notes.unpruned)
    is_due = (
        point.added >= max(_LARGE_ADDITION, point.size * _LARGE_SHARE)
        or catalog.free_bytes() < max(_LEAST_ROOM, point.size)
        or any(note.days_from(point.created) >= WAITING_DAYS for note in notes.unpruned)
    )
    # The snapshot that shows an upload to be finished goes with its point.
    outdated = [*notes.finished, *(upload for upload in notes.unfinished if upload not in uploads)]
    catalog.forget_notes(outdated, wait=False)
    if is_pending and is_due and not _must_wait(catalog, uploads):
        catalog.prune(wait=False)
        catalog.forget_notes(notes.unpruned, wait=False)
        return []
    if is_pending and not notes.unpruned:
        catalog.note_unpruned(point.created)
    return [_postponed(uploads)] if is_pending and is_due else []


def reclaim_now(catalog: Catalog, notes: Notes, ids: t.Container[str], now: str) -> list[str]:
    """Prune after the user has removed these IDs, unless another upload is unfinished. Returns lines for the report."""
    uploads = [upload for upload in waiting_uploads(notes, now) if upload.run not in ids]
    if _must_wait(catalog, uploads):
        catalog.note_unpruned(now)
        return [say.warning(_postponed(uploads))]
    catalog.prune(wait=True)
    catalog.forget_notes([*notes.unpruned, *notes.finished], wait=True)
    return []


def _must_wait(catalog: Catalog, uploads: t.Sequence[Note]) -> bool:
    """Whether a prune must wait for an unfinished upload.

    On a full disk the upload could not finish anyway, and all other backups would fail.
    """
    return bool(uploads) and catalog.free_bytes() >= _LEAST_ROOM


def _postponed(uploads: t.Iterable[Note]) -> str:
    return (
        "The space of removed points is not freed yet, because that would delete the progress of an unfinished upload. "
        f"To give the upload up, remove {','.join(sorted({upload.run for upload in uploads}))} with quorate.swarm.remove_points"
    )
