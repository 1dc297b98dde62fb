# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the managers of a new or growing swarm, and their addresses."""

import collections
import dataclasses
import typing as t

from ....module_utils.address import host_of
from ....module_utils.engine import quorum
from ...framework.planning.accepted_findings import AcceptedFindings
from ...framework.planning.plan import Play
from ...framework.settings.resolver import is_set
from ...swarm.nodes.manager_addresses import addresses_of, kind_of


@dataclasses.dataclass(frozen=True)
class ManagerSelection:
    managers: dict[str, str]  #: the address of each chosen host, in the order of choice
    addresses: dict[str, str]  #: the address that any host would have as a manager; empty if it has no usable one
    problems: list[str]  #: why the selection cannot be used


def select_managers(play: Play, hosts: t.Sequence[str], count: int) -> ManagerSelection:
    """Choose `count` managers among the hosts; with 0, those in the managers group."""
    addresses = {}
    obstacles = {}
    for host in hosts:
        addresses[host], obstacles[host] = _manager_address(play, host)
    chosen, shortage = _choose(play, [host for host in hosts if addresses[host]], count)
    problems = [shortage] if shortage else []
    problems += [f"{host}: {obstacles[host]}" for host in chosen if obstacles[host]]
    return ManagerSelection({host: addresses[host] for host in chosen}, addresses, problems)


def _manager_address(play: Play, host: str) -> tuple[str, str]:
    """Return the host's address as a manager (empty if it has no usable one), and any problem with it."""
    info = play.infos[host]
    given = play.address_of(host) or min(info.aliases.intersection(addresses_of(info).on_interfaces), default="")
    address = host_of(given)
    raft = host_of(info.raft_address)
    kind = kind_of(info, address, given)
    if info.is_silent or kind == "none":
        return "", ""  # the bootstrap planner reports these for all hosts
    if not given:
        return "", "its manager address is unknown; set swarm_advertise_address"
    accepted = AcceptedFindings(play.shared.swarm_accepted_findings, [(host, info.hostname)])
    if kind not in ("permanent", "nat") and not accepted.covers("address_dynamic", host):
        return "", (
            f"its address {address} is {kind}, but a manager's address must never change; make it static, or "
            "add address_dynamic to swarm_accepted_findings if the lease is reserved"
        )
    if raft in ("", address):
        return given, ""
    return (
        given,
        f"its Raft address is {raft}, but the inventory has {address}; correct the inventory, or let the manager rejoin",
    )


def _choose(play: Play, eligible: t.Sequence[str], count: int) -> tuple[list[str], str]:
    """Choose the managers, and return them with the reason if their number differs from the requested number.

    The managers group comes first, then workers that were already promoted, then workers from the zones with the fewest managers.
    """
    listed = play.members("swarm_managers_group")
    wanted = count or len(listed)
    if not listed:
        return [], "the managers group has no host in this play"
    if wanted < len(listed):
        return listed, f"{wanted} managers are requested, but {len(listed)} hosts are named as managers"
    others = [host for host in eligible if host not in listed]
    promoted = [host for host in others if play.infos[host].state == "manager"]
    chosen = [*listed, *promoted][:wanted]
    zones = {host: _zone_of(play, host) for host in [*listed, *others]}
    free: dict[str, list[str]] = collections.defaultdict(list)
    for host in others:
        if host not in chosen:
            free[zones[host]].append(host)
    chosen += quorum.next_managers(wanted - len(chosen), collections.Counter(zones[host] for host in chosen), free)
    if len(chosen) < wanted:
        return chosen, f"{wanted} managers are requested, but only {len(chosen)} hosts have a static address"
    return chosen, ""


def _zone_of(play: Play, host: str) -> str:
    zone = play.inventory(host).swarm_zone
    return str(zone) if is_set(zone) else ""
