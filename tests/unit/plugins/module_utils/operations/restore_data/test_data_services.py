# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import copy

import pytest

from ansible_collections.quorate.swarm.plugins.modules import swarm_data_services
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeSwarm, api_node, api_service, managers
from ansible_collections.quorate.swarm.tests.unit.fake_scheduler import FakeScheduler

GLOBAL = {"Global": {}}


@pytest.fixture
def scheduler(api, clock):
    return FakeScheduler(FakeSwarm([*managers(1), api_node("w1"), api_node("w2")], lag=0).install(api), api)


@pytest.fixture
def change(run_module):
    def run(state, *, check=False, constraints=None, **nodes):
        services = [
            {"id": f"id-{name}", "nodes": [f"id-{node}" for node in own], "constraints": constraints, "activity": None}
            for name, own in nodes.items()
        ]
        return run_module(swarm_data_services.main, state=state, services=services, recovery_point="P", check=check)

    return run


@pytest.mark.parametrize("nodes", [["w2"], ["w2", "w1"], ["w2", "w1", "w2", "w2"]])
def test_each_replica_starts_on_the_node_with_its_data_and_the_spec_is_as_before(scheduler, change, nodes):
    db = scheduler.add(api_service("db", replicas=len(nodes)))
    spec = copy.deepcopy(db["Spec"])
    assert change("stopped", db=nodes)["services"] == ["db"] and scheduler.nodes_of(db) == []
    assert "quorate.swarm.restoring" in db["Spec"]["Labels"] and not change("stopped", db=nodes)["changed"]
    assert change("started", db=nodes)["services"] == ["db"] and scheduler.nodes_of(db) == nodes
    assert db["Spec"] == db["PreviousSpec"] == spec and not change("started", db=nodes)["changed"]
    assert {node["Spec"]["Availability"] for node in scheduler.swarm.nodes.values()} == {"active"}


def test_a_global_service_stops_only_on_the_given_nodes(scheduler, change):
    agent = scheduler.add(api_service("agent", mode=GLOBAL))
    del agent["Spec"]["TaskTemplate"]["Placement"]["Constraints"]  # the API leaves an empty list out
    spec = copy.deepcopy(agent["Spec"])
    assert change("stopped", agent=["w1"])["changed"] and scheduler.nodes_of(agent) == ["m1", "w2"]
    assert change("started", agent=["w1"])["changed"] and scheduler.nodes_of(agent) == ["m1", "w1", "w2"]
    assert agent["Spec"] == agent["PreviousSpec"] == spec


def test_a_service_that_was_pinned_to_a_lost_node_gets_the_given_constraints(scheduler, change):
    db = scheduler.add(api_service("db", "node.hostname==lost"))
    change("stopped", db=["w1"], constraints=["node.hostname==w1"])
    change("started", db=["w1"])
    assert scheduler.nodes_of(db) == ["w1"]
    assert db["Spec"]["TaskTemplate"]["Placement"]["Constraints"] == ["node.hostname==w1"]


def test_check_mode_writes_nothing(scheduler, change, api):
    scheduler.add(api_service("db"))
    assert change("stopped", db=["w1"], check=True)["changed"] and not api.asked("POST")
    change("stopped", db=["w1"])
    api.requests.clear()
    assert change("started", db=["w1"], check=True)["services"] == ["db"] and not api.asked("POST")


def test_a_service_that_does_not_run_is_named_and_stays_with_its_data_while_the_others_finish(scheduler, change):
    db, web = scheduler.add(api_service("db")), scheduler.add(api_service("web"))
    change("stopped", db=["w1"], web=["w2"])
    scheduler.failing["db"] = "no such image"
    assert "db: 0 of 1 tasks run (no such image)" in change("started", db=["w1"], web=["w2"])["msg"]
    assert db["Spec"]["TaskTemplate"]["Placement"]["Constraints"] == ["node.id!=id-m1", "node.id!=id-w2"]
    assert web["Spec"]["Labels"] == {} and scheduler.nodes_of(web) == ["w2"]


def test_a_task_that_cannot_be_placed_is_named(scheduler, change):
    scheduler.add(api_service("db"))
    change("stopped", db=["w1"])
    scheduler.swarm.nodes["id-w1"]["Spec"]["Availability"] = "drain"
    assert "place task 1 on w1" in change("started", db=["w1"])["msg"]


def test_the_label_keeps_the_nodes_and_constraints_from_before_the_first_stop(scheduler, run_module):
    db = scheduler.add(api_service("db", "node.hostname==w1"))
    for former, node in (("w1", "w2"), ("w2", "m1")):
        wanted = {"nodes": [f"id-{node}"], "former_nodes": [f"id-{former}"], "constraints": [f"node.hostname=={node}"]}
        run_module(swarm_data_services.main, state="stopped", services=[{"id": "id-db", **wanted}], recovery_point="P")
    assert db["Spec"]["Labels"]["quorate.swarm.restoring"] == (
        '{"version":1,"point":"P","nodes":[],"former_constraints":["node.hostname==w1"],"former_nodes":["id-w1"]}'
    )


def stop_as(run_module, name, activity):
    step = {"id": f"id-{name}", "nodes": ["id-w1"], "activity": activity}
    return run_module(swarm_data_services.main, state="stopped", services=[step], recovery_point="P")


@pytest.mark.parametrize("activity", ["resting", "failing", "never started"])
def test_a_later_run_does_not_wait_for_a_service_that_did_not_run(scheduler, change, run_module, activity):
    other = scheduler.add(api_service("other"))
    spec = copy.deepcopy(other["Spec"])
    stop_as(run_module, "other", activity)
    scheduler.failing["other"] = "exit 1"
    assert change("started", other=["w1"])["services"] == ["other"]
    assert (scheduler.nodes_of(other), other["Spec"]) == (["w1"], spec)


def test_a_resting_job_stays_stopped_until_its_database_runs(scheduler, change, run_module):
    export = scheduler.add(api_service("export"))
    scheduler.add(api_service("db"))
    stop_as(run_module, "export", "resting")
    change("stopped", db=["w1"])
    scheduler.failing["db"] = "exit 1"
    assert change("started", export=["w1"], db=["w1"])["failed"] and scheduler.nodes_of(export) == []


def test_a_job_that_has_finished_since_the_plan_is_not_stopped(scheduler, run_module, api):
    scheduler.add(api_service("seed"), "w1")["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": "none"}
    scheduler.swarm.tasks[0].update(Status={"State": "complete"}, DesiredState="shutdown")
    assert not stop_as(run_module, "seed", "running")["changed"] and not api.asked("POST")
