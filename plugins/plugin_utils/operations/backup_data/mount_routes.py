# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the mounts that have no copy, but whose directories or links a restore recreates. Pure."""

import posixpath

from ....module_utils.data.files.routes import Waypoint, links_of
from ....module_utils.engine.services import storage
from ...stores.points.point.manifest import MountRoute
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.swarm_data import DataItem, SwarmData


def mount_routes(selection: DataSelection) -> dict[str, list[MountRoute]]:
    """List the disposable directories, and the unselected mounts behind a link, for each node that has answered."""
    swarm = selection.swarm
    copied = {item.key for item in (*selection.wanted, *selection.optional)}
    found: dict[str, list[MountRoute]] = {node_id: [] for node_id in swarm.facts}
    for item in (*swarm.items, *swarm.system_files):
        if item.key in copied or not item.uses:
            continue
        route = _route_of(swarm, item)
        is_disposable = is_recreated_empty(swarm, item)
        if is_disposable or links_of(route):
            services = sorted({use.service for use in item.uses})
            found[item.node.id].append(MountRoute(_source_of(swarm, item), services, item.path, route, is_disposable))
    return found


def is_recreated_empty(swarm: SwarmData, item: DataItem) -> bool:
    """Whether an item is a disposable directory of its host, which a restore creates.

    No service would fill a path that is only read, and an empty directory must not stand in for shared storage.
    """
    if item.obstacle or not item.is_expendable or not item.writers:
        return False
    if all(waypoint.path != item.path for waypoint in _route_of(swarm, item)):
        return False
    if "{{" in storage.rendered(_source_of(swarm, item), {"Node.Hostname": ""}):  # such as the ID of the future node
        return False
    only_shared = storage.Policy(shared=swarm.workloads.policy.shared)
    for use in item.uses:
        for name in (item.data.source, use.template, _host_path(swarm, item)):
            task = {"ContainerSpec": {"Mounts": [{"Type": "volume", "Source": name}]}}
            if not storage.local_data({"Name": use.service, "TaskTemplate": task}, only_shared):
                return False
    return True


def _host_path(swarm: SwarmData, item: DataItem) -> str:
    """Return the path of a bind mount, or the one to which a service binds its volume; empty for other volumes."""
    if item.data.kind != "volume":
        return item.data.source
    for dummy, mount in swarm.mounts.naming(item.data, item.node):
        if path := storage.bound_path(storage.driver_of(mount)[1]):
            return posixpath.normpath(path)
    return ""


def _route_of(swarm: SwarmData, item: DataItem) -> list[Waypoint]:
    facts = swarm.facts.get(item.node.id)
    return facts.routes.get(_host_path(swarm, item), []) if facts else []


def _source_of(swarm: SwarmData, item: DataItem) -> str:
    """Return the host path with the templates that depend on the node."""
    use = item.uses[0]
    if item.data.kind == "volume" or ".Node." not in use.template:
        return _host_path(swarm, item)
    values = {"Service.Name": use.service}
    if any(use.slots):
        values["Task.Slot"] = str(use.slots[0])
    return storage.rendered(use.template, values)
