# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the tasks that run on another node than their data."""

from ....module_utils import say
from ....module_utils.workloads.data_location import Status, TaskData
from ...stores.points.backup.service_commands import send_back_command
from .data_advice import DataService, accept_command, node_name
from .observation import Observation
from .problem import Problem

LEFT_DATA = "task_left_data"
MAY_HAVE_LEFT_DATA = "task_may_have_left_data"


def problems(seen: Observation) -> list[Problem]:
    services = DataService.all_of(seen)
    return [_problem(service, task) for service in services for task in service.tasks if task.status is Status.LEFT]


def _problem(service: DataService, task: TaskData) -> Problem:
    seen = service.seen
    data = ", ".join(map(str, task.data))
    node = node_name(seen, task.node)
    home = node_name(seen, task.home)
    hosts = (seen.hosts.get(node_id, "") for node_id in (task.node, task.home))
    return Problem(
        LEFT_DATA if task.is_certain else MAY_HAVE_LEFT_DATA,
        task.name,
        say.text(t"the task is on {node}, but its data ({data}) {'is' if task.is_certain else 'may be'} on {home}"),
        say.text(t"{_way_back(service, task)}. Or, to continue with the data on {node}: {accept_command(seen, task)}"),
        severity="error" if task.is_certain else "warning",
        service=task.service,
        hosts=tuple(host for host in hosts if host in seen.storage),
    )


def _way_back(service: DataService, task: TaskData) -> str:
    node = node_name(service.seen, task.node)
    home = node_name(service.seen, task.home)
    if task.stays_behind:
        return say.text(t"Its {', '.join(map(str, task.stays_behind))} is not on {home}: copy all its data to one node")
    command = say.text(t"To send it back, which keeps what it wrote on {node}: {send_back_command(task.service)}")
    return say.join(". ", [*service.obstacles(may_repin=True), command])
