# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import copy
import json
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.operations.moving import handover
from ansible_collections.quorate.swarm.plugins.module_utils.operations.workloads.hold import release_leftovers
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_handover, swarm_hold
from ansible_collections.quorate.swarm.tests.unit.fake_engine import (
    FakeSwarm,
    api_info,
    api_node,
    api_service,
    api_task,
    managers,
)
from ansible_collections.quorate.swarm.tests.unit.fake_scheduler import FakeScheduler

LABEL = "quorate.swarm.move"
FIRST_VERSION, MOVE = (
    json.loads((Path(__file__).parents[4] / f"fixtures/move-label-{n}.json").read_text()) for n in (1, 2)
)


class Swarm:
    def __init__(self, api, run_module):
        self.scheduler = FakeScheduler(
            FakeSwarm([*managers(1), api_node("w1"), api_node("w2")], lag=0).install(api), api
        )
        mounts = [{"Type": "volume", "Source": "db", "Target": "/data"}]
        self.db = self.scheduler.add(api_service("db", "node.hostname==w1", container={"Mounts": mounts}))
        self.original, self.spec, self._run_module = copy.deepcopy(self.db["Spec"]), {"Labels": {}}, run_module
        self.nodes = self.scheduler.swarm.nodes
        api.answers["GET /swarm"] = api.answers["/swarm"] = lambda dummy: [
            200,
            {"ID": "blue", "Version": {"Index": 1}, "Spec": self.spec},
        ]
        api.answers["POST /swarm/update"] = lambda request: [200, self.spec.update(request.body)]

    def take(self, *states, **options):
        """All but the last step must succeed."""
        result = {}
        for state in states:
            assert not result.get("failed"), result["msg"]
            result = self._run_module(swarm_data_handover.main, **{"state": state, "move": MOVE, **options})
        return result

    def with_companion(self, activity, *, read_only=False, **template):
        """Add a second user of the volume. Returns it, and the move of both."""
        mounts = [{"Type": "volume", "Source": "db", "Target": "/data", "ReadOnly": read_only}]
        service = api_service("side", "node.hostname==w1", container={"Mounts": mounts, "Args": ["sh"]})
        service["Spec"]["TaskTemplate"].update(template)
        planned = {**MOVE["services"][0], "id": "id-side", "name": "side", "activity": activity}
        return self.scheduler.add(service), {**MOVE, "services": [*MOVE["services"], planned]}

    def deploy(self, spec):
        self.db["Spec"] = copy.deepcopy(spec)
        self.scheduler._reconcile(self.db)

    @property
    def runs_on(self):
        return self.scheduler.nodes_of(self.db)

    @property
    def record(self):
        return json.loads(self.spec["Labels"][LABEL])


@pytest.fixture
def swarm(api, clock, run_module, monkeypatch):
    monkeypatch.setattr(handover, "PROBATION", 0)
    monkeypatch.setattr(handover.time, "monotonic", clock.time)
    return Swarm(api, run_module)


def test_the_service_ends_on_the_target_with_only_its_constraint_changed(swarm):
    assert swarm.take("recorded", check=True)["changed"] and swarm.spec["Labels"] == {}
    assert swarm.take("recorded")["done"] and swarm.record == MOVE
    assert swarm.take("stopped", "verified")["notes"] == [] and swarm.runs_on == []
    assert swarm.take("started", "forgotten")["done"] and swarm.runs_on == ["w2"]
    swarm.original["TaskTemplate"]["Placement"]["Constraints"] = ["node.hostname==w2"]
    assert swarm.db["Spec"] == swarm.db["PreviousSpec"] == swarm.original and swarm.spec["Labels"] == {}
    assert set(swarm.nodes["id-w2"]["Spec"]["Labels"]) == {"quorate.swarm.home.db", "quorate.swarm.data.db.1"}


@pytest.mark.parametrize("fails_everywhere", [False, True])
def test_a_return_gives_the_service_its_spec_back(swarm, fails_everywhere):
    swarm.scheduler.failing["db"] = "unhealthy"
    assert swarm.take("recorded", "stopped", "verified", "started")["error"] == "update_failed"
    if not fails_everywhere:
        swarm.scheduler.failing.clear()
    assert bool(swarm.take("returning", "returned")["notes"]) is fails_everywhere
    assert (swarm.runs_on, swarm.db["Spec"], swarm.record["phase"]) == (["w1"], swarm.original, "done")
    assert swarm.nodes["id-w2"]["Spec"]["Labels"] == {}


