# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restore_data of saved images alone."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import ImageInfo, Revision
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.revision import with_moved_tag
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore_data import planner as restore_data
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import SavedImage
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.restore.moved_tags import MovedTags
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.applications.phases import Reported, Statistics
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.health.finding import Finding
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, copy_of, data_play, point_of, swarm_of, use

IMAGE = SavedImage("sha256:1", "saved", 1, ["web:latest"], ["web"], ["id-m1", "id-w1"])
PAGES = copy_of("pages", "w1", use("web", "pages", 1))


def play_of(service, *copies, wanted="image/web", **more):
    results = {"point": {"m1": encode(ChosenPoint(point_of(*copies, images=[IMAGE]), []))}, "staged": {}}
    return data_play(service, task_results=results, restore_data=[wanted], **more)


def planned(*args, **more):
    """The hosts that load the image, and the nodes of each service that is restarted."""
    plan = restore_data.plan(play_of(*args, **more))
    assert all(len(each.images) == 1 and not each.snapshots for each in plan.steps.values())
    return sorted(plan.steps), [each.nodes for each in plan.services]


@pytest.mark.parametrize("wanted", ["image/web", "service/web", "image/*"])
def test_a_service_that_is_down_starts_on_the_nodes_that_had_its_image(wanted):
    assert planned(app("web", on=["", ""]), wanted=wanted) == (["m1", "w1"], [["id-m1", "id-w1"]])


def test_a_service_with_data_gets_its_image_only_beside_the_data():
    assert planned(app("web", "pages", on=[""]), PAGES, volumes={"w2": ["pages"]}) == (["w2"], [["id-w2"]])


@pytest.mark.parametrize("tasks", [["w1", ""], []])
def test_what_runs_is_not_stopped_and_what_is_stopped_does_not_start(tasks):
    assert planned(app("web", on=tasks)) == (["m1", "w1"], [])


def test_a_job_does_not_run_again():
    job = app("web", on=[""])
    job.service["Spec"]["Labels"]["quorate.swarm.job"] = "true"
    assert planned(job) == (["m1", "w1"], [])


@pytest.mark.parametrize(
    ("service", "copies", "wanted", "cause"),
    [
        (app("web", image="web:2"), [], "image/web", "uses web:2, but .* has web:latest"),
        (app("db"), [], "image/db", "has none.*image/web"),
        (app("db"), [], "image/web", "no such service"),
        (app("web", "pages"), [], "service/web", "has no data of service/web"),
        (app("web", "pages", on=[""]), [PAGES], "image/web", "volume pages is on no node"),
    ],
)
def test_refusals(service, copies, wanted, cause):
    with pytest.raises(Refused, match=cause):
        planned(service, *copies, wanted=wanted)


@pytest.mark.parametrize("has_crashed", [False, True])
def test_a_service_that_crashes_after_its_start_is_not_running_again(has_crashed):
    play = play_of(app("web", on=[""]))
    play.register("plan", {"m1": {**restore_data.plan(play).result_fields(), "steps": {}}})
    play.register("started", {"m1": {"changed": True, "services": ["web"]}})
    problems = [Reported("blue", "service_below_replicas", "web", "web", "0 of 1", "", True)] * has_crashed
    play.register(
        "applications", {"m1": {"ansible_stats": {"data": {"quorate_applications": encode(Statistics(problems))}}}}
    )
    assert ("Running again: web" in restore_data.report(play).lines) is not has_crashed


@pytest.mark.parametrize("tasks", [[], ["w1"]])
def test_a_service_that_gets_data_and_stays_stopped_is_named(tasks):
    plan = restore_data.plan(play_of(app("web", "pages", on=tasks), PAGES, wanted="service/web"))
    for lines in (plan.description, plan.reminders):
        assert ("service web is scaled to 0, and stays stopped" in " ".join(lines)) is not bool(tasks)


@pytest.mark.parametrize(
    ("state", "names", "is_named"),
    [("failed", [], True), ("running", [], False), ("failed", ["quorate-swarm-restored:1"], False)],
)
def test_the_way_back_is_given_if_a_service_fails_after_its_tag_has_moved(state, names, is_named):
    web = app("web")
    web.tasks[0]["Status"]["State"] = state
    play = play_of(web, images={"w1": [ImageInfo("sha256:2", ["web:latest", *names], [])]})
    plan = restore_data.plan(play)
    command = "docker tag quorate-swarm-restored:1 web:latest"
    assert (command in plan.description[0]) is is_named
    assert ("quorate-swarm-restored:1" in plan.steps["w1"].images[0].tags) is is_named
    finding = Finding("service_below_replicas", "error", "0 of 1", "web", remedy="Read its log")
    assert (command in with_moved_tag(finding, MovedTags(swarm_of(play), point_of(images=[IMAGE]))).remedy) is is_named


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({}, ""),
        ({"Image": "web:2"}, "its image was web, and is now web:2"),
        ({"Env": ["SCHEMA=2"]}, "differs in its spec"),
        ({"Secrets": [{"SecretID": "new"}]}, "differs in its secrets"),
    ],
)
def test_plan_and_report_name_a_service_that_has_changed_since_its_copy(change, words):
    web = app("web", "pages")
    revision = swarm_of(data_play(web)).services["web"].facts.revision
    point = dataclasses.replace(point_of(PAGES), revisions={"web": revision})
    web.service["Spec"]["TaskTemplate"]["ContainerSpec"].update(change)
    web.service["Spec"]["Labels"]["deployed"] = "again"
    results = {"point": {"m1": encode(ChosenPoint(point, []))}, "staged": {}}
    plan = restore_data.plan(data_play(web, task_results=results, restore_data=["service/web"]))
    for lines in (plan.description, plan.reminders):
        assert [words in line for line in lines if "has changed since" in line] == [True] * bool(words)


@pytest.mark.parametrize("is_of_older_release", [False, True])
def test_sorted_mounts_and_new_ids_are_no_change(is_of_older_release):
    web = app("web", "pages", {"Type": "tmpfs", "Target": "/tmp"})
    container = web.service["Spec"]["TaskTemplate"]["ContainerSpec"]
    container["Secrets"] = [{"SecretID": "old", "SecretName": "key"}]
    container["Configs"] = [{"ConfigID": "old", "ConfigName": "site"}]
    revision = swarm_of(data_play(web)).services["web"].facts.revision
    if is_of_older_release:
        revision = Revision(revision.spec, revision.secrets)
    point = dataclasses.replace(point_of(PAGES), revisions={"web": revision})
    container["Mounts"].reverse()
    container["Secrets"][0]["SecretID"] = "new"
    container["Configs"][0]["ConfigID"] = "new"
    container["DNSConfig"] = {}
    results = {"point": {"m1": encode(ChosenPoint(point, []))}, "staged": {}}
    plan = restore_data.plan(data_play(web, task_results=results, restore_data=["service/web"]))
    assert plan.steps and "has changed since" not in str(plan.description)


@pytest.mark.parametrize(("running", "is_named"), [("sha256:1", False), ("sha256:2", True)])
def test_an_upgrade_under_the_same_tag_is_named_when_files_are_restored(running, is_named):
    images = {"w1": [ImageInfo(running, ["web:latest"], ["id-web"])]}
    plan = restore_data.plan(play_of(app("web", "pages"), PAGES, wanted="service/web", images=images))
    assert ("has changed on w1" in plan.description[0]) is is_named
