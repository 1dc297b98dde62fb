# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which copies retention keeps from before a possible loss, for how long, and what the runs say of them."""

from __future__ import annotations

import dataclasses
import datetime
import json
import re
import shlex
import time
from pathlib import Path
from unittest import mock

import pytest
from ansible.parsing.dataloader import DataLoader

from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.suspects import suspect_warnings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.hindsight import with_known_crashes
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.removal import pruning
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.overview import read_overview
from ansible_collections.quorate.swarm.tests.unit import data_history
from ansible_collections.quorate.swarm.tests.unit.data_history import History, Stored
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app, mount

MB = 10**6
LAST_1 = {"keep_last": 1}
DUMP = {"db": {"dump": "pg_dumpall", "restore": "psql", "image": False}}


@pytest.fixture
def swarm(tmp_path):
    history = History(tmp_path)
    history.run("wiki", "m1")
    history.run("db", "w1")
    return history


def nights(swarm, *sizes, days=1, **options):
    """Back up with each of these sizes of volume db, and return the points."""
    points = []
    for size in sizes:
        swarm.data["w1"]["db"].size = size
        points.append(swarm.back_up(hours=24 * days, **{"keep": LAST_1, **options}).point)
    return points


def left(swarm, points):
    """The positions of the points that the repository still has."""
    return [position for position, point in enumerate(points) if point.id in swarm.ids()]


def warned(points):
    return [position for position, point in enumerate(points) if list(suspect_warnings(point))]


def crash(swarm):
    swarm.apps["db"] = app("db", "db")
    (task,) = swarm.apps["db"].tasks
    task["DesiredState"], task["Status"]["State"] = "shutdown", "failed"


@pytest.mark.parametrize("services", [{}, DUMP], ids=["files", "dump"])
@pytest.mark.parametrize(
    ("sizes", "kept", "warnings"),
    [
        pytest.param([20, 0, 0, 20], [0], [1], id="emptied and put back"),
        pytest.param([215, 0, 200, 200], [0], [1], id="emptied and initialized"),
        pytest.param([103, 28, 28], [0], [1], id="initialized between two backups"),
        pytest.param([20, 10], [0], [1], id="exactly half"),
        pytest.param([5, 0, 9, 0, 3, 0, 4, 0], [0, 2], [1, 3], id="an inbox: then only larger ones"),
        pytest.param([20, 11, 12, 7], [], [], id="tidied"),
        pytest.param([0, 0, 5], [], [], id="unused at first"),
    ],
)
def test_a_loss_of_half_keeps_the_copy_before_and_never_chooses(swarm, sizes, kept, warnings, services):
    points = nights(swarm, *(size * MB for size in sizes), swarm_data_services=services)
    assert (left(swarm, points[:-1]), warned(points)) == (kept, warnings)
    assert [(copy.point, copy.suspect) for copy in swarm.read().copies] == [("", "")] * 2


@pytest.mark.parametrize(("files", "kept"), [((900, 450), [0]), ((900, 451), []), ((None, 1), []), ((900, None), [])])
def test_the_number_of_files_counts_where_it_is_known(swarm, monkeypatch, files, kept):
    original = data_history.stored
    points = []
    for count in files:
        monkeypatch.setattr(data_history, "stored", lambda *args, count=count: {**original(*args), "files": count})
        points += nights(swarm, MB)
    assert left(swarm, points[:-1]) == kept


def test_a_new_exclude_and_a_change_of_method_are_no_loss(swarm):
    points = nights(swarm, 900 * MB) + nights(swarm, 900 * MB, swarm_data_services=DUMP) + nights(swarm, 900 * MB)
    assert not warned(points + nights(swarm, MB, swarm_data_exclude=["cache"]))


@pytest.mark.parametrize(("options", "days"), [({}, 90), ({"kept_copy_days": 10}, 10)])
def test_it_expires_and_the_next_loss_warns_again(swarm, options, days):
    full = nights(swarm, 8 * MB, 4 * MB, **options)[0]
    nights(swarm, 4 * MB, days=days, **options)
    assert full.id in swarm.ids()
    nights(swarm, 4 * MB, **options)
    assert len(swarm.ids()) == 1 and warned(nights(swarm, MB, **options)) == [0]


