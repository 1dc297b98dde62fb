# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifest of a recovery point. docs/reference/recovery_point_format.md describes the format."""

import collections
import dataclasses
import enum
import functools
import hashlib
import re
import typing as t

from .....module_utils import say
from .....module_utils.data.files.routes import Waypoint
from .....module_utils.engine.services.storage import LocalData, bound_path, rendered
from .....module_utils.errors import BadArchive
from .....module_utils.message import Message
from .....module_utils.message_json import OUTLINES, pack, unpack
from .....module_utils.moment import moment
from .....module_utils.parsing.image_reference import ImageReference
from .....module_utils.parsing.json_documents import REPLY_SIZE, BadJson, parse_json
from .....module_utils.results.data_backup import StoredData
from .....module_utils.results.data_info import Revision, StandaloneContainer
from .....module_utils.results.engine_setup import EngineSetup, EngineUse
from .....module_utils.workloads.former_mounts import FormerMount
from ....framework.planning.decoding import BadResult, decode
from .needs import Needs

VERSION = 3
REVIEW_VERSION = 3
#: The restic repository with the seals, and with the data that releases before 2.0.0 stored for all hosts.
SHARED_STORE = "volumes"
#: Begins the lineage of an optional copy, so that retention knows it without reading a manifest.
OPTIONAL_LINEAGE = "optional-"
ANY_NODE = "*"
#: The name of a playbook and its options in a sentence that was stored without outlines, after those of its run.
_STORED_COMMAND = re.compile(r"ansible-playbook (?:\S+ )*?quorate\.swarm\.(\w+)((?: -e (?:'[^']*'|\S*[^\s.,;]))*)")


@dataclasses.dataclass(frozen=True)
class Use:
    """A mount of a service that names a volume or a path."""

    service: str  #: name
    template: str  #: the source as the service has it
    target: str
    slots: list[int]  #: those that were on the node; 0 for a global service. Empty if the data was left behind
    read_only: bool = False
    subpath: str = ""  #: the part of a volume that is mounted; empty for all of it


class Flaw(enum.StrEnum):
    """The reasons why a copy can be suspect."""

    SHRUNK = "shrunk"  #: it had lost most of its size. Release 1.2.0 stored this, and it does not count
    STAND_IN = "stand_in"  #: files in place of the dump of a crashed service
    IN_TRANSIT = "in_transit"  #: a restore or a move of its data was unfinished
    SUBSTITUTE = "substitute"  #: what a task got in place of the data that it lost or left, which has another lineage
    FAILED = "failed"  #: its verification failed
    DAMAGED = "damaged"  #: the repository lacks some of its content
    COMPANION = "companion"  #: it is sound, but was copied together with one that is not


@dataclasses.dataclass(frozen=True)
class Doubt:
    flaw: Flaw
    reason: str  #: a clause, such as `it failed verification`


@dataclasses.dataclass(frozen=True)
class WriterTrouble:
    """What a backup has found wrong with a service that writes to some data."""

    is_failing: bool = False
    failed_tasks: list[str] = dataclasses.field(default_factory=list)  #: the IDs that Swarm still lists


