# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the queries, checks, repairs and report of the role health. The checks and repairs are in plugin_utils/operations/health/.

All managers are queried, because a partitioned leader reports a healthy swarm for some seconds.
"""

import collections
import contextlib
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.message import Kind, Message, Severity, severity_of
from ....module_utils.results.backup_info import ArchiveInfo, BackupInfo
from ....module_utils.results.history import HistoryResult
from ....module_utils.results.repair import RepairResult
from ....module_utils.results.unlock_key import UnlockKeyResult
from ...framework.output.notices import Notice, heading, merged_lines
from ...framework.planning.blank_managers import IN_NO_SWARM, blank_managers
from ...framework.planning.host_info import HostInfos
from ...framework.planning.lines import detail, with_brief
from ...framework.planning.options.swarm import SwarmOptions
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner, Scope
from ...framework.planning.swarms import LEADERLESS, Swarm, strays, swarms_of
from ...stores.metrics.metrics import MetricsFile, readiness_metrics
from ...stores.points.point.readiness import RECOVERY_GAP
from ...stores.points.readiness.wording import forecast, service_lines
from ...swarm.applications import expectations
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import ApplicationsPlan, add_application_check
from ...swarm.health.finding import SEVERITIES, Finding
from ...swarm.health.queries import unmet_expectations
from ...swarm.health.result import HealthResult, HealthStats, StrayHost, SwarmHealth, SwarmHealthStats, hosts_in
from ...swarm.repair.advice import CHECK_MOUNT
from ...swarm.repair.choice import swarm_of
from . import last_good
from .archives import listed_archives, stored_archives
from .assessment import assess
from .checks.network import check_ports
from .checks.silence import failed_calls
from .commands import rejoin_command
from .context import Context, EscrowCheck
from .data_assessment import assess_data
from .engine_trouble import Troubles, hosts_to_diagnose
from .gauges import health_metrics
from .options import HealthOptions
from .repair import PAST_TENSE, RepairStep, plan_repairs
from .settling import unsettled_reasons
from .verdict import verdict_of
from .volume_lines import volume_lines

PLANNER = Planner(subject=EACH_SWARM)
#: Seconds before managers that disagree are queried again. A partitioned leader notices its isolation after 14.
_ELECTION_SECONDS = 15
#: The severities that fail the run, by health_fail_on.
_FATAL = {"error": ("error",), "warning": ("error", "warning"), "never": ()}
#: Why a host outside the known swarms is no problem, by its state.
_HARMLESS = {"worker": "it is a worker", "unreachable": "it cannot be reached, and is taken for a worker that is down"}


@dataclasses.dataclass(kw_only=True)
class SubsetsPlan(Plan):
    subsets: list[str]  #: what swarm_info gathers for judge_data(), besides the subsets of the other checks


@dataclasses.dataclass(kw_only=True)
class QueryPlan(Plan):
    """The queries that follow the first swarm_info."""

    archives: list[str]  #: hosts that list archives
    again: list[str] = dataclasses.field(default_factory=list)  #: hosts of unsettled swarms, to query again
    awaited: list[str] = dataclasses.field(default_factory=list)  #: node IDs that the second query waits for
    escrow: dict[str, str] = dataclasses.field(default_factory=dict)  #: by host, the cluster ID whose key it checks
    #: The hosts whose swarm state is diagnosed, each with the swarm whose unlock keys it gets, or an empty string.
    diagnose: dict[str, str] = dataclasses.field(default_factory=dict)
    more: bool = False  #: whether `again`, `escrow` or `diagnose` names a host
    pause: int = 0  #: seconds before the second query
    settle_timeouts: dict[str, int] = dataclasses.field(default_factory=dict)  #: of the second query, by host
    has_remedy: bool = False  #: whether any swarm sets health_remedy


@dataclasses.dataclass(kw_only=True)
class RepositoriesPlan(Plan):
    #: The cluster IDs for which each host reads its repositories. Swarms with the same settings share a host.
    steps: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    left_out: list[str] = dataclasses.field(default_factory=list)  #: an error for each swarm with unusable settings


@dataclasses.dataclass(kw_only=True)
class RemedyPlan(Plan):
    steps: dict[str, list[RepairStep]] = dataclasses.field(default_factory=dict)  #: by the manager that runs them
    may_act: bool = False  #: whether the run is confirmed
    left_out: list[str] = dataclasses.field(default_factory=list)  #: an error for each swarm that its settings exclude


@dataclasses.dataclass(kw_only=True)
class RecheckPlan(Plan):
    pending: list[str]  #: node IDs of the planned nodes that still need their repair


@PLANNER.phase(settings=["repository"])
def subsets(play: Play) -> SubsetsPlan:
    """Plan to gather `data` from all hosts if any host has a data repository. Which hosts share a swarm is not known yet."""
    has_repository = any(play.for_host(host).shared.swarm_data_repository for host in play.hosts)
    return SubsetsPlan(subsets=["data"] if has_repository else [])


@PLANNER.phase(required=["__health_info"])
def plan(play: Play) -> QueryPlan:
    """Plan the queries after the first swarm_info: archive listings, escrow checks, diagnoses, and a second look at unsettled swarms."""
    queries = QueryPlan(archives=_archive_readers(play), has_remedy=play.options_for(HealthOptions).remedy != "none")
    for swarm in swarms_of(play.infos):
        with contextlib.suppress(Refused):  # repositories() reports it, or the plan of maintain
            play.adopt_settings(swarm.infos, must_agree=False)
        own = play.for_hosts(swarm.infos)
        patience = own.options_for(HealthOptions).settle_timeout
        unmet_expectations({}, own.shared.swarm_expect)  # rejects invalid expectations before anything is changed
        reasons = [*unsettled_reasons(swarm), *_port_doubts(own, swarm)] if patience > 0 else []
        key_hosts = [swarm.host] if swarm.host else []
        if reasons:
            responsive = {host: info for host, info in swarm.infos.items() if not (info.is_silent or info.hung_process)}
            queries.lines.append(say.swarm(swarm.cluster_id) + " will be queried again: " + say.join("; ", reasons))
            queries.again += responsive
            queries.awaited += [info.node_id for info in responsive.values() if info.state in ("manager", *LEADERLESS)]
            key_hosts = list(responsive)
            pause = min(_ELECTION_SECONDS, patience)
            queries.pause = max(queries.pause, pause)
            queries.settle_timeouts.update(dict.fromkeys(responsive, patience - pause))
        if own.has_escrow:
            queries.escrow.update(dict.fromkeys(key_hosts, swarm.cluster_id))
    queries.diagnose = hosts_to_diagnose(play)
    queries.more = bool(queries.again or queries.escrow or queries.diagnose)
    return queries


def _archive_readers(play: Play) -> list[str]:
    """Return the hosts that list archives: each manager, or one host for each directory on health_archives_on."""
    swarms = {host: swarm.infos for swarm in swarms_of(play.infos) for host in swarm.infos}
    managers = set(_possible_managers(play.infos))
    readers: dict[tuple[str, ...], str] = {}
    for host in play.hosts:
        own = play.for_hosts(swarms.get(host, [host]), actor=host)
        options = own.options_for(HealthOptions)
        if options.archives_on and host not in play.dropped:
            readers.setdefault((options.archives_on, own.shared.swarm_backup_directory, options.backup_level), host)
        elif host in managers:
            readers[host,] = host
    return list(readers.values())


def _port_doubts(play: Play, swarm: Swarm) -> list[str]:
    """Return a reason for a second query if a port probe has failed.

    A port is also closed while its engine restarts, so a second test must confirm a failure.
    """
    context = Context(play, swarm, [], None, Troubles(play, play.infos))
    is_accepted = all(context.accepted.covers(finding.id, finding.object) for finding in check_ports(context))
    return [] if is_accepted else ["a port test failed"]


def _possible_managers(infos: HostInfos) -> list[str]:
    return [
        host
        for host, info in infos.items()
        if not info.is_silent and "worker" not in (info.state, info.state_directory.role)
    ]


@PLANNER.phase(
    required=["__health_info", "__health_plan", "__health_archives"],
    optional=["__health_again", "__health_key", "__health_diagnosis"],
)
def judge(play: Play) -> HealthResult:
    """Run the health checks on every swarm, and describe the hosts that are in none."""
    troubles = _troubles(play)
    archives = _archives_by_cluster(play.outcomes("archives", BackupInfo))
    swarms = _swarms(troubles)
    results = []
    for swarm in swarms:
        own = play.for_hosts(swarm.infos)
        of_swarm = [*archives[swarm.cluster_id], *archives[None]]
        results.append(assess(Context(own, swarm, of_swarm, _escrow_check(own, swarm.infos), troubles)))
    blank = blank_managers(play)
    others = [
        _stray_host(host, troubles, problem or blank.get(host, ""))
        for host, problem in strays(troubles.infos, swarms).items()
    ]
    others = _excusing_down_workers(play, others, results)
    unsettled = [reason for swarm in swarms for reason in unsettled_reasons(swarm)]
    return _result(play, results, others, unsettled)


def _result(play: Play, swarms: list[SwarmHealth], others: list[StrayHost], unsettled: list[str]) -> HealthResult:
    result = HealthResult(swarms=swarms, others=others, worst=worst_of(swarms, others), unsettled=unsettled)
    for swarm in swarms:
        result.add_metrics(play.for_hosts(hosts_in(swarm)).shared, _metrics(swarm, play.now))
        if swarm.host and (services := last_good.questions(swarm)):
            result.sick_services[swarm.host] = services
    return result


def _metrics(swarm: SwarmHealth, now: float) -> t.Iterator[MetricsFile]:
    yield health_metrics(SwarmHealthStats.of(swarm), now, swarm.data)
    if swarm.readiness:
        yield readiness_metrics(swarm.readiness)


@PLANNER.phase(required=["health_result"], settings=["repository"])
def repositories(play: Play) -> RepositoriesPlan:
    """Select the swarms that have a data repository, and a host to read each repository."""
    decided = RepositoriesPlan()
    readers: dict[str, SwarmOptions] = {}
    for swarm in play.required("result", HealthResult).swarms:
        hosts = [host for host in hosts_in(swarm) if host not in play.dropped]
        try:
            site = play.adopt_settings(hosts, must_agree=False).shared
        except Refused as error:
            decided.left_out.append(say.text(t"{say.swarm_label(swarm.cluster_id)}{error}"))
            continue
        if hosts and site.swarm_data_repository:
            reader = next((host for host in readers if readers[host] == site), swarm.host or hosts[0])
            readers[reader] = site
            decided.steps.setdefault(reader, []).append(swarm.cluster_id)
    return decided


@PLANNER.phase(
    required=["health_result", "__health_info", "__health_plan", "__health_repositories", "__health_backups"],
    optional=["__health_again"],
    settings=["data"],
)
def judge_data(play: Play) -> HealthResult:
    """Add the checks of the data backups to the result of judge()."""
    result = play.required("result", HealthResult)
    holders = {swarm.cluster_id: swarm for swarm in swarms_of(_newest_infos(play))}
    swarms = {swarm.cluster_id: swarm for swarm in result.swarms}
    for reader, cluster_ids in play.required("repositories", RepositoriesPlan).steps.items():
        for cluster_id in cluster_ids:
            own = play.adopt_settings(hosts_in(swarms[cluster_id]), must_agree=False)
            swarms[cluster_id] = assess_data(own, swarms[cluster_id], holders.get(cluster_id), reader)
    return _result(play, list(swarms.values()), result.others, result.unsettled)


@PLANNER.phase(required=["health_result", "__health_history", "__health_archives"])
def judge_history(play: Play) -> HealthResult:
    """Add the last good state of each sick service to its finding."""
    result = play.required("result", HealthResult)
    swarms = []
    for swarm in result.swarms:
        if swarm.host in result.sick_services:
            log = play.outcome("history", HistoryResult, swarm.host)
            swarm = last_good.explained(swarm, log, stored_archives(play), is_alone=len(result.swarms) == 1)
        swarms.append(swarm)
    return dataclasses.replace(result, swarms=swarms)


def _excusing_down_workers(play: Play, others: list[StrayHost], swarms: t.Iterable[SwarmHealth]) -> list[StrayHost]:
    """Return the stray hosts, with the problem cleared for unreachable workers that node_down has already reported.

    Such a host cannot report its node ID, and its inventory name may not match its node.
    """
    workers = set(play.members("swarm_workers_group")).difference(play.members("swarm_managers_group"))
    silent = {other.host for other in others if other.state == "unreachable" and other.host in workers}
    down = 0
    for swarm in swarms:
        matched = {member.node_id for member in swarm.members}
        down += sum(node.state == "down" and node.id not in matched for node in swarm.nodes)
    if len(silent) > down:
        return others
    return [dataclasses.replace(other, problem="") if other.host in silent else other for other in others]


def worst_of(swarms: t.Sequence[SwarmHealth], others: t.Iterable[StrayHost]) -> str | None:
    if not swarms or any(other.problem for other in others):
        return "error"
    return min((swarm.worst for swarm in swarms if swarm.worst), key=SEVERITIES.index, default=None)


def _newest_infos(play: Play) -> HostInfos:
    """Return each host's last result of swarm_info. A second result that the plan did not ask for predates a remedy, and is ignored."""
    second = play.host_infos("again")
    return {**play.infos, **{host: second[host] for host in play.required("plan", QueryPlan).again}}


