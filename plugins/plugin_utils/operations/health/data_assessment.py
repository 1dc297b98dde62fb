# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add the state of a swarm's data backups to the result of its health check. Pure."""

import dataclasses

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.moment import is_past
from ...framework.planning.accepted_findings import AcceptedFindings
from ...framework.planning.plan import Play
from ...framework.planning.swarms import Swarm
from ...stores.points.backup.ledger import LedgerComparison, ledger_of
from ...stores.points.point.manifest import created_of
from ...stores.points.point.readiness import Readiness
from ...stores.points.restore.moved_tags import MovedTags
from ...stores.points.results import BackupStatus, SwarmBackups
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.swarm_data import SwarmData
from ...swarm.applications.observation import Observation
from ...swarm.health.finding import Finding
from ...swarm.health.result import DataHealth, SwarmHealth
from .assessment import with_findings
from .checks import data_backups, mounted_data
from .checks.backups import archive_hours
from .options import HealthOptions
from .revision import counting_archive_of, with_moved_tag, with_saved_image
from .volumes import volumes_of


def assess_data(play: Play, health: SwarmHealth, swarm: Swarm | None, reader: str) -> SwarmHealth:
    """Return a swarm's health with the findings on data backups. `swarm` describes the hosts' data; None if no manager has answered."""
    status = play.outcome("backups", BackupStatus, reader)
    backups = status.value.swarms[health.cluster_id] if status.value else SwarmBackups([], [], status.cause)
    data = _of_repository(backups, play.now)
    options = play.options_for(HealthOptions)
    earlier = list(counting_archive_of(data.archive_point, health, limit=archive_hours(play), now=play.now))
    if data.problem:  # the repository may well have a recent archive
        earlier = [finding for finding in earlier if finding.id not in ("backup_missing", "backup_old")]
    findings: list[Finding] = []
    try:
        if swarm is None or not swarm.host:
            raise Refused("list the volumes", "no manager with a leader has answered")
        held = SwarmData(play, swarm)
        if backups.points:
            earlier = [with_saved_image(finding, held.services, backups.points[0]) for finding in earlier]
            tags = MovedTags(held, backups.points[0])
            earlier = [with_moved_tag(finding, tags) for finding in earlier]
            mounted = mounted_data.check_mounted_data(Observation(play, swarm), backups.points[0])
            earlier = [*mounted, *(finding for finding in earlier if finding.id not in mounted_data.FINDINGS)]
        selection = DataSelection(held, play.shared)
        findings += data_backups.check_lost(LedgerComparison(selection, ledger_of(backups.points), [], "").lost)
        data = dataclasses.replace(data, volumes=volumes_of(selection, backups, play.now))
    except Refused as error:
        if health.host:  # without a manager to query, the finding quorum_lost reports the cause
            what = say.text(t"could not {error.attempted}: {error.cause}")
            findings.append(Finding("data_unchecked", "error", what, remedy=error.remedy or "Run again"))
    names = ((member.host, member.hostname, member.node_id) for member in health.members)
    accepted = AcceptedFindings(play.shared.swarm_accepted_findings, names)
    unknown = Readiness(health.cluster_id, problem=backups.problem or "there is no recovery point")
    readiness = (backups.readiness or unknown).accepting(play.shared.swarm_accepted_findings)
    # A backup cannot succeed for such a service, and its new volume is not the one to protect.
    emptied = mounted_data.services_without_data(
        finding for finding in earlier if not accepted.covers(finding.id, finding.object)
    )
    settled = dataclasses.replace(
        data, volumes=[volume for volume in data.volumes if emptied.isdisjoint(volume.services)]
    )
    findings += [
        *data_backups.check_readiness(readiness, is_required=play.shared.swarm_require_readiness and not data.problem),
        *data_backups.check_repository(data),
        *data_backups.check_copies(backups),
        *data_backups.check_kept_copies(backups),
        *data_backups.check_verifications(data, accepted),
        *data_backups.check_backups(settled, accepted, options.data_hours, play.now),
        *data_backups.check_selection(data, accepted),
    ]
    return with_findings(play, dataclasses.replace(health, data=data, readiness=readiness), [*earlier, *findings])


def _of_repository(backups: SwarmBackups, now: float) -> DataHealth:
    archived = created_of(backups.archive_point)
    return DataHealth(
        volumes=[],
        newest_point=next((point.id for point in backups.points), ""),
        newest_failures=next((point.printed_failures for point in backups.points), []),
        complete_point=next((point.id for point in backups.points if point.is_complete), ""),
        problem=backups.problem,
        record_problem=backups.record_problem,
        archive_point=backups.archive_point if archived and is_past(archived, now) else "",
    )
