# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host.network.addresses import HostAddress
from ansible_collections.quorate.swarm.plugins.module_utils.host.network.own_addresses import OwnAddresses
from ansible_collections.quorate.swarm.plugins.module_utils.state.network_settings import (
    NetworkSettings,
    new_raft_address,
    relocation_of,
    settings_for_rejoin,
)

OWN = OwnAddresses(
    [
        HostAddress("10.0.0.3", 24, "eth0", "permanent"),
        HostAddress("10.1.0.3", 24, "eth1", "permanent"),
        HostAddress("fd00::3", 64, "eth0", "permanent"),
    ],
    forwarded=["172.20.0.3"],
)
CUSTOM = ("10.0.0.3:2400", "10.0.0.3:2400", "10.1.0.3")
NAT = ("93.184.216.34:4000", "0.0.0.0:2377", "93.184.216.34")
CASES = {
    "nothing given": ((), CUSTOM, CUSTOM),
    "addresses without ports": (("10.0.0.3", "10.0.0.3"), CUSTOM, CUSTOM),
    "given ones win": (("eth0:1", "eth0:2", "eth1"), CUSTOM, ("eth0:1", "eth0:2", "eth1")),
    "a new listen port is advertised": (("", "0.0.0.0:2500"), CUSTOM, ("10.0.0.3", "0.0.0.0:2500", "10.1.0.3")),
    "moved": (("10.0.0.3",), ("10.9.0.3:2400", "10.9.0.3:2400", "10.9.0.3"), (*CUSTOM[:2], "10.0.0.3")),
    "renumbered": ((), ("10.9.0.3:2377", "0.0.0.0:2377"), ("", "0.0.0.0:2377")),
    "public NAT": ((), NAT, NAT),
    "private NAT": ((), ("10.9.0.3:2377", "10.0.0.3:2377"), ("10.9.0.3:2377", "10.0.0.3:2377")),
    "forwarded": ((), ("172.20.0.3:2377", "0.0.0.0:2377"), ("172.20.0.3:2377", "0.0.0.0:2377")),
    "IPv6": (("fd00::3",), ("[fd00::3]:2400", "[::]:2400"), ("[fd00::3]:2400", "[::]:2400")),
    "no previous settings": (("10.0.0.3",), (), ("10.0.0.3",)),
}


def rejoined(given, previous):
    return settings_for_rejoin(NetworkSettings(*given), NetworkSettings(*previous), OWN, attempted="rejoin m3")


@pytest.mark.parametrize("case", CASES)
def test_settings_of_the_new_node(case):
    given, previous, expected = CASES[case]
    assert rejoined(given, previous) == NetworkSettings(*expected)


@pytest.mark.parametrize(
    ("previous", "words"),
    [
        (("10.0.0.3:2377", "10.9.0.3:2377"), "listen address 10.9.0.3.*swarm_listen_address"),
        (("10.0.0.3:2377", "0.0.0.0:2377", "10.9.0.3"), "data path address 10.9.0.3.*swarm_data_path_address"),
    ],
)
def test_a_lost_address_is_not_replaced_by_the_default(previous, words):
    with pytest.raises(Refused, match=words):
        rejoined((), previous)


#: A manager's raft address; its ListenAddr, DataPathAddr and LocalAddr; what is given; its settings and local address afterwards.
MOVES = {
    "in the same subnet": (
        "10.0.0.9:2400",
        ("10.0.0.9:2400", "10.0.0.9", "10.0.0.9"),
        (),
        ("10.0.0.3:2400", "10.0.0.3:2400", "10.0.0.3", "10.0.0.3"),
    ),
    "to an interface": (
        "10.9.0.9:2377",
        ("0.0.0.0:2377", "", ""),
        ("eth1",),
        ("10.1.0.3:2377", "0.0.0.0:2377", "", "10.1.0.3"),
    ),
    "given ones win": (
        "10.9.0.9:2377",
        ("10.9.0.9:2377", "10.9.0.9", "10.9.0.9"),
        ("10.0.0.3", "0.0.0.0", "eth1"),
        ("10.0.0.3:2377", "0.0.0.0:2377", "10.1.0.3", "10.0.0.3"),
    ),
    "to another port": (
        "10.9.0.9:2377",
        ("0.0.0.0:2377", "", ""),
        ("10.0.0.3:2400",),
        ("10.0.0.3:2400", "0.0.0.0:2400", "", "10.0.0.3"),
    ),
    "IPv6": (
        "[fd01::9]:2377",
        ("[::]:2377", "", "fd01::9"),
        (),
        ("[fd00::3]:2377", "[::]:2377", "", "fd00::3"),
    ),
    "the same NAT address, another private one": (
        "172.20.0.3:2377",
        ("10.1.0.9:2377", "", "10.1.0.9"),
        (),
        ("172.20.0.3:2377", "10.1.0.3:2377", "", "10.1.0.3"),
    ),
}


def moved(previous, state, given):
    docker_state = dict(zip(("ListenAddr", "DataPathAddr", "LocalAddr"), state))
    address = new_raft_address(previous, NetworkSettings(*given), OWN, attempted="move m3")
    return relocation_of(docker_state, previous, address, NetworkSettings(*given), OWN, attempted="move m3")


@pytest.mark.parametrize("case", MOVES)
def test_settings_of_a_manager_that_moves(case):
    previous, state, given, expected = MOVES[case]
    found = moved(previous, state, given)
    assert (found.network, found.local_address) == (NetworkSettings(*expected[:3]), expected[3])


def test_a_manager_whose_addresses_are_all_here_is_left_alone():
    assert moved("10.0.0.3:2377", ("10.0.0.3:2377", "10.1.0.3", "10.0.0.3"), ()) is None


@pytest.mark.parametrize(
    ("state", "given", "words"),
    [
        (("0.0.0.0:2377",), (), "cannot be determined.*swarm_advertise_address"),
        (("0.0.0.0:2377",), ("10.9.0.9",), "10.9.0.9 does not lead to this host"),
        (("0.0.0.0:2377",), ("172.20.0.3",), "behind NAT.*swarm_listen_address"),
        (("10.8.0.9:2377",), ("10.0.0.3",), "listen address 10.8.0.9.*swarm_listen_address"),
        (("0.0.0.0:2377",), ("10.0.0.3", "eth9"), "eth9 is neither an IP address nor an interface"),
        (("0.0.0.0:2377", "10.8.0.9"), ("10.0.0.3",), "data path address 10.8.0.9"),
    ],
)
def test_a_move_is_refused_where_an_address_would_be_a_guess(state, given, words):
    with pytest.raises(Refused, match=words):
        moved("10.9.0.9:2377", state, given)