def _troubles(play: Play) -> Troubles:
    """Collect what is known about the engines: each host's last swarm_info, and the diagnoses that the plan has asked for."""
    diagnoses = play.outcomes("diagnosis", RepairResult)
    diagnosed = [host for host in play.required("plan", QueryPlan).diagnose if host in diagnoses]
    return Troubles(play, _newest_infos(play), {host: diagnoses[host] for host in diagnosed})


def _swarms(troubles: Troubles) -> list[Swarm]:
    """Group the hosts into swarms. A host that has lost its certificate or docker-state.json belongs to the swarm in its raft store."""
    infos = troubles.infos
    diagnoses = troubles.diagnoses
    swarms = {swarm.cluster_id: swarm for swarm in swarms_of(infos)}
    for host in strays(infos, swarms.values()):
        cluster_id = swarm_of(host, infos, diagnoses) if host in diagnoses and diagnoses[host].damage else ""
        if cluster_id:
            swarm = swarms.get(cluster_id) or Swarm(cluster_id, {}, None, infos[host].why)
            swarms[cluster_id] = dataclasses.replace(swarm, infos={**swarm.infos, host: infos[host]})
    return [swarms[cluster_id] for cluster_id in sorted(swarms)]


def _archives_by_cluster(
    listings: t.Mapping[str, Outcome[BackupInfo]],
) -> collections.defaultdict[str | None, list[ArchiveInfo]]:
    """Group the archives of all hosts by cluster ID. Archives without a readable manifest have the key None."""
    archives: collections.defaultdict[str | None, list[ArchiveInfo]] = collections.defaultdict(list)
    for outcome in listings.values():
        for archive in listed_archives(outcome):
            archives[archive.manifest.cluster.id if archive.manifest else None].append(archive)
    return archives


