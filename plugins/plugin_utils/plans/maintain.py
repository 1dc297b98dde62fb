# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take all nodes of swarms through maintenance, one after the other."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event, Fate, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.releases import Profile, defects_of_upgrade
from ansible_collections.quorate.swarm.plugins.module_utils.engine.storage import writes_to_storage
from ansible_collections.quorate.swarm.plugins.module_utils.engine.workload import Workloads
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment, moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes.change import SHORT_JOB
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes.maintenance import as_in_service
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes.rules import Absence, Visit
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import NO_ANSWER, Answer, Info, Json, Plan, Play, part
from ansible_collections.quorate.swarm.plugins.plugin_utils.upgrades import NEWEST, Upgrade, upgrade_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import SITE_PREFIX, shared_volumes, workloads_of

#: The order in which the nodes of a swarm have their turn.
TURNS = ("begun", "followers", "leader", "workers")
#: Findings of health that are no reason to leave a swarm alone: it is backed up before, and an upgrade mends the other one.
_MENDED = ("backup_missing", "encrypted_networks_split")
#: Seconds after which the same work is due again. Before that, a run goes on where the last one has ended.
_DUE_AGAIN = 6 * 86400


def plan(play: Play) -> Plan:
    """Decide which nodes are maintained, and in which order.

    Facts: C(nodes), for each host what its turn needs to know; C(turns), for each of TURNS the rounds up to that of each
    host; hosts of one round have their turn at the same time. C(fresh) is whether a node is due that no former run has begun,
    C(managers) are asked in the end, and C(left_out) is what cannot be done.
    """
    _require_work(play.options)
    result = play.result("health_result")
    if not result["swarms"]:
        raise Refused("maintain nodes", "no swarm was found: no host of this play is a manager", "Check the inventory")
    steps: Json = {}
    turns: dict[str, dict[str, list[int]]] = {turn: {} for turn in TURNS}
    managers: list[str] = []
    left_out: list[str] = []
    answer = Plan()
    for swarm in result["swarms"]:
        members = {member["node_id"]: member for member in swarm["members"]}
        hosts = {node_id: member["host"] for node_id, member in members.items() if member["host"]}
        nodes = sorted(map(Node.from_facts, swarm["nodes"]), key=lambda node: _place(hosts.get(node.id), play))
        packages = play.said.get("packages", {})
        upgrades = {node.id: upgrade_of(node, packages.get(hosts.get(node.id, "")), play.options) for node in nodes}
        problem = _problem(swarm, play) or _defect(swarm, upgrades.values(), play)
        if problem:
            left_out.append(f"swarm {swarm['cluster_id']} is left alone: {problem}")
            continue
        able = [member["host"] for member in swarm["members"] if member["state"] == "manager" and member["reachable"]]
        managers += able
        begun = [node for node in nodes if Absence.of(node.labels)]
        due: dict[str, list[Node]] = {turn: [] for turn in TURNS}
        for node in nodes:
            host, upgrade = hosts.get(node.id), upgrades[node.id]
            if host is None:
                answer.lines.append(f"{node.name} is left out: it is not a host of this run")
                continue
            silent = Answer(state=members[node.id]["state"])
            why = silent.why if silent.is_silent else upgrade.problem
            if why:
                left_out.append(f"{host} is left out: {why}")
            if node in begun and not silent.is_silent:
                due["begun"].append(node)
            elif not why and (upgrade.words or not _is_done(node, play)):
                due[_turn(node)].append(node)
        later = _cut(due, play.options["pause_after"])
        infos = [_said(play, "health_info", host) for host in hosts.values()]
        workloads = as_in_service(workloads_of(play, _said(play, "health_info", swarm["host"]), infos))
        workloads = workloads.after_release([node.id for node in due["begun"]])
        fresh = [node for turn in TURNS[1:] for node in due[turn]]
        problem = _workload_problem(workloads, fresh, play)
        if problem:
            left_out.append(f"swarm {swarm['cluster_id']} is left alone: {problem}")
            due, later = {"begun": due["begun"]}, []
            if not due["begun"]:
                continue
        for turn, its in due.items():
            still_out = [node for node in begun if turn == "begun" or node not in due["begun"]]
            size = _at_a_time(play.options["workers_at_a_time"], nodes) if turn == "workers" else 1
            for number, together in enumerate(_rounds(its, size, members, workloads), 1):
                answer.lines += impact_of(workloads, [node.id for node in together], Event.MAINTAIN).lines()
                for node in together:
                    host, upgrade = hosts[node.id], upgrades[node.id]
                    last = Visit.of(node.labels)
                    words = [upgrade.words, f"its last maintenance took {last.seconds} s" if last else ""]
                    answer.lines += [f"{host}: {'; '.join(filter(None, words))}"] if any(words) else []
                    through = next((other for other in able if other != host), host)
                    turns[turn][host] = list(range(1, number + 1))
                    steps[host] = {
                        **_step(node, upgrade),
                        "round": number,
                        "reboot": _reboot(packages.get(host), play.options),
                        "cluster_id": swarm["cluster_id"],
                        "locks": bool(swarm["autolock"] and node.manager),
                        "shared": shared_volumes(workloads, node.id),
                        "through": through,
                        "back_through": host if node.manager else through,
                        "together": [other.id for other in (*still_out, *together)],
                    }
        order = ", ".join(hosts[node.id] for its in due.values() for node in its) or "no node is due"
        rest = f"; in the next run {', '.join(hosts[node.id] for node in later)}" if later else ""
        answer.lines.append(f"swarm {swarm['cluster_id']}: {order}{rest}")
        answer.lines += _advice(workloads, [node for its in due.values() for node in its], play)
    answer.lines += left_out
    answer.facts = {"nodes": steps, "turns": turns, "managers": managers, "left_out": left_out}
    answer.facts.update(
        run=moment_text(play.now), work=_work(play.options), fresh=any(turns[turn] for turn in TURNS[1:])
    )
    if steps:
        answer.intent = f"{len(steps)} node(s) will be maintained, in each swarm one after the other."
    return answer


