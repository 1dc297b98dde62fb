# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify archives, up to a test restore in an isolated engine, and the data of recovery points."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.archive.choice import newest_first
from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import cluster_of_name
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, Refused, WrongKey
from ansible_collections.quorate.swarm.plugins.module_utils.results.archive_fetch import ArchiveListing
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup_info import (
    ArchiveInfo,
    BackupInfo,
    DrillResult,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.steps import total_seconds
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.point.readiness import Readiness
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.point.verification_record import (
    VerificationRecord,
    Verified,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.readiness.wording import report_readiness
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import ChosenPoints, ReadPart, RecordedResults
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification import verifying
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification.subjects import Subjects
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification.trials import VerifySteps
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification.verifying import (
    CopyVerdict,
    PointVerification,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.output.metrics import (
    MetricsFile,
    VerifiedArchive,
    readiness_metrics,
    verification_metrics,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.output.metrics_places import ReportWithMetrics
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.lines import (
    Severity,
    detail,
    to_do,
    with_brief,
    with_severity,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.options.verify_backup import VerifyBackupOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import CHECK_HEALTH, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.planner import EACH_SWARM, Planner, Scope
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.module_options import with_variable_names
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.specs import spec_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.swarm_settings import POINT_SOURCE

PLANNER = Planner(settings=["data"], subject=EACH_SWARM)


@dataclasses.dataclass(frozen=True)
class Verification:
    """The outcome for one archive on one host."""

    host: str
    path: str  #: as it was requested, not that of a temporary copy
    problem: str | None
    info: ArchiveInfo | None = None  #: None if a task failed, such as the transfer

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

    @classmethod
    def of(cls, archives: list[ArchiveStats]) -> VerifyStats:
        return cls(bool(archives) and all(archive.good for archive in archives), archives)


@dataclasses.dataclass(kw_only=True)
class SubjectsPlan(Plan):
    points: bool  #: whether recovery points are read
    parts: int  #: into which the repository is divided; 0 if none is read
    listing: list[str]  #: the hosts that list archives


@dataclasses.dataclass(kw_only=True)
class VerifyPlan(Plan):
    of_points: list[str] = dataclasses.field(default_factory=list)  #: the archives that come from recovery points
    steps: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: each host's archives, newest first
    data: dict[str, VerifySteps] = dataclasses.field(default_factory=dict)  #: by cluster ID, for every host


@dataclasses.dataclass(kw_only=True)
class KeysPlan(Plan):
    escrow_cluster_id: str  #: the swarm whose escrowed keys are tried, or `any`


@dataclasses.dataclass(kw_only=True)
class RecordsPlan(Plan):
    records: list[VerificationRecord]
    cluster_ids: list[str]


@dataclasses.dataclass(kw_only=True)
class VerifyReport(ReportWithMetrics):
    """The variable `verify_backup_result`."""

    stats: VerifyStats | None = None
    good: bool
    level: str
    archives: list[Verification]
    data: list[CopyVerdict] = dataclasses.field(default_factory=list)
    records: list[VerificationRecord] = dataclasses.field(default_factory=list)  #: to add to the repository


@PLANNER.phase()
def subjects(play: Play) -> SubjectsPlan:
    """Decide whether to verify recovery points, archives or both."""
    plays = {host: play.for_host(host) for host in play.hosts}
    by_host = {host: Subjects.of(own.options_for(VerifyBackupOptions), own.is_set) for host, own in plays.items()}
    return SubjectsPlan(
        points=any(own.points for own in by_host.values()),
        parts=next((own.parts for own in by_host.values() if own.points), 0),  # plan() requires that they agree
        listing=[host for host, own in by_host.items() if own.listed_archives],
    )


@PLANNER.phase(required=["__verify_backup_points", "__verify_backup_listed"], compared=["repository"])
def plan(play: Play) -> VerifyPlan:
    """Select the archives that each host verifies."""
    # One host has read the points for all.
    play.require_agreement(
        "verify_backup_data", "verify_backup_read_parts", "swarm_data_use_copy", "swarm_recovery_point"
    )
    decided = VerifyPlan()
    if points := _point_verification(play):
        play.require_agreement("verify_backup_level", *POINT_SOURCE)
        decided = _plan_points(play, points)
    for host in play.hosts:
        listing = play.outcomes("listed", ArchiveListing).get(host)
        decided.steps[host] = list(decided.of_points)
        if points and listing is None:
            continue
        own = play.adopt_settings([host], must_agree=False)
        if listing is None:
            decided.steps[host].append(own.shared.swarm_archive)
        else:
            options = own.options_for(VerifyBackupOptions)
            decided.steps[host] += _select(options, own.shared.swarm_archive_on, host, listing)
    return decided


def _point_verification(play: Play) -> PointVerification | None:
    chosen = play.outcome("points", ChosenPoints).value
    return PointVerification(play, chosen) if chosen else None


def _plan_points(play: Play, points: PointVerification) -> VerifyPlan:
    if play.shared.swarm_archive:
        cause = "swarm_archive is set, but a recovery point has its own archive"
        raise Refused("verify data", cause, "Verify that archive in another run")
    if points.unmatched:
        cause = f"{', '.join(points.unmatched)} in verify_backup_data_select matches nothing in the recovery points"
        raise Refused("verify data", " ".join([f"{cause}.", *points.problems]), "Correct or remove it")
    return VerifyPlan(of_points=list(points.archives), data=points.steps())


def _select(
    options: VerifyBackupOptions, archive_on: str | None, host: str, outcome: Outcome[ArchiveListing]
) -> list[str]:
    """Return the newest archives of each swarm. Raises Refused if there are none."""
    listing = outcome.value
    if listing is None:
        raise Refused("list the archives", f"{host}: {outcome.cause}")
    by_swarm: dict[str, list[str]] = {}
    for path, original_name in newest_first(listing.archives, listing.renamed).items():
        by_swarm.setdefault(cluster_of_name(original_name), []).append(path)
    limit = options.newest or None
    selected = [path for archives in by_swarm.values() for path in archives[:limit]]
    if not selected:
        cause = f"no archive was found in {listing.place} on {archive_on or host}"
        remedy = (
            "If another host has the archives, add -e swarm_archive_on=HOST (localhost is the controller). "
            "For another directory, add -e swarm_backup_directory=PATH"
        )
        raise Refused("verify archives", cause, remedy)
    return selected


@PLANNER.phase(required=["__verify_backup_manifest"], scope=Scope.HOST)
def host_keys(play: Play) -> KeysPlan:
    """Select the unlock keys for one archive. Without a manifest its swarm is unknown, so all keys are tried."""
    manifest = play.required("manifest", BackupInfo).archives[0].manifest
    return KeysPlan(escrow_cluster_id=manifest.cluster.id if manifest else "any")


@PLANNER.phase(required=["__verify_backup_points", "__verify_backup_found", "__verify_backup_tried"])
def records(play: Play) -> RecordsPlan:
    """Collect the results for the repository. They decide what a restore would take, and so the readiness."""
    chosen = play.required("points", ChosenPoints)
    points = PointVerification(play, chosen)
    return RecordsPlan(
        records=_records_of(play, points, points.verdicts()),
        cluster_ids=[swarm.point.cluster_id for swarm in chosen.chosen],
    )


@PLANNER.phase(
    required=[
        "__verify_backup_points",
        "__verify_backup_found",
        "__verify_backup_tried",
        "__verify_backup_part",
        "__verify_backup_recorded",
    ]
)
def report(play: Play) -> VerifyReport:
    """Report which archives are good, and what each test restore produced."""
    levels = {host: play.for_host(host).options_for(VerifyBackupOptions).level for host in play.hosts}
    level = min(levels.values(), key=spec_of("verify_backup_level")["choices"].index)  # what all have reached
    results = list(_verifications(play.outcomes("found", BackupInfo)))
    points = _point_verification(play)
    if points:
        results = [
            dataclasses.replace(verification, path=points.archives.get(verification.path, verification.path))
            for verification in results
        ]
    title = headline(results, level) if results else "No archive was tested"
    lines = [detail(title)]
    failures = []
    for result in results:
        line = f"{result.path} on {result.host}: {verdict(result)}"
        lines += [line, *_notes(result)]
        if not result.good:
            failures.append(line)
    stats = VerifyStats.of([ArchiveStats.of(result, levels[result.host]) for result in results])
    summary = VerifyReport(lines=lines, failures=failures, stats=stats, good=stats.good, level=level, archives=results)
    _add_metrics(summary, play, levels)
    if points:
        _add_part(summary, play.outcome("part", ReadPart), check=play.check)
        summary = _with_data(play, summary, points)
        readiness = _add_readiness(play, summary)
        summary.good = not summary.failures
        summary.stats = VerifyStats(summary.good, stats.archives, summary.data, readiness)
    _conclude(summary, title, "backup_data" if points else "backup")
    return summary


def _conclude(summary: VerifyReport, title: str, playbook: str) -> None:
    """Begin the verdict with the result, and name the playbook that replaces a bad backup."""
    result = "The verification passed." if summary.archives or summary.data else "Nothing was verified."
    summary.verdict[:0] = ["The verification FAILED." if summary.failures else result, f"  {title}"]
    has_bad_archive = any(archive.info and archive.info.error == BadArchive.kind for archive in summary.archives)
    lacks_archive = has_bad_archive and not any(archive.good for archive in summary.archives)
    if lacks_archive or any(copy.result == "failed" for copy in summary.data):
        remedy = f"unless a newer backup is good, make a new one: ansible-playbook quorate.swarm.{playbook}"
        summary.closing_warnings.append(to_do(remedy))
    summary.next_step = CHECK_HEALTH


def _add_metrics(summary: VerifyReport, play: Play, levels: t.Mapping[str, str]) -> None:
    """Add the metrics of the archives. Hosts with the same directory and level share their files."""
    groups: dict[tuple[str, str, str], list[Verification]] = {}
    for result in summary.archives:
        site = play.for_host(result.host).shared
        groups.setdefault((site.swarm_metrics_host, site.swarm_metrics_directory, levels[result.host]), []).append(
            result
        )
    for results in groups.values():
        host = results[0].host
        summary.add_metrics(play.for_host(host).shared, _metrics(results, levels[host], play.now))


def _add_readiness(play: Play, summary: VerifyReport) -> list[Readiness]:
    recorded = play.outcome("recorded", RecordedResults)
    if recorded.value is None:
        summary.failures += [f"{recorded.cause}."] if recorded.cause else []
        return []
    site = play.shared
    swarms = [readiness.accepting(site.swarm_accepted_findings) for readiness in recorded.value.readiness]
    for readiness in swarms:
        summary.verdict += [f"  Swarm {readiness.cluster_id}:"] if len(swarms) > 1 else []
        report_readiness(play, readiness, summary, is_required=site.swarm_require_readiness)
    if not site.swarm_data_use_copy:
        summary.add_metrics(site, map(readiness_metrics, swarms))
    return swarms


def _records_of(play: Play, points: PointVerification, verdicts: t.Sequence[CopyVerdict]) -> list[VerificationRecord]:
    archives = _archive_entries(play, points, play.options_for(VerifyBackupOptions).level)
    return verifying.records_of(verdicts, play.now, archives)


def _archive_entries(play: Play, points: PointVerification, level: str) -> t.Iterator[tuple[str, Verified]]:
    """The archive results for the verification record.

    A missing key, or trouble of the verifying host, says nothing about an archive.
    """
    for verification in () if play.check else _verifications(play.outcomes("found", BackupInfo)):
        is_conclusive = verification.info and (verification.good or verification.info.error == BadArchive.kind)
        if is_conclusive and verification.path in points.archives:
            yield from points.archive_entries(verification.path, level, is_good=verification.good)


def _add_part(summary: Plan, outcome: Outcome[ReadPart], *, check: bool) -> None:
    """Report the part of the whole repository that was read, if any."""
    read = outcome.value
    if read is None:
        if outcome.cause:
            summary.failures.append(f"The whole repository: NOT VERIFIED: {outcome.cause}.")
        return
    subject = f"Part {read.part} of {read.parts} of {read.repository}"
    if read.problem and not read.is_damaged:
        summary.failures.append(f"{subject}: NOT VERIFIED: {read.problem} Check the storage, and verify again.")
    elif read.problem:
        remedy = (
            "If a backup ran meanwhile, verify again. Otherwise rely on another copy, and repair this one with restic."
        )
        summary.failures.append(f"{subject}: NOT GOOD: {read.problem} {remedy}")
    else:
        summary.lines.append(f"{subject}: {'would be read' if check else 'read, and intact'}")
    if read.warning:
        summary.lines.append(_caveat(read.warning))


def _with_data(play: Play, summary: VerifyReport, points: PointVerification) -> VerifyReport:
    verdicts = points.verdicts()
    failures = [
        *summary.failures,
        *points.problems,
        *(str(data_verdict) for data_verdict in verdicts if data_verdict.problem),
    ]
    caveats = [_caveat(caveat) for caveat in points.caveats]
    return dataclasses.replace(
        summary,
        lines=[
            *summary.lines,
            *points.problems,
            *points.choices,
            *caveats,
            with_brief(verifying.headline(verdicts), node_names=points.node_names),
            *verifying.verdict_lines(verdicts),
        ],
        verdict=[f"  {verifying.headline(verdicts)}"],
        failures=failures,
        data=verdicts,
        records=_records_of(play, points, verdicts),
    )


def _verifications(found: t.Mapping[str, Outcome[BackupInfo]]) -> t.Iterator[Verification]:
    for host, outcome in found.items():
        for item in outcome.items:
            info = item.value.archives[0] if item.value else None
            if info and info.problem:
                info = dataclasses.replace(info, problem=with_variable_names(info.problem, "verify_backup"))
            yield Verification(host, item.loop_item(str), info.problem if info else item.message, info)


def headline(results: t.Sequence[Verification], level: str) -> str:
    return f"{sum(result.good for result in results)} of {len(results)} archives good at level {level}"


def verdict(result: Verification) -> str:
    is_unread = result.info is None and (result.problem or "").startswith("Could not run restic")
    if is_unread or (result.info and result.info.error == WrongKey.kind):  # the archive may well be sound
        return f"NOT VERIFIED: {result.problem}"
    if not result.good:
        return f"NOT GOOD: {result.problem}"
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
    return (
        f"swarm {drill.cluster_id} was test-restored on engine {drill.engine_version} "
        f"in {total_seconds(drill.steps):.0f} s: {', '.join(parts)}"
    )


def _caveat(text: str) -> str:
    return with_severity(f"Warning: {text}", Severity.WARNING)


def _notes(result: Verification) -> list[str]:
    if result.info is None:
        return []
    point = result.info.point.summary if result.info.point else []
    return [*point, *(_caveat(text) for text in result.info.warnings or ())]


def _metrics(results: t.Sequence[Verification], level: str, now: float) -> list[MetricsFile]:
    """The metrics of the verified archives. A hand-made backup has no creation time, so it produces no metrics."""
    verified = []
    for result in results:
        info = result.info
        if info and info.good and info.manifest and info.manifest.created:
            seconds = total_seconds(info.boot.steps) if info.boot else None
            verified.append(VerifiedArchive(info.manifest.cluster.id, info.manifest.created, seconds))
    return verification_metrics(verified, level, now)
