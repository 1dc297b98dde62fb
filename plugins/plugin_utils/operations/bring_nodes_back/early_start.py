# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which nodes join first, and when parked services start, so that no database waits for unrelated nodes."""

import typing as t

from ....module_utils.engine.services.storage import bind_paths
from ....module_utils.workloads.overrides.parking_label import Parking
from ....module_utils.workloads.parked_service import survives_early_start
from ...framework.planning.host_info import HostInfo
from ...framework.planning.plan import Play
from ...swarm.nodes.steps import JoinStep
from ...swarm.recovery.joins import add_joins
from ...swarm.recovery.phases import EarlyStart, JoinsPlan, ManagersPlan


def add_first_workers(plan: ManagersPlan, play: Play, view: HostInfo) -> None:
    """Plan to join the new workers before the managers. They join in parallel, and need neither a wait nor a second manager."""
    infos = play.everybody()
    candidates = JoinsPlan(through=plan.through)
    add_joins(candidates, play, "worker", view)
    surviving_nodes = {info.node_id for info in infos.values()}
    later = set(play.latest("swarm_workers_group"))
    for host, step in candidates.joining.items():
        # A node that has survived gets its time to reconnect before another host may replace it.
        if infos[host].state == "inactive" and host not in play.delegates and surviving_nodes.isdisjoint(step.replaces):
            later.remove(host)
    first = JoinsPlan(through=plan.through)
    add_joins(first, play, "worker", view, skip=later)
    if not first.holds:  # else the join would wait for the held tasks, which may need a service on a missing manager
        plan.first_workers = first.joining
        plan.lines += first.lines


def plan_early_start(
    play: Play, view: HostInfo, joins: t.Mapping[str, JoinStep], *, with_manager: bool
) -> EarlyStart | None:
    """Plan to start the parked services whose data is on the joining hosts or, `with_manager`, on the host of the view."""
    awaited = _nodes_with_stopped_data(view)
    with_data = [host for host, step in joins.items() if not awaited.isdisjoint(step.replaces)]
    if play.check or not (with_data or (with_manager and view.node_id in awaited)):
        return None
    # A survivor may still run the previous container of a slot.
    survivors = [host for host, info in play.everybody().items() if info.node_id and not info.is_silent]
    services = view.facts.workloads.services if view.facts.workloads else []
    return EarlyStart(hosts=[*with_data, *survivors], paths=bind_paths(services))


def _nodes_with_stopped_data(view: HostInfo) -> set[str]:
    """Return the IDs of the nodes that have the data of a parked service which may start early."""
    workloads = view.facts.workloads
    if workloads is None:
        return set()
    found: set[str] = set()
    assigned = {task.id for task in workloads.tasks if task.node_id}
    for service in workloads.services:
        parking = Parking.of(service["Spec"])
        if parking and survives_early_start(service["Spec"], parking):
            found.update(slot.node for slot in parking.slots if slot.standby not in assigned)
    return found