class WriterState(enum.StrEnum):
    """How the services that write to some data were doing when it was copied, from best to worst."""

    WELL = "well"
    CRASHED = "crashed"  #: a task had failed since the previous backup, or some hours earlier
    FAILING = "failing"

    def is_worse_than(self, other: WriterState) -> bool:
        order = list(WriterState)
        return order.index(self) > order.index(other)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Copy(StoredData):
    """The data of one volume or bind mount of one node. The volumes of one dump share a snapshot."""

    node_id: str
    uses: list[Use]
    store: str = SHARED_STORE  #: the restic repository with its snapshot
    lineage: str = ""  #: identifies the data, whatever its node and name are later
    path: str = ""  #: where a bind mount or a bound volume was on its node, without symbolic links
    is_proven: bool = False  #: whether the producer of a dump has confirmed its length
    point: str = ""  #: the ID of its recovery point, if it was taken over from an older one
    is_retired: bool = False  #: whether it was taken over although a restore of the swarm does not need it
    #: If it was taken over from another point: those of its services there, by name.
    revisions: dict[str, Revision] = dataclasses.field(default_factory=dict)
    #: For a dump in a composed point, the IDs of the images that its services had on its node.
    image_ids: list[str] = dataclasses.field(default_factory=list)
    excludes: list[str] = dataclasses.field(default_factory=list)  #: the patterns of the paths that it lacks
    is_network: bool = False  #: whether it is of network storage, which `node_id` has read for all nodes
    group: int = 0  #: the same for the copies that a node made in one step; 0 before release 1.2.0
    suspect: str = ""  #: why its backup did not take it for good. judgement.py adds what became known later
    flaw: Flaw | None = None  #: the kind of that reason
    is_drained: bool = False  #: whether release 1.2.0 took it for an emptied queue
    is_failing: bool = False  #: whether a service that writes to it was failing; false before release 1.3.0
    #: By service, without those that have none; empty before release 1.4.0.
    troubles: dict[str, WriterTrouble] = dataclasses.field(default_factory=dict)
    id_range: str = ""  #: that of its node (host/id_ranges.py); empty before release 1.2.0
    #: Of an optional copy: the IDs of the nodes on which its services may start, or ANY_NODE. Empty if data ties them down.
    eligible_nodes: list[str] = dataclasses.field(default_factory=list)

    @property
    def is_optional(self) -> bool:
        """Whether this is the copy of a read-only bind mount that nobody has named. It is restored only where it is missing."""
        return self.lineage.startswith(OPTIONAL_LINEAGE)

    @property
    def data(self) -> LocalData:
        return LocalData(self.kind, self.source)

    @property
    def mounted_as(self) -> set[str]:
        """The names under which services mount this data, also as the template of a slot or a node."""
        templates = (rendered(use.template, {"Service.Name": use.service}) for use in self.uses)
        return {source.rstrip("/") for source in (self.source, *templates)}

    @property
    def selector(self) -> str:
        """The name by which a user selects the data of this copy."""
        return self.data.selector


@dataclasses.dataclass(frozen=True)
class SavedImage:
    id: str
    snapshot: str
    size: int
    tags: list[str]
    services: list[str]  #: names
    node_ids: list[str]  #: the nodes that had it
    limitation: str = ""  #: why its services cannot start from the saved copy; empty if they can
    digests: list[str] | None = None  #: its `NAME@DIGEST` in the registries of its services; None before release 1.3.0
    allocated: int = 0  #: bytes in the image store of its node; 0 before release 1.3.0
    #: The nodes for which it was saved only because no registry is known to have it.
    optional_node_ids: list[str] = dataclasses.field(default_factory=list)
    architecture: str = ""  #: of the engines of its nodes; empty before release 1.4.0
    store: str = SHARED_STORE  #: the restic repository with its snapshot

    @property
    def key(self) -> str:
        """The key that identifies the image's content. In the containerd store, all architectures of an image have the same ID."""
        return f"{self.id}/{self.architecture}" if self.architecture else self.id

    @property
    def is_optional(self) -> bool:
        """Whether neither the user nor a dump has asked for this image, so that it never fails a run."""
        return bool(self.optional_node_ids) and set(self.node_ids) <= set(self.optional_node_ids)

    def as_on(self, node_id: str) -> SavedImage:
        """Return the image as it was saved for one node, which decides whether it is optional there."""
        return dataclasses.replace(self, node_ids=[node_id]) if node_id in self.optional_node_ids else self

    def matches(self, reference: str) -> bool:
        """Whether this image was saved under the tag or the ID that a spec names."""
        parsed = ImageReference.parse(reference)
        return self.id.startswith(parsed.id) if parsed.id else parsed.local_tag in self.tags


@dataclasses.dataclass(frozen=True)
class ImageOrigin:
    """Where the image of a service came from."""

    reference: str  #: as in the spec
    ids: list[str]  #: the versions that its tasks ran; without a running task, those that the nodes had
    source: t.Literal["registry", "local", "unknown"]
    #: `requested` by the user or for a dump, `declined` with `image: false`, or by `default` only if no registry has it.
    saving: t.Literal["requested", "declined", "default"] = "default"
    is_registry_on_node: bool = False
    provider: str = ""  #: the service of this swarm that is its registry


