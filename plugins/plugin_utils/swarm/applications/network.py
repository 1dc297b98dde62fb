# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the nodes and services that cannot reach each other. What a host could not check is never a problem."""

import collections
import math
import typing as t

from ....module_utils import say
from ....module_utils.listing import abridged
from ....module_utils.moment import seconds_of
from ....module_utils.results.info import GOSSIP_PORT
from ....module_utils.results.overlay import AbsentPeer, OverlayNetwork
from ...framework.planning.host_info import HostInfos
from .data_advice import BRING_NODES_BACK
from .network_remedies import IN_FIREWALLS, renew_endpoints, restart_engine
from .network_views import View, Views, proves_open_port
from .observation import Observation
from .problem import Problem

PEER_MISSING = "gossip_peer_missing"
KEYS_DIFFER = "gossip_keys_differ"
GOSSIP_BLOCKED = "gossip_port_blocked"
UNREACHABLE = "overlay_unreachable"
UNRESOLVED = "service_name_unresolved"
MTU_TOO_LARGE = "overlay_mtu_too_large"
IPVS_MISSING = "ipvs_missing"
RULES_MISSING = "firewall_rules_missing"
#: The kinds that the restart of an engine can cause, and that a recovery must not leave behind.
OF_THE_GOSSIP = (PEER_MISSING, KEYS_DIFFER, UNRESOLVED)
#: The kinds that describe a host or its wiring. An operation answers for them only if was_sound().
OF_THE_HOST = (MTU_TOO_LARGE, IPVS_MISSING, RULES_MISSING)

#: Seconds that the gossip gets to spread the name of a new task.
_SPREADING_SECONDS = 3
#: Bytes that VXLAN adds to a packet (moby libnetwork/drivers/overlay, maxMTU()).
_VXLAN_BYTES = 50
#: Bytes that the engine reserves for IPsec, in the same function.
_IPSEC_BYTES = 26
_CONSEQUENCE = "containers on it and on other nodes do not find each other"


def problems(seen: Observation) -> list[Problem]:
    """Return the problems of the overlay networks."""
    views = Views(seen.swarm.infos)
    return [
        *_gossip_problems(seen, views),
        *_problems_outside_the_play(seen, views),
        *_packet_problems(seen, views),
        *_name_problems(seen, views),
        *(problem for view in views.all for problem in _host_problems(seen, view)),
    ]


def not_checked(seen: Observation) -> list[str]:
    """Name the probes that were impossible, each with its hosts."""
    hosts = collections.defaultdict(list)
    for view in Views(seen.swarm.infos).all:
        for probe in view.overlay.not_checked:
            hosts[probe].append(view.host)
    return [say.text(t"{abridged(sorted(names))}: not checked: {probe}") for probe, names in sorted(hosts.items())]


def is_in_use(infos: HostInfos) -> bool:
    """Whether any application depends on an overlay network. Some swarms need none, and keep their ports closed."""
    if any(not network.ingress for view in Views(infos).all for network in view.overlay.networks):
        return True
    reported = (info.facts.applications for info in infos.values())
    return any(port.mode == "ingress" for facts in reported if facts for port in facts.published)


def was_sound(problem: Problem, before: Observation) -> bool:
    """Whether a test before the operation showed a problem's cause to be absent. A task that moves to a host only reveals its faults."""
    views = [view for view in Views(before.swarm.infos).all if view.host in problem.hosts]
    if problem.kind == IPVS_MISSING:
        return any(view.overlay.ipvs for view in views)
    if problem.kind == RULES_MISSING:
        return any(view.overlay.firewall_rules for view in views)
    if problem.kind == MTU_TOO_LARGE:
        tested = {view.host for view in views for network in view.overlay.networks if network.name == problem.subject}
        return tested == set(problem.hosts)
    if problem.kind == UNREACHABLE:
        return not _is_explained_by_ingress(problem, before)
    return True


