# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the creation of a swarm from the hosts of an inventory, or the joins of its missing hosts."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.address import host_of
from ....module_utils.engine import quorum
from ....module_utils.engine.model import Node
from ....module_utils.engine.services.placement import SchedulerNode, qualifies
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged, counted
from ....module_utils.state.network_settings import NetworkSettings
from ....module_utils.workloads.impact import Event, impact_of
from ....module_utils.workloads.node_rules import changed_spec, spec_of
from ....module_utils.workloads.workload import Workloads
from ...framework.planning import swarms
from ...framework.planning.decoding import decode
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import detail, to_do
from ...framework.planning.plan import HostVariables, Plan, Play
from ...framework.planning.planner import Planner
from ...framework.planning.report_lines import quorum_line, quorum_summary
from ...framework.planning.swarm_workloads import SITE_PREFIX, shared_volumes, workloads_of
from ...framework.settings.resolver import is_set
from ...swarm.applications.phases import add_application_check
from ...swarm.nodes import joining, node_changes
from ...swarm.nodes.manager_addresses import addresses_of
from ...swarm.nodes.steps import FinishPlan, JoinStep, NodeUpdate, delegated_info
from ...swarm.nodes.wording import announcements
from .manager_selection import select_managers
from .options import BootstrapOptions

PLANNER = Planner()
add_application_check(PLANNER, required=["__bootstrap_info"])


@dataclasses.dataclass(frozen=True)
class FirstManager:
    """The manager through which the others join. It creates the swarm if there is none."""

    host: str
    address: str


@dataclasses.dataclass(frozen=True)
class DesiredNode:
    """What the inventory specifies for a node. None leaves a setting unchanged."""

    role: str | None
    availability: str | None
    labels: dict[str, t.Any]  #: as the user wrote them; None removes a label

    def applied_to(self, node: Node) -> Node:
        spec = changed_spec(spec_of(node), role=self.role, availability=self.availability, labels=self.labels)
        return dataclasses.replace(node, role=spec["Role"], availability=spec["Availability"], labels=spec["Labels"])


@dataclasses.dataclass(kw_only=True)
class BootstrapPlan(Plan):
    first: FirstManager
    network: NetworkSettings  #: for creating the swarm
    managers: dict[str, str]  #: the address of each manager, by host
    joining: dict[str, dict[str, JoinStep]]  #: by role, then by host
    wanted: dict[str, DesiredNode]  #: by host
    shared: dict[str, list[str]]  #: the shared volumes, by node ID
    is_new: bool = False  #: whether the swarm is created


@PLANNER.phase(required=["__bootstrap_info"], ignored=["__swarm_later"])
def plan(play: Play) -> BootstrapPlan:
    """Decide which host creates the swarm, which hosts join, and how the nodes are configured."""
    infos = play.infos
    hosts = list(dict.fromkeys([*play.members("swarm_managers_group"), *play.members("swarm_workers_group")]))
    selection = select_managers(play, hosts, play.options_for(BootstrapOptions).manager_count)
    clusters = {infos[host].cluster_id for host in hosts if infos[host].state == "manager"}
    existing = swarms.api_host(infos, clusters.pop()) if len(clusters) == 1 else None
    problems = [*_problems(play, hosts), *selection.problems]
    problems += _count_problems(play, existing, selection.managers) if existing else _limit_problems(play)
    if problems:
        raise Refused("bootstrap the swarm", say.join("; ", problems), "Nothing was changed")

    first = existing or next(iter(selection.managers))
    lines = []
    if not existing:
        joining.require_configuration(f"create a swarm on {first}", infos[first])
        lines.append(f"{first} will create a swarm at {selection.addresses[first]}")
    joins, join_details = _plan_joins(play, hosts, selection.managers, first)
    zone_label = play.shared.swarm_zone_label
    wanted = {
        host: _desired_node(host, play.inventory(host), zone_label, is_manager=host in selection.managers)
        for host in hosts
    }
    workloads = workloads_of(play, infos[first], infos.values())
    lines += [f"{host} will join as a {role}" for role, steps in joins.items() for host in steps]
    lines += [_describe_update(update) for update in _node_updates(infos[first], infos, wanted)]
    effects = [*join_details, *_impact_lines(play.infos, workloads, wanted)]
    network = joining.inventory_network(play, first, selection.addresses[first])
    return BootstrapPlan(
        lines=announcements(lines or ["The swarm already matches the inventory"], is_check_mode=play.check) + effects,
        is_new=not existing,
        intent="Run without --check to apply this plan." if lines and play.check else "",
        first=FirstManager(first, infos[first].raft_address or network.manager_address),
        network=network,
        managers=selection.managers,
        joining=joins,
        wanted=wanted,
        shared={node_id: shared_volumes(workloads, node_id) for node_id, found in workloads.shared.items() if found},
    )


