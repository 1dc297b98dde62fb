# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the redistribution of the tasks of unevenly spread services in each swarm."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.storage import AnonymousVolume
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged, counted
from ....module_utils.results.rebalance import RebalanceResult
from ...framework.planning.blank_managers import report_blank_managers
from ...framework.planning.lines import detail
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.planning.report_lines import report_swarms
from ...framework.planning.swarms import Swarm, swarms_of
from ...swarm.applications.phases import add_application_check
from ...swarm.moving.request import MoveRequest
from ...swarm.nodes.wording import counted_were
from ...swarm.recovery.recreation import only_swarm
from .options import RebalanceOptions

PLANNER = Planner(subject=EACH_SWARM)
add_application_check(PLANNER, required=["__rebalance_info"])
#: Why a service was skipped, by its outcome. Global services and jobs cannot be uneven, and `crowded` gets a warning.
_LEFT_BECAUSE = {
    "uneven": "too few of its tasks would move",
    "updating": "it is being updated",
    "paused": "its last update has failed",
    "unsettled": "not all of its tasks run",
    "not_judged": "its placement depends on generic resources or cluster volumes, or the nodes lack capacity",
}


@dataclasses.dataclass(kw_only=True)
class RebalancePlan(Plan):
    steps: dict[str, str] = dataclasses.field(default_factory=dict)  #: the cluster ID for one manager of each swarm
    anonymous_volumes: dict[str, list[AnonymousVolume]] = dataclasses.field(default_factory=dict)  #: by node ID


@PLANNER.phase(required=["__rebalance_info"])
def plan(play: Play) -> RebalancePlan:
    """Choose the manager that rebalances the services of each swarm."""
    _require_choice(play)
    swarms = [swarm for swarm in _swarms(play) if not swarm.problem]
    return RebalancePlan(
        lines=[
            detail(t"{say.swarm_label(swarm.cluster_id)}{swarm.host} will look for uneven services") for swarm in swarms
        ],
        steps={str(swarm.host): swarm.cluster_id for swarm in swarms},
        anonymous_volumes={
            info.node_id: info.facts.workloads.anonymous_volumes
            for info in play.infos.values()
            if info.node_id and info.facts.workloads
        },
    )


def _require_choice(play: Play) -> None:
    options = play.options_for(RebalanceOptions)
    if not (options.services or options.labels):
        everything = say.literal("-e 'rebalance_services=*'")
        remedy = t"Set rebalance_services or rebalance_labels. For all services, add {everything}"
        raise Refused("rebalance services", "none were chosen", remedy)


def _swarms(play: Play) -> t.Iterator[Swarm]:
    """Yield the swarms of the play. Unusable settings are a problem of their swarm."""
    for swarm in swarms_of(play.infos):
        try:
            _require_choice(play.adopt_settings(swarm.infos, must_agree=True))
        except Refused as error:
            yield dataclasses.replace(swarm, problem=str(error))
        else:
            yield swarm


@PLANNER.phase(required=["__rebalance_info", "__rebalance_chosen"])
def move_request(play: Play) -> MoveRequest:
    """Request that the selected services are spread with their data. Only a manager knows the labels that select them."""
    only_swarm(play, "move data")
    request = MoveRequest(minimum_moves=max(1, play.options_for(RebalanceOptions).minimum_moves))
    for outcome in play.outcomes("chosen", RebalanceResult).values():
        if outcome.value is None:
            request.failures.append(say.text(t"{outcome.cause}."))
        else:
            request.services += [service.name for service in outcome.value.services]
    return request


@PLANNER.phase(required=["__rebalance_info", "__rebalance_outcome"])
def report(play: Play) -> Plan:
    """Report the outcome for the services of each swarm."""
    outcomes = {host: with_progress(outcome) for host, outcome in play.outcomes("outcome", RebalanceResult).items()}
    swarms = list(_swarms(play))
    # A silent worker only keeps the services that may have data on it from moving.
    workers = set(play.groups.get(play.shared.swarm_workers_group, ()))
    workers.difference_update(play.groups.get(play.shared.swarm_managers_group, ()))
    others = {host: info for host, info in play.infos.items() if host not in workers}
    summary = report_swarms(others, swarms, outcomes, summarize)
    summary.lines = [detail(line) if line not in summary.failures else line for line in summary.lines]
    report_blank_managers(summary, play, play.hosts)
    for swarm in swarms:
        result = outcomes[swarm.host].value if swarm.host in outcomes else None
        if result:
            summary.verdict += _verdict(swarm, result, is_check_mode=play.check)
        if result and result.underused_nodes:
            summary.closing_warnings.append(_crowding_warning(play.for_hosts(swarm.infos), swarm, result))
    return summary


