# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a manager's Raft address with the IP addresses of its host."""

import typing as t

from ....module_utils import say
from ....module_utils.address import host_of
from ....module_utils.errors import Refused
from ....module_utils.host.network.addresses import HostAddress
from ....module_utils.host.network.own_addresses import OwnAddresses
from ...framework.planning.host_info import HostInfo, HostInfos


def parse_interface(setting: str) -> tuple[str, int]:
    """Split swarm_interface, such as `eth0` or `eth0/32`, into the interface and the prefix length (0 if omitted)."""
    interface, dummy, prefix = setting.partition("/")
    if prefix and not prefix.isdecimal():
        raise Refused(
            "add a temporary address", f"{prefix} is not a prefix length", "Name the interface as eth0 or eth0/32"
        )
    return interface, int(prefix or 0)


def addresses_of(info: HostInfo, declared: str = "") -> OwnAddresses:
    """Return the addresses that lead to a host. `declared` is its swarm_advertise_address."""
    assigned = [
        HostAddress(reported.address, reported.prefix, reported.interface, reported.kind)
        for reported in info.facts.addresses or ()
    ]
    return OwnAddresses(assigned, info.facts.forwarded_addresses or (), declared)


def kind_of(info: HostInfo, address: str, declared: str = "") -> str:
    """Classify an address on a host: `permanent`, `leased`, `temporary`, `nat` or `none`; empty for no address."""
    return addresses_of(info, declared).kind_of(address) if address else ""


def recorded_address(info: HostInfo) -> str:
    """Return the IP address recorded in the host's state directory, or an empty string."""
    return host_of(info.state_directory.address or "")


def temporary_address(info: HostInfo) -> str:
    """Return the address that swarm_address added to the host, or an empty string."""
    return next((known.address for known in info.facts.addresses or () if known.kind == "temporary"), "")


def lacks_raft_address(info: HostInfo, declared: str = "") -> bool:
    """Whether the Raft address in a host's state directory no longer leads to that host."""
    return kind_of(info, recorded_address(info), declared) == "none"


def is_at_own_address(info: HostInfo, declared: str = "") -> bool:
    """Whether a host is a manager at an address of its own."""
    return info.state == "manager" and kind_of(info, recorded_address(info), declared) in ("permanent", "leased", "nat")


def own_address(info: HostInfo, *, wanted: str, near: str) -> str:
    """Choose the static address at which a host joins: the inventory's, else its only one, or the only one in the subnet of `near`.

    Empty when there is none, or no reason to choose one of several.
    """
    own = addresses_of(info, wanted)
    address = wanted or own.choose(near=host_of(near))
    return address if own.kind_of(host_of(address)) in ("permanent", "nat") else ""


def is_cut_off(info: HostInfo, addresses: t.Iterable[str]) -> bool:
    """Whether a node knows none of these IP addresses of managers, and so cannot reconnect by itself."""
    known = {host_of(manager.address) for manager in info.state_directory.managers}
    return bool(known) and known.isdisjoint(addresses)


def manager_addresses(view: HostInfo) -> list[str]:
    """Return the IP addresses of the quorum's members, by what a manager reports."""
    return [host_of(node.manager.address) for node in view.nodes if node.manager]


def join_address(info: HostInfo, *, wanted: str, near: str) -> str:
    """Return the IP:port through which others join this manager: a lasting address if the engine listens on it."""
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
        found += [say.text(t"{host} lists node {node.name} in state {node.state} with it") for node in listed]
    return found
