# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the host through which the only manager gets a new raft store while it keeps running.

A second manager receives the store from the first one's memory. The first is then demoted, which makes it delete its
store, and promoted again. It keeps its node ID and its tasks.
"""

import dataclasses

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.results.repair import RepairResult
from ....module_utils.workloads.impact import Event, evicted_services, impact_of
from ....module_utils.workloads.workload import Workloads
from ...framework.planning.host_info import HostInfos

#: Marks a worker that is a manager only for a rescue, so that a later run demotes it. Its value is the format version, 1.
TEMPORARY_MANAGER = "quorate.swarm.temporary-manager"


def second_hosts(manager: str, infos: HostInfos, spare: list[str], workloads: Workloads) -> list[str]:
    """List hosts that can be a temporary manager, best first: spare ones, then workers whose promotion moves no task off its data."""
    nodes = {node.id: node for node in infos[manager].nodes if node.state == "ready" and node.role == "worker"}
    found = [host for host in spare if infos[host].state == "inactive" and not infos[host].state_directory.exists]
    for host, info in infos.items():
        if info.state == "worker" and info.node_id in nodes:
            promoted = dataclasses.replace(nodes[info.node_id], role="manager")
            evicted = evicted_services(workloads, promoted)
            if not impact_of(workloads, [promoted.id], Event.DRAIN, service_ids=evicted).refusal("promote it"):
                found.append(host)
    return found


def without_second_host(manager: str, found: RepairResult, again: str = "run again") -> Refused:
    """Return the refusal if no second host is available.

    A raft snapshot can still write the state from memory to disk, after the damaged part.
    """
    if found.loss and not found.loss.entries and not found.loss.may_be_more and not found.refusal:
        return Refused(
            f"repair {manager} while it runs",
            "its raft store is damaged on disk, and there is no second host. A repair from that disk would lose nothing",
            t"When its containers may stop, run '{say.command('systemctl stop docker.socket docker.service')}' on {manager}, and {again}",
        )
    return Refused(
        f"repair {manager} while it runs",
        "its raft store is damaged on disk, its memory has the last good copy, and there is no second host to copy it to",
        t"Do not restart {manager}. Add a host with Docker Engine to the managers' group, and {again}. Without one, follow "
        t"'Only one host' in docs/runbooks/repair.md, which writes a snapshot first",
    )