def test_a_task_that_runs_only_briefly_is_not_healthy(swarm, api, monkeypatch):
    def ever_new(request):
        for task in swarm.scheduler.swarm.tasks:
            task["ID"] += "+"
        return swarm.scheduler._list_tasks(request)

    monkeypatch.setattr(handover, "PROBATION", 10)
    api.answers["/tasks"] = ever_new
    assert "has not run for 10 s" in swarm.take("recorded", "stopped", "verified", "started")["msg"]


def test_a_target_that_is_down_is_not_a_failure_of_the_task(swarm):
    swarm.scheduler.failing["db"], swarm.nodes["id-w2"]["Status"]["State"] = "silent", "down"
    assert swarm.take("recorded", "stopped", "verified", "started")["error"] == "unsettled"


def test_a_deployment_during_the_stop_is_stopped_and_named(swarm, unpinned):
    swarm.take("recorded", "stopped", move=unpinned)
    swarm.deploy(swarm.original)
    assert swarm.take("verified")["done"] and swarm.runs_on == []
    assert swarm.take("started")["move"]["strays"] == [
        {"service": "db", "node": "id-m1", "hostname": "m1", "data": ["volume db"]}
    ]


@pytest.mark.parametrize("constraints", [["node.hostname==w1"], ["node.hostname==m1"], []])
@pytest.mark.parametrize("deployments", [1, 99])
def test_a_deployment_after_the_start_does_not_send_the_service_back(swarm, api, monkeypatch, constraints, deployments):
    deployed, remaining = copy.deepcopy(swarm.original), list(range(deployments))
    deployed["TaskTemplate"]["Placement"] = {"Constraints": constraints}

    def list_and_deploy(request):
        answer = copy.deepcopy(swarm.scheduler._list_tasks(request))
        if "filters" not in request.params and swarm.runs_on == ["w2"] and remaining:
            remaining.pop()
            swarm.deploy(deployed)
        return answer

    monkeypatch.setattr(handover, "PROBATION", 1)
    api.answers["/tasks"] = list_and_deploy
    result = swarm.take("recorded", "stopped", "verified", "started")
    if deployments == 1:
        assert "the move set them again" in result["notes"][0] and swarm.runs_on == ["w2"]
        assert swarm.db["Spec"]["TaskTemplate"]["Placement"] == {"Constraints": ["node.hostname==w2"]}
    else:
        assert result["error"] == "unsettled" and swarm.take("returning")["error"] == "refused"


def test_a_deployment_before_an_interrupted_cleanup_is_undone(swarm):
    swarm.take("recorded", "stopped", "verified", "started")
    swarm.deploy(swarm.original)
    assert swarm.take("recorded", move=swarm.record)["done"] and swarm.runs_on == ["w2"]


def test_a_task_that_a_deployment_started_on_the_copy_makes_it_current(swarm):
    swarm.take("recorded", "stopped", "verified")
    swarm.original["TaskTemplate"]["Placement"] = {"Constraints": ["node.hostname==w2"]}
    swarm.deploy(swarm.original)
    swarm.scheduler.failing["db"] = "unhealthy"
    assert swarm.take("verified", "started")["error"] == "unsettled"
    assert swarm.take("returning")["error"] == "refused"


def test_only_the_user_goes_back_once_a_task_has_run_well(swarm):
    dummy, move = swarm.with_companion("running")
    swarm.scheduler.failing["side"] = "unhealthy"
    assert swarm.take("recorded", "stopped", "verified", "started", move=move, wait_timeout=2)["error"] == "unsettled"
    assert "move_data_discard_writes" in swarm.take("returning")["msg"] and swarm.runs_on == ["w2"]
    swarm.scheduler.failing.clear()
    assert swarm.take("returning", "returned", discard_writes=True)["done"] and swarm.runs_on == ["w1"]


def test_a_reader_that_runs_well_does_not_keep_a_failing_writer_on_the_target(swarm):
    dummy, move = swarm.with_companion("running", read_only=True)
    swarm.scheduler.failing["db"] = "unhealthy"
    assert (
        swarm.take("recorded", "stopped", "verified", "started", move=move, wait_timeout=2)["error"] == "update_failed"
    )
    assert swarm.take("returning")["done"]