def _is_explained_by_ingress(problem: Problem, before: Observation) -> bool:
    """Whether as many links between these hosts were already dead on the ingress network, which every node is on."""
    views = Views(before.swarm.infos)
    ingress = {network.name for view in views.all for network in view.overlay.networks if network.ingress}
    dead = (
        ingress_problem
        for ingress_problem in _packet_problems(before, views)
        if ingress_problem.kind == UNREACHABLE and ingress_problem.subject in ingress
    )
    return any(
        set(problem.hosts) <= set(ingress_problem.hosts) and problem.broken <= ingress_problem.broken
        for ingress_problem in dead
    )


def _gossip_problems(seen: Observation, views: Views) -> t.Iterator[Problem]:
    for split in views.splits:
        view = split.outsider
        other = split.reference.host
        remedy = restart_engine(seen, view.host)
        yield _absence(seen, view.host, other, split.tests, remedy, hosts=(view.host, other))
    for view in views.displaced:
        message = (
            "the engine has dropped itself from its gossip peers, as when a clone has used its address, so it does not "
            "learn of new containers on other nodes"
        )
        yield Problem(PEER_MISSING, view.host, message, restart_engine(seen, view.host), "warning", hosts=(view.host,))


def _problems_outside_the_play(seen: Observation, views: Views) -> t.Iterator[Problem]:
    """Return the gossip problems of nodes that have not reported, as the first manager sees them."""
    manager = next((view for view in views.all if view.is_manager), None)
    if manager is None:
        return
    reported = {view.info.node_id for view in views.all}
    ready = {node.id: node for node in seen.nodes if node.state == "ready" and node.id not in reported}
    for test in manager.overlay.absent:
        node = ready.get(test.node_id)
        info = seen.info_of(node) if node else None
        if node is None or (info and not info.is_silent) or (info and test.port_error):
            continue  # its engine or its host is down, which the swarm has not noticed yet
        remedy = say.text(t"Run on an inventory that has this node: {BRING_NODES_BACK}")
        yield _absence(seen, seen.name_of(node), manager.host, [test], remedy, hosts=(manager.host,))


def _absence(
    seen: Observation, name: str, other: str, tests: t.Sequence[AbsentPeer], restart: str, *, hosts: tuple[str, ...]
) -> Problem:
    """Explain why a node is no gossip peer of another."""
    closed = next((test for test in tests if test.port_error), None)
    if any(test.other_keys for test in tests):
        kind = KEYS_DIFFER
        remedy = restart
        cause = "their engines have different gossip keys, as after the restore of an old archive"
    elif closed:
        kind = GOSSIP_BLOCKED
        cause = say.text(t"port {GOSSIP_PORT}/tcp of {closed.address} is blocked ({say.quoted(closed.port_error)})")
        remedy = f"Allow {seen.gossip_remedy_ports} between the nodes, {IN_FIREWALLS}"
    else:
        kind = PEER_MISSING
        remedy = restart
        cause = (
            f"port {GOSSIP_PORT}/tcp is open, but its engine has not joined" if tests else "its engine has not joined"
        )
    message = say.text(t"the node is not a gossip peer of {other}, so {_CONSEQUENCE}: {cause}")
    return Problem(kind, name, message, remedy, "error" if kind == KEYS_DIFFER else "warning", hosts=hosts)


class _OverlayLink(t.NamedTuple):
    source: View
    target: View
    network: OverlayNetwork
    largest: int  #: bytes

    @property
    def name(self) -> str:
        return f"{self.source.host} to {self.target.host}"

    @property
    def lacks_endpoint(self) -> bool:
        return all(path.address != self.target.data_path_address for path in self.network.paths or ())


def _packet_problems(seen: Observation, views: Views) -> t.Iterator[Problem]:
    """Report lost and oversized packets, once for each network and cause. Only hosts of the play count as targets: a Windows node need not answer."""
    lost = collections.defaultdict(list)
    too_large = collections.defaultdict(list)
    for view, network, others in views.pairs():
        if network.paths is None or network.mtu is None:
            continue
        largest = {path.address: path.largest for path in network.paths}
        lacks_endpoints = len(largest) < max(len(others), len(network.peers) - 1)
        for other in others:
            size = largest.get(other.data_path_address, 0 if lacks_endpoints else None)
            if size == 0:
                lost[network.name].append(_OverlayLink(view, other, network, 0))
            elif size is not None and size < network.mtu:
                too_large[network.name].append(_OverlayLink(view, other, network, size))
    yield from (_unreachable(seen, links) for dummy, links in sorted(lost.items()))
    yield from (_mtu_too_large(links) for dummy, links in sorted(too_large.items()))


