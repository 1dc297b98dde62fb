# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report rolling maintenance. The other files of this folder have the parts."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged, counted
from ....module_utils.moment import moment_text
from ....module_utils.workloads.node_rules import LastMaintenance, MaintenanceRecord
from ...framework.planning.lines import detail, to_do
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import CHECK_HEALTH, Play
from ...framework.planning.planner import EACH_SWARM, Planner, Scope
from ...stores.archives.protection import require_later_copies
from ...swarm.applications import expectations
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import add_application_check
from ...swarm.health.result import HealthResult, hosts_in
from ...swarm.nodes.wording import counted_were
from .model import (
    NEW_TURNS,
    TURNS,
    AbandonedNode,
    Checked,
    CleanupPlan,
    InspectionPlan,
    MaintainPlan,
    MaintainReport,
    MaintenanceStep,
    Rehearsal,
    RehearsalPlan,
    RoundPlan,
    StartPlan,
)
from .options import MaintainOptions
from .progress import NODE_RESULTS, MaintenanceProgress, backup_problems, backups, is_out_of_time, missing_mounts
from .scheduler import SwarmScheduler
from .work import require_work

PLANNER = Planner(subject=EACH_SWARM)
_MOST_NAMES = 10


@PLANNER.phase(required=["health_result", "__health_info", "__maintain_packages"])
def plan(play: Play) -> MaintainPlan:
    """Decide which nodes are maintained, and in which order."""
    health = play.required("health_result", HealthResult)
    swarms = health.swarms
    if not swarms:
        raise Refused("maintain nodes", "no swarm was found: no host of this play is a manager", "Check the inventory")
    decided = MaintainPlan(run=moment_text(play.now), turns={turn: {} for turn in TURNS})
    for swarm in swarms:
        hosts = hosts_in(swarm)
        decided.swarms[swarm.cluster_id] = hosts
        try:
            play.adopt_settings(hosts, must_agree=True)
            require_work([play.for_host(host).options_for(MaintainOptions) for host in hosts])
        except Refused as error:
            if len(swarms) == 1:
                raise
            decided.left_out.append(say.text(t"{say.swarm(swarm.cluster_id)} is skipped: {error}"))
            continue
        SwarmScheduler(play, swarm, decided).schedule()
        if any(host in decided.turns[turn] for turn in NEW_TURNS for host in hosts):
            decided.fresh += hosts
    if len(swarms) == 1:  # of several, the backup leaves out the one that it refuses
        require_later_copies(play, decided.fresh)
    decided.left_out += _skipped_strays(play, health)
    skips = [say.failed(reason) for reason in decided.left_out]
    decided.lines += skips if decided.nodes else map(detail, skips)  # without a plan, the report follows at once
    if decided.nodes:
        decided.intent = f"{counted(len(decided.nodes), 'node')} will be drained, maintained and returned to service."
        if decided.left_out:
            decided.intent += " What is marked FAILED below will be skipped, so the run will end as failed."
    return decided


def _skipped_strays(play: Play, health: HealthResult) -> t.Iterator[str]:
    """Yield an error for each host that could not tell its swarm. If every node has a host, such a worker counts as retired."""
    matched = {member.node_id for swarm in health.swarms for member in swarm.members if member.host}
    unmatched = {node.hostname for swarm in health.swarms for node in swarm.nodes if node.id not in matched}
    lacks_a_host = bool(unmatched.difference(play.groups.get("all", ())))  # --limit may leave hosts out
    for stray in health.others:
        is_manager = stray.host in play.for_host(stray.host).members("swarm_managers_group")
        if (stray.problem or stray.state == "unreachable") and (is_manager or lacks_a_host):
            yield say.text(t"{stray.host} is skipped: {stray.problem or 'the host cannot be reached'}")


@PLANNER.phase(required=["__maintain_plan"], optional=["__maintain_backup_result"])
def rehearse(play: Play) -> RehearsalPlan:
    """Plan a test restore of each swarm's new archive, with the engine that its managers will get."""
    decided = RehearsalPlan()
    steps = play.required("plan", MaintainPlan).nodes
    if play.check:
        return decided
    for backup in backups(play):
        engines = {
            host: step.engine_packages
            for host, step in steps.items()
            if step.cluster_id == backup.cluster_id and step.is_manager and step.engine_packages
        }
        if engines and backup.good and backup.cluster_id and backup.host and backup.archive:
            packages = engines.get(backup.host) or next(iter(engines.values()))
            decided.steps[backup.host] = Rehearsal(backup.cluster_id, backup.archive, packages)
    return decided


