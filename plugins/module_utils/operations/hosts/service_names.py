# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolve the names of the services on one overlay network, from inside one of its containers."""

from __future__ import annotations

import contextlib
import dataclasses
import typing as t
from pathlib import Path

from ...encoding import Json
from ...engine.client import QUICK, Engine
from ...engine.model import TASK_ID_LABEL
from ...errors import EngineError
from ...host.network import embedded_dns
from ...results.overlay import LocalTask, NameProbe, UnannouncedTask
from .probes import is_usable, obstacle

#: Containers through which the DNS server is tried. One may have ended, or have a firewall of its own.
_MOST_CONTAINERS = 3
_SERVICE_NAME = "com.docker.swarm.service.name"


@dataclasses.dataclass
class ServiceNames:
    names: list[NameProbe] | None = None
    tasks: list[LocalTask] = dataclasses.field(default_factory=list)
    unannounced: list[UnannouncedTask] = dataclasses.field(default_factory=list)
    has_virtual_ip: bool = False
    not_checked: str = ""


def probe_names(engine: Engine, network_id: str, name: str, running: t.Iterable[Json]) -> ServiceNames:
    """Resolve the name of every service that this engine knows from the gossip.

    Only a verbose inspection lists them on a worker. Call it sparingly: the engine logs a harmless error for each node on
    the network, `Inconsistent driver and libnetwork state` (moby libnetwork/agent.go, Services()).
    """
    try:
        path = f"/networks/{network_id}"
        params = {"verbose": "true"}
        network = engine.call("GET", path, attempted=f"read network {name}", params=params, timeout=QUICK)
    except EngineError:  # its last container has ended
        return ServiceNames()
    services = {key: entry for key, entry in (network.get("Services") or {}).items() if key and entry.get("Tasks")}
    result = ServiceNames(has_virtual_ip=any(is_usable(entry.get("VIP") or "") for entry in services.values()))
    endpoints = network.get("Containers") or {}
    containers = [container for container in running if container["Id"] in endpoints]
    addresses = {key: endpoint.get("IPv4Address", "").partition("/")[0] for key, endpoint in endpoints.items()}
    result.unannounced = list(_unannounced(containers, addresses, services))
    if network.get("Ingress"):  # it has no names
        return result
    if not embedded_dns.HAS_DNSPYTHON:
        result.not_checked = f"names on network {name} (dnspython is not installed)"
        return result
    # With the network's name, because the server would answer for the container's first network that has the service.
    questions = [f"{prefix}{service}.{name}" for service in sorted(services) for prefix in ("", "tasks.")]
    try:
        answers = _resolve_in_any(engine, containers[:_MOST_CONTAINERS], questions)
    except OSError as error:
        result.not_checked = f"names on network {name} ({obstacle(error)})"
        return result
    if len(answers) < len(questions):
        result.not_checked = f"{len(questions) - len(answers)} of {len(questions)} names on network {name}"
    result.names = [_name_probe(service, f"{service}.{name}", answers) for service in sorted(services)]
    for container in containers:
        service = (container.get("Labels") or {}).get(_SERVICE_NAME, "")
        address = addresses[container["Id"]]
        # The engine withholds the name of a task that is not healthy yet, or is about to be stopped.
        if address in answers.get(f"tasks.{service}.{name}", ()):
            result.tasks.append(LocalTask(service, address, container["Created"]))
    return result


def _unannounced(
    containers: t.Iterable[Json], addresses: t.Mapping[str, str], services: t.Mapping[str, Json]
) -> t.Iterator[UnannouncedTask]:
    announced = {task.get("EndpointIP") for service in services.values() for task in service["Tasks"]}
    for container in containers:
        labels = container.get("Labels") or {}
        address = addresses[container["Id"]]
        if TASK_ID_LABEL in labels and address and address not in announced:
            yield UnannouncedTask(labels[TASK_ID_LABEL], labels.get(_SERVICE_NAME, ""))


def _name_probe(service: str, name: str, answers: t.Mapping[str, list[str]]) -> NameProbe:
    return NameProbe(service, bool(answers[name]) if name in answers else None, answers.get(f"tasks.{name}"))


def _resolve_in_any(engine: Engine, containers: t.Iterable[Json], names: t.Sequence[str]) -> dict[str, list[str]]:
    """Resolve names in the first container whose DNS server can be asked. Raises the last OSError if there is none."""
    failure = OSError("no container runs on it")
    for container in containers:
        with contextlib.suppress(EngineError):  # it has ended
            details = engine.call("GET", f"/containers/{container['Id']}/json", attempted="read a container")
            try:
                return embedded_dns.resolve(Path(details["NetworkSettings"].get("SandboxKey") or ""), names)
            except OSError as error:
                failure = error
    raise failure
