# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the removal of a running or lost node from its swarm."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.engine.quorum import names_of
from ....module_utils.errors import Refused
from ....module_utils.workloads.finished_jobs import reruns_after_removal
from ....module_utils.workloads.impact import Event, impact_of
from ....module_utils.workloads.other_runs import require_no_restore_on
from ...framework.planning import swarms
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import detail
from ...framework.planning.plan import CHECK_HEALTH, Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.report_lines import quorum_line, quorum_summary
from ...framework.planning.swarm_workloads import SITE_PREFIX, require_no_move_on, shared_volumes, workloads_of
from ...stores.points.access.stores import removal_label
from ...swarm.applications import expectations
from ...swarm.applications.check import Expected
from ...swarm.applications.data_advice import services_with_data_on
from ...swarm.applications.observation import Observation
from ...swarm.applications.phases import add_application_check
from ...swarm.applications.stopped_data import require_no_stopped_data
from ...swarm.moving.move_plan import MovePlan
from ...swarm.moving.request import MoveRequest
from ...swarm.nodes import node_changes
from ...swarm.nodes.steps import FinishPlan, NodeUpdate, delegated_info
from ...swarm.nodes.wording import short_name
from .archive_handover import ArchiveHandover, plan_handover, report_handover
from .options import RemoveNodeOptions


def _subject(play: Play) -> list[str]:
    """Return the hosts of the node's swarm."""
    wanted = play.options_for(RemoveNodeOptions).node
    cluster_id = _find_node(play.infos, wanted)[0] or play.infos.get(wanted, HostInfo()).cluster_id
    return [host for swarm in swarms.swarms_of(play.infos) if swarm.cluster_id == cluster_id for host in swarm.infos]


PLANNER = Planner(subject=Subject(_subject, ["__remove_node_info"]))


@dataclasses.dataclass(kw_only=True)
class RemovalPlan(Plan):
    through: str  #: the manager that removes the node
    cluster_id: str = ""  #: empty if there is nothing to do
    name: str = ""  #: of the node, for the verdict
    host: str = ""  #: the node's host; empty if it is unreachable
    #: The node with the role and availability to restore after a failure. Empty if it is no longer listed.
    nodes: list[NodeUpdate] = dataclasses.field(default_factory=list)
    drain: list[NodeUpdate] = dataclasses.field(default_factory=list)  #: the same, if it will be drained
    demote: list[NodeUpdate] = dataclasses.field(default_factory=list)  #: the same, if it will be demoted
    shared_volumes: list[str] = dataclasses.field(default_factory=list)
    engine_is_down: bool = False
    pending_intent: str = ""  #: to be confirmed after the role's checks
    labels: list[str] = dataclasses.field(default_factory=list)  #: by which the swarm remembers the removal
    handover: ArchiveHandover = dataclasses.field(default_factory=ArchiveHandover)


@PLANNER.phase(required=["__remove_node_info"])
def plan(play: Play) -> RemovalPlan:
    """Plan the removal: find the node, the manager that removes it, and the host that must leave."""
    return _removal(play, None)


@PLANNER.phase(required=["__remove_node_info"])
def move_request(play: Play) -> MoveRequest:
    """Request that all data is moved off the node, if the swarm still lists the node."""
    options = play.options_for(RemoveNodeOptions)
    node = _find_node(play.infos, options.node)[1]
    return MoveRequest(nodes=[node.id] if node and not options.archives_only else [])


@PLANNER.phase(required=["__remove_node_info", "__swarm_moves"])
def before_move(play: Play) -> Plan:
    """Check the removal before any data is moved, and ask for one confirmation of both steps."""
    moves = play.required("moves", MovePlan)
    if not moves.moves:
        return Plan()
    removal = _removal(play, moves)
    titles = say.join("; ", (step.title for step in moves.moves))
    return Plan(lines=removal.lines, intent=say.text(t"Data will move first: {titles}. {removal.pending_intent}"))


