# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring the managers and workers of an inventory back into their swarm: the phases of roles/swarm/tasks/bring_nodes_back.yml.

C(restore) and C(recover_quorum) end with them as well.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.workload import Workloads
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import delegation, fleet, host_names, joining, parking
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Answers, Info, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import SITE_PREFIX, workloads_of

#: States of a host that takes part in no quorum, or cannot be asked.
APART = ("inactive", "daemon_down", "worker", "unreachable", "failed")
#: Seconds to wait for a quorum that may come back: an election takes up to 30, also after a power cut.
QUORUM_BACK = 60
#: The default of worker_timeout. Workers took up to 25 s to reconnect.
WORKERS = 90
#: Seconds in which a manager that is reachable has registered as a node as well.
_REGISTERED = 20
#: Above this number, workers that are ready and active share one line of the report.
_LISTED_WORKERS = 3


def wake(play: Play) -> Plan:
    """Start and unlock the hosts that need nothing else, and wait for managers that come back by themselves."""
    infos = play.everybody()
    swarm = _swarm(play, infos, with_quorum=False)
    skipped = [*_left_alone(play), *host_names.hosts_named(play.options["skip_start"], infos)]
    if not play.options["join"]:
        skipped += [host for host, info in infos.items() if info.state != "locked"]
    answer = rouse(infos, swarm, skip=skipped)
    running = members(infos, swarm.cluster_id, answer.facts["start"])
    if swarm.host:
        away = [node.id for node in swarm.view.nodes if node.role == "manager" and not node.is_reachable]
        awaited = [
            infos[host].node_id
            for host in running
            if host not in _left_alone(play)
            and infos[host].node_id in away
            and joining.can_reconnect(infos[host], swarm.view)
        ]
        if awaited:
            seconds, goal = play.options["return_timeout"], _reconnecting(infos, awaited)
            answer.lines.append(f"Will wait up to {seconds} s for {goal}")
            answer.facts.update(ask=[swarm.host], awaited=awaited, seconds=seconds, goal=goal)
    else:
        answer.lines.append(f"Will wait up to {QUORUM_BACK} s for a quorum")
        answer.facts.update(ask=running, seconds=QUORUM_BACK)
    if play.check:
        answer.facts["seconds"] = 0
    return answer


def _left_alone(play: Play) -> list[str]:
    """The hosts of bring_nodes_back_lost_managers."""
    return host_names.hosts_named(play.options["lost_managers"], play.latest("swarm_managers_group"))


def _reconnecting(infos: Answers, node_ids: t.Container[str]) -> str:
    """What a wait is for, in the name of its task. Inventory names only: Ansible must not template text from a host."""
    return f"{', '.join(host for host, info in infos.items() if info.node_id in node_ids) or 'nodes'} to reconnect"


def rouse(infos: Answers, swarm: fleet.Swarm, *, skip: t.Container[str] = ()) -> Plan:
    """Return the hosts of a swarm that only have to C(start) their engines, or to C(unlock) their managers.

    An engine is not started with the state of a manager that the others have left out, because it may know more than
    they do, as after a restore, and disturb them. Where no manager runs that could say so, all are started.
    """
    running = [host for host in members(infos, swarm.cluster_id) if infos[host].state != "locked"]
    known = _members_of_quorum(infos, swarm)
    start: dict[str, str] = {}
    unlock: list[str] = []
    answer = Plan(facts={"cluster_id": swarm.cluster_id, "start": start, "unlock": unlock})
    answer.facts.update(ask=[], awaited=[], seconds=0, passing=[], goal="a quorum")
    for host, info in infos.items():
        if host in skip or not swarm.cluster_id or info.disk.get("cluster_id") != swarm.cluster_id:
            continue
        is_worker = info.disk.get("role") == "worker"
        if info.state in ("daemon_down", "inactive") and (is_worker or not running or info.node_id in known):
            # One in no swarm with the state of one is what a killed recovery leaves. It finds its swarm when it starts.
            start[host] = "restarted" if info.state == "inactive" else "started"
            answer.lines.append(f"Will start the engine of {host} ({info.why})")
        if info.state == "locked" or (host in start and info.disk.get("key") == "sealed" and not is_worker):
            unlock.append(host)
            answer.lines.append(f"Will unlock {host}, if a key fits")
    return answer


