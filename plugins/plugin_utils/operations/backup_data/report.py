# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the recovery point of each swarm, and everything selected that it lacks."""

import collections
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.listing import abridged, counted, size_text
from ....module_utils.results.data_backup import DataBackupResult
from ...framework.planning.blank_managers import report_blank_managers
from ...framework.planning.lines import condensed, detail
from ...framework.planning.plan import LIST_BACKUPS, Plan, Play
from ...framework.planning.swarms import strays, swarms_of
from ...stores.metrics.metrics import MetricsFile, data_run_metrics, point_metrics, readiness_metrics
from ...stores.metrics.metrics_places import ReportWithMetrics
from ...stores.points.point.manifest import Point
from ...stores.points.point.readiness import Readiness
from ...stores.points.readiness.wording import report_readiness
from ...stores.points.results import CopiedPoints, OpenedRepository, StoredPoint
from ...stores.points.sources.settings import Selector
from ...stores.points.stored.damage import SEE_REPORT
from ...swarm.applications.phases import ApplicationsPlan
from .copy_lines import copy_lines, image_plan_lines
from .new_point import NewPoint
from .pause_victims import pause_victims
from .point_copies import CopyStats, report_copies
from .reminders import report_reminders
from .selection_lines import selection_lines
from .suspects import suspect_warnings


@dataclasses.dataclass(kw_only=True)
class BackupDataReport(ReportWithMetrics):
    good_hosts: list[str] = dataclasses.field(default_factory=list)  #: the hosts of the swarms without any failure


@dataclasses.dataclass(frozen=True)
class PointStats:
    cluster_id: str
    recovery_point: str  #: empty if none was stored
    complete: bool
    volumes: int = 0
    images: int = 0
    size: int = 0  #: bytes of content
    paused: float = 0.0  #: seconds of the longest pause
    suspect: int = 0  #: how many of the volumes
    kept: int = 0  #: how many of them have a kept copy from before a possible loss
    readiness: Readiness | None = None  #: None if no point was stored


@dataclasses.dataclass(frozen=True)
class BackupDataStats:
    """The statistic quorate_backup_data."""

    good: bool
    swarms: list[PointStats]
    copies: list[CopyStats]


def report_run(play: Play, points: t.Sequence[NewPoint], problems: t.Mapping[str, str]) -> BackupDataReport:
    """Report the new points, and the problem of each swarm that has none, by cluster ID."""
    checked = play.outcome("applications", ApplicationsPlan).value or ApplicationsPlan()
    unmatched = unmatched_entries(points)
    summary = BackupDataReport(next_step=LIST_BACKUPS)
    stats = []
    copies = []
    for point in points:
        cause = play.outcome("opened", object, point.manager).cause
        # A swarm that is not set up for data backups may have no repository.
        is_set_up = point.shared.swarm_data_repository or point.shared.swarm_require_readiness
        if cause and point.selects_nothing and not is_set_up:
            summary.lines.append(
                say.warning(t"{say.swarm(point.cluster_id)} selects no data, and is not backed up: {cause}")
            )
        else:
            if point.selects_nothing:
                summary.lines.append(
                    say.warning(t"{say.swarm(point.cluster_id)} selects no data, so only its state is backed up")
                )
            earlier_failures = len(summary.failures)
            stats.append(_report_point(play, point, summary))
            copied = play.outcome("copied", CopiedPoints, point.manager)
            copies += report_copies(point.cluster_id, copied, summary, check=play.check)
            report_reminders(play, point, summary)
            has_failed = len(summary.failures) > earlier_failures or point.cluster_id in checked.broken
            if not has_failed and set(unmatched).isdisjoint(unmatched_entries([point])):
                summary.good_hosts += point.selection.swarm.swarm.infos
    for cluster_id, problem in problems.items():
        stats.append(_report_no_point(play, cluster_id, problem, summary))
    swarms = {swarm.cluster_id: swarm for swarm in swarms_of(play.infos)}
    for host, problem in strays(play.infos, swarms.values()).items():
        if problem:  # a manager may stand for a whole swarm that nobody else knows
            managers = play.for_host(host).members("swarm_managers_group")
            (summary.failures if host in managers else summary.lines).append(say.text(t"host {host}: {problem}"))
    report_blank_managers(summary, play, play.hosts)
    summary.failures += [say.text(t"{problem}. Correct or remove it.") for problem in unmatched]
    summary.lines += _unmatched_give_up(points)
    summary.failures += checked.failures
    summary.stats = BackupDataStats(not summary.failures, stats, copies)
    for of_swarm in () if play.check else stats:
        swarm = swarms[of_swarm.cluster_id]
        stored = play.outcome("stored", StoredPoint, swarm.host or "").value
        summary.add_metrics(play.for_hosts(swarm.infos).shared, _metrics(of_swarm, stored, copies, play.now))
    return summary


