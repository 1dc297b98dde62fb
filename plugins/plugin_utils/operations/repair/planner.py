# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the repair of damaged nodes, from their own disks or from each other."""

import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged
from ....module_utils.moment import moment_text
from ....module_utils.results.repair import RepairResult, WorkerIdentities
from ...framework.planning import host_names
from ...framework.planning.lines import detail
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.swarm_workloads import workloads_of
from ...framework.planning.swarms import describe_states
from ...stores.archives.protection import require_later_copies
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import add_application_check
from ...swarm.nodes import joining, node_changes
from ...swarm.nodes.successor_data import is_parked
from ...swarm.recovery import fencing, parking
from ...swarm.recovery.outage import moved_in_outage
from ...swarm.recovery.rejoin_report import REJOIN_OPTIONAL, REJOIN_REQUIRED, final_view, report_rejoins
from ...swarm.recovery.swarm_status import Baseline
from ...swarm.repair.advice import CHECK_MOUNT, RECOVER_QUORUM
from ...swarm.repair.choice import ATTEMPTED, UNCHANGED, BeyondRepair, Diagnoses, RepairChoice, choose
from ...swarm.repair.diagnosing import has_wrong_clock, swarms_of_keys
from . import description, outcomes, second_manager, selection
from .model import DiagnosisPlan, HostOptions, RepairPlan, RepairReport, RepairStats, Rescue
from .options import RepairOptions


def _subject(play: Play) -> list[str]:
    """Return the hosts of the damaged swarm."""
    return list(selection.damaged_swarm(play.infos, play.outcomes("diagnosis", RepairResult))[1])


PLANNER = Planner(subject=Subject(_subject, ["__repair_info", "__repair_diagnosis"]))


@PLANNER.phase(required=["__repair_info"])
def begin(play: Play) -> DiagnosisPlan:
    """Decide which hosts are diagnosed, and with which swarm's keys."""
    keys_of = swarms_of_keys(play)
    hosts = {}
    for host, info in play.infos.items():
        if not info.is_silent:
            network = joining.inventory_network(play, host, play.address_of(host))
            hosts[host] = HostOptions(keys_of[host], **vars(network))
    return DiagnosisPlan(hosts=hosts)


@PLANNER.phase(required=["__repair_info", "__repair_diagnosis", "__repair_archives"])
def select(play: Play) -> RepairPlan:
    """Choose the damaged swarm and how it is repaired, so that the repair's checks can run before the plan is shown."""
    cluster_id, diagnoses = selection.damaged_swarm(play.infos, play.outcomes("diagnosis", RepairResult))
    _require_clocks(play, diagnoses)
    try:
        choice = choose(cluster_id, play.infos, diagnoses)
    except BeyondRepair as error:
        error.remedy = _remaining_option(play, cluster_id, diagnoses)
        return RepairPlan(
            choice=RepairChoice(cluster_id), lines=list(description.damage_lines(diagnoses)), failures=[str(error)]
        )
    result = RepairPlan(choice=choice, tidy=[host for host, found in diagnoses.items() if found.unfinished])
    result.home = choice.alone or selection.best_manager(choice, diagnoses)
    for host in choice.workers:
        if request := diagnoses[host].identity_request:
            result.requests.append({"name": host, **vars(request)})
    result.issuer = result.home if result.requests else ""
    result.workers_last = bool(choice.alone) and diagnoses[choice.alone].has_expired_root_ca
    return result


def _remaining_option(play: Play, cluster_id: str, diagnoses: Diagnoses) -> str:
    managers = play.latest("swarm_managers_group")
    silent = _silent_managers(play)
    if unheard := [host for host in silent if host not in _lost_hosts(play)]:
        return say.text(
            t"{UNCHANGED}. These managers did not answer, and may have the state: {', '.join(unheard)}. Bring them back, "
            t"and include them in the run. If they are gone for good, add {say.options({'repair_lost_managers': list(silent)})}"
        )
    answering = sorted(
        (host for host, info in managers.items() if not info.is_silent), key=lambda host: host not in diagnoses
    )
    option = description.remaining_option(next(iter(answering), "HOST"), description.newest_archive(play, cluster_id))
    return option if diagnoses else say.text(t"{CHECK_MOUNT}. {option}")


