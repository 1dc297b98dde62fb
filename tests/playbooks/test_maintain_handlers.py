# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The handlers of the tasks that maintain runs on each host."""

from __future__ import annotations

import json
import re

import pytest
from cases import RED

pytestmark = pytest.mark.thorough

NOTIFY = {"name": "Configure", "debug": {"msg": "configured"}, "changed_when": True, "notify": "restart docker"}
HANDLER = {"name": "restart docker", "debug": {"msg": "handled on {{ inventory_hostname }}"}}


def maintain(site, tasks, *arguments):
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    (site.controller / "patch.yml").write_text(json.dumps(tasks))
    (site.controller / "handlers.yml").write_text(json.dumps([HANDLER]))
    run = site.play("maintain", "maintain_tasks=patch.yml", "maintain_confirmed=true", *arguments)
    assert {node["availability"] for node in site.world.swarms[RED]["nodes"].values()} == {"active"}, run.output
    return run


def test_a_missing_handler_is_refused_before_any_change(site):
    run = maintain(site, [{"block": [NOTIFY]}])
    assert run.status != 0 and site.world.changes == 0
    assert "does not have: restart docker" in run.output
    option = re.search(r"add -e (\w+=)FILE", run.output)[1] + "handlers.yml"
    run = site.play("maintain", "maintain_tasks=patch.yml", "maintain_pause_after=1", "maintain_confirmed=true", option)
    assert run.status == 0 and "handled on m2" in run.output, run.output
    assert "To do: repeat this command to maintain m3, m1." in run.output


def test_tasks_that_would_end_the_play_on_a_drained_node_are_refused(site):
    run = maintain(site, [{"meta": "end_play"}])
    assert run.status != 0 and site.world.changes == 0, run.output


def test_tasks_may_register_the_names_of_our_results(site):
    run = maintain(
        site, [{"debug": {"msg": "checked"}, "register": name} for name in ("health_result", "backup_result")]
    )
    assert run.status == 0 and "3 nodes were maintained: m2, m3, m1." in run.output, run.output


def test_handlers_run_on_each_node_also_when_a_later_task_fails(site):
    fails = {"name": "Check the disk", "fail": {"msg": "it is full"}, "when": "inventory_hostname == 'm3'"}
    run = maintain(site, [NOTIFY, fails], "maintain_handlers=handlers.yml")
    assert [run.output.count(f"handled on {host}") for host in ("m2", "m3", "m1")] == [1, 1, 0], run.output
    assert run.status != 0
    assert "m3 is in service as before: the task 'Check the disk' failed: it is full" in run.output


@pytest.mark.thorough
def test_a_failed_task_without_a_name_is_called_by_its_module(site):
    run = maintain(site, [{"fail": {"msg": "it is full"}}])
    assert "m2 is in service as before: the task 'fail' failed: it is full" in run.output


@pytest.mark.thorough
def test_nodes_are_maintained_in_the_planned_order_whichever_host_is_first_in_the_inventory(site):
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1", "w2", "w3", "w4"])
    for node in site.world.swarms[RED]["nodes"].values():
        if node["role"] == "worker":
            node["labels"] = {"zone": "b" if node["hostname"] == "w2" else "a"}
    (site.controller / "patch.yml").write_text(json.dumps([{"debug": {"msg": "patched {{ inventory_hostname }}"}}]))
    run = site.play("maintain", "maintain_tasks=patch.yml", "maintain_workers_at_a_time=2", "maintain_confirmed=true")
    order = re.findall(r"patched (\w\d)", run.output)
    assert (order[:3], order[5:]) == (["m2", "m3", "m1"], ["w4", "w2"]), run.output
