# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry out what bring_back or replay has planned: create objects, update services, and verify the result."""

from __future__ import annotations

import dataclasses
import typing as t

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import Task
from ...engine.services.activity import activity_of
from ...engine.services.creation import VXLAN_IDS, body_of, differences, id_of, name_of, with_ids
from ...engine.services.placement import ENDED
from ...engine.services.running_tasks import has_all_tasks, update_state
from ...engine.services.task_errors import show_tasks
from ...errors import EngineError, SwarmError, TimedOut, Unsettled, UpdateFailed
from ...raft.past import KINDS
from ...results.bring_back import ObjectOutcome
from ...wait import wait_for, watch
from ...workloads.overrides.placing_label import confined
from ...workloads.task_placement import TaskPlacement
from ..workloads.placer import Placer, write_spec
from .former_swarm import read_objects

#: Seconds for the leader to allocate a network, which takes it one raft write.
_ALLOCATION = 30
#: Seconds for it to begin a rolling update. It begins none where the tasks already match the spec.
_UPDATE_START = 5


@dataclasses.dataclass
class ObjectChange:
    """An object to create, or a service to update.

    Attributes:
        former_id: The ID by which the bodies of other changes refer to it.
        body: The request body. For a secret, it contains the value.
        now: The service as it is now; empty for what is created.
        replaces_tasks: Whether the update replaces the tasks that the service has.
        is_stuck: Whether the service should get tasks now and cannot, which fails the run at its end.
        placement: Where the tasks of a service have to start.
    """

    entry: ObjectOutcome
    former_id: str
    body: Json = dataclasses.field(repr=False)
    now: Json = dataclasses.field(default_factory=dict, repr=False)
    registry_login: str = dataclasses.field(default="", repr=False)
    replaces_tasks: bool = False
    is_stuck: bool = False
    placement: TaskPlacement = dataclasses.field(default_factory=TaskPlacement)


def differences_from(kind: str, wanted: Json, found: Json) -> list[str]:
    """Return the fields in which an object of the swarm differs from a body, apart from the value of a secret or config."""
    actual = body_of(
        kind,
        found,
        has_address_ranges=bool((wanted.get("IPAM") or {}).get("Config")),
        has_vxlan_ids=VXLAN_IDS in (wanted.get("Options") or {}),
    )
    return [path for path in differences(wanted, actual) if path != "Data"]


def _has_failed(service: Json) -> bool:
    return update_state(service).startswith(("paused", "rollback"))


def stop_services(engine: Engine, specs: t.Mapping[str, Json], timeout: int) -> None:
    """Give services these specs without tasks, by ID, and wait until their tasks have ended and their ports are free."""
    for service_id, spec in specs.items():
        write_spec(engine, service_id, spec)

    def remaining() -> list[str]:
        found = []
        for service_id, spec in specs.items():
            tasks = [task for task in engine.tasks(service_id=service_id) if task.node_id and task.state not in ENDED]
            found += [f"a task of {spec['Name']} is {task.state}" for task in tasks]
            ports = (engine.service(service_id).get("Endpoint") or {}).get("Ports") or ()
            if len(ports) > len((spec.get("EndpointSpec") or {}).get("Ports") or ()):
                found.append(f"{spec['Name']} still has its ports")
        return found

    names = [spec["Name"] for spec in specs.values()]
    wait_for(
        remaining,
        lambda found: not found,
        attempted=f"stop {', '.join(names)}",
        timeout=timeout,
        tolerate=(Unsettled,),
        remedy=say.text("No service was started. See {}", show_tasks(*names)),
    )


