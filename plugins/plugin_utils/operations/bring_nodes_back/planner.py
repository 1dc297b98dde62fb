# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the return of an inventory's managers and workers: the phases of roles/swarm/tasks/bring_nodes_back.yml.

`restore` and `recover_quorum` end with them as well.
"""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.parsing.lists import parse_list
from ....module_utils.results.info import RemoteManager
from ....module_utils.results.member import MemberResult
from ....module_utils.results.unpark import UnparkResult
from ....module_utils.workloads.finished_jobs import reruns_after_removal
from ....module_utils.workloads.impact import Event
from ....module_utils.workloads.workload import Workloads
from ...framework.planning import host_names
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.options.bring_nodes_back import BringNodesBackOptions
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.swarm_workloads import SITE_PREFIX, workloads_of
from ...framework.planning.swarms import Swarm, api_host, describe_states, swarms_of, with_their_swarms
from ...swarm.applications.check import Expected
from ...swarm.applications.network import KEYS_DIFFER, PEER_MISSING
from ...swarm.applications.observation import Observation
from ...swarm.applications.phases import ApplicationsPlan, add_application_check
from ...swarm.nodes import joining, node_changes
from ...swarm.nodes.manager_addresses import is_cut_off, manager_addresses
from ...swarm.recovery import parking
from ...swarm.recovery.engine_starts import QUORUM_TIMEOUT, plan_engine_starts, running_managers
from ...swarm.recovery.gossip import GossipPlan, plan_gossip_restarts, previewed_gossip
from ...swarm.recovery.joins import add_joins, lost_hosts
from ...swarm.recovery.outage import has_outage_holds, moved_in_outage
from ...swarm.recovery.phases import JoinsPlan, ManagersPlan, ReturnPreview, WaitPlan, WakePlan, WorkersPlan, decided_at
from ...swarm.recovery.rejoin_report import REJOIN_OPTIONAL, REJOIN_REQUIRED, final_view, report_rejoins
from ...swarm.recovery.swarm_status import Baseline, recovery_verdict
from .data_return import SendBackPlan, plan_send_back, send_back_report
from .early_start import add_first_workers, plan_early_start


def _subject(play: Play) -> list[str]:
    """Return the hosts of the target swarm."""
    named = play.options_for(BringNodesBackOptions).host
    return with_their_swarms(play.infos, [named]) if named else list(_target_swarm(play, with_quorum=False).infos)


PLANNER = Planner(subject=Subject(_subject, ["__swarm_info"]))
#: Seconds in which a reachable manager also registers as a node.
_REGISTRATION_TIMEOUT = 20


@PLANNER.phase(required=["__swarm_info"])
def wake(play: Play) -> WakePlan:
    """Plan to start stopped engines, to unlock locked managers, and to wait for managers to reconnect."""
    options = play.options_for(BringNodesBackOptions)
    infos = play.everybody()
    swarm = _target_swarm(play, with_quorum=False)
    skipped = _excluded_hosts(play)
    if not options.join:
        skipped += [host for host, info in infos.items() if info.state != "locked"]
    plan = plan_engine_starts(infos, swarm, skip=skipped)
    running = running_managers(infos, swarm.cluster_id, plan.start)
    if not swarm.host:
        plan.ask = running
        plan.seconds = QUORUM_TIMEOUT
        plan.holds_tasks = not play.check
    elif awaited := _returning_managers(play, swarm.view, running):
        plan.ask = [swarm.host]
        plan.seconds = options.return_timeout
        plan.awaited = awaited
        plan.goal = _reconnecting(infos, awaited)
    else:
        return plan
    plan.lines.append(f"Will wait up to {plan.seconds} s for {plan.goal}")
    if play.check:
        plan.seconds = 0
    return plan


def _excluded_hosts(play: Play) -> list[str]:
    skip_start = play.options_for(BringNodesBackOptions).skip_start
    return [*lost_hosts(play), *host_names.hosts_named(skip_start, play.everybody())]


def _returning_managers(play: Play, view: HostInfo, running: t.Iterable[str]) -> list[str]:
    """Return the node IDs of the unreachable managers that can reconnect by themselves."""
    infos = play.everybody()
    lost = lost_hosts(play)
    away = {node.id for node in view.nodes if node.role == "manager" and not node.is_reachable}
    addresses = manager_addresses(view)
    candidates = (infos[host] for host in running if host not in lost and not is_cut_off(infos[host], addresses))
    return [info.node_id for info in candidates if info.node_id in away and joining.can_reconnect(info, view)]


def _reconnecting(infos: HostInfos, node_ids: t.Container[str]) -> str:
    """Describe the awaited hosts for the name of a task.

    Inventory names only: Ansible must not template text from a host.
    """
    return f"{', '.join(host for host, info in infos.items() if info.node_id in node_ids) or 'nodes'} to reconnect"


@PLANNER.phase(required=["__swarm_info", "__swarm_later"])
def managers(play: Play) -> ManagersPlan:
    """Plan to join the new workers, then the missing managers one at a time, and to remove the node entries of lost managers.

    A member of the quorum is left alone, reachable or not, because removing it costs a vote. So are hosts of other swarms
    and ready workers.
    """
    swarm = _target_swarm(play)
    excused = _excluded_hosts(play) if play.options_for(BringNodesBackOptions).join else list(play.everybody())
    plan = ManagersPlan(through=swarm.through, excused=excused)
    add_first_workers(plan, play, swarm.view)
    add_joins(plan, play, "manager", swarm.view)
    if plan.joining:
        plan.early_start = plan_early_start(play, swarm.view, plan.first_workers, with_manager=True)
    plan.may_be_held = bool(plan.holds) or parking.may_be_held(swarm.view)
    plan.may_need_release = bool(plan.holds) or parking.may_need_release(swarm.view)
    if not plan.kept_out:  # a host that joins later needs the labels of its entry
        _add_removals(plan, play, swarm.view)
    return plan


def _add_removals(plan: ManagersPlan, play: Play, view: HostInfo) -> None:
    """Plan to remove the entries of dropped managers that no host replaces, unless a service or a later join needs them."""
    replaced = {node_id for step in (*plan.joining.values(), *plan.first_workers.values()) for node_id in step.replaces}
    workloads = workloads_of(play, view, play.everybody().values())
    may_join_later = not play.options_for(BringNodesBackOptions).join or any(
        info.is_silent for info in play.latest("swarm_managers_group").values()
    )
    gone = []
    for node in view.nodes:
        if not node_changes.is_left_out(node) or node.id in replaced:
            continue
        if may_join_later and (node.labels or node.availability != "active" or _is_constrained_to(workloads, node)):
            plan.lines.append(
                say.text(
                    t"Will keep the entry of {node.name}, so that a later join gets its labels, availability and services. "
                    t"If no host will replace it, run: {say.playbook('remove_node', {'remove_node_node': node.id})}"
                )
            )
            continue
        impact = joining.impact_on_unparked(workloads, [node.id], Event.DRAIN)
        if refusal := impact.refusal(say.text(t"remove the entry of {node.name}"), prefix=SITE_PREFIX):
            plan.lines.append(say.warning(str(refusal)))
        else:
            plan.lines += [*impact.with_idle_nodes([node.id]).lines(), *reruns_after_removal(workloads, [node.id])]
            gone.append(node)
    plan.lines += [say.text(t"Will remove the entry of {node.name}, which is no longer a manager") for node in gone]
    plan.gone = node_changes.node_refs(gone)


def _is_constrained_to(workloads: Workloads, node: Node) -> bool:
    """Whether a placement constraint names the ID of a node."""
    for service in workloads.services:
        placement = service["Spec"]["TaskTemplate"].get("Placement") or {}
        for constraint in placement.get("Constraints") or ():
            if node.id in constraint:
                return True
    return False


@PLANNER.phase(required=["__swarm_info", "__swarm_later", "__swarm_managers"], optional=["__swarm_joined"])
def wait(play: Play) -> WaitPlan:
    """Plan the wait for the surviving nodes to reconnect. Services whose nodes have joined start before that wait."""
    plan = _plan_wait(play)
    joined = play.required("managers", ManagersPlan)
    if plan.awaited:
        # If managers have joined, the services of the hosts before them have been started.
        joins = joined.joining or joined.first_workers
        view = _target_swarm(play).view
        plan.early_start = plan_early_start(play, view, joins, with_manager=not joined.joining)
    return plan


def _plan_wait(play: Play) -> WaitPlan:
    """Choose the nodes that get time to reconnect, and the workers that first have to be told where the managers are."""
    options = play.options_for(BringNodesBackOptions)
    swarm = _target_swarm(play)
    view = swarm.view
    plan = WaitPlan(through=swarm.through, awaited=[], seconds=0, goal="")
    addresses = _addresses_after_joins(play, view)
    infos = play.latest("swarm_workers_group")
    # The managers list a lost worker as ready until its heartbeat expires.
    searching = {info.node_id for info in infos.values() if info.state == "pending" and is_cut_off(info, addresses)}
    away = {node.id: node for node in view.nodes if node.state != "ready" or node.id in searching}
    returning = []
    for host, info in infos.items():
        if info.node_id not in away or (info.state == "daemon_down" and not options.join):
            continue
        if not joining.can_reconnect(info, view):
            plan.lines.append(f"Will not wait for {host}: it trusts another root CA, and has to join again")
        elif not is_cut_off(info, addresses) or _add_reconnect(plan, play, host, view):
            returning.append(away[info.node_id])
    nodes = [*returning, *(node for node in away.values() if node.is_reachable)]
    plan.seconds = _reconnect_timeout(play, has_workers=bool(returning))
    if nodes:
        names = say.join(", ", (node.name for node in nodes))
        plan.lines.append(say.text(t"Will wait up to {plan.seconds} s for {names} to reconnect"))
    plan.awaited = [node.id for node in nodes]
    plan.goal = _reconnecting(play.everybody(), plan.awaited)
    return plan


def _addresses_after_joins(play: Play, view: HostInfo) -> set[str]:
    """Return the IP addresses of all managers, including the managers that this run has joined."""
    joined = play.outcomes("joined", MemberResult)
    new = (joined[host].value for host in play.latest("swarm_managers_group") if host in joined)
    return {*manager_addresses(view), *(result.address for result in new if result and result.address)}


def _add_reconnect(plan: WaitPlan, play: Play, host: str, view: HostInfo) -> bool:
    """Plan to restart a worker's engine with the managers' addresses. Returns whether that is safe."""
    if play.everybody()[host].state_directory.role != "worker":
        return False
    try:
        holds, lines = joining.plan_restart(
            play, host, view, attempted=f"restart the engine of {host}", is_cut_off=True
        )
    except Refused as error:
        plan.lines.append(str(error))
        plan.refused[host] = str(error).rstrip(".")
        return False
    plan.reconnect.append(host)
    plan.managers = [RemoteManager(node.id, node.manager.address) for node in view.nodes if node.manager]
    plan.holds += holds
    addresses = ", ".join(manager_addresses(view))
    plan.lines += [f"Will restart the engine of {host} to point it at {addresses}; its containers will restart", *lines]
    return True


def _reconnect_timeout(play: Play, *, has_workers: bool) -> int:
    """Return the seconds to wait for the surviving nodes to reconnect. swarm_wait_timeout replaces only the defaults."""
    if not has_workers:
        return play.shared.swarm_wait_timeout or _REGISTRATION_TIMEOUT
    seconds = play.options_for(BringNodesBackOptions).worker_timeout
    if seconds == BringNodesBackOptions.worker_timeout:
        return play.shared.swarm_wait_timeout or seconds
    return seconds


@PLANNER.phase(
    required=["__swarm_info", "__swarm_later", "__swarm_managers", "__swarm_wait", "__swarm_back"],
    optional=["__swarm_reconnected"],
)
def workers(play: Play) -> WorkersPlan:
    """Plan to rejoin the workers that have not reconnected."""
    earlier = play.required("managers", ManagersPlan)
    through = earlier.through
    after_wait = play.host_infos("back").get(through.host, HostInfo())
    view = after_wait if after_wait.nodes else play.everybody()[through.host]
    expected = [node.id for node in view.nodes if node.is_back or node.is_reachable]
    plan = WorkersPlan(through=through, expected=expected, wait_began=decided_at(play, "wait"))
    wait_plan = play.outcome("wait", WaitPlan).value
    plan.has_waited = bool(wait_plan and (wait_plan.awaited or wait_plan.reconnect))
    plan.releases_tasks = has_outage_holds(view)
    add_joins(plan, play, "worker", view, skip=earlier.first_workers)
    has_holds = bool(plan.holds or (wait_plan and wait_plan.holds))
    plan.may_be_held = has_holds or earlier.may_be_held or parking.may_be_held(view)
    plan.may_need_release = has_holds or earlier.may_need_release or parking.may_need_release(view)
    handled = {*plan.joining, *plan.kept_out, *plan.not_joined}
    plan.cut_off = {host: cause for host, cause in _failed_reconnects(play).items() if host not in handled}
    _add_step_down(plan, play, after_wait.nodes)
    return plan


def _failed_reconnects(play: Play) -> dict[str, str]:
    """Return, by host, why the restart that gives a worker the managers' addresses was refused or has failed."""
    waited = play.outcome("wait", WaitPlan).value
    restarts = play.outcome("reconnected", object).items
    return {
        **(waited.refused if waited else {}),
        **{restart.loop_item(str): restart.cause for restart in restarts if restart.cause},
    }


