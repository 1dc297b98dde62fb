# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How long it takes until a swarm that was lost has three managers again, beside a script that does not have to think.

Wall time until all three managers are ready and reachable. Total loss: three fresh hosts with the old addresses, and an
archive on the controller. Quorum lost: one surviving manager, and two fresh hosts with the other addresses. The script
follows Docker's manual. It does not verify the archive, check that the other managers are down, compare the result or
keep a copy of the old state. It cannot recover an autolocked swarm, so autolock is off. A play with only the four
essential module calls shows their share and Ansible's.
"""

from __future__ import annotations

import shlex
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from common import Bench, Host, Lab, Series, execute, forget_connections, medians, of_swarm, playbook, tasks_of
from helpers.backup import ask, wait_until_healthy
from helpers.damage import write_snapshot
from helpers.restore import knows_of_loss, managers

from quorate_lab.inventory import SSH_OPTIONS
from quorate_lab.process import wait_until

TOTAL, QUORUM, USED = "total loss", "quorum lost", "quorum lost, 320 kB written since the last snapshot"
#: What a few deployments write: an entry that removes an object has all of it once more.
WRITE = """
for number in $(seq 40); do head -c 4000 /dev/urandom | docker config create "written$number" - >/dev/null; done
docker config ls --quiet --filter name=written | xargs docker config rm >/dev/null
"""
#: The calls of modules without which no quorum comes back: look, recover, forget the lost ones, and let others join.
PLAY = """
- hosts: swarm_managers
  gather_facts: false
  vars:
    others: "{{ ansible_play_hosts | difference(['m1']) }}"
  tasks:
    - quorate.swarm.swarm_info:
        gather: [nodes, disk]
        settle_timeout: 0
    - quorate.swarm.swarm_recover:
        down_managers: "{{ others | map('extract', hostvars, 'ansible_host') }}"
        settle_timeout: 0
      when: inventory_hostname == 'm1'
    - ansible.builtin.shell: |
        docker node ls | awk 'NR > 1 && $2 != "*" {print $1}' | xargs docker node rm --force >/dev/null
        docker swarm join-token --quiet manager
      register: token
      delegate_to: m1
      run_once: true
    - quorate.swarm.swarm_member:
        state: manager
        join_token: "{{ token.stdout }}"
        remote_addresses: ["{{ hostvars.m1.ansible_host }}:2377"]
      throttle: 1
      when: inventory_hostname in others
"""
#: Tasks that the page names; and what comes before the first one and behind the last one.
LONGEST = 6
OUTSIDE = "start and end of Ansible"
#: Arguments: the ssh command without the host, the archive or nothing, the address to begin with, the others.
SCRIPT = r"""
set -eu
ssh=$1 archive=$2 first=$3; shift 3
if [ -n "$archive" ]; then
    $ssh "root@$first" 'umask 077; systemctl stop docker.socket docker.service; rm -rf /var/lib/docker/swarm
        tar xzf - -C /var/lib/docker swarm; systemctl start docker.service' <"$archive"
