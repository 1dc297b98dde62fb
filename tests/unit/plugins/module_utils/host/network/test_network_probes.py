# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probes without their namespaces. Real engines are in tests/scenarios/test_overlay.py."""

from __future__ import annotations

import socket
import threading
from pathlib import Path
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host.daemon_config import DaemonConfig
from ansible_collections.quorate.swarm.plugins.module_utils.host.network import embedded_dns, firewall, gossip
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import overlay, probes, service_names
from ansible_collections.quorate.swarm.plugins.module_utils.results.overlay import (
    AbsentPeer,
    OverlayInfo,
    OverlayNetwork,
    PathProbe,
)


def serve(*answers: bytes) -> tuple[tuple[str, int], list[bytes]]:
    """Answer one connection with each of these. Returns the address, and the requests as they arrive."""
    server, requests = socket.create_server(("127.0.0.1", 0)), []

    def run() -> None:
        with server:
            for answer in answers:
                with server.accept()[0] as connection:
                    requests.append(connection.recv(4096))
                    connection.sendall(answer)

    threading.Thread(target=run, daemon=True).start()
    return server.getsockname(), requests


#: RFC 1035, 4.1: the question for a.b, and two A records, of which the first has a compressed name.
QUESTION = "01610162000001 0001"
ANSWER = bytes.fromhex(
    f"0001 8180 0001 0002 0000 0000 {QUESTION} c00c 0001 0001 00000258 0004 0a00010a"
    "0161016200 0001 0001 00000258 0004 0a000102"
)


@pytest.mark.parametrize(
    ("answer", "addresses"),
    [
        (ANSWER, ["10.0.1.2", "10.0.1.10"]),
        (bytes.fromhex(f"0001 8183 0001 0000 0000 0000 {QUESTION}"), []),
        (ANSWER[:-3], []),
        (b"", []),
    ],
    ids=["found", "nxdomain", "truncated", "empty"],
)
def test_dns_answers(monkeypatch: pytest.MonkeyPatch, answer: bytes, addresses: list[str]) -> None:
    monkeypatch.setattr("dns.entropy.random_16", lambda: 1)  # the ID of the query
    address, requests = serve(len(answer).to_bytes(2, "big") + answer)
    monkeypatch.setattr(embedded_dns, "SERVER", address)
    monkeypatch.setattr(embedded_dns, "socket_in", lambda namespace, *kind: socket.socket(*kind))
    assert embedded_dns.resolve(Path(), ["a..b", "x" * 64, "a.b"]) == {"a.b": addresses}
    assert requests == [bytes.fromhex(f"0015 0001 0100 0001 0000 0000 0000 {QUESTION}")]


