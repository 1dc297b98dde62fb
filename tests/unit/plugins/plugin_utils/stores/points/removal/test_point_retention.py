# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retention removes a point only if newer ones have its data, and latest finds the newest copy of everything."""

from __future__ import annotations

import dataclasses
import random
from unittest.mock import Mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.judgement import Judgement
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.removal import pruning, retention
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.damage_check import DamageCheck
from ansible_collections.quorate.swarm.tests.unit.data_history import History
from ansible_collections.quorate.swarm.tests.unit.data_swarms import app

LAST_2, LONG = {"keep_last": 2}, {"keep_daily": 3, "keep_monthly": 12}
RULES = ("keep_last", "keep_hourly", "keep_daily", "keep_weekly", "keep_monthly")


@pytest.fixture
def swarm(tmp_path):
    history = History(tmp_path)
    history.run("wiki", "m1")
    history.run("db", "w1")
    return history


def back_up(swarm, times, *args, **options):
    return [swarm.back_up(*args, **options).point.id for dummy in range(times)]


def lines(stored):
    return " ".join(stored.retention_lines)


def test_rules_add_up(swarm):
    rules = {"keep_last": 2, "keep_daily": 2}
    ids = [swarm.back_up(hours=hours, keep=rules).point.id for hours in (24, 12, 12, 12, 12, 2, 2)]
    assert swarm.ids() == [ids[3], ids[5], ids[6]]
    assert len(swarm.volumes.snapshots("--tag", "swarm=blue")) == 3 * 3  # two volumes and a seal


def test_a_narrow_point_displaces_only_narrow_ones(swarm):
    full = back_up(swarm, 2, keep=LAST_2)
    narrow = back_up(swarm, 4, "service/wiki", keep=LAST_2)
    assert swarm.ids() == [*full, *narrow[2:]]
    assert (
        lines(swarm.back_up("wiki", keep=LAST_2))
        == f"Kept for data that newer points lack: {full[1]}, {full[0]} (volume db of w1)"
    )
    full = back_up(swarm, 2, keep=LAST_2)
    assert swarm.ids() == full


@pytest.mark.parametrize("is_old", [False, True])
def test_latest_has_the_newest_copy_of_each_volume(swarm, is_old):
    back_up(swarm, 2)
    narrow, incomplete = back_up(swarm, 2, "service/wiki"), swarm.back_up(fails=["wiki"]).point.id
    if is_old:
        swarm.downgrade()
    point = swarm.read()
    assert (point.id, [(each.source, each.point) for each in point.copies]) == (
        incomplete,
        [("db", ""), ("wiki", narrow[1])],
    )
    assert point.services.keys() == {"wiki", "db"} and point.skipped == []
    assert [each.source for each in swarm.read(narrow[1]).copies] == ["wiki"]
    assert [each.point for each in swarm.read("2026-01-02T12:00Z").copies] == ["", ""]


def test_latest_reads_one_manifest_if_that_has_everything(swarm):
    for name, (source, nodes) in swarm.services.items():  # an image of unknown origin is looked for in older points
        swarm.apps[name] = app(name, source, on=nodes, image=f"{name}@sha256:{'0' * 64}")
    back_up(swarm, 3, "service/wiki")
    back_up(swarm, 3)
    swarm.points.reads = 0
    assert len(swarm.read(with_retired=True).copies) == 2 and swarm.points.reads == 1


def test_the_newest_copy_of_a_vanished_volume_stays_until_it_is_removed(swarm):
    with_db = back_up(swarm, 2, keep=LAST_2)
    del swarm.services["db"], swarm.data["w1"]["db"]
    later = back_up(swarm, 3, keep=LAST_2)
    stored = swarm.back_up(keep=LAST_2)
    assert swarm.ids() == [with_db[1], later[2], stored.point.id]
    assert f"Kept {with_db[1]} for the last copy of volume db of w1" in lines(stored)
    assert [each.source for each in swarm.read().copies] == ["wiki"]
    assert [(each.source, each.is_retired) for each in swarm.read(with_retired=True).copies][1] == ("db", True)

    planned = pruning.remove_points(swarm.catalog(), [with_db[1], later[2]], [], check_mode=True)
    assert planned.last_copies == [f"{with_db[1]} has the last copy of volume db of w1"] and len(swarm.ids()) == 3
    assert pruning.remove_points(swarm.catalog(), [with_db[1]], [], check_mode=False).removed == [with_db[1]]
    assert not pruning.remove_points(swarm.catalog(), [with_db[1]], [], check_mode=False).changed
    assert [each.source for each in swarm.back_up(keep=LAST_2).point.ledger.data] == ["wiki"]
    assert len(swarm.volumes.snapshots("--tag", "swarm=blue")) == 2 * 2
    with pytest.raises(Refused, match="LATEST is no ID"):
        pruning.remove_points(swarm.catalog(), ["latest"], [], check_mode=False)