def _removal(play: Play, moves: MovePlan | None) -> RemovalPlan:
    """Plan the removal of the node, from the present state or from the state after these moves of data."""
    options = play.options_for(RemoveNodeOptions)
    infos = play.infos
    cluster_id, node = _find_node(infos, options.node)
    node_id = node.id if node else infos.get(options.node, HostInfo()).node_id
    host = _host_of_node(infos, node_id)
    if options.archives_only:
        return _only_archives(play, node, host or options.node, cluster_id)
    if not node and not host:
        _require_gone(play, options.node)
        unknown = f"No swarm of this play has a node {options.node}"
        handover = plan_handover(play, options.node, "")  # an earlier removal may have ended before this step
        return RemovalPlan(
            handover=handover,
            pending_intent=handover.intent,
            lines=[detail(unknown), *_possibly_meant(infos)],
            verdict=[f"{unknown}, so nothing was removed."],
            through=play.hosts[0],  # Ansible resolves delegate_to even for skipped tasks
        )
    cluster_id = cluster_id or infos[host].cluster_id
    through = _other_manager(infos, host, cluster_id, options.node)
    name = short_name(node, infos[through].nodes, host) if node else options.node
    attempted = "remove " + name
    result = RemovalPlan(through=through, cluster_id=cluster_id, name=name, host=host)
    result.engine_is_down = bool(host) and infos[host].state == "daemon_down"
    if node:
        _require_removable(node, infos[through], host, force=options.force)
        result.nodes = [NodeUpdate(node.id, node.name, role=node.role, availability=node.availability)]
        result.drain = result.nodes if node.state == "ready" and options.drain else []
        result.demote = result.nodes if node.manager else []

    workloads = workloads_of(play, infos[through], infos.values())
    if moves:
        workloads = moves.without_moved(workloads)
    elif node and node.state == "ready":
        require_no_move_on(attempted, infos[through], [node_id])
    impact = impact_of(workloads, [node_id], Event.DRAIN)
    impact.require_no_loss(attempted, prefix=SITE_PREFIX)
    option = "remove_node_move_data"
    impact.require_data_stays(attempted, prefix=SITE_PREFIX, move_option=option)
    if result.drain and not options.allow_stranded:
        impact.require_takers(say.text(t"drain {name}"), allowed_by="remove_node_allow_stranded", move_option=option)
    if node and node.state == "ready":
        require_no_restore_on(attempted, workloads.services, [node_id])
    seen = Observation(play, _swarm_of(infos, through))
    if node and node.state == "ready" and not moves:
        require_no_stopped_data(attempted, seen, [node_id], move_option=option)
    result.shared_volumes = shared_volumes(workloads, node_id)
    result.lines = [detail(t"{node.name if node else name}: {through} will remove it from {say.swarm(cluster_id)}")]
    given_up = services_with_data_on(seen, node_id)
    if given_up and not moves:
        result.lines.append(say.text(t"{name} has the current data of {', '.join(given_up)}, which will be given up"))
    result.lines += [*impact.lines(), *reruns_after_removal(workloads, [node_id])]
    if node and node.state == "ready" and not options.drain:
        line = t"Will not drain {name}: its tasks will stop before they start elsewhere (remove_node_drain is false)"
        result.lines.append(say.text(line))
    if workloads.containers.get(node_id):
        names = ", ".join(workloads.containers[node_id])
        result.lines.append(
            f"{host}: standalone containers ({names}) will stay on the host and lose their overlay networks"
        )
    hosts = _names_of_removed(play, node, host, cluster_id)
    result.labels = [removal_label(known, play.now) for known in sorted({*hosts, node.hostname if node else ""} - {""})]
    result.handover = plan_handover(play, next(iter(hosts), ""), cluster_id)
    if result.demote and not (hosts and infos.get(hosts[0], HostInfo()).facts.held_state):
        result.handover.left.append(
            say.text(t"erase the disk of {name}, which may still have the swarm's state and archives")
        )
    result.pending_intent = say.text(t"{_intent(result, infos)} {result.handover.intent}").rstrip()
    return result


def _only_archives(play: Play, node: Node | None, host: str, cluster_id: str) -> RemovalPlan:
    attempted = f"move the archives of {host}"
    info = play.infos.get(host, HostInfo())
    if node and node.manager:
        raise Refused(attempted, "it is a manager, which keeps its archives", "Name a worker")
    if not info.facts.held_state:
        cause = t"they cannot be listed ({info.why})" if host in play.infos else "it is not a host of this run"
        raise Refused(attempted, cause, "Name an inventory host that answers")
    handover = plan_handover(play, host, cluster_id)
    verdict = [] if handover.moves else [f"{host} has no archive that can be moved."]
    return RemovalPlan(through=play.hosts[0], handover=handover, pending_intent=handover.intent, verdict=verdict)


def _names_of_removed(play: Play, node: Node | None, host: str, cluster_id: str) -> list[str]:
    """Return the inventory names that the node has or may have, the most certain one first."""
    if host or not node:
        return [host]
    wanted = play.options_for(RemoveNodeOptions).node
    strangers = {name: info for name, info in play.infos.items() if info.cluster_id in ("", cluster_id)}
    matched = swarms.hosts_of(strangers, [node]).get(node.id, "")
    return [name for name in dict.fromkeys([wanted, matched]) if name in play.groups.get("all", play.hosts)]


