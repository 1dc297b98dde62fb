# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the tasks of a service run elsewhere before they stop on nodes that are about to be drained.

A drain alone stops them first. A constraint that keeps a service off these nodes moves just the tasks that are there, in the
order of its updates; its other tasks go on, then and when the constraint is taken away again (docs/development/swarm_behaviour.md, Tasks).
"""

from __future__ import annotations

import typing as t

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import Task
from ...engine.services.placement import is_active
from ...engine.services.previous_spec import forget_previous_spec
from ...errors import ELECTION_ERRORS, TimedOut
from ...wait import watch
from ...workloads.overrides.draining_label import DRAINING, drained_nodes, with_draining, without_draining
from ...workloads.overrides.placing_label import PLACING
from ...workloads.overrides.registry import overrides_of, unreadable_labels

#: Seconds to wait for Swarm to remove the replacements that have not started.
_CANCEL_TIMEOUT = 10


def move_first(engine: Engine, leaving: t.Collection[str], service_ids: t.Collection[str], *, timeout: float) -> None:
    """Move the tasks of services off some nodes, each replacement first. Undo what an interrupted drain has left.

    Several calls with the same nodes may run at the same time.

    Args:
        engine: A manager.
        leaving: IDs of the nodes.
        service_ids: The services with Fate.MOVES_FIRST.
        timeout: Seconds.

    Raises:
        TimedOut: Replacements do not run. The tasks have not been stopped.
    """
    _undo_other_drains(engine, leaving)
    names = {}
    for service_id in service_ids:
        names[service_id] = _write(engine, service_id, lambda spec: with_draining(spec, leaving))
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
        _cancel_replacements(engine, service_id)
    for service_id in names:
        _write(engine, service_id, without_draining)
        forget_previous_spec(engine, service_id, attempted=f"move tasks of service {names[service_id]}")
    if late:
        errors = sorted({task.error for task in engine.tasks() if task.service_id in late and task.error})
        words = say.text(" ({})", say.join("; ", map(say.quoted, errors))) if errors else ""
        services = ", ".join(sorted(names[service_id] for service_id in late))
        cause = say.text("the replacements of {} do not run after {:g} s{}", services, timeout, words)
        remedy = say.text("See docker service ps for these services, or increase {}", say.option("wait_timeout"))
        raise TimedOut("move tasks to other nodes before they stop", cause, remedy)


def _undo_other_drains(engine: Engine, leaving: t.Collection[str]) -> None:
    for service in engine.services():
        spec = service["Spec"]
        # The end of a placing would write the constraints back, and then no label would record them.
        if DRAINING in unreadable_labels(spec) or PLACING in overrides_of(spec):
            continue
        if drained_nodes(spec) not in ([], sorted(leaving)):
            _write(engine, service["ID"], without_draining)


def _on_nodes(tasks: t.Iterable[Task], service_ids: t.Container[str], nodes: t.Container[str]) -> list[Task]:
    """Return the tasks of these services that run on these nodes, and are not being shut down."""
    return [task for task in tasks if task.service_id in service_ids and task.node_id in nodes and is_active(task)]


def _cancel_replacements(engine: Engine, service_id: str) -> None:
    """Remove the replacements of a service that have not started, by excluding their nodes.

    Otherwise Swarm would keep them once the constraint is gone, and stop the tasks that run.
    """

    def unready() -> set[str]:
        tasks = engine.tasks(service_id=service_id)
        return {task.node_id for task in tasks if is_active(task) and task.state != "running" and task.node_id}

    nodes = unready()
    if nodes:
        _write(engine, service_id, lambda spec: with_draining(spec, nodes))
        watch(unready, lambda found: not found, first=nodes, timeout=_CANCEL_TIMEOUT, tolerate=ELECTION_ERRORS)


def _write(engine: Engine, service_id: str, change: t.Callable[[Json], dict[str, t.Any]]) -> str:
    """Change the spec of a service, and return its name."""
    before = engine.update_service(service_id, change, attempted=f"move tasks of service {service_id}")
    return str(before["Spec"]["Name"])
