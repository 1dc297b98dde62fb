# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the state of a swarm from the Docker API and the files in its volumes, without any code of the collection."""

from __future__ import annotations

import hashlib
import json
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from quorate_lab import Host

from .backup import Json, ask
from .realistic_workloads import BIND_SOURCE, DATA_FILE, EMPTY_MARK, IMAGE, SECRET_VALUE, STATEFUL

#: Values by path, such as "node/m1/Availability": "active".
Facts = dict[str, Any]

_NETWORK_FIELDS = ("Driver", "Attachable", "Internal", "Ingress", "EnableIPv6", "Labels", "Options", "IPAM")


@dataclass(frozen=True)
class Container:
    """A running container. *service* and *task* (an ID) are empty for a standalone one."""

    host: Host
    name: str
    service: str
    task: str
    networks: list[str]
    #: What it has mounted at /data, as this machine sees it.
    data: Path | None

    @property
    def workload(self) -> str:
        """Its service or its own name, with the slot where each slot has its own data: db, console, shard.2."""
        return self.name.rpartition(".")[0] if self.service == "shard" else self.service or self.name


def running_containers(hosts: Sequence[Host]) -> list[Container]:
    found = []
    for host in hosts:
        for listed in ask(host, "GET", '/containers/json?filters={"status":["running"]}'):
            data = [_source(host, mount) for mount in listed["Mounts"] if mount["Destination"] == "/data"]
            found.append(
                Container(
                    host=host,
                    name=listed["Names"][0].lstrip("/"),
                    service=listed["Labels"].get("com.docker.swarm.service.name", ""),
                    task=listed["Labels"].get("com.docker.swarm.task.id", ""),
                    networks=sorted(listed["NetworkSettings"]["Networks"]),
                    data=data[0] if data else None,
                )
            )
    return found


def _source(host: Host, mount: Json) -> Path:
    if mount["Type"] == "volume":
        return host.docker_directory / f"volumes/{mount['Name']}/_data"
    return host.disk / str(mount["Source"]).lstrip("/")


def read_settings(manager: Host) -> Facts:
    """The specs and settings of the swarm, with names in place of the IDs of existing objects."""
    objects = {"swarm": _swarm_settings(manager)}
    names = {ask(manager, "GET", "/networks/host?scope=swarm")["Id"]: "host"}
    for node in sorted(ask(manager, "GET", "/nodes"), key=lambda node: node["Status"]["State"] != "ready"):
        name = node["Description"].get("Hostname", node["ID"])
        if f"node/{name}" in objects:
            name += "-stale"
        names[node["ID"]] = name
        reachable = node.get("ManagerStatus", {}).get("Reachability", "reachable") == "reachable"
        objects[f"node/{name}"] = {**node["Spec"], "State": node["Status"]["State"] if reachable else "unreachable"}
    for network in ask(manager, "GET", '/networks?filters={"scope":["swarm"]}'):
        names[network["Id"]] = network["Name"]
        objects[f"network/{network['Name']}"] = _network_settings(network)
    for kind in ("service", "secret", "config"):
        for found in ask(manager, "GET", f"/{kind}s"):
            spec = found["Spec"]
            if kind == "service":
                spec["Mode"]["Name"] = next(iter(spec["Mode"]))  # the global mode has no fields to compare
                spec["TaskTemplate"].pop("ForceUpdate", None)  # counts restarts, and is no setting
            names[found["ID"]] = spec["Name"]
            objects[f"{kind}/{spec['Name']}"] = spec
    named = re.sub("|".join(names), lambda match: f"<{names[match[0]]}>", json.dumps(objects))
    return dict(_flatten(json.loads(named)))


def _swarm_settings(manager: Host) -> Json:
    swarm = ask(manager, "GET", "/swarm")
    fields = ("ID", "Spec", "RootRotationInProgress", "DataPathPort", "DefaultAddrPool", "SubnetSize")
    return {
        **{field: swarm.get(field) for field in fields},
        "RootCA": _digest(swarm["TLSInfo"]["TrustRoot"]),
        "JoinTokens": {role: _digest(token) for role, token in swarm["JoinTokens"].items()},
        "UnlockKey": _digest(ask(manager, "GET", "/swarm/unlockkey")["UnlockKey"]),
    }


