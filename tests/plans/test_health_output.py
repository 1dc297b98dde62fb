# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What health and report print without -v."""

from __future__ import annotations

import re
from unittest import mock

import pytest
from cases import BLUE, KEY, RED
from interpreter import Run
from remedies.findings import change_facts
from remedies.user import User
from simulated.call import Failed
from simulated_modules import MODULES


@pytest.fixture
def user(tmp_path):
    user = User(tmp_path)
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], key=KEY)
    user.inventory = {"swarm_escrow_file": str(user.controller / "escrow.yml"), "health_settle_timeout": 0}
    user.run("rotate_unlock_key", rotate_unlock_key_policy="never")
    return user


def test_a_healthy_swarm_is_one_line(user):
    assert user.run("health").output == "The swarm is healthy. 3 of 3 managers are reachable, and 1 may fail."


def test_one_swarm_and_its_nodes_go_without_ids_outside_commands(user):
    user.world.stop("w1")
    output = user.run("health", health_fault_tolerance=2).output
    assert output.startswith("The swarm has 1 error and 1 warning.")
    assert "ERROR fault_tolerance_too_low: " in output and "WARNING node_down (w1): " in output
    assert not any(RED in line for line in output.splitlines()[:3])


def test_the_findings_of_several_swarms_name_theirs_once(user):
    user.world.add_swarm(BLUE, ["b1"])
    (line,) = (line for line in user.run("health").output.splitlines() if "single_manager" in line)
    assert line.count(BLUE) == 1


def test_a_swarm_without_a_leader_and_no_swarm_at_all(user):
    for host in ("m2", "m3"):
        user.world.stop(host)
    assert user.run("health").output.startswith("The swarm has 1 error. It has no leader.")
    for host in user.world.hosts:
        user.world.lose(host)
    assert "No swarm was found." in user.run("health").output


def test_a_healthy_swarm_does_not_hide_a_host_that_fails_the_run(user):
    user.world.add_host("m4", unreachable="it is off")
    attempt = user.run("health")
    assert attempt.failed and "1 other host failed the check: m4" in attempt.output


def test_the_defect_of_a_host_that_has_left_is_printed_only_if_there_is_one(user):
    for host in user.world.hosts.values():
        host["version"] = "28.5.2"
    (swarm,) = Run(user.world, "health", user.inventory).answers["quorate_health"]["swarms"]
    assert "left_but_locked" in [finding["id"] for finding in swarm["findings"]]
    assert "left_but_locked" not in user.run("health").output
    user.world.leave("w1")
    assert "left_but_locked" in user.run("health").output


def test_a_working_manager_is_not_restarted_while_the_quorum_needs_it(user):
    user.world.hosts["m2"]["locked"] = True
    attempt = user.run("health", health_remedy="restart", health_restart_hosts="m3", health_confirmed=True)
    assert "m3 will not be restarted: the swarm would lose its quorum" in attempt.output
    assert user.world.state("m3") == "manager"


def test_a_failed_restart_is_not_called_done(user):
    def refuse(call):
        raise Failed("Could not restart the engine: its unit is masked.")

    with mock.patch.dict(MODULES, swarm_engine=refuse):
        attempt = user.run("health", health_remedy="restart", health_restart_hosts="w1", health_confirmed=True)
    assert attempt.failed and "running again" not in attempt.output
    assert "The repair of w1 has NOT finished" in attempt.output


def test_a_command_without_a_plan_keeps_to_the_swarm_of_its_finding(user):
    assert "--limit" not in user.run("health", health_managers_drained=True).after("Drain the managers")
    user.world.add_swarm(BLUE, ["b1"])
    limits = re.findall(r"drain_managers --limit ([\w,]+)", user.run("health", health_managers_drained=True).output)
    assert sorted(limits) == ["b1", "m1,m2,m3,w1"]


def test_equal_findings_of_several_hosts_share_a_line_also_with_a_limit(user):
    user.world.add_swarm(BLUE, ["b1"])
    output = user.run("health", health_managers_drained=True).output
    assert f"WARNING swarm {RED}: manager_runs_tasks (m1, m2, m3): " in output


def test_findings_whose_commands_differ_only_in_their_host_share_a_line(user):
    def disable_engine(call, facts):
        facts["symptoms"] = {"engine_disabled": True}

    with mock.patch.dict(MODULES):
        change_facts(disable_engine)
        (line,) = (line for line in user.run("health").output.splitlines() if "engine_disabled" in line)
    assert line.startswith("WARNING engine_disabled (m1, m2, m3, w1): ")
    assert "For m1, and likewise for the others: Enable it: ansible m1 --become -a " in line
