# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Work out what happens to the applications if engines stop or tasks move. Pure; every operation asks impact_of()."""

from __future__ import annotations

import collections
import dataclasses
import enum
import functools
import typing as t

from .. import say
from ..encoding import Json
from ..engine.model import Node, Task, is_job
from ..engine.services.activity import Activity
from ..engine.services.placement import capacity_by_node, may_run, most_per_node, qualifies
from ..engine.services.purpose import is_declared_job, is_labelled_one_shot
from ..engine.services.storage import LocalData, is_anonymous, mounts_of
from ..errors import Refused
from .overrides.hold_label import HOLD, Hold
from .overrides.parking_label import PARKED
from .overrides.placing_label import PLACING
from .overrides.registry import unreadable_labels, without_readable
from .workload import Workloads

#: States of a service update that has come to its end.
_UPDATE_ENDED = ("", "completed", "rollback_completed")


class Event(enum.Enum):
    """An operation on nodes, such as a restart or a drain."""

    RESTART = "restart"  #: their engines stop and start again, or they leave and join again
    MAINTAIN = "maintain"  #: they are drained, their engines may stop, and they return
    DRAIN = "drain"  #: they are drained or removed for good
    RECREATE = "recreate"  #: their tasks are replaced, and the scheduler chooses among all nodes

    @property
    def returns(self) -> bool:
        """Whether the nodes are only temporarily away, so that a task can wait for its node."""
        return self in (Event.RESTART, Event.MAINTAIN)

    @property
    def drains(self) -> bool:
        return self in (Event.MAINTAIN, Event.DRAIN)


class Fate(enum.Enum):
    """What becomes of the tasks of one service on one node."""

    MOVES = "moves"  #: they stop, and start wherever there is room
    MOVES_FIRST = "moves_first"  #: their replacements run before they stop
    STOPS = "stops"  #: they belong to the node, because the service is global
    STRANDED = "stranded"  #: no other node may take them
    KEPT = "kept"  #: a hold lets them wait for the node with their data
    LEAVES_DATA = "leaves_data"  #: they may start on a node without their data


@dataclasses.dataclass(frozen=True)
class Effect:
    """What an event does to one service on one node."""

    service_id: str
    service: str
    node_id: str
    node: str
    tasks: tuple[Task, ...]
    data: tuple[LocalData, ...]
    fate: Fate
    is_job: bool  #: whether it has a job mode, or is another job that this drain waits for
    has_taker: bool  #: whether another node may take the tasks now, or is left to a global service
    is_outage: bool  #: whether no task of the service runs meanwhile
    may_stay_dead: bool  #: whether the restart policy may keep Swarm from replacing the tasks
    anonymous: tuple[str, ...]  #: targets of volumes that are new for each task
    obstacle: str = ""  #: why a hold cannot keep the tasks
    hold: Hold | None = None  #: the hold that keeps them on the node; its start time is empty
    is_broken: bool = False  #: whether the service was failing or had never started, with no task that works
    lost: tuple[str, ...] = ()  #: those of `anonymous` whose content matters

    @property
    def interrupts(self) -> bool:
        """Whether users may notice this effect. Stopping one of several stateless replicas does not count."""
        return not self.is_broken and (self.is_outage or self.is_job or bool(self.data or self.anonymous))

    @property
    def where(self) -> str:
        """A clause for messages that says which volumes the service has on which node."""
        return f"service {self.service} has {', '.join(map(str, self.data))} on " + say.node(self.node)

    @property
    def loss(self) -> str:
        """A clause for messages that says which anonymous volumes the service has written to, on which node."""
        volume = f"an anonymous volume at {', '.join(self.lost)}"
        return f"service {self.service} has written to {volume} on " + say.node(self.node)


@dataclasses.dataclass(frozen=True)
class ClosedPort:
    """A published port that refuses connections on one node during an event."""

    node: str
    service: str
    name: str  #: such as `8080/tcp`

    def __str__(self) -> str:
        return f"{self.name} ({self.service})"


