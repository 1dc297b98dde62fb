# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two swarms share a directory of archives, and the other swarm's archive is the newest."""

from __future__ import annotations

import shutil

import pytest
from cases import BLUE, RED, two_swarms

pytestmark = pytest.mark.thorough

OURS, THEIRS = f"swarm_{RED}_m1_20200101T000000Z.tar.gz", f"swarm_{BLUE}_b1_20200102T000000Z.tar.gz"


@pytest.fixture
def shared(site):
    two_swarms(site)
    directory = site.controller / "archives"
    directory.mkdir()
    shutil.copy(site.add_archive("m1"), directory / OURS)
    shutil.copy(site.add_archive("b1"), directory / THEIRS)
    return directory


def play(site, shared, playbook, *arguments):
    return site.play(
        playbook, "swarm_archive=latest", "swarm_archive_on=localhost", f"swarm_backup_directory={shared}", *arguments
    )


@pytest.mark.parametrize(
    "command",
    [
        ("history", "--limit=m1"),
        ("history", f"swarm_archive_cluster_id={RED}"),
        ("verify_backup", "verify_backup_host=m2"),
        ("bring_back", "--limit=m1", "bring_back=secret/password", "--check"),
    ],
)
def test_latest_is_of_this_swarm(site, shared, command):
    run = play(site, shared, *command)
    assert run.status == 0, run.output
    assert f"The latest archive is {OURS}" in run.output
    assert THEIRS not in run.output


def test_restore_knows_the_swarm_from_a_worker_or_refuses(site, shared):
    for host in ("m1", "m2", "m3"):
        site.world.lose(host)
    run = play(site, shared, "restore", "restore_host=m1", "--check")
    assert run.status == 0 and f"The latest archive is {OURS}" in run.output, run.output
    site.world.lose("w1")
    run = play(site, shared, "restore", "restore_host=m1", "restore_confirmed=true")
    assert run.status == 2 and f"swarm {BLUE}: {THEIRS}; swarm {RED}: {OURS}" in run.output, run.output


def test_a_lone_manager_gets_the_archive_of_its_swarm_or_is_told_to_leave(site, shared):
    run = play(site, shared, "restore", "restore_host=b1", "--limit=b1")
    assert f"The latest archive is {THEIRS}" in run.output and "swarm leave" not in run.output, run.output
    (shared / THEIRS).unlink()
    run = play(site, shared, "restore", "restore_host=b1", "restore_confirmed=true", "restore_replace_state=true")
    assert run.status == 2 and f"b1 is in a swarm of its own, {BLUE}" in run.output, run.output
    assert site.world.hosts["b1"]["cluster"] == BLUE


def test_renew_trust_lists_the_outdated_copies_of_its_swarm(site, shared):
    options = ("--limit=!b1", f"swarm_copies={shared}", "renew_trust_confirmed=true")
    for outcome in ("has a new root CA", "was not renewed"):
        run = site.play("renew_trust", *options)
        assert run.status == 0 and outcome in run.output, run.output
        assert f"copies in {shared} on the controller with the old keys: {OURS}\n" in run.output
        assert ("if you use recovery points" in run.output) == (outcome == "has a new root CA")
    assert "has a new root CA" not in run.output


@pytest.mark.thorough
def test_a_rerun_of_renew_trust_makes_the_copy_that_has_failed(site, shared):
    destination = site.controller / "unusable"
    destination.touch()
    options = ("--limit=!b1", f"swarm_copies={destination}", "renew_trust_confirmed=true")
    assert site.play("renew_trust", *options).status != 0
    destination.unlink()
    run = site.play("renew_trust", *options)
    assert run.status == 0 and list(destination.glob("*.tar.gz.age")), run.output


def test_an_archive_of_a_new_swarm_does_not_hide_the_lost_one(site):
    directory = site.controller / "archives"
    directory.mkdir()
    site.world.add_swarm(RED, ["m1"])
    shutil.copy(site.add_archive("m1"), directory / OURS)
    site.world.lose("m1")
    site.world.add_swarm(BLUE, [])
    site.world.enter("m1", BLUE, "manager")
    shutil.copy(site.add_archive("m1"), directory / THEIRS)
    run = play(site, directory, "restore", "restore_confirmed=true")
    assert run.status == 2, run.output
    assert all(f"swarm_archive_cluster_id={cluster_id}" in run.output for cluster_id in (RED, BLUE))
    run = play(site, directory, "restore", "restore_confirmed=true", f"swarm_archive_cluster_id={BLUE}")
    assert run.status == 0, run.output
    site.world.leave("m1")
    for choice in ([f"swarm_archive_cluster_id={RED}"], []):
        run = play(site, directory, "restore", "restore_confirmed=true", *choice)
        assert run.status == 0 and site.world.hosts["m1"]["cluster"] == RED, run.output


def test_an_earlier_swarm_that_runs_does_not_make_latest_ambiguous(site, shared):
    run = play(site, shared, "restore", "restore_host=b1", "restore_confirmed=true")
    assert run.status == 0, run.output