def test_a_closed_connection_is_no_address(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(embedded_dns, "SERVER", serve(b"")[0])
    monkeypatch.setattr(embedded_dns, "socket_in", lambda namespace, *kind: socket.socket(*kind))
    assert embedded_dns.resolve(Path(), ["a.b"]) == {"a.b": []}


def test_a_silent_dns_server_is_asked_three_times(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(embedded_dns, "_TIMEOUT", 0.05)
    monkeypatch.setattr(embedded_dns, "socket_in", lambda namespace, *kind: socket.socket(*kind))
    with socket.create_server(("127.0.0.1", 0)) as server:
        monkeypatch.setattr(embedded_dns, "SERVER", server.getsockname())
        assert embedded_dns.resolve(Path(), "abcd") == {"a": [], "b": [], "c": []}


def test_without_dnspython_the_names_are_not_checked(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(embedded_dns, "HAS_DNSPYTHON", False)
    engine = mock.Mock()
    engine.call.return_value = {"Services": {"db": {"Tasks": [{"EndpointIP": "10.0.1.2"}]}}, "Containers": {"c": {}}}
    result = service_names.probe_names(engine, "id", "net", [{"Id": "c"}])
    assert (result.names, result.not_checked) == (None, "names on network net (dnspython is not installed)")


@pytest.mark.parametrize(
    ("endpoints", "largest"),
    [(["10.0.1.2", "10.0.1.9"], 0), ([f"10.0.1.{last}" for last in range(2, 99)], None)],
    ids=["all", "too many to try"],
)
def test_silence_counts_only_if_the_load_balancer_was_tried(
    monkeypatch: pytest.MonkeyPatch, endpoints: list[str], largest: Any
) -> None:
    monkeypatch.setattr(probes.overlay, "mtu_in", lambda namespace: 1450)
    monkeypatch.setattr(probes.overlay, "endpoints_by_node", lambda network: {"192.0.2.2": endpoints})
    monkeypatch.setattr(probes.overlay, "largest_packets", lambda namespace, chosen, **rest: dict.fromkeys(chosen, 0))
    assert probes.probe_paths({"Id": "n"}, "192.0.2.1", most=8) == (1450, [PathProbe("192.0.2.2", largest)])


def test_without_namespaces_nothing_is_claimed() -> None:
    network = {"Id": "no-such-network", "Name": "app", "Peers": [{"IP": "192.0.2.1"}, {"IP": "unknown"}]}
    found, not_checked = overlay.probe_network(network, "192.0.2.1", 8)
    assert (found.peers, found.paths, found.mtu, bool(not_checked)) == (["192.0.2.1"], None, None, True)


@pytest.mark.parametrize(
    ("absent", "paths", "is_done"),
    [
        ([], [1450], True),
        ([], [1400], True),
        ([], [None], True),
        ([], [0], False),
        ([], [], False),
        ([("", False)], [1450], False),
        ([("timed out", False)], [1450], True),
        ([("", True)], [1450], True),
    ],
)
def test_only_what_can_converge_is_awaited(absent: Any, paths: Any, is_done: bool) -> None:
    network = OverlayNetwork("n", "app", False, False, ["a", "b"], paths=[PathProbe("b", size) for size in paths])
    assert overlay.has_converged(OverlayInfo(0, [network], [AbsentPeer("c", "c", *each) for each in absent])) is is_done


#: From engine 28.5.
FORWARD = "-P FORWARD DROP\n-A FORWARD -j DOCKER-USER\n-A FORWARD -j DOCKER-FORWARD\n"
NAT = "-P POSTROUTING ACCEPT\n-A POSTROUTING -s 172.18.0.0/16 ! -o docker_gwbridge -j MASQUERADE\n"


@pytest.mark.parametrize(
    ("forward", "nat", "masquerades", "verdict"),
    [
        (FORWARD, NAT, True, True),
        ("-P FORWARD DROP\n", NAT, True, False),
        (FORWARD, "-P POSTROUTING ACCEPT\n", True, False),
        (FORWARD, "-P POSTROUTING ACCEPT\n", False, True),
        (None, None, True, None),
    ],
)
def test_firewall_rules(forward: Any, nat: Any, masquerades: bool, verdict: Any) -> None:
    def run(argv: Any) -> tuple[int, str, str]:
        rules = {"FORWARD": forward, "POSTROUTING": nat}[argv[-1]]
        return (4, "", "Permission denied") if rules is None else (0, rules, "")

    assert firewall.has_engine_rules(run, masquerades=masquerades) is verdict


@pytest.mark.parametrize(
    ("flags", "settings", "uses"),
    [
        ({}, {}, True),
        ({}, {"iptables": False}, False),
        ({"iptables": ["false"]}, {}, False),
        ({}, {"firewall-backend": "nftables"}, False),
    ],
)
def test_an_engine_may_be_told_to_write_no_rules(flags: Any, settings: Any, uses: bool) -> None:
    assert firewall.uses_iptables(DaemonConfig(["dockerd"], flags, Path(), settings, "")) is uses


def test_each_engine_gets_the_state_of_the_other() -> None:
    keyring = gossip.Keyring([b"a" * 16, b"b" * 16])
    theirs, ours = gossip.Keyring([b"b" * 16]).seal(b"worker"), keyring.seal(b"manager")
    (own, to_own), (other, to_other) = serve(ours), serve(theirs, theirs)
    assert gossip.introduce(keyring, own, other)
    assert (to_own, to_other[1:]) == ([theirs], [ours])


def test_nothing_is_handed_over_from_an_engine_with_other_keys_or_from_another_program() -> None:
    keyring, (own, to_own) = gossip.Keyring([b"a" * 16]), serve(b"")
    assert not gossip.introduce(keyring, own, serve(gossip.Keyring([b"c" * 16]).seal(b"error"))[0])
    with pytest.raises(OSError, match="not a gossip message"):
        gossip.introduce(keyring, own, serve(b"HTTP/1.1 400 Bad Request\r\n\r\n")[0])
    assert to_own == []


@pytest.mark.parametrize(("gather", "tcp"), [(["overlay"], None), (["overlay", "ports"], True)])
def test_tcp_is_probed_only_with_the_ports(monkeypatch: pytest.MonkeyPatch, gather: list[str], tcp: Any) -> None:
    connect = mock.Mock(return_value={"192.0.2.2"})
    monkeypatch.setattr(probes, "nodes_answering_tcp", connect)
    monkeypatch.setattr(probes.overlay, "mtu_in", lambda namespace: 1450)
    monkeypatch.setattr(probes.overlay, "endpoints_by_node", lambda network: {"192.0.2.2": ["10.0.1.2"]})
    monkeypatch.setattr(probes.overlay, "largest_packets", lambda *args, **rest: {"192.0.2.2": 1450})
    monkeypatch.setattr(overlay, "local_networks", lambda engine: [{"Id": "n", "Name": "app", "Peers": []}])
    monkeypatch.setattr(overlay, "_with_services", lambda host, seen: seen)
    survey = mock.Mock(state="worker", local=mock.Mock(node_address="192.0.2.1"))
    seen = overlay.overlay_facts(mock.Mock(params={"gather": gather}), survey)
    assert (seen.networks[0].paths, connect.called) == ([PathProbe("192.0.2.2", 1450, tcp)], bool(tcp))


#: As Engine 28.5 logs it on a kernel without ESP.
REFUSED_ESP = 'level=warning msg="Failed Adding rSA{%!s(PANIC=String method: runtime error)}: protocol not supported"'


@pytest.mark.parametrize(
    ("encrypted", "sizes", "logged", "esp"),
    [
        (True, [0], REFUSED_ESP, False),
        (True, [0], 'level=warning msg="Failed Adding rSA{}: file exists"', None),
        (True, [0, 1424], REFUSED_ESP, None),
        (False, [0], REFUSED_ESP, None),
    ],
)
def test_the_journal_explains_a_dead_encrypted_network(
    encrypted: bool, sizes: list[int], logged: str, esp: Any
) -> None:
    host = mock.Mock(params={"service_name": "docker"}, run=lambda argv: (0, logged, ""))
    host.daemon.active_for.return_value = 600
    paths = [PathProbe("192.0.2.2", size) for size in sizes]
    assert overlay._has_esp(host, [OverlayNetwork("n", "app", False, encrypted, [], paths=paths)]) is esp
