# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The planner of roles/swarm/tasks/applications, which all operations share."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Task
from ....module_utils.listing import abridged, counted
from ....module_utils.message import Severity
from ....module_utils.workloads.overrides.parking_label import PARKED
from ...framework.output.notices import Notice, merged_lines
from ...framework.planning.host_info import HostInfos
from ...framework.planning.lines import condensed, detail
from ...framework.planning.plan import CHECK_HEALTH, Plan, Play
from ...framework.planning.planner import Planner, PlannerPhase
from ...framework.planning.swarms import describe_states, swarms_of
from . import network, tasks
from .check import ACCEPTED, AS_BEFORE, ApplicationComparison, Expected, JudgedProblem, not_checked
from .observation import Observation
from .readers import misplaced_readers
from .stopped_servers import Restart

#: Seconds that the applications get to recover, unless swarm_wait_timeout is set.
_PATIENCE = 120
_MOST_NAMES = 10


@dataclasses.dataclass(frozen=True)
class Wait:
    """The services and tasks that the API host of a swarm waits for before the second inspection."""

    services: list[str]  #: IDs
    ended_tasks: list[str]
    restarts: list[Restart] = dataclasses.field(default_factory=list)  #: done before the wait
    unstartable: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: the eligible nodes, by service ID
    seconds: int = _PATIENCE


@dataclasses.dataclass(frozen=True)
class Reported:
    """An application problem, as the statistics list it."""

    cluster_id: str
    kind: str
    subject: str
    service: str
    message: str
    remedy: str
    failed: bool


@dataclasses.dataclass(frozen=True)
class Statistics:
    problems: list[Reported] = dataclasses.field(default_factory=list)
    not_checked: list[str] = dataclasses.field(default_factory=list)  #: hosts, nodes and cluster IDs


@dataclasses.dataclass(kw_only=True)
class ApplicationsPlan(Plan):
    """The result of the application check. If it has steps, it says what to wait for before the second inspection."""

    STATS_NAME: t.ClassVar[str] = "applications"

    steps: dict[str, Wait] = dataclasses.field(default_factory=dict)
    seconds: int = 0
    overlay_seconds: int = 0  #: not 0 if the hosts wait for their overlay networks too
    broken: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: the failures, by cluster ID
    #: By cluster ID, a sentence on the services for the verdict of the operation.
    summaries: dict[str, str] = dataclasses.field(default_factory=dict)


def add_application_check(
    planner: Planner,
    expect: t.Callable[[Play], Expected] = lambda play: Expected(),
    *,
    required: t.Sequence[str],
    optional: t.Sequence[str] = (),
    names: tuple[str, str] = ("applications", "applications_again"),
) -> None:
    """Add the two phases of the application check to a planner: one before the wait, and one after it.

    Args:
        expect: Says what the operation promises beyond making nothing worse.
        required: The operation's first result of swarm_info, and the results that `expect` reads.
        names: The names of the two phases.
    """

    def before_wait(play: Play) -> ApplicationsPlan:
        return decide(play, expect(play), may_wait=True)

    def after_wait(play: Play) -> ApplicationsPlan:
        return decide(play, expect(play), may_wait=False)

    inputs = [*required, "__swarm_now_running"]
    planner.add(names[0], PlannerPhase(before_wait, inputs, optional))
    planner.add(names[1], PlannerPhase(after_wait, [*inputs, "__swarm_applications"], optional))