@PLANNER.phase(required=["__remove_node_plan"])
def confirmation(play: Play) -> Plan:
    """Ask for confirmation of the removal, now that the checks have passed."""
    return Plan(intent=play.required("plan", RemovalPlan).pending_intent)


@PLANNER.phase(required=["__remove_node_plan", "__remove_node_labelled", "__remove_node_demoted", "__swarm_now"])
def finish(play: Play) -> FinishPlan:
    """Plan to remove the node's entry if its host has left, or else to restore the node's role and availability."""
    planned = play.required("plan", RemovalPlan)
    current_id = play.host_infos("now").get(planned.host, HostInfo()).node_id
    force = play.options_for(RemoveNodeOptions).force
    updates = []
    for node in planned.nodes:
        if node.id == current_id or _obstacle(play):
            updates.append(node)
        else:
            updates.append(NodeUpdate(node.id, node.name, state="absent", force=force))
    return FinishPlan(host=planned.through, nodes=updates)


def _obstacle(play: Play) -> str:
    """Return the error of the labelling or demotion that kept the host from being told to leave; empty if there is none."""
    return play.outcome("labelled", object).cause or play.outcome("demoted", object).cause


@PLANNER.phase(
    required=[
        "__remove_node_plan",
        "__remove_node_labelled",
        "__remove_node_demoted",
        "__remove_node_left",
        "__swarm_changed",
        "__swarm_end",
    ]
)
def report(play: Play) -> Plan:
    """Report whether the node was removed, and the state of the quorum."""
    planned = play.required("plan", RemovalPlan)
    end = delegated_info(play, "end")
    left = play.outcomes("left", object).get(planned.host)
    cause = _obstacle(play) or (left.cause if left else "") or play.outcome("changed", object).cause
    name = planned.nodes[0].name if planned.nodes else planned.host
    if not cause:
        state = quorum_line(end)
        verdict = say.text(t"{planned.name} was removed from {say.swarm(planned.cluster_id)}.")
        if end.quorum and not end.quorum.reasons:
            state = detail(state)
            verdict += f" {quorum_summary(end.quorum)}."
        return Plan(lines=[detail(t"{name} was removed"), state], verdict=[verdict])
    before = [(node.id, node.role, node.availability) for node in planned.nodes]
    is_restored = any((node.id, node.role, node.availability) in before for node in end.nodes)
    outcome = "It has its previous role and availability" if is_restored else "Fix the cause, and run again to resume"
    return Plan(failures=[say.text(t"Could not remove {planned.name}: {cause}. {outcome}.")])


@PLANNER.phase(required=["__remove_node_plan", "__remove_node_taken", "__remove_node_given", "__remove_node_deleted"])
def archives(play: Play) -> Plan:
    """Report what has happened to the archives of the host."""
    return report_handover(play, play.required("plan", RemovalPlan).handover)


def _find_node(infos: HostInfos, wanted: str) -> tuple[str, Node | None]:
    """Return the cluster ID and the node for an inventory host, a node ID or a host name."""
    info = infos.get(wanted, HostInfo())
    quorate = swarms.quorate_swarms(f"remove {wanted}", infos)
    listed = [(cluster_id, node) for cluster_id, swarm in quorate.items() for node in swarm.view.nodes]
    found = [(cluster_id, node) for cluster_id, node in listed if node.id in (info.node_id, wanted)]
    if not found and not info.node_id:
        found = [
            (cluster_id, node)
            for cluster_id, node in listed
            if node.hostname in {wanted, *info.aliases} or node.places & info.aliases
        ]
    if len(found) > 1:
        names = say.join(", ", (say.text(t"{node.name}, {node.role}, {node.state}") for dummy, node in found))
        raise Refused(f"remove {wanted}", t"it is the name of {len(found)} nodes: {names}", "Name one by its ID")
    return found[0] if found else ("", None)


