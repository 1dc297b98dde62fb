# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long the list of recovery points takes in a repository with very many.

Each point has five volumes and a seal. The time is that of reading the repository with real restic and an empty cache, and
of formatting the list. It does not include the start of Ansible.
"""

from __future__ import annotations

import dataclasses
import shutil
import time
from pathlib import Path

from common import Bench, Series
from data_retention import STORE, SnapshotWriter, create, identifier

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import (
    POINTS,
    VOLUMES,
    Repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import (
    DATA_TAG,
    SEAL_TAG,
    SEALING_TAG,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Ledger, tags_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.backup_lists import point_lines
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.overview import read_overview
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, point_of

DEFAULT_ROUNDS = 3
FEW, MANY, PER_POINT = 100, 1_000, 5


def build(directory: Path, count: int) -> Repository:
    """The newest point is stored as a backup does it. The others are copies of its snapshots."""
    directory.mkdir()
    cache = {"RESTIC_CACHE_DIR": str(directory / "cache")}
    repository = Repository.parse(
        {"directory": str(directory / "repository"), "password": "benchmark", "environment": cache}
    )
    create(repository)
    data_tags, newest = [DATA_TAG, SEALING_TAG], tags_of("blue", point_of().id)
    (directory / "data").write_text("content")
    restic = repository.restic(STORE)
    restic.run(["backup", "--tag", ",".join([*data_tags, *newest]), "data"], directory=directory)
    volumes = SnapshotWriter(repository, STORE)
    for dummy in range(PER_POINT - 1):
        volumes.add([*data_tags, *newest])
    copies = [
        dataclasses.replace(copy_of(each["id"], "m1"), snapshot=each["id"], store=STORE) for each in restic.snapshots()
    ]
    point = dataclasses.replace(point_of(*copies), archive=None, ledger=Ledger())
    storing.store(Catalog(repository), point, None, directory)
    points = SnapshotWriter(repository, POINTS)
    seals = SnapshotWriter(repository, VOLUMES)
    for hour in range(1, count):
        tags = tags_of("blue", identifier(hour))
        points.add([*tags, *(tag for tag in points.model["tags"] if tag not in newest)])
        seals.add([SEAL_TAG, *tags])
        for dummy in range(PER_POINT):
            volumes.add([*data_tags, *tags])
    return repository


def seconds(repository: Repository, count: int) -> float:
    shutil.rmtree(repository.environment["RESTIC_CACHE_DIR"])
    began = time.monotonic()
    overview = read_overview(repository, inspect=20)
    point_lines(overview.name, overview.points)
    spent = time.monotonic() - began
    described = sum(each.state == "complete" and len(each.content) == PER_POINT for each in overview.points)
    if described != count or overview.problems:
        raise RuntimeError(f"{described} of {count} points are listed as complete. {overview.problems}")
    return spent


def measure(bench: Bench) -> list[Series]:
    few, many = f"{FEW:,} points", f"{MANY:,} points"
    with bench.directory() as directory:
        small, large = build(directory / "few", FEW), build(directory / "many", MANY)
        measured = bench.rounds({few: lambda: seconds(small, FEW), many: lambda: seconds(large, MANY)})
    return [Series("list", "s", few, measured)]
