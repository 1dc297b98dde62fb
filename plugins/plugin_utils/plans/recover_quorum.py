# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recover a swarm that has lost its quorum: by managers that come back, else by the survivor that knows the most."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.argspec import DEAD_MAN
from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import majority
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts.startable import CONFIGURATION
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet, host_names, parking
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Answers, Info, Json, Plan, Play, part
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import bring_nodes_back
from ansible_collections.quorate.swarm.plugins.plugin_utils.timeline import Phase, timeline

#: Seconds after which an election has ended that was under way, in most cases.
_ELECTION = 10


def wake(play: Play) -> Plan:
    """Start and unlock the managers that need nothing else, and wait as long as a quorum may come back by itself."""
    infos = play.latest("swarm_managers_group")
    clusters = {info.cluster_id for info in infos.values()} - {""}
    cluster = clusters.pop() if len(clusters) == 1 else ""
    asleep = [
        host for host, info in infos.items() if info.state in ("daemon_down", "inactive", "locked") and info.cluster_id
    ]
    skipped = [] if play.options["bring_back"] else asleep
    answer = bring_nodes_back.rouse(infos, fleet.Swarm(cluster, infos, fleet.speaker(infos, cluster), ""), skip=skipped)
    answer.facts["left_asleep"] = skipped
    if skipped:
        answer.lines.append(f"Will not start or unlock {', '.join(skipped)}: recover_quorum_bring_back is false")
    answer.facts["began"] = play.now
    running = bring_nodes_back.members(infos, cluster, answer.facts["start"])
    is_lost, seconds = quorum_outlook(infos, play.options["lost_managers"])
    seconds = min(seconds, play.options["settle_timeout"]) if is_lost else play.options["settle_timeout"]
    states = {infos[host].state for host in running}
    is_over = is_lost and not seconds and states == {"quorum_lost"}
    if is_over or (not is_lost and states == {"manager"}):
        return answer  # nothing to wait for
    # For half a minute after the loss of the quorum, the leader takes itself for one still, and other engines hang.
    passing = ["manager", "pending", "unsettled"] if is_lost else []
    answer.facts.update(ask=running, seconds=seconds, passing=passing)
    answer.lines.append(f"Will wait up to {seconds} s for a quorum")
    return answer


def quorum_outlook(infos: Answers, lost: t.Iterable[str]) -> tuple[bool, int]:
    """Decide whether, and for how long, it makes sense to wait for a quorum.

    A manager is gone when it is named as lost, or when the host that has its address is in no swarm, or another node.
    No time will bring a quorum back where fewer managers than the majority can still exist. But the managers are those
    that the survivors know, and one that was removed long ago may still be among them. So this is a reason to wait only
    for the end of an election; and none to wait at all where nobody else could vote.

    Returns: whether the quorum is lost for good, false where it cannot be told; and the seconds to wait.
    """
    survivors = _members(infos)
    managers = {node: address for info in survivors.values() for node, address in info.known_managers.items()}
    named = set(lost).union(*(infos[host].words for host in host_names.hosts_named(lost, infos)))

    def is_gone(node_id: str, address: str) -> bool:
        return not named.isdisjoint((node_id, address)) or any(
            info.node_id != node_id and (info.node_id or info.state == "inactive")
            for info in infos.values()
            if address in info.words and not info.is_silent
        )

    left = {node_id for node_id, address in managers.items() if not is_gone(node_id, address)}
    is_one_swarm = len({info.cluster_id for info in survivors.values()}) == 1
    if not is_one_swarm or not managers or len(left) >= majority(len(managers)):
        return False, bring_nodes_back.QUORUM_BACK
    voters = left.union(info.node_id for info in survivors.values())
    return True, _ELECTION if len(voters) > 1 else 0


def _members(infos: Answers) -> dict[str, Answer]:
    """The hosts that are or were managers of a swarm, by name."""
    apart = ("worker", "inactive")
    return {host: info for host, info in sorted(infos.items()) if info.cluster_id and info.state not in apart}


def choose(play: Play) -> Plan:
    """Name the survivor that plan() will choose, so that its raft store can be read for the plan."""
    return Plan(facts=part(plan(play).facts, "survivor", "cluster_id"))


