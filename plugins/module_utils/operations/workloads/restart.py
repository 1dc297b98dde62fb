# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start services again whose tasks have exited, and which their restart policy leaves down."""

from __future__ import annotations

import typing as t

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...engine.services.activity import unreplaced_tasks
from ...engine.services.running_tasks import update_state
from ...engine.services.task_errors import show_tasks
from ...errors import ELECTION_ERRORS, SwarmError
from ...module import Host
from ...results.restart import RestartResult
from ...wait import wait_for, watch
from ...workloads.overrides.placing_label import Slots, confined, recorded_slots, without_placing
from .hold import force_updated
from .placer import Placer, write_spec


def restart_tasks(host: Host) -> RestartResult:
    """Restart the requested services that are still down. A failure is a warning, so that the others get their turn."""
    engine = host.engine
    restarted = []
    for request in host.params["services"]:
        service = engine.service(request["id"])
        spec = service["Spec"]
        ended = {task.id for task in unreplaced_tasks(spec, engine.tasks(service_id=service["ID"]))}
        if not ended and not recorded_slots(spec):
            continue
        try:
            if request["node"] and not host.check:
                _restart_on_node(engine, service, {request["slot"]: request["node"]}, host.params["wait_timeout"])
            elif not host.check:
                _restart_anywhere(engine, service, ended, host.params["wait_timeout"])
        except SwarmError as error:
            host.warn(str(error))
        else:
            restarted.append(spec["Name"])
    return RestartResult(bool(restarted), sorted(restarted))


def _restart_on_node(engine: Engine, service: Json, slots: Slots, timeout: float) -> None:
    """Force an update of a service with one replica, while that is confined to its node. Raises TimedOut or UpdateFailed.

    With more replicas, the update could pause, and replace the others anywhere once the confinement has ended.
    """
    service_id = service["ID"]
    node_ids = [node.id for node in engine.nodes()]
    before = without_placing(service["Spec"])
    final = force_updated(before)
    write_spec(engine, service_id, confined(before, slots, slots, node_ids))  # what an automatic rollback returns to
    write_spec(engine, service_id, confined(final, slots, slots, node_ids))

    def is_placed() -> bool:
        tasks = engine.tasks(service_id=service_id)
        return any(task.node_id and task.force_update == final["TaskTemplate"]["ForceUpdate"] for task in tasks)

    name = before["Name"]
    wait_for(
        is_placed,
        bool,
        attempted=f"restart service {name} on the node with its data",
        timeout=timeout,
        tolerate=ELECTION_ERRORS,
        remedy=say.text("See {}. The service stays confined to that node until the next run", show_tasks(name)),
    )
    Placer(engine, service_id, final, slots, timeout).finish()


def _restart_anywhere(engine: Engine, service: Json, ended: t.AbstractSet[str], timeout: float) -> None:
    """Force an update, and wait until it has replaced the tasks `ended`, or has come to a halt."""
    spec = service["Spec"]
    engine.update_service(service["ID"], force_updated, attempted=f"restart service {spec['Name']}")

    def is_over() -> bool:
        left = ended & {task.id for task in unreplaced_tasks(spec, engine.tasks(service_id=service["ID"]))}
        return not left or (left != ended and update_state(engine.service(service["ID"])) != "updating")

    watch(is_over, bool, first=False, timeout=timeout, tolerate=ELECTION_ERRORS)
