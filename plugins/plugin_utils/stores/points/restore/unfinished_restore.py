# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find how far an unfinished restore_data has come, and on which data its services start if it is cancelled. Pure."""

import collections
import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.encoding import Json
from .....module_utils.engine.model import Node
from .....module_utils.engine.services.storage import LocalData, driver_of, local_data, paths_overlap
from .....module_utils.errors import Refused
from .....module_utils.results.data_restore import StagedData
from .....module_utils.workloads.overrides.placing_label import recorded_slots
from .....module_utils.workloads.overrides.restoring_label import excluded_nodes, recorded_notes, restored_point
from ....framework.planning.swarm_workloads import unfinished_move
from ..sources.services import Service
from ..sources.swarm_data import SwarmData
from .live_restore import ServiceStep

ATTEMPTED = "cancel the restore"


def stopped_services(swarm: SwarmData) -> list[Service]:
    """Return the services that a restore has stopped. Those of the recorded move are left to that move."""
    move = unfinished_move(swarm.swarm.view)
    others = ("", move.id if move else "")
    return [service for service in swarm.services.values() if restored_point(service.spec) not in others]


def recorded_homes(service: Service) -> list[tuple[int, str]]:
    """Return the slots of a stopped service, each with the ID of the node on which the restore would start it."""
    return sorted(recorded_slots(dict(service.spec)).items()) or [(0, key) for key in excluded_nodes(service.spec)]


def places_to_search(swarm: SwarmData, paths: t.Iterable[str]) -> dict[str, list[Json]]:
    """Return by host the places to search for data that a restore has staged outside existing volumes: mounts and these paths."""
    found: dict[str, list[Json]] = {}
    for node_id in swarm.facts:
        places: dict[LocalData, Json] = {LocalData("bind mount", path): {} for path in paths}
        for service in swarm.services.values():
            slots: list[int | None] = [slot for slot, key in recorded_homes(service) if key == node_id]
            for slot in slots or [None]:
                for mount in service.mounts:
                    places[service.data_of(mount, swarm.nodes[node_id], slot)] = driver_of(mount)[1]
        found[swarm.hosts[node_id]] = [
            {"kind": data.kind, "source": data.source, "options": options}
            for data, options in sorted(places.items())
            if "{{" not in data.source and not swarm.is_system_path(data.source, node_id)
        ]
    return found


@dataclasses.dataclass
class _UnfinishedRestore:
    """The services that were stopped for one recovery point, and their data. Either all of it is replaced, or none."""

    services: list[Service] = dataclasses.field(default_factory=list)
    staged: set[tuple[str, StagedData]] = dataclasses.field(default_factory=set)  #: with the ID of its node

    @property
    def _progress(self) -> set[str]:
        return {data.progress for dummy, data in self.staged if data.progress != "unused"}

    @property
    def is_in_place(self) -> bool:
        return self._progress == {"moved"}

    @property
    def has_overwritten(self) -> bool:
        return any(data.undo and data.progress in ("moving", "moved") for dummy, data in self.staged)

    @property
    def is_mixed(self) -> bool:
        return not self.is_in_place and bool(self._progress - {"downloaded"})