def test_it_stays_while_the_volume_is_empty(swarm):
    full = nights(swarm, MB, 0, 0, 0, days=70)[0]
    assert full.id in swarm.ids()
    nights(swarm, 10)
    assert len(swarm.ids()) == 1


def test_it_stays_while_a_service_without_a_dump_fails_or_is_scaled_to_0_afterwards(swarm):
    points = nights(swarm, MB)
    crash(swarm)
    points += nights(swarm, MB, MB, days=100)
    swarm.apps["db"] = app("db", "db", on=())
    points += nights(swarm, MB, days=100)
    assert (left(swarm, points), warned(points)) == ([0, 3], [1])
    assert [copy.point for copy in swarm.read().copies] == ["", ""]
    del swarm.apps["db"]
    nights(swarm, MB)
    assert len(swarm.ids()) == 1


def test_the_last_dump_gets_its_days_again_when_a_crashed_database_starts_afresh(swarm):
    points = nights(swarm, 90 * MB, swarm_data_services=DUMP)
    crash(swarm)
    nights(swarm, 90 * MB, 90 * MB, days=100, swarm_data_services=DUMP)
    del swarm.apps["db"]
    assert not warned(nights(swarm, MB, MB, days=60, swarm_data_services=DUMP)) and left(swarm, points) == [0]


def test_a_service_that_is_only_scaled_to_0_keeps_nothing(swarm):
    points = nights(swarm, MB)
    swarm.apps["db"] = app("db", "db", on=())
    assert not warned(points + nights(swarm, MB)) and len(swarm.ids()) == 1


def test_it_also_stays_when_the_emptied_volume_is_removed(swarm):
    full = nights(swarm, MB, 0)[0]
    del swarm.services["db"], swarm.data["w1"]["db"]
    swarm.back_up(keep=LAST_1)
    assert full.id in swarm.ids()


def test_ansible_reads_a_path_with_a_blank_from_the_command_of_the_warning(swarm):
    dummy, emptied = nights(swarm, 20 * MB, 0, keep={})
    (copy,) = (found for found in emptied.copies if found.source == "db")
    moved = dataclasses.replace(emptied, copies=[dataclasses.replace(copy, kind="bind mount", source="/srv/my files")])
    (warning,) = suspect_warnings(moved)
    dummy, argument, *dummy = shlex.split(warning.partition("quorate.swarm.restore_data")[2])
    assert DataLoader().load(argument) == {"restore_data": ["/srv/my files"]}


def test_the_warning_the_list_and_a_removal_name_it(swarm, monkeypatch):
    full, emptied = nights(swarm, 20 * MB, 0, keep={})
    (warning,) = suspect_warnings(emptied)
    assert "until 2026-04-03" in warning and f"restore_data=volume/db -e swarm_recovery_point={full.id}" in warning
    monkeypatch.setattr(f"{type(swarm.catalog()).__module__}.require_restic", lambda where: None)
    assert [point.kept for point in read_overview(swarm.catalog().repository, inspect=20).points] == [
        [],
        ["volume db of w1, until 2026-04-03, and for as long as it is empty: it fell from 20.0 MB to 0 B"],
    ]
    (line,) = pruning.remove_points(swarm.catalog(), [full.id], [], check_mode=True).last_copies
    assert line.startswith(f"{full.id} has the copy of volume db of w1")


def test_a_removed_copy_stands_for_no_other(swarm):
    largest = nights(swarm, 90 * MB, 8 * MB)[0]
    pruning.remove_points(swarm.catalog(), [largest.id], [], check_mode=False)
    points = nights(swarm, 8 * MB, 4 * MB)
    assert left(swarm, points) == [0, 1]


