# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the health of every swarm, and decide what is done about managers that are not reached.

All managers are asked, because a leader that was cut off shows a healthy swarm for some seconds.
"""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.quorum import majority
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.expectation import unmet_expectations
from ansible_collections.quorate.swarm.plugins.plugin_utils.findings import (
    DOUBTS,
    SEVERITIES,
    Scene,
    findings,
    newest_archive,
    reaches_back_to,
    start_obstacles,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.metrics import metrics_of_health
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Answers, Info, Json, Plan, Play, part
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import SITE_PREFIX, shared_volumes, workloads_of

#: What has no place in the statistics of a workflow, because it can be long.
_LONG = ("nodes", "services", "archives", "unlock_keys", "profile")
#: Seconds before managers that disagree are asked again. A leader that was cut off notices it after 14.
_ELECTION = 15
#: How each remedy is called when it is done.
_DONE = {"restart": "restarted", "reboot": "rebooted", "replace": "replaced"}


def plan(play: Play) -> Plan:
    """Say which hosts are asked what next.

    As facts: C(again), those whose managers do not agree yet, and C(awaited), the nodes for which they wait then;
    C(archives); and C(escrow), with the ID of the swarm whose unlock key each host looks at. C(more) is whether there is
    any but for the archives. With C(again) come C(pause) and C(settle_timeout), the seconds to wait before and while asking.
    """
    unmet_expectations({}, play.options["swarm_expect"])  # what makes no sense is an error before anything is done
    able = {host: info for host, info in play.infos.items() if not info.is_silent}
    managers = [host for host, info in able.items() if "worker" not in (info.state, info.disk.get("role"))]
    archives = managers if not play.options["archives_on"] else play.hosts[:1]
    answer = Plan(facts={"again": [], "awaited": [], "archives": archives, "escrow": {}})
    for swarm in fleet.swarms_of(play.infos):
        doubts = [*_disagreements(swarm), *_in_transit(swarm)] if play.options["settle_timeout"] > 0 else []
        asked = [host for host in swarm.infos if host in able]
        if doubts:
            answer.lines.append(f"swarm {swarm.cluster_id} will be asked again: {'; '.join(doubts)}")
            answer.facts["again"] += asked
            running = ("manager", *fleet.LEADERLESS)
            answer.facts["awaited"] += [able[host].node_id for host in asked if able[host].state in running]
        if play.has_escrow:
            speakers = asked if doubts else [swarm.host] if swarm.host else []
            answer.facts["escrow"].update(dict.fromkeys(speakers, swarm.cluster_id))
    if answer.facts["again"]:
        pause = min(_ELECTION, play.options["settle_timeout"])
        answer.facts.update(pause=pause, settle_timeout=play.options["settle_timeout"] - pause)
    answer.facts["more"] = bool(answer.facts["again"] or answer.facts["escrow"])
    return answer


def _picture(info: Answer) -> tuple[str | None, set[str]]:
    """What a manager sees of the quorum: the leader, and who is reachable."""
    return info["quorum"]["leader"], {node.id for node in info.nodes if node.is_reachable}


def _disagreements(swarm: fleet.Swarm) -> list[str]:
    """Why the managers do not see the same swarm, though all that is wrong with it may have been seen by one."""
    if swarm.host is None:
        return []
    leader, reachable = _picture(swarm.view)
    reasons = []
    for host, info in sorted(swarm.infos.items()):
        if info.state == "manager" and _picture(info) != (leader, reachable):
            reasons.append(f"{host} sees another leader, or others reachable, than {swarm.view.node.get('hostname')}")
        elif info.state == "manager" and info.node_id not in reachable:
            reasons.append(f"{host} answers as a manager, and the others do not reach it")
        elif info.state in fleet.LEADERLESS and info.node_id in reachable:
            reasons.append(f"{host}: {info.why}, and the others reach it")
    return reasons


def _in_transit(swarm: fleet.Swarm) -> list[str]:
    """What passes by itself: nodes are in state unknown after each change of leader, and down just after a start."""
    if swarm.host is not None:
        unknown = [node.hostname or node.id for node in swarm.view.nodes if node.state == "unknown"]
        reasons = [f"the state of {', '.join(unknown)} is not known"] if unknown else []
        down = [node for node in swarm.view.nodes if node.state == "down" and node.is_reachable]
        return [*reasons, *(f"{node.hostname or node.id} is reachable, but down" for node in down)]
    running = {host: info for host, info in sorted(swarm.infos.items()) if info.state in fleet.LEADERLESS}
    managers = max((len(info.known_managers) for info in running.values()), default=0)
    undecided = any(info.state != "quorum_lost" for info in running.values())
    # As many as the majority run: they are about to have a leader, or to say why they cannot reach one another.
    waiting = undecided or len(running) >= majority(managers)
    return [f"{host}: {info.why}" for host, info in running.items() if waiting]


def _latest(play: Play) -> Answers:
    return {**play.infos, **{host: play.said["again"][host] for host in play.result("plan")["again"]}}


def _stray(host: str, info: Answer, problem: str) -> Json:
    """A host that is in no known swarm. A damaged certificate may be the reason for that."""
    if info.state != "inactive" and start_obstacles(info):
        problem = f"{problem or info.why}. Its engine would fail at the next start: {start_obstacles(info)}"
    return {"host": host, "state": info.state, "problem": problem}


def judge(play: Play) -> Plan:
    """Make one verdict a swarm.

    As facts: C(swarms), each with its findings and what a report shows of it; C(others), hosts in none of them, with
    C(host), C(state) and C(problem); C(worst), the worst severity, or None; C(unsettled), why the verdict may change by
    itself; and C(metrics), for a site that wants them.
    """
    infos = _latest(play)
    archives = collections.defaultdict(list)
    for answer in play.said.get("archives", {}).values():
        for archive in answer.get("archives") or ():
            archives[archive["manifest"] and archive["manifest"]["cluster"]["id"]].append(archive)
    keys, found, swarms = play.said.get("key", {}), fleet.swarms_of(infos), []
    for swarm in found:
        answers = [keys[host] for host in swarm.infos if host in keys]
        key = next((answer for answer in answers if "escrow" in answer), (answers or [Answer()])[0])
        seen = [*archives[swarm.cluster_id], *archives[None]]
        swarms.append(_verdict(Scene(play, swarm, _disagreements(swarm), seen, key if play.has_escrow else None)))
    strays = fleet.strays(infos, found).items()
    others = [_stray(host, infos[host], problem) for host, problem in strays]
    severities = [swarm["worst"] for swarm in swarms if swarm["worst"]]
    if not swarms or any(other["problem"] for other in others):
        severities.append("error")
    facts = {"swarms": swarms, "others": others, "worst": min(severities, key=SEVERITIES.index, default=None)}
    facts["unsettled"] = [reason for swarm in found for reason in (*_disagreements(swarm), *_in_transit(swarm))]
    wanted = play.options["swarm_metrics_directory"]
    facts["metrics"] = [metrics_of_health(swarm, play.now) for swarm in swarms] if wanted else []
    return Plan(facts=facts)


def _verdict(scene: Scene) -> Json:
    """A swarm with its findings, and with what a report and a monitoring system want."""
    view, found = scene.swarm.view, findings(scene)
    cluster = view.get("cluster") or {}
    newest = newest_archive(scene.archives, scene.swarm.cluster_id, scene.play.now)
    count = collections.Counter(finding.severity for finding in found)
    parts = [f"{count[each]} {each}{'s' * (count[each] > 1)}" for each in SEVERITIES[:2] if count[each]]
    leader = next((scene.name_of(node) for node in scene.nodes if node.manager and node.manager.leader), "none")
    state = f"{fleet.quorum_words(view['quorum'])}, leader {leader}" if scene.swarm.host else "no leader"
    managers = {node.id: scene.hosts.get(node.id, "") for node in scene.nodes if node.manager}
    return {
        "cluster_id": scene.swarm.cluster_id,
        "host": scene.swarm.host,
        "hosts": sorted(scene.swarm.infos),
        "worst": found[0].severity if found else None,
        "findings": [finding.as_dict(scene.swarm.cluster_id) for finding in found],
        "summary": f"swarm {scene.swarm.cluster_id}: {', '.join(parts) or 'healthy'}; {state}",
        "quorum": view.get("quorum"),
        "autolock": cluster.get("autolock"),
        "root_ca_issued": cluster.get("root_ca_issued"),
        "root_ca_expires": cluster.get("root_ca_expires"),
        "reaches_back_to": reaches_back_to(scene.archives, scene.swarm.cluster_id, scene.play.now),
        "newest_archive": newest and {**part(newest, "path", "size"), "created": newest["manifest"]["created"]},
        "members": [_member(scene, node_id, host) for node_id, host in sorted({**scene.hosts, **managers}.items())],
        "nodes": view.get("nodes") or [],
        "services": view.get("services") or [],
        "services_below": sum(finding.id == "service_below_replicas" for finding in found),
        "profile": dataclasses.asdict(scene.profile),
        "archives": [archive for archive in scene.archives if archive["manifest"]],
        "unlock_keys": (scene.key or {}).get("escrow") or [],
    }


def _member(scene: Scene, node_id: str, host: str) -> Json:
    """A manager of a swarm, or a host that was asked, whose name may be unknown."""
    node = next((node for node in scene.nodes if node.id == node_id), None)
    info = scene.swarm.infos.get(host, Answer())
    return {
        "node_id": node_id,
        "host": host,
        "hostname": node.hostname if node else info.node.get("hostname") or "",
        "state": info.state if info else None,
        "is_manager": node.manager is not None if node else info.disk.get("role") == "manager",
        "reachable": bool(node and node.is_reachable),
        "leader": bool(node and node.manager and node.manager.leader),
        "availability": node.availability if node else None,
        "zone": node.labels.get(scene.options["swarm_zone_label"]) if node else None,
        "engine_version": node.engine_version if node else None,
        "state_size": info.disk.get("size"),
        **part(info.disk, "certificate_expires", "free", "snapshot_size"),
        "raft_index": (info.disk.get("raft") or {}).get("commit_index"),
    }


def report(play: Play) -> Plan:
    """Report how each swarm is, and fail by the severity that the operator has chosen. Facts: those of judge()."""
    result = play.result("result")
    fatal = {"never": (), "warning": SEVERITIES[:2]}.get(play.options["fail_on"], SEVERITIES[:1])
    answer = Plan()
    for swarm in result["swarms"]:
        answer.lines.append(swarm["summary"])
        if swarm["reaches_back_to"]:
            until = swarm["newest_archive"]["created"]
            answer.lines.append(f"  A restore can go back to any moment from {swarm['reaches_back_to']} to {until}.")
        for finding in swarm["findings"]:
            text = f"{finding['id']} ({finding['object']}): {finding['what']}. {finding['remedy']}."
            answer.lines.append(f"  {finding['severity'].upper()} {text}")
            if finding["severity"] in fatal:
                answer.failures.append(f"swarm {swarm['cluster_id']}: {text}")
    problems = [f"host {other['host']}: {other['problem']}" for other in result["others"] if other["problem"]]
    if not result["swarms"] and not problems:
        problems = ["no swarm was found: no host of this play is a manager"]
    answer.lines += [f"ERROR {problem}" for problem in problems]
    calm = [other for other in result["others"] if not other["problem"]]
    answer.lines += [f"host {other['host']}: nothing to judge, {Answer(other).why}" for other in calm]
    answer.failures += problems if fatal else []
    answer.facts = part(result, "swarms", "others", "worst", "unsettled", "metrics")
    answer.stats = {
        "swarms": [_statistic(swarm) for swarm in result["swarms"]],
        **part(result, "worst", "others", "unsettled"),
        "lines": answer.lines,
        "failures": answer.failures,
    }
    return answer


def _statistic(swarm: Info) -> Json:
    """A swarm without its long lists, with nodes and services as counts."""
    return {
        **{name: value for name, value in swarm.items() if name not in _LONG},
        "nodes": dict(collections.Counter(node["state"] for node in swarm["nodes"])),
        "services": len(swarm["services"]),
    }


def remedy(play: Play) -> Plan:
    """Give the manager that speaks for each swarm the managers that it brings back or replaces, one after the other.

    Nothing is done in a swarm without a leader, or whose managers do not agree. A reachable manager is restarted only
    if the swarm lists it as down.
    """
    how, answer, infos = play.options["remedy"], Plan(), _latest(play)
    for swarm in play.result("result")["swarms"]:
        if swarm["host"]:
            _plan_remedies(play, swarm, infos, answer)
    names = [step["name"] for steps in answer.steps.values() for step in steps]
    if names:
        answer.intent = f"{', '.join(names)} will be {_DONE[how]}."
    if play.check:
        answer.steps = {}
    return answer


def _plan_remedies(play: Play, swarm: Info, infos: Answers, answer: Plan) -> None:
    """Add the steps for one swarm to the plan, with what each will do to the applications."""
    how = play.options["remedy"]
    workloads = workloads_of(play, infos[swarm["host"]], infos.values())
    taken: set[str] = set()
    for member in _in_need(swarm, how):
        host, node = member["host"], member["node_id"]
        name = host or f"{member['hostname']} ({node})"
        replacement = _replacement(swarm["nodes"], node, taken) if how == "replace" else ""
        impact = impact_of(workloads, [node], Event.DRAIN if how == "replace" else Event.RESTART)
        refusal = impact.refusal(f"{how} {name}", prefix=SITE_PREFIX)
        problem = _problem(swarm, member, infos.get(host), how, replacement)
        if refusal and not problem:
            problem = f"{refusal.cause}. {refusal.remedy}"
        if problem:
            answer.lines.append(f"{name} will not be {_DONE[how]}: {problem}")
            continue
        taken.add(replacement)
        answer.lines += impact.lines()
        if member["reachable"] and not swarm["quorum"]["can_lose"]:
            answer.lines.append(f"The swarm will have no quorum while {name} restarts")
        command = play.variables.get(host, {}).get("health_reboot_command") or play.options["reboot_command"]
        step = {
            "name": name,
            "node_id": node,
            "host": host,
            "replacement": replacement,
            "reboot_command": command,
            "answers": not Answer(state=member["state"]).is_silent,
            "seconds": play.options["swarm_wait_timeout"] or 180,
            "holds": how != "replace" and bool(impact.effects),
            "shared_volumes": shared_volumes(workloads, node),
        }
        answer.steps.setdefault(swarm["host"], []).append(step)


def _in_need(swarm: Info, how: str) -> list[Info]:
    """The managers that a remedy is for: the unreachable ones, and for a restart also those that stay down."""
    down = {finding["object"] for finding in swarm["findings"] if finding["id"] == "manager_stays_down"}
    managers = [member for member in swarm["members"] if member["is_manager"]]
    unreachable = [member for member in managers if not member["reachable"]]
    return [*unreachable, *(member for member in managers if how == "restart" and member["host"] in down)]


def _problem(swarm: Info, member: Info, info: Answer | None, how: str, replacement: str) -> str:
    """Why nothing may be done about a manager; empty when something may."""
    doubt = sorted({finding["id"] for finding in swarm["findings"]}.intersection(DOUBTS))
    if doubt:
        return f"the state of its swarm is not certain: {', '.join(doubt)}"
    if member["state"] == "locked":
        return "it is locked, and another start does not unlock it: run quorate.swarm.unlock"
    if how == "replace":
        return "" if replacement else "there is no ready worker that could be promoted in its place"
    if not member["host"]:
        return "it is not a host of this play"
    if start_obstacles(info):
        return f"its engine would not start: {start_obstacles(info)}"
    if member["reachable"] and swarm["quorum"]["managers"] > 2 and not swarm["quorum"]["can_lose"]:
        return "the swarm would lose its quorum: run again when the other managers are reachable"
    if how == "restart" and Answer(state=member["state"]).is_silent:
        return "its host does not answer, so its engine cannot be restarted: set health_remedy to reboot or replace"
    return ""


def _replacement(nodes: t.Sequence[Info], lost: str, taken: t.Container[str]) -> str:
    """A worker that can be promoted: of the same labels as the lost one if there is one, as its zone is one of them."""
    labels: t.Mapping[str, str] = next((node["labels"] for node in nodes if node["id"] == lost), {})
    same = {
        str(node["id"]): sum(labels.get(key) == text for key, text in node["labels"].items())
        for node in nodes
        if (node["role"], node["state"], node["availability"]) == ("worker", "ready", "active")
    }
    return max((node for node in same if node not in taken), key=lambda node: same[node], default="")
