# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What can be seen of a lab at one moment, through the Engine API, on the disks, and by requests between tasks."""

from __future__ import annotations

import hashlib
import http.client
import json
import os
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from soak.applications import PAGE_SIZE
from soak.records import SUFFIX, Copy, copies_in
from soak.services import MESH, NETWORK, PROVIDED_FILE, VOLUMES, Json

from quorate_lab import Host, LabError
from quorate_lab.process import in_parallel


@dataclass(frozen=True)
class Task:
    """A running container of a service. The slot of a global service is the name of its host."""

    service: str
    slot: str
    host: str
    container: str
    #: What it reads in its mounts, by stream.
    copies: dict[str, Copy] = field(default_factory=dict)
    is_paused: bool = False
    pid: int = 0
    address: str = ""
    #: The targets of the mounts in which it finds what provisioning has put there.
    provided: frozenset[str] = frozenset()
    #: The most items that one of its spools has.
    spooled: int = 0


@dataclass(frozen=True)
class Machine:
    """A host. Of one without power, only its disks are seen."""

    name: str
    #: `manager`, `worker`, or the engine's word for any other state; `down` if it does not answer.
    role: str = "down"
    node_id: str = ""
    #: Changes when the engine restarts.
    engine: str = ""
    tasks: tuple[Task, ...] = ()
    #: The labels of each volume.
    volumes: dict[str, dict[str, str]] = field(default_factory=dict)
    #: All records on its disks, by directory, whether a task uses them or not.
    directories: dict[str, list[Copy]] = field(default_factory=dict)
    #: Directories of swarm state beside the one in use.
    states_set_aside: frozenset[str] = frozenset()
    archives: frozenset[str] = frozenset()

    @property
    def copies(self) -> list[Copy]:
        return [copy for copies in self.directories.values() for copy in copies]


@dataclass(frozen=True)
class Swarm:
    """The answers of a manager that has a quorum."""

    manager: str
    settings: Json
    nodes: list[Json]
    services: dict[str, Json]
    #: The IDs of secrets, configs and networks, by name.
    objects: dict[str, str]


@dataclass(frozen=True)
class State:
    machines: dict[str, Machine]
    swarm: Swarm | None = None

    @property
    def tasks(self) -> list[Task]:
        return [task for machine in self.machines.values() for task in machine.tasks]

    @property
    def copies(self) -> list[Copy]:
        return [copy for machine in self.machines.values() for copy in machine.copies]


def get(host: Host, path: str, timeout: float = 15) -> Any:
    """The engine's answer, or None if there is none or it is an error."""
    try:
        status, answer = host.api("GET", path, timeout=timeout)
    except OSError, LabError, http.client.HTTPException:
        return None
    return answer if status == 200 else None


def observe(hosts: Sequence[Host], *, has_quorum: bool = True) -> State:
    """Look at the hosts. Without *has_quorum*, managers are not asked what they would not answer."""
    machines = {machine.name: machine for machine in in_parallel(_machine, hosts)}
    managers = [host for host in hosts if has_quorum and machines[host.name].role == "manager"]
    return State(machines, next(filter(None, map(_swarm, managers)), None))


def _swarm(host: Host) -> Swarm | None:
    answers = []
    for path in ("/swarm", "/nodes", "/services", "/secrets", "/configs", "/networks"):
        answers.append(get(host, path))
        if answers[-1] is None:
            return None
    settings, nodes, services, secrets, configs, networks = answers
    objects = {each["Spec"]["Name"]: each["ID"] for each in [*secrets, *configs]}
    objects |= {network["Name"]: network["Id"] for network in networks if network["Scope"] == "swarm"}
    return Swarm(host.name, settings, nodes, {service["Spec"]["Name"]: service for service in services}, objects)


