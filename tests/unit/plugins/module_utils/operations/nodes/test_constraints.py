# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes.constraints import carry_over
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_rules import succession
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.hold_label import (
    Hold,
    with_hold,
    without_hold,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.replaced_constraints import with_node_replaced
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_service, api_task

JOB = {"ReplicatedJob": {"TotalCompletions": 1}}


def carry(api, service, *tasks, check=False):
    def update(request):
        service.update(PreviousSpec=service["Spec"], Spec=request.body)
        return [200, {}]

    path = f"/services/{service['ID']}"
    api.answers.update(
        {
            "/services": [200, [service]],
            path: [200, service],
            f"POST {path}/update": update,
            "/tasks": [200, list(tasks)],
            "/nodes": [200, [api_node("old"), api_node("new")]],
        }
    )
    return carry_over(Engine(), Node.from_api(api_node("new")), ["id-old"], check=check, timeout=1)


def constraints(spec):
    return spec["TaskTemplate"]["Placement"]["Constraints"]


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("node.id==id-old", "node.id==id-new"),
        ("node.id != id-old", "node.id != id-new"),
        (" Node.ID\t== ID-OLD ", " Node.ID\t== id-new "),
    ],
)
def test_every_spelling_is_carried_over_once(api, before, after):
    others = ["node.labels.node.id==id-old", "node.id!=id-older"]
    service = api_service("db", before, *others)
    assert carry(api, service, check=True)[0]
    assert api.asked("POST") == []
    assert carry(api, service)[0]
    assert constraints(service["Spec"]) == [after, *others]
    assert len(api.asked("POST")) == 1, "a second write would leave a pending task unscheduled"
    assert carry(api, service) == (False, [])


@pytest.mark.parametrize(
    ("service", "state", "reason"),
    [
        (api_service("x", "node.id==id-old", mode=JOB), "complete", "run the job again"),
        (api_service("x", "node.id!=id-old", mode=JOB), "running", "run the job again"),
        (
            api_service("x", "node.id==id-old", mode={"ReplicatedJob": {"TotalCompletions": 5}}),
            "pending",
            "run the job again",
        ),
        (api_service("x", "node.id!=id-old", update="paused"), "running", "resume its paused rollout"),
    ],
)
def test_an_update_with_side_effects_is_left_to_the_user(api, service, state, reason):
    changed, (line,) = carry(api, service, api_task("x", "", state=state))
    assert not changed
    assert api.asked("POST") == []
    assert f"{reason}. To change it: docker service update --constraint-rm" in line


def test_a_job_that_could_never_finish_is_carried_over(api):
    service = api_service("x", "node.id==id-old", mode=JOB)
    carry(api, service, api_task("x", "", state="pending", desired="complete"))
    assert constraints(service["Spec"]) == ["node.id==id-new"]


def test_a_hold_moves_to_the_new_node_and_can_be_undone_there():
    spec = api_service("db", "node.role==worker")["Spec"]
    held = with_hold(spec, Hold("id-old", "2026-01-01T00:00:00Z", constraints=("node.id==id-old",)))
    moved = with_node_replaced(held, ["id-old"], "id-new")
    assert constraints(moved) == ["node.role==worker", "node.id==id-new"]
    assert Hold.of(moved["Labels"]).node == "id-new"
    assert constraints(without_hold(moved)) == ["node.role==worker"]


@pytest.mark.parametrize("availability", ["active", "pause", "drain"])
def test_a_node_that_joined_paused_gets_the_availability_of_the_former_one(availability):
    new = Node.from_api(api_node("new", availability="pause"))
    old = Node.from_api(api_node("old", availability=availability, state="down"))
    assert succession([new, old], new, ["id-old"]) == ({"Availability": availability, "Labels": {}}, [old])


@pytest.mark.parametrize(("state", "desired", "replicas"), [("complete", "shutdown", 0), ("pending", "running", 1)])
def test_a_scheduled_job_follows_its_node_without_an_extra_run(api, state, desired, replicas):
    service = api_service("report", "node.id==id-old", labels={"swarm.cronjob.enable": "true"})
    service["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": "none"}
    assert carry(api, service, api_task("report", "old", state=state, desired=desired))[0]
    assert constraints(service["Spec"]) == ["node.id==id-new"]
    assert service["Spec"]["Mode"]["Replicated"]["Replicas"] == replicas
