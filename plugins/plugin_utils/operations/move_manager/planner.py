# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the change of a manager's Raft address to an address of its host.

A Raft member keeps its address until it leaves (docs/development/swarm_behaviour.md, Address of a manager), so it rejoins through another
manager: the phases of roles/swarm/tasks/move.yml. The only manager of a swarm has its store rewritten instead (single_manager_move.py).
"""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.results.move import MoveResult
from ...framework.planning import host_names, swarms
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import detail
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.swarms import JoinEndpoint, with_their_swarms
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import add_application_check
from ...swarm.nodes import joining, node_changes
from ...swarm.nodes.manager_addresses import (
    address_traces,
    is_at_own_address,
    join_address,
    kind_of,
    lacks_raft_address,
    own_address,
    parse_interface,
    recorded_address,
    temporary_address,
)
from ...swarm.nodes.steps import HeldNode, JoinStep
from ...swarm.recovery.outage import has_outage_holds, hold_report, moved_in_outage
from ...swarm.recovery.parking import impact_lines
from ...swarm.recovery.rejoin_report import final_view, silent_workers
from . import single_manager_move
from .options import MoveManagerOptions


def _subject(play: Play) -> list[str]:
    """Return the hosts of the swarms whose managers move."""
    moving = _named_hosts(play) or [host for host in _participants(play) if _needs_move(play, host)]
    return with_their_swarms(play.infos, moving)


PLANNER = Planner(subject=Subject(_subject, ["__move_manager_info"]))
add_application_check(PLANNER, lambda play: Expected(services=moved_in_outage(play)), required=["__move_manager_info"])
#: Seconds to wait for a quorum after old addresses were added.
_QUORUM_TIMEOUT = 120
#: Seconds to wait for it when nothing was changed.
_SETTLE_TIMEOUT = 30


@dataclasses.dataclass(kw_only=True)
class SelectionPlan(Plan):
    moves: list[str] = dataclasses.field(default_factory=list)  #: the hosts that rejoin, in order
    #: The only managers of their swarms.
    alone: dict[str, single_manager_move.LoneMove] = dataclasses.field(default_factory=dict)
    unchecked: list[str] = dataclasses.field(default_factory=list)  #: an error for each manager that may need a move


@dataclasses.dataclass(kw_only=True)
class PreparationPlan(Plan):
    old: str  #: the address to retire
    add_address_on: list[str]  #: the hosts that get their old address temporarily
    interface: str  #: for that address; empty to detect it
    prefix: int  #: likewise; 0 to detect it
    seconds: int  #: how long to wait for the quorum
    unawaited: list[str]  #: the moving manager, if the others have a quorum that it cannot see before it has moved
    #: The managers that wait for a lost quorum, to hold the tasks. All do, because a renumbered one answers late.
    hold_tasks: list[str]
    release_through: str  #: the manager that releases those holds, or those of an earlier run; empty without any


@dataclasses.dataclass(kw_only=True)
class ManagerMovePlan(Plan):
    through: JoinEndpoint
    expected: list[str]  #: IDs of the nodes that should be ready again afterwards
    remove_addresses: dict[str, str]  #: the temporary address to remove, by host
    demote: str = ""  #: the moving manager's node ID, while it is a Raft member
    joining: dict[str, JoinStep] = dataclasses.field(default_factory=dict)
    holds: list[HeldNode] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class CurrentMove:
    """The manager being moved. It is not passed in move_manager_hosts, because -e overrides task variables."""

    host: str


@dataclasses.dataclass
class ManagerMoveStep:
    """The next step in the move of one manager."""

    cluster_id: str
    old: str  #: the address to retire, if any
    own: str = ""  #: the new address
    former: t.Sequence[Node] = ()  #: its nodes; after the move, those that an interrupted run left behind
    is_there: bool = False  #: whether it is already a manager at an address of its host
    through: str = ""  #: the manager that demotes it and through which it rejoins, if there is one
    is_alone: bool = False  #: whether it is the only manager of its swarm, and so cannot rejoin
    address: str = ""  #: the IP:port to join through
    lend: t.Sequence[str] = ()  #: the hosts that first get their old address temporarily
    is_unfinished: bool = False  #: whether it has joined, but its tasks and containers still wait for the last steps

    @property
    def is_needed(self) -> bool:
        return not self.is_there or self.is_unfinished or bool(self.old or self.former)


@PLANNER.phase(required=["__move_manager_info"])
def choose(play: Play) -> SelectionPlan:
    """Select the managers to move. The only manager of a swarm is listed apart, so that swarm_move can check it first."""
    infos = play.latest("swarm_managers_group")
    named = _named_hosts(play)
    result = SelectionPlan()
    for host in named or [host for host in _participants(play) if _needs_move(play, host)]:
        if _moves_alone(play.latest("swarm_managers_group"), host) and single_manager_move.is_needed(play, host):
            result.alone[host] = single_manager_move.LoneMove.of(play, host, infos[host])
        elif next_step(play, host).is_needed:
            result.moves.append(host)
    return result


@PLANNER.phase(required=["__move_manager_info", "__move_manager_preview"], ignored=["__swarm_later"])
def plan(play: Play) -> SelectionPlan:
    """Plan the moves of the selected managers, and describe their effects for the confirmation."""
    result = choose(play)
    named = _named_hosts(play)
    intents = [intent for host in list(result.alone) for intent in _describe_lone_move(result, play, host)]
    for host in result.moves:
        step = next_step(play, host)
        result.lines += _plan_rejoin(play, host, step).lines
        if step.is_there:
            intents.append(f"{host} was moved by a run that was interrupted. Its leftovers will be removed.")
        else:
            intents.append(
                f"The move will make {host} leave its swarm and join it again at {step.own} instead of {step.old}."
            )
    if result.moves:
        intents.append("Its tasks will stop meanwhile." if len(intents) == 1 else "Their tasks will stop meanwhile.")
    unmoved = [host for host in named if host not in (*result.moves, *result.alone)]
    notes = [f"{host} already has its Raft address, so there is nothing to do" for host in unmoved]
    result.unchecked = [] if named else _unchecked(play)
    if not intents and not named and not result.unchecked:
        notes.append("Every manager already has its Raft address, so there is nothing to do")
    if intents or result.failures:
        result.lines += notes
    else:
        result.lines += map(detail, notes)
        result.verdict = [f"{note}." for note in notes]
    if lacking := [host for host in (*result.alone, *result.moves) if _lacks_address(play, host)]:
        result.lines.append(
            f"If the old address of {', '.join(lacking)} is only down, as that of a VPN can be, bring it back instead"
        )
    result.intent = " ".join(intents)
    return result


def _lacks_address(play: Play, host: str) -> bool:
    return lacks_raft_address(play.latest("swarm_managers_group")[host], play.address_of(host))


def _unchecked(play: Play) -> list[str]:
    """Return an error for each manager that has not answered, unless its swarm reaches it or it is declared lost."""
    infos = _participants(play)
    reachable = {place for info in infos.values() for node in info.nodes if node.is_reachable for place in node.places}
    silent = {
        host: info
        for host, info in infos.items()
        if host in play.hosts and info.is_silent and info.aliases.isdisjoint(reachable)
    }
    lost = ",".join([*play.options_for(MoveManagerOptions).lost_managers, *silent])
    remedy = say.text(
        t"Bring it back, and run again. If it is gone for good, add {say.options({'move_manager_lost_managers': lost})}"
    )
    return [say.text(t"Could not check the address of {host}: {info.why}. {remedy}") for host, info in silent.items()]


def _describe_lone_move(result: SelectionPlan, play: Play, host: str) -> list[str]:
    """Add what swarm_move has found in check mode to the plan, and return the intent."""
    preview = play.outcome("preview", MoveResult, host)
    if preview.message:  # the task has failed_when: false
        result.failures.append(say.text(t"{host}: {preview.message}"))
        return []
    intent = single_manager_move.intent(play, host, preview.value)
    if not intent:
        del result.alone[host]
    result.lines += impact_lines(preview.value.impact, preview.value.staying) if preview.value else []
    return [intent] if intent else []


@PLANNER.phase(
    required=[
        "__swarm_info",
        "__swarm_managers",
        "__swarm_after",
        "__swarm_unparked",
        "__swarm_outage_released",
        "__move_manager_moved",
    ],
    ignored=["__swarm_later"],
)
def verify_alone(play: Play) -> Plan:
    """Report the move of a swarm's only manager (roles/move_manager/tasks/alone.yml)."""
    moved = single_manager_move.report(play)
    holds = hold_report(play)
    silent = silent_workers(play, final_view(play).nodes)
    moved.lines += [*silent, *holds.lines]
    moved.failures += holds.failures
    return moved


