# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Identify and reach network storage on this host.

A *remote* names storage in the same way on all nodes, as the path `/SERVER/EXPORT`. SERVER is a digest, because the
address of a server may contain credentials.
"""

from __future__ import annotations

import hashlib
import os
import posixpath
import socket
import typing as t
from pathlib import Path

from ... import say
from ...encoding import Json
from ...engine.services.storage import bound_path, is_network_file_system, remote_of_path
from ...errors import CopyFailed
from ...host import mounts as mount_table
from ...host import private_mounts
from .shares import real_path

#: Has an empty directory for each network volume that a module has mounted for itself.
MOUNT_POINTS = Path("/run/quorate-swarm-network")
#: The entries in which file servers show their read-only snapshots. They are neither copied nor moved.
SERVER_ENTRIES = (".snapshot", ".zfs", "#snapshot")


def is_mounted_by_engine(volume: Json) -> bool:
    """Whether a volume of the API is a network file system, which the engine mounts only while a container uses it."""
    options = volume.get("Options") or {}
    return volume["Driver"] == "local" and is_network_file_system(options.get("type") or "") and not bound_path(options)


def is_on_network(path: Path) -> bool:
    """Whether a real path is on a network file system that this host has mounted."""
    mounts = mount_table.mount_points()
    return any(is_network_file_system(mounts.get(directory, "")) for directory in (path, *path.parents))


def remotes(volumes: t.Iterable[Json]) -> dict[str, str]:
    """Return the identifier of the network storage behind each network mount point, and behind each volume by its name."""
    found = {}
    for point, (file_system, origin, directory) in mount_table.mount_origins().items():
        if is_network_file_system(file_system) and point != point.parent:
            export = _remote(file_system, origin, str(point))
            found[str(point)] = posixpath.normpath(f"{export}/{directory}")
    for volume in volumes:
        name = volume["Name"]
        options = volume.get("Options") or {}
        if is_mounted_by_engine(volume):
            found[name] = _remote(options["type"], options.get("device") or "", name, _address(options))
        elif volume["Driver"] == "local" and bound_path(options):
            found[name] = remote_of_path(str(real_path(bound_path(options))), found)
    return {name: remote for name, remote in found.items() if remote}


def _remote(file_system: str, origin: str, name: str, address: str = "") -> str:
    """Build the identifier of network storage.

    Storage without a server, such as a cluster's block device, is identified by its `name` on this host.
    """
    if origin.startswith("//"):
        server, dummy, export = origin[2:].partition("/")
    elif ":" in origin:
        server, dummy, export = origin.rpartition(":")
    else:
        server = file_system
        export = name
    if file_system.endswith("glusterfs"):  # each node may ask another server of the cluster for the same volume
        server = "glusterfs"
    digest = hashlib.sha256(os.fsencode((address or server).lower())).hexdigest()[:12]
    return posixpath.normpath(f"/{digest}/{export}")


def _address(options: Json) -> str:
    given = (options.get("o") or "").split(",")
    return next((option.partition("=")[2] for option in given if option.startswith("addr=")), "")


def mount_volume(volume: Json) -> Path:
    """Mount a network volume as the engine would, until this process ends, and return the mount point. Raises CopyFailed."""
    point = MOUNT_POINTS / str(volume["Name"])
    options = volume["Options"]
    if point in mount_table.mount_points():
        return point
    try:
        MOUNT_POINTS.mkdir(mode=0o700, exist_ok=True)
        point.mkdir(exist_ok=True)
        private_mounts.mount(options.get("device") or "", point, options["type"], _mount_options(options))
    except OSError as error:
        remedy = "Check its server, and that a container on this node can use the volume"
        raise CopyFailed(
            f"mount the network volume {point.name}", say.quoted(error.strerror or error), remedy
        ) from None
    return point


def _mount_options(options: Json) -> list[str]:
    """Return the mount options with the server's name resolved, which the kernel cannot do.

    Like the engine, this prefers IPv4 (moby volume/local, getMountOptions).
    """
    given = (options.get("o") or "").split(",")
    device = options.get("device") or ""
    server = _address(options)
    if not server and device.startswith("//") and not any(option.startswith("ip=") for option in given):
        server = device.split("/")[2]
    if not server:
        return given
    answers = socket.getaddrinfo(server.strip("[]"), None)
    address = min(answers, key=lambda answer: answer[0] != socket.AF_INET)[4][0]
    return [f"addr={address}", *(option for option in given if not option.startswith("addr="))]


def display_path(path: str) -> str:
    """Format a path for messages. A path in a privately mounted volume becomes `VOLUME:/PATH`."""
    prefix = f"{MOUNT_POINTS}/"
    return path[len(prefix) :].replace("/", ":/", 1) if path.startswith(prefix) else path
