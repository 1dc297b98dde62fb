# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup compares the swarm with its specs and with the earlier points."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.workloads.data_location import Status, data_label
from ansible_collections.quorate.swarm.tests.unit import task_history
from ansible_collections.quorate.swarm.tests.unit.data_history import History, Stored


@pytest.fixture(params=["dbdata", "/srv/db"])
def source(request):
    return request.param


@pytest.fixture(params=["this release", "1.0.0"])
def swarm(request, tmp_path, source):
    """db runs on w1, web on m1, and both have been backed up."""
    history = History(tmp_path)
    history.run("web", "m1")
    history.run("db", "w1", source=source)
    assert history.back_up().point.failures == []
    if request.param == "1.0.0":
        history.downgrade()
    return history


def failures(swarm, *args, **options):
    return " ".join(swarm.back_up(*args, **options).point.failures)


def db_copy(swarm, source):
    (copy,) = (each for each in swarm.read().copies if each.source == source)
    return copy


def test_an_unchanged_swarm_has_no_findings(swarm):
    assert [failures(swarm), swarm.notes, failures(swarm), swarm.notes] == ["", [], "", []]


def test_lost_data_fails_every_run_until_it_is_given_up(swarm, source):
    swarm.remove_node("w1")
    for dummy in range(2):
        assert f"{source}, which was on w1" in failures(swarm) and "Service db has lost" in failures(swarm)
    assert failures(swarm, "service/web") == ""
    assert "-e backup_data_give_up=service/db" in failures(swarm, give_up=["service/web"])
    assert failures(swarm, give_up=["service/db"]) == "" and swarm.notes[0].startswith("Given up: Service db")
    assert failures(swarm) == ""


@pytest.mark.parametrize("fate", ["up", "down", "removed"])
def test_a_task_on_an_empty_volume_fails_the_run(swarm, fate):
    swarm.run("db", "w2")
    if fate == "down":
        swarm.down.add("w1")
    if fate == "removed":
        swarm.remove_node("w1")
    expected = "Service db has lost its" if fate == "removed" else "Task db.1 has left its"
    found = [failures(swarm, "service/db") for dummy in range(2)]
    assert all("db" in each and "w1" in each for each in found) and found[0] == found[1]
    assert expected in found[0] or "/srv/db" in found[0]  # a path that 1.0.0 backed up has no record on w1


def test_the_run_succeeds_when_the_task_is_back(swarm):
    swarm.run("db", "w2")
    assert failures(swarm)
    swarm.run("db", "w1")
    assert failures(swarm) == ""


@pytest.mark.parametrize("is_lost", [False, True])
def test_the_run_succeeds_when_the_data_is_restored_on_another_node(swarm, source, is_lost):
    copy = db_copy(swarm, source)
    swarm.run("db", "w2")
    if is_lost:
        swarm.remove_node("w1")
    assert failures(swarm)
    swarm.restore(copy, "w2")
    assert [failures(swarm), failures(swarm)] == ["", ""]
    if not is_lost:
        swarm.run("db", "w1")
        assert "has left its" in failures(swarm)


def test_data_that_was_created_again_on_its_node_is_not_the_same(swarm, source):
    assert failures(swarm) == ""
    del swarm.data["w1"][source]
    swarm.run("db", "w1")
    assert "Service db has lost" in failures(swarm)
    assert failures(swarm, give_up=[source]) == "" and failures(swarm) == ""


@pytest.mark.parametrize("has_service", [True, False])
def test_content_that_awaits_a_choice_does_not_displace_data_without_a_task(tmp_path, has_service):
    history = History(tmp_path)
    if has_service:
        history.run("idle")
    history.data["w1"]["idle"] = Stored("orders")
    history.back_up()
    original = db_copy(history, "idle").snapshot
    history.data["w1"]["idle"] = Stored(".gitkeep", is_undecided=True)
    for dummy in range(2):
        assert ("has lost" in failures(history)) is has_service
        assert db_copy(history, "idle").snapshot == original
    assert failures(history, give_up=["volume/idle"]) == ""
    assert [copy.snapshot for copy in history.read().copies if not copy.is_retired] != [original]


def test_data_that_a_restore_has_replaced_is_not_lost(swarm, source):
    first = db_copy(swarm, source)
    swarm.remove_node("w1")
    swarm.run("db", "w2")
    assert failures(swarm, give_up=["service/db"]) == ""
    swarm.restore(first, "w2")
    assert failures(swarm) == ""


