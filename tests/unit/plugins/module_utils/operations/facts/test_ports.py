# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The overlay probe needs real engines: see tests/scenarios/test_health_causes.py."""

from __future__ import annotations

import collections
import socket
from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import LocalState
from ansible_collections.quorate.swarm.plugins.module_utils.engine.survey import Survey
from ansible_collections.quorate.swarm.plugins.module_utils.module import Host
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.ports import port_facts
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts.probes import sample


@pytest.mark.parametrize(("nodes", "tests"), [(1, 0), (2, 1), (9, 8), (17, 8), (200, 8)])
def test_every_node_is_tested_by_as_many_as_it_tests(nodes: int, tests: int) -> None:
    addresses = [f"192.0.2.{number}" for number in range(nodes)]
    samples = {own: sample(addresses, own) for own in addresses}
    tested = collections.Counter(address for chosen in samples.values() for address in chosen)
    assert all(len(chosen) == tested[own] == tests and own not in chosen for own, chosen in samples.items())


def test_a_pending_node_tests_the_other_managers() -> None:
    with socket.create_server(("127.0.0.1", 0)) as listening, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        ports = {"a": listening.getsockname()[1], "b": closed.getsockname()[1], "me": 1}
        managers = [{"NodeID": node, "Addr": f"127.0.0.1:{port}"} for node, port in ports.items()]
        managers.append({"NodeID": "c", "Addr": "0.0.0.0:2377"})
        local = LocalState.from_info({"Swarm": {"NodeID": "me", "RemoteManagers": managers}})
        host = Host({}, lambda argv: (1, "", ""), check=True, hide=print, warn=print)
        found = port_facts(host, Survey("pending", local))
    assert found is not None
    assert {probe.port: probe.error for probe in found.probes} == {ports["a"]: "", ports["b"]: "connection refused"}


def test_only_sessions_that_another_registration_has_ended_are_counted() -> None:
    line = 'level=error msg="agent: session failed" backoff=100ms error="rpc error: code = {}" module=node/agent\n'
    log = 3 * line.format("InvalidArgument desc = session invalid") + line.format("Canceled desc = context canceled")
    host = mock.Mock(params={"service_name": "docker"}, run=mock.Mock(return_value=(0, log, "")))
    host.engine.ingress_network.return_value = {}
    local = LocalState.from_info({"Swarm": {"NodeID": "me", "RemoteManagers": [{"NodeID": "m", "Addr": "0.0.0.0:1"}]}})
    assert (port_facts(host, Survey("worker", local)).replaced_sessions, host.run.call_count) == (3, 1)
