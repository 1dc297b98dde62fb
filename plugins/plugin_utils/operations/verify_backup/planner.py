# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify archives, up to a test restore in an isolated engine, and the data of recovery points."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.archive.choice import newest_first
from ....module_utils.archive.manifest import cluster_of_name
from ....module_utils.encoding import encode
from ....module_utils.errors import BadArchive, Refused, SwarmError, TimedOut, WrongKey
from ....module_utils.message import Severity
from ....module_utils.results.archive_fetch import ArchiveListing
from ....module_utils.results.backup_info import ArchiveInfo, BackupInfo, DrillResult
from ....module_utils.results.steps import total_seconds
from ...framework.planning.lines import detail, to_do, with_brief
from ...framework.planning.options.verify_backup import VerifyBackupOptions
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import CHECK_HEALTH, Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner, Scope
from ...framework.settings.specs import spec_of
from ...framework.settings.swarm_settings import POINT_SOURCE
from ...stores.metrics.metrics import MetricsFile, VerifiedArchive, readiness_metrics, verification_metrics
from ...stores.metrics.metrics_places import ReportWithMetrics
from ...stores.points.point.points import is_id
from ...stores.points.point.readiness import Readiness
from ...stores.points.point.verification_record import VerificationRecord, Verified
from ...stores.points.readiness.wording import report_readiness
from ...stores.points.results import ChosenPoints, ReadPart, RecordedResults
from ...stores.points.verification.subjects import Subjects
from . import verifying
from .teams import Team, Teams
from .trials import VerifySteps
from .verifying import CopyVerdict, PointVerification

PLANNER = Planner(settings=["data"], subject=EACH_SWARM)
#: The results from which every phase derives the teams.
_HOSTS = ["__verify_backup_info", "__verify_backup_managers"]


@dataclasses.dataclass(frozen=True)
class Verification:
    """The outcome for one archive on one host."""

    host: str
    path: str  #: as it was requested, not that of a temporary copy
    problem: str | None
    info: ArchiveInfo | None = None  #: None if a task failed, such as the transfer
    is_unread: bool = False  #: whether restic has failed, or a wait has timed out

    @property
    def good(self) -> bool:
        return self.info is not None and self.info.good

    def to_json(self) -> dict[str, t.Any]:
        found = encode(self.info) if self.info else {"good": False, "manifest": None, "problem": self.problem}
        return {**found, "host": self.host, "path": self.path}


@dataclasses.dataclass(frozen=True)
class ArchiveStats:
    host: str
    archive: str
    cluster_id: str | None
    level: str
    good: bool
    problem: str | None

    @classmethod
    def of(cls, result: Verification, level: str) -> ArchiveStats:
        manifest = result.info.manifest if result.info else None
        cluster_id = manifest.cluster.id if manifest else ""
        return cls(result.host, result.path, cluster_id or None, level, result.good, result.problem)


@dataclasses.dataclass(frozen=True)
class VerifyStats:
    good: bool
    archives: list[ArchiveStats]
    data: list[CopyVerdict] = dataclasses.field(default_factory=list)
    readiness: list[Readiness] = dataclasses.field(default_factory=list)  #: of each swarm whose data was verified


@dataclasses.dataclass(kw_only=True)
class SubjectsPlan(Plan):
    readers: dict[str, list[str]]  #: the hosts for which recovery points are read, with the cluster IDs; [] for all
    parts: dict[str, int]  #: the hosts for which a part of the repository is read, with the number of parts
    listing: list[str]  #: the hosts that list archives


@dataclasses.dataclass(kw_only=True)
class VerifyPlan(Plan):
    of_points: list[str] = dataclasses.field(default_factory=list)  #: the archives that come from recovery points
    steps: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: each host's archives, newest first
    data: dict[str, dict[str, VerifySteps]] = dataclasses.field(default_factory=dict)  #: by host and cluster ID
    refused: dict[str, str] = dataclasses.field(default_factory=dict)  #: why a team verifies nothing, by its lead


