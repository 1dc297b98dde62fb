# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service without a label has exited with status 0."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.purpose import purpose_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.checks.jobs import check_unclear_jobs
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.check import (
    ApplicationComparison,
    Expected,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.observation import Observation
from ansible_collections.quorate.swarm.tests.unit.application_swarms import healthy_swarm, play_of

SHORT = "00:00:20"
LONG = "09:00:00"


def exited(condition="on-failure", volume="s0", ended=LONG, *, has_container=True, replicas=1, purpose="unclear"):
    """Observe a swarm in which the task of s1 has completed. The volume s0 also belongs to another service."""
    results = healthy_swarm(1, 2)
    workloads = results["n0"]["workloads"]
    applications = results["n0"]["applications"]
    spec = workloads["services"][1]["Spec"]
    spec.update(Purpose=purpose, Mode={"Replicated": {"Replicas": replicas}})
    spec["TaskTemplate"]["RestartPolicy"] = {"Condition": condition}
    spec["TaskTemplate"]["ContainerSpec"]["Mounts"][0]["Source"] = volume
    workloads["activities"]["id-s1"] = "finished"
    workloads["tasks"] = [task for task in workloads["tasks"] if task["service_id"] != "id-s1"]
    task = applications["history"][1]
    task.update(state="complete", desired="shutdown", created="2026-02-01T00:00:00Z", since=f"2026-02-01T{ended}Z")
    container = {"service": "id-s1", "slot": 1, "task": task["id"], "node": "id-n0", "created": 0, "running": False}
    applications["storage"]["tasks"] = [container] * has_container
    play = play_of(results, results)
    (swarm,) = swarms_of(play.infos)
    return Observation(play, swarm)


@pytest.mark.parametrize(
    ("condition", "volume", "ended", "has_container", "fails"),
    [
        pytest.param("on-failure", "s0", SHORT, True, True, id="migration, or a server that was stopped at once"),
        pytest.param("on-failure", "s0", LONG, True, True, id="stopped server"),
        pytest.param("on-failure", "s0", LONG, False, True, id="engine restarted"),
        pytest.param("none", "own", SHORT, True, False, id="one-shot"),
        pytest.param("none", "s0", LONG, False, False, id="one-shot after a restart of its engine"),
        pytest.param("none", "s0", LONG, True, True, id="server that is never restarted"),
        pytest.param("none", "own", LONG, False, True, id="such a server with data, after a restart of its engine"),
    ],
)
def test_a_possible_server_is_an_error(condition, volume, ended, has_container, fails):
    findings = check_unclear_jobs(exited(condition, volume, ended, has_container=has_container))
    assert [finding.severity for finding in findings] == ["error"] * fails


def test_the_remedy_has_a_command_for_each_answer():
    (finding,) = check_unclear_jobs(exited())
    assert "--force s1" in finding.remedy
    assert finding.remedy.endswith("docker service update --detach --label-add quorate.swarm.job=true s1")


@pytest.mark.parametrize("state", [{"replicas": 0}, {"purpose": "job"}], ids=str)
def test_a_service_that_should_not_run_is_no_finding(state):
    assert not list(check_unclear_jobs(exited(**state)))


@pytest.mark.parametrize(
    ("expected", "is_named"),
    [(Expected(before="", all_services=True), True), (Expected(follows_outage=True), True), (Expected(), False)],
    ids=["restore", "outage", "other operation"],
)
def test_a_recovery_names_it_without_starting_it_or_failing(expected, is_named):
    comparison = ApplicationComparison(exited(), None, expected)
    judged = [judgement for judgement in comparison.judged() if judgement.problem.service == "s1"]
    assert [(judgement.fails, "--force s1" in judgement.problem.remedy) for judgement in judged] == [
        (False, True)
    ] * is_named
    assert comparison.to_restart() == []


ONCE = {"Condition": "none", "MaxAttempts": 1}


@pytest.mark.parametrize(
    ("labels", "container", "restart", "purpose"),
    [
        ({"swarm.cronjob.enable": "true"}, {}, {"Condition": "on-failure"}, "job"),
        ({"cirona.enable": "true"}, {}, {"Condition": "on-failure"}, "job"),
        ({"cirona.enable": "false"}, {}, {"Condition": "on-failure"}, "unclear"),
        ({"com.df.cron": "true"}, {}, {"Condition": "none"}, "job"),
        ({}, {"Labels": {"cd.doco.job.enabled": "true"}}, {"Condition": "none"}, "job"),
        ({"ofelia.job.name": "report"}, {}, ONCE, "job"),
        ({}, {}, ONCE, "job"),
        ({"com.docker.stack.namespace": "shop"}, {}, ONCE, "unclear"),
        ({}, {"Labels": {"ofelia.enabled": "true"}}, {"Condition": "any"}, "server"),
    ],
)
def test_the_jobs_of_schedulers_need_no_label_of_ours(labels, container, restart, purpose):
    template = {"ContainerSpec": {"Command": ["report"], **container}, "RestartPolicy": restart}
    spec = {"Name": "report", "Labels": labels, "Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": template}
    assert purpose_of(spec).value == purpose
