# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which addresses lead to a host. Connections go to the loopback interface only."""

from __future__ import annotations

import socket

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host.network.addresses import HostAddress
from ansible_collections.quorate.swarm.plugins.module_utils.host.network.own_addresses import OwnAddresses
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts import forwarding

PRIVATE, PUBLIC = HostAddress("10.0.0.3", 24, "eth0", "leased"), HostAddress("93.184.216.9", 24, "eth1", "permanent")


@pytest.mark.parametrize(
    ("own", "address", "kind"),
    [
        (OwnAddresses([PRIVATE]), "10.0.0.3", "leased"),
        (OwnAddresses([PRIVATE], declared="93.184.216.34:2377"), "93.184.216.34", "nat"),
        (OwnAddresses([PRIVATE], forwarded=["10.5.0.3"]), "10.5.0.3", "nat"),
        (OwnAddresses([PRIVATE]), "93.184.216.34", "none"),  # the public address of the host that is lost
        (OwnAddresses([PRIVATE], declared="10.0.0.9"), "10.0.0.9", "none"),  # the inventory is out of date
        (OwnAddresses([PUBLIC], declared="93.184.216.34"), "93.184.216.34", "none"),  # likewise
    ],
)
def test_an_address_leads_to_a_host(own: OwnAddresses, address: str, kind: str) -> None:
    assert (own.kind_of(address), address in own) == (kind, kind != "none")


def test_a_leased_address_is_chosen_only_without_a_static_one() -> None:
    bridge = HostAddress("172.17.0.1", 16, "docker0", "permanent")
    assert OwnAddresses([bridge, PRIVATE]).choose(near="10.9.0.9") == "10.0.0.3"
    assert OwnAddresses([bridge, PRIVATE, PUBLIC]).choose(near="10.9.0.9") == "93.184.216.9"


def test_another_listener_is_not_taken_for_this_host(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(forwarding, "_TIMEOUT", 0.2)
    with socket.create_server(("127.0.0.1", 0)) as own, socket.create_server(("127.0.0.1", 0)) as other:
        with socket.create_connection(own.getsockname()) as worker:
            worker.sendall(b"a worker that looks for its manager")
            assert not forwarding._echoes(own, *other.getsockname())
        assert forwarding._echoes(own, *own.getsockname())