def _silent_managers(play: Play) -> list[str]:
    return [host for host, info in play.latest("swarm_managers_group").items() if info.is_silent]


def _require_clocks(play: Play, diagnoses: Diagnoses) -> None:
    """Refuse hosts with a wrong clock, which makes valid certificates look expired and new certificates unusable."""
    if any(damage.kind in ("certificate", "root_ca") for found in diagnoses.values() for damage in found.damage):
        wrong = [
            f"{host} ({moment_text(found.clock)})" for host, found in diagnoses.items() if has_wrong_clock(play, found)
        ]
        if wrong:
            cause = f"the controller's time is {moment_text(play.now)}, which differs from that of {', '.join(wrong)}"
            raise Refused(ATTEMPTED, cause, "Correct the clocks, and run again")


@PLANNER.phase(
    required=["__repair_info", "__repair_diagnosis", "__repair_archives", "__repair_identified", "__repair_preview"],
    ignored=["__swarm_later"],
)
def plan(play: Play) -> RepairPlan:
    """Plan the repair, and describe the damage, the steps and any loss for the confirmation."""
    result = select(play)
    dummy, diagnoses = selection.damaged_swarm(play.infos, play.outcomes("diagnosis", RepairResult))
    choice = result.choice
    result.lines += [f"{host}: " + info.why for host, info in play.infos.items() if info.is_silent]
    if choice.through:
        second_manager.add_temporary_managers(result, play.infos)
    result.replicates = bool(choice.rescue or choice.rejoin or result.temporary_managers)
    if not any(found.damage for found in diagnoses.values()):
        return _without_damage(result, play, diagnoses)
    _apply_identity_refusals(result, play.outcome("identified", WorkerIdentities).value)
    result.holds_tasks = not (choice.through or choice.alone or choice.stays_leaderless)
    result.lines += [*description.damage_lines(diagnoses), *description.action_lines(choice, diagnoses)]
    if choice.rescue:
        second_manager.add_rescue(result, play, diagnoses)
    if choice.force:
        _add_fencing(result, play, diagnoses)
    if choice.alone:
        _add_loss(result, play, diagnoses)
    result.address_warnings = description.address_warnings(play, choice, diagnoses)
    result.lines += result.address_warnings
    require_later_copies(play, diagnoses)
    result.intent = _intent(result)
    result.acts = not play.check
    return result


def _without_damage(result: RepairPlan, play: Play, diagnoses: Diagnoses) -> RepairPlan:
    """Plan for a swarm without damage: finish an interrupted repair, or else say that there is nothing to repair or what is missing."""
    choice = result.choice
    if not choice.through and (choice.stays_leaderless or not result.tidy):
        cause = t"no state is damaged, but no manager has a quorum ({describe_states(play.infos)})"
        if any(info.state == "locked" for info in play.infos.values()):
            raise Refused(ATTEMPTED, cause, t"Unlock the managers: {say.playbook('unlock')}")
        raise Refused(
            ATTEMPTED, cause, t"A recovery first starts stopped engines. To see its plan, run: {RECOVER_QUORUM}"
        )
    if result.tidy or result.temporary_managers or _has_absent_nodes(play, choice, diagnoses):
        result.lines.append("No state is damaged, but not all nodes or services are back")
        require_later_copies(play, diagnoses)
        result.intent = _intent(result)
        result.acts = not play.check
    elif silent := [host for host, info in play.infos.items() if info.is_silent and host not in _lost_hosts(play)]:
        result.failures.append(f"No damage was found, but these hosts could not be diagnosed: {', '.join(silent)}.")
    elif blank := _blank_hosts(play, choice):
        result.failures.append(
            say.text(
                t"No damage was found, but these hosts have no swarm state, and their nodes are down: "
                t"{', '.join(blank)}. {CHECK_MOUNT}. To join them again, run: {say.playbook('bring_nodes_back')}"
            )
        )
    else:
        hosts = selection.all_diagnoses(play.outcomes("diagnosis", RepairResult))
        result.verdict = [f"No damage was found on {abridged(list(hosts))}, so there is nothing to repair."]
        result.lines += map(detail, result.verdict)
    return result


