# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide where data goes in a running swarm, which services stop for that, and where their tasks start again. Pure."""

import collections
import dataclasses
import functools
import posixpath
import typing as t

from .....module_utils import say
from .....module_utils.encoding import Json
from .....module_utils.engine.model import Node, is_job, replicas_of
from .....module_utils.engine.services.activity import Activity
from .....module_utils.engine.services.placement import constraints_of, may_run, qualifies
from .....module_utils.engine.services.storage import LocalData, local_data, paths_overlap
from .....module_utils.errors import Refused
from .....module_utils.workloads.data_location import recorded_nodes
from .....module_utils.workloads.node_constraints import constraint_changes, with_current_nodes
from .....module_utils.workloads.node_map import NodeMap
from .....module_utils.workloads.overrides.placing_label import recorded_slots
from .....module_utils.workloads.overrides.registry import TASK_COUNT_OVERRIDES, original_spec, overrides_of
from .....module_utils.workloads.overrides.restoring_label import NOT_AWAITED, excluded_nodes
from .....module_utils.workloads.overrides.spec_edits import with_constraints
from ..choice.succession import Succession
from ..choice.target import RestoreTarget, name_on
from ..point.manifest import Copy, Point
from ..point.path_index import PathIndex
from ..sources.services import Service
from ..sources.settings import Selector
from ..sources.swarm_data import SwarmData
from .network_restore import NetworkRestore
from .restore_jobs import Treatment, treatment_of

ATTEMPTED = "restore data"
_MAP = "restore_data_nodes"


@dataclasses.dataclass(frozen=True)
class ServiceStep:
    """One service to stop and start again, with its nodes: an entry of the option services of swarm_data_services."""

    id: str
    nodes: list[str]  #: IDs: the node of each slot, or those on which a global service stops
    constraints: list[str] | None = None  #: only if they change
    former_nodes: list[str] | None = None  #: of the slots before the restore
    replicas: int | None = None
    recovery_point: str | None = None  #: only if the services of one run have different ones
    activity: str | None = None  #: only if the service may not be running afterwards
    choice: dict[str, t.Any] | None = None  #: which copies are restored (kept_choice.py)

    @property
    def is_awaited(self) -> bool:
        return self.activity not in NOT_AWAITED


