# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the rejoin of a broken manager with fresh state, while the other managers keep the quorum."""

import dataclasses

from ....module_utils import say
from ....module_utils.address import host_of
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.workloads.node_map import Match
from ....module_utils.workloads.other_runs import run_in_progress
from ...framework.planning import other_swarm, swarms
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import detail
from ...framework.planning.machines import machine_of
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.report_lines import quorum_line
from ...framework.planning.swarm_workloads import workloads_of
from ...framework.planning.swarms import JoinEndpoint, Swarm
from ...swarm.applications.phases import add_application_check
from ...swarm.nodes import joining, node_changes
from ...swarm.nodes.node_changes import NodeRef, node_refs
from ...swarm.nodes.steps import FinishPlan, HeldNode, JoinStep, NodeUpdate, delegated_info
from .options import RejoinManagerOptions


def _subject(play: Play) -> list[str]:
    """Return the rejoining host, and the hosts of the swarm that it rejoins."""
    target = play.options_for(RejoinManagerOptions).host
    return [target, *_find_swarm(play.infos, target).infos] if target in play.infos else []


PLANNER = Planner(subject=Subject(_subject, ["__rejoin_manager_info"]))
add_application_check(PLANNER, required=["__rejoin_manager_info"])


@dataclasses.dataclass(frozen=True)
class TcpEndpoint:
    host: str
    port: int


@dataclasses.dataclass(kw_only=True)
class RejoinPlan(Plan):
    demote: list[NodeRef]  #: the host's nodes that are Raft members
    joining: dict[str, JoinStep]  #: empty if there is nothing to do
    holds: list[HeldNode]
    through: JoinEndpoint
    reach: TcpEndpoint  #: must be reachable from the host before it leaves
    pending_intent: str = ""  #: to be confirmed after that check


@dataclasses.dataclass(kw_only=True)
class RollbackPlan(FinishPlan):
    release: str  #: the host's node ID if it has not left and its tasks are held


@PLANNER.phase(required=["__rejoin_manager_info"], ignored=["__swarm_later"])
def plan(play: Play) -> RejoinPlan:
    """Decide how the host rejoins, and through which manager."""
    options = play.options_for(RejoinManagerOptions)
    target = options.host
    attempted = f"rejoin {options.host}"
    info = _require_host(play.infos, target)
    swarm = _find_swarm(play.infos, target)
    own = next((node for node in swarm.view.nodes if node.id == info.node_id), None)
    _refuse_copied_state(play.infos, target, own)
    former = _former_nodes(play.infos, target, swarm)
    is_healthy = info.state == "manager" and own is not None and own.is_reachable
    rejoins = options.even_if_healthy or not is_healthy
    replaced = [own, *former] if rejoins and own else former
    # The current node goes last, because demoting the dead ones first lowers the majority.
    demote = [node for node in reversed(replaced) if node.manager]
    node_changes.require_quorum_without(attempted, swarm.view.nodes, demote)
    if rejoins and is_healthy:  # a broken manager may be what the other run waits for
        services = workloads_of(play, swarm.view, ()).services
        if refusal := run_in_progress(attempted, swarm.view.nodes, services, play.now):
            raise refusal
    if rejoins:
        node_changes.require_joinable(attempted, swarm.view, info)
    address = _advertise_address(play.infos[target], play.address_of(target), swarm, replaced)
    join = joining.plan_join(play, target, swarm.view, replaced, rejoin=rejoins, address=address, attempted=attempted)
    describe = _describe_rejoin if rejoins else _describe_cleanup
    lines, intent = describe(target, info, swarm, replaced)
    raft_address = swarm.view.raft_address
    return RejoinPlan(
        lines=[*map(detail, lines), *join.lines],
        verdict=[] if intent else [say.text(t"Nothing was changed. {lines[0]}")],
        demote=node_refs(demote),
        joining={target: join.step} if intent else {},
        holds=join.holds,
        through=swarm.through,
        reach=TcpEndpoint(host_of(raft_address), int(raft_address.rpartition(":")[2])),
        pending_intent=intent,
    )