def _escrow_check(play: Play, hosts: t.Iterable[str]) -> EscrowCheck | None:
    """Return the escrow check of a swarm: the first result that includes the escrow, else the first failure. None without an escrow."""
    if not play.has_escrow:
        return None
    outcomes = play.outcomes("key", UnlockKeyResult)
    checks = [EscrowCheck.of(outcomes[host]) for host in hosts if host in outcomes]
    return min(checks, key=lambda check: check.escrow is None, default=EscrowCheck())


def _stray_host(host: str, troubles: Troubles, problem: str) -> StrayHost:
    """Describe a host that is in no known swarm.

    Add the findings about its engine, because a damaged certificate may be why the host's swarm is unknown.
    """
    info = troubles.infos[host]
    has_swarm = info.state != "inactive" or host in troubles.diagnoses or info.facts.unused_states
    findings = [_describe(finding) for finding in troubles.findings(host)] if has_swarm else []
    if findings:
        problem = say.text(t"{info.why}, and its swarm is unknown. {say.join(' ', findings)}")
    elif not problem and (errors := failed_calls(troubles, host)):
        problem = say.text(t"{info.why}, and {say.join('; ', errors)}")
    return StrayHost(host, info.state, problem, info.facts.engine.root_dir)


@PLANNER.phase(
    required=["health_result"],
    optional=["__health_remedy", "__health_repositories", "__swarm_applications", "__swarm_now_running"],
)
def report(play: Play) -> HealthResult:
    """Add the printed report, the failures and the statistic to the result of judge()."""
    result = play.required("result", HealthResult)
    lines = _report_lines(play, result)
    located = play.outcome("repositories", RepositoriesPlan).value or RepositoriesPlan()
    failures = [*located.left_out, *_failures(play, result), *_broken_by_remedy(play)]
    swarms = [SwarmHealthStats.of(swarm) for swarm in result.swarms]
    stats = HealthStats(swarms, result.worst, result.others, result.unsettled, lines, failures)
    verdict = verdict_of(result, *_repair_steps(play))
    return dataclasses.replace(result, lines=lines, failures=failures, stats=stats, verdict=verdict)


