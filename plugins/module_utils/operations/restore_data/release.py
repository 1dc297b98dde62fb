# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make sure that no container of this host uses network storage while a node replaces its content."""

from __future__ import annotations

import contextlib
import os
from pathlib import Path

from ...data.volumes.locations import Location, Volumes, containers_using, is_started, name_of, service_of
from ...engine.services.storage import LocalData
from ...errors import Refused
from ...module import Host
from ...results.data_restore import DataRestoreResult
from ...wait import watch


def await_release(host: Host) -> DataRestoreResult:
    """Wait until no container here uses the data to replace. Check mode ignores services that will be stopped. Raises Refused."""
    volumes = Volumes(host.engine, host.state.path.parent)
    locations = []
    for given in host.params["data"]:
        data = LocalData(given["kind"], given["source"])
        path = volumes.directory(data.source) if data.kind == "volume" else Path(os.path.realpath(data.source))
        locations.append(Location(data, path))
    ignored = host.params["services"] if host.check else ()

    def users() -> list[str]:
        started = filter(is_started, containers_using(host.engine, locations))
        return sorted(name_of(container) for container in started if service_of(container) not in ignored)

    names = users()
    if names and not host.check:
        names = watch(users, lambda found: not found, first=names, timeout=host.params["wait_timeout"])
    if names:
        attempted = f"replace {', '.join(map(str, locations))}"
        raise Refused(attempted, f"it is in use by {' '.join(names)}", "Stop these containers, and run again")
    for location in locations:
        # Opening a directory makes an NFS client drop the entries that another client has renamed (nfs(5), close-to-open).
        with contextlib.suppress(OSError):
            os.listdir(location.path if location.path.is_dir() else location.path.parent)
    return DataRestoreResult()
