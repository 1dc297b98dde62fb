# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
import sys

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.verify_backup import planner as verify_backup
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import SavedImage
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.points import ListedPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint, ChosenPoints
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.evidence import choose_each
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, play
from ansible_collections.quorate.swarm.tests.unit.pasted_examples import example
from ansible_collections.quorate.swarm.tests.unit.recovery_points import POINT, copy, point, use

SHOP = point(copy("data", use()), copy("wal", use(template="wal", target="/wal")), copy("files", use("web", "files")))
GOOD_ARCHIVE = {"results": [{"item": "/tmp/archive", "archives": [{"good": True}]}]}


def asked(chosen, task_results=None, problems=(), **options):
    points = encode(ChosenPoints([ChosenPoint(chosen, [], "/tmp/archive")], list(problems)))
    return dataclasses.replace(
        play({"m1": {}}, **options), task_results={"points": {"m1": points}, **(task_results or {})}, now=86400
    )


def trials(chosen, **options):
    steps = verify_backup.plan(asked(chosen, **options)).data["m1"]["blue"]
    return [
        (
            each.check,
            {mount.target: mount.source for mount in each.mounts},
            [data.source for index in each.snapshots for data in steps.snapshots[index].data],
        )
        for each in steps.trials
    ]


def report(chosen, *results, tried=None, **more):
    tried = tried or {
        "results": [{"item": "blue", "trials": [{"result": one, "problem": why} for one, why in results]}]
    }
    return verify_backup.report(asked(chosen, {"found": {"m1": GOOD_ARCHIVE}, "tried": {"m1": tried}}, **more))


def test_a_check_gets_all_volumes_of_its_task_and_the_rest_is_only_restored():
    assert verify_backup.plan(asked(SHOP)).steps == {"m1": ["/tmp/archive"]}
    assert trials(SHOP) == [("check-db", {"/data": "data", "/wal": "wal"}, ["data", "wal"]), ("", {}, ["files"])]


def test_each_slot_and_node_has_its_own_trial_even_for_data_that_was_left_behind():
    template = "data-{{.Task.Slot}}"
    chosen = point(
        copy("data-1", use(template=template)),
        copy("data-2", use(template=template, slots=())),
        copy("conf", use(template="conf", target="/conf")),
        copy("data-3", use(template=template, slots=[3]), node="id-w1"),
    )
    assert [mounts for dummy, mounts, dummy in trials(chosen)] == [
        {"/conf": "conf", "/data": "data-1"},
        {"/conf": "conf", "/data": "data-2"},
        {"/data": "data-3"},
    ]


def test_a_dump_is_restored_whole_and_a_saved_image_goes_by_its_id():
    chosen = point(
        copy("data", use(), method="dump", snapshot="one"),
        copy(
            "wal", use(template="wal", target="/wal"), use("web", "wal", read_only=True), method="dump", snapshot="one"
        ),
        checks=["web"],
        images=[SavedImage("sha256:db", "two", 5, ["db:1"], ["db"], ["id-m1"])],
    )
    assert trials(chosen) == [("check-web", {"/data": "wal"}, ["data", "wal"]), ("", {}, ["data", "wal"])]
    steps = verify_backup.plan(asked(chosen)).data["m1"]["blue"]
    assert (steps.snapshots[0].image, steps.trials[0].image) == ("sha256:db", "web:1")


def test_the_inventory_replaces_and_adds_check_commands():
    found = trials(SHOP, swarm_data_services={"db": {"check": "mine"}, "web": {"check": "new"}})
    assert [check for check, dummy, dummy in found] == ["mine", "new"]


@pytest.mark.parametrize(
    ("selected", "restored"),
    [("volume/wal", [["data", "wal"]]), ("service/w*", [["files"]]), ("stack/shop", [["data", "wal"], ["files"]])],
)
def test_narrowing(selected, restored):
    assert [sources for dummy, dummy, sources in trials(SHOP, data_select=[selected])] == restored


@pytest.mark.parametrize(
    ("options", "cause"),
    [({"data_select": ["service/dv"]}, "service/dv .* matches nothing"), ({"swarm_archive": "a"}, "its own archive")],
)
def test_refusals(options, cause):
    with pytest.raises(Refused, match=cause):
        verify_backup.plan(asked(SHOP, **options))


def test_a_copy_without_a_check_is_never_called_verified():
    result = report(SHOP, ("checked", ""), ("restored", ""))
    assert result.good
    assert f"the archive of recovery point {POINT} on m1: good" in result.lines
    assert "3 of 3 copies of data good: 2 restored and checked, 1 restored without a check command" in result.lines
    assert result.lines[-1] == f"volume files of m1 in recovery point {POINT}, on m1: restored, not checked"


def test_the_verdict_counts_no_copy_with_a_problem_as_good():
    result = report(SHOP, ("failed", "bad page"), ("read", ""))
    assert result.verdict[2] == "  1 of 3 copies of data good: 1 only read, for lack of space, 2 NOT GOOD"


