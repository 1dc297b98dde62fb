# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lay out the result of the role health as a status page with one card per swarm."""

import collections
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged, counted, size_text
from ....module_utils.moment import age_text, moment, moment_text
from ....module_utils.results.history import HistoryEvent, HistoryResult
from ....module_utils.results.info import ServiceInfo
from ...framework.planning.lines import detail
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.planning.report_lines import quorum_summary
from ...stores.points.point.manifest import created_of
from ...stores.points.point.readiness import OUTCOMES, RETURNS, WILL_NOT_RETURN, Readiness
from ...stores.points.readiness.wording import headline
from ...stores.points.verification.overview import Overviews, RepositoryOverview
from ...swarm.health.result import DataHealth, HealthResult, NodeHealth, StrayHost, SwarmHealth, VolumeHealth, hosts_in
from ..health.archives import created_at
from ..health.planner import RepositoriesPlan, worst_of
from ..history.planner import brief
from .options import ReportOptions
from .status_page import Card, Element, ManagerBox, Page, Row, Section, ZoneBox, cell, problem_cell, section

PLANNER = Planner(subject=EACH_SWARM)
_DAY = 86400
#: The length of the backup timeline.
_BACKUP_DAYS = 30
#: The ticks of the backup timeline, in days before now.
_TICKS = (30, 21, 14, 7, 0)
#: The remaining validity at which a certificate's bar is full.
_CERTIFICATE_DAYS = 90
_VERDICTS = {"error": "✕ not healthy", "warning": "! needs attention"}
_SIGNS = {"leader": "★", "reachable": "✓", "lost": "✕", "error": "✕", "warning": "!"}


@dataclasses.dataclass(frozen=True)
class ReportStats:
    good: bool  #: no finding is an error
    host: str
    files: list[str]


@dataclasses.dataclass(frozen=True)
class PlacedPage:
    """The page of the swarms that name the same directory."""

    host: str
    directory: str
    page: Page


@dataclasses.dataclass(kw_only=True)
class ReportPlan(Plan):
    pages: list[PlacedPage] = dataclasses.field(default_factory=list)
    stats: ReportStats | None = None


@dataclasses.dataclass(frozen=True)
class _ArchiveRow:
    created: str
    place: str
    manager: str = ""
    size: str = ""
    problem: str = ""


@PLANNER.phase(required=["health_result", "__report_history", "__report_points"], optional=["__health_repositories"])
def plan(play: Play) -> ReportPlan:
    """Lay out the pages, and say where they will be written."""
    result = play.required("health_result", HealthResult)
    swarms = collections.defaultdict(list)
    for swarm in result.swarms:
        play.adopt_settings(hosts_in(swarm), must_agree=False)
        swarms[_place(play, hosts_in(swarm))].append(swarm)
    others = collections.defaultdict(list)
    for other in result.others:
        has_place = play.for_host(other.host).options_for(ReportOptions).directory
        others[_place(play, [other.host] if has_place else play.hosts)].append(other)
    decided = ReportPlan()
    places = list({**swarms, **others}) or [_place(play, play.hosts)]
    # The controller comes last, as in the role, which writes to the other hosts first.
    for host, directory in sorted(places, key=lambda place: place[0] == "localhost"):
        page = _page(play, swarms[host, directory], others[host, directory])
        decided.pages.append(PlacedPage(host, directory, page))
        line = f"{page.verdict}. Will write {directory}/quorate-swarm.html on {host}"
        decided.lines.append(line if play.check else detail(line))
    files = [f"{placed.directory}/quorate-swarm.{kind}" for placed in decided.pages for kind in ("html", "md")]
    decided.stats = ReportStats(good=result.worst != "error", host=decided.pages[0].host, files=files)
    return decided


@PLANNER.phase(required=["__report_plan"])
def written(play: Play) -> Plan:
    """Report where the status pages were written."""
    if play.check:
        return Plan()
    verdict = []
    for placed in play.required("plan", ReportPlan).pages:
        host = "the controller" if placed.host == "localhost" else placed.host
        verdict.append(f"The report was written on {host}: {placed.directory}/quorate-swarm.html and quorate-swarm.md")
    return Plan(verdict=verdict)


def _place(play: Play, hosts: t.Sequence[str]) -> tuple[str, str]:
    """Return the host and the directory of the page that shows these hosts."""
    options = play.for_hosts(hosts).options_for(ReportOptions)
    if not options.directory:
        raise Refused(
            "write the report", "report_directory is not set", "Add " + say.options({"report_directory": "DIRECTORY"})
        )
    return options.host, options.directory