@PLANNER.phase(required=["__rejoin_manager_plan"])
def confirmation(play: Play) -> Plan:
    """Ask for confirmation of the rejoin, now that the checks have passed."""
    return Plan(intent=play.required("plan", RejoinPlan).pending_intent)


@PLANNER.phase(required=["__rejoin_manager_plan", "__swarm_now"])
def finish(play: Play) -> RollbackPlan:
    """Plan to promote the host again if it was demoted but has not left."""
    planned = play.required("plan", RejoinPlan)
    infos = play.host_infos("now")
    node_id = infos[play.options_for(RejoinManagerOptions).host].node_id
    manager = str(planned.through.host)
    nodes = infos[manager].nodes
    demoted = [node for node in nodes if (node.id, node.role, node.state) == (node_id, "worker", "ready")]
    return RollbackPlan(
        host=manager,
        nodes=[NodeUpdate(node.id, node.name, role="manager") for node in demoted],
        release=node_id if any(held.id == node_id for held in planned.holds) else "",
    )


@PLANNER.phase(
    required=["__rejoin_manager_plan", "__rejoin_manager_demoted", "__swarm_now", "__swarm_changed", "__swarm_end"],
    optional=["__swarm_joined", "__swarm_replaced", "__swarm_released"],
)
def report(play: Play) -> Plan:
    """Report whether the host is a manager again, and the state of the quorum."""
    target = play.options_for(RejoinManagerOptions).host
    end = delegated_info(play, "end")
    node_id = joining.node_id_after_join(play, target)
    is_back = any(node.id == node_id and node.is_reachable for node in end.nodes)
    cause = play.outcome("demoted", object).cause or joining.join_failure(play, target)
    if is_back and not cause:
        lines, failures = joining.outcome(play)
        return Plan(
            lines=[detail(f"{target} is a reachable manager"), *lines, detail(quorum_line(end))],
            failures=failures,
            verdict=[f"{target} has rejoined the swarm as a manager.", say.text(t"  {quorum_line(end)}")],
        )
    if is_back:
        outcome = "It is a manager again, as before."
    else:
        outcome = "It is out of the quorum. Fix the cause, and run again to resume."
    return Plan(
        failures=[say.text(t"Could not rejoin {target}: {cause or 'the other managers cannot reach it'}. {outcome}")]
    )


def _require_host(infos: HostInfos, target: str) -> HostInfo:
    if target not in infos:
        raise _refused(target, "it is not a host of this play", "Set rejoin_manager_host to a manager in the inventory")
    info = infos[target]
    if info.is_silent:
        remedy = t"Bring the host back. If it is gone for good, remove its node: {say.playbook('remove_node', {'remove_node_node': target})}"
        raise _refused(target, t"{info.why}, and only the host itself can leave and join", remedy)
    return info


def _former_nodes(infos: HostInfos, target: str, swarm: Swarm) -> list[Node]:
    """Return the host's earlier nodes: managers first, then the most recently changed."""
    in_use = {info.node_id for info in infos.values()}
    former = [node for node in swarm.view.nodes if node.id not in in_use and _is_former(infos[target], node)]
    return sorted(former, key=lambda node: (node.role == "manager", node.version), reverse=True)


def _describe_rejoin(target: str, info: HostInfo, swarm: Swarm, replaced: list[Node]) -> tuple[list[str], str]:
    """Return the plan's lines and intent for a host that will join."""
    name = say.swarm(swarm.cluster_id)
    if info.state == "inactive":
        action = say.text(t"join {name} as a manager")
    else:
        action = say.text(
            t"leave {name} and rejoin it. Its tasks will stop, and its state will be deleted or set aside"
        )
    intent = say.text(t"{target} ({info.why}) will {action}.")
    if replaced:
        intent += " It will keep its labels and availability."
    lines = [f"{target}: " + info.why, say.text(t"Will join {target} to {name} through {swarm.host}")]
    return [*lines, *(say.text(t"Will replace {node.name}") for node in replaced)], intent


