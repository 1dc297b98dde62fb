# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import subprocess
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import DaemonFailed, Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host.network.addresses import HostAddress
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts.fence import Peer
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes import temporary_address
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes.temporary_address import (
    TemporaryAddress,
    placement,
    remove_address,
    require_free,
)
from ansible_collections.quorate.swarm.tests.unit.plugins.conftest import Clock

HOST = [
    HostAddress("127.0.0.1", 8, "lo", "permanent", loopback=True),
    HostAddress("::1", 128, "lo", "permanent", loopback=True),
    HostAddress("10.0.0.21", 24, "eth0", "permanent"),
    HostAddress("fe80::1", 64, "eth0", "permanent"),
    HostAddress("192.168.1.21", 24, "eth1", "permanent"),
    HostAddress("172.17.0.1", 16, "docker0", "permanent"),
    HostAddress("172.18.0.1", 16, "docker_gwbridge", "permanent"),
]
PLACE = HostAddress("10.0.0.11", 24, "eth0", "temporary")


# -- where it belongs ------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("address", "options", "expected"),
    [
        ("10.0.0.11", {}, (24, "eth0")),
        ("192.168.1.11", {}, (24, "eth1")),
        ("10.0.0.11", {"interface": "eth0"}, (24, "eth0")),
        ("10.0.0.11", {"prefix": 32}, (32, "eth0")),
        ("10.9.9.9", {"interface": "eth1", "prefix": 32}, (32, "eth1")),
    ],
)
def test_placement(address: str, options: dict[str, Any], expected: tuple[int, str]) -> None:
    place = placement(HOST, address, **{"interface": None, "prefix": None, **options})
    assert place == HostAddress(address, *expected, "temporary")


@pytest.mark.parametrize(
    ("address", "options", "words"),
    [
        ("10.9.9.9", {}, "lies in no subnet of this host, which has eth0 10.0.0.0/24, eth1 192.168.1.0/24.*prefix"),
        ("10.9.9.9", {"prefix": 32}, "lies in no subnet of this host"),
        ("10.9.9.9", {"interface": "eth1"}, "lies in no subnet of this host"),
        ("10.0.0.11", {"interface": "eth1"}, "lies in no subnet of this host"),
        ("172.17.0.5", {}, "lies in no subnet of this host"),
        ("127.0.0.5", {}, "lies in no subnet of this host"),
        ("manager1", {}, "not an IPv4 address"),
        ("fe80::5", {}, "add an IPv6 address by hand"),
    ],
)
def test_placement_refused(address: str, options: dict[str, Any], words: str) -> None:
    with pytest.raises(Refused, match=f"add the temporary address {address}: .*{words}"):
        placement(HOST, address, **{"interface": None, "prefix": None, **options})


def test_placement_needs_a_choice() -> None:
    twice = [*HOST, HostAddress("10.0.0.22", 24, "eth2", "permanent")]
    with pytest.raises(Refused, match="lies in several subnets of this host.*set interface"):
        placement(twice, "10.0.0.11", interface=None, prefix=None)
    assert placement(twice, "10.0.0.11", interface="eth2", prefix=None).interface == "eth2"


# -- the network -----------------------------------------------------------------------------------------------------


