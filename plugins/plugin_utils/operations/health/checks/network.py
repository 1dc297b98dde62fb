# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the network between the nodes: ports, gossip, names, packets and the ingress network."""

import collections
import dataclasses
import ipaddress
import typing as t

from .....module_utils import say
from .....module_utils.host.network.own_addresses import is_ip_address
from .....module_utils.listing import abridged
from .....module_utils.results.info import CLUSTER, GOSSIP, OVERLAY
from ....swarm.applications import network
from ....swarm.applications.data_advice import BRING_NODES_BACK
from ....swarm.applications.network_remedies import IN_FIREWALLS, renew_endpoints
from ....swarm.applications.network_views import Views
from ....swarm.applications.observation import Observation
from ....swarm.applications.problem import Problem
from ....swarm.health.finding import Finding, Findings, from_problem
from ..blocked_links import Link, LinkEnd, blocked_links
from ..bridge_routes import bridge_remedy
from ..context import Context
from .advertised import misadvertised_hosts
from .clones import cloned_hosts
from .managers import renumbered_hosts

_CONSEQUENCES = {
    CLUSTER: "nodes cannot use every manager",
    GOSSIP: "containers on overlay networks do not find each other, or only late",
    OVERLAY: "containers on different nodes do not reach each other, and neither does the routing mesh",
}
#: Failures that need more nodes than these to explain them are one finding for the whole swarm.
_MOST_CULPRITS = 2
_MOST_LISTED = 5
#: Seconds that nodes may need to find a restarted engine (docs/development/swarm_behaviour.md, Gossip).
_REJOIN_SECONDS = 120
#: The problems that one look proves. The others also occur for a moment while an engine or a task restarts.
_CERTAIN = (network.IPVS_MISSING, network.RULES_MISSING)


def check_ports(context: Context) -> Findings:
    """Report the network problems that both queries have shown.

    A blocked port, a clone, a hung engine, or a lost or unusable address is reported in place of the problems that it causes.
    """
    misadvertised = misadvertised_hosts(context)
    hung = {host for host, info in context.swarm.infos.items() if info.hung_process}
    misaddressed = cloned_hosts(context) | renumbered_hosts(context) | misadvertised | hung
    confused = misaddressed.union(view.host for view in Views(context.swarm.infos).displaced)
    blocked = [
        link
        for link in blocked_links(context)
        if link.target.host not in misadvertised
        and (link.purpose == CLUSTER or confused.isdisjoint((link.source.host, link.target.host)))
    ]
    yield from _blocked_ports(context, blocked)
    first = dataclasses.replace(context.swarm, infos={host: context.play.infos[host] for host in context.swarm.infos})
    earlier = {problem.key for problem in _problems(Observation(context.play, first))}
    for problem in _problems(context):
        is_explained = _is_caused_by(problem, blocked) or not misaddressed.isdisjoint(problem.hosts)
        if problem.kind not in _CERTAIN and problem.key in earlier and not is_explained:
            yield from_problem(_with_advice_to_wait(context, problem))


def check_host_networking(context: Context) -> Findings:
    yield from (from_problem(problem) for problem in _problems(context) if problem.kind in _CERTAIN)


def _problems(seen: Observation) -> list[Problem]:
    return [*network.problems(seen), *network.tcp_problems(seen)]


def _with_advice_to_wait(seen: Observation, problem: Problem) -> Problem:
    """Return the problem with the advice to wait at the start of its remedy, if the overlay networks may still be forming."""
    started = []
    for host in problem.hosts:
        facts = seen.swarm.infos[host].facts
        if problem.kind == network.UNREACHABLE and facts.overlay and facts.overlay.esp is False:
            return problem
        ports = facts.ports
        if ports and ports.gossip_seconds is not None and ports.gossip_seconds < _REJOIN_SECONDS:
            started.append(host)
    if not started or problem.kind not in (network.PEER_MISSING, network.UNRESOLVED, network.UNREACHABLE):
        return problem
    remedy = say.text(
        t"The engine of {abridged(started)} has only just started, so the overlay networks may not have formed yet. "
        t"Check again in two minutes, or connect the nodes now: {BRING_NODES_BACK}"
    )
    if problem.kind != network.PEER_MISSING:
        remedy += say.text(t". If that does not help: {problem.remedy}")
    return dataclasses.replace(problem, remedy=remedy)


def _is_caused_by(problem: Problem, blocked: t.Iterable[Link]) -> bool:
    purposes = {
        network.PEER_MISSING: (GOSSIP,),
        network.GOSSIP_BLOCKED: (GOSSIP,),
        network.UNRESOLVED: (GOSSIP,),
        network.UNREACHABLE: (GOSSIP, OVERLAY),
    }.get(problem.kind, ())
    ends = {problem.subject, *problem.hosts}
    return any(link.purpose in purposes and {link.source.name, link.target.name} <= ends for link in blocked)


