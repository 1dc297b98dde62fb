# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is reported, advised and planned for services with local data. Docker's messages are from engine 28.5."""

from __future__ import annotations

import dataclasses
import shlex

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.task_problems import TaskProblem
from ansible_collections.quorate.swarm.plugins.module_utils.results.info import ServiceInfo, WorkloadInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.bring_nodes_back.data_return import (
    plan_send_back,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.checks import overrides, services
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications import data, task_causes
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.check import (
    ApplicationComparison,
    Expected,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.observation import Observation
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.recovery.outage import moved_in_outage
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node
from ansible_collections.quorate.swarm.tests.unit.hosts import info, play
from ansible_collections.quorate.swarm.tests.unit.task_history import History

CONSTRAINTS = "no suitable node (scheduling constraints not satisfied on 2 nodes)"


class Scene(History):
    def __init__(self, *visits, constraints=(), drained=(), **more):
        super().__init__(hosts=("m1", "w1", "w2"), **more)
        self.constraints, self.drained = list(constraints), drained
        self.visit(visits)

    def _place(self, node_id, host, is_up):
        availability = "drain" if host in self.drained else "active"
        state = "ready" if is_up else "down"
        return SchedulerNode.from_api(api_node(host, state=state, availability=availability, labels=self.labels[host]))

    def infos(self):
        workloads, hosts = self.workloads(), self.hosts()
        workloads.services[0]["Spec"]["TaskTemplate"]["Placement"] = {"Constraints": self.constraints}
        found = {}
        for node_id, storage in hosts.items():
            host = node_id.removeprefix("id-")
            applications = {"storage": encode(storage), "local_networks": [{"name": "lan", "subnets": ["10.9.0.0/16"]}]}
            found[host] = info(host, "manager" if host == "m1" else "worker", applications=applications)
        found["m1"].update(nodes=encode(list(workloads.nodes.values())), workloads=encode(WorkloadInfo.of(workloads)))
        found["m1"]["applications"]["history"] = encode(self.tasks)
        found["m1"]["networks"] = [
            {"id": "n1", "name": "front", "subnets": ["10.8.0.0/24"]},
            {"id": "n2", "name": "back", "subnets": ["10.9.1.0/24"]},
        ]
        return found

    def seen(self):
        played = play(self.infos())
        return Observation(played, swarms_of(played.infos)[0])

    def remedy(self, error, state="pending", **more):
        return task_causes.remedy(self.seen(), SERVICE, cause(error, state, **more))


SERVICE = ServiceInfo("id-db", "db", "replicated", 1, 0, False)


def cause(error, state, node_ids=(), networks=()):
    return TaskProblem("id-db", state, error, 1, list(node_ids), 90, list(networks))


def test_a_task_that_has_left_its_data_is_an_error_that_names_both_nodes_and_both_ways_out():
    (problem,) = data.problems(Scene("w1", "w2").seen())
    assert (problem.key, problem.severity, problem.service) == (("task_left_data", "db.1"), "error", "db")
    assert "on w2" in problem.message and problem.message.endswith("on w1")
    assert "bring_nodes_back -e bring_nodes_back_send_back=db" in problem.remedy
    assert "--label-add quorate.swarm.data.db.1=" in problem.remedy and problem.remedy.endswith(" w2")


@pytest.mark.parametrize("scene", [Scene("w1", "w1"), Scene("w1", "w2", "w1"), Scene("w1", "w2").label("w2")])
def test_a_task_that_has_stayed_returned_or_was_accepted_is_no_problem(scene):
    assert data.problems(scene.seen()) == []


@pytest.mark.parametrize(("is_inspected", "kind"), [(True, "task_left_data"), (False, "task_may_have_left_data")])
@pytest.mark.parametrize(("state", "moved"), [("locked", ["db"]), ("manager", [])])
def test_the_run_that_brings_the_quorum_back_answers_for_a_move(is_inspected, kind, state, moved):
    scene = Scene("w1", "m1")
    scene.uninspected = set() if is_inspected else {"w1"}
    assert [problem.kind for problem in data.problems(scene.seen())] == [kind]
    assert moved_in_outage(play({"m1": info("m1", state)}, task_results={"now_running": scene.infos()})) == moved


@pytest.mark.parametrize(("is_inspected", "fails"), [(True, True), (False, False)])
def test_a_restore_fails_for_a_task_that_has_left_its_data_and_warns_of_a_suspicion(is_inspected, fails):
    """A restore has no earlier state to compare with, and many swarms have an unused volume on another node."""
    scene = Scene("w1", "m1")
    scene.uninspected = set() if is_inspected else {"w1"}
    judged = ApplicationComparison(scene.seen(), None, Expected(all_services=True)).judged()
    assert [each.fails for each in judged if each.problem.subject == "db.1"] == [fails]


def test_the_advice_to_pin_names_the_node_id_and_never_the_empty_volume():
    (at_home,) = services.check_local_data(Scene("w1").seen())
    assert "docker service update --constraint-add node.id==id-w1 db" in at_home.remedy
    (left,) = services.check_local_data(Scene("w1", "w2").seen())
    assert "on w1" in left.what and "--constraint-add" not in left.remedy


@pytest.mark.parametrize(
    ("scene", "state", "command"),
    [
        (Scene("w1", constraints=["node.hostname==w1"], drained=["w1"]), "drained", "--availability active w1"),
        (Scene("w1", constraints=["node.hostname==w1"]).stop("w1"), "down", "quorate.swarm.bring_nodes_back"),
        (Scene("w1", constraints=["node.labels.disk == ssd"]), "does not meet", "--label-add disk=ssd w1"),
        (
            Scene("w1", constraints=["node.hostname==old"]),
            "its host name is w1",
            "--constraint-add node.id==id-w1 --constraint-rm node.hostname==old db",
        ),
    ],
)
def test_a_service_that_waits_for_its_node_is_given_that_node_back(scene, state, command):
    remedy = scene.start("").remedy(CONSTRAINTS)
    assert "volume data on w1" in remedy and state in remedy and remedy.endswith(command)


UNAVAILABLE = "no suitable node (3 nodes not available for new tasks)"
ERRORS = [
    CONSTRAINTS,
    UNAVAILABLE,
    "no suitable node (insufficient resources on 2 nodes)",
    "no suitable node (host-mode port already in use on 2 nodes)",
    "no suitable node (max replicas per node limit exceed)",
    "no suitable node (unsupported platform on 2 nodes)",
    "No such image: nosuch:1",
    'invalid mount config for type "bind": bind source path does not exist: /nope',
    "could not find an available IP while allocating VIP",
    "invalid pool request: Pool overlaps with other one on this address space",
]


@pytest.mark.parametrize("error", ERRORS)
def test_no_remedy_replaces_a_task_without_pinning_it_to_its_data(error):
    single, spread = Scene("w1").start("").remedy(error), Scene("w1").start("w2", slot=2).start("").remedy(error)
    assert single.count("docker service update") == single.count(
        "docker service update --constraint-add node.id==id-w1"
    )
    assert "docker service update" not in spread
    assert not any(word in single + spread for word in ("--constraint-rm", "--mount-rm", "service scale"))


@pytest.mark.parametrize(("drained", "is_replaced"), [((), True), (("w1",), False)])
def test_a_task_that_waits_although_its_node_is_back_is_replaced(drained, is_replaced):
    scene = Scene("w1", constraints=["node.hostname==w1"], drained=drained).start("")
    assert scene.remedy(UNAVAILABLE).endswith("--force db") is is_replaced


@pytest.mark.parametrize(("wanted", "is_replaced"), [("w1", True), ("w9", False)])
def test_a_task_that_waits_although_a_node_meets_its_constraints_again_is_replaced(wanted, is_replaced):
    scene = Scene("w1", constraints=[f"node.hostname=={wanted}"]).start("")
    assert scene.remedy(CONSTRAINTS).endswith("--force db") is is_replaced


def test_an_overlap_with_a_network_of_the_node_names_both_networks():
    scene, error = Scene("w1"), "invalid pool request: Pool overlaps with other one on this address space"
    problem = cause(error, "rejected", ["id-w1"], ["n1", "n2"])
    text = task_causes.describe(scene.seen(), [problem])
    assert "back (10.9.1.0/24)" in text and "lan (10.9.0.0/16) of w1" in text and "front" not in text
    assert "--network-rm back " in task_causes.remedy(scene.seen(), SERVICE, problem)


def test_a_leftover_vxlan_interface_is_deleted_on_its_host():
    remedy = Scene("w1").remedy("error creating vxlan interface: file exists", "rejected", node_ids=["id-w1"])
    words = shlex.split(remedy[remedy.index("ansible ") :])
    assert words[1] == "w1" and "ip link delete" in words[-1]


@pytest.mark.parametrize(("constraints", "replaced"), [([], None), (["node.hostname==w2"], ["node.id==id-w1"])])
def test_a_named_service_is_sent_back_and_the_other_copy_is_named(constraints, replaced):
    plan = plan_send_back(Scene("w1", "w2", constraints=constraints).seen(), ["db"])
    assert encode(plan.services) == [{"id": "id-db", "tasks": [{"slot": 1, "node": "id-w1"}], "constraints": replaced}]
    assert not plan.refused and "on w2" in plan.left_behind[0]


@pytest.mark.parametrize(
    ("scene", "name", "is_refused"),
    [
        (Scene("w1"), "db", False),
        (Scene("w1", "w2"), "typo", True),
        (Scene("w1", "w2").stop("w1"), "db", True),
        (Scene("w1", "w2", drained=["w1"]), "db", True),
        (Scene("w1", "w2", constraints=["node.hostname!=w1"]), "db", True),
    ],
)
def test_a_task_is_not_stopped_unless_it_can_start_on_its_data(scene, name, is_refused):
    plan = plan_send_back(scene.seen(), [name])
    assert (plan.services, bool(plan.refused)) == ([], is_refused)


def test_an_interrupted_move_is_reported_and_finished():
    scene = Scene("w1", "w2").scale_to_zero()
    scene.mode = {"Replicated": {"Replicas": 0}}
    scene.service_labels["quorate.swarm.placing"] = '{"version":1,"replicas":1,"placement":{},"nodes":{"1":"id-w1"}}'
    assert [finding.id for finding in overrides.check_temporary_changes(scene.seen())] == ["temporary_change_left"]
    (request,) = plan_send_back(scene.seen(), ["db"]).services
    assert list(map(dataclasses.astuple, request.tasks)) == [(1, "id-w1")]


def test_a_run_answers_for_a_move_although_it_has_inspected_the_woken_swarm_again():
    after = play({"m1": info("m1")}, task_results={"now_running": Scene("w1", "m1").infos()})
    assert moved_in_outage(after, woken=["blue"]) == ["db"]
