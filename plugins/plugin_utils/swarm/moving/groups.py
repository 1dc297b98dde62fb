# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the tasks that must move together because they share data, and refuse those that cannot move. Pure."""

import collections
import copy
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import is_job, replicas_of
from ....module_utils.engine.services.activity import Activity
from ....module_utils.engine.services.placement import SchedulerNode, constraints_of, may_run, qualifies
from ....module_utils.engine.services.running_tasks import update_state
from ....module_utils.engine.services.storage import LocalData, is_named
from ....module_utils.errors import Refused
from ....module_utils.workloads.data_location import Status, TaskData
from ....module_utils.workloads.move_record import home_constraint
from ....module_utils.workloads.node_constraints import is_pin
from ....module_utils.workloads.overrides.registry import overrides_of
from ....module_utils.workloads.overrides.spec_edits import with_constraints
from ....module_utils.workloads.spread import judge
from .layout import ServiceSlot, TaskLayout

SEE_HEALTH = "To see what to do about it, run: " + say.playbook("health")


@dataclasses.dataclass(frozen=True)
class MoveGroup:
    """Tasks of one node with their local data."""

    source: str
    slots: list[ServiceSlot]
    data: list[LocalData]
    target: str = ""  #: if an even spread decides it

    @property
    def services(self) -> list[str]:
        return sorted({slot.service for slot in self.slots})

    @property
    def attempted(self) -> str:
        return f"move {', '.join(self.services)}"


def require_seen(layout: TaskLayout, node_id: str, attempted: str) -> None:
    swarm = layout.swarm
    if node_id not in swarm.facts:
        cause = say.text(t"the data on {layout.name(node_id)} cannot be read: {swarm.why_unseen(node_id)}")
        remedy = "Bring that host back, and include it in the run. If it is gone for good, restore the data instead of moving it"
        raise Refused(attempted, cause, remedy)


def groups_on(layout: TaskLayout, source: str, services: t.Container[str]) -> list[MoveGroup]:
    """Group the tasks of these services that have data on a node. The tasks of one service stay together."""
    groups: list[MoveGroup] = []
    for slot in layout.slots_on(source):
        is_grouped = any(slot in group.slots for group in groups)
        if slot.service in services and not is_grouped and layout.data_of(slot, source):
            groups.append(_group_of(layout, source, slot, keeps_services=True))
    return groups


def spreading_groups(present: TaskLayout, services: t.Iterable[str], minimum_moves: int) -> list[MoveGroup]:
    """Choose the groups whose moves spread these services evenly. Tasks of one service that share a volume cannot be separated."""
    layout = copy.copy(present)
    layout.nodes = copy.deepcopy(present.nodes)
    layout.moved = set(present.moved)
    groups: list[MoveGroup] = []
    for name in services:
        if name not in layout.specs or not layout.is_started_by_move(name):
            continue
        surplus, targets = _imbalance(layout, name, minimum_moves)
        for number, source in sorted(layout.nodes[name].items(), reverse=True):
            slot = ServiceSlot(name, number)
            if not surplus[source] or not layout.data_of(slot, source):
                continue
            group = _group_of(layout, source, slot, keeps_services=False)
            has_moved = any(member in earlier.slots for earlier in groups for member in group.slots)
            if not has_moved and sum(member.service == name for member in group.slots) == 1:
                groups.append(dataclasses.replace(group, target=targets.pop()))
                layout.place(group.slots, groups[-1].target)
                surplus[source] -= 1
    return groups


def _imbalance(layout: TaskLayout, name: str, minimum_moves: int) -> tuple[t.Counter[str], list[str]]:
    """Count the surplus tasks on each node, and choose a target node for each. Constraints from earlier moves are ignored."""
    workloads = layout.workloads()
    spec = layout.specs[name]
    service = next(candidate for candidate in workloads.services if candidate["Spec"]["Name"] == name)
    free = with_constraints(
        spec, [constraint for constraint in constraints_of(spec) if constraint != home_constraint(name)]
    )
    spread = judge({**service, "Spec": free}, workloads.places, workloads.tasks)
    current = collections.Counter(spread.current)
    wanted = collections.Counter(spread.wanted) if spread.moves >= minimum_moves else current
    return current - wanted, sorted((wanted - current).elements(), key=layout.name)


def _group_of(layout: TaskLayout, source: str, first: ServiceSlot, *, keeps_services: bool) -> MoveGroup:
    require_seen(layout, source, f"move {first.service}")
    place = next(candidate for candidate in layout.swarm.workloads.places if candidate.node.id == source)
    idle = [slot for slot in layout.slots_on("") if _may_start_on(layout, slot.service, place)]
    others = {*layout.slots_on(source), *idle} - {first}
    slots = [first]
    pending = [first]
    while pending:
        slot = pending.pop()
        joining = set()
        for other in others:
            stays_with_service = keeps_services and other.service == slot.service
            if stays_with_service or _are_tied(layout, slot, other, source):
                joining.add(other)
        others -= joining
        slots += joining
        pending += joining
    return MoveGroup(source, sorted(slots), sorted({data for slot in slots for data in layout.data_of(slot, source)}))


def _are_tied(layout: TaskLayout, slot: ServiceSlot, other: ServiceSlot, node_id: str) -> bool:
    """Whether either slot uses data or a disposable volume of the other on a node."""
    if layout.uses(other, node_id, _ties(layout, slot, node_id)):
        return True
    return layout.uses(slot, node_id, _ties(layout, other, node_id))


