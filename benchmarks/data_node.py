# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the data figures share: a swarm of one node with a database, and repositories on the controller."""

from __future__ import annotations

import os
import secrets
import shutil
import socket
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from common import MEGABYTE, Bench, execute, forget_connections, playbook, tasks_of
from helpers import databases

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import (
    POINTS,
    VOLUMES,
    derive_password,
)
from quorate_lab import Lab
from quorate_lab.process import wait_until

VOLUME_ROOT = "/var/lib/docker/volumes"
#: SQLite puts three filler rows into a page of 4 KiB.
_ROWS_PER_MEGABYTE = 3 * MEGABYTE / 4096
_ROWS_PER_COMMIT = 4096


class Node:
    """The only node of a swarm. Its service db is SQLite, on the volume db-data."""

    def __init__(self, lab: Lab, megabytes: int, *, reflinks: bool) -> None:
        lab.up(managers=1, workers=0)
        self.lab, self.host = lab, lab.hosts["m1"]
        if self._has_reflinks() != reflinks:
            self._mount_volumes("xfs" if reflinks else "ext4")
            assert self._has_reflinks() == reflinks, "the new file system has not reached the host"
        self.file_system = self.host.run(f"findmnt -no FSTYPE --target {VOLUME_ROOT}").stdout.split()[-1]
        self.database = databases.deploy(self.host, "sqlite")
        self.append(megabytes)

    def _has_reflinks(self) -> bool:
        probe = f"cd {VOLUME_ROOT}; trap 'rm -f probe clone' EXIT; echo >probe; cp --reflink=always probe clone"
        return self.host.run(probe, check=False).returncode == 0

    def _mount_volumes(self, file_system: str) -> None:
        """Put the volumes on a loop device. The lab unmounts and removes it with the host."""
        image = self.host.docker_directory / "volumes.img"
        with image.open("wb") as disk:
            disk.truncate(64 << 30)
        execute([f"mkfs.{file_system}", "-q", str(image)])
        self.host.stop()
        execute(["mount", "-o", "loop", str(image), str(self.host.docker_directory / "volumes")])
        self.host.start()
        wait_until(lambda: self.host.api("GET", "/nodes")[0] == 200, timeout=60, what="the swarm")

    def append(self, megabytes: float) -> None:
        """Let the database file grow."""
        rows = round(megabytes * _ROWS_PER_MEGABYTE)
        commits = (min(_ROWS_PER_COMMIT, rows - done) for done in range(0, rows, _ROWS_PER_COMMIT))
        self.database.container().sql("\n".join(databases.FILL["sqlite"].format(rows=each) for each in commits))

    def data(self, service: str) -> Path:
        """The volume of a service, as this machine sees it."""
        return self.host.docker_directory / "volumes" / f"{service}-data" / "_data"

    def settle(self) -> None:
        """Remove the copies that earlier runs have left, and let no run pay for their writes or use their connections."""
        for name in self.host.docker("volume", "ls", "--quiet", "--filter=name=before-restore").split():
            self.host.docker("volume", "rm", name, timeout=600)
        self.host.run(f"rm -rf {VOLUME_ROOT}/.by-hand-* /var/lib/docker/by-hand.tar.gz", timeout=600)
        forget_connections(self.lab)
        os.sync()

    @contextmanager
    def restoring(self, service: str) -> Iterator[None]:
        """Assert that the block replaces the volume of a service by files of the same names and sizes."""
        before = self._sizes(service)
        (self.data(service) / "newer-than-the-backup").touch()
        yield
        assert self._sizes(service) == before, f"the volume of {service} was not restored"

    def _sizes(self, service: str) -> dict[str, int]:
        """SQLite's -wal and -shm files come and go with its clients."""
        files = (path for path in self.data(service).iterdir() if not path.name.endswith(("-wal", "-shm")))
        return {path.name: path.stat().st_size for path in files}


def node_of(bench: Bench, *, reflinks: bool = False) -> Node:
    kind = f"data {'with' if reflinks else 'without'} reflinks"
    node: Node = bench.lab(kind, lambda lab: Node(lab, bench.megabytes, reflinks=reflinks))
    return node


class Controller:
    """Runs playbooks and scripts for a node. Each repository is a directory, and has a name."""

    def __init__(self, node: Node, directory: Path) -> None:
        self._node, self._directory = node, directory
        self._inventory = node.lab.write_inventory(directory / "inventory")
        self._environment = {"RESTIC_CACHE_DIR": str(directory / "cache")}
        #: Seconds by task of the last playbook.
        self.spent: dict[str, float] = {}
        # restic fits the cost of a key to the load at its creation, so all repositories are copies of one.
        self._template = directory / "template"
        self._template.mkdir()
        self._password = secrets.token_hex(16)
        self._node_password = derive_password(self._password, VOLUMES)
        for part, secret in ((POINTS, self._password), (VOLUMES, self._node_password)):
            command = ["restic", "init", "--repo", str(self._template / part)]
            execute(command, {**os.environ, **self._environment, "RESTIC_PASSWORD": secret})

    def empty(self, repository: str) -> None:
        """Create a repository, or replace it by an empty one."""
        shutil.rmtree(self._directory / repository, ignore_errors=True)
        shutil.copytree(self._template, self._directory / repository)

    def backup_data(self, repository: str, service: str = "db", **variables: Any) -> float:
        return self._playbook("backup_data", repository, {"swarm_data_select": [f"service/{service}"], **variables})

    def restore_data(self, repository: str, service: str = "db") -> float:
        variables = {"restore_data": [f"service/{service}"], "restore_data_confirmed": True}
        return self._playbook("restore_data", repository, variables)

    def script(self, text: str, repository: str) -> float:
        """Run a script of data_scripts.py, and return its seconds."""
        with socket.create_server(("127.0.0.1", 0)) as reserved:
            port = reserved.getsockname()[1]
        arguments = [str(self._directory / repository), str(port), *self._node.host.ssh_command()]
        environment = {
            **os.environ,
            **self._environment,
            "RESTIC_PASSWORD": self._password,
            "NODE_PASSWORD": self._node_password,
        }
        began = time.monotonic()
        execute(["bash", "-c", text, "script", *arguments], environment)
        return time.monotonic() - began

    def _playbook(self, name: str, repository: str, variables: Mapping[str, Any]) -> float:
        log = self._directory / "ansible.log"
        log.unlink(missing_ok=True)
        place = {"directory": str(self._directory / repository), "password": self._password}
        variables = {"swarm_data_repository": place, **variables}
        seconds = playbook(self._inventory, name, variables, {**self._environment, "ANSIBLE_LOG_PATH": str(log)})
        self.spent = {}
        for task, taken in tasks_of(log.read_text()):
            step = task.partition(" - ")[0]  # the validation of arguments has the description of the role
            self.spent[step] = self.spent.get(step, 0.0) + taken
        self.spent["start and end of Ansible"] = seconds - sum(self.spent.values())
        return seconds
