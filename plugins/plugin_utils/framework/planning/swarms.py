# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Group the hosts of an inventory into swarms, and choose the manager through which each swarm is used.

Hosts are matched to nodes by node ID and to swarms by cluster ID. Only a host that reports no ID is matched by alias.
"""

import collections
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.engine.quorum import Reason
from ....module_utils.errors import Refused
from .host_info import HostInfo, HostInfos

#: States of a manager that knows no leader.
LEADERLESS = ("pending", "quorum_lost", "unsettled")
#: The remedy when no manager has a quorum.
RECOVER = "If the quorum is lost, first run: " + say.playbook("recover_quorum")


@dataclasses.dataclass(frozen=True)
class JoinEndpoint:
    """The manager through which hosts join, as roles/swarm/tasks/join.yml reads it."""

    host: str
    cluster_id: str
    address: str


@dataclasses.dataclass(frozen=True)
class Swarm:
    """A swarm and its hosts in the play."""

    cluster_id: str
    infos: HostInfos
    host: str | None  #: see api_host(); None if no manager has a quorum
    problem: str  #: why no operation may change the swarm; empty if there is no objection

    @property
    def view(self) -> HostInfo:
        """What the API host reported. Empty if there is none."""
        return self.infos[self.host] if self.host else HostInfo()

    @property
    def through(self) -> JoinEndpoint:
        return JoinEndpoint(self.host or "", self.cluster_id, self.view.raft_address)


def swarms_of(infos: HostInfos) -> list[Swarm]:
    """Return the swarms that the hosts form. A silent host belongs to the swarm that lists one of its aliases."""
    members: dict[str, list[str]] = {}
    for host, info in sorted(infos.items()):
        if info.cluster_id and info.state != "inactive":
            members.setdefault(info.cluster_id, []).append(host)
    unidentified = {host: info for host, info in infos.items() if not info.cluster_id}
    swarms = []
    for cluster_id, hosts in sorted(members.items()):
        nodes = {node.id: node for host in hosts for node in infos[host].nodes}
        matched = {host for node_id, host in hosts_of(unidentified, nodes.values()).items() if node_id in nodes}
        swarms.append(_swarm(cluster_id, {host: infos[host] for host in [*hosts, *sorted(matched)]}))
    return swarms


def _swarm(cluster_id: str, infos: HostInfos) -> Swarm:
    managers = {host: info for host, info in infos.items() if info.state == "manager"}
    problem = split_reason(managers) if managers else describe_states(infos)
    return Swarm(cluster_id, infos, api_host(infos, cluster_id), problem)


def with_their_swarms(infos: HostInfos, hosts: t.Collection[str]) -> list[str]:
    """Return some hosts, and all others that are in a swarm with one of them."""
    swarms = (swarm for swarm in swarms_of(infos) if not swarm.infos.keys().isdisjoint(hosts))
    return [*hosts, *(host for swarm in swarms for host in swarm.infos)]


def quorate_swarms(attempted: str, infos: HostInfos, *, but: str = "") -> dict[str, Swarm]:
    """Return the swarms that have a quorum, by cluster ID, without relying on the host `but`.

    Raises Refused if there is none, or if node or cluster IDs are duplicated.
    """
    problem = split_reason(infos)
    if problem:
        raise Refused(attempted, problem)
    others = {host: info for host, info in infos.items() if host != but}
    swarms = {swarm.cluster_id: swarm for swarm in swarms_of(others) if swarm.host}
    if not swarms:
        subject = "no other manager" if but else "no manager"
        raise Refused(attempted, t"{subject} has a quorum ({describe_states(others)})", RECOVER)
    return swarms


def strays(infos: HostInfos, swarms: t.Iterable[Swarm]) -> dict[str, str]:
    """Return the hosts that are in none of the swarms, each with its problem or an empty string."""
    swarms = list(swarms)
    members = {host for swarm in swarms for host in swarm.infos}
    # A swarm without a leader cannot list its nodes, so the host is probably one of them.
    doubt = (
        ". If it belongs to another swarm, this run has missed that swarm"
        if all(swarm.host for swarm in swarms)
        else ""
    )
    problems = {}
    for host, info in sorted(infos.items()):
        if host in members:
            continue
        if info.state in ("worker", "inactive"):
            problems[host] = ""
        else:
            problems[host] = info.why + doubt
    return problems


def hosts_of(infos: HostInfos, nodes: t.Iterable[Node]) -> dict[str, str]:
    """Map node IDs to hosts: to the host that reports the ID, or else to a silent host with a matching alias.

    Two swarms may have the same host names in different domains. So a DNS name counts only for a node that is not
    ready, and only if no other silent host has such a name.
    """
    nodes = list(nodes)
    by_id: dict[str, str] = {}
    for host in sorted(infos, key=lambda host: (infos[host].state != "manager", host)):
        if infos[host].node_id:
            by_id.setdefault(infos[host].node_id, host)
    silent = [host for host, info in sorted(infos.items()) if not info.node_id and info.state != "inactive"]
    for node in nodes:
        for host in silent:
            if node.id not in by_id and not infos[host].aliases.isdisjoint({node.hostname, *node.places}):
                by_id[node.id] = host
    unmatched = [host for host in silent if host not in by_id.values()]
    for node in nodes:
        namesakes = [host for host in unmatched if _has_short_name(infos[host], node.hostname)]
        if node.id not in by_id and node.state != "ready" and len(namesakes) == 1:
            by_id[node.id] = namesakes[0]
    return by_id


def _has_short_name(info: HostInfo, hostname: str) -> bool:
    """Whether the inventory knows a host by a DNS name that begins with a host name, as m1.example.com with m1."""
    return any(alias.startswith(f"{hostname}.") for alias in info.aliases)


def api_host(infos: HostInfos, cluster_id: str) -> str | None:
    """Choose the manager whose view is trusted and on which an operation runs.

    This is the leader, which knows best who is reachable, or else the first manager by name. Of two leaders, one is
    partitioned and has not noticed yet; the one that more managers follow, or that reaches more, wins.
    """
    managers = {host: info for host, info in infos.items() if info.state == "manager" and info.cluster_id == cluster_id}
    leaders = {host: info.quorum.leader if info.quorum else None for host, info in managers.items()}
    followers = collections.Counter(leaders.values())

    def rank(host: str) -> tuple[int, int, bool, str]:
        info = managers[host]
        reachable = info.quorum.reachable if info.quorum else 0
        return (-followers[leaders[host]], -reachable, not info.is_leader, host)

    return min(managers, key=rank, default=None)


def identity_reasons(infos: HostInfos) -> t.Iterator[tuple[Reason, list[str]]]:
    """Find hosts that share a node ID and swarms that share a cluster ID. Yields each reason with its hosts."""
    yield from _duplicate_nodes(infos)
    yield from _duplicate_swarm(infos)


def _duplicate_nodes(infos: HostInfos) -> t.Iterator[tuple[Reason, list[str]]]:
    by_id: dict[str, list[str]] = {}
    for host, info in sorted(infos.items()):
        if info.node_id and info.state != "inactive":
            by_id.setdefault(info.node_id, []).append(host)
    for node_id, hosts in sorted(by_id.items()):
        if len(hosts) > 1:
            cause = (
                f"node ID {node_id} is used by more than one host ({', '.join(hosts)}): a state directory was copied"
            )
            remedy = (
                "If these names are one machine, list it only once in the inventory. Otherwise stop docker.socket and "
                "docker.service on the copy, and move its state directory away"
            )
            yield Reason("node_id_twice", cause, remedy), hosts


def _duplicate_swarm(infos: HostInfos) -> t.Iterator[tuple[Reason, list[str]]]:
    managers = [(host, info) for host, info in sorted(infos.items()) if info.state == "manager"]
    for host, info in managers:
        listed = {node.id for node in info.nodes}
        voters = {node.id for node in info.nodes if node.manager}  # a forced new cluster may keep the others' entries
        for other, other_info in managers:
            known = voters if info.is_leader and other_info.is_leader else listed
            if info.cluster_id == other_info.cluster_id and other_info.node_id not in known:
                cause = f"there are two swarms of this cluster ID, one was restored: {host} does not know {other}"
                remedy = (
                    "Decide which one stays, stop docker.socket and docker.service on the managers of the other, and "
                    "rejoin them with quorate.swarm.rejoin_manager"
                )
                yield Reason("two_swarms", cause, remedy), [host, other]
                return


def split_reason(infos: HostInfos) -> str:
    """Say which hosts share a node ID, or which swarms a cluster ID, with the remedy. Only the first case; empty without any."""
    return next((f"{reason.message}. {reason.remedy}" for reason, dummy in identity_reasons(infos)), "")


def describe_states(infos: HostInfos) -> str:
    """List the state of each host, to explain why none of them can be used."""
    return say.join("; ", (f"{host}: " + info.why for host, info in sorted(infos.items()))) or "there is no other host"


def limited_to(hosts: t.Iterable[str], command: str) -> str:
    """Add --limit to a command. It is a single value, so that a notice does not take a host in it for its subject."""
    return say.command(t"{command} {say.literal(say.words(['--limit', ','.join(hosts)]))}")