def _may_start_on(layout: TaskLayout, name: str, place: SchedulerNode) -> bool:
    """Whether a service that has not run on any node could later start on this one."""
    spec = layout.specs[name]
    is_pinned_here = any(is_pin(constraint) and place.meets(constraint) for constraint in constraints_of(spec))
    return not layout.is_started_by_move(name) and (is_pinned_here or qualifies(place, spec["TaskTemplate"]))


def _ties(layout: TaskLayout, slot: ServiceSlot, node_id: str) -> set[LocalData]:
    """Return the data that ties other tasks to a slot, including disposable volumes, which may have a socket that they use."""
    volumes = (mount for mount in layout.mounts_of(slot, node_id) if mount.kind == "volume")
    shared = layout.swarm.workloads.policy.shared
    local = (volume for volume in volumes if layout.path_of(volume, node_id) and not is_named(volume.source, shared))
    return {*layout.data_of(slot, node_id), *local}


def require_movable(layout: TaskLayout, group: MoveGroup, *, bind_mounts: bool) -> None:
    """Raise Refused if a group cannot be moved to any node, because of its data or the state of its services."""
    for data in group.data:
        if "{{" in data.source:
            raise Refused(group.attempted, f"the template in {data} is not supported", "Use a fixed or a per-slot name")
        if data.kind != "volume" and not bind_mounts:
            remedy = say.text(
                t"To move that path of the host too, add {say.options({'move_data_bind_mounts': 'true'})}. If its content "
                t"is not needed, add {say.options({'swarm_disposable_volumes': with_disposable(layout, data.source)})}"
            )
            raise Refused(group.attempted, t"it has the {data} on {layout.name(group.source)}", remedy)
    for name in group.services:
        _require_settled(layout, name, group.attempted)
        if layout.is_started_by_move(name) or layout.is_idle(name):
            _require_restartable(layout, name, group)
    for service in layout.swarm.services.values():
        is_here = service.is_global and not is_job(service.spec) and service.slots_on(group.source)
        if is_here and layout.uses(ServiceSlot(service.name, 0), group.source, group.data):
            cause = f"the global service {service.name} uses its data too, and that task cannot move"
            remedy = "Remove that mount, or keep that service off this node by a constraint"
            raise Refused(group.attempted, cause, remedy)


def with_disposable(layout: TaskLayout, source: str) -> str:
    """Return the value of swarm_disposable_volumes with one more volume or path. An option -e replaces the inventory's list."""
    return ",".join([*layout.swarm.workloads.policy.disposable, source])


def require_with_data(layout: TaskLayout, task: TaskData) -> None:
    if task.status is Status.LEFT and task.is_certain and not layout.has_never_started(task.service):
        cause = say.text(
            t"task {task.name} runs on {layout.name(task.node)}, but its data is on {layout.name(task.home)}"
        )
        raise Refused(f"move {task.service}", cause, SEE_HEALTH)


def _require_settled(layout: TaskLayout, name: str, attempted: str) -> None:
    if name in layout.moved:  # by the unfinished move, whose plan has checked it
        return
    service = next(candidate for candidate in layout.swarm.workloads.services if candidate["Spec"]["Name"] == name)
    if labels := overrides_of(service["Spec"]):
        raise Refused(attempted, f"another operation has changed service {name} ({labels[0]})", SEE_HEALTH)
    # Swarm pauses an update whose task ends, also that of a job which has succeeded.
    is_halted = update_state(service).endswith("paused") and layout.activities[name] is not Activity.RUNNING
    if update_state(service) not in ("", "completed", "rollback_completed") and not is_halted:
        cause = f"the update of service {name} is not finished ({update_state(service)})"
        raise Refused(attempted, cause, "Wait for it, or roll it back")
    for slot, task in layout.located.items():
        if slot.service != name:
            continue
        require_with_data(layout, task)
        if task.status is Status.NO_TASK and not task.is_certain:
            raise Refused(attempted, f"it is uncertain which copy of the data of {task.name} is current", SEE_HEALTH)


def _require_restartable(layout: TaskLayout, name: str, group: MoveGroup) -> None:
    """Refuse a service whose tasks could not be restarted on their data.

    All tasks of a service stop, and start again as the slots 1, 2 and so on.
    """
    nodes = layout.nodes[name]
    spec = layout.specs[name]
    if layout.activities[name] is Activity.RUNNING and layout.swarm.services[name].facts.runs_to_completion:
        remedy = say.text(
            t"Wait until it has finished. To stop it and run it again, add {say.options({'swarm_rerun_jobs': name})}"
        )
        raise Refused(group.attempted, f"job {name} is running", remedy)
    is_per_slot = any("Task.Slot" in mount["Source"] for mount in layout.swarm.services[name].mounts)
    if is_per_slot and sorted(nodes) != list(range(1, replicas_of(spec) + 1)):
        cause = f"service {name} has volumes per slot, and lacks tasks in the slots 1 to {max(nodes)}"
        raise Refused(group.attempted, cause, f"Scale it to {max(nodes)} replicas first")
    if len(nodes) != max(replicas_of(spec), 1):
        raise Refused(group.attempted, f"service {name} is being scaled", "Run again when all its tasks exist")
    usable = {place.node.id for place in layout.swarm.workloads.places if may_run(place, {})}
    for number, node_id in nodes.items():
        if ServiceSlot(name, number) not in group.slots and node_id not in usable:
            cause = f"task {name}.{number} would restart too, but has no ready and active node"
            raise Refused(group.attempted, cause, SEE_HEALTH)
