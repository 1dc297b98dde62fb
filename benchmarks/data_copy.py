# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a copy of a recovery point costs beside plain restic copy, and what the next one transfers after a small change.

The time is that of the step of backup_data that updates the copy, with its checks. Both write to an empty repository in a
directory: at the speed of the disk, and with restic's limit set to a link of 100 Mbit/s.
"""

from __future__ import annotations

import dataclasses
import functools
import hashlib
import json
import os
import random
import shutil
import time
from pathlib import Path

from common import MEGABYTE, Bench, Series, execute
from data_retention import STORE, create, identifier

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import copying, storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import (
    DATA_TAG,
    SEALING_TAG,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    Ledger,
    PointArchive,
    created_of,
    tags_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, point_of

DEFAULT_ROUNDS = 3
#: 100 Mbit/s in KiB/s.
LINK = 12207
OURS, PLAIN = "swarm_data_copies", "restic copy"
#: The change is spread over so many places of the file.
PLACES = 10


class Scene:
    def __init__(self, directory: Path, megabytes: int) -> None:
        self.directory, self.file, self.copy = directory, directory / "volume", directory / "copy"
        self.random = random.Random(1)
        with self.file.open("wb") as file:
            for dummy in range(megabytes):
                file.write(self.random.randbytes(MEGABYTE))
        self.main = Repository.parse(self.entry("main"))
        create(self.main)
        create(Repository.parse(self.entry("empty")))
        self.back_up(0)

    def entry(self, name: str, limit: int = 0) -> dict[str, object]:
        keys = {"environment": {"RESTIC_CACHE_DIR": str(self.directory / name / "cache")}, "limit_upload": limit}
        return {"directory": str(self.directory / name), "password": "benchmark", "keep_last": 14, **keys}

    def back_up(self, hour: int) -> None:
        name, archive = identifier(hour), self.directory / "archive"
        archive.write_bytes(self.random.randbytes(MEGABYTE // 10))
        tags = ",".join([DATA_TAG, SEALING_TAG, *tags_of("blue", name)])
        printed = self.main.restic(STORE).read(["backup", "--json", "--quiet", f"--tag={tags}", str(self.file)])
        snapshot = json.loads(printed.splitlines()[-1])["snapshot_id"]
        point = dataclasses.replace(
            point_of(dataclasses.replace(copy_of("db", "m1"), snapshot=snapshot, store=STORE, lineage="db")),
            id=name,
            created=created_of(name),
            archive=PointArchive("archive.tar.gz", hashlib.sha256(archive.read_bytes()).hexdigest(), "m1"),
            ledger=Ledger(),
        )
        self.point = storing.store(Catalog(self.main), point, archive, self.directory).point

    def ours(self, limit: int = 0) -> None:
        source = copying.SourcePoints(
            Catalog(dataclasses.replace(self.main)), "blue", "sheet", lambda: str(self.directory)
        )
        settings = Settings({OURS: [self.entry("copy", limit)]}, lambda value: value)
        (outcome,) = copying.update_copies(source, settings, takes_all=False, check_mode=False).copies
        if outcome.problems or outcome.copied != [self.point.id]:
            raise RuntimeError(outcome)

    def plain(self, limit: int) -> None:
        passwords = dict.fromkeys(("RESTIC_PASSWORD", "RESTIC_FROM_PASSWORD"), self.main.password_of(STORE))
        places = [f"--from-repo={self.main.address(STORE)}", f"--repo={self.copy / STORE}"]
        options = ["--quiet", f"--cache-dir={self.copy}/cache", f"--limit-upload={limit}"]
        execute(["restic", "copy", *places, *options, *self.point.snapshots], {**os.environ, **passwords})

    def seconds(self, subject: str, limit: int) -> float:
        shutil.rmtree(self.copy, ignore_errors=True)
        shutil.copytree(self.directory / "empty", self.copy)
        os.sync()
        began = time.monotonic()
        (self.ours if subject == OURS else self.plain)(limit)
        return time.monotonic() - began

    def megabytes(self) -> float:
        """restic never replaces a file, so the growth of the copy is what was transferred."""
        files = (
            path for part in ("points", "volumes", STORE) for path in (self.copy / part).rglob("*") if path.is_file()
        )
        return sum(path.stat().st_size for path in files) / MEGABYTE

    def change_one_percent(self) -> None:
        size = self.file.stat().st_size
        with self.file.open("r+b") as file:
            for place in range(PLACES):
                file.seek(size * place // PLACES)
                file.write(self.random.randbytes(size // 100 // PLACES))


def measure(bench: Bench) -> list[Series]:
    with bench.directory() as directory:
        scene, found = Scene(directory, bench.megabytes), []
        for case, limit, more in (("local disk", 0, 0), ("100 Mbit/s", LINK, 1 - bench.count)):
            subjects = {name: functools.partial(scene.seconds, name, limit) for name in (PLAIN, OURS)}
            found.append(Series(case, "s", PLAIN, bench.rounds(subjects, more=more)))
        first = scene.megabytes()  # the last subject was ours
        scene.change_one_percent()
        scene.back_up(1)
        scene.ours()
        sizes = {"first copy": [first], "second copy": [scene.megabytes() - first]}
        return [*found, Series("1 % changed", "MB", "first copy", sizes)]