def members(infos: Answers, cluster_id: str, started: t.Container[str] = ()) -> list[str]:
    """The hosts that run as managers of a swarm, or are about to, because they are started.

    A worker that finds no manager is C(pending) or in C(error), like a manager. Its certificate tells them apart.
    """
    return [
        host
        for host, info in infos.items()
        if info.cluster_id == cluster_id != "" and (info.state not in APART or host in started) and not _is_worker(info)
    ]


def _is_worker(info: Answer) -> bool:
    """Whether a host has the certificate of a worker, and its engine does not claim to be a manager."""
    return info.disk.get("role") == "worker" and info.state not in ("manager", "quorum_lost")


def _members_of_quorum(infos: Answers, swarm: fleet.Swarm) -> set[str]:
    """The managers that count for the quorum, by their node IDs, and those left out that know no more than these."""
    if not swarm.host:
        return {node for info in infos.values() if info.cluster_id == swarm.cluster_id for node in info.known_managers}
    last = {host: (info.disk.get("raft") or {}).get("last_index") or 0 for host, info in infos.items()}
    behind = {infos[host].node_id for host in infos if 0 < last[host] <= last[swarm.host]}
    return behind.union(manager["id"] for manager in swarm.view["managers"])


def managers(play: Play) -> Plan:
    """Let those hosts join as managers that are none, one after the other.

    A member of the quorum is left alone, reachable or not, because to take it out costs the others a vote. So is a host
    of another swarm, and a worker that is ready.
    """
    swarm = _swarm(play, play.everybody())
    answer = _joining(play, "manager", swarm.through, swarm.view)
    taken = {node for step in answer.facts["joining"].values() for node in step["replaces"]}
    gone = [node for node in swarm.view.nodes if fleet.is_left_out(node) and node.id not in taken]
    if answer.facts["kept_out"]:
        gone = []  # one that joins later gets the labels of its entry
    workloads = workloads_of(play, swarm.view, play.everybody().values())
    for node in list(gone):
        if not play.options["join"] and _is_constrained_to(workloads, node):
            answer.lines.append(f"Will keep the entry of {node.name} for a later join: services need its labels or ID")
            gone.remove(node)
            continue
        impact = joining.impact_on_unparked(workloads, [node.id], Event.DRAIN)
        refusal = impact.refusal(f"remove the entry of {node.name}", prefix=SITE_PREFIX)
        answer.lines += [str(refusal)] if refusal else impact.lines()
        if refusal:
            gone.remove(node)
    answer.lines += [f"Will remove the entry of {node.name}, which is no longer a manager" for node in gone]
    answer.facts.update(gone=fleet.named(gone))
    return answer


def _is_constrained_to(workloads: Workloads, node: Node) -> bool:
    """Whether a placement constraint names the ID or a label of a node. A successor only gets them from its entry."""
    names = [node.id, *(f"node.labels.{label}" for label in node.labels)]
    placements = (service["Spec"]["TaskTemplate"].get("Placement") or {} for service in workloads.services)
    return any(
        name in rule for placement in placements for rule in placement.get("Constraints") or () for name in names
    )


def wait(play: Play) -> Plan:
    """Choose the nodes that get time to reconnect by themselves: C(awaited), for up to C(patience) seconds."""
    swarm = _swarm(play, play.everybody())
    away = {node.id: node for node in swarm.view.nodes if node.state != "ready"}
    answer, workers = Plan(), []
    for host, info in play.latest("swarm_workers_group").items():
        if info.node_id not in away or (info.state == "daemon_down" and not play.options["join"]):
            continue
        if joining.can_reconnect(info, swarm.view):
            workers.append(away[info.node_id])
        else:
            answer.lines.append(f"Will not wait for {host}: it trusts another root CA, and has to join again")
    awaited = [*workers, *(node for node in away.values() if node.is_reachable)]
    patience = play.options["swarm_wait_timeout"] or (WORKERS if workers else _REGISTERED)
    if workers and play.options["worker_timeout"] != WORKERS:
        patience = play.options["worker_timeout"]
    if awaited:
        answer.lines.append(f"Will wait up to {patience} s for {', '.join(node.name for node in awaited)} to reconnect")
    answer.facts.update(awaited=[node.id for node in awaited], patience=patience)
    answer.facts["goal"] = _reconnecting(play.everybody(), answer.facts["awaited"])
    return answer


