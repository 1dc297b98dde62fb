# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store the files of one task with the method pause or live. docs/development/mechanisms.md describes the steps."""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import time
import typing as t

from ... import say
from ...data.files import trees
from ...data.incremental import timestamps
from ...data.incremental.live_tree import LiveTree
from ...data.store.entries import walk
from ...data.store.repository import DataSnapshot
from ...data.volumes import progress
from ...data.volumes.locations import Volumes
from ...data.volumes.workspace import Workspace
from ...errors import Refused
from ...host.disk import room
from ...module import Host
from ...moment import moment_text
from .changes_copy import ChangesCopy, Unproven
from .hooks import Hooks
from .local_copy import Cost, FullCopy
from .pause import Pause
from .pause_forecast import Forecast, Need
from .upload import Item, Uploads, names_of

#: Up to these bytes and entries, a full copy takes less time than a second start of restic.
SMALL_BYTES = 16 << 20
SMALL_ENTRIES = 1000
#: With more bytes or entries left for the pause, further live passes try to catch up.
_BEHIND_BYTES = 256 << 20
_BEHIND_ENTRIES = 10_000
#: Files in doubt are left out of one pass and read in the next, so catching up takes two further passes.
_MOST_PASSES = 3
#: Seconds within which a file must have changed for check mode to suspect that it is busy.
_LATELY = 60


@dataclasses.dataclass(frozen=True)
class FileBackupOutcome:
    item: Item
    created: str
    snapshot: DataSnapshot
    entry: str
    is_unpaused: bool = False  #: whether it proved to be consistent without a pause
    changed_entry: bytes | None = None  #: the relative path of an entry that changed during the pause


Upload = t.Callable[[], list[FileBackupOutcome]]


def _are_small(items: t.Sequence[Item]) -> bool:
    if sum(item.allocated for item in items) > SMALL_BYTES:
        return False
    entries = (entry for item in items for entry in walk(item.location.path, item.excludes, is_live=True))
    return not any(itertools.islice(entries, SMALL_ENTRIES, None))