def _problem(swarm: Info, play: Play) -> str:
    """Why no node of a swarm may be taken out of service; empty when one may."""
    if swarm["autolock"] and not play.has_escrow:
        return (
            "autolock is on, and there is no escrow with the key that its managers need after a restart. Set swarm_escrow_file, "
            "and run quorate.swarm.rotate_unlock_key with rotate_unlock_key_policy=never"
        )
    if swarm["host"] and any(Absence.of(node["labels"]) for node in swarm["nodes"]):
        return ""  # what is wrong may be the node that a former run has begun
    accepted = (*_MENDED, "fault_tolerance_too_low") if play.options["allow_outage"] else _MENDED
    return " ".join(
        f"{finding['id']} ({finding['object']}): {finding['what']}. {finding['remedy']}."
        for finding in swarm["findings"]
        if finding["severity"] == "error" and finding["id"] not in accepted
    )


def _defect(swarm: Info, upgrades: t.Iterable[Upgrade], play: Play) -> str:
    """The known defects that a swarm would get by an upgrade of its engines; empty when there is none."""
    profile, accepted = Profile(**swarm["profile"]), play.options["swarm_accepted_findings"]
    return " ".join(
        f"with engine {version}, {defect.consequence}. {defect.remedy}, or add {defect.id} to swarm_accepted_findings "
        f"({defect.source})."
        for version in sorted({upgrade.engine for upgrade in upgrades if upgrade.engine})
        for defect in defects_of_upgrade(profile, version)
        if defect.severity != "info" and defect.id not in accepted
    )


def _workload_problem(workloads: Workloads, nodes: t.Iterable[Node], play: Play) -> str:
    """What the maintenance of these nodes would do to applications that the user has not allowed; empty if nothing."""
    problems, down = [], []
    for node in nodes:
        impact = impact_of(workloads, [node.id], Event.MAINTAIN)
        refusal = impact.refusal(f"maintain {node.hostname}", prefix=SITE_PREFIX)
        problems += [str(refusal)] if refusal else []
        down += [
            effect.where if effect.data else f"service {effect.service} can run only on {effect.node}"
            for effect in impact.stranded
        ]
    if down and not play.options["allow_outage"]:
        problems.append(
            f"{'; '.join(down)}. These tasks cannot move, and would be down while their node is maintained. Set "
            "maintain_allow_outage=true to accept that; they then restart on the same node."
        )
    return " ".join(problems)


