# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of a restore or a quorum recovery, which says what will happen to each host."""

import typing as t

from ...framework.planning.host_info import HostInfo
from ...framework.planning.lines import Row
from ...framework.planning.plan import LEFT_OUT, Play
from .fencing import Fence
from .joins import Role

#: Above this number, the workers that reconnect share a row.
_LISTED_WORKERS = 6
_RECONNECTS = "reconnects; its containers may restart"
_STATES = {
    "unreachable": "unreachable",
    "failed": "cannot be inspected",
    "daemon_down": "Docker is stopped",
    "inactive": "in no swarm",
    "locked": "locked",
    "quorum_lost": "manager without a quorum",
    "manager": "manager",
    "worker": "worker",
}


def host_rows(play: Play, first: str, cluster_id: str, fence: Fence, joins: t.Mapping[str, Role]) -> list[Row]:
    """Return a plan row with the present state and the fate of each manager and worker of the inventory.

    Args:
        first: The host on which the new cluster is forced.
        joins: The hosts that will join it, each with its role.
    """
    infos = {**play.latest("swarm_managers_group"), **play.latest("swarm_workers_group")}
    rows = [{"HOST": first, "NOW": _state(play.everybody()[first], cluster_id), "PLAN": "becomes the first manager"}]
    for host, info in infos.items():
        if host != first:
            fate = _fate(host, info, cluster_id, fence, joins)
            rows.append({"HOST": host, "NOW": _state(info, cluster_id), "PLAN": fate})
    reconnecting = [row for row in rows if (row["NOW"], row["PLAN"]) == ("worker", _RECONNECTS)]
    if len(reconnecting) <= _LISTED_WORKERS:
        return rows
    others = [row for row in rows if row not in reconnecting]
    return [*others, {"HOST": f"{len(reconnecting)} hosts", "NOW": "worker", "PLAN": f"each {_RECONNECTS}"}]


def _state(info: HostInfo, cluster_id: str) -> str:
    if info.raw == LEFT_OUT:
        return "outside this run"
    if info.cluster_id not in ("", cluster_id):
        return "in another swarm"
    return _STATES.get(info.state, "disconnected")


def _fate(host: str, info: HostInfo, cluster_id: str, fence: Fence, joins: t.Mapping[str, Role]) -> str:
    if host in fence.running:
        return "is stopped meanwhile, and then returns as a manager" if host in joins else "is stopped"
    if host in joins:
        return f"joins as a {joins[host]}"
    if info.is_silent and not info.aliases.isdisjoint(fence.lost):
        return "stays out; you have declared it lost"
    is_worker = info.state == "worker" or info.state_directory.role == "worker"
    return _RECONNECTS if is_worker and info.cluster_id == cluster_id else "is left alone"
