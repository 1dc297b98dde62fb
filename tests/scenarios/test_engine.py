# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An engine is stopped only if it can start again, and its standalone containers run again afterwards."""

from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
from helpers.backup import ask, wait_until_healthy

from quorate_lab.process import wait_until

DAEMON_JSON = "etc/docker/daemon.json"


@pytest.fixture(scope="module")
def lab(lab_factory):
    lab = lab_factory(managers=1, workers=1)
    lab.hosts["m1"].run("mkdir -p /etc/docker; echo '{}' >/etc/docker/daemon.json")
    lab.hosts["m1"].docker("network", "create", "--driver=overlay", "--attachable", "--subnet=10.9.0.0/24", "front")
    return lab


@contextmanager
def replaced(path, content):
    original = path.read_bytes()
    path.write_bytes(content)
    try:
        yield
    finally:
        path.write_bytes(original)


def refusal(lab, module):
    """The problems for which m1 is not restarted, by kind."""
    pid_file = lab.hosts["m1"].disk / "run/docker.pid"
    pid = pid_file.read_text()
    result = module(lab, "m1", "swarm_engine", state="restarted")
    assert (result.get("error"), pid_file.read_text()) == ("refused", pid), result
    return {problem["kind"]: problem["message"] for problem in result["error_details"]["start_problems"]}


@pytest.mark.parametrize(
    "content, predicted, logged",
    [
        (b'{"live-restore": true}', "live-restore is enabled", "incompatible with swarm mode"),
        (b'{"debug": true,}', "is not valid JSON", "invalid character"),
        (b'{"hosts": ["unix:///run/other.sock"]}', "hosts", "both as a flag and in the configuration file"),
        (b'{"log-drivr": "local"}', "log-drivr", "don't match any configuration option"),
    ],
)
def test_a_refused_configuration_really_keeps_the_engine_from_starting(lab, module, content, predicted, logged):
    host = lab.hosts["m1"]
    if predicted == "log-drivr" and "--validate" not in host.run("dockerd --help").stdout:
        pytest.skip("this dockerd cannot validate its configuration")
    try:
        with replaced(host.disk / DAEMON_JSON, content):
            assert predicted in refusal(lab, module)["configuration"]
            forced = module(lab, "m1", "swarm_engine", state="restarted", allow_unstartable=True, dead_man_timeout=0)
            assert logged in forced["msg"]
    finally:
        host.run("systemctl stop docker.socket docker.service; systemctl reset-failed; systemctl start docker")


def test_damage_under_a_running_manager_is_found(lab, module):
    state = lab.hosts["m1"].docker_directory / "swarm"
    (segment,) = state.glob("raft/wal-v3-encrypted/*.wal")

    def flip():
        with segment.open("r+b") as file:
            byte = file.read(1001)[-1]
            file.seek(1000)
            file.write(bytes([byte ^ 0xFF]))

    flip()
    try:
        with replaced(state / "state.json", b""), replaced(state / "certificates/swarm-root-ca.crt", b""):
            problems = refusal(lab, module)
    finally:
        flip()
    assert set(problems) == {"raft", "state", "certificate"}
    assert segment.name in problems["raft"]


def test_a_busy_store_raises_no_alarm(lab, playbook):
    manager, done = lab.hosts["m1"], threading.Event()

    def write():
        count = 0
        while not done.is_set():
            made = ask(manager, "POST", "/configs/create", {"Name": f"load-{count}", "Data": "QUJD" * 100_000})
            ask(manager, "DELETE", f"/configs/{made['ID']}")
            count += 1
        return count

    task = {"quorate.swarm.swarm_engine": {"state": "prepared"}, "loop": list(range(8))}
    manager.docker("swarm", "update", "--snapshot-interval", "20")
    with ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            playbook(lab, [{"hosts": "m1", "gather_facts": False, "tasks": [task]}])
        finally:
            done.set()
    assert writer.result() > 20


@contextmanager
def containers(host):
    options = {
        "plain": [],
        "attached": ["--network=front", "--ip=10.9.0.200"],
        "policy": ["--network=front", "--restart=unless-stopped"],
        "temporary": ["--rm"],
        "retired": [],
    }
    try:
        for name, more in options.items():
            host.docker("run", "--detach", "--stop-timeout=0", f"--name={name}", *more, "busybox:latest", "sleep", "1d")
        host.docker("stop", "retired")
        yield
    finally:
        host.docker("rm", "--force", *options, check=False)


def running(host):
    return set(host.docker("ps", "--format", "{{.Names}}").split())


def test_containers_run_again_after_a_restart(lab, module):
    host = lab.hosts["m1"]
    with containers(host):
        result = module(lab, "m1", "swarm_engine", state="restarted")
        assert running(host) == {"plain", "attached", "policy"}, result
        assert result["containers"]["removed"] == ["temporary"]
        assert not list(host.docker_directory.glob("quorate-*"))


def test_containers_run_again_after_a_drained_worker_has_rebooted(lab, module):
    manager, worker = lab.hosts["m1"], lab.hosts["w1"]
    wait_until_healthy(manager)
    with containers(worker):
        assert module(lab, "w1", "swarm_engine", state="prepared")["changed"]
        manager.docker("node", "update", "--availability=drain", "w1")
        worker.reboot()
        result = module(lab, "w1", "swarm_engine", state="current", drained=True)
        assert (running(worker), set(result["containers"]["waiting"])) == ({"plain"}, {"attached", "policy"})
        manager.docker("node", "update", "--availability=active", "w1")
        result = module(lab, "w1", "swarm_engine", state="ready")
        assert running(worker) == {"plain", "attached", "policy"}, result


def test_the_host_starts_the_containers_when_the_controller_never_returns(lab, module):
    host = lab.hosts["w1"]
    with containers(host):
        assert module(lab, "w1", "swarm_engine", state="stopped", dead_man_timeout=5)["changed"]
        wait_until((host.disk / "run/docker.pid").exists, timeout=60, what="the engine")
        wait_until(lambda: running(host) == {"plain", "attached", "policy"}, timeout=90, what="containers", interval=1)