def _describe_cleanup(target: str, info: HostInfo, swarm: Swarm, replaced: list[Node]) -> tuple[list[str], str]:
    """Return the plan's lines and intent for a healthy manager. The intent is empty if nothing is left to do."""
    healthy = f"{target} is a reachable manager"
    if replaced:
        names = say.join(", ", (node.name for node in replaced))
        intent = f"{target} will replace its former nodes, and inherit their labels and availability if it has none."
        return [say.text(t"{healthy}, and its former nodes are still listed: {names}")], intent
    if joining.unfinished_rejoin(info, swarm.cluster_id):
        intent = f"The held tasks of {target} will be released, and its containers reconnected."
        return [f"{healthy}, but its rejoin was interrupted"], intent
    return [f"{healthy}. To rejoin it anyway, add " + say.options({"rejoin_manager_even_if_healthy": "true"})], ""


def _is_former(info: HostInfo, node: Node) -> bool:
    """Whether a node has the host's name and one of its addresses."""
    return machine_of(info).matches(node, Match.ADDRESS)


def _has_address_of(info: HostInfo, node: Node) -> bool:
    """Whether a host has an address of a node."""
    return not node.places.isdisjoint(info.aliases | info.own_addresses)


def _advertise_address(info: HostInfo, inventory_address: str, swarm: Swarm, replaced: list[Node]) -> str:
    """Choose the address to advertise: that of the inventory; none if the host remembers one; else one that its nodes had."""
    if inventory_address or joining.previous_network(info, swarm.cluster_id).advertise_address:
        return inventory_address
    known = [host_of(node.manager.address) for node in replaced if node.manager] + [node.address for node in replaced]
    return next((address for address in known if address in info.aliases | info.own_addresses), "")


def _find_swarm(infos: HostInfos, target: str) -> Swarm:
    """Find the host's swarm as another manager sees it: by cluster ID, or else by the host's former nodes."""
    found = swarms.quorate_swarms(f"rejoin {target}", infos, but=target)
    info = infos[target]
    cluster_id = info.cluster_id
    known = []
    for swarm in found.values():
        if any(_is_former(info, node) for node in swarm.view.nodes):
            known.append(swarm)
    if cluster_id and cluster_id not in found:
        if other_swarm.is_alone(info) and not known:
            cause = other_swarm.describe(target, info) + ", and no other swarm with a quorum lists it as a node"
            raise _refused(target, cause, "Check rejoin_manager_host")
        if known and info.state == "manager":
            remedy = t"{other_swarm.way_out(target, info)}. Then run this again"
            raise _refused(target, other_swarm.describe(target, info), remedy)
        raise _refused(
            target, t"no other manager of {say.swarm(cluster_id)}, to which it belongs, has a quorum", swarms.RECOVER
        )
    if cluster_id:
        return found[cluster_id]
    if len(found) > 1 and len(known) != 1:
        who = "more than one of them knows" if known else "none of them knows"
        cause = f"the managers of this play are in {len(found)} swarms ({', '.join(found)}), and {who} it"
        raise _refused(target, cause, "Limit the play to the managers of the intended swarm")
    return next(iter(known or found.values()))


def _refuse_copied_state(infos: HostInfos, target: str, own: Node | None) -> None:
    """Refuse a host whose node ID belongs to another host's address, which means that its state was copied."""
    if own is None or _has_address_of(infos[target], own):
        return
    living = [host for host in sorted(infos) if _has_address_of(infos[host], own)]
    if living or own.is_reachable:
        where = ", ".join(living) or " and ".join(sorted(own.places))
        cause = f"node ID {own.id} on {target} is that of {where}: its state directory was copied"
        remedy = "Stop docker.socket and docker.service there, move the state directory away, start the engine, and run again"
        raise _refused(target, cause, remedy)


def _refused(target: str, cause: say.Wording, remedy: say.Wording = "") -> Refused:
    return Refused(f"rejoin {target}", cause, remedy)
