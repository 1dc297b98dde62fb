# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which problems of the applications fail an operation."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications import expectations, phases
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.check import Expected
from ansible_collections.quorate.swarm.tests.unit.application_swarms import healthy_swarm, play_of

BELOW = "service_below_replicas"
Results = dict[str, dict[str, Any]]


def swarm(running: int = 1, desired: int = 1, label: str = "") -> Results:
    """Two nodes and two services. The arguments describe s1, which is on n1."""
    results = healthy_swarm(2, 2)
    results["n0"]["services"][1].update(running=running, desired=desired)
    if label:
        results["n0"]["workloads"]["services"][1]["Spec"]["Labels"][label] = "{}"
    return results


def verdict(before: Results, after: Results, **expected: Any) -> dict[str, bool]:
    """Whether each kind of problem fails the operation."""
    plan = phases.decide(play_of(before, after), Expected(**expected), may_wait=False)
    assert bool(plan.failures) is any(each.failed for each in plan.stats.problems)
    return {each.kind: each.failed for each in plan.stats.problems}


def test_a_healthy_swarm_is_not_awaited() -> None:
    plan = phases.decide(play_of(swarm(), swarm()), Expected(all_services=True), may_wait=True)
    assert (plan.steps, plan.stats) == ({}, phases.Statistics())


@pytest.mark.parametrize(
    ("before", "after", "fails"),
    [
        ((3, 3), (2, 3), True),
        ((2, 3), (1, 3), True),
        ((1, 3), (2, 3), False),
        ((0, 3), (0, 4), False),
        ((2, 3), (1, 2), False),
    ],
    ids=["new", "worse", "better", "a node has joined", "a node was drained"],
)
def test_fewer_running_tasks_are_worse(before: tuple[int, int], after: tuple[int, int], fails: bool) -> None:
    assert verdict(swarm(*before), swarm(*after)) == {BELOW: fails}


def test_what_was_broken_before_is_not_awaited() -> None:
    assert not phases.decide(play_of(swarm(0), swarm(0)), Expected(), may_wait=True).steps


@pytest.mark.parametrize(
    ("expected", "fails"),
    [
        ({}, False),
        ({"services": ["s0"]}, False),
        ({"services": ["s1"]}, True),
        ({"all_services": True}, True),
        ({"kinds": [BELOW]}, True),
        ({"all_services": True, "excused_services": {"s1": "its data is lost"}}, False),
    ],
)
@pytest.mark.parametrize("before", [{}, swarm(0)], ids=["unknown", "broken"])
def test_a_request_decides_where_nothing_got_worse(before: Results, expected: dict[str, Any], fails: bool) -> None:
    assert verdict(before, swarm(0), **expected) == {BELOW: fails}


def test_a_parked_service_is_named_without_failing() -> None:
    assert verdict({}, swarm(0, label="quorate.swarm.parked"), all_services=True) == {BELOW: False}


def ended(condition: str, state: str, desired: int = 1) -> Results:
    """The task of s1 has ended in this state, under this restart condition."""
    results = swarm(0, desired)
    manager = results["n0"]
    manager["workloads"]["services"][1]["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": condition}
    manager["workloads"]["services"][1]["Spec"]["Purpose"] = "server" if condition == "any" else "unclear"
    del manager["workloads"]["tasks"][1], manager["applications"]["running"][1]
    manager["applications"]["history"][1].update(state=state, desired="shutdown")
    return results


@pytest.mark.parametrize(
    ("after", "fails"),
    [
        (ended("none", "complete"), False),
        (ended("on-failure", "complete"), False),
        (ended("any", "complete"), True),
        (ended("none", "failed"), True),
        (ended("none", "complete", desired=2), True),
    ],
)
def test_a_one_shot_service_that_has_completed_does_not_fail_the_run(after: Results, fails: bool) -> None:
    assert verdict({}, after, services=["s1"]) == ({BELOW: True} if fails else {})


def test_a_service_that_ran_before_must_not_end_even_with_exit_status_0() -> None:
    assert verdict(swarm(), ended("on-failure", "complete")) == {BELOW: True}


def with_engine(results: Results, started: str) -> Results:
    results["n1"]["applications"]["engine_started"] = started
    return results


@pytest.mark.parametrize(("started", "expected"), [("Monday", {}), ("Tuesday", {BELOW: True})])
def test_a_task_may_complete_during_a_run_unless_its_engine_stops(started: str, expected: dict[str, bool]) -> None:
    assert verdict(with_engine(swarm(), "Monday"), with_engine(ended("none", "complete"), started)) == expected


