# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a swarm that has lost its quorum accepts no write, beside Docker's bare command.

Two of three managers lose power in a swarm with 400 kB of raft log after its snapshot, or without one. The clock starts
with the command, once the survivor knows of the loss.
The survivor runs a task with a volume, which both ways stop (moby/swarmkit node/node.go, Stop()).
It either ends on SIGTERM, or ignores that for its grace period of ten seconds.
"""

from __future__ import annotations

import contextlib
import functools
import itertools
from collections.abc import Callable
from http.client import HTTPException
from pathlib import Path

from answers import may_be_asked, time_answers
from common import Bench, Host, Lab, Series, forget_connections, playbook
from helpers.damage import write_snapshot
from helpers.restore import knows_of_loss

from quorate_lab.process import in_parallel, wait_until

DEFAULT_ROUNDS = 5
DOCKER = "bare command"
#: The options of the service, and whether the raft store has a snapshot.
CASES = {
    "a task that ends at once": ("--init", True),
    "a task that ignores SIGTERM": ("", True),
    "no snapshot yet": ("--init", False),
}
_FILL = "for number in $(seq 40); do head -c 10000 /dev/urandom | docker config create fill$number -; done"
_CREATE = (
    "docker service create --quiet --no-resolve-image --name db --constraint node.hostname==m1 --mount src=db,dst=/d"
)
_probes = itertools.count()


def accepts_a_write(manager: Host) -> bool:
    if may_be_asked(manager):
        with contextlib.suppress(OSError, HTTPException):
            config = {"Name": f"probe{next(_probes)}", "Data": "eA=="}
            return manager.api("POST", "/configs/create", config, timeout=1)[0] == 201
    return False


def by_docker(lab: Lab, directory: Path) -> None:
    survivor = lab.host("m1")
    survivor.docker("swarm", "init", "--force-new-cluster", "--advertise-addr", survivor.address)


def by_playbook(lab: Lab, directory: Path) -> None:
    variables = {"recover_quorum_lost_managers": ["m2", "m3"], "recover_quorum_confirmed": True}
    playbook(lab.write_inventory(directory / "inventory"), "recover_quorum", variables)


def seconds_without_writes(
    bench: Bench, options: str, has_snapshot: bool, recover: Callable[[Lab, Path], None]
) -> float:
    def lose_the_quorum(lab: Lab) -> Lab:
        lab.up(managers=3, workers=0)
        if has_snapshot:
            write_snapshot(lab.host("m1"))
        lab.host("m1").run(f"{_CREATE} {options} busybox sleep 1d && {_FILL}")
        in_parallel(Host.kill, [lab.host("m2"), lab.host("m3")])
        wait_until(lambda: knows_of_loss(lab.host("m1")), timeout=120, what="m1 to know that the quorum is lost")
        forget_connections(lab)
        return lab

    with bench.directory() as directory:
        lab = bench.lab("without a quorum", lose_the_quorum)
        probes = {"write": functools.partial(accepts_a_write, lab.host("m1"))}
        timing = time_answers(lambda: recover(lab, directory), probes)
    bench.release()
    return timing.answers["write"]


def measure(bench: Bench) -> list[Series]:
    found = []
    for name, case in CASES.items():
        ways = {DOCKER: by_docker, "recover_quorum": by_playbook}
        subjects = {by: functools.partial(seconds_without_writes, bench, *case, way) for by, way in ways.items()}
        found.append(Series(name, "s", DOCKER, bench.rounds(subjects)))
    return found