def _advice(workloads: Workloads, nodes: t.Iterable[Node], play: Play) -> list[str]:
    """How to avoid the interruptions that can be avoided. A service with a volume must never run twice."""
    effects = [effect for node in nodes for effect in impact_of(workloads, [node.id], Event.MAINTAIN).effects]
    with_volumes = {service["ID"] for service in workloads.services if writes_to_storage(service["Spec"])}
    with_volumes.update(effect.service_id for effect in effects if effect.data)
    jobs = sorted({effect.service for effect in effects if effect.is_job})
    moving = [effect for effect in effects if effect.fate is Fate.MOVES and effect.is_outage and not effect.is_job]
    stateless = sorted({effect.service for effect in moving if effect.service_id not in with_volumes})
    lines = []
    if stateless:
        command = "docker service update --update-order start-first SERVICE"
        lines.append(f"To move {', '.join(stateless)} without an interruption, run first: {command}")
    if jobs and play.options["allow_outage"]:
        lines.append(f"If {', '.join(jobs)} does not end within {SHORT_JOB} s, an engine restart will interrupt it")
    elif jobs:
        lines.append(f"To go on without waiting for {', '.join(jobs)}, set maintain_allow_outage=true")
    return lines


def _place(host: str | None, play: Play) -> int:
    """The place of a host in the inventory."""
    return play.hosts.index(host) if host in play.hosts else len(play.hosts)


def _turn(node: Node) -> str:
    if not node.manager:
        return "workers"
    return "leader" if node.manager.leader else "followers"


def _step(node: Node, upgrade: Upgrade) -> Json:
    """What a node is, and what is done to its host."""
    return {
        "id": node.id,
        "is_manager": node.manager is not None,
        "stays_drained": (Absence.of(node.labels) or node).availability == "drain",
        "before": node.engine_version,
        "engine": upgrade.engine,
        "packages": list(upgrade.packages),
        "fetch": list(upgrade.fetch),
        "engine_packages": list(upgrade.engine_packages),
    }


def _reboot(said: Answer | None, options: Info) -> str:
    """Whether a host is rebooted: C(yes), C(no), or C(ask) it after what may want that. One without packages is never asked."""
    if options["reboot"] == "always":
        return "yes"
    if options["reboot"] == "never" or said is None:
        return "no"
    if said.get("reboot_required"):
        return "yes"
    return "ask" if options["packages"] == "all" or options["tasks"] else "no"


def _cut(due: dict[str, list[Node]], most: int) -> list[Node]:
    """Take what comes after so many nodes out of the turns, but for nodes that were begun, and return it."""
    later: list[Node] = []
    for turn in TURNS[1:] if most else ():
        later += due[turn][most:]
        due[turn] = due[turn][:most]
        most -= len(due[turn])
    return later


