# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine which IP addresses lead to a host, also through NAT. Pure, so that modules and planners apply the same rule."""

from __future__ import annotations

import dataclasses
import ipaddress
import typing as t

from ...address import host_of
from .addresses import ENGINE_INTERFACES, HostAddress


@dataclasses.dataclass(frozen=True)
class OwnAddresses:
    """The addresses at which other nodes reach a host. The operator `in` tests whether an address leads to the host.

    Attributes:
        assigned: The addresses of its interfaces.
        forwarded: Others, where a connection was seen to arrive at this host.
        declared: The advertise address that the operator gave it, or an empty string. Many NAT gateways do not let a host
            reach its own public address, so that one is believed without a connection.
    """

    assigned: t.Sequence[HostAddress]
    forwarded: t.Collection[str] = ()
    declared: str = ""

    def __contains__(self, address: object) -> bool:
        return isinstance(address, str) and self.kind_of(address) != "none"

    def kind_of(self, address: str) -> str:
        """Return how an IP address leads to this host: a kind of HostAddress, `nat`, or `none`."""
        for known in self.assigned:
            if known.address == address:
                return known.kind
        is_declared = address == host_of(self.declared) and may_be_nat(address, self.on_interfaces)
        return "nat" if is_declared or address in self.forwarded else "none"

    @property
    def on_interfaces(self) -> list[str]:
        """The addresses on which the host can listen."""
        return [known.address for known in self.assigned]

    def lasting(self) -> OwnAddresses:
        """Return a copy without the temporary addresses that swarm_address has added."""
        return dataclasses.replace(self, assigned=[known for known in self.assigned if known.kind != "temporary"])

    def choose(self, *, near: str) -> str:
        """Choose an address that other hosts can use: the only one of the IP version of `near`, or the only one in its subnet.

        Static addresses come before leased ones. Empty if there is none, or no reason to prefer one of several.
        """
        old = ipaddress.ip_address(near) if is_ip_address(near) else None
        for kind in ("permanent", "leased"):
            usable = []
            for known in self.assigned:
                if known.kind != kind or known.loopback or known.interface in ENGINE_INTERFACES:
                    continue
                candidate = ipaddress.ip_interface(f"{known.address}/{known.prefix}")
                is_local = candidate.ip.is_link_local or candidate.ip.is_loopback
                if candidate.version == (old.version if old else 4) and not is_local:
                    usable.append(candidate)
            beside = [interface for interface in usable if old and old in interface.network]
            if usable:
                return next((str(found[0].ip) for found in (usable, beside) if len(found) == 1), "")
        return ""

    def of_interface(self, name: str) -> str:
        """Return the address that an interface name stands for, as in Docker's address options. Anything else is returned as it is."""
        on_it = OwnAddresses([known for known in self.assigned if known.interface == name])
        return on_it.choose(near="") or name if name else ""


def may_be_nat(address: str, assigned: t.Iterable[str]) -> bool:
    """Whether this is a public IPv4 address of a host that has only private ones, as cloud providers set them up."""

    def is_public(text: str) -> bool:
        try:
            return ipaddress.IPv4Address(text).is_global
        except ValueError:
            return False

    return is_public(address) and not any(map(is_public, assigned))


def is_loopback(text: str) -> bool:
    return is_ip_address(text) and ipaddress.ip_address(text).is_loopback


def is_ip_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True
