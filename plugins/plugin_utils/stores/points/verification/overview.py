# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe all recovery points of a repository. It runs restic on the controller.

Each start of restic costs half a second, so the tags of the snapshots are the source. Of the points with the same contents,
only the newest has its manifest read.
"""

import collections
import concurrent.futures
import dataclasses
import functools
import typing as t

from .....module_utils import say
from .....module_utils.errors import BadArchive, SwarmError, error_text
from .....module_utils.listing import abridged
from .....module_utils.restic.proof import shows_damage
from .....module_utils.restic.restic_program import OPEN_TIMEOUT
from ..access.repository import POINTS, Repository
from ..point.contents import other_contents
from ..point.data_snapshots import DataSnapshots
from ..point.judgement import Judgement
from ..point.kept_dates import expiry_of
from ..point.manifest import Flaw, Point, PointNode, Review, tag_value, with_tags
from ..point.points import ListedPoint
from ..point.verification_record import Verified
from ..stored.catalog import POINT_TAG, Catalog, listed_points
from ..stored.damage_check import DamageCheck
from ..stored.judging import read_review
from ..stored.stores import list_stores
from ..stored.verification_store import VerificationStore

State = t.Literal["complete", "incomplete", "damaged", "unchecked"]
#: Manifests that are read at the same time. Each restic holds an index in memory.
_READERS = 4


@dataclasses.dataclass(frozen=True)
class VerificationSummary:
    """The verification results of a point's copies, except for data that was verified in another point since."""

    time: str
    copies: int
    failed: list[str]


@dataclasses.dataclass(frozen=True)
class PointOverview:
    id: str
    cluster_id: str
    created: str
    state: State
    size: int | None = None  #: bytes of content
    content: list[str] = dataclasses.field(default_factory=list)  #: empty if no manifest was read for it
    problem: str = ""
    verification: VerificationSummary | None = None
    suspect: list[str] = dataclasses.field(default_factory=list)  #: its suspect copies, each with the reason
    kept: list[str] = dataclasses.field(default_factory=list)  #: its kept copies, each with the expiry and the reason
    nodes: list[PointNode] = dataclasses.field(default_factory=list)  #: empty if no manifest was read for it


@dataclasses.dataclass(frozen=True)
class RepositoryOverview:
    name: str
    points: list[PointOverview]  #: newest first
    problems: list[str]  #: what could not be read
    damage: str = ""  #: its known damage, with the commands that repair it
    use_copy: str = ""  #: the value of swarm_data_use_copy that selects it, if the run does not read it already


@dataclasses.dataclass(frozen=True)
class Overviews:
    """The result of swarm_recovery_point_info."""

    repositories: list[RepositoryOverview]
    changed: bool = False


def read_overview(repository: Repository, *, inspect: int, cluster_id: str = "") -> RepositoryOverview:
    """Describe all recovery points of a repository, reading at most `inspect` manifests. An error is returned as a problem."""
    problems: list[str] = []
    try:
        catalog = Catalog(repository)
        repository.require_points()
        listing = repository.restic(POINTS).with_timeout(OPEN_TIMEOUT).listing("--no-lock")
    except (SwarmError, OSError) as error:
        return RepositoryOverview(repository.label, [], [error_text(error)])
    if listing.unreadable:
        problems.append(f"restic cannot read these files in {POINTS}/snapshots: {abridged(listing.unreadable)}.")
    catalog.last_listing = listing.snapshots
    of_all_swarms = listed_points(with_tags(listing.snapshots, POINT_TAG))
    listed = [point for point in of_all_swarms if cluster_id in ("", point.cluster_id)]
    swarms = sorted({point.cluster_id for point in listed})
    # The data is listed second: a running backup stores it before its point.
    snapshots = _data_snapshots(catalog, swarms, problems)
    verified = _verifications(repository, swarms, problems)
    manifests = _manifests(catalog, listed, inspect)
    damage = DamageCheck(repository).recorded()
    judgements = {
        swarm_id: Judgement(_review(catalog, listed, swarm_id, inspect), damage.by_point(swarm_id))
        for swarm_id in swarms
    }
    samples = {_kind(point): read for point, read in manifests.items() if isinstance(read, Point)}
    contents = {kind: _content(sample) for kind, sample in samples.items()}
    points = []
    for listed_point in listed:
        manifest = manifests.get(listed_point)
        judgement = judgements[listed_point.cluster_id]
        sample = manifest if isinstance(manifest, Point) else samples.get(_kind(listed_point))
        state, problem = _judge(
            listed_point, manifest, snapshots.get(listed_point.cluster_id), judgement.damaged.get(listed_point.id, ())
        )
        points.append(
            PointOverview(
                id=listed_point.id,
                cluster_id=listed_point.cluster_id,
                created=listed_point.created,
                state=state,
                size=manifest.size if isinstance(manifest, Point) else listed_point.size,
                content=contents.get(_kind(listed_point), []),
                problem=problem,
                verification=verified.get((listed_point.cluster_id, listed_point.id)),
                suspect=list(_suspects(listed_point, sample, judgement)) if sample else [],
                kept=list(_kept(listed_point, sample, judgement.review)),
                nodes=sample.nodes if sample else [],
            )
        )
    return RepositoryOverview(repository.label, points, problems, damage.describe(repository))


def _review(catalog: Catalog, listed: t.Iterable[ListedPoint], cluster_id: str, most: int) -> Review:
    return read_review(catalog, [point for point in listed if point.cluster_id == cluster_id][:most])