class LiveRestore:
    """The plan to restore some copies of a point into a running swarm. Raises Refused.

    Args:
        named: What the user has asked to restore.
        rerun: The names of the jobs that may run again.

    Attributes:
        targets: Where each copy goes.
        network: The network storage among the targets.
        services: What is stopped and started.
        lines: Which tasks are affected, and how.
    """

    def __init__(
        self,
        swarm: SwarmData,
        point: Point,
        copies: t.Sequence[Copy],
        succession: Succession,
        *,
        named: t.Iterable[Selector] = (),
        rerun: t.Collection[str] = (),
    ) -> None:
        self._named = {selector.text for selector in named}
        self._rerun = rerun
        self._swarm = swarm
        self._point = point
        self._succession = succession
        self._node_of = {host: swarm.nodes[key] for key, host in swarm.hosts.items() if key in swarm.facts}
        self._places = {place.node.id: place for place in swarm.workloads.places}
        self._homes = {name: self._current_homes(service) for name, service in swarm.services.items()}
        self._service_ids = {name: service.facts.id for name, service in swarm.services.items()}
        self.targets: list[RestoreTarget] = []
        self._restored: set[tuple[str, LocalData]] = set()  #: host and data of the targets
        self._targets_near: dict[str, list[RestoreTarget]] = collections.defaultdict(list)  #: those a service may mount
        self._sharing: set[tuple[str, str]] = set()  #: service name and node ID of the tasks with files of a target
        self.network = NetworkRestore(swarm, succession)
        self.targets += [self._network_target(copy) for copy in copies if copy.is_network]
        local = (copy for copy in copies if not copy.is_network)
        # A copy whose own node still uses such a volume has the first claim on that node.
        for copy in sorted(local, key=lambda copy: not self._is_used_on(copy, self._successor(copy))):
            self._add_target(copy, self._node_for(copy))
        self.lines = self.network.lines
        self._running_jobs: list[Service] = []
        steps = (self._step(service) for service in swarm.services.values())
        self.services = [step for step in steps if step]
        self._require_no_running_job()
        planned = {step.id: step.nodes for step in self.services}
        self.targets = [
            dataclasses.replace(target, tasks=tuple(self._tasks_on(target, planned))) for target in self.targets
        ]

    # -- where the data goes -------------------------------------------------------------------------------------

    def _add_target(self, copy: Copy, node: Node) -> None:
        target = RestoreTarget(copy, self._swarm.hosts[node.id], self._data_on(copy, node).source)
        self.network.require_same_kind(target)
        self.network.add_if_declared(target)
        self.targets.append(target)
        self._restored.add((target.host, target.data))
        near = (service.name for service in self._swarm.mounts.near(target.data, node))
        sharing = self._users_by_path[node.id].overlapping(self._path_of(target.data, node.id))
        self._sharing.update((name, node.id) for name in sharing)
        for name in {*near, *sharing, *(use.service for use in copy.uses)}:
            self._targets_near[name].append(target)

    @functools.cached_property
    def _volume_paths(self) -> dict[tuple[str, str], str]:
        nodes = self._swarm.facts.items()
        return {(node_id, volume.name): volume.path for node_id, facts in nodes for volume in facts.volumes}

    def _path_of(self, data: LocalData, node_id: str) -> str:
        """Return the path of a bind mount, or of a volume's content. Empty for a volume that the node lacks."""
        return self._volume_paths.get((node_id, data.source), "") if data.kind == "volume" else data.source

    @functools.cached_property
    def _users_by_path(self) -> dict[str, PathIndex[str]]:
        """By node ID, the names of the services with a task there. A volume and a bind mount can share files."""
        users: dict[str, list[tuple[str, str]]] = {node_id: [] for node_id in self._swarm.facts}
        for name, service in self._swarm.services.items():
            for slot, node_id in self._homes[name]:
                for mount in service.mounts if node_id in users else ():
                    path = self._path_of(service.data_of(mount, self._swarm.nodes[node_id], slot), node_id)
                    if path and not self._swarm.is_system_path(path, node_id):
                        users[node_id].append((path, name))
        return {node_id: PathIndex(paths) for node_id, paths in users.items()}

    def _network_target(self, copy: Copy) -> RestoreTarget:
        nodes = [self._node_for(copy)] if copy.node_id in self._succession.given else self._node_of.values()
        homes = {node.id for node in nodes if self._is_used_on(copy, node)}
        return self.network.add(copy, {node.id: self._data_on(copy, node) for node in nodes}, homes)

    def _current_homes(self, service: Service) -> list[tuple[int, str]]:
        """Return the slots of a service, each with the ID of the node where it belongs; empty if that is unknown."""
        if recorded := recorded_slots(service.spec):
            return sorted(recorded.items())
        homes = [(replica.slot, replica.node_id) for replica in service.facts.replicas]
        if service.is_global:
            return sorted({*homes, *((0, node_id) for node_id in excluded_nodes(service.spec))})
        # A running task gets its data where it runs. The node that it may have left keeps its copy.
        stopped = {**self._located.get(service.name, {}), **recorded_nodes(service.spec)}
        running = {replica.slot for replica in service.facts.replicas if replica.task}
        return [(slot, node_id if slot in running else stopped.get(slot, node_id)) for slot, node_id in homes]

    @functools.cached_property
    def _located(self) -> dict[str, dict[int, str]]:
        """The node that certainly has the current data of each task, by service and slot."""
        found: dict[str, dict[int, str]] = collections.defaultdict(dict)
        for task in self._swarm.locate():
            if task.home and task.is_certain and not task.stays_behind:
                found[task.service][task.slot] = task.home
        return found

    def _usable(self, node_id: str) -> Node | None:
        node = self._swarm.nodes.get(node_id)
        return node if node and node.state == "ready" else None

    def _successor(self, copy: Copy) -> Node | None:
        return self._node_of.get(self._succession.hosts.get(copy.node_id, ""))

    def _data_on(self, copy: Copy, node: Node) -> LocalData:
        return LocalData(copy.kind, name_on(self._point, copy, node.id, node.hostname, self._service_ids))

    def _is_used_on(self, copy: Copy, node: Node | None) -> bool:
        if node is None:
            return False
        data = self._data_on(copy, node)
        for service in self._swarm.mounts.near(data, node):
            for slot, node_id in self._homes[service.name]:
                if node_id == node.id and self._mounts(service, slot, node, data):
                    return True
        return False

    def _mounts(self, service: Service, slot: int, node: Node, data: LocalData) -> bool:
        """Whether a slot on a node has access to this data, also by a path above or below it."""
        if any(service.mount_names(mount, data, node, slot) for mount in service.mounts):
            return True
        paths = (service.data_of(mount, node, slot) for mount in service.mounts if mount["Type"] == "bind")
        return any(
            paths_overlap(path.source, data.source) and not self._swarm.is_system_path(path.source, node.id)
            for path in paths
        )

    def _node_for(self, copy: Copy) -> Node:
        """Choose the node for a copy: the one that the user names, else where a task uses the volume now, else the one that had it."""
        successor = self._successor(copy)
        if copy.node_id in self._succession.given and successor is None:
            host = self._succession.hosts[copy.node_id]
            raise Refused(ATTEMPTED, f"{host} is not a reachable node of this swarm", f"Name another host in {_MAP}")
        if successor and (copy.node_id in self._succession.given or self._is_used_on(copy, successor)):
            return successor
        for use in copy.uses:
            if use.service not in self._homes or 0 in use.slots:
                continue
            for node in (self._usable(node_id) for slot, node_id in self._homes[use.service] if slot in use.slots):
                if node and (self._swarm.hosts.get(node.id), self._data_on(copy, node)) not in self._restored:
                    return self._reachable(node, copy)
        if successor is None:
            hostname = say.node(self._point.hostname(copy.node_id))
            cause = t"{copy.data} was on {hostname}, which is not reachable, and no task needs it on another node"
            remedy = (
                t"If you can start {hostname}, do that. Otherwise name the host that gets the data, or none to leave it "
                t"out: add {self._succession.option_with({copy.node_id: 'HOST'})}"
            )
            raise Refused(ATTEMPTED, cause, remedy)
        return successor

    def _reachable(self, node: Node, copy: Copy) -> Node:
        if node.id not in self._swarm.facts:
            cause = t"{copy.data} is used on {say.node(node.hostname)}, but {self._swarm.why_unseen(node.id)}"
            raise Refused(ATTEMPTED, cause, "Run the playbook on all managers and workers")
        return node

    # -- what happens to the services ----------------------------------------------------------------------------

    def _gets_data(self, service: Service, slot: int, node_id: str) -> bool:
        node = self._swarm.nodes.get(node_id)
        host = self._swarm.hosts.get(node_id)
        here = (target.data for target in self._targets_near[service.name] if target.host == host)
        return node is not None and any(self._mounts(service, slot, node, data) for data in here)

    def _tasks_on(self, target: RestoreTarget, planned: t.Mapping[str, t.Sequence[str]]) -> t.Iterator[str]:
        """Yield the replicas that will start on a target, as SERVICE.SLOT. They may have swapped nodes since the backup."""
        node = self._node_of[target.host]
        for service in self._swarm.mounts.near(target.data, node):
            for slot, node_id in enumerate(planned.get(service.facts.id, ()), 1):
                if node_id == node.id and not service.is_global and self._mounts(service, slot, node, target.data):
                    yield f"{service.name}.{slot}"

    def _must_stop(self, service: Service, slot: int, node_id: str) -> bool:
        shares_files = service.name in self.network.users or (service.name, node_id) in self._sharing
        return shares_files or self._gets_data(service, slot, node_id)

    def _step(self, service: Service) -> ServiceStep | None:
        treatment = treatment_of(service, self._rerun, is_bystander=self._is_bystander(service))
        if treatment.stops:
            step = self._restart(service) if self._can_start(service, treatment) else None
            is_affected = step is not None
        else:
            step = None
            is_affected = any(self._must_stop(service, *home) for home in self._homes[service.name])
        if is_affected and treatment.is_obstacle:
            self._running_jobs.append(service)
        if is_affected and treatment.line:
            self.lines.append(treatment.line)
        return dataclasses.replace(step, activity=treatment.activity) if step else None

    def unused_targets(self) -> list[RestoreTarget]:
        """Return the local targets that no task will mount."""
        local = (target for target in self.targets if not (target.remote or target.tasks))
        return [target for target in local if not self._is_used_on(target.copy, self._node_of[target.host])]

    @functools.cached_property
    def unrestored(self) -> dict[str, list[tuple[str, LocalData]]]:
        """The local data that each service's tasks use and this restore does not replace, with its host."""
        paths = PathIndex((self._path_of(data, self._node_of[host].id), host) for host, data in self._restored)
        starts = {step.id: step.nodes for step in self.services}
        found = {}
        for name, service in self._swarm.services.items():
            homes = self._homes[name]
            if service.facts.id in starts and not service.is_global:
                homes = list(enumerate(starts[service.facts.id], 1))
            places = set()
            for slot, node_id in homes:
                host = self._swarm.hosts.get(node_id, "")
                for data in self._local_data(service, service.spec, slot, node_id) if host else ():
                    path = posixpath.normpath(self._path_of(data, node_id))
                    if host not in (*paths.at(path), *paths.above(path)):
                        places.add((host, data))
            found[name] = sorted(places - self._restored)
        return found

    def scaled_down_lines(self) -> list[str]:
        """Name the services that get data, but that their owner has scaled to 0."""
        users = {use.service for target in self.targets for use in target.copy.uses}
        restarted = {step.id for step in self.services}
        lines = []
        for name in sorted(users.intersection(self._swarm.services)):
            service = self._swarm.services[name]
            is_replicated = "Replicated" in service.spec["Mode"]
            if is_replicated and service.facts.id not in restarted and replicas_of(original_spec(service.spec)) == 0:
                lines.append(
                    f"service {name} is scaled to 0, and stays stopped. Before you scale it up, make sure that its "
                    "constraints keep it on the nodes with its data"
                )
        return lines

    def _require_no_running_job(self) -> None:
        names = sorted(service.name for service in self._running_jobs)
        if not names:
            return
        remedy = "Wait for the end, and run again"
        if not any(is_job(service.spec) for service in self._running_jobs):
            remedy += ", or accept a restart with " + say.options({"swarm_rerun_jobs": sorted({*names, *self._rerun})})
        raise Refused(ATTEMPTED, "; ".join(f"job {name} is running on that data" for name in names), remedy)

    def _can_start(self, service: Service, treatment: Treatment) -> bool:
        """Whether a service is started again. A broken one that only shares the data and fits no node is not.

        It cannot access the data.
        """
        if treatment.activity not in NOT_AWAITED or overrides_of(service.spec) or service.facts.activity.is_idle:
            return True
        template = with_current_nodes(service.spec, self._successors)[0]["TaskTemplate"]
        return any(qualifies(place, template) for place in self._places.values())

    def _is_named(self, name: str) -> bool:
        return not self._named.isdisjoint((name, f"service/{name}"))

    def _is_bystander(self, service: Service) -> bool:
        """Whether a service only shares data that is being restored for another service."""
        targets = [*self._targets_near[service.name]]
        if service.name in self.network.users:
            targets += [target for target in self.targets if target.remote]
        return not self._is_named(service.name) and all(self._has_owner(target.copy) for target in targets)

    def _has_owner(self, copy: Copy) -> bool:
        """Whether the user has named a service with this data, or a working server writes to it."""
        for use in copy.uses:
            if use.service not in self._swarm.services:
                continue
            facts = self._swarm.services[use.service].facts
            is_working = facts.activity is Activity.RUNNING and not facts.runs_to_completion
            if self._is_named(use.service) or (is_working and not use.read_only):
                return True
        return False

    def _restart(self, service: Service) -> ServiceStep | None:
        if service.is_global:
            nodes = [key for dummy, key in self._homes[service.name] if self._must_stop(service, 0, key)]
            nodes = sorted({*filter(self._usable, nodes), *excluded_nodes(service.spec)})
            if nodes:
                self.lines.append(
                    say.text(t"service {service.name} will stop on {self._names(nodes)} while its data is replaced")
                )
            return ServiceStep(service.facts.id, nodes) if nodes else None
        before = dict(self._homes[service.name])
        after = {**before, **self._moves(service, before)}
        if not any(self._must_stop(service, slot, node_id) for slot, node_id in after.items()):
            return None
        spec, constraints = self._own_spec(service)
        self._require_same_numbers(service, after)
        nodes = [self._checked_home(service, spec, slot, after[slot], before[slot]) for slot in sorted(after)]
        tasks = "its task" if len(nodes) == 1 else f"all its {len(nodes)} tasks"
        self.lines.append(f"service {service.name} will stop {tasks}, and start again on " + self._names(nodes))
        former_nodes = [before[slot] for slot in sorted(after)]
        return ServiceStep(service.facts.id, nodes, constraints, former_nodes, replicas_of(spec))

    def _moves(self, service: Service, homes: t.Mapping[int, str]) -> dict[int, str]:
        """Return the new node of each slot that moves with its data, because no task on that node would use the copy."""
        moves = {}
        for target in self._targets_near[service.name]:
            node = self._node_of[target.host]
            slots = []
            for use in target.copy.uses:
                if use.service == service.name:
                    slots += [slot for slot in use.slots if slot in homes]
            is_used = any(
                key == node.id and self._mounts(service, slot, node, target.data) for slot, key in homes.items()
            )
            if not slots and self._is_only_heir(service, homes, target):
                slots = list(homes)
            is_homeless = {slot: not self._usable(homes[slot]) for slot in slots}
            moves.update({slot: node.id for slot in slots if not is_used or is_homeless[slot]})
        return moves

    def _is_only_heir(self, service: Service, homes: t.Mapping[int, str], target: RestoreTarget) -> bool:
        """Whether a copy belongs to the only task of a service, although the backup recorded another slot or none."""
        if len(homes) != 1:
            return False
        ((slot, node_id),) = homes.items()
        owners = {use.service for use in target.copy.uses if use.slots} or {use.service for use in target.copy.uses}
        is_mounted = self._mounts(service, slot, self._node_of[target.host], target.data)
        return service.name in owners and is_mounted and not self._gets_data(service, slot, node_id)

    def _own_spec(self, service: Service) -> tuple[Json, list[str] | None]:
        """Return the user's own spec, and its new constraints if they must name the nodes that replace lost ones."""
        spec = original_spec(service.spec, keep=TASK_COUNT_OVERRIDES)
        carried = with_current_nodes(spec, self._successors)[0]
        # An exclusion of the lost node must not become one of its replacement.
        pairs = [
            (old, old if "!=" in old else new)
            for old, new in zip(constraints_of(spec), constraints_of(carried), strict=False)
        ]
        changes = constraint_changes(service.name, pairs)
        self.lines += changes
        constraints = [new for dummy, new in pairs]
        return with_constraints(spec, constraints), constraints if changes else None

    @functools.cached_property
    def _successors(self) -> NodeMap:
        hostnames = {node.id: node.hostname for node in self._point.nodes}
        origins = {target.copy.node_id for target in self.targets if not target.remote}
        renamed = {}
        for node_id in origins:
            if successor := self._moved_to(node_id):
                renamed[hostnames[node_id]] = successor.hostname
        return NodeMap(hostnames, list(self._swarm.nodes.values()), renamed)

    def _moved_to(self, node_id: str) -> Node | None:
        """Return the node that the user has named as the replacement for a node of the recovery point."""
        return self._node_of.get(self._succession.hosts[node_id]) if node_id in self._succession.given else None

    def _require_same_numbers(self, service: Service, homes: t.Collection[int]) -> None:
        is_per_slot = any("Task.Slot" in mount["Source"] for mount in service.mounts)
        if is_per_slot and sorted(homes) != list(range(1, len(homes) + 1)):
            numbers = ", ".join(map(str, sorted(homes)))
            cause = f"service {service.name} has a volume for each slot, and a restart would renumber its slots ({numbers}) from 1"
            command = say.command(t"docker service scale {service.name}={max(homes)}")
            raise Refused(ATTEMPTED, cause, t"Add the missing slots first, on a manager: {command}")

    def _checked_home(self, service: Service, spec: Json, slot: int, node_id: str, former_id: str) -> str:
        """Return the node on which a slot starts again. Raises Refused if it cannot start there, or would lack some of its data."""
        policy = self._swarm.workloads.policy
        task = f"{service.name}.{slot}"
        node = self._usable(node_id)
        eligible = [key for key, place in self._places.items() if may_run(place, spec["TaskTemplate"])]
        allow = "To start the task without that data, add " + say.options({"swarm_allow_empty_volumes": "true"})
        if node is None and service.name in self.network.users:
            free = [key for key in eligible if not self._local_data(service, spec, slot, key)]
            if free:
                return free[slot % len(free)]
        if node is None:
            if not policy.allow_empty or not eligible:
                cause = f"task {task} would have to start too, but neither has a ready node nor gets restored data"
                remedy = say.text(t"Bring its node back, or restore service/{service.name} as a whole. {allow}")
                raise Refused(ATTEMPTED, cause, remedy if eligible else "Activate or label a node on which it may run")
            self.lines.append(say.warning(f"{task} will start WITHOUT its data"))
            return eligible[0]
        if node.id not in eligible:
            rules = ", ".join(constraints_of(spec)) or "none"
            cause = say.text(
                t"task {task} cannot start on {say.node(node.hostname)} (availability {node.availability}; constraints: {rules})"
            )
            raise Refused(ATTEMPTED, cause, f"Activate or label that node, or name another one in {_MAP}")
        own = self._local_data(service, spec, slot, node.id)
        host = self._swarm.hosts.get(node.id)
        left = [str(data) for data in own if node.id != former_id and (host, data) not in self._restored]
        if left and not policy.allow_empty:
            cause = say.text(t"task {task} would move to {say.node(node.hostname)} without {', '.join(left)}")
            for target in self._targets_near[service.name]:
                is_own = any(use.service == service.name and slot in use.slots for use in target.copy.uses)
                if is_own and str(target.data) in left:
                    option = self._succession.option_with({target.copy.node_id: host or node.hostname})
                    remedy = say.text(t"That data would go to {target.host}. To keep the data together, add {option}")
                    raise Refused(ATTEMPTED, cause, remedy)
            raise Refused(ATTEMPTED, cause, t"Restore that data too. {allow}")
        self.lines += [say.warning(f"{task} will start WITHOUT {data}") for data in left]
        return node.id

    def _local_data(self, service: Service, spec: Json, slot: int, node_id: str) -> tuple[LocalData, ...]:
        values = service.values(self._swarm.nodes[node_id], slot)
        facts = self._swarm.facts.get(node_id)
        return local_data(spec, self._swarm.workloads.policy, values=values, shared=facts.remotes if facts else ())

    def _names(self, node_ids: t.Iterable[str]) -> str:
        return say.nodes(map(self._swarm.workloads.hostname, node_ids))