def _lost_hosts(play: Play) -> list[str]:
    return host_names.hosts_named(play.options_for(RepairOptions).lost_managers, play.infos)


def _blank_hosts(play: Play, choice: RepairChoice) -> list[str]:
    nodes = play.infos[choice.through].nodes
    inactive = [host for host, info in play.infos.items() if info.state == "inactive" and host not in _lost_hosts(play)]
    return [host for host in inactive if node_changes.former_nodes(play.infos[host], nodes)]


def _has_absent_nodes(play: Play, choice: RepairChoice, diagnoses: Diagnoses) -> bool:
    view = play.infos[choice.through]
    back = {node.id for node in view.nodes if node.is_back}
    replaced = (node for host in diagnoses for node in node_changes.former_nodes(play.infos[host], view.nodes))
    return (
        any(found.node_id not in back for found in diagnoses.values())
        or any(map(node_changes.is_left_out, replaced))
        or any(joining.unfinished_rejoin(info, choice.cluster_id) for info in play.infos.values())
        or any(map(is_parked, workloads_of(play, view, ()).services))
    )


def _apply_identity_refusals(result: RepairPlan, answer: WorkerIdentities | None) -> None:
    """Plan a rejoin for each worker that was refused a new certificate."""
    if not answer:
        return
    for host, reason in answer.refused.items():
        result.lines.append(say.text(t"{host}: cannot get a new certificate, because {reason}"))
        result.choice.workers.remove(host)
        result.choice.returning.append(host)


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
        cause = f"a manager that does not answer may have a more complete raft store. {UNCHANGED}"
        raise Refused(ATTEMPTED, t"{cause}. {fence.refusal(play, 'repair_lost_managers')}")
    seconds = fencing.restart_after(play.shared.swarm_dead_man_timeout)
    result.stop = {host: 0 if diagnoses[host].damage else seconds for host in others}
    result.fenced = [node.id for node in known]
    if fence.lost:
        result.lines.append(f"Declared lost: {', '.join(fence.lost)}. Make sure they are powered off or wiped")


def _add_loss(result: RepairPlan, play: Play, diagnoses: Diagnoses) -> None:
    choice = result.choice
    result.lines += description.loss_lines(choice, diagnoses, description.newest_archive(play, choice.cluster_id))
    if preview := play.outcome("preview", RepairResult).value:
        result.lines += parking.impact_lines(preview.impact, preview.staying)
    loss = diagnoses[choice.alone].loss
    if loss and loss.drops_committed and not play.options_for(RepairOptions).allow_dropping_committed:
        result.failures.append(
            say.text(
                t"The damage is in the middle of the raft log of {choice.alone}, so a repair drops the committed changes listed above. "
                t"Nothing was changed. To accept that, add {say.options({'repair_allow_dropping_committed': 'true'})}"
            )
        )


def _intent(result: RepairPlan) -> str:
    choice = result.choice
    steps = [f"repair {', '.join(choice.repaired)}"] if choice.repaired else []
    if choice.force:
        steps.append(f"make {choice.alone} the only manager while the others are stopped")
    if choice.stays_leaderless:
        return f"The run will {', '.join(steps) or 'change nothing'}. Too few managers answer for a quorum."
    steps.append("bring the managers and workers of the inventory back")
    return say.text(t"The run will {', '.join(steps)}, and make a backup of {say.swarm(choice.cluster_id)}.")


def _planned(play: Play) -> RepairPlan:
    return play.required("plan", RepairPlan)