def workers(play: Play) -> Plan:
    """Let those workers join again that have not found the managers by themselves.

    Facts: C(leader), one that steps down first, and C(steps_down_on), the manager that lets it. A node that registers in the moment
    in which the swarm gets its quorum back is taken for down for good, until there is another leader
    (docs/how_swarm_behaves.md, Loss of the quorum). C(expected) are the nodes that should be ready in the end.
    """
    through = play.result("managers")["through"]
    waited = play.said["back"].get(through["host"]) or Answer()
    back = waited.nodes
    view = waited if back else play.everybody()[through["host"]]
    answer = _joining(play, "worker", through, view)
    answer.facts["expected"] = [node.id for node in view.nodes if node.is_back or node.is_reachable]
    stuck = [node.name for node in back if node.state == "down" and node.is_reachable]
    leader = next((node.id for node in back if node.manager and node.manager.leader), "")
    managers = play.latest("swarm_managers_group").items()
    others = [host for host, info in managers if info.state == "manager" and info.node_id != leader]
    answer.facts.update(leader="", steps_down_on="", wait_began=play.result("wait").get("decided_at"))
    if stuck and others:
        answer.lines.append(
            f"Will make the leader step down: it reaches {', '.join(stuck)}, but reports the state Down"
        )
        answer.facts.update(leader=leader, steps_down_on=others[0])
    return answer


def _joining(play: Play, role: str, through: Info, view: Answer) -> Plan:
    """What each host does that should have a role and joins, for roles/swarm/tasks/join.yml, and why others may not join."""
    answer = Plan(facts={"joining": {}, "holds": [], "kept_out": {}, "through": through, "not_joined": []})
    play = _with_known(play)
    left_alone, removed = _left_alone(play), play.options["former"]
    answer.facts["excused"] = [*left_alone, *host_names.hosts_named(play.options["skip_start"], play.everybody())]
    if not play.options["join"]:
        answer.facts["excused"] = list(play.everybody())
    nodes = view.nodes
    by_id = {node.id: node for node in nodes}
    for host, info in play.latest(f"swarm_{role}s_group").items():
        if host not in play.hosts:
            answer.lines.append(f"{host}: {info.why}")
        if host in left_alone or info.is_silent or info.cluster_id not in ("", through["cluster_id"]):
            continue
        node, former = by_id.get(info.node_id), fleet.former_nodes(info, nodes) or _wiped_workers(info, nodes)
        is_settled = node is not None and (node.manager is not None or node.state == "ready")
        is_unfinished = (
            former or joining.unfinished_rejoin(info, through["cluster_id"]) or joining.predecessor(info, view, removed)
        )
        if is_settled and not (is_unfinished and info.state == role):
            continue
        if not play.options["join"]:
            answer.facts["not_joined"] += [] if is_settled else [host]
            continue
        try:
            if role == "manager" and not is_settled:
                fleet.require_joinable(f"let {host} join", play.everybody()[through["host"]], info)
            rejoin = not is_settled and info.state != "inactive"
            address = play.address_of(host)
            join = joining.plan_join(
                play, host, view, former, rejoin=rejoin, address=address, attempted=f"let {host} join", removed=removed
            )
        except Refused as error:
            answer.facts["kept_out"][host] = str(error).rstrip(".")
            answer.lines.append(f"{host}: {error}")
            continue
        answer.facts["joining"][host] = join.step
        answer.facts["holds"] += join.holds
        found = "it does not find the managers" if info.cluster_id and info.state != "daemon_down" else info.why
        answer.lines.append(
            f"{host} will get the labels and the availability that it had"
            if is_settled
            else f"Will join {host} as a {role} ({found})"
        )
        answer.lines += join.lines
    return answer


