# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every module that stops an engine first checks that it is the right one, and that it can start again."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host import daemon, disk
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import fence, startable
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts.restart import restart_engine
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes import join_leave
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery import force_new_cluster
from ansible_collections.quorate.swarm.plugins.module_utils.raft import store
from ansible_collections.quorate.swarm.plugins.modules import swarm_engine, swarm_member, swarm_move, swarm_reconnect
from ansible_collections.quorate.swarm.tests.unit import fake_host

MANAGER = "192.0.2.9:2377"
REJOIN = {
    "state": "worker",
    "cluster_id": "blue",
    "rejoin": True,
    "join_token": "SWMTKN-1-x",
    "remote_addresses": [MANAGER],
}


def probe_all(addresses, cluster_id, monitor=None):
    return [fence.Peer(address, "alive" if address == MANAGER else "silent", "probed") for address in addresses]


@pytest.fixture
def host(tmp_path, api, clock, monkeypatch):
    """The only manager of a swarm, on a host whose address has changed."""
    host = fake_host.FakeHost(tmp_path / "docker", api, node="m1", address="198.51.100.1").join(managers=1)
    monkeypatch.setattr(AnsibleModule, "run_command", lambda self, argv: host.run(argv))
    monkeypatch.setattr(daemon, "has_systemd", lambda: True)
    monkeypatch.setattr(store, "position", fake_host.raft_position)
    monkeypatch.setattr(store, "contents", fake_host.raft_contents)
    monkeypatch.setattr(fence, "probe_all", probe_all)
    monkeypatch.setattr(force_new_cluster, "probe_all", probe_all)
    return host


@pytest.fixture
def refusal(host, run_module):
    """A function that runs a module, checks that it leaves the host alone, and returns its error message."""

    def run(module, **options):
        before = host.tree()
        result = run_module(module.main, state_directory=str(host.state.path), **options)
        assert (host.effects, host.api.asked("POST"), host.tree()) == ([], [], before)
        return result["msg"]

    return run


@pytest.fixture
def bad_configuration(monkeypatch):
    problem = startable.StartProblem(kind=startable.CONFIGURATION, message="daemon.json is invalid", remedy="Edit it")
    monkeypatch.setattr(startable, "_configuration_problems", lambda host: [problem])
    monkeypatch.setattr(
        join_leave, "read_config", lambda service: SimpleNamespace(rejection=lambda run: problem.message)
    )


@pytest.fixture
def other_service(monkeypatch):
    monkeypatch.setattr(daemon, "find_engine", lambda data_root: object())
    monkeypatch.setattr(daemon, "foreign_service", lambda *arguments: "second.service")


@pytest.fixture
def worker(host):
    certificate = fake_host._certificate_of(
        ORGANIZATION_NAME="blue", ORGANIZATIONAL_UNIT_NAME="swarm-worker", COMMON_NAME="id-m1"
    )
    host.write("certificates/swarm-node.crt", certificate)


@pytest.mark.parametrize("state", ["prepared", "stopped", "restarted"])
def test_an_engine_that_would_not_start_is_not_stopped(refusal, bad_configuration, state):
    assert "daemon.json is invalid" in refusal(swarm_engine, state=state)


def test_the_wrong_service_is_not_stopped(refusal, other_service):
    assert "runs in second.service" in refusal(swarm_engine, state="stopped")


def test_the_wrong_service_is_not_restarted(host, other_service):
    with pytest.raises(Refused, match=r"runs in second\.service"):
        restart_engine(host.as_seen(dead_man_timeout=180))
    assert host.effects == []


def test_check_mode_does_not_cancel_a_scheduled_start(host, run_module):
    host.start_in = 900
    assert run_module(swarm_engine.main, state="started", check=True)["changed"] is False
    assert (host.effects, host.start_in) == ([], 900)


def test_a_worker_that_would_not_start_is_not_reconnected(refusal, worker, bad_configuration):
    assert "daemon.json is invalid" in refusal(
        swarm_reconnect, cluster_id="blue", managers=[{"id": "x", "address": MANAGER}]
    )


def test_a_manager_that_would_not_start_is_not_moved(refusal, bad_configuration):
    assert "daemon.json is invalid" in refusal(swarm_move)


def test_a_manager_without_room_for_a_copy_is_not_moved(refusal, monkeypatch):
    monkeypatch.setattr(disk, "room", lambda place: 0)
    assert "Free space" in refusal(swarm_move)


def test_a_worker_is_not_moved(refusal, worker):
    assert "does not hold the state of a manager" in refusal(swarm_move)


def test_a_manager_that_joins_just_before_the_stop_prevents_the_new_cluster(host, run_module, monkeypatch):
    stop = daemon.Daemon.stop

    def join_and_stop(service):
        host.join(managers=2)
        stop(service)

    monkeypatch.setattr(daemon.Daemon, "stop", join_and_stop)
    assert "192.0.2.2" in run_module(swarm_move.main)["msg"]
    assert host.running and "stop" in host.effects and "force new cluster" not in host.effects


def test_state_is_not_quarantined_for_an_engine_that_would_not_start(host, refusal, bad_configuration):
    host.running = False
    assert "daemon.json is invalid" in refusal(swarm_member, state="absent", force=True)


def test_state_is_not_quarantined_under_the_engine_of_another_service(host, refusal, other_service):
    host.running = False
    assert "runs in second.service" in refusal(swarm_member, state="absent", force=True)


def test_a_linked_state_directory_is_not_quarantined(host, refusal, tmp_path):
    host.running = False
    host.state.path.rename(tmp_path / "disk")
    host.state.path.symlink_to(tmp_path / "disk")
    assert "cannot be renamed" in refusal(swarm_member, state="absent", force=True)
    with pytest.raises(Refused, match="cannot be renamed"):
        host.state.put_aside()


def test_a_node_does_not_leave_with_an_empty_join_token(host, refusal):
    host.running = False
    assert "join_token is empty" in refusal(swarm_member, **{**REJOIN, "join_token": ""})


def test_a_node_does_not_leave_to_rejoin_with_a_bad_configuration(host, refusal, bad_configuration):
    host.running = False
    assert "daemon.json is invalid" in refusal(swarm_member, **REJOIN)
