# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a swarm gets of another one; that it does, the scenario shows on real engines."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.operations.objects.replay import (
    HELD,
    held,
    node_settings,
    swarm_settings,
)


@pytest.mark.parametrize("mode", [{"Replicated": {"Replicas": 3}}, {"Global": {}}])
def test_a_service_that_is_held_has_no_task(mode: dict[str, Any]) -> None:
    spec = {"Name": "web", "Labels": {"a": "b"}, "Mode": mode, "TaskTemplate": {"Placement": {"Constraints": ["x==y"]}}}
    found = held(spec)
    assert found["Labels"] == {"a": "b", HELD: ""}
    nowhere = found["TaskTemplate"]["Placement"]["Constraints"][1:]
    assert found["Mode"] == {"Replicated": {"Replicas": 0}} or nowhere == [f"node.labels.{HELD}==never"]
    assert spec["Mode"] == mode


def test_a_node_gets_the_labels_and_the_availability_of_the_former_one() -> None:
    then = {"Labels": {"zone": "a", "quorate.swarm.maintained": "x"}, "Availability": "drain", "Role": "manager"}
    now = {"Labels": {"zone": "b", "disk": "ssd"}, "Availability": "active", "Role": "worker"}
    assert node_settings(then, now) == {"Labels": {"zone": "a", "disk": "ssd"}, "Availability": "drain"}


def test_a_swarm_gets_the_settings_that_can_be_changed() -> None:
    then = {"Raft": {"SnapshotInterval": 5, "ElectionTick": 3}, "EncryptionConfig": {"AutoLockManagers": True}}
    now = {"Raft": {"SnapshotInterval": 9, "ElectionTick": 10}, "Orchestration": {"TaskHistoryRetentionLimit": 7}}
    found = swarm_settings(then, now)
    assert found["Raft"] == {"SnapshotInterval": 5, "ElectionTick": 10}
    assert found["Orchestration"] == {"TaskHistoryRetentionLimit": 7}
    assert "EncryptionConfig" not in found
