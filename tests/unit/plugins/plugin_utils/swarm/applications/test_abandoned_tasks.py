# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers that Swarm leaves down, as after a power failure, get a command that starts them on their data."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bring_nodes_back.data_return import (
    plan_send_back,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications import tasks
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.observation import Observation
from ansible_collections.quorate.swarm.tests.unit.application_swarms import healthy_swarm, play_of

NEVER = {"Condition": "none"}
ENDINGS = [
    (NEVER, "failed"),
    (NEVER, "shutdown"),
    ({"Condition": "any", "MaxAttempts": 3}, "failed"),
    ({"Condition": "on-failure"}, "complete"),
]


def swarm_with_ended_task(policy, state, shape, purpose="server"):
    """The task of s1 on n1 has ended. A spread or global service still runs on n0."""
    results = healthy_swarm(2, 2)
    manager = results["n0"]
    facts = manager["applications"]
    spec = manager["workloads"]["services"][1]["Spec"]
    spec["Purpose"] = purpose
    spec["TaskTemplate"]["RestartPolicy"] = policy
    manager["workloads"]["jobs"] = ["id-s1"] if purpose == "job" else []
    ended = facts["history"][1]
    other = {**ended, "id": "other", "node_id": "id-n0", "slot": 2}
    ended.update(state=state, desired="shutdown")
    del manager["workloads"]["tasks"][1], facts["running"][1]
    manager["services"][1]["running"] = 0
    if shape == "stateless":
        spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = []
    if shape == "spread":
        spec["Mode"]["Replicated"]["Replicas"] = 2
        manager["services"][1].update(running=1, desired=2)
    if shape == "global":
        spec["Mode"] = {"Global": {}}
        manager["services"][1].update(running=1, mode="global")
        ended["slot"] = other["slot"] = 0
    if shape in ("spread", "global"):
        manager["workloads"]["tasks"].append(other)
        facts["history"].append(other)
        facts["running"].append("other")
        facts["local_tasks"].append("other")
        facts["storage"]["volumes"].append("s1")
    return results


def observed(results):
    play = play_of(results, results)
    (swarm,) = swarms_of(play.infos)
    return Observation(play, swarm)


@pytest.mark.parametrize(("policy", "state"), ENDINGS)
@pytest.mark.parametrize(
    ("shape", "command"),
    [
        ("stateless", "docker service update --force s1"),
        ("global", "docker service update --force s1"),
        ("one node", "docker service update --constraint-add node.id==id-n1 --force s1"),
        ("spread", "quorate.swarm.bring_nodes_back -e bring_nodes_back_send_back=s1"),
    ],
)
def test_the_remedy_starts_it(policy, state, shape, command):
    (problem,) = tasks.problems(observed(swarm_with_ended_task(policy, state, shape)))
    assert command in problem.remedy
    assert problem.remedy.count("--force") == command.count("--force")
    assert problem.message.startswith("1 of 2" if shape in ("global", "spread") else "0 of 1")


@pytest.mark.parametrize(("policy", "purpose"), [({"Condition": "any"}, "server"), (NEVER, "job")])
def test_neither_a_job_nor_a_task_that_swarm_restarts_gets_that_remedy(policy, purpose):
    (problem,) = tasks.problems(observed(swarm_with_ended_task(policy, "failed", "stateless", purpose)))
    assert "--force" not in problem.remedy


def test_a_global_task_is_not_missed_on_a_node_that_may_not_run_it():
    results = swarm_with_ended_task(NEVER, "shutdown", "global")
    template = results["n0"]["workloads"]["services"][1]["Spec"]["TaskTemplate"]
    template["Placement"] = {"Constraints": ["node.role==manager"]}
    assert tasks.problems(observed(results)) == []


def test_sending_back_starts_each_replica_on_its_data():
    plan = plan_send_back(observed(swarm_with_ended_task(NEVER, "failed", "spread")), ["s1"])
    (request,) = encode(plan.services)
    assert request["tasks"] == [{"slot": 1, "node": "id-n1"}, {"slot": 2, "node": "id-n0"}]
    assert "Will start s1.1 on n1" in plan.lines[0] and "will restart too" in plan.lines[1]