def _page(play: Play, swarms: t.Sequence[SwarmHealth], others: t.Sequence[StrayHost]) -> Page:
    cards = [_swarm_card(play.for_hosts(hosts_in(swarm)), swarm) for swarm in swarms]
    if others:
        cards.append(_strays_card(others))
    hosts = [*(host for swarm in swarms for host in hosts_in(swarm)), *(other.host for other in others)]
    title = play.for_hosts(hosts).options_for(ReportOptions).title
    worst = worst_of(swarms, others)
    return Page(title, worst or "healthy", _verdict(worst), moment_text(play.now), cards)


def _events(play: Play, swarm: SwarmHealth) -> list[HistoryEvent]:
    history = play.outcome("history", HistoryResult, swarm.host).value if swarm.host else None
    return history.events if history else []


def _repositories(play: Play, swarm: SwarmHealth) -> list[RepositoryOverview]:
    """Return the repository and then its copies, each with the points of this swarm."""
    readers = (play.outcome("health_repositories", RepositoriesPlan).value or RepositoriesPlan()).steps
    reader = next((host for host, cluster_ids in readers.items() if swarm.cluster_id in cluster_ids), "")
    listed = play.outcome("points", Overviews, reader).value or Overviews([])
    repositories = []
    for repository in listed.repositories:
        points = [point for point in repository.points if point.cluster_id == swarm.cluster_id]
        repositories.append(dataclasses.replace(repository, points=points))
    return repositories


def _verdict(worst: str | None) -> str:
    return _VERDICTS.get(worst or "", "✓ healthy")


def _strays_card(strays: t.Sequence[StrayHost]) -> Card:
    rows: list[Row] = [[stray.host, stray.state, problem_cell(stray.problem)] for stray in strays]
    status = "error" if any(stray.problem for stray in strays) else "healthy"
    return Card("Hosts in no swarm", status, _verdict(status), [section("Hosts", ("host", "state", "problem"), rows)])


def _swarm_card(play: Play, swarm: SwarmHealth) -> Card:
    options = play.options_for(ReportOptions)
    now = play.now
    events = _events(play, swarm)
    repositories = _repositories(play, swarm)
    sections = [
        *([_readiness(swarm.readiness, now)] if swarm.readiness else []),
        _findings(swarm),
        _backups(swarm, repositories, now, options.archives),
        _places(repositories),
        *([_data(swarm.data)] if swarm.data else []),
        section("Recent changes", ("time", "action", "object", "details"), map(brief, reversed(events))),
        _certificates(swarm, now),
        _unlock_keys(swarm, now),
        _nodes(swarm),
        _services(swarm),
    ]
    return Card(
        name=str(options.names.get(swarm.cluster_id, "")) or swarm.cluster_id,
        class_=swarm.worst or "healthy",
        verdict=_verdict(swarm.worst),
        sections=[entry for entry in sections if entry.tables or entry.notes],
        zones=managers_by_zone(swarm.members),
        slots=_quorum_slots(swarm),
        lines=_overview(swarm) + ([headline(swarm.readiness, now)] if swarm.readiness else []),
    )


def _overview(swarm: SwarmHealth) -> list[str]:
    autolock = {True: "on", False: "off", None: "unknown"}[swarm.autolock]
    counts = [counted(len(swarm.nodes), "node"), counted(len(swarm.services), "service")]
    degraded = sum(_is_degraded(swarm, service) for service in swarm.services)
    if degraded:
        counts.append(f"{degraded} with missing replicas")
    no_leader = "✕ no leader: the swarm cannot be changed, but its services keep running"
    return [
        quorum_summary(swarm.quorum) if swarm.quorum else no_leader,
        f"Swarm {swarm.cluster_id}, autolock {autolock}, {', '.join(counts)}",
    ]


def _quorum_slots(swarm: SwarmHealth) -> list[str]:
    quorum = swarm.quorum
    if quorum is None:
        return []
    slots = ["slot"] * quorum.reachable + ["slot empty"] * (quorum.managers - quorum.reachable)
    slots.insert(quorum.majority, "majority")
    return slots


def managers_by_zone(members: t.Sequence[NodeHealth]) -> list[ZoneBox]:
    """Group the managers of a swarm by their zone label."""
    zones: dict[str, list[ManagerBox]] = {}
    for member in sorted(members, key=lambda member: (member.zone or "", member.hostname or member.host)):
        if member.is_manager:
            zones.setdefault(member.zone or "", []).append(_manager_box(member))
    default_name = "no zone" if len(zones) > 1 else "managers"
    return [ZoneBox(name or default_name, managers) for name, managers in zones.items()]


