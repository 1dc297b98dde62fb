# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the join of one host: its network settings, and the effect on the workloads of the nodes that it replaces."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.results.info import CONFIGURATION, UnfinishedRejoin
from ....module_utils.results.member import MemberResult
from ....module_utils.results.node import NodeResult
from ....module_utils.state.network_settings import NetworkSettings, settings_for_rejoin
from ....module_utils.workloads.finished_jobs import finished_jobs, global_reruns, reruns_after_removal
from ....module_utils.workloads.impact import Event, Impact, impact_of
from ....module_utils.workloads.node_map import Match, former_nodes
from ....module_utils.workloads.node_settings import NodeSettings
from ....module_utils.workloads.replaced_constraints import constraints_on
from ....module_utils.workloads.workload import Workloads
from ...framework.planning.host_info import HostInfo
from ...framework.planning.machines import machine_of
from ...framework.planning.plan import Play
from ...framework.planning.swarm_workloads import SITE_PREFIX, shared_volumes, workloads_of
from .manager_addresses import addresses_of
from .steps import HeldNode, JoinStep
from .successor_data import check_data, check_inherited_data, is_parked

#: A node in a user's variable: an entry of swarm_info's node list, possibly with only some fields.
NodeDocument = t.Mapping[str, t.Any]


@dataclasses.dataclass
class Join:
    """The plan for one host's join: its step, the nodes whose tasks are held, and its lines."""

    step: JoinStep
    holds: list[HeldNode]  #: applied before the host leaves
    lines: list[str]  #: for the plan


def plan_join(
    play: Play,
    host: str,
    view: HostInfo,
    former: t.Sequence[Node],
    *,
    rejoin: bool,
    address: str,
    attempted: str,
    removed: t.Sequence[NodeDocument] = (),
    is_cut_off: bool = False,
) -> Join:
    """Plan how a host joins a swarm, or finishes a join that was interrupted.

    Args:
        play: The play.
        host: The host that joins.
        view: What a manager of the swarm has returned, with the workloads.
        former: The nodes that the host replaces.
        rejoin: Whether the host leaves first.
        address: The address to advertise; empty for that of its previous node.
        attempted: For the error.
        removed: Nodes that the swarm no longer lists, as swarm_info returned them. See predecessor().
        is_cut_off: Whether the host has lost its managers. Swarm then replaces its tasks anyway, so no refusal would
            save their anonymous volumes.

    Raises:
        Refused: The host could not join, or a task would start without its data.
    """
    infos = {**play.infos, **play.host_infos("later")}
    info = infos[host]
    workloads = workloads_of(play, view, infos.values())
    record = unfinished_rejoin(info, view.cluster_id)
    own_ids = {record.node_id if record else "", info.node_id if rejoin else ""} - {""}
    replaces = _replaced_ids(info, view, former, own_ids, workloads)
    constraints = constraints_on(replaces, workloads.services, workloads.tasks, finished_jobs(workloads))
    step = JoinStep(rejoin, replaces, address)
    lines = [say.text(t"{host}: {constraint.planned()}") for constraint in constraints]
    gone = None if replaces else predecessor(info, view, removed)
    if gone:
        step.inherits = NodeSettings(dict(gone.labels), gone.availability)
        step.availability = gone.availability
        lines.append(say.text(t"{host}: will get the labels and the availability of {gone.name}"))
        lines += check_inherited_data(host, info, workloads, gone, attempted=attempted)
    has_joined = not rejoin and info.state != "inactive"
    if has_joined:
        return Join(step, [], lines)

    require_configuration(attempted, info)
    network = _network_settings(play, host, info, view.cluster_id, address, attempted)
    if network.listen_address or network.data_path_address:
        lines.insert(0, f"{host}: will join with {network}")

    workloads = _with_shared_storage(workloads, info, replaces)
    impact = impact_on_unparked(workloads, replaces, Event.RESTART)
    impact.require_data_stays(attempted, prefix=SITE_PREFIX)
    if info.state == "inactive":  # it runs no task, listens on no published port, and has no overlay network
        lines += dataclasses.replace(impact.with_idle_nodes(replaces), ports=(), containers=()).lines()
    else:
        if not is_cut_off:
            impact.require_no_loss(attempted, prefix=SITE_PREFIX)
        lines += _impact_lines(host, impact)
    lines += [*global_reruns(workloads, replaces), *reruns_after_removal(workloads, replaces)]
    places = [place for place in workloads.places if place.node.id in replaces]
    for place in places:
        lines += check_data(host, info, workloads, place, is_same_host=bool(own_ids), attempted=attempted)

    # Until the new node has the constraints and the availability of the former one, it must not be given tasks.
    is_excluded = any(constraint.excludes for constraint in constraints)
    if places and (is_excluded or any(place.node.availability != "active" for place in places)):
        step.availability = "pause"
    return Join(step, _holds(workloads, impact), lines)