def decide(play: Play, expected: Expected, *, may_wait: bool) -> ApplicationsPlan:
    """Report the problems of the applications, or plan a wait first if anything fails or has only just started."""
    if play.check:
        return ApplicationsPlan()
    infos = play.host_infos("now_running")
    if expected.hosts is not None:  # the results of the other hosts are left from an earlier check
        infos = {host: infos[host] for host in expected.hosts if host in infos}
    before = _observations(play, play.host_infos(expected.before), expected) if expected.before else {}
    now = _observations(play, infos, expected)
    comparisons = {
        cluster_id: ApplicationComparison(seen, _if_visible(before.get(cluster_id)), expected)
        for cluster_id, seen in now.items()
        if _if_visible(seen)
    }
    if may_wait:
        waits = {}
        for comparison in comparisons.values():
            if wait := _wait_for(comparison):
                waits[str(comparison.now.swarm.host)] = wait
        if waits:
            seconds = max(wait.seconds for wait in waits.values())
            awaits_overlay = any(compared.fails_by_network() for compared in comparisons.values())
            return ApplicationsPlan(
                steps=waits,
                seconds=seconds,
                overlay_seconds=seconds if awaits_overlay else 0,
                lines=_restart_lines(waits.values(), now.values()),
            )
    plan = ApplicationsPlan(stats=Statistics())
    for cluster_id in sorted({*before, *now}):
        title = say.text(t"Applications of {say.swarm(cluster_id)}") if len(now) > 1 else "Applications"
        if cluster_id in comparisons:
            comparison = comparisons[cluster_id]
            judged = comparison.judged(_still_unproven(play, comparison))
            _report(plan, title, comparison.now, judged)
            plan.lines += _warning_lines([judgement for judgement in judged if not judgement.fails], expected)
            plan.failures += misplaced_readers(comparison.now, expected.read_paths)
        elif cluster_id in now or not _have_moved(before[cluster_id], now.values()):
            _report_unseen(plan, title, cluster_id, before.get(cluster_id), infos)
    if not before and not now:
        plan.lines.append(detail("Applications: not checked, because no host of this run reported a swarm"))
    return plan


def _observations(play: Play, infos: HostInfos, expected: Expected) -> dict[str, Observation]:
    return {
        swarm.cluster_id: Observation(play.for_hosts(swarm.infos), swarm)
        for swarm in swarms_of(infos)
        if expected.swarms is None or swarm.cluster_id in expected.swarms
    }


def _if_visible(seen: Observation | None) -> Observation | None:
    return seen if seen and seen.applications and seen.swarm.view.facts.services is not None else None


def _have_moved(before: Observation, now: t.Iterable[Observation]) -> bool:
    """Whether all hosts of a swarm are in other swarms now."""
    return set(before.swarm.infos) <= {host for seen in now for host in seen.swarm.infos}


def _wait_for(comparison: ApplicationComparison) -> Wait | None:
    failing = [judgement.problem for judgement in comparison.judged() if judgement.fails]
    watched = comparison.to_watch()
    restarts = comparison.to_restart()
    starting = comparison.servers.starting()
    if not (failing or watched or restarts or starting):
        return None
    names = {problem.service for problem in failing}
    services = {service.id for service in comparison.now.swarm.view.facts.services or () if service.name in names}
    services.update(task.service_id for task in watched)
    services.update(restart.id for restart in restarts)
    services.update(starting)
    unstartable = {
        service_id: sorted(comparison.now.eligible_nodes(spec))
        for service_id, spec in comparison.now.specs.items()
        if spec["Name"] in comparison.expected.unstartable
    }
    ended = [task.id for task in tasks.ended_unnoticed(comparison.now)]
    seconds = comparison.now.play.shared.swarm_wait_timeout or _PATIENCE
    return Wait(sorted(services), ended, restarts, unstartable, seconds)


def _restart_lines(waits: t.Iterable[Wait], observations: t.Iterable[Observation]) -> list[str]:
    restarted = {restart.id for wait in waits for restart in wait.restarts}
    names = [spec["Name"] for seen in observations for key, spec in seen.specs.items() if key in restarted]
    listed = ", ".join(sorted(names))
    return [f"Will restart the services that have given up during the restore: {listed}"] if names else []


def _still_unproven(play: Play, comparison: ApplicationComparison) -> list[Task]:
    """Return the awaited tasks that are new even after the wait. They keep restarting, and their history need not show it."""
    if not play.has_result("applications"):
        return []
    waits = play.required("applications", ApplicationsPlan).steps.values()
    awaited = {service_id for wait in waits for service_id in wait.services}
    return [task for task in comparison.to_watch() if task.service_id in awaited]


