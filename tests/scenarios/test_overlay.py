# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Containers on different nodes reach each other when a recovery ends, and health says why they do not."""

from __future__ import annotations

import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from conftest import LabFactory
from helpers import gossip
from helpers.health import Scene
from helpers.runner import RunModule, RunPlaybook

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

NETWORKS = ["front", "back"]
#: db is not pinned, so that a careless restart would move it.
UNPINNED = ("service_unpinned", "db")
#: Seconds for which health takes a task as just started (on_probation in swarm_info).
PROBATION = 10


def deploy(lab: Lab) -> None:
    """A web server on every node, and a task on w1 that has written to a volume."""
    manager = lab.hosts["m1"]
    for network in NETWORKS:
        manager.run(f"docker network create --driver overlay {network}")
    gossip.serve_everywhere(manager, NETWORKS)
    manager.run(
        "docker service create --quiet --detach --no-resolve-image --stop-grace-period 0s --name db "
        "--constraint node.hostname==w1 --mount source=db,target=/data busybox:latest sleep 1d"
    )
    wait_until(lambda: gossip.all_answer(lab.hosts.values(), NETWORKS), timeout=120, what="the web servers")
    wait_until(lambda: runs_db(lab.hosts["w1"]), timeout=60, what="db")
    manager.run("docker service update --detach --constraint-rm node.hostname==w1 db")


def engine_pid(host: Host) -> str:
    return host.run("systemctl show --property=MainPID docker.service").stdout


def runs_db(host: Host) -> bool:
    return bool(host.run("docker ps --quiet --filter label=com.docker.swarm.service.name=db").stdout)


@pytest.mark.parametrize(("rotations", "autolock"), [(0, True), (gossip.TWO_DAYS, False)])
def test_a_restore_ends_with_working_overlay_networks(
    lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path, rotations: int, autolock: bool
) -> None:
    with lab_factory(managers=1, workers=1, autolock=autolock) as lab:
        deploy(lab)
        worker, keys = lab.hosts["w1"], {"swarm_unlock_keys": [lab.unlock_key] if autolock else []}
        playbook(lab, "backup", {"backup_method": "hot", "swarm_copies": str(tmp_path), **keys})
        if rotations:
            gossip.speed_up_rotation(lab.hosts["m1"])
            gossip.wait_for_rotations(lab.hosts["m1"], rotations)
        address, before = lab.hosts["m1"].address, engine_pid(worker)
        lab.rm("m1")
        lab.add("m1", address=address)

        archive = str(tmp_path / "latest")
        run = playbook(
            lab, "restore", {"restore_host": "m1", "swarm_archive": archive, "restore_confirmed": True, **keys}
        )
        print(run.readable()[-3500:])

        assert gossip.all_answer(lab.hosts.values(), NETWORKS)
        assert (engine_pid(worker) != before) is bool(rotations)
        assert (runs_db(worker), runs_db(lab.hosts["m1"])) == (True, False)


def test_every_node_learns_at_once_of_a_worker_that_was_outside(
    lab_factory: LabFactory, playbook: RunPlaybook, module: RunModule
) -> None:
    """By the engines' own timers, that takes up to a minute."""
    with lab_factory(managers=1, workers=2) as lab:
        deploy(lab)
        manager, worker = lab.hosts["m1"], lab.hosts["w1"]
        with Scene(lab, playbook).firewall("w2", "OUTPUT -p tcp --dport 7946 -j REJECT"):
            worker.run("systemctl stop docker.socket docker.service")
            manager.run(gossip.RESTART)
            worker.run(gossip.RESTART)
            wait_until(lambda: gossip.answering(worker, "front") == {"m1", "w1"}, timeout=120, what="m1 and w1")
            states = ("node", "ls", "--format", "{{.Status}}")
            wait_until(lambda: manager.docker(*states).split() == ["Ready"] * 3, timeout=60, what="w2")
            assert lab.hosts["w2"].address not in gossip.peers(manager)
        assert module(lab, "m1", "swarm_gossip")["changed"]
        wait_until(lambda: "w2" in gossip.answering(worker, "front"), timeout=5, what="w2 seen from w1")


@pytest.fixture(scope="class")
def scene(lab_factory: LabFactory, playbook: RunPlaybook) -> Iterator[Scene]:
    with lab_factory(managers=1, workers=1) as lab:
        deploy(lab)
        yield Scene(lab, playbook)


