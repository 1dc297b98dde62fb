# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the services that have exited with status 0, and could be finished jobs or servers that are down. Pure."""

import collections
import typing as t

from ....module_utils.encoding import Json
from ....module_utils.engine.model import Task, replicas_of
from ....module_utils.engine.services.activity import unreplaced_tasks
from ....module_utils.engine.services.purpose import Purpose, purpose_of, restart_condition
from ....module_utils.engine.services.running_tasks import lifetime
from ....module_utils.engine.services.storage import local_data
from ....module_utils.workloads.overrides.registry import overrides_of
from .observation import Observation
from .problem import Problem
from .tasks import ENDED_CLEANLY, job_or_server_advice

PURPOSE_UNCLEAR = "service_purpose_unclear"
#: Seconds from which a task with the restart condition `none` may have been that of a server.
_LONG_RUN = 300


def unclear_exits(seen: Observation) -> t.Iterator[Problem]:
    """Find the services that exited with status 0, and may be finished jobs or servers that are down.

    The restart condition `none` declares a one-shot job, unless the task has run for long. A restart of the engine removes
    the container of an ended task, and gives the task a later time. That time counts only if data of its own is at stake.
    """
    workloads = seen.workloads
    data_of = {service_id: set(local_data(spec, workloads.policy)) for service_id, spec in seen.specs.items()}
    users = collections.Counter(data for own in data_of.values() for data in own)
    truly_timed = {container.task for host in seen.storage.values() for container in host.tasks}
    for service_id, spec in seen.specs.items():
        if purpose_of(spec) is not Purpose.UNCLEAR or overrides_of(spec):  # a temporary change has its own finding
            continue
        ended = _completed(seen, service_id, spec)
        if restart_condition(spec) == "none":
            has_own_data = any(users[data] == 1 for data in data_of[service_id])
            ended = [task for task in ended if lifetime(task) >= _LONG_RUN and (has_own_data or task.id in truly_timed)]
        if ended:
            yield Problem(
                PURPOSE_UNCLEAR,
                spec["Name"],
                f"{ENDED_CLEANLY}. It may be a server that is down",
                job_or_server_advice(seen, service_id),
                severity="warning" if workloads.active_tasks[service_id] else "error",
                service=spec["Name"],
            )


def _completed(seen: Observation, service_id: str, spec: Json) -> list[Task]:
    """Return the tasks that have exited with status 0, and whose slot or node has stayed vacant since."""
    ended = [task for task in unreplaced_tasks(spec, seen.histories[service_id]) if task.state == "complete"]
    if "Replicated" in spec["Mode"]:  # a slot that was scaled away keeps its task
        return ended if len(seen.workloads.active_tasks[service_id]) < replicas_of(spec) else []
    eligible = seen.eligible_nodes(spec) if ended else ()
    return [task for task in ended if task.node_id in eligible]