@PLANNER.phase(
    required=["__maintain_plan"],
    optional=[
        *NODE_RESULTS,
        "__maintain_backup_result",
        "ansible_failed_result",
        "__maintain_rehearsal",
        "__maintain_rehearsed",
    ],
)
def proceed(play: Play) -> RoundPlan:
    """Select the hosts that may start the next round: those of swarms with a good backup, no failure, and time left.

    The nodes that an earlier run has left in maintenance are resumed before the backup.
    """
    decided = play.required("plan", MaintainPlan)
    steps = decided.nodes
    stopped = set()
    for cluster_id, of_swarm in decided.swarms.items():
        if is_out_of_time(decided, play.for_hosts(of_swarm).options_for(MaintainOptions).minutes, play.now):
            stopped.add(cluster_id)
    for host, step in steps.items():
        progress = MaintenanceProgress(play, host)
        if progress.has_started and not progress.has_succeeded:
            stopped.add(step.cluster_id)
        if progress.broken_applications(step.cluster_id):
            stopped.add(step.cluster_id)
    without_backup = backup_problems(play)
    hosts = []
    for host, step in steps.items():
        lacks_backup = step.cluster_id in without_backup and host not in decided.turns["begun"]
        if step.cluster_id not in stopped and not lacks_backup:
            hosts.append(host)
    return RoundPlan(hosts=hosts)


@PLANNER.phase(required=["__maintain_plan"], optional=NODE_RESULTS)
def inspect(play: Play) -> InspectionPlan:
    """Plan the application check after a round: on the nodes that have just been maintained, and on their managers."""
    steps = play.required("plan", MaintainPlan).nodes
    done = {host: step for host, step in steps.items() if MaintenanceProgress(play, host).awaits_check}
    return InspectionPlan(
        nodes=list(done),
        hosts=sorted({*done, *(manager for step in done.values() for manager in step.witnesses)}),
        swarms=sorted({step.cluster_id for step in done.values()}),
    )


def expected_applications(play: Play) -> Expected:
    """Expect the applications to work as at the start of the run: after a round on its hosts, and at the end on all hosts."""
    expected = expectations.compared_with_health(play, "health_info", "health_again")
    if not play.has_result("inspection"):
        return expected
    inspection = play.required("inspection", InspectionPlan)
    return dataclasses.replace(expected, hosts=inspection.hosts, swarms=inspection.swarms)


add_application_check(PLANNER, expected_applications, required=["__health_info"], optional=["__health_again"])
add_application_check(
    PLANNER,
    expected_applications,
    required=["__health_info", "__maintain_inspection"],
    optional=["__health_again"],
    names=("round_applications", "round_applications_again"),
)


@PLANNER.phase(required=["__maintain_plan", "__maintain_seen"], scope=Scope.HOST)
def host_start(play: Play) -> StartPlan:
    """Plan to restart a worker's engine again if the swarm still lists it as down. On a manager, swarm_engine detects that itself."""
    (host,) = play.hosts
    node_id = play.required("plan", MaintainPlan).nodes[host].id
    seen = play.host_infos("seen").get(host)
    is_down = seen is not None and any(node.id == node_id and node.state == "down" for node in seen.nodes)
    return StartPlan(engine_state="restarted" if is_down else "ready")


@PLANNER.phase(required=["__maintain_plan", "__maintain_now"], optional=["__maintain_given_up", "__maintain_mounted"])
def clean_up(play: Play) -> CleanupPlan:
    """Assign a manager to each node that is still in maintenance because its host became unreachable."""
    decided = CleanupPlan()
    steps = play.required("plan", MaintainPlan).nodes
    unhandled = {step.id for host, step in steps.items() if play.outcome("given_up", object, host).skipped}
    unhandled -= {step.id for host, step in steps.items() if missing_mounts(play, host)}
    for manager, info in play.host_infos("now").items():
        abandoned = [node for node in info.nodes if node.id in unhandled and MaintenanceRecord.of(node.labels)]
        if abandoned:
            decided.steps[manager] = [AbandonedNode(node.id, node.name) for node in abandoned]
            unhandled -= {node.id for node in abandoned}
    return decided


