# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Record what the running containers of a lab are, hold and answer. It uses no code of the collection."""

from __future__ import annotations

import json
import os
import re
import stat
from collections.abc import Iterator
from contextlib import closing
from hashlib import sha256
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

from quorate_lab import Host

from .backup import ask

#: Values by paths such as `web.1.inspect.Config.User`, `web.1.files./data.owner` and `web.1.answers.host:8080`.
Record = dict[str, Any]

_LABEL = "com.docker.swarm."
_OF_THE_KERNEL = ("/dev", "/proc", "/sys")
_LONGEST_TEXT = 2000


def record(manager: Host) -> Record:
    """Record each container with its service's spec. IDs and the container's addresses are replaced by what they name."""
    names = {}
    for task in ask(manager, "GET", "/tasks"):  # the list of networks lacks the swarm's ID of the network host
        for attachment in task.get("NetworksAttachments", ()):
            names[attachment["Network"]["ID"]] = attachment["Network"]["Spec"]["Name"]
    for kind in ("services", "secrets", "configs"):
        names.update({found["ID"]: found["Spec"]["Name"] for found in ask(manager, "GET", f"/{kind}")})
    found = {}
    for host in manager.lab.hosts.values():
        for listed in ask(host, "GET", "/containers/json"):
            container = ask(host, "GET", f"/containers/{listed['Id']}/json")
            spec = ask(manager, "GET", f"/services/{listed['Labels'][_LABEL + 'service.id']}")["Spec"]
            slot = listed["Labels"][_LABEL + "task.name"].split(".")[1]
            name = f"{spec['Name']}.{slot if slot.isdecimal() else 0}"
            assert name not in found, f"{name} runs twice"
            volumes = [mount["Name"] for mount in container["Mounts"] if mount["Type"] == "volume"]
            facts = {
                "spec": spec,
                "inspect": _ordered(container),
                "volumes": {volume: _volume(host, volume) for volume in volumes},
                "files": dict(_files(host.disk / f"proc/{container['State']['Pid']}/root")),
                "answers": dict(_answers(host, container, spec)),
            }
            found[name] = _with_names(facts, {**names, **_own_names(container)})
    return dict(_flattened(found))


def _own_names(container: dict[str, Any]) -> dict[str, str]:
    labels = container["Config"]["Labels"]
    names = {container["Id"]: "container", container["Id"][:12]: "container"}
    names.update({labels[f"{_LABEL}{kind}.id"]: kind for kind in ("task", "node")})
    for network, endpoint in container["NetworkSettings"]["Networks"].items():
        names[endpoint["NetworkID"]] = network
        if endpoint["IPAddress"]:
            names[endpoint["IPAddress"]] = "address"
    return names


def _with_names(facts: dict[str, Any], names: dict[str, str]) -> Any:
    pattern = "|".join(map(re.escape, sorted(names, key=len, reverse=True)))
    return json.loads(re.sub(pattern, lambda match: f"<{names[match[0]]}>", json.dumps(facts)))


def _ordered(container: dict[str, Any]) -> dict[str, Any]:
    """Sort the lists that the engine builds from maps, in random order."""
    mounts = {mount["Destination"]: mount for mount in container["Mounts"]}
    config = {**container["Config"], "Env": sorted(container["Config"]["Env"] or ())}
    return {**container, "Mounts": mounts, "Config": config}


def _volume(host: Host, name: str) -> dict[str, Any]:
    """Inspect a volume. The engine shows no labels or options as null or as {}, depending on who created it."""
    return {field: value or None for field, value in ask(host, "GET", f"/volumes/{name}").items()}


def _files(root: Path, directory: str = "") -> Iterator[tuple[str, dict[str, Any]]]:
    for path in Path(f"{root}{directory}").iterdir():
        name = f"{directory}/{path.name}"
        if name in _OF_THE_KERNEL:
            continue
        status = path.lstat()
        facts: dict[str, Any] = {"mode": stat.filemode(status.st_mode), "owner": f"{status.st_uid}:{status.st_gid}"}
        if stat.S_ISLNK(status.st_mode):
            facts["target"] = str(path.readlink())
        elif stat.S_ISDIR(status.st_mode):
            yield from _files(root, name)
        elif stat.S_ISREG(status.st_mode):
            content = path.read_bytes()
            facts["content"] = content.decode() if len(content) < _LONGEST_TEXT else sha256(content).hexdigest()
            facts["links"] = status.st_nlink
            facts["attributes"] = {key: os.getxattr(path, key).hex() for key in os.listxattr(path)}
        yield name, facts


def _answers(host: Host, container: dict[str, Any], spec: dict[str, Any]) -> Iterator[tuple[str, str | None]]:
    """Request a page from each TCP port that a spec publishes. None stands for no answer."""
    for port in spec["EndpointSpec"]["Ports"]:
        if port["Protocol"] != "tcp":
            continue
        bindings = container["NetworkSettings"]["Ports"].get(f"{port['TargetPort']}/tcp")
        number = port.get("PublishedPort") or (int(bindings[0]["HostPort"]) if bindings else None)
        yield f"{port['PublishMode']}:{port.get('PublishedPort', 'any')}", _page(host, number) if number else None


def _page(host: Host, port: int) -> str | None:
    with closing(HTTPConnection(host.address, port, timeout=5)) as connection:
        try:
            connection.request("GET", "/")
            response = connection.getresponse()
            return f"{response.status} {response.read().decode()}"
        except OSError:
            return None


def _flattened(value: Any, path: tuple[str, ...] = ()) -> Iterator[tuple[str, Any]]:
    if not value or not isinstance(value, dict | list):
        yield ".".join(path), value
        return
    for key, part in value.items() if isinstance(value, dict) else enumerate(value):
        yield from _flattened(part, (*path, str(key)))