@dataclasses.dataclass(frozen=True)
class PointNode:
    id: str
    hostname: str
    host: str = ""  #: its name in the inventory


@dataclasses.dataclass(frozen=True)
class PointService:
    id: str
    stack: str
    image: str
    user: str
    restore: str = ""
    check: str = ""
    recipe: str = ""
    #: The variables that say where its data is. None in version 1, which did not record them.
    environment: dict[str, str] | None = None
    is_job: bool = False  #: whether it runs to completion, and so may run on another node each time
    after: str = ""  #: the command that has followed the copy of its data
    timeout: int = 0  #: its seconds


@dataclasses.dataclass(frozen=True)
class PointArchive:
    name: str
    sha256: str
    node_id: str  #: the manager that was archived


@dataclasses.dataclass(frozen=True)
class BindSource:
    """A path that must exist on a node for a task to start there."""

    node_id: str
    source: str  #: with the templates that depend on the node
    service: str


@dataclasses.dataclass(frozen=True)
class MountRoute:
    """The links and directories by which services reach a host path that has no copy of its own."""

    source: str  #: with the templates that depend on the node
    services: list[str]  #: names
    path: str  #: without symbolic links
    route: list[Waypoint]
    is_disposable: bool  #: whether a restore creates it as an empty directory


@dataclasses.dataclass(frozen=True)
class Coverage:
    """The record of whether a known volume or bind mount is still mounted and backed up."""

    is_mounted: bool  #: by a service
    is_expendable: bool = False  #: whether it is declared disposable or shared, or is only read
    selection: str = ""  #: a digest of the variables that last selected it
    unselected_since: str = ""  #: the first of the recent points that did not select it
    is_dropped: bool = False  #: whether it is no longer backed up


@dataclasses.dataclass(frozen=True)
class KnownData:
    """A volume or a bind mount that some recovery point has, and where it was seen last."""

    lineage: str
    kind: str
    source: str
    node_id: str
    hostname: str
    claims: list[Use]  #: the tasks that are expected to run on it
    is_marked: bool = True  #: whether its node has a record of the lineage
    is_retired: bool = False  #: whether it is on no node, and no task is expected to run on it
    coverage: Coverage | None = None  #: None before release 1.3.0

    @property
    def data(self) -> LocalData:
        return LocalData(self.kind, self.source)


@dataclasses.dataclass(frozen=True)
class OptionalPath:
    """A read-only bind mount whose newest optional copy a restore needs."""

    lineage: str
    source: str
    node_id: str
    point: str  #: the ID of the point with that copy
    uses: list[Use]
    selection: str  #: the digest of the variables that selected it
    is_left_to_others: bool = False  #: whether the last backup had other variables


@dataclasses.dataclass(frozen=True)
class Ledger:
    """The cumulative record of the data in a swarm's points. Each backup checks the swarm against it, and updates it."""

    data: list[KnownData] = dataclasses.field(default_factory=list)
    images: list[str] = dataclasses.field(default_factory=list)  #: the existing services whose image was selected
    given_up: list[str] = dataclasses.field(default_factory=list)  #: `SERVICE:SOURCE` of mounts that may lack data
    #: IDs of the nodes that had no data to back up when a backup last saw them.
    bare_nodes: list[str] = dataclasses.field(default_factory=list)
    optional: list[OptionalPath] = dataclasses.field(default_factory=list)
    #: The mounts to which services write, and those whose data they have left; empty before release 2.0.0.
    mounts: list[FormerMount] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class CopySize:
    """The size of a copy, and what decides whether another size can be compared with it."""

    point: str
    size: int
    allocated: int
    dump_format: str  #: not empty for a dump
    excludes: list[str]
    files: int | None = None
    writers: WriterState = WriterState.WELL


@dataclasses.dataclass(frozen=True)
class CheckedCopy:
    point: str
    size: int


@dataclasses.dataclass(frozen=True)
class KeptCopy:
    """A copy from before a possible data loss, which retention keeps for a time."""

    point: str
    size: int
    reason: str  #: a clause, such as `it fell from 20.0 MB to 0 B`
    since: str = ""  #: the point from which its days count; empty until a backup has set it
    with_history: bool = False  #: whether release 1.2.0 protected it together with the older copies
    until: str = ""  #: its last day in UTC, such as `2026-04-30`. It never moves back
    renewed: str = ""  #: the last point with a further loss, from which its days count again
    writers: WriterState = WriterState.WELL
    is_precaution: bool = False  #: whether its reason is usually harmless, so that no backup warns of it
    is_removed: bool = False  #: whether the main repository has lost its point. Another one may still have it


