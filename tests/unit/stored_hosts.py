# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A repository into which hosts back up through the controller's real relay, with real restic and rclone."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import os
import subprocess
from types import SimpleNamespace

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.node_task import NodeTask, run_with_repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repositories import main_repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.server import (
    address_of,
    serve_repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.data_snapshots import (
    DATA_TAG,
    SEALING_TAG,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    Ledger,
    created_of,
    tags_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.data_swarms import copy_of, point_of
from ansible_collections.quorate.swarm.tests.unit.released_repository import with_password

PASSWORD = "first password"


def derived(password, store):
    """As docs/reference/recovery_point_format.md describes it."""
    salt = f"quorate.swarm {store}".encode()
    return hashlib.scrypt(password.encode(), salt=salt, n=32768, r=8, p=1, maxmem=2**26, dklen=32).hex()


def stock_restic(address, password, *words):
    variables = {"PATH": os.environ["PATH"], "RESTIC_REPOSITORY": str(address), "RESTIC_PASSWORD": password}
    return subprocess.run(
        ["restic", "--no-cache", "--no-lock", *words], env=variables, capture_output=True, check=False
    )


@contextlib.contextmanager
def place_on(backend, path):
    """The keys of swarm_data_repository that lead to a directory by this backend."""
    if backend == "rest":
        path.mkdir(exist_ok=True)
        with serve_repository(path, "storage-credential", append_only=False) as server:
            yield {"repository": address_of(server.port, "storage-credential"), "initialize": True}
    else:
        yield (
            {"directory": str(path)} if backend == "directory" else {"repository": f"rclone:{path}", "initialize": True}
        )


class StoredHosts:
    def __init__(self, directory, place=None):
        self.directory = directory
        self.path = directory / "repository"
        self.variables = {"swarm_data_repository": place or {"directory": str(self.path)}}
        self.password = PASSWORD
        self.day = 0

    @property
    def settings(self):
        return with_password(self.password, **self.variables)

    @property
    def catalog(self):
        return Catalog(main_repository(self.settings))

    def open(self, *hosts, check_mode=False):
        return storing.open_repository(self.catalog, ["blue"], check_mode=check_mode, hosts=hosts)

    def on_host(self, host, module, options, work):
        """Return what a function makes of a module's complete options, while the task runs."""
        task = NodeTask(main_repository(self.settings), host, SimpleNamespace(transport="local"), check_mode=False)
        return run_with_repository(module, options, task, lambda given: {"found": work({"repository": None, **given})})[
            "found"
        ]

    def upload(self, host, name, files, **options):
        """Let a host store a volume with these files, and return the ID that its restic reports."""
        tree = self.directory / "hosts" / host / name
        for path, content in files.items():
            (tree / path).parent.mkdir(parents=True, exist_ok=True)
            (tree / path).write_bytes(content)
        return self.on_host(host, "data_backup", options, lambda given: DataRepository(given).store_tree(tree).id)

    def back_up(self, volumes, reported=None):
        """Store a point with the files of each pair of a host and a volume. `reported` replaces IDs that hosts report."""
        self.day += 1
        point_id = f"202501{self.day:02}T000000Z"
        stores = self.open(*(host for host, name in volumes)).stores
        copies = []
        for (host, name), files in volumes.items():
            snapshot = self.upload(
                host, name, files, store=stores[host], tags=[DATA_TAG, SEALING_TAG, *tags_of("blue", point_id)]
            )
            fields = {
                "snapshot": (reported or {}).get(name, snapshot),
                "store": stores[host],
                "lineage": name,
                "entry": name,
            }
            copies.append(dataclasses.replace(copy_of(name, host), **fields))
        point = dataclasses.replace(
            point_of(*copies), id=point_id, created=created_of(point_id), archive=None, ledger=Ledger()
        )
        return storing.store(self.catalog, point, None, self.directory)

    def restore(self, host, copy):
        """Let a host restore a copy, and return the content of its files."""
        target = self.directory / "restored" / os.urandom(4).hex()
        options = {"snapshots": [{"snapshot": copy.snapshot}]}
        self.on_host(
            host, "data_restore", options, lambda given: DataRepository(given).restore_tree(copy.snapshot, target)
        )
        root = target / copy.entry
        return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*") if path.is_file()}
