# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Revise the findings that were made before the recovery points were read. Pure."""

import dataclasses
import re
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.task_errors import MISSING_IMAGE
from ....module_utils.message import Kind, kind_of, walk
from ...stores.points.point.manifest import Point, created_of
from ...stores.points.restore.moved_tags import MovedTags
from ...stores.points.sources.services import Service
from ...swarm.applications.tasks import BELOW_REPLICAS
from ...swarm.health.finding import Finding, Findings
from ...swarm.health.result import SwarmHealth
from .checks.backups import check_age


def counting_archive_of(point_id: str, health: SwarmHealth, *, limit: float, now: float) -> Findings:
    """Yield a swarm's findings, revised to count this recovery point's archive as a backup. The limit is health_backup_hours."""
    created = created_of(point_id)
    if created <= (health.newest_archive.created if health.newest_archive else ""):
        yield from health.findings
        return
    for finding in health.findings:
        if finding.id == "swarm_replaced":  # a backup shows that the new swarm is intended
            yield dataclasses.replace(finding, severity="info")
        elif finding.id not in ("backup_missing", "backup_old"):
            yield finding
    yield from check_age(created, f"recovery point {point_id}", "backup_data", limit=limit, now=now)


def with_saved_image(finding: Finding, services: t.Mapping[str, Service], latest: Point) -> Finding:
    """Return the finding with a restore of the image as its first remedy, if its service lacks an image that `latest` has saved."""
    name = finding.object
    errors_of_docker = (part for part in walk(finding.what) if kind_of(part) is Kind.QUOTED)
    if name not in services or not any(re.search(MISSING_IMAGE, error) for error in errors_of_docker):
        return finding
    reference = services[name].facts.image
    for image in latest.images_of.get(name, ()):
        if image.matches(reference) and not image.limitation:
            command = say.playbook("restore_data", {"restore_data": say.text(t"image/{name}")})
            remedy = say.text(
                t"A recovery point has this image. To restore it and no data: {command}. Otherwise: {finding.remedy}"
            )
            return dataclasses.replace(finding, remedy=remedy)
    return finding


def with_moved_tag(finding: Finding, tags: MovedTags) -> Finding:
    """Return the finding with the way back to the backed-up image as its first remedy, if the failing service's image has changed."""
    moved = tags.find(finding.object) if finding.id == BELOW_REPLICAS else ()
    text = say.join(". ", map(str, moved))
    return dataclasses.replace(finding, remedy=say.text(t"{text}. Otherwise: {finding.remedy}")) if text else finding
