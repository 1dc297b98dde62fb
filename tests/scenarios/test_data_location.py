# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and recoveries tell the data of a task from the volume that Swarm has created for it on another node."""

from __future__ import annotations

import pytest
from helpers import markers
from helpers.data import failure_of, replace_all_hosts
from helpers.markers import Site

from quorate_lab.process import wait_until

RECOVERIES = {"restore": ("restore_move_address=true", "restore_lost_managers=m1"), "replay": ("replay_start=true",)}


def recover_on_new_hosts(site, recovery):
    replace_all_hosts(site.lab, list(site.lab.hosts))
    if recovery == "replay":
        site.lab.form_swarm(autolock=False, addresses={})
    return site.run(recovery, "swarm_recovery_point=latest", f"{recovery}_confirmed=true", *RECOVERIES[recovery])


def test_the_data_that_a_task_has_left_stays_the_current_one(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site, manager = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"]
        manager.docker("node", "update", "--availability=pause", "m1")
        markers.create(manager, "db", "db")
        markers.create(manager, "cache", "cache")
        before = markers.tasks(lab, 2)
        manager.docker("node", "update", "--availability=active", "m1")
        manager.docker("node", "update", "--availability=drain", "w1")
        wait_until(lambda: {each.host for each in markers.tasks(lab, 2).values()} == {"m1"}, timeout=60, what="a move")
        manager.docker("node", "update", "--availability=active", "w1")
        moved = markers.tasks(lab, 2)

        run = site.run("backup_data", "backup_data_give_up=service/cache", check_rc=False)
        failure = failure_of(run)
        assert "db.1 has left its volume db on w1" in failure
        assert "cache.1 has left" not in failure
        assert "WARNING: Given up: Task cache.1 has left" in run.stdout.rpartition("Print the verdict]")[2]

        manager.docker("service", "rm", "db", "cache")
        markers.tasks(lab, 0)
        site.run("bring_back", "bring_back=service/db,service/cache", "bring_back_confirmed=true")
        found = markers.identities(markers.tasks(lab, 2))
        assert found == {"db.1": before["db.1"].identity, "cache.1": moved["cache.1"].identity}
        site.back_up()


@pytest.mark.parametrize(
    ("recovery", "notice"), [("restore", "db.1 last ran on m1"), ("replay", "it had left that data")], ids=RECOVERIES
)
def test_a_recovery_starts_each_task_on_the_data_that_it_had_left(lab_factory, playbook, tmp_path, recovery, notice):
    """w1 fails before m1. The last point has what its tasks have written on m1 since."""
    with lab_factory(1, 1) as lab:
        site, manager = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"]
        manager.docker("node", "update", "--availability=pause", "m1")
        manager.run("docker run --rm -v visitor:/data busybox sh -c 'echo stale > /data/id'")
        for host in lab.hosts.values():
            host.run("mkdir /srv/files")
        for name, source in {"db": "db", "visitor": "visitor", "files": "/srv/files", "cache": "cache"}.items():
            markers.create(manager, name, source, label=source)
        before = markers.identities(markers.tasks(lab, 4))
        site.run("backup_data", "backup_data_give_up=service/visitor")

        manager.docker("node", "update", "--availability=active", "m1")
        lab.hosts["w1"].kill()
        moved = markers.identities(markers.tasks(lab, 4))
        failure = failure_of(site.run("backup_data", "backup_data_give_up=service/cache", check_rc=False))
        assert all(f"{name}.1 has left its" in failure for name in ("db", "visitor", "files")), failure

        run = recover_on_new_hosts(site, recovery)
        assert markers.identities(markers.tasks(lab, 4)) == {**before, "cache.1": moved["cache.1"]}
        assert notice in " ".join(run.stdout.split())
        assert markers.empty_starts(lab.hosts.values()) == []
        site.back_up()


@pytest.mark.parametrize("recovery", RECOVERIES)
def test_a_recovery_returns_replicas_whose_history_has_lost_their_nodes(lab_factory, playbook, tmp_path, recovery):
    """Scaling to 0 deletes the history. Both workers fail before the replicas start again, on m1."""
    with lab_factory(1, 2) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        manager = lab.hosts["m1"]
        manager.docker("node", "update", "--availability=pause", "m1")
        markers.create(manager, "db", "db", "--replicas=2")
        before = markers.identities(markers.tasks(lab, 2))
        assert len(set(before.values())) == 2
        site.back_up()

        manager.docker("node", "update", "--availability=active", "m1")
        manager.docker("service", "scale", "--detach", "db=0")
        wait_until(lambda: not manager.api("GET", "/tasks")[1], timeout=60, what="an empty task history")
        for worker in ("w1", "w2"):
            lab.hosts[worker].kill()
        wait_until(lambda: manager.docker("node", "ls").count("Down") == 2, timeout=90, what="two down nodes")
        manager.docker("service", "scale", "--detach", "db=2")
        markers.tasks(lab, 2)
        failure = failure_of(site.run("backup_data", check_rc=False))
        assert all(f"{name} has left its" in failure for name in before), failure

        run = recover_on_new_hosts(site, recovery)
        assert markers.identities(markers.tasks(lab, 2)) == before, run.stdout
        assert markers.empty_starts(lab.hosts.values()) == []
        site.back_up()


@pytest.mark.parametrize("recovery", RECOVERIES)
def test_a_recovery_returns_a_replica_that_had_moved_to_the_volume_of_another(
    lab_factory, playbook, tmp_path, recovery
):
    with lab_factory(1, 1) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        markers.create(lab.hosts["m1"], "db", "db", "--replicas=2")
        before = markers.identities(markers.tasks(lab, 2))
        assert len(set(before.values())) == 2
        site.back_up()

        lab.hosts["w1"].kill()
        markers.tasks(lab, 2)
        assert "has left its" in failure_of(site.run("backup_data", check_rc=False))

        run = recover_on_new_hosts(site, recovery)
        assert markers.identities(markers.tasks(lab, 2)) == before, run.stdout
        site.back_up()


def test_data_that_one_replica_gives_up_does_not_excuse_the_move_of_another(lab_factory, playbook, tmp_path):
    with lab_factory(1, 2) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        manager = lab.hosts["m1"]

        def drain(worker):
            manager.docker("node", "update", "--availability=drain", worker)
            wait_until(
                lambda: all(task.host != worker for task in markers.tasks(lab, 2).values()), timeout=60, what="a move"
            )

        manager.docker("node", "update", "--availability=pause", "m1")
        markers.create(manager, "db", "db", "--replicas=2")
        markers.tasks(lab, 2)
        site.back_up()
        manager.docker("node", "update", "--availability=active", "m1")
        drain("w2")
        site.run("backup_data", "backup_data_give_up=service/db")
        before = markers.identities(markers.tasks(lab, 2))
        assert len(set(before.values())) == 2

        drain("w1")
        run = site.run("backup_data", check_rc=False)
        assert run.rc != 0, run.stdout
        assert "has left its volume db on w1" in failure_of(run)

        manager.docker("node", "update", "--availability=active", "w1")
        site.run("bring_nodes_back", "bring_nodes_back_send_back=db")
        assert markers.identities(markers.tasks(lab, 2)) == before
        point = site.back_up()
        site.run(
            "restore_data", "restore_data=service/db", f"swarm_recovery_point={point}", "restore_data_confirmed=true"
        )
        assert markers.identities(markers.tasks(lab, 2)) == before
        site.back_up()
