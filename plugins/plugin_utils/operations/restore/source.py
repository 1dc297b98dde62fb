# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the backup for a restore that names none, and find archives that are newer than a recovery point. Pure."""

import dataclasses
import os
import typing as t

from ....module_utils import say
from ....module_utils.archive.choice import only_swarm
from ....module_utils.archive.manifest import time_of_name
from ....module_utils.encoding import Json
from ....module_utils.errors import Refused
from ....module_utils.moment import age_text, is_past, moment
from ....module_utils.results.archive_fetch import ArchiveListing, FetchedArchive
from ....module_utils.state.origin_record import StateOrigin
from ...framework.planning.plan import Play
from ...stores.archives import archive_search
from ...stores.archives.archive_search import ArchiveSource, PlaceListing
from ...stores.points.point.manifest import Point, created_of
from ...stores.points.results import ChosenPoint
from ...stores.points.verification.overview import Overviews, PointOverview, RepositoryOverview
from .model import BackupSearch, RestoreSource


@dataclasses.dataclass(frozen=True)
class _FoundPoint:
    point: PointOverview
    repository: RepositoryOverview


def choose_backup(play: Play, search: BackupSearch) -> RestoreSource:
    """Choose the swarm's newest recovery point, or else its newest archive. Raises Refused if there is none."""
    listings = archive_listings(play, search)
    repositories = play.required("points", Overviews).repositories
    unread = archive_search.unread_places(listings)
    for repository in repositories:
        unread += [
            say.text(t"{repository.name} could not be read: {problem.rstrip('.')}") for problem in repository.problems
        ]
    archives = archive_search.newest_of_each_swarm(listings)
    points = _newest_points(repositories, play.now)
    if not points:
        unread += archive_search.empty_destinations(listings)
    if not archives and not points:
        cause = say.join(". ", ["no manager, destination or data repository of the inventory has a backup", *unread])
        remedy = (
            t"Set swarm_copies or swarm_data_repository as for the backup. "
            t"If you have an archive on the controller, add {say.options({'swarm_archive': 'PATH'})}"
        )
        raise Refused("restore a swarm", cause, remedy)
    newest = {cluster_id: archive.name for cluster_id, archive in archives.items()}
    newest.update((cluster_id, f"recovery point {found.point.id}") for cluster_id, found in points.items())
    cluster_id = only_swarm(newest, search.wanted.cluster_ids, "backup")
    source = RestoreSource(swarms=search.wanted.cluster_ids, was_searched=True, notes=list(map(say.warning, unread)))
    archive = archives.get(cluster_id)
    if cluster_id in points:
        _add_point(source, points[cluster_id])
        source.listings = listings
        if len(newest) > 1:
            source.options["swarm_archive_cluster_id"] = cluster_id
    elif archive:
        source.archive = archive.listing.source
        source.notes.insert(0, f"The newest backup is an archive in {archive.listing.label}. It has no volumes")
    return source


def archive_listings(play: Play, search: BackupSearch) -> list[PlaceListing]:
    """Return the archives of the destinations and of the managers."""
    return [*archive_search.listings_of(play.outcome("listed", ArchiveListing)), *_of_managers(play, search)]


def unread_beside_point(play: Play, listings: t.Sequence[PlaceListing]) -> list[str]:
    """Warn of each place that may have a newer archive than a named point, except on the hosts that are lost."""
    silent = {host for host, info in play.infos.items() if info.is_silent}
    unread = archive_search.unread_places([listing for listing in listings if listing.source.host not in silent])
    return [say.warning(t"a newer archive may exist, because {sentence}") for sentence in unread]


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


def _add_point(source: RestoreSource, found: _FoundPoint) -> None:
    source.has_point = True
    source.notes.insert(0, f"The newest recovery point is in {found.repository.name}")
    if found.repository.use_copy:
        source.options["swarm_data_use_copy"] = found.repository.use_copy


def newer_archive_warning(
    listings: t.Iterable[PlaceListing], point: Point, origin: StateOrigin | None, now: float
) -> str:
    """Return a warning if the point's swarm has an archive that is newer than the point's own; else an empty string.

    Args:
        origin: Given if an earlier run has restored the point. Archives since then are of the restored swarm.
    """
    until = moment(origin.restored) if origin and origin.restored else None
    earlier = []
    for listing in listings:
        archives = {path: name for path, name in listing.archives.items() if _was_made_by(name, until, now)}
        earlier.append(dataclasses.replace(listing, archives=archives))
    archive = archive_search.newest_of_each_swarm(earlier).get(point.cluster_id)
    own = time_of_name(point.archive.name) if point.archive else ""
    if archive is None or archive.created <= (own or point.created):
        return ""
    replay = say.command(t"{say.playbook('replay')} {archive.options()} {say.options({'replay_start': 'true'})}")
    lead = age_text(moment(archive.created) - moment(own or point.created))
    return say.text(
        t"the archive {archive} is {lead} newer than the recovery point, which lacks the services, secrets, configs and "
        t"networks that were added in between. To bring them back after the restore, and list those that have changed, "
        t"run: {replay}"
    )


def _was_made_by(name: str, until: float | None, now: float) -> bool:
    created = time_of_name(name)
    return bool(created) and is_past(created, now) and (until is None or moment(created) < until)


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
