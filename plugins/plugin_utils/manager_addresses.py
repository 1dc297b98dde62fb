# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a manager's Raft address with the IP addresses of its host."""

from __future__ import annotations

import ipaddress

from ansible_collections.quorate.swarm.plugins.module_utils.address import host_of
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host.addresses import ENGINE_INTERFACES
from ansible_collections.quorate.swarm.plugins.plugin_utils.host_info import HostInfo, HostInfos


def parse_interface(setting: str) -> tuple[str, int]:
    """Split swarm_interface, such as C(eth0) or C(eth0/32), into the interface and the prefix length (0 if omitted)."""
    interface, dummy, prefix = setting.partition("/")
    if prefix and not prefix.isdecimal():
        raise Refused(
            "add a temporary address", f"{prefix} is not a prefix length", "Name the interface as eth0 or eth0/32"
        )
    return interface, int(prefix or 0)


def kind_of(info: HostInfo, address: str) -> str:
    """How a host has an address: C(permanent), C(leased), C(temporary), or C(none); empty for no address."""
    kinds = {known.address: known.kind for known in info.facts.addresses or ()}
    return kinds.get(address, "none") if address else ""


def recorded_address(info: HostInfo) -> str:
    """The IP address recorded in the host's state directory, or an empty string."""
    return host_of(info.state_directory.address or "")


def temporary_address(info: HostInfo) -> str:
    """The address that swarm_address added to the host, or an empty string."""
    return next((known.address for known in info.facts.addresses or () if known.kind == "temporary"), "")


def lacks_raft_address(info: HostInfo) -> bool:
    """Whether the recorded address is missing from the host's interfaces."""
    return kind_of(info, recorded_address(info)) == "none"


def is_at_own_address(info: HostInfo) -> bool:
    """Whether a host is a manager at an address of its own."""
    return info.state == "manager" and kind_of(info, recorded_address(info)) in ("permanent", "leased")


def own_address(info: HostInfo, *, wanted: str, near: str) -> str:
    """Choose the address under which a host joins: the one that the inventory wants, its only one, or the only one in the subnet
    of another address. Empty when there is none, or no reason to choose one of several."""
    fixed = {
        known.address: ipaddress.ip_interface(f"{known.address}/{known.prefix}").network
        for known in info.facts.addresses or ()
        if known.kind == "permanent" and known.interface not in ENGINE_INTERFACES and ":" not in known.address
    }
    if wanted:
        return wanted if host_of(wanted) in fixed else ""
    beside = [address for address, network in fixed.items() if near and ipaddress.ip_address(host_of(near)) in network]
    return next((found[0] for found in ([*fixed], beside) if len(found) == 1), "")


def join_address(info: HostInfo, *, wanted: str, near: str) -> str:
    """The IP:port through which others join this manager: a lasting address if the engine listens on it."""
    raft_address = info.state_directory.address or ""
    listens_on = host_of(info.state_directory.network.listen_address or "0.0.0.0")
    if listens_on not in ("0.0.0.0", "::"):
        return raft_address
    port = raft_address.rpartition(":")[2]
    return f"{host_of(own_address(info, wanted=wanted, near=near)) or recorded_address(info)}:{port}"


def address_traces(infos: HostInfos, address: str) -> list[str]:
    """Describe each remaining use of a retired address."""
    found = []
    for host, info in sorted(infos.items()):
        if kind_of(info, address) != "none":
            found.append(f"{host} has it on an interface ({kind_of(info, address)})")
        if recorded_address(info) == address:
            found.append(f"{host} is known by it")
        if address in info.known_managers.values():
            found.append(f"{host} looks for a manager at it")
        listed = [node for node in info.nodes if address in node.places]
        found += [f"{host} lists node {node.name} in state {node.state} with it" for node in listed]
    return found