def _with_known(play: Play) -> Play:
    """Use bring_nodes_back_known for the hosts that were in no swarm and have not answered now."""
    known = {
        host: play.options["known"][host]
        for host, info in play.infos.items()
        if info.is_silent and play.options["known"].get(host, {}).get("state") == "inactive"
    }
    return dataclasses.replace(play, said={**play.said, "info": {**play.infos, **known}}) if known else play


def _wiped_workers(info: Answer, nodes: t.Iterable[Node]) -> list[Node]:
    """The absent workers with the name and address of a host that has lost its swarm state, and with it its node ID."""
    if info.node_id:
        return []
    names = {info.node["hostname"]} if info.node.get("hostname") else info.words  # a stopped engine reports none
    absent = [node for node in nodes if node.role == "worker" and node.state != "ready" and not node.manager]
    return [node for node in absent if node.hostname in names and node.address in info.words]


def storage(play: Play) -> Plan:
    """The phase of roles/swarm/tasks/storage.yml."""
    return parking.collect_storage(play)


def timeline(play: Play) -> list[tuple[str, float]]:
    """The phases that have run, each with the controller's time at which it began."""
    phases = [
        ("start and unlock nodes", play.result("wake").get("decided_at")),
        ("join managers", play.result("managers").get("decided_at")),
        ("wait for nodes to reconnect", play.result("workers").get("wait_began")),
        ("join workers", play.result("workers").get("decided_at")),
    ]
    if play.result("unparked"):
        phases.append(("start tasks on their data", play.result("hosts").get("decided_at")))
    return [(name, began) for name, began in phases if began is not None]


def report(play: Play) -> Plan:
    """The report of the role bring_nodes_back itself."""
    return outcome(play, before=play.options["before"])


def outcome(play: Play, *, before: Info | None = None, lost: t.Iterable[str] = ()) -> Plan:
    """Report how the swarm stands, beside what it had before, if that is known, and fail where managers are missing.

    Those are not missed that the operator has named as lost for good.
    """
    host = play.result("managers")["through"]["host"]
    swarm = play.said["after"].get(host, Answer(unreachable=True))
    if not swarm.nodes:
        return Plan(failures=[f"The swarm could not be looked at in the end: {host}: {swarm.why}. Run again."])
    answer, missing = Plan(lines=stand(swarm, before)), []
    decided, left_out = play.result("managers"), []
    excused = set(decided.get("excused", ())) - {*decided["joining"], *decided.get("kept_out", ())}
    for host, info in play.latest("swarm_managers_group").items():
        reason = "" if play.check else _missing(play, host, info, swarm.nodes)
        names = fleet.names_of(host, info, (before or {}).get("nodes", ()))
        if reason and info.is_silent and names.intersection(host_names.matching(lost, names)):
            answer.lines.append(
                f"{host} is lost, as you say: set up a new host in its place and run again, or take it out of the inventory"
            )
        elif reason and host in excused:
            left_out.append(host)
        elif reason:
            missing.append(f"{host}: {reason}")
    left_out += play.result("workers").get("not_joined", ())
    if left_out:
        answer.lines.append(
            f"Left out as requested: {', '.join(left_out)}. "
            "To bring them back, run: ansible-playbook quorate.swarm.bring_nodes_back"
        )
    lines, failures = joining.outcome(play)
    answer.lines += lines
    answer.failures += [*failures, *_missing_workers(play)]
    answer.lines += parking.report_lines(play)
    if missing:
        answer.failures.append(
            f"The swarm works, but not all of its managers are back: {'; '.join(missing)}. Repair these hosts, or set "
            "up new ones in their place, and run the same command again: it joins them. Take those that will never "
            f"come back out of the group {play.options['swarm_managers_group']}."
        )
    return answer


def _missing_workers(play: Play) -> list[str]:
    """A failure for each worker that had to join again and has not."""
    decided = play.result("workers")
    causes = {host: play.said["joined"].get(host, Answer()).cause for host in decided.get("joining", ())}
    causes.update(decided.get("kept_out", {}))
    return [f"The swarm works, but the worker {host} is not back: {cause}." for host, cause in causes.items() if cause]


