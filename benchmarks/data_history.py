# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CPU time of a night with 100 kept points of a busy volume, beside that of the second night.

A night is the work of the node and of the controller, with real restic and retention. Ansible's fixed cost is left out.
In the nights between, restic stores the volume after each file has got a new ctime. As with the stand-ins of a real night,
no tree is then shared with another point.
"""

from __future__ import annotations

import contextlib
import dataclasses
import os
import shutil
import time
from pathlib import Path

from common import Bench, Series, execute
from data_retention import STORE, identifier

from ansible_collections.quorate.swarm.plugins.module_utils.data.incremental import timestamps
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import Location
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.storage import LocalData
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backup_data.changes_copy import ChangesCopy
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backup_data.upload import Item, Uploads
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.excludes import NOTHING
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import (
    DATA_TAG,
    SEALING_TAG,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    Ledger,
    Point,
    Review,
    created_of,
    tags_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, point_of

FILES = 30_000
KEPT = 100


class Nights:
    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._volume = directory / "_data"
        self._count = 0
        self._snapshot = ""
        place = {"directory": str(directory / "repository"), "password": "benchmark", "keep_last": KEPT}
        self._repository = Repository.parse(place).with_cache(directory / "controller")
        for number in range(FILES):
            folder = self._volume / str(number // 100)
            folder.mkdir(parents=True, exist_ok=True)
            (folder / str(number)).write_bytes(os.urandom(200))
        time.sleep(timestamps.WRITE_TIME)

    def back_up(self) -> float:
        """Run one night, and return its CPU seconds."""
        began = sum(os.times()[:4])
        catalog = Catalog(self._repository)
        catalog.tidy()
        storing.open_repository(catalog, ["blue"], check_mode=False, hosts=["m1"])
        self._upload()
        catalog = Catalog(self._repository)
        catalog.tidy()
        stored = storing.store(catalog, self._point(), None, self._directory)
        assert stored.point.is_complete and not stored.retention_problem, stored
        assert len(stored.removed) == (self._count > KEPT), stored
        return sum(os.times()[:4]) - began

    def fill(self) -> None:
        """Add points until as many exist as are kept."""
        other = self._directory / "other" / "_data"
        shutil.copytree(self._volume, other)
        while self._count < KEPT:
            node = self._next_uploads().repository("files")
            node.store_tree(other / "log")  # for the live pass, which shares its trees with earlier ones
            execute(["chmod", "-R", "u+r", str(other)])
            self._snapshot = node.store_stand_ins(other, self._snapshot).id
            self._snapshot = next(
                name for name in self._repository.restic(STORE).snapshot_ids() if name.startswith(self._snapshot)
            )
            Catalog(self._repository).write(self._point(), None, self._directory, unnamed=1)

    def _next_uploads(self) -> Uploads:
        self._count += 1
        (self._volume / "log").write_text(str(self._count))
        options = self._repository.node_options(STORE, self._repository.address(STORE))
        options["environment"].append(f"RESTIC_CACHE_DIR={self._directory / 'node'}")
        tags = [DATA_TAG, SEALING_TAG, *tags_of("blue", identifier(self._count))]
        return Uploads(
            {**options, "repository": None, "tags": tags, "time_limit": 0, "reread_days": 30}, self._directory
        )

    def _upload(self) -> None:
        uploads = self._next_uploads()
        uploads.open(check=False)
        location = Location(LocalData("volume", "files"), self._volume)
        tree = uploads.live_tree(Item(location, 0, "", False, NOTHING))
        tree.store_settled()
        workspace = self._directory / "workspace"
        workspace.mkdir()
        with contextlib.closing(ChangesCopy(location, tree, workspace)) as copy:
            copy.prepare()
            copy.make(attempted="copy the changes", timeout=600)
            self._snapshot = copy.store().id
        assert self._snapshot != tree.snapshot.id, "the volume was idle"
        shutil.rmtree(workspace)
        uploads.trim_cache()

    def _point(self) -> Point:
        point = point_of(dataclasses.replace(copy_of("files", "m1"), snapshot=self._snapshot, store=STORE))
        name = identifier(self._count)
        return dataclasses.replace(
            point, id=name, created=created_of(name), archive=None, ledger=Ledger(), review=Review()
        )


def measure(bench: Bench) -> list[Series]:
    with bench.directory() as directory:
        nights = Nights(directory)
        nights.back_up()
        seconds = {"the second night": [nights.back_up()]}
        nights.fill()
        seconds["a night that walks the history"] = [nights.back_up()]
        seconds["a normal night"] = [nights.back_up()]
    return [Series("CPU", "s", "the second night", seconds)]
