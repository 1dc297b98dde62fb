# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a registry in the swarm keeps its images where a restore finds them again. Pure."""

import posixpath
import typing as t

from ....module_utils.encoding import Json
from ....module_utils.engine.services import storage
from ....module_utils.engine.services.registry_service import REGISTRY_DIRECTORY
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.services import Service


def registries_that_lose_images(selection: DataSelection) -> set[str]:
    """Return the names of the registry services that would have no images after a restore."""
    names = {service.name for service, dummy in unmounted_image_stores(selection)}
    for name, service in selection.swarm.services.items():
        if service.facts.registry_directory and not has_lasting_storage(selection, service):
            names.add(name)
    return names


def unmounted_image_stores(selection: DataSelection) -> t.Iterator[tuple[Service, str]]:
    """Yield each registry that keeps its images in an anonymous volume or in its container, with their directory."""
    with_anonymous_images = set()
    for facts in selection.swarm.facts.values():
        for anonymous in facts.anonymous_mounts:
            if anonymous.target == REGISTRY_DIRECTORY:
                with_anonymous_images.add(anonymous.service_id)
    for service in selection.swarm.services.values():
        if service.facts.id in with_anonymous_images and not service.facts.is_registry_cache:
            yield service, REGISTRY_DIRECTORY
        elif _has_own_directory(service) and not _image_mounts(service):
            yield service, service.facts.registry_directory


def has_lasting_storage(selection: DataSelection, service: Service) -> bool:
    """Whether a registry has a mount for images that is not disposable: it is backed up, shared, or reported as a gap."""
    copied = {use.target for item in selection.wanted for use in item.uses if use.service == service.name}
    policy = storage.Policy(disposable=selection.swarm.workloads.policy.disposable)
    for mount in _image_mounts(service):
        as_local = {"Type": "volume", "Source": mount["Source"]}
        spec = {**service.spec, "TaskTemplate": {"ContainerSpec": {"Mounts": [as_local]}}}
        is_disposable = not storage.local_data(spec, policy)
        if mount["Target"] in copied or not is_disposable:
            return True
    return False


def _has_own_directory(service: Service) -> bool:
    return service.facts.registry_directory not in ("", REGISTRY_DIRECTORY)


def _image_mounts(service: Service) -> list[Json]:
    return [mount for mount in storage.mounts_of(service.spec) if _may_hold_images(service, mount)]


def _may_hold_images(service: Service, mount: Json) -> bool:
    if not mount.get("Source") or storage.is_anonymous(mount) or storage.is_system_path(mount["Source"]):
        return False
    if storage.driver_of(mount)[1].get("type") == "tmpfs":
        return False
    target = posixpath.normpath(mount["Target"])
    if _has_own_directory(service):
        return storage.paths_overlap(target, service.facts.registry_directory)
    return not mount.get("ReadOnly") or target == REGISTRY_DIRECTORY
