# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the services that ran when an archive was made, and have exited since the restore started them. Pure.

A restore starts a client before its database has loaded. If the client gives up, its restart policy may leave it down.
"""

import dataclasses
import typing as t

from ....module_utils.encoding import Json
from ....module_utils.engine.model import Task, replicas_of
from ....module_utils.engine.services.activity import unreplaced_tasks
from ....module_utils.engine.services.placement import is_active
from ....module_utils.engine.services.purpose import Purpose, purpose_of, restart_condition
from ....module_utils.engine.services.running_tasks import by_position
from ....module_utils.engine.services.storage import local_data
from ....module_utils.workloads.overrides.placing_label import PLACING, recorded_slots
from ....module_utils.workloads.overrides.registry import overrides_of, unreadable_labels
from . import tasks
from .observation import Observation
from .problem import Problem
from .task_remedies import LIST_TASKS


@dataclasses.dataclass(frozen=True)
class Restart:
    """A service to restart: an item of the option services of swarm_restart_tasks."""

    id: str
    node: str = ""  #: the ID of the node with its data, if it has any
    slot: int = 1


@dataclasses.dataclass(frozen=True)
class StoppedServers:
    seen: Observation
    names: t.Collection[str]  #: of the services that should run, according to the archive

    def problems(self) -> t.Iterator[Problem]:
        """Find the services that lack a task, even if their exit makes them look like jobs now."""
        for service in self.seen.swarm.view.facts.services or ():
            spec = self.seen.specs.get(service.id)
            if spec is None or service.name not in self.names:
                continue
            if self._ended(service.id):
                message = "a task has exited, and its restart policy starts no other"
                remedy = tasks.job_or_server_advice(self.seen, service.id)
            elif (service.running or 0) < (service.desired or 0):
                message = f"{service.running or 0} of {service.desired} tasks are running"
                remedy = LIST_TASKS.filled(service=service.name)
            else:
                continue
            yield Problem(tasks.BELOW_REPLICAS, service.name, message, remedy, severity="warning", service=service.name)

    def starting(self) -> set[str]:
        """Return the IDs of the services with a task that a node is starting, unless that task follows a crash."""
        found = set()
        for service_id, spec in self._specs():
            for current, *earlier in by_position(self.seen.histories[service_id], spec):
                is_due = is_active(current) and bool(current.node_id) and current.desired == "running"
                follows_a_crash = any(task.state in ("failed", "rejected") for task in earlier[:1])
                if is_due and current.state != "running" and not follows_a_crash:
                    found.add(service_id)
        return found

    def restarts(self) -> list[Restart]:
        """Return the services that have given up, and can be restarted without leaving their data."""
        found = (self._restart(service_id, spec) for service_id, spec in self._specs() if not overrides_of(spec))
        return [restart for restart in found if restart]

    def interrupted_restarts(self) -> list[Restart]:
        """Return the services that an earlier run has left confined to their node."""
        found = []
        for service_id, spec in self._specs():
            if overrides_of(spec) == [PLACING] and not unreadable_labels(spec) and len(recorded_slots(spec)) == 1:
                found += [Restart(service_id, node_id, slot) for slot, node_id in recorded_slots(spec).items()]
        return found

    def _specs(self) -> list[tuple[str, Json]]:
        return [(service_id, spec) for service_id, spec in self.seen.specs.items() if spec["Name"] in self.names]

    def _ended(self, service_id: str) -> list[Task]:
        spec = self.seen.specs[service_id]
        ended = unreplaced_tasks(spec, self.seen.histories[service_id])
        if "Replicated" in spec["Mode"]:
            return ended if replicas_of(spec) else []
        return [task for task in ended if task.node_id in self.seen.eligible_nodes(spec)]

    def _restart(self, service_id: str, spec: Json) -> Restart | None:
        ended = self._ended(service_id)
        may_be_one_shot = purpose_of(spec) is not Purpose.SERVER and restart_condition(spec) == "none"
        if not ended or (may_be_one_shot and all(task.state == "complete" for task in ended)):
            return None
        if "Replicated" not in spec["Mode"] or not local_data(spec, self.seen.workloads.policy):
            return Restart(service_id)
        last = ended[0]
        located = [task.as_server or task for task in self.seen.task_data.get(service_id, ())]
        is_at_home = all(task.home in ("", last.node_id) for task in located)
        if replicas_of(spec) == 1 and is_at_home and last.node_id in self.seen.eligible_nodes(spec):
            return Restart(service_id, last.node_id, last.slot)
        return None
