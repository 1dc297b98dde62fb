# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the archives and the recovery points of every place that can be read, or look for one archive there."""

import dataclasses

from ....module_utils import say
from ....module_utils.archive.choice import is_latest
from ....module_utils.archive.manifest import time_of_name
from ....module_utils.encoding import Json, encode
from ....module_utils.errors import Refused
from ....module_utils.listing import counted
from ....module_utils.message import Severity
from ....module_utils.results.archive_fetch import ArchiveListing
from ....module_utils.results.archive_info import StoredArchives
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner, Scope
from ...stores.archives import archive_search
from ...stores.archives.archive_search import ArchiveSource
from ...stores.archives.copies import CopyDestination, copy_plan
from ...stores.points.verification.backup_lists import archive_lines, point_lines
from ...stores.points.verification.overview import Overviews, RepositoryOverview
from .options import ListBackupsOptions

PLANNER = Planner(subject=EACH_SWARM)


@dataclasses.dataclass(frozen=True)
class CopyQuery:
    """One host that is asked for one entry of swarm_copies."""

    entry: CopyDestination
    host: str
    label: str


@dataclasses.dataclass(kw_only=True)
class ListingPlan(Plan):
    queries: dict[str, list[CopyQuery]]  #: by the host whose variables have the entry
    readers: list[str]  #: one host for each set of repositories


@dataclasses.dataclass(kw_only=True)
class Destinations(Plan):
    """The destinations that one host's swarm_copies names."""

    entries: list[CopyDestination]
    problem: str = ""  #: why swarm_copies cannot be used


@dataclasses.dataclass(kw_only=True)
class SearchPlan(Plan):
    places: list[ArchiveSource]


@dataclasses.dataclass(kw_only=True)
class SearchResult(Plan):
    source: ArchiveSource


@dataclasses.dataclass(frozen=True)
class UnreadPlace:
    place: str
    problem: str


@dataclasses.dataclass(kw_only=True)
class BackupList(Plan):
    """The variable `list_backups_result`."""

    archives: list[Json] = dataclasses.field(default_factory=list)
    points: list[Json] = dataclasses.field(default_factory=list)
    unread: list[UnreadPlace] = dataclasses.field(default_factory=list)

    def add_archives(self, place: str, outcome: Outcome[StoredArchives], cluster_id: str) -> None:
        if outcome.value is None:
            self.unread.append(UnreadPlace(place, say.text(t"{outcome.cause or 'the host did not answer'}.")))
            return
        archives = [archive for archive in outcome.value.archives if cluster_id in ("", archive.cluster_id)]
        self.archives += [{"place": place, **encode(archive)} for archive in archives]
        self.lines += archive_lines(place, archives)
        if outcome.value.problem:
            self.unread.append(UnreadPlace(place, outcome.value.problem))

    def add_points(self, repository: RepositoryOverview) -> None:
        self.points += [{"place": repository.name, **encode(point)} for point in repository.points]
        self.unread += [UnreadPlace(repository.name, problem) for problem in repository.problems]
        if repository.points or not repository.problems:
            self.lines += point_lines(repository.name, repository.points)
        if repository.damage:
            self.lines.append(say.warning(repository.damage))


@PLANNER.phase(scope=Scope.HOST, settings=["copy"])
def destinations(play: Play) -> Destinations:
    try:
        return Destinations(entries=copy_plan(play))
    except Refused as error:
        return Destinations(entries=[], problem=str(error))


@PLANNER.phase(required=["__list_backups_local", "__list_backups_destinations", "__list_backups_repositories"])
def plan(play: Play) -> ListingPlan:
    readers: dict[tuple[object, ...], str] = {}
    for host in play.hosts:
        own = play.adopt_settings([host], must_agree=False)
        inspect = own.options_for(ListBackupsOptions).inspect
        if inspect < 0:
            raise Refused("use list_backups_inspect", f"it is {inspect}", "Set it to 0 or more")
        if configured := play.outcome("repositories", Overviews, host).value:
            names = [repository.name for repository in configured.repositories]
            readers.setdefault((own.shared.swarm_archive_cluster_id, *names), host)
    return ListingPlan(queries=_queries(play), readers=list(readers.values()))


def _wanted_swarm(play: Play, host: str) -> str:
    return play.for_host(host).shared.swarm_archive_cluster_id or ""


def _values[T](play: Play, name: str, kind: type[T]) -> dict[str, T]:
    """Return the results of the hosts on which a task has succeeded."""
    return {host: outcome.value for host, outcome in play.outcomes(name, kind).items() if outcome.value}