def plan_restart(
    play: Play, host: str, view: HostInfo, *, attempted: str, is_cut_off: bool = False
) -> tuple[list[HeldNode], list[str]]:
    """Return the holds and the plan's lines for restarting a node's engine. Raises Refused like plan_join()."""
    infos = play.everybody()
    workloads = workloads_of(play, view, infos.values())
    impact = impact_on_unparked(workloads, [infos[host].node_id], Event.RESTART)
    impact.require_data_stays(attempted, prefix=SITE_PREFIX)
    if not is_cut_off:
        impact.require_no_loss(attempted, prefix=SITE_PREFIX)
    return _holds(workloads, impact), impact.lines()


def _with_shared_storage(workloads: Workloads, info: HostInfo, node_ids: t.Iterable[str]) -> Workloads:
    """Attribute the host's shared storage to its former nodes."""
    shared = info.facts.workloads.shared if info.facts.workloads else []
    return dataclasses.replace(workloads, shared={**workloads.shared, **dict.fromkeys(node_ids, shared)})


def _impact_lines(host: str, impact: Impact) -> list[str]:
    lines = dataclasses.replace(impact, containers=()).lines()
    if impact.containers:
        names = ", ".join(name for dummy, name in impact.containers)
        lines.append(f"{host}: standalone containers ({names}) will be off their overlay networks until it has joined")
    return lines


def _holds(workloads: Workloads, impact: Impact) -> list[HeldNode]:
    node_ids = {effect.node_id for effect in impact.effects if effect.hold or effect.may_stay_dead}
    return [HeldNode(node_id, shared_volumes(workloads, node_id)) for node_id in sorted(node_ids)]


def predecessor(info: HostInfo, view: HostInfo, removed: t.Sequence[NodeDocument]) -> Node | None:
    """Return the first removed node of this host's name whose labels or availability the host inherits; None if it has its own."""

    def is_configured(node: Node) -> bool:
        return bool(node.labels) or node.availability != "active"

    if any(node.id == info.node_id and is_configured(node) for node in view.nodes):
        return None
    machine = machine_of(info)
    nodes = (_removed_node(entry) for entry in removed if entry.get("hostname"))
    return next((node for node in nodes if machine.matches(node, Match.HOSTNAME) and is_configured(node)), None)


def _removed_node(entry: NodeDocument) -> Node:
    """Return a node from a user's variable, which may have only some of the fields."""
    spec = {
        "Role": entry.get("role"),
        "Labels": entry.get("labels"),
        "Availability": entry.get("availability") or "active",
    }
    return Node.from_api({"ID": entry.get("id", ""), "Description": {"Hostname": entry["hostname"]}, "Spec": spec})


def impact_on_unparked(workloads: Workloads, node_ids: t.Collection[str], event: Event) -> Impact:
    """Return the impact of an event, without the services that a recovery has parked: it puts those on their data itself."""
    unparked = {service["ID"] for service in workloads.services if not is_parked(service)}
    return impact_of(workloads, node_ids, event, service_ids=unparked)


