# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the disk on which an engine keeps its images, and whether it could pull one."""

from __future__ import annotations

import contextlib
import os
import re
import socket
import struct
from pathlib import Path

from ..engine.client import Engine
from ..errors import SwarmError, Unsettled

#: containerd's defaults (containerd-config.toml(5)). Engines before 27 do not report the address.
_ADDRESS = "/run/containerd/containerd.sock"
_ROOT = Path("/var/lib/containerd")
#: The file below its root that containerd keeps open.
_DATABASE = "/io.containerd.metadata.v1.bolt/meta.db"


def image_store(engine: Engine, data_root: Path) -> Path:
    """An existing directory on the file system that loaded images fill.

    That is the engine's data root for the classic store, and the root of containerd for the containerd store.
    """
    info = engine.info()
    if "containerd" not in dict(info.get("DriverStatus") or ()).get("driver-type", ""):
        return data_root
    with contextlib.suppress(OSError):
        for file in _open_files((info.get("Containerd") or {}).get("Address") or _ADDRESS):
            if file.endswith(_DATABASE) and os.path.exists(file):
                return Path(file[: -len(_DATABASE)])
    return _ROOT if _ROOT.is_dir() else data_root


def unused_store(data_root: Path, *, uses_containerd: bool) -> str | None:
    """`classic` or `containerd` if that image store has images in its usual place, and the engine uses the other one."""
    with contextlib.suppress(OSError):
        if uses_containerd:
            return "classic" if any(data_root.glob("image/*/imagedb/content/sha256/*")) else None
        for root in (_ROOT, data_root / "containerd/daemon"):
            if any(root.glob("io.containerd.snapshotter.v1.*/snapshots/*")):
                return "containerd"
    return None


def _open_files(address: str) -> list[str]:
    """The files of the process that listens on a socket. Its root may come from a flag or from any imported file."""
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


def pull_problem(engine: Engine, name: str) -> str:
    """Why this host could not pull an image that it lacks, as a clause; empty if it could. Changes nothing."""
    if re.fullmatch(r"(sha256:)?[0-9a-f]{12,64}", name):
        return f"this host lacks image {name}, and an image cannot be pulled by its ID"
    try:
        engine.distribution(name)
    except Unsettled:
        return f"this host lacks image {name}, and its registry did not answer in time"
    except SwarmError as error:
        return f"this host lacks image {name}, and cannot pull it ({error.cause})"
    return ""
