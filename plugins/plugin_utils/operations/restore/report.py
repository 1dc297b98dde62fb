# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report a restore: how the swarm differs from the archive, and what is left to do."""

import typing as t

from ....module_utils import say
from ....module_utils.encoding import Json
from ....module_utils.results.restore import CompletedRestore
from ....module_utils.results.unpark import UnparkResult
from ...framework.keys.rotation import ROTATE_KEY, SET_ESCROW
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import detail, to_do
from ...framework.planning.plan import Play
from ...stores.points.restore.lost_swarm import DataPlan, DataRestored
from ...stores.points.restore.restoring import report_older_data
from ...swarm.applications.phases import ApplicationsPlan
from ...swarm.health.queries import unmet_expectations
from ...swarm.recovery import parking
from ...swarm.recovery.rejoin_report import final_view, report_rejoins
from ...swarm.recovery.swarm_status import Baseline, object_names, recovery_verdict
from .model import ArchiveComparison, Restoration, RestorePlan, RestoreReport, RestoreRequest, RestoreStats


def report_restore(play: Play, restoration: Restoration) -> RestoreReport:
    """Collect the lines, failures and verdict of the whole run."""
    restore = play.required("plan", RestorePlan)
    result = play.outcome("result", CompletedRestore).value
    baseline = _baseline(restoration, result, final_view(play))
    rejoins = report_rejoins(play, baseline, restoration.options.lost_managers)
    lines = rejoins.lines
    failures = rejoins.failures
    failures += _expectation_failures(play.host_infos("expected"), play.shared.swarm_expect)
    comparison = play.outcome("compare", ArchiveComparison).value
    data = comparison.data.outcome(play) if comparison and not play.check else DataRestored()
    failures += data.problems
    if restore.late.steps:
        failures += play.required("late_outcome", DataRestored).problems
    if result:
        lines.append(detail(t"Restored {restoration.archive_name} of {say.swarm(restore.cluster_id)}"))
        lines += result.point.summary if result.point else []
        lines += restore.trust
    lines += _caveats(restoration, restore)
    if comparison and result:  # the check of the applications cannot see a proxy that runs, but routes nothing
        lines += map(say.warning, comparison.engine_warnings)
    if comparison and restoration.options.join and not play.check:
        failures += unstarted(play, comparison.data)
    checked = play.outcome("applications", ApplicationsPlan).value
    stats = RestoreStats(
        good=not failures and not (checked and checked.failures),
        parked=parking.still_parked(play),
        restored=result is not None,
        cluster_id=restore.cluster_id,
        host=restoration.host,
        archive=restoration.archive_name,
        point=result.point if result else None,
        recovery_point=play.required("begin", RestoreRequest).recovery_point or None,
    )
    rotates = bool(restore.rotate) and not failures and not play.check
    summary = RestoreReport(lines=lines, failures=failures, stats=stats, rotate=rotates)
    if not play.check:
        source = f"recovery point {stats.recovery_point}" if stats.recovery_point else "its archive"
        outcome = _outcome(
            source,
            applied_archive=result is not None,
            was_restored=comparison is not None and comparison.is_restored,
            restored_data=restore.restore_data,
        )
        services = checked.summaries.get(stats.cluster_id, "") if checked else ""
        view = final_view(play)
        summary.verdict = recovery_verdict(stats.cluster_id, outcome, view, is_good=stats.good, services=services)
        summary.verdict += _revocation_verdict(restoration, restore) if result else ()
        _add_unrotated_key(summary, play, restoration)
        restored = (play.outcome(name, DataRestored).value for name in ("data_outcome", "late_outcome"))
        report_older_data(summary, {name: text for part in restored if part for name, text in part.older.items()})
        data.report_kept(summary)
        summary.closing_warnings += [say.warning(restore.newer_archive)] if restore.newer_archive else []
    return summary


def _baseline(restoration: Restoration, result: CompletedRestore | None, view: HostInfo) -> Baseline:
    """Return the objects and nodes that the restored swarm should have. The manifest describes the end of the log, not restore_at."""
    manifest = restoration.archive.manifest
    if manifest is None:
        return Baseline()
    archived = Baseline.of(manifest.inventory)
    if not restoration.options.at:
        return archived
    # swarm_restore has verified its inventory against the point in time. If it did not run, resume() has compared the swarm.
    return Baseline(object_names(result.inventory if result else view.facts), archived.nodes)