@dataclasses.dataclass(kw_only=True)
class KeysPlan(Plan):
    escrow_cluster_id: str  #: the swarm whose escrowed keys are tried, or `any`


@dataclasses.dataclass(kw_only=True)
class RecordsPlan(Plan):
    records: dict[str, list[VerificationRecord]]  #: by the host for which the points were read
    cluster_ids: dict[str, list[str]]  #: likewise


@dataclasses.dataclass(kw_only=True)
class VerifyReport(ReportWithMetrics):
    """The variable `verify_backup_result`."""

    stats: VerifyStats | None = None
    good: bool
    level: str
    archives: list[Verification]
    data: list[CopyVerdict] = dataclasses.field(default_factory=list)
    records: list[VerificationRecord] = dataclasses.field(default_factory=list)  #: to add to the repository
    good_hosts: list[str] = dataclasses.field(default_factory=list)  #: those of the swarms that have passed


@PLANNER.phase(required=_HOSTS, compared=["repository"])
def subjects(play: Play) -> SubjectsPlan:
    """Decide whether to verify recovery points, archives or both, and for which hosts they are looked up."""
    teams = Teams(play)
    decided = SubjectsPlan(readers={}, parts={}, listing=[], lines=[say.warning(line) for line in teams.absent])
    for team in teams.all:
        together = play.for_hosts(team.hosts)
        # The points are read once for the team.
        together.require_agreement(
            "verify_backup_data", "verify_backup_read_parts", "swarm_data_use_copy", "swarm_recovery_point"
        )
        by_host = {host: _subjects_of(_adopt_settings(play, team, host)) for host in team.trusted}
        if with_points := next((own for own in by_host.values() if own.points), None):
            together.require_agreement("verify_backup_level", *POINT_SOURCE)
            decided.readers[team.lead] = [team.cluster_id] if team.cluster_id else []
            if with_points.parts and not _has_repository_of(play, team.lead, decided.parts):
                decided.parts[team.lead] = with_points.parts
        is_common_place = together.is_set("swarm_archive_on") or together.is_set("swarm_archive_restic")
        listers = team.archive_hosts if is_common_place else team.trusted
        decided.listing += [host for host in listers if by_host[host].listed_archives]
    return decided


def _adopt_settings(play: Play, team: Team, host: str) -> Play:
    """Return the play with the settings by which a host verifies: its own if it is named, and else its swarm's."""
    return play.adopt_settings([host] if team.is_named else team.hosts, must_agree=False)


def _subjects_of(play: Play) -> Subjects:
    return Subjects.of(play.options_for(VerifyBackupOptions), play.is_set)


def _has_repository_of(play: Play, host: str, others: t.Iterable[str]) -> bool:
    settings = play.settings
    names = ("swarm_data_repository", "swarm_data_use_copy")
    return any(settings is None or settings.agree(names, [host, other]) for other in others)


@PLANNER.phase(required=[*_HOSTS, "__verify_backup_points", "__verify_backup_listed"], compared=["repository"])
def plan(play: Play) -> VerifyPlan:
    """Select the archives and the data that each host verifies. One swarm's trouble does not stop the others."""
    teams = Teams(play)
    decided = VerifyPlan(steps={host: [] for host in play.hosts}, data={host: {} for host in play.hosts})
    for team in _concerned(play, teams):
        try:
            _plan_team(play, teams, team, decided)
        except SwarmError as error:
            if len(teams.all) == 1:
                raise
            decided.refused[team.lead] = str(error)
        else:
            if cause := play.outcome("points", ChosenPoints, team.lead).cause:
                decided.refused[team.lead] = say.text(t"{cause}.")
    if len(teams.all) == 1:
        decided.failures = list(decided.refused.values())
    return decided


