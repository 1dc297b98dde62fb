# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""docker stack deploy replaces the whole spec of a service, with the labels of a restore."""

from __future__ import annotations

import copy

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.operations.restore_data import services
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_services
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeSwarm, api_node, api_service, managers
from ansible_collections.quorate.swarm.tests.unit.fake_scheduler import FakeScheduler


class Restore:
    """The steps of a restore for the service db, whose data is on w2."""

    def __init__(self, api, run_module):
        self.engine = Engine()
        self.scheduler = FakeScheduler(
            FakeSwarm([*managers(1), api_node("w1"), api_node("w2")], lag=0).install(api), api
        )
        self.run_module = run_module
        self.db = self.scheduler.add(api_service("db"))

    def step(self, state):
        wanted = [{"id": "id-db", "nodes": ["id-w2"], "replicas": 1}]
        return self.run_module(swarm_data_services.main, state=state, services=wanted, recovery_point="P")

    def deploy(self, *constraints, replicas=1):
        spec = api_service("db", *constraints, replicas=replicas, container={"Image": "db:2"})["Spec"]
        self.engine.update_service("id-db", lambda dummy: copy.deepcopy(spec), attempted="deploy")
        return spec


@pytest.fixture
def restore(api, clock, run_module):
    made = Restore(api, run_module)
    made.step("stopped")
    return made


@pytest.mark.parametrize("replicas", [0, 1, 2])
def test_a_deployed_service_returns_to_its_data_with_the_deployed_spec(restore, replicas):
    deployed = restore.deploy(replicas=replicas)
    assert restore.step("stopped")["services"] == ["db"] and not restore.step("stopped")["changed"]
    assert restore.step("started")["services"] == ["db"]
    assert restore.db["Spec"] == deployed
    assert ("w2" in restore.scheduler.nodes_of(restore.db)) == bool(replicas)


def test_a_task_that_a_late_deployment_has_started_elsewhere_is_named_with_both_nodes(restore):
    restore.deploy("node.hostname==w1")
    result = restore.step("started")
    assert result["error"] == "update_failed" and all(name in result["msg"] for name in ("db.1", "w1", "w2"))


def test_a_late_deployment_that_starts_the_task_on_its_data_is_no_failure(restore):
    restore.deploy("node.hostname==w2")
    assert not restore.step("started").get("failed")


def test_a_deployment_during_the_start_is_not_overwritten(restore, monkeypatch):
    deployed, start = [], services.Placer.start

    def start_and_deploy(placer):
        start(placer)
        deployed.append(restore.deploy("node.hostname==w2"))

    monkeypatch.setattr(services.Placer, "start", start_and_deploy)
    assert not restore.step("started").get("failed")
    assert [restore.db["Spec"]] == deployed


def test_nothing_is_stopped_while_a_node_of_the_restore_is_in_maintenance(api, clock, run_module):
    restore = Restore(api, run_module)
    labels = {"quorate.swarm.maintenance": "worker active 2026-01-01T00:00:00Z run"}
    restore.scheduler.swarm.nodes["id-w2"]["Spec"]["Labels"] = labels
    assert restore.step("stopped")["error"] == "refused" and not api.asked("POST")