def tcp_problems(seen: Observation) -> t.Iterator[Problem]:
    """Return the networks that carry echo requests, but no TCP. No operation causes that, so only health checks it."""
    dead = collections.defaultdict(list)
    for view, network, others in Views(seen.swarm.infos).pairs():
        silent = {path.address for path in network.paths or () if path.tcp is False}
        for other in others:
            if other.data_path_address in silent:
                dead[network.name].append(_OverlayLink(view, other, network, 0))
    remedy = (
        "The usual cause is the checksum offload of VMware's vmxnet3. Switch tx-checksum-ip-generic off with ethtool on "
        "these hosts, also for the next boot. Otherwise look for a firewall that inspects VXLAN"
    )
    for dummy, links in sorted(dead.items()):
        message = f"pings cross the overlay network, but TCP does not, from {abridged(link.name for link in links)}"
        yield _link_problem("overlay_tcp_blocked", links, message, remedy)


def _link_problem(kind: str, links: t.Sequence[_OverlayLink], message: str, remedy: str) -> Problem:
    hosts = tuple(sorted({end.host for link in links for end in (link.source, link.target)}))
    return Problem(kind, links[0].network.name, message, remedy, "warning", hosts=hosts, broken=len(links))


def _unreachable(seen: Observation, links: t.Sequence[_OverlayLink]) -> Problem:
    message = f"no packet crosses the overlay network from {abridged(link.name for link in links)}"
    without_esp = sorted({end.host for link in links for end in (link.source, link.target) if end.overlay.esp is False})
    if without_esp and links[0].network.encrypted:
        message += f'; it is encrypted, and the kernel of {abridged(without_esp)} has no ESP ("protocol not supported")'
        remedy = (
            "Install a kernel with the module esp4, or unblock it in /etc/modprobe.d, and then restart the engine. Or "
            "create the network again without the option encrypted"
        )
        return _link_problem(UNREACHABLE, links, message, remedy)
    unannounced = next((link for link in links if link.lacks_endpoint), None)
    suspect = (unannounced or min(links, key=lambda link: link.target.is_manager)).target.host
    is_open = all(proves_open_port(link.source.overlay.networks, link.target.data_path_address) for link in links)
    if is_open and not links[0].network.encrypted:
        remedy = say.text(t"Another network crosses the same port, so {renew_endpoints(seen, suspect)}")
        return _link_problem(UNREACHABLE, links, message, remedy)
    remedy = f"Allow the data path port (4789/udp by default) between the nodes, {IN_FIREWALLS}"
    ends = {end.host: end for link in links for end in (link.source, link.target)}
    plain = sorted(host for host, end in ends.items() if end.data_path_address == end.info.address)
    if len(plain) < len(ends):
        remedy += ". Check with ip route get that it leaves each host from the host's data path address"
    if 0 < len(plain) < len(ends):
        remedy += (
            ". Only some of these nodes have a separate one, and a host loses it with its swarm state. In that case, set "
            f"swarm_data_path_address for {abridged(plain)}, and let each leave the swarm and join again"
        )
    if links[0].network.encrypted:
        message += "; it is encrypted"
        remedy += (
            ". Also allow IP protocol 50 (ESP). The kernels must support it, and the engines should have one version"
        )
    if unannounced:
        source = unannounced.source
        target = unannounced.target
        remedy += f". But {source.host} knows no endpoint of {target.host}, so try a restart first"
        remedy += say.text(t". {restart_engine(seen, target.host)}")
    else:
        remedy += say.text(t". If no firewall is in the way, {renew_endpoints(seen, suspect)}")
    return _link_problem(UNREACHABLE, links, message, remedy)


