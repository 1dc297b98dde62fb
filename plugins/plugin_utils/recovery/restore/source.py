# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the backup for a restore that names none. Pure."""

from __future__ import annotations

import dataclasses
import os
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.archive.choice import only_swarm
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import age_text, is_past, moment
from ansible_collections.quorate.swarm.plugins.module_utils.results.archive_fetch import ArchiveListing, FetchedArchive
from ansible_collections.quorate.swarm.plugins.plugin_utils.backups import archive_search
from ansible_collections.quorate.swarm.plugins.plugin_utils.backups.archive_search import (
    ArchiveSource,
    FoundArchive,
    PlaceListing,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.point.manifest import created_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification.overview import (
    Overviews,
    PointOverview,
    RepositoryOverview,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.lines import warning
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.restore.model import BackupSearch, RestoreSource

#: Seconds. Nightly backups of both kinds are closer to each other.
_MUCH_NEWER = 24 * 3600


@dataclasses.dataclass(frozen=True)
class _FoundPoint:
    point: PointOverview
    repository: RepositoryOverview


def choose_backup(play: Play, search: BackupSearch) -> RestoreSource:
    """Choose the swarm's newest recovery point, or else its newest archive. Raises Refused if there is none."""
    listings = [*archive_search.listings_of(play.outcome("listed", ArchiveListing)), *_of_managers(play, search)]
    repositories = play.required("points", Overviews).repositories
    unread = archive_search.unread_places(listings)
    for repository in repositories:
        unread += [f"{repository.name} could not be read: {problem.rstrip('.')}" for problem in repository.problems]
    archives = archive_search.newest_of_each_swarm(listings)
    points = _newest_points(repositories, play.now)
    if not points:
        unread += archive_search.empty_destinations(listings)
    if not archives and not points:
        cause = ". ".join(["no manager, destination or data repository of the inventory has a backup", *unread])
        remedy = (
            "Set swarm_copies or swarm_data_repository as for the backup. If you have an archive on the controller, "
            "add -e swarm_archive=PATH"
        )
        raise Refused("restore a swarm", cause, remedy)
    newest = {cluster_id: archive.name for cluster_id, archive in archives.items()}
    newest.update((cluster_id, f"recovery point {found.point.id}") for cluster_id, found in points.items())
    cluster_id = only_swarm(newest, search.wanted.cluster_ids, "backup")
    source = RestoreSource(swarms=search.wanted.cluster_ids, was_searched=True, notes=list(map(warning, unread)))
    archive = archives.get(cluster_id)
    if cluster_id in points:
        _add_point(source, points[cluster_id], archive, play.now)
        if len(newest) > 1:
            source.options["swarm_archive_cluster_id"] = cluster_id
    elif archive:
        source.archive = archive.listing.source
        source.notes.insert(0, f"The newest backup is an archive in {archive.listing.label}. It has no volumes")
    return source


def _of_managers(play: Play, search: BackupSearch) -> t.Iterator[PlaceListing]:
    for host in search.managers:
        outcome = play.outcome("local", ArchiveListing, host)
        latest = os.path.join(outcome.value.place, "latest") if outcome.value else ""
        yield PlaceListing.of(ArchiveSource(latest, search.wanted.cluster_ids, host), outcome)


def _newest_points(repositories: t.Iterable[RepositoryOverview], now: float) -> dict[str, _FoundPoint]:
    """Return the newest point of each swarm, by cluster ID, in the first repository that has it."""
    found = [_FoundPoint(point, repository) for repository in repositories for point in repository.points]
    found.sort(key=lambda candidate: (is_past(candidate.point.created, now), candidate.point.id), reverse=True)
    newest: dict[str, _FoundPoint] = {}
    for candidate in found:
        newest.setdefault(candidate.point.cluster_id, candidate)
    return newest


def _add_point(source: RestoreSource, found: _FoundPoint, archive: FoundArchive | None, now: float) -> None:
    source.has_point = True
    source.notes.insert(0, f"The newest recovery point is in {found.repository.name}")
    if found.repository.use_copy:
        source.options["swarm_data_use_copy"] = found.repository.use_copy
    if archive is None or not is_past(archive.created, now):
        return
    lead = moment(archive.created) - moment(found.point.created)
    if lead > _MUCH_NEWER:
        source.notes.append(
            warning(
                f"the archive {archive} is {age_text(lead)} newer than the recovery point. It has later changes to "
                f"services, secrets and configs, but no volumes. To plan that instead, add {archive.options()}"
            )
        )


def exact_options(play: Play) -> Json:
    """Return the variables that name the backup which the run has chosen by itself; none if the user has named it.

    The ID of a point stands for its own copies alone. Its time stands for the older copies that replace bad ones too.
    """
    source = play.outcome("source", RestoreSource).value
    if source is None or not source.was_searched:
        return {}
    if source.archive is None:
        chosen = play.required("point", ChosenPoint)
        point = created_of(chosen.point.id) if chosen.uses_other_points else chosen.point.id
        return {"swarm_recovery_point": point, **source.options}
    fetched = play.required("archive_taken", FetchedArchive)
    variables = archive_search.variables_for(fetched.source, source.archive.host)
    if source.archive.host == "localhost" and play.shared.swarm_archive_on is None:
        variables.pop("swarm_archive_on", None)
    return variables