class Network:
    """Answers, or not, at the address that is asked for, and notes the commands."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.neighbours = ["10.0.0.11 INCOMPLETE", "10.0.0.11 FAILED"]
        self.peer = "silent"
        self.commands: list[list[str]] = []
        self.answers: dict[str, tuple[int, str, str]] = {}
        self.systemd = True
        monkeypatch.setattr(temporary_address, "has_systemd", lambda: self.systemd)
        monkeypatch.setattr(temporary_address, "probe", lambda address, **dummy: Peer(address, self.peer, "a detail"))
        monkeypatch.setattr(temporary_address, "announce", lambda place: self.commands.append(["announce"]))
        monkeypatch.setattr(temporary_address, "send_arp_request", lambda place: None)

    def run(self, argv: list[str]) -> tuple[int, str, str]:
        if argv[:3] == ["ip", "neighbour", "show"]:
            return 0, self.neighbours.pop(0), ""
        self.commands.append(argv)
        return self.answers.get(argv[0], (0, "", ""))

    def temporary(self, address: str) -> TemporaryAddress:
        temporary = TemporaryAddress(
            self.run, HOST, Path("/var/lib/docker/swarm"), interface=None, prefix=None, hold=60
        )
        temporary.prepare(address)
        self.commands.clear()
        return temporary

    def done(self) -> list[str]:
        return [" ".join(command[:3]) for command in self.commands]


@pytest.fixture
def network(monkeypatch: pytest.MonkeyPatch, clock: Clock) -> Network:
    return Network(monkeypatch)


def test_address_that_nobody_has(network: Network) -> None:
    require_free(network.run, PLACE)
    assert network.commands == ["ip neighbour flush to 10.0.0.11 dev eth0".split()]
    assert network.neighbours == []


@pytest.mark.parametrize(
    ("neighbour", "peer", "words"),
    [
        (
            "10.0.0.11 lladdr 02:00:00:00:00:0b REACHABLE",
            "silent",
            "a host on eth0 with the MAC address 02:00:00:00:00:0b",
        ),
        ("", "closed", r"port 2377 there \(a detail\)"),
        ("", "alive", r"port 2377 there \(a detail\)"),
    ],
)
def test_address_of_another_host_is_refused(network: Network, neighbour: str, peer: str, words: str) -> None:
    network.neighbours, network.peer = [neighbour], peer
    with pytest.raises(Refused, match=f"another host has it: {words} answers"):
        require_free(network.run, PLACE)


def test_link_that_cannot_be_asked(network: Network, monkeypatch: pytest.MonkeyPatch) -> None:
    def ask(dummy: HostAddress) -> None:
        raise OSError(100, "Network is down")

    monkeypatch.setattr(temporary_address, "send_arp_request", ask)
    with pytest.raises(Refused, match=r"address conflict failed on eth0 \(Network is down\)"):
        require_free(network.run, PLACE)


# -- giving and taking -----------------------------------------------------------------------------------------------


def test_give_and_take(network: Network) -> None:
    network.temporary("10.0.0.11").add()
    stop, reset, keeper, replace, announced = network.commands
    assert stop == ["systemctl", "stop", "quorate-swarm-address-10.0.0.11.service"]
    assert reset[:2] == ["systemctl", "reset-failed"]
    assert keeper[:2] == ["systemd-run", "--unit=quorate-swarm-address-10.0.0.11"]
    assert replace == "ip address replace 10.0.0.11/24 dev eth0 preferred_lft 0".split()
    assert announced == ["announce"]
    network.commands.clear()
    remove_address(network.run, PLACE)
    assert network.commands == [
        ["systemctl", "stop", "quorate-swarm-address-10.0.0.11.service"],
        "ip address delete 10.0.0.11/24 dev eth0".split(),
    ]


@pytest.mark.parametrize(
    ("content", "looks"),
    [
        ('[{"node_id":"id-m1","addr":"10.0.0.11:2377"}]', 3),
        ('[{"node_id":"id-m2","addr":"10.0.0.12:2377"}]', 1),
        ('[{"node_id":"id-m2","addr":"110.0.0.11:2377"},{"node_id":"id-m3","addr":"10.0.0.112:2377"}]', 1),
        (None, 1),
    ],
)
def test_service_that_takes_it_away(network: Network, tmp_path: Path, content: str | None, looks: int) -> None:
    """What systemd runs, by a real shell: ip notes how it is called, and the third sleep removes the list of managers."""
    state = tmp_path / "a directory"
    state.mkdir()
    if content is not None:
        (state / "state.json").write_text(content)
    programs = {"ip": 'echo ip "$@"', "sleep": f'echo "$@"; [ $(wc -l < calls) -lt 3 ] || rm "{state}/state.json"'}
    for name, does in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\nexec >> calls\n{does}\n")
        (tmp_path / name).chmod(0o755)
    temporary = TemporaryAddress(network.run, HOST, state, interface=None, prefix=None, hold=60)
    temporary.prepare("10.0.0.11")
    temporary.add()
    (script,) = (command[-1] for command in network.commands if command[0] == "systemd-run")
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    subprocess.run(["/bin/sh", "-c", script.replace("$$", "$")], env=environment, cwd=tmp_path, check=True)
    sleeps = ["60", "30", "30"][:looks]
    assert (tmp_path / "calls").read_text().splitlines() == [*sleeps, "ip address delete 10.0.0.11/24 dev eth0"]


def test_without_systemd_it_stays(network: Network) -> None:
    network.systemd = False
    network.temporary("10.0.0.11").add()
    assert network.done() == ["ip address replace", "announce"]


def test_service_that_cannot_be_set(network: Network) -> None:
    temporary = network.temporary("10.0.0.11")
    network.answers["systemd-run"] = (1, "", "Access denied")
    with pytest.raises(DaemonFailed, match="exited with status 1: Access denied"):
        temporary.add()
    assert "ip address replace" not in network.done()


# -- for one operation -----------------------------------------------------------------------------------------------


def test_loan_of_an_address_that_the_host_has(network: Network) -> None:
    network.temporary("10.0.0.21").add()
    assert network.commands == []


def test_loan_of_an_address_that_another_host_has(network: Network) -> None:
    network.peer = "alive"
    with pytest.raises(Refused, match="another host has it"):
        network.temporary("10.0.0.11")
