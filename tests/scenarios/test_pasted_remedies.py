# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that health, repair and restore print are executed as printed, and Docker's API shows their result.

The tests of a class share a lab, and run in their order.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from typing import Any

import pytest
from conftest import LabFactory
from helpers import damage, power
from helpers.ad_hoc import ad_hoc_plays
from helpers.backup import ask
from helpers.runner import STATS, AnsibleRun, RunPlaybook

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence

STATE = "/var/lib/docker/swarm"
STOP = "systemctl stop docker.socket docker.service; systemctl reset-failed"
PLAYBOOK = re.compile(r"ansible-playbook -i .*? quorate\.swarm\.(\w+)((?: -e \w+=[^\s\"]*[^\s.\"])*)")


class Operator:
    """Reads what a playbook prints, and pastes it."""

    def __init__(self, lab: Lab, playbook: RunPlaybook) -> None:
        self.lab, self._playbook = lab, playbook

    def run(self, name: str, *, check_rc: bool = True, **variables: Any) -> AnsibleRun:

        return self._playbook(self.lab, name, variables, check_rc=check_rc, env=STATS)

    def health(self) -> dict[str, Any]:
        result: dict[str, Any] = self.run("health", health_fail_on="never", health_settle_timeout=0).stats[
            "quorate_health"
        ]
        print("\n".join(result["lines"]))
        return result

    def finding(self, name: str) -> dict[str, str]:
        found: list[dict[str, str]] = [
            each for swarm in self.health()["swarms"] for each in swarm["findings"] if each["id"] == name
        ]
        assert len(found) == 1
        return found[0]

    def paste(self, text: str, **variables: Any) -> AnsibleRun:
        """Execute the first command in a text, which must succeed. The variables stand for those of the inventory."""
        if command := PLAYBOOK.search(text):
            arguments = shlex.split(command[2])
            run = self._playbook(self.lab, command[1], variables, arguments, check_rc=False)
            if run.needs_confirmation:  # the plan has printed the command with this option
                arguments += ["-e", re.findall(r" -e (\w+_confirmed=true)", run.stdout)[-1]]
                run = self._playbook(self.lab, command[1], variables, arguments, check_rc=False)
            assert run.rc == 0, run.readable()[-8000:]
            return run
        return self._playbook(self.lab, ad_hoc_plays(text)[:1])


def line_with(run: AnsibleRun, text: str) -> str:
    """The rest of the last printed line that contains a text, from that text on."""
    assert text in run.stdout, run.readable()[-4000:]
    return text + run.stdout.rpartition(text)[2].splitlines()[0]


def reachable_managers(manager: Host) -> list[str]:
    nodes = ask(manager, "GET", "/nodes")
    reachable = [node for node in nodes if node.get("ManagerStatus", {}).get("Reachability") == "reachable"]
    return sorted(node["Description"]["Hostname"] for node in reachable)


def unlock(host: Host, key: str) -> None:
    """The engine may crash before it answers."""
    host.run("timeout 30 docker swarm unlock", input=key, check=False)


@pytest.fixture(scope="class")
def trio(lab_factory: LabFactory, playbook: RunPlaybook) -> Iterator[Operator]:
    with lab_factory(managers=3, workers=0, autolock=True) as lab:
        yield Operator(power.prepared(lab, debug=False), playbook)


class TestAutolockedManagers:
    def test_a_lost_key_comes_from_a_running_manager(self, trio: Operator) -> None:
        hosts = trio.lab.hosts
        hosts["m3"].run(f"{STOP}; cp -a --sparse=always {STATE} /var/tmp/snapshot; systemctl start docker")
        remedy = trio.finding("manager_locked")["remedy"]
        ((command, holder),) = re.findall(r"'(docker [^']*)' on (\w+)", remedy)
        (key,) = re.findall(r"SWMKEY\S+", hosts[holder].run(command).stdout)
        trio.paste(remedy, swarm_unlock_keys=[key])
        assert reachable_managers(hosts["m3"]) == ["m1", "m2", "m3"]

    def test_a_manager_that_was_rolled_back_rejoins(self, trio: Operator) -> None:
        first, last = trio.lab.hosts["m1"], trio.lab.hosts["m3"]
        damage.create_config(first, "after-the-snapshot")
        wait_until(lambda: "after-the-snapshot" in damage.config_names(last), timeout=30, what="the config on m3")
        last.run(f"{STOP}; rm -r {STATE}; mv /var/tmp/snapshot {STATE}; systemctl start docker")
        unlock(last, str(trio.lab.unlock_key))
        has_panicked = "journalctl -u docker -o cat | grep -q 'tocommit.*out of range'"
        wait_until(lambda: last.run(has_panicked, check=False).returncode == 0, timeout=60, what="the panic")
        finding = trio.finding("engine_cannot_start")
        assert ("tocommit(" in finding["what"], "logrus" in finding["what"]) == (True, False)
        trio.paste(finding["remedy"])
        assert reachable_managers(last) == ["m1", "m2", "m3"]
        assert "after-the-snapshot" in damage.config_names(last)

    def test_a_manager_behind_an_active_socket_is_not_fenced(self, trio: Operator) -> None:
        hosts = trio.lab.hosts
        hosts["m1"].run(f"{STOP}; tar -C /var/lib/docker --sparse -czf /var/tmp/swarm.tar.gz swarm")
        for name in ("m2", "m3"):
            hosts[name].run(STOP)
        damage.garble_entry(hosts["m2"], -3)
        hosts["m2"].run("systemctl start docker.socket")
        restore = {
            "restore_host": "m1",
            "swarm_archive": "/var/tmp/swarm.tar.gz",
            "swarm_archive_on": "m1",
            "restore_allow_missing_manifest": True,
            "restore_replace_state": True,
            **damage.keys(trio.lab),
        }
        before = damage.state(hosts["m1"]).stat().st_ino
        refused = trio.run("restore", check_rc=False, restore_confirmed=True, **restore)
        assert (refused.rc, damage.state(hosts["m1"]).stat().st_ino) == (2, before)
        trio.paste(line_with(refused, "run: ansible -i"))
        assert hosts["m2"].run("docker info", check=False).returncode != 0
        assert hosts["m2"].run("systemctl is-active docker", check=False).stdout.strip() == "inactive"
        assert "m2, m3" in line_with(trio.run("restore", check_rc=False, **restore), "verified as stopped")