def _report(plan: ApplicationsPlan, title: str, seen: Observation, judged: list[JudgedProblem]) -> None:
    """Report the failures and statistics of one swarm. What was checked is a detail."""
    cluster_id = seen.swarm.cluster_id
    unchecked = not_checked(seen)
    services = {service.name for service in seen.swarm.view.facts.services or ()}
    findings = {(judgement.problem.kind, judgement.problem.service) for judgement in judged}
    problems = counted(len(findings), "problem") if findings else "no problems"
    summary = say.text(t"{title}: {counted(len(services), 'service')} checked, {problems}")
    if unchecked:
        summary += say.text(t"; data, ports and networks were not checked on {abridged(unchecked, _MOST_NAMES)}")
    plan.lines.append(detail(summary))
    plan.lines += [say.warning(t"{sentence}.") for sentence in tasks.unconfirmed(seen)]
    plan.lines += map(detail, network.not_checked(seen))
    plan.stats.not_checked.extend(unchecked)
    if services:
        troubled = {judgement.problem.service for judgement in judged if judgement.problem.severity != "info"}
        troubled.update(spec["Name"] for spec in seen.specs.values() if PARKED in (spec.get("Labels") or {}))
        affected = len(services & troubled) or "none"
        plan.summaries[cluster_id] = f"{counted(len(services), 'service')} checked, {affected} with a problem."
    for judgement in judged:
        problem = judgement.problem
        plan.stats.problems.append(
            Reported(
                cluster_id,
                problem.kind,
                problem.subject,
                problem.service,
                problem.message,
                problem.remedy,
                judgement.fails,
            )
        )
        if judgement.fails:
            text = say.text(t"{problem.kind} ({problem.subject}): {_message_of(judgement)}. {problem.remedy}")
            plan.lines.append(say.with_severity(t"FAILED {text}", Severity.ERROR))
            _fail(plan, cluster_id, text)


def _warning_lines(judged: t.Sequence[JudgedProblem], expected: Expected) -> list[str]:
    """Return the warnings: a line for each new problem, and one for all old ones. Accepted problems need -v."""

    def is_old(judgement: JudgedProblem) -> bool:
        """Whether a problem existed before the run. What an outage has done to a service is still news."""
        return judgement.reason == AS_BEFORE and not (expected.follows_outage and judgement.problem.service)

    def lines_of(selected: t.Iterable[JudgedProblem]) -> list[str]:
        return merged_lines(map(_notice_of, selected))

    new = lines_of(judgement for judgement in judged if judgement.reason != ACCEPTED and not is_old(judgement))
    accepted = lines_of(judgement for judgement in judged if judgement.reason == ACCEPTED)
    old = list(filter(is_old, judged))
    old_lines = lines_of(old)
    kinds = abridged(sorted({judgement.problem.kind for judgement in old}))
    brief = say.text(
        t"{counted(len(old_lines), 'warning')} from before this run: {kinds}. For details: {CHECK_HEALTH.command}"
    )
    return [*new, *map(detail, accepted), *condensed(old_lines, brief)]


def _notice_of(judgement: JudgedProblem) -> Notice:
    problem = judgement.problem
    return Notice(Severity.WARNING, problem.kind, problem.subject, _message_of(judgement), problem.remedy)


def _message_of(judgement: JudgedProblem) -> str:
    return judgement.problem.message + (f" ({judgement.reason})" if judgement.reason else "")


def _report_unseen(
    plan: ApplicationsPlan, title: str, cluster_id: str, before: Observation | None, infos: HostInfos
) -> None:
    """Report a swarm that no manager describes. That is a failure if its managers answer, and have lost their quorum."""
    own = {host: info for host, info in infos.items() if info.cluster_id == cluster_id}
    states = say.text(t" ({describe_states(own)})") if own else ""
    text = say.text(t"{title}: not checked, because no manager of this run could list the tasks{states}")
    plan.stats.not_checked.append(cluster_id)
    if _if_visible(before) and any(info.state == "quorum_lost" for info in own.values()):
        text += say.text(t". The swarm had a quorum before this run. To find the cause: {CHECK_HEALTH.command}")
        _fail(plan, cluster_id, text)
    plan.lines.append(text)


def _fail(plan: ApplicationsPlan, cluster_id: str, text: str) -> None:
    plan.failures.append(text)
    plan.broken.setdefault(cluster_id, []).append(text)
