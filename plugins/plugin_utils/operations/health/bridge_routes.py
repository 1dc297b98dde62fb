# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explain a dead link by a Docker bridge whose subnet covers the address of another node."""

import ipaddress
import typing as t

from ....module_utils import say
from ....module_utils.host.network.addresses import ENGINE_INTERFACES, USER_BRIDGE
from ....module_utils.host.network.own_addresses import is_ip_address
from ....module_utils.results.info import AddressInfo
from ...framework.planning.host_info import HostInfo, HostInfos
from .blocked_links import Link


def bridge_remedy(infos: HostInfos, links: t.Iterable[Link]) -> str:
    """Return the remedy if one end of a dead link routes the other's address into a Docker bridge. Empty otherwise."""
    for link in links:
        for end, other in ((link.source, link.target), (link.target, link.source)):
            route = _connected_route(infos[end.host], other.address) if end.host else None
            if route and (advice := _advice(end.host, route.interface)):
                return say.text(
                    t"{end.host} routes {other.address} into Docker's bridge {route.interface} ({_subnet(route)}). Keep "
                    t"default-address-pools in daemon.json clear of the hosts' networks. {advice}"
                )
    return ""


def _connected_route(info: HostInfo, address: str) -> AddressInfo | None:
    """Return the host's own address whose subnet is the smallest that contains `address`, or None."""
    if not is_ip_address(address):
        return None
    covering = (own for own in info.facts.addresses or () if ipaddress.ip_address(address) in _subnet(own))
    return max(covering, key=lambda own: own.prefix, default=None)


def _subnet(own: AddressInfo) -> ipaddress.IPv4Network | ipaddress.IPv6Network:
    return ipaddress.ip_network(f"{own.address}/{own.prefix}", strict=False)


def _advice(host: str, interface: str) -> str:
    """Return the remedy for a bridge with a conflicting subnet. Empty for an interface that is not Docker's."""
    if bridge := USER_BRIDGE.fullmatch(interface):
        command = say.ad_hoc(host, f"docker network rm {bridge[1]}")
        return say.text(t"Move the network's containers to one with another subnet, and remove it: {command}")
    if interface in ENGINE_INTERFACES:
        how = "set bip in daemon.json" if interface == "docker0" else "create that network again with --subnet"
        return f"To move the bridge, {how}, and restart the engine. Until then, add a host route with ip route add"
    return ""
