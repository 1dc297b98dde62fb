# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which managers or workers of the inventory must join their swarm again."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.encoding import encode
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.parsing.lists import parse_list
from ....module_utils.results.info import SwarmInfo
from ....module_utils.workloads.node_map import Match
from ....module_utils.workloads.node_rules import is_unconfigured
from ....module_utils.workloads.node_settings import NodeSettings
from ...framework.planning import host_names
from ...framework.planning.completion import complete
from ...framework.planning.decoding import decode
from ...framework.planning.host_info import HostInfo
from ...framework.planning.machines import machine_of
from ...framework.planning.options.bring_nodes_back import BringNodesBackOptions
from ...framework.planning.plan import Play
from ..nodes import joining, node_changes
from ..nodes.steps import JoinStep
from . import merged_nodes
from .phases import JoinsPlan

Role = t.Literal["manager", "worker"]


def lost_hosts(play: Play) -> list[str]:
    """Return the inventory hosts that bring_nodes_back_lost_managers declares lost."""
    lost = play.options_for(BringNodesBackOptions).lost_managers
    return host_names.hosts_named(lost, play.latest("swarm_managers_group"))


def expected_joins(
    play: Play, first: str, cluster_id: str, node_ids: t.Container[str] | None = None
) -> dict[str, Role]:
    """Return the hosts that add_joins() will join once `first` is the only manager, each with its role.

    A worker of the swarm reconnects instead, unless it is missing from `node_ids`, the nodes that the manager will know.
    """
    managers = play.latest("swarm_managers_group")
    roles: dict[str, Role] = {}
    for host, info in {**managers, **play.latest("swarm_workers_group")}.items():
        if host == first or info.is_silent or info.cluster_id not in ("", cluster_id):
            continue
        is_worker = info.state == "worker" or info.state_directory.role == "worker"
        if not (info.cluster_id and is_worker and (node_ids is None or info.node_id in node_ids)):
            roles[host] = "manager" if host in managers else "worker"
    return roles


def describe_joins(roles: t.Mapping[str, Role]) -> list[str]:
    """Return plan lines that name the hosts which will join, one line for each role."""
    lines = []
    for role in t.get_args(Role):
        if hosts := [host for host in roles if roles[host] == role]:
            lines.append(f"Will join {', '.join(hosts)} as {f'{role}s' if len(hosts) > 1 else f'a {role}'}")
    return lines


def add_joins(plan: JoinsPlan, play: Play, role: Role, view: HostInfo, *, skip: t.Container[str] = ()) -> None:
    """Add the joins of one role's hosts to a plan. `view` is what a manager reports about the swarm."""
    play = _with_known_hosts(play)
    options = play.options_for(BringNodesBackOptions)
    lost = lost_hosts(play)
    cluster_id = plan.through.cluster_id
    members = {node.id for node in view.nodes if node.manager or node.state == "ready"}
    for host, info in play.latest("swarm_managers_group" if role == "manager" else "swarm_workers_group").items():
        if host in skip:
            continue
        if host not in play.hosts:
            plan.lines.append(f"{host}: " + info.why)
        if host in lost or info.is_silent or info.cluster_id not in ("", cluster_id):
            continue
        former = node_changes.former_nodes(info, view.nodes) or _wiped_workers(info, view.nodes)
        former += _replaced_nodes(options.successors.get(host), view.nodes, former)
        is_member = info.node_id in members
        is_unfinished = (
            former or joining.unfinished_rejoin(info, cluster_id) or joining.predecessor(info, view, options.former)
        )
        if is_member and not (is_unfinished and info.state == role):
            continue
        if options.join:
            _add_join(plan, play, _JoinCandidate(host, info, role, former, is_member), view)
        elif not is_member:
            plan.not_joined.append(host)


