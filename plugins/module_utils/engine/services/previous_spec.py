# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The spec that `docker service rollback` returns to: keep temporary changes out of it, and find what it lacks."""

from __future__ import annotations

import typing as t

from ...encoding import Json
from ..client import Engine
from .placement import is_active
from .running_tasks import update_state


def forget_previous_spec(engine: Engine, service_id: str, *, attempted: str) -> None:
    """Overwrite the previous spec of a service by writing the current one again, unless a task of it is waiting for a node.

    The scheduler never looks at a pending task again once its service has a newer spec version, and a write that changes
    nothing does not replace that task (moby/swarmkit manager/scheduler/scheduler.go, noSuitableNode()).
    """
    if all(task.node_id for task in engine.tasks(service_id=service_id) if is_active(task)):
        engine.update_service(service_id, dict, attempted=attempted)


def missing_references(engine: Engine, services: t.Iterable[Json]) -> dict[str, list[str]]:
    """Return by service ID the removed secrets and configs that a spec refers to, such as `secret db`.

    Swarm checks the references of each new spec, but not those of the previous one when it rolls back (moby/swarmkit
    manager/controlapi/service.go, UpdateService()). So the engine is asked only if a service was rolled back.
    """
    rolled_back = [service for service in services if update_state(service).startswith("rollback")]
    if not rolled_back:
        return {}
    existing = {found["ID"] for found in (*engine.secrets(), *engine.configs())}
    missing: dict[str, list[str]] = {}
    for service in rolled_back:
        container = service["Spec"]["TaskTemplate"].get("ContainerSpec") or {}
        for kind in ("Secret", "Config"):
            for reference in container.get(f"{kind}s") or ():
                if reference[f"{kind}ID"] not in existing:
                    missing.setdefault(service["ID"], []).append(f"{kind.lower()} {reference[f'{kind}Name']}")
    return missing
