# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the backup of one manager of every swarm."""

import dataclasses
import posixpath
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.results.backup import BackupResult
from ....module_utils.results.steps import total_seconds
from ...framework.planning.blank_managers import report_blank_managers
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import detail
from ...framework.planning.options.backup import BackupOptions
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.planning.report_lines import problem_of, report_swarms
from ...framework.planning.swarms import Swarm, strays, swarms_of
from ...stores.archives.copies import CopyDestination, copy_plan
from ...stores.archives.copy_outcomes import copy_results, other_series_of_copies, password_warnings, retention_notes
from ...stores.archives.manager_choice import ManagerChoice, choose, possible_managers
from ...stores.archives.protection import protected_copy_plan
from ...stores.archives.restore_needs import archive_copy_lines, unlock_key_lines
from ...stores.archives.results import BackupReport, BackupStats, CopyResult, SwarmBackup
from ...stores.archives.sheet.facts import facts_of
from ...stores.metrics.metrics import MetricsFile, backup_metrics
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import ApplicationsPlan, add_application_check
from ...swarm.nodes.wording import announcements
from .verdict import backup_verdict

PLANNER = Planner(settings=["copy"], subject=EACH_SWARM)


@dataclasses.dataclass(frozen=True)
class Handover:
    """A leader that steps down before its backup."""

    host: str
    node: str  #: its node ID
    peer: str  #: the manager that demotes and promotes it
    shared: list[str]  #: its shared storage


@dataclasses.dataclass(kw_only=True)
class BackupPlan(Plan):
    steps: dict[str, str] = dataclasses.field(default_factory=dict)  #: the cluster ID of each selected manager
    methods: dict[str, str] = dataclasses.field(default_factory=dict)  #: `cold` or `hot`, for each of them
    handovers: list[Handover] = dataclasses.field(default_factory=list)
    #: What each does if it is a leader that has not stepped down; in check mode, none has.
    leaders: dict[str, t.Literal["refuse", "stop"]] = dataclasses.field(default_factory=dict)
    allows_outage: list[str] = dataclasses.field(default_factory=list)  #: those whose stop may cost the quorum
    copies: dict[str, list[CopyDestination]] = dataclasses.field(default_factory=dict)  #: of those that have any


@PLANNER.phase(required=["__backup_info"])
def plan(play: Play) -> BackupPlan:
    """Select the manager and the method for each swarm."""
    result = BackupPlan()
    for choice in _choices(play):
        swarm = choice.swarm
        if swarm.problem or not swarm.host:
            continue
        result.steps[swarm.host] = swarm.cluster_id
        result.methods[swarm.host] = choice.method
        options = play.for_hosts(swarm.infos).options_for(BackupOptions)
        result.leaders[swarm.host] = "stop" if play.check or options.leader == "stop" else "refuse"
        if options.allow_control_plane_outage:
            result.allows_outage.append(swarm.host)
        if copies := copy_plan(_of_archive(play, swarm)):
            result.copies[swarm.host] = copies
        if choice.peer:
            result.handovers.append(Handover(swarm.host, swarm.view.node_id, choice.peer, list(choice.shared)))
        result.lines += announcements([_announcement(choice), *choice.impact], is_check_mode=play.check)
    return result


def _choices(play: Play) -> list[ManagerChoice]:
    """Choose the manager of each swarm. Invalid settings are a problem of their swarm, or raise Refused if it is the only one."""
    swarms = swarms_of(_managers(play))
    choices = []
    for swarm in swarms:
        try:
            choice = choose(swarm, play.adopt_settings(swarm.infos, must_agree=False))
            if choice.swarm.host:
                protected_copy_plan(_of_archive(play, choice.swarm), choice.swarm.host, choice.swarm.view.nodes)
        except Refused as error:
            if len(swarms) == 1:
                raise
            choice = ManagerChoice(dataclasses.replace(swarm, host=None, problem=str(error)))
        choices.append(choice)
    return choices


def _of_archive(play: Play, swarm: Swarm) -> Play:
    """Return the play with the settings of the manager that is selected for a swarm's backup."""
    return play.for_hosts(swarm.infos, actor=swarm.host)


def _managers(play: Play) -> HostInfos:
    """Return the possible managers of the play, without those whose backup_cluster_id names another swarm."""
    infos = possible_managers(play.infos)
    if not play.options_for(BackupOptions).cluster_id:
        return infos
    swarms = {host: swarm for swarm in swarms_of(infos) for host in swarm.infos}
    found = {swarm.cluster_id for swarm in swarms.values()}
    selected = {}
    for host, info in infos.items():
        swarm = swarms.get(host)
        wanted = play.for_hosts(swarm.infos if swarm else [host]).options_for(BackupOptions).cluster_id
        if not wanted or (swarm and swarm.cluster_id == wanted):
            selected[host] = info
        elif wanted not in found:
            selected[host] = HostInfo(
                {"failed": True, "msg": f"backup_cluster_id names no swarm of this play: {wanted}"}
            )
    wanted = play.options_for(BackupOptions).cluster_id
    if not swarms_of(selected):
        raise Refused(
            f"back up swarm {wanted}", "no host of this play belongs to it", "Correct or remove backup_cluster_id"
        )
    return selected