@PLANNER.phase(required=["__bootstrap_plan", "__swarm_now"])
def finish(play: Play) -> FinishPlan:
    """Plan to set the roles, labels and availability that differ from the inventory."""
    planned = play.required("plan", BootstrapPlan)
    infos = play.host_infos("now")
    updates = _node_updates(infos[planned.first.host], infos, planned.wanted)
    for update in updates:
        update.shared_volumes = planned.shared.get(update.id)
    return FinishPlan(host=planned.first.host, nodes=updates)


@PLANNER.phase(
    required=["__bootstrap_plan", "__swarm_now", "__swarm_changed", "__swarm_end"],
    optional=["__swarm_joined", "__swarm_replaced", "__swarm_released"],
)
def report(play: Play) -> Plan:
    """Report the hosts that have not joined, and the manager layout."""
    end = delegated_info(play, "end")
    node_ids = {node.id for node in end.nodes}
    failures = []
    planned = play.required("plan", BootstrapPlan)
    members = []
    for host in planned.wanted:
        if joining.node_id_after_join(play, host) in node_ids:
            members.append(host)
        else:
            reason = joining.join_failure(play, host) or play.host_infos("now")[host].why
            failures.append(say.text(t"{host} is not in the swarm: {reason}"))
    cause = play.outcome("changed", object).cause or end.cause
    if cause:
        failures.append(cause)
    join_lines, join_failures = joining.outcome(play)
    result = Plan(
        lines=_layout_lines(end, play.shared.swarm_zone_label) + join_lines, failures=failures + join_failures
    )
    result.verdict = [" ".join(_outcome(play, planned, members, end, has_failed=bool(result.failures)))]
    listed = play.members("swarm_managers_group")
    if promoted := [host for host in planned.managers if host in members and host not in listed]:
        result.closing_warnings.append(
            to_do(f"move {abridged(promoted)} to the managers' group. Other hosts get no unlock key.")
        )
    escrow = play.shared.swarm_escrow_file
    if planned.is_new and escrow and play.options_for(BootstrapOptions).autolock:
        result.closing_warnings.append(
            to_do(f"save {escrow} outside the controller. The managers need its unlock key after each restart.")
        )
    return result


def _outcome(play: Play, planned: BootstrapPlan, members: list[str], end: HostInfo, *, has_failed: bool) -> list[str]:
    """Return the sentences of the verdict: whether a swarm was created, which hosts joined, and which nodes were changed."""
    sentences = [f"A new swarm was created on {planned.first.host}."] if planned.is_new else []
    for role, steps in planned.joining.items():
        if joined := [host for host in steps if host in members]:
            sentences.append(f"{abridged(joined)} joined as {f'a {role}' if len(joined) == 1 else f'{role}s'}.")
    updates = play.outcome("changed", object).items
    if updated := [update.loop_item(NodeUpdate).name for update in updates if update.changed]:
        sentences.append(f"The role, availability or labels of {abridged(updated)} were set.")
    if not sentences:
        sentences.append("No node was added or changed." if has_failed else "The swarm already matched the inventory.")
    if end.quorum:
        sentences.append(f"The swarm has {counted(len(end.nodes), 'node')}: {quorum_summary(end.quorum)}.")
    return sentences


