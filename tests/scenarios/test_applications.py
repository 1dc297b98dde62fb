# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of the applications on real hosts: it is quiet on a healthy swarm, and sees what Docker's count hides."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from conftest import LabFactory
from helpers.backup import create_service
from helpers.runner import STATS, RunPlaybook

from quorate_lab import Lab

#: Runs for three seconds at a time on a host that has the file, so that Docker often counts it as running.
FRAGILE = "test -e /host/broken && sleep 3 && exit 1; sleep 1000000"


@pytest.fixture(scope="module")
def lab(lab_factory: LabFactory) -> Lab:
    lab = lab_factory(managers=1, workers=2)
    create_service(lab.hosts["m1"], "web", "--replicas", "3", "--publish", "8080:80")
    return lab


def test_a_drained_node_loses_its_global_task_without_a_problem(lab: Lab, playbook: RunPlaybook) -> None:
    create_service(lab.hosts["m1"], "agent", "--mode", "global")
    run = playbook(lab, "drain_managers", env=STATS)
    checked = run.stats["quorate_applications"]
    assert [each for each in checked["problems"] if each["kind"] != "ipvs_missing"] == []
    assert {"w1", "w2"} <= {name.split()[0] for name in checked["not_checked"]}  # the play has only the managers


def test_maintain_stops_after_the_node_on_which_a_task_crash_loops(
    lab: Lab, playbook: RunPlaybook, tmp_path: Path
) -> None:
    lab.hosts["m1"].docker("node", "update", "--availability", "drain", "m1")
    lab.hosts["m1"].docker(
        *("service", "create", "--quiet", "--no-resolve-image", "--name", "fragile", "--mode", "global"),
        *("--stop-grace-period", "1s", "--mount", "type=bind,source=/srv,target=/host,readonly"),
        *("busybox:latest", "sh", "-c", FRAGILE),
    )
    tasks = tmp_path / "break.yml"
    tasks.write_text(json.dumps([{"ansible.builtin.copy": {"content": "", "dest": "/srv/broken"}}]))
    options = {"maintain_tasks": str(tasks), "maintain_allow_outage": True, "maintain_confirmed": True}
    run = playbook(lab, "maintain", {**options, "swarm_wait_timeout": 25}, check_rc=False, env=STATS)
    assert run.rc != 0
    assert "quorate_applications" in run.stats, run.readable()
    failed = [each for each in run.stats["quorate_applications"]["problems"] if each["failed"]]
    assert [(each["kind"], each["subject"]) for each in failed] == [("service_below_replicas", "fragile")]
    maintained = [name for name, host in lab.hosts.items() if host.run("ls /srv").stdout.split().count("broken")]
    assert maintained == ["m1", "w1"]  # the drained manager has no task
