# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report which nodes are back after a restore, a quorum recovery or bring_nodes_back."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.listing import abridged
from ....module_utils.results.member import MemberResult
from ....module_utils.workloads.node_map import Machine, Match
from ....module_utils.workloads.overrides.restoring_label import restored_point
from ...framework.planning import host_names, other_swarm
from ...framework.planning.host_info import HostInfo
from ...framework.planning.lines import to_do
from ...framework.planning.machines import machine_of
from ...framework.planning.plan import CHECK_HEALTH, NO_ANSWER, Plan, Play
from ..nodes import joining
from . import fencing, parking
from .outage import hold_report
from .phases import ManagersPlan, WorkersPlan
from .swarm_status import Baseline, status_lines

#: The results that report_rejoins reads, for the declarations of the phases that call it.
REJOIN_REQUIRED = (
    "__swarm_info",
    "__swarm_later",
    "__swarm_managers",
    "__swarm_workers",
    "__swarm_outage_released",
    "__swarm_unparked",
    "__swarm_after",
)
REJOIN_OPTIONAL = ("__swarm_joined", "__swarm_replaced", "__swarm_released")
_BRING_BACK = say.playbook("bring_nodes_back")


@dataclasses.dataclass
class _AbsentManagers:
    lost: list[str] = dataclasses.field(default_factory=list)  #: hosts that the operator declared lost
    left_out: list[str] = dataclasses.field(default_factory=list)  #: hosts that an option excludes
    unrelated: list[str] = dataclasses.field(default_factory=list)  #: hosts that belong to another running swarm
    missing: list[str] = dataclasses.field(default_factory=list)  #: all others, each with the reason


def final_view(play: Play) -> HostInfo:
    """Return what the swarm's manager reported after all joins."""
    return play.host_infos("after").get(play.required("managers", ManagersPlan).through.host, HostInfo(NO_ANSWER))


def report_rejoins(play: Play, before: Baseline, lost: t.Sequence[str] = ()) -> Plan:
    """Report which nodes are back, and the swarm's status. Missing nodes are failures, except for the managers in `lost`."""
    swarm = final_view(play)
    if not swarm.nodes:
        host = play.required("managers", ManagersPlan).through.host
        failure = say.text(t"Could not read the final state of the swarm: {host}: {swarm.why}. Run {_again(play)}.")
        return Plan(failures=[failure])
    report = Plan(lines=status_lines(swarm, before))
    absent = _AbsentManagers() if play.check else _absent_managers(play, swarm.nodes, before, lost)
    if absent.lost:
        report.lines.append(
            to_do(
                t"keep {', '.join(absent.lost)} off, which you have declared lost. Remove each from the inventory, or "
                t"set up a new host in its place and run: {_BRING_BACK}"
            )
        )
    workers = play.outcome("workers", WorkersPlan).value
    if left_out := absent.left_out + (workers.not_joined if workers else []):
        report.lines.append(f"Left out as requested: {', '.join(left_out)}. To bring them back, run: " + _BRING_BACK)
    if absent.unrelated:
        report.lines.append(say.warning(f"not joined, because they are in another swarm: {abridged(absent.unrelated)}"))
    lines, report.failures = joining.outcome(play)
    report.lines += [*lines, *parking.report_lines(play), *_stopped_lines(play), *silent_workers(play, swarm.nodes)]
    holds = hold_report(play)
    report.lines += holds.lines
    report.failures += holds.failures
    if workers:
        report.failures += _missing_workers(play, workers, swarm.nodes, before)
    if absent.missing:
        report.failures.append(
            say.text(
                t"The swarm works, but not all of its managers are back: {say.join('; ', absent.missing)}. "
                t"Repair or replace these hosts, and run the same command {_again(play)} to join them. "
                t"Remove permanently lost hosts from the group {play.shared.swarm_managers_group}. "
                t"If that group serves several swarms, name this swarm's own with {say.options({'swarm_managers_group': 'GROUP'})}."
            )
        )
    return report


def _again(play: Play) -> str:
    return "again WITHOUT restore_replace_state" if play.options.get("replace_state") else "again"


def _stopped_lines(play: Play) -> list[str]:
    """Name the services that an earlier run has stopped for their data, and that are still without tasks."""
    first = play.everybody().get(play.required("managers", ManagersPlan).through.host)
    workloads = first.facts.workloads if first else None
    services = workloads.services if workloads else ()
    stopped = {service["ID"] for service in services if restored_point(service["Spec"])}
    return [
        say.warning(
            t"service {service.name} stays stopped by an unfinished restore or move of data. "
            t"To get the command that finishes it, run: {say.playbook('health')}"
        )
        for service in final_view(play).facts.services or ()
        if service.id in stopped and not service.desired
    ]