@dataclasses.dataclass(frozen=True)
class Impact:
    """What an event does to the applications."""

    event: Event
    effects: tuple[Effect, ...]
    containers: tuple[tuple[str, str], ...]  #: host name and name of each standalone container that stops
    allow_empty: bool
    ports: tuple[ClosedPort, ...] = ()

    def with_fate(self, *fates: Fate) -> list[Effect]:
        return [effect for effect in self.effects if effect.fate in fates]

    @property
    def stranded(self) -> list[Effect]:
        """The services whose tasks a drain stops without a replacement on another node."""
        stopped = (effect for effect in self.effects if not effect.is_job and (effect.hold or not effect.has_taker))
        return [effect for effect in stopped if not (effect.is_broken and self.event.returns)]

    @property
    def interrupted(self) -> list[str]:
        """Names of the services and standalone containers whose users may notice."""
        services = sorted({effect.service for effect in self.effects if effect.interrupts})
        return [*services, *(f"container {name}" for dummy, name in self.containers)]

    @property
    def disturbance(self) -> tuple[int, int, int, int]:
        """A key that sorts the least harmful impact first."""
        with_data = sum(bool(effect.data) for effect in self.effects)
        tasks = sum(len(effect.tasks) for effect in self.effects)
        return len(self.with_fate(Fate.LEAVES_DATA)), with_data, len(self.interrupted) + len(self.ports), tasks

    def refusal(self, attempted: str, *, prefix: str = "", move_option: str = "") -> Refused | None:
        """Return the error for tasks that would start without their data. Planners give the prefix `swarm_` of the variables."""
        leaving = self.with_fate(Fate.LEAVES_DATA)
        if self.allow_empty or not leaving:
            return None
        causes = [effect.where + (say.text(" ({})", effect.obstacle) if effect.obstacle else "") for effect in leaving]
        move = "Run quorate.swarm.move_data"
        if move_option:
            move = say.text("Add {} to move the data first", say.options({move_option: "true"}))
        lists = say.join(" or ", (say.option(f"{prefix}{kind}_volumes") for kind in ("disposable", "shared")))
        allow = say.switch(f"{prefix}allow_empty_volumes", "=true")
        return Refused(
            attempted,
            "tasks would start on another node without their data: " + say.join("; ", causes),
            say.text("{}, list the volumes in {}, or {}", move, lists, allow),
            services=sorted({effect.service for effect in leaving}),
        )

    def require_data_stays(self, attempted: str, *, prefix: str = "", move_option: str = "") -> None:
        """Refuse if tasks would start on another node without their data."""
        refusal = self.refusal(attempted, prefix=prefix, move_option=move_option)
        if refusal is not None:
            raise refusal

    def loss_refusal(self, attempted: str, *, prefix: str = "") -> Refused | None:
        """Return the error for tasks that would lose the content of an anonymous volume, which neither a hold nor a move keeps."""
        losing = [effect for effect in self.effects if effect.lost]
        if self.allow_empty or not losing:
            return None
        entries = sorted({f"{effect.service}:{target}" for effect in losing for target in effect.lost})
        return Refused(
            attempted,
            "new tasks would start with empty volumes: " + say.join("; ", (effect.loss for effect in losing)),
            "Copy the files into a named volume, and mount it at that path. "
            f"If they may be lost, add {','.join(entries)} to " + say.option(f"{prefix}disposable_volumes"),
            services=sorted({effect.service for effect in losing}),
        )

    def require_no_loss(self, attempted: str, *, prefix: str = "") -> None:
        """Refuse if tasks would lose the content of an anonymous volume."""
        refusal = self.loss_refusal(attempted, prefix=prefix)
        if refusal is not None:
            raise refusal

    def emptied_volumes(self) -> list[str]:
        """Name the anonymous volumes that will start empty, as lines of a plan that does not show lines()."""
        targets = {(effect.service, target) for effect in self.effects for target in effect.anonymous}
        return [
            f"the anonymous volume of service {name} at {target} will start empty" for name, target in sorted(targets)
        ]

    def require_takers(self, attempted: str, *, allowed_by: str, move_option: str = "") -> None:
        """Refuse a drain that would stop tasks which no other node can run. Only a role passes `move_option`."""
        names = sorted({effect.service for effect in self.stranded})
        if not names:
            return
        allow = "add " + say.options({allowed_by: "true"}) if move_option else say.switch(allowed_by)
        remedy = say.text("Make another node active, change the constraints, or {} to stop these tasks anyway", allow)
        if move_option and any(effect.data for effect in self.stranded):
            remedy += say.text(". To move services with their data, add {}", say.options({move_option: "true"}))
        raise Refused(
            attempted,
            f"{len(names)} service(s) have tasks there that no other node can run: {', '.join(names)}; a task can move only if it has no local data, and "
            "another node is ready and active, will not be drained too, meets the placement constraints, and is below the "
            "limit of replicas per node",
            remedy,
            services=names,
        )

    def with_idle_nodes(self, node_ids: t.Container[str]) -> Impact:
        """Return the impact if these nodes run nothing any more: nothing stops there, but their data still matters."""
        effects = [
            effect
            for effect in self.effects
            if effect.node_id not in node_ids or effect.fate in (Fate.KEPT, Fate.LEAVES_DATA)
        ]
        return dataclasses.replace(self, effects=tuple(effects))

    def without_targets(self, targets: t.Mapping[str, t.Container[str]]) -> Impact:
        """Return the impact without the anonymous volumes at these paths, which are given by service name."""
        effects = []
        for effect in self.effects:
            omitted = targets.get(effect.service, ())
            anonymous = tuple(target for target in effect.anonymous if target not in omitted)
            lost = tuple(target for target in effect.lost if target not in omitted)
            effects.append(dataclasses.replace(effect, anonymous=anonymous, lost=lost))
        return dataclasses.replace(self, effects=tuple(effects))

    def lines(self) -> list[str]:
        """Describe the impact as lines of a plan. Services with the same outcome on a node share a line, and so do such nodes."""
        names: dict[tuple[str, str], list[str]] = collections.defaultdict(list)
        for effect in self.effects:
            names[effect.node, _outcome(effect, self.event)].append(effect.service)
        for node, name in self.containers:
            names[node, "will stop with the engine and be started again"].append(f"container {name}")
        in_order = sorted(names.items(), key=lambda item: item[0][0])
        nodes: dict[str, list[str]] = collections.defaultdict(list)
        for (node, outcome), same in in_order:
            nodes[f"{', '.join(same)} {outcome}"].append(node)
        ports: dict[str, list[str]] = collections.defaultdict(list)
        for port in dict.fromkeys(self.ports):  # a former node may have the same host name
            ports[port.node].append(str(port))
        until = "until the node is back" if self.event.returns else "here"
        for node, closed in sorted(ports.items()):
            nodes[f"published port{'s' if len(closed) > 1 else ''} {', '.join(closed)} will close {until}"].append(node)
        return [say.text("{}: {}", say.nodes(alike), sentence) for sentence, alike in nodes.items()]


