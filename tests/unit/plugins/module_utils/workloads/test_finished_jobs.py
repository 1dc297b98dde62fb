# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.results.info import WorkloadInfo
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.finished_jobs import (
    finished_jobs,
    global_reruns,
    reruns_after_removal,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.impact import Event, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.hold_label import HOLD, Hold
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.replaced_constraints import constraints_on
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_service, api_task
from ansible_collections.quorate.swarm.tests.unit.workloads import database, workloads


def restarted(service, **policy):
    service["Spec"]["TaskTemplate"]["RestartPolicy"] = policy
    return service


@pytest.mark.parametrize("was_stopped_by_us", [False, True])
def test_the_constraint_of_a_finished_job_is_not_carried_over(was_stopped_by_us):
    task = api_task("seed", "w1", state="complete", desired="shutdown")
    labels = {HOLD: Hold("id-w1", "then", (task["ID"],)).label()} if was_stopped_by_us else {}
    swarm = workloads(
        [restarted(api_service("seed", "node.id==id-w1"), Condition="none")], [task], [api_node("w1", labels=labels)]
    )
    (constraint,) = constraints_on(["id-w1"], swarm.services, swarm.tasks, finished_jobs(swarm))
    assert bool(constraint.obstacle) is not was_stopped_by_us


def test_a_global_job_is_named_for_the_nodes_that_would_run_it():
    service = restarted(api_service("tune", "node.hostname!=m1", mode={"Global": {}}), Condition="none")
    swarm = workloads([service], [api_task("tune", "w1", slot=0, state="complete", desired="shutdown")])
    assert global_reruns(swarm, ["id-m1"]) == []
    assert "finished job tune again if w1 joins" in global_reruns(swarm, ["id-m1", "id-w1"])[0]
    service["Spec"]["Labels"]["swarm.cronjob.enable"] = "true"
    assert "resting job tune again" in global_reruns(dataclasses.replace(swarm), ["id-w1"])[0]


@pytest.mark.parametrize(("then", "warnings"), [([], 1), (["node.role==worker"], 0)])
def test_a_job_whose_constraints_have_changed_is_named_for_the_node_of_its_last_run(then, warnings):
    task = api_task("seed", "w1", state="complete", desired="shutdown")
    task["Spec"] = {"Placement": {"Constraints": then}}
    swarm = workloads([restarted(api_service("seed", "node.role==worker"), Condition="none")], [task])
    info = WorkloadInfo.of(swarm)
    on_controller = dataclasses.replace(swarm, tasks=info.tasks, activities=info.activities, anchors=info.anchors)
    assert reruns_after_removal(on_controller, ["id-m1"]) == []
    lines = reruns_after_removal(on_controller, ["id-w1"])
    assert len(lines) == warnings and all("docker service scale seed=0" in line for line in lines)


@pytest.mark.parametrize(("outcome", "seconds", "holds"), [("complete", 86400, []), ("failed", 5, [True])])
def test_a_service_that_does_not_run_is_no_outage(outcome, seconds, holds):
    tasks = [
        api_task("db", "w1", state=outcome, desired="shutdown"),
        api_task("db", "w1", state="ready", desired="ready"),
    ]
    impact = impact_of(workloads([restarted(database(), Delay=seconds * 10**9)], tasks), ["id-w1"], Event.MAINTAIN)
    assert impact.stranded == impact.interrupted == []
    assert [effect.hold.unawaited for effect in impact.effects] == holds
