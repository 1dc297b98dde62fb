# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The snapshots in the stores that belong to no recovery point (docs/reference/recovery_point_format.md). Pure."""

import dataclasses
import typing as t

from .....module_utils.data.store.note_tags import UNDO_TAG, UNPRUNED_TAG, UPLOAD_TAG
from .....module_utils.moment import moment
from .data_snapshots import store_of
from .manifest import SHARED_STORE, created_of, tag_value


@dataclasses.dataclass(frozen=True)
class Note:
    snapshot: str
    cluster_id: str
    run: str  #: the start of the run that wrote it, in the form of a point's ID
    store: str = SHARED_STORE

    def days_from(self, time: str) -> float:
        """Return the days between this note and a time. The value is absolute, so that a note dated in the future also counts as old."""
        return abs(moment(time) - moment(created_of(self.run))) / 86400


@dataclasses.dataclass
class Notes:
    """The marker snapshots of all swarms in a repository: uploads, pending prunes, and data for an undo."""

    unfinished: list[Note] = dataclasses.field(default_factory=list)  #: of large uploads
    finished: list[Note] = dataclasses.field(default_factory=list)
    unpruned: list[Note] = dataclasses.field(default_factory=list)
    undo: list[Note] = dataclasses.field(default_factory=list)

    @classmethod
    def of(cls, oldest_first: t.Iterable[t.Mapping[str, t.Any]]) -> Notes:
        notes = cls()
        begun: dict[tuple[str, str], list[Note]] = {}
        for snapshot in oldest_first:
            tags = snapshot.get("tags") or ()
            note = Note(snapshot["id"], tag_value(snapshot, "swarm"), tag_value(snapshot, "point"), store_of(snapshot))
            upload = note.cluster_id, tag_value(snapshot, "upload")
            if not created_of(note.run):
                continue
            if UPLOAD_TAG in tags:
                begun.setdefault(upload, []).append(note)
            elif UNPRUNED_TAG in tags:
                notes.unpruned.append(note)
            elif UNDO_TAG in tags:
                notes.undo.append(note)
            else:
                notes.finished += begun.pop(upload, ())
        notes.unfinished = [note for own in begun.values() for note in own]
        return notes

    def undo_ids(self, cluster_ids: t.Collection[str]) -> list[str]:
        """Return the undo IDs of these swarms or, if none is given, of all swarms."""
        return sorted({note.run for note in self.undo if not cluster_ids or note.cluster_id in cluster_ids})
