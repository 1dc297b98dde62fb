# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive the data and host paths that a swarm's services need, whether or not the backup stores them. Pure."""

import collections
import json
import re
import typing as t

from ....module_utils import say
from ....module_utils.data.files.optional_paths import HAS_FILES_AND_MOUNTS, SPANS_FILE_SYSTEMS
from ....module_utils.encoding import Json
from ....module_utils.engine.services import storage
from ....module_utils.listing import size_text
from ...stores.points.backup.ledger import LedgerComparison
from ...stores.points.backup.left_mounts import LeftMounts
from ...stores.points.point.manifest import Use
from ...stores.points.point.needs import HIDDEN, IMAGE_STORE, UNMOUNTED, DataNeed, Needs, ServiceNeeds
from ...stores.points.sources.read_only import belongs_to_system
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.services import Service
from ...stores.points.sources.swarm_data import DataItem
from .mount_routes import is_recreated_empty
from .registry_storage import registries_that_lose_images, unmounted_image_stores

#: The system paths that every Docker host has. Others, such as /etc/timezone or a device, are dependencies.
_ON_EVERY_HOST = re.compile(
    r"/|/(tmp|dev|etc|var/log)|/(proc|sys)(/.*)?|(/var)?/run(/docker\.sock)?|/var/lib/docker(/containers|/volumes)?"
    r"|/etc/(localtime|hosts|hostname|passwd|group|machine-id|os-release|resolv\.conf)"
)


def needs_of(selection: DataSelection, comparison: LedgerComparison, left_mounts: t.Iterable[LeftMounts] = ()) -> Needs:
    swarm = selection.swarm
    emptied = registries_that_lose_images(selection)
    found = {}
    for name, service in swarm.services.items():
        found[name] = ServiceNeeds(service.is_working, loses_images=name in emptied)
    by_mount = collections.defaultdict(list)
    for item in swarm.items:
        for use in comparison.uses_of(item):
            by_mount[use.service, use.target].append((item, use))
    for name, service in swarm.services.items():
        for mount in service.mounts:
            _add_mount(found[name], selection, service, mount, by_mount[name, mount["Target"]])
    for lost in comparison.lost:
        need = DataNeed("", lost.data.kind, lost.data.source, lost.mount["Source"], list(lost.slots))
        found[lost.service.name].data.append(need)
    for mounts in left_mounts:
        for source in sorted({left.former.source for left in mounts.left}):
            found[mounts.service].data.append(DataNeed("", UNMOUNTED, source))
    for hidden in selection.hidden_volumes:
        reason = "the service has written to it, and each new task starts with an empty one"
        if hidden.hidden_size:
            size = size_text(hidden.hidden_size)
            reason = f"it hides {size} from the mount around it, and each new task starts without them"
        remedy = (
            f"Copy its content into a named volume, and mount that at {hidden.target}. "
            f"If it may be lost, add {hidden.service}:{hidden.target} to swarm_disposable_volumes"
        )
        found[hidden.service].data.append(DataNeed(hidden.node_id, HIDDEN, hidden.target, reason=reason, remedy=remedy))
    for service, directory in unmounted_image_stores(selection):
        needs = found[service.name].data
        is_reported = any(need.kind == HIDDEN and need.source == directory for need in needs)
        if not is_reported and not swarm.is_declared(service, directory):
            remedy = f"Copy its content into a named volume, and mount that at {directory}"
            needs.append(DataNeed("", IMAGE_STORE, directory, reason="it is in no named volume", remedy=remedy))
    return Needs(found)