def _repair_steps(play: Play) -> tuple[list[RepairStep], list[RepairStep]]:
    """Return the repairs that were carried out, and those whose acting manager has failed and left the play."""
    finished: list[RepairStep] = []
    unfinished: list[RepairStep] = []
    if play.options_for(HealthOptions).remedy != "none":  # else any results are those of an earlier run in this play
        repairs = play.outcome("remedy", RemedyPlan).value or RemedyPlan()
        for actor, steps in repairs.steps.items():
            inspected = play.host_infos("now_running").get(actor)
            (finished if inspected and not inspected.is_silent else unfinished).extend(steps)
    return finished, unfinished


def _fatal(play: Play, hosts: t.Iterable[str]) -> t.Container[str]:
    """Return the severities that fail the run for these hosts."""
    return _FATAL[play.for_hosts(hosts).options_for(HealthOptions).fail_on]


def _report_lines(play: Play, result: HealthResult) -> list[str]:
    managers = play.members("swarm_managers_group")
    now = play.now
    lines = []
    for swarm in result.swarms:
        fatal = _fatal(play, hosts_in(swarm))
        # The summary callback moves the problems to the end, away from the heading of their swarm.
        where = say.swarm_label(swarm.cluster_id) if len(result.swarms) > 1 else ""
        has_details = swarm.restore_window or swarm.data
        lines.append(with_brief(swarm.summary, *([where.rstrip()] if where and has_details else [])))
        if swarm.restore_window:
            lines.append(with_brief(f"  {swarm.restore_window}", swarm.restore_window))
        if swarm.data:
            lines += volume_lines(swarm.data)
        if swarm.readiness:
            answer = forecast(swarm.readiness, now)
            lines += [*service_lines(swarm.readiness, now), with_brief(t"  {answer}", answer)]
        findings = _as_printed(swarm)
        dormant = [finding for finding in findings if _is_dormant(finding, result.others)]
        current = [finding for finding in findings if finding not in dormant]
        for line, brief in zip(_finding_lines(current, fatal), _finding_lines(current, fatal, where), strict=True):
            lines.append(with_brief(say.prefixed("  ", line), brief))
        lines += [detail(say.prefixed("  ", line)) for line in _finding_lines(dormant, fatal)]
    lines += [say.with_severity(t"ERROR {error}", Severity.ERROR) for error in _inventory_errors(result)]
    lines += [_stray_line(other, result.swarms, managers) for other in result.others if not other.problem]
    return lines


