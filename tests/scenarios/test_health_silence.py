# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults that Swarm does not notice: frozen engines, unusable addresses, and dead tasks on paused nodes."""

from __future__ import annotations

import re

import pytest
from helpers.ad_hoc import ad_hoc_plays
from helpers.health import Scene

from quorate_lab.process import wait_until

#: The lab's inventory has the right address, which most inventories lack.
UNDECLARED = {"swarm_advertise_address": ""}


@pytest.fixture(scope="module")
def lab(lab_factory):
    return lab_factory(managers=1, workers=1)


@pytest.fixture
def scene(lab, playbook):
    return Scene(lab, playbook)


def signal(host, name, unit):
    host.run(f"kill -{name} $(systemctl show --property=MainPID --value {unit})")


def wait_for_worker(scene):
    def is_ready():
        return scene["m1"].docker("node", "inspect", "--format={{.Status.State}}", "w1").strip() == "ready"

    wait_until(is_ready, timeout=90, what="w1 to be ready")


@pytest.mark.parametrize(
    ("name", "unit", "process"),
    [("w1", "containerd", "containerd"), ("m1", "containerd", "containerd"), ("w1", "docker", "dockerd")],
)
def test_a_frozen_process_is_named_and_restarted(scene, name, unit, process):
    host = scene[name]
    # As in some packages. A plain restart of containerd would then restart the engine too.
    host.run(
        "mkdir -p /etc/systemd/system/docker.service.d && "
        "printf '[Unit]\\nRequires=containerd.service\\n' >/etc/systemd/system/docker.service.d/requires.conf && "
        "systemctl daemon-reload"
    )
    engine = host.run("systemctl show --property=MainPID docker").stdout
    signal(host, "STOP", unit)
    finding = scene.findings()["engine_unresponsive", name]
    assert finding["severity"] == "error" and f"{process} hangs" in finding["what"]
    assert "containerd" in finding["remedy"]
    scene.playbook(scene.lab, ad_hoc_plays(finding["remedy"])[:1])
    host.run("timeout 20 docker run --rm --network none busybox:latest true")
    assert (host.run("systemctl show --property=MainPID docker").stdout == engine) is (unit == "containerd")
    wait_for_worker(scene)


def test_a_task_that_has_died_unnoticed(scene):
    """Its process ends while containerd is frozen, and the restart of containerd loses that event."""

    def pids():
        containers = host.docker("ps", "--quiet", "--filter=name=ghost").split()
        return [host.docker("inspect", "--format={{.State.Pid}}", container).strip() for container in containers]

    host = scene["w1"]
    scene.service("ghost", "--constraint node.role==worker")
    wait_until(pids, timeout=90, what="the task on w1")
    (pid,) = pids()
    assert ("task_process_gone", "ghost") not in scene.findings(health_settle_timeout=0)
    signal(host, "STOP", "containerd")
    host.run(f"kill -KILL {pid}; sleep 25; systemctl restart --job-mode=ignore-requirements containerd")
    wait_for_worker(scene)
    assert pids() == [pid]
    finding = scene.findings(health_settle_timeout=0)["task_process_gone", "ghost"]
    scene.playbook(scene.lab, ad_hoc_plays(finding["remedy"]))
    wait_until(lambda: pids() not in ([], [pid]), timeout=90, what="a new task")
    host.run(f"test -d /proc/{pids()[0]}")
    scene["m1"].docker("service", "rm", "ghost")


def test_a_busy_engine_is_no_finding(scene):
    """containerd runs only for a moment every seven seconds, which is longer than the limit of a quick read."""
    stutter = "p=$(systemctl show --property=MainPID --value containerd); "
    stutter += "while :; do kill -STOP $p; sleep 7; kill -CONT $p; sleep 0.05; done"
    scene["w1"].run(f"echo '{stutter}' >/run/stutter; systemd-run --unit=stutter sh /run/stutter")
    try:
        found = scene.findings(health_ask_timeout=180)
    finally:
        scene["w1"].run("systemctl stop stutter")
        signal(scene["w1"], "CONT", "containerd")
    assert not {"engine_unresponsive", "host_unchecked", "worker_not_asked"} & {code for code, dummy in found}


def test_the_dead_task_of_a_global_service_on_a_paused_node(scene):
    def running():
        return scene["w1"].docker("ps", "--quiet", "--filter=name=agent").split()

    def has_failed():
        return "Failed" in scene["m1"].docker("service", "ps", "agent")

    scene.service("agent", "--mode global")
    wait_until(running, timeout=90, what="the task on w1")
    scene["m1"].docker("node", "update", "--availability=pause", "w1")
    assert ("service_below_replicas", "agent") not in scene.findings(health_settle_timeout=0)
    scene["w1"].docker("kill", *running())
    wait_until(has_failed, timeout=60, what="the task to fail")
    remedy = scene.findings(health_settle_timeout=0)["service_below_replicas", "agent"]["remedy"]
    scene["m1"].run(re.search(r"docker node update [\w -]+", remedy)[0])
    wait_until(running, timeout=90, what="a new task on w1")
    scene["m1"].docker("service", "rm", "agent")


@pytest.mark.parametrize("address", ["172.17.0.1", "127.0.0.1"])
def test_a_manager_at_an_address_that_others_cannot_use(scene, address):
    manager, worker = scene["m1"], scene["w1"]
    worker.docker("swarm", "leave", "--force")
    manager.docker("swarm", "leave", "--force")
    manager.docker("swarm", "init", f"--advertise-addr={address}")
    alone = scene.playbook(scene.lab, "health", UNDECLARED, ["--limit", "m1"])
    assert not re.search("address_unusable|address_not_on_host", alone.stdout)
    token = manager.docker("swarm", "join-token", "--quiet", "worker").strip()
    worker.docker("swarm", "join", f"--token={token}", f"{manager.address}:2377")
    finding = scene.findings(**UNDECLARED)["address_unusable", "m1"]
    assert finding["severity"] == "error" and "bip" not in scene.lines
    assert f"move_manager -e move_manager_hosts=m1 -e swarm_advertise_address={manager.address}" in finding["remedy"]
    scene.run_advised_playbook(finding["remedy"])
    worker.run("systemctl restart docker")
    wait_until(lambda: "Swarm: active" in worker.docker("info"), timeout=90, what="w1 to reconnect")
    wait_for_worker(scene)
    assert f"{manager.address}:2377" in worker.docker("info")
    assert ("address_unusable", "m1") not in scene.findings(health_settle_timeout=0)
