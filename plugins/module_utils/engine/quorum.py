# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Quorum: majority, fault tolerance, the layout over zones, and whether managers may stop. Pure."""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from .. import say
from ..address import host_of
from ..errors import Refused
from ..host.network.own_addresses import OwnAddresses
from ..listing import counted
from .model import Node, find_nodes


@dataclasses.dataclass(frozen=True)
class Reason:
    """A problem and its remedy. The code is machine-readable and stable across releases."""

    code: str
    message: str
    remedy: str


Reasons = t.Iterator[Reason]


def majority(managers: int) -> int:
    """Return the least number of managers that must reach one another: N // 2 + 1 (Docker docs, Raft consensus)."""
    return managers // 2 + 1


def fault_tolerance(managers: int) -> int:
    """Count how many of N managers may fail at once: (N - 1) // 2 (Docker docs, Administer and maintain a swarm)."""
    return max(0, (managers - 1) // 2)


def managers_of(nodes: t.Iterable[Node]) -> list[Node]:
    """Return the nodes that are members of the quorum.

    A node that is a manager by its role but has no manager status is no member: after force-new-cluster the lost
    managers look like this (docs/development/swarm_behaviour.md, Forced new cluster).
    """
    return [node for node in nodes if node.manager is not None]


def reachable_of(nodes: t.Iterable[Node]) -> list[Node]:
    """Return the members of the quorum that the leader reaches."""
    return [node for node in nodes if node.manager is not None and node.manager.reachable]


def voter_in_place_of(node: Node, nodes: t.Iterable[Node]) -> Node | None:
    """Find the other member that answers at the raft address of this member, as after a forced leave and a join."""
    return next((other for other in reachable_of(nodes) if other.seat == node.seat and other.id != node.id), None)


def is_vote_unproven(node: Node) -> bool:
    """Whether a follower is reachable, but down.

    It may vote and only lack a session, or receive messages and be unable to send any. The node list shows no difference.
    """
    return node.is_reachable and node.state == "down" and not node.is_leader


def reachable_without(nodes: t.Iterable[Node], going: t.Iterable[Node]) -> list[Node]:
    """Return the members that stay reachable when the engines at the raft addresses of these nodes stop."""
    seats = {node.seat for node in going}
    return [node for node in reachable_of(nodes) if node.seat not in seats]


def names_of(nodes: t.Iterable[Node]) -> str:
    return say.join(", ", (node.name for node in nodes))


@dataclasses.dataclass(frozen=True)
class QuorumHealth:
    """The quorum as the node list shows it.

    `fault_tolerance` managers may fail when all are reachable, and `can_lose` more may fail now. It is healthy without
    a reason against it: all managers are reachable, one leads, and no node is in state unknown.
    """

    managers: int
    reachable: int
    majority: int
    fault_tolerance: int
    can_lose: int
    leader: str | None
    healthy: bool
    reasons: tuple[Reason, ...]


def quorum_health(nodes: t.Collection[Node], is_doubtful: t.Callable[[Node], bool] = is_vote_unproven) -> QuorumHealth:
    """Judge the quorum by the node list of one manager that has a leader.

    The reachability in the node list is right within a second or three of a loss, long before the API stops to answer
    (docs/development/swarm_behaviour.md, Loss of the quorum). `can_lose` does not rely on the vote of a doubtful member.
    """
    members = managers_of(nodes)
    reachable = reachable_of(nodes)
    leader = next((node.id for node in members if node.is_leader), None)
    needed = majority(len(members))

    def reasons() -> Reasons:
        if leader is None:
            remedy = "Wait for the election; if none comes, quorum is lost"
            yield Reason("no_leader", "the node list shows no leader", remedy)
        if len(reachable) < needed:
            yield Reason(
                "quorum_lost",
                f"{len(reachable)} of {len(members)} managers are reachable, {needed} are needed",
                "Bring the missing managers back before anything else",
            )
        stale = [node for node in members if voter_in_place_of(node, reachable)]
        if stale:
            yield Reason(
                "stale_manager",
                "another manager answers at the raft address of " + names_of(stale),
                "Run quorate.swarm.health, which prints how to remove a stale entry",
            )
        missing = [node for node in members if node not in reachable and node not in stale]
        if missing:
            yield Reason(
                "managers_unreachable",
                f"{len(missing)} of {len(members)} managers are not reachable: " + names_of(missing),
                "Start the engine there, or demote and remove the manager if it is permanently lost",
            )
        yield from settling_reasons(nodes)

    found = tuple(reasons())
    return QuorumHealth(
        managers=len(members),
        reachable=len(reachable),
        majority=needed,
        fault_tolerance=max(0, len({node.seat for node in members}) - needed),
        can_lose=max(0, sum(not is_doubtful(node) for node in reachable) - needed),
        leader=leader,
        healthy=not found,
        reasons=found,
    )


def settling_reasons(nodes: t.Iterable[Node]) -> Reasons:
    """Check that the swarm has settled after a leader change or a restart."""
    waiting = [node for node in nodes if node.state == "unknown"]
    if waiting:
        yield Reason(
            "nodes_unknown",
            f"{len(waiting)} node(s) are in state unknown: " + names_of(waiting),
            "After a change of leader this lasts a few seconds; if it persists, the node cannot reach the managers: "
            "start its engine, or remove it",
        )


def stop_reasons(nodes: t.Collection[Node], stopping: t.Iterable[str]) -> Reasons:
    """Check that the quorum survives stopping the nodes with these IDs or host names."""
    chosen: list[Node] = []
    for wanted in stopping:
        found = find_nodes(nodes, wanted)
        if len(found) == 1:
            chosen += found
        elif found:
            message = f"{wanted} is the host name of {len(found)} nodes: {', '.join(node.id for node in found)}"
            yield Reason("ambiguous_node", message, "Name the node by its ID")
        else:
            yield Reason("unknown_node", f"the swarm has no node {wanted}", "Correct the name or the ID")
    members = managers_of(nodes)
    staying = reachable_without(nodes, chosen)
    going = [node for node in members if node in chosen]
    needed = majority(len(members))
    if going and len(staying) < needed:
        away = [node for node in members if node not in staying and node not in going]
        remedy = "Stop fewer managers at once, or add managers"
        if away:
            remedy = "Bring unreachable managers back first, or remove those that are gone for good: " + names_of(away)
        numbers = f"{len(staying)} of {len(members)} managers are reachable, {needed} are needed"
        yield Reason("stop_loses_quorum", say.text("with {} down, {}", names_of(going), numbers), remedy)


def stop_warnings(nodes: t.Collection[Node], stopping: t.Iterable[str]) -> t.Iterator[str]:
    """Yield a warning if stopping these nodes leaves a quorum only with managers that may be unable to vote."""
    going = managers_of(node for wanted in stopping for node in find_nodes(nodes, wanted))
    staying = reachable_without(nodes, going)
    unproven = [node for node in staying if is_vote_unproven(node)]
    if going and len(staying) - len(unproven) < majority(len(managers_of(nodes))) <= len(staying):
        yield say.text(
            "without {}, the quorum depends on {}, which the swarm lists as down and which may be unable to vote",
            names_of(going),
            names_of(unproven),
        )


def tolerance_reasons(health: QuorumHealth, minimum: int) -> Reasons:
    """Check that the swarm currently tolerates the loss of this many managers."""
    wanted = 2 * minimum + 1
    if health.can_lose < minimum:
        yield Reason(
            "fault_tolerance_too_low",
            f"the swarm survives the loss of {counted(health.can_lose, 'more manager')}, not of {minimum} "
            f"({health.reachable} of {health.managers} are reachable)",
            f"Add managers until there are {wanted}"
            if health.managers < wanted
            else "Bring the unreachable managers back",
        )


def odd_reasons(managers: int) -> Reasons:
    """Check that the number of managers is odd. An even number adds no fault tolerance."""
    fewer = max(1, managers - 1)
    if managers % 2 == 0:
        yield Reason(
            "even_managers",
            f"{managers} managers tolerate no more failures than {fewer}",
            f"Add one (promote a worker) or demote one, for {managers + 1} or {fewer}",
        )


def zone_reasons(nodes: t.Collection[Node], label: str) -> Reasons:
    """Check that the managers are spread evenly over the zones that a node label names.

    A zone is every value of the label on any node, so a zone that has only workers counts as well.
    """
    members = managers_of(nodes)
    unlabelled = [node for node in members if not node.labels.get(label)]
    if unlabelled:
        command = say.command("docker node update --label-add {} {}", f"{label}=ZONE", unlabelled[0].id)
        yield Reason(
            "zone_unknown",
            f"{len(unlabelled)} manager(s) have no label {label}: " + names_of(unlabelled),
            "Label each with its zone: " + command,
        )
    held = managers_by_zone(nodes, label)
    if not held:
        return
    actual = sorted(map(len, held.values()), reverse=True)
    ideal = ideal_spread(sum(actual), len(held))
    fullest, emptiest = (choose(held, key=lambda zone: len(held[zone])) for choose in (max, min))
    if actual != ideal:
        yield Reason(
            "zones_uneven",
            f"managers by zone are {', '.join(f'{zone}={len(held[zone])}' for zone in held)} "
            f"({'-'.join(map(str, actual))}), the ideal is {'-'.join(map(str, ideal))}",
            f"Promote a node in {emptiest} and then demote one in {fullest}, such as " + held[fullest][0].name,
        )
    if len(held) > 1 and actual[0] > fault_tolerance(len(members)):
        yield Reason(
            "zone_holds_majority",
            f"zone {fullest} holds {actual[0]} of {len(members)} managers: losing it loses the quorum",
            "Spread the managers over at least three zones",
        )


def managers_by_zone(nodes: t.Iterable[Node], label: str) -> dict[str, list[Node]]:
    """Return the managers in each zone that a node label names on any node."""
    zones: dict[str, list[Node]] = {}
    for node in nodes:
        if node.labels.get(label):
            zones.setdefault(node.labels[label], []).extend(managers_of([node]))
    return {zone: zones[zone] for zone in sorted(zones)}


def address_reasons(node: Node, *, host_addresses: OwnAddresses, expected: str | None) -> Reasons:
    """Check that this manager's address is static, and leads to its host.

    Args:
        node: This manager as the swarm sees it.
        host_addresses: The addresses of this host.
        expected: The address that the inventory gives this host, or None.
    """
    if node.manager is None:
        return
    address = host_of(node.manager.address)
    if address not in host_addresses:
        yield Reason(
            "address_not_on_host",
            node.name + f" is known to the managers by {address}, which is not an address of its host",
            "Bring that address back to the host, for example by starting its VPN. Behind NAT, set it as the host's "
            "swarm_advertise_address in the inventory. If it is gone for good, move the manager to its new address",
        )
    elif host_addresses.kind_of(address) not in ("permanent", "nat"):
        yield Reason(
            "address_dynamic",
            say.text("the address {} of {} is leased, and managers must not change theirs", address, node.name),
            "Configure it as a static address, or reserve it on the DHCP server",
        )
    if expected and host_of(expected) != address:
        yield Reason(
            "address_not_expected",
            node.name + f" is known to the managers by {address}, the inventory says {host_of(expected)}",
            "Correct the inventory, or move the manager to that address",
        )


def ideal_spread(managers: int, zones: int) -> list[int]:
    """Return the most even number of managers per zone, largest first: (5, 3) -> [2, 2, 1].

    Docker's table (1-1-1, 2-2-1, 3-2-2, 3-3-3 over three zones) is this, for any number of zones.
    """
    return [(managers + place) // zones for place in reversed(range(zones))]


def manager_layout(managers: int, zones: t.Sequence[str] | t.Mapping[str, t.Sequence[str]]) -> dict[str, t.Any]:
    """Distribute managers over zones as evenly as their hosts allow. Documented as the filter of this name.

    Args:
        managers: How many managers there should be.
        zones: Names of the zones, or the hosts in each of them, the preferred ones first.
    """
    attempted = f"place {managers} manager(s) in {len(zones)} zone(s)"
    if managers < 1 or not zones:
        raise Refused(attempted, "there is nothing to place" if zones else "no zone is named", "Give at least one")
    if isinstance(zones, str) or len(set(zones)) < len(zones):
        raise Refused(attempted, f"expected a list of unique zone names: {zones}", "Give a list of names")
    free = {zone: [""] * managers for zone in zones}
    if isinstance(zones, t.Mapping):
        free = {zone: list(zones[zone]) for zone in zones}
        places = collections.Counter(host for hosts in free.values() for host in hosts)
        repeated = sorted(host for host, times in places.items() if times > 1)
        if repeated:
            raise Refused(attempted, f"hosts are named more than once: {', '.join(repeated)}", "A host is in one zone")
        if len(places) < managers:
            raise Refused(attempted, f"the zones have {len(places)} host(s)", "Add hosts, or have fewer managers")
    held = dict.fromkeys(zones, 0)
    chosen = next_managers(managers, held, free)
    return {
        "managers": held,
        "hosts": [host for host in chosen if host],
        "spread": sorted(held.values(), reverse=True),
        "fault_tolerance": fault_tolerance(managers),
        "survives_zone": max(held.values()) <= fault_tolerance(managers),
    }


def next_managers(count: int, held: dict[str, int], free: t.Mapping[str, list[str]]) -> list[str]:
    """Choose hosts for more managers, each from the zone with the fewest managers and a free host; on a tie, the first zone.

    Args:
        count: How many; fewer are chosen where there are not enough hosts.
        held: How many managers each zone has. Those that are chosen are added.
        free: The other hosts in each zone, the preferred ones first. Those that are chosen are
            removed.
    """
    chosen = []
    for dummy in range(min(count, sum(map(len, free.values())))):
        zone = min((zone for zone in free if free[zone]), key=lambda zone: held.get(zone, 0))
        held[zone] = held.get(zone, 0) + 1
        chosen.append(free[zone].pop(0))
    return chosen


def quorate(seen: t.Mapping[str, t.Any] | None) -> bool:
    """Whether a result of swarm_info, or its `quorum`, shows a leader and a reachable majority.

    An unknown quorum (None) counts as no quorum. Raises Refused for other input, such as the result of a failed task.
    """
    attempted = "determine whether there is a quorum"
    if seen is None:
        return False
    if seen.get("failed") or seen.get("unreachable") or seen.get("skipped"):
        raise Refused(attempted, f"the task has no result: {seen.get('msg') or 'it was skipped'}", "See that task")
    if "state" in seen:
        return seen["state"] == "manager" and quorate(seen["quorum"])
    try:
        has_majority = seen["reachable"] is not None and seen["reachable"] >= seen["majority"]
        return has_majority and seen.get("leader", "") is not None
    except KeyError as error:
        raise Refused(attempted, f"it has no {error}", "Give the result of swarm_info, or its quorum") from error