def _concerned(play: Play, teams: Teams) -> list[Team]:
    """Return the teams that verify. Those of other swarms are left out if the user has named a point or some data that only one swarm has."""
    others = []
    for team in teams.all:
        points = _point_verification(play, team)
        is_refused = play.outcome("points", ChosenPoints, team.lead).error == Refused.kind
        lacks_point = is_refused and is_id(play.for_hosts(team.hosts).shared.swarm_recovery_point or "latest")
        selected = play.for_hosts(team.hosts).options_for(VerifyBackupOptions).data_select
        if lacks_point or (points and selected and len(points.unmatched) == len(selected)):
            others.append(team)
    is_same_request = play.settings is None or play.settings.agree(
        ("swarm_recovery_point", "verify_backup_data_select"), [team.lead for team in teams.all]
    )
    return ([team for team in teams.all if team not in others] if is_same_request else []) or teams.all


def _plan_team(play: Play, teams: Teams, team: Team, decided: VerifyPlan) -> None:
    """Add the steps of a team's hosts. Raises Refused, and then adds none."""
    if play.outcome("points", ChosenPoints, team.lead).cause:
        return
    points = _point_verification(play, team)
    if points:
        teams.require_no_former_worker(team, points.points)
        _require_sound_request(play.for_hosts(team.hosts), points)
    archives = _select(play, team)
    for host in team.archive_hosts:
        if points:
            archives[host] = [*points.archives, *archives.get(host, ())]
        elif not archives or (team.is_named and host not in archives):
            archives[host] = [_adopt_settings(play, team, host).shared.swarm_archive]
    decided.steps.update(archives)
    if points:
        decided.of_points += points.archives
        decided.data.update((host, points.steps(host)) for host in team.hosts)


def _point_verification(play: Play, team: Team) -> PointVerification | None:
    chosen = play.outcome("points", ChosenPoints, team.lead).value
    return PointVerification(play.for_hosts(team.hosts), chosen, team) if chosen else None


def _require_sound_request(play: Play, points: PointVerification) -> None:
    if play.shared.swarm_archive:
        cause = "swarm_archive is set, but a recovery point has its own archive"
        raise Refused("verify data", cause, "Verify that archive in another run")
    if points.unmatched:
        cause = f"{', '.join(points.unmatched)} in verify_backup_data_select matches nothing in the recovery points"
        raise Refused("verify data", say.join(" ", [f"{cause}.", *points.problems]), "Correct or remove it")


def _select(play: Play, team: Team) -> dict[str, list[str]]:
    """Select, from the listed archives, those that each host of a team verifies. Raises Refused."""
    listings = {}
    for host, outcome in play.outcomes("listed", ArchiveListing).items():
        if host in team.trusted:
            if outcome.value is None:
                raise Refused("list the archives", t"{host}: {outcome.cause}")
            listings[host] = outcome.value
    selected: dict[str, list[str]] = {}
    for hosts in [[host] for host in listings] if team.is_named or not listings else [list(listings)]:
        own = _adopt_settings(play, team, hosts[0])
        selected.update(_newest(own, team.cluster_id, {host: listings[host] for host in hosts}))
    return selected


def _newest(play: Play, cluster_id: str, listings: t.Mapping[str, ArchiveListing]) -> dict[str, list[str]]:
    """Return the newest archives of one swarm or of each, by the host that has them. Raises Refused if there are none."""
    paths = [path for listing in listings.values() for path in listing.archives]
    renamed = {path: name for listing in listings.values() for path, name in listing.renamed.items()}
    by_swarm: dict[str, list[str]] = {}
    for path, original_name in newest_first(paths, renamed).items():
        swarm = cluster_of_name(original_name)
        if not cluster_id or swarm in ("", cluster_id):
            by_swarm.setdefault(swarm, []).append(path)
    limit = play.options_for(VerifyBackupOptions).newest or None
    selected = [path for archives in by_swarm.values() for path in archives[:limit]]
    if not selected:
        place = next(iter(listings.values())).place
        of_swarm = say.text(t" of {say.swarm(cluster_id)}") if paths or renamed else ""
        hosts = play.shared.swarm_archive_on or ", ".join(listings)
        remedy = say.text(
            t"If another host has the archives, add {say.options({'swarm_archive_on': 'HOST'})} (localhost is the controller). "
            t"For another directory, add {say.options({'swarm_backup_directory': 'PATH'})}"
        )
        raise Refused("verify archives", t"no archive{of_swarm} was found in {place} on {hosts}", remedy)
    return {
        host: [path for path in selected if path in listing.archives or path in listing.renamed]
        for host, listing in listings.items()
    }