@PLANNER.phase(required=["__swarm_moving", "__swarm_info"], ignored=["__swarm_later"])
def prepare(play: Play) -> PreparationPlan:
    """Plan to regain the quorum by giving the managers their old addresses temporarily, if several have lost theirs."""
    host = play.required("moving", CurrentMove).host
    step = next_step(play, host)
    interface, prefix = parse_interface(play.shared.swarm_interface)
    infos = play.latest("swarm_managers_group")
    managers = [name for name, info in infos.items() if info.cluster_id == step.cluster_id]
    hold_tasks = [] if step.through else [name for name in managers if infos[name].state in swarms.LEADERLESS]
    manager = step.through or host
    has_holds = hold_tasks or has_outage_holds(infos[manager])
    # A hanging engine is waited for, because the plan needs its containers and volumes.
    is_cut_off = infos[host].state == "quorum_lost" and lacks_raft_address(infos[host], play.address_of(host))
    return PreparationPlan(
        lines=[detail(f"Will add the old raft address to {', '.join(step.lend)} temporarily")] if step.lend else [],
        old=step.old,
        add_address_on=list(step.lend),
        interface=interface,
        prefix=prefix,
        seconds=_QUORUM_TIMEOUT if step.lend else _SETTLE_TIMEOUT,
        unawaited=[host] if is_cut_off and step.through and not step.lend else [],
        hold_tasks=hold_tasks,
        release_through=manager if has_holds else "",
    )


