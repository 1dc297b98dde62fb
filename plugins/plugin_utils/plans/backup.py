# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Back up one manager of every swarm."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.backup_choice import Choice, choose
from ansible_collections.quorate.swarm.plugins.plugin_utils.copies import copies_made, copy_plan
from ansible_collections.quorate.swarm.plugins.plugin_utils.metrics import metrics_of_backup
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Json, Plan, Play, part

#: Entry points of the role swarm whose settings this plan reads, beside those of all operations.
SETTINGS = ("copy",)


def plan(play: Play) -> Plan:
    """Give the manager that is backed up in each swarm the ID of that swarm.

    C(handovers) are leaders that step down first, C(leader) is what to do with one that has not: in check mode, none has.
    C(copies) is where the archives are copied, C(methods) how each manager is backed up.
    """
    handovers: list[Json] = []
    methods: dict[str, str] = {}
    leader = "stop" if play.check or play.options["leader"] == "stop" else "refuse"
    answer = Plan(facts={"handovers": handovers, "methods": methods, "leader": leader, "copies": copy_plan(play)})
    for choice in _choices(play):
        swarm = choice.swarm
        if swarm.problem or not swarm.host:
            continue
        answer.steps[swarm.host], methods[swarm.host] = swarm.cluster_id, choice.method
        line = f"swarm {swarm.cluster_id}: will make a {choice.method} backup of {swarm.host}"
        if choice.peer:
            node, shared = swarm.view.node_id, list(choice.shared)
            handovers.append({"host": swarm.host, "node": node, "peer": choice.peer, "shared": shared})
            line += ", after it has handed over the leadership"
        answer.lines += [f"{line}, because {choice.reason}" if choice.reason else line, *choice.impact]
    return answer


def report(play: Play) -> Plan:
    """Report what became of each swarm and of the copies, and to which hosts another run may be limited."""
    infos, swarms = _managers(play), [choice.swarm for choice in _choices(play)]
    handed = {entry["item"]["host"]: Answer(entry) for entry in play.result("handed_over").get("results", ())}
    outcomes = {**play.said["made"], **{host: entry for host, entry in handed.items() if entry.cause}}
    copies = copies_made(play, {host: made["archive"] for host, made in outcomes.items() if "archive" in made})
    for host, outcome in outcomes.items():
        made = copies.get(host, [])
        problem = " ".join(copy["problem"] for copy in made if copy["problem"])
        outcomes[host] = Answer(outcome, copies=made, problem=problem)
    answer = fleet.outcome_of(infos, swarms, outcomes, _success)
    results, metrics = [], []
    retry: list[str] = []
    for swarm, line in zip(swarms, answer.lines):
        outcome, failed = outcomes.get(swarm.host or "", Answer()), line in answer.failures
        problem = line.partition(": FAILED: ")[2] if failed else outcome["problem"]
        entry: Json = {"cluster_id": swarm.cluster_id, "host": swarm.host, "good": not problem, "problem": problem}
        entry["collected"] = _collected(outcome)
        results.append({**entry, **part({} if failed else outcome, "archive", "checksum", "size", "downtime")})
        if failed:
            retry += swarm.infos
        elif problem:
            answer.failures.append(line)
        if not failed and outcome.get("checksum") and play.options["swarm_metrics_directory"]:
            metrics.append(metrics_of_backup(outcome))
    retry += [host for host, problem in fleet.strays(infos, swarms).items() if problem]
    for host in play.options["hosts"]:
        if not any(host in swarm.infos for swarm in swarms):
            why = play.infos.get(host, Answer(state="absent")).why
            answer.failures.append(f"host {host}: FAILED: it was named, but {why}")
    answer.stats = {"good": not answer.failures, "swarms": results, "retry": retry}
    answer.facts = {**answer.stats, "metrics": metrics}
    if retry:
        answer.failures.append(f"To back up these swarms only, run the same command with --limit '{','.join(retry)}'")
    return answer


def _collected(outcome: Answer) -> str | None:
    """The path of the first good copy in a directory of the controller."""
    copies = outcome.get("copies") or ()
    return next((copy["path"] for copy in copies if copy["to"] == "controller" and not copy["problem"]), None)


def _managers(play: Play) -> dict[str, Answer]:
    """What the hosts have said that are, or may be, managers."""
    return {host: info for host, info in play.infos.items() if info.state not in ("worker", "inactive")}


def _choices(play: Play) -> list[Choice]:
    return [choose(swarm, play) for swarm in fleet.swarms_of(_managers(play))]


def _success(outcome: Answer) -> str:
    if not outcome.get("checksum"):
        return f"would be written to {outcome['archive']}"
    parts = [
        f"{outcome['archive']} ({outcome['size'] / 1e6:.2f} MB, sha256 {outcome['checksum'][:16]}…)",
        f"engine down for {outcome['downtime']:.1f} s" if outcome["downtime"] else "engine not stopped",
        *(f"{gap['name']} down for {gap['seconds']} s" for gap in outcome.get("interrupted") or ()),
        f"{sum(step['seconds'] for step in outcome['steps']):.0f} s in all",
    ]
    copied = [copy["target"] for copy in outcome["copies"] if not copy["problem"]]
    if copied:
        parts.append(f"copied to {' and '.join(copied)}")
    if outcome["removed"]:
        parts.append(f"{len(outcome['removed'])} older removed")
    return ", ".join(parts) + (f"; FAILED afterwards: {outcome['problem']}" if outcome["problem"] else "")