def _layout_lines(view: HostInfo, zone_label: str) -> list[str]:
    if not view.nodes or not view.quorum:
        return []
    reasons = list(quorum.odd_reasons(len(quorum.managers_of(view.nodes))))
    if zone_label and any(node.labels.get(zone_label) for node in view.nodes):
        reasons += quorum.zone_reasons(view.nodes, zone_label)
    state = quorum_line(view) if view.quorum.reasons else detail(quorum_line(view))
    return [state, *(say.text(t"{reason.message}. {reason.remedy}") for reason in reasons)]


def _problems(play: Play, hosts: t.Sequence[str]) -> t.Iterator[str]:
    """Yield each reason why the hosts cannot form one swarm."""
    infos = play.infos
    yield from filter(None, [swarms.split_reason(infos)])
    members = [host for host in hosts if infos[host].state != "inactive" and not infos[host].is_silent]
    clusters = {infos[host].cluster_id for host in members} - {""}
    if len(clusters) > 1:
        yield f"the hosts are in {len(clusters)} swarms: {', '.join(sorted(clusters))}"
    known = {node.id for host in hosts for node in infos[host].nodes}
    strangers = [host for host in members if infos[host].state == "worker" and infos[host].node_id not in known]
    if strangers:
        yield f"{', '.join(strangers)} belong to a swarm that none of the managers is in"
    for host in hosts:
        info = infos[host]
        address = host_of(play.address_of(host))
        if info.state not in ("manager", "worker", "inactive"):
            yield f"{host}: " + info.why
        elif info.state == "inactive" and info.state_directory.exists:
            yield f"{host}: its engine is in no swarm, but its disk contains swarm state; restore it, or move it away"
        elif address and address not in info.own_addresses and address not in addresses_of(info, address):
            yield f"{host}: its address {address} is not an address of this host"
    if play.options_for(BootstrapOptions).autolock and not play.has_escrow:
        yield "bootstrap_autolock is set, but no escrow is configured for the unlock key; set swarm_escrow_file or swarm_escrow_program in the inventory"
    if play.options_for(BootstrapOptions).autolock and (refusal := play.escrow_refusal):
        yield say.text(
            t"bootstrap_autolock is set, but swarm_escrow_file would not keep the key: {refusal.cause}. {refusal.remedy}"
        )


def _managers_left_out(play: Play) -> list[str]:
    """Return the hosts of the managers' group that are not in the run."""
    return [host for host in play.groups.get(play.shared.swarm_managers_group, ()) if host not in play.hosts]


def _count_problems(play: Play, existing: str, chosen: t.Iterable[str]) -> t.Iterator[str]:
    """Yield a reason if workers were chosen to reach a number of managers that was counted without some of them."""
    listed = play.members("swarm_managers_group")
    in_run = {info.node_id for info in play.infos.values()}
    members = [node.hostname for node in quorum.managers_of(play.infos[existing].nodes) if node.id not in in_run]
    absent = _managers_left_out(play) or sorted(members)
    if absent and any(host not in listed and play.infos[host].state != "manager" for host in chosen):
        yield (
            f"the run leaves out the managers {abridged(absent)}, and would promote workers to reach "
            "bootstrap_manager_count; include all managers; remove lost ones with remove_node, and from the inventory"
        )


def _limit_problems(play: Play) -> t.Iterator[str]:
    """Yield a problem if --limit excludes a manager.

    A manager outside the run may already have a swarm, so none may be created without it.
    """
    if missing := _managers_left_out(play):
        yield say.text(
            t"no host of this run is in a swarm, but the run leaves out {', '.join(missing)}, "
            t"which may be in one. Run without --limit. To create a separate swarm, "
            t"put its managers into another group, and add {say.options({'swarm_managers_group': 'GROUP'})}"
        )


def _plan_joins(
    play: Play, hosts: t.Sequence[str], managers: t.Mapping[str, str], first: str
) -> tuple[dict[str, dict[str, JoinStep]], list[str]]:
    """Return the joins by role and host, and the lines that describe their effects."""
    view = play.infos[first]
    manager_joins: dict[str, JoinStep] = {}
    worker_joins: dict[str, JoinStep] = {}
    lines = []
    for host in sorted(hosts, key=lambda host: host not in managers):
        if host != first and play.infos[host].state == "inactive":
            address = managers.get(host, play.address_of(host))
            join = joining.plan_join(play, host, view, [], rejoin=False, address=address, attempted=f"let {host} join")
            joins = manager_joins if host in managers else worker_joins
            joins[host] = join.step
            lines += join.lines
    for host in manager_joins:
        node_changes.require_joinable(f"let {host} join", view, play.infos[host])
    return {"manager": manager_joins, "worker": worker_joins}, lines


