# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry the constraints on a node ID over to the node that replaces it.

The former node is removed only afterwards, so a run that is interrupted here can be repeated.
"""

from __future__ import annotations

import copy
import dataclasses
import functools
import shlex
import typing as t

from ...engine.client import Engine
from ...engine.hold_label import HOLD, Hold, without_hold
from ...engine.model import Json, Node, Task, is_job
from ...engine.parking import PARKED
from ...engine.placement import constraints_of, is_active
from ...errors import ELECTION_ERRORS
from ...wait import watch
from ...workloads.node_constraints import NodeReference, with_node


@dataclasses.dataclass(frozen=True)
class NodeConstraint:
    """A constraint of a service on the ID of a node that is replaced."""

    service_id: str
    service: str
    text: str  #: as the user wrote it
    is_job: bool
    obstacle: str  #: why the service must not be updated; empty when it may be

    @property
    def excludes(self) -> bool:
        return "!=" in self.text

    def planned(self) -> str:
        """What will happen to it."""
        subject = f"the constraint {self.text} of service {self.service}"
        if self.obstacle:
            return f"will NOT change {subject}, because {self.obstacle}"
        return f"will change {subject} to the new node ID" + (", which restarts the job" if self.is_job else "")

    def outcome(self, new_id: str) -> str:
        """What has happened to it, and what the user still has to do."""
        new = with_node(self.text, new_id)
        if not self.obstacle:
            return f"service {self.service}: changed {self.text} to {new}. Change it in your stack file too"
        options = shlex.join(["--constraint-rm", self.text, "--constraint-add", new, self.service])
        return f"service {self.service} still has {self.text}, because {self.obstacle}. To change it: docker service update {options}"


def constraints_on(
    node_ids: t.Container[str], services: t.Iterable[Json], tasks: t.Sequence[Task]
) -> list[NodeConstraint]:
    """The users' constraints on these node IDs, without those that a hold has added. Pure."""
    found = []
    for service in sorted(services, key=lambda service: service["Spec"]["Name"]):
        spec = without_hold(service["Spec"])
        texts = [text for text in constraints_of(spec) if NodeReference.of(text).node_id in node_ids]
        if texts:
            obstacle = _obstacle(service, tasks, is_pinned=any("==" in text for text in texts))
            found += [NodeConstraint(service["ID"], spec["Name"], text, is_job(spec), obstacle) for text in texts]
    return found


def _obstacle(service: Json, tasks: t.Iterable[Task], *, is_pinned: bool) -> str:
    """What else an update of the service would set off."""
    spec = service["Spec"]
    if is_job(spec):
        counts = spec["Mode"].get("ReplicatedJob") or {}
        runs_once = (counts.get("TotalCompletions") or counts.get("MaxConcurrent") or 1) == 1
        is_unfinished = any(task.service_id == service["ID"] and is_active(task) for task in tasks)
        return "" if is_pinned and runs_once and is_unfinished else "an update would run the job again"
    is_paused = (service.get("UpdateStatus") or {}).get("State") in ("paused", "rollback_paused")
    if is_paused and not is_pinned and PARKED not in (spec.get("Labels") or {}):
        return "an update would resume its paused rollout"
    return ""


def with_node_replaced(spec: Json, old_ids: t.Collection[str], new_id: str) -> dict[str, t.Any]:
    """The spec of a service with the new node ID in its constraints and in its hold. Pure."""
    changed = copy.deepcopy(dict(spec))
    constraints = [
        with_node(text, new_id) if NodeReference.of(text).node_id in old_ids else text for text in constraints_of(spec)
    ]
    if constraints:
        changed["TaskTemplate"]["Placement"]["Constraints"] = constraints
    if Hold.of(spec.get("Labels")):
        for old_id in old_ids:
            changed["Labels"][HOLD] = changed["Labels"][HOLD].replace(f'{old_id}"', f'{new_id}"')
    return changed


def carry_over(
    engine: Engine, node: Node, former_ids: t.Iterable[str], *, check: bool, timeout: float
) -> tuple[bool, list[str]]:
    """Point the constraints and holds on former nodes at their successor.

    Returns: whether a service is changed, and a sentence about each constraint.
    """
    old_ids = set(former_ids) - {node.id, ""}
    if not old_ids:
        return False, []
    replaced = functools.partial(with_node_replaced, old_ids=old_ids, new_id=node.id)
    affected = [service for service in engine.services() if replaced(service["Spec"]) != service["Spec"]]
    if not affected:
        return False, []
    constraints = constraints_on(old_ids, affected, engine.tasks())
    left_alone = {constraint.service_id for constraint in constraints if constraint.obstacle}
    changing = [service for service in affected if service["ID"] not in left_alone]
    if not check:
        held = {service["ID"] for service in changing if Hold.of(service["Spec"].get("Labels"))}
        if held:
            _wait_until_given_up(engine, held, old_ids, timeout=timeout)
        for service in changing:
            attempted = f"move the constraints of service {service['Spec']['Name']} to {node.name}"
            # Only once: the new node may still be paused, and a second write would strand its task (previous_spec.py).
            engine.update_service(service["ID"], replaced, attempted=attempted)
    return bool(changing), [constraint.outcome(node.id) for constraint in constraints]


def _wait_until_given_up(
    engine: Engine, service_ids: t.Container[str], node_ids: t.Container[str], *, timeout: float
) -> None:
    """Wait until Swarm has noticed that the former nodes are down, and has replaced their tasks slot for slot.

    Tasks that are deleted with their node come back in the lowest free slots, which may have other volumes.
    """
    watch(
        lambda: any(
            task.service_id in service_ids and task.node_id in node_ids and is_active(task) for task in engine.tasks()
        ),
        lambda is_assigned: not is_assigned,
        first=True,
        timeout=timeout,
        tolerate=ELECTION_ERRORS,
    )