@PLANNER.phase(required=["__swarm_moving", "__swarm_info", "__swarm_outage_released"], ignored=["__swarm_later"])
def move(play: Play) -> ManagerMovePlan:
    """Plan to demote the manager, and to rejoin it at its new address."""
    host = play.required("moving", CurrentMove).host
    step = next_step(play, host)
    if not (step.through or step.is_there):
        cause = "no other manager has a quorum, although the hosts have their old addresses again"
        raise Refused(
            f"move {host}", cause, "Check that the managers reach one another at those addresses, and run again"
        )
    view = play.latest("swarm_managers_group")[step.through or host]
    released = hold_report(play)
    result = ManagerMovePlan(
        lines=list(dict.fromkeys(released.lines)),  # every host has the one result
        failures=released.failures[:1],
        through=JoinEndpoint(step.through or host, step.cluster_id, step.address),
        expected=[node.id for node in view.nodes if node.is_back],
        remove_addresses={host: step.old} if step.old else {},
    )
    if step.through or step.former or step.is_unfinished:
        join = _plan_rejoin(play, host, step)
        result.lines += join.lines
        result.joining = {host: join.step}
        result.holds = join.holds
        result.demote = next((node.id for node in step.former if node.manager), "")
    if step.through:
        result.lines.append(detail(f"{host} will leave, and join {step.through} at {step.own}"))
    return result


