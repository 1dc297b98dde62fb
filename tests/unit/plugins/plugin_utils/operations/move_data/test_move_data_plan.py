# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lock import Holder
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import VolumeInfo
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_move import DataMoveResult, InspectedData
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.data_location import DataLocator
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.move_data import planner as move_data
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.moving.request import MoveRequest
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, data_play, mount

SLOTS = "db-{{.Task.Slot}}"


def planned(*apps, what="db", found=None, lacking=None, empty=None, request=None, **options):
    """Plan with volumes of 100 bytes, and targets with room for 150. C(found) changes what a host reports of its data."""
    volumes = {}
    for each in apps:
        for task, source in (
            (task, one["Source"])
            for task in each.tasks
            for one in each.service["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"]
        ):
            name = source.replace("{{.Task.Slot}}", str(task.get("Slot")))
            if name and not name.startswith("/") and task["Status"]["State"] != "rejected":
                volumes.setdefault(task["NodeID"][3:], []).append(VolumeInfo(name, path=f"/volumes/{name}"))
    play = data_play(*apps, volumes=volumes, move_data=[what] if what else [], **options)
    play.register("move_request", {"m1": encode(request or move_data.request(play))})

    def inspect(name, inquiries, **facts):
        results = {}
        for host, inquiry in inquiries.steps.items():
            data = [
                InspectedData(each["kind"], each["source"], path=f"/root/{each['source']}", **facts)
                for each in inquiry.data
            ]
            data = [dataclasses.replace(each, **(found or {}).get(host, {})) for each in data]
            results[host] = encode(
                DataMoveResult(
                    data=data, lacking=(lacking or {}).get(host, {}), empty_paths=(empty or {}).get(host, [])
                )
            )
        play.register(name, results)

    inspect("measured", move_data.sources(play), exists=True, size=100)
    inspect("inspected", move_data.candidates(play), room=150)
    return move_data.plan(play)


def titles(plan):
    return [step.title for step in plan.moves]


@pytest.mark.parametrize(
    "against_m1",
    [
        {"drained": ["m1"]},
        {"found": {"m1": {"room": 99}}},
        {"found": {"m1": {"has_content": True}}},
        {"found": {"m1": {"has_content": True}}, "existing": "set_aside"},
        {"found": {"m1": {"users": {"stranger": ""}}}},
        {"found": {"m1": {"problem": "it is read-only"}}},
        {"lacking": {"m1": {"db": "it lacks the image"}}},
        {"lacking": {"m1": {"/etc/db.conf": "it lacks the path"}}},
    ],
)
def test_the_least_busy_node_is_chosen_unless_something_speaks_against_it(against_m1):
    apps = app("db", "db", mount("/etc/db.conf", ReadOnly=True)), app("web", on=["w2"])
    assert titles(planned(*apps)) == ["db from w1 to m1"]
    assert titles(planned(*apps, **against_m1)) == ["db from w1 to w2"]


def test_the_room_of_a_target_is_given_away_once():
    with pytest.raises(Refused, match=r"move two: .* room for 50"):
        planned(app("one", "a"), app("two", "b"), what="node/w1", target="w2")


def test_services_that_share_data_move_together_and_nested_paths_are_copied_once():
    apps = app("db", "/srv/a/db"), app("web", "/srv/a", "files"), app("reader", mount("files", ReadOnly=True))
    others = app("idle", "files", on=[]), app("other", "other")
    plan = planned(*apps, *others, target="w2", bind_mounts=True, found={"w2": {"room": 200}})
    assert titles(plan) == ["db, idle, reader, web from w1 to w2"]
    assert [each.source for each in plan.moves[0].move.data if not each.is_inner] == ["/srv/a", "files"]


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ([], ["node.hostname==w2"]),
        (["node.hostname == w1", "node.role==worker"], ["node.role==worker", "node.hostname == w2"]),
        (["node.id==id-w1", "node.hostname!=m1"], ["node.hostname!=m1", "node.id==id-w2"]),
    ],
)
def test_the_pin_follows_the_data_and_other_constraints_stay(before, after):
    (step,) = planned(app("shop_db", "db", constraints=before, stack="shop"), what="stack/shop", target="w2").moves
    assert step.move.services[0].constraints == after
    assert "stack shop" in step.stack_lines[0] and "services.db.deploy.placement" in step.stack_lines[0]


@pytest.mark.parametrize(("minimum", "expected"), [(1, ["db from w1 to w2", "db from w1 to m1"]), (3, [])])
def test_a_spread_moves_only_the_surplus(minimum, expected):
    request = MoveRequest(services=["db", "one_volume"], minimum_moves=minimum)
    apps = app("db", SLOTS, on=["w1"] * 3), app("one_volume", "shared", on=["w1"] * 3)
    assert titles(planned(*apps, request=request)) == expected


