# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What backup_data copies to swarm_data_copies, what it removes there, and what it says."""

from __future__ import annotations

import calendar
import dataclasses
import json
import shutil
import time
from unittest import mock

import pytest
from cases import DATA, RED, data_of, swarm_with_data
from interpreter import Run
from simulated.restic import Restic
from test_plans import Site

from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import Listing, failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog

pytestmark = pytest.mark.slow

CONTENT = sorted(text for volumes in DATA.values() for text in volumes.values())


class Scene:
    def __init__(self, directory):
        self.site = Site(directory, None)
        self.options = swarm_with_data(self.site)

    def copy(self, name, **keys):
        place = f"local:{self.site.controller}/{name}"
        return {"name": name, "repository": place, "password": f"secret-of-{name}", "initialize": True, **keys}

    def back_up(self, day, *copies, **variables):
        """The clock runs on from noon of a day in January 2026."""
        real = time.time
        shift = calendar.timegm((2026, 1, day, 12, 0, 0)) - real()
        with mock.patch("time.time", lambda: real() + shift):
            options = {**self.options, "swarm_data_copies": list(copies), **variables}
            return Run(self.site.world, "backup_data", options)

    def snapshots(self, name, part):
        """Those in C(points), without the records of stores, or with C(volumes) those in all stores."""
        found = {file: json.loads(file.read_text()) for file in self.site.controller.glob(f"{name}/{part}*/*.json")}
        return {file: snapshot for file, snapshot in found.items() if "quorate-swarm-stores-1" not in snapshot["tags"]}

    def days(self, name):
        """Those of the points in a repository. Each must be whole."""
        data = {each["id"]: each["files"].get("content") for each in self.snapshots(name, "volumes").values()}
        days = []
        for snapshot in self.snapshots(name, "points").values():
            manifest = json.loads(snapshot["files"]["manifest.json"])
            assert sorted(data[copy["snapshot"]] for copy in manifest["copies"]) == CONTENT
            assert manifest["archive"]["name"] in snapshot["files"]
            days.append(int(manifest["id"][6:8]))
        return sorted(days)


@pytest.fixture
def scene(tmp_path):
    return Scene(tmp_path)


def copied(run):
    copies = run.answers["quorate_backup_data"]["copies"]
    return {each["name"]: [int(identifier[6:8]) for identifier in each["copied"]] for each in copies}


def intercepted(name, verb, action):
    """Replace one command of restic in one repository."""
    run = Restic.run

    def replaced(restic, words, **options):
        return action() if (restic.folder.parent.name, words[0]) == (name, verb) else run(restic, words, **options)

    return mock.patch.object(Restic, "run", replaced)


def fail():
    raise failure("command", 1, "connection reset")


def test_each_copy_has_its_own_retention_and_gets_no_point_twice(scene):
    scene.options["swarm_data_repository"]["keep_last"] = 2
    for day in (1, 2, 3, 4):
        run = scene.back_up(day, scene.copy("short", keep_yearly=5), scene.copy("long", keep_last=3))
        assert (run.failures, copied(run)) == ({}, {"short": [day], "long": [day]})
    assert [scene.days(name) for name in ("repository", "short", "long")] == [[3, 4], [4], [2, 3, 4]]


@pytest.mark.parametrize(
    ("verb", "action"),
    [("copy", fail), ("copy", str), ("check", fail), ("backup", fail), ("backup", str), ("dump", str)],
    ids=["transfer fails", "transfer is skipped", "damaged", "write fails", "write is lost", "archive differs"],
)
def test_a_failed_copy_is_named_loses_nothing_and_catches_up(scene, verb, action):
    copies = scene.copy("bad", keep_last=2), scene.copy("good")
    scene.back_up(1, *copies)
    with intercepted("bad", verb, action):
        run = scene.back_up(2, *copies)
    assert "the copy bad FAILED" in run.failures["m1"] and "copy good" not in run.failures["m1"]
    assert run.answers["quorate_backup_data"]["good"] is False
    assert [scene.days(name) for name in ("repository", "bad", "good")] == [[1, 2], [1], [1, 2]]

    run = scene.back_up(3, *copies)
    assert (run.failures, copied(run), scene.days("bad")) == ({}, {"bad": [3, 2], "good": [3]}, [2, 3])


