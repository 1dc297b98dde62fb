# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_constraints import with_current_nodes
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_map import NodeMap
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node

NODES = [
    api_node("m1"),
    api_node("stale", hostname="w1", state="down"),
    api_node("w1"),
    api_node("new"),
    api_node("x", hostname="twin"),
    api_node("y", hostname="twin"),
]
FORMER = {"id-m1": "m1", "id-stale": "w1", "id-old": "old", "id-twin": "twin", "id-lost": "lost"}


@pytest.mark.parametrize(
    ("before", "after", "is_named"),
    [
        ("node.id==id-m1", "node.id==id-m1", False),
        ("node.id==id-stale", "node.id==id-w1", True),
        ("Node.ID != ID-OLD", "Node.ID != id-new", True),
        ("node.hostname == old", "node.hostname == new", True),
        ("node.labels.id==id-old", "node.labels.id==id-old", False),
        ("node.id==id-twin", "node.id==id-twin", True),
        ("node.id==id-lost", "node.id==id-lost", True),
    ],
)
def test_constraints_follow_their_nodes(before, after, is_named):
    successors = NodeMap(FORMER, [Node.from_api(node) for node in NODES], {"old": "new"})
    spec, lines = with_current_nodes({"TaskTemplate": {"Placement": {"Constraints": [before]}}}, successors)
    assert (spec["TaskTemplate"]["Placement"]["Constraints"], bool(lines)) == ([after], is_named)