def test_only_the_tasks_of_the_named_source_move():
    (step,) = planned(app("db", SLOTS, on=["m1", "w1"]), source="w1").moves
    assert step.move.services[0].nodes == ["id-m1", "id-w2"]


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({"on": ["w1", "m1"]}, ["  service db will be held on w1 during the copy"]),
        ({"constraints": ["node.hostname==w1"]}, []),
        ({"on": ["w1", "w1", "m1"]}, ["WARNING: service db cannot be held on w1 during the copy"]),
    ],
)
def test_the_plan_says_whether_a_service_is_held(options, expected):
    plan = planned(app("db", SLOTS, **options), source="w1", found={"w2": {"room": 200}})
    assert [line.partition(" (")[0] for line in plan.lines if "held" in line] == expected


def test_data_that_stays_on_an_emptied_node_is_named():
    plan = planned(app("db", "db", mount("", "/scratch")), app("agent", "state", is_global=True), what="w1")
    assert "volume state on w1 will stay" in plan.lines[-1] and "/scratch will start empty" in plan.lines[-2]


@pytest.mark.parametrize(
    ("apps", "options", "message"),
    [
        ([], {"what": ""}, "nothing is named"),
        ([], {"what": "service/bd"}, "no such service"),
        ([], {"what": "volume/db"}, "not the name of a service"),
        ([], {"target": "w7"}, "no node w7"),
        ([], {"what": "node/w1", "target": "w1"}, "both source and target"),
        ([], {"what": "node/*"}, "leaves every node"),
        ([], {"port": 70000}, "move_data_port"),
        ([], {"down": ["w1"]}, "on w1 cannot be read"),
        ([], {"found": {"w1": {"users": {"stranger": ""}}}}, "stranger on w1 uses"),
        ([], {"found": {"w1": {"exists": False}}}, "w1 lacks its volume db"),
        ([], {"found": {"w1": {"problem": "it is a device"}}}, "it is a device"),
        ([app("web")], {"what": "web"}, "no replicated task has local data"),
        ([app("web", "db", "/srv/web")], {}, "move_data_bind_mounts=true"),
        ([app("web", "db", constraints=["node.labels.ssd==yes"])], {}, "not meet node.labels.ssd==yes"),
        ([app("web", "db", on=["w1", ""])], {}, "web.2 would restart"),
        ([app("web", "db", on=["w2"])], {"target": "w2", "existing": "set_aside"}, "web.1 has other data"),
        ([app("agent", "db", is_global=True)], {}, "global service agent"),
    ],
)
def test_refusals(apps, options, message):
    with pytest.raises(Refused, match=message):
        planned(app("db", "db"), *apps, **options)


@pytest.mark.parametrize(
    ("reported", "message"),
    [
        ({"lacking": {"w2": {"/srv/site": "it lacks it"}}}, "it lacks it"),
        ({"empty": {"w2": ["/srv/site"]}}, "no files in /srv/site"),
    ],
)
def test_a_read_only_path_around_moved_data_must_be_on_the_target(reported, message):
    with pytest.raises(Refused, match=message):
        planned(
            app("db", "/srv/site/uploads", mount("/srv/site", ReadOnly=True)), target="w2", bind_mounts=True, **reported
        )
    inside = app("db", "/srv", mount("/srv/site", ReadOnly=True))
    assert titles(planned(inside, target="w2", bind_mounts=True, **reported)) == ["db from w1 to w2"]


@pytest.mark.parametrize(("on_source", "disposable"), [(["/srv/site"], []), ([], ["/srv/site"])])
def test_a_path_may_be_empty_if_it_was_or_is_disposable(on_source, disposable):
    db, empty = app("db", "db", mount("/srv/site", ReadOnly=True)), {"w1": on_source, "w2": ["/srv/site"]}
    assert titles(planned(db, target="w2", empty=empty, swarm_disposable_volumes=disposable)) == ["db from w1 to w2"]


def test_a_shared_volume_that_the_spec_does_not_define_must_be_on_the_target():
    apps = app("db", "db", "media"), app("web", "media", on=["w2"])
    assert titles(planned(*apps, swarm_shared_volumes=["media"])) == ["db from w1 to w2"]
    with pytest.raises(Refused, match="lacks the shared volume media"):
        planned(*apps, target="m1", swarm_shared_volumes=["media"])


