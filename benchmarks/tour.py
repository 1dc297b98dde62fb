# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A swarm on which every playbook has real work to do, and the runs that give it that work.

Each method of Tour whose name is a playbook prepares the swarm, and returns the variables of the run. The run leaves the
swarm healthy, so the playbooks can be repeated, and any selection of them can run in the order of PLAYBOOKS.
"""

from __future__ import annotations

import itertools
import os
import re
import shlex
import shutil
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from answers import containers_of
from common import Host, Lab, forget_connections, playbook, tasks_of
from demo_swarm import ORDERS, fill, sql
from helpers import damage
from helpers.backup import ask, create_service, has_lost, leader, wait_until_healthy
from helpers.restore import engine_off, engine_on, knows_of_loss

from quorate_lab.inventory import SSH_OPTIONS
from quorate_lab.process import wait_until

PLAYBOOKS = (
    *("prepare", "backup", "backup_data", "health", "history", "list_backups", "report", "verify_backup"),
    *("copy_archive", "restore_files", "remove_points", "schedule", "restore_data", "bring_back", "replay"),
    *("rotate_unlock_key", "unlock", "drain_managers", "rebalance", "move_data", "maintain", "bring_nodes_back"),
    *("remove_node", "bootstrap", "rejoin_manager", "repair", "renew_trust"),
    *("recover_quorum", "restore", "move_manager"),
)
#: The services of the demo's swarm, and the bytes in each further volume.
_SERVICES = 3
_VOLUME_BYTES = 400_000
Variables = dict[str, Any]


class Tour:
    """The demo's swarm with a second worker, managed by one build.

    With a *scale* above 1 it has so many times the services and volumes. *round_trip* is that of ssh, in milliseconds.
    """

    def __init__(self, lab: Lab, directory: Path, build: Path, *, scale: int, round_trip: int) -> None:
        self.lab, self.directory, self.build = lab, directory, build
        #: The seconds of each task in the last timed run.
        self.timed_tasks: list[tuple[str, float]] = []
        self._numbers = itertools.count()
        lab.up(managers=3, workers=2, autolock=True)
        self._used = {host.address for host in lab.hosts.values()}
        self._fill(scale)
        directory.mkdir()
        (directory / "vault").write_text("of the benchmark")
        self._site: Variables = {
            "swarm_data_repository": str(directory / "repository"),
            "swarm_escrow_file": str(directory / "escrow.yml"),
            "swarm_data_select": ["all"],
        }
        if round_trip:
            link = shlex.join([sys.executable, str(Path(__file__).with_name("slow_link.py"))])
            proxy = f"ProxyCommand={link} %h %p {round_trip}"
            self._site["ansible_ssh_common_args"] = shlex.join([*SSH_OPTIONS, "-o", proxy])
        self._play("rotate_unlock_key", {"rotate_unlock_key_policy": "never"})
        self._play("backup_data", {})

    def _fill(self, scale: int) -> None:
        worker = self.lab.host("w1")
        self.manager.docker("node", "update", "--availability=pause", "w2")  # only w1 gets the database's image
        fill(self.manager, worker)
        self.manager.docker("node", "update", "--availability=active", "w2")
        sql(worker, ORDERS)
        pinned = ("--constraint", "node.hostname==w1")
        create_service(self.manager, "files", "--mount", "source=files,target=/data", *pinned)
        for number in range((scale - 1) * _SERVICES):
            has_data = number % _SERVICES == 0
            options = ("--mount", f"source=more-{number},target=/data", *pinned) if has_data else ()
            create_service(self.manager, f"more-{number}", *options)
        self._settle()
        for volume in worker.docker_directory.glob("volumes/*/_data"):
            if volume.parent.name != "db-data":
                (volume / "file").write_bytes(os.urandom(_VOLUME_BYTES))

    @property
    def manager(self) -> Host:
        return self.lab.host("m1")

    def run(self, name: str) -> float:
        """Prepare the swarm for a playbook, run that, and return its seconds."""
        self._settle()
        variables = getattr(self, name)()
        seconds = self._play(name, variables)
        self.timed_tasks = tasks_of((self.directory / "log").read_text())
        if tidy := getattr(self, f"after_{name}", None):
            tidy()
        return seconds

    def _settle(self) -> None:
        def all_run() -> bool:
            counts = [service["ServiceStatus"] for service in ask(self.manager, "GET", "/services?status=true")]
            return all(count["RunningTasks"] == count["DesiredTasks"] for count in counts)

        wait_until_healthy(self.manager, timeout=180)
        wait_until(all_run, timeout=180, what="all tasks to run", interval=0.5)
        for host in self.lab.hosts.values():
            host.run("systemctl reset-failed")

    def _play(self, name: str, variables: Mapping[str, Any]) -> float:
        forget_connections(self.lab)
        log = self.directory / "log"
        log.unlink(missing_ok=True)
        environment = {
            "ANSIBLE_COLLECTIONS_PATH": str(self.build),
            "ANSIBLE_LOG_PATH": str(log),
            "ANSIBLE_VAULT_PASSWORD_FILE": str(self.directory / "vault"),
        }
        groups = {"swarm_managers": ["n1"]} if name == "replay" else None
        inventory = self.lab.write_inventory(self.directory / "inventory", groups)
        for host in self.lab.hosts.values():  # move_manager renumbers a host without the lab
            line = f"{host.name} ansible_host={host.address} swarm_advertise_address={host.address}"
            inventory.write_text(re.sub(rf"(?m)^{host.name} ansible_host=\S+ \S+", line, inventory.read_text()))
        arguments = ["--limit=swarm_managers,w2"] if name == "maintain" else []
        return playbook(inventory, name, {**self._site, **variables}, environment, arguments)

    def _new_directory(self) -> str:
        path = self.directory / f"output-{next(self._numbers)}"
        path.mkdir()
        return str(path)

    def _new_address(self) -> str:
        address = next(address for address in self.lab.network.addresses() if address not in self._used)
        self._used.add(address)
        return address

    def _replace(self, *names: str) -> None:
        """Lose hosts, and boot blank ones with their names and addresses."""
        addresses = {name: self.lab.host(name).address for name in names}
        for name in names:
            self.lab.rm(name)
        for name in names:
            self.lab.add(name, address=addresses[name])

    def _follower(self) -> Host:
        return self.lab.host("m2" if leader(self.manager) == "m3" else "m3")

    def prepare(self) -> Variables:
        return {}

    backup_data = history = list_backups = rotate_unlock_key = prepare

    def backup(self) -> Variables:
        return {"backup_method": "cold"}

    def health(self) -> Variables:
        return {"health_fail_on": "never"}

    def report(self) -> Variables:
        return {"report_directory": self._new_directory()}

    def verify_backup(self) -> Variables:
        return {"verify_backup_host": "m2", "verify_backup_data": True, "verify_backup_read_parts": 0}

    def copy_archive(self) -> Variables:
        self._play("backup", {"backup_hosts": ["m2"], "backup_method": "hot"})
        return {"copy_archive_host": "m2", "swarm_copies": [self._new_directory()]}

    def restore_files(self) -> Variables:
        return {"restore_files_source": "db-data", "restore_files_directory": self._new_directory()}

    def remove_points(self) -> Variables:
        self._play("backup_data", {})
        (point,) = set(re.findall(r"recovery point (\d{8}T\d{6}Z)", (self.directory / "log").read_text()))
        return {"remove_points_ids": [point], "remove_points_confirmed": True}

    def schedule(self) -> Variables:
        """The timer is installed on a lab host, which has no Ansible to try the command with."""
        self.lab.host("w2").run("touch /root/inventory")
        place = {"schedule_host": "w2", "schedule_inventory": "/root/inventory", "schedule_program": "/bin/true"}
        return {**place, "schedule_playbook": "quorate.swarm.backup", "schedule_trial": False}

    def restore_data(self) -> Variables:
        sql(self.lab.host("w1"), "DELETE FROM orders;")
        return {"restore_data": ["service/db"], "restore_data_confirmed": True}

    def bring_back(self) -> Variables:
        self.manager.docker("service", "rm", "web")
        return {"bring_back": ["service/web"], "bring_back_confirmed": True}

    def replay(self) -> Variables:
        host = self.lab.add("n1", address=self._new_address())
        host.docker("swarm", "init", "--advertise-addr", host.address)
        return {"swarm_recovery_point": "latest", "replay_nodes": {"w1": "n1"}, "replay_confirmed": True}

    def after_replay(self) -> None:
        self.lab.rm("n1")

    def unlock(self) -> Variables:
        host = self._follower()
        engine_off(host)
        engine_on(host)
        return {}

    def drain_managers(self) -> Variables:
        return {}

    def after_drain_managers(self) -> None:
        for name in ("m1", "m2", "m3"):
            self.manager.docker("node", "update", "--availability=active", name)

    def rebalance(self) -> Variables:
        others = ("m1", "m2", "m3", "w2")
        for name in others:
            self.manager.docker("node", "update", "--availability=pause", name)
        self.manager.docker("service", "update", "--force", "--update-parallelism=0", "--update-monitor=1s", "web")
        for name in others:
            self.manager.docker("node", "update", "--availability=active", name)
        return {"rebalance_services": ["web"]}

    def move_data(self) -> Variables:
        self.manager.docker("service", "update", "--detach", "--constraint-rm", "node.hostname==w1", "files")
        self._settle()
        target = "w2" if containers_of("files", self.lab.host("w1")) else "w1"
        return self._move_files_to(target)

    def _move_files_to(self, target: str) -> Variables:
        move = {"move_data": ["service/files"], "move_data_target": target, "move_data_existing": "set_aside"}
        return {**move, "move_data_confirmed": True}

    def after_move_data(self) -> None:
        self._play("move_data", self._move_files_to("w1"))

    def maintain(self) -> Variables:
        """The first node is drained, gets a task that does nothing, and returns."""
        tasks = self.directory / "tasks.yml"
        tasks.write_text("- ansible.builtin.ping:\n")
        return {"maintain_tasks": str(tasks), "maintain_pause_after": 1, "maintain_confirmed": True}

    def bring_nodes_back(self) -> Variables:
        engine_off(self.lab.host("w2"))
        wait_until(lambda: has_lost(self.manager, "w2"), timeout=60, what="w2 to be down", interval=0.5)
        return {}

    def remove_node(self) -> Variables:
        for volume in self.lab.host("w2").docker_directory.glob("volumes/files*/_data"):
            shutil.rmtree(volume)
            volume.mkdir()
        return {"remove_node_node": "w2", "remove_node_confirmed": True}

    def after_remove_node(self) -> None:
        self._play("bootstrap", self._bootstrap_options())

    def bootstrap(self) -> Variables:
        """A blank worker joins."""
        self._replace("w2")
        self.manager.docker("node", "rm", "--force", "w2")
        return self._bootstrap_options()

    def _bootstrap_options(self) -> Variables:
        return {"bootstrap_autolock": True}

    def rejoin_manager(self) -> Variables:
        host = self._follower().name
        return {"rejoin_manager_host": host, "rejoin_manager_even_if_healthy": True, "rejoin_manager_confirmed": True}

    def move_manager(self) -> Variables:
        host = self._follower()
        old, host.address = host.address, self._new_address()
        host.run(f"ip address del {old}/24 dev eth0 && ip address add {host.address}/24 dev eth0")
        return {"move_manager_hosts": [host.name], "move_manager_confirmed": True}

    def repair(self) -> Variables:
        host = self._follower()
        engine_off(host)
        damage.garble_entry(host, -1)
        return {"repair_confirmed": True}

    def renew_trust(self) -> Variables:
        return {"renew_trust_older_than": 0, "renew_trust_confirmed": True}

    def recover_quorum(self) -> Variables:
        self._replace("m2", "m3")
        wait_until(lambda: knows_of_loss(self.manager), timeout=120, what="m1 to know that the quorum is lost")
        return {"recover_quorum_confirmed": True}

    def restore(self) -> Variables:
        self._play("backup_data", {})
        self._replace(*self.lab.hosts)
        return {"swarm_recovery_point": "latest", "restore_confirmed": True}
