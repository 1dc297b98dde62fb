# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts of an inventory form which swarm, which manager speaks for it, and what is said of it. Pure.

Hosts are matched to nodes by node ID, and to swarms by cluster ID, never by host name.
"""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.address import host_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine import releases
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import Reason
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes.rules import demotion_reasons
from ansible_collections.quorate.swarm.plugins.plugin_utils import host_names
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Answers, Info, Json, Plan

#: States of a manager whose swarm has no leader, or none that it knows.
LEADERLESS = ("pending", "quorum_lost", "unsettled")
#: What to do where no manager has a quorum.
RECOVER = "Where the quorum is lost, repair that first (quorate.swarm.recover_quorum)"


@dataclasses.dataclass(frozen=True)
class Swarm:
    """A swarm, and the hosts of a play that are in it."""

    cluster_id: str
    infos: Answers
    host: str | None  #: the manager that speaks for it; None when none has a leader
    problem: str  #: why no operation may change it; empty when one may

    @property
    def view(self) -> Answer:
        """What the manager sees that speaks for it; nothing when there is none."""
        return self.infos[self.host] if self.host else Answer()

    @property
    def through(self) -> Json:
        """That manager, as roles/swarm/tasks/join.yml takes it."""
        return {"host": self.host, "cluster_id": self.cluster_id, "address": self.view.raft_address}


def swarms_of(infos: Answers) -> list[Swarm]:
    """Return the swarms that hosts form. A host that says nothing belongs to the swarm that lists its address."""
    members: dict[str, list[str]] = {}
    for host in sorted(infos):
        if infos[host].cluster_id and infos[host].state != "inactive":
            members.setdefault(infos[host].cluster_id, []).append(host)
    silent = {host: info for host, info in infos.items() if not info.cluster_id}
    swarms = []
    for cluster, hosts in sorted(members.items()):
        nodes = {node.id: node for host in hosts for node in infos[host].nodes}
        known = hosts_of(silent, nodes.values())
        found = {host: infos[host] for host in [*hosts, *sorted({known[node] for node in nodes if node in known})]}
        able = {host: info for host, info in found.items() if info.state == "manager"}
        problem = split_reason(able) if able else unable(found)
        swarms.append(Swarm(cluster, found, speaker(found, cluster), problem))
    return swarms


def quorate_swarms(attempted: str, infos: Answers, *, but: str = "") -> dict[str, Swarm]:
    """Return the swarms that have a quorum, by their IDs, for an operation on their nodes.

    One host may be left out about which the others decide. Raises Refused when there is no such swarm, or a host is not what
    it seems to be.
    """
    problem = split_reason(infos)
    if problem:
        raise Refused(attempted, problem)
    others = {host: info for host, info in infos.items() if host != but}
    found = {swarm.cluster_id: swarm for swarm in swarms_of(others) if swarm.host}
    if not found:
        cause = f"no {'other ' * bool(but)}manager has a quorum ({unable(others)})"
        raise Refused(attempted, cause, RECOVER)
    return found


def strays(infos: Answers, swarms: t.Iterable[Swarm]) -> dict[str, str]:
    """Return the hosts that are in none of these swarms, each with what is wrong about that, or an empty text."""
    found = {host for swarm in swarms for host in swarm.infos}
    return {
        host: "" if info.state in ("worker", "inactive") else f"{info.why}, and no swarm that was found knows it"
        for host, info in sorted(infos.items())
        if host not in found
    }


def hosts_of(infos: Answers, nodes: t.Iterable[Node]) -> dict[str, str]:
    """Return the host of each node, by their IDs: the one that has its ID, else one that says nothing and has its address."""
    by_id: dict[str, str] = {}
    for host in sorted(infos, key=lambda host: (infos[host].state != "manager", host)):
        if infos[host].node_id:
            by_id.setdefault(infos[host].node_id, host)
    silent = [host for host in sorted(infos) if not infos[host].node_id and infos[host].state != "inactive"]
    for node in nodes if silent else ():
        for host in silent:
            if node.id not in by_id and not infos[host].words.isdisjoint({node.hostname, *node.places}):
                by_id[node.id] = host
    return by_id


def speaker(infos: Answers, cluster_id: str) -> str | None:
    """The manager that is believed, and that an operation runs on.

    It is the leader, who knows best who is reachable, else the first by name. Of two leaders, one was cut off and does
    not know it yet: there it is the one that more managers follow, or that reaches more.
    """
    quorums = {
        host: info.get("quorum") or {}
        for host, info in infos.items()
        if info.state == "manager" and info.cluster_id == cluster_id
    }
    votes = collections.Counter(quorum.get("leader") for quorum in quorums.values())

    def rank(host: str) -> tuple[int, int, bool, str]:
        quorum = quorums[host]
        return (-votes[quorum.get("leader")], -quorum.get("reachable", 0), not infos[host].node.get("is_leader"), host)

    return min(quorums, key=rank, default=None)


def identity_reasons(infos: Answers) -> t.Iterator[tuple[Reason, list[str]]]:
    """Why hosts are not what they seem to be, each reason with the hosts: two of one identity, or two swarms of one ID."""
    hosts: dict[str, list[str]] = {}
    for host, info in sorted(infos.items()):
        if info.node_id and info.state != "inactive":
            hosts.setdefault(info.node_id, []).append(host)
    for node_id, same in sorted(hosts.items()):
        if len(same) > 1:
            seen = f"node ID {node_id} is used by more than one host ({', '.join(same)}): a state directory was copied"
            remedy = "Stop docker.socket and docker.service on the copy, and move its state directory away"
            yield Reason("node_id_twice", seen, remedy), same
    managers = [(host, info) for host, info in sorted(infos.items()) if info.state == "manager"]
    for host, info in managers:
        known = {node.id for node in info.nodes}
        for other, stranger in managers:
            if info.cluster_id == stranger.cluster_id and stranger.node_id not in known:
                seen = f"there are two swarms of this cluster ID, one was restored: {host} does not know {other}"
                remedy = (
                    "Decide which one stays, stop docker.socket and docker.service on the managers of the other, and let "
                    "them join with quorate.swarm.rejoin_manager"
                )
                yield Reason("two_swarms", seen, remedy), [host, other]
                return


def split_reason(infos: Answers) -> str:
    """The first such reason, with what to do; empty when hosts are what they seem to be."""
    return next((f"{reason.message}. {reason.remedy}" for reason, dummy in identity_reasons(infos)), "")


def unable(infos: Answers) -> str:
    """Why each of these hosts cannot be asked."""
    return "; ".join(f"{host}: {info.why}" for host, info in sorted(infos.items())) or "there is no other host"


def named(nodes: t.Iterable[Node]) -> list[Json]:
    """The ID and the name of nodes, as the loop of a task takes them."""
    return [{"id": node.id, "name": node.name} for node in nodes]


def is_left_out(node: Node) -> bool:
    """Whether a node is a manager by its role alone. A forced new cluster leaves such entries; one that is ready joins."""
    return node.role == "manager" and not node.manager and node.state != "ready"


def former_nodes(info: Answer, nodes: t.Iterable[Node], *, has_moved: bool = False) -> list[Node]:
    """The nodes that a host was before, and that are out of the quorum and not ready.

    They are the one on its disk, and of those with its host name, managers that a forced new cluster has left out, and
    nodes that are down at its address, or anywhere when it has moved from an address that nobody knows.
    """
    name, address = info.node.get("hostname"), info.node.get("address")

    def was_here(node: Node) -> bool:
        return has_moved or is_left_out(node) or (node.state == "down" and address in node.places)

    return [
        node
        for node in nodes
        if not node.manager
        and node.state != "ready"
        and (node.id == info.node_id or (bool(name) and node.hostname == name and was_here(node)))
    ]


def require_quorum_without(attempted: str, nodes: t.Iterable[Node], leaving: t.Iterable[Node]) -> None:
    """Refuse to demote managers, one after the other, where those that stay would not be a quorum."""
    listed = {node.id: node for node in nodes}
    for node in leaving:
        for reason in demotion_reasons(listed.values(), node):
            raise Refused(attempted, reason.message, f"Nothing was changed. {reason.remedy}")
        del listed[node.id]


def require_joinable(attempted: str, view: Answer, joining: Answer) -> None:
    """Refuse to let a host join as a manager where the others, as one of them sees them, are known to break by that."""
    others = [node for node in view.nodes if node.id != joining.node_id]
    profile = releases.Profile.of(others, snapshot_size=view.disk.get("snapshot_size") or 0)
    releases.require_joinable(attempted, profile)


# -- fencing -----------------------------------------------------------------------------------------------------------


def names_of(host: str, info: Answer, managers: t.Iterable[Info]) -> set[str]:
    """Everything by which an operator may call a host, also as one of the managers of before that has its node or address."""
    words = {host, *info.words}
    was = [manager for manager in managers if manager["id"] == info.node_id or manager["address"] in words]
    return words.union(*((manager["id"], manager["hostname"], manager["address"]) for manager in was)) - {""}


def _runs_no_manager(info: Answer) -> bool:
    """Whether a host is proven to run no manager. A worker that cannot reach its swarm is pending, or in state error."""
    if info.state in ("pending", "error"):
        return info.disk.get("role") == "worker"
    return info.state in ("daemon_down", "inactive", "worker")


def fence_plan(
    infos: Answers,
    *,
    target: str,
    cluster_id: str,
    node_id: str,
    managers: t.Sequence[Info],
    peers: t.Iterable[Info] = (),
    lost: t.Sequence[str],
    variable: str,
    may_stop: bool = False,
) -> dict[str, list[str]]:
    """Decide whether every other manager of a swarm is proven stopped, so that one may lead it alone.

    Two old managers that live on beside the new one are a second swarm with the same cluster ID.

    Args:
        infos: What was said on each host that is, was or should be a manager.
        target: The one that should lead, as the manager C(node_id).
        managers: The managers that are known from before, by an archive for instance: C(id), C(hostname), C(address).
        peers: What was found at their addresses: C(address), C(state).
        lost: What the operator has named as lost for good in C(variable), by any name, address or node ID.
        may_stop: Whether hosts that run as members are going to be stopped, and so are no reason against it.

    Returns:
        C(reasons) (empty when it may begin), C(stopped) (hosts proven stopped or elsewhere), C(running) (hosts to be
        stopped), C(lost) (what was accepted as lost).
    """
    reasons: list[str] = []
    running: list[str] = []
    stopped: list[str] = []
    silent: list[tuple[set[str], str]] = []  # what has to be named as lost by one of these words, and why
    judged = {node_id}
    proven: set[str] = set()
    gone = "if it is switched off for good or wiped, name"
    for host, info in sorted(infos.items()):
        if host == target:
            continue
        words = names_of(host, info, managers)
        judged |= words
        if info.is_silent:
            silent.append((words, f"{host}: {info.why}; {gone} it in {variable}"))
        elif _runs_no_manager(info) or info.cluster_id not in ("", cluster_id):
            stopped.append(host)
            proven |= words
        elif may_stop and info.cluster_id:
            running.append(host)
        else:
            reasons.append(
                f"{host}: its engine runs as a member of swarm {info.cluster_id or 'unknown'} (state {info.state}); "
                "stop docker.socket and docker.service there"
            )
    found = {host_of(peer["address"]): peer["state"] for peer in peers}
    for manager in managers:
        node, name, address = (str(manager[part]) for part in ("id", "hostname", "address"))
        seen = found.get(address, "silent")
        # A machine that was set up anew may bear the name of the one that is cut off, so a name proves nothing of a
        # manager that is silent. One that refuses connections is up, and known by that name.
        if node in judged or seen == "other" or (seen == "closed" and name in proven):
            continue
        how = "does not answer" if seen == "silent" else "refuses connections"
        reason = (
            f"manager {name or node} ({address}) of the swarm {how} and is not a host of this inventory, so nobody can see "
            f"whether it is stopped; {gone} its address in {variable}"
        )
        silent.append(({node, name, address}, reason))
    called = {*infos}.union(*(info.words for info in infos.values()), *(manager.values() for manager in managers))
    lost = host_names.matching(lost, called)
    reasons += [reason for words, reason in silent if words.isdisjoint(lost)]
    accepted = set(lost).intersection(word for words, dummy in silent for word in words)
    if reasons and not called.issuperset(lost):
        strange = ", ".join(sorted(set(lost) - called))
        reasons.append(f"{variable} names {strange}, but no manager has that name")
    return {"reasons": reasons, "stopped": stopped, "running": running, "lost": sorted(accepted)}


# -- what is said ------------------------------------------------------------------------------------------------------


def quorum_words(quorum: Info) -> str:
    """How many managers are reachable, and how many more may fail."""
    return f"{quorum['reachable']} of {quorum['managers']} managers reachable, {quorum['can_lose']} may fail"


def quorum_line(info: Answer) -> str:
    """How the quorum of a swarm is, and what to do about it."""
    if not info.get("quorum"):
        return f"the state of the quorum is unknown: {info.why}"
    reasons = (f"{reason['message']}: {reason['remedy']}" for reason in info["quorum"]["reasons"])
    return ". ".join([quorum_words(info["quorum"]), *reasons])


def outcome_of(infos: Answers, swarms: t.Sequence[Swarm], outcomes: Answers, say: t.Callable[[Answer], str]) -> Plan:
    """Report what became of each swarm, a line a swarm, and fail by those that went wrong, and by hosts in none of them.

    The outcomes are the results of the hosts that acted for the swarms; a good one is put in words by C(say).
    """
    answer = Plan()
    for swarm in swarms:
        outcome = outcomes.get(swarm.host or "", Answer(unreachable=True))
        problem = swarm.problem or outcome.cause
        where = f"swarm {swarm.cluster_id} " + (f"on {swarm.host}" if swarm.host else f"({', '.join(swarm.infos)})")
        answer.lines.append(f"{where}: FAILED: {problem}" if problem else f"{where}: {say(outcome)}")
        answer.failures += answer.lines[-1:] if problem else []
    answer.failures += [f"host {host}: FAILED: {problem}" for host, problem in strays(infos, swarms).items() if problem]
    if not swarms and not answer.failures:
        answer.failures.append("no swarm was found: no host of this play is a manager")
    return answer