@PLANNER.phase(required=["__repair_plan", "__repair_stopped"])
def stopped(play: Play) -> Plan:
    """Verify that the other managers have stopped."""
    causes = fencing.stop_failures(_planned(play).stop, play.outcomes("stopped", object))
    return Plan(failures=[say.text(t"Could not stop the engine of {host}: {cause}.") for host, cause in causes.items()])


@PLANNER.phase(required=["__repair_plan"], optional=["__swarm_joined"])
def joined(play: Play) -> Plan:
    """Verify that the second manager of a rescue has joined."""
    causes = {host: joining.join_failure(play, host) for host in t.cast(Rescue, _planned(play).rescue).joining}
    failures = [say.text(t"{host} has not joined: {cause}.") for host, cause in causes.items() if cause]
    return Plan(failures=[failure + " Do not restart the manager." for failure in failures])


@PLANNER.phase(
    required=["__repair_info", "__repair_plan", "__repair_of_members", "__repair_alone"],
    optional=["__repair_of_workers"],
    ignored=["__swarm_later"],
)
def repaired(play: Play) -> Plan:
    """Report the repair of each host at once, because a later step may fail."""
    planned = _planned(play)
    result = Plan()
    repairs = {}
    for name in ("of_workers", "of_members"):
        for host, outcome in play.outcomes(name, RepairResult).items():
            if outcome.value:
                repairs[host] = outcome.value
            elif host in planned.choice.workers:
                result.lines.append(say.text(t"{host}: {outcome.cause}. It will join again if it stays away"))
            elif host in planned.choice.members:
                result.failures.append(say.text(t"{host}: {outcome.cause}."))
    if alone := play.outcome("alone", RepairResult).value:
        repairs[planned.choice.alone] = alone
    for host, repair in repairs.items():
        result.lines += outcomes.repaired_lines(host, repair)
    result.closing_warnings = outcomes.deletion_reminders(repairs)
    if planned.choice.stays_leaderless:
        result.failures.append(_missing_majority(play))
    if result.failures and repairs:
        result.verdict = [f"Only the files of {', '.join(repairs)} were repaired."]
    return result


def _missing_majority(play: Play) -> str:
    silent = _silent_managers(play)
    recover = say.playbook("recover_quorum", {"recover_quorum_lost_managers": silent}) if silent else RECOVER_QUORUM
    return say.text(
        t"Too few managers answer in this run to form a quorum. Bring the others back. If they are gone for good, "
        t"make sure that they stay off, and print the plan of a recovery: {recover}"
    )


def expected_applications(play: Play) -> Expected:
    return Expected(swarms=[_planned(play).choice.cluster_id], services=moved_in_outage(play))


add_application_check(PLANNER, expected_applications, required=["__repair_info", "__repair_plan"])


@PLANNER.phase(
    required=[*REJOIN_REQUIRED, "__repair_plan", "__repair_alone", "__repair_checked"], optional=REJOIN_OPTIONAL
)
def report(play: Play) -> RepairReport:
    """Report the swarm's status, and fail if nodes are missing, damaged or unchecked."""
    planned = _planned(play)
    alone = play.outcome("alone", RepairResult).value
    choice = planned.choice
    rejoins = report_rejoins(play, Baseline(), play.options_for(RepairOptions).lost_managers)
    checks = play.outcomes("checked", RepairResult)
    failures = [*rejoins.failures, *outcomes.final_check_failures(planned, checks, _lost_hosts(play))]
    stats = RepairStats(
        good=not failures,
        cluster_id=choice.cluster_id,
        repaired=choice.repaired,
        lost_entries=alone.loss.entries if alone and alone.loss else 0,
        parked=parking.still_parked(play),
    )
    return RepairReport(
        lines=[*rejoins.lines, *map(detail, planned.address_warnings)],
        failures=failures,
        stats=stats,
        verdict=outcomes.verdict(choice, final_view(play), stats.lost_entries, is_good=stats.good),
        closing_warnings=[*rejoins.closing_warnings, *planned.address_warnings],
    )
