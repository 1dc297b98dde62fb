# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the disk on which an engine keeps its images, where they came from, and whether it could pull one."""

from __future__ import annotations

import contextlib
import os
import re
import socket
import struct
from pathlib import Path

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...errors import SwarmError, Unsettled
from ...parsing.image_reference import ImageReference
from ..files.programs import run_program

#: containerd's defaults (containerd-config.toml(5)). Engines before 27 do not report the address.
_ADDRESS = "/run/containerd/containerd.sock"
_ROOT = Path("/var/lib/containerd")
#: The file below its root that containerd keeps open.
_DATABASE = "/io.containerd.metadata.v1.bolt/meta.db"
#: The label that a pull or push leaves on a blob. Commas separate its repositories, and also the labels of a listing.
_SOURCE = re.compile(r"containerd\.io/distribution\.source\.([^=,\s]+)=([^=\s]+)(?=,|\s|$)")


def has_containerd_store(info: Json) -> bool:
    """Whether the engine of a `docker info` keeps its images in the containerd store."""
    return "containerd" in dict(info.get("DriverStatus") or ()).get("driver-type", "")


def _address(info: Json) -> str:
    return str((info.get("Containerd") or {}).get("Address") or _ADDRESS)


def source_repositories(info: Json) -> dict[str, list[str]]:
    """Return the repositories that have had each image of the containerd store, by ID. Empty if that cannot be read.

    This store gives a digest even to an image that was built here. The Engine API has the origin only since 29.2.
    """
    if not has_containerd_store(info):
        return {}
    namespace = ((info.get("Containerd") or {}).get("Namespaces") or {}).get("Containers") or "moby"
    argv = ["ctr", "--address", _address(info), "--namespace", namespace, "content", "ls"]
    try:
        listing = run_program(argv, attempted="list the content of containerd", remedy="Check containerd", timeout=20)
    except SwarmError:
        return {}
    found = {}
    for line in listing.splitlines():
        if line.startswith("sha256:"):
            sources = _SOURCE.findall(line)
            found[line.split()[0]] = [f"{registry}/{path}" for registry, paths in sources for path in paths.split(",")]
    return found


def image_store(engine: Engine, data_root: Path) -> Path:
    """Return an existing directory on the file system that loaded images fill.

    That is the engine's data root for the classic store, and the root of containerd for the containerd store.
    """
    info = engine.info()
    if not has_containerd_store(info):
        return data_root
    with contextlib.suppress(OSError):
        for file in _open_files(_address(info)):
            if file.endswith(_DATABASE) and os.path.exists(file):
                return Path(file[: -len(_DATABASE)])
    return _ROOT if _ROOT.is_dir() else data_root


def unused_store(data_root: Path, *, uses_containerd: bool) -> str | None:
    """Name the image store (`classic` or `containerd`) that has images in its usual place but is not in use; None if neither."""
    with contextlib.suppress(OSError):
        if uses_containerd:
            return "classic" if any(data_root.glob("image/*/imagedb/content/sha256/*")) else None
        for root in (_ROOT, data_root / "containerd/daemon"):
            if any(root.glob("io.containerd.snapshotter.v1.*/snapshots/*")):
                return "containerd"
    return None


def _open_files(address: str) -> list[str]:
    """List the open files of the process that listens on a socket. They show containerd's root, however it is configured."""
    credentials = struct.Struct("3i")  # unix(7)
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(5)
        connection.connect(address)
        pid = credentials.unpack(connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, credentials.size))[0]
    files = []
    for descriptor in Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):  # closed meanwhile
            files.append(os.readlink(descriptor))
    return files


def pull_problem(engine: Engine, name: str, architecture: str = "") -> str:
    """Say why this host could not pull an image that it lacks, as a clause; empty if it could. Changes nothing.

    With `architecture`, the registry must offer that one. An engine pulls a single-platform image of any architecture.
    """
    if ImageReference.parse(name).id:
        return f"this host lacks image {name}, and an image cannot be pulled by its ID"
    try:
        platforms = engine.distribution(name).get("Platforms") or ()
    except Unsettled:
        return f"this host lacks image {name}, and its registry did not answer in time"
    except SwarmError as error:
        return say.text("this host lacks image {}, and cannot pull it ({})", name, error.cause)
    if architecture and all(platform.get("architecture") != architecture for platform in platforms):
        return f"the registry does not have {name} for {architecture}"
    return ""
