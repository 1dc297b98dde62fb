# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts with firewalld's default zone, which lets only SSH in. The user opens the ports that a run has named."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers import markers
from helpers.backup import nodes
from helpers.health import Scene

from quorate_lab.process import wait_until

REQUIREMENTS = Path(__file__).parents[2] / "docs/start/requirements.md"
#: Those that Docker's swarm tutorial tells users to open.
PORTS = {"2377/tcp", "7946/tcp", "7946/udp", "4789/udp"}


@pytest.fixture
def lab(lab_factory, engine):
    with lab_factory(managers=1, workers=1, engine=f"{engine.partition('+')[0]}+firewalld", form_swarm=False) as lab:
        yield lab


def named_ports(text):
    return set(re.findall(r"\b\d+/(?:tcp|udp)\b", text))


def allow(lab, ports):
    """Open ports for the lab's subnet, with the commands of the requirements page."""
    commands = re.search(r"(?s)for port in .*?(; do\n.*?--reload)", REQUIREMENTS.read_text())[1]
    for host in lab.hosts.values():
        host.run(f"set -e; for port in {' '.join(ports)}{commands.replace('10.0.0.0/24', lab.subnet)}")


def run_and_open_the_named_ports(lab, playbook, name, variables):
    """Let a playbook fail at the join, open the ports that it names, and run it once more."""
    failed = playbook(lab, name, variables, check_rc=False)
    assert failed.rc != 0
    assert set(nodes(lab.host("m1")).values()) <= {"leader", "down", "unknown"}
    verdict = failed.readable().rpartition("TASK [Print the verdict]")[2]
    ports = named_ports(verdict)
    assert ports == PORTS, verdict[-4000:]
    allow(lab, ports)
    playbook(lab, name, variables)
    assert nodes(lab.host("m1")) == {"m1": "leader", "w1": "ready"}


def deploy(lab):
    """Put a service with a volume on each node, both on one overlay network."""
    manager = lab.host("m1")
    manager.docker("network", "create", "--driver=overlay", "inner")
    for name in lab.hosts:
        options = ("--network=inner", "--endpoint-mode=dnsrr", f"--constraint=node.hostname=={name}")
        markers.create(manager, f"on-{name}", f"data-{name}", *options)
    return markers.tasks(lab, 2)


def overlay_works(lab):
    """Whether the task on the manager resolves the name of the task on the worker, and reaches it."""
    container = markers.tasks(lab, 2)["on-m1.1"].container
    return lab.host("m1").run(f"docker exec {container} ping -c 1 -W 2 on-w1", check=False).returncode == 0


@pytest.mark.timeout(1800)
def test_bootstrap_and_restore_name_all_ports_at_the_first_failure(lab, playbook, tmp_path):
    repository = {"swarm_data_repository": str(tmp_path / "repository")}
    run_and_open_the_named_ports(lab, playbook, "bootstrap", {})
    data = markers.identities(deploy(lab))
    playbook(lab, "backup_data", repository)

    for host in list(lab.hosts.values()):
        lab.rm(host.name)
        lab.add(host.name, address=host.address)
    confirmed = {"swarm_recovery_point": "latest", "restore_confirmed": True}
    run_and_open_the_named_ports(lab, playbook, "restore", repository | confirmed)
    assert markers.identities(markers.tasks(lab, 2)) == data
    assert overlay_works(lab)
    assert Scene(lab, playbook).findings(**repository) == {}


def test_health_names_the_ports_that_a_join_does_not_need(lab, playbook):
    allow(lab, ["2377/tcp"])
    lab.form_swarm(autolock=False, addresses={})
    deploy(lab)
    assert not overlay_works(lab)
    scene = Scene(lab, playbook)

    def follow_remedy():
        """Open the ports that health names, and return them. The finding's ID depends on the age of the engines."""
        remedy = " ".join(finding["remedy"] for finding in scene.findings().values())
        assert "firewalld" in remedy
        allow(lab, named_ports(remedy))
        return named_ports(remedy)

    assert follow_remedy() == {"7946/tcp", "7946/udp", "4789/udp"}
    scene.wait_for_peers()
    wait_until(lambda: overlay_works(lab), timeout=60, what="a packet to cross the overlay network", interval=2)
    assert scene.findings() == {}
