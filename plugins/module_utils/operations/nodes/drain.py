# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine which tasks a drain moves, whether other nodes can run them, and when it is complete. Pure."""

from __future__ import annotations

import dataclasses
import math
import typing as t

from ... import say
from ...engine.model import Node, Task, is_job
from ...engine.services.placement import ENDED, REPLACED
from ...engine.services.purpose import is_labelled_one_shot
from ...results.interruption import Interruption
from ...results.node import DrainSummary
from ...workloads.impact import Event, Fate, Impact, impact_of
from ...workloads.workload import Workloads


@dataclasses.dataclass
class Downtime:
    """The observed time for which services had no running task.

    Attributes:
        known: IDs of the services that had one.
        seconds: By service ID.
    """

    known: frozenset[str]
    seconds: dict[str, float] = dataclasses.field(default_factory=dict)
    _last: float = math.inf

    def observe(self, tasks: t.Iterable[Task], now: float) -> None:
        for service_id in self.known - _running(tasks):
            self.seconds[service_id] = self.seconds.get(service_id, 0.0) + now - min(self._last, now)
        self._last = now


def _running(tasks: t.Iterable[Task]) -> frozenset[str]:
    """Return the IDs of the services with a running task. Jobs and tasks that are being stopped do not count."""
    return frozenset(task.service_id for task in tasks if task.state == "running" and task.desired == "running")


@dataclasses.dataclass(frozen=True)
class DrainPlan:
    """The tasks that a drain removes from a node.

    Attributes:
        services: Names by service ID of the services that have tasks on it.
        movable: Service IDs and slots of the tasks that go to another node. Those of global services only stop.
        stranded: Service IDs of movable tasks that no other node can run, or that are held on their data.
        leaving: IDs of the node, and of those that should not take anything.
        first: Service IDs of tasks whose replacements can run before they stop.
        gaps: The services' downtime.
        impact: The answer of the workload model.
        jobs: Names by service ID of the jobs that must end first, including those that do not run there yet.
        unawaited: IDs of the jobs and the broken services, whose replacements need not run.
    """

    node: Node
    services: t.Mapping[str, str]
    movable: frozenset[tuple[str, int]]
    stranded: frozenset[str]
    leaving: frozenset[str]
    first: frozenset[str]
    gaps: Downtime
    impact: Impact
    jobs: t.Mapping[str, str]
    unawaited: frozenset[str] = frozenset()

    def summary(self) -> DrainSummary:
        """Return the drain as the modules report it."""
        gaps = {name: self.gaps.seconds.get(service_id) for service_id, name in self.services.items()}
        return DrainSummary(
            services=self.names(self.services),
            moved_first=self.names(self.first),
            stranded=self.names(self.stranded),
            interrupted=[Interruption(name, round(gap, 1)) for name, gap in sorted(gaps.items()) if gap],
        )

    def names(self, service_ids: t.Iterable[str]) -> list[str]:
        return sorted(self.services[service_id] for service_id in service_ids)


def plan_drain(node: Node, workloads: Workloads, event: Event, *, avoid: t.Iterable[str]) -> DrainPlan:
    """Plan a drain: find the tasks on a node, and those that no other node can run.

    Nodes whose ID or host name is to be avoided should not take anything.
    """
    here = _alive(workloads.tasks, node)
    avoided = set(avoid)
    names = {service["ID"]: service["Spec"]["Name"] for service in workloads.services}
    leaving = {node.id, *(other.id for other in workloads.nodes.values() if avoided & {other.id, other.hostname})}
    impact = impact_of(workloads, [node.id], event, avoid=leaving)
    jobs = {service["ID"] for service in workloads.services if workloads.runs_to_completion(service)}
    broken = {effect.service_id for effect in impact.effects if effect.is_broken}
    awaited_jobs = {}
    for service in workloads.services:
        if is_job(service["Spec"]) or (is_labelled_one_shot(service["Spec"]) and service["ID"] not in broken):
            awaited_jobs[service["ID"]] = service["Spec"]["Name"]
    return DrainPlan(
        node,
        services={task.service_id: names.get(task.service_id, task.service_id) for task in here},
        movable=frozenset((task.service_id, task.slot) for task in here if task.slot and task.desired not in REPLACED),
        stranded=frozenset(effect.service_id for effect in impact.stranded),
        leaving=frozenset(leaving),
        first=frozenset(effect.service_id for effect in impact.with_fate(Fate.MOVES_FIRST)),
        gaps=Downtime(_running(workloads.tasks).difference(awaited_jobs)),
        impact=impact,
        jobs=awaited_jobs,
        unawaited=frozenset(jobs | broken),
    )


def running_jobs(load: DrainPlan, tasks: t.Iterable[Task]) -> list[str]:
    """Return the names of the jobs that still run on the node."""
    alive = _alive(tasks, load.node) if load.node.state == "ready" else []
    return sorted({load.jobs[task.service_id] for task in alive if task.service_id in load.jobs})


def _alive(tasks: t.Iterable[Task], node: Node) -> list[Task]:
    """Return the service tasks on a node that have not ended.

    A task without a service is a standalone container's network attachment.
    """
    return [task for task in tasks if task.node_id == node.id and task.service_id and task.state not in ENDED]


def require_room(load: DrainPlan, *, allowed_by: str = "allow_stranded") -> None:
    """Refuse a drain that would strand a service, naming the option that allows it."""
    load.impact.require_takers(say.text("drain {}", load.node.name), allowed_by=allowed_by)


def undrained(load: DrainPlan, tasks: t.Sequence[Task]) -> list[str]:
    """List why a drain is incomplete: tasks that have not stopped, or do not run elsewhere yet.

    The tasks of a node that is down are replaced elsewhere, but nobody hears that they have stopped. A slot without a
    task that should run is one that the service has given up. Stranded services and jobs are not waited for. A task
    that waits for its restart delay stays on a drained node until that has passed.
    """
    stopping = []
    for task in _alive(tasks, load.node):
        stays_for_delay = task.desired == "ready" and task.service_id in load.unawaited
        if task.desired != "complete" and not stays_for_delay:
            stopping.append(task)
    alive = [task.service_id for task in stopping] if load.node.state == "ready" else []
    reasons = [
        f"{alive.count(service_id)} task(s) of {load.services.get(service_id, service_id)} have not stopped"
        for service_id in sorted(set(alive))
    ]
    replacements: dict[tuple[str, int], list[Task]] = {}
    for task in tasks:
        slot = (task.service_id, task.slot)
        if slot in load.movable and task.node_id != load.node.id and task.desired not in REPLACED:
            replacements.setdefault(slot, []).append(task)
    for service_id in sorted(load.services.keys() - load.stranded - load.unawaited):
        waiting = []
        for slot, successors in replacements.items():
            if slot[0] == service_id and not any(task.state in ("running", "complete") for task in successors):
                waiting += successors
        if waiting:
            errors = say.join("; ", sorted({say.quoted(task.error) for task in waiting if task.error}))
            words = say.text(" ({})", errors) if errors else ""
            reasons.append(f"{len(waiting)} task(s) of {load.services[service_id]} do not run elsewhere yet" + words)
    return reasons
