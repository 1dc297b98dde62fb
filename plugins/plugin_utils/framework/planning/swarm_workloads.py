# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assemble the workloads of a swarm from its hosts' results of swarm_info with gather=workloads."""

import typing as t

from ....module_utils.engine.services.storage import Policy
from ....module_utils.workloads.move_record import Move
from ....module_utils.workloads.other_runs import require_no_move
from ....module_utils.workloads.overlaps import Operation
from ....module_utils.workloads.workload import Workloads
from .host_info import HostInfo
from .plan import Play

#: The prefix of the site's variables, for Impact.refusal().
SITE_PREFIX = "swarm_"


def workloads_of(play: Play, view: HostInfo, infos: t.Iterable[HostInfo]) -> Workloads:
    """Combine a manager's view of the swarm with what each host reported about itself."""
    swarm = view.facts.workloads
    local = {info.node_id: info.facts.workloads for info in infos if info.facts.workloads}
    return Workloads(
        services=swarm.services if swarm else (),
        tasks=swarm.tasks if swarm else (),
        places=swarm.nodes if swarm else (),
        policy=Policy.from_options(vars(play.shared), SITE_PREFIX),
        containers={node_id: facts.containers for node_id, facts in local.items()},
        shared={node_id: facts.shared for node_id, facts in local.items()},
        anonymous={node_id: facts.anonymous_volumes for node_id, facts in local.items()},
        activities=swarm.activities if swarm else {},
        anchors=swarm.anchors if swarm else {},
        abandoned=swarm.abandoned if swarm else {},
        possibly_finished=swarm.possibly_finished if swarm else (),
        jobs=set(swarm.jobs) if swarm else (),
        task_history_limit=(view.facts.cluster and view.facts.cluster.spec.task_history_limit) or 0,
    )


def shared_volumes(workloads: Workloads, node_id: str) -> list[str]:
    """Return the option shared_volumes for a module that acts on this node from another host, and so cannot see its mounts."""
    return [*workloads.policy.shared, *workloads.shared.get(node_id, ())]


def unfinished_move(view: HostInfo) -> Move | None:
    """Return the move of data that a manager's swarm has recorded. Raises Refused if that record is unreadable."""
    return Move.of(view.facts.cluster.spec.labels) if view.facts.cluster else None


def require_no_move_on(attempted: str, view: HostInfo, node_ids: t.Collection[str]) -> None:
    """Refuse to change a node that a move needs. While its services are stopped, no task shows that need."""
    require_no_move(Operation.VACATE_NODE, attempted, unfinished_move(view), node_ids=node_ids)
