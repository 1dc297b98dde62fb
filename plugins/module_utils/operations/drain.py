# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a drained node has to get rid of, whether another node may take it, and when that is done. Pure."""

from __future__ import annotations

import dataclasses
import math
import typing as t

from ..engine.model import Node, Task
from ..engine.placement import ENDED, REPLACED, Json, Place, may_run
from ..errors import Refused
from .move_first import can_move_first


@dataclasses.dataclass
class Gaps:
    """For how long services have no task that runs, as far as somebody looks.

    Attributes:
        known: IDs of the services that had one.
        seconds: By service ID.
    """

    known: frozenset[str]
    seconds: dict[str, float] = dataclasses.field(default_factory=dict)
    _last: float = math.inf

    def look(self, tasks: t.Iterable[Task], now: float) -> None:
        for service_id in self.known - _running(tasks):
            self.seconds[service_id] = self.seconds.get(service_id, 0.0) + now - min(self._last, now)
        self._last = now


def _running(tasks: t.Iterable[Task]) -> frozenset[str]:
    """IDs of services that run, without jobs, which come to an end."""
    return frozenset(task.service_id for task in tasks if task.state == "running" and task.desired != "complete")


@dataclasses.dataclass(frozen=True)
class Load:
    """What a node has to get rid of.

    Attributes:
        services: Names by service ID of the services that have tasks on it.
        movable: Service IDs and slots of the tasks that go to another node. Those of global services only stop.
        stranded: Service IDs of movable tasks that no other node may take.
        leaving: IDs of the node, and of those that should not take anything.
        first: Service IDs of tasks whose replacements can run before they stop.
        gaps: What it costs the services.
    """

    node: Node
    services: t.Mapping[str, str]
    movable: frozenset[tuple[str, int]]
    stranded: frozenset[str]
    leaving: frozenset[str]
    first: frozenset[str]
    gaps: Gaps

    def as_dict(self) -> dict[str, t.Any]:
        """What the modules return of it."""
        kinds = {"services": self.services, "moved_first": self.first, "stranded": self.stranded}
        gaps = {name: self.gaps.seconds.get(service_id) for service_id, name in self.services.items()}
        interrupted = [{"name": name, "seconds": round(gap, 1)} for name, gap in sorted(gaps.items()) if gap]
        return {**{kind: self.names(service_ids) for kind, service_ids in kinds.items()}, "interrupted": interrupted}

    def names(self, service_ids: t.Iterable[str]) -> list[str]:
        return sorted(self.services[service_id] for service_id in service_ids)


def load_of(
    node: Node,
    *,
    places: t.Sequence[Place],
    services: t.Sequence[Json],
    tasks: t.Sequence[Task],
    avoid: t.Iterable[str],
) -> Load:
    """Find out what a node has to get rid of, and what of it no other node may take.

    Nodes whose ID or host name is to be avoided should not take anything.
    """
    here = _alive(tasks, node)
    specs: dict[str, Json] = {service["ID"]: service["Spec"] for service in services}
    movable = frozenset((task.service_id, task.slot) for task in here if task.slot and task.desired not in REPLACED)
    takers = [place for place in places if {node.id, *avoid}.isdisjoint((place.node.id, place.node.hostname))]
    leaving = {node.id, *(place.node.id for place in places)} - {place.node.id for place in takers}
    movers = [service for service in services if any(service["ID"] == service_id for service_id, dummy in movable)]
    return Load(
        node,
        services={task.service_id: specs.get(task.service_id, {}).get("Name") or task.service_id for task in here},
        movable=movable,
        stranded=frozenset(
            service_id
            for service_id in {service_id for service_id, dummy in movable}
            if not any(may_run(place, specs.get(service_id, {}).get("TaskTemplate") or {}) for place in takers)
        ),
        leaving=frozenset(leaving),
        first=frozenset(service["ID"] for service in movers if can_move_first(service, leaving, takers, tasks)),
        gaps=Gaps(_running(tasks)),
    )


def _alive(tasks: t.Iterable[Task], node: Node) -> list[Task]:
    """Tasks of services that have not ended on a node. A task without service is a plain container in a network."""
    return [task for task in tasks if task.node_id == node.id and task.service_id and task.state not in ENDED]


def require_room(load: Load, *, allowed_by: str = "allow_stranded") -> None:
    """Refuse to drain a node when a service has nowhere to go, but for the option that allows it."""
    if load.stranded:
        names = load.names(load.stranded)
        raise Refused(
            f"drain {load.node.name}",
            f"{len(names)} service(s) have tasks there that no other node may take: {', '.join(names)}; a node may when "
            "it is ready and active, is not to be drained as well, and meets the placement constraints",
            f"Make another node active, change the constraints, or set {allowed_by} to stop these tasks all the same",
            services=names,
        )


def undrained(load: Load, tasks: t.Sequence[Task]) -> list[str]:
    """Say what keeps a node from being drained: tasks of it that go on, and tasks that do not run elsewhere yet.

    The tasks of a node that is down are replaced elsewhere, but nobody hears that they have stopped. A slot without a
    task that should run is one that the service has given up. Stranded services are not waited for.
    """
    alive = [task.service_id for task in _alive(tasks, load.node)] if load.node.state == "ready" else []
    reasons = [
        f"{alive.count(service_id)} task(s) of {load.services.get(service_id, service_id)} have not stopped"
        for service_id in sorted(set(alive))
    ]
    heirs: dict[tuple[str, int], list[Task]] = {}
    for task in tasks:
        slot = (task.service_id, task.slot)
        if slot in load.movable and task.node_id != load.node.id and task.desired not in REPLACED:
            heirs.setdefault(slot, []).append(task)
    for service_id in sorted(load.services.keys() - load.stranded):
        waiting = [
            task
            for slot, found in heirs.items()
            if slot[0] == service_id and not any(task.state in ("running", "complete") for task in found)
            for task in found
        ]
        if waiting:
            errors = "; ".join(sorted({task.error for task in waiting if task.error}))
            words = f" ({errors})" if errors else ""
            reasons.append(f"{len(waiting)} task(s) of {load.services[service_id]} do not run elsewhere yet{words}")
    return reasons
