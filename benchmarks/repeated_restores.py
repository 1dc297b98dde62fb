# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether restores succeed every time, and take about the same time.

The `restore` playbook, on a new lab each time: all three managers of an autolocked swarm are lost, a worker survives,
and three managers and a second worker are fresh hosts. In every third round the surviving worker cannot reach a manager
until the restore has begun to wait for it. A round fails unless the playbook succeeds, all five nodes are ready, the
worker has kept its node ID, the objects and root CA are the same as before, and the join tokens are new. It also fails if
the wait for nodes runs into its limit.
"""

from __future__ import annotations

import os
import statistics
import time
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path
from threading import Event

from common import Bench, Row, Trials, playbook, tasks_of
from helpers.backup import fill, is_healthy, node_id, nodes, repeated
from helpers.restore import identity, managers, with_new_tokens

from quorate_lab import Lab

DEFAULT_ROUNDS = 10
LOST, FRESH = ("m1", "m2", "m3"), ("m4", "m5", "m6")
BLOCK = "OUTPUT -p tcp --dport 2377 -j REJECT"
WAIT_TASK = "Wait up to 90 s for w1 to reconnect"
#: Seconds after which that task gives up. The median would hide it if every restore waited that long.
WAIT_LIMIT = 90


def prepare(lab: Lab) -> Lab:
    lab.up(managers=3, workers=1, autolock=True)
    fill(lab.host("m1"))
    return lab


def lose_managers(lab: Lab, directory: Path) -> Path:
    """Back up m2, replace the managers by fresh hosts, and return the archive."""
    variables = {"backup_hosts": ["m2"], "backup_method": "cold", "swarm_copies": str(directory / "archives")}
    playbook(lab.write_inventory(directory / "inventory"), "backup", variables)
    addresses = [lab.host("m2").address, *lab.network.addresses()[-3:]]
    for name in LOST:
        lab.rm(name)
    for name, address in zip((*FRESH, "w2"), addresses, strict=True):
        lab.add(name, address=address)
    (archive,) = (directory / "archives").glob("*.tar.gz.age")
    return archive


@contextmanager
def late_worker(lab: Lab, log: Path) -> Iterator[None]:
    """Keep w1 from the managers, but not from Ansible, until the log shows that the restore waits for it."""
    worker, released = lab.host("w1"), Event()
    worker.run(f"iptables -I {BLOCK}")

    def release_when_awaited() -> None:
        if not released.is_set() and log.exists() and WAIT_TASK in log.read_text():
            worker.run(f"iptables -D {BLOCK}")
            released.set()

    with repeated(release_when_awaited, interval=1):
        yield


def restore(lab: Lab, directory: Path, *, late: bool) -> Row:
    before, worker_id = identity(lab.host("m1")), node_id(lab.host("w1"))
    variables = {
        "restore_host": "m4",
        "swarm_archive": str(lose_managers(lab, directory)),
        "swarm_unlock_keys": ["{{ lookup('env', 'UNLOCK_KEY') }}"],
        "restore_lost_managers": LOST,
        "restore_confirmed": True,
    }
    inventory, log, manager = lab.write_inventory(directory / "inventory"), directory / "log", lab.host("m4")
    environment = {"ANSIBLE_LOG_PATH": str(log), "UNLOCK_KEY": str(lab.unlock_key)}
    with late_worker(lab, log) if late else nullcontext():
        began, failed = time.monotonic(), False
        try:
            playbook(inventory, "restore", variables, environment)
        except RuntimeError as error:
            print(error, flush=True)
            failed = True
        seconds = time.monotonic() - began
    waited = None
    if not failed:
        waited = sum(taken for name, taken in tasks_of(log.read_text()) if name == WAIT_TASK)
        checks = {
            "nodes": is_healthy(manager) and set(nodes(manager)) == {*FRESH, "w1", "w2"},
            "managers": managers(manager) == set(FRESH),
            "node ID of the worker": node_id(lab.host("w1")) == worker_id,
            "wait ended before its limit": waited < WAIT_LIMIT,
            "identity": identity(manager) == with_new_tokens(before),
        }
        failed = not all(checks.values())
        if failed:
            print(checks, flush=True)
    return {
        "late worker": late,
        "failed": failed,
        "load average": os.getloadavg()[0],
        "wait for nodes, s": waited,
        "restore, s": seconds,
    }


def measure(bench: Bench) -> Trials:
    rows: list[Row] = []
    for number in range(bench.count):
        with bench.directory() as directory:
            rows.append(restore(bench.lab("demo", prepare), directory, late=number % 3 == 1))
        bench.release()
        print(f"  {number + 1}/{bench.count} {rows[-1]}", flush=True)
    median = statistics.median(row["restore, s"] for row in rows)
    for row in rows:
        row["times the median"] = row["restore, s"] / median
    failed, slowest = sum(row["failed"] for row in rows), max(row["times the median"] for row in rows)
    return Trials(
        goal="no failure, and no restore above twice the median",
        met=not failed and slowest <= 2,
        summary=f"{failed} of {len(rows)} restores failed. The median is {median:.0f} s; the slowest took {slowest:.2f} times that.",
        rows=rows,
    )
