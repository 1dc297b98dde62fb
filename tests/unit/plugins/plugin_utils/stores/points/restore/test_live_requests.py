# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restore_data does what was requested, or says what it leaves out."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import VolumeInfo
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.restoring_label import with_restoring
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore_data import planner as restore_data
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, copy_of, data_play, mount, point_of, use

DB = copy_of("db", "w1", use("db", "db", 1))
SHARED = copy_of("db", "w1", use("db", "db", 1), use("reader", "db", 1, read_only=True))
UNUSED = copy_of("db", "w1")
UNDO = "20260201T000000Z"


def play_of(wanted, copies, *apps, **options):
    results = {"point": {"m1": encode(ChosenPoint(point_of(*copies), []))}, "staged": {}}
    return data_play(*apps, task_results=results, restore_data=[wanted], **options)


def plan_of(*arguments, **options):
    return restore_data.plan(play_of(*arguments, **options))


def reader():
    return app("reader", mount("db", ReadOnly=True))


@pytest.mark.parametrize("labelled", ["db", "reader"])
@pytest.mark.parametrize(("updated", "resumes"), [("", True), ("reader", True), ("db", False)])
def test_a_rerun_restores_again_if_a_writer_has_got_another_version(labelled, updated, resumes):
    apps = {"db": app("db", "db"), "reader": reader()}
    first = plan_of("service/db", [SHARED], *apps.values())
    (choice,) = (step.choice for step in first.services if step.id == f"id-{labelled}")
    service = apps[labelled].service
    service["Spec"] = with_restoring(service["Spec"], first.point, notes={"choice": choice})
    if updated:
        apps[updated].service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] = "former"
    second = plan_of("service/db", [SHARED], *apps.values())
    assert second.resume is resumes
    assert ("starts over" in str(second.description)) is not resumes


@pytest.mark.parametrize("copy", [UNUSED, copy_of("db", "w1", use("old", "db", 1))], ids=["removed", "renamed"])
def test_data_is_not_restored_away_from_the_task_that_lacks_it(copy):
    db = app("db", "db", on=["w2"])
    with pytest.raises(Refused, match="-e restore_data=volume/db -e restore_data_nodes=w1=w2"):
        plan_of("volume/db", [copy], db)
    for host, stopped in (("w2", ["db"]), ("w1", [])):
        plan = plan_of("volume/db", [copy], db, nodes={"w1": host})
        assert (list(plan.steps), plan.names) == ([host], stopped)


@pytest.mark.parametrize(
    ("copies", "apps"),
    [
        ([DB], [app("db", "db")]),
        ([DB], [app("db", "db", on=[])]),
        ([DB, copy_of("db", "w2", use("namesake", "db", 1))], []),
    ],
    ids=["running", "scaled to 0", "removed"],
)
def test_a_volume_of_the_same_name_on_another_node_is_no_obstacle(copies, apps):
    assert list(plan_of("service/db", copies, *apps, app("namesake", "db", on=["w2"])).steps) == ["w1"]


def test_a_removed_service_is_named_with_the_command_that_recreates_it():
    (line,) = plan_of("service/db", [DB]).reminders
    assert line.endswith("quorate.swarm.bring_back -e bring_back=service/db")


def test_data_of_a_named_service_that_is_not_restored_is_named():
    db = app("db", "db", "/srv/up", "cache", "/var/run/docker.sock", mount("/srv/conf", ReadOnly=True))
    (line,) = plan_of("service/db", [DB], db, app("web", "pages"), swarm_disposable_volumes=["cache"]).reminders
    assert line == "WARNING: this data of service db is NOT restored: bind mount /srv/up on w1"
    assert plan_of("volume/db", [DB], db).reminders == []
    assert plan_of("all", [DB, copy_of("/srv", "w1")], app("db", "db", "/srv/up")).reminders == []


@pytest.mark.parametrize("wanted", ["service/reader", "service/db", "volume/db", "all"])
def test_the_rollback_of_a_service_that_was_not_named_is_a_warning(wanted):
    lines = plan_of(wanted, [SHARED], app("db", "db"), reader()).reminders
    assert ("volume db is also rolled back for db" in str(lines)) is (wanted == "service/reader")


@pytest.mark.parametrize("copy", [DB, copy_of("/srv/db", "w1")], ids=["volume", "path"])
def test_services_that_share_the_directory_of_a_volume_stop_together(copy):
    others = app("monitor", "/"), app("beside", "/srv/dbx"), app("away", "/srv/db", on=["w2"])
    apps = app("db", "db"), app("plex", mount("/srv/db/films", ReadOnly=True)), *others
    plan = plan_of(copy.selector, [copy], *apps, volumes={"w1": [VolumeInfo("db", path="/srv/db")]})
    assert plan.names == ["db", "plex"]


def test_the_undo_leaves_out_the_nodes_on_which_a_volume_was_not_overwritten():
    copies = [copy_of(name, node, use("agent", name, 0)) for name in "ab" for node in ("m1", "w1", "w2")]
    agent = app("agent", "a", "b", on=["m1", "w1", "w2"], is_global=True)
    play = play_of("service/agent", copies, agent, in_place=True, nodes={"m1": "none"})
    play.register("plan", {"m1": restore_data.plan(play).result_fields()})
    stored = [{"kind": "volume", "source": name, "action": "overwritten", "undo": UNDO} for name in "ab"]
    empty = {"kind": "volume", "source": "b", "action": "restored"}
    play.register("saved", {"w1": {"data": stored}, "w2": {"data": [stored[0], empty]}})
    assert [line.partition("restore_data ")[2] for line in restore_data.saved(play).lines] == [
        f"-e restore_data=volume/a -e restore_data_undo={UNDO} -e restore_data_nodes=m1=none",
        f"-e restore_data=volume/b -e restore_data_undo={UNDO} -e restore_data_nodes=m1=none,w2=none",
    ]


def test_services_that_share_a_volume_and_have_parted_are_told_to_choose_a_node():
    copies = [SHARED, copy_of("conf", "w1", use("reader", "conf", 1))]
    apps = app("db", "db", on=["m1"]), app("reader", "db", "conf", on=["w2"])
    with pytest.raises(Refused, match=r"without volume conf.*-e restore_data_nodes=w1=m1\.?$"):
        plan_of("all", copies, *apps)
    assert [step.nodes for step in plan_of("all", copies, *apps, nodes={"w1": "m1"}).services] == [["id-m1"]] * 2


def test_starting_over_does_not_roll_back_a_service_that_runs_again():
    db = app("db", "db")
    web = app("web", "uploads")
    copies = [DB, copy_of("uploads", "w1", use("web", "uploads", 1))]
    first = plan_of("all", copies, db, web)
    (choice,) = (step.choice for step in first.services if step.id == "id-web")
    web.service["Spec"] = with_restoring(web.service["Spec"], first.point, notes={"choice": choice})
    assert plan_of("all", copies, db, web).resume
    web.service["Spec"]["TaskTemplate"]["ContainerSpec"]["Env"] = ["MENDED=1"]
    with pytest.raises(Refused, match="-e restore_data=service/web"):
        plan_of("all", copies, db, web)
    narrower = plan_of("service/web", copies, db, web)
    assert narrower.names == ["web"] and not narrower.resume


def test_a_refusal_names_the_service_whose_data_its_command_would_replace():
    with pytest.raises(Refused, match="REPLACE the data of minio"):
        plan_of("service/old", [copy_of("/data", "w1", use("old", "/data", 1))], app("minio", "/data", on=["w2"]))
