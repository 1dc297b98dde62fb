# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assemble the manifest of a recovery point from what was selected and what the hosts report. Pure."""

import dataclasses
import functools
import posixpath
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.storage import rendered
from ....module_utils.host.id_ranges import id_range_of
from ....module_utils.results.archive_fetch import FetchedArchive
from ....module_utils.results.backup import BackupResult
from ....module_utils.results.data_backup import DataBackupResult
from ....module_utils.results.engine_setup import EngineSetup
from ....module_utils.workloads.former_mounts import LeftData, Migration, MountHistory
from ...framework.planning.accepted_findings import AcceptedFindings
from ...framework.planning.plan import Play
from ...framework.planning.swarms import Swarm
from ...stores.points.backup.ledger import LedgerComparison
from ...stores.points.backup.left_mounts import LEFT_MOUNT, LeftMounts
from ...stores.points.point.manifest import (
    SHARED_STORE,
    BindSource,
    Copy,
    Declarations,
    Ledger,
    Point,
    PointArchive,
    PointNode,
    PointService,
    Review,
    SavedImage,
    point_id,
)
from ...stores.points.results import OpenedRepository
from ...stores.points.sources.commands import recorded_service
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.settings import Selector
from ...stores.points.sources.swarm_data import SwarmData
from .coverage import with_coverage
from .image_selection import wanted_images
from .mount_routes import mount_routes
from .optional_copies import optional_copies, with_optional
from .options import BackupDataOptions
from .service_needs import needs_of
from .suspects import Suspects

#: How Ansible reports a module that ended without a result.
_NO_RESULT = "Module result deserialization failed"