def _desired_node(host: str, variables: HostVariables, zone_label: str, *, is_manager: bool) -> DesiredNode:
    labels = decode(dict[str, t.Any], variables.swarm_labels or {}, f"swarm_labels of {host}")
    if zone_label and is_set(variables.swarm_zone):
        labels[zone_label] = variables.swarm_zone
    availability = None if variables.swarm_availability is None else str(variables.swarm_availability)
    return DesiredNode("manager" if is_manager else None, availability, labels)


def _node_updates(view: HostInfo, infos: HostInfos, wanted: t.Mapping[str, DesiredNode]) -> list[NodeUpdate]:
    """Return an update for each node whose role, availability or labels differ from the inventory."""
    nodes = {node.id: node for node in view.nodes}
    updates = []
    for host, desired in wanted.items():
        node = nodes.get(infos[host].node_id)
        if node is None or (changed := desired.applied_to(node)) == node:
            continue
        update = NodeUpdate(node.id, host)
        if changed.role != node.role:
            update.role = desired.role
        if changed.availability != node.availability:
            update.availability = desired.availability
        if changed.labels != node.labels:
            update.labels = desired.labels
        updates.append(update)
    return updates


def _describe_update(update: NodeUpdate) -> str:
    parts = ["will be promoted"] if update.role else []
    if update.availability is not None:
        parts.append(f"will get availability {update.availability}")
    if update.labels:
        parts.append(f"will get labels {', '.join(f'{name}={value}' for name, value in update.labels.items())}")
    return f"{update.name}: {', '.join(parts)}"


def _impact_lines(infos: HostInfos, workloads: Workloads, wanted: t.Mapping[str, DesiredNode]) -> list[str]:
    """Describe what drains, promotions and new labels will do to tasks. Raises Refused if one would leave its data behind."""
    if not workloads.services:
        return []
    before = {place.node.id: place for place in workloads.places}
    after = dict(before)
    for host, desired in wanted.items():
        node_id = infos[host].node_id or host
        place = before.get(node_id) or _new_place(host, infos[host], like=workloads.places[0])
        after[node_id] = _changed_place(place, desired)
    future = dataclasses.replace(workloads, places=list(after.values()))
    lines = []
    for node_id, place in before.items():
        is_drained = after[node_id].node.availability == "drain" and place.node.availability != "drain"
        templates = {service["ID"]: service["Spec"]["TaskTemplate"] for service in workloads.services}
        evicted = {
            service_id
            for service_id, template in templates.items()
            if is_drained or (qualifies(place, template) and not qualifies(after[node_id], template))
        }
        impact = impact_of(future, [node_id], Event.DRAIN, service_ids=evicted)
        impact.require_data_stays("bootstrap the swarm", prefix=SITE_PREFIX)
        impact.require_no_loss("bootstrap the swarm", prefix=SITE_PREFIX)
        lines += impact.lines()
    return lines


def _new_place(host: str, info: HostInfo, *, like: SchedulerNode) -> SchedulerNode:
    """Return the node that a host will be once it has joined, assuming the platform and the plugins of an existing one."""
    place = SchedulerNode.from_api(
        {"ID": host, "Description": {"Hostname": info.hostname}, "Status": {"State": "ready"}}
    )
    platform = {name: value for name, value in like.facts.items() if name.startswith("node.platform.")}
    return dataclasses.replace(like, node=place.node, facts={**place.facts, **platform})


def _changed_place(place: SchedulerNode, desired: DesiredNode) -> SchedulerNode:
    """Return a node as the scheduler will see it once it matches the inventory."""
    node = desired.applied_to(place.node)
    facts = {name: value for name, value in place.facts.items() if not name.startswith("node.labels.")}
    labels = {f"node.labels.{name}": value for name, value in node.labels.items()}
    return dataclasses.replace(place, node=node, facts={**facts, **labels, "node.role": node.role})