def _require_gone(play: Play, wanted: str) -> None:
    """Refuse a name that matches no node, if an earlier removal is not the likely reason."""
    attempted = f"remove {wanted}"
    if wanted not in play.infos and ("/" in wanted or "," in wanted):
        raise Refused(attempted, "that is not the name of one node", "Give an inventory host, a host name or a node ID")
    nodes = [node for swarm in swarms.swarms_of(play.infos) for node in swarm.view.nodes]
    hosts = swarms.hosts_of(play.infos, nodes)
    inventory = play.groups.get("all", ())
    unnamed = [node for node in nodes if node.id not in hosts and node.hostname not in inventory]
    if wanted not in play.infos and wanted in inventory and unnamed:
        cause = t"that host is not in this run, and may be any of these nodes: {names_of(unnamed)}"
        raise Refused(attempted, cause, t"Include it in the run, or {_name_by_id(unnamed)}")
    if wanted not in play.infos or wanted not in play.for_host(wanted).members("swarm_managers_group"):
        return
    info = play.infos[wanted]
    lost = [node for node in nodes if node.manager and not node.manager.reachable and node.id not in hosts]
    candidates = [node for node in lost if info.is_silent or node.hostname == info.hostname]
    if candidates:
        cause = t"it matches no node, but may be a lost manager that is still in the quorum: {names_of(candidates)}"
        raise Refused(attempted, cause, t"Nothing was changed. If you mean that, {_name_by_id(candidates)}")


def _name_by_id(candidates: t.Sequence[Node]) -> str:
    node_id = candidates[0].id if len(candidates) == 1 else "NODE_ID"
    return "name the node by its ID: " + say.options({"remove_node_node": node_id})


def _possibly_meant(infos: HostInfos) -> t.Iterator[str]:
    """Warn of the nodes that a name without a match may stand for."""
    answering = {info.node_id for info in infos.values()}
    for swarm in swarms.swarms_of(infos):
        silent = [node for node in swarm.view.nodes if node.id not in answering]
        if names := say.join(", ", (node.name for node in silent if node.manager or node.state != "ready")):
            yield say.warning(t"Nothing was removed. If you meant one of these nodes, give its ID: {names}")
        if not swarm.host:
            yield say.warning(t"The nodes of {say.swarm(swarm.cluster_id)} are unknown: {swarm.problem}")


def _swarm_of(infos: HostInfos, host: str) -> swarms.Swarm:
    return next(swarm for swarm in swarms.swarms_of(infos) if host in swarm.infos)


def _host_of_node(infos: HostInfos, node_id: str) -> str:
    members = [host for host, info in infos.items() if not info.is_silent and info.state != "inactive"]
    return min((host for host in members if node_id and infos[host].node_id == node_id), default="")


def _other_manager(infos: HostInfos, leaving: str, cluster_id: str, name: str) -> str:
    others = {host: info for host, info in infos.items() if host != leaving}
    manager = swarms.api_host(others, cluster_id)
    if manager:
        return manager
    own_view = infos.get(leaving, HostInfo()).quorum
    if own_view and own_view.managers == 1:
        remedy = "Add another manager to the inventory, and let it join: " + say.playbook("bootstrap")
    elif own_view:
        remedy = "Include another of its managers in the run"
    else:
        remedy = say.text(t"Restore the quorum first. To see how: {CHECK_HEALTH.command}")
    cause = t"no other manager of its swarm {cluster_id} has a quorum ({swarms.describe_states(others)})"
    raise Refused(f"remove {name}", cause, t"Nothing was changed. {remedy}")


def _require_removable(node: Node, view: HostInfo, host: str, *, force: bool) -> None:
    attempted = say.text(t"remove {node.name}")
    if node.manager:
        node_changes.require_quorum_without(attempted, view.nodes, [node])
    if node.state == "ready" and not host and not force:
        cause = "it is ready, but matches no reachable host, so its containers would keep running"
        remedy = (
            t"Add its host to the inventory, or shut the host down and wait a minute. "
            t"To remove it anyway, add {say.options({'remove_node_force': 'true'})}"
        )
        raise Refused(attempted, cause, remedy)


def _intent(removal: RemovalPlan, infos: HostInfos) -> str:
    sentences = [say.text(t"{removal.name} will be removed from {say.swarm(removal.cluster_id)}.")]
    steps = [step for step, nodes in (("drained", removal.drain), ("demoted", removal.demote)) if nodes]
    if steps:
        sentences.append(f"It will be {' and '.join(steps)} first.")
    if removal.host:
        sentences.append(say.text(t"Its host will leave the swarm ({infos[removal.host].why})."))
    else:
        sentences.append("Its host cannot be reached, and will not be changed.")
    return say.join(" ", sentences)


def expected_applications(play: Play) -> Expected:
    removed = [node.id for node in play.required("plan", RemovalPlan).nodes]
    return expectations.after_drain(
        play, removed, allow_stranded=lambda own: own.options_for(RemoveNodeOptions).allow_stranded
    )


add_application_check(PLANNER, expected_applications, required=["__remove_node_info", "__remove_node_plan"])