def test_a_night_that_cannot_read_the_review_loses_no_kept_copy(swarm, monkeypatch):
    full = nights(swarm, 8 * MB, MB)[0]
    with monkeypatch.context() as patch:
        patch.setattr(swarm.points, "read", mock.Mock(side_effect=SwarmError("run restic", "HTTP 503")))
        before = swarm.ids()
        with pytest.raises(SwarmError, match="HTTP 503"):
            swarm.back_up(keep=LAST_1)
    assert swarm.ids() == before
    newest = nights(swarm, MB, MB)[1]
    assert swarm.ids() == [full.id, newest.id]


def as_release_1_2_0(swarm, good, last):
    """Give the newest point the review that release 1.2.0 wrote after a volume had shrunk."""
    snapshot = list(swarm.points.stored.values())[-1]
    manifest = json.loads(snapshot["files"]["manifest.json"])
    sizes = [
        {"point": point.id, "size": point.copies[1].size, "allocated": 1, "dump_format": "", "excludes": []}
        for point in (good, last)
    ]
    baseline = {"good": sizes[0], "last": sizes[1], "flaw": "shrunk", "warned": last.id, "drops": [last.id]}
    manifest["review"] = {"version": 1, "data": {good.copies[1].lineage: baseline}}
    manifest["copies"][1].update(flaw="shrunk", suspect="it has 1.0 MB")
    snapshot["files"]["manifest.json"] = json.dumps(manifest).encode()


def test_the_copies_that_release_1_2_0_protects_get_their_days_from_the_upgrade(swarm):
    rules = {"keep_last": 3}
    points = nights(swarm, 90 * MB, 90 * MB, MB, keep=rules)
    as_release_1_2_0(swarm, *points[1:])
    assert [copy.point for copy in swarm.read().copies] == ["", ""]
    later = nights(swarm, MB, days=200, keep=rules) + nights(swarm, MB, MB, MB, MB, days=22, keep=rules)
    assert (left(swarm, points), warned(later)) == ([0, 1], [0])
    nights(swarm, MB, days=3, keep=rules)
    assert not left(swarm, points)


def test_a_loss_in_the_points_of_release_1_1_0_gets_its_days_from_the_upgrade(swarm):
    rules = {"keep_last": 3}
    full = nights(swarm, 8 * MB, MB, MB, keep=rules)[0]
    swarm.forget_reviews()
    later = nights(swarm, MB, days=200, keep=rules) + nights(swarm, MB, MB, MB, keep=rules)
    assert warned(later) == [0] and full.id in swarm.ids()


@pytest.mark.parametrize("event", ["disposable", "label", "directory of a removed service"])
def test_data_that_is_no_longer_backed_up_keeps_only_its_last_point(swarm, event):
    rules = {"keep_last": 3}
    swarm.run("site", "w1", source="/srv/site")
    swarm.data["w1"]["/srv/site"] = Stored("pages")
    points = nights(swarm, MB, MB, MB, keep=rules)
    options = {"swarm_disposable_volumes": ["db"]} if event == "disposable" else {}
    if event == "label":
        swarm.apps["db"] = app("db", "db", backup="false")
    elif event != "disposable":
        del swarm.services["site"]
    nights(swarm, MB, MB, MB, keep=rules, **options)
    assert left(swarm, points) == [2]


def test_another_selection_costs_no_history_until_it_has_lasted(swarm):
    rules = {"keep_last": 3}
    points = nights(swarm, MB, MB, MB, keep=rules)
    nights(swarm, MB, MB, MB, MB, days=29, keep=rules, select="wiki")
    assert left(swarm, points) == [0, 1, 2]
    nights(swarm, MB, days=3, keep=rules, select="wiki")
    assert left(swarm, points) == [2]


def remove(swarm, *points):
    pruning.remove_points(swarm.catalog(), [point.id for point in points], [], check_mode=False)


def restart(swarm, task_id, uptime=86400):
    """Let db run, some seconds after a task has failed."""
    service = swarm.apps["db"] = app("db", "db")
    service.tasks[0]["Status"]["Timestamp"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - uptime))
    service.tasks.append({**service.tasks[0], "ID": task_id, "DesiredState": "shutdown", "Status": {"State": "failed"}})


