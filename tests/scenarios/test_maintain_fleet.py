# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Two swarms are upgraded side by side while people use them, by runs that are killed again and again; and a manager is lost."""

from __future__ import annotations

import json
import math
import re
import time
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers.backup import ask, meanwhile, repeated
from helpers.escrow import Escrow
from helpers.runner import AnsibleRun, RunPlaybook, kill_ansible

from quorate_lab import Host, Lab, swarm
from quorate_lab.errors import LabError
from quorate_lab.process import in_parallel, wait_until

#: The hosts of the large swarm, by their zones. The small one is m6 alone.
ZONES = {"a": ["m1", "m2", "w1"], "b": ["m3", "m4", "w2"], "c": ["m5", "w3", "w4"]}
MANAGERS = ["m1", "m2", "m3", "m4", "m5"]
KILLS = 5
#: Asks a service all the time, at one of the addresses that its name has now.
CLIENT = """
while :; do
    address=$(nslookup -type=a web. 127.0.0.11 | awk '/^Address: [0-9.]+$/ {print $2; exit}')
    if timeout 5 wget -q -O /dev/null "http://$address/hostname"; then echo answered; else echo lost; fi >>/log/answers
    usleep 100000
done
"""


@dataclass
class Use:
    """What people do with a swarm meanwhile.

    Attributes:
        written: IDs of configs whose creation was acknowledged.
        waits: How long the fastest manager took to answer, at each look; infinity when none did in five seconds.
    """

    managers: list[Host]
    written: list[str] = field(default_factory=list)
    waits: list[float] = field(default_factory=list)

    def write(self) -> None:
        config = {"Name": f"config-{len(self.written)}-{time.monotonic()}", "Data": "eA=="}
        for manager in self.managers:
            with suppress(OSError, LabError, ValueError):
                status, answer = manager.api("POST", "/configs/create", config, timeout=5)
                if status == 201:
                    self.written.append(answer["ID"])
                    return

    def look(self) -> None:
        def wait(manager: Host) -> float:
            began = time.monotonic()
            with suppress(OSError, LabError, ValueError):
                if manager.api("GET", "/nodes", timeout=5)[0] == 200:
                    return time.monotonic() - began
            return math.inf

        self.waits.append(min(in_parallel(wait, self.managers)))


@dataclass(frozen=True)
class Fleet:
    """Two swarms with an old engine, and how both are maintained."""

    lab: Lab
    inventory: Path
    escrow: Escrow
    playbook: RunPlaybook

    def maintain(self, *, check_rc: bool = True, **options: Any) -> AnsibleRun:
        given = {**self.escrow.configuration, "maintain_allow_outage": True, "maintain_confirmed": True, **options}
        return self.playbook(
            self.lab, "maintain", given, self.escrow.args, check_rc, inventory=self.inventory, timeout=2400
        )

    def nodes(self) -> dict[str, Mapping[str, Any]]:
        return {
            node["Description"]["Hostname"]: node
            for name in ("m1", "m6")
            for node in ask(self.lab.hosts[name], "GET", "/nodes")
        }

    def versions(self) -> dict[str, str]:
        return {name: node["Description"]["Engine"]["EngineVersion"][:4] for name, node in self.nodes().items()}

    def service(self) -> dict[str, tuple[str, str]]:
        """Role and availability of each node."""
        return {name: (node["Spec"]["Role"], node["Spec"]["Availability"]) for name, node in self.nodes().items()}


@pytest.fixture(scope="module")
def fleet(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path_factory: pytest.TempPathFactory) -> Fleet:
    """Five managers with autolock and four workers in three zones, another worker for a client, and a swarm of one manager."""
    lab = lab_factory(managers=6, workers=5, engine="26.1", form_swarm=False)
    hosts = lab.hosts
    swarm.form([hosts[name] for name in MANAGERS], [hosts[f"w{number}"] for number in range(1, 6)], autolock=True)
    swarm.form([hosts["m6"]], [], autolock=False)
    for zone, names in ZONES.items():
        for name in names:
            availability = "drain" if name in MANAGERS else "pause" if name == "w4" else "active"
            hosts["m1"].docker("node", "update", "--label-add", f"zone={zone}", "--availability", availability, name)
    directory = tmp_path_factory.mktemp("fleet")
    groups = {"swarm_managers": [*MANAGERS, "m6"], "swarm_workers": ["w1", "w2", "w3", "w4"]}
    escrow = Escrow(directory)
    found = Fleet(lab, lab.write_inventory(directory / "inventory", groups), escrow, playbook)
    keep = {**escrow.configuration, "rotate_unlock_key_policy": "never"}
    playbook(lab, "rotate_unlock_key", keep, escrow.args, inventory=found.inventory)
    return found


def start_client(fleet: Fleet) -> Path:
    """Let a worker that is not maintained ask a service of two tasks; returns the file with what became of each request."""
    manager, worker = fleet.lab.hosts["m1"], fleet.lab.hosts["w5"]
    manager.docker("network", "create", "--driver=overlay", "--attachable", "front")
    manager.docker(
        *("service", "create", "--detach", "--no-resolve-image", "--name=web", "--replicas=2", "--network=front"),
        *("--update-order=start-first", "--endpoint-mode=dnsrr", "--constraint=node.hostname!=w5"),
        *("--stop-grace-period=1s", "busybox:latest", "httpd", "-f", "-h", "/etc"),
    )
    answers = worker.disk / "srv/client/answers"
    wait_until(lambda: "2/2" in manager.docker("service", "ls"), timeout=60, what="the tasks of web")
    worker.docker(
        *("run", "--detach", "--network=front", "--volume=/srv/client:/log", "busybox:latest", "sh", "-c", CLIENT)
    )
    wait_until(lambda: answers.exists() and "answered" in answers.read_text(), timeout=30, what="an answer")
    answers.write_text("")
    return answers


