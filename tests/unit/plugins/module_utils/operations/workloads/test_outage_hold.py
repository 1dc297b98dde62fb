# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds after the return of a quorum. The task states are those that moby/swarmkit's restart supervisor leaves."""

from __future__ import annotations

import copy

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.operations.workloads import hold, outage_hold
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.impact import Event, impact_of
from ansible_collections.quorate.swarm.plugins.modules import swarm_hold, swarm_unlock
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeSwarm, api_node, api_task, managers
from ansible_collections.quorate.swarm.tests.unit.fake_scheduler import FakeScheduler
from ansible_collections.quorate.swarm.tests.unit.workloads import database, running, workloads


def history(*tasks):
    """Tasks in the order of their creation."""
    return [{**task, "CreatedAt": f"2026-01-01T00:00:{second:02}Z"} for second, task in enumerate(tasks)]


def failed(node, slot=1):
    return api_task("db", node, slot=slot, state="failed", desired="shutdown")


def holds(service, tasks, nodes=("m1", "w1", "w2")):
    effects = outage_hold.endangered(workloads([service], tasks, nodes))
    return {effect.node: effect.hold and effect.hold.constraints for effect in effects}


@pytest.mark.parametrize(
    "tasks",
    [
        running("db", "w1"),
        [api_task("db", "w1", state="failed")],
        history(failed("w1"), api_task("db", "", state="pending", desired="ready")),
        history(failed("w2"), failed("w1"), api_task("db", "m1", state="ready", desired="ready")),
        history(api_task("db", "w1", desired="shutdown"), api_task("db", "m1", state="preparing")),
    ],
)
def test_a_task_is_held_where_it_last_ran(tasks):
    assert holds(database(), tasks) == {"w1": ("node.id==id-w1",)}


def test_a_task_that_already_runs_elsewhere_is_not_stopped():
    assert holds(database(), history(failed("w1"), api_task("db", "m1"))) == {"m1": ("node.id==id-m1",)}


@pytest.mark.parametrize(
    ("service", "tasks"),
    [
        (database("node.hostname==w1"), running("db", "w1")),
        (database(labels={"quorate.swarm.disposable": "true"}), running("db", "w1")),
        (database(labels={"quorate.swarm.parked": "{}"}), running("db", "w1")),
        (database(labels={"quorate.swarm.placing": "{}"}), running("db", "w1")),
        (database(), [failed("w1")]),
        (database(), history(failed("removed"), api_task("db", "m1", state="preparing"))),
        (database("node.hostname!=w1"), history(failed("w1"), api_task("db", "m1", state="preparing"))),
    ],
)
def test_what_needs_no_hold_or_was_moved_on_purpose_gets_none(service, tasks):
    assert holds(service, tasks) == {}


def test_replicas_can_be_held_on_one_absent_node_but_not_on_two():
    service, tasks, absent = database(replicas=2), running("db", "w1", "w2"), api_node("w1", state="unknown")
    assert holds(service, tasks, ("m1", absent, "w2")) == {"w1": ("node.id!=id-m1",)}
    assert holds(service, tasks, ("m1", absent, api_node("w2", state="unknown"))) == {"w1": None, "w2": None}


@pytest.fixture
def scheduler(api, clock, monkeypatch):
    monkeypatch.setattr(hold, "_UPDATE_BEGINS_IN", 0)
    api.answers["/volumes"] = [200, {"Volumes": []}]
    return FakeScheduler(FakeSwarm([*managers(1), api_node("w1", state="unknown")], lag=0).install(api), api)


def test_the_hold_stays_while_the_node_is_down_and_a_later_run_releases_it(scheduler, run_module):
    db = scheduler.add(database(), "w1")
    spec = copy.deepcopy(db["Spec"])
    assert run_module(swarm_hold.main, after_outage=True, check=True)["changed"] and db["Spec"] == spec
    assert run_module(swarm_hold.main, after_outage=True)["services"] == ["db"]
    assert not run_module(swarm_hold.main, after_outage=True)["changed"]
    assert db["Version"]["Index"] == 11, "a second write would leave a pending task pending for ever"

    scheduler.swarm.nodes["id-w1"]["Status"]["State"] = "down"
    (waiting,) = run_module(swarm_hold.main, after_outage=True, state="absent")["waiting"]
    assert "db" in waiting and "w1" in waiting
    assert db["Spec"]["TaskTemplate"]["Placement"]["Constraints"] == ["node.id==id-w1"]

    scheduler.swarm.nodes["id-w1"]["Status"]["State"] = "ready"
    released = run_module(swarm_hold.main, after_outage=True, state="absent")
    assert (released["services"], released["waiting"]) == (["db"], [])
    assert not db["Spec"]["Labels"] and not db["Spec"]["TaskTemplate"]["Placement"].get("Constraints")