def _add_step_down(plan: WorkersPlan, play: Play, nodes: t.Sequence[Node]) -> None:
    """Plan to make the leader step down if it lists a reachable manager as down.

    A node that registers just as the quorum returns stays down until then (docs/development/swarm_behaviour.md, Loss of the quorum).
    """
    stuck = say.join(", ", (node.name for node in nodes if node.state == "down" and node.is_reachable))
    leader = next((node.id for node in nodes if node.manager and node.manager.leader), "")
    infos = play.latest("swarm_managers_group")
    followers = [host for host, info in infos.items() if info.state == "manager" and info.node_id != leader]
    if stuck and followers:
        plan.lines.append(say.text(t"Will make the leader step down: it reaches {stuck}, but reports the state Down"))
        plan.leader = leader
        plan.steps_down_on = followers[0]


@PLANNER.phase(required=["__swarm_info", "__swarm_later", "__swarm_managers", "__swarm_peers", "__swarm_gossip"])
def gossip(play: Play) -> GossipPlan:
    """Choose the workers that restart to rejoin the gossip (roles/swarm/tasks/gossip.yml)."""
    return plan_gossip_restarts(play)


@PLANNER.phase(
    required=["__bring_nodes_back_info", "__swarm_parked", "__swarm_peers"], ignored=["__swarm_joined", "__swarm_later"]
)
def preview(play: Play) -> ReturnPreview:
    """List the starts, joins and releases that the run would plan if no node came back by itself."""
    starts = wake(play)
    changes = []
    if starts.start or starts.unlock:
        changes += starts.lines
    if _target_swarm(play, with_quorum=False).host:
        changes += [*_previewed_joins(play), *previewed_gossip(play)]
    parked = play.outcome("parked", UnparkResult).value
    if parked and parked.found:
        changes.append("Will release the parked services and held tasks whose data is found")
    return ReturnPreview(changes=changes)


