# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what each slot of a parked service needs before the service can be released. Pure."""

from __future__ import annotations

import collections
import dataclasses
import enum
import functools
import typing as t

from .. import say
from ..encoding import Json
from ..engine.model import Node, Task
from ..engine.services.host_storage import HostStorage
from ..engine.services.placement import ENDED, REPLACED, constraints_of, eligible_nodes
from ..engine.services.purpose import restart_condition
from ..engine.services.storage import LocalData
from .node_map import Machine, successor_of
from .overrides.hold_label import HOLD, Hold
from .overrides.parking_label import GATE, ParkedSlot, Parking, without_parking
from .overrides.registry import unreadable_labels
from .workload import Workloads


class SlotState(enum.Enum):
    """How far a parked slot is from being released."""

    SETTLED = "settled"  #: it runs, or may be left to Swarm
    CHANGING = "changing"  #: it will be in another state soon
    STARTABLE = "startable"  #: its standby task may start
    NO_STANDBY = "no standby"  #: its node is ready, but its standby task has failed or was removed by an update
    WAITING = "waiting"  #: it needs a node or a decision


@dataclasses.dataclass(frozen=True)
class SlotStatus:
    """The state of one parked slot, with the reason and the nodes on which it may start."""

    slot: ParkedSlot
    state: SlotState
    reason: str = ""  #: why it is not settled
    nodes: tuple[str, ...] = ()  #: IDs of the nodes on which it runs or may start, or of the one with its data
    is_empty: bool = False  #: whether it starts without its data


def survives_early_start(spec: Json, parking: Parking) -> bool:
    """Whether a parked service recovers if its tasks fail because the services that they need are not running yet.

    Swarm must replace the tasks, and all must belong on one node, because the release can then hold them there.
    """
    policy = spec["TaskTemplate"].get("RestartPolicy") or {}
    is_replaced = restart_condition(spec) != "none" and not policy.get("MaxAttempts")
    has_one_node = len({slot.node for slot in parking.slots}) == 1
    return parking.blocked and not parking.unawaited and is_replaced and has_one_node


