# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reconnect standalone containers to the swarm's networks after a rejoin.

An engine that leaves its swarm disconnects them for good (moby daemon/network.go, clearAttachableNetworks).
"""

from __future__ import annotations

from ..encoding import Json
from ..state.rejoin_record import AttachedContainer
from .client import Engine

#: Local networks have IDs of 64 characters. The list of networks would tell the scope too, but hangs without a quorum.
_SWARM_ID_LENGTH = 25


def attached_containers(engine: Engine) -> list[AttachedContainer]:
    """Return the standalone containers that run on a swarm network, or that the engine could not restart without one."""
    found = []
    for listed in engine.containers():
        if "com.docker.swarm.task.id" in (listed.get("Labels") or {}):
            continue
        container = _inspect(engine, listed["Id"])
        endpoints = {}
        for name, endpoint in _networks(container).items():
            if len(endpoint.get("NetworkID") or "") == _SWARM_ID_LENGTH:
                endpoints[name] = {key: endpoint.get(key) for key in ("IPAMConfig", "Aliases", "Links", "DriverOpts")}
        if (endpoints and container["State"]["Running"]) or _waits_for_network(container):
            found.append(AttachedContainer(container["Id"], container["Name"].lstrip("/"), endpoints))
    return found


def reconnect(engine: Engine, wanted: AttachedContainer) -> None:
    """Connect a container to the networks that it has lost, and start it if it has stopped.

    A removed container is skipped.
    """
    if all(listed["Id"] != wanted.id for listed in engine.containers()):
        return
    container = _inspect(engine, wanted.id)
    for network, endpoint in wanted.endpoints.items():
        if network not in _networks(container):
            body = {"Container": wanted.id, "EndpointConfig": endpoint}
            attempted = f"connect container {wanted.name} to network {network}"
            engine.call("POST", f"/networks/{network}/connect", body=body, attempted=attempted)
    if not container["State"]["Running"]:
        engine.call("POST", f"/containers/{wanted.id}/start", attempted=f"start container {wanted.name}")


def _inspect(engine: Engine, container_id: str) -> Json:
    return engine.call("GET", f"/containers/{container_id}/json", attempted=f"inspect container {container_id}")


def _networks(container: Json) -> Json:
    return container["NetworkSettings"].get("Networks") or {}


def _waits_for_network(container: Json) -> bool:
    state = container["State"]
    policy = container["HostConfig"]["RestartPolicy"]["Name"]
    return not state["Running"] and policy in ("always", "unless-stopped") and "network" in state["Error"]
