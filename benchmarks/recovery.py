# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How long it takes until a swarm that was lost has three managers again, beside a script that does not have to think.

Wall time until all three managers are ready and reachable, on three fresh hosts with the old addresses, from an archive
on the controller. The script follows Docker's manual. It does not verify the archive, check that the other managers are
down, compare the result or keep a copy of the old state. It cannot recover an autolocked swarm, so autolock is off.
first_write.py compares the recovery of a lost quorum with Docker's.
"""

from __future__ import annotations

import shlex
import time
from pathlib import Path

from common import Bench, Host, Lab, Series, execute, forget_connections, medians, of_swarm, playbook, tasks_of
from helpers.backup import ask, wait_until_healthy
from helpers.restore import managers

from quorate_lab.inventory import SSH_OPTIONS
from quorate_lab.process import wait_until

DEFAULT_ROUNDS = 5
#: Tasks that the page names; and what comes before the first one and behind the last one.
LONGEST = 6
OUTSIDE = "start and end of Ansible"
#: Arguments: the ssh command without the host, the archive, the address to begin with, the others.
SCRIPT = r"""
set -eu
ssh=$1 archive=$2 first=$3; shift 3
$ssh "root@$first" 'umask 077; systemctl stop docker.socket docker.service; rm -rf /var/lib/docker/swarm
    tar xzf - -C /var/lib/docker swarm; systemctl start docker.service' <"$archive"
token=$($ssh "root@$first" "sh -eu" <<END
docker swarm init --force-new-cluster --advertise-addr $first >/dev/null
self=\$(docker node inspect self --format '{{.ID}}')
for node in \$(docker node ls --quiet); do
    [ "\$node" = "\$self" ] || docker node rm --force "\$node" >/dev/null
done
docker swarm join-token --quiet manager
END
)
for address; do
    $ssh "root@$address" "docker swarm join --token $token $first:2377"
done
until [ "$($ssh "root@$first" docker node ls | grep -cE ' Ready .* (Leader|Reachable) ')" = 3 ]; do sleep 0.5; done
"""


class Lost:
    """A swarm of three managers that is lost again and again."""

    def __init__(self, lab: Lab, directory: Path) -> None:
        self.lab = lab
        self.inventory = lab.write_inventory(directory / "inventory")
        self.log = directory / "log"
        self.tasks: list[dict[str, float]] = []
        self.names = list(lab.hosts)
        archives = directory / "archives"
        plain = {"host": "localhost", "directory": str(archives), "encrypt": False}  # the script cannot decrypt
        variables = {"backup_hosts": ["m2"], "backup_method": "cold", "swarm_copies": [plain]}
        playbook(self.inventory, "backup", variables)
        (self.archive,) = archives.glob("*.tar.gz")

    def lose(self) -> list[Host]:
        """Lose all managers, get fresh hosts in their place, and return them, the one of the archive first."""
        for name in self.names:
            address = self.lab.hosts[name].address
            self.lab.rm(name)
            self.lab.add(name, address=address)
        forget_connections(self.lab)
        return [self.lab.hosts[name] for name in sorted(self.names, key=lambda name: name != "m2")]

    def spent(self) -> dict[str, float]:
        """The median seconds of the tasks that take the most, and of all others together."""
        seconds = medians(self.tasks)
        longest = sorted(seconds, key=lambda task: -seconds[task])[:LONGEST]
        rest = sum(took for task, took in seconds.items() if task not in longest)
        return {**{task: took for task, took in seconds.items() if task in longest}, "all other tasks": rest}

    def _ended(self, hosts: list[Host], began: float) -> float:
        wait_until(lambda: managers(hosts[0]) == set(self.names), timeout=120, what="three managers")
        seconds = time.monotonic() - began
        wait_until_healthy(hosts[0])
        assert len(ask(hosts[0], "GET", "/nodes")) == 3
        return seconds

    def by_script(self) -> float:
        hosts = self.lose()
        ssh = shlex.join(["ssh", *SSH_OPTIONS, "-i", str(self.lab.files.key)])
        began = time.monotonic()
        execute(["bash", "-c", SCRIPT, "script", ssh, str(self.archive), *(host.address for host in hosts)])
        return self._ended(hosts, began)

    def by_playbook(self) -> float:
        hosts = self.lose()
        self.log.unlink(missing_ok=True)
        variables = {"restore_host": "m2", "swarm_archive": str(self.archive), "restore_confirmed": True}
        began = time.monotonic()
        seconds = playbook(self.inventory, "restore", variables, {"ANSIBLE_LOG_PATH": str(self.log)})
        tasks: dict[str, float] = {}
        for task, took in tasks_of(self.log.read_text()):
            tasks[task.lower()] = tasks.get(task.lower(), 0.0) + took
        self.tasks.append({**tasks, OUTSIDE: seconds - sum(tasks.values())})
        return self._ended(hosts, began)


def measure(bench: Bench) -> list[Series]:
    with bench.directory() as directory:
        lost = Lost(of_swarm(bench), directory)
        seconds = bench.rounds({"script": lost.by_script, "restore": lost.by_playbook})
    bench.release()
    return [Series("total loss", "s", "script", seconds, spent=lost.spent())]
