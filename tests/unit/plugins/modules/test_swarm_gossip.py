# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""swarm_gossip with the raft stores of real engines. The exchange itself is in tests/scenarios/test_overlay.py."""

from __future__ import annotations

import types
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.module import Host
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes import gossip as operation
from ansible_collections.quorate.swarm.plugins.module_utils.results.overlay import AbsentPeer
from ansible_collections.quorate.swarm.plugins.module_utils.state.node_keys import unlock_key_text
from ansible_collections.quorate.swarm.plugins.modules import swarm_gossip
from ansible_collections.quorate.swarm.tests.unit import real_states
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule

LATE, OUTDATED, BLOCKED = "192.0.2.2", "192.0.2.3", "192.0.2.4"


@pytest.fixture(params=["20.10-locked", "28.5-leader"])
def contacted(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """A manager that misses three nodes. Returns the addresses that it tries to introduce."""
    real_states.use_small_segments(monkeypatch)
    state, addresses = real_states.lay_out(request.param, tmp_path), []
    engine = types.SimpleNamespace(
        nodes=list,
        ingress_network=dict,
        local_state=lambda: types.SimpleNamespace(node_address="192.0.2.1"),
        unlock_key=lambda: unlock_key_text(state.unlock_key) if state.unlock_key else "",
    )

    def absent_peers(*dummy: Any) -> list[AbsentPeer]:
        absent = [address for address in (LATE, OUTDATED, BLOCKED) if address != LATE or LATE not in addresses]
        return [AbsentPeer(f"id-{each}", each, "timed out" if each == BLOCKED else "", False) for each in absent]

    def introduce(keyring: Any, own: Any, other: tuple[str, int]) -> bool:
        addresses.append(other[0])
        return other[0] == LATE

    monkeypatch.setattr(Host, "engine", engine)
    monkeypatch.setattr(Host, "state", state)
    monkeypatch.setattr(operation, "survey", lambda engine: None)
    monkeypatch.setattr(operation, "local_networks", lambda engine: [])
    monkeypatch.setattr(operation, "connection_error", lambda address, port: "")
    monkeypatch.setattr(operation, "absent_peers", absent_peers)
    monkeypatch.setattr(operation.gossip, "introduce", introduce)
    return addresses


def test_each_node_with_an_open_port_is_tried_once(contacted: list[str], run_module: RunModule) -> None:
    result = run_module(swarm_gossip.main)
    assert (contacted, result["changed"], result["introduced"]) == ([LATE, OUTDATED], True, [f"id-{LATE}"])
    assert {peer["address"]: peer["other_keys"] for peer in result["absent"]} == {OUTDATED: True, BLOCKED: False}


def test_check_mode_introduces_nobody(contacted: list[str], run_module: RunModule) -> None:
    assert (run_module(swarm_gossip.main, check=True)["changed"], contacted) == (True, [])


def test_without_the_keys_it_only_waits(contacted: list[str], run_module: RunModule, tmp_path: Path) -> None:
    (tmp_path / real_states.NODE_KEY).unlink()
    result = run_module(swarm_gossip.main, wait_timeout=0)
    assert (contacted, result["changed"], len(result["absent"]), len(result["warnings"])) == ([], False, 3, 1)


def test_the_other_peers_learn_of_a_node_that_has_joined(
    contacted: list[str], run_module: RunModule, monkeypatch: pytest.MonkeyPatch
) -> None:
    """An engine drops the endpoints of a node until a member list has told it of that node's networks."""
    second_manager = "192.0.2.9"
    peers = [{"IP": address, "Name": address} for address in ("192.0.2.1", LATE, second_manager)]
    ingress = {"Id": "ingress", "Peers": peers}
    monkeypatch.setattr(Host.engine, "ingress_network", lambda: ingress)
    monkeypatch.setattr(operation, "local_networks", lambda engine: [ingress])
    monkeypatch.setattr(operation, "_lagging_peers", lambda host: [])
    monkeypatch.setattr(operation.gossip, "send", lambda keyring, to, message: contacted.append(f"tables {to[0]}"))
    run_module(swarm_gossip.main)
    steps = [LATE, f"tables {LATE}", second_manager, f"tables {second_manager}"]
    assert sorted(steps, key=contacted.index) == steps