@pytest.mark.parametrize("is_old", [False, True])
def test_other_rules_prune_a_series_only_on_request(swarm, is_old):
    back_up(swarm, 5, hours=24 * 31, keep=LONG)
    if is_old:
        swarm.downgrade()
    before = swarm.ids()
    one_off = back_up(swarm, 3, keep=LAST_2)
    assert swarm.ids() == [*before, *one_off[1:]]
    assert "-e swarm_prune_all_series=true" in lines(swarm.back_up(keep=LAST_2))
    swarm.back_up(keep=LAST_2, takes_all=True)
    assert len(swarm.ids()) == 2


def test_the_points_of_1_0_0_age_out_under_their_rules(swarm):
    back_up(swarm, 3, keep=LAST_2)
    swarm.downgrade()
    newer = back_up(swarm, 2, keep=LAST_2)
    assert swarm.ids() == newer and len(swarm.volumes.snapshots("--tag", "swarm=blue")) == 2 * 3


@pytest.mark.parametrize("part", ["points", "volumes"])
def test_nothing_is_removed_while_a_snapshot_cannot_be_read(swarm, part):
    back_up(swarm, 2, keep=LAST_2)
    before, restic = swarm.contents(), getattr(swarm, part)
    restic.unreadable.add(next(iter(restic.stored)))
    stored = swarm.back_up(hours=72, keep=LAST_2)
    assert f"restic cannot read {part}/snapshots/" in stored.retention_problem and not stored.is_retention_postponed
    assert before.items() <= swarm.contents().items()


@pytest.mark.parametrize("is_old", [False, True])
@pytest.mark.parametrize("missing", [slice(None), slice(1, 2), slice(2, 3)], ids=["all", "middle", "newest"])
def test_the_data_of_a_point_that_is_not_listed_stays(swarm, missing, is_old):
    rules = {"keep_last": 9}
    ids = back_up(swarm, 3, keep=rules)
    if is_old:
        swarm.downgrade()
    before = swarm.contents()
    hidden = {key: swarm.points.stored.pop(key) for key in list(swarm.points.stored)[missing]}
    back_up(swarm, 2, hours=72, keep=rules)
    assert f"has the data of {', '.join(ids[missing])}, but no such" in lines(swarm.back_up(keep=rules))
    swarm.points.stored.update(hidden)
    assert before.items() <= swarm.contents().items()


def test_the_data_of_a_killed_run_goes_after_a_day(swarm):
    swarm.back_up(is_killed=True)
    left = set(swarm.volumes.stored)
    assert lines(swarm.back_up(hours=23, keep=LAST_2)) == "" and left < set(swarm.volumes.stored)
    assert lines(swarm.back_up(hours=2, keep=LAST_2)) == "Removed the data of unfinished backups: 20260102T000000Z"
    assert left.isdisjoint(swarm.volumes.stored)


@pytest.mark.parametrize("is_old", [False, True])
def test_a_point_without_its_data_displaces_none(swarm, is_old):
    first, damaged = back_up(swarm, 2, keep=LAST_2)
    if is_old:
        swarm.downgrade()
    del swarm.volumes.stored[swarm.read(damaged).copies[1].snapshot]
    assert f"lacks data of recovery point {damaged}" in lines(swarm.back_up(keep=LAST_2))
    assert first in swarm.ids()


