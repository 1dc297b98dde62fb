# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which copies are suspect, what the backup says of them, and what retention keeps for them."""

from __future__ import annotations

import random

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.data.backup.node_steps import copy_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.backup.suspects import RESTORING, suspect_warnings
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.point.verification_record import (
    VerificationRecord,
    Verified,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.removal import pruning
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.stored.judging import read_judgement
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.stored.verification_store import VerificationStore
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification.overview import read_overview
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


def database(swarm, state, size=40 * MB, **options):
    """Back up a service that has a dump."""
    swarm.apps["db"] = app("db", "db", on=() if state == "scaled to 0" else ("w1",))
    if state == "failed":
        (task,) = swarm.apps["db"].tasks
        task["DesiredState"], task["Status"]["State"] = "shutdown", "failed"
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


@pytest.mark.parametrize("is_old", [False, True])
@pytest.mark.parametrize(
    ("sizes", "expected"),
    [
        pytest.param([20 * MB, 0, 0, 20 * MB], "good shrunk shrunk good", id="emptied and put back"),
        pytest.param([60 * MB, 0, 40 * MB, 41 * MB], "good shrunk shrunk shrunk", id="reinitialised"),
        pytest.param([900 * MB, 40 * MB], "good shrunk", id="reinitialised between two backups"),
        pytest.param([MB, 0, 200, 0, 200, 0], "good" + " shrunk" * 5, id="only a lock file comes and goes"),
        pytest.param([32, 0], "good shrunk", id="a key is deleted"),
        pytest.param([6, 1, 3000, 200], "good good good good", id="tiny files"),
        pytest.param([20 * MB, 8 * MB], "good good", id="tidied"),
        pytest.param([0, 0], "good good", id="never used"),
    ],
)
def test_sizes(swarm, sizes, expected, is_old):
    nights(swarm, *sizes)
    if is_old:
        swarm.forget_reviews()
    assert flaws(swarm) == expected and "shrunk" not in flaws(swarm, "wiki")


def test_the_last_good_copy_stays_until_it_is_given_up(swarm):
    points = nights(swarm, 20 * MB, *[0] * 10, keep=LAST_1)
    assert swarm.ids() == [points[0].id, points[-1].id] and warned(points) == [1, 8]
    (warning,) = suspect_warnings(points[1])
    assert f"volume db of w1 is SUSPECT: it is empty, and had 20.0 MB in {points[0].id}" in warning
    assert warning.endswith("-e backup_data_give_up=volume/db")
    assert swarm.back_up(keep=LAST_1, give_up=["service/wiki"]).retention_lines == [
        f"Kept {points[0].id} for good copies of volume db of w1, because newer ones are suspect"
    ]
    assert pruning.remove_points(swarm.catalog(), [points[0].id], [], check_mode=True).last_copies == [
        f"{points[0].id} has the last good copy of volume db of w1"
    ]
    later = nights(swarm, 0, keep=LAST_1, give_up=["volume/db"]) + nights(swarm, 0, keep=LAST_1)
    assert (swarm.ids(), warned(later), flaws(swarm)) == ([later[1].id], [], "good")


def test_it_also_stays_when_the_emptied_volume_is_removed(swarm):
    full, dummy = nights(swarm, MB, 0, keep=LAST_1)
    del swarm.services["db"], swarm.data["w1"]["db"]
    swarm.back_up(keep=LAST_1)
    assert full.id in swarm.ids()


def test_the_first_backup_after_an_upgrade_warns_and_keeps(swarm):
    full = nights(swarm, MB, 0, 0, keep={"keep_last": 3})[0]
    swarm.forget_reviews()
    assert warned(nights(swarm, 0, 0, 0, keep={"keep_last": 3})) == [0] and full.id in swarm.ids()


def test_data_that_has_lived_on_without_a_warning_is_good(swarm):
    nights(swarm, 900 * MB, *range(MB, 11 * MB, MB))
    swarm.forget_reviews()
    assert flaws(swarm).endswith("good good")


def test_a_vanished_pid_file_holds_back_no_data(swarm):
    swarm.apps["db"], swarm.data["w1"]["wal"] = app("db", "db", mount("wal", "/wal")), Stored("log")
    assert not warned(nights(swarm, 6, 0, 0)) and flaws(swarm, "wal") == "good good good"


def test_the_volume_of_an_earlier_run_of_a_job_is_no_alarm(swarm):
    for node in ("w1", "w2"):
        swarm.run("db", node)
        swarm.apps["db"] = app("db", "db", on=[node])
        swarm.apps["db"].service["Spec"]["Labels"]["quorate.swarm.job"] = "true"
        point = swarm.back_up().point
    assert copy_line(point, point.copies[1]) == "volume db of w1: 1 kB, paused copy; from an earlier run"
    (emptied,) = nights(swarm, 0)
    assert "; SUSPECT: it is empty" in copy_line(emptied, emptied.copies[1])


@pytest.mark.parametrize(
    ("target", "other", "expected"),
    [("/var/log/app", "/data", "good good"), ("/blog", "/data", "good companion"), ("/logs", "/tmp", "good companion")],
)
def test_log_rotation_holds_back_no_data(swarm, target, other, expected):
    swarm.apps["db"], swarm.data["w1"]["rows"] = app("db", mount("db", target), mount("rows", other)), Stored("rows")
    nights(swarm, 24_000, 0, keep=LAST_1)
    assert flaws(swarm, "rows") == expected


def test_a_new_exclude_is_no_loss(swarm):
    nights(swarm, 900 * MB)
    nights(swarm, MB, MB, 0, swarm_data_exclude=["cache"])
    assert flaws(swarm) == "good good good shrunk"


@pytest.mark.parametrize("seed", range(3))
def test_a_spool_is_learned(swarm, seed):
    chance = random.Random(seed)
    sizes = [size for dummy in range(25) for size in (chance.randint(MB, 4 * MB), 0)]
    points = nights(swarm, *sizes, keep=LAST_1)
    assert set(warned(points)) <= {1, 3}
    assert (swarm.ids(), flaws(swarm)) == ([each.id for each in points[-2:]], "good good")


def test_data_that_has_stayed_full_is_no_spool_any_more(swarm):
    nights(swarm, *[MB, 0] * 3)
    assert warned(nights(swarm, MB, MB, 0, hours=24 * 20)) == [2]


def test_each_loss_after_a_restore_gets_its_warning(swarm):
    (full,) = nights(swarm, MB)
    for dummy in range(3):
        assert warned(nights(swarm, 0, 0)) == [0]
        swarm.restore(full.copies[1], "w1")


def test_data_that_is_restored_each_time_is_no_spool(swarm):
    for dummy in range(4):
        points = nights(swarm, MB, 0)
        assert warned(points) == [1]
        swarm.restore(points[0].copies[1], "w1")


@pytest.mark.parametrize("is_old", [False, True])
def test_files_are_suspect_only_after_a_failure(swarm, is_old):
    states = ["running", "scaled to 0", "running", "failed", "scaled to 0", "running"]
    assert warned([database(swarm, state) for state in states]) == [3, 4]
    if is_old:
        swarm.forget_reviews()
    assert flaws(swarm) == "good good good stand_in stand_in good"


def test_a_crashed_database_that_starts_afresh_is_still_suspect(swarm):
    for state, size in (("running", 100 * MB), ("failed", 100 * MB), ("running", 40 * MB)):
        database(swarm, state, size)
    assert flaws(swarm) == "good stand_in shrunk"


def test_a_dump_is_given_up_for_one_outage(swarm):
    database(swarm, "running")
    database(swarm, "failed", give_up=["service/db"])
    assert warned([database(swarm, state) for state in ("failed", "running", "failed")]) == [2]


def test_months_of_failure_cost_no_history_and_no_growth(swarm):
    rules = {"keep_daily": 2, "keep_monthly": 3}
    for state in ["running"] * 3 + ["failed"] * 96:
        database(swarm, state, keep=rules)
    assert [each[4:8] for each in swarm.ids()] == ["0103", "0104", "0228", "0331", "0409", "0410"]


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


def test_the_last_point_stays_in_which_all_volumes_of_a_task_are_good(swarm):
    swarm.apps["db"] = app("db", "db", mount("wal", "/wal"))
    wal = swarm.data["w1"]["wal"] = Stored("log")
    (warning,) = suspect_warnings(nights(swarm, MB, 0, keep=LAST_1, fails=["wiki"])[1])
    assert "and with it the equally old volume wal" in warning
    wal.size = 0
    nights(swarm, MB, keep=LAST_1, fails=["wiki"])
    assert (flaws(swarm), flaws(swarm, "wal")) == ("good shrunk companion", "good companion shrunk")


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
    full = nights(swarm, MB, 0, 0)[0]
    monkeypatch.setattr(f"{type(swarm.catalog()).__module__}.require_restic", lambda where: None)
    assert [each.suspect for each in read_overview(swarm.catalog().repository, inspect=20).points] == [
        [f"volume db of w1: it is empty, and had 1.0 MB in {full.id}"],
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
