# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No engine stops while another run relies on it."""

from __future__ import annotations

import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lock import hold_data_lock
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.modules import swarm_backup, swarm_engine, swarm_maintenance
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeSwarm, api_node, api_service, managers

RESTORING = {"quorate.swarm.restoring": '{"version":1,"point":"P","nodes":[]}'}


@pytest.fixture
def swarm(api, clock):
    return FakeSwarm([*managers(3), api_node("w1")], this="m2").install(api)


def maintain(swarm, name, age):
    label = f"manager active {moment_text(time.time() - age)} run"
    swarm.nodes[f"id-{name}"]["Spec"]["Labels"]["quorate.swarm.maintenance"] = label


def test_a_cold_backup_is_refused_while_maintain_works_on_a_manager(swarm, run_module, api):
    maintain(swarm, "m3", age=30)
    result = run_module(swarm_backup.main, method="cold")
    assert (result["error"], result["error_details"]) == ("refused", {"nodes": ["m3 (id-m3)"]})
    assert not api.asked("POST")


def test_a_cold_backup_is_refused_while_a_restore_has_stopped_a_service(swarm, run_module):
    swarm.services = [{**api_service("db", labels=RESTORING), "UpdatedAt": moment_text().replace("Z", ".123456789Z")}]
    assert run_module(swarm_backup.main, method="cold")["error_details"] == {"services": ["db"]}


def test_maintain_begins_with_no_node_while_a_restore_has_stopped_a_service(swarm, run_module, api):
    swarm.services = [api_service("db", labels=RESTORING)]
    result = run_module(swarm_maintenance.main, node="w1", state="begun")
    assert result["error_details"] == {"services": ["db"]} and not api.asked("POST")


@pytest.mark.parametrize(("module", "options"), [(swarm_backup, {}), (swarm_engine, {"state": "prepared"})])
def test_no_engine_is_stopped_during_a_backup_of_data_on_its_host(swarm, run_module, module, options):
    with hold_data_lock({"id": "other", "operation": "backup_data", "controller": "awx"}):
        result = run_module(module.main, **options)
    assert result["error"] == "refused" and "backup_data" in result["msg"] and "awx" in result["msg"]


def test_of_two_runs_that_begin_together_the_later_one_sees_the_stop_of_the_earlier(swarm, run_module, monkeypatch):
    """A cold backup has written its settling entry to m3 a second before."""
    swarm.nodes["id-m3"].update(UpdatedAt="2026-01-01T00:00:00.5Z", Version={"Index": 2})
    swarm.nodes["id-m2"].update(UpdatedAt="2026-01-01T00:00:01.5Z")
    stopped = swarm.nodes["id-m3"]["ManagerStatus"]
    monkeypatch.setattr(time, "sleep", lambda seconds: seconds > 3 and stopped.update(Reachability="unreachable"))
    swarm.lag = 0
    assert run_module(swarm_maintenance.main, node="m2", state="begun")["error"] == "refused"
    assert swarm.nodes["id-m2"]["Spec"]["Availability"] == "active"


def test_a_cold_backup_is_refused_while_a_move_has_stopped_a_service(swarm, run_module):
    labels = {"quorate.swarm.restoring": '{"version":1,"point":"move-1","nodes":[]}'}
    swarm.services = [{**api_service("db", labels=labels), "UpdatedAt": moment_text()}]
    assert "move_data has stopped db" in run_module(swarm_backup.main, method="cold")["msg"]
