# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CPU time of health and a cold backup as the raft log grows, beside the build of --against.

The log has the entries of configs that were created and removed, of 1.7 kB each. The engine takes a snapshot after
10,000 entries, and starts a new segment after 64 MB.
"""

from __future__ import annotations

import base64
import functools
import os
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from common import MEGABYTE, THIS_BUILD, Bench, Host, Series
from helpers.backup import ask
from metered import MeteredSwarm

from ansible_collections.quorate.swarm.plugins.module_utils.raft import wal

DEFAULT_ROUNDS = 3
EMPTY = "an empty log"
#: The megabytes of each log. The last stays just below the size of a segment.
LOGS = {EMPTY: 0, "18 MB of log": 18, "a full segment": 63}
_PLAYBOOKS = {"health": {"health_fail_on": "never"}, "backup": {"backup_method": "cold", "backup_keep": 1}}
_CONFIG_BYTES = 1500
_PAIRS_AT_ONCE = 200


def log_bytes(manager: Host) -> int:
    """Return how much of its first segment the log of a manager fills."""
    (segment,) = wal.all_segments(manager.docker_directory / "swarm")
    return max(record.end for record in wal.records(segment, crc=0, is_last=True))


def grow_log(manager: Host, size: int) -> None:
    """Create and remove configs until the log has about this many bytes, and not more."""

    def write_two_entries(number: int) -> None:
        data = base64.b64encode(os.urandom(_CONFIG_BYTES)).decode()
        ask(manager, "POST", "/configs/create", {"Name": f"passing-{number}", "Data": data})
        ask(manager, "DELETE", f"/configs/passing-{number}")

    while (pairs := (size - log_bytes(manager)) // (3 * _CONFIG_BYTES)) > _PAIRS_AT_ONCE // 10:
        with ThreadPoolExecutor(max_workers=4) as pool:
            list(pool.map(write_two_entries, range(pairs)))


def subjects_of(swarm: MeteredSwarm, name: str) -> dict[str, Callable[[], float]]:
    run = functools.partial(swarm.cpu_seconds, name=name, variables=_PLAYBOOKS[name])
    return {build: functools.partial(run, build) for build in swarm.builds}


def measure(bench: Bench) -> list[Series]:
    seconds: dict[str, dict[str, dict[str, list[float]]]] = {name: {} for name in _PLAYBOOKS}
    with bench.directory() as directory:
        swarm = bench.lab("metered", lambda lab: MeteredSwarm(lab, directory, bench.builds))
        for log, megabytes in LOGS.items():
            grow_log(swarm.manager, megabytes * MEGABYTE)
            for name in ("backup", "health"):  # health then finds an archive of this log
                print(f"  {name}, {log_bytes(swarm.manager) / MEGABYTE:.1f} MB", flush=True)
                seconds[name][log] = bench.rounds(subjects_of(swarm, name))
        bench.release()
    found = []
    for name, by_log in seconds.items():
        found.append(Series(f"{name}, {THIS_BUILD}", "s", EMPTY, {log: by_log[log][THIS_BUILD] for log in LOGS}))
        found += [Series(f"{name}, {log}, by build", "s", list(bench.builds)[-1], by_log[log]) for log in LOGS]
    return found
