# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore keeps the data lock of a host between its steps, but not for long after its controller has gone."""

from __future__ import annotations

import fcntl
import threading

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import lock, workspace
from ansible_collections.quorate.swarm.plugins.module_utils.host import file_lock
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_backup
from ansible_collections.quorate.swarm.tests.unit.data_node import Copies, DataNode, actions, files, volume
from ansible_collections.quorate.swarm.tests.unit.programs import needs

RESTORE = {"id": "first", "operation": "restore_data", "controller": "laptop"}
BACKUP = {"id": "second", "operation": "backup_data", "controller": "awx"}


@pytest.fixture
def node(tmp_path, api, monkeypatch, run_module, clock):
    made = DataNode(tmp_path, api, monkeypatch, run_module)
    made.add_volume("db", {"rows": "old"})
    made.snapshot = Copies(monkeypatch).tree(volume("db"), {"rows": "new"})
    return made


def step(node, state, **options):
    return node.restore(node.snapshot, **{"state": state, "existing": "set_aside", "run": RESTORE, **options})


def back_up(node, **run):
    return node.run_module(swarm_data_backup.main, groups=[], run={**BACKUP, **run}, **node.options)


@needs("restic")
def test_a_backup_is_refused_from_the_download_until_the_restore_has_ended(node):
    for state in ("downloaded", "reserved", "moved"):
        assert not step(node, state, resume=True).get("failed")
        refused = back_up(node)
        assert refused["error"] == "refused" and "restore_data" in refused["msg"] and "laptop" in refused["msg"]
    step(node, "cleaned")
    assert not back_up(node).get("failed") and files(node.data("db")) == {"rows": "new"}


def test_a_second_restore_does_not_touch_the_download_of_the_first(node):
    step(node, "downloaded")
    assert step(node, "cleaned", run={**RESTORE, "id": "other"})["error"] == "refused"
    assert actions(step(node, "moved")) == ["replaced"]


@needs("restic")
def test_a_run_that_is_known_to_have_ended_blocks_nothing(node):
    step(node, "downloaded")
    assert not back_up(node, replaces=["first"]).get("failed")
    assert lock.holder() is None


@pytest.mark.parametrize("run", [{"id": None}, {"replaces": "first"}, {"replaces": [1]}, {"replace": ["first"]}])
def test_a_malformed_run_is_refused_and_takes_no_reservation_over(node, run):
    step(node, "downloaded")
    refused = back_up(node, **run)
    assert (refused["error"], "option run" in refused["msg"], lock.holder().id) == ("refused", True, "first")


@needs("restic")
def test_a_restore_that_is_not_heard_of_blocks_for_at_most_three_minutes(node, monkeypatch):
    step(node, "downloaded")
    later = lock.time.time() + 181
    monkeypatch.setattr(lock.time, "time", lambda: later)
    assert lock.holder() is None and not back_up(node).get("failed")


def test_a_restore_that_has_lost_its_reservation_is_refused_before_it_stops_a_service(node):
    step(node, "downloaded", run={**RESTORE, "id": "other"})
    assert step(node, "reserved")["error"] == "refused"


def test_check_mode_reserves_nothing_and_keeps_the_reservation_of_another_run(node):
    step(node, "downloaded", check=True)
    assert lock.holder() is None
    step(node, "downloaded")
    assert not step(node, "downloaded", check=True, run={**BACKUP, "replaces": ["first"]}).get("failed")
    assert lock.holder().id == "first"


def test_a_running_module_is_reported_with_its_run(node):
    with lock.hold_data_lock(BACKUP):
        assert (lock.holder().operation, lock.holder().expires_in) == ("backup_data", None)
        assert "awx" in step(node, "downloaded")["msg"]
    assert lock.holder() is None


def test_the_empty_lock_of_the_first_release_is_respected(node):
    with workspace.LOCK.open("w") as held:
        fcntl.flock(held, fcntl.LOCK_EX)
        assert step(node, "downloaded")["error"] == "refused"
    assert actions(step(node, "downloaded")) == ["replaced"]


def test_data_is_not_swapped_under_a_container_that_is_about_to_start(node):
    step(node, "downloaded")
    node.start("db.1", "db", service="id-db")
    node.containers[0].update(State="created", Created=lock.time.time())
    refused = step(node, "moved", services=["id-db"], wait_timeout=5)
    assert "db.1" in refused["msg"] and files(node.data("db")) == {"rows": "old"}


def test_a_reservation_in_the_documented_format_is_read(monkeypatch):
    workspace.LOCK.write_text(
        '{"version": 1, "id": "a-7", "operation": "restore_data", "controller": "process 7 on awx",'
        ' "since": "2026-01-01T00:00:00Z", "until": 1767225780}'
    )
    monkeypatch.setattr(lock.time, "time", lambda: 1767225700)
    assert lock.holder() == lock.Holder("a-7", "restore_data", "process 7 on awx", "2026-01-01T00:00:00Z", 80)


def test_a_wait_for_another_module_is_reported(monkeypatch):
    told = []
    monkeypatch.setattr(file_lock, "warn", told.append)
    with lock.hold_data_lock():
        assert told == []
    with open(workspace.LOCK, "rb") as other:
        fcntl.flock(other, fcntl.LOCK_EX)
        threading.Timer(0.1, other.close).start()
        with lock.hold_data_lock():
            assert told == ["Waited for another quorate.swarm operation on this host to finish."]
