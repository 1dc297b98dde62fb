# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Twelve simulated nodes upload 17 small volumes each to a distant S3, with the oldest and the newest restic.

Each upload has a lock, which may vanish while the others read it. That is a race, so there are ten nights.
"""

from __future__ import annotations

import json
import os
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from helpers.distant_s3 import distant_proxy
from helpers.s3 import s3_server_at

from ansible_collections.quorate.swarm.plugins.module_utils.data import workspace
from ansible_collections.quorate.swarm.plugins.module_utils.data.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.module_utils.data.streams import store_chunks
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository
from quorate_lab import conda, state

NODES = 12
UPLOADS = 17
NIGHTS = 10
#: As many as swarm_data_backup starts together, after a first upload.
AT_ONCE = 4
SIZE = 2000
#: The nights mostly wait for restic's retries, so they overlap. Each begins this many seconds after the one before.
HEAD_START = 45


def back_up_node(options, directory):
    """Return the IDs of the new snapshots. Every fourth upload is a stream, like a dump."""
    environment = [*options["environment"], f"RESTIC_CACHE_DIR={directory}/cache"]
    repository = DataRepository({**options, "environment": environment})

    def upload(number):
        if number % AT_ONCE == 1:
            return store_chunks(repository, iter([os.urandom(SIZE)]))
        volume = directory / str(number)
        volume.mkdir(parents=True)
        (volume / "file").write_bytes(os.urandom(SIZE))
        return repository.store_tree(volume)

    snapshots = [upload(0)]
    with ThreadPoolExecutor(AT_ONCE) as pool:
        for start in range(1, UPLOADS, AT_ONCE):
            snapshots += pool.map(upload, range(start, start + AT_ONCE))
    assert {snapshot.size for snapshot in snapshots} == {SIZE}
    return [snapshot.id[:8] for snapshot in snapshots]


def run_night(path, directory):
    with s3_server_at("127.0.0.1", state.home()) as bucket, distant_proxy(bucket) as proxy:
        stored = Repository(bucket.directory)
        options = {
            "repository": proxy.bucket.repository("repository"),
            "password": stored.options["password"],
            "environment": [f"{name}={value}" for name, value in {**proxy.bucket.environment, "PATH": path}.items()],
            "transfer_timeout": 21600,
            "stall_timeout": 1200,  # the default of the roles
        }
        began = time.monotonic()
        with ThreadPoolExecutor(NODES) as pool:
            nodes = [pool.submit(back_up_node, options, directory / str(number)) for number in range(NODES)]
        starts = sum(request.line.startswith("GET") and request.line.endswith("/config") for request in proxy.requests)
        errors = [str(node.exception()) for node in nodes if node.exception()]
        print(f"{directory.name}: {time.monotonic() - began:.0f} s, {starts} starts of restic, errors: {errors}")
        reported = sorted(snapshot for node in nodes for snapshot in node.result())
        listed = sorted(snapshot["short_id"] for snapshot in json.loads(stored.restic("snapshots", "--json")))
        assert len(listed) == NODES * UPLOADS
        assert reported == listed
        stored.restic("check", "--read-data")  # which also fails on a lock that was left


@pytest.mark.timeout(3600)
@pytest.mark.parametrize("version", ["oldest", "newest"])
def test_no_upload_fails_on_the_locks_of_the_others(version, tmp_path, monkeypatch):
    monkeypatch.setattr(workspace, "LOCK", tmp_path / "data.lock")
    path = "/usr/bin"  # Debian 12 has 0.14
    if version == "newest":
        path = str(conda.install(state.home() / "programs/restic", "restic") / "bin")
    nights = []
    with ThreadPoolExecutor(NIGHTS) as pool:
        for number in range(NIGHTS):
            nights.append(pool.submit(run_night, path, tmp_path / f"night-{number}"))
            time.sleep(HEAD_START)
    for night in nights:
        night.result()
