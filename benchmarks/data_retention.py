# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long retention takes in a repository with very many snapshots.

A directory has points of 100 snapshots each that were stored without rules. The time is that of storing one more point
with `keep_last: 2`, which removes all but one of them, with real restic.
"""

from __future__ import annotations

import base64
import dataclasses
import hashlib
import json
import os
import time
from pathlib import Path

from common import Bench, Series
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.poly1305 import Poly1305

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import (
    POINTS,
    VOLUMES,
    Repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.stores import store_for
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import (
    DATA_TAG,
    SEAL_TAG,
    SEALING_TAG,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    Ledger,
    created_of,
    tags_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import POINT_TAG, Catalog
from ansible_collections.quorate.swarm.tests.unit.data_swarms import point_of

DEFAULT_ROUNDS = 1
FEW, MANY, PER_POINT = 5_000, 50_000, 100
#: The store of the only host.
STORE = store_for("blue", "m1", ())


class SnapshotWriter:
    """Adds copies of a snapshot with other tags, in restic's format (its doc/design.rst). restic takes a second for each."""

    def __init__(self, repository: Repository, part: str) -> None:
        restic = repository.restic(part)
        self._directory = Path(repository.address(part), "snapshots")
        key = json.loads(restic.read(["cat", "masterkey"]))
        self._encrypt, self._k, self._r = map(base64.b64decode, (key["encrypt"], key["mac"]["k"], key["mac"]["r"]))
        (self.model,) = restic.snapshots(*(["--tag", POINT_TAG] if part == POINTS else []))

    def add(self, tags: list[str]) -> None:
        fields = {name: self.model[name] for name in ("time", "tree", "paths", "hostname")}
        nonce = os.urandom(16)
        text = (
            Cipher(algorithms.AES(self._encrypt), modes.CTR(nonce))
            .encryptor()
            .update(json.dumps({**fields, "tags": tags}).encode())
        )
        mask = Cipher(algorithms.AES(self._k), modes.ECB()).encryptor().update(nonce)
        content = nonce + text + Poly1305.generate_tag(self._r + mask, text)
        (self._directory / hashlib.sha256(content).hexdigest()).write_bytes(content)


def identifier(hour: int) -> str:
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(1_700_000_000 + 3600 * hour))


def create(repository: Repository) -> None:
    """Create the repository with STORE, as the first backup does."""
    storing.open_repository(Catalog(repository), ["blue"], check_mode=False, hosts=["m1"])


def store(repository: Repository, hour: int, staging: Path) -> None:
    point = dataclasses.replace(
        point_of(), id=identifier(hour), created=created_of(identifier(hour)), archive=None, ledger=Ledger()
    )
    stored = storing.store(Catalog(repository), point, None, staging, takes_all=True)
    if stored.retention_problem:
        raise RuntimeError(stored.retention_problem)


def seconds(bench: Bench, snapshots: int) -> float:
    with bench.directory() as directory:
        os.environ["RESTIC_CACHE_DIR"] = str(directory / "cache")
        repository = Repository.parse({"directory": str(directory / "repository"), "password": "benchmark"})
        create(repository)
        (directory / "data").write_text("content")
        tags = [DATA_TAG, SEALING_TAG, *tags_of("blue", identifier(0))]
        repository.restic(STORE).run(["backup", "--tag", ",".join(tags), "data"], directory=directory)
        store(repository, 0, directory)
        points, volumes = SnapshotWriter(repository, POINTS), SnapshotWriter(repository, STORE)
        count = snapshots // PER_POINT
        for hour in range(1, count + 1):
            tags = tags_of("blue", identifier(hour))
            points.add([*tags, *(tag for tag in points.model["tags"] if not tag.startswith(("swarm=", "point=")))])
            for dummy in range(PER_POINT):
                volumes.add([DATA_TAG, SEALING_TAG, *tags])
        began = time.monotonic()
        store(dataclasses.replace(repository, keep={"keep_last": 2}), count + 1, directory)
        spent = time.monotonic() - began
        kinds = {POINTS: POINT_TAG, VOLUMES: SEAL_TAG, STORE: DATA_TAG}
        left = [len(repository.restic(part).snapshots("--tag", tag)) for part, tag in kinds.items()]
        if left != [2, 1, PER_POINT]:
            raise RuntimeError(f"{left} snapshots are left")
        del os.environ["RESTIC_CACHE_DIR"]
        return spent


def measure(bench: Bench) -> list[Series]:
    few, many = f"{FEW:,} snapshots", f"{MANY:,} snapshots"
    return [
        Series("keep 2", "s", few, bench.rounds({few: lambda: seconds(bench, FEW), many: lambda: seconds(bench, MANY)}))
    ]