def _as_printed(swarm: SwarmHealth) -> list[Finding]:
    """Return a swarm's findings with host names instead of IDs as their objects. Only a node that shares its host name keeps its ID."""
    hostnames = collections.Counter(node.hostname for node in swarm.nodes)
    names = {
        node.name: say.node(node.hostname) for node in swarm.nodes if node.hostname and hostnames[node.hostname] == 1
    }
    names[swarm.cluster_id] = ""
    return [
        dataclasses.replace(finding, object=names.get(finding.object, finding.object)) for finding in swarm.findings
    ]


def _is_dormant(finding: Finding, others: t.Iterable[StrayHost]) -> bool:
    """Whether a finding is left_but_locked although no host has left the swarm, so that the defect cannot occur."""
    return finding.id == "left_but_locked" and all(other.state != "inactive" for other in others)


def _stray_line(other: StrayHost, swarms: t.Sequence[SwarmHealth], managers: t.Container[str]) -> str:
    """Describe a host outside the known swarms that does not fail the run."""
    data_root = f" (data root {other.data_root})" if other.data_root and other.state == "inactive" else ""
    if other.state != "inactive" or other.host not in managers:
        return f"host {other.host}: nothing to check, {_HARMLESS.get(other.state, 'it is in no swarm')}{data_root}"
    if not swarms:
        remedy = "Run quorate.swarm.restore if it has lost its swarm, or quorate.swarm.bootstrap for a new one"
    elif all(swarm.host for swarm in swarms):
        remedy = say.text(
            t"Run quorate.swarm.restore if it has lost its own swarm. To see the plan that joins it to a running one: "
            t"{rejoin_command(other.host)}"
        )
    else:
        remedy = "If it was a manager, its vote is lost, and it cannot join before quorum_lost is fixed"
    advice = say.text(t"{CHECK_MOUNT}. {remedy}")
    return say.with_severity(t"WARNING host {other.host}: {IN_NO_SWARM}{data_root}. {advice}.", Severity.WARNING)