def _queries(play: Play) -> dict[str, list[CopyQuery]]:
    """Decide which hosts list each entry of swarm_copies.

    An entry without a host may mean another repository on each manager. Without a manager, the controller tries.
    """
    answering = _values(play, "local", StoredArchives)
    configured = _values(play, "destinations", Destinations)
    queries: dict[str, list[CopyQuery]] = {host: [] for host in play.hosts}
    taken = set()
    for host in sorted(configured, key=lambda name: name not in answering):
        cluster_id = _wanted_swarm(play, host)
        for entry in configured[host].entries:
            if not entry.host and host in answering:
                queries[host].append(CopyQuery(entry, host, f"{entry.target} on {host}"))
            elif (entry.target, cluster_id) not in taken:
                label = entry.target if entry.host else f"{entry.target} on the controller"
                queries[host].append(CopyQuery(entry, entry.host or "localhost", label))
            taken.add((entry.target, cluster_id))
    return queries


@PLANNER.phase(
    required=["__list_backups_local", "__list_backups_destinations", "__list_backups_copied", "__list_backups_points"]
)
def report(play: Play) -> BackupList:
    """Report the backups of all locations. An unreadable location fails the run, since it may have the newest backup."""
    found = BackupList()
    for host, outcome in play.outcomes("local", StoredArchives).items():
        found.add_archives(f"the backup directory of {host}", outcome, _wanted_swarm(play, host))
    _add_copies(found, play)
    repositories = [overview for read in _values(play, "points", Overviews).values() for overview in read.repositories]
    for number, repository in enumerate(repositories):
        if repository not in repositories[:number]:  # swarms may share a repository
            found.add_points(repository)
    unread = [
        say.with_severity(t"NOT READ: {source.place}: {source.problem}", Severity.WARNING) for source in found.unread
    ]
    found.lines += unread
    if not (found.archives or found.points):
        found.failures = unread
    elif unread and play.options_for(ListBackupsOptions).require_all:
        option = say.options({"list_backups_require_all": "false"})
        found.failures = [*unread, say.text(t"If those places are lost, accept this list: add {option}")]
    points = {(point["cluster_id"], point["id"]) for point in found.points}
    archives = {archive["name"] for archive in found.archives}
    found.verdict = [f"Found {counted(len(points), 'recovery point')} and {counted(len(archives), 'archive')}."]
    if unread_places := {source.place for source in found.unread}:
        found.verdict.append(f"  The list may be incomplete: {counted(len(unread_places), 'place')} could not be read.")
    found.stats = {"archives": found.archives, "points": found.points, "unread": found.unread}
    return found


def _add_copies(found: BackupList, play: Play) -> None:
    problems = {
        resolved.problem for resolved in _values(play, "destinations", Destinations).values() if resolved.problem
    }
    found.unread += [UnreadPlace("swarm_copies", problem) for problem in sorted(problems)]
    seen = []
    listings = [(host, item) for host, loop in play.outcomes("copied", StoredArchives).items() for item in loop.items]
    for host, outcome in listings:
        cluster_id = _wanted_swarm(play, host)
        query = outcome.loop_item(CopyQuery)
        answer = (query.entry.target, cluster_id, outcome.value, outcome.cause)
        if answer in seen:  # the managers share this repository
            continue
        seen.append(answer)
        if outcome.value and not outcome.value.exists:
            found.unread.append(
                UnreadPlace(query.label, "the directory does not exist. Mount it, or if it is new, make a backup.")
            )
        else:
            found.add_archives(query.label, outcome, cluster_id)


@PLANNER.phase(required=["__swarm_wanted"], scope=Scope.HOST, settings=["copy"])
def places(play: Play) -> SearchPlan:
    """Name the places that may have an archive, for roles/swarm/tasks/search.yml."""
    wanted = play.required("wanted", ArchiveSource)
    entries = copy_plan(play)
    if wanted.archive and not (entries and (is_latest(wanted.archive) or time_of_name(wanted.archive))):
        return SearchPlan(places=[])
    wanted = dataclasses.replace(wanted, archive=wanted.archive or "latest")
    return SearchPlan(places=archive_search.places_for(wanted, entries, play.hosts[0]))


@PLANNER.phase(required=["__swarm_listed"], scope=Scope.HOST)
def locate(play: Play) -> SearchResult:
    """Choose the place from which an archive is fetched."""
    source, lines = archive_search.locate(archive_search.listings_of(play.outcome("listed", ArchiveListing)))
    return SearchResult(source=source, lines=lines)
