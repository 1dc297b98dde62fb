# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check a store without walking the trees of old snapshots again. It runs restic on the controller.

restic check proves that the storage has every pack of the index, and that the index has all content of each snapshot. Snapshots
and index files never change, so the second proof holds for as long as none of those index files is gone. A check of all packs and
of the new snapshots then proves as much as one of all snapshots. It can only confirm: any failure leads to the full check.
"""

import contextlib
import dataclasses
import json
import os
import shutil
import time
from pathlib import Path

from .....module_utils.encoding import encode
from .....module_utils.errors import SwarmError
from .....module_utils.host.disk import replace_file
from .....module_utils.parsing.json_documents import read_json
from .....module_utils.restic.restic_cache import cache_directory
from ....framework.planning.decoding import decode
from ..access.repository import VOLUMES, Repository
from ..access.snapshot_view import SnapshotView, open_view
from .losses import CHECK, Losses, find_losses

#: Seconds after which all trees are walked again.
WALK_INTERVAL = 7 * 86400
#: The number is the version of its format (docs/reference/recovery_point_format.md).
_RECORD = "checked-1.json"


@dataclasses.dataclass(frozen=True)
class PassedCheck:
    """The record of a successful check: these index files have all content of these snapshots."""

    walked: int  #: when all trees were last walked, in seconds since 1970
    snapshots: list[str]
    index: list[str]

    def holds_for(self, view: SnapshotView) -> bool:
        # An empty listing may be a fault of the storage.
        has_index = bool(self.index) and view.index.issuperset(self.index)
        return has_index and bool(view.snapshots) and 0 <= time.time() - self.walked < WALK_INTERVAL


def find_new_losses(repository: Repository, store: str) -> Losses:
    """Look for losses in a store without known damage, skipping the snapshots that an earlier check has passed. Raises SwarmError."""
    # It also has the cache for the view: restic would drop the hidden snapshots from the usual one.
    directory = cache_directory(repository.controller_environment) / (
        repository.swarm_label + store.removeprefix(VOLUMES)
    )
    view = None
    with contextlib.suppress(SwarmError, OSError, ValueError), contextlib.ExitStack() as stack:
        view = stack.enter_context(open_view(repository, store))
        passed = decode(PassedCheck, read_json(directory / _RECORD, dict))
        if passed.holds_for(view):
            address = view.show(view.snapshots.difference(passed.snapshots))
            _link_checked_index(directory, passed)
            repository.restic_at(store, address, directory).run(CHECK)
            _remember(directory, view, passed.walked)
            return Losses([], [], [])
    shutil.rmtree(directory, ignore_errors=True)
    losses = find_losses(repository.restic(store))
    if view and not losses:
        _remember(directory, view, int(time.time()))
    return losses


def _link_checked_index(directory: Path, passed: PassedCheck) -> None:
    """Link the index files of the last check from the usual cache, so that restic downloads only the new ones."""
    checked = set(passed.index)
    for cached in directory.parent.glob("*/index/*/*"):
        if cached.name in checked:
            link = directory / cached.relative_to(directory.parent)
            with contextlib.suppress(OSError):  # it exists already, or the file system has no hard links
                link.parent.mkdir(parents=True, exist_ok=True)
                os.link(cached, link)


def _remember(directory: Path, view: SnapshotView, walked: int) -> None:
    passed = PassedCheck(walked, sorted(view.snapshots), sorted(view.index))
    with contextlib.suppress(OSError):  # the next check only takes longer
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        replace_file(directory / _RECORD, json.dumps(encode(passed)).encode())
