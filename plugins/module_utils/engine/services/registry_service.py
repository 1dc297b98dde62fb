# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognize a service that runs Docker's registry (CNCF Distribution) on its own file system. Pure."""

from __future__ import annotations

import posixpath
import re

from ...encoding import Json
from ...parsing.image_reference import ImageReference

#: Where the image `registry` keeps what is pushed to it. It declares a VOLUME there.
REGISTRY_DIRECTORY = "/var/lib/registry"
_OFFICIAL_IMAGE = re.compile(r".*/(library/registry|distribution/distribution)")
_REMOTE_STORAGE = re.compile(r"REGISTRY_STORAGE[_=](S3|GCS|AZURE|SWIFT|OSS)", re.IGNORECASE)
_CONFIGURATION = re.compile(r".*\.ya?ml|/etc/(docker/registry|distribution)/?")


def is_registry_cache(container: Json) -> bool:
    """Whether a ContainerSpec runs a pull-through cache, which fetches its images again."""
    return bool(_variable(container, "REGISTRY_PROXY_REMOTEURL"))


def registry_directory(container: Json) -> str:
    """Return where the registry of a ContainerSpec keeps pushed images. Empty unless the spec proves that.

    A configuration file may send them elsewhere, and any image but the official one may contain such a file.
    """
    if is_registry_cache(container) or any(map(_REMOTE_STORAGE.match, container.get("Env") or ())):
        return ""
    if directory := _variable(container, "REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY"):
        return posixpath.normpath(directory) if posixpath.isabs(directory) else ""
    if not _OFFICIAL_IMAGE.fullmatch(ImageReference.parse(container.get("Image") or "").repository):
        return ""
    targets = [mount.get("Target") or "" for mount in container.get("Mounts") or ()]
    for reference in (*(container.get("Configs") or ()), *(container.get("Secrets") or ())):
        targets.append((reference.get("File") or {}).get("Name") or "")
    return "" if any(map(_CONFIGURATION.fullmatch, targets)) else REGISTRY_DIRECTORY


def _variable(container: Json, name: str) -> str:
    values = [entry.partition("=")[2] for entry in container.get("Env") or () if entry.startswith(f"{name}=")]
    return str(values[-1]) if values else ""
