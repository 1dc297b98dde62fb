# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.operations.workloads import outage
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_task


def task(node, created, since, state="running", slot=1):
    found = api_task("db", node, slot=slot, state=state, desired="shutdown" if state == "shutdown" else "running")
    found["Status"]["Timestamp"] = f"2026-01-01T00:00:{since}Z"
    return Task.from_api({**found, "ID": created + node, "CreatedAt": f"2026-01-01T00:00:{created}Z"})


OLD = task("w1", "00", "20.25", "shutdown")


def test_an_outage_runs_from_the_request_to_stop_until_a_task_runs_again():
    assert outage.outages([OLD], [OLD, task("w1", "10", "41.500000000")]) == {"id-db": 31.5}


def test_an_unused_task_that_a_restore_has_left_does_not_start_the_outage():
    unused = task("", "02", "40", "pending")
    assert outage.outages([OLD], [OLD, unused, task("w1", "10", "41")]) == {"id-db": 31}
    engine_stop = 1767225630  # 2026-01-01T00:00:30Z
    assert outage.outages([OLD], [OLD, unused, task("w1", "35", "41")], began=engine_stop) == {"id-db": 11}


def test_there_is_none_while_another_task_runs():
    assert outage.outages([OLD], [OLD, task("w1", "10", "41"), task("w2", "00", "01", slot=2)]) == {}
    assert outage.outages([OLD], [OLD, task("w2", "08", "09")]) == {}


def test_a_task_is_back_when_its_successor_runs():
    stale = task("w1", "00", "01")
    assert outage.missing([stale], [stale]) == [stale]
    assert outage.missing([stale], [OLD, task("", "10", "10", "pending")]) == [stale]
    assert outage.missing([stale], [OLD, task("w2", "10", "11")]) == []


def test_the_first_slot_of_a_job_may_run_again_on_another_node():
    old, new = (Task.from_api({**api_task("sum", node, slot=0), "JobIteration": {}}) for node in ("w1", "w2"))
    assert outage.missing([old], [old, new]) == []
