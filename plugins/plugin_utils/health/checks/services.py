# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the services: replicas, local data, and what operations left behind."""

from __future__ import annotations

import collections

from ansible_collections.quorate.swarm.plugins.module_utils.engine.hold_label import Hold
from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import unpinned
from ansible_collections.quorate.swarm.plugins.module_utils.engine.parking import PARKED
from ansible_collections.quorate.swarm.plugins.plugin_utils.health import task_causes
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.context import Context
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.finding import Finding, Findings, module_command

#: Seconds after which an update or a job counts as stuck. Before that, a task may be waiting for its predecessor.
_STUCK_SECONDS = 60


def check_replicas(context: Context) -> Findings:
    by_service = collections.defaultdict(list)
    for problem in context.swarm.view.facts.task_problems or ():
        by_service[problem.service_id].append(problem)
    for service in context.swarm.view.facts.services or ():
        running, problems = service.running or 0, by_service[service.id]
        stuck = [problem for problem in problems if problem.seconds >= _STUCK_SECONDS]
        if service.mode in ("replicated", "global") and running < (service.desired or 0):
            what = f"{running} of {service.desired} tasks are running"
            if problems:
                what += f"; {task_causes.describe(context, problems)}"
            remedy = task_causes.remedy(context, service, next(iter(problems), None))
            yield Finding(
                "service_below_replicas", "warning" if running else "error", what, service.name, remedy=remedy
            )
        elif stuck:
            what = f"the {'job' if service.is_job else 'update'} cannot finish: {task_causes.describe(context, stuck)}"
            remedy = task_causes.remedy(context, service, stuck[0])
            yield Finding("tasks_stuck", "warning", what, service.name, remedy=remedy)


def check_local_data(context: Context) -> Findings:
    by_service = collections.defaultdict(list)
    for effect in unpinned(context.workloads):
        by_service[effect.service].append(effect)
    for name, effects in sorted(by_service.items()):
        locations = "; ".join(f"{', '.join(map(str, effect.data))} on {effect.node}" for effect in effects)
        what = f"the service has local data ({locations}), and Swarm may restart it on another node without that data"
        if len(effects) == 1:
            pin = f"Pin it: docker service update --constraint-add node.hostname=={effects[0].node} {name}"
        else:
            pin = "Split it into one pinned service per node"
        remedy = f"{pin}. Or list the volumes in swarm_shared_volumes or swarm_disposable_volumes"
        yield Finding("service_unpinned", "warning", what, name, remedy=remedy)


def check_parked(context: Context) -> Findings:
    for service in context.workloads.services:
        if PARKED in (service["Spec"].get("Labels") or {}):
            what = "the service is parked after a restore or recovery, which can keep its tasks from starting"
            yield Finding(
                "service_parked", "warning", what, service["Spec"]["Name"], remedy="Run quorate.swarm.bring_nodes_back"
            )


def check_holds(context: Context) -> Findings:
    specs = [service["Spec"] for service in context.workloads.services]
    labelled = [(f"service {spec['Name']}", spec.get("Labels")) for spec in specs]
    labelled += [("the node itself", node.labels) for node in context.nodes]
    held: dict[str, dict[str, Hold]] = collections.defaultdict(dict)
    for name, labels in labelled:
        hold = Hold.of(labels)
        if hold is not None:
            held[hold.node][name] = hold
    for node_id, holds in sorted(held.items()):
        since = min(hold.since for hold in holds.values())
        what = f"an operation has held tasks on this node since {since} ({', '.join(sorted(holds))})"
        release = module_command(context.swarm.host, "swarm_hold", f"node={node_id} state=absent")
        remedy = f"If that operation was interrupted, run it again, or bring the node back and run: {release}"
        yield Finding("hold_left", "warning", what, context.workloads.hostname(node_id), remedy=remedy)