def test_a_job_that_fails_during_a_run_is_only_named() -> None:
    before = swarm()
    before["n0"]["workloads"]["jobs"] = ["id-s1"]
    assert verdict(before, ended("none", "failed")) == {BELOW: False}


@pytest.mark.parametrize(
    ("earlier", "end", "started", "fails"),
    [
        ("failed", "failed", "Monday", False),
        ("shutdown", "failed", "Monday", True),
        ("failed", "shutdown", "Monday", True),
        ("failed", "failed", "Tuesday", True),
    ],
    ids=["crashes again", "first crash", "evicted", "engine restarted"],
)
def test_a_service_that_keeps_crashing_does_not_fail_the_run(earlier: str, end: str, started: str, fails: bool) -> None:
    before, after = with_engine(swarm(), "Monday"), with_engine(ended("any", end), started)
    history = before["n0"]["applications"]["history"]
    history.append({**history[1], "id": "old", "state": earlier, "desired": "shutdown"})
    after["n0"]["applications"]["history"][1].update(created="2026-02-01T00:00:00Z", since="2026-02-01T00:01:00Z")
    assert verdict(before, after) == {BELOW: fails}


@pytest.mark.parametrize(("name", "fails"), [("s1", False), ("s0", True)])
def test_a_problem_can_be_accepted_for_one_service(name: str, fails: bool) -> None:
    play = play_of(swarm(), swarm(0), swarm_accepted_findings=[f"{BELOW}:{name}"])
    assert bool(phases.decide(play, Expected(), may_wait=False).failures) is fails


def test_a_requested_service_must_exist_and_have_replicas() -> None:
    assert verdict({}, swarm(), services=["s9"]) == {"service_missing": True}
    assert verdict({}, swarm(0, 0), services=["s1"]) == {"service_stopped": True}
    assert verdict({}, swarm(0, 0), services=["s1"], may_have_no_replicas=True) == {}
    restoring = swarm(0, 0, label="quorate.swarm.restoring")
    assert verdict({}, restoring, services=["s1"], may_have_no_replicas=True) == {"service_stopped": True}


def moved() -> Results:
    """The task of s1 runs on n0, on a new volume. Its data is on n1."""
    results = swarm()
    applications = results["n0"]["applications"]
    (task,) = (each for each in applications["history"] if each["service_id"] == "id-s1")
    applications["history"].append({**task, "id": "old", "state": "failed", "desired": "shutdown"})
    for each in (task, results["n0"]["workloads"]["tasks"][1]):
        each.update(node_id="id-n0", created="2026-02-01T00:00:00Z")
    applications["local_tasks"].append(task["id"])
    applications["storage"]["volumes"].append("s1")
    return results


def test_a_task_that_leaves_its_data_fails_unless_that_is_allowed() -> None:
    assert verdict(swarm(), moved()) == {"task_left_data": True}
    assert verdict(moved(), moved()) == {"task_left_data": False}
    play = play_of(swarm(), moved(), swarm_allow_empty_volumes=True)
    plan = phases.decide(play, Expected(), may_wait=True)
    assert [(each.kind, each.failed) for each in plan.stats.problems] == [("task_left_data", False)]


@pytest.mark.parametrize(
    ("activity", "ending", "fails"),
    [("failing", "failed", False), ("failing", "shutdown", True), ("running", "failed", True)],
)
def test_a_crash_loop_changes_nodes_by_itself(activity: str, ending: str, fails: bool) -> None:
    before, after = swarm(), moved()
    for task in before["n0"]["applications"]["history"]:
        if task["service_id"] == "id-s1":
            task.update(id="old", state="failed" if activity == "failing" else "running")
    after["n0"]["applications"]["history"][-1]["state"] = ending
    assert verdict(before, after) == {"task_left_data": fails}


@pytest.mark.parametrize(
    ("constraints", "allow_stranded", "excused"),
    [([], False, []), (["node.id==id-n1"], False, ["s1"]), ([], True, ["s1"])],
    ids=["can move", "pinned", "allowed"],
)
def test_a_drain_excuses_only_what_may_have_nowhere_to_go(
    constraints: list[str], allow_stranded: bool, excused: list[str]
) -> None:
    before = swarm()
    before["n0"]["workloads"]["services"][1]["Spec"]["TaskTemplate"]["Placement"]["Constraints"] = constraints
    expected = expectations.after_drain(play_of(before, before), ["id-n1"], allow_stranded=lambda play: allow_stranded)
    assert (expected.swarms, list(expected.excused_services)) == (["red"], excused)