@PLANNER.phase(required=["__verify_backup_manifest"], scope=Scope.HOST)
def host_keys(play: Play) -> KeysPlan:
    """Select the unlock keys for one archive. Without a manifest its swarm is unknown, so all keys are tried."""
    manifest = play.required("manifest", BackupInfo).archives[0].manifest
    return KeysPlan(escrow_cluster_id=manifest.cluster.id if manifest else "any")


@PLANNER.phase(
    required=[
        *_HOSTS,
        "__verify_backup_points",
        "__verify_backup_plan",
        "__verify_backup_found",
        "__verify_backup_tried",
    ]
)
def records(play: Play) -> RecordsPlan:
    """Collect the verification results to store in the repository. They decide what a restore would take, and so the readiness."""
    collected = RecordsPlan(records={}, cluster_ids={})
    for team in _concerned(play, Teams(play)):
        points = _point_verification(play, team)
        if points and team.lead not in _refused(play):
            collected.records[team.lead] = _records_of(play.for_hosts(team.hosts), team, points, points.verdicts())
            collected.cluster_ids[team.lead] = points.cluster_ids
    return collected


def _refused(play: Play) -> dict[str, str]:
    decided = play.outcome("plan", VerifyPlan).value
    return decided.refused if decided else {}


@PLANNER.phase(
    required=[
        *_HOSTS,
        "__verify_backup_points",
        "__verify_backup_plan",
        "__verify_backup_found",
        "__verify_backup_tried",
        "__verify_backup_part",
        "__verify_backup_recorded",
    ]
)
def report(play: Play) -> VerifyReport:
    """Report which archives are good, and what each test restore produced."""
    teams = Teams(play)
    refused = _refused(play)
    levels = {host: play.for_host(host).options_for(VerifyBackupOptions).level for host in play.hosts}
    for team in teams.all:
        if not team.is_named:
            levels.update(dict.fromkeys(team.hosts, play.for_hosts(team.hosts).options_for(VerifyBackupOptions).level))
    summary = VerifyReport(good=False, level="", archives=[], failures=list(teams.problems))
    readiness: list[Readiness] = []
    concerned = _concerned(play, teams)
    for team in concerned:
        name = say.capitalized(say.swarm(team.cluster_id)) if team.cluster_id else f"On {', '.join(team.hosts)}"
        if team.lead in refused:
            summary.failures.append(say.text(t"{name}: NOT VERIFIED: {refused[team.lead]}"))
            continue
        summary.verdict += [say.text(t"  {name}:")] if len(concerned) > 1 else []
        failures_before = len(summary.failures)
        readiness += _report_team(play.for_hosts(team.hosts), team, levels, summary)
        if len(summary.failures) == failures_before:
            summary.good_hosts += team.hosts
    summary.level = _lowest(levels.values())
    summary.good = not summary.failures and bool(summary.archives or summary.data)
    archives = [ArchiveStats.of(result, levels[result.host]) for result in summary.archives]
    summary.stats = VerifyStats(summary.good, archives, summary.data, readiness)
    _conclude(summary, "backup_data" if play.outcomes("points", ChosenPoints) else "backup")
    return summary


def _lowest(levels: t.Iterable[str]) -> str:
    """Return the lowest of some verification levels."""
    return min(levels, key=spec_of("verify_backup_level")["choices"].index)


