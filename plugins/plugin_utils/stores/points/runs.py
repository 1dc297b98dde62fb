# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name this playbook run for the data locks of the hosts, and tell whether the run that has such a lock has ended."""

import contextlib
import dataclasses
import hashlib
import multiprocessing
import os
import socket
from pathlib import Path

from ....module_utils.data.volumes.lock import Holder
from ....module_utils.errors import Refused
from ....module_utils.workloads.overlaps import Ongoing, Operation, is_refused
from ...framework.planning.host_info import HostInfos


@dataclasses.dataclass(frozen=True)
class Run:
    """The identity of a playbook run in the data locks: the option run of swarm_data_backup and swarm_data_restore."""

    id: str
    operation: str
    controller: str
    replaces: list[str]


def this_run(operation: str, infos: HostInfos) -> Run:
    """Identify this run for the data locks, and name the ended runs whose locks it takes over. Its ID has the PID of ansible-playbook."""
    process = multiprocessing.parent_process() or multiprocessing.current_process()
    ended = sorted({holder.id for holder in _holders(infos).values() if _has_ended(holder.id)})
    controller = f"process {process.pid} on {socket.gethostname()}"
    return Run(f"{_process_table()}-{process.pid}", operation, controller, ended)


def overlap(run: Run, infos: HostInfos, attempted: str) -> Refused | None:
    """Return the refusal if another run has a data lock on these hosts. Two backups take turns on each host instead."""
    for host, holder in _holders(infos).items():
        ongoing = Ongoing.REPLACING if holder.operation in ("restore_data", "move_data") else Ongoing.READING
        if holder.id not in (run.id, *run.replaces) and is_refused(Operation(run.operation), ongoing):
            return holder.refusal(attempted, host)
    return None


def _holders(infos: HostInfos) -> dict[str, Holder]:
    return {host: info.facts.data.lock for host, info in infos.items() if info.facts.data and info.facts.data.lock}


def _process_table() -> str:
    """Return an ID of the PID namespace, which is equal for all processes of one boot and one container."""
    parts = [socket.gethostname()]
    with contextlib.suppress(OSError):
        parts += [Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii"), os.readlink("/proc/self/ns/pid")]
    return hashlib.sha256(" ".join(parts).encode()).hexdigest()[:16]


def _has_ended(run_id: str) -> bool:
    """Whether a run is known to have ended. False for a run on another controller."""
    table, dummy, pid = run_id.partition("-")
    if table != _process_table() or not pid.isdecimal() or len(pid) > 9:
        return False
    try:
        os.kill(int(pid), 0)
    except ProcessLookupError:
        return True
    except PermissionError:  # it belongs to another user
        pass
    with contextlib.suppress(OSError):
        return Path(f"/proc/{pid}/stat").read_bytes().rpartition(b") ")[2].startswith(b"Z")  # not yet reaped
    return False