def _announcement(choice: ManagerChoice) -> str:
    line = say.swarm_label(choice.swarm.cluster_id) + f"will make a {choice.method} backup of {choice.swarm.host}"
    if choice.peer:
        line += ", after it has handed over the leadership"
    if choice.reason:
        line += say.text(t", because {choice.reason}")
    return line


@PLANNER.phase(required=["__backup_info", "__backup_made"])
def sheets(play: Play) -> Plan:
    """Collect the facts for each swarm's recovery sheet, by archived manager."""
    decided = Plan()
    for swarm in (choice.swarm for choice in _choices(play)):
        made = play.outcome("made", BackupResult, swarm.host or "").value
        if swarm.host and made and made.manifest:
            decided.steps[swarm.host] = facts_of(play, swarm, made.manifest)
    return decided


def expected_applications(play: Play) -> Expected:
    """Select the swarms for the application check: those in which a cold backup has stopped an engine."""
    planned = play.required("plan", BackupPlan)
    return Expected(swarms=[planned.steps[host] for host, method in planned.methods.items() if method == "cold"])


add_application_check(PLANNER, expected_applications, required=["__backup_info", "__backup_plan"])


@PLANNER.phase(
    required=["__backup_info", "__backup_handed_over", "__backup_made"],
    optional=["__swarm_copies_taken", "__swarm_copies_made", "__swarm_applications"],
)
def report(play: Play) -> BackupReport:
    """Report the backup and the copies of each swarm, and the hosts to which a retry can be limited."""
    infos = _managers(play)
    choices = _choices(play)
    swarms = [choice.swarm for choice in choices]
    outcomes = _outcomes(play)
    backups = {host: outcome.value for host, outcome in outcomes.items() if outcome.value}
    plays = {swarm.host: _of_archive(play, swarm) for swarm in swarms if swarm.host}
    copies = {backup.archive: copy_results(plays[host], host, backup.archive) for host, backup in backups.items()}
    summary = report_swarms(infos, swarms, outcomes, lambda backup: describe_backup(backup, copies[backup.archive]))
    result = BackupReport(lines=summary.lines, failures=summary.failures, good=False, swarms=[], retry=[])
    checked = _checked_applications(play, choices)
    for number, (choice, line) in enumerate(zip(choices, summary.lines, strict=False)):
        swarm = choice.swarm
        subject = say.capitalized(say.swarm(swarm.cluster_id))
        backup = backups.get(swarm.host or "")
        if swarm.problem or backup is None:
            problem = problem_of(swarm, outcomes)
            result.swarms.append(SwarmBackup(swarm.cluster_id, swarm.host, good=False, problem=problem))
            result.retry += swarm.infos
            result.verdict.append(subject + f" {'would NOT be' if play.check else 'was NOT'} backed up.")
            continue
        own_copies = copies[backup.archive]
        entry = swarm_backup(swarm, backup, own_copies)
        result.swarms.append(entry)
        result.add_metrics(play.for_hosts(swarm.infos).shared, _metrics(backup, own_copies))
        if entry.problem:
            label = say.swarm_label(swarm.cluster_id, " on ") + f"{swarm.host}: "
            result.failures.append(say.prefixed(label, say.failed(entry.problem)))
        if play.check:
            result.verdict.append(subject + f" would be backed up on {swarm.host} ({choice.method}).")
        else:
            result.lines[number] = detail(line)
            services = checked.summaries.get(swarm.cluster_id, "")
            result.verdict += backup_verdict(plays[str(swarm.host)], choice, backup, own_copies, services)
    result.lines += retention_notes(_other_series(plays, backups))
    result.closing_warnings = [line for host in backups for line in password_warnings(plays[host], host)]
    result.lines += map(detail, _restore_needs(plays, backups))
    result.retry += [host for host, problem in strays(infos, swarms).items() if problem]
    report_blank_managers(result, play, _without_named_swarm(play))
    _add_failures(result, play, choices, checked)
    result.good = not result.failures
    result.stats = BackupStats(result.good, result.swarms, result.retry)
    if result.retry and set(result.retry) != set(infos) and not play.is_step:
        limit = say.literal(f"--limit '{','.join(result.retry)}'")
        result.failures.append(say.text(t"To repeat only what has failed, run the same command with {limit}"))
    return result


def _restore_needs(plays: t.Mapping[str, Play], backups: t.Mapping[str, BackupResult]) -> list[str]:
    """Name the keys and passwords that a restore needs."""
    lines = [line for host, backup in backups.items() for line in unlock_key_lines(plays[host], backup.manifest)]
    copied = [plays[host] for host in backups if not plays[host].check]
    return [*lines, *dict.fromkeys(line for own in copied for line in archive_copy_lines(own, copy_plan(own)))]


