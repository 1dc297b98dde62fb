# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which hosts only need their engine started or their manager unlocked."""

import typing as t

from ....module_utils import say
from ....module_utils.file_names import RAFT
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.swarms import Swarm
from ..nodes.manager_addresses import is_cut_off, manager_addresses
from .phases import WakePlan

#: Seconds to wait for a quorum that may return. An election takes up to 30, also after a power failure.
QUORUM_TIMEOUT = 60
#: States of a host that takes part in no quorum, or did not answer.
_NOT_VOTING = ("inactive", "daemon_down", "worker", "unreachable", "failed")


def plan_engine_starts(infos: HostInfos, swarm: Swarm, *, skip: t.Container[str] = ()) -> WakePlan:
    """Plan which engines of one swarm are started, and which managers are unlocked.

    A manager that was dropped from the quorum stays stopped if its log may be ahead, as after a restore, because it would
    disrupt the others. If no running manager can tell, all are started.
    """
    any_runs = any(infos[host].state != "locked" for host in running_managers(infos, swarm.cluster_id))
    safe = _safe_to_start(infos, swarm)
    plan = WakePlan(cluster_id=swarm.cluster_id)
    for host, info in infos.items():
        stored = info.state_directory
        if host in skip or not swarm.cluster_id or stored.cluster_id != swarm.cluster_id:
            continue
        is_worker = stored.role == "worker"
        if info.state in ("daemon_down", "inactive", "locked") and has_damaged_store(info):
            plan.lines.append(f"Will not start or unlock {host}: its engine could drop entries of its damaged raft log")
            continue
        if info.state in ("daemon_down", "inactive") and (is_worker or not any_runs or info.node_id in safe):
            # A killed recovery leaves an inactive engine with swarm state. A restart loads that state.
            plan.start[host] = "restarted" if info.state == "inactive" else "started"
            plan.lines.append(say.text(t"Will start the engine of {host} ({info.why})"))
        if info.state == "locked" or (host in plan.start and stored.key == "sealed" and not is_worker):
            plan.unlock.append(host)
            plan.lines.append(f"Will unlock {host}, if a key matches")
    return plan


def has_damaged_store(info: HostInfo) -> bool:
    """Whether the raft store is known to be damaged. That needs the subset `disk`."""
    stored = info.state_directory
    return stored.role == "manager" and any(f"{stored.path}/{RAFT}" in problem for problem in stored.problems)


def running_managers(infos: HostInfos, cluster_id: str, started: t.Container[str] = ()) -> list[str]:
    """Return the hosts that run as managers of a swarm, or will once they are started."""
    if not cluster_id:
        return []
    return [
        host
        for host, info in infos.items()
        if info.cluster_id == cluster_id and (info.state not in _NOT_VOTING or host in started) and not _is_worker(info)
    ]


def _is_worker(info: HostInfo) -> bool:
    """Whether a host is a worker.

    A disconnected worker is `pending` or in `error`, like a manager. Its certificate tells them apart.
    """
    return info.state_directory.role == "worker" and info.state not in ("manager", "quorum_lost")


def _safe_to_start(infos: HostInfos, swarm: Swarm) -> set[str]:
    """Return the node IDs of the managers that are safe to start: the quorum's members, and dropped ones whose log is not ahead.

    One that knows no current manager's address would never learn that it was dropped, and could elect a leader with others.
    """
    if not swarm.host:
        return {node for info in infos.values() if info.cluster_id == swarm.cluster_id for node in _peers_of(info)}
    newest = _last_index(infos[swarm.host])
    addresses = manager_addresses(swarm.view)
    behind = {
        info.node_id for info in infos.values() if 0 < _last_index(info) <= newest and not is_cut_off(info, addresses)
    }
    return behind.union(manager.id for manager in swarm.view.facts.managers or ())


def _peers_of(info: HostInfo) -> list[str]:
    """Return the node IDs of the managers that a running engine knows.

    Soon after the loss of the quorum an engine hangs, and only its state directory has that list.
    """
    if info.state == "unsettled" and not info.known_managers:
        return [manager.id for manager in info.state_directory.managers]
    return list(info.known_managers)


def _last_index(info: HostInfo) -> int:
    raft = info.state_directory.raft
    return raft.last_index if raft else 0
