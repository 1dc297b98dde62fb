# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a registry in the swarm keeps its images where a restore finds them again. Pure."""

from __future__ import annotations

import posixpath

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.engine import storage
from ansible_collections.quorate.swarm.plugins.module_utils.engine.registry_service import REGISTRY_DIRECTORY
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.sources.selection import DataSelection
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.sources.services import Service


def registries_that_lose_images(selection: DataSelection) -> set[str]:
    """The names of the services that are known to be registries, and to return empty."""
    with_anonymous_images = set()
    for facts in selection.swarm.facts.values():
        for mount in facts.anonymous_mounts:
            if mount.target == REGISTRY_DIRECTORY:
                with_anonymous_images.add(mount.service_id)
    names = set()
    for name, service in selection.swarm.services.items():
        lacks_storage = service.facts.is_plain_registry and not has_lasting_storage(selection, service)
        if lacks_storage or service.facts.id in with_anonymous_images:
            names.add(name)
    return names


def has_lasting_storage(selection: DataSelection, service: Service) -> bool:
    """Whether a service has a mount for images that is backed up, is shared, or else is a gap of that service."""
    copied = {use.target for item in selection.wanted for use in item.uses if use.service == service.name}
    policy = storage.Policy(disposable=selection.swarm.workloads.policy.disposable)
    for mount in filter(_may_hold_images, storage.mounts_of(service.spec)):
        as_local = {"Type": "volume", "Source": mount["Source"]}
        spec = {**service.spec, "TaskTemplate": {"ContainerSpec": {"Mounts": [as_local]}}}
        is_disposable = not storage.local_data(spec, policy)
        if mount["Target"] in copied or not is_disposable:
            return True
    return False


def _may_hold_images(mount: Json) -> bool:
    if not mount.get("Source") or storage.is_anonymous(mount) or storage.is_system_path(mount["Source"]):
        return False
    if storage.driver_of(mount)[1].get("type") == "tmpfs":
        return False
    return not mount.get("ReadOnly") or posixpath.normpath(mount["Target"]) == REGISTRY_DIRECTORY