def _add_mount(
    needs: ServiceNeeds,
    selection: DataSelection,
    service: Service,
    mount: Json,
    places: t.Sequence[tuple[DataItem, Use]],
) -> None:
    swarm = selection.swarm
    is_path = mount["Type"] == "bind"
    if storage.is_anonymous(mount) or storage.driver_of(mount)[1].get("type") == "tmpfs":
        return
    if not places and is_path and not _ON_EVERY_HOST.fullmatch(service.source_of(mount)):
        needs.dependencies.append(f"host path {service.source_of(mount)}")  # a system path, or one that no task uses
    in_use = [(item, use) for item, use in places if use.slots]
    for item, use in in_use or places:
        if service.is_global and item.node.state == "down":
            continue
        if _is_external(selection, service, mount, item):
            needs.dependencies.append(f"the storage of {item.data}")
            continue
        reason, dummy = selection.skip_reason(item)
        if reason and use.read_only and _shows_host(selection, item):
            if not _ON_EVERY_HOST.fullmatch(item.data.source):
                needs.dependencies.append(f"host path {item.data.source}")
            continue
        if reason and use.read_only and (parts := _stored_parts(selection, item)):
            needs.data.extend(
                DataNeed(part.node.id, part.data.kind, part.data.source, path=part.path) for part in parts
            )
            if swarm.facts[item.node.id].read_only_paths.get(item.data.source) == HAS_FILES_AND_MOUNTS:
                needs.dependencies.append(f"host path {item.data.source}")
            continue
        must_exist = bool(storage.bound_path(storage.driver_of(mount)[1]))
        if is_path:
            must_exist = not (mount.get("BindOptions") or {}).get("CreateMountpoint") or use.read_only
        if reason and item.is_expendable and (not must_exist or is_recreated_empty(swarm, item)):
            continue
        is_disposable = (
            bool(reason) and item.is_expendable and (not use.read_only or swarm.is_declared(service, item.data.source))
        )
        reason, remedy = _explained(selection, item, reason, is_disposable=is_disposable)
        data = item.data
        needs.data.append(
            DataNeed(
                item.node.id, data.kind, data.source, use.template, use.slots, item.path, reason, remedy, is_disposable
            )
        )


def _shows_host(selection: DataSelection, item: DataItem) -> bool:
    """Whether a mount only shows the host: its path belongs to the operating system, or has only mount points and no writer."""
    facts = selection.swarm.facts.get(item.node.id)
    has_mount_points = facts is not None and facts.read_only_paths.get(item.data.source) == SPANS_FILE_SYSTEMS
    return belongs_to_system(selection.swarm, item) or (has_mount_points and not item.writers)


def _stored_parts(selection: DataSelection, parent: DataItem) -> list[DataItem]:
    """Return the stored items inside a directory, if a restore of these brings back all its files that are not disposable."""
    facts = selection.swarm.facts.get(parent.node.id)
    if facts is None or parent.data.source not in facts.bare_parents:
        return []
    paths = facts.bare_parents[parent.data.source]
    inner = [item for item in selection.swarm.items if item.node.id == parent.node.id and item.path in paths]
    stored = [item for item in inner if not selection.why_skipped(item)]
    disposable = [item for item in inner if item.writers and item.is_expendable]
    settled = tuple(f"{item.path}/" for item in (*stored, *disposable))
    return stored if all(f"{path}/".startswith(settled) for path in paths) else []


def _is_external(selection: DataSelection, service: Service, mount: Json, item: DataItem) -> bool:
    """Whether the data of a mount is on network or shared storage, as detected or declared."""
    workloads = selection.swarm.workloads
    writable = {**mount, "Source": item.data.source, "ReadOnly": False}
    spec = {"Name": service.name, "TaskTemplate": {"ContainerSpec": {"Mounts": [writable]}}}
    policy = storage.Policy(shared=workloads.policy.shared)
    return item.is_network or not storage.local_data(spec, policy, shared=workloads.shared.get(item.node.id, ()))


def _explained(selection: DataSelection, item: DataItem, reason: str, *, is_disposable: bool) -> tuple[str, str]:
    """Return why an item is not backed up, and the remedy."""
    if not reason:
        return "", ""
    if item.obstacle:
        return reason, "Move the data to a named local volume"
    if is_disposable:
        reason = "it is declared as not needed, but a restore creates only directories that services write to"
        return reason, "Create it when you set up a host"
    remedy = f"Add {item.data.selector} to swarm_data_select"
    if [selector.text for selector in selection.selectors] == ["all"]:  # the default, which a new list would replace
        remedy = "Set swarm_data_select: " + say.literal(json.dumps(["all", item.data.selector], ensure_ascii=False))
    if item.data.kind == "volume":
        remedy += f", or add {item.data.source} to swarm_disposable_volumes"
    return reason, remedy
