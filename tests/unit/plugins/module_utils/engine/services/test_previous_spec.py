# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.previous_spec import forget_previous_spec
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service, api_task


@pytest.mark.parametrize(("node", "state", "writes"), [("w1", "running", 1), ("", "shutdown", 1), ("", "pending", 0)])
def test_a_service_is_not_written_while_a_task_waits_for_a_node(api, node, state, writes):
    api.answers["/tasks"] = [200, [api_task("db", node, state=state)]]
    api.answers["/services/id-db"] = [200, api_service("db")]
    api.answers["POST /services/id-db/update"] = [200, {}]
    forget_previous_spec(Engine(), "id-db", attempted="write")
    assert len(api.asked("POST")) == writes