class Recreation:
    """Applies changes in their order, and records the outcome in their entries.

    Args:
        ids: The current ID for each former one. Those of created objects are added.
        timeout: Seconds for each wait.
    """

    def __init__(self, engine: Engine, ids: dict[str, str], timeout: int) -> None:
        self._engine = engine
        self._ids = ids
        self._timeout = timeout
        self._placers: dict[str, Placer] = {}
        self._failures: list[SwarmError] = []

    def apply(self, changes: t.Sequence[ObjectChange]) -> None:
        """Create, update and verify the objects. Raises SwarmError if one cannot be created, or a service that should run does not."""
        for change in changes:
            if change.now:
                self._update(change)
            else:
                self._create(change)
            if change.entry.created is False:
                change.entry.created = True
            change.entry.differences = []
        started = {
            self._ids[change.former_id]: change
            for change in changes
            if change.entry.kind == "services" and not change.entry.held and not change.entry.cannot_run
        }
        for service_id, change in list(started.items()):
            if change.placement.slots:
                spec = with_ids(change.body, self._ids)
                self._placers[service_id] = Placer(
                    self._engine, service_id, spec, change.placement.slots, self._timeout
                )
                if not self._attempt(self._placers[service_id].start):
                    del started[service_id]
        self._attempt(lambda: self._wait(started))
        self._compare(changes)
        if len(self._failures) == 1:
            raise self._failures[0]
        if self._failures:
            raise UpdateFailed("start all services", say.join(" ", map(str, self._failures)))

    def _attempt(self, step: t.Callable[[], None]) -> bool:
        """Run a step whose failure must not keep other services from starting. Returns whether it succeeded."""
        try:
            step()
        except (TimedOut, UpdateFailed) as error:
            self._failures.append(error)
            return False
        return True

    def _first_body(self, change: ObjectChange) -> Json:
        """Return the body that first creates or updates an object. A service whose tasks will be placed gets no new task yet."""
        body = with_ids(change.body, self._ids)
        placement = change.placement
        if not placement.slots:
            return body
        return confined(body, placement.slots, placement.kept, [node.id for node in self._engine.nodes()])

    def _create(self, change: ObjectChange) -> None:
        made = self._engine.create(change.entry.kind, self._first_body(change), registry_login=change.registry_login)
        self._ids[change.former_id] = made
        if change.entry.kind == "networks":
            self._require_allocated(made, change.entry.name)

    def _update(self, change: ObjectChange) -> None:
        self._ids[change.former_id] = id_of(change.now)
        write_spec(self._engine, id_of(change.now), self._first_body(change), registry_login=change.registry_login)
        if change.replaces_tasks and not change.placement.slots and change.now["ServiceStatus"]["RunningTasks"]:
            # Until the leader begins the rolling update, the old tasks would pass for the new ones.
            watch(lambda: update_state(self._engine.service(id_of(change.now))), bool, first="", timeout=_UPDATE_START)

    def _require_allocated(self, network_id: str, name: str) -> None:
        """Verify that the leader has allocated a new network.

        The engine accepts a network before the leader allocates it. One that fails there stays without a driver.
        """
        attempted = f"create the network {name}"
        path = f"/networks/{network_id}"

        def driver() -> str:
            return str(self._engine.call("GET", path, attempted=attempted, params={"scope": "swarm"})["Driver"])

        if not watch(driver, bool, first="", timeout=min(self._timeout, _ALLOCATION), tolerate=(Unsettled,)):
            self._engine.call("DELETE", path, attempted=f"remove the unallocated network {name}")
            raise EngineError(
                attempted,
                "the swarm did not allocate it, so it was removed again",
                "Its subnet or VXLAN ID may be taken, the address pool used up, or its driver missing: "
                "see journalctl -u docker on the leader",
            )

    def _wait(self, started: t.Mapping[str, ObjectChange]) -> None:
        """Wait until these services run, and then give those that were placed their final specs."""
        waiting = dict.fromkeys(started, "the swarm did not answer")

        def look() -> list[str]:
            tasks = self._engine.tasks()
            for service in self._engine.services():
                service_id = service["ID"]
                if service_id not in started:
                    continue
                own = [task for task in tasks if task.service_id == service_id]
                is_excused = started[service_id].entry.was_failing or activity_of(service["Spec"], own).is_idle
                if is_excused or _has_failed(service) or has_all_tasks(service, own):
                    waiting.pop(service_id, None)
                else:
                    waiting[service_id] = self._describe_tasks(service, own)
            return list(waiting.values())

        command = show_tasks(*(change.entry.name for change in started.values()))
        try:
            wait_for(
                look,
                lambda found: not found,
                attempted="start the tasks of the services",
                timeout=self._timeout,
                tolerate=(Unsettled,),
                remedy=say.text("All objects exist. To see what keeps the tasks from running, run: {}", command),
            )
        finally:
            for service_id, placer in self._placers.items():
                if service_id in started and service_id not in waiting:
                    self._attempt(placer.finish)

    def _describe_tasks(self, service: Json, tasks: t.Iterable[Task]) -> str:
        """Say how many tasks of a service run, and the error of the last one that failed."""
        status = service["ServiceStatus"]
        failed = [task for task in tasks if task.error]
        error = say.quoted(max(failed, key=lambda task: task.created).error) if failed else "none has failed"
        text = f"{name_of(service)}: {status['RunningTasks']} of {status['DesiredTasks']} tasks run, " + error
        if service["ID"] in self._placers:
            return text + "; it stays confined to the nodes with its data until the next run"
        return text

    def _compare(self, changes: t.Iterable[ObjectChange]) -> None:
        live = read_objects(self._engine)
        by_id = {id_of(found): found for kind in KINDS for found in live[kind]}
        for change in changes:
            entry = change.entry
            found = by_id.get(self._ids[change.former_id])
            if found is None:
                entry.created = False
                self._failures.append(
                    EngineError(f"create {entry.name}", "it was removed during this run", "Run again")
                )
                continue
            entry.differences = differences_from(entry.kind, with_ids(change.body, self._ids), found)
            if _has_failed(found):
                cause = say.quoted(found["UpdateStatus"].get("Message") or update_state(found))
                remedy = say.text("See {}", show_tasks(entry.name))
                self._failures.append(UpdateFailed(f"update the service {entry.name}", cause, remedy))