def installed_engines(lab: Lab) -> list[int]:
    """The size of each host's dockerd, which changes as soon as a new package is unpacked."""
    return [(host.disk / "usr/sbin/dockerd").stat().st_size for host in lab.hosts.values()]


def kill_during_the_next_upgrade(fleet: Fleet, **options: Any) -> None:
    before = installed_engines(fleet.lab)
    with meanwhile(lambda: fleet.maintain(**options, check_rc=False)) as run:
        wait_until(lambda: installed_engines(fleet.lab) != before, timeout=900, what="an upgrade", interval=0.5)
        kill_ansible(fleet.inventory)
        assert run().rc < 0


@pytest.mark.matrix
@pytest.mark.timeout(5400)
def test_upgrades_that_are_killed_continue_and_lose_no_request(fleet: Fleet) -> None:
    before, answers = fleet.service(), start_client(fleet)
    use = Use([fleet.lab.hosts[name] for name in MANAGERS])
    began = time.monotonic()
    options: dict[str, Any] = {"maintain_engine_version": "28.5", "maintain_workers_at_a_time": "2"}
    with repeated(use.write, interval=0.5), repeated(use.look, interval=0.5):
        for number in range(KILLS):
            kill_during_the_next_upgrade(fleet, **options)
            print(f"kill {number + 1} after {time.monotonic() - began:.0f} s")  # any manager may be down or locked now
        print(fleet.maintain(**options).stdout.rpartition("Print the verdict]")[2])
    assert fleet.versions() == {**dict.fromkeys(before, "28.5"), "w5": "26.1"}
    assert fleet.service() == before
    assert {config["ID"] for config in ask(fleet.lab.hosts["m1"], "GET", "/configs")}.issuperset(use.written)
    waits = sorted(use.waits)
    figures = {"written": len(use.written), "looks": len(waits), "slowest": [round(wait, 2) for wait in waits[-5:]]}
    print(
        json.dumps({**figures, "seconds": time.monotonic() - began, "requests": Counter(answers.read_text().split())})
    )
    assert len(use.written) > 100
    assert waits[-1] < math.inf, "there was a moment in which no manager answered"
    assert set(answers.read_text().split()) == {"answered"}
    assert sum(numbers["changed"] for numbers in fleet.maintain(**options).recap.values()) == 0


@pytest.fixture
def small_fleet(lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path) -> Iterator[Fleet]:
    """A swarm of three managers with autolock, and the swarm of m6."""
    with lab_factory(managers=3, workers=0, autolock=True) as lab:
        swarm.form([lab.add("m6")], [], autolock=False)
        escrow = Escrow(tmp_path)
        escrow.put(ask(lab.hosts["m1"], "GET", "/swarm")["ID"], [str(lab.unlock_key)])
        yield Fleet(lab, lab.write_inventory(tmp_path / "inventory"), escrow, playbook)


def test_a_manager_that_does_not_come_back_stops_only_its_swarm(small_fleet: Fleet, tmp_path: Path) -> None:
    """No other one is touched, the quorum stays, and the next run begins with it."""
    fleet = small_fleet
    hosts, before = fleet.lab.hosts, fleet.service()
    members = {node["Description"]["Hostname"]: node.get("ManagerStatus") for node in ask(hosts["m1"], "GET", "/nodes")}
    lost = next(name for name in MANAGERS if not members[name].get("Leader"))
    tasks = tmp_path / "patch.yml"
    tasks.write_text(
        json.dumps(
            [
                {"name": "Note it", "ansible.builtin.file": {"path": "/srv/patched", "state": "directory"}},
                {
                    "name": "Lose its power",
                    "ansible.builtin.command": {"cmd": "systemctl poweroff", "creates": "/srv/repaired"},
                    "when": f"inventory_hostname == '{lost}'",
                },
            ]
        )
    )
    failed = fleet.maintain(maintain_tasks=str(tasks), check_rc=False)
    assert failed.rc != 0
    said = " ".join(failed.stdout.split())
    assert re.search(rf"{lost} is out of service: .+? Repair it and run again to resume with this node", said)
    patched = [name for name, host in hosts.items() if (host.disk / "srv/patched").exists()]
    assert patched == [lost, "m6"], "the other swarm went on"
    other = next(hosts[name] for name in MANAGERS if name != lost)
    reachable = [node.get("ManagerStatus", {}).get("Reachability") for node in ask(other, "GET", "/nodes")]
    assert reachable.count("reachable") == 2

    hosts[lost].start()
    hosts[lost].run("touch /srv/repaired")
    done = fleet.maintain(maintain_tasks=str(tasks), maintain_pause_after=1)
    assert re.search(rf"(was|were) maintained: {lost}\b", done.stdout)
    assert fleet.service() == before
