# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore at a new address costs, beside one at the archived address.

Wall time of the playbook `restore` on a fresh host, until the manager and a surviving worker are ready. At a new
address the run also probes the old address, rewrites the raft store and restarts the worker's engine. The second series
has the peak memory of `swarm_restore` when it changes the address, as reported by the kernel.
"""

from __future__ import annotations

import itertools
import time
from collections.abc import Callable
from pathlib import Path

from common import (
    MEGABYTE,
    SMALL,
    Bench,
    Host,
    Lab,
    Series,
    forget_connections,
    measured,
    of_two_sizes,
    playbook,
    sent_module,
)
from helpers.backup import ask, fill, node_id, wait_until_healthy

DEFAULT_ROUNDS = 3
SAME, NEW = "same address", "new address"


class Lost:
    """A swarm with a worker, whose only manager is lost again and again."""

    def __init__(self, lab: Lab, directory: Path) -> None:
        lab.up(managers=1, workers=1)
        fill(lab.hosts["m1"])
        self.lab, self.directory, self.worker_id = lab, directory, node_id(lab.hosts["w1"])
        self.free = iter(lab.network.addresses()[20:])
        self.losses = itertools.count()

    def restored(self, *, moves: bool) -> float:
        """Back up the swarm where it is, replace its manager's host, and return the seconds of the restore."""
        lab, old = self.lab, self.lab.hosts["m1"].address
        archives, inventory = self.directory / f"archives-{next(self.losses)}", self.directory / "inventory"
        playbook(lab.write_inventory(inventory), "backup", {"backup_method": "hot", "swarm_copies": str(archives)})
        (archive,) = archives.glob("*.tar.gz.age")
        lab.rm("m1")
        manager = lab.add("m1", address=next(self.free) if moves else old)
        forget_connections(lab)
        variables = {"restore_host": "m1", "swarm_archive": str(archive), "restore_confirmed": True}
        moving = {"restore_move_address": True, "restore_lost_managers": [old]} if moves else {}
        began = time.monotonic()
        playbook(lab.write_inventory(inventory), "restore", {**variables, **moving})
        wait_until_healthy(manager)
        seconds = time.monotonic() - began
        assert raft_address(manager) == f"{manager.address}:2377" and node_id(lab.hosts["w1"]) == self.worker_id
        return seconds


def raft_address(manager: Host) -> str:
    return str(ask(manager, "GET", f"/nodes/{node_id(manager)}")["ManagerStatus"]["Addr"])


def peak_of(lab: Lab, host: Host, address: str) -> Callable[[], float]:
    """Return a function that restores the host's own swarm at a further address, and gives the module's megabytes."""
    sent_module(lab, host, "swarm_backup", method="hot")
    (archive,) = host.run("ls /var/backups/quorate-swarm/*.tar.gz").stdout.split()
    host.run(f"ip address add {address}/24 dev eth0")
    options = {"replace_state": True, "move_address": True, "advertise_address": address}
    command = sent_module(lab, host, "swarm_restore", archive=archive, **options)

    def peak() -> float:
        host.run("rm -rf /var/lib/docker/swarm.quarantine-*")
        megabytes = measured(host, command).memory / MEGABYTE
        assert raft_address(host) == f"{address}:2377"
        return megabytes

    return peak


def measure(bench: Bench) -> list[Series]:
    with bench.directory() as directory:
        lost = bench.lab("a manager that is lost", lambda lab: Lost(lab, directory))
        seconds = bench.rounds({SAME: lambda: lost.restored(moves=False), NEW: lambda: lost.restored(moves=True)})
    hosts = of_two_sizes(bench)
    free = iter(hosts[SMALL][0].network.addresses()[20:])
    peaks = bench.rounds({size: peak_of(lab, host, next(free)) for size, (lab, host) in hosts.items()})
    bench.release()
    return [
        Series("restore", "s", SAME, seconds),
        Series("swarm_restore", "MB", SMALL, peaks),
    ]
