# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Old filters that format the outcome of a backup, a rebalance, a verification or a restore."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.old_filters.plays import Infos
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Json, part
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import (
    backup,
    bring_nodes_back,
    rebalance,
    verify_backup,
)


def backup_result(plan: Info, outcomes: Infos) -> Json:
    """The outcome of a backup as values."""
    swarms, retry = [], []
    for swarm in plan["swarms"]:
        outcome = outcomes.get(swarm["host"]) or {}
        made = _made(outcome)
        failure = swarm["problem"] or made.get("msg")
        problem = failure or made["problem"]
        if failure:
            retry += swarm["hosts"]
        swarms.append(
            {
                **part(swarm, "cluster_id", "host"),
                **part({} if failure else made, "archive", "checksum", "size", "downtime"),
                "good": not problem,
                "problem": problem,
                "collected": outcome.get("collected") or None,
            }
        )
    retry += [other["host"] for other in plan["others"] if other["problem"]]
    good = bool(swarms) and not retry and all(swarm["good"] for swarm in swarms)
    return {"good": good, "swarms": swarms, "retry": retry}


def backup_report(plan: Info, outcomes: Infos) -> Json:
    """The outcome of a backup as lines."""
    made = {swarm["host"]: _made(outcomes.get(swarm["host"]) or {}) for swarm in plan["swarms"]}
    return _report(plan, made, _described, "nothing to back up")


def _described(made: Answer) -> str:
    line = backup._success(made)
    return line if made["steps"] else line.replace(", 0 s in all", "")


def _made(outcome: Info) -> Answer:
    """An old outcome in the form that the report of the role backup takes."""
    if outcome.get("problem") or not outcome.get("result"):
        return Answer(failed=True, msg=outcome.get("problem") or "it was not backed up")
    result, copies = outcome["result"], outcome.get("copies") or []
    steps = [{"seconds": float(outcome["seconds"])}] if outcome.get("seconds") else []
    problem = " ".join(copy["problem"] for copy in copies if copy["problem"])
    return Answer(result, msg="", steps=steps, copies=copies, problem=problem)


def backup_table(result: Info) -> list[str]:
    """The result of backup_result() as a table, failed swarms last."""
    rows = [["SWARM", "MANAGER", "ARCHIVE", "SIZE", "DOWN", "RESULT"]]
    for swarm in sorted(result["swarms"], key=lambda swarm: not swarm["good"]):
        cells = ["-", "-", "not done, check mode" if swarm["archive"] else "FAILED"]
        if swarm["checksum"]:
            cells = [
                f"{swarm['size'] / 1e6:.2f} MB",
                f"{swarm['downtime']:.1f} s",
                "ok" if swarm["good"] else "copy FAILED",
            ]
        rows.append([swarm["cluster_id"], swarm["host"] or "-", swarm["archive"] or "-", *cells])
    widths = [max(map(len, column)) for column in zip(*rows)]
    return ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]


def rebalance_report(plan: Info, outcomes: Infos) -> Json:
    """The outcome of a rebalance as lines."""
    answers = {host: Answer(each) for host, each in outcomes.items() if each.get("failed") or "services" in each}
    for answer in answers.values():
        if answer.cause and rebalance._spreads(answer):
            answer["msg"] = f"{answer.cause}. Before that: {rebalance._spreads(answer)}"
    return _report(plan, answers, rebalance._spreads, "nothing to rebalance")


def _report(plan: Info, outcomes: dict[str, Answer], describe: t.Callable[[Answer], str], idle: str) -> Json:
    swarms = [
        fleet.Swarm(each["cluster_id"], {host: Answer() for host in each["hosts"]}, each["host"], each["problem"] or "")
        for each in plan["swarms"]
    ]
    report = fleet.outcome_of({}, swarms, outcomes, describe)
    lines = report.lines
    failures = [
        line
        for swarm, line in zip(swarms, lines)
        if line in report.failures or outcomes[str(swarm.host)].get("problem")
    ]
    for other in plan["others"]:
        if other["problem"]:
            failures.append(f"host {other['host']}: FAILED: {other['problem']}")
            lines.append(failures[-1])
        elif other["state"] in ("worker", "inactive"):
            lines.append(f"host {other['host']}: {idle}, {Answer(other).why}")
    if not swarms and not failures:
        return {"lines": lines + report.failures, "failures": report.failures}
    return {"lines": lines, "failures": failures}


def swarm_report(swarm: Info, *, before: Info | None = None) -> list[str]:
    """The objects and nodes of a swarm, compared with an earlier inventory."""
    quorum = swarm["quorum"]
    return [
        *bring_nodes_back.stand(Answer(swarm), before)[:-1],
        f"quorum: {quorum['reachable']} of {quorum['managers']} managers reachable, majority {quorum['majority']}, "
        f"{quorum['can_lose']} may fail",
        *(f"{reason['message']}: {reason['remedy']}" for reason in quorum["reasons"]),
    ]


def verify_report(archives: t.Iterable[Info], *, level: str) -> list[str]:
    """A summary, and a line for each archive."""
    entries = list(archives)
    lines = [f"{sum(entry['good'] for entry in entries)} of {len(entries)} archives good at level {level}"]
    return lines + [verify_backup._line({**entry, "host": ""}).replace(" on : ", ": ", 1) for entry in entries]


def verify_result(results: Infos) -> Json:
    """The archives that all hosts have verified, as one result."""
    archives = [
        {
            **part(entry, "good", "problem"),
            "host": host,
            "archive": entry["path"],
            "cluster_id": Answer(entry["manifest"] or {}).cluster_id or None,
            "level": result["level"],
        }
        for host, result in results.items()
        for entry in result["archives"]
    ]
    return {"good": bool(archives) and all(archive["good"] for archive in archives), "archives": archives}