def test_a_removed_service_and_a_slot_that_was_scaled_away_have_no_claim(swarm, source):
    swarm.run("web", "m1", "w2")
    assert failures(swarm) == ""
    swarm.run("web", "m1")
    del swarm.services["db"], swarm.data["w1"][source], swarm.data["w2"]["web"]
    assert failures(swarm) == "" and len(swarm.notes) == 2 and "no longer exists" in swarm.notes[0]
    assert failures(swarm) == "" and swarm.notes == []


def test_replicas_may_exchange_their_nodes(swarm):
    swarm.run("web", "m1", "w2")
    assert failures(swarm) == ""
    swarm.run("web", "w2", "m1")
    assert failures(swarm) == ""


def test_a_stopped_service_is_backed_up_and_keeps_its_claim(swarm, source):
    assert failures(swarm) == ""
    swarm.run("db")
    point = swarm.back_up().point
    assert point.failures == [] and source in [copy.source for copy in point.copies]
    swarm.run("db", "w2")
    assert "has left its" in failures(swarm)


@pytest.mark.parametrize(
    ("source", "nodes", "expected"),
    [
        ("new", ["w1"], "The volume new of service other is on no node"),
        ("new", [""], ""),
        ("/srv/new", [""], ""),
        ("/srv/new", [], "Service other has no task, so the node with its bind mount /srv/new is unknown"),
        ("new", [], ""),
    ],
)
def test_the_specs_tell_what_is_missing_from_the_first_backup(tmp_path, source, nodes, expected):
    swarm = History(tmp_path)
    swarm.run("web", "m1")
    swarm.run("other", *nodes, source=source)
    swarm.data["w1"].clear()
    assert failures(swarm).partition(". ")[0] == expected
    assert [failures(swarm, "service/web"), failures(swarm, give_up=["other"]), failures(swarm)] == ["", "", ""]


def displaced(tmp_path, history):
    """A swarm whose first backup comes after this history of db, whose hosts a and b are w1 and w2."""
    swarm = History(tmp_path)
    swarm.run("db", "w1", source="data")
    swarm.run("db", "w2")
    names = {"id-a": "id-w1", "id-b": "id-w2"}
    swarm.tasks["db"] = [dataclasses.replace(task, node_id=names[task.node_id]) for task in history.tasks]
    swarm.ages = {"w1": history.copies["a"]["data"], "w2": history.copies["b"]["data"]}
    return swarm


def slots_by_node(point):
    return {copy.node_id: copy.uses[0].slots for copy in point.copies}


def test_the_first_backup_does_not_take_a_new_volume_for_the_live_data(tmp_path):
    swarm = displaced(tmp_path, task_history.History().visit("ab"))
    point = swarm.back_up().point
    assert ["db.1" in each and "w1" in each and "w2" in each for each in point.failures] == [True]
    assert slots_by_node(point) == {"id-w1": [1], "id-w2": []}
    del swarm.tasks["db"]  # Swarm has trimmed the history
    assert "Task db.1 has left" in failures(swarm)


def test_a_suspicion_is_a_warning_until_the_old_data_is_given_up(tmp_path):
    swarm = displaced(tmp_path, task_history.History(limit=1).visit("ab"))
    for dummy in range(2):
        assert failures(swarm) == "" and ["db.1" in each and "w1" in each for each in swarm.notes] == [True]
    assert failures(swarm, give_up=["service/db"]) == ""
    assert failures(swarm) == "" and swarm.notes == []


def test_giving_up_is_recorded_for_runs_without_a_ledger(tmp_path):
    swarm = displaced(tmp_path, task_history.History().visit("ab"))
    assert swarm.status() is Status.LEFT
    point = swarm.back_up(give_up=["service/db"]).point
    assert (point.failures, slots_by_node(point)) == ([], {"id-w1": [], "id-w2": [1]})
    assert swarm.status() is Status.AT_HOME
    assert failures(swarm) == ""


def test_a_label_on_the_node_moves_the_claim(swarm, source):
    assert failures(swarm) == ""
    swarm.run("db", "w2")
    assert failures(swarm)
    swarm.labels["w2"] = {data_label("db", 1): "2026-01-02T00:00:00Z"}
    assert failures(swarm) == ""
    del swarm.labels["w2"], swarm.data["w1"][source]
    assert failures(swarm) == ""


def test_moved_data_continues_its_history_on_the_new_node(swarm, source):
    before = db_copy(swarm, source)
    swarm.data["w2"][source] = swarm.data["w1"].pop(source)
    swarm.labels["w2"] = {"quorate.swarm.home.db": "true", data_label("db", 1): "2026-01-02T00:00:00Z"}
    swarm.run("db", "w2")
    assert failures(swarm) == ""
    assert (db_copy(swarm, source).node_id, db_copy(swarm, source).lineage) == ("id-w2", before.lineage)