def test_the_verdict_says_in_words_that_nothing_was_tested():
    result = verify_backup.report(asked(point(), {"found": {}, "tried": {}}))
    assert result.verdict == ["Nothing was verified.", "  No archive was tested", "  No data was tested"]


def test_a_failed_check_is_named_and_recorded_but_a_full_disk_is_not_recorded():
    result = report(SHOP, ("failed", "bad page"), ("untested", "no space"))
    assert not result.good and not result.stats.good
    assert result.failures == [
        f"volume data of m1 in recovery point {POINT}, on m1: NOT GOOD: service db: bad page",
        f"volume wal of m1 in recovery point {POINT}, on m1: NOT GOOD: service db: bad page",
        f"volume files of m1 in recovery point {POINT}, on m1: NOT VERIFIED: no space",
    ]
    assert [(each.source, each.result, each.time) for each in result.records[0].volumes] == [
        ("data", "failed", "1970-01-02T00:00:00Z"),
        ("wal", "failed", "1970-01-02T00:00:00Z"),
    ]


def test_one_failing_check_of_a_shared_volume_counts():
    shared = point(copy("data", use(), use("web")), checks=["db", "web"])
    assert [each.result for each in report(shared, ("checked", ""), ("failed", "bad")).data] == ["failed"]


@pytest.mark.parametrize("tried", [UNREACHABLE, {"failed": True, "results": [{"item": "blue", "failed": True}]}])
def test_a_host_without_a_result_has_verified_nothing(tried):
    result = report(SHOP, tried=tried)
    assert (result.good, len(result.failures), result.records) == (False, 3, [])


def test_an_incomplete_point_or_another_swarm_without_one_fails_the_run():
    chosen = point(copy("data", use()), failures=["w1 did not answer."])
    result = report(chosen, ("checked", ""), problems=["swarm green has none"])
    assert result.failures == ["swarm green has none", f"Recovery point {POINT} is INCOMPLETE. w1 did not answer."]


def with_service(chosen, name, **fields):
    service = dataclasses.replace(chosen.services[name], **fields)
    return dataclasses.replace(chosen, services={**chosen.services, name: service})


def mounts_of(chosen):
    steps = verify_backup.plan(asked(chosen)).data["m1"]["blue"]
    restored = {data.source for index in steps.trials[0].snapshots for data in steps.snapshots[index].data}
    assert restored == {each.source for each in steps.trials[0].mounts}
    return {each.target: (each.source, each.subpath) for each in steps.trials[0].mounts}


def at(path, *uses, source=""):
    return dataclasses.replace(copy(source or path, *uses), path=path)


def test_a_check_gets_the_subpaths_and_the_variables_of_its_service():
    uses = [dataclasses.replace(use(target=f"/{name}"), subpath=name) for name in ("db", "wal")]
    chosen = with_service(point(copy("data", *uses)), "db", environment={"PGDATA": "/db/pgdata"})
    assert mounts_of(chosen) == {"/db": ("data", "db"), "/wal": ("data", "wal")}
    assert verify_backup.plan(asked(chosen)).data["m1"]["blue"].trials[0].environment == {"PGDATA": "/db/pgdata"}


def test_a_check_sees_the_inner_one_of_nested_copies():
    inner = [at("/srv/app/db", use("web")), at("/srv/app/logs/old", use("web")), at("/srv/apples", use("web"))]
    chosen = point(at("/srv/app", use(target="/app")), *inner, copy("logs", use(target="/app/logs")))
    assert mounts_of(chosen) == {"/app": ("/srv/app", ""), "/app/db": ("/srv/app/db", ""), "/app/logs": ("logs", "")}
    results = report(chosen, ("checked", ""), *[("restored", "")] * 3).data
    assert [each.source for each in results if each.result == "checked"] == ["/srv/app", "logs"]

    bound = at("/srv/app", dataclasses.replace(use(), subpath="db/main"), source="bound")
    assert mounts_of(point(bound, *inner)) == {"/data": ("/srv/app/db", "main")}


def test_a_dump_of_unproven_length_is_named_without_failing_the_run():
    proven = dataclasses.replace(copy("files", use("web", "files"), method="dump"), is_proven=True)
    chosen = point(copy("data", use(), method="dump"), proven)
    result = report(chosen, ("checked", ""), ("restored", ""))
    (warning,) = (line for line in result.lines if "unproven" in line)
    assert result.good and warning.startswith("Warning: The length of the dump of volume data of m1")
    assert not any("unproven" in line for line in report(chosen, ("restored", ""), data_select=["volume/files"]).lines)


def test_a_copy_from_an_older_point_is_recorded_with_that_point():
    chosen = point(copy("data", use()), dataclasses.replace(copy("files", use("web")), point="20250101T000000Z"))
    (record,) = report(chosen, ("checked", ""), ("restored", "")).records
    assert [(each.source, each.point) for each in record.volumes] == [("data", POINT), ("files", "20250101T000000Z")]


