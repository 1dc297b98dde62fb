# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import copy
import itertools

import pytest

from ansible_collections.quorate.swarm.plugins.modules import swarm_send_back
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeSwarm, api_node, api_service, managers
from ansible_collections.quorate.swarm.tests.unit.fake_scheduler import FakeScheduler


@pytest.fixture
def scheduler(api, clock):
    return FakeScheduler(FakeSwarm([*managers(1), api_node("w1"), api_node("w2")], lag=0).install(api), api)


@pytest.fixture
def send(run_module):
    def run(*, check=False, constraints=None, **nodes):
        services = [
            {
                "id": f"id-{name}",
                "tasks": [{"slot": slot, "node": f"id-{node}"} for slot, node in enumerate(own, 1)],
                "constraints": constraints,
            }
            for name, own in nodes.items()
        ]
        return run_module(swarm_send_back.main, services=services, check=check)

    return run


@pytest.mark.parametrize(
    ("now", "wanted", "untouched"),
    [
        (["m1"], ["w1"], 0),
        (["w1", "m1"], ["w1", "w2"], 1),
        (["w1", "w1"], ["w1", "w2"], 0),
        (["w2", "w1"], ["w1", "w2"], 0),
        (["w1", "m1", "w2"], ["w1", "w2", "w2"], 0),
    ],
)
def test_tasks_return_and_the_spec_is_as_before(scheduler, send, now, wanted, untouched):
    db = scheduler.add(api_service("db", replicas=len(now)), *now)
    spec, before = copy.deepcopy(db["Spec"]), {task["ID"] for task in scheduler.swarm.tasks}
    assert send(db=wanted, check=True)["changed"] and not scheduler.api.asked("POST")
    assert send(db=wanted)["services"] == ["db"] and scheduler.nodes_of(db) == wanted
    assert len(before.intersection(task["ID"] for task in scheduler.swarm.tasks)) == untouched
    assert db["Spec"] == db["PreviousSpec"] == spec and not send(db=wanted)["changed"]


def test_a_pin_to_the_wrong_node_is_replaced_and_the_decision_is_recorded(scheduler, send):
    db = scheduler.add(api_service("db", "node.hostname==m1"), "m1")
    send(db=["w1"], constraints=["node.id==id-w1"])
    assert scheduler.nodes_of(db) == ["w1"]
    assert db["Spec"]["TaskTemplate"]["Placement"]["Constraints"] == ["node.id==id-w1"]
    assert list(scheduler.swarm.nodes["id-w1"]["Spec"]["Labels"]) == ["quorate.swarm.data.db.1"]


class Killed(BaseException):
    pass


@pytest.mark.parametrize("now", [["w1", "m1"], ["w2", "w1"]])
def test_a_run_that_is_killed_at_any_write_is_finished_by_the_next(scheduler, send, api, now):
    for survived in itertools.count():
        name = f"db{survived}"
        db = scheduler.add(api_service(name, replicas=2), *now)
        spec, path, writes = copy.deepcopy(db["Spec"]), f"POST /services/{db['ID']}/update", itertools.count()

        def dying(request, update=api.answers[path], writes=writes, survived=survived):
            if next(writes) == survived:
                raise Killed
            return update(request)

        api.answers[path] = dying
        try:
            send(**{name: ["w1", "w2"]})
            break
        except Killed:
            assert not send(**{name: ["w1", "w2"]}).get("failed")
        assert (scheduler.nodes_of(db), db["Spec"]) == (["w1", "w2"], spec)
    assert survived >= 3


def test_a_service_that_does_not_start_stays_with_its_data_and_the_others_return(scheduler, send):
    db, other = scheduler.add(api_service("db"), "m1"), scheduler.add(api_service("other"), "m1")
    scheduler.failing["db"] = "No such image"
    assert "No such image" in send(db=["w1"], other=["w2"])["msg"]
    assert (scheduler.nodes_of(db), scheduler.nodes_of(other)) == (["w1"], ["w2"])
    assert "node.id!=id-m1" in db["Spec"]["TaskTemplate"]["Placement"]["Constraints"]


@pytest.mark.parametrize(
    ("service", "nodes"),
    [
        (api_service("db"), ["nowhere"]),
        (api_service("db"), ["w1", "w2"]),
        (api_service("db", mode={"Global": {}}), ["w1"]),
        (api_service("db", labels={"quorate.swarm.restoring": "{}"}), ["w1"]),
    ],
)
def test_refusals_change_nothing(scheduler, send, service, nodes):
    scheduler.add(service, "m1")
    assert send(db=nodes)["error"] == "refused" and not scheduler.api.asked("POST")


@pytest.mark.parametrize("policy", [{"Condition": "none"}, {"Condition": "any", "MaxAttempts": 1}])
def test_a_task_that_swarm_leaves_down_is_started_on_its_node(scheduler, send, policy):
    service = api_service("db", replicas=2)
    service["Spec"]["TaskTemplate"]["RestartPolicy"] = policy
    db = scheduler.add(service, "w2", "w1")
    spec = copy.deepcopy(db["Spec"])
    scheduler.swarm.tasks[0].update(Status={"State": "failed"}, DesiredState="shutdown")
    assert send(db=["w2", "w1"])["services"] == ["db"]
    running = {task["Slot"]: task["NodeID"] for task in scheduler.swarm.tasks if task["Status"]["State"] == "running"}
    assert (running, db["Spec"]) == ({1: "id-w2", 2: "id-w1"}, spec)
