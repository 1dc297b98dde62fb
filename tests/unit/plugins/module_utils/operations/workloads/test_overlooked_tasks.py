# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A task that Swarm overlooks is replaced only if that cannot start it without its data."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.operations.workloads.hold import replace_overlooked
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, api_service, api_task

VOLUME = {"Mounts": [{"Type": "volume", "Source": "db", "Target": "/data"}]}


@pytest.mark.parametrize(
    ("container", "other_node", "waiting", "is_replaced"),
    [
        pytest.param(VOLUME, "down", [1], True, id="only its own node has room"),
        pytest.param(VOLUME, "ready", [1], False, id="another node has room too"),
        pytest.param(VOLUME, "down", [2], False, id="its data is on the other node"),
        pytest.param(VOLUME, "down", [1, 2], False, id="another slot would come along"),
        pytest.param({}, "ready", [1, 2], True, id="no data"),
    ],
)
def test_which_tasks_are_replaced(api, clock, container, other_node, waiting, is_replaced):
    """Slot 1 has stopped on w1, which is back."""
    service = api_service("db", replicas=2, container=container)
    api.answers["/nodes"] = [200, [api_node("w1"), api_node("w2", state=other_node)]]
    api.answers["/services"], api.answers["/services/id-db"] = [200, [service]], [200, service]
    api.answers["/tasks"] = [200, [api_task("db", "", slot=slot, state="pending") for slot in waiting]]
    api.answers["POST /services/id-db/update"] = [200, {}]
    replace_overlooked(Engine(), "id-w1", [Task.from_api(api_task("db", "w1"))])
    assert bool(api.asked("POST")) is is_replaced