def _previewed_joins(play: Play) -> list[str]:
    swarm = _target_swarm(play)
    lines = []
    of_managers = managers(play)
    reconnects = _plan_wait(play)
    of_workers = JoinsPlan(through=swarm.through)
    add_joins(of_workers, play, "worker", swarm.view, skip=of_managers.first_workers)
    if of_managers.joining or of_managers.first_workers or of_managers.gone:
        lines += of_managers.lines
    if reconnects.reconnect or of_workers.joining:
        lines += [*reconnects.lines, *of_workers.lines]
    if of_managers.joining or of_workers.joining:
        lines.append("A node that reconnects by itself in time will keep its node ID, and will not join again")
    return lines


@PLANNER.phase(required=["__swarm_storage"])
def storage(play: Play) -> parking.StoragePlan:
    """Collect the volumes and containers of the hosts (roles/swarm/tasks/storage.yml)."""
    return parking.collect_storage(play)


@PLANNER.phase(required=["__swarm_managers", "__swarm_now_running"])
def send_back(play: Play) -> SendBackPlan:
    """Plan to move the tasks of the named services back to their data, now that the nodes are back."""
    cluster_id = play.required("managers", ManagersPlan).through.cluster_id
    swarms = {swarm.cluster_id: swarm for swarm in swarms_of(play.host_infos("now_running"))}
    swarm = swarms.get(cluster_id) or Swarm(cluster_id, {}, None, "")
    names = parse_list(play.options_for(BringNodesBackOptions).send_back, names=True)
    return plan_send_back(Observation(play, swarm), names)


