# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds from their start to their release, when tasks stay dead, do not start, or a run was interrupted."""

from __future__ import annotations

import copy
import functools

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.errors import QuorumLost, TimedOut
from ansible_collections.quorate.swarm.plugins.module_utils.operations.workloads import hold, outage, placer
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.placing_label import confined
from ansible_collections.quorate.swarm.plugins.modules import swarm_hold
from ansible_collections.quorate.swarm.tests.unit.fake_engine import (
    FakeSwarm,
    api_node,
    api_service,
    api_task,
    managers,
)
from ansible_collections.quorate.swarm.tests.unit.fake_scheduler import FakeScheduler
from ansible_collections.quorate.swarm.tests.unit.workloads import database

HOLD = "quorate.swarm.hold"


@pytest.fixture
def scheduler(api, clock, monkeypatch):
    monkeypatch.setattr(hold, "_UPDATE_BEGINS_IN", 0)
    api.answers["/volumes"] = [200, {"Volumes": []}]
    return FakeScheduler(FakeSwarm([*managers(1), api_node("w1")], lag=0).install(api), api)


@pytest.fixture
def hold_w1(run_module, scheduler):
    return functools.partial(run_module, swarm_hold.main, node="w1", wait_timeout=15)


def never_restarted(service):
    service["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": "none"}
    return service


def node_labels(scheduler):
    return scheduler.swarm.nodes["id-w1"]["Spec"]["Labels"]


def fail(task):
    task.update(Status={"State": "failed"}, DesiredState="shutdown")


def test_a_task_that_its_restart_policy_leaves_dead_is_revived_on_its_node(scheduler, hold_w1):
    db = scheduler.add(never_restarted(database("node.id!=none")), "w1")
    spec = copy.deepcopy(db["Spec"])
    assert hold_w1()["services"] == ["db"] and HOLD in node_labels(scheduler)
    fail(scheduler.swarm.tasks[0])
    assert hold_w1(state="absent")["changed"]
    assert [(task["NodeID"], task["Status"]["State"]) for task in scheduler.swarm.tasks] == [("id-w1", "running")]
    assert (db["Spec"], db["PreviousSpec"], node_labels(scheduler)) == (spec, spec, {})


def test_a_dead_global_task_is_revived_by_a_forced_update(scheduler, hold_w1):
    agent = scheduler.add(never_restarted(api_service("agent", mode={"Global": {}})), "w1")
    hold_w1()
    fail(scheduler.swarm.tasks[0])
    assert hold.NodeHolds(Engine(), "id-w1").revive()
    assert agent["Spec"]["TaskTemplate"]["ForceUpdate"] == 1


def test_a_service_whose_task_does_not_start_stays_held_while_the_others_are_released(scheduler, hold_w1):
    db = scheduler.add(database(), "w1")
    other = scheduler.add({**database(), "ID": "id-other"}, "w1")
    hold_w1()
    scheduler.swarm.tasks[0].update(ID="new", Status={"State": "preparing"})
    assert hold_w1(state="absent")["error"] == "timed_out"
    assert (HOLD in db["Spec"]["Labels"], HOLD in other["Spec"]["Labels"]) == (True, False)
    (message,) = hold.release_leftovers(Engine(), timeout=1)
    assert "db" in message and HOLD in db["Spec"]["Labels"]
    assert hold_w1(state="absent", force=True)["changed"] and not db["Spec"]["Labels"]


@pytest.mark.parametrize(("update", "error"), [("updating", "timed_out"), ("completed", None)])
def test_a_hold_waits_for_the_rolling_update_that_it_has_caused(scheduler, hold_w1, api, update, error):
    db = scheduler.add(database(), "w1")
    write = api.answers["POST /services/id-db/update"]

    def write_with_update(request):
        db["UpdateStatus"], scheduler.swarm.tasks[0]["ID"] = {"State": update}, "replacement"
        return write(request)

    api.answers["POST /services/id-db/update"] = write_with_update
    assert hold_w1().get("error") == error
    assert ("replacement" in db["Spec"]["Labels"][HOLD]) is (error is None)


@pytest.mark.parametrize(
    ("availability", "here", "is_released"),
    [("active", "id-w1", True), ("active", "", False), ("drain", "id-w1", False)],
)
def test_a_leftover_is_released_only_if_no_other_run_can_need_it(scheduler, hold_w1, availability, here, is_released):
    db = scheduler.add(database(), "w1")
    hold_w1()
    scheduler.swarm.nodes["id-w1"]["Spec"]["Availability"] = availability
    assert bool(hold.release_leftovers(Engine(), timeout=1, here=here)) is is_released
    assert (HOLD in db["Spec"]["Labels"]) is not is_released