def test_a_copy_that_has_lost_data_fails_the_run_and_is_not_pruned(scene):
    scene.back_up(1, scene.copy("far", keep_last=1))
    next(file for file, each in scene.snapshots("far", "volumes").items() if "original" in each).unlink()
    assert (
        "It lacks data of recovery point 20260101T" in scene.back_up(2, scene.copy("far", keep_last=1)).failures["m1"]
    )
    assert len(scene.snapshots("far", "points")) == 2


def test_what_vanishes_from_the_repository_stays_in_the_copy(scene):
    scene.back_up(1, scene.copy("far", keep_last=5))
    shutil.rmtree(scene.site.controller / "repository")
    assert not scene.back_up(2, scene.copy("far", keep_last=5), swarm_data_allow_new_repository=True).failures
    assert scene.days("far") == [1, 2]


@pytest.mark.parametrize("name", ["repository", "far"])
def test_a_vanished_repository_is_created_again_only_if_the_user_allows_it(scene, name):
    place = scene.site.controller / name
    scene.back_up(1, scene.copy("far"))
    shutil.rmtree(place)
    for day in (2, 3):
        assert "-e swarm_data_allow_new_repository=true" in scene.back_up(day, scene.copy("far")).failures["m1"]
        assert not place.exists()
    assert scene.days("repository") == ([1, 2, 3] if name == "far" else [])

    assert not scene.back_up(4, scene.copy("far"), swarm_data_allow_new_repository=True).failures
    assert not scene.back_up(5, scene.copy("far"), scene.copy("added")).failures
    assert scene.days(name)[-2:] == scene.days("added")[-2:] == [4, 5]


def test_a_swarm_learns_of_the_repositories_of_an_earlier_release(scene):
    swarm = scene.site.world.swarms[RED]
    scene.back_up(1, scene.copy("far"))
    labels = swarm.pop("labels")
    assert not scene.back_up(2, scene.copy("far")).failures
    assert swarm["labels"] == labels and len(labels) == 2


def test_a_skipped_point_of_a_copy_is_not_copied_a_second_time(scene):
    for day in (1, 2):
        scene.back_up(day, scene.copy("far"))
    listing = Restic.listing

    def skipping(restic, *options):
        whole = listing(restic, *options)
        if not restic.folder.match("far/points"):
            return whole
        return Listing(whole.snapshots[1:], is_whole=False, unreadable=(whole.snapshots[0]["id"],))

    with mock.patch.object(Restic, "listing", skipping):
        scene.back_up(3, scene.copy("far"))
    assert scene.days("far") == [1, 2, 3]


@pytest.mark.parametrize(
    ("name", "keys", "cause"),
    [
        ("far", {"keep_dayly": 3}, "it has no key keep_dayly"),
        ("far", {"limit_upload": "10M"}, "a whole number of KiB/s"),
        ("other/../repository", {"keep_last": 1}, "it has the place or the name of swarm_data_repository"),
    ],
)
def test_an_invalid_entry_holds_back_neither_the_backup_nor_other_copies(scene, name, keys, cause):
    message = scene.back_up(1, scene.copy(name, **keys), scene.copy("good")).failures["m1"]
    assert "the copy entry 1 of swarm_data_copies FAILED" in message and cause in message
    assert scene.days("repository") == scene.days("good") == [1]


def test_an_execution_environment_writes_only_to_persistent_paths(scene, monkeypatch):
    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", "/runner")
    main = scene.site.controller / "repository"
    assert "swarm_persistent_paths" in scene.back_up(1).failures["m1"]
    main.mkdir()  # fails if the run has created it
    run = scene.back_up(2, scene.copy("far"), swarm_persistent_paths=[str(main)])
    assert "the copy far FAILED" in run.failures["m1"] and "swarm_persistent_paths" in run.failures["m1"]
    assert (scene.days("repository"), scene.days("far")) == ([2], [])