def _report_team(play: Play, team: Team, levels: t.Mapping[str, str], summary: VerifyReport) -> list[Readiness]:
    """Add the results of a team to the report. Returns the readiness of the swarms whose data it has verified."""
    results = list(_verifications(play, team))
    points = _point_verification(play, team)
    if points:
        results = [
            dataclasses.replace(result, path=points.archives.get(result.path, result.path)) for result in results
        ]
    level = _lowest(levels[host] for host in team.trusted)
    title = headline(results, level) if results else "No archive was tested"
    summary.lines.append(detail(title))
    summary.verdict.append(f"  {title}")
    summary.archives += results
    for result in results:
        line = say.text(t"{result.path} on {result.host}: {verdict(result)}")
        summary.lines += [line, *_notes(result)]
        if not result.good:
            summary.failures.append(line)
    _add_metrics(summary, play, results, levels)
    if not points:
        return []
    _add_part(summary, play.outcome("part", ReadPart, team.lead), check=play.check)
    _add_data(play, team, summary, points)
    return _add_readiness(play, team, summary)


def _conclude(summary: VerifyReport, playbook: str) -> None:
    """Begin the verdict with passed or FAILED, and advise a new backup with `playbook` if the verified backup is bad."""
    result = "The verification passed." if summary.archives or summary.data else "Nothing was verified."
    summary.verdict.insert(0, "The verification FAILED." if summary.failures else result)
    has_bad_archive = any(archive.info and archive.info.error == BadArchive.kind for archive in summary.archives)
    lacks_archive = has_bad_archive and not any(archive.good for archive in summary.archives)
    if lacks_archive or any(copy.result == "failed" for copy in summary.data):
        remedy = say.text(t"unless a newer backup is good, make a new one: {say.playbook(playbook)}")
        summary.closing_warnings.append(to_do(remedy))
    summary.next_step = CHECK_HEALTH


def _add_metrics(
    summary: VerifyReport, play: Play, verified: t.Sequence[Verification], levels: t.Mapping[str, str]
) -> None:
    """Add the metrics of the archives. Hosts with the same directory and level share their files."""
    groups: dict[tuple[str, str, str], list[Verification]] = {}
    for result in verified:
        site = play.for_host(result.host).shared
        key = site.swarm_metrics_host, site.swarm_metrics_directory, levels[result.host]
        groups.setdefault(key, []).append(result)
    for results in groups.values():
        host = results[0].host
        summary.add_metrics(play.for_host(host).shared, _metrics(results, levels[host], play.now))


def _add_readiness(play: Play, team: Team, summary: VerifyReport) -> list[Readiness]:
    recorded = play.outcome("recorded", RecordedResults, team.lead)
    if recorded.value is None:
        summary.failures += [say.text(t"{recorded.cause}.")] if recorded.cause else []
        return []
    site = play.shared
    swarms = [readiness.accepting(site.swarm_accepted_findings) for readiness in recorded.value.readiness]
    for readiness in swarms:
        if len(swarms) > 1:
            summary.verdict.append(say.text(t"  {say.capitalized(say.swarm(readiness.cluster_id))}:"))
        report_readiness(play, readiness, summary, is_required=site.swarm_require_readiness)
    if not site.swarm_data_use_copy:
        summary.add_metrics(site, map(readiness_metrics, swarms))
    return swarms


def _records_of(
    play: Play, team: Team, points: PointVerification, verdicts: t.Sequence[CopyVerdict]
) -> list[VerificationRecord]:
    archives = _archive_entries(play, team, points, play.options_for(VerifyBackupOptions).level)
    return verifying.records_of(verdicts, play.now, archives)


def _archive_entries(play: Play, team: Team, points: PointVerification, level: str) -> t.Iterator[tuple[str, Verified]]:
    """Yield the archive results for the verification record.

    A missing key, or trouble of the verifying host, says nothing about an archive.
    """
    for verification in () if play.check else _verifications(play, team):
        is_conclusive = verification.info and (verification.good or verification.info.error == BadArchive.kind)
        if is_conclusive and verification.path in points.archives:
            yield from points.archive_entries(verification.path, level, is_good=verification.good)


