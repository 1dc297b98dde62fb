# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A revocation in the raft stores of real engines."""

from __future__ import annotations

import re

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.revocation import EXPELLED, Revocation
from ansible_collections.quorate.swarm.plugins.module_utils.raft.editor.cut import commit_all
from ansible_collections.quorate.swarm.plugins.module_utils.raft.workloads import api_node, stored_workloads
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.tests.unit import real_states


@pytest.fixture(params=real_states.names())
def state(request, tmp_path, monkeypatch):
    real_states.use_small_segments(monkeypatch)
    return real_states.lay_out(request.param, tmp_path)


def keys_of(state):
    node_key = node_keys.parse_node_key((state.path / real_states.NODE_KEY).read_bytes())
    return node_keys.raft_keys(node_key, state.unlock_key)


def blacklist(state):
    (cluster,) = stored_workloads(state.path, keys_of(state)).clusters.values()
    return {entry.part(1).text() for entry in cluster.parts(8)}


def test_only_the_secrets_of_the_tokens_change(state):
    before = state.contents().cluster
    Revocation(join_tokens=True).write(state.path, keys_of(state))
    after = state.contents().cluster
    assert (after.root_ca_key, after.unlock_keys) == (before.root_ca_key, before.unlock_keys)
    for role, token in after.join_tokens.items():
        assert re.fullmatch(re.escape(before.join_tokens[role][:-25]) + "[0-9a-z]{25}", token)
    assert len({*before.join_tokens.values(), *after.join_tokens.values()}) == 4


def test_nodes_are_added_to_the_blacklist_and_only_removed_ones_are_marked(state):
    before = blacklist(state)
    tokens = state.contents().cluster.join_tokens
    node_id = state.live["nodes"][0]["id"]

    def labels():
        return api_node(stored_workloads(state.path, keys_of(state)).nodes[node_id])["Spec"]["Labels"]

    own = labels()
    Revocation(replaced=[node_id, "other"]).write(state.path, keys_of(state))
    assert labels() == own
    Revocation(removed=[node_id]).write(state.path, keys_of(state))
    assert labels() == {**own, EXPELLED: "1"}
    assert blacklist(state) == {*before, node_id, "other"}
    assert state.contents().cluster.join_tokens == tokens


def test_the_last_entries_of_a_hot_copy_can_be_committed_first(state):
    before = state.contents().position
    commit_all(state.path)
    Revocation(join_tokens=True).write(state.path, keys_of(state))
    after = state.contents().position
    assert after.commit_index == after.last_index == before.last_index + 1