def silent_workers(play: Play, nodes: t.Sequence[Node]) -> list[str]:
    """Warn of each worker that stays down because its host could not be inspected. It may be lost for good."""
    down = {place for node in nodes if node.state == "down" for place in node.places}
    ready = {place for node in nodes if node.state == "ready" for place in node.places}
    return [
        say.warning(t"the worker {host} stays down: {info.why.rstrip('.')}. Run {_again(play)} when its host answers")
        for host, info in play.latest("swarm_workers_group").items()
        if host in play.hosts and info.is_silent and info.aliases & down and info.aliases.isdisjoint(ready)
    ]


def _absent_managers(play: Play, nodes: t.Sequence[Node], before: Baseline, lost: t.Sequence[str]) -> _AbsentManagers:
    plan = play.required("managers", ManagersPlan)
    absent = _AbsentManagers()
    excused = set(plan.excused) - {*plan.joining, *plan.kept_out}
    managers = play.latest("swarm_managers_group")
    other_swarms = {info.cluster_id for info in managers.values() if info.state == "manager"} - {
        plan.through.cluster_id
    }
    vacant = _vacant_nodes(play, nodes, before)
    are_all_back = bool(before.nodes) and not vacant
    for host, info in managers.items():
        match = max(map(machine_of(info, host=host).match, vacant), default=Match.NONE)
        may_be_accident = other_swarm.is_alone(info) and not are_all_back  # as after docker swarm init
        if info.cluster_id in other_swarms and match is Match.NONE and not may_be_accident:
            absent.unrelated.append(host)
            continue
        reason = _why_absent(play, host, info, nodes, was_member=match >= Match.ADDRESS)
        if not reason:
            continue
        aliases = fencing.aliases_of(host, info, before.nodes)
        if info.is_silent and aliases.intersection(host_names.matching(lost, aliases)):
            absent.lost.append(host)
        elif host in excused:
            absent.left_out.append(host)
        else:
            absent.missing.append(say.text(t"{host}: {reason}"))
    return absent


def _vacant_nodes(play: Play, nodes: t.Sequence[Node], before: Baseline) -> list[Machine]:
    """Return the nodes that the swarm has or had, and whose host name no ready node has now."""
    first = play.everybody().get(play.required("managers", ManagersPlan).through.host, HostInfo())
    known = [Machine.of(node) for node in (*nodes, *first.nodes)]
    known += [Machine(node.id, node.hostname, addresses={node.address}) for node in before.nodes]
    present = {node.hostname for node in nodes if node.state == "ready"}
    return [machine for machine in known if machine.hostname not in present]


def _why_absent(play: Play, host: str, info: HostInfo, nodes: t.Sequence[Node], *, was_member: bool) -> str:
    """Return why a host is not a reachable manager; empty if it is one."""
    plan = play.required("managers", ManagersPlan)
    joined = play.outcomes("joined", MemberResult).get(host) if host in plan.joining else None
    new_id = joined.value.node_id if joined and joined.value else None
    node = next((node for node in nodes if node.id == (new_id or info.node_id)), None)
    # A host that Ansible cannot reach may still be a healthy manager.
    reachable = {place for node in nodes if node.is_reachable for place in node.places}
    if (node and node.is_reachable) or (info.is_silent and not info.aliases.isdisjoint(reachable)):
        return ""
    if joined and joined.cause:
        return joined.cause
    if host in plan.kept_out:
        return plan.kept_out[host]
    if node:
        return f"its node is not in the quorum ({node.role}, {node.state})"
    if was_member and other_swarm.is_alone(info):
        return say.text(t"it is in another swarm, as its only node. {other_swarm.way_out(host, info)}")
    return info.why if info.is_silent else "it is in another swarm"


def _missing_workers(play: Play, plan: WorkersPlan, nodes: t.Sequence[Node], before: Baseline) -> list[str]:
    """Return a failure for each worker that had to join or reconnect and has not, or has lost its connection since."""
    joined = play.outcomes("joined", MemberResult)
    planned = [*play.required("managers", ManagersPlan).first_workers, *plan.joining]
    causes = {host: joined[host].cause for host in planned if host in joined} | plan.kept_out | plan.cut_off
    gone = {node.id for node in nodes if node.id in plan.expected and node.state == "down"}
    excused = play.required("managers", ManagersPlan).excused
    vacant = _vacant_nodes(play, nodes, before)
    for host, info in play.latest("swarm_workers_group").items():
        is_elsewhere = info.cluster_id not in ("", plan.through.cluster_id) and host not in excused
        if is_elsewhere and any(machine_of(info, host=host).match(node) >= Match.ADDRESS for node in vacant):
            causes[host] = say.text(t"{other_swarm.describe(host, info)}. {other_swarm.way_out(host, info)}")
        if info.node_id in gone and host not in plan.joining:
            causes.setdefault(
                host, say.text(t"it has lost its connection to the managers. To find the cause: {CHECK_HEALTH.command}")
            )
    return [
        say.text(t"The swarm works, but the worker {host} is not back: {cause}.")
        for host, cause in causes.items()
        if cause
    ]
