# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller's relay costs: its throughput, and a night of 50 simulated nodes on S3.

A simulated node is restic on this machine, which goes through the real relay, without SSH.
"""

from __future__ import annotations

import os
import resource
import shutil
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

from common import MEGABYTE, Bench, Series
from distant_s3 import distant_proxy
from helpers.s3 import s3_server_at

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import derive_password
from ansible_collections.quorate.swarm.tests.unit.stored_hosts import StoredHosts
from quorate_lab import state

DEFAULT_ROUNDS = 3
NODES = 50
DIRECT, RELAY, LOAN = "restic alone", "relay", "loan"


class Transfers:
    """One large file goes into a host's store and back."""

    def __init__(self, directory: Path, megabytes: int) -> None:
        self.site = StoredHosts(directory)
        self.megabytes = megabytes
        self.tree = directory / "tree"
        self.tree.mkdir()
        with (self.tree / "file").open("wb") as file:
            for dummy in range(megabytes):
                file.write(os.urandom(MEGABYTE))
        self.store = self.snapshot = ""

    def _speed(
        self, way: str, module: str, options: dict[str, object], work: Callable[[DataRepository], object]
    ) -> float:
        repository = self.site.catalog.repository
        began = time.monotonic()
        if way == DIRECT:
            work(
                DataRepository(
                    {"repository": None, **repository.node_options(self.store, repository.address(self.store))}
                )
            )
        else:
            self.site.on_host(
                "w1" if way == RELAY else "w2", module, options, lambda given: work(DataRepository(given))
            )
        return self.megabytes / (time.monotonic() - began)

    def upload(self, way: str) -> float:
        shutil.rmtree(self.site.path, ignore_errors=True)
        self.store = self.site.open("w1").stores["w1"]
        return self._speed(way, "data_backup", {"store": self.store}, self._store_tree)

    def _store_tree(self, repository: DataRepository) -> None:
        self.snapshot = repository.store_tree(self.tree).id

    def download(self, way: str) -> float:
        target = self.site.directory / "restored"
        shutil.rmtree(target, ignore_errors=True)
        options: dict[str, object] = {"snapshots": [{"snapshot": self.snapshot}]}
        return self._speed(
            way, "data_restore", options, lambda repository: repository.restore_tree(self.snapshot, target)
        )


def _processor_seconds() -> float:
    usages = [resource.getrusage(who) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)]
    return sum(usage.ru_utime + usage.ru_stime for usage in usages)


def _nights(directory: Path) -> list[Series]:
    """The processor time includes the nodes' restic and the counting proxy, but not the S3 server."""
    seconds, requests = {}, {}
    with s3_server_at("127.0.0.1", state.home()) as bucket, distant_proxy(bucket) as proxy:
        place = {"repository": proxy.bucket.repository(), "environment": proxy.bucket.environment, "initialize": True}
        site = StoredHosts(directory, {**place, "keep_last": 1})
        for night in ("first night", "next night"):
            derive_password.cache_clear()
            began = _processor_seconds()
            proxy.requests.clear()
            stored = site.back_up({(f"w{node}", f"data{node}"): {"file": os.urandom(10_000)} for node in range(NODES)})
            if len(stored.point.copies) != NODES or stored.retention_problem:
                raise RuntimeError(stored)
            seconds[night] = [_processor_seconds() - began]
            requests[night] = [float(len(proxy.requests))]
    return [
        Series("50 nodes, processor", "s", "first night", seconds),
        Series("50 nodes, requests", "requests", "first night", requests),
    ]


def measure(bench: Bench) -> list[Series]:
    with bench.directory() as directory:
        os.environ["RESTIC_CACHE_DIR"] = str(directory / "cache")
        try:
            transfers = Transfers(directory, bench.megabytes)
            uploads = bench.rounds({way: partial(transfers.upload, way) for way in (DIRECT, RELAY)})
            downloads = bench.rounds({way: partial(transfers.download, way) for way in (DIRECT, RELAY, LOAN)})
            nights = _nights(directory)
        finally:
            del os.environ["RESTIC_CACHE_DIR"]
    return [Series("upload", "MB/s", DIRECT, uploads), Series("download", "MB/s", DIRECT, downloads), *nights]
