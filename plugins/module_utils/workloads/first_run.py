# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The node label that records where a task first ran, since Swarm deletes that task with its node entry. Pure.

That task shows where the data of a moved task is. The label records a fact, and chooses no volume.
"""

from __future__ import annotations

from ..engine.model import Task
from ..engine.services.activity import has_started
from ..engine.services.storage import local_data
from .workload import Workloads

#: With the version of the format. The value is the creation time of the task.
FIRST_RUN = "quorate.swarm.first-run.1."


def first_run_label(service_id: str, slot: int) -> str:
    return f"{FIRST_RUN}{service_id}.{slot}"


def first_run_labels(workloads: Workloads, former_id: str, successor_id: str) -> dict[str, str]:
    """Return the labels for a host's new node: one for each task with local data that began on its former node, and has left."""
    with_data = {service["ID"] for service in workloads.services if local_data(service["Spec"], workloads.policy)}
    histories: dict[str, list[Task]] = {}
    for task in sorted(workloads.tasks, key=lambda task: task.created):
        if task.slot and task.service_id in with_data and has_started(task) and task.desired != "remove":
            histories.setdefault(first_run_label(task.service_id, task.slot), []).append(task)
    return {
        label: tasks[0].created
        for label, tasks in histories.items()
        if tasks[0].node_id == former_id and tasks[-1].node_id not in (former_id, successor_id)
    }