@PLANNER.phase(
    required=["__swarm_moving", "__swarm_info", "__swarm_prepare"],
    optional=["__swarm_joined", "__swarm_replaced", "__swarm_released"],
)
def verify(play: Play) -> Plan:
    """Verify that the host is a manager at its new address, and that the old address is unused."""
    if play.check:
        return Plan()
    host = play.required("moving", CurrentMove).host
    old = play.required("prepare", PreparationPlan).old
    infos = play.everybody()
    traces = address_traces(infos, old) if old else []
    address = recorded_address(infos[host])
    if traces or not is_at_own_address(infos[host], play.address_of(host)):
        state = f"its state is {infos[host].state} at {address or 'no address'}"
        problems = say.join(". ", filter(None, [joining.join_failure(play, host), state, *traces]))
        remedy = "Run again, and rejoin any worker that still uses the old manager address"
        return Plan(failures=[say.text(t"The move of {host} is incomplete: {problems}. {remedy}.")])
    lines, failures = joining.outcome(play)
    moved = f"{host} is a manager at {address}" + (f", and {old} is no longer in use" if old else "")
    return Plan(lines=[detail(moved), *lines], failures=failures, verdict=[f"The move is complete: {moved}."])


def _named_hosts(play: Play) -> list[str]:
    """Return the managers that the user selected. Empty if they are to be detected."""
    infos = play.latest("swarm_managers_group")
    patterns = play.options_for(MoveManagerOptions).hosts
    named = host_names.expand(patterns, infos, play.groups)
    remedy = "Set move_manager_hosts to managers in the inventory"
    if patterns and not named:
        raise Refused("move managers", "move_manager_hosts matches no host", remedy)
    if not named and play.delegates:
        named = [play.hosts[0]]
    unknown = [host for host in named if host not in infos]
    if unknown:
        cause = f"no such host is in the group {play.shared.swarm_managers_group}"
        raise Refused(f"move {', '.join(unknown)}", cause, remedy)
    return named


def _participants(play: Play, target: str = "") -> HostInfos:
    """Return the managers of the inventory without move_manager_lost_managers. A restored target may have the name of a lost one."""
    infos = play.latest("swarm_managers_group")
    lost = host_names.hosts_named(play.options_for(MoveManagerOptions).lost_managers, infos)
    return {host: info for host, info in infos.items() if host == target or host not in lost}


def _needs_move(play: Play, host: str) -> bool:
    """Whether a host lacks its Raft address, or is partway through a move."""
    infos = play.latest("swarm_managers_group")
    info = infos[host]
    if info.state == "inactive" and any(
        node_changes.former_nodes(info, view.nodes, has_moved=True) for view in infos.values()
    ):
        return True  # it has left, and not joined again
    if _moves_alone(play.latest("swarm_managers_group"), host) and single_manager_move.is_needed(play, host):
        return True
    return bool(temporary_address(info) or info.state_directory.rejoin) or lacks_raft_address(
        info, play.address_of(host)
    )


def _moves_alone(infos: HostInfos, host: str) -> bool:
    """Whether a host is the only manager of its swarm. It is not if the swarm was restored elsewhere."""
    return single_manager_move.is_only_manager(infos[host]) and not _other_manager(infos, host)


def _plan_rejoin(play: Play, host: str, step: ManagerMoveStep) -> joining.Join:
    """Plan how the moving manager joins again. Without a quorum its workloads are unknown until the phase `move`."""
    view = play.latest("swarm_managers_group")[step.through or host]
    return joining.plan_join(
        play,
        host,
        view,
        step.former,
        rejoin=not step.is_there,
        address=step.own,
        attempted=f"move {host}",
        removed=play.options_for(MoveManagerOptions).former,
    )


def next_step(play: Play, target: str) -> ManagerMoveStep:
    """Derive the next step of a manager's move from the current state. Raises Refused if the manager cannot move."""
    infos = _participants(play, target)
    info = infos[target]
    attempted = f"move {target} to a new address"
    through = _other_manager(infos, target)
    declared = play.address_of(target)
    cannot_listen = info.state == "error" and through and single_manager_move.lacks_listen_address(info)
    if info.is_silent or (info.state in ("daemon_down", "locked", "error") and not cannot_listen):
        raise Refused(attempted, info.why, "Repair the host first")
    if is_at_own_address(info, declared):
        return _cleanup_step(infos, info)
    if info.state == "inactive" and not through:
        cause = "it is in no swarm, and no other manager in the inventory has a quorum"
        raise Refused(attempted, cause, "Nothing was changed")
    old, own = _old_and_new_address(info, declared, attempted)
    step = ManagerMoveStep(infos[through or target].cluster_id, old, own, through=through)
    step.lend = _renumbered_peers(play, infos, target, step.cluster_id)
    if through:
        view = infos[through]
        node_changes.require_joinable(attempted, view, info)
        current = [node for node in view.nodes if node.id == info.node_id]
        step.former = current or node_changes.former_nodes(info, view.nodes, has_moved=True)
        step.address = join_address(view, wanted=play.address_of(through), near=own)
        return step

    if lacks_raft_address(info, declared):
        step.lend = sorted([*step.lend, target])
    if info.state == "manager":
        _require_no_other_managers(info, attempted)
        step.is_alone = True
    elif not step.lend:
        cause = "its swarm has no quorum, although every running manager has its Raft address"
        raise Refused(attempted, cause, "Bring the missing managers back, or recover the quorum")
    return step


