# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the inspections before and after an operation, to find out why tasks have ended. Pure."""

import dataclasses
import itertools
import typing as t

from ....module_utils.engine.model import Task
from ....module_utils.engine.services.activity import Activity, activity_of
from ....module_utils.engine.services.purpose import Purpose, purpose_of
from ....module_utils.engine.services.running_tasks import by_position, lifetime
from . import tasks
from .observation import Observation
from .problem import Problem

#: Seconds within which a second crash of a slot shows that the service was failing anyway.
_RELAPSE = 600


@dataclasses.dataclass(frozen=True)
class Endings:
    before: Observation
    now: Observation

    def stopped_servers(self) -> t.Iterator[Problem]:
        """Find the services that exited with status 0 when their engine stopped, and so only look like finished jobs."""
        for service_id, spec in self.now.specs.items():
            if purpose_of(spec) is not Purpose.UNCLEAR or service_id in self.before.workloads.jobs:
                continue
            current = {history[0].id for history in by_position(self.now.histories[service_id])}
            completed = [task for task in self._ended(service_id) if task.state == "complete" and task.id in current]
            if not all(self._has_kept_running(task.node_id) for task in completed):
                name = spec["Name"]
                message = f"{tasks.ENDED_CLEANLY}. It may have been stopped with its engine"
                remedy = tasks.job_or_server_advice(self.now, service_id)
                yield Problem(tasks.BELOW_REPLICAS, name, message, remedy, service=name)

    def has_crashed_again(self, service_id: str) -> bool:
        """Whether a service had just crashed before the operation, and has crashed again soon after its restart."""
        after_crash = set()
        for current, *older in by_position(self.before.histories[service_id]):
            if older and older[0].state == "failed":
                after_crash.add(current.id)
        ended = self._ended(service_id)
        return bool(ended) and all(task.id in after_crash and self._has_crashed_soon(task) for task in ended)

    def has_wandered(self, service_id: str) -> bool:
        """Whether a service that was failing anyway has changed nodes only after crashes. Swarm places each restart anew."""
        spec = self.before.specs.get(service_id)
        earlier = self.before.histories[service_id]
        if spec is None:
            return False
        failing = {own[0].position for own in by_position(earlier) if activity_of(spec, own) is Activity.FAILING}
        known = {task.id for task in earlier if task.node_id}
        assigned = (task for task in self.now.histories[service_id] if task.node_id)
        departures = []
        for history in by_position(assigned):
            for newer, older in itertools.pairwise(history):
                if newer.id not in known and newer.node_id != older.node_id:
                    departures.append(older)
        return bool(departures) and all(task.position in failing and task.state == "failed" for task in departures)

    def _has_crashed_soon(self, task: Task) -> bool:
        return task.state == "failed" and lifetime(task) < _RELAPSE and self._has_kept_running(task.node_id)

    def _ended(self, service_id: str) -> list[Task]:
        """Return the tasks that ran before the operation and have ended.

        If Swarm has dropped one from its history, its oldest successor stands in.
        """
        slots = {history[0].position: history for history in by_position(self.now.histories[service_id])}
        ended = []
        for earlier in self.before.histories[service_id]:
            history = slots.get(earlier.position)
            if history and earlier.state == earlier.desired == "running":
                task = next((candidate for candidate in history if candidate.id == earlier.id), history[-1])
                if (task.state, task.desired) != ("running", "running"):
                    ended.append(dataclasses.replace(task, id=earlier.id))
        return ended

    def _has_kept_running(self, node_id: str) -> bool:
        """Whether the engine of a node is known to have run all the time. A run never stops a host outside its play."""
        if node_id not in self.before.hosts and node_id in self.now.workloads.nodes:
            return True
        started = _engine_start(self.before, node_id)
        return bool(started) and started == _engine_start(self.now, node_id)


def _engine_start(seen: Observation, node_id: str) -> str:
    info = seen.swarm.infos.get(seen.hosts.get(node_id, ""))
    return info.facts.applications.engine_started if info and info.facts.applications else ""
