# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repair the damaged nodes of a swarm from their own disks or from each other, and bring all nodes back."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.results.repair import RepairResult, WorkerIdentities
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.check import Expected
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.phases import add_application_check
from ansible_collections.quorate.swarm.plugins.plugin_utils.nodes import joining, node_changes
from ansible_collections.quorate.swarm.plugins.plugin_utils.nodes.node_changes import NodeRef
from ansible_collections.quorate.swarm.plugins.plugin_utils.nodes.steps import JoinStep
from ansible_collections.quorate.swarm.plugins.plugin_utils.nodes.successor_data import is_parked
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning import host_names
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.options.repair import RepairOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.planner import Planner
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.swarm_workloads import shared_volumes, workloads_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.swarms import (
    JoinEndpoint,
    describe_states,
    split_reason,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery import fencing, parking
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.outage import moved_in_outage
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.rejoin_report import report_rejoins
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.swarm_status import Baseline
from ansible_collections.quorate.swarm.plugins.plugin_utils.repair import description, rescue
from ansible_collections.quorate.swarm.plugins.plugin_utils.repair.choice import (
    ATTEMPTED,
    UNCHANGED,
    BeyondRepair,
    Choice,
    Diagnoses,
    choose,
    progress,
    swarm_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.repair.diagnosing import (
    diagnoses_in,
    has_wrong_clock,
    swarms_of_keys,
)

PLANNER = Planner()
_RECOVER = "Bring the other managers back, or run: ansible-playbook quorate.swarm.recover_quorum"


@dataclasses.dataclass(frozen=True)
class HostOptions:
    """The options of swarm_repair that depend on the host. Only the inventory's managers are given unlock keys."""

    keys_of: str
    advertise_address: str
    listen_address: str
    data_path_address: str


@dataclasses.dataclass(kw_only=True)
class DiagnosisPlan(Plan):
    hosts: dict[str, HostOptions]


@dataclasses.dataclass(frozen=True)
class Rescue:
    node_id: str  #: of the damaged manager
    shared_volumes: list[str]
    second: str  #: the host that becomes the second manager
    promote: str  #: its node ID if it is a worker
    joining: dict[str, JoinStep]  #: otherwise
    through: JoinEndpoint


@dataclasses.dataclass(kw_only=True)
class RepairPlan(Plan):
    choice: Choice
    issuer: str = ""  #: the manager that issues the workers' certificates
    requests: list[dict[str, str]] = dataclasses.field(default_factory=list)  #: for swarm_worker_identity
    fenced: list[str] = dataclasses.field(default_factory=list)  #: node IDs of the managers that are dropped
    stop: dict[str, int] = dataclasses.field(default_factory=dict)  #: seconds until each starts by itself; 0 for never
    rescue: Rescue | None = None
    temporary_managers: list[NodeRef] = dataclasses.field(default_factory=list)  #: demoted at the end
    demotes_on: str = ""  #: the manager that demotes them
    tidy: list[str] = dataclasses.field(default_factory=list)  #: hosts with leftovers of an interrupted run
    home: str = ""  #: a manager of the swarm once it is repaired
    replicates: bool = False  #: whether there is a rescue, the end of one, or a rejoin
    holds_tasks: bool = False  #: whether the repair of the members may bring the quorum back
    address_warnings: list[str] = dataclasses.field(default_factory=list)  #: repeated in the report
    acts: bool = False  #: whether there is work, outside check mode


@dataclasses.dataclass(frozen=True)
class RepairStats:
    """The statistic quorate_repair."""

    good: bool
    cluster_id: str
    repaired: list[str]
    lost_entries: int
    parked: list[str]


@dataclasses.dataclass(kw_only=True)
class RepairReport(Plan):
    stats: RepairStats


@PLANNER.phase(required=["__repair_info"])
def begin(play: Play) -> DiagnosisPlan:
    """Decide which hosts are diagnosed, and with which swarm's keys."""
    keys_of, hosts = swarms_of_keys(play), {}
    for host, info in play.infos.items():
        if not info.is_silent:
            network = joining.inventory_network(play, host, play.address_of(host))
            hosts[host] = HostOptions(keys_of[host], **vars(network))
    return DiagnosisPlan(hosts=hosts)


@PLANNER.phase(required=["__repair_info", "__repair_diagnosis", "__repair_archives"])
def select(play: Play) -> RepairPlan:
    """Choose the repair, so that its checks can run before the plan is shown."""
    cluster_id, diagnoses = _damaged_swarm(play)
    _require_clocks(play, diagnoses)
    try:
        choice = choose(cluster_id, play.infos, diagnoses)
    except BeyondRepair as error:
        error.remedy = _remaining_option(play, cluster_id, diagnoses)
        return RepairPlan(
            choice=Choice(cluster_id), lines=list(description.damage_lines(diagnoses)), failures=[str(error)]
        )
    result = RepairPlan(choice=choice, tidy=[host for host, found in diagnoses.items() if found.unfinished])
    result.home = choice.alone or _best_manager(choice, diagnoses)
    result.requests = [
        {"name": host, **vars(request)} for host in choice.workers if (request := diagnoses[host].identity_request)
    ]
    result.issuer = result.home if result.requests else ""
    return result


def _remaining_option(play: Play, cluster_id: str, diagnoses: Diagnoses) -> str:
    managers = play.latest("swarm_managers_group")
    silent = [host for host, info in managers.items() if info.is_silent and host not in _lost_hosts(play)]
    if silent:
        return (
            f"{UNCHANGED}. These managers did not answer, and may have the state: {', '.join(silent)}. Include them in the "
            "run, or name them in repair_lost_managers"
        )
    answering = sorted(
        (host for host, info in managers.items() if not info.is_silent), key=lambda host: host not in diagnoses
    )
    return description.remaining_option(next(iter(answering), "HOST"), description.newest_archive(play, cluster_id))


def _diagnoses(play: Play) -> Diagnoses:
    outcomes = play.outcomes("diagnosis", RepairResult)
    failed = [f"{host}: {outcome.cause}" for host, outcome in outcomes.items() if outcome.failed]
    if failed:
        raise Refused("diagnose every host", ". ".join(failed), UNCHANGED)
    return diagnoses_in(outcomes)


def _damaged_swarm(play: Play) -> tuple[str, Diagnoses]:
    """The swarm that needs a repair, or else the first one, and the diagnoses of its hosts."""
    if problem := split_reason(play.infos):
        raise Refused(ATTEMPTED, problem)
    diagnoses = _diagnoses(play)
    swarms = {host: swarm_of(host, play.infos, diagnoses) for host in diagnoses}
    damaged = sorted({swarms[host] for host, found in diagnoses.items() if found.damage or found.unfinished})
    if len(damaged) > 1:
        named = "; ".join(", ".join(host for host in swarms if swarms[host] == cluster) for cluster in damaged)
        raise Refused(ATTEMPTED, f"{len(damaged)} swarms are damaged ({named})", "Repair one at a time, with --limit")
    cluster_id = next(iter([*damaged, *sorted(set(swarms.values()))]), "")
    return cluster_id, {host: found for host, found in diagnoses.items() if swarms[host] == cluster_id}


def _require_clocks(play: Play, diagnoses: Diagnoses) -> None:
    """A wrong clock makes a good certificate look expired, and a new one useless."""
    if any(damage.kind == "certificate" for found in diagnoses.values() for damage in found.damage):
        wrong = [
            f"{host} ({moment_text(found.clock)})" for host, found in diagnoses.items() if has_wrong_clock(play, found)
        ]
        if wrong:
            cause = f"the controller's time is {moment_text(play.now)}, which differs from that of {', '.join(wrong)}"
            raise Refused(ATTEMPTED, cause, "Correct the clocks, and run again")


def _best_manager(choice: Choice, diagnoses: Diagnoses) -> str:
    """A manager that keeps its node ID and has a whole store, if there is one."""
    managers = [host for host, found in diagnoses.items() if found.role == "manager" and host not in choice.rejoin]
    if choice.through and (choice.through in managers or not managers):
        return choice.through
    return max(managers, key=lambda host: progress(diagnoses[host]))


@PLANNER.phase(
    required=["__repair_info", "__repair_diagnosis", "__repair_archives", "__repair_identified", "__repair_preview"],
    ignored=["__swarm_later"],
)
def plan(play: Play) -> RepairPlan:
    """Show the damage, the repair and the loss."""
    result, diagnoses = select(play), _damaged_swarm(play)[1]
    choice = result.choice
    result.lines += [f"{host}: {info.why}" for host, info in play.infos.items() if info.is_silent]
    if choice.through:
        _add_temporary_managers(result, play)
    result.replicates = bool(choice.rescue or choice.rejoin or result.temporary_managers)
    if not any(found.damage for found in diagnoses.values()):
        return _without_damage(result, play, diagnoses)
    _apply_identity_refusals(result, play)
    result.holds_tasks = not (choice.through or choice.alone or choice.stays_leaderless)
    result.lines += [*description.damage_lines(diagnoses), *description.action_lines(choice, diagnoses)]
    if choice.rescue:
        _add_rescue(result, play)
    if choice.force:
        _add_fencing(result, play, diagnoses)
    if choice.alone:
        _add_loss(result, play, diagnoses)
    result.address_warnings = description.address_warnings(play, choice, diagnoses)
    result.lines += result.address_warnings
    result.intent, result.acts = _intent(result), not play.check
    return result


def _add_temporary_managers(result: RepairPlan, play: Play) -> None:
    """Find the workers that an interrupted rescue has left as managers."""
    marked = [node for node in play.infos[result.choice.through].nodes if rescue.TEMPORARY_MANAGER in node.labels]
    marked_ids = {node.id for node in marked}
    regular = [
        host
        for host, info in play.infos.items()
        if info.state == "manager" and info.cluster_id == result.choice.cluster_id and info.node_id not in marked_ids
    ]
    result.demotes_on = next(iter(regular), "")
    if regular:
        result.temporary_managers = node_changes.node_refs(marked)
        result.home = result.home if result.home in regular or not marked else regular[0]


def _without_damage(result: RepairPlan, play: Play, diagnoses: Diagnoses) -> RepairPlan:
    """Finish an interrupted repair, if there is a sign of one."""
    choice = result.choice
    if not choice.through and (choice.stays_leaderless or not result.tidy):
        cause = f"no state is damaged, but no manager has a quorum ({describe_states(play.infos)})"
        if any(info.state == "locked" for info in play.infos.values()):
            raise Refused(ATTEMPTED, cause, "Run: ansible-playbook quorate.swarm.unlock")
        raise Refused(ATTEMPTED, cause, "Run quorate.swarm.recover_quorum, which first starts stopped engines")
    if result.tidy or result.temporary_managers or _has_absent_nodes(play, choice, diagnoses):
        result.lines.append("No state is damaged, but not all nodes or services are back")
        result.intent, result.acts = _intent(result), not play.check
    elif silent := [host for host, info in play.infos.items() if info.is_silent and host not in _lost_hosts(play)]:
        result.failures.append(f"No damage was found, but these hosts could not be diagnosed: {', '.join(silent)}.")
    else:
        result.lines.append(f"No damage was found on {', '.join(_diagnoses(play))}, so there is nothing to repair")
    return result


def _lost_hosts(play: Play) -> list[str]:
    return host_names.hosts_named(play.options_for(RepairOptions).lost_managers, play.infos)


def _has_absent_nodes(play: Play, choice: Choice, diagnoses: Diagnoses) -> bool:
    view = play.infos[choice.through]
    back = {node.id for node in view.nodes if node.is_back}
    replaced = (node for host in diagnoses for node in node_changes.former_nodes(play.infos[host], view.nodes))
    return (
        any(found.node_id not in back for found in diagnoses.values())
        or any(map(node_changes.is_left_out, replaced))
        or any(joining.unfinished_rejoin(info, choice.cluster_id) for info in play.infos.values())
        or any(map(is_parked, workloads_of(play, view, ()).services))
    )


def _apply_identity_refusals(result: RepairPlan, play: Play) -> None:
    """A worker that gets no certificate joins again instead."""
    answer = play.outcome("identified", WorkerIdentities).value
    for host, reason in answer.refused.items() if answer else ():
        result.lines.append(f"{host}: cannot get a new certificate, because {reason}")
        result.choice.workers.remove(host)
        result.choice.returning.append(host)


def _add_rescue(result: RepairPlan, play: Play) -> None:
    manager, infos = result.choice.rescue, play.infos
    view, attempted = infos[manager], f"rescue {result.choice.rescue}"
    workloads = workloads_of(play, view, infos.values())
    possible = rescue.second_hosts(manager, infos, play.members("swarm_managers_group"), workloads)
    if not possible:
        raise rescue.without_second_host(manager, _diagnoses(play)[manager])
    second = play.options_for(RepairOptions).second_host or possible[0]
    if second not in possible:
        raise Refused(attempted, f"{second} cannot be its second manager", f"Choose one of: {', '.join(possible)}")
    node_changes.require_joinable(attempted, view, infos[second])
    is_worker, joins = infos[second].state == "worker", {}
    if is_worker:
        result.temporary_managers += node_changes.node_refs(
            node for node in view.nodes if node.id == infos[second].node_id
        )
        result.lines.append(
            f"{second}: will be a manager during the rescue, and so will hold all secrets for that time"
        )
    else:
        join = joining.plan_join(
            play, second, view, [], rejoin=False, address=play.address_of(second), attempted=attempted
        )
        joins = {second: join.step}
        result.lines.append(f"{second}: will join as a second manager, and stay one")
    result.lines.append(f"{manager}: will keep running, and get its raft store back from {second}. No change is lost")
    result.rescue = Rescue(
        node_id=view.node_id,
        shared_volumes=shared_volumes(workloads, view.node_id),
        second=second,
        promote=infos[second].node_id if is_worker else "",
        joining=joins,
        through=JoinEndpoint(manager, result.choice.cluster_id, view.raft_address),
    )


def _add_fencing(result: RepairPlan, play: Play, diagnoses: Diagnoses) -> None:
    """Plan to stop the other managers. Refuse if any further one may be running."""
    target = result.choice.alone
    known = [fencing.KnownNode(manager.id, "", manager.address) for manager in diagnoses[target].managers]
    addresses = {node.address for node in known}
    others = [host for host in result.choice.returning if diagnoses[host].role == "manager"]
    unseen = {
        host: info
        for host, info in play.latest("swarm_managers_group").items()
        if host not in diagnoses and (info.is_silent or not info.own_addresses.isdisjoint(addresses))
    }
    answered = {diagnoses[host].node_id for host in others}
    answered_at = set().union(*(play.infos[host].own_addresses for host in others))
    fence = fencing.fence_plan(
        unseen,
        target=target,
        cluster_id=result.choice.cluster_id,
        node_id=diagnoses[target].node_id,
        managers=[node for node in known if node.id not in answered and node.address not in answered_at],
        lost=play.options_for(RepairOptions).lost_managers,
        variable="repair_lost_managers",
    )
    if fence.reasons:
        cause = ". ".join(["a manager that does not answer may have a more complete raft store", *fence.reasons])
        raise Refused(ATTEMPTED, cause, UNCHANGED)
    seconds = fencing.restart_after(play.site.swarm_dead_man_timeout)
    result.stop = {host: 0 if diagnoses[host].damage else seconds for host in others}
    result.fenced = [node.id for node in known]
    if fence.lost:
        result.lines.append(f"Declared lost: {', '.join(fence.lost)}. Make sure they are powered off or wiped")


def _add_loss(result: RepairPlan, play: Play, diagnoses: Diagnoses) -> None:
    choice = result.choice
    result.lines += description.loss_lines(choice, diagnoses, description.newest_archive(play, choice.cluster_id))
    if preview := play.outcome("preview", RepairResult).value:
        result.lines += preview.impact
    loss = diagnoses[choice.alone].loss
    if loss and loss.drops_committed and not play.options_for(RepairOptions).allow_dropping_committed:
        result.failures.append(
            f"The damage is in the middle of the raft log of {choice.alone}, so a repair drops the committed changes listed "
            "above. Nothing was changed. To accept that, set repair_allow_dropping_committed and repair_confirmed to true."
        )


def _intent(result: RepairPlan) -> str:
    choice = result.choice
    steps = [f"repair {', '.join(choice.repaired)}"] if choice.repaired else []
    if choice.force:
        steps.append(f"make {choice.alone} the only manager while the others are stopped")
    if choice.stays_leaderless:
        return f"The run will {', '.join(steps) or 'change nothing'}. Too few managers answer for a quorum."
    steps.append("bring the managers and workers of the inventory back")
    return f"The run will {', '.join(steps)}, and make a backup of swarm {choice.cluster_id}."


def _planned(play: Play) -> RepairPlan:
    return play.required("plan", RepairPlan)


@PLANNER.phase(required=["__repair_plan", "__repair_stopped"])
def stopped(play: Play) -> Plan:
    """Verify that the other managers have stopped."""
    causes = fencing.stop_failures(_planned(play).stop, play.outcomes("stopped", object))
    return Plan(failures=[f"Could not stop the engine of {host}: {cause}." for host, cause in causes.items()])


@PLANNER.phase(required=["__repair_plan"], optional=["__swarm_joined"])
def joined(play: Play) -> Plan:
    """Verify that the second manager of a rescue has joined."""
    causes = {host: joining.join_failure(play, host) for host in t.cast(Rescue, _planned(play).rescue).joining}
    return Plan(
        failures=[
            f"{host} has not joined: {cause}. Do not restart the manager." for host, cause in causes.items() if cause
        ]
    )


@PLANNER.phase(required=["__repair_plan", "__repair_of_workers", "__repair_of_members", "__repair_alone"])
def repaired(play: Play) -> Plan:
    """Report each repair at once, because a later step may fail."""
    planned, result = _planned(play), Plan()
    for name in ("of_workers", "of_members"):
        for host, outcome in play.outcomes(name, RepairResult).items():
            if outcome.value:
                result.lines += _repaired_lines(host, outcome.value)
            elif host in planned.choice.workers:
                result.lines.append(f"{host}: {outcome.cause}. It will join again if it stays away")
            elif host in planned.choice.members:
                result.failures.append(f"{host}: {outcome.cause}.")
    if alone := play.outcome("alone", RepairResult).value:
        result.lines += _repaired_lines(planned.choice.alone, alone)
    if planned.choice.stays_leaderless:
        result.failures.append(f"Too few managers answer in this run to form a quorum. {_RECOVER}")
    return result


def _repaired_lines(host: str, result: RepairResult) -> t.Iterator[str]:
    kept = f" The original is in {result.quarantine}; delete it when you no longer need it" if result.quarantine else ""
    yield f"Repaired {host}.{kept}"
    if result.loss:
        yield result.loss.summary[0]
    if result.method == "in_place" and any(damage.kind == "task_database" for damage in result.damage):
        yield f"{host}: the engine uses the old tasks.db until it restarts, for example in quorate.swarm.maintain"


def _final_check_failures(play: Play, planned: RepairPlan) -> t.Iterator[str]:
    for host, outcome in play.outcomes("checked", RepairResult).items():
        if host not in (*planned.tidy, planned.choice.rescue):  # a host that has left the play cannot skip the task
            continue
        if outcome.value and outcome.value.damage:
            left = "; ".join(damage.message for damage in outcome.value.damage)
            yield f"{host} is still damaged: {left}. Do not restart it, and run again."
        elif outcome.cause and not (outcome.unreachable and host in _lost_hosts(play)):
            yield f"Could not check {host} for remaining damage: {outcome.cause}. Do not restart it, and run again."


def expected_applications(play: Play) -> Expected:
    return Expected(swarms=[_planned(play).choice.cluster_id], services=moved_in_outage(play))


add_application_check(PLANNER, expected_applications, required=["__repair_info", "__repair_plan"])


@PLANNER.phase(
    required=[
        "__swarm_info",
        "__swarm_later",
        "__swarm_managers",
        "__swarm_after",
        "__swarm_workers",
        "__swarm_unparked",
        "__swarm_outage_released",
        "__repair_plan",
        "__repair_alone",
        "__repair_checked",
    ],
    optional=["__swarm_joined", "__swarm_replaced", "__swarm_released"],
)
def report(play: Play) -> RepairReport:
    """Report the swarm's status, and fail if nodes are missing, damaged or unchecked."""
    planned, alone = _planned(play), play.outcome("alone", RepairResult).value
    choice = planned.choice
    rejoins = report_rejoins(play, Baseline(), play.options_for(RepairOptions).lost_managers)
    failures = [*rejoins.failures, *_final_check_failures(play, planned)]
    stats = RepairStats(
        good=not failures,
        cluster_id=choice.cluster_id,
        repaired=choice.repaired,
        lost_entries=alone.loss.entries if alone and alone.loss else 0,
        parked=parking.still_parked(play),
    )
    return RepairReport(lines=[*rejoins.lines, *planned.address_warnings], failures=failures, stats=stats)
