# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognize a service that runs Docker's registry (CNCF Distribution) on its own file system. Pure."""

from __future__ import annotations

import re

from ..encoding import Json
from ..parsing.image_reference import ImageReference

#: Where the image `registry` keeps what is pushed to it. It declares a VOLUME there.
REGISTRY_DIRECTORY = "/var/lib/registry"
_REMOTE_STORAGE = re.compile(r"REGISTRY_(STORAGE[_=](S3|GCS|AZURE|SWIFT|OSS)|PROXY_)", re.IGNORECASE)
_CONFIGURATION = re.compile(r".*\.ya?ml|/etc/(docker/registry|distribution)/?")


def is_plain_registry(container: Json) -> bool:
    """Whether a ContainerSpec runs the registry, with no variable or file that could send its images elsewhere."""
    if not ImageReference.parse(container.get("Image") or "").name.endswith("registry"):
        return False
    targets = [mount.get("Target") or "" for mount in container.get("Mounts") or ()]
    for reference in (*(container.get("Configs") or ()), *(container.get("Secrets") or ())):
        targets.append((reference.get("File") or {}).get("Name") or "")
    has_remote_storage = any(map(_REMOTE_STORAGE.match, container.get("Env") or ()))
    return not has_remote_storage and not any(map(_CONFIGURATION.fullmatch, targets))