def _expectation_failures(infos: HostInfos, expectations: list[Json]) -> list[str]:
    seen = next((info for info in infos.values() if not info.is_silent), None)
    unmet = unmet_expectations(seen.raw, expectations) if seen else []
    if not unmet:
        return []
    messages = "; ".join(expectation["message"] for expectation in unmet)
    return [f"The swarm is restored, but it is not as expected: {messages}"]


def _caveats(restoration: Restoration, restore: RestorePlan) -> t.Iterator[str]:
    """Name what the restore leaves to the operator."""
    if restoration.options.replace_state and restore.restore:
        yield "If you repeat this restore, leave out restore_replace_state, which would apply the archive again"
    manifest = restoration.archive.manifest
    if manifest is None:
        return
    if manifest.inventory.volumes:
        names = ", ".join(volume.name or volume.id for volume in manifest.inventory.volumes)
        yield f"The archive has the definitions of these cluster volumes, not their data: {names}"
    if restore.other_keys and not restore.rotate:
        yield to_do(
            t"store the unlock key before a manager restarts. The archive has brought back the key "
            t"{say.join(' or ', map(say.key, restore.other_keys))}, which its manifest does not name. "
            t"To print it: {say.command('docker swarm unlock-key')}"
        )


def unstarted(play: Play, data: DataPlan) -> list[str]:
    """Return a failure for each service that stays parked although the restore has brought data of it, or had none to bring."""
    result = play.outcome("unparked", UnparkResult).value
    restored = {(steps.hostname, name) for steps in data.hosts.values() for name in steps.origins}
    held_back = (play.outcome("data_outcome", DataRestored).value or DataRestored()).held_back
    waiting = [task for task in result.waiting if f"service/{task.service}" not in held_back] if result else []
    failures = []
    for task in waiting:
        if any((task.node, name) in restored for name in task.data):
            failures.append(f"{task.service}.{task.slot} has not started on its restored data, see above.")
        elif task.service in data.dependent:
            failures.append(f"{task.service}.{task.slot} has not started, because its storage is missing, see above.")
    return failures


def _outcome(source: str, *, applied_archive: bool, was_restored: bool, restored_data: bool) -> str:
    """Word whether the swarm was restored, to follow "Swarm ID". `was_restored`: an earlier run has applied the same archive."""
    if applied_archive or (was_restored and restored_data):
        return f"was restored from {source}"
    return (
        f"was already restored from {source}" if was_restored else "was already running, so its state was NOT restored"
    )


def _revocation_verdict(restoration: Restoration, restore: RestorePlan) -> t.Iterator[str]:
    """Yield the verdict's lines on the replaced join tokens and the removed nodes."""
    if restoration.options.rotate_join_tokens:
        yield "  Both join tokens are new. Put them into your scripts and host templates."
    if restore.removed_nodes:
        yield f"  Removed, because the inventory lacks them: {', '.join(sorted(restore.removed_nodes.values()))}."


def _add_unrotated_key(report: RestoreReport, play: Play, restoration: Restoration) -> None:
    """Say in the verdict that the unlock key of the archive stays in use, and how to replace it."""
    manifest = restoration.archive.manifest
    if manifest is None or not manifest.autolock or report.rotate:
        return
    if not restoration.options.rotate_unlock_key:
        report.verdict.append("  The unlock key was not rotated, as you have asked.")
        return
    if not play.has_escrow:
        cause = say.text(t"there is no escrow for the new key. {SET_ESCROW}. Then run")
    elif play.escrow_refusal:
        cause = say.text(t"the escrow would not keep the new one: {play.escrow_refusal.cause}. Correct that, and run")
    else:
        cause = "of the errors of this run. Once all managers are back, run"
    report.lines.append(
        to_do(
            t"rotate the unlock key. Until then, anyone with the archive and its key can read all secrets. "
            t"The unlock key was not rotated, because {cause}: {ROTATE_KEY}"
        )
    )