def _blocked_ports(seen: Observation, blocked: t.Sequence[Link]) -> Findings:
    for purpose in _CONSEQUENCES:
        failed = [link for link in blocked if link.purpose == purpose]
        groups = _by_culprit(failed)
        if len(groups) > _MOST_CULPRITS:
            yield _blocked(seen, failed, None)
        else:
            yield from (_blocked(seen, links, culprit) for culprit, links in groups)


def _by_culprit(links: t.Sequence[Link]) -> list[tuple[LinkEnd, list[Link]]]:
    """Group the failed links by the node that takes part in most of them. In a tie, a worker is the likelier culprit."""
    groups: list[tuple[LinkEnd, list[Link]]] = []
    while links and len(groups) <= _MOST_CULPRITS:
        ends = [end for link in links for end in (link.target, link.source)]
        counts = collections.Counter(end.name for end in ends)
        culprit = max(ends, key=lambda end: (counts[end.name], not end.is_manager))
        groups.append((culprit, [link for link in links if culprit.name in (link.source.name, link.target.name)]))
        links = [link for link in links if culprit.name not in (link.source.name, link.target.name)]
    return groups


def _blocked(seen: Observation, links: t.Sequence[Link], culprit: LinkEnd | None) -> Finding:
    purpose = links[0].purpose
    tests = [
        say.text(t"{link.source.name} to {link.target.name} at {link.target.address} ({say.quoted(link.error)})")
        for link in links
    ]
    ports = " and ".join(sorted({f"{link.port}/{link.protocol}" for link in links}))
    symptom = f"no packet crosses the overlay network ({ports})" if purpose == OVERLAY else f"port {ports} is blocked"
    what = say.text(t"{symptom} from {abridged(tests, _MOST_LISTED)}: {_CONSEQUENCES[purpose]}")
    is_raft = purpose == CLUSTER and any(link.source.is_manager for link in links)
    severity = "error" if is_raft else "warning"
    subject = culprit.name if culprit else ""
    return Finding(f"{purpose}_port_blocked", severity, what, subject, remedy=_link_remedy(seen, links, culprit))


def _link_remedy(seen: Observation, links: t.Sequence[Link], culprit: LinkEnd | None) -> str:
    if remedy := bridge_remedy(seen.swarm.infos, links):
        return remedy
    remedy = _opening(seen, links, culprit)
    if links[0].purpose == OVERLAY and culprit and culprit.host:  # a lost ping does not prove a closed port
        remedy += say.text(t". If no firewall is in the way, {renew_endpoints(seen, culprit.host)}")
    return remedy


def _opening(seen: Observation, links: t.Sequence[Link], culprit: LinkEnd | None) -> str:
    """Return the remedy that opens a port in the firewall.

    It names the addresses, because VXLAN is not authenticated and must not be open to everybody.
    """
    first = links[0]
    ports = seen.gossip_remedy_ports if first.purpose == GOSSIP else f"{first.port}/{first.protocol}"
    ends = [*filter(None, [culprit]), *(end for link in links[:_MOST_LISTED] for end in (link.source, link.target))]
    addresses = list(dict.fromkeys(end.address or end.name for end in ends))
    last = "the other nodes" if len(links) > _MOST_LISTED else addresses.pop()
    return say.text(t"Allow {ports} between {say.join(', ', addresses)} and {last}, {IN_FIREWALLS}")


def check_ingress(context: Context) -> Findings:
    networks = context.swarm.view.facts.networks
    if networks is not None and all(listed.ingress is False for listed in networks):
        what = "the swarm has no ingress network, so services cannot publish ports through the routing mesh"
        remedy = f"Create it on {context.swarm.host}: " + say.command(
            "docker network create --driver overlay --ingress ingress"
        )
        yield Finding("ingress_missing", "warning", what, remedy=remedy)


def check_forwarding(seen: Observation) -> Findings:
    for host, info in sorted(seen.swarm.infos.items()):
        if info.facts.symptoms and info.facts.symptoms.ip_forward is False:
            what = "net.ipv4.ip_forward is 0, so its containers reach no other host, and published ports may be dead"
            command = say.ad_hoc(host, "sysctl -w net.ipv4.ip_forward=1")
            remedy = say.text(t"Correct the setting in /etc/sysctl.conf or /etc/sysctl.d, and run: {command}")
            yield Finding("forwarding_off", "warning", what, host, remedy=remedy)


def check_subnets(seen: Observation) -> Findings:
    """Report overlay subnets that conflict with the hosts' networks.

    A container sends everything for the subnet of an overlay network into that network.
    """
    addresses = {host: info.address for host, info in sorted(seen.swarm.infos.items()) if is_ip_address(info.address)}
    for overlay in seen.swarm.view.facts.networks or ():
        for subnet in overlay.subnets:
            inside = ipaddress.ip_network(subnet, strict=False)
            if hosts := [f"{host} ({own})" for host, own in addresses.items() if ipaddress.ip_address(own) in inside]:
                what = (
                    f"its subnet {subnet} covers {abridged(hosts)}, so its containers cannot reach the hosts' network"
                )
                remedy = "Create the network again with --subnet in a free range. That interrupts its services"
                yield Finding("overlay_covers_hosts", "warning", what, overlay.name, remedy=remedy)
