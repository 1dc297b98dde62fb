# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the tasks that wait for a node although one has room. Pure.

The scheduler drops a waiting task whose service is written, and a deployment that changes nothing does not replace it
(docs/development/swarm_behaviour.md, Tasks). It then waits until the next change of the leader.
"""

from __future__ import annotations

import collections

from ..encoding import Json
from ..engine.model import Task
from ..engine.services.placement import capacity_by_node
from .workload import Workloads


def waiting_tasks(workloads: Workloads, service: Json) -> list[Task]:
    return [task for task in workloads.active_tasks[service["ID"]] if task.state == "pending" and not task.node_id]


def nodes_with_room(workloads: Workloads, service: Json) -> set[str]:
    """Return the IDs of the nodes that could take one more task of a service."""
    counts = collections.Counter(task.node_id for task in workloads.active_tasks[service["ID"]])
    room = capacity_by_node(service, workloads.places, workloads.tasks)
    return {node_id for node_id, most in room.items() if most > counts[node_id]}
