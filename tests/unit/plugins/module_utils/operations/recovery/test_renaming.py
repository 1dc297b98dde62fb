# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.renaming import Renaming
from ansible_collections.quorate.swarm.plugins.module_utils.raft import edits
from ansible_collections.quorate.swarm.plugins.module_utils.raft.objects import actions_of
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region
from ansible_collections.quorate.swarm.plugins.module_utils.raft.workloads import (
    api_node,
    api_service,
    stored_workloads,
)
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.tests.unit import real_states


@pytest.fixture(params=real_states.ENGINES)
def stored(request, tmp_path, monkeypatch):
    """No recorded store has both a service and several nodes."""
    real_states.use_small_segments(monkeypatch)
    nodes = read(f"{request.param}-leader", tmp_path / "nodes").nodes
    return dataclasses.replace(read(f"{request.param}-hot", tmp_path / "service"), nodes=nodes)


def read(name, path):
    state = real_states.lay_out(name, path)
    node_key = node_keys.parse_node_key((state.path / real_states.NODE_KEY).read_bytes())
    return stored_workloads(state.path, node_keys.raft_keys(node_key, state.unlock_key))


def hostnames(stored):
    return {key: api_node(node)["Description"]["Hostname"] for key, node in stored.nodes.items()}


def pinned(stored, *constraints):
    """The ID of a recorded service, and the store in which it has these constraints."""
    key, service = min(stored.services.items())
    spec = edits.changed_spec(service, labels={"team": "a"}, placement={"Constraints": constraints, "MaxReplicas": 2})
    services = {**stored.services, key: Region.of(service.replaced({3: [spec]}))}
    return key, dataclasses.replace(stored, services=services)


def test_a_node_and_the_constraints_on_its_name_change_and_nothing_else(stored):
    node_id, name = min(hostnames(stored).items())
    others = [f"node.hostname!={name}0", f"node.id=={node_id}", f"node.labels.host=={name}"]
    key, before = pinned(stored, f"node.hostname == {name.upper()}", *others)
    renaming = Renaming.of(before, {node_id: "new"})

    node, service = api_node(before.nodes[node_id]), api_service(before.services[key])
    node["Description"]["Hostname"] = "new"
    service["Spec"]["TaskTemplate"]["Placement"]["Constraints"] = ["node.hostname == new", *others]
    written = [action for entry in renaming.entries for action in actions_of(Region.of(entry))]
    assert [action[:2] for action in written] == [("update", "nodes"), ("update", "services")]
    assert api_node(written[0][2]) == api_node(renaming.stored.nodes[node_id]) == node
    assert api_service(written[1][2]) == api_service(renaming.stored.services[key]) == service
    container = [each.part(3).part(2).part(1).octets() for each in (written[1][2], stored.services[key])]
    assert container[0] == container[1]
    assert len(renaming.lines) == 1 and "node.hostname == new instead of" in renaming.lines[0]


def test_nodes_can_swap_their_names(stored):
    (first, one), (second, other) = sorted(hostnames(stored).items())[:2]
    key, before = pinned(stored, f"node.hostname=={one}", f"node.hostname!={other}")
    after = Renaming.of(before, {first: other, second: one}).stored
    assert hostnames(after) == {**hostnames(stored), first: other, second: one}
    placement = api_service(after.services[key])["Spec"]["TaskTemplate"]["Placement"]
    assert placement["Constraints"] == [f"node.hostname=={other}", f"node.hostname!={one}"]


def test_a_node_that_the_store_lacks_changes_nothing(stored):
    assert Renaming.of(stored, {"unknown": "new"}) == Renaming(stored, [], [])