def restart_as_advised(scene: Scene, remedy: str) -> None:
    scene.run_advised_playbook(remedy, health_fail_on="never")


class TestRunningSwarm:
    def test_a_restarted_manager_is_introduced_at_once(self, scene: Scene, module: RunModule) -> None:
        """The engines' own retry is blocked, because only the manager may open connections."""
        manager, worker = scene["m1"], scene["w1"]
        with scene.firewall("w1", "OUTPUT -p tcp --dport 7946 -j REJECT"):
            manager.run(gossip.RESTART)
            states = ("node", "ls", "--format", "{{.Status}}")
            wait_until(lambda: manager.docker(*states, check=False).split() == ["Ready"] * 2, timeout=60, what="w1")
            assert worker.address not in gossip.peers(manager)
            result = module(scene.lab, "m1", "swarm_gossip")
            assert (result["changed"], result["absent"]) == (True, [])
            assert gossip.peers(manager) == gossip.peers(worker) == {manager.address, worker.address}
        module(scene.lab, "m1", "swarm_gossip")  # the worker can send its endpoints only now
        wait_until(lambda: gossip.all_answer([manager, worker], NETWORKS), timeout=90, what="the web servers")
        assert not module(scene.lab, "m1", "swarm_gossip")["changed"]

    def test_a_small_path_mtu(self, scene: Scene) -> None:
        with scene.firewall("w1", "INPUT -p udp --dport 4789 -m length --length 1451:9000 -j DROP"):
            found = scene.findings(health_settle_timeout=0)
        assert set(found) == {UNPINNED, *(("overlay_mtu_too_large", network) for network in ("ingress", *NETWORKS))}
        assert "driver.mtu=1450" in found["overlay_mtu_too_large", "front"]["remedy"]

    def test_flushed_firewall_rules_and_their_remedy(self, scene: Scene) -> None:
        scene["w1"].run("iptables --flush; iptables --table nat --flush")
        found = scene.findings()
        assert set(found) == {UNPINNED, ("firewall_rules_missing", "w1")}
        restart_as_advised(scene, found["firewall_rules_missing", "w1"]["remedy"])
        assert set(scene.findings()) == {UNPINNED}
        assert (runs_db(scene["w1"]), runs_db(scene["m1"])) == (True, False)

    def test_tasks_that_their_engine_has_not_announced(self, scene: Scene) -> None:
        """The engine crashes while their containers are created, but not started. One is only on the ingress network."""
        manager, options = scene["m1"], "--constraint node.hostname==m1 --restart-delay 20s"
        scene.service("late-name", f"--network front --endpoint-mode dnsrr {options}")
        scene.service("late-port", f"--publish 8080:80 {options}")

        def wait_for_containers(status: str) -> list[str]:
            listing = f"docker ps --all --quiet --filter name=late- --filter status={status}"
            wait_until(lambda: len(manager.run(listing).stdout.split()) == 2, timeout=120, what=f"both to be {status}")
            return manager.run(listing).stdout.split()

        manager.docker("kill", *wait_for_containers("running"))
        prepared = wait_for_containers("created")
        manager.run("systemctl kill --kill-whom=main --signal=KILL docker; systemctl restart docker")
        assert wait_for_containers("running") == prepared, manager.run(
            "docker service ps --no-trunc late-name late-port"
        ).stdout
        assert "Address: 10." not in manager.docker("exec", prepared[-1], "nslookup", "late-name", check=False)
        expected = {("service_name_unresolved", "late-name"), ("service_name_unresolved", "late-port")}
        time.sleep(2 * PROBATION)
        found = scene.findings()
        assert found.keys() >= expected
        remedy = found["service_name_unresolved", "late-name"]["remedy"]
        restart_as_advised(scene, remedy.rpartition("If that does not help: ")[2])
        wait_for_containers("running")
        time.sleep(2 * PROBATION)
        assert not scene.findings().keys() & expected
        manager.run("docker service rm late-name late-port")

    def test_a_virtual_ip_needs_ipvs(self, scene: Scene, module: RunModule) -> None:
        scene.service("vip", "--network front --mode global")
        wait_until(lambda: scene["w1"].run("docker ps -qf name=vip").stdout, timeout=60, what="vip")
        overlay = module(scene.lab, "w1", "swarm_info", gather=["overlay"])["overlay"]
        assert overlay["ipvs"] is Path("/proc/net/ip_vs").exists()
        assert overlay["not_checked"] == []
