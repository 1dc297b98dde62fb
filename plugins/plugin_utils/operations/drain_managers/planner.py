# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the drain of each swarm's managers, so that they run no tasks."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.engine.services.purpose import is_declared_job
from ....module_utils.errors import Refused
from ....module_utils.workloads.impact import Event, Impact, impact_of
from ....module_utils.workloads.other_runs import require_no_restore_on
from ....module_utils.workloads.workload import Workloads
from ...framework.planning import swarms
from ...framework.planning.blank_managers import report_blank_managers
from ...framework.planning.host_info import HostInfo
from ...framework.planning.lines import detail, with_brief
from ...framework.planning.plan import CHECK_HEALTH, Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.planning.swarm_workloads import SITE_PREFIX, require_no_move_on, shared_volumes, workloads_of
from ...swarm.applications import expectations
from ...swarm.applications.check import Expected
from ...swarm.applications.observation import Observation
from ...swarm.applications.phases import add_application_check
from ...swarm.applications.stopped_data import require_no_stopped_data
from ...swarm.moving.move_plan import MovePlan
from ...swarm.moving.request import MoveRequest
from ...swarm.nodes.node_changes import NodeRef, node_refs
from ...swarm.nodes.wording import short_name
from .options import DrainManagersOptions

PLANNER = Planner(subject=EACH_SWARM)
_ATTEMPTED = "drain managers"
_MOVE_OPTION = "drain_managers_move_data"


@dataclasses.dataclass(kw_only=True)
class DrainManagersPlan(Plan):
    #: For the API host of each swarm, the managers that it drains, in order.
    steps: dict[str, list[NodeRef]] = dataclasses.field(default_factory=dict)
    shared: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: the shared volumes, by node ID
    names: dict[str, str] = dataclasses.field(default_factory=dict)  #: for the verdict, by node ID
    left_out: list[str] = dataclasses.field(default_factory=list)  #: an error for each swarm that cannot be drained


@PLANNER.phase(required=["__drain_managers_info"])
def plan(play: Play) -> DrainManagersPlan:
    """Select the managers to drain, and check that no task would leave its data behind."""
    blank = Plan()
    report_blank_managers(blank, play, [host for host in play.hosts if _is_drained_by_default(play, host)])
    result = DrainManagersPlan(lines=blank.lines, left_out=[*_left_out(play), *blank.failures])
    infos = {info.node_id: info for info in play.infos.values()}
    for swarm, targets in _selected(play):
        own = play.adopt_settings(swarm.infos, must_agree=True)
        workloads = workloads_of(own, swarm.view, swarm.infos.values())
        require_no_move_on(_ATTEMPTED, swarm.view, [node.id for node in targets])
        impact = _checked_impact(own, workloads, targets)
        require_no_restore_on(_ATTEMPTED, workloads.services, [node.id for node in targets])
        seen = Observation(own, swarm)
        undrained = [node.id for node in targets if node.availability != "drain"]
        require_no_stopped_data(_ATTEMPTED, seen, undrained, move_option=_MOVE_OPTION)
        hosts = swarms.hosts_of(swarm.infos, targets)
        for node in targets:
            name = short_name(node, swarm.view.nodes, hosts.get(node.id, ""))
            result.names[node.id] = name
            result.lines.append(_describe(node, name, infos.get(node.id, HostInfo())))
            result.shared[node.id] = shared_volumes(workloads, node.id)
        result.lines += [*impact.lines(), *_unused_data(seen, targets)]
        result.steps[str(swarm.host)] = node_refs(targets)
    return result


@PLANNER.phase(required=["__drain_managers_plan", "__drain_managers_drained"])
def report(play: Play) -> Plan:
    """Say which managers were drained. The lines name the skipped swarms, for which the role fails at its end."""
    planned = play.required("plan", DrainManagersPlan)
    drained = []
    unchanged = []
    left = []
    for host, nodes in planned.steps.items():
        attempts = {item.loop_item(NodeRef).id: item for item in play.outcome("drained", object, host).items}
        for node in nodes:
            attempt = attempts.get(node.id)
            if attempt is None or not attempt.succeeded:
                left.append(planned.names[node.id])
            elif attempt.changed:
                drained.append(planned.names[node.id])
            else:
                unchanged.append(planned.names[node.id])
    verdict = [(say.join(", ", drained) or "No manager") + f" {'would be' if play.check else _were(drained)} drained."]
    if unchanged:
        verdict.append(say.text(t"{say.join(', ', unchanged)} {_were(unchanged)} already drained."))
    if left:
        verdict.append(say.text(t"{say.join(', ', left)} could not be drained: see the error above."))
    return Plan(lines=list(map(detail, planned.left_out)), verdict=[say.join(" ", verdict), *planned.left_out])


def _were(names: t.Sized) -> str:
    return "were" if len(names) > 1 else "was"


@PLANNER.phase(required=["__drain_managers_info"])
def move_request(play: Play) -> MoveRequest:
    """Request that all data is moved off the managers that will be drained."""
    request = MoveRequest()
    for swarm, targets in _selected(play):
        if play.adopt_settings(swarm.infos, must_agree=True).options_for(DrainManagersOptions).move_data:
            request.nodes += [node.id for node in targets]
    return request