def test_a_point_from_the_future_is_neither_counted_nor_removed(swarm):
    future = swarm.back_up(hours=1000, keep=LAST_2).point.id
    swarm.back_up(hours=-900, keep=LAST_2)
    newer = back_up(swarm, 2, keep=LAST_2)
    assert swarm.ids() == [*newer, future]


@pytest.mark.parametrize("seed", range(6))
def test_a_volume_that_fails_costs_no_volume_its_history(tmp_path, seed):
    """Compared with two repositories: one with only the complete points, and one in which nothing has failed."""
    chance = random.Random(seed)
    rules = {name: chance.randint(1, 4) for name in chance.sample(RULES, chance.randint(1, 3))}
    troubled, flawless, steady = History(tmp_path), History(tmp_path), History(tmp_path)
    for each in (troubled, flawless, steady):
        each.run("wiki", "m1")
        each.run("db", "w1")
    failure_rate = chance.choice([0.2, 0.8])
    for dummy in range(25):
        fails = ["db"] if chance.random() < failure_rate else []
        new = troubled.back_up(hours=chance.choice([0.25, 1, 7, 30, 400]), keep=rules, fails=fails).point
        if new.is_complete:
            flawless.now = troubled.now
            flawless.back_up(hours=0, keep=rules)
        listed = troubled.catalog().listed()
        assert sorted(each.id for each in listed if each.is_complete) == flawless.ids()
        assert new.id in troubled.ids() and len(listed) <= 2 * sum(rules.values())
        steady.now = troubled.now
        steady.back_up(hours=0, keep=rules)
        assert set(troubled.ids()) == {*flawless.ids(), *steady.ids()}


def change(swarm, chance):
    name, node = chance.choice(["wiki", "db", "shop"]), chance.choice(["m1", "w1", "w2"])
    event = chance.choice(["move", "move", "stop", "remove service", "remove volume", "toggle node", "restore"])
    if event == "move" and node not in swarm.down:
        swarm.run(name, node)
    elif event == "stop" and name in swarm.services:
        swarm.run(name)
    elif event == "remove service":
        swarm.services.pop(name, None)
    elif event == "remove volume" and node not in swarm.services.get(name, ("", ()))[1]:
        swarm.data[node].pop(name, None)
    elif event == "toggle node" and node != "m1":
        swarm.down ^= {node}
    elif event == "restore" and swarm.ids() and node not in swarm.down:
        for copy in swarm.read(chance.choice(swarm.ids())).copies[:1]:
            swarm.restore(copy, node)
            swarm.run(copy.source, node)


@pytest.mark.parametrize("seed", range(25))
def test_no_history_of_runs_removes_a_last_copy(swarm, seed):
    """The content of a volume names its origin, so the test knows which data is which without our lineages."""
    chance = random.Random(seed)
    schedules = [{"keep_last": 1}, LAST_2, {"keep_daily": 2}]
    ever = set()
    for run in range(20):
        for dummy in range(chance.choice([0, 0, 1, 2])):
            change(swarm, chance)
        if run == 3 and seed % 3 == 0:
            swarm.back_up(keep=LAST_2)
            swarm.downgrade()
        select, give_up = chance.choice(["all", "all", "wiki", "db"]), chance.choice([[], [], ["all"]])
        stored = swarm.back_up(
            select,
            hours=chance.choice([1, 30]),
            keep=chance.choice(schedules),
            takes_all=chance.random() < 0.3,
            fails=chance.choice([[], [], [], ["db"]]),
            is_killed=chance.random() < 0.1,
            give_up=give_up,
        )
        contents = swarm.contents()
        if stored:
            ever |= contents[stored.point.id]
        assert ever <= set().union(*contents.values())
        if stored and stored.point.is_complete:
            for name, (source, nodes) in swarm.services.items():
                if select in ("all", name):
                    assert {swarm.data[node][source].content for node in nodes} <= contents[stored.point.id]


def test_a_copy_with_excluded_paths_does_not_stand_for_a_whole_one(swarm):
    whole, partial = swarm.back_up().point.id, swarm.back_up(swarm_data_exclude=["a"]).point.id
    (warning,) = pruning.remove_points(swarm.catalog(), [whole], [], check_mode=True).last_copies
    assert f"{whole} has the last copy of" in warning and "volume db of w1" in warning
    assert not pruning.remove_points(swarm.catalog(), [partial], [], check_mode=True).last_copies