def impact_of(
    workloads: Workloads,
    node_ids: t.Collection[str],
    event: Event,
    *,
    avoid: t.Collection[str] = (),
    service_ids: t.Container[str] | None = None,
) -> Impact:
    """Work out what happens to the applications when an event hits some nodes at the same time.

    Args:
        workloads: What runs in the swarm.
        node_ids: The nodes.
        event: What is done to them.
        avoid: IDs of further nodes that cannot be counted on, because they are drained as well.
        service_ids: The services that it hits, if not all.
    """
    away = frozenset((*node_ids, *avoid))
    effects: list[Effect] = []
    ports: list[ClosedPort] = []
    for service in sorted(workloads.services, key=lambda service: service["Spec"]["Name"]):
        if service_ids is None or service["ID"] in service_ids:
            hit = {task.node_id for task in workloads.active_tasks[service["ID"]]}.intersection(node_ids)
            own = [_ServiceOnNode(workloads, service, node_id, away, event).effect() for node_id in sorted(hit)]
            if hit and event.returns and workloads.activity(service).is_idle:
                # Nothing stops, but its next task may start on another node if the restart delay ends meanwhile.
                if not is_declared_job(service["Spec"]):
                    effects += [effect for effect in own if effect.fate in (Fate.KEPT, Fate.LEAVES_DATA)]
                continue
            effects += own
            ports += _closed_ports(workloads, service, hit, stopping=node_ids if event.returns else ())
    stopping = sorted(node_ids) if event.returns else ()
    containers = [(workloads.hostname(node), name) for node in stopping for name in workloads.containers.get(node, ())]
    return Impact(event, tuple(effects), tuple(containers), workloads.policy.allow_empty, tuple(ports))