@pytest.fixture(scope="class")
def pair(lab_factory: LabFactory, playbook: RunPlaybook) -> Iterator[Operator]:
    with lab_factory(managers=1, workers=1) as lab:
        yield Operator(lab, playbook)


def state_of(manager: Host, node: str) -> str:
    return str(ask(manager, "GET", f"/nodes/{node}")["Status"]["State"])


class TestManagerAndWorker:
    def test_a_container_whose_node_was_up_before_the_manager(self, pair: Operator) -> None:
        manager, worker = pair.lab.hosts["m1"], pair.lab.hosts["w1"]
        manager.docker("network", "create", "--driver", "overlay", "--attachable", "shared")
        for name in ("solo", "stopped"):
            worker.run(f"docker run -d --name {name} --restart unless-stopped --network shared busybox sleep 1d")
        worker.docker("stop", "-t", "0", "stopped")
        manager.run(STOP)
        worker.kill()
        worker.start()
        manager.run("systemctl start docker")
        wait_until(lambda: ask(worker, "GET", "/containers/solo/json")["State"]["Error"], timeout=60, what="the error")
        wait_until(lambda: power.state(worker) == "active", timeout=60, what="the worker to reconnect")
        pair.paste(pair.finding("container_not_attached")["remedy"])
        assert [container["Names"] for container in ask(worker, "GET", "/containers/json")] == [["/solo"]]

    def test_a_rotation_that_a_dead_worker_blocks(self, pair: Operator) -> None:
        manager = pair.lab.hosts["m1"]
        before = ask(manager, "GET", "/swarm")["TLSInfo"]["TrustRoot"]
        pair.lab.hosts["w1"].kill()
        wait_until(lambda: state_of(manager, "w1") == "down", timeout=60, what="w1 to be down")
        manager.docker("swarm", "ca", "--rotate", "--detach")
        pair.paste(pair.finding("root_rotation_blocked")["remedy"], remove_node_confirmed=True)
        wait_until(lambda: not ask(manager, "GET", "/swarm")["RootRotationInProgress"], timeout=60, what="the rotation")
        assert ask(manager, "GET", "/swarm")["TLSInfo"]["TrustRoot"] != before


@pytest.fixture(scope="class")
def lone(lab_factory: LabFactory, playbook: RunPlaybook) -> Iterator[Operator]:
    with lab_factory(managers=1, workers=0) as lab:
        damage.create_config(lab.hosts["m1"], "kept")
        yield Operator(lab, playbook)


class TestLoneManager:
    def test_another_data_root(self, lone: Operator) -> None:
        manager, configuration = lone.lab.hosts["m1"], "/etc/docker/daemon.json"
        manager.run(
            f"""{STOP}; mkdir -p /etc/docker; echo '{{"data-root": "/var/lib/docker/other"}}' > {configuration}"""
        )
        manager.run("systemctl start docker")
        (stray,) = lone.health()["others"]
        assert ("/var/lib/docker/other" in stray["problem"], STATE in stray["problem"]) == (True, True)
        manager.run(f"rm {configuration}")
        lone.paste(stray["problem"])
        assert damage.config_names(manager) == {"kept"}

    def test_a_swarm_that_an_installer_has_replaced(self, lone: Operator) -> None:
        manager = lone.lab.hosts["m1"]
        cluster_id = ask(manager, "GET", "/swarm")["ID"]
        lone.run("backup")
        manager.run(f"docker swarm leave --force && docker swarm init --advertise-addr {manager.address}")
        not_found = lone.run("restore", check_rc=False, swarm_archive="latest")
        assert "-e swarm_archive_on=m1" in line_with(not_found, "on the controller")
        finding = lone.finding("swarm_replaced")
        assert finding["severity"] == "warning"
        lone.paste(finding["remedy"], restore_confirmed=True)
        assert (ask(manager, "GET", "/swarm")["ID"], damage.config_names(manager)) == (cluster_id, {"kept"})

    def test_a_repaired_host_that_lacks_its_raft_address(self, lone: Operator) -> None:
        manager = lone.lab.hosts["m1"]
        gone = f"{manager.address.rpartition('.')[0]}.201"
        manager.run(f"docker swarm leave --force; ip address add {gone}/32 dev eth0")
        manager.docker("swarm", "init", "--advertise-addr", gone)
        damage.create_config(manager, "kept")
        manager.run(f"{STOP}; ip address del {gone}/32 dev eth0")
        damage.zero_task_database(manager)
        lone.paste(
            line_with(lone.run("repair", repair_confirmed=True), f"raft address {gone}"), move_manager_confirmed=True
        )
        (node,) = ask(manager, "GET", "/nodes")
        assert (node["ManagerStatus"]["Addr"], damage.config_names(manager)) == (f"{manager.address}:2377", {"kept"})
