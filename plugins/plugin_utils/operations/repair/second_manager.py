# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the second manager that a rescue needs, and find those that an interrupted rescue has left."""

from ....module_utils.errors import Refused
from ...framework.planning.host_info import HostInfos
from ...framework.planning.plan import Play
from ...framework.planning.swarm_workloads import shared_volumes, workloads_of
from ...framework.planning.swarms import JoinEndpoint
from ...swarm.nodes import joining, node_changes
from ...swarm.repair import rescue
from ...swarm.repair.choice import Diagnoses
from .model import RepairPlan, Rescue
from .options import RepairOptions


def add_rescue(result: RepairPlan, play: Play, diagnoses: Diagnoses) -> None:
    """Choose the second manager, and plan its join or promotion. Raises Refused if no host can be one."""
    manager = result.choice.rescue
    infos = play.infos
    view = infos[manager]
    attempted = f"rescue {result.choice.rescue}"
    workloads = workloads_of(play, view, infos.values())
    possible = rescue.second_hosts(manager, infos, play.members("swarm_managers_group"), workloads)
    if not possible:
        raise rescue.without_second_host(manager, diagnoses[manager])
    second = play.options_for(RepairOptions).second_host or possible[0]
    if second not in possible:
        raise Refused(attempted, f"{second} cannot be its second manager", f"Choose one of: {', '.join(possible)}")
    node_changes.require_joinable(attempted, view, infos[second])
    is_worker = infos[second].state == "worker"
    joins = {}
    if is_worker:
        result.temporary_managers += node_changes.node_refs(
            node for node in view.nodes if node.id == infos[second].node_id
        )
        result.lines.append(
            f"{second}: will be a manager during the rescue, and so will hold all secrets for that time"
        )
    else:
        join = joining.plan_join(
            play, second, view, [], rejoin=False, address=play.address_of(second), attempted=attempted
        )
        joins = {second: join.step}
        result.lines.append(f"{second}: will join as a second manager, and stay one")
    result.lines.append(f"{manager}: will keep running, and get its raft store back from {second}. No change is lost")
    result.rescue = Rescue(
        node_id=view.node_id,
        shared_volumes=shared_volumes(workloads, view.node_id),
        second=second,
        promote=infos[second].node_id if is_worker else "",
        joining=joins,
        through=JoinEndpoint(manager, result.choice.cluster_id, view.raft_address),
    )


def add_temporary_managers(result: RepairPlan, infos: HostInfos) -> None:
    """Plan to demote the workers that an interrupted rescue has left as managers."""
    marked = [node for node in infos[result.choice.through].nodes if rescue.TEMPORARY_MANAGER in node.labels]
    marked_ids = {node.id for node in marked}
    regular = [
        host
        for host, info in infos.items()
        if info.state == "manager" and info.cluster_id == result.choice.cluster_id and info.node_id not in marked_ids
    ]
    result.demotes_on = next(iter(regular), "")
    if regular:
        result.temporary_managers = node_changes.node_refs(marked)
        result.home = result.home if result.home in regular or not marked else regular[0]