@PLANNER.phase(
    required=[*REJOIN_REQUIRED, "__bring_nodes_back_send_back", "__bring_nodes_back_sent_back"],
    optional=[*REJOIN_OPTIONAL, "__swarm_applications"],
)
def report(play: Play) -> Plan:
    """Report which nodes are back, and which tasks were sent back to their data."""
    plan = report_rejoins(play, Baseline.from_variable(play.options_for(BringNodesBackOptions).before))
    sent = send_back_report(play)
    result = Plan(lines=[*plan.lines, *sent.lines], failures=[*plan.failures, *sent.failures])
    if not play.check:
        cluster_id = play.required("managers", ManagersPlan).through.cluster_id
        checked = play.outcome("applications", ApplicationsPlan).value or ApplicationsPlan()
        joined = [host for host, outcome in play.outcomes("joined", MemberResult).items() if outcome.value]
        result.verdict = recovery_verdict(
            cluster_id,
            f"was joined by {', '.join(joined)}" if joined else "was checked, and no host had to join",
            final_view(play),
            is_good=not result.failures and not checked.failures,
            services=checked.summaries.get(cluster_id, ""),
        )
    return result


def expected_applications(play: Play) -> Expected:
    """Expect the nodes to be gossip peers, even if they were not before, and the named or moved services to work."""
    cluster_id = play.required("managers", ManagersPlan).through.cluster_id
    named = parse_list(play.options_for(BringNodesBackOptions).send_back, names=True)
    services = [*named, *moved_in_outage(play)]
    return Expected(swarms=[cluster_id], services=services, kinds=[PEER_MISSING, KEYS_DIFFER], follows_outage=True)


