# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nightly backups of one volume to a main and a secondary repository, without hosts.

It calls the functions that the action plugins and the modules call, with real restic and rclone.
"""

from __future__ import annotations

import dataclasses
import hashlib
import os
import random
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from .runner import collections_path

sys.path.extend(collections_path().split(":"))

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import (
    POINTS,
    VOLUMES,
    Repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.stores import store_for
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.tunnel import Grant, run_with_grant
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import copying, storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.history import Wanted, read_chosen
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import (
    DATA_TAG,
    SEALING_TAG,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    Point,
    PointArchive,
    tags_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import CopyOutcome, StoredPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored import grants
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit import recovery_points
from ansible_collections.quorate.swarm.tests.unit.backup_node import weaken_key

MAIN, SECONDARY = "main", "secondary"
KEPT = 2
_SWARM = "blue"
#: The host with the volume, and one that gets its snapshots as a loan.
OWNER, BORROWER = "m1", "m2"
STORE = store_for(_SWARM, OWNER, ())


def id_of(night: int) -> str:
    """The nights are a month apart, so that each retention also prunes."""
    return f"2025{night:02}01T020000Z"


def content_of(night: int) -> bytes:
    return random.Random(night).randbytes(100_000)


@dataclasses.dataclass(frozen=True)
class Site:
    """The repositories are `main` and `secondary` below an address. The controller and the node each have a cache."""

    address: str
    directory: Path
    environment: dict[str, str] = dataclasses.field(repr=False)
    timeout: int = 600
    #: Whether the node has its own access to the main repository. Otherwise the controller relays it.
    is_direct: bool = False

    def setting(self, name: str) -> dict[str, object]:
        environment = {**self.environment, "RESTIC_CACHE_DIR": str(self.directory / "controller")}
        place = {"repository": f"{self.address}/{name}", "password": "secret", "environment": environment}
        if self.is_direct and name == MAIN:
            place["node_environment"] = self.environment
        return {**place, "name": name, "initialize": True, "keep_last": KEPT, "timeout": self.timeout}

    def repository(self, name: str) -> Repository:
        return Repository.parse(self.setting(name), *([] if name == MAIN else [name]))

    def create(self) -> None:
        """Create both repositories at an address `local:PATH`, with keys that are quick to open."""
        for repository in map(self.repository, (MAIN, SECONDARY)):
            for part in (POINTS, VOLUMES):
                restic = repository.restic(part)
                restic.run(["init"])
                master = restic.read(["cat", "masterkey", "--quiet"])
                weaken_key(Path(repository.local_path, part, "keys"), master, repository.password_of(part))

    def _on_node[T](self, name: str, grant: Grant, work: Callable[[DataRepository], T], path: str = "") -> T:
        """Do what a module does with the access that a task gets. `path` finds the node's restic."""
        variables = {"PATH": path or self.environment["PATH"], "RESTIC_CACHE_DIR": str(self.directory / "node")}

        def module(options: dict[str, Any]) -> dict[str, T]:
            options["environment"] += [f"{variable}={value}" for variable, value in variables.items()]
            return {"value": work(DataRepository({**options, "repository": None}))}

        return run_with_grant(self.repository(name), grant, SimpleNamespace(transport="local"), module)["value"]

    def back_up(self, night: int) -> StoredPoint:
        catalog = Catalog(self.repository(MAIN))
        storing.open_repository(catalog, [_SWARM], check_mode=False, hosts=[OWNER])
        volume = self._new_directory() / "data"
        volume.mkdir()
        (volume / "file").write_bytes(content_of(night))
        tags = [DATA_TAG, SEALING_TAG, *tags_of(_SWARM, id_of(night))]
        grant = grants.upload_grant(catalog.repository, OWNER, STORE, tags)
        snapshot = self._on_node(MAIN, grant, lambda node: node.tagged(*tags).store_tree(volume))
        archive = volume.with_name("archive.tar.gz")
        archive.write_bytes(os.urandom(1000))
        copy = recovery_points.copy("data", recovery_points.use(), snapshot=snapshot.id)
        point = dataclasses.replace(
            recovery_points.point(dataclasses.replace(copy, store=STORE), identifier=id_of(night)),
            archive=PointArchive(archive.name, hashlib.sha256(archive.read_bytes()).hexdigest(), copy.node_id),
        )
        return storing.store(Catalog(self.repository(MAIN)), point, archive, self._new_directory())

    def copy(self, night: int) -> CopyOutcome:
        catalog = Catalog(self.repository(MAIN))
        source = copying.SourcePoints(catalog, _SWARM, "", lambda: str(self._new_directory()), new_id=id_of(night))
        settings = Settings({"swarm_data_copies": [self.setting(SECONDARY)]}, lambda value: value)
        return copying.update_copies(source, settings, takes_all=False, check_mode=False).copies[0]

    def choose(self, name: str, wanted: str = "latest") -> Point:
        """The point that a restore takes. Its archive must be that of the same point."""
        catalog = Catalog(self.repository(name), needs_all_points=wanted == "latest")
        chosen = read_chosen(catalog, Wanted(wanted), [], self._new_directory())
        assert not chosen.archive_point, chosen.problems
        return chosen.point

    def download(self, name: str, point: Point, path: str = "", host: str = OWNER) -> bytes:
        target = self._new_directory()
        snapshot = point.copies[0].snapshot
        with grants.download_grant(
            self.repository(name), host, {snapshot}, _SWARM, writes=False, undoes=False
        ) as grant:
            self._on_node(name, grant, lambda node: node.restore_tree(snapshot, target), path)
        return (target / "data/file").read_bytes()

    def _new_directory(self) -> Path:
        self.directory.mkdir(parents=True, exist_ok=True)
        return Path(tempfile.mkdtemp(dir=self.directory))