@dataclasses.dataclass(frozen=True)
class CopyBaseline:
    """The baseline with which the next copy of a volume or bind mount is compared. Its strings are point IDs."""

    good: CopySize | None = None  #: the newest copy that was not suspect when it was made
    is_failing: bool = False  #: whether a service that writes to the data was failing at the last backup
    kept: list[KeptCopy] = dataclasses.field(default_factory=list)  #: oldest first
    warned: str = ""  #: the last point whose backup warned of a kept copy
    failed: list[str] = dataclasses.field(default_factory=list)  #: the points whose copy failed verification
    cleared: str = ""  #: the newest point whose copy passed verification after a failure, or was accepted by the user
    doubts: dict[str, Doubt] = dataclasses.field(default_factory=dict)  #: on its copies in points without a review
    troubles: dict[str, WriterTrouble] = dataclasses.field(default_factory=dict)  #: those of its last copy
    last_loss: str = ""  #: the last point in which it had halved, or a service had begun to fail
    last_crash: str = ""  #: the last point with a newly failed task
    checked: CheckedCopy | None = None  #: the newest copy that has passed a check command
    # Only version 1 sets the following.
    last: CopySize | None = None  #: the newest copy, if that is not `good`
    flaw: Flaw | None = None  #: that of the newest copy
    drops: list[str] = dataclasses.field(default_factory=list)
    accepts_files: bool = False

    @property
    def failing_since(self) -> str:
        """The first point whose copy failed verification, unless a later one is known to be good."""
        return next((identifier for identifier in self.failed if identifier >= self.cleared), "")

    def with_checked(self, copy: CheckedCopy | None) -> CopyBaseline:
        """Record that a copy has passed its check command, unless a newer one has."""
        is_newer = copy and (not self.checked or self.checked.point < copy.point)
        return dataclasses.replace(self, checked=copy) if is_newer else self

    @property
    def has_dump(self) -> bool:
        return bool(self.good and self.good.dump_format)

    @property
    def losses(self) -> list[KeptCopy]:
        """The kept copies from before a suspected loss that the main repository still has, without mere precautions."""
        return [kept for kept in self.kept if not (kept.is_precaution or kept.is_removed)]

    def was_failing(self, service: str) -> bool:
        """Whether a service was failing at the last backup. Before release 1.4.0, one flag stood for all writers."""
        return self.troubles.get(service, WriterTrouble()).is_failing if self.troubles else self.is_failing


@dataclasses.dataclass(frozen=True)
class Review:
    """The record of which copies of a swarm are good, failed or kept. Each backup updates the record of the previous point."""

    data: dict[str, CopyBaseline] = dataclasses.field(default_factory=dict)  #: by lineage, or `archive`
    version: int = REVIEW_VERSION
    days: int = 0  #: for which copies are kept; 0 until a backup has set it
    #: Why it may lack something. Retention does not rely on it then, and the next backup builds it again.
    unread: list[str] = dataclasses.field(default_factory=list)
    #: By the ID of a point that swarm_prune_all_series has spared for a kept copy, the series that may remove it later.
    adopted: dict[str, str] = dataclasses.field(default_factory=dict)
    follows: str = ""  #: the newest point when its backup began

    @property
    def kept_points(self) -> set[str]:
        return {kept.point for baseline in self.data.values() for kept in baseline.kept}

    def of(self, lineage: str) -> CopyBaseline:
        return self.data.get(lineage) or CopyBaseline()