def test_a_dump_of_the_old_postgresql_example_is_tried_at_its_mount():
    commands = example("postgresql")
    chosen = point(copy("data", use(target="/pg"), method="dump"))
    chosen = with_service(chosen, "db", restore=commands["restore"], check=commands["check"])
    steps = verify_backup.plan(asked(chosen)).data["m1"]["blue"]
    assert steps.snapshots[0].environment == steps.trials[0].environment == {"PGDATA": "/pg"}


def test_a_dump_that_this_release_cannot_read_does_not_hold_back_the_other_copies():
    chosen = point(copy("data", use(), method="dump"), copy("files", use("web")))
    chosen = with_service(chosen, "db", restore="", recipe="sqlite/2")
    assert trials(chosen) == [("", {}, ["files"])]
    result = report(chosen, ("restored", ""))
    assert [each.result for each in result.data] == ["untested", "restored"]
    assert not result.good and "sqlite/2" in result.failures[0]


def test_the_work_grows_linearly_with_the_copies():
    def calls(count):
        names = [f"db{number}" for number in range(count)]
        chosen = point(*(at(f"/srv/{name}", use(name)) for name in names), checks=names)
        counted = [0]

        def count_call(*dummy):
            counted[0] += 1

        previous = sys.getprofile()
        sys.setprofile(count_call)
        try:
            report(chosen, *[("checked", "")] * count)
        finally:
            sys.setprofile(previous)
        return counted[0]

    assert calls(200) < 11 * calls(20)


LISTED = [
    ListedPoint("20260104T000000Z", "red", False, "a"),
    ListedPoint("20260103T000000Z", "blue", False, "b"),
    ListedPoint("20260102T000000Z", "green", True, "c"),
    ListedPoint("20260101T000000Z", "blue", True, "d"),
]


@pytest.mark.parametrize(
    ("wanted", "swarms", "snapshots", "lacking"),
    [
        ("latest", [], "bca", []),
        ("latest", ["blue", "pink"], "b", ["swarm pink"]),
        ("latest", ["green"], "c", []),
        ("20260103T000000Z", [], "b", []),
        ("2026-01-01 12:00 +00:00", [], "d", []),
    ],
)
def test_the_point_of_each_swarm(wanted, swarms, snapshots, lacking):
    chosen, problems = choose_each(LISTED, wanted, swarms)
    assert "".join(each.snapshot for each in chosen) == snapshots
    assert [problem.partition(":")[0] for problem in problems] == lacking


@pytest.mark.parametrize(
    ("listed", "swarms", "cause"), [([], [], "has no recovery points"), (LISTED, ["pink"], "none is of swarm pink")]
)
def test_no_point_at_all_is_refused(listed, swarms, cause):
    with pytest.raises(Refused, match=cause):
        choose_each(listed, "latest", swarms)


@pytest.mark.parametrize(
    ("part", "is_good", "words"),
    [
        ({}, True, "Part 2 of 7 of far: read, and intact"),
        ({"warning": "It is read-only."}, True, "Warning: It is read-only."),
        (
            {"problem": "A pack is damaged.", "is_damaged": True},
            False,
            "Part 2 of 7 of far: NOT GOOD: A pack is damaged.",
        ),
        ({"problem": "HTTP 503."}, False, "Part 2 of 7 of far: NOT VERIFIED: HTTP 503."),
        ({"failed": True, "msg": "Timed out."}, False, "NOT VERIFIED: Timed out."),
    ],
)
def test_the_part_of_the_whole_repository_counts_for_the_verdict(part, is_good, words):
    tried = {"results": [{"item": "blue", "trials": [{"result": "checked", "problem": ""}] * 2}]}
    results = {"found": GOOD_ARCHIVE, "tried": tried, "part": {"repository": "far", "part": 2, "parts": 7, **part}}
    result = verify_backup.report(asked(SHOP, {name: {"m1": each} for name, each in results.items()}))
    assert (result.good, result.stats.good) == (is_good, is_good)
    assert words in " ".join(result.lines if is_good else result.failures)


def test_success_without_any_check_does_not_read_as_a_failure():
    result = report(point(copy("files", use("web", "files"))), ("restored", ""))
    assert "1 of 1 copies of data good: 1 restored without a check command" in result.lines


@pytest.mark.parametrize(("error", "failed"), [("bad_archive", [{POINT}]), ("wrong_key", []), ("timed_out", [])])
def test_only_a_fault_of_the_archive_is_recorded_against_it(error, failed):
    found = {"results": [{"item": "/tmp/archive", "archives": [{"good": False, "error": error, "problem": "no"}]}]}
    result = verify_backup.report(asked(SHOP, {"found": {"m1": found}}))
    assert not result.good and [each.failed_archives for each in result.records] == failed