def _checked_applications(play: Play, choices: t.Sequence[ManagerChoice]) -> ApplicationsPlan:
    """Return the result of the application check. Without a cold backup, a registered one is that of an earlier role."""
    is_cold = any(choice.method == "cold" for choice in choices)
    checked = play.outcome("applications", ApplicationsPlan).value if is_cold else None
    return checked or ApplicationsPlan()


def _without_named_swarm(play: Play) -> list[str]:
    """Return the hosts that are in no swarm, except those whose backup_cluster_id asks for a swarm that was found."""
    found = {info.cluster_id for info in possible_managers(play.infos).values()} - {""}
    inactive = (host for host, info in play.infos.items() if info.state == "inactive")
    return [host for host in inactive if play.for_host(host).options_for(BackupOptions).cluster_id not in found]


def _add_failures(
    result: BackupReport, play: Play, choices: t.Sequence[ManagerChoice], checked: ApplicationsPlan
) -> None:
    """Add the failures of backup_hosts and of the application check to the report, and set its `good_hosts`."""
    hosts = list(_managers(play)) or play.hosts  # a swarm that backup_cluster_id leaves out names none
    named = dict.fromkeys(name for host in hosts for name in play.for_host(host).options_for(BackupOptions).hosts)
    unusable = list(_unusable_named_hosts(list(named), play.infos, [choice.swarm for choice in choices]))
    result.failures += [*unusable, *checked.failures]
    good = {swarm.cluster_id for swarm in result.swarms if swarm.good and not unusable}.difference(checked.broken)
    result.good_hosts = [host for swarm in swarms_of(play.infos) if swarm.cluster_id in good for host in swarm.infos]


def _other_series(
    plays: t.Mapping[str, Play], backups: t.Mapping[str, BackupResult]
) -> t.Iterator[tuple[str, dict[str, int]]]:
    """Yield for each location the number of archives that were kept because they belong to other retention series."""
    for host, backup in backups.items():
        if backup.other_series:
            yield f"{posixpath.dirname(backup.archive)} on {host}", backup.other_series
        yield from other_series_of_copies(plays[host], host).items()


def _outcomes(play: Play) -> dict[str, Outcome[BackupResult]]:
    """Return the backup's outcome on each selected manager. A failed handover replaces that outcome, as the root cause."""
    outcomes = dict(play.outcomes("made", BackupResult))
    for handover in play.outcome("handed_over", object).items:
        if handover.cause:
            outcomes[handover.loop_item(Handover).host] = Outcome(BackupResult, {"failed": True, "msg": handover.cause})
    return outcomes


def _unusable_named_hosts(named: t.Sequence[str], infos: HostInfos, swarms: t.Sequence[Swarm]) -> t.Iterator[str]:
    for host in named:
        if not any(host in swarm.infos for swarm in swarms):
            why = infos[host].why if host in infos else "it is not a manager of this play"
            yield say.text(t"host {host}: FAILED: it was named, but {why}")


def swarm_backup(swarm: Swarm, backup: BackupResult, copies: t.Sequence[CopyResult]) -> SwarmBackup:
    """Summarize a backup that was written. It is good if all copies succeeded too."""
    problem = _copy_problems(copies)
    return SwarmBackup(
        cluster_id=swarm.cluster_id,
        host=swarm.host,
        good=not problem,
        problem=problem,
        collected=next((copy.path for copy in copies if copy.to == "controller" and not copy.problem), None),
        archive=backup.archive,
        checksum=backup.checksum,
        size=backup.size,
        downtime=backup.downtime,
    )


def _copy_problems(copies: t.Sequence[CopyResult]) -> str:
    return say.join(" ", (copy.problem for copy in copies if copy.problem))


def _metrics(backup: BackupResult, copies: t.Sequence[CopyResult]) -> t.Iterator[MetricsFile]:
    if backup.manifest:
        yield backup_metrics(
            cluster_id=backup.manifest.cluster.id,
            created=backup.manifest.created,
            size=backup.size,
            seconds=total_seconds(backup.steps),
            downtime=backup.downtime,
            copied=[(copy.target, not copy.problem) for copy in copies],
        )


def describe_backup(backup: BackupResult, copies: t.Sequence[CopyResult]) -> str:
    """Describe a backup and its copies in one line."""
    if not backup.checksum:
        return f"would be written to {backup.archive}"
    parts = [
        f"{backup.archive} ({(backup.size or 0) / 1e6:.2f} MB, sha256 {backup.checksum[:16]}…)",
        f"engine down for {backup.downtime:.1f} s" if backup.downtime else "engine not stopped",
        *(f"{outage.name} down for {outage.seconds} s" for outage in backup.interrupted or ()),
    ]
    if backup.steps:
        parts.append(f"{total_seconds(backup.steps):.0f} s in all")
    if copied := [copy.target for copy in copies if not copy.problem]:
        parts.append(f"copied to {' and '.join(copied)}")
    if backup.removed:
        parts.append(f"{len(backup.removed)} older removed on the manager")
    line = ", ".join(parts)
    problem = _copy_problems(copies)
    return say.text(t"{line}; FAILED afterwards: {problem}") if problem else line