def plan(play: Play) -> Plan:
    """Choose the survivor that is the most advanced, and see that no other manager can be alive beside it.

    What counts as proof of that is in fleet.fence_plan, and explained in docs/fencing.md.

    The facts are C(force_on) (the host on which a new cluster is forced, or empty), C(fenced) (the IDs of the managers that
    it knows), C(stop) (hosts whose engines are stopped before), C(restart_after) (the seconds after which these start by
    themselves), C(with_quorum) (hosts that see a quorum), C(through) (the manager through which the others come back,
    empty in check mode), C(lost) (what the operator has named as lost), C(cluster_id), and C(began), when the run did.
    C(survivor) is C(force_on) also in check mode. C(finish) has the hosts whose restart is completed at the end.
    C(skip_start) has those that stay stopped or locked.
    """
    infos, woken = play.latest("swarm_managers_group"), play.result("wake")
    members = _members(infos)
    clusters = sorted({info.cluster_id for info in members.values()})
    if not clusters:
        raise _refused(f"no host has the state of a swarm: {fleet.unable(infos)}")
    if len(clusters) > 1:
        raise _refused(f"the hosts are of the swarms {', '.join(clusters)}: recover each with a group of its own")
    facts: Json = {"cluster_id": clusters[0], "through": "", "force_on": "", "with_quorum": [], "stop": [], "lost": []}
    interrupted = [host for host, info in members.items() if info.get("stopped_containers")]
    facts.update(began=woken["began"], survivor="", finish=[] if play.check else interrupted)
    facts["skip_start"] = woken.get("left_asleep", [])
    answer = Plan(facts=facts)
    led = [host for host, info in members.items() if info.state == "manager"]
    if led:
        # One that the others have left out is no sign of a cut network: it comes back, or joins anew.
        counted = {manager["id"] for host in led for manager in infos[host]["managers"] or ()}
        cut = [host for host, info in members.items() if info.state in fleet.LEADERLESS and info.node_id in counted]
        if cut:
            seen = f"the swarm has its quorum, which {', '.join(led)} can see and {', '.join(cut)} cannot"
            raise _refused(f"{seen}: repair the network between them, or wait until they have found each other")
        answer.lines.append(f"swarm {clusters[0]} has its quorum, so no new cluster will be forced")
        facts.update(through=fleet.speaker(infos, clusters[0]), with_quorum=led)
        return answer
    # The most advanced goes first: a forced new cluster drops what is behind the commit index, and of two managers of one
    # swarm the one with the higher commit index has everything that the other one has committed.
    survived = {host: info.disk.get("raft") for host, info in members.items() if info.state == "quorum_lost"}
    raft = {host: position for host, position in survived.items() if position}
    ranking = sorted(raft, key=lambda host: [-raft[host][name] for name in ("commit_index", "last_index", "term")])
    if not ranking:
        raise _refused(f"no manager is left on which it could be recovered: {fleet.unable(infos)}")
    host, known = ranking[0], infos[ranking[0]].known_managers
    fence = fleet.fence_plan(
        infos,
        target=host,
        cluster_id=clusters[0],
        node_id=infos[host].node_id,
        managers=[{"id": node, "hostname": "", "address": address} for node, address in known.items()],
        lost=play.options["lost_managers"],
        variable="recover_quorum_lost_managers",
        may_stop=True,
    )
    if fence["reasons"]:
        raise _refused(". ".join(fence["reasons"]))
    _require_startable(infos, fence["running"])
    limit = play.options["swarm_dead_man_timeout"]
    # A recovery that is frozen is killed after three times as long (host/daemon.py), and then undone.
    restart_after = 4 * (DEAD_MAN["dead_man_timeout"]["default"] if limit is None else limit)
    facts.update(stop=fence["running"], restart_after=restart_after, fenced=[*known], lost=fence["lost"])
    facts["survivor"] = host
    facts["skip_start"] = [other for other in facts["skip_start"] if other not in fence["running"]]
    if not play.check:
        facts.update(through=host, force_on=host, finish=sorted({*interrupted, *fence["running"]}))
    answer.lines += [f"{each} has survived, with raft entries up to {raft[each]['commit_index']}" for each in ranking]
    answer.lines += [f"{stopped}: no manager of this swarm runs there" for stopped in fence["stopped"]]
    answer.lines += play.result("preview").get("impact", ())
    answer.intent = _intent(facts, host, joins=play.options["join"])
    if woken["start"] or woken["unlock"]:
        answer.so_far = "Nothing was changed but engines that were started or unlocked."
    return answer


def _require_startable(infos: Answers, hosts: t.Iterable[str]) -> None:
    """Refuse to fence an engine that would stay down. A damaged state is no obstacle, because the recovery replaces it."""
    causes = [
        f"the engine of {host} would not start again: {problem['message']}. {problem['remedy']}"
        for host in hosts
        for problem in infos[host].get("start_problems") or ()
        if problem["kind"] == CONFIGURATION
    ]
    if causes:
        raise _refused("; ".join(causes))


def _refused(cause: str) -> Refused:
    return Refused("recover the quorum", cause, "Nothing was changed but engines that were started or unlocked")


def _intent(facts: Info, host: str, *, joins: bool) -> str:
    text = (
        f"The quorum of swarm {facts['cluster_id']} is lost. The recovery will make {host} its only manager, which knows "
        "the most of those that have survived"
    )
    if facts["stop"]:
        text += f", while the engines of {', '.join(facts['stop'])} are stopped"
    text += ". Then it will bring the managers and workers of the inventory back." if joins else ". No host will join."
    if facts["lost"]:
        text += (
            f" You say that these are lost: {', '.join(facts['lost'])}. Be sure that they are switched off or wiped. "
            "If they only do not answer, they may work on behind a cut network: then there will be two swarms, and "
            "the changes of one of them will be lost."
        )
    return text


def stopped(play: Play) -> Plan:
    """See that the engines of the other survivors are stopped, before a new cluster is forced beside them."""
    stop = play.result("plan")["stop"]
    causes = {host: play.said["stopped"].get(host, Answer(unreachable=True)).cause for host in stop}
    failed = [f"{host} did not stop: {cause}" for host, cause in causes.items() if cause]
    if failed:
        raise _refused("; ".join(failed))
    return Plan(lines=[f"stopped: {', '.join(stop)}"])


def report(play: Play) -> Plan:
    """Say what was there before beside what is there now, and fail where managers are not back."""
    decided = play.result("plan")
    result = next((answer for answer in play.said["result"].values() if "outcome" in answer), Answer())
    answer = bring_nodes_back.outcome(play, before=result.get("inventory"), lost=play.options["lost_managers"])
    answer.failures += [f"{host}: {ready.cause}." for host, ready in play.said["ready"].items() if ready.get("failed")]
    phases = [Phase("wait for a quorum and plan", decided["began"])]
    if result:
        phases.append(Phase("recover", decided["decided_at"], result.get("steps") or ()))
    phases += [Phase(title, began) for title, began in bring_nodes_back.timeline(play)]
    answer.lines += timeline(phases, play.now)
    answer.stats = {"good": not answer.failures, "host": decided["through"], "recovered": bool(result.get("changed"))}
    answer.stats.update(part(decided, "cluster_id", "lost"), parked=parking.still_parked(play))
    return answer