def _finding_lines(findings: t.Sequence[Finding], fatal: t.Container[str], label: str = "") -> list[str]:
    """Format the findings, each with the label of their swarm after its severity.

    A finding that fails the run keeps its own line, which the error refers to. Others share one if they are alike.
    """
    lines = [
        say.with_severity(t"{finding.severity.upper()} {label}{_describe(finding)}", Severity(finding.severity))
        for finding in findings
        if _fails_run(finding, fatal)
    ]
    notices = (
        Notice(Severity(finding.severity), label + finding.id, finding.object, finding.what, finding.remedy + ".")
        for finding in findings
        if not _fails_run(finding, fatal)
    )
    return [*lines, *merged_lines(notices)]


def _fails_run(finding: Finding, fatal: t.Container[str]) -> bool:
    """Whether a finding fails the run. A recovery gap that swarm_require_readiness has made a warning never does."""
    return finding.severity in fatal and (finding.id, finding.severity) != (RECOVERY_GAP, "warning")


def _failures(play: Play, result: HealthResult) -> list[str]:
    failures = []
    for swarm in result.swarms:
        fatal = _fatal(play, hosts_in(swarm))
        failures += [
            say.swarm_label(swarm.cluster_id) + _describe(finding)
            for finding in _as_printed(swarm)
            if _fails_run(finding, fatal)
        ]
    others = [other for other in result.others if "error" in _fatal(play, [other.host])]
    if others or "error" in _fatal(play, play.hosts):
        failures += _inventory_errors(dataclasses.replace(result, others=others))
    return failures