def add_failed_job(swarm):
    swarm.run("import", "w1", source="db")
    swarm.apps["import"] = app("import", "db")
    swarm.apps["import"].tasks[0].update(DesiredState="shutdown", Status={"State": "failed"})


def assert_kept_as_printed(swarm, point_id, printed, **options):
    """The point outlasts a backup in the last hour of the printed day, and no further one."""
    day = re.search(r"until ([-\d]+)", printed)[1]
    swarm.now = datetime.datetime.fromisoformat(f"{day}T23:00:00+00:00")
    swarm.back_up(hours=0, **{"keep": LAST_1, **options})
    assert point_id in swarm.ids()
    swarm.back_up(hours=1, **{"keep": LAST_1, **options})
    assert point_id not in swarm.ids()


@pytest.mark.parametrize(
    "options", [{}, {"kept_copy_days": 1}, {"give_up": ["service/db", "volume/db"]}, {"select": "wiki"}], ids=str
)
def test_the_printed_date_holds_whatever_later_runs_are_given(swarm, options):
    full, shrunk = nights(swarm, 8 * MB, MB)
    assert_kept_as_printed(swarm, full.id, *suspect_warnings(shrunk), **options)


def test_a_copy_that_outlasts_the_pruning_of_its_series_still_expires(swarm):
    full, shrunk = nights(swarm, 8 * MB, MB, keep={"keep_last": 5})
    nights(swarm, MB, takes_all=True)
    assert_kept_as_printed(swarm, full.id, *suspect_warnings(shrunk))


def test_expiry_takes_no_point_from_another_schedule(swarm):
    (monthly,) = nights(swarm, 8 * MB, keep={"keep_monthly": 12})
    nights(swarm, MB, MB, MB, days=100)
    assert monthly.id in swarm.ids()


def test_the_date_outlasts_the_points_that_have_recorded_it(swarm):
    full, shrunk, newest = nights(swarm, 8 * MB, MB, MB)
    remove(swarm, newest)
    nights(swarm, 8 * MB)
    assert_kept_as_printed(swarm, full.id, *suspect_warnings(shrunk))
    assert len(swarm.points.stored) == 1


@pytest.mark.parametrize(
    "name",
    [
        "released/1.3.0/kept-copies.json",
        "kept-copies-review-3.json",
        "released/1.4.0/kept-copies.json",
        "released/1.5.0/kept-copies.json",
        "released/2.0.0/kept-copies.json",
    ],
)
def test_recorded_kept_copies_keep_their_dates(swarm, name):
    recorded = json.loads((Path(data_history.__file__).with_name("fixtures") / name).read_text())
    nights(swarm, 9000, 4000, 1000, days=10, keep={})  # the same data snapshots and lineage records
    swarm.points.stored.clear()
    for point in recorded["points"]:
        swarm.points.add(point["tags"], {"manifest.json": json.dumps(point["manifest"]).encode()})
    assert len(recorded["printed"]) == 2
    for point_id, (printed,) in sorted(recorded["printed"].items()):
        assert_kept_as_printed(swarm, point_id, printed, kept_copy_days=5)


@pytest.mark.parametrize("days", [1, 100])
def test_the_sound_copy_stays_as_long_as_a_larger_broken_one(swarm, days):
    (sound,) = nights(swarm, 102 * MB)
    crash(swarm)
    nights(swarm, 103 * MB, 103 * MB, days=days)
    del swarm.apps["db"]
    nights(swarm, 30 * MB, 30 * MB, days=90)
    assert sound.id in swarm.ids()


def test_a_broken_copy_does_not_stand_for_the_data_of_a_fresh_setup(swarm):
    nights(swarm, 102 * MB)
    crash(swarm)
    nights(swarm, 103 * MB)
    del swarm.apps["db"]
    fresh = nights(swarm, 30 * MB, MB)[0]
    assert fresh.id in swarm.ids()


