# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the join of one host: its network settings, and what becomes of the workloads of the nodes that it replaces. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event, Impact, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node, Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.parking import PARKED
from ansible_collections.quorate.swarm.plugins.module_utils.engine.placement import Place, qualifies
from ansible_collections.quorate.swarm.plugins.module_utils.engine.storage import LocalData
from ansible_collections.quorate.swarm.plugins.module_utils.engine.workload import Workloads
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.operations.hosts.startable import CONFIGURATION
from ansible_collections.quorate.swarm.plugins.module_utils.operations.nodes.constraints import constraints_on
from ansible_collections.quorate.swarm.plugins.module_utils.state.network_settings import (
    NetworkSettings,
    settings_for_rejoin,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Json, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import SITE_PREFIX, shared_volumes, workloads_of

_OVERRIDES = (
    "list the volumes in swarm_disposable_volumes or swarm_shared_volumes, or set swarm_allow_empty_volumes=true"
)


@dataclasses.dataclass(frozen=True)
class Join:
    """How a host joins its swarm."""

    step: Json  #: its entry of swarm_joining, for roles/swarm/tasks/join.yml
    holds: list[Json]  #: the nodes whose tasks are held before, for roles/swarm/tasks/hold.yml
    lines: list[str]  #: for the plan


def plan_join(
    play: Play,
    host: str,
    view: Answer,
    former: t.Sequence[Node],
    *,
    rejoin: bool,
    address: str,
    attempted: str,
    removed: t.Sequence[Info] = (),
) -> Join:
    """Plan a join, or the rest of one that was interrupted.

    Args:
        play: The play.
        host: The host that joins.
        view: What a manager of the swarm has returned, with the workloads.
        former: The nodes that the host replaces.
        rejoin: Whether the host leaves first.
        address: The address to advertise; empty for that of its previous node.
        attempted: For the error.
        removed: Nodes that the swarm no longer lists, as swarm_info returned them. See predecessor().

    Raises:
        Refused: The host could not join, or a task would start without its data.
    """
    infos = {**play.infos, **play.said.get("later", {})}
    me, workloads = infos[host], workloads_of(play, view, infos.values())
    has_joined = not rejoin and me.state != "inactive"
    own_ids = {unfinished_rejoin(me, view.cluster_id).get("node_id", ""), me.node_id if rejoin else ""} - {""}
    replaces = _replaced_ids(me, view, former, own_ids, workloads)
    constraints = constraints_on(replaces, workloads.services, workloads.tasks)
    step: Json = {"rejoin": rejoin, "replaces": replaces, "address": address}
    lines = [f"{host}: {constraint.planned()}" for constraint in constraints]
    gone = None if replaces else predecessor(me, view, removed)
    if gone:
        step["inherits"] = {"labels": dict(gone.labels), "availability": gone.availability}
        lines.append(f"{host}: will get the labels and the availability of {gone.name}")
        lines += _check_inherited_data(host, me, workloads, gone, attempted=attempted)
        step["availability"] = gone.availability
    if has_joined:
        return Join(step, [], lines)

    require_configuration(attempted, me)
    network = _network_settings(play, host, me, view.cluster_id, address, attempted)
    if network.listen_address or network.data_path_address:
        lines.insert(0, f"{host}: will join with {network}")

    places = [place for place in workloads.places if place.node.id in replaces]
    shared = {node_id: (me.get("workloads") or {}).get("shared", ()) for node_id in replaces}
    workloads = dataclasses.replace(workloads, shared={**workloads.shared, **shared})
    impact = impact_on_unparked(workloads, replaces, Event.RESTART)
    impact.require_data_stays(attempted, prefix=SITE_PREFIX)
    lines += dataclasses.replace(impact, containers=()).lines()
    if impact.containers:
        names = ", ".join(name for dummy, name in impact.containers)
        lines.append(f"{host}: standalone containers ({names}) will be off their overlay networks until it has joined")
    for place in places:
        lines += _check_data(host, me, workloads, place, is_same_host=bool(own_ids), attempted=attempted)

    # Until the new node has the constraints and the availability of the former one, it must not be given tasks.
    is_excluded = any(constraint.excludes for constraint in constraints)
    if places and (is_excluded or any(place.node.availability != "active" for place in places)):
        step["availability"] = "pause"
    held = sorted({effect.node_id for effect in impact.effects if effect.hold or effect.may_stay_dead})
    return Join(
        step, [{"id": node_id, "shared_volumes": shared_volumes(workloads, node_id)} for node_id in held], lines
    )


def predecessor(me: Answer, view: Answer, removed: t.Sequence[Info]) -> Node | None:
    """The first removed node of this host's name with labels or an availability to pass on, unless the host has its own."""

    def is_configured(node: Node) -> bool:
        return bool(node.labels) or node.availability != "active"

    if any(node.id == me.node_id and is_configured(node) for node in view.nodes):
        return None
    names = {me.node["hostname"]} if me.node.get("hostname") else me.words  # a stopped engine reports none
    namesakes = (_removed_node(entry) for entry in removed if entry.get("hostname") in names)
    return next(filter(is_configured, namesakes), None)


def _removed_node(entry: Info) -> Node:
    """A node from a user's variable, which may have only some of the fields."""
    spec = {
        "Role": entry.get("role"),
        "Labels": entry.get("labels"),
        "Availability": entry.get("availability") or "active",
    }
    return Node.from_api({"ID": entry.get("id", ""), "Description": {"Hostname": entry["hostname"]}, "Spec": spec})


def _check_inherited_data(host: str, me: Answer, workloads: Workloads, gone: Node, *, attempted: str) -> list[str]:
    """Check the tasks that the labels of a removed node would attract, assuming the platform of a remaining node."""
    if not workloads.places:
        return []
    place = workloads.places[0].with_node(gone)
    place = dataclasses.replace(place, facts={**place.facts, "node.id": gone.id, "node.hostname": gone.hostname})
    return _check_data(host, me, workloads, place, is_same_host=False, attempted=attempted)


def impact_on_unparked(workloads: Workloads, node_ids: t.Collection[str], event: Event) -> Impact:
    """The impact of an event, without the services that a recovery has parked: it puts those on their data itself."""
    unparked = {service["ID"] for service in workloads.services if not _is_parked(service)}
    return impact_of(workloads, node_ids, event, service_ids=unparked)


def can_reconnect(info: Answer, view: Answer) -> bool:
    """Whether a host can come back without joining again: not if it trusts another root CA than the swarm has."""
    cluster = view.get("cluster") or {}
    trusted, current = info.disk.get("root_ca_sha256"), cluster.get("root_ca_sha256")
    return not trusted or not current or trusted == current or bool(cluster.get("root_rotation_in_progress"))


def unfinished_rejoin(info: Answer, cluster_id: str) -> Info:
    """What a host has recorded of its previous node in this swarm; empty unless a rejoin was interrupted."""
    record = info.disk.get("rejoin") or {}
    return record if record.get("cluster_id") == cluster_id else {}


def previous_network(info: Answer, cluster_id: str) -> NetworkSettings:
    """The network settings that a rejoin keeps."""
    on_disk, recorded = info.disk.get("network") or {}, unfinished_rejoin(info, cluster_id).get("network")
    is_current = info.node_id and any(on_disk.values())
    return NetworkSettings(**(on_disk if is_current or not recorded else recorded))


def inventory_network(play: Play, host: str, address: str) -> NetworkSettings:
    """The network settings that the inventory gives a host that advertises this address."""
    variables = play.variables.get(host, {})
    listen, data_path = (str(variables.get(name) or "") for name in ("swarm_listen_address", "swarm_data_path_address"))
    return NetworkSettings(address, listen, data_path)


def require_configuration(attempted: str, info: Answer) -> None:
    """Refuse a host whose daemon configuration keeps its engine from starting or joining. Its swarm state does not matter."""
    for problem in info.get("start_problems") or ():
        if problem["kind"] == CONFIGURATION:
            raise Refused(attempted, problem["message"], problem["remedy"])


def outcome(play: Play) -> tuple[list[str], list[str]]:
    """What the joins of a run did to constraints, as lines, and which held tasks do not run again, as failures."""
    lines = [line for answer in play.said.get("replaced", {}).values() for line in answer.get("constraints") or ()]
    failures = [f"{answer.cause}." for answer in play.said.get("released", {}).values() if answer.get("failed")]
    return list(dict.fromkeys(lines)), list(dict.fromkeys(failures))  # a delegated join is registered twice


def _replaced_ids(
    me: Answer, view: Answer, former: t.Sequence[Node], own_ids: set[str], workloads: Workloads
) -> list[str]:
    """The former nodes, those that swarm_node takes for former ones too, and removed ones that constraints still name."""

    def was_here(node: Node) -> bool:
        is_namesake = node.hostname == me.node.get("hostname") and node.state == "down"
        return node.id in own_ids or (is_namesake and not node.places.isdisjoint(me.words | me.own_addresses))

    further = [node for node in view.nodes if not node.manager and node.id != me.node_id and was_here(node)]
    removed = sorted(own_ids - {node.id for node in view.nodes})
    named = [node_id for node_id in removed if constraints_on([node_id], workloads.services, workloads.tasks)]
    return list(dict.fromkeys([*(node.id for node in (*former, *further)), *named]))


def _network_settings(
    play: Play, host: str, me: Answer, cluster_id: str, address: str, attempted: str
) -> NetworkSettings:
    """What swarm_member will join with, so that its refusal comes before a demotion."""
    given = inventory_network(play, host, address)
    if me.get("addresses") is None:
        return given
    own = [entry["address"] for entry in me["addresses"] if entry["kind"] != "temporary"]
    return settings_for_rejoin(given, previous_network(me, cluster_id), own, attempted=attempted)


def _check_data(
    host: str, me: Answer, workloads: Workloads, former: Place, *, is_same_host: bool, attempted: str
) -> list[str]:
    """Refuse a successor on which tasks of the former node would start empty, or name them if that is allowed."""
    volumes = me.get("volumes")
    if is_same_host:
        causes = [
            f"service {service} has {data} on {host}, which is named after the node ID and would be replaced by an empty one"
            for service, data in _named_after(workloads, former, volumes)
        ]
        remedy = f"Move the data to a volume whose name does not contain the node ID, {_OVERRIDES}"
    else:
        # A name proves nothing. Directories cannot be seen from here, so they count as present when the volumes are.
        waiting = _waiting_for(workloads, former)
        has_volumes = any(data.source in (volumes or ()) for dummy, data in waiting)
        causes = [
            f"service {service} would start on {host} without the {data} of node {former.node.name}"
            for service, data in waiting
            if (data.source not in (volumes or ()) if data.kind == "volume" else not has_volumes)
        ]
        remedy = f"Restore the data on {host} or scale the services to 0, {_OVERRIDES}"
    if causes and not workloads.policy.allow_empty:
        raise Refused(attempted, "; ".join(causes), remedy)
    return [f"Allowed by swarm_allow_empty_volumes: {cause}" for cause in causes]


def _waiting_for(workloads: Workloads, former: Place) -> list[tuple[str, LocalData]]:
    """Service and data of the tasks that the successor of a node would get. A global service starts empty on any new host."""
    found = {
        (service["Spec"]["Name"], data)
        for service in workloads.services
        if "Global" not in service["Spec"]["Mode"] and not _is_parked(service)
        for data in _data_on(workloads, service, former)
    }
    return sorted(found)


def _named_after(workloads: Workloads, former: Place, volumes: t.Container[str] | None) -> list[tuple[str, LocalData]]:
    """Service and data whose name has the ID of a node. C(volumes) are those of its host; None when its engine is down."""
    found = {
        (service["Spec"]["Name"], data)
        for service in workloads.services
        for data in _data_on(workloads, service, former)
        if former.node.id in data.source and (data.kind != "volume" or volumes is None or data.source in volumes)
    }
    return sorted(found)


def _data_on(workloads: Workloads, service: Info, place: Place) -> list[LocalData]:
    """The local data of the tasks of a service that are on a node, or that would start there if it came back."""
    node_id, tasks = place.node.id, workloads.active_tasks[service["ID"]]
    here = [task for task in tasks if task.node_id == node_id]
    if qualifies(place, service["Spec"]["TaskTemplate"]):
        here += [dataclasses.replace(task, node_id=node_id) for task in tasks if not task.node_id]
        if "Global" in service["Spec"]["Mode"]:
            here.append(Task.from_api({"ID": "", "NodeID": node_id}))
    return [data for task in here for data in workloads.data_of(service, task)]


def _is_parked(service: Info) -> bool:
    return PARKED in (service["Spec"].get("Labels") or {})
