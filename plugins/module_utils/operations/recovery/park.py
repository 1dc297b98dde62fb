# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Park services in a raft store before a new cluster is forced on it, so that no task starts away from its data.

A hold (hold.py) needs a working API and one absent node. Here there is no API, and any node may be gone. So new tasks of
a service with local data are blocked, and each slot gets a standby task that unpark.py can start on a node of its choice.
docs/development/mechanisms.md explains it.
"""

from __future__ import annotations

import dataclasses
import functools
import secrets
import string
import time
import typing as t

from ... import say
from ...encoding import Json
from ...engine.model import Task, is_job
from ...engine.services.activity import Activity
from ...engine.services.host_storage import HostStorage
from ...engine.services.placement import ENDED, REPLACED, SchedulerNode, constraints_of, qualifies
from ...engine.services.purpose import JOB, Purpose, purpose_of, restart_condition
from ...engine.services.running_tasks import by_position, by_service, has_unfinished_update, is_restarted
from ...engine.services.storage import Policy, local_data, mounts_of, rendered
from ...moment import moment
from ...raft import edits
from ...raft.protobuf import Region
from ...raft.update_config import with_update_config
from ...raft.workloads import (
    StoredWorkloads,
    api_node,
    api_service,
    api_task,
    has_container,
    has_other_placement,
    has_other_spec,
    is_plugin,
)
from ...workloads.archived_servers import clean_exits
from ...workloads.current_copy import TaskRun
from ...workloads.data_location import DataLocator
from ...workloads.finished_jobs import global_reruns
from ...workloads.impact import Event, Impact, impact_of
from ...workloads.node_constraints import NodeReference, constraint_changes, is_pin, with_node
from ...workloads.node_map import Machine, successor_of
from ...workloads.overrides.hold_label import HOLD, Hold, replaced_settings
from ...workloads.overrides.parking_label import NO_PLATFORM, PARKED, ParkedSlot, Parking
from ...workloads.overrides.registry import without_readable
from ...workloads.overrides.spec_edits import placement_of, with_constraints
from ...workloads.workload import Workloads
from .renaming import Renaming

_REASON = "parked after a forced new cluster; the playbook quorate.swarm.bring_nodes_back releases it"


class ParkingPlan:
    """Which services of a store are parked, and where the data of each slot is. It does no I/O.

    Args:
        stored: The objects of the store.
        policy: What the user has declared about storage.
        node_id: The node that this host will be.
        here: The volumes and containers of this host.
        hosts: Those of the other hosts.
        hostnames: New host names for nodes that other hosts replace, by node ID.
        starts_exited_servers: Whether the known servers that had exited with status 0 get new tasks.
        barred: IDs of the nodes whose certificate will be refused, so that they cannot reconnect.
    """

    def __init__(
        self,
        stored: StoredWorkloads,
        policy: Policy,
        *,
        node_id: str,
        here: HostStorage,
        hosts: t.Sequence[HostStorage],
        hostnames: t.Mapping[str, str] | None = None,
        starts_exited_servers: bool = False,
        barred: t.Container[str] = (),
    ) -> None:
        self._barred = barred
        self._starts_exited_servers = starts_exited_servers
        self._renaming = Renaming.of(stored, hostnames or {})
        self._node_id = node_id
        self._here = here
        self._hosts = [here, *hosts]
        self._load(self._renaming.stored, policy)
        self._pin_lines: list[str] = []
        if carried := self._carry_pins():
            self._load(dataclasses.replace(self._stored, services={**self._stored.services, **carried}), policy)

    def _load(self, stored: StoredWorkloads, policy: Policy) -> None:
        self._stored = stored
        self._services = {
            key: api_service(service) for key, service in stored.services.items() if not is_plugin(service)
        }
        self._workloads = Workloads(
            [
                {**service, "Spec": without_readable(service["Spec"], (PARKED, HOLD))}
                for service in self._services.values()
            ],
            [Task.from_api(api_task(task)) for task in stored.tasks.values()],
            [SchedulerNode.from_api(api_node(node)) for node in stored.nodes.values()],
            policy,
            containers={
                **{host.node_id: host.containers for host in self._hosts[1:]},
                self._node_id: self._here.containers,
            },
            shared={host.node_id: host.shared for host in self._hosts},
        )
        self._tasks = by_service(self._workloads.tasks)

    def _carry_pins(self) -> dict[str, Region]:
        """Plan new pins for the services that have moved with their data since the store was written. Returns those services by ID."""
        carried = {}
        for service in filter(self._may_park, self._workloads.services):
            before = constraints_of(service["Spec"])
            if not any(map(is_pin, before)) or not (slot := self._moved_slot(service)):
                continue
            changes = {constraint: self._pin_to(slot, constraint) for constraint in before if is_pin(constraint)}
            stored = self._stored.services[service["ID"]]
            spec = self._services[service["ID"]]["Spec"]
            placement = {
                **placement_of(spec),
                "Constraints": [changes.get(constraint, constraint) for constraint in constraints_of(spec)],
            }
            changed = edits.changed_spec(stored, labels=spec["Labels"], placement=placement)
            carried[service["ID"]] = Region.of(edits.with_spec(stored, changed))
            self._pin_lines += constraint_changes(spec["Name"], changes.items())
        return carried

    def _moved_slot(self, service: Json) -> ParkedSlot | None:
        """Return the first slot of a service if all its data is on a host where the raft store records none of its tasks."""
        unpinned = with_constraints(
            service["Spec"], [constraint for constraint in constraints_of(service["Spec"]) if not is_pin(constraint)]
        )
        slots = self._slots({**service, "Spec": unpinned})
        tasks = self._workloads.active_tasks[service["ID"]]
        before = {self._workloads.hostname(task.node_id) for task in tasks}
        hostnames = {slot.hostname for slot in slots}
        hosts = [host for host in self._hosts if hostnames == {host.hostname}]
        if not hosts or not tasks or hosts[-1].hostname in before:
            return None
        pinned_at = max(moment(task.created) for task in tasks)
        return slots[0] if all(self._arrival(service, slot, hosts[-1]) > pinned_at for slot in slots) else None

    def _arrival(self, service: Json, slot: ParkedSlot, host: HostStorage) -> int:
        """Return when a host last started a slot or received its current data; 0 if the host lacks that data."""
        data = slot.data(service, self._workloads.policy)
        if not self._data(service, slot) or not host.has(data):
            return 0
        chosen = (copy.chosen for copy in map(host.copy_of, data) if copy)
        return max([*chosen, *(container.created for container in host.containers_of(service["ID"], slot.number))])

    def _pin_to(self, slot: ParkedSlot, pin: str) -> str:
        """Return the constraint that pins a service to a host.

        A node that the store lacks will join with a new ID, so only its host name can be used.
        """
        if NodeReference.of(pin).hostname:
            return with_node(pin, slot.hostname)
        return with_node(pin, slot.node) if slot.node in self._workloads.nodes else f"node.hostname=={slot.hostname}"

    def _may_park(self, service: Json) -> bool:
        spec = service["Spec"]
        return "Replicated" in spec["Mode"] and PARKED not in spec["Labels"] and not self._is_left_to_end(service)

    def _is_marked(self, service: Json) -> bool:
        return not {PARKED, HOLD}.isdisjoint(self._services[service["ID"]]["Spec"]["Labels"])

    def _is_left_to_end(self, service: Json) -> bool:
        """Whether a service is a running job that Swarm never restarts. It may have finished since, so it gets no standby task."""
        spec = service["Spec"]
        tasks = self._workloads.active_tasks[service["ID"]]
        runs_once = (
            "Replicated" in spec["Mode"] and purpose_of(spec) is Purpose.JOB and restart_condition(spec) == "none"
        )
        return runs_once and {task.state for task in tasks} == {"running"} and not self._is_marked(service)

    def _exited(self, service: Json) -> list[Task]:
        """Return the tasks of a server that exited with status 0 and will be started again by this restore."""
        return clean_exits(service["Spec"], self._tasks[service["ID"]]) if self._starts_exited_servers else []

    def _stays_exited(self, service: Json) -> bool:
        """Whether a restore leaves down a replicated service that only resembles a server."""
        is_candidate = self._starts_exited_servers and "Replicated" in service["Spec"]["Mode"]
        return is_candidate and not self._is_marked(service) and self._workloads.may_have_finished(service)

    @functools.cached_property
    def _exited_global_services(self) -> list[Json]:
        return [
            service
            for service in self._workloads.services
            if "Global" in service["Spec"]["Mode"] and self._exited(service)
        ]

    def _is_unawaited(self, service: Json) -> bool:
        if self._is_marked(service):  # the operation has stopped its tasks
            spec = self._services[service["ID"]]["Spec"]
            earlier = Parking.of(spec) or Hold.of(spec["Labels"])
            return earlier is not None and earlier.unawaited
        if self._exited(service):
            return False
        # The last task of a node that is down still counts as running, so a service that only waits for it is not broken.
        placed = by_position(task for task in self._tasks[service["ID"]] if task.node_id and task.desired != "remove")
        latest = [*self._workloads.active_tasks[service["ID"]], *(history[0] for history in placed)]
        is_down = all(task.state != "running" for task in latest)
        is_broken = is_down and self._workloads.activity(service) in (Activity.FAILING, Activity.NEVER_STARTED)
        return is_broken or self._workloads.runs_to_completion(service)

    def _is_periodic(self, service: Json) -> bool:
        """Whether a service uses its restart delay to run periodically."""
        return self._workloads.runs_to_completion(service) and is_restarted(service["Spec"], "complete")

    @functools.cached_property
    def parked(self) -> list[tuple[Json, Parking]]:
        """The services to park, each with its spec as the user wrote it, and its parking."""
        # Any node may have restarted, or may run other tasks than the store lists.
        effects = impact_of(self._workloads, list(self._workloads.nodes), Event.RESTART).effects
        may_stay_dead = {effect.service_id for effect in effects if effect.may_stay_dead}
        found = []
        for service in sorted(self._workloads.services, key=lambda service: service["Spec"]["Name"]):
            if not self._may_park(service):
                continue
            slots = self._slots(service)
            blocked = any(self._data(service, slot) for slot in slots)
            # Releasing a service would resume its paused update.
            lacks_successor = service["ID"] in may_stay_dead or bool(self._exited(service))
            needs_standby = lacks_successor and not any(slot.outdated for slot in slots)
            if blocked or self._is_marked(service) or needs_standby:
                placement = service["Spec"]["TaskTemplate"].get("Placement") or {}
                platforms = tuple(placement.get("Platforms", ()))
                found.append((service, Parking(slots, blocked, platforms, self._is_unawaited(service))))
        return found

    @functools.cached_property
    def _jobs(self) -> list[tuple[Json, ParkedSlot]]:
        """The running tasks of replicated jobs with local data. Jobs are not parked: a release would run them again."""
        found = []
        for service in self._workloads.services:
            if "ReplicatedJob" not in service["Spec"]["Mode"]:
                continue
            for task in self._workloads.active_tasks[service["ID"]]:
                slot = dataclasses.replace(self._slot(service, task.slot), task=task.id)
                found.append((service, slot))
        return [(service, slot) for service, slot in found if self._data(service, slot)]

    def _is_pinned(self, service: Json, slot: ParkedSlot) -> bool:
        """Whether a job's task is known to be interrupted, and so is replaced by a task that is pinned to its node."""
        if self._workloads.policy.allow_empty and not self._is_data_seen(service, slot):
            return False
        node = self._workloads.nodes.get(slot.node)
        host = next((host for host in self._hosts if host.hostname == slot.hostname), None)
        has_stopped = host is not None and not any(
            container.running for container in host.containers_of(service["ID"], slot.number)
        )
        return has_stopped or slot.node in self._barred or (node is not None and node.role == "manager")

    @functools.cached_property
    def impact(self) -> Impact:
        """What the restart of all managers does to the services whose tasks are not blocked, and to all open ports."""
        managers = [node.id for node in self._workloads.nodes.values() if node.role == "manager"]
        blocked = {service["ID"] for service, parking in self.parked if parking.blocked}
        blocked.update(service["ID"] for service, dummy in self._jobs)
        blocked.update(service["ID"] for service in self._workloads.services if self._is_left_to_end(service))
        impact = impact_of(self._workloads, managers, Event.RESTART, service_ids=self._services.keys() - blocked)
        running = [host.node_id for host in self._hosts if host.node_id in managers]
        return dataclasses.replace(impact, ports=impact_of(self._workloads, running, Event.RESTART).ports)

    @property
    def global_impact(self) -> Impact:
        """The part of the impact on global services, which cannot be parked."""
        effects = [
            effect for effect in self.impact.effects if "Global" in self._services[effect.service_id]["Spec"]["Mode"]
        ]
        return dataclasses.replace(self.impact, effects=tuple(effects))

    @property
    def guarded_mounts(self) -> dict[str, bool]:
        """Whether all tasks of a mount wait until its data is there, by mount source. Per-task templates stay unexpanded."""
        blocked = set()
        for service, parking in self.parked:
            if parking.blocked and all(slot.hostname for slot in parking.slots):
                blocked.add(service["ID"])
        found: dict[str, bool] = {}
        for service in self._workloads.services:
            spec = service["Spec"]
            local = {data.source for data in local_data(spec, self._workloads.policy)}
            for mount in mounts_of(spec):
                if not mount.get("Source"):
                    continue
                source = rendered(mount["Source"], {"Service.Name": spec["Name"]})
                is_guarded = service["ID"] in blocked and source in local
                found[source] = found.get(source, True) and is_guarded
        return found

    def lines(self) -> list[str]:
        """Return the plan's lines on what the forced new cluster will do to the applications."""
        idle = self._workloads.nodes.keys() - {host.node_id for host in self._hosts}
        lines = [*self._renaming.lines, *self._pin_lines, *self.impact.with_idle_nodes(idle).lines()]
        here = [host for host in self._hosts if host.hostname == self._here.hostname]  # also as it is about to be
        for effect in self.global_impact.effects:
            if effect.node_id == self._node_id and not any(host.has(effect.data) for host in here):
                node = say.node(self._here.hostname)
                lines.append(say.text("Global {}; its task on {} will start WITHOUT that data", effect.where, node))
        for service, parking in self.parked:
            lines += [self._describe_slot(service, slot) for slot in parking.slots if self._data(service, slot)]
        lines += self.left_data()
        for service in (*(service for service, dummy in self.parked), *self._exited_global_services):
            if self._exited(service):
                lines.append(
                    f"{service['Spec']['Name']} had exited with status 0, and will be started again, because it looks like "
                    f"a server. A job needs the label {JOB}=true"
                )
        for service in filter(self._stays_exited, self._workloads.services):
            lines.append(
                say.warning(
                    f"{service['Spec']['Name']} had exited with status 0, and will not be started, because it may be a "
                    "finished job. The check of the applications will print the command that starts it"
                )
            )
        return [*lines, *(self._describe_job(service, slot) for service, slot in self._jobs), *self._job_lines()]

    def staying(self) -> dict[str, str]:
        """Return the plan's line for each task that stays with its data, by task name."""
        return {
            f"{service['Spec']['Name']}.{slot.number}": self._describe_slot(service, slot)
            for service, parking in self.parked
            for slot in parking.slots
            if self._data(service, slot) and self._is_data_seen(service, slot) and self._ran_last(service, slot)
        }

    def data_on(self, node_id: str) -> list[str]:
        """Name the local data that services have on a node."""
        found = []
        for service, parking in self.parked:
            for slot in parking.slots:
                if slot.node == node_id and (data := self._data(service, slot)):
                    found.append(f"{data} of {service['Spec']['Name']}")
        parked = {service["ID"] for service, dummy in self.parked}
        for service in self._workloads.services:
            for task in self._workloads.active_tasks[service["ID"]]:
                if task.node_id == node_id and service["ID"] not in parked:
                    found += [f"{data} of {service['Spec']['Name']}" for data in self._workloads.data_of(service, task)]
        return sorted(set(found))

    def left_data(self) -> list[str]:
        """Return a warning for each task that returns to its data, and leaves newer writes behind on another node."""
        lines = []
        for service, parking in self.parked:
            for slot in parking.slots:
                last = self._slot(service, slot.number)
                if last.node != slot.node:
                    line = f"{service['Spec']['Name']}.{slot.number} last ran on " + say.node(last.hostname)
                    line += f". Its newer writes stay there ({self._data(service, last)}), and are not in its data on "
                    lines.append(say.warning(line + say.node(slot.hostname) + f" ({self._data(service, slot)})"))
        return lines

    def _job_lines(self) -> t.Iterator[str]:
        """Yield the plan's lines on jobs that may run again, or will not finish their run."""
        staying = {host.node_id for host in self._hosts}.intersection(
            node.id for node in self._workloads.nodes.values() if node.role == "worker"
        )
        yield from global_reruns(self._workloads, self._workloads.nodes.keys() - staying - {self._node_id})
        described = {service["ID"] for service, dummy in self._jobs}
        for service in self._workloads.services:
            spec = service["Spec"]
            name = service["Spec"]["Name"]
            if service["ID"] in described or self._workloads.activity(service) is not Activity.RUNNING:
                continue
            if self._is_left_to_end(service):
                yield say.text("job {} was running, and will not be started again. To run it: {}", name, _rerun(name))
            elif is_job(spec) or (purpose_of(spec) is not Purpose.SERVER and not is_restarted(spec, "complete")):
                yield f"{name} was running, and may run again even if it has finished since"
        for service, parking in self.parked:
            if parking.unawaited and self._is_periodic(service):
                yield f"periodic job {service['Spec']['Name']} will next run after its full restart delay"

    def _aligned_tasks(self) -> t.Iterator[bytes]:
        """Yield the raft entries that keep an idle job from running again after a change of its placement."""
        for service in self._workloads.services:
            is_idle = self._workloads.activity(service).is_idle or self._workloads.may_have_finished(service)
            if self._is_marked(service) or not is_idle:
                continue
            stored = self._stored.services[service["ID"]]
            completed = (self._stored.tasks[task.id] for task in self._tasks[service["ID"]] if task.state == "complete")
            yield from (edits.align_task(task, stored) for task in completed if has_other_placement(task, stored))

    def _forgotten_tasks(self) -> t.Iterator[bytes]:
        """Yield the raft entries that restart exited global servers: Swarm gives a new task to a node without task history."""
        for service in self._exited_global_services:
            nodes = {task.node_id for task in self._exited(service)}
            for task in self._tasks[service["ID"]]:
                if task.node_id in nodes:
                    yield edits.remove_task(self._stored.tasks[task.id])

    def entries(self) -> list[bytes]:
        """Return the log entries that park the services."""
        entries = [*self._renaming.entries, *self._aligned_tasks(), *self._forgotten_tasks()]
        entries += [entry for service, parking in self.parked for entry in self._entries(service, parking)]
        for service, slot in self._jobs:
            if self._is_pinned(service, slot):
                node = (
                    "lost"
                    if slot.replaced and not self._here.has(slot.data(service, self._workloads.policy))
                    else slot.node
                )
                entries += [
                    edits.remove_task(self._stored.tasks[slot.task]),
                    self._task(service, slot, f"node.id=={node}"),
                ]
        return entries

    def _task(self, service: Json, slot: ParkedSlot, constraint: str, *, is_delayed: bool = False) -> bytes:
        """Return the raft entry that creates a standby task for a slot, with one more constraint than its service has."""
        stored = self._stored.services[service["ID"]]
        cluster = next(iter(self._stored.clusters.values()))
        own = service["Spec"]["TaskTemplate"].get("Placement") or {}
        placement = {**own, "Constraints": [*own.get("Constraints", ()), constraint]}
        return edits.create_task(
            stored,
            cluster,
            task_id=slot.standby,
            slot=slot.number,
            labels=service["Spec"]["Labels"],
            placement=placement,
            now=int(time.time()),
            is_delayed=is_delayed,
        )

    def _entries(self, service: Json, parking: Parking) -> t.Iterator[bytes]:
        stored = self._stored.services[service["ID"]]
        now = int(time.time())
        labels = {**service["Spec"]["Labels"], PARKED: parking.label()}
        own = service["Spec"]["TaskTemplate"].get("Placement") or {}
        placement = {**own, "Platforms": [{"OS": NO_PLATFORM}]} if parking.blocked else own
        parked = edits.changed_spec(stored, labels=labels, placement=placement)
        free = edits.changed_spec(stored, labels=service["Spec"]["Labels"], placement=own)
        replaced = replaced_settings(self._services[service["ID"]]["Spec"])
        if "UpdateConfig" in replaced:  # the parking takes the place of a hold
            parked, free = (with_update_config(spec, replaced["UpdateConfig"]) for spec in (parked, free))
        is_updating = any(slot.outdated for slot in parking.slots)  # the user may still want to roll that back
        yield edits.pause_service(stored, parked, previous=None if is_updating else free, reason=_REASON, now=now)
        homes = {slot.number: slot.node for slot in parking.slots}
        for task in self._workloads.active_tasks[service["ID"]]:
            if task.state != "running" or task.node_id != homes[task.slot]:  # it could start anywhere, or has moved
                yield edits.remove_task(self._stored.tasks[task.id])
        for slot in parking.slots:
            yield self._task(
                service,
                slot,
                f"node.labels.{slot.gate(service)}=={slot.standby}",
                is_delayed=parking.unawaited and self._is_periodic(service),
            )

    def _slot(self, service: Json, number: int) -> ParkedSlot:
        """Find where a slot ran last. The hosts may know of a newer task than the store does."""
        started = [task for task in self._tasks[service["ID"]] if task.slot == number and self._has_run(task)]
        last = max(started, key=lambda task: (task.desired not in REPLACED, task.created), default=None)
        slot = dataclasses.replace(self._stored_slot(service, number, last), standby=_new_id())
        newer = []
        for host in self._hosts:
            for container in host.containers_of(service["ID"], number):
                if last is None or container.task == last.id or container.created > moment(last.created):
                    newer.append((container.running, container.created, host.hostname, container.node))
        if newer:
            hostname, node = max(newer)[2:]
            slot = dataclasses.replace(slot, node=node, hostname=hostname, replaced=False)
        if slot.node == self._node_id != self._here.node_id and not self._here.containers_of(service["ID"], number):
            slot = dataclasses.replace(slot, replaced=True)
        return slot

    def _slots(self, service: Json) -> tuple[ParkedSlot, ...]:
        """Return the slots of a service, each with the node to start on. A slot that stopped away from its data returns to the data."""
        wanted = [task for task in self._tasks[service["ID"]] if task.desired not in REPLACED]
        numbers = sorted({task.slot for task in (*wanted, *self._exited(service))})
        slots = [self._slot(service, number) for number in numbers]
        located = self._locator.of_runs(service, {slot.number: self._runs(service, slot) for slot in slots})
        places = {place.node.id: place for place in self._workloads.places}
        for position, slot in enumerate(slots):
            found = located.get(slot.number)
            if found is None or not found.can_return or self._may_survive(service, slot):
                continue
            if qualifies(places[found.home], service["Spec"]["TaskTemplate"]):
                hostname = self._workloads.hostname(found.home)
                is_replaced = found.home == self._node_id != self._here.node_id
                slots[position] = dataclasses.replace(slot, node=found.home, hostname=hostname, replaced=is_replaced)
        return tuple(slots)

    def _runs(self, service: Json, slot: ParkedSlot) -> list[TaskRun]:
        """Return the history of a slot in the store, and the node on which a host has run it since."""
        own = [task for task in self._tasks[service["ID"]] if task.slot == slot.number and self._has_run(task)]
        runs = [self._locator.run_of(task) for task in sorted(own, key=lambda task: task.created)]
        if not runs or runs[-1].node_id != slot.node:
            runs.append(TaskRun(slot.node, int(time.time())))
        return [run for run in runs if run.node_id in self._workloads.nodes]

    def _may_survive(self, service: Json, slot: ParkedSlot) -> bool:
        """Whether the task of a slot may survive the recovery. A task on a manager stops with its engine."""
        node = self._workloads.nodes.get(slot.node)
        host = self._host_of.get(slot.node)
        if node is not None and node.role == "manager":
            return False
        return host is None or any(container.running for container in host.containers_of(service["ID"], slot.number))

    @functools.cached_property
    def _host_of(self) -> dict[str, HostStorage]:
        """The inspected host that is, or will replace, each node of the store. Of two reports of a host, the later counts."""
        hosts = {Machine(host.node_id, host.hostname): host for host in self._hosts}
        found = {key: successor_of(Machine.of(node), hosts) for key, node in self._workloads.nodes.items()}
        return {self._node_id: self._here, **{key: hosts[machine] for key, machine in found.items() if machine}}

    @functools.cached_property
    def _locator(self) -> DataLocator:
        return DataLocator(self._workloads, self._host_of)

    def _stored_slot(self, service: Json, number: int, last: Task | None) -> ParkedSlot:
        """Return a slot with the node that the raft store has for it. An earlier parking or hold may know more than the task history."""
        spec = self._services[service["ID"]]["Spec"]
        parking = Parking.of(spec)
        held = Hold.of(spec["Labels"])
        earlier = next((slot for slot in parking.slots if slot.number == number), None) if parking else None
        if earlier is not None and (last is None or last.id != earlier.standby):
            return earlier
        if last is None:
            node = held.node if held is not None and number in held.slots else ""
            return ParkedSlot(number, "", node=node, hostname=self._workloads.hostname(node))
        is_updating = has_unfinished_update(service)
        outdated = is_updating and has_other_spec(self._stored.tasks[last.id], self._stored.services[service["ID"]])
        return ParkedSlot(number, "", last.id, last.node_id, self._workloads.hostname(last.node_id), outdated=outdated)

    def _has_run(self, task: Task) -> bool:
        if task.state in ("running", "complete"):
            return True
        return task.state in ENDED and has_container(self._stored.tasks[task.id])

    def _data(self, service: Json, slot: ParkedSlot) -> str:
        """Name the local data of a slot. A lost node is assumed to have had the shared storage of this host."""
        policy = self._workloads.policy
        shared = self._workloads.shared.get(slot.node, self._here.shared)
        return ", ".join(map(str, slot.data(service, dataclasses.replace(policy, shared=(*policy.shared, *shared)))))

    def _is_data_seen(self, service: Json, slot: ParkedSlot) -> bool:
        candidates = [host for host in self._hosts if host.hostname == slot.hostname]
        if slot.node == self._node_id:
            candidates.append(self._here)
        data = slot.data(service, self._workloads.policy)
        return any(host.containers_of(service["ID"], slot.number) or host.has(data) for host in candidates)

    def _ran_last(self, service: Json, slot: ParkedSlot) -> bool:
        """Whether a slot ran last on the node that has its data."""
        return self._slot(service, slot.number).node == slot.node

    def _describe_job(self, service: Json, slot: ParkedSlot) -> str:
        name = service["Spec"]["Name"]
        data = self._data(service, slot)
        subject = say.node(slot.hostname) + f": {name} (running job) will run again"
        if not self._is_pinned(service, slot):
            return subject + f" WITHOUT its data ({data}) if that node does not reconnect"
        pinned = f"only on that node, and stay pending if the node or its data ({data}) is lost"
        return say.text("{} {}; {} runs it on any node, WITHOUT that data", subject, pinned, _rerun(name))

    def _describe_slot(self, service: Json, slot: ParkedSlot) -> str:
        policy = self._workloads.policy
        data = self._data(service, slot)
        subject = say.node(slot.hostname) + f": {service['Spec']['Name']}.{slot.number}"
        if self._is_data_seen(service, slot):
            verb = "stay with" if self._ran_last(service, slot) else "return to"
            return subject + f" will {verb} its data ({data})"
        if policy.allow_empty:
            return subject + f" will start WITHOUT its data ({data}) unless that node returns with it"
        pending = f" will stay pending unless that node returns with its data ({data})"
        return subject + pending + "; swarm_allow_empty_volumes=true starts it without"


def _rerun(service: str) -> str:
    return say.command("docker service update --force {}", service)


def _new_id() -> str:
    return "".join(secrets.choice(string.ascii_lowercase + string.digits) for dummy in range(25))
