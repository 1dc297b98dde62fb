# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Twelve simulated nodes upload 17 small volumes each to one repository, with the oldest and the newest restic.

Each upload has a lock, which may vanish while the others read it. That is a race, so there are ten nights.
"""

from __future__ import annotations

import contextlib
import functools
import json
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.module_utils.data.store.streams import store_chunks
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import workspace
from ansible_collections.quorate.swarm.plugins.module_utils.host import time_limit
from ansible_collections.quorate.swarm.plugins.module_utils.restic import restic_program
from ansible_collections.quorate.swarm.tests.unit.backup_node import Repository
from quorate_lab import conda, state
from quorate_lab.process import wait_until

NODES = 12
UPLOADS = 17
NIGHTS = 10
#: As many as swarm_data_backup starts together, after a first upload.
AT_ONCE = 4
SIZE = 2000
#: The nights mostly wait for restic's retries.
NIGHTS_AT_ONCE = 2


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


@contextlib.contextmanager
def rest_server(directory):
    """Serve a directory as the controller does for the nodes, and yield its address."""
    log = directory / "log"
    argv = [
        "setpriv",
        "--pdeathsig=KILL",
        "rclone",
        "serve",
        "restic",
        "--addr=127.0.0.1:0",
        "--config=",
        directory / "repository",
    ]
    with log.open("w") as output, subprocess.Popen(argv, stderr=output) as server:
        try:
            wait_until(lambda: "http://" in log.read_text(), timeout=120, what="the REST server")
            yield "rest:" + re.findall(r"http://[\d.:]+/", log.read_text())[0]
        finally:
            server.kill()


def run_night(path, directory):
    stored = Repository(directory)
    with rest_server(directory) as address, ThreadPoolExecutor(NODES) as pool:
        options = {
            "repository": address,
            "password": stored.options["password"],
            "environment": [f"PATH={path}"],
            "transfer_timeout": 21600,
            "stall_timeout": 1200,  # the default of the roles
        }
        nodes = [pool.submit(back_up_node, options, directory / str(number)) for number in range(NODES)]
    reported = sorted(snapshot for node in nodes for snapshot in node.result())
    listed = sorted(snapshot["short_id"] for snapshot in json.loads(stored.restic("snapshots", "--json")))
    assert len(listed) == NODES * UPLOADS
    assert reported == listed
    stored.restic("check", "--read-data")  # which also fails on a lock that was left


@pytest.fixture
def lock_messages(monkeypatch):
    """The stderr of each restic that could not read a lock."""
    found = []
    drop_rejected_files = restic_program.drop_rejected_files

    def record(messages, environment):
        if "Load(<lock/" in messages:
            found.append(messages)
        drop_rejected_files(messages, environment)

    monkeypatch.setattr(restic_program, "drop_rejected_files", record)
    return found


@pytest.mark.alone
@pytest.mark.timeout(5400)
@pytest.mark.parametrize("version", ["newest", "oldest"])
def test_no_upload_fails_on_the_locks_of_the_others(version, lock_messages, tmp_path, monkeypatch):
    monkeypatch.setattr(workspace, "LOCK", tmp_path / "data.lock")
    monkeypatch.setattr(time_limit, "_TICK", 60)  # one process watches the restics of all nodes
    monkeypatch.setenv("GOMAXPROCS", "1")
    path = "/usr/bin"  # Debian 12 has 0.14
    if version == "newest":
        path = str(conda.install(state.home() / "programs/restic", "restic") / "bin")
    directories = [tmp_path / f"night-{number}" for number in range(NIGHTS)]
    with ThreadPoolExecutor(NIGHTS_AT_ONCE) as pool:
        for number, dummy in enumerate(pool.map(functools.partial(run_night, path), directories), 1):
            given_up = sum("unable to create lock" in messages for messages in lock_messages)
            print(
                f"{version}, {number} nights: restic missed a lock {len(lock_messages)} times, and gave up {given_up} times"
            )
    assert lock_messages, "no lock has vanished, so this run proves nothing"