fi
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
        self.play = directory / "play.yml"
        self.play.write_text(PLAY)
        self.tasks: dict[str, list[dict[str, float]]] = {"restore": [], "recover_quorum": []}
        self.names = list(lab.hosts)
        archives = directory / "archives"
        plain = {"directory": str(archives), "encrypt": False}  # the script cannot decrypt
        variables = {"backup_hosts": ["m2"], "backup_method": "cold", "swarm_copies": [plain]}
        playbook(self.inventory, "backup", variables)
        (self.archive,) = archives.glob("*.tar.gz")

    def lose(self, first: str, *, all_of_them: bool, used: bool = False) -> list[Host]:
        """Lose all managers, or all but *first*, get fresh hosts in their place, and return all, *first* first.

        With *used* the swarm is changed before, so that its log is as long as that of a swarm in use.
        """
        if not all_of_them:
            write_snapshot(self.lab.hosts[first])  # empties the log, which earlier rounds have filled
        if used:
            self.lab.hosts[first].run(WRITE)
        for name in self.names:
            if all_of_them or name != first:
                address = self.lab.hosts[name].address
                self.lab.rm(name)
                self.lab.add(name, address=address)
        forget_connections(self.lab)
        hosts = [self.lab.hosts[first], *(self.lab.hosts[name] for name in self.names if name != first)]
        if not all_of_them:
            wait_until(lambda: knows_of_loss(hosts[0]), timeout=120, what=f"{first} to know that the quorum is lost")
        return hosts

    def _played(self, name: str, variables: Mapping[str, Any]) -> None:
        self.log.unlink(missing_ok=True)
        seconds = playbook(self.inventory, name, variables, {"ANSIBLE_LOG_PATH": str(self.log)})
        tasks: dict[str, float] = {}
        for task, took in tasks_of(self.log.read_text()):
            tasks[task.lower()] = tasks.get(task.lower(), 0.0) + took
        self.tasks[name].append({**tasks, OUTSIDE: seconds - sum(tasks.values())})

    def spent(self, name: str) -> dict[str, float]:
        """The median seconds of the tasks that take the most, and of all others together."""
        seconds = medians(self.tasks[name])
        longest = sorted(seconds, key=lambda task: -seconds[task])[:LONGEST]
        rest = sum(took for task, took in seconds.items() if task not in longest)
        return {**{task: took for task, took in seconds.items() if task in longest}, "all other tasks": rest}

    def _ended(self, hosts: list[Host], began: float) -> float:
        wait_until(lambda: managers(hosts[0]) == set(self.names), timeout=120, what="three managers")
        seconds = time.monotonic() - began
        wait_until_healthy(hosts[0])
        assert len(ask(hosts[0], "GET", "/nodes")) == 3
        return seconds

    def by_script(self, first: str, *, all_of_them: bool, used: bool = False) -> Callable[[], float]:
        def recover() -> float:
            hosts = self.lose(first, all_of_them=all_of_them, used=used)
            ssh = shlex.join(["ssh", *SSH_OPTIONS, "-i", str(self.lab.files.key)])
            began = time.monotonic()
            archive = str(self.archive) if all_of_them else ""
            execute(["bash", "-c", SCRIPT, "script", ssh, archive, *(host.address for host in hosts)])
            return self._ended(hosts, began)

        return recover

    def restored(self) -> float:
        hosts = self.lose("m2", all_of_them=True)
        began = time.monotonic()
        self._played(
            "restore",
            {
                "restore_host": "m2",
                "swarm_archive": str(self.archive),
                "restore_confirmed": True,
            },
        )
        return self._ended(hosts, began)

    def by_playbook(self, *, used: bool) -> Callable[[], float]:
        def recover() -> float:
            hosts = self.lose("m1", all_of_them=False, used=used)
            began = time.monotonic()
            # the fresh hosts prove by themselves that the managers with their addresses are gone
            self._played("recover_quorum", {"recover_quorum_confirmed": True})
            return self._ended(hosts, began)

        return recover

    def by_calls(self, *, used: bool) -> Callable[[], float]:
        def recover() -> float:
            hosts = self.lose("m1", all_of_them=False, used=used)
            began = time.monotonic()
            playbook(self.inventory, str(self.play), {})
            return self._ended(hosts, began)

        return recover


def measure(bench: Bench) -> list[Series]:
    with bench.directory() as directory:
        lost = Lost(of_swarm(bench), directory)
        total = bench.rounds({"script": lost.by_script("m2", all_of_them=True), "restore": lost.restored})
        quorum, spent = {}, {}
        for case in (QUORUM, USED):
            used = case == USED
            subjects = {
                "script": lost.by_script("m1", all_of_them=False, used=used),
                "recover_quorum": lost.by_playbook(used=used),
                "play of the four calls": lost.by_calls(used=used),
            }
            quorum[case] = bench.rounds(subjects)
            spent[case] = lost.spent("recover_quorum")
            lost.tasks["recover_quorum"].clear()
    bench.release()
    return [
        Series(TOTAL, "s", "script", total, spent=lost.spent("restore")),
        *(Series(case, "s", "script", found, spent=spent[case]) for case, found in quorum.items()),
    ]
