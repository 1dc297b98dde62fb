# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a repair by hand, health names the true cause first, and its command works as printed."""

from __future__ import annotations

from conftest import LabFactory
from helpers.health import Scene
from helpers.memberships import HandMade
from helpers.runner import RunPlaybook

from quorate_lab.process import wait_until


def test_stale_entries_are_removed_without_a_restart(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(3, 0) as lab:
        swarm = HandMade(lab)
        scene = Scene(lab, playbook)
        swarm.manager.docker("node", "update", "--label-add", "rack=c", "m3")
        stale = [f"{name} ({swarm.node_id(name)})" for name in ("m2", "m3")]
        swarm.rejoin("m3")
        swarm.settle()
        kept = swarm.node_id("m3")
        scene.run_advised_playbook(scene.findings()["stale_manager", stale[1]]["remedy"])
        assert "3 of 4 managers reachable, 0 may fail" in scene.lines
        assert swarm.manager.docker("node", "inspect", "--format", "{{.Spec.Labels.rack}}", kept) == "c"

        lost_id = swarm.node_id("m2")
        address = swarm.lose("m2").address
        lab.rm("m2")
        lab.add("m9", address)
        swarm.join("m9")
        swarm.settle()
        state = ("node", "inspect", "--format", "{{.Status.State}}", lost_id)
        wait_until(lambda: swarm.manager.docker(*state) != "ready", timeout=90, what="the heartbeat of m2 to expire")
        scene.run_advised_playbook(scene.findings()["stale_manager", stale[0]]["remedy"])
        assert len(swarm.manager.docker("node", "ls", "--quiet").split()) == 3
        swarm.lose("m9").kill()
        swarm.await_write()


def test_a_manager_that_has_left_is_brought_back(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(3, 0) as lab:
        swarm = HandMade(lab)
        scene = Scene(lab, playbook)
        entry = f"m3 ({swarm.node_id('m3')})"
        swarm.leave("m3")
        swarm.settle()
        scene.run_advised_playbook(scene.findings()["manager_unreachable", entry]["remedy"])
        assert "WARNING host m3" in scene.lines
        swarm.lose("m2").kill()
        swarm.await_write()


def test_followers_that_cannot_reach_each_other_need_the_leader(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(3, 0) as lab:
        swarm = HandMade(lab)
        scene = Scene(lab, playbook)
        leader, one, other = swarm.leader_first()
        swarm[one].run(f"iptables -A INPUT -s {swarm[other].address} -j DROP")
        scene.findings()
        assert "3 of 3 managers reachable, 0 may fail" in scene.lines
        swarm.lose(leader).kill()
        wait_until(lambda: "does not have a leader" in swarm.manager.docker("info"), timeout=90, what="the outage")
        assert not swarm.writes()


def test_a_survivor_does_not_take_its_stale_entry_for_a_live_peer(
    lab_factory: LabFactory, playbook: RunPlaybook
) -> None:
    with lab_factory(3, 0) as lab:
        swarm = HandMade(lab)
        swarm.rejoin("m3")
        swarm.settle()
        swarm.lose("m1").kill()
        swarm.lose("m2").kill()
        playbook(
            lab, "recover_quorum", {"recover_quorum_lost_managers": ["m1", "m2"], "recover_quorum_confirmed": True}
        )
        swarm.await_write()


def test_an_archive_with_a_stale_entry_is_restored(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(3, 0) as lab:
        swarm = HandMade(lab)
        swarm.rejoin("m3")
        swarm.settle()
        playbook(lab, "backup", {}, ["--limit", "m3"])
        for host in lab.hosts.values():
            host.docker("swarm", "leave", "--force")
        playbook(
            lab,
            "restore",
            {"restore_host": "m3", "swarm_archive": "latest", "swarm_archive_on": "m3", "restore_confirmed": True},
        )
        swarm.settle()
        assert len(swarm.members()) == 3


def test_a_failed_force_new_cluster_leads_to_the_recovery(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(2, 0, True) as lab:
        swarm = HandMade(lab)
        scene = Scene(lab, playbook)
        keys = {"swarm_unlock_keys": [lab.unlock_key]}
        swarm.lose("m2").kill()
        assert swarm.manager.run("docker swarm init --force-new-cluster", check=False).returncode
        remedy = scene.findings(**keys)["engine_failed", "m1"]["remedy"]
        scene.run_advised_playbook(remedy, recover_quorum_lost_managers=["m2"], recover_quorum_confirmed=True, **keys)
        swarm.await_write()


def test_a_restore_at_another_address_is_no_blocked_port(lab_factory: LabFactory, playbook: RunPlaybook) -> None:
    with lab_factory(1, 1) as lab:
        scene = Scene(lab, playbook)
        scene["m1"].stop()
        lab.add("m2", disk_from="m1")
        lab.rm("m1")
        found = list(scene.findings())
        assert found[0] == ("address_not_on_host", "m2")
        assert "7946" not in scene.lines


def test_the_removal_of_a_stale_entry_does_not_hide_a_moved_task(
    lab_factory: LabFactory, playbook: RunPlaybook
) -> None:
    with lab_factory(3, 0) as lab:
        swarm = HandMade(lab)
        scene = Scene(lab, playbook)
        swarm.manager.run(
            "docker service create -q --no-resolve-image --stop-grace-period 0s --name db --mount src=db,dst=/data "
            "--constraint node.hostname==m3 busybox:latest sh -c 'date >>/data/rows; sleep 1d' && "
            "docker service update -q --constraint-rm node.hostname==m3 --constraint-add node.hostname==m2 db"
        )
        swarm.rejoin("m3")
        swarm.settle()
        wait_until(lambda: "Down" in swarm.manager.docker("node", "ls"), timeout=90, what="the former entry to be down")
        assert ("task_left_data", "db.1") in scene.findings()
        playbook(lab, "rejoin_manager", {"rejoin_manager_host": "m3", "rejoin_manager_confirmed": True})
        assert swarm["m2"].docker("ps", "-q", "-f", "name=^db")
        assert scene.findings()["task_left_data", "db.1"]["severity"] == "error"