def _manager_box(member: NodeHealth) -> ManagerBox:
    if member.leader:
        css_class = status = "leader"
    elif member.reachable:
        css_class = status = "reachable"
    elif member.state is None or member.state == "manager":
        css_class = "lost"
        status = "unreachable"
    else:
        css_class = "lost"
        status = member.state.replace("daemon_down", "engine down").replace("_", " ")
    if member.availability == "drain":
        status += ", drained"
    return ManagerBox(css_class, member.hostname or member.host or member.node_id, f"{_SIGNS[css_class]} {status}")


def _readiness(readiness: Readiness, now: float) -> Section:
    """Build the section that says which services would return after the loss of all hosts, the worst first."""
    rows: list[Row] = []
    for service in sorted(
        readiness.services, key=lambda forecast: (not forecast.was_working, -OUTCOMES.index(forecast.outcome))
    ):
        outcome = cell(f"{'✓ ' if service.outcome == RETURNS else ''}{service.outcome}")
        if not service.was_working:
            outcome = cell("was not running")
        elif service.alarms:
            severity = "error" if service.outcome == WILL_NOT_RETURN else "warning"
            outcome = cell(f"{_SIGNS[severity]} {service.outcome}", severity)
        age = age_text(now - moment(service.data_time)) if service.data_time else ""
        tested = f"{service.tested} {service.tested_time[:10]}".strip()
        gaps = [say.text(t"{gap.problem}. {'Accepted' if gap.is_accepted else gap.remedy}.") for gap in service.gaps]
        rows.append([service.name, outcome, age, tested, ", ".join(service.dependencies), say.join(" ", gaps)])
    return section(
        "If all hosts were lost now", ("service", "outcome", "age of data", "last test", "depends on", "problems"), rows
    )


def _findings(swarm: SwarmHealth) -> Section:
    rows: list[Row] = []
    for finding in swarm.findings:
        severity = cell(f"{_SIGNS.get(finding.severity, '')} {finding.severity}", finding.severity)
        rows.append([severity, finding.object, finding.what, finding.remedy])
    return section("Findings", ("severity", "object", "problem", "remedy"), rows)


def _archives(swarm: SwarmHealth, repositories: t.Sequence[RepositoryOverview]) -> t.Iterator[_ArchiveRow]:
    """Return the archives in files and in recovery points.

    Among incomplete points, only the newest is known, from the health check.
    """
    for archive in swarm.archives:
        size = size_text(archive.size)
        manager = archive.manifest.node.hostname if archive.manifest else ""
        yield _ArchiveRow(
            created_at(archive), archive.path, manager, size, "" if archive.good else archive.problem or "invalid"
        )
    points = {
        point.id
        for repository in repositories
        for point in repository.points
        if point.state in ("complete", "unchecked")
    }
    if swarm.data and swarm.data.archive_point:
        points.add(swarm.data.archive_point)
    yield from (_ArchiveRow(created_of(point), f"in recovery point {point}") for point in points)


def _backups(swarm: SwarmHealth, repositories: t.Sequence[RepositoryOverview], now: float, limit: int) -> Section:
    """Build the section with the newest archives, below a timeline of the last 30 days."""
    timeline = [_mark(days, "tick", f"-{days} d" if days else "now") for days in _TICKS]
    rows: list[Row] = []
    for archive in sorted(_archives(swarm, repositories), key=lambda listed: listed.created, reverse=True):
        created = archive.created
        problem = problem_cell(archive.problem)
        age = now - moment(created)
        rows.append([created, f"{_duration(age)} ago", archive.manager, archive.size, archive.place, problem])
        if age <= _BACKUP_DAYS * _DAY:
            css_class, sign = ("bad", "✕") if archive.problem else ("good", "●")
            timeline.append(_mark(age / _DAY, css_class, sign, title=created))
    columns = ("created", "age", "manager", "size", "archive", "problem")
    if not rows:
        return section("Backups", columns, rows, notes=["✕ no archive was found"])
    notes = [f"and {counted(len(rows) - limit, 'older archive')}"] if len(rows) > limit else []
    if swarm.restore_window:
        notes.append(swarm.restore_window)
    return section("Backups", columns, rows[:limit], timeline=timeline, notes=notes)


def _places(repositories: t.Sequence[RepositoryOverview]) -> Section:
    """Build the section with the repositories, and whether each has the newest complete recovery point."""
    complete = (point.id for overview in repositories for point in overview.points if point.state == "complete")
    expected = max(complete, default="")
    rows: list[Row] = []
    for repository in repositories:
        newest = next((point.id for point in repository.points), "")
        problems = list(repository.problems)
        if newest < expected and not problems:
            problems.append(f"It lacks recovery point {expected}.")
        if damaged := [point.id for point in repository.points if point.state == "damaged"]:
            problems.append(f"Damaged: {abridged(damaged)}.")
        rows.append([repository.name, str(len(repository.points)), newest, problem_cell(say.join(" ", problems))])
    notes = ["There is no secondary repository; see swarm_data_copies."] if len(rows) == 1 else []
    return section("Repository and copies", ("place", "recovery points", "newest", "problem"), rows, notes=notes)