@pytest.mark.parametrize("activity", ["resting", "failing", "never started"])
def test_a_service_that_did_not_run_moves_and_is_not_waited_for(swarm, activity):
    swarm.scheduler.failing["side"] = "no such image"
    side, move = swarm.with_companion(activity)
    assert swarm.take("recorded", "stopped", "verified", "started", move=move)["done"]
    assert swarm.scheduler.nodes_of(side) == ["w2"] and not side["Spec"]["Labels"]


@pytest.mark.parametrize("planned", ["finished", "running"])
@pytest.mark.parametrize("succeeds", [False, True])
def test_a_finished_job_gets_no_new_task(swarm, planned, succeeds):
    side, move = swarm.with_companion(planned, RestartPolicy={"Condition": "none"})
    swarm.scheduler.swarm.tasks[-1].update(Status={"State": "complete"}, DesiredState="shutdown")
    before = copy.deepcopy(side)
    ending = ["started"] if succeeds else ["returning", "returned"]
    assert swarm.take("recorded", "stopped", "verified", *ending, move=move)["done"]
    if succeeds:
        assert side["Spec"]["TaskTemplate"]["Placement"] == {"Constraints": ["node.hostname==w2"]}
        assert swarm.scheduler.nodes_of(side) == []
    else:
        assert side == before


@pytest.mark.parametrize("taken", [1, 2, 3])
def test_a_record_of_the_first_version_is_finished(swarm, taken):
    states = ["recorded", "stopped", "verified", "started", "forgotten"]
    swarm.take(*states[:taken])
    move = {**FIRST_VERSION, "phase": swarm.record["phase"]}
    swarm.spec["Labels"][LABEL] = json.dumps(move)
    assert swarm.take("recorded", *states[taken:], move=move)["done"] and swarm.runs_on == ["w2"]


@pytest.mark.parametrize(
    ("change", "message"),
    [
        (lambda swarm: swarm.db["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"].clear(), "its mounts"),
        (lambda swarm: swarm.db["Spec"]["TaskTemplate"]["Placement"]["Constraints"].clear(), "its constraints"),
        (lambda swarm: swarm.db["Spec"]["Labels"].update({"quorate.swarm.scaled": "1/2"}), "another operation"),
        (lambda swarm: swarm.scheduler.swarm.tasks[0].update(NodeID="id-m1"), "Swarm has moved"),
        (lambda swarm: swarm.scheduler.swarm.services.clear(), "removed"),
    ],
)
def test_a_service_that_has_changed_during_the_copy_is_not_stopped(swarm, change, message):
    swarm.take("recorded")
    change(swarm)
    assert message in swarm.take("stopped")["msg"] and swarm.runs_on and swarm.record == MOVE


def test_a_step_out_of_turn_is_refused(swarm):
    assert "another run" in swarm.take("recorded", "started")["msg"]
    assert "has not finished" in swarm.take("recorded", move={**MOVE, "id": "move-2"})["msg"]
    assert "another run" in swarm.take("stopped", "recorded")["msg"]
    assert "another run" in swarm.take("returning", "verified")["msg"]
    assert swarm.take("returned", keep_copy=True)["done"] and swarm.record == MOVE
    swarm.spec["Labels"][LABEL] = json.dumps({**MOVE, "version": 3})
    assert "newer release" in swarm.take("forgotten")["msg"] and swarm.record["version"] == 3


@pytest.fixture
def unpinned(swarm):
    swarm.original["TaskTemplate"]["Placement"] = {}
    swarm.deploy(swarm.original)
    return {**MOVE, "services": [{**MOVE["services"][0], "former_constraints": []}]}


def test_an_unpinned_service_cannot_leave_its_data_during_the_copy(swarm, unpinned):
    tasks = copy.deepcopy(swarm.scheduler.swarm.tasks)
    assert swarm.take("recorded", "recorded", move=unpinned)["done"] and swarm.scheduler.swarm.tasks == tasks
    assert swarm.db["Spec"]["TaskTemplate"]["Placement"] == {"Constraints": ["node.id==id-w1"]}
    assert swarm.take("stopped", "verified", "started", move=unpinned)["done"] and swarm.runs_on == ["w2"]
    swarm.original["TaskTemplate"]["Placement"] = {"Constraints": ["node.hostname==w2"]}
    assert swarm.db["Spec"] == swarm.original


