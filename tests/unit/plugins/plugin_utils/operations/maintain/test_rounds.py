# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which workers are maintained together."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.maintain.rounds import split_into_rounds
from ansible_collections.quorate.swarm.tests.unit.workloads import database, running, volume, workloads


@pytest.mark.parametrize("mode", [{"Global": {}}, {"Replicated": {"Replicas": 2}}])
@pytest.mark.parametrize(
    ("constraints", "tasks", "expected"),
    [
        ([], ["w1", "w2", "w3"], [["w1", "w2"], ["w3"]]),
        (["node.hostname!=w3"], ["w1", "w2"], [["w1"], ["w2", "w3"]]),
        (["node.hostname==w2"], ["w2"], [["w1", "w2"], ["w3"]]),
    ],
)
def test_a_round_leaves_each_service_a_node_if_it_can(mode, constraints, tasks, expected):
    service = database(*constraints, mode=mode, mount=volume(type="nfs"))
    found = workloads([service], running("db", *tasks), ["w1", "w2", "w3"])
    rounds = split_into_rounds(found.nodes.values(), 2, dict.fromkeys(found.nodes), found)
    assert [[node.hostname for node in nodes] for nodes in rounds] == expected