def _cleanup_step(infos: HostInfos, info: HostInfo) -> ManagerMoveStep:
    """Find what an interrupted run left behind after the manager reached its new address."""
    in_use = {other.node_id for other in infos.values()}
    former = [node for node in node_changes.former_nodes(info, info.nodes, has_moved=True) if node.id not in in_use]
    is_unfinished = joining.unfinished_rejoin(info, info.cluster_id) is not None
    return ManagerMoveStep(
        info.cluster_id, temporary_address(info), former=former, is_there=True, is_unfinished=is_unfinished
    )


def _other_manager(infos: HostInfos, target: str) -> str:
    """Find another manager with a quorum in the target's swarm, or in the swarm that it has left. Empty if none."""
    cluster_id = _former_swarm(infos, target) if infos[target].state == "inactive" else infos[target].cluster_id
    managers = [host for host, info in infos.items() if info.state == "manager" and cluster_id in ("", info.cluster_id)]
    return min((host for host in managers if host != target), default="")


def _former_swarm(infos: HostInfos, target: str) -> str:
    """Return the cluster ID of the swarm that a host has left. Empty unless the play has several swarms. Raises Refused."""
    found = swarms.swarms_of(infos)
    if len(found) < 2:
        return ""
    info = infos[target]
    recorded = [swarm for swarm in found if joining.unfinished_rejoin(info, swarm.cluster_id) is not None]
    known = recorded or [swarm for swarm in found if node_changes.former_nodes(info, swarm.view.nodes, has_moved=True)]
    if len(known) != 1:
        cause = f"it is in no swarm, and {len(known)} of the {len(found)} swarms of this play list it as a former node"
        raise Refused(f"move {target}", cause, "Limit the play to the hosts of the intended swarm")
    return known[0].cluster_id


def _old_and_new_address(info: HostInfo, wanted: str, attempted: str) -> tuple[str, str]:
    recorded = recorded_address(info)
    old = recorded if kind_of(info, recorded, wanted) in ("none", "temporary") else temporary_address(info)
    if info.state == "worker" and not old:
        raise Refused(
            attempted, "it is a worker, and its address has not changed", "Promote it if it should be a manager"
        )
    new = own_address(info, wanted=wanted, near=old)
    if not new:
        remedy = "Set its swarm_advertise_address to one of its fixed addresses"
        raise Refused(attempted, "its new address cannot be determined", remedy)
    return old, new


def _renumbered_peers(play: Play, infos: HostInfos, target: str, cluster_id: str) -> list[str]:
    """Return the other managers that need their old address to regain the quorum."""
    return [
        host
        for host, info in sorted(infos.items())
        if host != target
        and info.cluster_id == cluster_id
        and info.state in swarms.LEADERLESS
        and lacks_raft_address(info, play.address_of(host))
    ]


def _require_no_other_managers(view: HostInfo, attempted: str) -> None:
    others = [
        say.text(t"{say.node(node.hostname)} ({node.manager.address}, {node.manager.reachability})")
        for node in view.nodes
        if node.manager and node.id != view.node_id
    ]
    if others:
        remedy = "Add them to the inventory, make them reachable, or remove them from the swarm"
        cause = "the other managers of this swarm cannot be queried: " + say.join(", ", others)
        raise Refused(attempted, cause, remedy)
