# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node uploads in one run of swarm_data_backup, and the time that it has for that."""

from __future__ import annotations

import dataclasses
import math
import time
import typing as t
from pathlib import Path

from ... import say
from ...data.containers.scripts import ENDING_TIME
from ...data.incremental.live_tree import LiveTree
from ...data.incremental.parents import Parent, Parents
from ...data.store.note_tags import UPLOAD_TAG, key_of
from ...data.store.repository import DataRepository, total_seconds
from ...data.volumes.locations import Location
from ...errors import TimedOut
from ...host.background import programs_at_once
from ...parsing.excludes import Excludes
from ...restic.restic_cache import trim_trees

#: With a time limit, the seconds at its end that are kept for ending a program and cleaning up; at most a tenth of it.
_RESERVE = 60
#: Bytes from which an upload is announced in the repository, so that no prune removes its progress.
_LARGE = 64 << 20
#: Each upload takes a lock, and reads those of all others.
_MOST_AT_ONCE = 4


@dataclasses.dataclass(frozen=True)
class Item:
    """A volume or a bind mount to store."""

    location: Location
    allocated: int
    lineage: str
    is_chosen: bool
    excludes: Excludes
    chosen_for: t.Sequence[str] = ()

    def __str__(self) -> str:
        return str(self.location)


def names_of(items: t.Iterable[object]) -> str:
    return ", ".join(map(str, items))


class Uploads:
    """Access to the repository for one run's uploads, within the run's time limit."""

    def __init__(self, params: t.Mapping[str, t.Any], data_root: Path) -> None:
        self._params = params
        self._data_root = data_root
        limit = params["time_limit"]
        self._deadline = time.monotonic() + limit - min(_RESERVE, limit / 10) if limit else math.inf
        # restic outlasts the command of a dump, so that the error names a dump that hangs.
        self._repository = DataRepository({**params, "transfer_timeout": params["transfer_timeout"] + ENDING_TIME})
        self._snapshots: set[str] = set()
        self._began = time.time()

    def open(self, *, check: bool) -> None:
        """Verify that the repository opens. Check mode only checks that restic is installed. Raises SwarmError."""
        self._repository.require_program()
        if not check:
            self._snapshots = self.repository("the data of this node").snapshot_ids()

    def has_snapshot(self, snapshot: str) -> bool:
        """Whether the storage lists a snapshot, given by its full or short ID. restic would also find a removed one in its cache."""
        return any(listed.startswith(snapshot) for listed in self._snapshots)

    def trim_cache(self) -> None:
        """Limit restic's cache of this repository. What this run has added stays, because the next one continues from it."""
        trim_trees(self._repository.cache, self._snapshots, keep_since=self._began)

    @property
    def at_once(self) -> int:
        """How many small uploads may overlap. Each restic has its own bandwidth limit, and its own index in memory."""
        return 1 if self._params["limit_upload"] else programs_at_once(_MOST_AT_ONCE)

    @property
    def seconds_left(self) -> float:
        return self._deadline - time.monotonic()

    def seconds(self, what: object, share: float = 1) -> float:
        """Return the time that the next program may take. Raises TimedOut if none is left."""
        if self.seconds_left <= 0:
            raise self.out_of_time(what)
        return min(total_seconds(self._params), self.seconds_left * share)

    def out_of_time(self, what: object) -> TimedOut:
        cause = f"the time limit of {self._params['time_limit']} s was reached"
        remedy = "The next backup continues the upload. To finish sooner, raise {} or the schedule's timeout"
        return TimedOut(f"back up {what}", cause, say.text(remedy, say.option("time_limit")))

    def repository(self, what: object, size: int = 0, new_size: int = 0, seconds: float = 0) -> DataRepository:
        """Return the repository, set up for the next upload of `size` bytes, of which `new_size` are new."""
        repository = self._repository.for_transfer(what, size, seconds or self.seconds(what))
        of_point = [tag for tag in self._params["tags"] if tag.startswith(("swarm=", "point="))]
        if not of_point:  # no retention looks after such snapshots
            return repository
        key = f"upload={key_of(what)}"
        if new_size >= _LARGE:
            repository.store_note([UPLOAD_TAG, key, *of_point])
        return repository.tagged(key)

    def parent_of(self, item: Item) -> Parent | None:
        return Parents(self._data_root, item.location.path).usable(self._snapshots, self._params["reread_days"])

    def live_tree(self, item: Item) -> LiveTree:
        path = item.location.path
        parents = Parents(self._data_root, path)
        return LiveTree(
            path, item.excludes, parents, self.parent_of(item), lambda *sizes: self.repository(item, *sizes)
        )
