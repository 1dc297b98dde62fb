# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan to send the tasks of the services in bring_nodes_back_send_back to the nodes with their data."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.results.send_back import SendBackResult
from ....module_utils.workloads.data_location import Status
from ....module_utils.workloads.impact import impact_of_stop
from ....module_utils.workloads.overrides.placing_label import recorded_slots
from ....module_utils.workloads.sending_back import ABANDONED, can_move_alone, why_unmovable
from ...framework.planning.plan import Plan, Play
from ...framework.planning.swarm_workloads import SITE_PREFIX
from ...swarm.applications.data_advice import DataService, node_name
from ...swarm.applications.observation import Observation


@dataclasses.dataclass(frozen=True)
class TaskTarget:
    slot: int
    node: str


@dataclasses.dataclass(frozen=True)
class SendBackRequest:
    """An item of the option services of swarm_send_back."""

    id: str
    tasks: list[TaskTarget]
    constraints: list[str] | None


@dataclasses.dataclass(kw_only=True)
class SendBackPlan(Plan):
    services: list[SendBackRequest] = dataclasses.field(default_factory=list)
    refused: list[str] = dataclasses.field(default_factory=list)  #: they fail the run after the others have moved
    left_behind: list[str] = dataclasses.field(default_factory=list)  #: for the report


def plan_send_back(seen: Observation, names: t.Iterable[str]) -> SendBackPlan:
    plan = SendBackPlan()
    with_data = {service.name: service for service in DataService.all_of(seen)}
    existing = {service["Spec"]["Name"] for service in seen.workloads.services}
    for name in dict.fromkeys(names):
        if name in with_data:
            _add_service(plan, with_data[name])
        elif name in existing:
            plan.lines.append(f"{name} has no replicated task with local data, so there is nothing to send back")
        elif seen.applications:
            plan.refused.append(f"Could not send {name} back: the swarm has no such service.")
        else:
            plan.refused.append(f"Could not send {name} back: no manager could list the tasks. Run again.")
    return plan


def _add_service(plan: SendBackPlan, service: DataService) -> None:
    seen = service.seen
    recorded = recorded_slots(service.spec)
    left = [task for task in service.tasks if task.status is Status.LEFT]
    abandoned_slots = {task.slot for task in seen.abandoned(service.tasks[0].service_id)}
    abandoned = [task for task in service.tasks if task.slot in abandoned_slots]
    if not (left or abandoned or recorded):
        plan.lines.append(f"No task of {service.name} has left its data")
        return
    occupied = {task.slot: task.node for task in service.tasks if task.node}
    occupied.update(dict.fromkeys(abandoned_slots, ABANDONED))
    wanted = recorded or {task.slot: task.home or task.node for task in service.tasks if task.home or task.node}
    if cause := _obstacle(service, occupied, wanted):
        plan.refused.append(say.text(t"Could not send {service.name} back. {cause}"))
        return
    impact = impact_of_stop(seen.workloads, [service.name])
    if left and (refusal := impact.loss_refusal(f"send {service.name} back", prefix=SITE_PREFIX)):
        plan.refused.append(str(refusal))
        return
    constraints = service.repinned()
    tasks = [TaskTarget(slot, node_id) for slot, node_id in sorted(wanted.items())]
    plan.services.append(SendBackRequest(service.tasks[0].service_id, tasks, constraints))
    if recorded:
        plan.lines.append(say.text(t"Will finish the interrupted placement of {service.name} ({service.where()})"))
    for task in left:
        node = node_name(seen, task.node)
        home = node_name(seen, task.home)
        data = ", ".join(map(str, task.data))
        plan.lines.append(say.text(t"Will stop {task.name} on {node}, and start it on {home} ({data})"))
        plan.left_behind.append(say.text(t"What {task.name} wrote on {node} is still there, in its copy of {data}"))
    for task in abandoned:
        home = node_name(seen, wanted[task.slot])
        plan.lines.append(say.text(t"Will start {task.name} on {home}, which has its data"))
    if not can_move_alone(occupied, wanted) and len(left) + len(abandoned) < len(occupied):
        plan.lines.append(f"The other tasks of {service.name} will restart too, because Swarm cannot move single slots")
    if constraints is not None:
        wrong = say.join(" and ", (say.words([constraint]) for constraint in service.unmet(service.homes[0])))
        change = say.text(t"Will replace the constraint {wrong} of {service.name} with node.id=={service.homes[0]}.")
        plan.lines.append(change + " Change it in the stack file too")


def _obstacle(service: DataService, occupied: t.Mapping[int, str], wanted: t.Mapping[int, str]) -> str:
    for task in service.tasks:
        if (task.status is Status.LEFT or occupied.get(task.slot) == ABANDONED) and task.stays_behind:
            return f"The data of {task.name} is on several nodes: copy it to one of them"
    if cause := why_unmovable(service.spec, occupied, wanted):
        return say.text(t"Its tasks cannot be moved, because {cause}")
    return say.join(". ", service.obstacles(may_repin=True))


def send_back_report(play: Play) -> Plan:
    """Report the services that were sent back to their data, and the refusals, from the results `send_back` and `sent_back`."""
    plan = play.outcome("send_back", SendBackPlan).value
    sent = play.outcome("sent_back", SendBackResult)
    if plan is None:
        return Plan()
    report = Plan(failures=list(plan.refused))
    if sent.cause:
        report.failures.append(sent.cause + ".")
    if sent.value and sent.value.services and not play.check:
        report.lines.append(f"Sent back to the nodes with their data: {', '.join(sent.value.services)}")
    if not play.check:
        report.lines += plan.left_behind
    return report
