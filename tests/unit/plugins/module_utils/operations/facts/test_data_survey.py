# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.activity import Activity
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.survey import service_data
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import Replica, ServiceDataInfo
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_service, api_task


def task(node, state="running", desired="running", slot=1):
    return api_task("db", node, slot=slot, state=state, desired=desired)


def test_the_settings_are_the_backup_labels():
    labels = {
        "com.docker.stack.namespace": "shop",
        "quorate.swarm.backup": "true",
        "quorate.swarm.backup.dump": "out",
        "quorate.swarm.backups": "other",
    }
    service = api_service("db", labels=labels, container={"Image": "postgres:16", "User": "70"})
    assert service_data(service, []) == ServiceDataInfo(
        "id-db", "shop", "postgres:16", "70", {"dump": "out"}, [], activity=Activity.NEVER_STARTED, revision=mock.ANY
    )


@pytest.mark.parametrize(
    ("history", "expected"),
    [
        ([task("w1", "failed", "shutdown"), task("w2")], [Replica(1, "id-w2", "id-db.1@w2")]),
        ([task("w1", "running", "shutdown"), task("", "pending")], [Replica(1, "id-w1")]),
        ([task("w1", "shutdown", "shutdown"), task("w2", "rejected", "shutdown")], [Replica(1, "id-w1")]),
        ([task("w1", "failed", "shutdown"), task("w2", "failed", "shutdown")], [Replica(1, "id-w2")]),
        ([task("w1"), task("w2", "shutdown", "shutdown")], [Replica(1, "id-w1", "id-db.1@w1")]),
        ([task("", "pending")], [Replica(1, "")]),
        ([task("w1", desired="remove")], []),
        ([task("w2", "failed", slot=0), task("w1", "failed", slot=0)], [Replica(0, "id-w1"), Replica(0, "id-w2")]),
    ],
    ids=["moved", "node lost", "rejected", "crashing", "rolled back", "never started", "scaled down", "global"],
)
def test_a_slot_is_where_it_ran_last(history, expected):
    """The history begins with the oldest task."""
    tasks = [Task.from_api({**each, "CreatedAt": f"2026-01-0{day}T00:00:00Z"}) for day, each in enumerate(history, 1)]
    assert service_data(api_service("db"), tasks).replicas == expected
    assert service_data(api_service("db"), reversed(tasks)).replicas == expected
