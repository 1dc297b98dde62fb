# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore does about a service that ran in the archive, and has exited since."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.placing_label import confined
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications import phases
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.check import Expected
from ansible_collections.quorate.swarm.tests.unit.application_swarms import healthy_swarm, play_of

RESTORE = Expected(before="", all_services=True, servers=["s0", "s1"], restarts_servers=True)
ANYWHERE = [{"id": "id-s1", "node": "", "slot": 1}]
ON_ITS_DATA = [{"id": "id-s1", "node": "id-n1", "slot": 1}]


def spec_of(results):
    return results["n0"]["workloads"]["services"][1]["Spec"]


def exited(condition="on-failure", state="complete", *, purpose="unclear", attempts=0, has_data=False):
    """The only task of s1, on n1, has ended. As on a manager, a clean exit makes an unclear service pass for a job."""
    results = healthy_swarm(2, 2)
    manager = results["n0"]
    manager["services"][1]["running"] = 0
    spec = spec_of(results)
    spec["Purpose"] = purpose
    spec["TaskTemplate"]["RestartPolicy"] = {"Condition": condition, "MaxAttempts": attempts}
    if not has_data:
        spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = []
    if (purpose, state) == ("unclear", "complete"):
        manager["workloads"]["jobs"] = ["id-s1"]
    del manager["workloads"]["tasks"][1], manager["applications"]["running"][1]
    manager["applications"]["history"][1].update(state=state, desired="shutdown")
    return results


def restarts(results, expected=RESTORE):
    plan = phases.decide(play_of({}, results), expected, may_wait=True)
    for wait in plan.steps.values():
        assert {restart.id for restart in wait.restarts} <= set(wait.services)
    return encode([restart for wait in plan.steps.values() for restart in wait.restarts])


def verdict(results, expected=RESTORE):
    plan = phases.decide(play_of({}, results), expected, may_wait=False)
    return {problem.service: problem.failed for problem in plan.stats.problems}


@pytest.mark.parametrize(
    ("results", "expected", "fails"),
    [
        (exited(), ANYWHERE, False),
        (exited(has_data=True), ON_ITS_DATA, False),
        (exited(purpose="server"), ANYWHERE, True),
        (exited(state="failed", attempts=3), ANYWHERE, True),
        (exited("none", "failed"), ANYWHERE, True),
        (exited("none", purpose="server"), ANYWHERE, True),
        (exited("none"), [], False),
        (exited(state="failed"), [], True),
    ],
    ids=["gave up", "data", "server", "no attempts left", "never restarted", "none", "one-shot", "Swarm restarts it"],
)
def test_it_is_restarted_once_and_named_if_it_stays_down(results, expected, fails):
    assert restarts(results) == expected
    assert verdict(results) == {"s1": fails}


def test_a_swarm_whose_servers_run_needs_no_wait():
    plan = phases.decide(play_of({}, healthy_swarm(2, 2)), RESTORE, may_wait=True)
    assert (plan.steps, plan.stats.problems) == ({}, [])


def test_a_job_of_the_archive_is_left_alone():
    expected = Expected(before="", all_services=True, servers=["s0"], restarts_servers=True)
    assert (restarts(exited("none"), expected), verdict(exited("none"), expected)) == ([], {})
    assert (restarts(exited(), expected), verdict(exited(), expected)) == ([], {"s1": False})  # it may be a server


def test_a_run_that_has_restored_nothing_only_warns():
    expected = Expected(before="", servers=["s1"])
    assert (restarts(exited(), expected), verdict(exited(), expected)) == ([], {"s1": False})


def test_a_parked_service_is_not_updated():
    results = exited()
    spec_of(results)["Labels"]["quorate.swarm.parked"] = "{}"
    assert restarts(results) == []


@pytest.mark.parametrize(("labels", "affected"), [({}, "none"), ({"quorate.swarm.parked": "{}"}, "1")])
def test_a_parked_service_has_a_problem_although_docker_counts_its_task(labels, affected):
    results = healthy_swarm(2, 2)
    spec_of(results)["Labels"].update(labels)
    plan = phases.decide(play_of({}, results), RESTORE, may_wait=False)
    assert list(plan.summaries.values()) == [f"2 services checked, {affected} with a problem."]


def test_a_task_that_ended_away_from_its_data_is_not_restarted_there():
    results = exited(has_data=True)
    applications = results["n0"]["applications"]
    first = applications["history"][1]
    applications["history"].append({**first, "id": "new", "node_id": "id-n0", "created": "2026-02-01T00:00:00Z"})
    applications["storage"]["volumes"].append("s1")
    assert (restarts(results), verdict(results)) == ([], {"s1": False})


def test_replicas_with_data_are_only_reported():
    results = exited(has_data=True)
    spec_of(results)["Mode"]["Replicated"]["Replicas"] = 2
    assert (restarts(results), verdict(results)) == ([], {"s1": False})


def test_any_later_run_finishes_an_interrupted_restart():
    results = exited(has_data=True)
    spec_of(results).update(confined(spec_of(results), {1: "id-n1"}, {}, ["id-n0", "id-n1"]))
    del results["n0"]["applications"]["history"][1]
    assert restarts(results, Expected(before="", servers=["s1"])) == ON_ITS_DATA


@pytest.mark.parametrize(("previous", "awaited"), [("complete", ["id-s1"]), ("failed", [])])
def test_a_server_that_is_starting_again_is_awaited_although_it_cannot_fail_the_run(previous, awaited):
    results = exited(state=previous, purpose="server")
    history = results["n0"]["applications"]["history"]
    history.append({**history[1], "id": "new", "state": "starting", "desired": "running"})
    expected = Expected(before="", all_services=True, servers=["s1"], excused_services={"s1": "it had exited"})
    plan = phases.decide(play_of({}, results), expected, may_wait=True)
    assert [service for wait in plan.steps.values() for service in wait.services] == awaited
    assert verdict(results, expected) == {"s1": False}
