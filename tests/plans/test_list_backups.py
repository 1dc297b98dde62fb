# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What list_backups and remove_points report of repositories that are whole, damaged or gone."""

from __future__ import annotations

import json
import shutil

import pytest
from cases import RED, point_files, snapshots, swarm_with_data
from interpreter import Run
from simulated.restic import Restic
from test_plans import Site

pytestmark = pytest.mark.slow

OLDER = "20200101T000000Z"
CONTENT = ["volume db of w1", "volume queue-1 of m1", "volume queue-2 of w1", "the swarm's state"]


@pytest.fixture
def site(tmp_path):
    """It has one recovery point, and its variables in C(options)."""
    site = Site(tmp_path, None)
    site.options = swarm_with_data(site)
    site.add_recovery_point(site.options)
    (site.point,) = {tag[6:] for each in snapshots(site, "points") for tag in each["tags"] if tag.startswith("point=")}
    site.stored = {part: snapshots(site, part) for part in ("points", "volumes")}
    for host in site.world.hosts.values():
        host["unreachable"] = "it is off"
    return site


def listed(site, **options):
    run = Run(site.world, "list_backups", {**site.options, **options})
    return run, run.answers.get("quorate_list_backups")


def add_point(site, identifier, *, without=()):
    """Store the point again under another ID, without the tags that start like this."""
    for part, stored in site.stored.items():
        for snapshot in stored:
            tags = [tag for tag in snapshot["tags"] if not tag.startswith(without)]
            text = json.dumps({**snapshot, "tags": tags}).replace(site.point, identifier)
            for each in (*site.stored["points"], *site.stored["volumes"]):
                text = text.replace(each["id"], f"{identifier}-{each['id']}")
            (site.controller / "repository" / part / f"{identifier}-{snapshot['id']}.json").write_text(text)


def lose_database(site, identifier):
    for each in snapshots(site, "volumes"):
        if f"point={identifier}" in each["tags"] and each["files"].get("content") == "orders":
            (site.controller / f"repository/volumes/{each['id']}.json").unlink()


def add_copy(site):
    shutil.copytree(site.controller / "repository", site.controller / "vault")
    copy = {**site.options["swarm_data_repository"], "repository": f"local:{site.controller}/vault", "name": "vault"}
    site.options["swarm_data_copies"] = [copy]


def test_it_lists_points_without_any_node_and_names_the_managers(site):
    run, found = listed(site)
    (point,) = found["points"]
    assert (point["id"], point["cluster_id"], point["state"]) == (site.point, RED, "complete")
    assert (point["content"], point["size"]) == (CONTENT, len("orders" + "first queue" + "second queue"))
    assert "m3" in run.failures["m1"]
    assert all(f"NOT READ: the backup directory of {host}" in "".join(run.lines) for host in ("m1", "m2", "m3"))
    assert not listed(site, list_backups_require_all=False)[0].failures


@pytest.mark.parametrize(
    ("without", "inspect", "state", "problem"),
    [
        ((), 20, "damaged", "The repository lacks 1 of its 3 data snapshots."),
        (("size=", "contents=", "snapshots="), 20, "damaged", "The repository lacks volume db of w1."),
        (("size=", "contents=", "snapshots="), 1, "unchecked", ""),
    ],
)
def test_a_point_that_lacks_data_is_never_complete(site, without, inspect, state, problem):
    add_point(site, OLDER, without=without)
    lose_database(site, OLDER)
    points = listed(site, list_backups_inspect=inspect)[1]["points"]
    assert [(each["state"], each["problem"]) for each in points] == [("complete", ""), (state, problem)]


def test_a_point_of_a_failed_backup_is_incomplete(site):
    add_point(site, OLDER, without=("complete",))
    assert [line for line in listed(site)[0].lines if OLDER in line and "INCOMPLETE" in line]


def test_points_are_unchecked_if_their_data_cannot_be_listed(site):
    shutil.rmtree(site.controller / "repository/volumes")
    found = listed(site)[1]
    assert found["points"][0]["state"] == "unchecked"
    assert "Its data cannot be listed" in found["unread"][-1]["problem"]