class NewPoint:
    """The recovery point that a run of backup_data makes of one swarm.

    A node's result counts only for what that node was asked to store.
    """

    def __init__(self, play: Play, swarm: Swarm, created: str) -> None:
        self.play = play.for_hosts(swarm.infos)
        self._created = created
        self.id = point_id(created)
        self.manager = str(swarm.host)
        self.cluster_id = swarm.cluster_id
        self.shared = self.play.shared
        self._swarm = SwarmData(self.play, swarm)
        self.selection = DataSelection(self._swarm, self.shared)
        self.images = wanted_images(self.selection, Selector.parse(self.shared.swarm_data_images, "swarm_data_images"))
        with_data = {*self.selection.groups, *(item.node.id for item in self.selection.optional)}
        #: The IDs of the nodes that have something to store.
        self.busy_nodes = [
            node_id for node_id in self._swarm.facts if node_id in with_data or self.images.read_from(node_id)
        ]

    @functools.cached_property
    def comparison(self) -> LedgerComparison:
        """The comparison with the swarm's ledger. The repository must have been opened."""
        return LedgerComparison(self.selection, self.ledger, self.give_up, self.id)

    @functools.cached_property
    def _mounts(self) -> MountHistory:
        return self._swarm.mount_history(self.ledger.mounts)

    @functools.cached_property
    def _left(self) -> list[LeftData]:
        accepted = AcceptedFindings(self.shared.swarm_accepted_findings)
        return [left for left in self._mounts.left() if not accepted.covers(LEFT_MOUNT, left.former.service)]

    @functools.cached_property
    def left_mounts(self) -> list[LeftMounts]:
        """The data that services have certainly left by changing their mounts, if some recovery point has data of theirs."""
        protected = {use.service for item in self.selection.wanted for use in item.uses}
        protected.update(claim.service for known in self.ledger.data for claim in known.claims)
        grouped = LeftMounts.by_service(self._left, self._swarm.workloads)
        return [left for left in grouped if left.is_certain and left.service in protected]

    @property
    def ledger(self) -> Ledger:
        """The ledger of the previous point."""
        return self.opened.ledgers[self.cluster_id] if self.opened else Ledger()

    @functools.cached_property
    def opened(self) -> OpenedRepository | None:
        return self.play.outcome("opened", OpenedRepository, self.manager).value

    @property
    def give_up(self) -> list[Selector]:
        return Selector.parse(self.play.options_for(BackupDataOptions).give_up, "backup_data_give_up")

    @property
    def _days(self) -> int:
        return self.play.options_for(BackupDataOptions).kept_copy_days

    @property
    def selects_nothing(self) -> bool:
        """Whether no setting or label selects anything. `all` is a selection even in a swarm without data."""
        if any(map(self.selection.matches, self.selection.selectors)):
            return False
        failures = self.selection.failures or self.selection.doubtful_nodes or self.images.failures
        may_find_data = self._swarm.host_paths and not self._swarm.has_searched
        has_work = self.selection.optional or any(map(self._has_required_work, self._swarm.facts))
        return not (has_work or failures or may_find_data or self.selection.has_selected_mounts)

    def images_from(self, node_id: str) -> list[str]:
        return [image.id for image in self.images.read_from(node_id) if not image.is_optional]

    def extra_images_from(self, node_id: str) -> list[SavedImage]:
        optional = (image for image in self.images.read_from(node_id) if image.is_optional)
        return [image for image in optional if image.id not in self.images_without_room]

    @functools.cached_property
    def images_without_room(self) -> dict[str, str]:
        if self.opened is None or self.opened.free is None:
            return {}
        return self.images.without_room(self.opened.free, self.opened.images.get(self.cluster_id, []))

    def store_of(self, node_id: str) -> str:
        """Return the store of a node's host. The repository must have been opened."""
        return (self.opened.stores if self.opened else {}).get(self._swarm.hosts[node_id], SHARED_STORE)

    def image_notes(self) -> list[str]:
        """Return the warnings about images that are not saved."""
        notes = [*self.images.notes, *self.images_without_room.values()]
        for node_id, result in self.results.items():
            host = self._swarm.hosts[node_id]
            stored = {image.id for image in result.images}
            for image in self.extra_images_from(node_id):
                cause = result.skipped_images.get(image.id) or self.play.outcome("saved", object, host).cause
                if cause and image.id not in stored:
                    notes.append(f"The image of {', '.join(image.services)} was not saved from {host}. " + cause)
        return notes

    @functools.cached_property
    def results(self) -> dict[str, DataBackupResult]:
        """What each busy node has stored, even if it failed afterwards."""
        outcomes = {
            node_id: self.play.outcome("saved", object, self._swarm.hosts[node_id]) for node_id in self.busy_nodes
        }
        return {node_id: outcome.read_as(DataBackupResult) for node_id, outcome in outcomes.items()}

    def manifest(self) -> Point:
        archive, archive_failures = self._archive()
        copies = list(self._copies())
        images = list(self._saved_images())
        optional = [
            dataclasses.replace(copy, store=self.store_of(copy.node_id))
            for copy in optional_copies(self.selection, self.results)
        ]
        used = {use.service for copy in (*copies, *optional) for use in copy.uses}.union(
            *(image.services for image in images)
        )
        nodes = (node for node in self._swarm.nodes.values() if node.id in self._swarm.hosts or node.state == "ready")
        ledger = self.comparison.next_ledger(
            {(copy.node_id, copy.data) for copy in copies},
            self.images.selected.intersection(name for image in images for name in image.services)
            | self.images.undumped,
        )
        unsettled = (left.former for left in self._left if left.migration is not Migration.POSSIBLE)
        ledger = dataclasses.replace(ledger, mounts=[*self._mounts.current(self._created), *unsettled])
        point = Point(
            id=self.id,
            created=self._created,
            cluster_id=self.cluster_id,
            archive=archive,
            nodes=[PointNode(node.id, node.hostname, self._swarm.hosts.get(node.id, "")) for node in nodes],
            services={name: self._service(name) for name in sorted(used)},
            copies=copies,
            images=images,
            image_origins=self.images.origins,
            skipped=self.selection.skipped,
            failures=[
                *archive_failures,
                *self.selection.failures,
                *self.comparison.failures,
                # Without the remedy: health repeats this after the service has gone back.
                *(say.text(t"Service {left.service} has left its data: {left.what}.") for left in self.left_mounts),
                *self.images.failures,
                *self._node_failures(copies, images),
            ],
            ledger=with_coverage(ledger, self.ledger, self.selection, self.comparison, self.id, self._days),
            revisions={
                name: service.facts.revision for name, service in self._swarm.services.items() if service.mounts
            },
            standalone={key: facts.standalone for key, facts in self._swarm.facts.items() if facts.standalone},
            routes=mount_routes(self.selection),
            bind_sources=list(dict.fromkeys(self._bind_sources())),
            needs=needs_of(self.selection, self.comparison, self.left_mounts),
            engines=dict(self._engines()),
            engine_uses=self._swarm.swarm.view.facts.engine_uses,
            added=sum(result.added for result in self.results.values()),
            declarations=Declarations(
                self.shared.swarm_disposable_volumes,
                self.shared.swarm_shared_volumes,
                self.shared.swarm_accepted_findings,
            ),
        )
        review = self.opened.reviews.get(self.cluster_id, Review()) if self.opened else Review()
        point = Suspects(self.selection, self.comparison, review).marked(point, self.give_up, self._days)
        return with_optional(point, optional, self.ledger, self.selection, self._days)

    def _engines(self) -> t.Iterator[tuple[str, EngineSetup]]:
        for node_id, host in self._swarm.hosts.items():
            if setup := self._swarm.swarm.infos[host].facts.engine_setup:
                yield node_id, setup

    def _archive(self) -> tuple[PointArchive | None, list[str]]:
        made = self.play.outcome("archived", BackupResult, self.manager)
        fetched = self.play.outcome("fetched", FetchedArchive, self.manager)
        if made.value is None or fetched.value is None:
            cause = made.cause or fetched.cause or "the raft archive was not made"
            return None, [say.text(t"{self.manager}: {cause}.")]
        if (made.value.checksum or "") != fetched.value.checksum:
            return None, [f"{self.manager}: the raft archive changed before it was fetched."]
        name = posixpath.basename(made.value.archive)
        return PointArchive(name, fetched.value.checksum, self._swarm.swarm.view.node_id), []

    def _copies(self) -> t.Iterator[Copy]:
        stored = {(key, data.kind, data.source): data for key, result in self.results.items() for data in result.stored}
        group_numbers = {}
        for node_id, groups in self.selection.groups.items():
            for number, group in enumerate(groups, 1):
                for member in group.data:
                    group_numbers[node_id, member] = number
        for item in self.selection.wanted:
            if found := stored.get((item.node.id, item.data.kind, item.data.source)):
                lineage = self.comparison.lineages[item.key]
                yield Copy(
                    **vars(found),
                    node_id=item.node.id,
                    store=self.store_of(item.node.id),
                    uses=self.comparison.uses_of(item),
                    lineage=lineage,
                    path=item.path,
                    is_proven=True,
                    is_network=item.is_network,
                    excludes=self.selection.excludes[item.key],
                    group=group_numbers[item.key],
                    id_range=id_range_of(self._swarm.data_root(item.node.id)),
                )

    def _bind_sources(self) -> t.Iterator[BindSource]:
        for name, service in self._swarm.services.items():
            for mount in service.mounts:
                if mount["Type"] != "bind":
                    continue
                for replica in service.facts.replicas:
                    if not replica.node_id:
                        continue
                    values = {} if service.is_global else {"Task.Slot": str(replica.slot)}
                    yield BindSource(replica.node_id, rendered(service.source_of(mount), values), name)

    def _saved_images(self) -> t.Iterator[SavedImage]:
        for image in self.images.images.values():
            saved = self.results[image.node_ids[0]].images
            if found := next((stored for stored in saved if stored.id == image.id), None):
                yield dataclasses.replace(
                    image, snapshot=found.snapshot, size=found.size, store=self.store_of(image.node_ids[0])
                )

    def _has_required_work(self, node_id: str) -> bool:
        return node_id in self.selection.groups or bool(self.images_from(node_id))

    @property
    def optional_notes(self) -> t.Iterator[str]:
        """The failures of the nodes that had only optional paths and images. They leave the point complete."""
        for node_id in dict.fromkeys(item.node.id for item in self.selection.optional):
            host = self._swarm.hosts[node_id]
            cause = self.play.outcome("saved", object, host).cause
            if cause and not self._has_required_work(node_id):
                yield say.text(t"The read-only bind mounts of {host} were left out: {cause}")

    def _node_failures(self, copies: t.Sequence[Copy], images: t.Sequence[SavedImage]) -> t.Iterator[str]:
        for node_id in filter(self._has_required_work, self.busy_nodes):
            host = self._swarm.hosts[node_id]
            stored = {copy.data for copy in copies if copy.node_id == node_id}
            wanted = (data for group in self.selection.groups.get(node_id, ()) for data in group.data)
            missing = [str(data) for data in wanted if data not in stored]
            settled = {image.id for image in images if node_id in image.node_ids}
            settled.update(self.results[node_id].unsavable_images)
            missing += [f"image {image_id[:19]}" for image_id in self.images_from(node_id) if image_id not in settled]
            cause = self.play.outcome("saved", object, host).cause
            if cause.startswith(_NO_RESULT):
                cause = say.text(
                    t"its module was killed or has crashed ({cause}). See the journal of {host}, and run again"
                )
            if cause or (missing and not self.play.check):
                lacking = f"{', '.join(missing)} of {host} is missing" if missing else host
                yield say.text(t"{lacking}: {cause or 'the host did not answer'}.")

    def _service(self, name: str) -> PointService:
        return recorded_service(self._swarm.services[name].facts, self.selection.settings[name])