@dataclasses.dataclass(frozen=True)
class Declarations:
    """The values of the inventory that a restore needs: swarm_disposable_volumes and so on."""

    disposable_volumes: list[str] = dataclasses.field(default_factory=list)
    shared_volumes: list[str] = dataclasses.field(default_factory=list)
    accepted_findings: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class Point:
    """A recovery point. Only the snapshots that it names belong to it."""

    id: str
    created: str
    cluster_id: str
    archive: PointArchive | None  #: None only if the point is incomplete
    nodes: list[PointNode]
    services: dict[str, PointService]  #: by name
    copies: list[Copy]
    images: list[SavedImage]
    skipped: list[str]  #: what was left out on purpose, and why
    failures: list[str]  #: what should be in it and is not
    version: int = VERSION
    ledger: Ledger | None = None  #: None in version 1
    bind_sources: list[BindSource] = dataclasses.field(default_factory=list)
    declarations: Declarations = dataclasses.field(default_factory=Declarations)  #: empty before release 1.2.0
    review: Review | None = None  #: None before release 1.2.0
    added: int = 0  #: bytes that were new to the repository; 0 before release 1.2.0
    #: Fingerprints of the reminders that its backup printed; empty before release 1.2.0.
    reminders: list[str] = dataclasses.field(default_factory=list)
    engines: dict[str, EngineSetup] = dataclasses.field(default_factory=dict)  #: by node ID; empty before release 1.3.0
    engine_uses: dict[str, EngineUse] | None = None  #: by service name; None before release 1.3.0
    #: Of every service with mounts, by name; empty before release 1.3.0.
    revisions: dict[str, Revision] = dataclasses.field(default_factory=dict)
    #: Of every service, by name; empty before release 1.3.0.
    image_origins: dict[str, ImageOrigin] = dataclasses.field(default_factory=dict)
    #: By the ID of each node that has answered; empty before release 1.4.0.
    routes: dict[str, list[MountRoute]] = dataclasses.field(default_factory=dict)
    needs: Needs | None = None  #: None before release 1.3.0
    #: The started standalone containers, by node ID; empty before release 1.3.0.
    standalone: dict[str, list[StandaloneContainer]] = dataclasses.field(default_factory=dict)
    #: The typed values in `failures` and `skipped`, as message_json.py writes them; empty before release 2.0.0.
    outlines: dict[str, str] = dataclasses.field(default_factory=dict)

    @classmethod
    def parse(cls, text: bytes, name: str) -> Point:
        """Parse a manifest. Raises BadArchive, or OversizedJson for one that may be sound."""
        attempted = f"read the manifest of recovery point {name}"
        try:
            document = parse_json(text, {"version": int}, f"the manifest of recovery point {name}", REPLY_SIZE)
            version = document["version"]
            if not 1 <= version <= VERSION:
                cause = f"it has version {version}, and this release reads versions 1 to {VERSION}"
                raise BadArchive(attempted, cause, "Use the release of quorate.swarm that wrote it", version=version)
            point = decode(cls, document, "manifest")
            return _completed(point) if version == 1 else point
        except (ValueError, TypeError, KeyError, BadResult) as error:
            problem = error.cause if isinstance(error, BadJson) else error
            raise BadArchive(attempted, t"it is damaged ({problem})", "Choose another recovery point") from None

    @property
    def is_complete(self) -> bool:
        return not self.failures

    def with_outlines(self) -> Point:
        """Return the point as it is stored: with plain sentences, which no run completes, and their outlines."""
        packed = pack({"failures": self.failures, "skipped": self.skipped})
        return dataclasses.replace(
            self, failures=packed["failures"], skipped=packed["skipped"], outlines=packed.get(OUTLINES, {})
        )

    @property
    def printed_failures(self) -> list[str]:
        """The stored failures as messages, so that a run names their nodes and completes their commands."""
        return self._messages("failures", _with_typed_commands)

    @property
    def printed_skipped(self) -> list[str]:
        """The stored sentences on skipped data as messages."""
        return self._messages("skipped", with_typed_node)

    def _messages(self, field: str, without_outline: t.Callable[[str], str]) -> list[str]:
        lines = unpack({field: getattr(self, field), OUTLINES: self.outlines})[field]
        return [line if isinstance(line, Message) else without_outline(line) for line in lines]

    @property
    def snapshots(self) -> set[str]:
        return {*(copy.snapshot for copy in self.copies), *(image.snapshot for image in self.images)}

    @property
    def snapshots_by_store(self) -> dict[str, set[str]]:
        found = collections.defaultdict(set)
        for store, snapshot in (
            *((copy.store, copy.snapshot) for copy in self.copies),
            *((image.store, image.snapshot) for image in self.images),
        ):
            found[store].add(snapshot)
        return dict(found)

    @property
    def size(self) -> int:
        """The size of all copies and images in bytes, before deduplication."""
        sizes = {copy.snapshot: copy.size for copy in self.copies}
        return sum(sizes.values()) + sum(image.size for image in self.images)

    @property
    def caveats(self) -> list[str]:
        """Warnings about the dumps of release 1.0.0, which may be incomplete."""
        found = []
        for copy in self.copies:
            if copy.method != "dump" or copy.is_proven:
                continue
            found.append(
                say.text(
                    t"The length of the dump of {self.describe(copy)} is unproven: release 1.0.0 could lose the end of a "
                    t"dump. Check the restored data, and make a new recovery point"
                )
            )
            writers = sorted({use.service for use in copy.uses if use.slots and not use.read_only})
            if len(writers) > 1:
                found.append(
                    say.text(t"{' and '.join(writers)} write to {self.describe(copy)}, but it is the dump of only one")
                )
        return found

    @functools.cached_property
    def images_of(self) -> dict[str, list[SavedImage]]:
        """The saved images of each service that has any, by its name."""
        found = collections.defaultdict(list)
        for image in self.images:
            for name in image.services:
                found[name].append(image)
        return dict(found)

    @functools.cached_property
    def images_by_id(self) -> dict[str, SavedImage]:
        return {image.id: image for image in reversed(self.images)}

    def images_like(self, image: SavedImage) -> list[SavedImage]:
        """Return the saved images with the ID of this one, or one of its digests, in the order of the manifest."""
        places = {place for name in (image.id, *(image.digests or ())) for place in self._image_places.get(name, ())}
        return [self.images[place] for place in sorted(places)]

    @functools.cached_property
    def _image_places(self) -> dict[str, list[int]]:
        """For each ID and digest, the indexes of the saved images that have it."""
        found = collections.defaultdict(list)
        for place, image in enumerate(self.images):
            for name in (image.id, *(image.digests or ())):
                found[name].append(place)
        return dict(found)

    @property
    def services_needing_images(self) -> set[str]:
        """The services whose newest saved image is kept and restored, even if only an older point has it."""
        names = set(self.ledger.images if self.ledger else ())
        for name, origin in self.image_origins.items():
            if origin.source != "registry" and origin.saving != "declined":
                names.add(name)
        return names

    def is_skipped(self, known: KnownData) -> bool:
        return f"{known.data} on {known.hostname}" in self._skipped_subjects

    def has_selected(self, known: KnownData) -> bool:
        """Whether this point's backup tried to store a known volume or path, of which it has no copy."""
        if known.coverage:
            return not known.coverage.unselected_since
        return not (self.is_complete or known.is_retired or self.is_skipped(known))

    @functools.cached_property
    def _skipped_subjects(self) -> set[str]:
        return set(map(skipped_subject, self.skipped))

    def is_stale(self, copy: Copy) -> bool:
        """Whether no task used a copy, while tasks of its services used other data for that mount."""
        return not any(use.slots for use in copy.uses) and any(
            (use.service, use.template) in self.served_mounts for use in copy.uses
        )

    def is_of_earlier_run(self, copy: Copy) -> bool:
        """Whether a copy is stale only because its jobs have since run elsewhere. It has the results of their runs."""
        return self.is_stale(copy) and all(self.services[use.service].is_job for use in copy.uses)

    @functools.cached_property
    def served_mounts(self) -> set[tuple[str, str]]:
        """The service and the source of each mount whose data in use has a copy."""
        return {(use.service, use.template) for copy in self.copies for use in copy.uses if use.slots}

    def is_unclaimed(self, copy: Copy, service: str) -> bool:
        """Whether the ledger expects no task of a service to run on the data of a copy."""
        return (copy.lineage, service) not in self._claims

    @functools.cached_property
    def _claims(self) -> set[tuple[str, str]]:
        known = self.ledger.data if self.ledger else ()
        return {(entry.lineage, claim.service) for entry in known for claim in entry.claims}

    def hostname(self, node_id: str) -> str:
        return next((node.hostname for node in self.nodes if node.id == node_id), node_id)

    def names_of(self, snapshots: t.Container[str]) -> list[str]:
        """Name the copies and images that are in these snapshots."""
        copies = [self.describe(copy) for copy in self.copies if copy.snapshot in snapshots]
        return copies + [
            f"the image of {', '.join(image.services)}" for image in self.images if image.snapshot in snapshots
        ]

    def describe(self, copy: Copy) -> str:
        """Name a copy as `volume NAME of NODE`."""
        return say.text(t"{copy.data} of {say.node(self.hostname(copy.node_id))}")