def test_a_point_with_a_bad_manifest_is_damaged(site):
    (file,) = point_files(site.controller)
    file.write_text(json.dumps({**json.loads(file.read_text()), "files": {"manifest.json": "{"}}))
    assert listed(site)[1]["points"][0]["state"] == "damaged"


@pytest.mark.parametrize(("without", "reads"), [((), 1), (("size=", "contents="), 20)])
def test_the_number_of_manifests_that_are_read_is_limited(site, monkeypatch, without, reads):
    for second in range(30):
        add_point(site, f"20200101T0000{second:02}Z", without=without)
    calls, read = [], Restic.read
    monkeypatch.setattr(Restic, "read", lambda self, words: calls.append(words) or read(self, words))
    assert (len(listed(site)[1]["points"]), len(calls)) == (31, reads)


@pytest.mark.parametrize(
    ("result", "text"), [("checked", "1 volume verified at"), ("failed", "verification FAILED at")]
)
def test_a_verification_is_shown_at_its_point(site, result, text):
    add_point(site, OLDER)
    volume = {"node_id": "n", "hostname": "w1", "kind": "volume", "source": "db", "time": "2020-01-02T00:00:00Z"}
    record = {"version": 1, "cluster_id": RED, "volumes": [{**volume, "point": OLDER, "result": result}]}
    snapshot = {"id": "v", "tags": ["quorate-swarm-verification", f"swarm={RED}"]}
    snapshot["files"] = {"verification.json": json.dumps(record)}
    (site.controller / "repository/points/v.json").write_text(json.dumps(snapshot))
    run, found = listed(site)
    assert found["points"][0]["verification"] is None
    assert [line for line in run.lines if OLDER in line and f"{text} 2020-01-02T00:00:00Z" in line]


def test_a_lost_or_invalid_place_does_not_hide_a_copy(site):
    add_copy(site)
    assert len(listed(site)[1]["points"]) == 2
    assert [each["place"] for each in listed(site, swarm_data_use_copy="vault")[1]["points"]] == ["vault"]
    assert "no such entry" in listed(site, swarm_data_use_copy="other")[0].failures["m1"]
    site.options["swarm_data_copies"].append({"colour": "red"})
    lost = {"directory": str(site.controller / "gone"), "password_file": str(site.controller / "gone/password")}
    site.options["list_backups_require_all"] = False
    run, found = listed(site, swarm_data_repository=lost, swarm_copies=[{"host": "none", "directory": "/srv"}])
    assert not run.failures and [each["place"] for each in found["points"]] == ["vault"]
    unread = [each["place"] for each in found["unread"][-3:]]
    assert unread == ["swarm_copies", "swarm_data_repository", "entry 2 of swarm_data_copies"]


def test_it_fails_if_places_are_unread_and_nothing_was_found(site):
    site.options["swarm_data_repository"]["password"] = "another"
    assert "wrong password" in listed(site, list_backups_require_all=False)[0].failures["m1"]


def test_it_can_be_limited_to_one_swarm(site):
    assert listed(site, swarm_archive_cluster_id="blue")[1]["points"] == []


def test_remove_points_changes_only_the_copy_that_its_plan_names(site):
    add_copy(site)
    options = {**site.options, "swarm_data_use_copy": "vault", "remove_points_ids": site.point}
    assert "will be deleted from vault" in Run(site.world, "remove_points", options).failures["m1"]
    assert not Run(site.world, "remove_points", {**options, "remove_points_confirmed": True}).failures
    assert [json.loads(file.read_text())["tags"][0] for file in site.controller.glob("vault/*/*.json")] == [
        "quorate-swarm-stores-1"
    ]
    assert {part: snapshots(site, part) for part in site.stored} == site.stored


def test_remove_points_does_not_rely_on_a_point_that_lacks_data(site):
    add_point(site, OLDER)
    lose_database(site, OLDER)
    run = Run(site.world, "remove_points", {**site.options, "remove_points_ids": site.point})
    assert "will have no complete recovery point" in "".join(run.lines)