def _data(data: DataHealth) -> Section:
    """Build the section with the last backup and verification of each volume and bind mount, the selected ones first."""
    rows = [_volume_row(data, volume) for volume in sorted(data.volumes, key=lambda volume: bool(volume.skipped))]
    note = f"The latest complete recovery point is {data.complete_point}."
    if not data.complete_point:
        note = "✕ the repository could not be read" if data.problem else "✕ there is no complete recovery point"
    columns = ("node", "volume or path", "services", "last backup", "last verification", "skipped")
    return section("Application data", columns, rows, notes=[note])


def _volume_row(data: DataHealth, volume: VolumeHealth) -> Row:
    backup = data.backup_text(volume)
    verification = data.verification_text(volume)
    has_failed = volume.verification is not None and volume.verification.result == "failed"
    return [
        volume.hostname,
        volume.source,
        ", ".join(volume.services),
        backup if volume.backup or volume.skipped else problem_cell(backup),
        problem_cell(verification) if has_failed else verification,
        volume.skipped,
    ]


def _mark(days_ago: float, css_class: str, text: str, *, title: str = "") -> Element:
    left = 100 - 100 * max(days_ago, 0) / _BACKUP_DAYS
    return Element(text, {"class": css_class, "style": f"left: {left:.1f}%", "title": title or text})


def _certificates(swarm: SwarmHealth, now: float) -> Section:
    of_nodes = [(member.hostname or member.host, member.certificate_expires) for member in swarm.members]
    expiries = [*sorted(of_nodes, key=str), ("root CA", swarm.root_ca_expires)]
    rows: list[Row] = [[name, _validity_bar(expires, now)] for name, expires in expiries if expires]
    notes = [] if rows else ["No host reported a certificate."]
    return section("Certificates", ("certificate", "valid until"), rows, notes=notes)


def _validity_bar(expires: str, now: float) -> Element:
    date = expires[:10]
    left = moment(expires) - now
    if left <= 0:
        return problem_cell(f"expired {date}")
    percent = min(100, 100 * left / _DAY / _CERTIFICATE_DAYS)
    return cell(f"{date}, in {_duration(left)}", "bar", f"--part: {percent:.0f}%")


def _unlock_keys(swarm: SwarmHealth, now: float) -> Section:
    rows = [
        [key.fingerprint, key.created, _duration(now - moment(key.created)), key.retired or "in use"]
        for key in swarm.unlock_keys
    ]
    return section("Unlock keys in the escrow", ("fingerprint", "created", "age", "retired"), rows)


def _nodes(swarm: SwarmHealth) -> Section:
    rows: list[Row] = []
    for node in sorted(swarm.nodes, key=lambda node: (node.role != "manager", node.hostname)):
        role = f"{node.role}, leader" if node.manager and node.manager.leader else node.role
        state = cell(node.state, "" if node.state == "ready" else "bad")
        rows.append([node.hostname or node.id, role, state, node.availability, node.address, node.engine_version])
    return section("Nodes", ("node", "role", "state", "availability", "address", "engine"), rows)


def _services(swarm: SwarmHealth) -> Section:
    rows: list[Row] = []
    for service in sorted(swarm.services, key=lambda service: (not _is_degraded(swarm, service), service.name)):
        tasks = str(service.running) if service.is_job else f"{service.running} of {service.desired}"
        if service.name in swarm.idle_services:
            tasks = f"{service.running} ({swarm.idle_services[service.name]})"
        mode = service.mode.replace("_", " ")
        rows.append([service.name, mode, problem_cell(tasks) if _is_degraded(swarm, service) else tasks])
    return section("Services", ("service", "mode", "running"), rows)


def _is_degraded(swarm: SwarmHealth, service: ServiceInfo) -> bool:
    """Whether a service lacks tasks. Those of a job are meant to end."""
    may_end = service.is_job or service.name in swarm.idle_services
    return not may_end and (service.running or 0) < (service.desired or 0)


def _duration(seconds: float) -> str:
    """Format a duration in a unit that suits its length."""
    hours = seconds / 3600
    if hours < 1:
        return "less than an hour"
    if hours < 48:
        return counted(int(hours), "hour")
    if hours < 730 * 24:
        return f"{int(hours / 24)} days"
    return f"{int(hours / 24 / 365.25)} years"
