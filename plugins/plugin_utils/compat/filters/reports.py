# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Old filters that format the outcome of a backup, a rebalance, a verification or a restore."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json, encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup import BackupResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup_info import ArchiveInfo
from ansible_collections.quorate.swarm.plugins.module_utils.results.rebalance import RebalanceResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.backups.results import BackupStats, CopyResult, SwarmBackup
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.filters.plays import Infos
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.partial_results import (
    PartialHostInfo,
    PartialOutcome,
    decode_partial,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.output.layout import table
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.report_lines import report_swarms
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.swarms import Swarm
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import (
    backup,
    rebalance,
    verify_backup,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.swarm_status import Baseline, status_lines

T = t.TypeVar("T")


def backup_result(plan: Json, outcomes: Infos) -> Json:
    """The outcome of a backup as values."""
    entries: list[SwarmBackup] = []
    retry: list[str] = []
    for swarm in _swarms(plan):
        outcome = outcomes.get(swarm.host or "") or {}
        made = _backup_outcome(outcome)
        if swarm.problem or made.value is None:
            entry = SwarmBackup(swarm.cluster_id, swarm.host, good=False, problem=swarm.problem or made.message)
            retry += swarm.infos
        else:
            entry = backup.swarm_backup(swarm, made.value, made.value.copies)
        entries.append(dataclasses.replace(entry, collected=outcome.get("collected") or None))
    retry += [other["host"] for other in plan["others"] if other["problem"]]
    good = bool(entries) and not retry and all(entry.good for entry in entries)
    return dict(encode(BackupStats(good, entries, retry)))


def backup_report(plan: Json, outcomes: Infos) -> Json:
    """The outcome of a backup as lines."""
    made = {swarm["host"]: _backup_outcome(outcomes.get(swarm["host"]) or {}) for swarm in plan["swarms"]}
    failed = []
    for host, outcome in made.items():
        if outcome.value and any(copy.problem for copy in outcome.value.copies):
            failed.append(host)
    return _report(
        plan, made, lambda result: backup.describe_backup(result, result.copies), "nothing to back up", failed
    )


@dataclasses.dataclass(frozen=True)
class _CopiedBackup(BackupResult):
    copies: list[CopyResult] = dataclasses.field(default_factory=list)


def _backup_outcome(outcome: t.Mapping[str, t.Any]) -> Outcome[_CopiedBackup]:
    if outcome.get("problem") or not outcome.get("result"):
        return Outcome(_CopiedBackup, {"failed": True, "msg": outcome.get("problem") or "it was not backed up"})
    steps = [{"seconds": float(outcome["seconds"])}] if outcome.get("seconds") else []
    return PartialOutcome(_CopiedBackup, {**outcome["result"], "steps": steps, "copies": outcome.get("copies")})


def backup_table(result: Json) -> list[str]:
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
    return table(rows)


def rebalance_report(plan: Json, outcomes: Infos) -> Json:
    """The outcome of a rebalance as lines."""
    results = {
        host: rebalance.with_progress(PartialOutcome(RebalanceResult, outcome))
        for host, outcome in outcomes.items()
        if outcome.get("failed") or "services" in outcome
    }
    return _report(plan, results, rebalance.summarize, "nothing to rebalance")


def _swarms(plan: Json) -> list[Swarm]:
    swarms = []
    for swarm in plan["swarms"]:
        infos = {host: HostInfo() for host in swarm["hosts"]}
        swarms.append(Swarm(swarm["cluster_id"], infos, swarm["host"], swarm["problem"] or ""))
    return swarms


def _report[T](
    plan: Json,
    outcomes: t.Mapping[str, Outcome[T]],
    describe: t.Callable[[T], str],
    idle: str,
    failed_later: t.Sequence[str] = (),
) -> Json:
    swarms = _swarms(plan)
    report = report_swarms({}, swarms, outcomes, describe)
    lines = report.lines
    failures = [
        line
        for swarm, line in zip(swarms, lines, strict=False)
        if line in report.failures or swarm.host in failed_later
    ]
    for other in plan["others"]:
        if other["problem"]:
            failures.append(f"host {other['host']}: FAILED: {other['problem']}")
            lines.append(failures[-1])
        elif other["state"] in ("worker", "inactive"):
            lines.append(f"host {other['host']}: {idle}, {PartialHostInfo(other).why}")
    if not swarms and not failures:
        return {"lines": lines + report.failures, "failures": report.failures}
    return {"lines": lines, "failures": failures}


def swarm_report(swarm: Json, *, before: Json | None = None) -> list[str]:
    """The objects and nodes of a swarm, compared with an earlier inventory."""
    quorum = swarm["quorum"]
    return [
        *status_lines(PartialHostInfo({"state": "manager", **swarm}), Baseline.from_variable(before or {}))[:-1],
        f"quorum: {quorum['reachable']} of {quorum['managers']} managers reachable, majority {quorum['majority']}, "
        f"{quorum['can_lose']} may fail",
        *(f"{reason['message']}: {reason['remedy']}" for reason in quorum["reasons"]),
    ]


def verify_report(archives: t.Iterable[Json], *, level: str) -> list[str]:
    """A summary, and a line for each archive."""
    results = [_verification("", entry) for entry in archives]
    lines = [f"{result.path}: {verify_backup.verdict(result)}" for result in results]
    return [verify_backup.headline(results, level), *lines]


def verify_result(results: Infos) -> Json:
    """The archives that all hosts have verified, as one result."""
    archives = [
        verify_backup.ArchiveStats.of(_verification(host, entry), result["level"])
        for host, result in results.items()
        for entry in result["archives"]
    ]
    return {"good": verify_backup.VerifyStats.of(archives).good, "archives": encode(archives)}


def _verification(host: str, entry: Json) -> verify_backup.Verification:
    if boot := entry.get("boot"):  # these filters only count the objects, so they accept items of any form
        inventory: Json = {kind: [{}] * len(items) for kind, items in boot.get("inventory", {}).items()}
        entry = {**entry, "boot": {**boot, "inventory": inventory}}
    info = decode_partial(ArchiveInfo, entry)
    return verify_backup.Verification(host, info.path, info.problem, info)
