# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maintenance, drains and rebalancing of a swarm with real workloads."""

from __future__ import annotations

import json
import re

import pytest
from helpers.backup import ask
from helpers.realistic import realistic_swarm

WORK_SECONDS = 5


@pytest.fixture(scope="module")
def swarm(lab_factory):
    """Everything starts on w1, but for two of the three slots of shard, which are on m1 and w2."""
    return realistic_swarm(lab_factory, managers=1, workers=2, on="w1", place={"shard": ["w1", "m1", "w2"]})


def versions(swarm):
    return {each["ID"]: each["Version"] for path in ("/services", "/nodes") for each in ask(swarm.manager, "GET", path)}


def test_a_drain_that_would_leave_data_behind_is_refused(swarm, playbook, module):
    before = versions(swarm)
    run = playbook(swarm.lab, "drain_managers", check_rc=False)
    assert run.rc != 0
    assert re.search("service shard has volume shard2 on m1.*swarm_allow_empty_volumes", " ".join(run.stdout.split()))
    result = module(swarm.lab, "m1", "swarm_node", node="w1", availability="drain", allow_stranded=True)
    assert "service db has volume dbdata on w1" in result["msg"]
    assert versions(swarm) == before


def test_maintenance_continues_a_killed_run_and_keeps_every_task_on_its_data(swarm, playbook, module, tmp_path):
    (tmp_path / "patch.yml").write_text(json.dumps([{"command": f"sleep {WORK_SECONDS}", "notify": "restart docker"}]))
    (tmp_path / "handlers.yml").write_text(
        json.dumps([{"name": "restart docker", "command": "systemctl restart docker"}])
    )
    assert not module(swarm.lab, "m1", "swarm_maintenance", node="w2", state="begun", allow_outage=True)["failed"]
    files = f"maintain_tasks={tmp_path}/patch.yml maintain_handlers={tmp_path}/handlers.yml"
    run = playbook(swarm.lab, "maintain", args=["-e", f"{files} maintain_allow_outage=true maintain_confirmed=true"])
    swarm.check(ignore=["node/*/Labels/quorate.swarm.maintained"])
    swarm.record()
    assert "w1: db will be down until the node is back, held on its data (volume dbdata)" in run.stdout
    assert "w1: batch (running job)" in run.stdout and "w1: container console will stop" in run.stdout
    for name in ("db", "ledger"):  # both wait for the 10 s of grace that db uses up, and for the work
        assert float(re.search(rf"no task of {name} ran for ([\d.]+) s", run.stdout)[1]) >= 10 + WORK_SECONDS


def test_rebalance_and_drain_move_only_what_has_no_data(lab_factory, playbook):
    place = {"shard": ["w1", "w1"], "web": ["w1", "w1"], "once": "m1"}
    uneven = realistic_swarm(lab_factory, managers=1, workers=1, on="w1", place=place)
    assert playbook(uneven.lab, "rebalance", args=["-e", "rebalance_services=shard"], check_rc=False).rc != 0
    run = playbook(uneven.lab, "rebalance", args=["-e", "rebalance_services=*"])
    assert "shard left uneven (service shard has volume shard1, volume shard2 on w1" in run.stdout
    assert uneven.manager.run("docker ps -q -f name=web").stdout.strip()
    uneven.check()

    playbook(uneven.lab, "drain_managers")
    uneven.check(changed={"node/m1/Availability": "drain"}, ignore=["running/exporter"], timeout=0)
    assert uneven.host_of("once") == "w1"