@PLANNER.phase(required=["__drain_managers_info", "__swarm_moves"])
def before_move(play: Play) -> Plan:
    """Check the drain before any data is moved, so that none is moved for a drain that would be refused."""
    moves = play.required("moves", MovePlan)
    result = Plan()
    for swarm, targets in _selected(play) if moves.moves else ():
        own = play.for_hosts(swarm.infos)
        impact = _checked_impact(own, moves.without_moved(workloads_of(own, swarm.view, swarm.infos.values())), targets)
        names = say.nodes(node.hostname for node in targets)
        result.lines += [say.text(t"Then {names} will be drained"), *impact.lines()]
    return result


def _checked_impact(play: Play, workloads: Workloads, targets: list[Node]) -> Impact:
    impact = impact_of(workloads, [node.id for node in targets], Event.DRAIN)
    impact.require_no_loss(_ATTEMPTED, prefix=SITE_PREFIX)
    impact.require_data_stays(_ATTEMPTED, prefix=SITE_PREFIX, move_option=_MOVE_OPTION)
    if not play.options_for(DrainManagersOptions).allow_stranded:
        impact.require_takers(_ATTEMPTED, allowed_by="drain_managers_allow_stranded", move_option=_MOVE_OPTION)
    return impact


def _unused_data(seen: Observation, targets: list[Node]) -> t.Iterator[str]:
    """Warn of the data on these nodes whose service has no task, and cannot start there once they are drained."""
    stopped = []
    for service_id, tasks in seen.task_data.items():
        if not is_declared_job(seen.specs[service_id]):
            stopped += [task for task in tasks if not task.node]
    for node in targets:
        if names := sorted({task.service for task in stopped if node.id in (task.home, *task.candidates)}):
            yield say.warning(
                t"{say.node(node.hostname)} has data of stopped services, which cannot start on it after the drain: {', '.join(names)}. "
                t"Before you start them, run again with {say.options({'drain_managers_move_data': 'true'})}"
            )


def _selected(play: Play) -> list[tuple[swarms.Swarm, list[Node]]]:
    """Return the managers to drain in each swarm that has any."""
    hosts = {info.node_id: host for host, info in play.infos.items()}
    result = []
    unmatched = {name for host in play.hosts for name in play.for_host(host).options_for(DrainManagersOptions).nodes}
    for swarm in swarms.quorate_swarms(_ATTEMPTED, play.infos).values():
        own = play.for_hosts(swarm.infos)
        own.require_agreement("drain_managers_nodes")
        requested = set(own.options_for(DrainManagersOptions).nodes)
        if targets := _select_managers(swarm.view.nodes, requested, hosts):
            result.append((swarm, targets))
            unmatched.difference_update(*(_aliases(node, hosts) for node in targets))
    if unmatched:
        names = ", ".join(sorted(unmatched))
        raise Refused(_ATTEMPTED, f"no swarm of this play has a manager {names}", "Nothing was changed")
    return result


def _left_out(play: Play) -> list[str]:
    """Return an error for each swarm without a quorum and each manager of an unknown swarm, unless the user has named other nodes."""
    found = swarms.swarms_of(play.infos)
    reasons = []
    for swarm in found:
        if not swarm.host and any(_is_drained_by_default(play, host) for host in swarm.infos):
            reasons.append(say.text(t"{say.swarm(swarm.cluster_id)} was not drained: {swarm.problem}"))
    for host, problem in swarms.strays(play.infos, found).items():
        if problem and _is_drained_by_default(play, host):
            reasons.append(say.text(t"{host} was not drained: {problem}"))
    return [say.text(t"{reason}. To see what it needs: {CHECK_HEALTH.command}") for reason in reasons]


def _is_drained_by_default(play: Play, host: str) -> bool:
    own = play.for_host(host)
    return host in own.members("swarm_managers_group") and not own.options_for(DrainManagersOptions).nodes


def _aliases(node: Node, hosts: t.Mapping[str, str]) -> set[str]:
    return {node.id, node.hostname, hosts.get(node.id, "")}


def _select_managers(nodes: list[Node], requested: set[str], hosts: t.Mapping[str, str]) -> list[Node]:
    if not requested:
        return [node for node in nodes if node.manager]
    selected = [node for node in nodes if requested & _aliases(node, hosts)]
    for node in selected:
        if not node.manager:
            raise Refused(
                _ATTEMPTED, t"{node.name} is not a manager", "Nothing was changed. Correct drain_managers_nodes"
            )
    return selected


def _describe(node: Node, name: str, info: HostInfo) -> str:
    """Announce a drain. The line is a detail if it says no more than the verdict will."""
    action = "is already drained" if node.availability == "drain" else "will be drained"
    containers = info.facts.containers
    if containers is None:
        rest = "its standalone containers are unknown"
    elif containers:
        rest = f"these standalone containers will stay: {', '.join(containers)}"
    else:
        return detail(t"{node.name} {action}; it has no standalone containers")
    return with_brief(t"{node.name} {action}; {rest}", t"{name} {action}; {rest}")


def expected_applications(play: Play) -> Expected:
    drained = [node.id for nodes in play.required("plan", DrainManagersPlan).steps.values() for node in nodes]
    return expectations.after_drain(
        play, drained, allow_stranded=lambda own: own.options_for(DrainManagersOptions).allow_stranded
    )


add_application_check(PLANNER, expected_applications, required=["__drain_managers_info", "__drain_managers_plan"])