def test_a_copy_that_stands_for_a_later_loss_gets_its_days(swarm):
    points = nights(swarm, 16 * MB, 8 * MB, 4 * MB, MB, days=6) + nights(swarm, MB, days=90)
    assert left(swarm, points) == [1, 4]


@pytest.mark.parametrize(("days", "warnings"), [(7, [1, 2]), (21, [1, 2, 3])])
def test_only_a_routine_loss_causes_no_warning(swarm, days, warnings):
    points = nights(swarm, 8 * MB, 4 * MB, 2 * MB, MB, days=days)
    assert (left(swarm, points), warned(points)) == ([0, 1, 2, 3], warnings)


@pytest.mark.parametrize("days", [1, 6, 13])
def test_a_wipe_after_a_clean_up_is_announced_and_keeps_its_own_copy(swarm, days):
    points = nights(swarm, 8 * MB, 3 * MB) + nights(swarm, 3 * MB, days=days - 0.5) + nights(swarm, 0, days=0.5)
    assert (left(swarm, points), warned(points)) == ([0, 2, 3], [1, 3])
    assert f"in {points[2].id} is kept" in next(suspect_warnings(points[3]))


def test_clean_ups_that_are_weeks_apart_make_no_loss_routine(swarm):
    nights(swarm, 8 * MB, 3 * MB, 8 * MB, 3 * MB, days=15)
    points = nights(swarm, 8 * MB, days=30) + nights(swarm, 3 * MB, 3 * MB, 0)
    assert (left(swarm, points), warned(points)) == ([0, 2, 3], [1, 3])


def test_a_restart_after_a_clean_up_counts_as_no_loss(swarm):
    points = nights(swarm, 8 * MB, 3 * MB)
    restart(swarm, "rebooted")
    points += nights(swarm, 3 * MB, 0)
    assert (left(swarm, points), warned(points)) == ([0, 2, 3], [1, 3])


@pytest.mark.parametrize("gaps", [[2] * 30, [7] * 10, [13] * 6, [2, 2, 3, 3, 13, 2, 2, 2, 12, 13]], ids=str)
def test_a_queue_is_announced_only_twice(swarm, gaps):
    points = []
    for days in gaps:
        points += nights(swarm, 8 * MB, days=days - 1) + nights(swarm, MB)
    assert warned(points) == [1, 3]


def test_a_service_that_has_only_just_started_again_is_not_announced(swarm):
    points = nights(swarm, MB)
    restart(swarm, "ended-with-its-engine", uptime=1)
    points += nights(swarm, MB)
    assert (left(swarm, points), warned(points)) == ([0, 1], [])


def test_a_failing_service_has_not_recovered_by_running_for_a_second(swarm):
    points = nights(swarm, MB)
    crash(swarm)
    points += nights(swarm, MB)
    restart(swarm, "crashed-again", uptime=1)
    points += nights(swarm, MB, days=20)
    crash(swarm)
    points += nights(swarm, MB)
    assert warned(points) == [1]


def test_a_slow_crash_loop_keeps_the_copy_from_before_and_one_a_week(swarm):
    points = nights(swarm, MB)
    for night in range(10):
        restart(swarm, f"task-{night}")
        points += nights(swarm, MB + night)
    assert (left(swarm, points), warned(points)) == ([0, 7, 10], [])
    nights(swarm, MB, days=91)
    assert not left(swarm, points)


def test_a_precaution_hides_no_loss(swarm):
    points = nights(swarm, 8 * MB)
    restart(swarm, "rebooted")
    points += nights(swarm, 8 * MB, 8 * MB, MB)
    assert (left(swarm, points), warned(points)) == ([0, 2, 3], [3])


def test_a_loss_is_announced_although_its_copy_is_kept_as_a_precaution(swarm):
    (last,) = nights(swarm, 8 * MB)
    own = swarm.data["w1"]["db"]
    swarm.data["w1"]["db"] = Stored("created by Swarm")
    nights(swarm, 0)
    swarm.data["w1"]["db"] = own
    (shrunk,) = nights(swarm, MB)
    (warning,) = suspect_warnings(shrunk)
    assert f"in {last.id} is kept" in warning and "from 8.0 MB to 1.0 MB" in warning