class UnfinishedRestores:
    """The unfinished restores of a swarm, as the labels of its services and the staged data of its hosts show them.

    Args:
        staged: By host. One that has not answered is left out.
    """

    def __init__(self, swarm: SwarmData, staged: t.Mapping[str, t.Sequence[StagedData]]) -> None:
        self._swarm = swarm
        self._staged = {key: staged[host] for key, host in swarm.hosts.items() if host in staged}
        self._restores: dict[str, _UnfinishedRestore] = collections.defaultdict(_UnfinishedRestore)
        for service in stopped_services(swarm):
            restore = self._restores[restored_point(service.spec)]
            restore.services.append(service)
            for slot, key in recorded_homes(service):
                own = (data for data in self._staged.get(key, ()) if self._uses(service, slot, swarm.nodes[key], data))
                restore.staged.update((key, data) for data in own)

    def _uses(self, service: Service, slot: int, node: Node, staged: StagedData) -> bool:
        """Whether a slot mounts the data, or a path above or below it."""
        facts = self._swarm.facts[node.id]
        data = LocalData(staged.kind, staged.source)
        real = {**facts.links, **{volume.name: volume.path for volume in facts.volumes}}
        for mount in service.mounts:
            if service.mount_names(mount, data, node, slot):
                return True
            source = service.data_of(mount, node, slot).source
            if not self._swarm.is_system_path(source, node.id) and paths_overlap(real.get(source, source), staged.path):
                return True
        return False

    def mixed_with_other_point(self, point: str) -> list[str]:
        """Return the names of the services whose data is partly that of another recovery point."""
        others = (restore for other, restore in self._restores.items() if other != point and restore.is_mixed)
        return [service.name for restore in others for service in restore.services]

    def half_replaced_on_network(self) -> set[LocalData]:
        staged = (data for own in self._staged.values() for data in own)
        return {LocalData(data.kind, data.source) for data in staged if data.network and data.progress == "moving"}

    def to_revert(self) -> list[tuple[str, StagedData]]:
        """Return the half restored data that a cancellation puts back, unless it was overwritten, each with the ID of its node."""
        mixed: set[tuple[str, StagedData]] = set()
        for restore in self._restores.values():
            if restore.is_mixed:
                mixed.update(restore.staged)
        reverted = []
        for node_id, staged in self._staged.items():
            for data in staged:
                if data.progress == "moving" or (data.progress == "moved" and (node_id, data) in mixed):
                    reverted.append((node_id, data))
        return reverted

    def data_lines(self, *, is_done: bool = False) -> list[str]:
        """Say what a cancellation does to the data on each host."""
        reverted = self.to_revert()
        lines = []
        for key, own in self._staged.items():
            for data in own:
                if data.undo and data.progress == "moving":
                    outcome = "keeps its PARTLY OVERWRITTEN data, in which files may be missing or incomplete"
                elif (key, data) in reverted and not data.undo:
                    outcome = f"{'has' if is_done else 'will get'} its previous data back"
                elif data.progress == "moved":
                    outcome = "keeps the restored data"
                    outcome += f"; its previous data is in {data.set_aside}" if data.set_aside else ""
                elif data.is_awaited:
                    outcome = (
                        "no longer awaits its data. A service that is not parked can start on it WITHOUT that data"
                    )
                else:
                    outcome = f"keeps its data, and the download {'was' if is_done else 'will be'} removed"
                lines.append(f"{self._swarm.hosts[key]}: {data.kind} {data.source} {outcome}")
        return lines

    def running_on_mixture(self) -> list[str]:
        """Return the names of the services that a deployment has started on partly restored data."""
        found = []
        for service in self._swarm.services.values():
            if restored_point(service.spec):
                continue
            restore = _UnfinishedRestore()
            for replica in service.facts.replicas:
                if replica.node_id not in self._staged:
                    continue
                node = self._swarm.nodes[replica.node_id]
                own = (data for data in self._staged[node.id] if self._uses(service, replica.slot, node, data))
                restore.staged.update((node.id, data) for data in own)
            if restore.is_mixed:
                found.append(service.name)
        return found

    def restarts(self) -> t.Iterator[tuple[Service, ServiceStep, str]]:
        """Yield each stopped service with the step that starts it again, and its line for the plan. Raises Refused."""
        for restore in self._restores.values():
            for service in restore.services:
                for dummy, key in recorded_homes(service):
                    if key not in self._staged:
                        name = self._swarm.workloads.hostname(key)
                        cause = t"the data of service {service.name} on {say.node(name)} cannot be inspected"
                        remedy = (
                            t"Bring that host back. If it is lost, repeat the restore instead of cancelling it, and name "
                            t"the host that gets the data: add {say.options({'restore_data_nodes': f'{name}=HOST'})}"
                        )
                        raise Refused(ATTEMPTED, cause, remedy)
                yield self._restart(service, restore)

    def _restart(self, service: Service, restore: _UnfinishedRestore) -> tuple[Service, ServiceStep, str]:
        homes = recorded_homes(service)
        notes = {} if restore.is_in_place else recorded_notes(service.spec)
        former = notes.get("former_nodes", [])
        constraints = notes.get("former_constraints")
        lacking = []
        if former and all(key in self._staged for key in former):
            homes = list(enumerate(former, 1))
        elif former:
            lacking = ["the data on its former nodes, which do not answer"]
            constraints = None
        if not restore.is_in_place:
            lacking += [text for slot, key in homes for text in self._lacking(service, slot, self._swarm.nodes[key])]
        if lacking and not self._swarm.workloads.policy.allow_empty:
            cause = t"service {service.name} would start without {say.join(', ', lacking)}"
            remedy = t"Finish the restore. To start the service without that data, add {say.options({'swarm_allow_empty_volumes': 'true'})}"
            raise Refused(ATTEMPTED, cause, remedy)
        nodes = [key for dummy, key in homes]
        where = say.nodes(map(self._swarm.workloads.hostname, nodes)) or "its nodes"
        data = "the restored data, which is all in place" if restore.is_in_place else "the data from before the restore"
        line = say.text(t"service {service.name} will start on {where} with {data}")
        if restore.is_mixed and restore.has_overwritten:
            line = say.warning(t"service {service.name} will start on {where} with partly overwritten data")
        if lacking:
            line = say.warning(t"service {service.name} will start on {where} WITHOUT {say.join(', ', lacking)}")
        step = ServiceStep(
            service.facts.id,
            nodes,
            constraints,
            recovery_point=restored_point(service.spec),
            activity=recorded_notes(service.spec).get("activity"),
        )
        return service, step, line

    def _lacking(self, service: Service, slot: int, node: Node) -> t.Iterator[str]:
        """Yield the local data of a slot that a node did not have before the restore."""
        volumes = {volume.name for volume in self._swarm.facts[node.id].volumes}
        volumes -= {data.source for data in self._staged[node.id] if data.is_awaited}
        begun = (staged for staged in self._staged[node.id] if staged.progress in ("moving", "moved"))
        new = {LocalData(staged.kind, staged.source) for staged in begun if not (staged.set_aside or staged.undo)}
        for data in local_data(service.spec, self._swarm.workloads.policy, values=service.values(node, slot)):
            if data in new or (data.kind == "volume" and data.source not in volumes):
                yield say.text(t"{data} on {say.node(node.hostname)}")
