# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which services a restore stops, because they were deployed before their large data had arrived."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.placing_label import confined
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.restoring_label import with_restoring
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore.late_deployments import plan_deployments
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice.target import RestoreTarget
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.restoring import host_steps
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, copy_of, data_play, point_of, swarm_of, use
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FIXTURES

POINT = point_of(
    copy_of("db", "w1", use("db", "db", 1)),
    copy_of("settings", "w1", use("db", "settings", 1)),
    copy_of("media", "w1", use("media", "media", 1)),
)
IN_USE = {"action": "failed", "used_by": ["db.1.abc"]}


def plan(service, *, released=(), late=("db", "media"), held_back=(), **results):
    """All data goes to w1. The service media is released with its data."""
    play = data_play(service, app("media", "media"))
    data = [{"kind": "volume", "source": name, "action": "restored", **results.get(name, {})} for name in late]
    play.register("late_info", play.task_results["info"])
    play.register("data_arrived", {"w1": {"results": [{"data": data}, {"released": ["media", *released]}]}})
    hosts = host_steps(play, POINT, [RestoreTarget(copy, "w1", copy.source) for copy in POINT.copies], [], "restore")
    chosen = ChosenPoint(POINT, [Mock(id=POINT.id)])
    postponed = {"w1": [f"{name}@w1" for name in late]} if late else {}
    return plan_deployments(play, swarm_of(play).swarm.cluster_id, chosen, hosts, postponed, held_back)


def starts(planned):
    return {step.id: (step.nodes, step.former_nodes) for step in planned.services}


@pytest.mark.parametrize("node", ["w1", ""])
def test_a_released_service_is_left_alone_even_if_it_does_not_run(node):
    planned = plan(app("db", "db", "settings", on=[node]), released=["db"])
    assert not (planned.services or planned.lines or planned.problems)


def test_a_service_that_is_still_parked_is_left_to_its_release():
    db = app("db", "db", "settings", on=[""])
    db.service["Spec"]["Labels"]["quorate.swarm.parked"] = (FIXTURES / "parked-label-1.json").read_text()
    assert not plan(db).services


@pytest.mark.parametrize("node", ["", "w1", "w2"])
def test_a_deployed_service_starts_on_the_node_with_all_its_data(node):
    planned = plan(app("db", "db", "settings", on=[node]))
    assert starts(planned) == {"id-db": (["id-w1"], None)} and not (planned.steps or planned.problems)
    assert ("db.1 ran on w2" in str(planned.strays)) is (node == "w2")


def test_a_download_that_is_in_use_is_moved_after_the_stop():
    planned = plan(app("db", "db", "settings"), db=IN_USE)
    assert list(starts(planned)) == ["id-db"] and [step.snapshot for step in planned.steps["w1"]] == ["db@w1"]


def test_a_service_is_not_started_while_a_part_of_its_data_is_missing():
    planned = plan(app("db", "db", "settings", on=["w2"]), late=("db", "settings"), settings={"action": "failed"})
    assert not planned.services and "volume settings is missing" in planned.problems[0]


def test_a_constraint_that_excludes_the_node_with_the_data_is_a_problem():
    planned = plan(app("db", "db", "settings", on=["w2"], constraints=["node.hostname==w2"]))
    assert not planned.services and "db.1 cannot start on w1" in planned.problems[0]


def stopped_db(point=POINT.id, **notes):
    db = app("db", "db", "settings", on=[""])
    db.service["Spec"] = confined(with_restoring(db.service["Spec"], point, notes=notes), {1: "id-w1"}, {}, ["id-w1"])
    return db


def test_a_rerun_without_downloads_starts_the_service_that_an_earlier_run_has_stopped():
    planned = plan(stopped_db(), late=())
    assert [(step.id, step.nodes) for step in planned.starts] == [("id-db", ["id-w1"])]
    assert not (planned.services or planned.problems)


def test_a_stopped_service_is_not_started_without_its_data():
    assert not plan(stopped_db(), late=(), held_back=["service/db"]).starts
    assert not plan(stopped_db(), db={"action": "failed"}).starts


def test_a_service_that_a_move_or_restore_data_has_stopped_is_left_to_that():
    assert not plan(stopped_db("id-of-a-move"), late=()).starts
    assert not plan(stopped_db(choice={"request": "latest", "points": {}}), late=()).starts
