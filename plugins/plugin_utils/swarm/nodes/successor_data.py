# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a joining host has the local data of the tasks that it would take over from a former node."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node, Task
from ....module_utils.engine.services.host_storage import HostStorage
from ....module_utils.engine.services.placement import SchedulerNode, qualifies
from ....module_utils.engine.services.storage import LocalData
from ....module_utils.errors import Refused
from ....module_utils.workloads.overrides.parking_label import PARKED
from ....module_utils.workloads.workload import Workloads
from ...framework.planning.host_info import HostInfo

_OVERRIDES = say.text(
    t"list the volumes in swarm_disposable_volumes or swarm_shared_volumes, or add {say.options({'swarm_allow_empty_volumes': 'true'})}"
)


def check_data(
    host: str, info: HostInfo, workloads: Workloads, former: SchedulerNode, *, is_same_host: bool, attempted: str
) -> list[str]:
    """Refuse a joining host on which tasks of the former node would start without data, or name them if that is allowed."""
    volumes = info.facts.volumes
    if is_same_host:
        causes = [
            f"service {service} has {data} on {host}, which is named after the node ID and would be replaced by an empty one"
            for service, data in _named_after(workloads, former, volumes)
        ]
        remedy = t"Move the data to a volume whose name does not contain the node ID, {_OVERRIDES}"
    else:
        waiting = _waiting_for(workloads, former)
        storage = _storage_of(info)
        holds = {data: storage.holds(data) for dummy, data in waiting}
        # A directory that could not be inspected is taken to have come with the rest of the data.
        has_any = any(holds.values())
        causes = [
            say.text(t"service {service} would start on {host} without the {data} of node {former.node.name}")
            for service, data in waiting
            if (holds[data] is False or not has_any) and not _is_in_place(info, data)
        ]
        remedy = t"Restore the data on {host} or scale the services to 0, {_OVERRIDES}"
    if causes and not workloads.policy.allow_empty:
        raise Refused(attempted, say.join("; ", causes), remedy)
    return [say.text(t"Allowed by swarm_allow_empty_volumes: {cause}") for cause in causes]


def _storage_of(info: HostInfo) -> HostStorage:
    """Return the volumes and paths of a host. Without the subset applications, only its volumes are known."""
    storage = info.facts.applications.storage if info.facts.applications else HostStorage(info.hostname)
    return dataclasses.replace(storage, volumes=[*storage.volumes, *(info.facts.volumes or ())])


def _is_in_place(info: HostInfo, data: LocalData) -> bool:
    """Whether the subset storage shows this volume or path on the host, as after a restore. That says nothing about other data."""
    storage = info.facts.storage
    return bool(storage and storage.holds(data) and not storage.is_undecided(data))


def check_inherited_data(host: str, info: HostInfo, workloads: Workloads, gone: Node, *, attempted: str) -> list[str]:
    """Check that a host has the data of the tasks that a removed node's labels would attract, assuming a remaining node's platform."""
    if not workloads.places:
        return []
    place = workloads.places[0].with_node(gone)
    place = dataclasses.replace(place, facts={**place.facts, "node.id": gone.id, "node.hostname": gone.hostname})
    return check_data(host, info, workloads, place, is_same_host=False, attempted=attempted)


def _waiting_for(workloads: Workloads, former: SchedulerNode) -> list[tuple[str, LocalData]]:
    """Return the service and the data of each task that the successor of a node would get. A global service starts empty on any new host."""
    found = set()
    for service in workloads.services:
        if "Global" in service["Spec"]["Mode"] or is_parked(service):
            continue
        for data in _data_on(workloads, service, former):
            found.add((service["Spec"]["Name"], data))
    return sorted(found)


def _named_after(
    workloads: Workloads, former: SchedulerNode, volumes: t.Container[str] | None
) -> list[tuple[str, LocalData]]:
    """Return the data that is named after the ID of a node, with its service. `volumes` are those of its host; None when its engine is down."""
    found = set()
    for service in workloads.services:
        for data in _data_on(workloads, service, former):
            may_exist = data.kind != "volume" or volumes is None or data.source in volumes
            if former.node.id in data.source and may_exist:
                found.add((service["Spec"]["Name"], data))
    return sorted(found)


def _data_on(workloads: Workloads, service: dict[str, t.Any], place: SchedulerNode) -> list[LocalData]:
    """Return the local data of the tasks of a service that are on a node, or that would start there if it came back."""
    node_id = place.node.id
    tasks = workloads.active_tasks[service["ID"]]
    here = [task for task in tasks if task.node_id == node_id]
    if qualifies(place, service["Spec"]["TaskTemplate"]):
        here += [dataclasses.replace(task, node_id=node_id) for task in tasks if not task.node_id]
        if "Global" in service["Spec"]["Mode"]:
            here.append(Task.from_api({"ID": "", "NodeID": node_id}))
    return [data for task in here for data in workloads.data_of(service, task)]


def is_parked(service: dict[str, t.Any]) -> bool:
    return PARKED in (service["Spec"].get("Labels") or {})