def _report_no_point(play: Play, cluster_id: str, problem: str, summary: Plan) -> PointStats:
    summary.failures.append(say.prefixed(say.swarm_label(cluster_id), say.failed(problem)))
    verb = "would NOT be" if play.check else "was NOT"
    summary.verdict.append(say.text(t"{say.capitalized(say.swarm(cluster_id))} {verb} backed up."))
    return PointStats(cluster_id, "", complete=False)


def _unmatched_give_up(points: t.Sequence[NewPoint]) -> list[str]:
    matches: dict[str, bool] = collections.defaultdict(bool)
    for point in points:
        for selector in point.give_up:
            matches[selector.text] |= point.comparison.matches(selector)
    return [
        say.warning(f"{text} in backup_data_give_up matches nothing")
        for text, is_matched in matches.items()
        if not is_matched
    ]


def _metrics(
    swarm: PointStats, stored: StoredPoint | None, copies: t.Sequence[CopyStats], now: float
) -> t.Iterator[MetricsFile]:
    copied = {copy.name: copy.good for copy in copies if copy.cluster_id == swarm.cluster_id}
    yield data_run_metrics(swarm.cluster_id, swarm.complete, now, copied.items())
    if swarm.readiness:
        yield readiness_metrics(swarm.readiness)
    if swarm.complete and stored:
        yield point_metrics(stored.point, swarm.size, swarm.paused)


def _report_point(play: Play, new: NewPoint, summary: Plan) -> PointStats:
    label = say.swarm_label(new.cluster_id)
    swarm = say.capitalized(say.swarm(new.cluster_id))
    results = new.results.values()
    outcome = play.outcome("stored", StoredPoint, new.manager)
    if outcome.value is None:
        cause = play.outcome("opened", object, new.manager).cause or outcome.cause
        return _report_no_point(play, new.cluster_id, cause + ".", summary)
    stored = outcome.value
    point = stored.point
    size = point.size
    paused = max((result.paused for result in results), default=0.0)
    if not play.check:
        extent = "" if point.is_complete else " only in part,"
        summary.verdict.append(say.text(t"{swarm} was backed up{extent} as the {_name(point)}."))
        summary.verdict.append(f"  {_amounts(size, results)}")
        summary.lines.append(detail(t"{label}{_name(point)}: {_amounts(size, results)}"))
        summary.lines += copy_lines(point, lambda copy: copy.source in new.results[copy.node_id].unpaused)
        summary.lines += image_lines(point)
        if point.is_complete and not point.copies:
            summary.lines.append(label + "the recovery point has the swarm state, but no volume or bind mount")
    opened = play.outcome("opened", OpenedRepository, new.manager).read_as(OpenedRepository)
    if play.check:
        summary.verdict.append(say.text(t"{swarm} would be backed up{'' if point.is_complete else ' only in part'}."))
        summary.lines += image_plan_lines(new)
        summary.lines.append(f"Will {'create' if opened.changed else 'use'} the repository {opened.place.label}")
    elif opened.changed:
        summary.lines.append("Created a new repository. If you expected earlier points, check swarm_data_repository")
    if opened.password_change:
        summary.lines.append(opened.password_change)
    notes = [
        *opened.notes,
        *new.selection.notes,
        *new.comparison.notes,
        *(say.text(t"Service {left.service} runs without its data. {left.remedy}") for left in new.left_mounts),
        *suspect_warnings(point),
        *new.image_notes(),
        *(note for result in results for note in result.notes),
        *_failed_during_pauses(play, new),
    ]
    summary.lines += [say.warning(note) for note in notes]
    summary.lines += selection_lines(new, point)
    if stored.removed:
        summary.lines.append(f"Removed older recovery points: {', '.join(stored.removed)}")
    summary.lines += stored.retention_lines
    if stored.damage:
        summary.lines.append(say.warning(stored.damage))
        summary.failures.append(say.text(t"{label}{SEE_REPORT}"))
    if stored.is_retention_postponed:
        summary.lines.append(say.warning(t"retention is left to the next backup. {stored.retention_problem}"))
    elif stored.retention_problem:
        summary.failures.append(say.text(t"{label}the recovery point is stored, but: {stored.retention_problem}"))
    verdict = "would be INCOMPLETE" if play.check else f"{point.id} is INCOMPLETE"
    for failure in point.printed_failures:
        summary.failures.append(say.text(t"{label}the recovery point {verdict}. {failure}"))
    if stored.readiness:
        report_readiness(play, stored.readiness, summary, is_required=new.shared.swarm_require_readiness)
    # Check mode has no readiness, which otherwise names what matters among these.
    skipped = ["Skipped " + line for line in point.printed_skipped]
    summary.lines += skipped if play.check else map(detail, skipped)
    identifier = "" if play.check else point.id
    suspect = sum(bool(copy.suspect) for copy in point.copies)
    kept = sum(bool(baseline.losses) for baseline in point.review.data.values()) if point.review else 0
    return PointStats(
        new.cluster_id,
        identifier,
        point.is_complete,
        len(point.copies),
        len(point.images),
        size,
        paused,
        suspect,
        kept,
        stored.readiness,
    )