def job(state):
    made = app("seed", "db")
    made.service["Spec"]["Labels"]["quorate.swarm.job"] = "true"
    made.service["Spec"]["TaskTemplate"]["RestartPolicy"] = {"Condition": "none"}
    made.tasks[0].update(Status={"State": state}, DesiredState="running" if state == "running" else "shutdown")
    return made


@pytest.mark.parametrize(
    ("state", "rerun", "line"),
    [
        ("complete", [], "will be scaled to 0"),
        ("complete", ["seed"], "will run on w2"),
        ("running", ["seed"], "will run on w2"),
    ],
)
def test_the_plan_says_what_becomes_of_a_job(state, rerun, line):
    lines = "\n".join(planned(app("db", "db"), job(state), target="w2", swarm_rerun_jobs=rerun).lines)
    assert line in lines and "seed will get the constraint node.hostname==w2" in lines


def test_a_job_is_not_interrupted_without_consent():
    with pytest.raises(Refused, match="swarm_rerun_jobs=seed"):
        planned(app("db", "db"), job("running"))


def test_a_service_that_has_never_started_needs_neither_its_image_nor_its_volumes():
    broken = app("broken", "db", "unborn", constraints=["node.hostname==w1"])
    broken.tasks[0].update(Status={"State": "rejected"}, DesiredState="shutdown")
    plan = planned(app("db", "db"), broken, what="node/w1", target="w2", lacking={"w2": {"broken": "no image"}})
    assert titles(plan) == ["broken, db from w1 to w2"] and [each.source for each in plan.moves[0].move.data] == ["db"]


def test_a_service_is_not_moved_during_its_update():
    db = app("db", "db")
    db.service["UpdateStatus"] = {"State": "updating"}
    with pytest.raises(Refused, match="the update of service db is not finished"):
        planned(db)


def test_a_service_is_not_moved_during_its_restore():
    db = app("db", "db")
    db.service["Spec"]["Labels"]["quorate.swarm.restoring"] = '{"version":1,"point":"P","nodes":[]}'
    with pytest.raises(Refused, match="another operation has changed service db"):
        planned(db)


@pytest.mark.parametrize(("source", "expected"), [("db", "is being scaled"), (SLOTS, "Scale it to 3 replicas first")])
def test_a_service_that_lacks_a_task_is_not_stopped(source, expected):
    db = app("db", source, on=["w1", "w1", "w1"])
    del db.tasks[1]
    with pytest.raises(Refused, match=expected):
        planned(db)


def test_a_volume_with_one_name_here_and_two_on_the_target_is_refused():
    with pytest.raises(Refused, match="Write them alike"):
        planned(app("db", "db-{{.Node.Hostname}}"), app("side", "db-w1"))


def test_a_volume_with_an_unknown_template_is_refused():
    with pytest.raises(Refused, match=r"template in .* is not supported"):
        planned(app("db", 'db-{{printf "%02s" .Task.Slot}}'))


def test_writes_are_discarded_only_by_a_cancellation():
    with pytest.raises(Refused, match="applies only to a cancellation"):
        planned(app("db", "db"), discard_writes=True)


@pytest.mark.parametrize(
    ("what", "location", "expected"),
    [
        ("node/w2", {"home": "id-w2", "is_certain": True}, "runs on w1, but its data is on w2"),
        ("node/w1", {"home": "id-w2", "is_certain": True}, "runs on w1, but its data is on w2"),
        ("db", {"node": "", "home": "", "candidates": ["id-w1", "id-w2"]}, "has no task, and data on w1, w2"),
        ("db", {"node": "", "is_certain": False}, "uncertain which copy"),
    ],
)
def test_a_copy_that_may_not_be_the_current_one_is_not_moved(monkeypatch, what, location, expected):
    locate = DataLocator.of_service

    def located(*arguments):
        return [dataclasses.replace(task, **location) for task in locate(*arguments)]

    monkeypatch.setattr(DataLocator, "of_service", located)
    with pytest.raises(Refused, match=expected):
        planned(app("db", "db"), what=what)


def test_a_source_that_was_not_measured_is_not_moved():
    play = data_play(app("db", "db"), volumes={"w1": ["db"]}, move_data=["db"])
    play.register("move_request", {"m1": encode(move_data.request(play))})
    play.register("measured", {"w1": {"failed": True, "msg": "input/output error"}})
    with pytest.raises(Refused, match="w1: input/output error"):
        move_data.candidates(play)


def test_nothing_moves_while_a_restore_has_the_data_lock():
    holder = Holder("other-run", "restore_data", "admin@elsewhere", "2026-01-01T00:00:00Z")
    with pytest.raises(Refused, match="has had the data lock of w1"):
        planned(app("db", "db"), facts={"w1": {"lock": holder}})
