# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The services that are constrained to a node which another one replaces, and whether they may be updated. Pure."""

from __future__ import annotations

import copy
import dataclasses
import typing as t

from .. import say
from ..encoding import Json
from ..engine.model import Task, is_job, replicas_of
from ..engine.services.placement import constraints_of, is_active
from ..engine.services.purpose import is_scheduled
from .node_constraints import NodeReference, with_node
from .overrides.draining_label import DRAINING, drained_nodes
from .overrides.hold_label import HOLD, Hold
from .overrides.parking_label import PARKED
from .overrides.registry import overrides_of, unreadable_labels, without_readable

_RUNS_AGAIN = "an update would run the job again"


@dataclasses.dataclass(frozen=True)
class NodeConstraint:
    """A constraint of a service on the ID of a node that is replaced."""

    service_id: str
    service: str
    text: str  #: as the user wrote it
    is_job: bool
    obstacle: str  #: why the service must not be updated; empty when it may be
    scales_down: bool = False  #: whether the update also scales the service to 0, so that it does not start a job

    @property
    def excludes(self) -> bool:
        return "!=" in self.text

    def planned(self) -> str:
        """Describe what will happen to the constraint."""
        subject = f"the constraint {self.text} of service {self.service}"
        if self.obstacle:
            return f"will NOT change {subject}, because {self.obstacle}"
        if self.scales_down:
            return f"will change {subject} to the new node ID, and scale it to 0 until swarm-cronjob starts it"
        return f"will change {subject} to the new node ID" + (", which restarts the job" if self.is_job else "")

    def outcome(self, new_id: str) -> str:
        """Describe what has happened to the constraint, and what the user still has to do."""
        new = with_node(self.text, new_id)
        if not self.obstacle:
            return f"service {self.service}: changed {self.text} to {new}. Change it in your stack file too"
        command = say.command(
            "docker service update --constraint-rm {} --constraint-add {} {}", self.text, new, self.service
        )
        return f"service {self.service} still has {self.text}, because {self.obstacle}. To change it: " + command


def constraints_on(
    node_ids: t.Container[str], services: t.Iterable[Json], tasks: t.Sequence[Task], finished: t.Container[str] = ()
) -> list[NodeConstraint]:
    """Return the users' constraints on these node IDs, without temporary ones. `finished` is from finished_jobs()."""
    found = []
    for service in sorted(services, key=lambda service: service["Spec"]["Name"]):
        spec = without_readable(service["Spec"])
        texts = [text for text in constraints_of(spec) if NodeReference.of(text).node_id in node_ids]
        if texts:
            obstacle = _obstacle(service, tasks, is_pinned=any("==" in text for text in texts))
            if service["ID"] in finished:
                obstacle = _RUNS_AGAIN
            scales_down = _awaits_scheduler(service, tasks)
            for text in texts:
                found.append(NodeConstraint(service["ID"], spec["Name"], text, is_job(spec), obstacle, scales_down))
    return found


def _awaits_scheduler(service: Json, tasks: t.Iterable[Task]) -> bool:
    """Whether a job of swarm-cronjob is between two runs. That sets the replicas for each run (internal/worker)."""
    spec = service["Spec"]
    if not is_scheduled(spec) or "Replicated" not in spec["Mode"] or overrides_of(spec):
        return False
    is_busy = any(task.service_id == service["ID"] and is_active(task) for task in tasks)
    return bool(replicas_of(spec)) and not is_busy


def _obstacle(service: Json, tasks: t.Iterable[Task], *, is_pinned: bool) -> str:
    """Say which side effect forbids an update of the service; empty if it has none."""
    spec = service["Spec"]
    if is_job(spec):
        counts = spec["Mode"].get("ReplicatedJob") or {}
        runs_once = (counts.get("TotalCompletions") or counts.get("MaxConcurrent") or 1) == 1
        is_unfinished = any(task.service_id == service["ID"] and is_active(task) for task in tasks)
        return "" if is_pinned and runs_once and is_unfinished else _RUNS_AGAIN
    is_paused = (service.get("UpdateStatus") or {}).get("State") in ("paused", "rollback_paused")
    if is_paused and not is_pinned and PARKED not in (spec.get("Labels") or {}):
        return "an update would resume its paused rollout"
    return ""


def with_node_replaced(spec: Json, old_ids: t.Collection[str], new_id: str) -> dict[str, t.Any]:
    """Return the spec of a service with the new node ID in its constraints, and in the labels that undo temporary ones."""
    changed = copy.deepcopy(dict(spec))
    constraints = [
        with_node(text, new_id) if NodeReference.of(text).node_id in old_ids else text for text in constraints_of(spec)
    ]
    if constraints:
        changed["TaskTemplate"]["Placement"]["Constraints"] = constraints
    if Hold.of(spec.get("Labels")):
        for old_id in old_ids:
            changed["Labels"][HOLD] = changed["Labels"][HOLD].replace(f'{old_id}"', f'{new_id}"')
    if DRAINING in overrides_of(spec) and DRAINING not in unreadable_labels(spec):
        node_ids = [new_id if node_id in old_ids else node_id for node_id in drained_nodes(spec)]
        changed["Labels"][DRAINING] = " ".join(node_ids)
    return changed
