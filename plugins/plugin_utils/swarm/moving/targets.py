# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the target node of each group that moves, from the rules of the scheduler and from what the hosts have found. Pure."""

import collections
import dataclasses
import posixpath
import typing as t

from ....module_utils import say
from ....module_utils.encoding import Json
from ....module_utils.engine.model import Task, reservations_of
from ....module_utils.engine.services.placement import constraints_of, most_per_node, qualifies, reserved_ports
from ....module_utils.engine.services.storage import LocalData, paths_overlap
from ....module_utils.errors import Refused
from ....module_utils.host.id_ranges import id_range_of, range_problem
from ....module_utils.listing import abridged, size_text
from ....module_utils.results.data_move import DataMoveResult, InspectedData
from ....module_utils.workloads.move_record import Move, MovedData, MovedService, mounts_digest
from ....module_utils.workloads.node_rules import IN_MAINTENANCE
from ....module_utils.workloads.overrides.spec_edits import with_constraints
from ...framework.planning.outcome import Outcome
from .groups import MoveGroup, with_disposable
from .layout import ServiceSlot
from .pins import pinned, without_pins
from .scope import MoveScope
from .staying import missing_volume, staying_paths

#: The results of swarm_data_move with the state inspected, by host.
Inspections = t.Mapping[str, Outcome[DataMoveResult]]
_ARCHITECTURE = "node.platform.arch"
_MOST_NODES = 10


@dataclasses.dataclass
class Inquiry:
    """What one host must inspect before a move: the options of swarm_data_move."""

    private_paths: list[str]
    data: list[Json] = dataclasses.field(default_factory=list)
    images: list[str] = dataclasses.field(default_factory=list)
    required_paths: list[str] = dataclasses.field(default_factory=list)
    move: Move | None = None  #: the unfinished one, for its source


@dataclasses.dataclass(frozen=True)
class TargetChoice:
    """A move to the chosen target, with the sizes of its data and the content that it replaces."""

    move: Move
    sizes: list[int]  #: of its data
    replaced: list[str]  #: the target's data that will be set aside


def source_inquiries(scope: MoveScope) -> dict[str, Inquiry]:
    swarm = scope.layout.swarm
    found: dict[str, Inquiry] = {}
    for group in scope.groups:
        host = swarm.hosts[group.source]
        inquiry = found.setdefault(host, Inquiry(swarm.archive_directories(host)))
        inquiry.data += map(dataclasses.asdict, group.data)
        inquiry.required_paths += [path.source for path in staying_paths(scope.layout, group, group.source)]
    move = scope.unfinished
    if move and move.has_stopped and move.source in swarm.facts:
        host = swarm.hosts[move.source]
        found.setdefault(host, Inquiry(swarm.archive_directories(host))).move = move
    return found


def lost_data(scope: MoveScope, sources: Inspections) -> list[str]:
    """Return the volumes and paths that the source of the unfinished move is known to have lost."""
    host = scope.layout.swarm.hosts.get(scope.unfinished.source, "") if scope.unfinished else ""
    result = sources[host].value if host in sources else None
    return result.lost if result else []