def _failed_during_pauses(play: Play, new: NewPoint) -> t.Iterator[str]:
    pauses = [pause for result in new.results.values() for pause in result.pauses]
    before = new.selection.swarm.swarm.view.facts
    for swarm in swarms_of(play.host_infos("now_running")) if pauses else ():
        after = swarm.view.facts
        if swarm.cluster_id == new.cluster_id and before.applications and after.applications:
            names = {service.id: service.name for service in after.services or ()}
            yield from pause_victims(pauses, before.applications.history, after.applications.history, names)


def image_lines(point: Point) -> list[str]:
    lines = [
        f"image {image.id.removeprefix('sha256:')[:12]} of {', '.join(image.services)}: {size_text(image.size)}"
        for image in point.images
    ]
    services = sorted({name for image in point.images for name in image.services})
    size = size_text(sum(image.size for image in point.images))
    distinct = len({tuple(image.services) for image in point.images})  # nodes may have different builds of one tag
    versions = f" in {len(lines)} versions" if len(lines) > distinct else ""
    brief = f"Saved {counted(distinct, 'image')}{versions} ({size}) of {abridged(services)}"
    local = sorted({tag for image in point.images if image.is_optional for tag in image.tags})
    reason = [f"Saved because no registry is known to have them: images {abridged(local)}"] if local else []
    return [*condensed(lines, brief), *reason]


def _name(point: Point) -> str:
    return f"{'complete' if point.is_complete else 'INCOMPLETE'} recovery point {point.id}"


def _amounts(size: int, results: t.Collection[DataBackupResult]) -> str:
    added = sum(result.added for result in results)
    paused = max((result.paused for result in results), default=0.0)
    parts = [f"{size_text(size)} of data, {size_text(added)} of it new"]
    if paused:
        parts.append(f"longest pause {paused:.1f} s")
    return ", ".join(parts)


def unmatched_entries(points: t.Sequence[NewPoint]) -> list[str]:
    """Describe the entries of swarm_data_select, swarm_data_images and swarm_data_services that match nothing in any swarm."""
    matches: dict[str, bool] = collections.defaultdict(bool)
    for point in points:
        shared = point.shared
        for variable, values in (
            ("swarm_data_select", shared.swarm_data_select),
            ("swarm_data_images", shared.swarm_data_images),
        ):
            for selector in Selector.parse(values, variable):
                matches[f"{selector.text} in {variable} matches nothing"] |= point.selection.matches(selector)
        for name in shared.swarm_data_services:
            matches[f"{name} in swarm_data_services is not a service"] |= name in point.selection.swarm.services
    return [problem for problem, is_matched in matches.items() if not is_matched]