def _verdict(swarm: Swarm, result: RebalanceResult, *, is_check_mode: bool) -> list[str]:
    """Return a swarm's verdict: the number of rebalanced services, and a line for each service that was moved or left uneven."""
    if not result.services:
        headline = say.text(t"No service of {say.swarm(swarm.cluster_id)} was chosen, so nothing was changed.")
    else:
        moved = sum(service.outcome == "rebalanced" for service in result.services)
        even = sum(service.outcome == "even" and not service.reason for service in result.services)
        count = f"{counted(moved, 'service')} would be" if is_check_mode else counted_were(moved, "service")
        headline = say.text(t"{count} rebalanced in {say.swarm(swarm.cluster_id)}.")
        if even:
            headline += f" {counted_were(even, 'service')} already spread evenly."
    lines = []
    for service in result.services:
        if service.outcome in _LEFT_BECAUSE:
            lines.append(f"{service.name} was skipped: {_LEFT_BECAUSE[service.outcome]}")
        elif service.outcome == "even" and service.reason:
            lines.append(say.text(t"{service.name} was not moved: {service.reason}"))
        elif service.outcome in ("rebalanced", "still_uneven", "local_data"):
            lines.append(_describe_services(RebalanceResult(services=[service])))
    lines += [f"no service has the label {label}" for label in result.unmatched_labels or ()]
    return [headline, *("  " + line for line in lines)]


def _crowding_warning(play: Play, swarm: Swarm, result: RebalanceResult) -> str:
    """Name the nodes that stay underused, and the command that moves services there."""
    nodes = [
        say.node(node) + (" keeps fewer tasks than other nodes" if count else " stays empty")
        for node, count in sorted((result.underused_nodes or {}).items())
    ]
    crowded = [service for service in result.services if service.outcome == "crowded"]
    names = [service.name for service in crowded]
    caution = ""
    if local := [service.name for service in crowded if service.reason]:
        caution = (
            f"First check that every node has the images and bind mounts of {abridged(local)}, or can pull the images. "
        )
    variables = {"rebalance_services": ",".join(names)}
    if play.options_for(RebalanceOptions).method != "force_update":
        variables["rebalance_method"] = "force_update"
    command = say.playbook("rebalance", variables)
    if not set(play.groups.get(play.shared.swarm_managers_group, ())) <= set(swarm.infos):  # others may lack the names
        command = say.command(t"{command} --limit {','.join(swarm.infos)}")
    return say.warning(
        t"{say.swarm_label(swarm.cluster_id)}{abridged(nodes)}. Changing that restarts {abridged(names)}, and a service "
        t"with one task can be down until its new task runs. {caution}To accept that short outage: {command}"
    )


def with_progress(outcome: Outcome[RebalanceResult]) -> Outcome[RebalanceResult]:
    """Return the outcome of a rebalance, with the services that were handled before a failure added to its message."""
    progress = _describe_services(outcome.read_as(RebalanceResult)) if outcome.cause else ""
    if not progress:
        return outcome
    return Outcome(RebalanceResult, {"failed": True, "msg": say.text(t"{outcome.cause}. Before that: {progress}")})


def summarize(result: RebalanceResult) -> str:
    """Describe the services of a successful rebalance in one line."""
    return _describe_services(result) or "none of its services was chosen"


def _describe_services(result: RebalanceResult) -> str:
    parts = []
    untouched = []
    for service in result.services:
        status = f"{service.name} {service.outcome.replace('_', ' ')}"
        if service.outcome in ("rebalanced", "still_uneven"):
            after = service.after or {}
            counts = (
                say.text(t"{say.node(host)} {count} to {after.get(host, 0)}") for host, count in service.before.items()
            )
            parts.append(say.text(t"{status} ({say.join(', ', counts)})"))
        elif service.outcome == "local_data":
            parts.append(say.text(t"{service.name} left uneven ({service.reason})"))
        elif service.outcome != "failed":
            untouched.append(status)
    if untouched:
        parts.append(f"not touched: {', '.join(untouched)}")
    parts += [f"no service has the label {label}" for label in result.unmatched_labels or ()]
    return say.join("; ", parts)