def test_the_hold_of_another_operation_is_left_alone(scheduler, run_module):
    scheduler.swarm.nodes["id-w1"]["Status"]["State"] = "ready"
    db = scheduler.add(database(), "w1")
    run_module(swarm_hold.main, node="w1")
    spec = copy.deepcopy(db["Spec"])
    for state in ("present", "absent"):
        assert not run_module(swarm_hold.main, after_outage=True, state=state)["changed"]
    assert db["Spec"] == spec


@pytest.mark.parametrize("options", [{}, {"node": "w1", "after_outage": True}])
def test_either_a_node_or_an_outage_is_named(scheduler, run_module, options):
    assert run_module(swarm_hold.main, **options)["failed"]


@pytest.mark.parametrize("is_asked", [True, False])
def test_the_unlock_holds_tasks_on_request(scheduler, run_module, is_asked):
    db = scheduler.add(database(), "w1")
    assert run_module(swarm_unlock.main, hold_tasks=is_asked)["changed"] is is_asked
    assert ("quorate.swarm.hold" in db["Spec"]["Labels"]) is is_asked


@pytest.mark.parametrize(("node_state", "task_state"), [("ready", "preparing"), ("drain", "running"), ("", "running")])
def test_a_hold_stays_until_its_task_can_run_on_its_node(scheduler, run_module, node_state, task_state):
    db = scheduler.add(database(), "w1")
    run_module(swarm_hold.main, after_outage=True)
    node = scheduler.swarm.nodes.pop("id-w1")
    if node_state:
        availability = "drain" if node_state == "drain" else "active"
        scheduler.swarm.nodes[node["ID"]] = api_node("w1", availability=availability)
    scheduler.swarm.tasks[0].update(ID="new", Status={"State": task_state})
    result = run_module(swarm_hold.main, after_outage=True, state="absent", wait_timeout=1)
    assert (result["services"], len(result["waiting"])) == ([], 1) and "quorate.swarm.hold" in db["Spec"]["Labels"]


def test_a_hold_that_another_manager_has_just_written_stays(scheduler, run_module, api):
    scheduler.add(database(), "w1")
    api.answers["GET /services/id-db"] = [200, database(labels={"quorate.swarm.hold": "{}"})]
    assert not run_module(swarm_hold.main, after_outage=True)["changed"] and not api.asked("POST")


@pytest.mark.parametrize(("ended_on", "expected"), [("m1", None), ("w1", ("node.id==id-w1",))])
def test_no_hold_pulls_an_ended_replica_away_from_its_data(ended_on, expected):
    service = database(replicas=2)
    service["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": "any", "MaxAttempts": 1}
    tasks = [api_task("db", "w1"), failed(ended_on, slot=2)]
    assert holds(service, tasks) == {"w1": expected}
    (effect,) = impact_of(workloads([service], tasks, ("m1", "w1")), ["id-w1"], Event.RESTART).effects
    assert (effect.hold and effect.hold.constraints) == expected


def test_a_task_that_swarm_never_restarts_cannot_move_and_gets_no_hold():
    service = database()
    service["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": "none"}
    assert holds(service, running("db", "w1")) == {}


@pytest.mark.parametrize(("node", "waits"), [("w1", True), ("m1", False)])
def test_the_release_waits_for_an_unknown_node_with_any_task(scheduler, run_module, clock, node, waits):
    scheduler.add(database(f"node.hostname=={node}"), node)
    began = clock.time()
    run_module(swarm_hold.main, after_outage=True, state="absent")
    assert (clock.time() - began >= 30) is waits