def _missing(play: Play, host: str, info: Answer, nodes: t.Sequence[Node]) -> str:
    """Why a host that should be a manager is none; empty when it is one."""
    decided = play.result("managers")
    joined = play.said["joined"].get(host, Answer()) if host in decided["joining"] else Answer()
    node = next((node for node in nodes if node.id == (joined.get("node_id") or info.node_id)), None)
    # One that Ansible does not reach may be a good manager all the same.
    places = {place for node in nodes if node.is_reachable for place in node.places}
    if (node and node.is_reachable) or (info.is_silent and not info.words.isdisjoint(places)):
        return ""
    told = f"its node has no part in the quorum ({node.role}, {node.state})" if node else "it is in another swarm"
    return joined.cause or decided["kept_out"].get(host) or (info.why if info.is_silent and not node else told)


def stand(swarm: Answer, before: Info | None) -> list[str]:
    """How a swarm stands, what was there before beside what is there now."""
    lines = [f"swarm {swarm.cluster_id}, autolock {'on' if swarm['cluster']['autolock'] else 'off'}"]
    for kind in ("services", "networks", "secrets", "configs"):
        now = {entry["id"]: entry["name"] for entry in swarm[kind]}
        if not before or kind not in before:
            lines.append(f"{kind}: {len(now)} ({', '.join(sorted(now.values())) or 'none'})")
            continue
        then = {entry["id"]: entry["name"] for entry in before[kind]}
        missing, added = (sorted(one[key] for key in one.keys() - other) for one, other in ((then, now), (now, then)))
        parts = [f"missing: {', '.join(missing)}"] * bool(missing) + [f"added since: {', '.join(added)}"] * bool(added)
        lines.append(f"{kind}: before {len(then)}, now {len(now)}: {' '.join(parts) or 'IDs equal'}")
    usual = {
        node.id for node in swarm.nodes if (node.role, node.state, node.availability) == ("worker", "ready", "active")
    }
    counted = usual if len(usual) > _LISTED_WORKERS else set()
    for node in sorted(swarm.nodes, key=lambda node: (node.role, node.hostname)):
        if node.id in counted:
            continue
        manager = node.manager
        part = f", {'leader' if manager.leader else manager.reachability} at {manager.address}" if manager else ""
        lines.append(f"{node.role} {node.name}: {node.state}, {node.availability}{part}")
    if counted:
        lines.append(f"{len(counted)} workers: ready, active")
    return [*lines, f"quorum: {fleet.quorum_line(swarm)}"]


def _seen_from_play(play: Play, swarm: fleet.Swarm) -> fleet.Swarm:
    """The swarm, with a manager that runs tasks of its own as the one that is asked."""
    in_play = {host: info for host, info in swarm.infos.items() if host not in delegation.delegates_of(play)}
    return dataclasses.replace(swarm, host=fleet.speaker(in_play, swarm.cluster_id))


def _swarm(play: Play, infos: Answers, *, with_quorum: bool = True) -> fleet.Swarm:
    """The swarm that hosts come back to. Raises Refused when that is not certain."""
    attempted, wanted = "bring nodes back", play.options["host"]
    if delegation.delegates_of(play):
        wanted = wanted or play.hosts[0]
    swarms = [_seen_from_play(play, swarm) for swarm in fleet.swarms_of(infos) if not wanted or wanted in swarm.infos]
    found = [swarm for swarm in swarms if swarm.host] or ([] if with_quorum else swarms)
    if not found:
        cause = f"no manager has a quorum ({fleet.unable(play.latest('swarm_managers_group'))})"
        raise Refused(attempted, cause, "Recover it with quorate.swarm.recover_quorum, or restore a backup")
    if len(found) > 1:
        named = "; ".join(f"{swarm.cluster_id}: {', '.join(swarm.infos)}" for swarm in found)
        remedy = "Set bring_nodes_back_host to a manager of the one that is meant"
        raise Refused(attempted, f"the hosts are in {len(found)} swarms ({named})", remedy)
    if found[0].host and found[0].problem:
        raise Refused(attempted, found[0].problem)
    return found[0]