def impact_of_stop(workloads: Workloads, names: t.Container[str]) -> Impact:
    """Work out what happens when all tasks of the named services end, on whichever node."""
    service_ids = {service["ID"] for service in workloads.services if service["Spec"]["Name"] in names}
    return impact_of(workloads, workloads.nodes, Event.DRAIN, service_ids=service_ids)


def _closed_ports(
    workloads: Workloads, service: Json, hit: t.Collection[str], *, stopping: t.Collection[str]
) -> t.Iterator[ClosedPort]:
    """Yield the ports of a service that close when its tasks stop on the nodes `hit`, and the engines of `stopping` stop.

    Every engine listens on a port in ingress mode, also on a drained node. A port in host mode belongs to the task.
    """
    if not workloads.active_tasks[service["ID"]]:
        return
    # Only the endpoint has the numbers that Swarm has chosen.
    published = (service.get("Endpoint") or {}).get("Ports") or (service["Spec"].get("EndpointSpec") or {}).get("Ports")
    for port in published or ():
        number = port.get("PublishedPort") or f"for {port.get('TargetPort')}"
        name = f"{number}/{port.get('Protocol') or 'tcp'}"
        closing = hit if port.get("PublishMode") == "host" else stopping
        for node_id in sorted(closing):
            if node_id in workloads.nodes and workloads.nodes[node_id].state != "down":
                yield ClosedPort(workloads.hostname(node_id), service["Spec"]["Name"], name)


def unpinned(workloads: Workloads) -> list[Effect]:
    """Find the tasks that Swarm would start without their data if their node failed. Declared jobs are left out."""
    servers = {service["ID"] for service in workloads.services if not is_declared_job(service["Spec"])}
    impacts = (impact_of(workloads, [node_id], Event.DRAIN, service_ids=servers) for node_id in workloads.nodes)
    return [effect for impact in impacts for effect in impact.with_fate(Fate.LEAVES_DATA)]


def evicted_services(workloads: Workloads, changed: Node) -> set[str]:
    """Return the IDs of the services whose tasks Swarm takes off a node that gets this role and these labels. Held ones stay."""
    after = [place.with_node(changed) for place in workloads.places if place.node.id == changed.id]
    evicted = set()
    for service in workloads.services:
        spec = service["Spec"]
        for constraint in (spec["TaskTemplate"].get("Placement") or {}).get("Constraints") or ():
            is_met = all(place.meets(constraint) for place in after)
            if not is_met and not Hold.of(spec.get("Labels")):
                evicted.add(service["ID"])
    return evicted


