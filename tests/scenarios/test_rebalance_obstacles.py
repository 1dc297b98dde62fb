# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a service's spec does not show: the volumes of its image, and the load of standalone containers."""

from __future__ import annotations

import pytest
from helpers.backup import ask, create_service

IMAGE = """set -e
docker run --name base --network none busybox:latest sh -c 'mkdir /data; echo default >/data/settings; touch -d 2020-01-01 /data/settings'
docker commit --change 'VOLUME /data' base db:1
docker rm base"""
NAMES = ("db1", "db2", "idle1", "idle2")


@pytest.fixture(scope="module")
def lab(lab_factory):
    lab = lab_factory(managers=1, workers=1)
    for host in lab.hosts.values():
        host.run(IMAGE)
    return lab


def deploy_on(lab, node, image):
    """Replace all services by four on one node."""
    manager = lab.hosts["m1"]
    manager.run("docker service ls --quiet | xargs -r docker service rm")
    (other,) = lab.hosts.keys() - {node}
    manager.docker("node", "update", "--availability", "pause", other)
    for name in NAMES:
        create_service(manager, name, "--update-monitor", "1s", image=image)
    manager.docker("node", "update", "--availability", "active", other)


def running_tasks(lab):
    return {task["ID"] for task in ask(lab.hosts["m1"], "GET", "/tasks") if task["DesiredState"] == "running"}


def inside(host, name, script):
    return host.docker("exec", host.docker("ps", "--quiet", f"--filter=name={name}."), "sh", "-c", script)


def test_files_in_the_volume_of_an_image_stay(lab, playbook):
    deploy_on(lab, "w1", "db:1")
    worker = lab.hosts["w1"]
    for name in ("db1", "db2"):
        inside(worker, name, "echo precious >/data/rows")
    before = running_tasks(lab)

    without_worker = playbook(lab, "rebalance", {"rebalance_services": list(NAMES)}, ["--limit", "m1"])
    assert "which this run has not inspected" in " ".join(without_worker.stdout.split())
    assert running_tasks(lab) == before

    playbook(lab, "rebalance", {"rebalance_services": list(NAMES)})
    assert [inside(worker, name, "cat /data/rows") for name in ("db1", "db2")] == ["precious"] * 2
    assert [inside(lab.hosts["m1"], name, "ls /data") for name in ("idle1", "idle2")] == ["settings"] * 2

    removal = {"remove_node_node": "w1"}
    refused = playbook(lab, "remove_node", {**removal, "remove_node_confirmed": True}, check_rc=False)
    assert "add db1:/data,db2:/data to swarm_disposable_volumes" in " ".join(refused.stdout.split())
    assert inside(worker, "db1", "cat /data/rows") == "precious"
    declared = {**removal, "swarm_disposable_volumes": "db1:/data,db2:/data"}
    assert playbook(lab, "remove_node", declared, check_rc=False).needs_confirmation


def test_nothing_restarts_for_a_node_that_is_full_of_attached_containers(lab, playbook):
    deploy_on(lab, "m1", "busybox:latest")
    lab.hosts["m1"].docker("network", "create", "--driver", "overlay", "--attachable", "shared")
    for dummy in range(4):
        lab.hosts["w1"].docker("run", "--detach", "--network", "shared", "busybox:latest", "sleep", "1d")
    before = running_tasks(lab)
    run = playbook(lab, "rebalance", {"rebalance_services": list(NAMES)})
    assert (running_tasks(lab), "stays empty" in run.stdout) == (before, False)