def test_the_last_dump_of_a_service_that_is_scaled_to_0_stays(swarm):
    points = nights(swarm, MB, swarm_data_services=DUMP)
    swarm.apps["db"] = app("db", "db", on=())
    points += nights(swarm, MB, MB, swarm_data_services=DUMP)
    assert (left(swarm, points), warned(points)) == ([0, 2], [])


@pytest.mark.parametrize("last_size", [MB, 0], ids=["untouched", "wiped"])
def test_the_last_dump_gets_its_days_again_when_a_stopped_database_starts_afresh(swarm, last_size):
    (dumped,) = nights(swarm, MB, swarm_data_services=DUMP)
    swarm.apps["db"] = app("db", "db", on=())
    nights(swarm, MB, last_size, days=40, swarm_data_services=DUMP)
    del swarm.apps["db"]
    nights(swarm, 1000, swarm_data_services=DUMP)
    nights(swarm, 1000, days=89, swarm_data_services=DUMP)
    assert dumped.id in swarm.ids()
    nights(swarm, 1000, days=2, swarm_data_services=DUMP)
    assert dumped.id not in swarm.ids()


def test_a_crash_counts_although_another_writer_is_failing(swarm):
    add_failed_job(swarm)
    points = nights(swarm, MB, MB)
    crash(swarm)
    points += nights(swarm, MB, MB)
    assert (left(swarm, points), warned(points)) == ([1, 3], [2])


def test_a_failed_job_does_not_make_the_files_of_a_dumped_service_suspect(swarm):
    nights(swarm, MB, swarm_data_services=DUMP)
    add_failed_job(swarm)
    nights(swarm, MB, MB, swarm_data_services=DUMP)
    assert [(copy.point, copy.suspect) for copy in swarm.read().copies] == [("", "")] * 2


def give_up_as_printed(swarm, message, **options):
    return swarm.back_up(keep=LAST_1, give_up=re.findall(r"give_up=(\w+/\w+)", message), **options).point


@pytest.mark.parametrize("is_noticed_before", [True, False])
def test_the_remedy_for_a_lost_volume_costs_another_volume_nothing(swarm, is_noticed_before):
    swarm.apps["db"] = app("db", "db", mount("thumbs", "/thumbs"))
    swarm.data["w1"]["thumbs"] = Stored("old")
    nights(swarm, 8 * MB)
    swarm.data["w1"]["thumbs"] = Stored("new")
    full, failed = nights(swarm, 8 * MB, MB if is_noticed_before else 8 * MB)
    swarm.data["w1"]["db"].size = MB
    assert give_up_as_printed(swarm, *failed.failures).is_complete
    assert (full if is_noticed_before else failed).id in swarm.ids()


def test_preferring_the_files_of_a_crash_gives_up_no_kept_copy(swarm):
    points = nights(swarm, 8 * MB, MB, swarm_data_services=DUMP)
    crash(swarm)
    (crashed,) = nights(swarm, MB, swarm_data_services=DUMP)
    accepted = give_up_as_printed(swarm, *suspect_warnings(crashed), swarm_data_services=DUMP)
    assert (left(swarm, points), warned([accepted])) == ([0, 1], [])


@pytest.mark.parametrize("has_older", [False, True])
def test_a_loss_after_the_last_copy_was_removed_keeps_the_one_before(swarm, has_older):
    rules = {"keep_last": 3}
    *older, last = nights(swarm, *[8 * MB] * (1 + has_older), keep=rules)
    swarm.back_up("wiki", keep=rules)
    remove(swarm, last)
    shrunk = nights(swarm, MB, MB, MB, keep=rules)[0]
    announced = re.findall(r"(\w+) is kept", " ".join(suspect_warnings(shrunk)))
    assert announced == [point.id for point in older] == swarm.ids()[:-3]