@dataclasses.dataclass(frozen=True)
class ParkedService:
    """Decides the state of each slot of a parked service, from the swarm and its hosts at one moment."""

    service: Json
    parking: Parking
    workloads: Workloads
    hosts: t.Mapping[str, HostStorage]  #: by node ID
    #: IDs of nodes that were not inspected, and may yet connect or report that a task has ended.
    awaited: t.Container[str] = ()

    @property
    def name(self) -> str:
        return str(self.service["Spec"]["Name"])

    @functools.cached_property
    def tasks(self) -> list[Task]:
        return [task for task in self.workloads.tasks if task.service_id == self.service["ID"]]

    @functools.cached_property
    def verdicts(self) -> list[SlotStatus]:
        return [self._judge(slot) for slot in self.parking.slots]

    @property
    def unsettled(self) -> list[SlotStatus]:
        return [verdict for verdict in self.verdicts if verdict.state is not SlotState.SETTLED]

    def data(self, slot: ParkedSlot) -> tuple[LocalData, ...]:
        return slot.data(self.service, self.workloads.policy) if self.parking.blocked else ()

    @property
    def can_start_early(self) -> bool:
        """Whether the service can start on its data while other nodes are still missing."""
        if not survives_early_start(self.service["Spec"], self.parking):
            return False
        if any(verdict.state is not SlotState.STARTABLE or verdict.is_empty for verdict in self.verdicts):
            return False
        homes = {node for verdict in self.verdicts for node in verdict.nodes}
        return len(homes) == 1 and all(map(self.data, self.parking.slots))

    def hold(self) -> Hold | None:
        """Return a hold that starts the remaining slots without standby tasks, if all belong on one node and only it has room."""
        homes = {node for verdict in self.unsettled for node in verdict.nodes}
        if {verdict.state for verdict in self.unsettled} != {SlotState.NO_STANDBY} or len(homes) != 1:
            return None
        if not all(verdict.nodes for verdict in self.verdicts) or HOLD in unreadable_labels(self.service["Spec"]):
            return None
        home = homes.pop()
        slots = tuple(verdict.slot.number for verdict in self.unsettled)
        counts = collections.Counter(verdict.nodes[0] for verdict in self.verdicts)
        if len(counts) == 1:
            return Hold(home, "", slots=slots, constraints=(f"node.id=={home}",), unawaited=self.parking.unawaited)
        if counts[home] > min(counts.values()):
            return None
        others = tuple(f"node.id!={node}" for node in sorted(self.workloads.nodes) if node not in counts)
        return Hold(
            home, "", slots=slots, constraints=others, max_replicas=counts[home], unawaited=self.parking.unawaited
        )

    def _judge(self, slot: ParkedSlot) -> SlotStatus:
        wanted = [task for task in self.tasks if task.slot == slot.number and task.desired not in REPLACED]
        assigned = next((task for task in wanted if task.node_id), None)
        if assigned is not None:
            return self._judge_task(slot, assigned)
        if not wanted or (not self.parking.blocked and any(task.id != slot.standby for task in wanted)):
            return SlotStatus(slot, SlotState.SETTLED)  # scaled down, or replaced by Swarm
        standby = next((task for task in wanted if task.id == slot.standby), None)
        if not self.data(slot):
            return self._anywhere(slot, standby)
        if slot.node in self.awaited:
            return SlotStatus(slot, SlotState.CHANGING, say.node(slot.hostname) + " has not reported its tasks yet")
        if self._has_old_container(slot):
            return SlotStatus(slot, SlotState.WAITING, "its previous container is still running")
        home = self._home(slot)
        if home and home.id in self.hosts and any(map(self.hosts[home.id].is_undecided, self.data(slot))):
            reason = say.node(home.hostname) + " has other content there. Only a choice in a repeated restore starts it"
            return SlotStatus(slot, SlotState.WAITING, reason, (home.id,))
        if home is None or home.id not in self._eligible:
            if self.workloads.policy.allow_empty:
                return dataclasses.replace(self._anywhere(slot, standby), is_empty=True)
            if home is None:
                return SlotStatus(slot, SlotState.WAITING, "no node has come back with that data")
            return SlotStatus(slot, SlotState.WAITING, self._why_not_on(home), (home.id,))
        if standby is None or self._is_shut_out(standby, home):
            reason = "its standby task has failed or was removed by an update"
            return SlotStatus(slot, SlotState.NO_STANDBY, reason, (home.id,))
        return SlotStatus(slot, SlotState.STARTABLE, standby.error or "its task has not been scheduled", (home.id,))

    def _is_shut_out(self, standby: Task, home: Node) -> bool:
        """Whether a standby task has a former constraint that its node fails. A stalled update has not replaced it yet."""
        place = next(place for place in self.workloads.places if place.node.id == home.id)
        return not all(place.meets(constraint) for constraint in standby.constraints if GATE not in constraint)

    def _why_not_on(self, home: Node) -> str:
        place = next(place for place in self.workloads.places if place.node.id == home.id)
        unmet = [constraint for constraint in constraints_of(self.service["Spec"]) if not place.meets(constraint)]
        if not unmet:
            return say.text("{} cannot take it ({}, {})", say.node(home.hostname), home.state, home.availability)
        options = [word for constraint in unmet for word in ("--constraint-rm", constraint)]
        if len(self.parking.slots) == 1:
            options += ["--constraint-add", f"node.id=={home.id}"]
        # Resolving the image would replace the platform that blocks the tasks.
        command = say.command("docker service update --detach --no-resolve-image {} {}", say.words(options), self.name)
        return say.text(
            "its current data is on {}, which does not meet {}. Change that node, or the constraint ({}), "
            "and run quorate.swarm.bring_nodes_back",
            say.node(home.hostname),
            " and ".join(unmet),
            command,
        )

    def _judge_task(self, slot: ParkedSlot, task: Task) -> SlotStatus:
        """Return the status of a slot whose task has a node. The swarm lists a task as running until that node says otherwise."""
        node = self.workloads.nodes.get(task.node_id)
        host = self.hosts.get(task.node_id)
        name = say.node(self.workloads.hostname(task.node_id))
        has_data = bool(self.data(slot))
        allow_empty = self.workloads.policy.allow_empty
        is_stored = task.id == slot.task
        if task.state in ENDED or node is None or node.state == "down":
            return SlotStatus(slot, SlotState.CHANGING, "its task has just ended")
        if is_stored and node.id in self.awaited:
            return SlotStatus(slot, SlotState.CHANGING, name + " has not reported its tasks yet")
        if node.state != "ready":
            restart = self.service["Spec"]["TaskTemplate"].get("RestartPolicy") or {}
            if (has_data and not allow_empty) or restart.get("Condition") == "none":
                return SlotStatus(slot, SlotState.WAITING, name + " has not reconnected")
            return SlotStatus(slot, SlotState.SETTLED, is_empty=has_data)
        if (
            is_stored
            and host is not None
            and not any(container.running and container.task == task.id for container in host.tasks)
        ):
            return SlotStatus(slot, SlotState.CHANGING, name + " has not reported the end of its task yet")
        is_resting = self.parking.unawaited and task.desired == "ready"
        if has_data and task.state != "running" and not is_resting:
            return SlotStatus(slot, SlotState.CHANGING, say.text("its task on {} is still {}", name, task.state))
        if has_data and is_stored and slot.outdated and not allow_empty:
            command = say.command("docker service rollback {}", self.name)
            reason = say.text("it runs, but an unfinished update would move it ({} ends that)", command)
            return SlotStatus(slot, SlotState.WAITING, reason)
        return SlotStatus(slot, SlotState.SETTLED, nodes=(node.id,))

    def _anywhere(self, slot: ParkedSlot, standby: Task | None) -> SlotStatus:
        """Return the status of a slot that may start on any node. If it cannot now, the release gives it an ordinary task."""
        if standby is None or not self._eligible:
            return SlotStatus(slot, SlotState.SETTLED)
        return SlotStatus(slot, SlotState.STARTABLE, standby.error or "its task has not been scheduled", self._eligible)

    @functools.cached_property
    def _eligible(self) -> tuple[str, ...]:
        return eligible_nodes(self.workloads.places, without_parking(self.service["Spec"]))

    def _home(self, slot: ParkedSlot) -> Node | None:
        """Return the node with the data of a slot. A volume of that name on any other node may be an old copy."""
        nodes = self.workloads.nodes
        data = self.data(slot)
        with_data = [nodes[key] for key, host in self.hosts.items() if key in nodes and host.has(data)]
        chosen = [node for node in with_data if node.labels.get(slot.gate(self.service)) == slot.standby]
        same = nodes.get(slot.node)
        if len(chosen) == 1:
            return chosen[0]
        if same is not None and not slot.replaced:
            return same
        with_own_data = []
        for node_id, node in nodes.items():
            if node_id not in self.hosts:
                continue
            # A volume that is named after its node has another name now.
            data_there = self.data(dataclasses.replace(slot, node=node_id, hostname=node.hostname))
            if self.hosts[node_id].has(data_there):
                with_own_data.append(Machine.of(node, self.hosts[node_id].former_ids))
        successor = successor_of(Machine(slot.node, slot.hostname), with_own_data)
        return nodes[successor.node_id] if successor else None

    def _has_old_container(self, slot: ParkedSlot) -> bool:
        """Whether a task that the swarm no longer wants may still write to the data."""
        ended = {task.id for task in self.tasks if task.state in ENDED}
        for host in self.hosts.values():
            for container in host.containers_of(self.service["ID"], slot.number):
                if container.running and container.task not in ended:
                    return True
        return False
