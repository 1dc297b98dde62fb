# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A node that the swarm lists as down after its engine has restarted, although it is connected."""

from __future__ import annotations

import pytest
from helpers.backup import leader
from helpers.runner import STATS
from helpers.stuck import leave_down, status_of


@pytest.fixture(scope="module")
def lab(lab_factory):
    return lab_factory(managers=4, workers=1, autolock=True)


def test_an_autolocked_manager_heals_itself_without_being_given_the_key(lab, module):
    name = "m3" if leader(lab.hosts["m1"]) == "m4" else "m4"
    leave_down(lab, lab.hosts[name])
    lab.hosts[name].docker("run", "--detach", "--stop-timeout=0", "--name=tool", "busybox:latest", "sleep", "1d")

    result = module(lab, name, "swarm_engine", state="ready")

    assert (result["failed"], result["healed"], status_of(lab, name)) == (False, True, "ready")
    assert lab.hosts[name].docker("ps", "--format", "{{.Names}}") == "tool"
    assert not module(lab, name, "swarm_engine", state="ready")["changed"]


def findings(run):
    (swarm,) = run.stats["quorate_health"]["swarms"]
    return {finding["id"]: finding for finding in swarm["findings"]}


def test_health_reports_and_heals_a_manager(lab, playbook):
    name = "m3" if leader(lab.hosts["m1"]) == "m4" else "m4"
    leave_down(lab, lab.hosts[name])
    assert findings(playbook(lab, "health", check_rc=False, env=STATS))["manager_stays_down"]["object"] == name
    playbook(lab, "health", {"health_remedy": "restart", "health_confirmed": True})
    assert status_of(lab, name) == "ready"


def test_the_command_that_health_gives_heals_a_worker(lab, playbook, module):
    leave_down(lab, lab.hosts["w1"])
    remedy = findings(playbook(lab, "health", env=STATS))["node_down"]["remedy"]
    assert remedy.endswith("ansible w1 --become -m quorate.swarm.swarm_engine -a 'state=restarted'")
    assert status_of(lab, "w1") == "down"
    module(lab, "w1", "swarm_engine", state="restarted")
    assert status_of(lab, "w1") == "ready"