def _suspects(listed: ListedPoint, sample: Point, judgement: Judgement) -> t.Iterator[str]:
    """Describe the suspect copies of a point.

    `sample` is its manifest, or the manifest of a point with the same contents, whose reasons may differ.
    """
    doubts = judgement.doubts(dataclasses.replace(sample, id=listed.id))
    for copy in sample.copies:
        doubt = doubts.get(copy.lineage)
        if doubt and doubt.flaw not in (Flaw.COMPANION, Flaw.DAMAGED):
            is_known = sample.id == listed.id or not copy.flaw
            yield sample.describe(copy) + (say.text(t": {doubt.reason}") if is_known else "")


def _kept(listed: ListedPoint, sample: Point | None, review: Review) -> t.Iterator[str]:
    for lineage, baseline in review.data.items():
        for kept in baseline.kept:
            if kept.point != listed.id:
                continue
            names = [sample.describe(copy) for copy in sample.copies if copy.lineage == lineage] if sample else []
            yield say.text(t"{next(iter(names), 'a volume')}, {expiry_of(baseline, kept)}: {kept.reason}")


def _data_snapshots(catalog: Catalog, swarms: t.Iterable[str], problems: list[str]) -> dict[str, DataSnapshots]:
    """Return the data snapshots of each swarm; empty if they cannot be listed."""
    by_swarm = collections.defaultdict(list)
    try:
        listing = list_stores(catalog.repository, catalog.stores)
    except SwarmError as error:
        problems.append(say.text(t"Its data cannot be listed. {error}"))
        return {}
    if listing.failures:
        for store, problem in listing.failures.items():
            problems.append(say.text(t"Its data in {store} cannot be listed. {problem}"))
        return {}
    if skipped := [path for path in listing.unreadable if path not in listing.corrupt]:
        problems.append(f"restic cannot read these files: {abridged(skipped)}.")
        return {}
    for snapshot in listing.snapshots:
        by_swarm[tag_value(snapshot, "swarm")].append(snapshot)
    return {cluster_id: DataSnapshots(by_swarm[cluster_id]) for cluster_id in swarms}


def _verifications(
    repository: Repository, swarms: t.Iterable[str], problems: list[str]
) -> dict[tuple[str, str], VerificationSummary]:
    """Return the verification summaries, by cluster ID and point ID."""
    store = VerificationStore(repository)
    by_point = collections.defaultdict(list)
    for cluster_id in swarms:
        try:
            for entry in store.read(cluster_id).volumes:
                by_point[cluster_id, entry.point].append(entry)
        except SwarmError as error:
            problems.append(say.text(t"The verifications of {say.swarm(cluster_id)} are unknown. {error}"))
    return {key: _summarized(own) for key, own in by_point.items()}


def _summarized(results: t.Sequence[Verified]) -> VerificationSummary:
    failed = [say.text(t"{entry.data} of {say.node(entry.hostname)}") for entry in results if entry.result == "failed"]
    return VerificationSummary(max(entry.time for entry in results), len(results), failed)


def _kind(point: ListedPoint) -> tuple[str, str]:
    """Return a key that is equal for points with the same contents."""
    return point.cluster_id, point.contents or point.snapshot


def _manifests(catalog: Catalog, listed: t.Sequence[ListedPoint], most: int) -> dict[ListedPoint, Point | SwarmError]:
    """Read at most `most` manifests: the newest of each set of points with equal contents, then those that add a size or failures."""
    newest = {_kind(point): point for point in reversed(listed)}
    wanted = [point for point in listed if newest[_kind(point)] is point]
    wanted += [point for point in listed if point.size is None or not point.is_complete]
    chosen = list(dict.fromkeys(wanted))[:most]
    with concurrent.futures.ThreadPoolExecutor(_READERS) as pool:
        return dict(zip(chosen, pool.map(functools.partial(_manifest, catalog), chosen), strict=True))


def _manifest(catalog: Catalog, listed: ListedPoint) -> Point | SwarmError:
    try:
        return catalog.read(listed)
    except SwarmError as error:
        return error


def _content(point: Point) -> list[str]:
    copies = [point.describe(copy) + (" (with excluded paths)" if copy.excludes else "") for copy in point.copies]
    return [*sorted(copies), *other_contents(point).values()]


def _judge(
    listed: ListedPoint, manifest: Point | SwarmError | None, data: DataSnapshots | None, damaged: t.Collection[str]
) -> tuple[State, str]:
    """Return whether a point is complete, incomplete, damaged or unchecked, and the reason."""
    if isinstance(manifest, SwarmError):
        return "damaged" if isinstance(manifest, BadArchive) or shows_damage(manifest) else "unchecked", str(manifest)
    missing = _missing(listed, manifest, data) if data else ""
    if missing:
        return "damaged", say.text(t"The repository lacks {missing}.")
    if damaged:
        names = abridged(manifest.names_of(damaged)) if manifest else f"{len(damaged)} of its snapshots"
        return "damaged", f"The repository has lost content of {names or 'a snapshot that no restore needs'}."
    if not listed.is_complete:
        return "incomplete", say.join(" ", manifest.printed_failures) if manifest else ""
    is_checked = data and (manifest or listed.contents)  # version 1 has no count of snapshots in its tags
    return "complete" if is_checked else "unchecked", ""


def _missing(listed: ListedPoint, manifest: Point | None, data: DataSnapshots) -> str:
    present = set(data.data.get(listed.id, ()))
    if manifest:
        return abridged(manifest.names_of(manifest.snapshots - present))
    distinct = {data.identities[snapshot] for snapshot in present}  # one may have been copied twice
    lacking = listed.data_snapshots - len(distinct)
    return f"{lacking} of its {listed.data_snapshots} data snapshots" if lacking > 0 else ""