class FileBackup:
    """The file backup of one group. Its methods raise SwarmError, OSError or HookFailed."""

    def __init__(
        self, host: Host, volumes: Volumes, uploads: Uploads, pause: Pause, hooks: Hooks, items: t.Sequence[Item]
    ) -> None:
        self._host = host
        self._steps = host.steps
        self._uploads = uploads
        self._pause = pause
        self._hooks = hooks
        self._items = items
        self._workspaces = {item.location.data: Workspace.for_backup(volumes, item.location) for item in items}
        self._names = names_of(items)
        self.is_small = _are_small(items) and all(
            room(workspace.disk) > SMALL_BYTES for workspace in self._workspaces.values()
        )
        self._trees = {item.location.data: uploads.live_tree(item) for item in items if not self._why_in_full(item)}
        #: Why an incremental copy was given up.
        self.fallback = ""

    def _why_in_full(self, item: Item) -> str:
        if self._host.params["full_copy"]:
            return say.option("full_copy") + " is set"
        return "it is small" if self.is_small else timestamps.why_untrusted(item.location.path)

    @property
    def _reason(self) -> str:
        for item in self._items:
            if why := self._why_in_full(item):
                return f"All of {item} is copied, because " + why
        return self.fallback.rstrip(".") or "That is what changes while the backup runs"

    def store_live(self) -> t.Iterator[FileBackupOutcome]:
        for item in self._items:
            created = moment_text()
            path = item.location.path
            tree = self._trees.get(item.location.data)
            with self._steps.step(f"store {item}"):
                if tree:
                    snapshot = _with_all_passes(tree.store_everything(), tree)
                else:
                    repository = self._uploads.repository(item, item.allocated, item.allocated)
                    snapshot = repository.store_tree(path, is_live=True, excludes=item.excludes)
            yield FileBackupOutcome(item, created, snapshot, path.name)

    def store_consistent(self) -> list[FileBackupOutcome]:
        """Store all items as they are at one moment."""
        try:
            return self._store_consistent()
        except Unproven as error:
            self.fallback = str(error)
            self._trees = {}
            return self._store_consistent()

    def _store_consistent(self) -> list[FileBackupOutcome]:
        passes = 0
        while True:
            passes += 1
            may_repeat = bool(self._trees) and passes < _MOST_PASSES
            if self._pass_and_check_idle() and not self._hooks.of(self._items):  # a hook may change idle files
                if all(tree.is_whole for tree in self._trees.values()):
                    return list(map(self._unpaused, self._items))
                if may_repeat:
                    for tree in self._trees.values():
                        tree.await_rest()
                    continue
            with contextlib.ExitStack() as cleanup:
                with self._steps.step("prepare the copy"):
                    progress.publish(f"preparing the copy of {self._names}")
                    copies = [self._local_copy(item, cleanup) for item in self._items]
                    needs = list(map(Need.of, copies))
                    if may_repeat and self._is_far_behind(needs):
                        continue
                    self._require_feasible(needs, copies)
                upload = self._copy_during_pause(copies)
                return upload()

    def copy_small(self, cleanup: contextlib.ExitStack) -> Upload:
        """Copy all items in full at one moment. The copies exist until the cleanup, and any thread may upload them."""
        with self._steps.step("prepare the copy"):
            copies = [self._local_copy(item, cleanup) for item in self._items]
            self._require_feasible(list(map(Need.of, copies)), copies)
        return self._copy_during_pause(copies)

    def _copy_during_pause(self, copies: t.Sequence[FullCopy | ChangesCopy]) -> Upload:
        with self._hooks.around(self._items), self._steps.step("pause and copy"):
            created = moment_text()
            changed = self._pause.copy(copies, timeout=self._uploads.seconds(self._names))

        def upload() -> list[FileBackupOutcome]:
            outcomes = []
            for item, copy, entry in zip(self._items, copies, changed):
                snapshot = self._store_copy(item, copy)
                outcomes.append(FileBackupOutcome(item, created, snapshot, copy.path.name, changed_entry=entry))
            return outcomes

        return upload

    def _pass_and_check_idle(self) -> bool:
        """Back up the trees while they are in use, and return whether none has changed meanwhile.

        All checks follow all passes, so there was one moment at which every tree equalled its snapshot.
        """
        for data, tree in self._trees.items():
            with self._steps.step(f"store {data} while it is in use"):
                progress.publish(f"looking for changes in {data}")
                tree.store_settled()
        return len(self._trees) == len(self._items) and all(tree.check_unchanged() for tree in self._trees.values())

    def _unpaused(self, item: Item) -> FileBackupOutcome:
        tree = self._trees[item.location.data]
        return FileBackupOutcome(
            item, moment_text(), _with_all_passes(tree.snapshot, tree), tree.root.name, is_unpaused=True
        )

    def _local_copy(self, item: Item, cleanup: contextlib.ExitStack) -> FullCopy | ChangesCopy:
        workspace = cleanup.enter_context(self._workspaces[item.location.data].create_temporarily())
        tree = self._trees.get(item.location.data)
        if tree is None or not tree.root.is_dir():
            return cleanup.enter_context(contextlib.closing(FullCopy(item.location, workspace / "data", item.excludes)))
        copy = cleanup.enter_context(contextlib.closing(ChangesCopy(item.location, tree, workspace)))
        copy.prepare()
        return copy

    def _is_far_behind(self, needs: t.Sequence[Need]) -> bool:
        forecast = Forecast([need for need in needs if need.location.data in self._trees], "")
        try:
            forecast.require_room()
        except Refused:
            return True
        return forecast.copied > _BEHIND_BYTES or forecast.entries > _BEHIND_ENTRIES

    def _require_feasible(self, needs: t.Sequence[Need], copies: t.Sequence[FullCopy | ChangesCopy]) -> None:
        forecast = Forecast(needs, self._reason)
        forecast.require_room()
        if not self.is_small and self._would_pause():
            forecast.rehearse(copies, self._host.params["pause_limit"])
        forecast.flush()

    def _would_pause(self) -> bool:
        return bool(self._pause.running_writers([item.location for item in self._items]))

    def _store_copy(self, item: Item, copy: FullCopy | ChangesCopy) -> DataSnapshot:
        with self._steps.step(f"store {item}"):
            if isinstance(copy, ChangesCopy):
                return _with_all_passes(copy.store(), self._trees[item.location.data])
            repository = self._uploads.repository(item, item.allocated, item.allocated)
            return repository.keeping_reserve(copy.path.parent).store_tree(copy.path)

    def predict(self) -> None:
        """Raise Refused if a consistent backup would probably lack the space or exceed the pause limit. Changes nothing."""
        try:
            self._predict(time.time() - _LATELY)
        except Refused:
            if not self._trees:
                raise
            since = time.time()  # those files may be new, and no longer busy
            time.sleep(timestamps.WRITE_TIME)
            self._predict(since)

    def _predict(self, since: float) -> None:
        needs = []
        for item in self._items:
            path = item.location.path
            disk = self._workspaces[item.location.data].disk
            cost = Cost(path)
            is_full = item.location.data not in self._trees
            for name, status in walk(path, item.excludes, is_live=True):
                if is_full or since <= status.st_ctime <= time.time():
                    cost.add(name, status)
                else:
                    cost.add_stand_in(status)
            needs.append(Need(item.location, cost, disk, trees.is_likely_to_clone(path, disk)))
        forecast = Forecast(needs, self._reason)
        if forecast.entries:
            forecast.require_room()
            if not self.is_small and self._would_pause():
                forecast.require_time(self._host.params["pause_limit"])


def _with_all_passes(snapshot: DataSnapshot, tree: LiveTree) -> DataSnapshot:
    return dataclasses.replace(snapshot, added=tree.added)
