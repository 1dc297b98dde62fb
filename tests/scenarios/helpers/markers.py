# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services that give an empty volume a random identity, so that a test can tell which data each task has."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

from .runner import STATS, AnsibleRun, RunPlaybook

SCRIPT = (
    "[ -e /data/id ] || { cat /proc/sys/kernel/random/uuid > /data/id; echo EMPTY; }; "
    "trap exit TERM; echo READY; while :; do sleep 1 & wait; done"
)
_NAME = '{{index .Config.Labels "com.docker.swarm.task.name"}}'


@dataclass(frozen=True)
class Task:
    host: str
    identity: str
    container: str


def create(manager: Host, name: str, source: str, *options: str, label: str = "true", image: str = "busybox") -> None:
    """Create a service with a volume, or with a bind mount if *source* is a path."""
    mount = f"--mount=type={'bind' if source.startswith('/') else 'volume'},source={source},target=/data"
    common = ("--detach", "--no-resolve-image", "--restart-delay=1s", f"--label=quorate.swarm.backup={label}")
    manager.docker("service", "create", f"--name={name}", *common, mount, *options, image, "sh", "-c", SCRIPT)


def _running(lab: Lab) -> Iterable[Host]:
    return [host for host in lab.hosts.values() if host.power() == "running"]


def tasks(lab: Lab, count: int) -> dict[str, Task]:
    """Wait for *count* running tasks. They are named SERVICE.SLOT, or SERVICE@HOST in a global service."""
    found: dict[str, Task] = {}

    def look() -> bool:
        found.clear()
        for host in _running(lab):
            for container in host.docker("ps", "--quiet", "--filter=label=com.docker.swarm.task.id").split():
                name = host.docker("inspect", f"--format={_NAME}", container, check=False)
                read = host.run(["docker", "exec", container, "cat", "/data/id"], check=False)
                if read.returncode == 0 and (identity := read.stdout.strip()):
                    service, slot, dummy = name.split(".")
                    key = f"{service}.{slot}" if slot.isdigit() else f"{service}@{host.name}"
                    found[key] = Task(host.name, identity, container)
        return len(found) == count

    wait_until(look, timeout=120, what=f"{count} tasks", interval=0.5)
    return found


def identities(found: dict[str, Task]) -> dict[str, str]:
    return {name: task.identity for name, task in found.items()}


def overwrite(lab: Lab, task: Task, identity: str) -> None:
    lab.hosts[task.host].docker("exec", task.container, "sh", "-c", f"echo {identity} > /data/id")


def empty_starts(hosts: Iterable[Host]) -> list[str]:
    """The containers, ended ones included, that have found their volume empty."""
    return [
        f"{host.name}: {name}"
        for host in hosts
        for name in host.docker("ps", "--all", "--format={{.Names}}").split()
        if "EMPTY" in host.docker("logs", name, check=False)
    ]


def specs(manager: Host) -> dict[str, object]:
    """The spec of each service, without the empty placement that an update may leave."""
    listed = manager.api("GET", "/services")[1]
    for service in listed:
        if not service["Spec"]["TaskTemplate"].get("Placement"):
            service["Spec"]["TaskTemplate"].pop("Placement", None)
    return {service["Spec"]["Name"]: json.dumps(service["Spec"], sort_keys=True) for service in listed}


@dataclass(frozen=True)
class Site:
    """A lab with a directory for its recovery points."""

    lab: Lab
    playbook: RunPlaybook
    repository: Path

    def run(self, name: str, *typed: str, check_rc: bool = True, env: dict[str, str] | None = None) -> AnsibleRun:
        """Run a playbook with variables as an operator types them."""
        variables = (f"swarm_data_repository={self.repository}", *typed)
        arguments = [word for each in variables for word in ((each,) if each.startswith("--") else ("-e", each))]
        return self.playbook(self.lab, name, args=arguments, check_rc=check_rc, env=env, timeout=900)

    def back_up(self) -> str:
        """Make a recovery point, and return its ID."""
        return self.run("backup_data", env=STATS).stats["quorate_backup_data"]["swarms"][0]["recovery_point"]
