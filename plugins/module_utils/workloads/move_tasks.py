# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide from the tasks of a move's services which ones to restart, and where they may have written. Pure."""

from __future__ import annotations

import typing as t

from ..encoding import Json
from ..engine.model import Node, Task, replicas_of
from ..engine.services.activity import Activity
from ..engine.services.placement import is_active
from ..engine.services.running_tasks import is_restarted
from ..engine.services.storage import Policy, mounts_of
from .data_location import data_on
from .move_record import Move, MovedService, Stray


def activity_for_move(spec: Json, activity: Activity, *, is_job: bool) -> Activity:
    """Classify a replicated service for a move.

    FINISHED stands for every job that Swarm would not run again by itself, and RESTING for every job that it would.
    """
    if not replicas_of(spec):
        return Activity.STOPPED
    if not is_job or activity is Activity.NEVER_STARTED:
        return activity
    if is_restarted(spec, "complete"):
        return Activity.RESTING
    has_ended = activity.is_idle or (activity is Activity.FAILING and not is_restarted(spec, "failed"))
    return Activity.FINISHED if has_ended else activity


def writers(move: Move, specs: t.Mapping[str, Json], tasks: t.Iterable[Task]) -> list[Task]:
    """Return the tasks that may have written data since a move stopped its services. `specs` is by service ID."""
    own = {
        service.id
        for service in move.services
        if service.id in specs and _writable(service, specs[service.id], 1, "", "")
    }
    recent = (task for task in tasks if is_active(task) or task.created > move.last_task)
    return [task for task in recent if task.service_id in own and _has_run(task)]


def may_have_written_to_target(move: Move, specs: t.Mapping[str, Json], tasks: t.Iterable[Task]) -> bool:
    return move.may_be_in_place and any(task.node_id == move.target for task in writers(move, specs, tasks))


def find_strays(
    move: Move, specs: t.Mapping[str, Json], tasks: t.Iterable[Task], nodes: t.Iterable[Node], *, is_in_place: bool
) -> list[Stray]:
    """Return the tasks that have run on a node without their data during a move, recorded or new. The source reports its own writes."""
    services = {moved.id: moved for moved in move.services}
    hostnames = {node.id: node.hostname for node in nodes}
    found = list(move.strays)
    for task in writers(move, specs, tasks):
        service = services[task.service_id]
        spec = specs[task.service_id]
        former = service.former_nodes or [move.source]
        present = service.nodes or [move.target]
        if any("Task.Slot" in (mount.get("Source") or "") for mount in mounts_of(spec)):
            former = former[task.slot - 1 : task.slot]
            present = present[task.slot - 1 : task.slot]
        if not former or task.node_id in former or (is_in_place and task.node_id in present):
            continue
        hostname = hostnames.get(task.node_id, task.node_id)
        stray = Stray(service.name, task.node_id, hostname, _writable(service, spec, task.slot, task.node_id, hostname))
        if stray not in found:
            found.append(stray)
    return found


def _has_run(task: Task) -> bool:
    """Whether a task has had a running process. A task also fails if its container cannot start."""
    if task.state == "failed":
        return "starting container failed" not in task.error
    return bool(task.node_id) and task.state in ("starting", "running", "complete", "shutdown")


def _writable(service: MovedService, spec: Json, slot: int, node_id: str, hostname: str) -> list[str]:
    mounts = [mount for mount in mounts_of(spec) if not mount.get("ReadOnly")]
    writing = {"ID": service.id, "Spec": {**spec, "TaskTemplate": {"ContainerSpec": {"Mounts": mounts}}}}
    return [str(data) for data in data_on(writing, slot, node_id, hostname, Policy())]