def _machine(host: Host) -> Machine:
    on_disk: Json = {
        "directories": _directories(host),
        "states_set_aside": frozenset(path.name for path in host.docker_directory.glob("swarm.*")),
        "archives": frozenset(path.name for path in host.disk.glob("var/backups/quorate-swarm*/*")),
    }
    try:  # a request would start a stopped engine through its socket
        engine = (host.disk / "run/docker.pid").read_text().strip()
    except OSError:
        return Machine(host.name, **on_disk)
    info = get(host, "/info", timeout=30) if (host.disk / "proc" / engine).exists() else None
    if info is None:
        return Machine(host.name, **on_disk)
    role = info["Swarm"]["LocalNodeState"]
    if role == "active":
        role = "manager" if info["Swarm"]["ControlAvailable"] else "worker"
    tasks = filter(None, (_task(host, container) for container in get(host, "/containers/json") or []))
    volumes = {each["Name"]: each["Labels"] or {} for each in (get(host, "/volumes") or {}).get("Volumes") or []}
    return Machine(host.name, role, info["Swarm"]["NodeID"], f"{host.pid}/{engine}", tuple(tasks), volumes, **on_disk)


def _directories(host: Host) -> dict[str, list[Copy]]:
    found = {}
    for path, root in ((VOLUMES, host.docker_directory / "volumes"), ("/srv", host.disk / "srv")):
        for directory, dummy, names in os.walk(root):
            files = [Path(directory, name) for name in names if name.endswith(SUFFIX)]
            found[path + directory.removeprefix(str(root))] = [copy for file in files for copy in _copies_of(file)]
    return found


def _spooled(file: Path) -> int:
    with suppress(OSError):
        return sum(name.startswith(f"{file.name}.") for name in os.listdir(file.parent))
    return 0


def _copies_of(file: Path) -> list[Copy]:
    with suppress(OSError):
        return copies_in(file.read_bytes())
    return []


def _task(host: Host, container: Json) -> Task | None:
    name = container["Labels"].get("com.docker.swarm.task.name")
    details = get(host, f"/containers/{container['Id']}/json") if name else None
    if not details or not details["State"]["Pid"]:
        return None
    service, slot, dummy = name.split(".")
    pid = details["State"]["Pid"]
    root = host.disk / f"proc/{pid}/root"
    mounts = {mount["Destination"]: root / mount["Destination"].lstrip("/") for mount in details["Mounts"]}
    files = [path / f"{service}{SUFFIX}" for path in mounts.values()]
    provided = [target for target, path in mounts.items() if any(map(os.path.isfile, (path, path / PROVIDED_FILE)))]
    task = Task(
        service=service,
        slot=slot if slot.isdigit() else host.name,
        host=host.name,
        container=container["Id"][:12],
        copies={copy.stream: copy for file in files for copy in _copies_of(file)},
        is_paused=details["State"]["Paused"],
        pid=pid,
        address=details["NetworkSettings"]["Networks"].get(NETWORK, {}).get("IPAddress", ""),
        provided=frozenset(provided),
        spooled=max(map(_spooled, files), default=0),
    )
    return task if os.path.exists(root) else None  # it has ended while its files were read


def broken_links(hosts: Sequence[Host], state: State) -> list[tuple[str, str]]:
    """The pairs of hosts where the task on the first cannot resolve the task on the second, or fetch its page."""
    by_name = {host.name: host for host in hosts}
    tasks = [task for task in state.tasks if task.service == MESH]

    def unreached(task: Task) -> list[tuple[str, str]]:
        peers = [peer for peer in tasks if peer.host != task.host]
        script = f"""
            for address in $(timeout 3 nslookup -type=a tasks.{MESH} | sed -n 's/^Address: //p'); do
                echo $address $(timeout 3 wget -qO- http://$address/page | wc -c) &
            done; wait"""
        enter = ["nsenter", f"--target={task.pid}", "--net", "--mount", "/bin/sh", "-c", script]
        answers = by_name[task.host].run(enter, check=False).stdout.splitlines() if peers else []
        return [(task.host, peer.host) for peer in peers if f"{peer.address} {PAGE_SIZE}" not in answers]

    return [pair for pairs in in_parallel(unreached, tasks) for pair in pairs]


def phase_of_move(settings: Json | None) -> str:
    """The phase that a swarm's settings record, as in docs/reference/labels_and_host_files.md. Empty without an unfinished move."""
    record = settings["Spec"]["Labels"].get("quorate.swarm.move") if settings else None
    return str(json.loads(record)["phase"]) if record else ""


def digest(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True, default=sorted).encode()).hexdigest()[:12]
