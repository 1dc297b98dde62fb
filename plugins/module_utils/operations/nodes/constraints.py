# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry the constraints on a node ID over to the node that replaces it.

The former node is removed only afterwards, so a run that is interrupted here can be repeated.
"""

from __future__ import annotations

import functools
import typing as t

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import Node
from ...engine.services.placement import is_active
from ...engine.services.storage import Policy
from ...errors import ELECTION_ERRORS
from ...wait import watch
from ...workloads.finished_jobs import finished_jobs
from ...workloads.overrides.hold_label import Hold
from ...workloads.overrides.spec_edits import with_replicas
from ...workloads.replaced_constraints import constraints_on, with_node_replaced
from ...workloads.workload import read_workloads


def carry_over(
    engine: Engine, node: Node, former_ids: t.Iterable[str], *, check: bool, timeout: float
) -> tuple[bool, list[str]]:
    """Point the constraints and holds on former nodes at their successor.

    Returns: whether a service is changed, and a sentence about each constraint.
    """
    old_ids = set(former_ids) - {node.id, ""}
    if not old_ids:
        return False, []
    replaced = functools.partial(with_node_replaced, old_ids=old_ids, new_id=node.id)
    affected = [service for service in engine.services() if replaced(service["Spec"]) != service["Spec"]]
    if not affected:
        return False, []
    workloads = read_workloads(engine, Policy())
    constraints = constraints_on(old_ids, affected, workloads.tasks, finished_jobs(workloads))
    left_alone = {constraint.service_id for constraint in constraints if constraint.obstacle}
    changing = [service for service in affected if service["ID"] not in left_alone]
    scheduled = {constraint.service_id for constraint in constraints if constraint.scales_down}

    def scaled_down(spec: Json) -> dict[str, t.Any]:
        return with_replicas(replaced(spec), 0)

    if not check:
        held = {service["ID"] for service in changing if Hold.of(service["Spec"].get("Labels"))}
        if held:
            _wait_until_given_up(engine, held, old_ids, timeout=timeout)
        for service in changing:
            attempted = say.text("move the constraints of service {} to {}", service["Spec"]["Name"], node.name)
            # Only once: the new node may still be paused, and a second write would strand its task (previous_spec.py).
            engine.update_service(
                service["ID"], scaled_down if service["ID"] in scheduled else replaced, attempted=attempted
            )
    return bool(changing), [constraint.outcome(node.id) for constraint in constraints]


def _wait_until_given_up(
    engine: Engine, service_ids: t.Container[str], node_ids: t.Container[str], *, timeout: float
) -> None:
    """Wait until Swarm has noticed that the former nodes are down, and has replaced their tasks slot for slot.

    Tasks that are deleted with their node come back in the lowest free slots, which may have other volumes.
    """
    watch(
        lambda: any(
            task.service_id in service_ids and task.node_id in node_ids and is_active(task) for task in engine.tasks()
        ),
        lambda is_assigned: not is_assigned,
        first=True,
        timeout=timeout,
        tolerate=ELECTION_ERRORS,
    )
