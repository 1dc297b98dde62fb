# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What remove_node leaves on a former manager, and in the swarm's labels."""

from __future__ import annotations

import hashlib
import re

import pytest
from cases import BLUE, RED
from remedies.user import User
from simulated.call import Failed
from simulated_modules import MODULES
from simulated_site import Site

DIRECTORY = "var/backups/quorate-swarm"


@pytest.fixture
def user(tmp_path):
    user = User(tmp_path)
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    return user


def remove(user, host="m3", **options):
    return user.run("remove_node", **{"remove_node_node": host, "remove_node_confirmed": True, **options})


def files(user, host):
    root = user.world.root(host)
    return {str(path.relative_to(root)): path.read_bytes() for path in root.glob("var/backups/*/*")}


def put(user, host, name, content=b"state"):
    path = user.world.root(host) / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)
    return {name: content}


def name_of(day, cluster=RED, directory=DIRECTORY):
    return f"{directory}/swarm_{cluster}_m3_2026010{day}T000000Z.tar.gz"


def removed_names(user):
    labels = user.world.swarms[RED].get("labels", ())
    return [re.fullmatch(r"quorate\.swarm\.repository\.removed\.(\w{8})\.\d{8}T\d{6}Z", label)[1] for label in labels]


def digest(name):
    return hashlib.sha256(name.encode()).hexdigest()[:8]


def test_both_directories_move_and_encrypted_copies_stay(user):
    Site.add_archive(user, "m3")
    put(user, "m3", name_of(1, directory=f"{DIRECTORY}.recovery-point"))
    plain = files(user, "m3")
    encrypted = put(user, "m3", f"{name_of(2)}.age")
    assert "2 archives will move from m3 to m1" in remove(user, remove_node_confirmed=False).output
    assert not files(user, "m1") and not removed_names(user)
    run = remove(user)
    assert not run.failed and "2 archives moved from m3 to m1." in run.output
    assert (files(user, "m1"), files(user, "m3")) == (plain, encrypted)


def test_a_different_file_of_the_same_name_is_neither_overwritten_nor_a_reason_to_delete(user):
    own = put(user, "m1", name_of(1), b"other") | put(user, "m1", name_of(2))
    differing = put(user, "m3", name_of(1))
    put(user, "m3", name_of(2))
    run = remove(user)
    assert run.failed and f"{name_of(1)} is still on m3" in run.output
    assert (files(user, "m1"), files(user, "m3")) == (own, differing)


def test_archives_on_shared_storage_are_not_deleted(user):
    archive = user.controller / name_of(1)
    archive.parent.mkdir(parents=True)
    archive.write_text("the only copy")
    run = remove(user, swarm_backup_directory=str(archive.parent))
    assert not run.failed and "unmount the storage" in run.output
    assert archive.exists()


def test_a_rerun_moves_the_archives_of_a_host_that_has_left_and_adds_no_label(user):
    assert not remove(user).failed
    assert removed_names(user) == [digest("m3")]
    user.world.swarms[RED]["labels"].clear()
    ours, foreign = put(user, "m3", name_of(1)), put(user, "m3", name_of(2, BLUE))
    put(user, "m3", "var/lib/docker/swarm.quarantine-20260101T000000Z/raft/wal")
    assert remove(user, remove_node_confirmed=False).failed
    run = remove(user)
    assert (files(user, "m1"), files(user, "m3")) == (ours, foreign)
    assert "group answers for their swarm" in run.output and "swarm.quarantine-20260101T000000Z" in run.output
    assert not removed_names(user)


def test_a_lost_manager_is_remembered_by_both_its_names(user):
    node = user.world.hosts["m3"]["node"]
    user.world.swarms[RED]["nodes"][node]["hostname"] = "server-3"
    user.world.stop("m3")
    user.world.hosts["m3"]["unreachable"] = "no route"
    run = remove(user, node)
    assert not run.failed and "erase the disk" in run.output
    assert set(removed_names(user)) == {digest("m3"), digest("server-3")}


def test_a_node_stays_if_the_swarm_cannot_record_its_removal(user, monkeypatch):
    def refuse(call):
        raise Failed("the store is full", "engine_error")

    monkeypatch.setitem(MODULES, "swarm_repository_labels", refuse)
    run = remove(user)
    assert run.failed and "It has its previous role and availability" in run.output
    assert user.world.state("m3") == "manager"


@pytest.mark.parametrize(("host", "words"), [("m3", "it is a manager"), ("nas", "it is not a host of this run")])
def test_only_a_former_manager_gives_up_its_archives(user, host, words):
    kept = put(user, "m3", name_of(1))
    assert words in remove(user, host, remove_node_archives_only=True).output
    assert files(user, "m3") == kept


def test_health_accepts_the_archives_of_managers_and_encrypted_copies_on_a_worker(user):
    put(user, "m3", name_of(1))
    put(user, "w1", f"{name_of(1)}.age")
    assert not user.run("health").failed
    put(user, "w1", name_of(1, directory=f"{DIRECTORY}.recovery-point"))
    run = user.run("health")
    assert run.failed and "archives_on_worker" in run.output