def test_the_host_of_a_task_knows_better_than_the_managers() -> None:
    after = swarm()
    after["n1"]["applications"]["local_tasks"] = []
    assert verdict(swarm(), after) == {BELOW: True}
    plan = phases.decide(play_of(swarm(), after), Expected(), may_wait=True)
    assert plan.steps == {"n0": phases.Wait(services=["id-s1"], ended_tasks=["id-s1.1@n1"])}


def test_a_problem_on_a_host_that_had_not_answered_may_be_old() -> None:
    before, after = swarm(), swarm()
    after["n1"]["applications"]["listening"] = []
    assert verdict(before, after) == {"published_port_closed": True}
    before["n1"] = {"unreachable": True}
    assert verdict(before, after) == {"published_port_closed": False}


@pytest.mark.parametrize("ipvs", [True, False])
def test_a_closed_port_waits_for_the_overlay_unless_the_kernel_lacks_ipvs(ipvs: bool) -> None:
    after = swarm()
    after["n1"]["applications"]["listening"] = []
    after["n1"]["overlay"] = {"checked_at": 0, "networks": [], "ipvs": ipvs}
    assert ("published_port_closed" in verdict(swarm(), after)) is ipvs
    assert bool(phases.decide(play_of(swarm(), after), Expected(), may_wait=True).overlay_seconds) is ipvs


@pytest.mark.parametrize(
    ("role", "state", "is_named"),
    [("manager", "unknown", False), ("manager", "ready", True), ("worker", "unknown", True)],
)
def test_the_kept_entry_of_a_lost_manager_is_no_unchecked_node(role, state, is_named):
    after = swarm()
    del after["n1"]
    after["n0"]["nodes"][1].update(role=role, state=state, manager=None)
    plan = phases.decide(play_of({}, after), Expected(), may_wait=False)
    assert bool(plan.stats.not_checked) is is_named


@pytest.mark.parametrize(("result", "fails"), [({"state": "quorum_lost"}, True), ({"unreachable": True}, False)])
def test_a_swarm_without_an_answering_manager_is_named(result: dict[str, Any], fails: bool) -> None:
    after = swarm()
    after["n0"] = {**after["n0"], **result} if fails else result
    plan = phases.decide(play_of(swarm(), after), Expected(), may_wait=True)
    assert (plan.stats.not_checked, bool(plan.failures)) == (["red"], fails)


def test_a_warning_about_every_node_is_one_line_but_a_statistic_for_each() -> None:
    results = swarm()
    for result in results.values():
        result["overlay"] = {"checked_at": 0, "networks": [], "absent": [], "ipvs": False, "firewall_rules": True}
    plan = phases.decide(play_of(results, results), Expected(), may_wait=False)
    assert [each.subject for each in plan.stats.problems] == ["n0", "n1"]
    (line,) = [line for line in plan.lines if "ipvs_missing" in line]
    assert line.startswith("WARNING ipvs_missing (n0, n1): ")


def with_host_port(container_ports: list[str] | None) -> Results:
    """A swarm in which s1 publishes 80/tcp in host mode. None stands for a container that could not be read."""
    results = swarm()
    results["n0"]["applications"]["host_mode_ports"] = {"id-s1": ["80/tcp"]}
    if container_ports is not None:
        results["n1"]["applications"]["container_ports"] = {"id-s1.1@n1": container_ports}
    return results


@pytest.mark.parametrize(("ports", "lacks"), [([], True), (["80/udp"], True), (["80/tcp"], False), (None, False)])
def test_a_container_that_has_lost_its_host_port_fails_the_run(ports: list[str] | None, lacks: bool) -> None:
    assert verdict(with_host_port(["80/tcp"]), with_host_port(ports)) == ({"host_port_missing": True} if lacks else {})


def test_a_host_port_that_was_already_missing_fails_only_a_restore() -> None:
    broken = with_host_port([])
    assert verdict(broken, broken) == {"host_port_missing": False}
    assert verdict(broken, broken, all_services=True) == {"host_port_missing": True}
    (problem,) = phases.decide(play_of(broken, broken), Expected(), may_wait=False).stats.problems
    assert problem.remedy.endswith("docker service update --constraint-add node.id==id-n1 --force s1")


def test_a_job_is_not_run_again_for_its_host_port() -> None:
    broken = with_host_port([])
    broken["n0"]["workloads"]["services"][1]["Spec"]["Mode"] = {"ReplicatedJob": {}}
    broken["n0"]["workloads"]["jobs"] = ["id-s1"]
    (problem,) = phases.decide(play_of(broken, broken), Expected(), may_wait=False).stats.problems
    assert problem.remedy == "The next run of this job gets the port"