def test_an_id_that_two_swarms_have_is_removed_only_from_the_chosen_swarm(swarm):
    ids = back_up(swarm, 1)
    (blue,) = swarm.points.stored.values()
    swarm.points.add([tag.replace("swarm=blue", "swarm=green") for tag in blue["tags"]], blue["files"])
    with pytest.raises(Refused, match="blue, green"):
        pruning.remove_points(swarm.catalog(), ids, [], check_mode=False)
    assert pruning.remove_points(swarm.catalog(), ids, ["blue"], check_mode=False).removed == ids
    assert [each.cluster_id for each in swarm.catalog().listed()] == ["green"]


def test_an_unread_damage_record_does_not_pass_the_remaining_copies_as_good(swarm, monkeypatch):
    older = back_up(swarm, 2)[0]
    assert not pruning.remove_points(swarm.catalog(), [older], [], check_mode=True).last_copies
    record = swarm.points.add(["quorate-swarm-damage", "version=1", "serial=1"], {})
    read = swarm.points.read

    def read_all_but_the_record(words):
        if record in words:
            raise Refused("read a snapshot", "connection reset by peer")
        return read(words)

    monkeypatch.setattr(swarm.points, "read", read_all_but_the_record)
    (warning,) = pruning.remove_points(swarm.catalog(), [older], [], check_mode=True).last_copies
    assert "may not be good" in warning and "connection reset by peer" in warning


def test_a_point_that_cannot_be_read_hides_no_warning_about_a_last_copy(swarm):
    whole, damaged = swarm.back_up().point.id, swarm.back_up("wiki").point.id
    list(swarm.points.stored.values())[-1]["files"]["manifest.json"] = b"{"
    first, second = pruning.remove_points(swarm.catalog(), [whole, damaged], [], check_mode=True).last_copies
    assert first.startswith(f"{damaged} may have last copies")
    assert second.startswith(f"{whole} has the last copy of") and "volume db of w1" in second


def test_retention_does_not_count_the_points_of_another_swarm(swarm):
    back_up(swarm, 2, keep=LAST_2)
    older, new = sorted(swarm.catalog().listed(), key=lambda point: point.id)
    foreign = dataclasses.replace(older, cluster_id="green")
    assert retention.Series.of([older, foreign], new, LAST_2, {}, takes_all=True).own == [older]


def test_data_whose_point_id_has_no_date_is_never_overdue(swarm):
    swarm.back_up()
    (new,) = swarm.catalog().listed()
    assert retention.is_overdue("20000101T000000Z", new)
    assert not retention.is_overdue("made-by-hand", new)


def test_nothing_is_removed_after_a_failed_check_of_the_repository(swarm, monkeypatch):
    older = back_up(swarm, 2, keep=LAST_2)
    monkeypatch.setattr(DamageCheck, "check", Mock(side_effect=CopyFailed("run restic check", "connection reset")))
    stored = swarm.back_up(keep=LAST_2)
    assert swarm.ids() == [*older, stored.point.id]
    assert stored.is_retention_postponed


def test_a_point_with_a_lost_pack_does_not_count_as_a_copy(swarm):
    sound, damaged = back_up(swarm, 2)
    catalog = swarm.catalog()
    listing = catalog.read_listing("blue")
    judgement = Judgement(damaged={damaged: swarm.read(damaged).snapshots})
    counted = pruning.SoundPoints(catalog, listing, listing.points, judgement)
    assert [point.id for point in counted.contents] == [sound]


def test_without_rules_not_even_abandoned_data_is_removed(swarm, monkeypatch):
    with monkeypatch.context() as patch, pytest.raises(CopyFailed):
        patch.setattr(Catalog, "write", Mock(side_effect=CopyFailed("run restic backup", "connection reset")))
        swarm.back_up()
    abandoned = set(swarm.volumes.stored)
    monkeypatch.setattr(retention, "is_overdue", lambda identifier, new: True)
    swarm.back_up()
    assert abandoned <= set(swarm.volumes.stored)
    assert "Removed the data of unfinished backups" in lines(swarm.back_up(keep=LAST_2))