def _add_part(summary: Plan, outcome: Outcome[ReadPart], *, check: bool) -> None:
    """Report the result of reading a part of the whole repository, if a part was read."""
    read = outcome.value
    if read is None:
        if outcome.cause:
            summary.failures.append(say.text(t"The whole repository: NOT VERIFIED: {outcome.cause}."))
        return
    subject = f"Part {read.part} of {read.parts} of {read.repository}"
    if read.problem and not read.is_damaged:
        summary.failures.append(
            say.text(t"{subject}: NOT VERIFIED: {read.problem} Check the storage, and verify again.")
        )
    elif read.problem:
        remedy = (
            "If a backup ran meanwhile, verify again. Otherwise rely on another copy, and repair this one with restic."
        )
        summary.failures.append(say.text(t"{subject}: NOT GOOD: {read.problem} {remedy}"))
    else:
        summary.lines.append(f"{subject}: {'would be read' if check else 'read, and intact'}")
    if read.warning:
        summary.lines.append(_caveat(read.warning))


def _add_data(play: Play, team: Team, summary: VerifyReport, points: PointVerification) -> None:
    verdicts = points.verdicts()
    summary.failures += [*points.problems, *(str(data_verdict) for data_verdict in verdicts if data_verdict.problem)]
    summary.lines += [
        *points.problems,
        *points.choices,
        *map(_caveat, points.caveats),
        with_brief(verifying.headline(verdicts), node_names=points.node_names),
        *verifying.verdict_lines(verdicts),
    ]
    summary.verdict.append(f"  {verifying.headline(verdicts)}")
    summary.data += verdicts
    summary.records += _records_of(play, team, points, verdicts)


def _verifications(play: Play, team: Team) -> t.Iterator[Verification]:
    for host, outcome in play.outcomes("found", BackupInfo).items():
        for item in outcome.items if host in team.trusted else ():
            info = item.value.archives[0] if item.value else None
            is_unread = item.error_details.get("program") == "restic" or item.error == TimedOut.kind
            yield Verification(host, item.loop_item(str), info.problem if info else item.message, info, is_unread)


def headline(results: t.Sequence[Verification], level: str) -> str:
    return f"{sum(result.good for result in results)} of {len(results)} archives good at level {level}"


def verdict(result: Verification) -> str:
    if result.is_unread or (result.info and result.info.error == WrongKey.kind):  # the archive may well be sound
        return say.text(t"NOT VERIFIED: {result.problem}")
    if not result.good:
        return say.text(t"NOT GOOD: {result.problem}")
    return _describe_drill(result.info.boot) if result.info and result.info.boot else "good"


def _describe_drill(drill: DrillResult) -> str:
    counts = {
        "service": len(drill.inventory.services),
        "network": len(drill.inventory.networks),
        "secret": len(drill.inventory.secrets),
        "config": len(drill.inventory.configs),
    }
    parts = [f"{count} {kind}{'' if count == 1 else 's'}" for kind, count in counts.items()]
    parts.append("no container")
    if drill.key == "proven":
        parts.append("unlock key verified")
    if drill.certificate_reissued:
        parts.append(f"node certificate reissued, it had expired at {drill.certificate_reissued.expired}")
    return say.text(
        t"{say.swarm(drill.cluster_id)} was test-restored on engine {drill.engine_version} "
        t"in {total_seconds(drill.steps):.0f} s: {', '.join(parts)}"
    )


def _caveat(text: str) -> str:
    return say.with_severity(t"Warning: {text}", Severity.WARNING)


def _notes(result: Verification) -> list[str]:
    if result.info is None:
        return []
    point = result.info.point.summary if result.info.point else []
    return [*point, *(_caveat(text) for text in result.info.warnings or ())]


def _metrics(results: t.Sequence[Verification], level: str, now: float) -> list[MetricsFile]:
    """Return the metrics of the verified archives. A hand-made backup has no creation time, so it produces no metrics."""
    verified = []
    for result in results:
        info = result.info
        if info and info.good and info.manifest and info.manifest.created:
            seconds = total_seconds(info.boot.steps) if info.boot else None
            verified.append(VerifiedArchive(info.manifest.cluster.id, info.manifest.created, seconds))
    return verification_metrics(verified, level, now)