def test_a_cancellation_releases_the_hold(swarm, unpinned):
    assert swarm.take("recorded", "returning", "returned", move=unpinned)["notes"] == []
    assert swarm.db["Spec"] == swarm.db["PreviousSpec"] == swarm.original and swarm.runs_on == ["w1"]


def test_a_backup_releases_the_hold_only_after_a_cancellation_and_the_return_of_the_source(swarm, unpinned):
    swarm.take("recorded", move=unpinned)
    assert release_leftovers(Engine(), timeout=1, here="id-w1") == []
    swarm.nodes["id-w1"]["Status"]["State"] = "down"
    assert "stays held" in swarm.take("returning", "returned", move=unpinned)["notes"][0]
    assert swarm.db["Spec"]["TaskTemplate"]["Placement"] == {"Constraints": ["node.id==id-w1"]}
    swarm.nodes["id-w1"]["Status"]["State"] = "ready"
    assert release_leftovers(Engine(), timeout=1, here="id-w1") and swarm.db["Spec"] == swarm.original


@pytest.mark.parametrize("force", [False, True])
def test_a_stop_of_the_engine_of_the_source_leaves_the_hold_to_the_move(swarm, unpinned, run_module, force):
    swarm.take("recorded", move=unpinned)
    assert not run_module(swarm_hold.main, node="w1", state="present").get("failed")
    assert run_module(swarm_hold.main, node="w1", state="absent", force=force)["services"] == []
    assert swarm.db["Spec"]["TaskTemplate"]["Placement"] == {"Constraints": ["node.id==id-w1"]}
    assert swarm.take("returning", "returned", move=unpinned)["done"] and swarm.db["Spec"] == swarm.original


@pytest.mark.parametrize("states", [["recorded"], ["recorded", "stopped"], ["recorded", "stopped", "verified"]])
def test_a_maintenance_that_has_begun_meanwhile_halts_the_move(swarm, states):
    swarm.take(*states[:-1])
    before = copy.deepcopy([swarm.spec, swarm.db["Spec"]])
    swarm.nodes["id-m1"]["Spec"]["Labels"]["quorate.swarm.maintenance"] = f"manager active {moment_text()} run"
    assert "maint" in swarm.take(states[-1])["msg"]
    assert [swarm.spec, swarm.db["Spec"]] == before


def test_the_record_of_a_move_that_begins_at_the_same_moment_is_not_overwritten(swarm, monkeypatch):
    update = Engine.update_swarm

    def overtaken(*arguments, **options):
        swarm.spec["Labels"][LABEL] = json.dumps({**MOVE, "id": "other"})
        return update(*arguments, **options)

    monkeypatch.setattr(Engine, "update_swarm", overtaken)
    assert swarm.take("recorded")["error"] == "unsettled"
    assert swarm.record["id"] == "other"


def test_a_task_that_runs_on_the_target_after_the_wait_prevents_the_return(swarm, api):
    swarm.scheduler.failing["db"] = "unhealthy"
    assert swarm.take("recorded", "stopped", "verified", "started")["error"] == "update_failed"
    late = {**api_task("db", "w2"), "Spec": swarm.db["Spec"]["TaskTemplate"]}
    late["Status"]["Timestamp"] = late["CreatedAt"]
    api.answers["/tasks"] = [200, [late]]
    assert "the target has the current data" in swarm.take("returning")["msg"]


def test_check_mode_fails_on_a_locked_manager(swarm):
    swarm.scheduler.swarm.info = api_info(state="locked")
    assert swarm.take("recorded", check=True)["error"] == "locked"


def test_a_return_is_not_done_while_a_failing_service_could_leave_its_data(swarm, unpinned):
    swarm.take("recorded", "stopped", "returning", move=unpinned)
    swarm.scheduler.failing["db"] = "unhealthy"
    assert swarm.take("returned", move=unpinned)["error"] == "update_failed"
    assert swarm.record["phase"] != "done"


def test_a_copy_is_not_accepted_for_a_service_that_was_deployed_with_another_volume(swarm):
    swarm.take("recorded", "stopped")
    swarm.original["TaskTemplate"]["ContainerSpec"]["Mounts"][0]["Source"] = "other"
    swarm.deploy(swarm.original)
    assert "since the plan was made" in swarm.take("verified")["msg"]
    assert swarm.record["phase"] == "stopped"
