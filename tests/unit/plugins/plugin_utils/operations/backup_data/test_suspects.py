# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which copies are suspect, what the backup says of them, and what retention keeps for them. See also test_kept_copies.py."""

from __future__ import annotations

import random
import time

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.copy_lines import copy_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.suspects import (
    RESTORING,
    suspect_warnings,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import (
    VerificationRecord,
    Verified,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.judging import read_judgement
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.verification_store import (
    VerificationStore,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.overview import read_overview
from ansible_collections.quorate.swarm.tests.unit.data_history import History, Stored
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, mount

MB, LAST_1 = 10**6, {"keep_last": 1}
DUMP = {"dump": "pg_dumpall", "restore": "psql", "image": False}


@pytest.fixture
def swarm(tmp_path):
    history = History(tmp_path)
    history.run("wiki", "m1")
    history.run("db", "w1")
    return history


def nights(swarm, *sizes, **options):
    """Back up with each of these sizes of volume db, and return the points."""
    points = []
    for size in sizes:
        swarm.data["w1"]["db"].size = size
        points.append(swarm.back_up(**options).point)
    return points


def ended(service, state):
    for task in service.tasks if state != "running" else ():
        task["DesiredState"], task["Status"]["State"] = "shutdown", state
    return service


def database(swarm, state, size=40 * MB, **options):
    """Back up a service that has a dump."""
    swarm.apps["db"] = ended(app("db", "db", on=() if state == "scaled to 0" else ("w1",)), state)
    return nights(swarm, size, swarm_data_services={"db": DUMP}, **options)[0]


def flaws(swarm, source="db"):
    """Of the copies in the repository, oldest first."""
    catalog, found = swarm.catalog(), []
    judgement = read_judgement(catalog, catalog.listed())
    for point in map(catalog.read, reversed(catalog.listed())):
        doubts = [judgement.doubts(point).get(copy.lineage) for copy in point.copies if copy.source == source]
        found += [doubt.flaw.value if doubt else "good" for doubt in doubts]
    return " ".join(found)


def warned(points):
    return [night for night, point in enumerate(points) if list(suspect_warnings(point))]


def verify(swarm, point, result):
    entry = Verified("id-w1", "w1", "volume", "db", f"{swarm.now:%Y-%m-%dT%H:%M:%SZ}", point.id, result)
    VerificationStore(swarm.catalog().repository).add(VerificationRecord("blue", [entry]), swarm.staging)


def test_the_volume_of_an_earlier_run_of_a_job_is_no_alarm(swarm):
    for node in ("w1", "w2"):
        swarm.run("db", node)
        swarm.apps["db"] = app("db", "db", on=[node])
        swarm.apps["db"].service["Spec"]["Labels"]["quorate.swarm.job"] = "true"
        point = swarm.back_up().point
    assert copy_line(point, point.copies[1]) == "volume db of w1: 1 kB, paused copy; from an earlier run"


@pytest.mark.parametrize("is_old", [False, True])
def test_files_are_suspect_only_after_a_failure(swarm, is_old):
    states = ["running", "scaled to 0", "running", "failed", "scaled to 0", "running"]
    assert warned([database(swarm, state) for state in states]) == [3, 4]
    if is_old:
        swarm.forget_reviews()
    assert flaws(swarm) == "good good good stand_in stand_in good"


def test_files_after_a_clean_exit_are_good(swarm):
    for state in ("running", "complete", "scaled to 0"):
        database(swarm, state)
    assert flaws(swarm) == "good good good"


def test_a_crashed_database_holds_back_none_of_its_other_volumes(swarm):
    swarm.data["w1"]["uploads"] = Stored("uploads")
    points = []
    for state in ("running", "failed"):
        swarm.apps["db"] = ended(app("db", "db", mount("uploads", "/uploads")), state)
        points.append(swarm.back_up(swarm_data_services={"db": {**DUMP, "dumped": "/data"}}).point.id)
    taken = {copy.source: copy.point or points[1] for copy in swarm.read().copies}
    assert (taken["db"], taken["uploads"]) == tuple(points)


def test_a_dump_is_given_up_for_one_outage(swarm):
    database(swarm, "running")
    database(swarm, "failed", give_up=["service/db"])
    assert warned([database(swarm, state) for state in ("failed", "running", "failed")]) == [2]


def test_months_of_failure_cost_no_history_and_no_growth(swarm):
    rules = {"keep_daily": 2, "keep_monthly": 3}
    for state in ["running"] * 3 + ["failed"] * 96:
        database(swarm, state, keep=rules)
    assert [each[4:8] for each in swarm.ids()] == ["0103", "0104", "0228", "0331", "0409", "0410"]


def test_a_kept_copy_that_failed_verification_stays_with_the_one_before(swarm):
    rules = {"keep_last": 2}
    good, bad = nights(swarm, MB, MB, keep=rules)
    verify(swarm, bad, "failed")
    verify(swarm, nights(swarm, 1000, keep=rules)[0], "checked")
    nights(swarm, 1000, 1000, 1000, keep=rules)
    assert {good.id, bad.id} <= set(swarm.ids())


def test_a_failed_verification_keeps_the_older_copies_until_one_passes(swarm):
    rules = {"keep_last": 2}
    good, bad = nights(swarm, MB, MB, keep=rules)
    verify(swarm, bad, "failed")
    assert flaws(swarm) == "good failed"
    later = nights(swarm, MB, MB, MB, keep=rules)
    assert good.id in swarm.ids() and warned(later) == [0, 1, 2]
    verify(swarm, later[-1], "checked")
    assert not warned(nights(swarm, MB, keep=rules)) and len(swarm.ids()) == 2


@pytest.mark.parametrize("is_old", [False, True])
@pytest.mark.parametrize(
    ("event", "expected"),
    [("lost", "good substitute"), ("left", "good good substitute"), ("restore", "good in_transit")],
)
def test_a_failure_spoils_only_the_copy_that_it_concerns(swarm, event, expected, is_old):
    swarm.back_up()
    if event == "lost":
        swarm.data["w1"]["db"] = Stored("new")
    elif event == "left":
        swarm.run("db", "w2")
    else:
        swarm.apps["db"] = app("db", "db")
        swarm.apps["db"].service["Spec"]["Labels"][RESTORING] = "{}"
    assert not swarm.back_up().point.is_complete
    if is_old:
        swarm.forget_reviews()
    assert (flaws(swarm), flaws(swarm, "wiki")) == (expected, "good good")


def test_the_new_volume_of_a_task_whose_node_is_down_is_a_substitute(swarm):
    swarm.back_up()
    swarm.down.add("w1")
    swarm.run("db", "w2")
    swarm.back_up()
    assert flaws(swarm) == "good substitute"


def test_the_last_point_stays_that_has_all_volumes_of_a_task(swarm):
    swarm.apps["db"] = app("db", "db", mount("wal", "/wal"))
    swarm.data["w1"]["wal"] = Stored("log")
    for failing in ("wiki", "wal", "db"):
        swarm.back_up(keep=LAST_1, fails=[failing, "wiki"])
    assert (flaws(swarm), flaws(swarm, "wal")) == ("good companion", "good companion")


@pytest.mark.parametrize("seed", range(5))
def test_retention_never_changes_what_latest_takes(tmp_path, seed):
    """Compared with a repository that keeps everything. No point is complete."""
    taken = []
    for rules in (LAST_1, {}):
        chance, swarm, own = random.Random(seed), History(tmp_path), []
        swarm.run("wiki", "m1")
        swarm.run("db", "w1")
        swarm.apps["db"], swarm.data["w1"]["wal"] = app("db", "db", mount("wal", "/wal")), Stored("log")
        swarm.back_up(keep=rules, fails=["wiki"])
        for dummy in range(12):
            swarm.data["w1"][chance.choice(["db", "wal"])].size = chance.choice([0, MB, MB])
            swarm.back_up(keep=rules, fails=[chance.choice(["wiki", "db", "wal"])])
            own.append(swarm.read().snapshots)
        taken.append(own)
    assert taken[0] == taken[1]


def test_an_archive_that_fails_verification_keeps_the_one_before(swarm):
    good, bad = nights(swarm, MB, MB, keep={"keep_last": 2})
    entry = Verified("", "", "archive", "drill", bad.created, bad.id, "failed")
    VerificationStore(swarm.catalog().repository).add(VerificationRecord("blue", [entry]), swarm.staging)
    nights(swarm, MB, MB, MB, keep={"keep_last": 2})
    assert good.id in swarm.ids()


def test_the_list_names_suspect_copies(swarm, monkeypatch):
    for state in ("running", "failed", "failed"):
        database(swarm, state)
    monkeypatch.setattr(f"{type(swarm.catalog()).__module__}.require_restic", lambda where: None)
    assert [each.suspect for each in read_overview(swarm.catalog().repository, inspect=20).points] == [
        ["volume db of w1: it has the files of a crashed service instead of a dump"],
        ["volume db of w1"],
        [],
    ]


def test_a_backup_names_points_of_the_future(swarm):
    future = swarm.back_up(hours=10**6).point.id
    (line,) = swarm.back_up(hours=-(10**6)).retention_lines
    assert "dated in the future" in line and line.endswith(f"-e remove_points_ids={future}")


def test_a_point_has_the_declarations_of_the_inventory(swarm):
    point = swarm.back_up(swarm_disposable_volumes=["cache"], swarm_shared_volumes=["/mnt"]).point
    declared = swarm.read(point.id).declarations
    assert (declared.disposable_volumes, declared.shared_volumes) == (["cache"], ["/mnt"])


def test_a_job_whose_last_run_was_on_a_replaced_node_has_not_left_its_data(swarm):
    """After a restore, Swarm still lists the finished task with the ID of the lost node."""
    swarm.run("report", "w1", source="db")
    swarm.apps["report"] = ended(app("report", "db"), "complete")
    swarm.apps["report"].service["Spec"]["Labels"]["quorate.swarm.job"] = "true"
    before = swarm.back_up().point
    swarm.remove_node("w1")
    swarm.restore(before.copies[1], "w2")
    swarm.run("db", "w2")
    assert swarm.back_up().point.failures == []


@pytest.mark.parametrize("has_other_copy", [False, True])
def test_the_only_volume_of_a_service_that_was_never_seen_running_is_missed(swarm, has_other_copy):
    swarm.run("db")
    if has_other_copy:
        swarm.data["w2"]["db"] = Stored("other")
    swarm.back_up()
    swarm.remove_node("w1")
    failures = [swarm.back_up(**options).point.failures for options in ({}, {}, {"give_up": ["db"]}, {})]
    assert [len(own) for own in failures] == ([0, 0, 0, 0] if has_other_copy else [1, 1, 0, 0])


@pytest.mark.parametrize(
    ("previous", "uptime", "is_kept"), [("failed", 1, True), ("failed", 600, True), ("shutdown", 1, False)]
)
def test_a_service_that_is_seen_between_two_crashes_keeps_the_copy_from_before(swarm, previous, uptime, is_kept):
    (good,) = nights(swarm, MB, keep=LAST_1)
    service = swarm.apps["db"] = app("db", "db")
    (task,) = service.tasks
    service.tasks.append({**task, "ID": "previous", "DesiredState": "shutdown", "Status": {"State": previous}})
    task["Status"]["Timestamp"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - uptime))
    nights(swarm, MB, keep=LAST_1)
    assert (good.id in swarm.ids()) is is_kept
