# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the backups of application data. They run after all others, and only with swarm_data_repository."""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.listing import abridged
from .....module_utils.moment import moment
from ....framework.planning.accepted_findings import AcceptedFindings
from ....stores.points.backup.ledger import MissingData
from ....stores.points.point.contents import describe
from ....stores.points.point.kept_dates import expiry_of
from ....stores.points.point.manifest import Flaw
from ....stores.points.point.readiness import RECOVERY_GAP, Readiness
from ....stores.points.readiness.wording import gap_remedy
from ....stores.points.results import SwarmBackups
from ....swarm.health.finding import Finding, Findings
from ....swarm.health.result import DataHealth, VolumeHealth

_BACK_UP = say.playbook("backup_data")


def check_repository(data: DataHealth) -> Findings:
    for problem in dict.fromkeys(filter(None, (data.problem, data.record_problem))):
        remedy = say.text(
            t"Check swarm_data_repository, and that the controller reaches it. If it is new, back up: {_BACK_UP}"
        )
        yield Finding("data_repository_unreadable", "error", problem.rstrip("."), remedy=remedy)
    if data.newest_failures:
        what = say.text(
            t"the newest recovery point, {data.newest_point}, is incomplete: {abridged(data.newest_failures, separator=' ')}"
        )
        remedy = say.text(t"Correct that, and back up again: {_BACK_UP}")
        yield Finding("recovery_point_incomplete", "error", what.rstrip("."), remedy=remedy)


def check_readiness(readiness: Readiness, *, is_required: bool) -> Findings:
    if readiness.problem and is_required:
        what = say.text(t"it is not known which services would return: {readiness.problem.rstrip('.')}")
        yield Finding(RECOVERY_GAP, "error", what, remedy=say.text(t"Back up the data: {_BACK_UP}"))
    for service in readiness.services:
        for gap in service.alarms:
            what = say.text(t"after the loss of all hosts, the service {service.effect_of(gap)}: {gap.problem}")
            yield Finding(
                RECOVERY_GAP, "error" if is_required else "warning", what, service.name, remedy=gap_remedy(service, gap)
            )


def _unaccepted(kind: str, volumes: t.Iterable[VolumeHealth], accepted: AcceptedFindings) -> t.Iterator[VolumeHealth]:
    """Yield the volumes for which the user has not accepted the finding `kind`, for their node or for all their services."""
    for volume in volumes:
        if not any(accepted.covers(kind, subject) for subject in (volume.hostname, ", ".join(volume.services))):
            yield volume


def check_backups(data: DataHealth, accepted: AcceptedFindings, hours: float, now: float) -> Findings:
    selected = [volume for volume in data.volumes if not (volume.skipped or volume.is_optional or data.problem)]
    missing = [volume for volume in _unaccepted("data_backup_missing", selected, accepted) if not volume.backup]
    # The next backup is due within the limit, so new data is in no more danger than the latest changes of other data.
    if overdue := [volume for volume in missing if not (data.newest_point and _is_new(volume, hours, now))]:
        what = say.text(t"there is no backup of {_names(overdue)}")
        yield Finding("data_backup_missing", "error", what, remedy=say.text(t"Back up the data: {_BACK_UP}"))
    elif missing:
        what = say.text(t"there is no backup yet of the new {_names(missing)}")
        yield Finding("data_backup_missing", "warning", what, remedy=say.text(t"Back up the data: {_BACK_UP}"))
    watched = _unaccepted("data_backup_old", selected, accepted)
    ages = [((now - moment(volume.backup.time)) / 3600, volume) for volume in watched if volume.backup]
    old = [say.text(t"{volume} ({age:.1f} hours)") for age, volume in ages if hours and age > hours]
    if old:
        what = say.text(t"the last backup is older than {hours:g} hours for {abridged(old)}")
        remedy = say.text(t"Find out why no backup has run since, and make one: {_BACK_UP}")
        yield Finding("data_backup_old", "error", what, remedy=remedy)


def _is_new(volume: VolumeHealth, hours: float, now: float) -> bool:
    return bool(volume.since) and (not hours or now - moment(volume.since) <= hours * 3600)


