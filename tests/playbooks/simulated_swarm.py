# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A simulated world of hosts and swarms: one JSON file, and one folder a host that is its file system.

A host has an engine that runs or not, and perhaps the state of a node of a swarm. A swarm is its list of nodes, of which
the members of the quorum decide. What a module does to it is in simulated_modules.py.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import signal
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

#: What was done to a host, or to a swarm, so far.
Json = dict[str, Any]
#: The swarm_backup_password in the inventory of every simulated world.
BACKUP_PASSWORD = "simulated-backup-password"
#: When the root CA of a swarm was made at first. It says which one it is, too.
FIRST_ROOT_CA = "2026-01-01T00:00:00Z"
#: The version of the engine that all hosts have, and the one that their package managers would install.
OLD, NEW = "29.9.3", "29.10.0"


class World:
    """The hosts and the swarms. While a playbook runs, they are changed inside open() only."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.hosts: dict[str, Json] = {}
        self.swarms: dict[str, Json] = {}
        #: What hosts have at the end of all names that they choose.
        self.ending = ""
        #: The host names of the hosts that will be added, where they differ from the inventory names.
        self.hostnames: dict[str, str] = {}
        #: How many calls have changed something, and the one that kills ansible-playbook, by its number.
        self.changes = 0
        self.kill_at = 0

    # The file

    @contextlib.contextmanager
    def locked(self) -> Iterator[None]:
        """Keep other processes from changing the world."""
        with (self.folder / "lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield

    @contextlib.contextmanager
    def open(self) -> Iterator[World]:
        """Read the world, let the caller change it, and write it; one process at a time."""
        playbook = int(os.environ["ANSIBLE_PLAYBOOK_GROUP"])
        with self.locked():
            os.kill(playbook, 0)  # fails the task of another host that has outlived a killed run
            before = self.read().text()
            yield self
            if self.text() != before:
                self.changes += 1
                self.write()
                if self.changes == self.kill_at:
                    # Newer versions of Ansible put the process of a task into a group of its own.
                    for group in (playbook, 0):
                        os.killpg(group, signal.SIGKILL)

    def read(self) -> World:
        """Take over what other processes have done."""
        vars(self).update(json.loads((self.folder / "world.json").read_text()))
        return self

    def write(self) -> None:
        temporary = self.folder / "world.new"
        temporary.write_text(self.text())
        temporary.replace(self.folder / "world.json")

    def text(self) -> str:
        """All of it; two worlds with the same text are the same."""
        return json.dumps({name: value for name, value in vars(self).items() if name != "folder"}, indent=1)

    def root(self, host: str) -> Path:
        """The folder that is the file system of a host."""
        return self.folder / "hosts" / host

    # Hosts and swarms

    def add_host(self, name: str, **facts: Any) -> None:
        """Add a host whose engine runs, and is in no swarm. One with C(fails) fails in all modules, or in C(fails_in)."""
        self.hosts[name] = {
            "group": "swarm_managers",
            "hostname": self.hostnames.get(name, name) + self.ending,
            "address": f"10.0.0.{len(self.hosts) + 11}",
            "engine": True,
            "version": OLD,  # of the engine that runs
            "installed": OLD,
            "cluster": "",
            "node": "",
            "locked": False,
            "lent": "",
            "unreachable": False,
            "fails": "",
            "strayed": False,
            **facts,
        }

    def add_swarm(self, cluster: str, managers: Sequence[str], workers: Sequence[str] = (), *, key: str = "") -> None:
        """Add a healthy swarm of new hosts, whose managers are locked by a restart where it has an unlock key."""
        self.swarms[cluster] = {
            "key": key,
            "index": 1,
            "leader": "",
            "nodes": {},
            "services": [f"web{self.ending}"],
            "root_ca": FIRST_ROOT_CA,
        }
        for role, names in (("manager", managers), ("worker", workers)):
            for name in names:
                self.add_host(name, group=f"swarm_{role}s")
                self.enter(name, cluster, role)
                if self.ending:
                    self.swarms[cluster]["nodes"][self.hosts[name]["node"]]["labels"] = {self.ending: self.ending}

    def enter(self, name: str, cluster: str, role: str, *, address: str = "") -> None:
        """Make a host a new node of a swarm, known by its own address or another one."""
        nodes = self.swarms[cluster]["nodes"]
        node = f"{cluster}-{name}-{self.swarms[cluster]['index']}"
        nodes[node] = {
            "host": name,
            "hostname": self.hosts[name]["hostname"],
            "address": address or self.hosts[name]["address"],
            "role": role,
            "member": role == "manager",
            "availability": "active",
            "labels": {},
        }
        self.swarms[cluster]["index"] += 1
        self.hosts[name].update(cluster=cluster, node=node, locked=False, strayed=False, knows=[])

    def leave(self, name: str) -> None:
        """Delete the swarm state of a host. The managers go on listing its node."""
        self.hosts[name].update(cluster="", node="", locked=False, strayed=False, knows=[])
        self.hosts[name].pop("damage", None)
        self.hosts[name].pop("origin", None)

    def stop(self, name: str) -> None:
        """Stop the engine of a host."""
        self.hosts[name]["engine"] = False

    def start(self, name: str) -> None:
        """Start the engine of a host. A manager is locked then where its swarm has an unlock key."""
        host = self.hosts[name]
        if not host["engine"] and not host.get("damage"):
            host.update(
                engine=True,
                version=host["installed"],
                locked=bool(host["cluster"] and self.role(name) == "manager" and self.seal(name)),
            )
            self.return_to_quorum(name)

    def return_to_quorum(self, name: str) -> None:
        """Let a manager that knows its swarm be a member of the quorum again, as after a new cluster was forced."""
        entry = self.entry(name)
        if entry and entry["role"] == "manager" and self.is_up(self.hosts[name]["node"]):
            entry["member"] = True

    def lose(self, name: str) -> None:
        """Replace a host by a fresh one of the same name and address."""
        self.leave(name)
        self.hosts[name]["engine"] = True
        self.hosts[name].pop("data", None)

    # What follows from it

    def swarm(self, name: str) -> Json:
        """The swarm of a host."""
        found: Json = self.swarms[self.hosts[name]["cluster"]]
        return found

    def entry(self, name: str) -> Json | None:
        """What the managers list of a host."""
        host = self.hosts[name]
        found: Json | None = self.swarm(name)["nodes"].get(host["node"]) if host["cluster"] else None
        return found

    def key(self, name: str) -> str:
        """The unlock key of the swarm of a host."""
        return str(self.swarm(name)["key"])

    def seal(self, name: str) -> str:
        """The unlock key that opens a manager: that of its swarm, or the one from before for one that has missed a rotation."""
        return str(self.hosts[name].get("seal", self.key(name)))

    def role(self, name: str) -> str:
        """The role of a host. One whose entry was removed still takes itself for a manager."""
        return str((self.entry(name) or {"role": "manager"})["role"])

    def is_up(self, node: str) -> bool:
        """Whether a node runs, and it and the others find each other."""
        host = self.hosts.get(self.host_of(node))
        if not host or not host["engine"] or host["locked"] or host["strayed"]:
            return False
        entry = self.swarms[host["cluster"]]["nodes"].get(node)
        if host.get("knows") and set(host["knows"]).isdisjoint(self.manager_addresses(host["cluster"]).values()):
            return False
        return bool(entry and entry["address"] in (host["address"], host["lent"]))

    def manager_addresses(self, cluster: str) -> dict[str, str]:
        """The addresses of the members of the quorum."""
        return {node: entry["address"] for node, entry in self.swarms[cluster]["nodes"].items() if entry["member"]}

    def move(self, name: str) -> None:
        """Rewrite a manager's address in its store. The other nodes still know the addresses from before."""
        host = self.hosts[name]
        known = list(self.manager_addresses(host["cluster"]).values())
        for other in self.hosts.values():
            if other is not host and other["cluster"] == host["cluster"]:
                other["knows"] = other.get("knows") or known
        self.swarm(name)["nodes"][host["node"]]["address"] = host["address"]

    def members(self, cluster: str) -> dict[str, bool]:
        """The members of the quorum, and whether each is up."""
        return {node: self.is_up(node) for node, entry in self.swarms[cluster]["nodes"].items() if entry["member"]}

    def has_quorum(self, cluster: str) -> bool:
        votes = self.members(cluster).values()
        return sum(votes) > len(votes) // 2

    def leader(self, cluster: str) -> str:
        """The leader, which stays the same as long as it is up."""
        up = [node for node, is_up in self.members(cluster).items() if is_up]
        wanted = self.swarms[cluster]["leader"]
        return str(wanted if wanted in up else min(up, default=""))

    def state(self, name: str) -> str:
        """What swarm_info calls the state of a host."""
        host, entry = self.hosts[name], self.entry(name)
        if not host["engine"]:
            return "daemon_down"
        if not host["cluster"]:
            return "inactive"
        if host["locked"]:
            return "locked"
        if self.role(name) == "worker":
            return "worker"
        if not entry or not entry["member"]:
            return "pending"
        return "manager" if self.has_quorum(host["cluster"]) and self.is_up(host["node"]) else "quorum_lost"

    def host_of(self, node: str) -> str:
        """The host that has the state of a node; empty when none has."""
        return next((name for name, host in self.hosts.items() if host["node"] == node), "")
