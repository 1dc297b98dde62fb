# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the finished jobs, and warn of the changes after which Swarm runs them again. Pure."""

from __future__ import annotations

import typing as t

from .. import say
from ..engine.services.activity import Activity
from ..engine.services.placement import qualifies
from .overrides.hold_label import HOLD, Hold
from .overrides.parking_label import PARKED
from .workload import Workloads


def finished_jobs(workloads: Workloads) -> set[str]:
    """Return the IDs of the finished jobs, and of the services that may be such.

    A task that has ended under a hold or a parking was stopped by an operation.
    """
    noted: set[str] = set()
    for node in workloads.nodes.values():
        if note := Hold.of(node.labels):
            noted.update(note.tasks)
    interrupted = {task.service_id for task in workloads.tasks if task.id in noted}
    return {
        service["ID"]
        for service in workloads.services
        if (workloads.activity(service) is Activity.FINISHED or workloads.may_have_finished(service))
        and service["ID"] not in interrupted
        and {HOLD, PARKED}.isdisjoint(service["Spec"].get("Labels") or {})
    }


def global_reruns(workloads: Workloads, node_ids: t.Container[str]) -> list[str]:
    """Return a warning for each idle global job that runs again if the hosts of these nodes join with new node IDs."""
    finished = finished_jobs(workloads)
    lines = []
    places = [place for place in workloads.places if place.node.id in node_ids]
    for service in workloads.services:
        spec = service["Spec"]
        activity = workloads.activity(service)
        is_idle = service["ID"] in finished or activity is Activity.RESTING
        if not is_idle or not any(mode.startswith("Global") for mode in spec["Mode"]):
            continue
        names = sorted(place.node.hostname for place in places if qualifies(place, spec["TaskTemplate"]))
        if names:
            kind = f"{activity.value} job" if activity.is_idle else "exited service"
            hosts = say.join(" or ", map(say.node, names))
            risk = say.text("Swarm will run the {} {} again if {} joins as a new node", kind, spec["Name"], hosts)
            remedy = "To prevent that, remove the service before the host joins"
            lines.append(say.warning(say.text("{}, because it is global. {}", risk, remedy)))
    return sorted(lines)


def reruns_after_removal(workloads: Workloads, node_ids: t.Container[str]) -> list[str]:
    """Return a warning for each finished job that runs again once the swarm no longer lists these nodes."""
    lines = []
    for service in workloads.services:
        name = service["Spec"]["Name"]
        if hosts := [workloads.hostname(node_id) for node_id in workloads.anchors_of(service) if node_id in node_ids]:
            nodes = say.join(" or ", map(say.node, hosts))
            risk = say.text("Swarm may run the finished job {} again when the node of {} is removed", name, nodes)
            remedy = say.text("To prevent that, first run: {}", say.command("docker service scale {}=0", name))
            lines.append(say.warning(say.text("{}, because its constraints have changed. {}", risk, remedy)))
    return sorted(lines)