def _describe(finding: Finding) -> str:
    """Word a finding as its heading, problem and remedy. As the reason of a failure, it is not printed again after the report."""
    return Message.of(Kind.REASON, heading(finding.id, finding.object), ": ", finding.what, ". ", finding.remedy, ".")


def _inventory_errors(result: HealthResult) -> list[str]:
    errors = [say.text(t"host {other.host}: {other.problem}") for other in result.others if other.problem]
    if not result.swarms and not errors:
        return ["no swarm was found: no host of this play is a manager"]
    return errors


@PLANNER.phase(
    required=["__health_info", "__health_plan", "health_result"],
    optional=["__health_again", "__health_diagnosis", "__health_key"],
    ignored=["__health_archives"],
)
def remedy(play: Play) -> RemedyPlan:
    """Plan the repairs in every swarm that has a leader."""
    repairs = RemedyPlan(may_act=not play.needs_confirmation)
    troubles = _troubles(play)
    names: dict[str, list[str]] = {}  # by remedy
    for swarm in play.required("result", HealthResult).swarms:
        hosts = hosts_in(swarm)
        own = play.for_hosts(hosts)
        wanted = own.options_for(HealthOptions).remedy
        if not swarm.host or wanted == "none":
            continue
        key = _escrow_check(own, hosts)
        steps, lines = plan_repairs(own, swarm, swarm.host, troubles, has_key=bool(key and key.current_entry))
        try:
            play.adopt_settings(hosts, must_agree=bool(steps))
            if steps and play.lacks_confirmation(hosts):
                cause = "that is not confirmed for this swarm"
                raise Refused("repair its managers", cause, "To see its plan, limit a run to its hosts")
        except Refused as error:
            repairs.left_out.append(say.text(t"{say.swarm_label(swarm.cluster_id)}{error}"))
            continue
        repairs.lines += lines
        repairs.left_out += [line for line in lines if severity_of(line) is Severity.ERROR]
        if repaired := [step.name for step in steps if step.replaces or step.awaits_manager or step.is_requested]:
            names.setdefault(wanted, []).extend(repaired)
        if steps and not play.check:
            repairs.steps[swarm.host] = steps
    repairs.intent = say.join(" ", (say.join(", ", names[kind]) + f" will be {PAST_TENSE[kind]}." for kind in names))
    return repairs


@PLANNER.phase(required=["__health_remedy", "__health_now"], scope=Scope.DELEGATING_HOST)
def delegated_recheck(play: Play) -> RecheckPlan:
    """Select the planned repairs that are still needed, leaving out managers that are reachable by now. Runs for the acting manager."""
    (actor,) = play.hosts
    managers = play.host_infos("now")[actor].facts.managers or []
    reachable = {manager.id for manager in managers if manager.reachability == "reachable"}
    steps = play.required("remedy", RemedyPlan).steps[actor]
    return RecheckPlan(pending=[step.node_id for step in steps if step.is_requested or step.node_id not in reachable])


def expected_applications(play: Play) -> Expected:
    return expectations.compared_with_health(play, "info", "again")


add_application_check(PLANNER, expected_applications, required=["__health_info"], optional=["__health_again"])


def _broken_by_remedy(play: Play) -> list[str]:
    """Return the refused repairs, and the failures of the application check after the repairs."""
    if play.options_for(HealthOptions).remedy == "none":  # any results are those of an earlier run in this play
        return []
    repairs = play.outcome("remedy", RemedyPlan).value or RemedyPlan()
    if not repairs.steps:
        return repairs.left_out
    return repairs.left_out + play.required("applications", ApplicationsPlan).failures
