# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The roles that answer for a task that has left its data: db ran on w1, and now runs on m2."""

from __future__ import annotations

import pytest
from cases import KEY
from interpreter import Run
from remedies.of_anonymous_volumes import files_in_anonymous_volumes
from test_plans import Site


@pytest.fixture
def world(tmp_path):
    world = Site(tmp_path, None).world
    world.add_swarm("blue", ["m1", "m2", "m3"], ["w1"], key=KEY)
    ended = {"ID": "old", "ServiceID": "db", "Slot": 1, "NodeID": world.hosts["w1"]["node"], "DesiredState": "shutdown"}
    world.swarms["blue"].update(
        services=["db"],
        databases={"db": world.hosts["m2"]["node"]},
        ended_tasks=[{**ended, "Status": {"State": "failed"}}],
    )
    for host in ("w1", "m2"):
        world.hosts[host]["volumes"] = ["db-data"]
    return world


@pytest.mark.parametrize("role", ["unlock", "bring_nodes_back"])
@pytest.mark.parametrize(("locked", "fails"), [(["m3"], False), (["m1", "m2", "m3"], True)])
def test_a_move_is_named_and_fails_the_run_that_brought_the_quorum_back(world, role, locked, fails):
    for host in locked:
        world.hosts[host]["locked"] = True
    run = Run(world, role, {"swarm_unlock_keys": [KEY]})
    (problem,) = run.answers["quorate_applications"]["problems"]
    assert (problem["kind"], problem["failed"], bool(run.failures)) == ("task_left_data", fails, fails)
    assert world.swarms["blue"]["databases"]["db"] == world.hosts["m2"]["node"]


@pytest.mark.parametrize(("check", "host"), [(True, "m2"), (False, "w1")])
def test_a_named_service_is_sent_back(world, check, host):
    run = Run(world, "bring_nodes_back", {"bring_nodes_back_send_back": "db"}, check=check)
    assert not run.failures and any("Will stop db.1 on m2" in line for line in run.lines)
    assert world.swarms["blue"]["databases"]["db"] == world.hosts[host]["node"]


@pytest.mark.parametrize(("disposable", "host"), [([], "m2"), (["db:/files"], "w1")])
def test_a_task_with_files_in_an_anonymous_volume_returns_only_if_they_may_be_lost(world, disposable, host):
    options = {"bring_nodes_back_send_back": "db", "swarm_disposable_volumes": disposable}
    with files_in_anonymous_volumes("m2"):
        run = Run(world, "bring_nodes_back", options)
    assert world.swarms["blue"]["databases"]["db"] == world.hosts[host]["node"]
    assert ("add db:/files to swarm_disposable_volumes" in run.failures.get("m1", "")) is not bool(disposable)


def test_the_run_fails_if_the_task_cannot_return(world):
    world.entry("w1")["availability"] = "drain"
    run = Run(world, "bring_nodes_back", {"bring_nodes_back_send_back": ["db"]})
    assert "docker node update --availability active w1" in run.failures["m1"]