def _at_a_time(wanted: str, nodes: t.Sequence[Node]) -> int:
    """How many workers are maintained at once: a number, or a percentage of all."""
    number, is_part = wanted.rstrip("%"), wanted.endswith("%")
    if not number.isdigit() or int(number) == 0:
        raise Refused(
            "maintain nodes", f"maintain_workers_at_a_time is {wanted}", "Give a number, or a percentage such as 20%"
        )
    return max(1, sum(node.role == "worker" for node in nodes) * int(number) // 100) if is_part else int(number)


def _rounds(
    nodes: t.Iterable[Node], size: int, members: t.Mapping[str, Info], workloads: Workloads
) -> t.Iterator[list[Node]]:
    """Nodes that have their turn together, so many at most, never of two zones, and never with data of one service."""
    by_zone: dict[str | None, list[Node]] = {}
    for node in nodes:
        by_zone.setdefault(members[node.id]["zone"] if size > 1 else None, []).append(node)
    for same in by_zone.values():
        together: list[Node] = []
        for node in same:
            if len(together) == size or _share_data(workloads, node, together):
                yield together
                together = []
            together.append(node)
        yield together


def _share_data(workloads: Workloads, node: Node, others: t.Iterable[Node]) -> bool:
    """Whether a replicated service has local data on this node and on one of the others. Its slots could swap nodes."""

    def with_data(node_ids: list[str]) -> set[str]:
        effects = impact_of(workloads, node_ids, Event.MAINTAIN).effects
        return {effect.service_id for effect in effects if effect.data and effect.fate is not Fate.STOPS}

    return not with_data([node.id]).isdisjoint(with_data([other.id for other in others]))


def _is_done(node: Node, play: Play) -> bool:
    """Whether a node has had the work of which its host shows no trace: tasks of the operator, and a reboot."""
    if not play.options["tasks"] and play.options["reboot"] != "always":
        return True
    last = Visit.of(node.labels)
    return last is not None and last.work == _work(play.options) and play.now - moment(last.ended) < _DUE_AGAIN


# -- work ----------------------------------------------------------------------------------------------------------


def _require_work(options: Info) -> None:
    """Refuse a run that has nothing to do, or two things that exclude each other."""
    if not _work(options):
        remedy = "Set maintain_engine_version, maintain_packages, maintain_tasks, or maintain_reboot to always"
        raise Refused("maintain nodes", "nothing is to be done to them", remedy)
    if options["packages"] == "all" and options["engine_version"] not in ("", NEWEST):
        cause = f"all packages are upgraded to their newest version, and the engine to {options['engine_version']} only"
        raise Refused("maintain nodes", cause, "Leave out maintain_packages or maintain_engine_version")


def _work(options: Info) -> str:
    """What is done to each host, in a few words."""
    engine, reboots = options["engine_version"], options["reboot"] == "always"
    packages = "all packages" if options["packages"] == "all" else f"engine {engine}" if engine else ""
    return ", ".join(filter(None, (packages, Path(options["tasks"]).name, "reboot" if reboots else "")))


# -- meanwhile and afterwards --------------------------------------------------------------------------------------


def rehearse(play: Play) -> Plan:
    """Let the manager that was backed up in each swarm start the archive, with the engine that the managers will get."""
    answer, steps = Plan(), play.result("plan")["nodes"]
    for swarm in play.result("backup_result").get("swarms", ()):
        engines = {
            host: step["engine_packages"]
            for host, step in steps.items()
            if step["cluster_id"] == swarm["cluster_id"] and step["is_manager"] and step["engine_packages"]
        }
        if engines and swarm["good"] and not play.check:
            packages = engines.get(swarm["host"]) or next(iter(engines.values()))
            answer.steps[swarm["host"]] = {**part(swarm, "cluster_id", "archive"), "packages": packages}
    return answer


def proceed(play: Play) -> Plan:
    """Say which C(hosts) may have their turn: those in whose swarms nothing has gone wrong, as long as there is time."""
    if _is_over(play):
        return Plan(facts={"hosts": []})
    steps, stopped = play.result("plan")["nodes"], set(_not_ready(play))
    for host, step in steps.items():
        if _has_begun(play, host) and not _has_ended(play, host):
            stopped.add(step["cluster_id"])
    return Plan(facts={"hosts": [host for host, step in steps.items() if step["cluster_id"] not in stopped]})


def _is_over(play: Play) -> bool:
    """Whether no further node may begin, because the run has taken the time that it has."""
    minutes: int = play.options["minutes"]
    return 0 < minutes * 60 <= play.now - moment(play.result("plan")["run"])


def _said(play: Play, name: str, host: str) -> Answer:
    """The result of a task on a host; empty where it had none."""
    answer = play.said.get(name, {}).get(host, Answer())
    return Answer() if answer == NO_ANSWER else answer


def _has_begun(play: Play, host: str) -> bool:
    return bool(_said(play, "prepared", host) or _said(play, "begun", host))


def _outages(play: Play, host: str) -> dict[str, float]:
    """Seconds without a running task, by service. The drain has seen only the beginning of those that waited for the node."""
    seconds: dict[str, float] = {}
    for result in (_said(play, "begun", host).get("drained") or {}, _said(play, "ended", host)):
        for gap in result.get("interrupted") or ():
            seconds[gap["name"]] = max(gap["seconds"], seconds.get(gap["name"], 0))
    return dict(sorted(seconds.items()))


def _has_ended(play: Play, host: str) -> bool:
    ended = _said(play, "ended", host)
    return bool(ended) and not ended.cause and not _said(play, "containers", host).cause


def _not_ready(play: Play) -> dict[str, str]:
    """What keeps swarms from being maintained that have no backup, or do not come back from it, by cluster ID."""
    problems = {
        swarm["cluster_id"]: f"swarm {swarm['cluster_id']} was not backed up: {swarm['problem']}"
        for swarm in play.result("backup_result").get("swarms", ())
        if not swarm["good"]
    }
    for host, step in play.result("rehearsal").get("steps", {}).items():
        said = _said(play, "rehearsed", host)
        problem = said.cause or next((archive["problem"] for archive in said.get("archives", ())), "")
        if problem:
            cluster = step["cluster_id"]
            engine = ", ".join(step["packages"])
            problems[cluster] = f"swarm {cluster} does not come back on the new engine ({engine}): {problem}"
    return problems


def rest(play: Play) -> Plan:
    """Give a manager of each swarm the nodes that are still out of service, because Ansible has lost their hosts."""
    answer, steps = Plan(), play.result("plan")["nodes"]
    lost = {step["id"] for host, step in steps.items() if not _said(play, "given_up", host)}
    for host, info in play.said["now"].items():
        found = [node for node in info.nodes if node.id in lost and Absence.of(node.labels)]
        if found:
            answer.steps[host] = [{"id": node.id, "name": node.name} for node in found]
            lost -= {node.id for node in found}
    return answer


def _cause(play: Play, host: str) -> str:
    """Why the turn of a host has failed."""
    for name in ("prepared", "begun", "ended", "containers"):
        if _said(play, name, host).cause:
            return _said(play, name, host).cause
    cause, failed = _said(play, "ansible_failed_result", host).cause, _said(play, "ansible_failed_task", host)
    task = failed.get("name") or failed.get("action")
    return f"the task '{task}' failed: {cause}" if cause and task else cause or "Ansible has lost its host"


def report(play: Play) -> Plan:
    """Report what became of each node, and fail where something went wrong."""
    answer, waiting = Plan(), []
    nodes = {node.id: node for info in play.said["now"].values() for node in info.nodes}
    results = [result for said in play.said["rest"].values() for result in said.get("results", ())]
    back = {result["item"]["id"] for result in results if not Answer(result).cause}
    for host, step in play.result("plan")["nodes"].items():
        labels = nodes[step["id"]].labels if step["id"] in nodes else {}
        cause = _cause(play, host)
        if _has_ended(play, host):
            last = Visit.of(labels)
            version = nodes[step["id"]].engine_version if step["id"] in nodes else step["before"]
            words = [f"{host} was maintained" + (f" in {last.seconds} s" if last else "")]
            words += [f"Docker Engine {step['before']} -> {version}"] if version != step["before"] else []
            words += [f"no task of {name} ran for {seconds} s" for name, seconds in _outages(play, host).items()]
            answer.lines.append("; ".join(words))
        elif Absence.of(labels) and step["id"] not in back:
            remedy = "When it is repaired, run again: it goes on with this node"
            answer.failures.append(f"{host} is out of service: {cause}. {remedy}.")
        elif _has_begun(play, host):
            answer.failures.append(f"{host} is in service as before: {cause}.")
        else:
            waiting.append(host)
    if waiting:
        why = f", because {play.options['minutes']} minutes are over. Run again to go on" if _is_over(play) else ""
        answer.lines.append(f"not begun: {', '.join(waiting)}{why}")
    answer.failures += [*play.result("plan")["left_out"], *_not_ready(play).values()]
    is_done = bool(play.result("plan")["nodes"]) and not waiting
    answer.facts["rebalance"] = play.options["rebalance"] and is_done and not play.check
    return answer
