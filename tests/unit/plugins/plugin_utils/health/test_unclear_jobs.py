# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that restarts on failure has exited with status 0."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.observation import Observation
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.checks.jobs import check_unclear_jobs
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.tests.unit.application_swarms import healthy_swarm, play_of


@pytest.mark.parametrize(
    ("condition", "volume", "ended", "has_container", "severities"),
    [
        ("on-failure", "s0", "00:00:20", True, []),
        ("on-failure", "own", "00:00:20", True, ["warning"]),
        ("on-failure", "s0", "09:00:00", True, ["warning"]),
        ("on-failure", "s0", "09:00:00", False, ["info"]),
        ("none", "own", "09:00:00", True, []),
    ],
    ids=["migration", "own data", "stopped server", "engine restarted", "one-shot"],
)
def test_a_possible_server_is_named(condition, volume, ended, has_container, severities):
    results = healthy_swarm(1, 2)
    workloads, applications = results["n0"]["workloads"], results["n0"]["applications"]
    spec, task = workloads["services"][1]["Spec"], applications["history"][1]
    spec["Purpose"], workloads["activities"]["id-s1"] = "unclear", "finished"
    spec["TaskTemplate"]["RestartPolicy"] = {"Condition": condition}
    spec["TaskTemplate"]["ContainerSpec"]["Mounts"][0]["Source"] = volume
    task.update(state="complete", desired="shutdown", created="2026-02-01T00:00:00Z", since=f"2026-02-01T{ended}Z")
    container = {"service": "id-s1", "slot": 1, "task": task["id"], "node": "id-n0", "created": 0, "running": False}
    applications["storage"]["tasks"] = [container] * has_container
    play = play_of(results, results)
    (swarm,) = swarms_of(play.infos)
    assert [finding.severity for finding in check_unclear_jobs(Observation(play, swarm))] == severities
