# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How long a restore takes until the applications answer across nodes, beside a script.

The only manager is lost, and two workers survive. The task on each node is polled while the command runs. It counts as
answering when it reaches the web servers on all nodes by name through an overlay network.

The archive is fresh. The script unpacks it, starts the engine, and checks nothing. It omits --force-new-cluster, which an
only manager does not need, and which can break its overlay networks (docs/development/swarm_behaviour.md, Forced new cluster).
"""

from __future__ import annotations

import shlex
from collections.abc import Callable
from functools import partial
from pathlib import Path

from answers import Timing, containers_of, series_of, time_answers
from common import Bench, Lab, Series, execute, forget_connections, playbook
from helpers import gossip

from quorate_lab.inventory import SSH_OPTIONS
from quorate_lab.process import wait_until

DEFAULT_ROUNDS = 3
#: Arguments: the ssh command without the host, the archive, the address. The workers reconnect by themselves.
SCRIPT = r"""
$1 "root@$3" "set -e; umask 077; systemctl stop docker.socket docker.service; rm -rf /var/lib/docker/swarm
    tar xzf - -C /var/lib/docker swarm; systemctl start docker.service" <"$2"
"""


class Lost:
    """A swarm with a web server on each node, whose only manager is lost again and again."""

    def __init__(self, lab: Lab, directory: Path) -> None:
        self.lab = lab
        self.inventory = lab.write_inventory(directory / "inventory")
        lab.hosts["m1"].run("docker network create --driver overlay web")
        gossip.serve_everywhere(lab.hosts["m1"], ["web"])
        self._wait_for_answers()
        plain = {
            "host": "localhost",
            "directory": str(directory / "archives"),
            "encrypt": False,
        }  # the script needs that
        playbook(self.inventory, "backup", {"backup_method": "hot", "swarm_copies": [plain]})
        (self.archive,) = (directory / "archives").glob("*.tar.gz")

    def _wait_for_answers(self) -> None:
        wait_until(lambda: gossip.all_answer(self.lab.hosts.values(), ["web"]), timeout=300, what="the web servers")

    def _timed(self, restore: Callable[[], object]) -> Timing:
        address = self.lab.hosts["m1"].address
        self.lab.rm("m1")
        self.lab.add("m1", address=address)
        forget_connections(self.lab)
        wait_until(lambda: address not in gossip.peers(self.lab.hosts["w1"]), timeout=60, what="the loss to be noticed")
        probes = {name: partial(self._reaches_all, name) for name in self.lab.hosts}
        return time_answers(restore, probes)

    def _reaches_all(self, name: str) -> bool:
        if not containers_of("each", self.lab.hosts["m1"]):  # the cheap test first
            return False
        return gossip.answering(self.lab.hosts[name], "web") == set(self.lab.hosts)

    def by_script(self) -> Timing:
        ssh = shlex.join(["ssh", *SSH_OPTIONS, "-i", str(self.lab.files.key)])
        argv = ["bash", "-c", SCRIPT, "script", ssh, str(self.archive), self.lab.hosts["m1"].address]
        return self._timed(lambda: execute(argv))

    def restored(self) -> Timing:
        variables = {"restore_host": "m1", "swarm_archive": str(self.archive), "restore_confirmed": True}
        return self._timed(lambda: playbook(self.inventory, "restore", variables))


def measure(bench: Bench) -> list[Series]:
    def make(lab: Lab) -> Lab:
        lab.up(managers=1, workers=2)
        return lab

    with bench.directory() as directory:
        lost = Lost(bench.lab("one manager and two workers", make), directory)
        timings = bench.rounds({"script": lost.by_script, "restore": lost.restored})
    bench.release()
    return series_of("the only manager is lost", "script", timings)
