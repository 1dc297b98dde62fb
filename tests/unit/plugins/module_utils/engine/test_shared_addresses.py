# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that share a raft address have one vote. tests/scenarios/test_quorum_memberships.py has the real cases."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import parse_nodes
from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import (
    quorum_health,
    stop_reasons,
    stop_warnings,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_rules import demotion_reasons
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node, managers


def rejoined(old="down", new="ready", others=None):
    twins = [
        {**api_node(name, role="manager", state=state, address="10.0.0.9"), "CreatedAt": f"{year}-01-01T00:00:00Z"}
        for name, state, year in (("new", new, 2026), ("old", old, 2025))
    ]
    return parse_nodes([*twins, *(others or managers(2))])


@pytest.mark.parametrize(
    ("old", "new", "stale"),
    [("down", "ready", "old"), ("ready", "ready", "old"), ("unknown", "unknown", "old"), ("ready", "down", "new")],
)
def test_one_address_has_one_vote(old, new, stale):
    nodes = rejoined(old, new)
    health = quorum_health(nodes)
    assert [node.hostname for node in nodes if not node.is_reachable] == [stale]
    assert (health.managers, health.reachable, health.can_lose, health.fault_tolerance) == (4, 3, 0, 0)
    assert health.reasons[0].code == "stale_manager"
    assert all(any(stop_reasons(nodes, [node.id])) for node in nodes)


@pytest.mark.parametrize(("state", "is_refused"), [("down", False), ("ready", True)])
def test_a_demotion_does_not_rely_on_the_guess_which_entry_votes(state, is_refused):
    nodes = rejoined(state, others=managers(1))
    assert bool(demotion_reasons(nodes, nodes[1])) is is_refused
    assert demotion_reasons(nodes, nodes[0])


@pytest.mark.parametrize("address", ["10.0.0.1:237{}", "0.0.0.0:2377", "[::]:2377", ""])
def test_other_ports_and_placeholders_are_not_shared(address):
    entries = managers(3)
    for number, entry in enumerate(entries):
        entry["ManagerStatus"]["Addr"] = address.format(number)
    assert quorum_health(parse_nodes(entries)).can_lose == 1


def test_a_follower_that_is_down_lowers_the_figure_and_warns_of_a_stop():
    nodes = parse_nodes([*managers(2), api_node("m3", role="manager", state="down")])
    assert quorum_health(nodes).can_lose == 0
    assert not any(stop_reasons(nodes, ["m2"]))
    assert [any(stop_warnings(nodes, names)) for names in (["m2"], ["m3"], [])] == [True, False, False]
