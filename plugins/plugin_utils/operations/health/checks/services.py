# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the services: replicas, stuck tasks and local data."""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.placement import qualifies
from .....module_utils.listing import abridged
from .....module_utils.workloads.impact import Effect, unpinned
from .....module_utils.workloads.overrides.registry import overrides_of
from ....swarm.applications import data, task_causes, tasks
from ....swarm.applications.data_advice import BRING_NODES_BACK, DataService, node_name
from ....swarm.health.finding import Finding, Findings, from_problem
from ..context import Context

#: Seconds after which an update or a job counts as stuck. Before that, a task may be waiting for its predecessor.
_STUCK_SECONDS = 60


def check_stuck_tasks(context: Context) -> Findings:
    """Report updates and jobs that cannot finish. A service that lacks tasks is a problem of applications/tasks.py."""
    stuck = collections.defaultdict(list)
    for problem in context.swarm.view.facts.task_problems or ():
        if problem.seconds >= _STUCK_SECONDS:
            stuck[problem.service_id].append(problem)
    for service in context.swarm.view.facts.services or ():
        if service.id not in stuck or context.abandoned(service.id):
            continue
        if service.is_job or (service.running or 0) >= (service.desired or 0):
            causes = task_causes.describe(context, stuck[service.id])
            what = say.text(t"the {'job' if service.is_job else 'update'} cannot finish: {causes}")
            remedy = task_causes.remedy(context, service, stuck[service.id][0])
            yield Finding("tasks_stuck", "warning", what, service.name, remedy=remedy)


def check_tasks(context: Context) -> Findings:
    yield from map(from_problem, tasks.problems(context))


def check_readable(context: Context) -> Findings:
    facts = context.swarm.view.facts
    if context.swarm.host and None in (facts.services, facts.workloads, facts.applications):
        what = f"{context.swarm.host} could not read the services or their tasks, so they were not checked"
        remedy = "The warning of swarm_info has the cause. Check that Docker lists the services there, and run again"
        yield Finding("services_unchecked", "warning", what, remedy=remedy)


def check_global_services(context: Context) -> Findings:
    """Report the global services, other than jobs, that have lost their last node.

    Such a service cannot be scaled to 0, so a drain or an unmet constraint may be deliberate, and is only a warning.
    """
    active = [place for place in context.workloads.places if place.node.availability == "active"]
    for service in context.workloads.services:
        spec = service["Spec"]
        former = {task.node_id for task in context.stranded(service)}
        if not former or overrides_of(spec):  # a temporary change has its own finding
            continue
        names = abridged(sorted(node_name(context, node_id) for node_id in former))
        what = say.text(t"no node can run this global service, which ran on {names}")
        if any(place.node.id in former and qualifies(place, spec["TaskTemplate"]) for place in active):
            remedy = say.text(t"Its node is not ready. Start that host, and run: {BRING_NODES_BACK}")
            yield Finding(tasks.BELOW_REPLICAS, "error", what, spec["Name"], remedy=remedy)
        else:
            remedy = "Unless you have stopped it on purpose, make its node active, and let it meet the constraints"
            yield Finding("service_without_node", "warning", what, spec["Name"], remedy=remedy)


def check_left_data(context: Context) -> Findings:
    yield from map(from_problem, data.problems(context))


def check_local_data(context: Context) -> Findings:
    by_service = collections.defaultdict(list)
    for effect in unpinned(context.workloads):
        by_service[effect.service_id].append(effect)
    for service_id, effects in sorted(by_service.items(), key=lambda item: item[1][0].service):
        service = DataService.of(context, service_id)
        in_use = say.join("; ", (f"{', '.join(map(str, used.data))} on " + say.node(used.node) for used in effects))
        locations = (service.where() if service else "") or in_use
        what = say.text(
            t"the service has local data ({locations}), and Swarm may restart it on another node without that data"
        )
        pin = _pin_advice(service, effects)
        remedy = say.text(t"{pin}. Or list the volumes in swarm_shared_volumes or swarm_disposable_volumes")
        yield Finding("service_unpinned", "warning", what, effects[0].service, remedy=remedy)


def _pin_advice(service: DataService | None, effects: t.Sequence[Effect]) -> str:
    """Advise how to pin a service to its data.

    The node of a task need not be the node of its data, and a pin to the wrong one would make the move permanent.
    """
    if service is None:
        return "Pin the job to the node with its data before its next run"
    if service.has_left:
        return "Bring its tasks and their data together first (see the finding on its data), then pin it"
    if len(effects) > 1 or len(service.homes) > 1:
        return "Split it into one pinned service per node"
    if not service.only_home:
        return "Find out which node has its current data, and pin it there"
    return "Pin it: " + say.command(t"docker service update {service.pin_option()} {service.name}")
