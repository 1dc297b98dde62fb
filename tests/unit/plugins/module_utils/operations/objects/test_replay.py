# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a swarm gets of another one; that it does, the scenario shows on real engines."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.operations.objects.replay import (
    former_specs,
    node_settings,
    swarm_settings,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_map import NodeMap
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node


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


def archived_node(name: str, created: str = "2026-01-01", state: str = "ready", **labels: str) -> dict[str, Any]:
    spec = {"Labels": labels, "Availability": "active"}
    return {"ID": f"{name}-{created}", "CreatedAt": created, "Status": {"State": state}, "Spec": spec}


def specs_on_w3(former: list[dict[str, Any]], **labels: str) -> dict[str, Any]:
    hostnames = {node["ID"]: node["ID"].partition("-")[0] for node in former}
    w3 = Node.from_api(api_node("w3", labels=labels))
    return former_specs(former, NodeMap(hostnames, [w3], {"w1": "w3", "w2": "w3"}))[w3.id]


def test_a_node_that_replaces_two_gets_the_labels_of_the_newest_entry_of_each() -> None:
    stale = archived_node("w1", "2025-01-01", "down", db="no", old="yes")
    former = [archived_node("w1", db="yes"), stale, archived_node("w2", cache="yes")]
    assert specs_on_w3(former)["Labels"] == {"db": "yes", "cache": "yes"}


def test_conflicting_labels_are_refused_unless_the_node_has_a_value() -> None:
    former = [archived_node("w1", zone="a"), archived_node("w2", zone="b")]
    with pytest.raises(Refused, match="the label zone is a on w1 and b on w2"):
        specs_on_w3(former)
    assert specs_on_w3(former, zone="b")["Labels"] == {"zone": "b"}