@pytest.mark.parametrize(("has_data", "on_node"), [(True, False), (False, False), (True, True)])
def test_an_unreadable_hold_is_refused_before_any_change(scheduler, hold_w1, api, has_data, on_node):
    service = scheduler.add(never_restarted(database() if has_data else api_service("db")), "w1")
    (node_labels(scheduler) if on_node else service["Spec"]["Labels"])[HOLD] = '{"version":2}'
    assert hold_w1()["error"] == "refused" and not api.asked("POST")


def test_the_hold_of_a_parked_service_is_left_to_the_release_of_the_parking(scheduler, hold_w1, api):
    db = scheduler.add(database(), "w1")
    hold_w1()
    db["Spec"]["Labels"]["quorate.swarm.parked"] = '{"version":1,"slots":[],"blocked":true,"platforms":[]}'
    assert not hold_w1(state="absent")["changed"] and HOLD in db["Spec"]["Labels"]


def test_stopped_tasks_are_awaited_until_their_successors_run(scheduler):
    scheduler.add(api_service("web"), "w1")
    stopped, (task,) = Engine().tasks(), scheduler.swarm.tasks
    task.update(ID="successor", Status={"State": "starting"})
    with pytest.raises(TimedOut):
        outage.wait_until_running(Engine(), stopped, timeout=11)
    task["Status"] = {"State": "running", "Timestamp": "2026-01-01T00:00:07Z"}
    (interruption,) = outage.wait_until_running(Engine(), stopped, timeout=11, began=1767225602)
    assert interruption.seconds == 7


def test_a_pending_task_is_withdrawn_before_a_paused_node_is_resumed(scheduler, api):
    """An interrupted run has paused m1, so that the second task goes to w1, which has not taken it."""
    final = database(replicas=2)
    slots = {1: "id-m1", 2: "id-w1"}
    scheduler.swarm.nodes["id-m1"]["Spec"].update(Availability="pause", Labels={"quorate.swarm.placing-paused": "1"})
    db = scheduler.add({**final, "Spec": confined(final["Spec"], slots, slots, slots.values())}, "m1", "w1")
    scheduler.swarm.tasks[1] = api_task("db", "", slot=2, state="pending")
    placer.resume_nodes(Engine())
    assert [request.path for request in api.asked("POST")] == ["/services/id-db/update", "/nodes/id-m1/update"]
    assert (scheduler.nodes_of(db), scheduler.swarm.nodes["id-m1"]["Spec"]["Availability"]) == (["m1"], "active")


def test_a_new_spec_keeps_an_empty_placement_and_carries_the_registry_login(scheduler, api):
    scheduler.add(api_service("web", "node.role==worker"))
    spec = api_service("web")["Spec"]
    del spec["TaskTemplate"]["Placement"]
    placer.write_spec(Engine(), "id-web", spec, registry_login="login")
    (request,) = api.asked("POST")
    assert (request.body["TaskTemplate"]["Placement"], request.headers) == ({}, {"X-Registry-Auth": "login"})


def with_restart_delay(service, seconds):
    service["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": "any", "Delay": seconds * 10**9}
    return service


def test_a_server_in_its_restart_delay_is_awaited_but_a_resting_job_is_not(scheduler):
    scheduler.add(with_restart_delay(api_service("web"), 20), "w1")
    scheduler.add(with_restart_delay(api_service("nightly"), 86400), "w1")
    stopped = Engine().tasks()
    for task in scheduler.swarm.tasks:
        task.update(ID=f"after-{task['ID']}", Status={"State": "ready"}, DesiredState="ready")
    with pytest.raises(TimedOut, match=": web did not run again"):
        outage.wait_until_running(Engine(), stopped, timeout=11)
    assert outage.wait_until_running(Engine(), stopped[1:], timeout=11) == []


def test_a_release_does_not_wait_for_a_job_that_passed_for_a_server_when_it_was_held(scheduler, hold_w1):
    service = with_restart_delay(database(), 300)
    service["Spec"]["TaskTemplate"]["ContainerSpec"]["Command"] = ["export"]
    scheduler.add(service, "w1")
    assert hold_w1()["services"] == ["db"]
    (task,) = scheduler.swarm.tasks
    scheduler.swarm.tasks.append({**task, "ID": "next", "Status": {"State": "ready"}, "DesiredState": "ready"})
    task.update(Status={"State": "complete"}, DesiredState="shutdown")
    assert hold.release(Engine(), "id-w1", timeout=15) == ["db"]


def test_the_wait_for_stopped_tasks_outlasts_an_election(scheduler, monkeypatch):
    scheduler.add(api_service("web"), "w1")
    engine = Engine()
    stopped = engine.tasks()
    services = engine.services()
    scheduler.swarm.tasks[0].update(ID="successor", Status={"State": "running", "Timestamp": "2026-01-01T00:00:07Z"})
    errors = [QuorumLost("list the services", "there is no leader")]

    def list_services():
        if errors:
            raise errors.pop()
        return services

    monkeypatch.setattr(engine, "services", list_services)
    (interruption,) = outage.wait_until_running(engine, stopped, timeout=11, began=1767225602)
    assert interruption.seconds == 7
