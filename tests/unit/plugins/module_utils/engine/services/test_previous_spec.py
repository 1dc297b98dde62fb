# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.previous_spec import (
    forget_previous_spec,
    missing_references,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service, api_task


@pytest.mark.parametrize(("node", "state", "writes"), [("w1", "running", 1), ("", "shutdown", 1), ("", "pending", 0)])
def test_a_service_is_not_written_while_a_task_waits_for_a_node(api, node, state, writes):
    api.answers["/tasks"] = [200, [api_task("db", node, state=state)]]
    api.answers["/services/id-db"] = [200, api_service("db")]
    api.answers["POST /services/id-db/update"] = [200, {}]
    forget_previous_spec(Engine(), "id-db", attempted="write")
    assert len(api.asked("POST")) == writes


def test_only_a_rollback_makes_it_look_for_removed_secrets_and_configs(api):
    service = api_service("db")
    service["Spec"]["TaskTemplate"]["ContainerSpec"] = {
        "Secrets": [{"SecretID": "old", "SecretName": "pw"}, {"SecretID": "kept", "SecretName": "key"}],
        "Configs": [{"ConfigID": "gone", "ConfigName": "site"}],
    }
    assert missing_references(Engine(), [service]) == {}
    assert not api.asked("GET")
    api.answers["/secrets"] = [200, [{"ID": "new", "Spec": {"Name": "pw"}}, {"ID": "kept", "Spec": {"Name": "key"}}]]
    api.answers["/configs"] = [200, []]
    service["UpdateStatus"] = {"State": "rollback_completed"}
    assert missing_references(Engine(), [service]) == {"id-db": ["secret pw", "config site"]}