@dataclasses.dataclass(frozen=True)
class _JoinCandidate:
    host: str
    info: HostInfo
    role: Role
    former: list[Node]  #: the nodes that it replaces
    is_member: bool  #: whether it has joined, and only the last steps of an interrupted run remain

    def describe(self) -> str:
        if self.is_member:
            return f"{self.host} will get its previous labels and availability"
        is_disconnected = self.info.cluster_id and self.info.state != "daemon_down"
        reason = "it cannot reach the managers" if is_disconnected else self.info.why
        return say.text(t"Will join {self.host} as a {self.role} ({reason})")


def _add_join(plan: JoinsPlan, play: Play, candidate: _JoinCandidate, view: HostInfo) -> None:
    """Add one host's join, or the reason why it is refused."""
    host = candidate.host
    attempted = f"let {candidate.host} join"
    try:
        if candidate.role == "manager" and not candidate.is_member:
            node_changes.require_joinable(attempted, view, candidate.info)
        join = joining.plan_join(
            play,
            host,
            view,
            candidate.former,
            rejoin=not candidate.is_member and candidate.info.state != "inactive",
            address=play.address_of(host),
            attempted=attempted,
            removed=play.options_for(BringNodesBackOptions).former,
            is_cut_off=True,
        )
        join.step.merged = _merged_settings(play, candidate, view)
    except Refused as error:
        plan.kept_out[host] = str(error).rstrip(".")
        plan.lines.append(say.text(t"{host}: {error}"))
        return
    _add_adoption(join.step, candidate, play.options_for(BringNodesBackOptions).successors.get(host))
    plan.joining[host] = join.step
    plan.holds += join.holds
    plan.lines += [candidate.describe(), *join.lines]


def _merged_settings(play: Play, candidate: _JoinCandidate, view: HostInfo) -> NodeSettings | None:
    """Return the labels and availability of a host that replaces several. A restore has decided them before it renamed their nodes."""
    options = play.options_for(BringNodesBackOptions)
    host = candidate.host
    if not candidate.former or host not in options.successors:
        return None
    if host in options.settings:
        return decode(NodeSettings, options.settings[host], f"bring_nodes_back_settings.{host}")
    own = [node for node in view.nodes if node.id == candidate.info.node_id and not is_unconfigured(node)]
    return merged_nodes.settings_for(play, host, [*own, *candidate.former])


def _replaced_nodes(node_ids: t.Any, nodes: t.Iterable[Node], known: t.Container[Node]) -> list[Node]:
    """Return the absent nodes that bring_nodes_back_successors gives a host, beyond those that it is known to replace."""
    named = (node for node in nodes if node.id in parse_list(node_ids) and node not in known)
    return [node for node in named if not node.manager and node.state != "ready"]


def _add_adoption(step: JoinStep, candidate: _JoinCandidate, node_ids: t.Any) -> None:
    """Plan to keep tasks off a joining host until it has renamed the volumes that are named after its former nodes."""
    volumes = candidate.info.facts.volumes or ()
    named = []
    for node_id in step.replaces:
        if node_id in parse_list(node_ids) and any(node_id in name for name in volumes):
            named.append(node_id)
    if named:
        step.adopts = named
        step.availability = None if candidate.is_member else "pause"


def _with_known_hosts(play: Play) -> Play:
    """Return the play with the facts from bring_nodes_back_known for the hosts that were in no swarm and have not answered now."""
    given = play.options_for(BringNodesBackOptions).known
    known = {}
    for host, info in play.infos.items():
        if info.is_silent and given.get(host, {}).get("state") == "inactive":
            completed = complete(SwarmInfo, given[host])
            known[host] = encode(decode(SwarmInfo, completed, f"bring_nodes_back_known.{host}"))
    return play.with_infos(known) if known else play


def _wiped_workers(info: HostInfo, nodes: t.Iterable[Node]) -> list[Node]:
    """Return the absent workers with the name and address of a host that has lost its swarm state and node ID."""
    if info.node_id:
        return []
    absent = [node for node in nodes if node.role == "worker" and node.state != "ready" and not node.manager]
    return [node for node in absent if machine_of(info).matches(node, Match.ADDRESS)]
