# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.verify_backup import planner as verify_backup
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import PointNode, SavedImage
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint, ChosenPoints
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, info, node, play
from ansible_collections.quorate.swarm.tests.unit.recovery_points import copy, point, use

SHOP = dataclasses.replace(
    point(
        copy("payroll", use()),
        copy("notes", use("web", "notes"), node="id-w1"),
        checks=["db", "web"],
        images=[
            SavedImage("sha256:db", "one", 5, ["db:1"], ["db"], ["id-m1"]),
            SavedImage("sha256:web", "two", 5, ["web:1"], ["web"], ["id-w1"]),
        ],
    ),
    nodes=[PointNode("id-m1", "m1", "m1"), PointNode("id-w1", "w1", "w1")],
)
READ = encode(ChosenPoints([ChosenPoint(SHOP, [], "/tmp/archive")], []))
SWARM = {"m1": info("m1"), "m2": info("m2"), "w1": info("w1", "worker")}
GREEN = info("m4", of="green", nodes=[node("m4")])


def run(infos, results=None, groups=None, **options):
    asked = play(infos, task_results={"points": {next(iter(infos)): READ}, **(results or {})}, **options)
    return dataclasses.replace(asked, groups=groups or asked.groups)


def snapshots(plan, host):
    """All that a host can read."""
    return [step.snapshot for steps in plan.data[host].values() for step in (*steps.snapshots, *steps.images)]


def test_a_worker_gets_only_its_own_snapshots_and_images():
    plan = verify_backup.plan(run(SWARM))
    assert plan.steps == {"m1": ["/tmp/archive"], "m2": [], "w1": []}
    assert snapshots(plan, "w1") == ["snapshot-id-w1-notes", "two"]
    assert snapshots(plan, "m1") == ["snapshot-id-m1-payroll", "one"]


@pytest.mark.parametrize(
    "answer", [UNREACHABLE, info("w1", "daemon_down"), info("w1", "inactive"), info("w9", "worker")]
)
def test_a_manager_takes_the_data_of_a_node_that_is_gone(answer):
    plan = verify_backup.plan(run({**SWARM, "w1": answer}))
    assert not snapshots(plan, "w1")
    assert "snapshot-id-w1-notes" in snapshots(plan, "m1")


def test_a_worker_gains_nothing_by_saying_that_it_is_the_manager():
    plan = verify_backup.plan(run({"m2": info("m2"), "w1": info("m1")}))
    assert not plan.steps["w1"] and not snapshots(plan, "w1")


@pytest.mark.parametrize(
    ("answer", "managers", "group", "reason"),
    [
        (info("w1", "inactive"), [], "swarm_workers", "it is in the group swarm_workers"),
        (info("w1", "inactive"), [info("m1")], "spares", "the managers list it"),
        (info("w1"), [info("m1")], "swarm_managers", "the managers list it"),
        (info("w1", "worker"), [], "swarm_managers", "its engine says so"),
        (info("w1", "inactive"), [UNREACHABLE], "spares", "recovery point .* has it as a node"),
    ],
)
def test_a_named_worker_is_refused(answer, managers, group, reason):
    groups = {"swarm_managers": ["m1"], group: ["m1", "w1"] if group == "swarm_managers" else ["w1"]}
    asked = run({"w1": answer}, {"managers": {"w1": {"results": managers}}}, groups, verify_backup_host="w1")
    with pytest.raises(Refused, match=reason):
        verify_backup.plan(asked)


def test_a_worker_that_has_left_may_be_named():
    listing = info("m1", nodes=[node("m1"), node("w1", role="worker", state="down")])
    results = {"managers": {"w1": {"results": [listing]}}}
    asked = run({"w1": info("w1", "inactive")}, results, {"swarm_managers": ["m1"]}, verify_backup_host="w1")
    assert verify_backup.plan(asked).steps == {"w1": ["/tmp/archive"]}


@pytest.mark.parametrize("infos", [{"w1": SWARM["w1"]}, {"m1": UNREACHABLE, "w1": SWARM["w1"]}])
def test_workers_alone_verify_nothing(infos):
    with pytest.raises(Refused, match="only a manager gets an archive"):
        verify_backup.subjects(run(infos))


def test_a_shared_repository_is_read_for_each_swarm_but_checked_once():
    decided = verify_backup.subjects(run({**SWARM, "m4": GREEN}, data=True))
    assert (decided.readers, decided.parts) == ({"m1": ["blue"], "m4": ["green"]}, {"m1": 12})
    only_green = verify_backup.subjects(run({**SWARM, "m4": GREEN}, data=True, swarm_archive_cluster_id="green"))
    assert only_green.readers == {"m4": ["green"]}


def test_a_swarm_without_a_point_fails_the_run_but_does_not_stop_the_other():
    results = {"points": {"m1": READ, "m4": {"failed": True, "error": "refused", "msg": "It has no point."}}}
    plan = verify_backup.plan(run({**SWARM, "m4": GREEN}, results))
    assert (plan.steps["m1"], plan.steps["m4"], plan.failures) == (["/tmp/archive"], [], [])
    report = verify_backup.report(run({**SWARM, "m4": GREEN}, {**results, "plan": {"m1": encode(plan)}}))
    assert "Swarm green: NOT VERIFIED: It has no point." in report.failures
    named = verify_backup.plan(run({**SWARM, "m4": GREEN}, results, swarm_recovery_point=SHOP.id))
    assert not named.refused


def test_a_swarm_whose_manager_does_not_answer_is_not_passed_over():
    infos = {**SWARM, "m4": UNREACHABLE, "w4": info("w4", "worker", of="green")}
    assert "The swarm of m4: NOT VERIFIED: the host cannot be reached." in verify_backup.report(run(infos)).failures


def test_the_newest_archive_is_that_of_the_swarm_and_not_of_each_manager():
    old, new, other = (
        f"/srv/swarm_{swarm}_m_2026010{day}T000000Z.tar.gz" for swarm, day in (("blue", 1), ("blue", 2), ("green", 3))
    )
    listed = {"m1": {"archives": [other, old]}, "m2": {"archives": [new]}}
    plan = verify_backup.plan(run(SWARM, {"points": {}, "listed": listed}, newest=1))
    assert plan.steps == {"m1": [], "m2": [new], "w1": []}