def _mtu_too_large(links: t.Sequence[_OverlayLink]) -> Problem:
    worst = min(links, key=lambda link: link.largest)
    network = worst.network
    overhead = _VXLAN_BYTES + (_IPSEC_BYTES if network.encrypted else 0)
    needed = (network.mtu or 0) + overhead
    message = (
        f"the overlay network has MTU {network.mtu}, but only packets of up to about {worst.largest} bytes cross it from "
        f"{abridged(link.name for link in links)}: small requests work, and large ones can stall"
    )
    remedy = (
        f"Raise the MTU between the hosts to {needed}, or recreate the network with the option "
        f"com.docker.network.driver.mtu={worst.largest + overhead} (the MTU of the path), which interrupts its services"
    )
    return _link_problem(MTU_TOO_LARGE, links, message, remedy)


def _name_problems(seen: Observation, views: Views) -> t.Iterator[Problem]:
    """Compare what the DNS server of each host answers with the tasks that run on the others."""
    unknown: dict[str, dict[tuple[str, str], View]] = collections.defaultdict(dict)
    for view, network, others in views.pairs():
        for other in others:
            for service in _unresolved_services(view, network, other):
                unknown[service][view.host, other.host] = other
    unannounced = _unannounced_tasks(seen, views)
    for service, silent in unannounced.items():
        for owner in silent:
            unknown[service][owner.host, owner.host] = owner
    for service, pairs in sorted(unknown.items()):
        askers = sorted({asker for asker, dummy in pairs})
        owners = {owner.host: owner for owner in pairs.values()}
        message = f"on {abridged(askers)}, the service's name does not lead to its tasks on {abridged(sorted(owners))}"
        if service in unannounced:
            names = abridged(sorted({owner.host for owner in unannounced[service]}))
            message = f"neither the service's name nor its published ports lead to its tasks on {names}"
        first = unannounced[service][0] if service in unannounced else owners[min(owners)]
        remedy = restart_engine(seen, first.host)
        hosts = tuple(sorted({*askers, *owners}))
        yield Problem(UNRESOLVED, service, message, remedy, "warning", service, hosts, broken=len(pairs))


def _unannounced_tasks(seen: Observation, views: Views) -> dict[str, list[View]]:
    """Return for each service the hosts whose engine does not count a steadily running task as one of its endpoints."""
    facts = seen.applications
    found = collections.defaultdict(list)
    if facts is None:
        return {}
    wanted = {task.id for task in facts.history if task.desired == "running"}
    running = wanted.intersection(facts.running)
    steady = running.difference(facts.on_probation)
    # No run waits for a task that has passed its health check. It is announced by the time that it runs.
    healthy = {
        task.id: seconds_of(task.since) for task in facts.history if task.has_health_check and task.id in running
    }
    for view in views.all:
        for task in (task for network in view.overlay.networks for task in network.unannounced):
            if task.id in steady or healthy.get(task.id, math.inf) + 1 < view.overlay.checked_at:
                found[task.service].append(view)
    return found


def _unresolved_services(view: View, network: OverlayNetwork, other: View) -> t.Iterator[str]:
    if network.names is None:
        return
    answers = {name.service: name for name in network.names}
    for task in other.networks[network.id].tasks:
        if task.created + _SPREADING_SECONDS > view.overlay.checked_at:
            continue
        answer = answers.get(task.service)
        if (
            answer is None
            or answer.resolves is False
            or (answer.tasks is not None and task.address not in answer.tasks)
        ):
            yield task.service


def _host_problems(seen: Observation, view: View) -> t.Iterator[Problem]:
    if view.overlay.ipvs is False:
        message = (
            "the kernel has no IPVS, so virtual IPs of services and ports of the routing mesh do not work on this node; "
            "tasks.NAME does"
        )
        remedy = (
            "Install a kernel with the module ip_vs. In a container such as LXC, load it on the container's host. Or "
            "use endpoint mode dnsrr and ports in host mode"
        )
        yield Problem(IPVS_MISSING, view.host, message, remedy, "warning", hosts=(view.host,))
    if view.overlay.firewall_rules is False:
        message = (
            "the engine's iptables rules for forwarding or NAT are gone, as after the reload of a firewall, so containers "
            "may not reach other hosts, and published ports may be closed"
        )
        yield Problem(RULES_MISSING, view.host, message, restart_engine(seen, view.host), "warning", hosts=(view.host,))
