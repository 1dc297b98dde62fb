# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.state.network_settings import (
    NetworkSettings,
    settings_for_rejoin,
)

OWN = ["10.0.0.3", "10.1.0.3", "fd00::3"]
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