def check_verifications(data: DataHealth, accepted: AcceptedFindings) -> Findings:
    for volume in _unaccepted("data_verification_failed", data.volumes, accepted):
        last = volume.verification
        if last and last.result == "failed" and not volume.skipped:
            what = f"its copy in recovery point {last.point} failed the verification of {last.time}"
            remedy = "Check the live data, back it up, and run: " + say.playbook(
                "verify_backup", {"verify_backup_data": "true"}
            )
            yield Finding("data_verification_failed", "error", what, str(volume), remedy=remedy)


def check_copies(backups: SwarmBackups) -> Findings:
    """Report known damage of the repository, and the suspect copies of the newest backup."""
    if backups.damage:
        remedy = "To see which points are affected, run quorate.swarm.list_backups"
        yield Finding("data_repository_damaged", "error", backups.damage.rstrip("."), remedy=remedy)
    point = backups.newest
    if point is None:
        return
    # The other flaws follow from what another finding says.
    for copy in point.copies:
        if copy.flaw is not Flaw.STAND_IN:
            continue
        what = say.text(t"the copy of {point.describe(copy)} in recovery point {point.id} is suspect: {copy.suspect}")
        remedy = say.text(
            t"A restore takes the last dump. Repair the service or its data, and back it up. To prefer the "
            t"files: {say.playbook('backup_data', {'backup_data_give_up': copy.selector})}"
        )
        subject = min((use.service for use in copy.uses if not use.read_only), default=copy.source)
        yield Finding("data_copy_suspect", "warning", what, subject, remedy=remedy)


def check_kept_copies(backups: SwarmBackups) -> Findings:
    """Report the older copies kept after a possible loss. Precautions share one finding, as a reboot may cause one for each volume."""
    ledger = backups.newest.ledger if backups.newest else None
    names = {known.lineage: f"{known.data} of " + say.node(known.hostname) for known in ledger.data} if ledger else {}
    remedy = "If no data is missing, there is nothing to do. Otherwise the plan of quorate.swarm.restore_data offers each copy"
    precautions = []
    for lineage, baseline in backups.review.data.items():
        name = describe(lineage, names)
        losses = []
        for kept in baseline.kept:
            if kept.is_removed:
                continue
            if kept.is_precaution:
                precautions.append(say.text(t"{name} in {kept.point} {expiry_of(baseline, kept)}"))
            else:
                losses.append(say.text(t"its copy in {kept.point} is kept {expiry_of(baseline, kept)}: {kept.reason}"))
        if losses:
            yield Finding("data_copy_kept", "info", abridged(losses, separator="; "), name, remedy=remedy)
    if precautions:
        what = say.text(
            t"copies from before a failed task or an omitted dump are kept: {abridged(precautions, separator='; ')}"
        )
        yield Finding("data_copy_kept", "info", what, remedy=f"{remedy} with -v")


def check_selection(data: DataHealth, accepted: AcceptedFindings) -> Findings:
    """Report the data in use that the user's selection leaves out."""
    volumes = _unaccepted("data_not_selected", data.volumes, accepted)
    if overlooked := [volume for volume in volumes if volume.is_overlooked]:
        remedy = "Add it to swarm_data_select, or list it in swarm_disposable_volumes"
        yield Finding(
            "data_not_selected", "info", say.text(t"data in use is not backed up: {_names(overlooked)}"), remedy=remedy
        )


def check_lost(lost: t.Iterable[MissingData]) -> Findings:
    """Report backed-up data that no node has any more.

    Only the recovery points know of data whose node has been removed or wiped.
    """
    by_service = collections.defaultdict(list)
    for gap in lost:
        by_service[gap.service.name].append(gap)
    for name, gaps in sorted(by_service.items()):
        selector = say.text(t"service/{name}")
        remedy = say.text(
            t"Restore it: {say.playbook('restore_data', {'restore_data': selector})}. "
            t"Or give up all missing data of the service: {say.playbook('backup_data', {'backup_data_give_up': selector})}"
        )
        if removed := [gap for gap in gaps if gap.removed_host]:
            remedy = removed[0].rejoin_advice
        what = abridged(dict.fromkeys(gap.what for gap in gaps), separator=". ")
        yield Finding("data_lost", "error", what, name, remedy=remedy)


def _names(volumes: t.Iterable[VolumeHealth]) -> str:
    return abridged(map(str, volumes))
