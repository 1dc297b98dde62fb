# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the data that a swarm has with what it should have, by its services' specs and its earlier points. Pure.

Data is identified by its lineage (module_utils/data/volumes/lineage.py). A task that has run on some data has a claim on it. The
claim is broken if that data is on no node. Whether a task runs on other data is decided by workloads/data_location.py, to
which the claims are evidence. Either fails every backup that selects the data, until the task is back on it or the user gives
it up. A declared job may run on any node, so the ledger records its local volumes without holding it to them.
"""

import collections
import dataclasses
import functools
import typing as t

from .....module_utils import say
from .....module_utils.encoding import Json
from .....module_utils.engine.services.activity import Activity
from .....module_utils.engine.services.purpose import is_declared_job
from .....module_utils.engine.services.storage import LocalData
from .....module_utils.workloads.data_location import Claims, Status
from .....module_utils.workloads.move_record import HOME
from .....module_utils.workloads.node_map import Machine, Match
from .....module_utils.workloads.overrides.registry import OVERRIDES
from ..point.manifest import KnownData, Ledger, Point, Use, lineage_id
from ..point.task_names import task_names
from ..sources.network_storage import NETWORK_LINEAGE, network_lineage
from ..sources.selection import DataSelection
from ..sources.services import Service
from ..sources.settings import Selector
from ..sources.swarm_data import DataItem
from .service_commands import declare_job_command, send_back_command
from .silent_nodes import SilentNodes

Key = tuple[str, LocalData]


def ledger_of(points: t.Iterable[Point]) -> Ledger:
    """Build the ledger from the points of one swarm, newest first. Reading stops at the first point that has a ledger."""
    without_ledger = []
    ledger = Ledger()
    for point in points:
        if point.ledger:
            ledger = point.ledger
            break
        without_ledger.append(point)
    known = {entry.lineage: entry for entry in ledger.data}
    images = set(ledger.images)
    for point in reversed(without_ledger):
        images.update(name for image in point.images for name in image.services)
        for copy in point.copies:
            claims = [use for use in copy.uses if use.slots]
            hostname = point.hostname(copy.node_id)
            known[copy.lineage] = KnownData(
                copy.lineage, copy.kind, copy.source, copy.node_id, hostname, claims, is_marked=False
            )
    return Ledger(
        list(known.values()),
        sorted(images),
        ledger.given_up,
        [] if without_ledger else ledger.bare_nodes,
        ledger.optional,
        ledger.mounts,
    )


@dataclasses.dataclass(frozen=True)
class MissingData:
    """Data that a service should have, and does not."""

    service: Service
    mount: Json
    data: LocalData
    what: str  #: the problem, as a sentence without a full stop
    lineage: str = ""  #: empty if no point has that data
    slots: tuple[int, ...] = ()
    home: str = ""  #: the ID of the node with the data, if a task has left it
    removed_host: str = ""  #: the host that has the data, if the swarm has removed its node

    @property
    def key(self) -> str:
        return f"{self.service.name}:{self.mount['Source']}"

    @property
    def rejoin_advice(self) -> str:
        """The advice to rejoin the removed node that has this data."""
        return say.text(
            t"Join {self.removed_host} again, and return the service to its data: {send_back_command(self.service.name)}"
        )

    def __str__(self) -> str:
        name = f"service/{self.service.name}"
        if self.removed_host:
            remedy = self.rejoin_advice
        elif self.home:
            remedy = say.text(t"Send it back: {send_back_command(self.service.name)}")
        elif self.lineage.startswith(NETWORK_LINEAGE):
            remedy = "Mount that network storage again"
        elif self.lineage:
            remedy = say.text(t"Restore it: {say.playbook('restore_data', {'restore_data': name})}")
        else:
            remedy = "Start it on its data"
        advice = _job_advice(self.service)
        if self.home and self.data.kind != "volume":
            advice = say.text(t". If it only reads files that all hosts have, mount them read-only{advice}")
        if not self.removed_host and not self.lineage.startswith(NETWORK_LINEAGE):
            advice = say.text(t". If it is a cache, add {self.data.source} to swarm_disposable_volumes{advice}")
        return say.text(
            t"{self.what}. {remedy}. To give up all missing data of the service instead, add {say.options({'backup_data_give_up': name})}{advice}."
        )


class LedgerComparison:
    """The result of comparing a swarm's present data with its ledger: what is missing, lost or given up.

    Attributes:
        lineages: The lineage of each item. New data starts a new lineage.
        failures: The selected data that is missing.
        lost: The selected data that a point has, and that is on no node.
        undecided: The items that a restore has found in place of their data, unless the user gives that data up.
        notes: What has been given up, or has vanished, since the ledger was written.
    """

    def __init__(self, selection: DataSelection, ledger: Ledger, give_up: t.Sequence[Selector], point_id: str) -> None:
        self._selection = selection
        self._swarm = selection.swarm
        self._ledger = ledger
        self._known = {entry.lineage: entry for entry in ledger.data}
        self._jobs = {name for name, service in self._swarm.services.items() if is_declared_job(service.spec)}
        self._other_content = [item for item in self._swarm.items if self._awaits_choice(item)]
        self.undecided = {item.key for item in self._other_content if not self.is_item_named(item, give_up)}
        self._holders = self._find_holders()
        inherited = {item.key: lineage for lineage, item in self._holders.items()}
        self.lineages = {
            item.key: inherited.get(item.key) or lineage_id(point_id, *item.key) for item in self._swarm.items
        }
        records = (item.lineage for item in self._swarm.items if item.lineage)
        self._replaced = {lineage for record in records for lineage in record.replaced} - self._holders.keys()
        self._located = self._swarm.locate(self._claimed_nodes())
        left, self._suspected = self._left_data()
        lost: list[MissingData] = []
        for known in ledger.data:
            if known.lineage not in self._replaced:
                lost += self._lost(known)
        broken = [*lost, *left]
        self._absent = list(self._absent_data())
        reported = {gap.key for gap in broken}.union(ledger.given_up)
        gaps = [*broken, *(gap for gap in self._absent if gap.key not in reported)]
        self._open = [gap for gap in gaps if not _is_named(gap, give_up)]
        self._given_up = [gap for gap in gaps if _is_named(gap, give_up)]
        self._claimed = {gap.lineage for gap in self._open}
        self.failures = list(dict.fromkeys(str(gap) for gap in self._open if self._is_selected(gap)))
        self.lost = [gap for gap in lost if self._is_selected(gap) and not _is_named(gap, give_up)]
        self.notes = [say.text(t"Given up: {gap.what}") for gap in self._given_up] + list(self._vanished())
        self.notes += [
            _suspicion(gap) for gap in self._suspected if self._is_selected(gap) and not _is_named(gap, give_up)
        ]
        self._silent = SilentNodes(selection, ledger)
        self.failures += self._silent.failures
        self.notes += self._silent.notes
        self._given_up += [gap for gap in self._suspected if _is_named(gap, give_up)]
        self._suspected = [gap for gap in self._suspected if not _is_named(gap, give_up)]

    def matches(self, selector: Selector) -> bool:
        """Whether an entry of backup_data_give_up names anything that the swarm has or misses."""
        is_missing = any(_is_named(gap, [selector]) for gap in (*self._given_up, *self._absent))
        return is_missing or self._selection.matches(selector)

    def is_settled_by(self, selector: Selector) -> bool:
        """Whether an entry of backup_data_give_up gives up data that is missing, left behind or replaced."""
        is_missing = any(_is_named(gap, [selector]) for gap in self._given_up)
        return is_missing or any(self.is_item_named(item, [selector]) for item in self._other_content)

    # -- which item is which data -----------------------------------------------------------------------------

    def _awaits_choice(self, item: DataItem) -> bool:
        facts = self._swarm.facts.get(item.node.id)
        return bool(facts and facts.storage and facts.storage.is_undecided(item.data))

    def is_item_named(self, item: DataItem, selectors: t.Iterable[Selector]) -> bool:
        """Whether any selector names an item, or a service that mounts it."""
        names = [name for use in item.uses for name in self._swarm.services[use.service].names]
        return any(selector.names_data(item.data) or selector.selects_service(names) for selector in selectors)

    def _find_holders(self) -> dict[str, DataItem]:
        """Map each lineage to the volume or path that holds it. If a restore to another node has left two, the one in use wins."""
        unmarked = collections.defaultdict(list)
        for known in self._known.values():
            if not known.is_marked or known.node_id not in self._swarm.facts:
                unmarked[known.data].append(known)
        candidates = collections.defaultdict(list)
        for item in self._swarm.items:
            if item.remote:
                lineage = network_lineage(item.data, item.remote)
            elif item.key in self.undecided and not item.lineage:
                continue
            else:
                lineage = item.lineage.id if item.lineage else self._by_name(item, unmarked[item.data])
            if lineage:
                candidates[lineage].append(item)
        return {lineage: self._heir(lineage, own) for lineage, own in candidates.items()}

    def _heir(self, lineage: str, items: t.Sequence[DataItem]) -> DataItem:
        last_node = self._known[lineage].node_id if lineage in self._known else ""
        return max(
            items,
            key=lambda item: (
                bool(item.remote) and not self._selection.why_skipped(item),
                any(use.slots for use in item.uses),
                item.lineage is not None,
                item.node.id == last_node,
            ),
        )

    def _by_name(self, item: DataItem, namesakes: t.Iterable[KnownData]) -> str:
        """Find an item's lineage by its name, if its record cannot exist yet, or cannot be read because its node is silent."""
        present = (namesake for namesake in namesakes if not namesake.is_retired)
        for known in sorted(present, key=lambda namesake: namesake.node_id != item.node.id):
            is_namesake = Machine.of(item.node).match(Machine(hostname=known.hostname)) >= Match.HOSTNAME
            has_rejoined = is_namesake and known.node_id not in self._swarm.facts
            if known.node_id == item.node.id or (
                not known.is_marked and (has_rejoined or self._was_moved(known, item))
            ):
                return known.lineage
        return ""

    def _was_moved(self, known: KnownData, item: DataItem) -> bool:
        """Whether move_data has moved the known data to this item's node before it had a lineage record."""
        is_home = any(HOME + claim.service in item.node.labels for claim in known.claims)
        return is_home and all(other.key != (known.node_id, known.data) for other in self._swarm.items)

    def _may_exist(self, known: KnownData) -> bool:
        is_unseen = known.node_id in self._swarm.nodes and known.node_id not in self._swarm.facts
        return known.lineage in self._holders or known.lineage in self._swarm.recorded_lineages or is_unseen

    # -- what is missing -----------------------------------------------------------------------------------------

    def _binding(self, known: KnownData, claims: t.Iterable[Use]) -> list[Use]:
        """Return the claims that still bind: all except those of declared jobs on a local volume, which a prune may remove."""
        is_prunable = known.kind == "volume" and not known.lineage.startswith(NETWORK_LINEAGE)
        return [claim for claim in claims if not (is_prunable and claim.service in self._jobs)]

    def _lost(self, known: KnownData) -> t.Iterator[MissingData]:
        """Yield data that is on no node as missing, for each service that still claims it. A slot that was scaled away has no claim."""
        if self._may_exist(known):
            return
        is_network = known.lineage.startswith(NETWORK_LINEAGE)
        if is_network and any(item.remote and item.data == known.data for item in self._swarm.items):
            return  # the user has given it another server or export
        removed_host = "" if is_network else self._removed_host(known)
        for claim in self._binding(known, known.claims) or self._binding(known, self._stopped_writers(known)):
            service = self._swarm.services.get(claim.service)
            mounts = [mount for mount in service.mounts if mount["Source"] == claim.template] if service else []
            if not service or not mounts:
                continue
            if not service.facts.replicas or any(replica.slot in claim.slots for replica in service.facts.replicas):
                what = f"Service {service.name} has lost its {known.data}, which was on " + say.node(known.hostname)
                if removed_host:
                    what = f"The {known.data} of service {service.name} is on {removed_host}, whose node was removed"
                slots = tuple(claim.slots)
                yield MissingData(service, mounts[0], known.data, what, known.lineage, slots, removed_host=removed_host)

    def _removed_host(self, known: KnownData) -> str:
        """Return the host of a removed node that had some data, unless it has reported that the volume is gone."""
        for host, info in self._swarm.swarm.infos.items():
            if info.node_id != known.node_id or known.node_id in self._swarm.nodes:
                continue
            held = info.facts.data
            if held is None or known.kind != "volume" or any(volume.name == known.source for volume in held.volumes):
                return host
        return ""

    def _stopped_writers(self, known: KnownData) -> list[Use]:
        """Return the mounts of services that no backup has seen running, if no node has other data of that name for them."""
        if known.is_retired or any(
            item.data == known.data and item.key not in self.undecided for item in self._swarm.items
        ):
            return []
        mounts = self._swarm.mounts.naming(known.data, self._swarm.any_node)
        uses = (service.use_of(mount, []) for service, mount in mounts if service.facts.activity is Activity.STOPPED)
        return [use for use in uses if not use.read_only]

    def _place_of(self, known: KnownData) -> Key:
        holder = self._holders.get(known.lineage)
        return holder.key if holder else (known.node_id, known.data)

    def _claimed_nodes(self) -> Claims:
        claims = {}
        for known in self._known.values():
            is_local = not known.lineage.startswith(NETWORK_LINEAGE)
            if is_local and self._may_exist(known) and known.lineage not in self._replaced:
                node_id, data = self._place_of(known)
                claims.update({(claim.service, slot, data): node_id for claim in known.claims for slot in claim.slots})
        return claims

    def _left_data(self) -> tuple[list[MissingData], list[MissingData]]:
        """Find the data whose task runs, or ran last, on another copy. Returns the certain cases and the suspected ones."""
        lineages = {**{self._place_of(known): known.lineage for known in self._known.values()}, **self.lineages}
        claims = self._claimed_nodes()
        certain: list[MissingData] = []
        suspected: list[MissingData] = []
        for located in self._located:
            is_removed = located.service not in self._swarm.services  # while the facts were gathered
            if is_removed or located.service in self._jobs:
                continue
            task = located.as_server or located
            service = self._swarm.services[task.service]
            here = next((replica.node_id for replica in service.facts.replicas if replica.slot == task.slot), "")
            if here not in self._swarm.nodes or task.home in ("", here):  # an ended task may name a lost node
                continue
            home = self._swarm.nodes[task.home]
            left, current = map(say.node, (home.hostname, self._swarm.workloads.hostname(here)))
            for mount in service.mounts:
                data = service.data_of(mount, home, task.slot)
                is_shared = any(service.mount_names(mount, data, home, slot) for slot in service.slots_on(home.id))
                if data not in task.data or (is_shared and task.status is not Status.LEFT):
                    continue
                is_home = task.is_certain or claims.get((task.service, task.slot, data)) == home.id
                is_certain = is_home and not located.as_server
                verb = "has left" if is_certain else "may have left"
                what = say.text(t"Task {task.name} {verb} its {data} on {left}, and has other data on {current}")
                gap = MissingData(service, mount, data, what, lineages.get((home.id, data), ""), (task.slot,), home.id)
                (certain if is_certain else suspected).append(gap)
        return certain, suspected

    def _absent_data(self) -> t.Iterator[MissingData]:
        """Yield the mounts whose data should exist, and is on no node."""
        items = collections.defaultdict(list)
        for item in self._swarm.items:
            for use in item.uses:
                items[use.service, use.template].append(item)
        for service in self._swarm.services.values():
            for mount in service.mounts:
                if mount["Type"] == "bind" and self._swarm.is_system_path(mount["Source"]):
                    continue
                for slot in self._slots_with_data(service, mount):
                    own = items[service.name, mount["Source"]]
                    if not any(service.mount_names(mount, candidate.data, candidate.node, slot) for candidate in own):
                        yield self._absence(service, mount, slot)

    def _slots_with_data(self, service: Service, mount: Json) -> t.Collection[int | None]:
        """Return the slots for which a mount should have data, whatever the ledger says. None stands for any slot.

        A volume is created with the first container, and may be pruned after a job. A path may be older than its service.
        """
        replicas = service.facts.replicas
        is_path = mount["Type"] == "bind"
        if replicas and not set(OVERRIDES).isdisjoint(service.spec["Labels"]):  # such as parked: it waits for its data
            return {replica.slot for replica in replicas}
        if is_path and not service.has_run:
            return [] if self._is_ruled_out(service, mount) else [None]
        if service.name in self._jobs and not is_path:
            return []
        if service.facts.activity.is_idle and service.facts.may_change_nodes:
            return []
        return {replica.slot for replica in replicas if replica.node_id}

    def _is_ruled_out(self, service: Service, mount: Json) -> bool:
        """Whether a bind mount that no node has reported cannot have any data of its service."""
        if service.facts.activity is Activity.NEVER_STARTED:
            return True
        return all(
            node.id in self._swarm.searched and "{{" not in service.data_of(mount, node, None).source
            for node in self._swarm.eligible_nodes(service)
            if node.state != "down"
        )

    def _absence(self, service: Service, mount: Json, slot: int | None) -> MissingData:
        data = service.data_of(mount, self._swarm.any_node, slot)
        if data.kind == "volume":
            return MissingData(service, mount, data, f"The {data} of service {service.name} is on no node")
        return MissingData(
            service, mount, data, f"Service {service.name} has no task, so the node with its {data} is unknown"
        )

    def _is_selected(self, gap: MissingData) -> bool:
        return self._selection.selects_mount(gap.service, gap.mount, gap.data)

    @functools.cached_property
    def awaited(self) -> set[str]:
        """The lineages in whose place a restore has found other content."""
        names = {data for dummy, data in self.undecided}
        return {known.lineage for known in self._known.values() if known.data in names and not known.is_retired}

    def _is_retired(self, known: KnownData) -> bool:
        return not self._may_exist(known) and known.lineage not in self._claimed and known.lineage not in self.awaited

    def _vanished(self) -> t.Iterator[str]:
        for known in self._known.values():
            was_backed_up = not (known.is_retired or (known.coverage and known.coverage.is_dropped))
            if self._is_retired(known) and was_backed_up and known.lineage not in self._replaced:
                yield say.text(
                    t"The {known.data} of {say.node(known.hostname)} no longer exists. Its newest copy stays in the repository"
                )

    # -- which copy is live --------------------------------------------------------------------------------------

    def uses_of(self, item: DataItem) -> list[Use]:
        """Return the mounts and slots to record in an item's copy. A task that has left its data counts there, not for the new volume."""
        uses = []
        for use in item.uses:
            slots = set(use.slots)
            for gap in self._moves.get(f"{use.service}:{use.template}", ()):
                slots = slots.union(gap.slots) if (gap.home, gap.data) == item.key else slots.difference(gap.slots)
            uses.append(dataclasses.replace(use, slots=sorted(slots)))
        return uses

    @functools.cached_property
    def _moves(self) -> dict[str, list[MissingData]]:
        found = collections.defaultdict(list)
        for gap in self._open:
            if gap.home:
                found[gap.key].append(gap)
        return found

    @functools.cached_property
    def _blocked(self) -> set[tuple[str, int]]:
        """The mounts and slots that get no claim on the data that they have now."""
        return {(gap.key, slot) for gap in (*self._open, *self._suspected) for slot in gap.slots}

    @functools.cached_property
    def _taken_over(self) -> dict[tuple[str, int], DataItem]:
        """The item that each task legitimately uses, by mount and slot."""
        items = {}
        for item in self._swarm.items:
            for use in item.uses:
                mount = f"{use.service}:{use.template}"
                for slot in use.slots:
                    if slot and (mount, slot) not in self._blocked:
                        items[mount, slot] = item
        return items

    @functools.cached_property
    def chosen(self) -> dict[Key, list[str]]:
        """The volumes and paths that now replace other data, each with its tasks. Their nodes record that for runs without a ledger."""
        changed = {(gap.key, slot) for gap in self._given_up for slot in gap.slots}
        for known in self._known.values():
            for claim in self._binding(known, known.claims):
                changed.update((f"{claim.service}:{claim.template}", slot) for slot in self._moved_on(known, claim))
        accepted = {item.key for item in self._other_content} - self.undecided
        keys = accepted | {self._taken_over[mount_slot].key for mount_slot in changed if mount_slot in self._taken_over}
        return {item.key: task_names(self._claims(item, [])) for item in self._swarm.items if item.key in keys}

    def _moved_on(self, known: KnownData, claim: Use) -> list[int]:
        """Return the slots of a claim that have legitimately switched to other data."""
        by_slot = {slot: self._taken_over.get((f"{claim.service}:{claim.template}", slot)) for slot in claim.slots}
        return [slot for slot, item in by_slot.items() if item and self.lineages[item.key] != known.lineage]

    # -- the next ledger -----------------------------------------------------------------------------------------

    def next_ledger(self, stored: t.Collection[Key], images: t.Iterable[str]) -> Ledger:
        """Build the ledger for the new point, which stores these items and the images of these services."""
        entries = {key: self._carried(known) for key, known in self._known.items()}
        for item in self._swarm.items:
            lineage = self.lineages[item.key]
            is_stored = item.key in stored
            before = entries.get(lineage)
            if before or is_stored:
                claims = self._claims(item, before.claims if before else [])
                is_marked = is_stored or item.lineage is not None or bool(before and before.is_marked)
                node = item.node
                data = item.data
                entries[lineage] = KnownData(lineage, data.kind, data.source, node.id, node.hostname, claims, is_marked)
        given_up = {gap.key for gap in self._given_up}.union(self._ledger.given_up) & {gap.key for gap in self._absent}
        saved = {*self._ledger.images, *images} & self._swarm.services.keys()
        return Ledger(list(entries.values()), sorted(saved), sorted(given_up), self._silent.bare)

    def _carried(self, known: KnownData) -> KnownData:
        if self._is_retired(known):
            return dataclasses.replace(known, claims=[], is_retired=True)
        dropped = {gap.service.name for gap in self._given_up if gap.lineage == known.lineage}
        claims = []
        for claim in known.claims:
            slots = sorted(set(claim.slots).difference(self._moved_on(known, claim)))
            if slots and claim.service not in dropped:
                claims.append(dataclasses.replace(claim, slots=slots))
        return dataclasses.replace(known, claims=claims, is_retired=False)

    def _claims(self, item: DataItem, before: t.Iterable[Use]) -> list[Use]:
        """Return the claims on an item for the next ledger.

        A task gets no claim on its new data while its old one is broken. A stopped service keeps its claims.
        """
        claims = {(use.service, use.template): use for use in before}
        for use, counted in zip(item.uses, self.uses_of(item), strict=False):
            key = f"{use.service}:{use.template}"
            slots = [slot for slot in counted.slots if slot not in use.slots or (key, slot) not in self._blocked]
            if slots:
                claims[use.service, use.template] = dataclasses.replace(use, slots=slots)
        return list(claims.values())


def _suspicion(gap: MissingData) -> str:
    """Return the warning about a task that may have left its data."""
    name = f"service/{gap.service.name}"
    return say.text(
        t"{gap.what}. If the task has the right data, add {say.options({'backup_data_give_up': name})} once{_job_advice(gap.service)}"
    )


def _job_advice(service: Service) -> str:
    """Return the advice to declare a service a job, if it behaves like one and is not declared; otherwise empty."""
    if not service.facts.runs_to_completion or is_declared_job(service.spec):
        return ""
    return say.text(t". If it is a job that may run on any node, say so: {declare_job_command(service.name)}")


def _is_named(gap: MissingData, selectors: t.Iterable[Selector]) -> bool:
    return any(selector.selects_service(gap.service.names) or selector.names_data(gap.data) for selector in selectors)