def test_a_copy_from_before_a_gap_in_the_backups_stands_for_no_later_one(swarm):
    points = nights(swarm, 8 * MB) + nights(swarm, 4 * MB, days=60) + nights(swarm, MB)
    assert left(swarm, points) == [0, 1, 2]


def test_a_wiped_copy_does_not_stand_for_the_restored_data(swarm):
    points = nights(swarm, 1000)
    restart(swarm, "on-the-wiped-volume")
    points += nights(swarm, 1000, 8 * MB)
    restart(swarm, "on-the-restored-data")
    points += nights(swarm, 8 * MB)
    assert left(swarm, points) == [0, 2, 3]


@pytest.mark.parametrize("interlude", ["down at one backup", "no crash for an hour"])
def test_a_fresh_setup_renews_the_copy_from_before_an_uneven_crash_loop(swarm, interlude):
    sound = nights(swarm, 8 * MB)
    restart(swarm, "first")
    nights(swarm, 9 * MB)
    if interlude == "down at one backup":
        crash(swarm)
        nights(swarm, 9 * MB)
    restart(swarm, "second")
    nights(swarm, 10 * MB, days=10)
    if interlude == "no crash for an hour":
        swarm.back_up(hours=1, keep=LAST_1)
    nights(swarm, MB, MB, days=60)
    assert left(swarm, sound) == [0]


def test_data_that_is_deleted_during_a_crash_loop_keeps_the_copy_from_before(swarm):
    (sound,) = nights(swarm, MB)
    restart(swarm, "first")
    nights(swarm, MB)
    del swarm.services["db"], swarm.data["w1"]["db"]
    swarm.back_up(hours=24 * 100, keep=LAST_1)
    assert sound.id in swarm.ids()


def test_the_last_copy_of_a_lost_volume_outlasts_the_restore_of_an_older_one(swarm):
    older, last = nights(swarm, MB, MB, keep={"keep_last": 2})
    swarm.data["w1"]["db"] = Stored("created by Swarm")
    nights(swarm, 0, keep={"keep_last": 2})
    swarm.restore(next(copy for copy in older.copies if copy.source == "db"), "w1")
    nights(swarm, MB, MB, days=45, keep={"keep_last": 2})
    assert left(swarm, [older, last]) == [1]


def test_a_small_kept_copy_does_not_stand_for_a_large_precaution(swarm):
    large = nights(swarm, 2 * MB, MB, 450 * MB)[2]
    restart(swarm, "crashed")
    nights(swarm, 450 * MB)
    assert large.id in swarm.ids()


@pytest.mark.parametrize("order", [(0, 1), (1, 0)])
def test_an_overlapping_backup_loses_no_date(swarm, order):
    (full,) = nights(swarm, 8 * MB)
    with mock.patch.object(storing, "store") as postponed:
        nights(swarm, MB, 8 * MB, days=0.1)
    for position in order:
        catalog, point, *others = postponed.call_args_list[position].args
        storing.store(catalog if position == order[1] else swarm.catalog(), point, *others)
    assert_kept_as_printed(swarm, full.id, *suspect_warnings(postponed.call_args_list[0].args[1]))


@pytest.mark.parametrize("give_up", [[], ["volume/db"]])
def test_a_secondary_remembers_a_crash_that_a_new_main_repository_has_not_seen(swarm, give_up):
    nights(swarm, MB, swarm_data_services=DUMP)
    crash(swarm)
    (crashed,) = nights(swarm, MB, swarm_data_services=DUMP)
    swarm.points.stored.clear()
    (first,) = nights(swarm, MB, swarm_data_services=DUMP, give_up=give_up)
    assert [bool(copy.suspect) for copy in with_known_crashes(first, crashed.review).copies] == [False, not give_up]


def test_giving_up_leaves_the_kept_copies(swarm):
    full, dummy = nights(swarm, 8 * MB, MB)
    nights(swarm, MB, give_up=["service/db"])
    assert full.id in swarm.ids()