def skipped_subject(line: str) -> str:
    """Return the beginning `DATA on HOSTNAME` of an entry of Point.skipped."""
    data, on, rest = line.partition(" on ")
    return data + on + rest.partition(" ")[0].rstrip(":")


def _with_typed_commands(failure: str) -> str:
    """Mark the playbook commands in an entry of Point.failures."""
    for found in reversed(list(_STORED_COMMAND.finditer(failure))):
        command = say.command(t"{say.playbook(found[1])}{say.literal(found[2])}")
        failure = failure[: found.start()] + command + failure[found.end() :]
    return failure


def with_typed_node(line: str) -> str:
    """Mark the host name in an entry of Point.skipped as that of a node."""
    data, on, hostname = skipped_subject(line).partition(" on ")
    is_data = data.startswith(("volume ", "bind mount "))
    return data + on + say.node(hostname) + line[len(data + on + hostname) :] if is_data else line


def lineage_id(*origin: object) -> str:
    """Derive the ID of a new lineage from the origin of its data."""
    return hashlib.sha256("\0".join(map(str, origin)).encode(errors="replace")).hexdigest()[:24]


def _completed(point: Point) -> Point:
    """Add the lineages and paths that a version 1 manifest lacks. Its data is identified by its name and the host name of its node."""
    namesakes = collections.Counter(node.hostname for node in point.nodes)
    copies = []
    for copy in point.copies:
        hostname = point.hostname(copy.node_id)
        lineage = lineage_id(copy.node_id if namesakes[hostname] > 1 else hostname, copy.data)
        path = bound_path(copy.options) if copy.kind == "volume" else copy.source
        copies.append(dataclasses.replace(copy, lineage=lineage, path=path))
    return dataclasses.replace(point, copies=copies)


