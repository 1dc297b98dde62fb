# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks and nodes are read from the stores of real engines."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.raft.lookup import look_up
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.tests.unit import real_states


@pytest.mark.parametrize("engine", real_states.ENGINES)
@pytest.mark.parametrize("name", ["locked", "snapshot"])
def test_the_node_of_a_task_is_found(engine, name, tmp_path, monkeypatch):
    real_states.use_small_segments(monkeypatch)
    state = real_states.lay_out(f"{engine}-{name}", tmp_path)
    keys = node_keys.raft_keys(
        node_keys.parse_node_key((state.path / real_states.NODE_KEY).read_bytes()), state.unlock_key
    )
    found = look_up(state.path, keys, ["web"])
    nodes = {node["id"] for node in state.live["nodes"]}
    ran = [task for task in found.tasks if task.has_run]
    assert {(task.service_id, task.slot) for task in ran} == {(state.live["services"][0]["id"], 1)}
    assert {task.node_id for task in ran} <= nodes <= set(found.hostnames)
    assert all(found.digests[secret["id"]] for secret in state.live["secrets"])
    assert look_up(state.path, keys, ["other"]).tasks == []