class Targets:
    """Chooses the target node of each group. Raises Refused if a source has an obstacle."""

    def __init__(self, scope: MoveScope, sources: Inspections) -> None:
        self._scope = scope
        self._layout = scope.layout
        self._swarm = scope.layout.swarm
        self._sources = sources
        self._places = {place.node.id: place for place in self._swarm.workloads.places}
        #: What the earlier moves of this plan bring: bytes by node and disk, and paths by node.
        self._taken: t.Counter[tuple[str, int]] = collections.Counter()
        self._paths: dict[str, list[str]] = collections.defaultdict(list)
        for group in scope.groups:
            self._require_readable(group)

    def inquiries(self) -> dict[str, Inquiry]:
        found: dict[str, Inquiry] = {}
        for group in self._scope.groups:
            for node_id in self._candidates(group):
                if self._rule_against(group, node_id):
                    continue
                host = self._swarm.hosts[node_id]
                inquiry = found.setdefault(host, Inquiry(self._swarm.archive_directories(host)))
                for data, original in zip(self._named_on(group, node_id), self._originals(group), strict=False):
                    inquiry.data.append({**dataclasses.asdict(data), "options": original.options})
                inquiry.images = sorted({*inquiry.images, *self._images(group)})
                paths = (path.target for path in staying_paths(self._layout, group, node_id))
                inquiry.required_paths = sorted({*inquiry.required_paths, *paths})
        return found

    def choose(self, group: MoveGroup, inspections: Inspections, move_id: str) -> TargetChoice:
        """Choose a group's target: a node with no data in the way, then the fewest tasks, then the most room. Raises Refused."""
        tasks = self._layout.workloads().tasks
        obstacles = {
            key: self._rule_against(group, key)
            or self._crowding(group, key, tasks)
            or self._finding(group, key, inspections)
            for key in self._candidates(group)
        }
        usable = {
            key: self._inspected_on(group, key, inspections) for key, obstacle in obstacles.items() if not obstacle
        }
        if not usable:
            raise self._no_target(group, obstacles)

        def rank(node_id: str) -> tuple[bool, int, int]:
            load = sum(task.node_id == node_id for task in tasks)
            return any(arrival.has_content for arrival in usable[node_id]), load, -(usable[node_id][0].room >> 30)

        target = min(usable, key=rank)
        originals = self._originals(group)
        arrivals = usable[target]
        data = [
            MovedData(old.kind, old.source, new.source, old.options, old.mount, new.mount, outer != number)
            for number, (old, new, (outer, dummy)) in enumerate(
                zip(originals, arrivals, _nesting(originals), strict=False)
            )
        ]
        services = [self._service(group, name, target) for name in group.services]
        move = Move(move_id, group.source, target, data, services, self._scope.sources, self._scope.queued_after(group))
        self._taken.update({(target, disk): size for disk, size in _needs(originals, arrivals).items()})
        self._paths[target] += [arrival.path for arrival in arrivals]
        self._layout.apply(move)
        replaced = [f"{arrival.kind} {arrival.source}" for arrival in arrivals if arrival.has_content]
        return TargetChoice(move, [original.size for original in originals], replaced)

    def _require_readable(self, group: MoveGroup) -> None:
        host = self._swarm.hosts[group.source]
        if self._sources[host].value is None:
            raise Refused(group.attempted, t"{host}: {self._sources[host].cause}", "Nothing was changed")
        own = {self._swarm.services[name].facts.id for name in group.services}
        for data, found in zip(group.data, self._originals(group), strict=False):
            if found.problem:
                raise Refused(group.attempted, t"{host}: {found.problem}")
            if not found.exists:
                raise Refused(group.attempted, f"{host} lacks its {data}", "Start the service on its data first")
            if others := sorted(name for name, service in found.users.items() if service not in own):
                cause = f"{', '.join(others)} on {host} uses {data} too, and cannot move with it"
                raise Refused(group.attempted, cause, "Stop these containers, and run again")

    def _candidates(self, group: MoveGroup) -> list[str]:
        named = group.target or self._scope.target
        return [named] if named else sorted(self._places.keys() - set(self._scope.sources), key=self._layout.name)

    def _no_target(self, group: MoveGroup, obstacles: t.Mapping[str, str]) -> Refused:
        if len(self._places) == 1:
            return Refused(group.attempted, "the swarm has no other node", "Add one with quorate.swarm.bootstrap")
        if not obstacles:
            remedy = t"Add a node, or choose one: add {say.options({'move_data_target': 'NODE'})}"
            return Refused(group.attempted, "data leaves every node", remedy)
        reasons = [say.text(t"{self._layout.name(key)}: {text.rstrip('.')}") for key, text in obstacles.items()]
        more = f". {len(reasons) - _MOST_NODES} more nodes are not shown" if len(reasons) > _MOST_NODES else ""
        return Refused(group.attempted, t"no node can take it. {say.join('. ', reasons[:_MOST_NODES])}{more}")

    # -- why a node cannot take a group: a clause, or an empty string ----------------------------------------------

    def _rule_against(self, group: MoveGroup, node_id: str) -> str:
        place = self._places[node_id]
        architecture = self._places[group.source].facts.get(_ARCHITECTURE, "")
        if (place.node.state, place.node.availability) != ("ready", "active") or IN_MAINTENANCE in place.node.labels:
            return f"it takes no tasks (state {place.node.state}, availability {place.node.availability})"
        if node_id not in self._swarm.facts:
            return self._swarm.why_unseen(node_id)
        if problem := range_problem(*(id_range_of(self._swarm.data_root(end)) for end in (group.source, node_id))):
            return problem
        for name in group.services:
            if self._layout.has_never_started(name):
                continue
            spec = self._layout.specs[name]
            constraints = without_pins(name, constraints_of(spec))
            if unmet := [constraint for constraint in constraints if not place.meets(constraint)]:
                return f"it does not meet {' and '.join(unmet)} of service {name}"
            if not qualifies(place, with_constraints(spec, [])["TaskTemplate"]):
                return f"it lacks the platform or a plugin of service {name}"
        if not self._scope.target and not place.has(_ARCHITECTURE, architecture):
            option = say.options({"move_data_target": self._swarm.hosts[node_id]})
            return say.text(t"the data was written on {architecture}. If it is portable, add {option}")
        return missing_volume(self._layout, group, node_id)

    def _crowding(self, group: MoveGroup, node_id: str, tasks: t.Iterable[Task]) -> str:
        layout = self._layout
        here = [task for task in tasks if task.node_id == node_id]
        cpus, memory = self._places[node_id].resources
        cpus = cpus - sum(task.cpus for task in here)
        memory = memory - sum(task.memory for task in here)
        present = collections.Counter(task.service_id for task in here)
        specs = (service["Spec"] for service in self._swarm.workloads.services if present[service["ID"]])
        ports = {port for spec in specs for port in reserved_ports(spec)}
        for slot in group.slots:
            if not layout.is_started_by_move(slot.service):
                continue
            spec = layout.specs[slot.service]
            key = self._swarm.services[slot.service].facts.id
            needed = reservations_of(spec["TaskTemplate"])
            cpus = cpus - needed[0]
            memory = memory - needed[1]
            present[key] += 1
            if present[key] > most_per_node(spec) or ports & reserved_ports(spec):
                return f"a limit of replicas or a published port keeps service {slot.service} off it"
            if any(needed) and min(cpus, memory) < 0:
                return f"it lacks the CPUs or the memory that service {slot.service} reserves"
        named = self._named_on(group, node_id)
        users = [str(slot) for slot in layout.slots_on(node_id) if layout.uses(slot, node_id, named)]
        return f"{abridged(users, 3)} has other data there under the same name" if users else ""

    def _finding(self, group: MoveGroup, node_id: str, inspections: Inspections) -> str:
        outcome = inspections[self._swarm.hosts[node_id]]
        if outcome.value is None:
            return outcome.cause
        originals = self._originals(group)
        arrivals = self._inspected_on(group, node_id, inspections)
        problems = [
            *(self._occupation(node_id, arrival) for arrival in arrivals),
            *map(outcome.value.lacking.get, self._images(group)),
            *self._path_problems(group, node_id, outcome.value),
        ]
        if any(problems):
            return next(filter(None, problems))
        if _nesting(originals) != _nesting(arrivals):
            return "the paths of the data contain each other in another way there. Create the same symbolic links"
        for disk, size in _needs(originals, arrivals).items():
            room = next(arrival.room for arrival in arrivals if arrival.disk == disk) - self._taken[node_id, disk]
            if room < size:
                return f"it has room for {size_text(max(room, 0))}, and {size_text(size)} are needed"
        return ""

    def _path_problems(self, group: MoveGroup, node_id: str, target: DataMoveResult) -> t.Iterator[str]:
        source = self._sources[self._swarm.hosts[group.source]].value or DataMoveResult()
        for path in staying_paths(self._layout, group, node_id):
            if path.target in target.lacking and not (
                path.source in source.lacking and self._has_broken_service(group)
            ):
                yield target.lacking[path.target]
            elif path.needs_files and path.target in target.empty_paths and path.source not in source.empty_paths:
                yield (
                    f"it has no files in {path.target}, which is mounted and does not move. "
                    "Copy them there. If they are not needed, add "
                    + say.options({"swarm_disposable_volumes": with_disposable(self._layout, path.source)})
                )

    def _has_broken_service(self, group: MoveGroup) -> bool:
        return any(map(self._layout.has_never_started, group.services))

    def _occupation(self, node_id: str, found: InspectedData) -> str:
        data = f"{found.kind} {found.source}"
        if found.users:
            return f"{', '.join(sorted(found.users))} uses {data} there"
        if any(paths_overlap(found.path, path) for path in self._paths[node_id]):
            return f"another move of this run brings data to {found.path}"
        if found.has_content and self._scope.options.existing != "set_aside":
            return say.text(
                t"it already has data in {data}. To set that aside, add {say.options({'move_data_existing': 'set_aside'})}"
            )
        return found.problem

    # -- a group on a node -----------------------------------------------------------------------------------------

    def _named_on(self, group: MoveGroup, node_id: str) -> list[LocalData]:
        names: dict[LocalData, LocalData] = {}
        for slot in group.slots:
            for old, new in zip(
                self._layout.mounts_of(slot, group.source), self._layout.mounts_of(slot, node_id), strict=False
            ):
                if names.setdefault(old, new) != new:
                    cause = f"only some of the mounts of {old} have the name of their node as a template"
                    raise Refused(group.attempted, cause, "Write them alike")
        return [names[data] for data in group.data]

    def _inspected_on(self, group: MoveGroup, node_id: str, inspections: Inspections) -> list[InspectedData]:
        result = inspections[self._swarm.hosts[node_id]].value
        inspected = result.data if result else ()
        found = {LocalData(data.kind, data.source): data for data in inspected}
        return [found[data] for data in self._named_on(group, node_id)]

    def _originals(self, group: MoveGroup) -> list[InspectedData]:
        return self._inspected_on(group, group.source, self._sources)

    def _images(self, group: MoveGroup) -> list[str]:
        return [
            self._swarm.services[name].facts.image for name in group.services if self._layout.is_started_by_move(name)
        ]

    def _service(self, group: MoveGroup, name: str, target: str) -> MovedService:
        layout = self._layout
        before = sorted(self._layout.nodes[name].items())
        nodes = [target if ServiceSlot(name, number) in group.slots else key for number, key in before]
        constraints = constraints_of(layout.specs[name])
        homes = sorted(set(nodes) - {""})
        return MovedService(
            id=self._swarm.services[name].facts.id,
            name=name,
            mounts=mounts_digest(layout.specs[name]),
            former_nodes=[] if layout.is_idle(name) else [key or group.source for dummy, key in before],
            nodes=[] if layout.is_idle(name) else nodes,
            former_constraints=constraints,
            constraints=pinned(name, constraints, homes, self._swarm.nodes),
            former_homes=layout.homes[name],
            homes=homes,
            activity=layout.activities[name],
        )


def _nesting(found: t.Sequence[InspectedData]) -> list[tuple[int, str]]:
    """Return for each volume or path the index of the outermost item that contains it, and its path in that item.

    Among equal paths, a volume is outermost.
    """
    order = sorted(range(len(found)), key=lambda number: (len(found[number].path), found[number].kind != "volume"))
    nesting = []
    for data in found:
        outer = next(number for number in order if paths_overlap(found[number].path, data.path))
        nesting.append((outer, posixpath.relpath(data.path, found[outer].path)))
    return nesting


def _needs(originals: t.Sequence[InspectedData], arrivals: t.Sequence[InspectedData]) -> t.Counter[int]:
    """Count the bytes still to be copied to each disk of a target."""
    needs: t.Counter[int] = collections.Counter()
    for number in {outer for outer, dummy in _nesting(originals)}:
        needs[arrivals[number].disk] += max(0, originals[number].size - arrivals[number].size)
    return needs