def point_id(created: str) -> str:
    """Derive the ID of a point, such as `20260131T020304Z`, from the time at which its backup began."""
    return re.sub("[-:]", "", created)


def created_of(identifier: str) -> str:
    """Return the time in the ID of a point; empty for any other text."""
    match = re.fullmatch(r"(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z", identifier)
    return "{}-{}-{}T{}:{}:{}Z".format(*match.groups()) if match else ""


def days_between(earlier: str, later: str) -> float:
    """Return the days between two point IDs."""
    return (moment(created_of(later)) - moment(created_of(earlier))) / 86400


def tags_of(cluster_id: str, identifier: str) -> list[str]:
    """Return the restic tags that all snapshots of a point have."""
    return [f"swarm={cluster_id}", f"point={identifier}"]


def tag_value(snapshot: t.Mapping[str, t.Any], name: str) -> str:
    """Return the value of a tag NAME=VALUE in an entry of restic snapshots; empty without one."""
    return next((tag.partition("=")[2] for tag in snapshot.get("tags") or () if tag.startswith(f"{name}=")), "")


def with_tags(snapshots: t.Iterable[dict[str, t.Any]], *tags: str) -> list[dict[str, t.Any]]:
    """Return the entries of restic snapshots that have all these tags."""
    return [snapshot for snapshot in snapshots if set(tags).issubset(snapshot.get("tags") or ())]


def serial_of(snapshot: t.Mapping[str, t.Any]) -> int:
    """Return the number of a record's snapshot. Records are numbered, because the clocks of controllers may differ."""
    text = tag_value(snapshot, "serial")
    return int(text) if text.isdecimal() else 0


def excluding(patterns: t.Sequence[str]) -> str:
    """Return a suffix for the description of a copy that lists its exclude patterns; empty without patterns."""
    return f", excluding {', '.join(patterns)}" if patterns else ""