add_application_check(PLANNER, expected_applications, required=["__swarm_info", "__swarm_managers"])


def _seen_from_play(play: Play, swarm: Swarm) -> Swarm:
    """Return the swarm with an API host that is in the play, not a delegate."""
    in_play = {host: info for host, info in swarm.infos.items() if host not in play.delegates}
    return dataclasses.replace(swarm, host=api_host(in_play, swarm.cluster_id))


def _target_swarm(play: Play, *, with_quorum: bool = True) -> Swarm:
    """Return the swarm that the hosts come back to. Raises Refused if there is none, or more than one."""
    attempted = "bring nodes back"
    wanted = play.options_for(BringNodesBackOptions).host
    if play.delegates:
        wanted = wanted or play.hosts[0]
    swarms = [
        _seen_from_play(play, swarm) for swarm in swarms_of(play.everybody()) if not wanted or wanted in swarm.infos
    ]
    found = [swarm for swarm in swarms if swarm.host] or ([] if with_quorum else swarms)
    if not swarms and (usable := [swarm.host for swarm in swarms_of(play.everybody()) if swarm.host]):
        info = play.everybody().get(wanted)
        cause = t"bring_nodes_back_host is {wanted}, but {info.why if info else 'it is not a host of this run'}"
        raise Refused(attempted, cause, _name_manager(usable))
    if not found:
        cause = t"no manager has a quorum ({describe_states(play.latest('swarm_managers_group'))})"
        raise Refused(attempted, cause, t"Recover the quorum first: {say.playbook('recover_quorum')}")
    if len(found) > 1:
        named = "; ".join(f"{swarm.cluster_id}: {', '.join(swarm.infos)}" for swarm in found)
        remedy = _name_manager(swarm.host or next(iter(swarm.infos)) for swarm in found)
        raise Refused(attempted, f"the hosts are in {len(found)} swarms ({named})", remedy)
    if found[0].host and found[0].problem:
        raise Refused(attempted, found[0].problem)
    return found[0]


def _name_manager(hosts: t.Iterable[str]) -> str:
    choices = say.join(" or ", (say.options({"bring_nodes_back_host": host}) for host in hosts))
    return say.text(t"To name the swarm by one of its managers, add {choices}")