def can_reconnect(info: HostInfo, view: HostInfo) -> bool:
    """Whether a host can reconnect without rejoining, which requires that it trusts the swarm's root CA."""
    cluster = view.facts.cluster
    trusted = info.state_directory.root_ca_sha256
    if not trusted or cluster is None or not cluster.root_ca_sha256:
        return True
    return trusted == cluster.root_ca_sha256 or cluster.root_rotation_in_progress


def unfinished_rejoin(info: HostInfo, cluster_id: str) -> UnfinishedRejoin | None:
    """Return the host's record of its previous node in this swarm, if a rejoin was interrupted."""
    record = info.state_directory.rejoin
    return record if record and record.cluster_id == cluster_id else None


def previous_network(info: HostInfo, cluster_id: str) -> NetworkSettings:
    """Return the network settings that a rejoin keeps."""
    on_disk = info.state_directory.network
    record = unfinished_rejoin(info, cluster_id)
    is_current = info.node_id and on_disk != NetworkSettings()
    return on_disk if is_current or record is None else record.network


def inventory_network(play: Play, host: str, address: str) -> NetworkSettings:
    """Return the network settings that the inventory gives a host that advertises this address."""
    variables = play.inventory(host)
    return NetworkSettings(
        address, str(variables.swarm_listen_address or ""), str(variables.swarm_data_path_address or "")
    )


def require_configuration(attempted: str, info: HostInfo) -> None:
    """Refuse a host whose daemon configuration keeps its engine from starting or joining. Its swarm state does not matter."""
    for problem in info.facts.start_problems or ():
        if problem.kind == CONFIGURATION:
            raise Refused(attempted, problem.message, problem.remedy)


def join_failure(play: Play, host: str) -> str:
    """Return why a host could not join; empty if it joined or did not try."""
    joined = play.outcomes("joined", MemberResult).get(host)
    return joined.cause if joined else ""


def node_id_after_join(play: Play, host: str) -> str:
    """Return the node ID from the host's join, or else from its inspection in roles/swarm/tasks/finish.yml."""
    joined = play.outcome("joined", MemberResult, host).value
    return joined.node_id if joined and joined.node_id else play.host_infos("now")[host].node_id


def outcome(play: Play) -> tuple[list[str], list[str]]:
    """Return report lines for the constraints that the joins changed, and failures for held tasks that did not restart."""
    replacements = [replaced.value for replaced in play.outcomes("replaced", NodeResult).values() if replaced.value]
    lines = [line for replacement in replacements for line in replacement.constraints or ()]
    failures = [released.cause + "." for released in play.outcomes("released", object).values() if released.failed]
    return list(dict.fromkeys(lines)), list(dict.fromkeys(failures))  # a delegated join is registered twice


def _replaced_ids(
    info: HostInfo, view: HostInfo, former: t.Sequence[Node], own_ids: set[str], workloads: Workloads
) -> list[str]:
    """Return the IDs of the nodes that a host replaces.

    They include the nodes that swarm_node detects itself, and removed nodes that constraints still name.
    """
    further = [node for node in former_nodes(machine_of(info, former_ids=own_ids), view.nodes) if not node.manager]
    removed = sorted(own_ids - {node.id for node in view.nodes})
    named = [node_id for node_id in removed if constraints_on([node_id], workloads.services, workloads.tasks)]
    return list(dict.fromkeys([*(node.id for node in (*former, *further)), *named]))


def _network_settings(
    play: Play, host: str, info: HostInfo, cluster_id: str, address: str, attempted: str
) -> NetworkSettings:
    """Return the settings that swarm_member will join with. Computing them early refuses invalid settings before the demotion."""
    given = inventory_network(play, host, address)
    if info.facts.addresses is None:
        return given
    own = addresses_of(info, address).lasting()
    return settings_for_rejoin(given, previous_network(info, cluster_id), own, attempted=attempted)
