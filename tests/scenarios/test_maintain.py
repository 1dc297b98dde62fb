# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All nodes go through maintenance while the swarm runs on."""

from __future__ import annotations

import re
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers import markers
from helpers.backup import ask, create_service, repeated
from helpers.escrow import Escrow
from helpers.interruption import interruption
from helpers.runner import AnsibleRun, RunModule, RunPlaybook

from quorate_lab import Host, Lab
from quorate_lab.errors import LabError
from quorate_lab.process import wait_until


def nodes(host: Host) -> dict[str, Any]:
    return {node["Description"]["Hostname"]: node for node in ask(host, "GET", "/nodes")}


def in_order(lab: Lab) -> list[str]:
    """The hosts that were worked on, in that order."""
    times = {name: host.run("stat -c %Y.%y /var/tmp/patched", check=False).stdout for name, host in lab.hosts.items()}
    return sorted((name for name, time in times.items() if time), key=lambda name: times[name])


@pytest.fixture(scope="module")
def tasks(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """What an operator does to each host."""
    file = tmp_path_factory.mktemp("tasks") / "patch.yml"
    file.write_text('[{"name": "Note it", "ansible.builtin.file": {"path": "/var/tmp/patched", "state": "directory"}}]')
    return file


def test_managers_reboot_first_and_every_node_keeps_its_availability(
    lab_factory: LabFactory, playbook: RunPlaybook, tasks: Path
) -> None:
    lab = lab_factory(managers=3, workers=1)
    m1 = lab.hosts["m1"]
    m1.docker("node", "update", "--availability", "drain", "m2")
    m1.docker(*"service create --detach --no-resolve-image --replicas 3 --name web busybox:latest sleep 1d".split())
    for host in lab.hosts.values():
        host.run("touch /run/before")  # it is in memory, and gone after a reboot
    options = {"maintain_tasks": str(tasks), "maintain_reboot": "always"}
    refused = playbook(lab, "maintain", options, check_rc=False)
    assert refused.needs_confirmation
    run = playbook(lab, "maintain", {**options, "maintain_confirmed": True})
    assert in_order(lab) == ["m2", "m3", "m1", "w1"]
    assert not [name for name, host in lab.hosts.items() if host.run("ls /run/before", check=False).stdout]
    found = nodes(m1)
    assert {name: node["Spec"]["Availability"] for name, node in found.items()} == {
        "m1": "active",
        "m2": "drain",
        "m3": "active",
        "w1": "active",
    }
    assert all(node["Status"]["State"] == "ready" for node in found.values())
    assert "4 nodes were maintained: m2, m3, m1, w1." in run.stdout
    again = playbook(lab, "maintain", {**options, "maintain_confirmed": True})
    assert not again.has_changed


@dataclass(frozen=True)
class Old:
    """A swarm with autolock and an engine of which its hosts could have a newer one."""

    lab: Lab
    escrow: Escrow
    playbook: RunPlaybook

    def maintain(self, *, check_rc: bool = True, env: Mapping[str, str] | None = None, **options: Any) -> AnsibleRun:
        given = {**self.escrow.configuration, "maintain_confirmed": True, **options}
        return self.playbook(self.lab, "maintain", given, self.escrow.args, check_rc, env=env, timeout=1200)

    def versions(self) -> dict[str, str]:
        found = nodes(self.lab.hosts["m1"])
        return {name: node["Description"]["Engine"]["EngineVersion"][:4] for name, node in found.items()}


@pytest.fixture(scope="module")
def old(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path_factory: pytest.TempPathFactory) -> Old:
    lab = lab_factory(managers=3, workers=2, autolock=True, engine="26.1")
    for name in ("m1", "m2", "m3"):
        lab.hosts["m1"].docker("node", "update", "--availability=drain", name)
    create_service(lab.hosts["m1"], "web", "--replicas=2", "--update-order=start-first")
    escrow = Escrow(tmp_path_factory.mktemp("escrow"))
    playbook(lab, "rotate_unlock_key", {**escrow.configuration, "rotate_unlock_key_policy": "never"}, escrow.args)
    return Old(lab, escrow, playbook)


#: Adds a package to the source of a host, with an engine that cannot read the state of any swarm.
BROKEN_ENGINE = """
set -e
mkdir -p /tmp/new/DEBIAN /tmp/new/usr/sbin
printf '#!/bin/sh\necho "failed to start daemon: unknown raft entry"\nexit 1\n' >/tmp/new/usr/sbin/dockerd
chmod 755 /tmp/new/usr/sbin/dockerd
printf 'Package: docker.io\nVersion: 28.9.0-1\nArchitecture: amd64\nMaintainer: x <x@x>\nDescription: x\n' >/tmp/new/DEBIAN/control
cd /srv/packages
dpkg-deb --build /tmp/new broken.deb
cp Packages /tmp/Packages
{ cat /tmp/new/DEBIAN/control
  printf 'Filename: ./broken.deb\nSize: %s\n' "$(stat -c %s broken.deb)"
  printf 'SHA256: %s\n\n' "$(sha256sum broken.deb | cut -d ' ' -f 1)"
  cat /tmp/Packages
} >Packages
"""


def test_an_engine_that_does_not_load_the_swarm_is_not_installed(old: Old) -> None:
    hosts = old.lab.hosts.values()
    for host in hosts:
        host.run(BROKEN_ENGINE)
    before = nodes(old.lab.hosts["m1"])
    refused = old.maintain(maintain_engine_version="newest", check_rc=False)
    assert "m3: Docker Engine 26.1.5+dfsg1 -> 28.9.0" in refused.stdout
    assert refused.rc != 0
    (failure,) = [line for line in refused.stdout.splitlines() if "failed the test restore on the new engine" in line][
        :1
    ]
    assert "unknown raft entry" in failure
    assert {name: node["Spec"] for name, node in nodes(old.lab.hosts["m1"]).items()} == {
        name: node["Spec"] for name, node in before.items()
    }
    assert set(old.versions().values()) == {"26.1"}
    for host in hosts:
        assert not host.run("find /var/lib/docker -maxdepth 1 -name '.quorate*'").stdout
        host.run("mv /tmp/Packages /srv/packages/Packages")


@pytest.mark.timeout(1800)
def test_upgrades_the_engines(old: Old) -> None:
    """By packages of Debian, which let the old engine run on. The first run is killed there, and in the end the hosts want a reboot."""
    lab = old.lab
    options: dict[str, Any] = {"maintain_engine_version": "28.5"}
    lab.hosts["m2"].run("apt-mark hold docker.io")
    planned = old.maintain(**options, maintain_confirmed=False, check_rc=False)
    lines = planned.told("Decide which nodes are maintained, and in which order")
    assert "m3: Docker Engine 26.1.5+dfsg1 -> 28.5.2" in lines
    assert any(line.startswith("FAILED: m2 is skipped: docker.io is on hold there") for line in lines)
    assert set(old.versions().values()) == {"26.1"}
    lab.hosts["m2"].run("apt-mark unhold docker.io")

    before = nodes(lab.hosts["m1"])
    written: list[str] = []
    tasks: list[int] = []

    def use() -> None:
        """Write something through a manager that answers, and count the tasks of the service."""
        config = {"Name": f"config-{len(written)}-{time.monotonic()}", "Data": "eA=="}
        for name in ("m1", "m2", "m3"):
            with suppress(OSError, LabError, ValueError, AssertionError):
                status, answer = lab.hosts[name].api("POST", "/configs/create", config, timeout=5)
                if status == 201:
                    written.append(answer["ID"])
                    tasks.append(len(running(lab.hosts[name], "web")))
                    return

    killed = interruption("kill_before", QUORATE_KILL_BEFORE="Start the installed version of the engine")
    with repeated(use, interval=0.5):
        old.maintain(**options, check_rc=False, env=killed)
        assert set(old.versions().values()) == {"26.1"}
        upgraded = old.maintain(**options).stdout
    assert {config["ID"] for config in ask(lab.hosts["m1"], "GET", "/configs")}.issuperset(written)
    assert (min(tasks), len(written) > 20) == (2, True)
    assert "5 nodes were maintained: m2, m3, m1, w1, w2." in upgraded
    assert "m2, m3, m1, w1, w2: Docker Engine 26.1.5+dfsg1 -> 28.5.2" in upgraded
    assert old.versions() == dict.fromkeys(lab.hosts, "28.5")
    assert sum(numbers["changed"] for numbers in old.maintain(**options).recap.values()) == 0

    for host in lab.hosts.values():
        host.run("touch /run/reboot-required")
    everything: dict[str, Any] = {
        "maintain_packages": "all",
        "maintain_workers_at_a_time": "100%",
        "maintain_allow_outage": True,
    }
    told = old.maintain(**everything).told("Decide which nodes are maintained, and in which order")
    assert [line for line in told if re.match(r"w2: 2 package.*, reboot; its last", line)]  # containerd and runc
    for host in lab.hosts.values():
        assert not host.run("ls /run/reboot-required", check=False).stdout
        assert "\nInst" not in host.run("apt-get --simulate upgrade").stdout
    for name, node in nodes(lab.hosts["m1"]).items():
        assert (node["Status"]["State"], node["Spec"]["Availability"]) == (
            "ready",
            before[name]["Spec"]["Availability"],
        )


def running(manager: Host, name: str) -> list[str]:
    """The nodes on which a service has tasks that run and should go on, by host name."""
    names = {node["ID"]: node["Description"]["Hostname"] for node in ask(manager, "GET", "/nodes")}
    service = ask(manager, "GET", f"/services/{name}")["ID"]
    return sorted(
        names[task["NodeID"]]
        for task in ask(manager, "GET", "/tasks")
        if task["ServiceID"] == service and task["Status"]["State"] == task["DesiredState"] == "running"
    )


@pytest.mark.parametrize("version", [pytest.param("20.10", marks=pytest.mark.matrix), "28.5"])
def test_replacements_run_before_tasks_stop(lab_factory: LabFactory, module: RunModule, version: str) -> None:
    with lab_factory(managers=1, workers=3, engine=version) as lab:
        m1 = lab.hosts["m1"]
        m1.docker("node", "update", "--availability", "drain", "m1")
        create_service(m1, "web", "--replicas=6", "--update-order=start-first")
        # Its tasks are healthy, and so take part, only where a file says so.
        health = ["--health-cmd=test -e /ready/ok", "--health-interval=1s", "--health-retries=1000"]
        for name in ("w1", "w2"):
            lab.hosts[name].run(f"mkdir -p /srv/ready{' && touch /srv/ready/ok' if name == 'w1' else ''}")
        lab.hosts["w3"].run("mkdir -p /srv/ready")
        mount = "--mount=type=bind,source=/srv/ready,target=/ready,readonly"
        m1.docker(
            *("service", "create", "--detach", "--no-resolve-image", "--name=slow", "--update-order=start-first"),
            *(*health, mount, "--constraint=node.hostname==w1", "busybox:latest", "sleep", "1000000"),
        )
        wait_until(lambda: running(m1, "slow") == ["w1"], timeout=60, what="the task of slow")
        m1.docker("service", "update", "--detach", "--constraint-rm=node.hostname==w1", "slow")
        before = {name: ask(m1, "GET", f"/services/{name}")["Spec"] for name in ("web", "slow")}

        # a replacement that does not start costs nothing
        counts: dict[str, list[int]] = {"web": [], "slow": []}

        def look() -> None:
            for name, seen in counts.items():
                seen.append(len(running(m1, name)))

        options: dict[str, Any] = {"node": "w1", "availability": "drain"}
        with repeated(look, interval=0.2):
            refused = module(lab, "m1", "swarm_node", **options, wait_timeout=20)
        assert "the replacements of slow do not run after 20 s" in refused["msg"], refused
        assert (min(counts["web"]), min(counts["slow"])) == (6, 1)
        assert nodes(m1)["w1"]["Spec"]["Availability"] == "active"

        # and one that does start comes before the task that it replaces has stopped
        for name in ("w2", "w3"):
            lab.hosts[name].run("touch /srv/ready/ok")
        with repeated(look, interval=0.2):
            done = module(lab, "m1", "swarm_node", **options)
        assert done["drained"]["moved_first"] == ["slow", *(["web"] if "web" in done["drained"]["services"] else [])]
        assert (min(counts["web"]), min(counts["slow"])) == (6, 1)
        assert "w1" not in running(m1, "web") + running(m1, "slow")
        after = {name: ask(m1, "GET", f"/services/{name}") for name in ("web", "slow")}
        assert {name: service["Spec"] for name, service in after.items()} == before
        assert all(service["PreviousSpec"] == service["Spec"] for service in after.values())


def test_a_node_stays_drained_until_its_data_disk_is_back(lab_factory, playbook):
    with lab_factory(managers=1, workers=1) as lab:
        manager, worker = lab.hosts.values()
        mount = "mkdir -p /srv/disk /mnt/data; mount --bind /srv/disk /mnt/data"
        worker.run(mount)
        markers.create(manager, "db", "/mnt/data", "--constraint=node.role==worker")
        before = markers.identities(markers.tasks(lab, 1))
        variables = {"maintain_confirmed": True, "maintain_allow_outage": True}
        variables["maintain_reboot"] = "{{ 'always' if inventory_hostname == 'w1' else 'never' }}"

        for dummy in range(2):
            run = playbook(lab, "maintain", variables, check_rc=False)
            assert run.rc != 0 and "w1 is out of service: /mnt/data is not mounted" in " ".join(run.readable().split())
            assert ask(manager, "GET", "/nodes/w1")["Spec"]["Availability"] == "drain"
            assert not worker.run("ls /mnt/data").stdout

        worker.run(f"{mount}; echo /srv/disk /mnt/data none bind >>/etc/fstab")
        playbook(lab, "maintain", variables)
        assert markers.identities(markers.tasks(lab, 1)) == before


def test_the_printed_docker_commands_work(lab_factory, playbook, tasks):
    with lab_factory(managers=1, workers=1) as lab:
        manager = lab.hosts["m1"]
        variables = {"maintain_tasks": str(tasks), "maintain_allow_outage": True}

        def follow(words: str, **more: object) -> AnsibleRun:
            """Run the command that a plan prints after these words, and then the playbook again."""
            output = playbook(lab, "maintain", variables, check_rc=False).stdout
            printed = re.search(rf"{words}.*? on a manager: (.*)", output)
            assert printed, output
            manager.run(printed[1])
            again = playbook(lab, "maintain", {**variables, **more}, check_rc=False)
            assert words not in again.stdout
            return again

        manager.docker("node", "update", "--availability", "pause", "m1")
        create_service(manager, "web")
        create_service(manager, "pinned", "--constraint", "node.role==worker")
        manager.docker("node", "update", "--availability", "active", "m1")
        manager.docker("node", "update", "--availability", "pause", "w1")
        assert follow("w1 is paused").needs_confirmation
        run = follow("To move web without an interruption", maintain_confirmed=True)
        assert run.rc == 0 and "2 nodes were maintained: m1, w1." in run.stdout, run.stdout
        assert ask(manager, "GET", "/services/web")["Spec"]["UpdateConfig"]["Order"] == "start-first"
        assert "2 nodes will be drained" in follow("had the same work").stdout