@PLANNER.phase(
    required=["__maintain_plan", "__maintain_rehearsal", "__maintain_rehearsed", "__maintain_now", "__maintain_rest"],
    optional=[
        *NODE_RESULTS,
        "__maintain_backup_result",
        "ansible_failed_result",
        "ansible_failed_task",
        "__swarm_applications",
    ],
)
def report(play: Play) -> MaintainReport:
    """Report the outcome for each node, and fail if anything failed or was skipped."""
    decided = play.required("plan", MaintainPlan)
    nodes = {node.id: node for info in play.host_infos("now").values() for node in info.nodes}
    cleaned_up = _cleaned_up(play.outcomes("rest", object))
    out_of_service = {node.id for node in nodes.values() if MaintenanceRecord.of(node.labels)} - cleaned_up
    result = MaintainReport(next_step=CHECK_HEALTH)
    changes: dict[str, list[str]] = {}  # of each maintained host
    waiting = []
    for host, step in decided.nodes.items():
        progress = MaintenanceProgress(play, host)
        if progress.has_succeeded and play.check:
            changes[host] = []
            result.lines.append(detail(f"{host} would be maintained"))
        elif progress.has_succeeded:
            changes[host] = _changes(step, nodes.get(step.id), progress)
            result.lines.append(detail(_success_line(host, nodes.get(step.id), changes[host])))
            for broken in progress.broken_applications(step.cluster_id):
                result.failures.append(say.text(t"Stopped after the maintenance of {host}: {broken}"))
        elif step.id in out_of_service:
            remedy = "Repair it and run again to resume with this node"
            result.failures.append(say.text(t"{host} is out of service: {progress.failure()}. {remedy}."))
        elif progress.has_started and step.id not in nodes:
            remedy = "Run again when a manager answers"
            result.failures.append(say.text(t"{host} may be out of service: {progress.failure()}. {remedy}."))
        elif progress.has_started:
            result.failures.append(say.text(t"{host} is in service as before: {progress.failure()}."))
        else:
            waiting.append(host)
    for hosts in decided.swarms.values():
        options = play.for_hosts(hosts).options_for(MaintainOptions)
        if not_started := [host for host in waiting if host in hosts]:
            reason = ""
            if is_out_of_time(decided, options.minutes, play.now):
                reason = f", because {options.minutes} minutes have passed. Run again to continue"
            result.lines.append(detail(f"not started: {', '.join(not_started)}{reason}"))
        elif options.rebalance and not decided.nodes.keys().isdisjoint(hosts) and not play.check:
            result.rebalance += hosts
    result.failures += [*decided.left_out, *backup_problems(play).values(), *_broken_at_the_end(play, decided)]
    if decided.nodes or result.failures:
        result.verdict = _verdict(changes, is_check_mode=play.check)
    else:
        result.verdict = ["No node was due, so nothing was changed."]
    if (left := [*waiting, *decided.postponed]) and not play.check:
        first = "correct the error, and " if result.failures else ""
        result.closing_warnings.append(to_do(f"{first}repeat this command to maintain {abridged(left, _MOST_NAMES)}."))
    return result


def _verdict(changes: t.Mapping[str, list[str]], *, is_check_mode: bool) -> list[str]:
    """Return the verdict: the maintained hosts, and then each change with the hosts that it applies to."""
    if not changes:
        return ["No node was maintained."]
    count = f"{counted(len(changes), 'node')} would be" if is_check_mode else counted_were(len(changes), "node")
    hosts_by_change: dict[str, list[str]] = {}
    for host, own in changes.items():
        for change in own:
            hosts_by_change.setdefault(change, []).append(host)
    details = [f"  {abridged(hosts, _MOST_NAMES)}: {change}" for change, hosts in hosts_by_change.items()]
    return [f"{count} maintained: {abridged(changes, _MOST_NAMES)}.", *details]


def _broken_at_the_end(play: Play, decided: MaintainPlan) -> list[str]:
    """Return the failures of the last check of the applications, in the swarms that no earlier check has stopped."""
    if not decided.nodes:  # then there was no check
        return []
    checked = play.outcome("applications", Checked).value or Checked({})
    steps = decided.nodes.items()
    stopped = {
        step.cluster_id for host, step in steps if MaintenanceProgress(play, host).broken_applications(step.cluster_id)
    }
    return [text for cluster_id, texts in checked.broken.items() if cluster_id not in stopped for text in texts]


def _cleaned_up(outcomes: t.Mapping[str, Outcome[object]]) -> set[str]:
    """Return the IDs of the abandoned nodes that were returned to service."""
    attempts = (item for outcome in outcomes.values() for item in outcome.items)
    return {attempt.loop_item(AbandonedNode).id for attempt in attempts if not attempt.cause}


def _changes(step: MaintenanceStep, node: Node | None, progress: MaintenanceProgress) -> list[str]:
    """Describe the upgrade of a node's engine, and the outages of its services."""
    changes = []
    if node and node.engine_version != step.before:
        changes.append(f"Docker Engine {step.before} -> {node.engine_version}")
    return changes + [f"no task of {name} ran for {seconds} s" for name, seconds in progress.outages().items()]


def _success_line(host: str, node: Node | None, changes: list[str]) -> str:
    visit = LastMaintenance.of(node.labels) if node else None
    return "; ".join([f"{host} was maintained in {visit.seconds} s" if visit else f"{host} was maintained", *changes])