class _ServiceOnNode:
    """Works out what an event does to one service on one of the affected nodes."""

    def __init__(self, workloads: Workloads, service: Json, node_id: str, away: frozenset[str], event: Event) -> None:
        self.workloads = workloads
        self.service = service
        self.node_id = node_id
        self.away = away
        self.event = event
        self.labels = service["Spec"].get("Labels") or {}
        self.spec = without_readable(service["Spec"], [HOLD])
        self.unreadable = unreadable_labels(service["Spec"])
        self.template = self.spec["TaskTemplate"]
        self.is_job = is_job(self.spec)
        self.mode = next(iter(self.spec.get("Mode") or ()), "Replicated")
        self.update = (service.get("UpdateStatus") or {}).get("State") or ""
        self.all_tasks = workloads.active_tasks[service["ID"]]
        self.tasks = tuple(task for task in self.all_tasks if task.node_id == node_id)
        self.counts = collections.Counter(task.node_id for task in self.all_tasks)
        self.data = tuple(sorted({data for task in self.tasks for data in workloads.data_of(service, task)}))
        self.activity = workloads.activity(service)

    @functools.cached_property
    def _is_broken(self) -> bool:
        if self.activity not in (Activity.FAILING, Activity.NEVER_STARTED):
            return False
        # The only task of a failing service may be running between two crashes.
        return len(self.all_tasks) == 1 or all(task.state != "running" for task in self.all_tasks)

    def effect(self) -> Effect:
        fate = self._fate()
        restart = self.template.get("RestartPolicy") or {}
        is_restarted = restart.get("Condition", "any") == "any" and not restart.get("MaxAttempts")
        is_parked = PARKED in self.labels  # an update would destroy its standby tasks
        goes_on = any(task.state == "running" and task.node_id not in self.away for task in self.all_tasks)
        is_unawaited = self._is_broken or self.workloads.runs_to_completion(self.service)
        is_awaited_one_shot = self.event.drains and is_labelled_one_shot(self.spec) and not self._is_broken
        counts_as_job = self.is_job or is_awaited_one_shot
        # A job or a crashing service gets new volumes all the time. Rebalancing is optional, so it spares caches too.
        tasks = () if is_unawaited else self.tasks
        written = [volume for task in tasks for volume in self.workloads.anonymous_volumes_of(self.service, task)]
        lost = {volume.target for volume in written if not volume.is_cache or self.event is Event.RECREATE}
        in_spec = {mount.get("Target") or "" for mount in mounts_of(self.spec) if is_anonymous(mount)}
        return Effect(
            service_id=self.service["ID"],
            service=self.spec["Name"],
            node_id=self.node_id,
            node=self.workloads.hostname(self.node_id),
            tasks=self.tasks,
            data=self.data,
            fate=fate,
            is_job=counts_as_job,
            has_taker=self._keeps_a_node() if fate is Fate.STOPS else fate is not Fate.STRANDED and self._has_taker(),
            is_outage=not goes_on and fate is not Fate.MOVES_FIRST,
            may_stay_dead=not (counts_as_job or is_restarted or is_parked),
            anonymous=tuple(sorted(in_spec.union(volume.target for volume in written))),
            obstacle=self._obstacle() if fate is Fate.LEAVES_DATA and self.event.returns else "",
            hold=dataclasses.replace(self._hold(), unawaited=is_unawaited) if fate is Fate.KEPT else None,
            is_broken=self._is_broken,
            lost=tuple(sorted(lost)),
        )

    def _fate(self) -> Fate:
        if self.mode.startswith("Global"):
            return Fate.STOPS
        if self.data:
            if not self._other_candidates():
                return Fate.STRANDED
            return Fate.KEPT if self.event.returns and not self._obstacle() else Fate.LEAVES_DATA
        if self.event is Event.RECREATE:
            return Fate.MOVES
        if not self._has_taker():
            return Fate.STRANDED
        return Fate.MOVES_FIRST if self.event.drains and self._can_move_first() else Fate.MOVES

    def _keeps_a_node(self) -> bool:
        """Whether a global service is left with a node. A paused node keeps the task that it has."""
        for place in self.workloads.places:
            node = place.node
            keeps_task = self.counts[node.id] and node.state != "down" and node.availability != "drain"
            if node.id not in self.away and (keeps_task or may_run(place, self.template)):
                return True
        return False

    def _has_taker(self) -> bool:
        """Whether the other nodes may take all these tasks, within the service's limit per node."""
        others = (place for place in self.workloads.places if place.node.id not in self.away)
        most = most_per_node(self.spec)
        missing = len(self.tasks)
        for place in others:
            if may_run(place, self.template):
                missing -= max(0, most - self.counts[place.node.id])
                if missing <= 0:
                    return True
        return False

    def _other_candidates(self) -> list[str]:
        """Return the IDs of the other nodes that could get these tasks. A down or drained node may return at any time."""
        others = [place for place in self.workloads.places if place.node.id != self.node_id]
        qualified = sorted(place.node.id for place in others if qualifies(place, self.template))
        return [node for node in qualified if node in self.away or self.counts[node] < most_per_node(self.spec)]

    def _can_move_first(self) -> bool:
        """Whether the service allows a task to run twice for a moment, and the other nodes have room for that."""
        order = (self.spec.get("UpdateConfig") or {}).get("Order")
        if self.mode != "Replicated" or order != "start-first" or self.update not in _UPDATE_ENDED:
            return False
        if self._is_broken or self.workloads.runs_to_completion(self.service):  # no replacement would keep running
            return False
        if PLACING in self.labels or self.unreadable:
            return False
        leaving = [task for task in self.all_tasks if task.node_id in self.away]
        if any(self.workloads.data_of(self.service, task) for task in leaving):
            return False
        takers = [place for place in self.workloads.places if place.node.id not in self.away]
        room = capacity_by_node(self.service, takers, self.workloads.tasks)
        return sum(max(0, most - self.counts[node]) for node, most in room.items()) >= len(leaving)

    def _obstacle(self) -> str:
        """Say why no hold can keep the tasks on their node; empty when one can.

        Swarm places all slots of a service by the same rules, so a hold must leave this node as the only one with room.
        """
        held = Hold.of(self.labels)
        node = self.workloads.nodes.get(self.node_id)
        others = {other: count for other, count in self.counts.items() if other != self.node_id}
        if HOLD in self.unreadable:
            return f"its label {HOLD} is unreadable"
        if held is not None and held.node == self.node_id:
            return ""
        if held is not None and (held.move or any(task.id in held.tasks for task in self.all_tasks)):
            return "another run holds it on " + say.node(self.workloads.hostname(held.node))
        if self.is_job:
            return "a change to its placement would run the job again"
        if self.update not in _UPDATE_ENDED:
            return f"its update is not finished: {self.update.replace('_', ' ')}"
        if node is not None and node.availability != "active":
            return f"the availability of the node is {node.availability}, so it takes no task back"
        if set(self.workloads.abandoned_on(self.service)) - {self.node_id}:
            return "its task on another node has ended, and a hold would start that without its data"
        if "" in others and (len(others) > 1 or held is not None):
            return "another task of it is waiting for a node"
        if self.away.intersection(others):
            return "its tasks on several nodes stop at once"
        if any(count < len(self.tasks) for other, count in others.items() if other):
            return "another node has fewer of its tasks, and would take one"
        return ""

    def _hold(self) -> Hold:
        ids = tuple(task.id for task in self.tasks)
        slots = tuple(task.slot for task in self.tasks)
        if set(self.counts) <= {self.node_id, ""}:
            return Hold(self.node_id, "", ids, slots, constraints=(f"node.id=={self.node_id}",))
        excluded = tuple(f"node.id!={node}" for node in self._other_candidates() if not self.counts[node])
        return Hold(self.node_id, "", ids, slots, constraints=excluded, max_replicas=len(self.tasks))


def _outcome(effect: Effect, event: Event) -> str:
    """Say what will happen to the tasks of an effect, as the rest of a sentence about the service."""
    data = ", ".join(map(str, effect.data))
    stops = "will be down" if effect.is_outage else "will stop here"
    waits = f"{stops} until the node is back" if event.returns else stops
    if effect.fate is Fate.LEAVES_DATA:
        return f"may start on another node WITHOUT its data ({data})"
    if effect.is_job:
        if not event.drains:
            return "(running job) will be interrupted"
        if any(task.is_job for task in effect.tasks):
            return "(running job) will be waited for, because a drain does not stop it"
        return "(running job) will be waited for, or stopped if you allow an outage or stranded tasks"
    text = {
        Fate.KEPT: f"{waits}, held on its data ({data})",
        Fate.STRANDED: f"{waits}; no other node qualifies",
        Fate.STOPS: f"(global) {waits}",
        Fate.MOVES_FIRST: "will start on another node before stopping here",
        Fate.MOVES: f"{stops} and {'move to another node' if event.drains else 'restart on any node'}",
    }[effect.fate]
    if effect.anonymous:
        text += f"; the anonymous volume at {', '.join(effect.anonymous)} will start empty"
    return text
