# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the tasks of a service run elsewhere before they stop on nodes that are about to be drained.

A drain alone stops them first. A constraint that keeps a service off these nodes moves just the tasks that are there, in the
order of its updates; its other tasks go on, then and when the constraint is taken away again (docs/how_swarm_behaves.md, Tasks).
"""

from __future__ import annotations

import typing as t

from ...engine.client import Engine
from ...engine.model import Task
from ...engine.placement import Json, is_active
from ...engine.previous_spec import forget_previous_spec
from ...errors import ELECTION_ERRORS, TimedOut
from ...wait import watch

#: Label of a service whose tasks leave nodes: the IDs of these nodes.
LEAVES = "quorate.swarm.leaves"
#: States of an update that has come to its end.
_ENDED = ("", "completed", "rollback_completed")
#: Seconds in which a replacement is given up that does not start.
_GIVEN_UP = 10

# -- decisions -----------------------------------------------------------------------------------------------------


def kept_off(spec: Json, node_ids: t.Iterable[str]) -> dict[str, t.Any]:
    """The spec of a service that may have no task on these nodes for a moment."""
    before = anywhere_again(spec)
    leaving = sorted(node_ids)
    template = constrained(before["TaskTemplate"], *map(_constraint, leaving))
    labels = {**(before.get("Labels") or {}), LEAVES: " ".join(leaving)}
    return {**before, "Labels": labels, "TaskTemplate": template}


def constrained(template: Json, *constraints: str) -> dict[str, t.Any]:
    """A task template with more placement constraints."""
    placement = template.get("Placement") or {}
    return {
        **template,
        "Placement": {**placement, "Constraints": [*(placement.get("Constraints") or ()), *constraints]},
    }


def anywhere_again(spec: Json) -> dict[str, t.Any]:
    """The spec as it was before kept_off()."""
    labels = dict(spec.get("Labels") or {})
    added = [_constraint(node_id) for node_id in labels.pop(LEAVES, "").split()]
    if not added:
        return dict(spec)
    placement = dict(spec["TaskTemplate"].get("Placement") or {})
    constraints = [each for each in placement.pop("Constraints", None) or () if each not in added]
    placement.update({"Constraints": constraints} if constraints else {})
    return {**spec, "Labels": labels, "TaskTemplate": {**spec["TaskTemplate"], "Placement": placement}}


def _constraint(node_id: str) -> str:
    return f"node.id!={node_id}"


# -- acting --------------------------------------------------------------------------------------------------------


def move_first(engine: Engine, leaving: t.Collection[str], service_ids: t.Collection[str], *, timeout: float) -> None:
    """Move the tasks of services off some nodes, each replacement first. What a run that was killed has left is put right.

    Several calls with the same nodes may be at work at the same time.

    Args:
        engine: A manager.
        leaving: IDs of the nodes.
        service_ids: Of the services whose fate is to move first.
        timeout: Seconds.

    Raises:
        TimedOut: Replacements do not run. The tasks have not been stopped.
    """
    for service in engine.services():
        left = (service["Spec"].get("Labels") or {}).get(LEAVES)
        if left and left != " ".join(sorted(leaving)):
            _write(engine, service["ID"], anywhere_again)
    names = {}
    for service_id in service_ids:
        names[service_id] = _write(engine, service_id, lambda spec: kept_off(spec, leaving))
    waiting: list[Task] = []
    if names:
        waiting = watch(
            lambda: _on_nodes(engine.tasks(), names, leaving),
            lambda tasks: not tasks,
            first=waiting,
            timeout=timeout,
            tolerate=ELECTION_ERRORS,
        )
    late = {task.service_id for task in waiting}
    for service_id in late:
        _keep_the_old(engine, service_id)
    for service_id in names:
        _write(engine, service_id, anywhere_again)
        forget_previous_spec(engine, service_id, attempted=f"move tasks of service {names[service_id]}")
    if late:
        errors = sorted({task.error for task in engine.tasks() if task.service_id in late and task.error})
        words = f" ({'; '.join(errors)})" if errors else ""
        raise TimedOut(
            "move tasks to other nodes before they stop",
            f"the replacements of {', '.join(sorted(names[each] for each in late))} do not run after {timeout:g} s{words}",
            "See docker service ps for these services, or increase wait_timeout",
        )


def _on_nodes(tasks: t.Iterable[Task], service_ids: t.Container[str], nodes: t.Container[str]) -> list[Task]:
    """The tasks of services that run on some nodes, and should go on."""
    return [task for task in tasks if task.service_id in service_ids and task.node_id in nodes and is_active(task)]


def _keep_the_old(engine: Engine, service_id: str) -> None:
    """Give up the replacements of a service that have not started.

    Without a reason against their nodes, the swarm would take them for good ones, and stop the tasks that run.
    """

    def unready() -> set[str]:
        tasks = engine.tasks(service_id=service_id)
        return {task.node_id for task in tasks if is_active(task) and task.state != "running" and task.node_id}

    nodes = unready()
    if nodes:
        _write(engine, service_id, lambda spec: kept_off(spec, nodes))
        watch(unready, lambda found: not found, first=nodes, timeout=_GIVEN_UP, tolerate=ELECTION_ERRORS)


def _write(engine: Engine, service_id: str, change: t.Callable[[Json], dict[str, t.Any]]) -> str:
    """Change the spec of a service, and return its name."""
    before = engine.update_service(service_id, change, attempted=f"move tasks of service {service_id}")
    return str(before["Spec"]["Name"])
