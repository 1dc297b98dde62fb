# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the managers advertise addresses at which other hosts can reach them."""

import dataclasses

from .....module_utils import say
from .....module_utils.address import host_of
from .....module_utils.host.network.addresses import is_docker_bridge
from .....module_utils.host.network.own_addresses import is_loopback
from .....module_utils.results.info import CLUSTER
from ....framework.planning.host_info import HostInfo
from ....swarm.health.finding import Finding, Findings
from ....swarm.nodes.manager_addresses import addresses_of, recorded_address
from ..context import Context

UNUSABLE = "address_unusable"


def check_usable(context: Context) -> Findings:
    for host in sorted(_unusable(context)):
        info = context.swarm.infos[host]
        address = _raft_address(info)
        what = (
            f"the manager advertises {address}, an address of {_local_interface(info, address)}, which other hosts "
            f"cannot use. A node that has joined at another address loses the swarm when it reconnects"
        )
        yield Finding(UNUSABLE, "error", what, host, remedy=_remedy(context, host))


def misadvertised_hosts(context: Context) -> set[str]:
    """Return the managers with the finding address_unusable, unless the site has accepted it."""
    return {host for host in _unusable(context) if not context.accepted.covers(UNUSABLE, host)}


def _unusable(context: Context) -> list[str]:
    """Return the managers whose raft address leads to them only on their own host, if any other host needs it."""
    hosts = []
    for host, info in context.swarm.infos.items():
        address = _raft_address(info)
        if _local_interface(info, address) and _has_company(context) and not _is_reached(context, address):
            hosts.append(host)
    return hosts


def _raft_address(info: HostInfo) -> str:
    """Return the IP address that a manager advertises, also without a quorum. Empty on other hosts."""
    return host_of(info.raft_address) or (recorded_address(info) if info.state_directory.role == "manager" else "")


def _local_interface(info: HostInfo, address: str) -> str:
    """Name the interface of an address if it is loopback or a Docker bridge. Empty otherwise."""
    if is_loopback(address):
        return "the loopback interface"
    for own in info.facts.addresses or ():
        if own.address == address and is_docker_bridge(own.interface):
            return f"Docker's bridge {own.interface}"
    return ""


def _has_company(context: Context) -> bool:
    """Whether the swarm has another node, or is the play's only swarm while a host has yet to join. A lone node may use any address."""
    if len(context.nodes) > 1 or len(context.swarm.infos) > 1:
        return True
    others = [info for host, info in context.troubles.infos.items() if host not in context.swarm.infos]
    return any(info.state in ("inactive", "pending") for info in others) and not any(info.cluster_id for info in others)


def _is_reached(context: Context, address: str) -> bool:
    """Whether a host that lacks an address has connected to it, as it can if the site routes that bridge."""
    for info in context.swarm.infos.values():
        probes = info.facts.ports.probes if info.facts.ports and not _local_interface(info, address) else []
        if any(probe.purpose == CLUSTER and probe.address == address and not probe.error for probe in probes):
            return True
    return False


def _remedy(context: Context, host: str) -> str:
    """Return the command that gives a manager a usable address. Only a manager without peers can keep its node."""
    info = context.swarm.infos[host]
    address = _usable_address(context, host)
    variables = {"swarm_advertise_address": address or "ADDRESS"}
    if _local_interface(info, host_of(info.state_directory.network.listen_address or "")):
        variables["swarm_listen_address"] = "0.0.0.0"
    if len(info.known_managers or info.state_directory.managers) > 1:
        rejoin = {"rejoin_manager_host": host, "rejoin_manager_even_if_healthy": "true"}
        command = say.playbook("rejoin_manager", {**rejoin, **variables})
    else:
        command = say.playbook("move_manager", {"move_manager_hosts": host, **variables})
    return say.text(t"Move it to {address or 'an address that the other hosts reach'}: {command}")


def _usable_address(context: Context, host: str) -> str:
    """Choose a manager's new address: the inventory's, one at which a node has joined, or one near the other hosts. Empty if in doubt."""
    info = context.swarm.infos[host]
    declared = host_of(context.play.address_of(host))
    own = addresses_of(info, declared).lasting()
    own = dataclasses.replace(own, assigned=[known for known in own.assigned if not is_docker_bridge(known.interface)])
    others = [other for name, other in sorted(context.swarm.infos.items()) if name != host]
    candidates = [
        declared,
        *(host_of(other.state_directory.join_address) for other in others),
        *(own.choose(near=other.address) for other in others),
        own.choose(near=""),
        *sorted(info.aliases),  # ansible_host
    ]
    return next((address for address in candidates if address in own and not _local_interface(info, address)), "")