def _network_settings(network: Json) -> Json:
    """Without what Swarm allocates again for a re-created network: the VXLAN ID and an automatic subnet."""
    settings = {field: network[field] for field in _NETWORK_FIELDS}
    (settings["Options"] or {}).pop("com.docker.network.driver.overlay.vxlanid_list", None)
    if network["Name"] == "back":
        settings["IPAM"]["Config"] = "allocated" if settings["IPAM"]["Config"] else None
    return settings


def read_workloads(manager: Host, hosts: Sequence[Host]) -> Facts:
    """What runs, and on which data. A task counts only when both Swarm and its host report it as running."""
    containers = running_containers(hosts)
    tasks = ask(manager, "GET", "/tasks")
    running = {
        task["ID"]: task["NodeID"]
        for task in tasks
        if task["Status"]["State"] == "running" and task["DesiredState"] in ("running", "complete")
    }
    eligible = [
        node["ID"]
        for node in ask(manager, "GET", "/nodes")
        if node["Status"]["State"] == "ready" and node["Spec"]["Availability"] == "active"
    ]
    facts: Facts = {}
    for service in ask(manager, "GET", "/services"):
        name = service["Spec"]["Name"]
        per_node = Counter(running[each.task] for each in containers if each.service == name and each.task in running)
        if per_node:
            everywhere = "Global" in service["Spec"]["Mode"] and all(per_node[node] == 1 for node in eligible)
            facts[f"running/{name}"] = "on every active node" if everywhere else per_node.total()
        if name == "migrate":
            facts["runs/migrate"] = sorted(task["ID"] for task in tasks if task["ServiceID"] == service["ID"])
    for container in containers:
        if not container.service:
            facts[f"running/{container.name}"] = f"on {container.host.name} in {', '.join(container.networks)}"
        elif container.task not in running:
            facts[f"orphan/{container.service}/{container.host.name}"] = "running without a running task"
        elif container.service in STATEFUL and container.data:
            file = container.data / DATA_FILE
            facts[f"data/{container.workload}"] = file.read_text() if file.exists() else "empty"
    return facts


def read_empty_starts(hosts: Sequence[Host]) -> Facts:
    """Where a task has ever started without its data, even if it has gone back to its data since."""
    facts = {}
    for host in hosts:
        directories = {"files": host.disk / BIND_SOURCE.lstrip("/")}
        for volume in host.docker_directory.glob("volumes/*/_data"):
            directories[volume.parent.name.removesuffix("data").replace("shard", "shard.")] = volume
        for workload, directory in directories.items():
            if (directory / EMPTY_MARK).exists():
                facts[f"empty/{workload}/{host.name}"] = "started without its data"
    return facts


def read_inside_containers(hosts: Sequence[Host]) -> Facts:
    """The addresses of each node, and whether web reads its secret. Slower than the other readers.

    No endpoint of the API reports the listen and data-path addresses, so a short-lived container looks them up.
    """
    facts: Facts = {}
    for host in hosts:
        output = host.docker(
            *("run", "--rm", "--network=host", "--mount=type=bind,src=/var/lib/docker/swarm,dst=/swarm,readonly"),
            *(IMAGE, "sh", "-c", "cat /swarm/docker-state.json; echo; netstat -ltn"),
        )
        state, dummy, sockets = output.partition("\n")
        listening = set(re.findall(r"(\S+):(?:2377|7946) ", sockets))
        facts[f"address/{host.name}/listen"] = " ".join(sorted(listening))
        facts[f"address/{host.name}/data-path"] = json.loads(state)["DataPathAddr"]
    for container in running_containers(hosts):
        if container.service == "web":
            value = container.host.docker("exec", container.name, "cat", "/run/secrets/password")
            if value != SECRET_VALUE:
                facts["secret/password/Data"] = "another value"
    return facts


def _flatten(values: Mapping[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    for key, value in values.items():
        if isinstance(value, dict):
            yield from _flatten(value, f"{prefix}{key}/")
        elif value not in (None, []):
            yield f"{prefix}{key}", value


def _digest(secret: str) -> str:
    return hashlib.sha256(secret.encode()).hexdigest()[:12]
