# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups of a swarm with real workloads."""

from __future__ import annotations

import re

import pytest
from helpers.backup import ask
from helpers.realistic import realistic_swarm

from quorate_lab.process import wait_until


@pytest.fixture(scope="module")
def swarm(lab_factory):
    """Everything runs on m2, the first follower. The second slots are on w1, and m3 is idle."""
    return realistic_swarm(lab_factory, managers=3, workers=1, autolock=True, on="m2")


def containers(host):
    return sorted(container["Id"] for container in ask(host, "GET", "/containers/json"))


def test_the_default_stops_an_idle_manager(swarm, playbook):
    before = containers(swarm.lab.hosts["m2"])
    assert "will make a cold backup of m3" in playbook(swarm.lab, "backup").stdout
    assert containers(swarm.lab.hosts["m2"]) == before
    swarm.check(timeout=0)


def test_a_cold_backup_of_the_busy_manager_keeps_every_task_on_its_data(swarm, playbook):
    elsewhere = set(containers(swarm.lab.hosts["w1"]))
    run = playbook(swarm.lab, "backup", args=["-e", "backup_method=cold backup_hosts=m2"])
    swarm.check(timeout=0)
    assert elsewhere <= set(containers(swarm.lab.hosts["w1"]))
    assert "m2: db will be down until the node is back, held on its data (volume dbdata)" in run.stdout
    # Docker's defaults: 10 s of grace, which db uses up, and a restart delay of 5 s.
    assert float(re.search(r"db down for ([\d.]+) s", run.stdout)[1]) >= 15


def test_the_next_backup_undoes_what_a_killed_run_has_left(swarm, playbook, module):
    worker = swarm.lab.hosts["w1"]
    assert module(swarm.lab, "m1", "swarm_hold", node="w1")["services"] == ["shard"]
    assert not module(swarm.lab, "m1", "swarm_hold", node="w1")["changed"]
    worker.run("systemctl restart docker")
    wait_until(lambda: worker.run("docker ps -q -f name=shard").stdout, timeout=90, what="shard.2", interval=1)
    assert "Released the hold" in playbook(swarm.lab, "backup", args=["-e", "backup_method=hot"]).stderr
    swarm.check()


def test_a_leader_that_steps_down_keeps_the_tasks_that_need_a_manager(swarm, module):
    def leader():
        nodes = ask(swarm.manager, "GET", "/nodes")
        return next(node["Description"]["Hostname"] for node in nodes if node.get("ManagerStatus", {}).get("Leader"))

    name = leader()
    host, peer = swarm.lab.hosts[name], next(other for other in ("m1", "m3") if other != name)
    host.run(
        "docker service create -q --no-resolve-image --name admin --stop-grace-period 1s --mount src=admin,dst=/data "
        f"--constraint node.role==manager --constraint node.hostname=={name} busybox:latest sleep 1000000 && "
        f"docker service update -d --no-resolve-image --constraint-rm node.hostname=={name} admin"
    )
    swarm.record()
    refusal = module(swarm.lab, peer, "swarm_node", node=name, role="worker")
    assert f"service admin has volume admin on {name}" in refusal["msg"]
    assert not module(swarm.lab, peer, "swarm_node", node=name, step_down=True)["failed"]
    assert leader() != name
    assert [each.name for each in swarm.lab.hosts.values() if each.api("GET", "/volumes/admin")[0] == 200] == [name]
    swarm.check()


def test_a_single_node(lab_factory, playbook):
    alone = realistic_swarm(lab_factory, managers=1, workers=0)
    host = alone.lab.hosts["m1"]
    before = containers(host)
    assert "hot backup of m1, because it is the only manager" in playbook(alone.lab, "backup").stdout

    cold = ["-e", "backup_method=cold backup_allow_control_plane_outage=true"]
    host.run("cd /var/lib/docker/swarm && cp state.json /root && : >state.json")
    refused = playbook(alone.lab, "backup", args=cold, check_rc=False)
    assert refused.rc != 0 and "would not start again" in refused.stdout
    assert containers(host) == before

    host.run("cp /root/state.json /var/lib/docker/swarm")
    assert "console down for" in playbook(alone.lab, "backup", args=cold).stdout
    alone.check(timeout=0)
