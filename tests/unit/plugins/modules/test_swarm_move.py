# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules swarm_move and swarm_reconnect on a fake host. The raft editor has tests of its own."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.host import daemon
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import fence
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes import reconnect
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery import force_new_cluster
from ansible_collections.quorate.swarm.plugins.module_utils.raft import store as raft_store
from ansible_collections.quorate.swarm.plugins.module_utils.results.forced_cluster import Peer
from ansible_collections.quorate.swarm.plugins.module_utils.state import directory, relocation
from ansible_collections.quorate.swarm.plugins.modules import swarm_move, swarm_reconnect
from ansible_collections.quorate.swarm.tests.unit import fake_host
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi
from ansible_collections.quorate.swarm.tests.unit.fake_host import UNLOCK_KEY, WAL, FakeHost
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock


@pytest.fixture
def alive(monkeypatch: pytest.MonkeyPatch) -> set[str]:
    """The addresses at which a manager of the swarm answers."""
    addresses: set[str] = set()

    def probe_all(asked: Any, cluster_id: str, monitor: Any = None) -> list[Peer]:
        return [Peer(address, "alive" if address in addresses else "silent", "probed") for address in asked]

    for user in (fence, force_new_cluster):
        monkeypatch.setattr(user, "probe_all", probe_all)
    return addresses


def change_address(copy: Path, keys: object, address: str) -> None:
    store = json.loads((copy / WAL).read_text())
    store["nodes"][0]["ManagerStatus"]["Addr"] = address
    (copy / WAL).write_text(json.dumps(store))


@pytest.fixture
def host(tmp_path: Path, api: FakeApi, clock: Clock, alive: set[str], monkeypatch: pytest.MonkeyPatch) -> FakeHost:
    """The only manager of an autolocked swarm, which knows it by 192.0.2.1."""
    host = FakeHost(tmp_path / "docker", api, node="m1", address="198.51.100.1").join(managers=1, unlock_key=UNLOCK_KEY)
    monkeypatch.setattr(AnsibleModule, "run_command", lambda self, argv: host.run(argv))
    monkeypatch.setattr(daemon, "has_systemd", lambda: True)
    monkeypatch.setattr(raft_store, "position", fake_host.raft_position)
    monkeypatch.setattr(raft_store, "contents", fake_host.raft_contents)
    monkeypatch.setattr(relocation, "change_address", change_address)
    monkeypatch.setattr(directory.StateDir, "require_room", lambda self, archives=None: None)
    return host


def read(folder: Path, name: str) -> Any:
    return json.loads((folder / name).read_text())


def test_the_manager_moves_once_and_its_old_state_is_kept(host: FakeHost, run_module: RunModule) -> None:
    before = host.tree()
    checked = run_module(swarm_move.main, unlock_key=UNLOCK_KEY, check=True)
    assert (checked["changed"], checked["moved_from"], checked["address"]) == (True, "192.0.2.1", "198.51.100.1")
    assert (host.effects, host.tree()) == ([], before)
    result = run_module(swarm_move.main, unlock_key=UNLOCK_KEY)
    assert (result["node_id"], result["address"], host.condition) == ("id-m1", "198.51.100.1", "manager")
    assert read(host.state.path, "state.json") == [{"node_id": "id-m1", "addr": "198.51.100.1:2377"}]
    assert read(host.state.path, "docker-state.json")["LocalAddr"] == "198.51.100.1"
    assert read(Path(result["quarantine"]), "docker-state.json")["AdvertiseAddr"] == "192.0.2.1:2377"
    assert "SWM" not in json.dumps(result)
    assert run_module(swarm_move.main, unlock_key=UNLOCK_KEY)["changed"] is False


def test_a_store_that_keeps_the_old_address_is_rolled_back(
    host: FakeHost, run_module: RunModule, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(relocation, "change_address", lambda copy, keys, address: None)
    result = run_module(swarm_move.main, unlock_key=UNLOCK_KEY)
    assert "its raft address is 192.0.2.1" in result["msg"] and result["error_details"]["rolled_back"]
    assert read(host.state.path, "docker-state.json")["AdvertiseAddr"] == "192.0.2.1:2377"


def test_a_member_of_a_raft_group_is_not_edited(host: FakeHost, run_module: RunModule) -> None:
    host.join(managers=3, unlock_key=UNLOCK_KEY)
    result = run_module(swarm_move.main, unlock_key=UNLOCK_KEY)
    assert (result["error"], result["error_details"], host.effects) == ("refused", {"managers": ["id-m2", "id-m3"]}, [])


def test_a_clone_does_not_move_while_the_original_runs(host: FakeHost, alive: set[str], run_module: RunModule) -> None:
    alive.add("192.0.2.1:2377")
    result = run_module(swarm_move.main, unlock_key=UNLOCK_KEY)
    assert "may be alive: 192.0.2.1:2377" in result["msg"] and host.effects == []


@pytest.mark.parametrize(
    ("role", "answering", "words"),
    [
        ("manager", "198.51.100.9:2377", "belongs to a manager of swarm blue"),
        ("worker", "", "it reaches none of them"),
        ("worker", "192.0.2.1:2377", ""),
    ],
)
def test_an_engine_is_not_restarted_in_vain(
    host: FakeHost, alive: set[str], run_module: RunModule, role: str, answering: str, words: str
) -> None:
    subject = {"ORGANIZATION_NAME": "blue", "ORGANIZATIONAL_UNIT_NAME": f"swarm-{role}", "COMMON_NAME": "id-m1"}
    host.write("certificates/swarm-node.crt", fake_host._certificate_of(**subject))
    alive.add(answering)
    result = run_module(swarm_reconnect.main, cluster_id="blue", managers=[{"id": "x", "address": "198.51.100.9:2377"}])
    assert (bool(result.get("failed")), bool(result.get("changed")), host.effects) == (bool(words), False, [])
    assert words in result.get("msg", "")


@pytest.mark.parametrize(
    ("peers", "restarts"), [(["192.0.2.9"], True), (["192.0.2.9", "192.0.2.1"], False), ([], False)]
)
def test_only_a_worker_outside_the_gossip_restarts_to_rejoin_it(
    host: FakeHost, alive: set[str], run_module: RunModule, monkeypatch: pytest.MonkeyPatch, peers: Any, restarts: bool
) -> None:
    subject = {"ORGANIZATION_NAME": "blue", "ORGANIZATIONAL_UNIT_NAME": "swarm-worker", "COMMON_NAME": "id-m1"}
    host.write("certificates/swarm-node.crt", fake_host._certificate_of(**subject))
    alive.add("192.0.2.1:2377")
    monkeypatch.setattr(Engine, "ingress_network", lambda self: {"Peers": [{"IP": peer} for peer in peers]})
    monkeypatch.setattr(reconnect, "require_startable", lambda host, attempted: None)
    managers = [{"id": "x", "address": "192.0.2.1:2377"}]
    result = run_module(swarm_reconnect.main, cluster_id="blue", managers=managers, rejoin_gossip=True, check=True)
    assert (result["changed"], host.effects) == (restarts, [])