def test_the_same_sheet_is_beside_each_repository_and_in_each_point(scene):
    scene.back_up(1, scene.copy("far"))
    sheets = [(scene.site.controller / name / f"RECOVERY-{RED}.txt").read_text() for name in ("repository", "far")]
    sheets += [each["files"]["RECOVERY.txt"] for each in scene.snapshots("far", "points").values()]
    assert sheets == [sheets[0]] * 3
    assert all(host["address"] in sheets[0] for host in scene.site.world.hosts.values())
    assert "secret-of" not in sheets[0] and "SWMKEY" not in sheets[0]


def test_an_unknown_copy_is_refused_instead_of_reading_the_repository(scene):
    scene.back_up(1, scene.copy("far"))
    options = {**scene.options, "swarm_data_copies": [scene.copy("far")], "swarm_data_use_copy": "fra"}
    run = Run(scene.site.world, "restore_data", {**options, "restore_data": "all", "restore_data_confirmed": True})
    assert "has no such entry. Use the number or the name of one of: 1 (far)" in run.failures["m1"]
    assert data_of(scene.site) == DATA


def test_a_point_that_the_repository_cannot_list_is_not_taken_for_copied(scene):
    """restic skips a damaged snapshot file, and exits with 0."""
    listing = Restic.listing

    def skipping(restic, *options):
        is_damaged = restic.folder.match("repository/points")
        return Listing([], is_whole=False, unreadable=("0abc",)) if is_damaged else listing(restic, *options)

    with mock.patch.object(Restic, "listing", skipping):
        assert "points/snapshots/0abc" in scene.back_up(1, scene.copy("far")).failures["m1"]


def test_a_copy_is_not_pruned_after_one_of_two_points_has_failed(scene):
    far = scene.copy("far", keep_last=2)
    scene.back_up(1, far)
    scene.back_up(2, far)
    scene.back_up(3)

    def fail_after_the_newest_point(restic, words, real=Restic.run, **options):
        if words[0] == "copy" and 4 in scene.days("far"):
            fail()
        return real(restic, words, **options)

    with mock.patch.object(Restic, "run", fail_after_the_newest_point):
        run = scene.back_up(4, far)
    assert run.failures and copied(run) == {"far": [4]}
    assert scene.days("far") == [1, 2, 4]


def test_a_point_whose_manifest_reads_back_with_other_snapshots_is_withdrawn(scene):
    def read_another(catalog, listed, real=Catalog.read):
        point = real(catalog, listed)
        is_copy = catalog.repository.location.endswith("/far")
        return dataclasses.replace(point, copies=point.copies[1:]) if is_copy else point

    with mock.patch.object(Catalog, "read", read_another):
        run = scene.back_up(1, scene.copy("far"))
    assert "another manifest" in str(run.failures) and scene.days("far") == []


def test_a_copy_gets_the_older_points_that_its_current_rules_keep(scene):
    scene.back_up(1)
    assert copied(scene.back_up(2, scene.copy("far", keep_yearly=1))) == {"far": [2]}
    # The point of day 2 was stored under other rules, so it is not one of the last two.
    assert copied(scene.back_up(3, scene.copy("far", keep_last=2))) == {"far": [3, 1]}


def test_two_backups_of_the_same_second_do_not_share_an_id(scene):
    others = []

    def overtake(host, module):
        if module == "swarm_data_backup" and not others:
            others.append(Run(scene.site.world, "backup_data", scene.options))

    with mock.patch("time.time", return_value=time.time()):
        run = Run(scene.site.world, "backup_data", scene.options, on_step=overtake)
    assert not others[0].failures and "in the same second" in run.failures["m1"]
    assert len(scene.days("repository")) == 1
