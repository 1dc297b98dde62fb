# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the device or server behind each volume, and the one that services expect. Pure.

The engine ignores the options of a mount if a volume of that name exists. An origin has only the device and the server,
because other options may be passwords.
"""

from __future__ import annotations

import re
import typing as t

from ...encoding import Json
from ...redaction import redacted
from .storage import driver_of, mounts_of


def actual_origins(volumes: t.Iterable[Json]) -> dict[str, str]:
    """Return where each volume has its data, by volume name. Plain volumes in the data root are omitted."""
    found = {}
    for volume in volumes:
        if volume["Driver"] != "local":
            found[volume["Name"]] = f"the plugin {volume['Driver']}"
        elif origin := _origin(volume.get("Options") or {}):
            found[volume["Name"]] = origin
    return found


def wanted_origins(services: t.Iterable[Json]) -> dict[str, dict[str, str]]:
    """Return where services expect the data of their local volumes, by service ID and volume name.

    A mount without a device accepts any volume.
    """
    found: dict[str, dict[str, str]] = {}
    for service in services:
        for mount in mounts_of(service["Spec"]):
            driver, options = driver_of(mount)
            origin = _origin(options) if driver in ("", "local") else ""
            if origin and mount.get("Source") and "{{" not in origin:  # a template differs for each task
                found.setdefault(service["ID"], {})[mount["Source"]] = origin
    return found


def _origin(options: Json) -> str:
    device = re.sub(r"(?<=[^:/])/+$", "", options.get("device") or "")
    server = re.search(r"(?:^|,)addr=([^,]+)", options.get("o") or "")
    return redacted(f"{device} at {server[1]}" if server else device)
