# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the tasks of parked services on the nodes with their data, and give the services their own specs back.

Everything is derived from the swarm's labels, so any later run can finish what a killed one has begun.
"""

from __future__ import annotations

import dataclasses
import functools
import time
import typing as t

from ... import say
from ...encoding import Json
from ...engine.model import Node
from ...engine.services.host_storage import HostStorage
from ...engine.services.placement import REPLACED
from ...engine.services.previous_spec import forget_previous_spec
from ...engine.services.storage import Policy, bind_paths
from ...errors import ELECTION_ERRORS
from ...module import Host
from ...moment import moment_text
from ...results.unpark import ParkedReplica, UnparkResult
from ...wait import wait_for, watch
from ...workloads.overrides.hold_label import HOLD, Hold, with_hold
from ...workloads.overrides.parking_label import GATE, PARKED, Parking
from ...workloads.overrides.registry import without_readable
from ...workloads.parked_service import ParkedService, SlotState, SlotStatus
from ...workloads.workload import read_workloads
from ..hosts.read_storage import read_storage
from ..workloads.hold import REPORTED, release_leftovers

#: Seconds for a worker to find the managers. It took up to 25.
_RECONNECT = 40
#: Seconds in which Swarm drops the tasks of a removed node.
_STALE_TASK = 3


class Unpark:
    """Releases the parked services of this manager's swarm. `hosts` has the current storage of the other hosts."""

    def __init__(self, host: Host, policy: Policy, hosts: t.Iterable[HostStorage] = ()) -> None:
        self._host = host
        self._engine = host.engine
        self._policy = policy
        self._timeout = host.params["wait_timeout"]
        self._hosts = {storage.node_id: storage for storage in hosts}
        self._began = time.monotonic()
        self._ready_since: dict[str, float] = {}
        self._released: list[str] = []
        self._empty: dict[tuple[str, int], ParkedReplica] = {}
        self._changed = False

    def run(self) -> UnparkResult:
        """Start the tasks of parked services, release the services where that is safe, and return the result of swarm_unpark."""
        first = parked = self._read_with_retries()
        if not self._host.check:
            watch(self._advance, bool, first=False, timeout=self._timeout, tolerate=ELECTION_ERRORS)
            parked = self._read_with_retries()
        remaining = [service for service in parked if not self._release(service, is_last_chance=True)]
        has_labels = any(name.startswith((GATE, HOLD)) for node in self._engine.nodes() for name in node.labels)
        messages = []
        if not self._host.check:
            self._close_gates(remaining)
            messages = release_leftovers(self._engine, timeout=self._timeout)
        still_held = {
            service["Spec"]["Name"] for service in self._engine.services() if Hold.of(service["Spec"].get("Labels"))
        }
        if still_held:
            for message in messages:
                self._host.warn(message)
        wanted_tasks = {}
        for service in first:
            if service.parking.blocked:
                task_ids = [task.id for task in service.tasks if task.desired not in REPLACED]
                wanted_tasks[service.service["ID"]] = task_ids
        return UnparkResult(
            changed=self._changed or bool(messages),
            found=bool(first or has_labels or still_held),
            released=sorted(set(self._released) - still_held),
            started_empty=list(self._empty.values()),
            waiting=[_waiting(service, verdict) for service in remaining for verdict in service.unsettled],
            paths=bind_paths(service.service for service in first),
            wanted_tasks=wanted_tasks,
        )

    def start_ready_tasks(self) -> None:
        """Start the tasks that need no further node, without waiting for them or releasing anything."""
        self._open_gates(self._read_with_retries())

    def start_early(self) -> UnparkResult:
        """Start the services whose node and data are there. They stay parked, so that a failing task cannot move."""
        first = self._read_with_retries()

        def start() -> bool:
            parked = self._read()
            self._open_gates([service for service in parked if service.can_start_early])
            return not any(map(self._has_stale_task, parked))

        if not self._host.check:
            watch(start, bool, first=False, timeout=_STALE_TASK, tolerate=ELECTION_ERRORS)
        return UnparkResult(
            self._changed, found=bool(first), released=[], started_empty=[], waiting=[], paths=[], wanted_tasks={}
        )

    @staticmethod
    def _has_stale_task(service: ParkedService) -> bool:
        """Whether Swarm has yet to drop a task of a node that was just removed."""
        assigned = (task for task in service.tasks if task.node_id and task.desired not in REPLACED)
        return any(task.node_id not in service.workloads.nodes for task in assigned)

    @functools.cached_property
    def _here(self) -> HostStorage:
        return read_storage(self._host, bind_paths(self._engine.services()))

    def _read(self) -> list[ParkedService]:
        if not any(Parking.of(service["Spec"]) for service in self._engine.services()):
            return []
        workloads = read_workloads(self._engine, self._policy)
        hosts = {**self._hosts, self._here.node_id: self._here}
        awaited = {node.id for node in workloads.nodes.values() if node.id not in hosts and self._is_awaited(node)}
        found = ((service, Parking.of(service["Spec"])) for service in workloads.services)
        return [ParkedService(service, parking, workloads, hosts, awaited) for service, parking in found if parking]

    def _read_with_retries(self) -> list[ParkedService]:
        attempted = "read the parked services"
        return wait_for(
            self._read, lambda dummy: True, attempted=attempted, timeout=self._timeout, tolerate=ELECTION_ERRORS
        )

    def _is_awaited(self, node: Node) -> bool:
        """Whether to keep waiting for an uninspected node, because the managers' view of it may still be stale."""
        now = time.monotonic()
        if node.state == "ready":
            return now - self._ready_since.setdefault(node.id, now) < min(REPORTED, self._timeout / 2)
        return (node.role, node.state) == ("worker", "unknown") and now - self._began < _RECONNECT

    def _advance(self) -> bool:
        """Release the parked services that are ready, and open the gates of the others. Returns whether further waiting is useless."""
        parked = [service for service in self._read() if not self._release(service)]
        self._open_gates(parked)
        states = {verdict.state for service in parked for verdict in service.verdicts}
        return states.isdisjoint((SlotState.CHANGING, SlotState.STARTABLE))

    def _release(self, service: ParkedService, *, is_last_chance: bool = False) -> bool:
        """Give a parked service its own spec back if no task could start away from its data. Returns whether it was released."""
        hold = service.hold()
        obstacles = service.unsettled if hold is None else []
        if is_last_chance:
            obstacles = [verdict for verdict in obstacles if not self._may_leave(service, verdict)]
        if obstacles:
            return False
        for verdict in service.verdicts:
            is_unplaced = verdict.state is SlotState.NO_STANDBY and hold is None
            if verdict.is_empty or is_unplaced:
                self._note_empty(service, verdict)
        if not self._host.check:
            self._restore_spec(service, hold)
        self._released.append(service.name)
        self._changed = True
        return True

    def _restore_spec(self, parked: ParkedService, hold: Hold | None) -> None:
        """Give a parked service its own spec back, by a rollback unless the service has been updated since.

        An engine may add defaults to a spec that an older engine wrote. An update would then replace every task.
        """

        def change(spec: Json) -> dict[str, t.Any]:
            free = without_readable(spec, (PARKED, HOLD))
            return free if hold is None else with_hold(free, dataclasses.replace(hold, since=moment_text()))

        service = parked.service
        attempted = f"release service {parked.name}"
        if service.get("PreviousSpec") == change(service["Spec"]):
            self._engine.roll_back_service(service["ID"], attempted=attempted)
            return
        self._engine.update_service(service["ID"], change, attempted=attempted)
        if hold is None:  # else the release of the hold does it
            forget_previous_spec(self._engine, service["ID"], attempted=attempted)

    def _may_leave(self, service: ParkedService, verdict: SlotStatus) -> bool:
        """Whether a slot that has not started is left to Swarm. In check mode nothing has been started."""
        if verdict.state is SlotState.STARTABLE:
            return self._host.check or verdict.is_empty or not service.data(verdict.slot)
        return verdict.state is SlotState.NO_STANDBY and self._policy.allow_empty

    def _note_empty(self, service: ParkedService, verdict: SlotStatus) -> None:
        verb = "will be" if self._host.check else "was"
        message = f"{service.name}.{verdict.slot.number} {verb} released WITHOUT its data " + _where(service, verdict)
        self._empty[service.name, verdict.slot.number] = _replica(service, verdict, message)

    def _open_gates(self, parked: t.Sequence[ParkedService]) -> None:
        missing: dict[str, dict[str, str]] = {}
        for service in parked:
            for verdict in service.verdicts:
                if verdict.state is not SlotState.STARTABLE:
                    continue
                if verdict.is_empty:
                    self._note_empty(service, verdict)
                gate = verdict.slot.gate(service.service)
                for node_id in verdict.nodes:
                    if service.workloads.nodes[node_id].labels.get(gate) != verdict.slot.standby:
                        missing.setdefault(node_id, {})[gate] = verdict.slot.standby
        for node_id, gates in missing.items():
            self._relabel(node_id, add=gates, remove=())

    def _close_gates(self, parked: t.Sequence[ParkedService]) -> None:
        """Remove the gate labels of all services that are no longer parked."""
        in_use = {slot.gate(service.service) for service in parked for slot in service.parking.slots}
        for node in self._engine.nodes():
            unused = {name for name in node.labels if name.startswith(GATE)} - in_use
            if unused:
                self._relabel(node.id, add={}, remove=unused)

    def _relabel(self, node_id: str, *, add: t.Mapping[str, str], remove: t.Container[str]) -> None:
        def change(spec: Json) -> dict[str, t.Any]:
            kept = {name: value for name, value in (spec.get("Labels") or {}).items() if name not in remove}
            return {**spec, "Labels": {**kept, **add}}

        self._engine.update_node(node_id, change, attempted=f"change the labels of node {node_id}")
        self._changed = True


def _replica(service: ParkedService, verdict: SlotStatus, message: str) -> ParkedReplica:
    slot = verdict.slot
    data = list(map(str, service.data(slot)))
    return ParkedReplica(service=service.name, slot=slot.number, node=slot.hostname, data=data, message=message)


def _where(service: ParkedService, verdict: SlotStatus) -> str:
    data = ", ".join(map(str, service.data(verdict.slot)))
    return say.text("({} on {})", data or "last", say.node(verdict.slot.hostname))


def _waiting(service: ParkedService, verdict: SlotStatus) -> ParkedReplica:
    slot = verdict.slot
    where = _where(service, verdict)
    message = say.text("{}.{} {} stays parked: {}.", service.name, slot.number, where, verdict.reason)
    has_survived = any(service.workloads.nodes[key].state == "ready" for key in verdict.nodes)
    if service.data(slot) and verdict.state is SlotState.WAITING and not slot.outdated and not has_survived:
        command = say.command("docker node update --label-add {}={} NODE", slot.gate(service.service), slot.standby)
        message += say.text(" To start it on a node to which you have restored the data: {}", command)
    return _replica(service, verdict, message)
