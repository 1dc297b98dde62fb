# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open the repository for a backup, and store its recovery point. It runs restic on the controller."""

import contextlib
import dataclasses
import math
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.errors import CopyFailed, SwarmError, error_text
from .....module_utils.listing import abridged
from .....module_utils.moment import is_past
from .....module_utils.restic.restic_program import RepositoryInUse
from ..access.repository import Repository
from ..access.sheet_storage import place_sheet
from ..point.contents import SUSPECT
from ..point.judgement import Judgement
from ..point.kept_dates import with_kept_of, with_removals
from ..point.manifest import KeptCopy, Point, Review, SavedImage
from ..point.points import ListedPoint, format_points, newest_first
from ..point.readiness import Readiness
from ..readiness.reading import read_readiness
from ..removal.pruning import SoundPoints, apply_retention
from ..removal.retention import with_adoptions
from ..results import OpenedRepository, RepositorySummary, StoredPoint
from ..stored.catalog import Catalog, RepositoryListing, with_full_ids
from ..stored.damage import RepositoryDamage
from ..stored.damage_check import DamageCheck
from ..stored.judging import read_review, read_stored_review
from ..stored.losses import is_unreadable_for_good
from .ledger import ledger_of


def open_repository(
    catalog: Catalog,
    cluster_ids: t.Sequence[str],
    *,
    check_mode: bool,
    known: t.Container[str] = (),
    secondaries: t.Sequence[Repository] = (),
    hosts: t.Sequence[str] = (),
    labels: t.Collection[str] = (),
) -> OpenedRepository:
    """Open or create the repository for a backup, and read the ledgers and reviews of these swarms.

    `hosts` are those of the first swarm that need their store, and `labels` are the labels of that swarm.

    Raises SwarmError, also if the previous point cannot be read: without it, a backup would take substitutes for the data.
    """
    is_created = catalog.prepare(check_mode=check_mode, known=known)
    password_change = "" if is_created and check_mode else catalog.change_password(secondaries, check_mode=check_mode)
    listed = catalog.listed() if not is_created or (cluster_ids and not check_mode) else []
    opened = OpenedRepository(
        is_created, place=RepositorySummary.of(catalog.repository), password_change=password_change
    )
    if hosts:
        stores, problems = catalog.open_host_stores(cluster_ids[0], hosts, labels, check_mode=check_mode)
        opened.stores.update(stores)
        opened.notes.extend(map(str, problems.values()))
    if math.isfinite(free := catalog.free_bytes()):
        opened = dataclasses.replace(opened, free=int(free))
    for cluster_id in cluster_ids:
        own = [point for point in listed if point.cluster_id == cluster_id]
        damaged: dict[ListedPoint, SwarmError] = {}
        review = read_review(catalog, own, _intact_points(catalog, own, damaged))
        review = with_removals(review, {point.id for point in own})
        skipped = [f"restic cannot read {abridged(catalog.skipped)}."] if catalog.skipped else []
        opened.reviews[cluster_id] = dataclasses.replace(
            review, unread=[*review.unread, *skipped], follows=own[0].id if own else ""
        )
        opened.ledgers[cluster_id] = ledger_of(_intact_points(catalog, own, damaged))
        newest = next(_intact_points(catalog, own, damaged), None)
        if catalog.skipped:
            _require_none_overlooked(catalog, cluster_id, own, newest.id if newest else "")
        opened.reminders[cluster_id] = newest.reminders if newest else []
        opened.images[cluster_id] = _reusable_images(catalog, newest) if newest else []
        for point, error in damaged.items():
            omission = f"The swarm was not compared with the data of recovery point {point.id}, which cannot be read"
            opened.notes.append(say.text(t"{omission}: {error}"))
        if not own:
            _continue_secondary(opened, cluster_id, secondaries, known)
    return opened


def _continue_secondary(
    opened: OpenedRepository, cluster_id: str, secondaries: t.Iterable[Repository], known: t.Container[str]
) -> None:
    """Take the ledger and review from the secondary repository with a swarm's newest point, if the main one has none.

    Data that was lost together with the main repository would otherwise be forgotten in all of them. Raises
    CopyFailed if a repository that has existed cannot be opened, because no later backup looks there.
    """
    newest = ""
    for repository in secondaries:
        catalog = Catalog(repository)
        listed = None
        try:
            listed = [] if catalog.prepare(check_mode=True, known=known) else catalog.listed()
            own = [point for point in listed if point.cluster_id == cluster_id]
            if own and own[0].id > newest:
                opened.ledgers[cluster_id] = ledger_of(_intact_points(catalog, own, {}))
                review = with_removals(read_review(catalog, own), ())
                opened.reviews[cluster_id] = dataclasses.replace(review, unread=[], adopted={}, follows="")
                newest = own[0].id
        except (SwarmError, OSError) as error:
            if listed is None and repository.swarm_label in known:
                raise CopyFailed(
                    f"compare the swarm with its recovery points in {repository.label}, as the main repository has none",
                    error_text(error),
                    "If that repository is gone for good, remove it from swarm_data_copies",
                ) from error
            omission = f"The swarm was not compared with its recovery points in {repository.label}"
            opened.notes.append(say.text(t"{omission}: {error_text(error)}"))


def _reusable_images(catalog: Catalog, point: Point) -> list[SavedImage]:
    """Return the images of a point whose snapshots have no recorded damage."""
    if not point.images:
        return []
    damage = DamageCheck(catalog.repository, catalog.last_listing).recorded()
    damaged = {snapshot.id for snapshot in damage.snapshots}
    return [image for image in point.images if image.snapshot not in damaged]


def _intact_points(
    catalog: Catalog, listed: t.Iterable[ListedPoint], damaged: dict[ListedPoint, SwarmError]
) -> t.Iterator[Point]:
    """Read these manifests, and add those with proven damage to `damaged`. Any other failure raises CopyFailed."""
    for point in listed:
        if point in damaged:
            continue
        try:
            yield catalog.read(point)
        except SwarmError as error:
            if not is_unreadable_for_good(error):
                raise CopyFailed(
                    f"compare the swarm with recovery point {point.id}",
                    t"its manifest cannot be read: {error.cause}",
                    "Check the storage, and run again. If only this point stays unreadable, give it up: "
                    + catalog.repository.removal_command(point.cluster_id, [point.id]),
                ) from error
            damaged[point] = error


def _require_none_overlooked(catalog: Catalog, cluster_id: str, listed: t.Iterable[ListedPoint], newest: str) -> None:
    """Raise CopyFailed if a snapshot that restic has skipped may be a later point of the swarm than `newest`.

    Such a point has its seal or its data in a store, so other unreadable snapshots do not prevent a backup.
    """
    listing = catalog.read_listing(cluster_id)
    snapshots = listing.snapshots
    unlisted = {*snapshots.seals, *snapshots.data} - {point.id for point in listed}
    later = [point_id for point_id in unlisted if point_id > newest and not snapshots.has_no_point(point_id)]
    if later or listing.unreadable_data:
        raise CopyFailed(
            "compare the swarm with its newest recovery point",
            f"restic cannot read {abridged(catalog.skipped)}, which may be that point",
            "Check the storage, and run again. If these files are damaged, move them out of the repository",
        )


def store(
    catalog: Catalog,
    point: Point,
    archive: Path | None,
    staging: Path,
    *,
    sheet_of: t.Callable[[Readiness], str] | None = None,
    takes_all: bool = False,
) -> StoredPoint:
    """Store a recovery point by writing its manifest after all snapshots, and apply retention. `staging` is an empty, temporary directory.

    The stored point has full snapshot IDs, and a failure for each snapshot that is missing or damaged. With `takes_all`, retention
    applies to the points of all series. Given `sheet_of`, which writes the recovery sheet, the result has the readiness.
    Raises SwarmError.
    """
    listing = catalog.read_listing(point.cluster_id)
    _require_own_id(listing, point)
    damage, doubt = _damage(catalog)
    lines = list(_future_warnings(listing, point))
    point = with_full_ids(point, listing.data_of(point.id))
    point = dataclasses.replace(point, failures=[*point.failures, *damage.failures_of(point)])
    point = _share_kept_copies(catalog, listing, point)
    point = _with_stored_kept_copies(catalog, listing, _without_removed_data(catalog, listing, point))
    point = with_adoptions(point, listing.points, catalog.repository.keep, takes_all=takes_all)
    unnamed = set(listing.snapshots.data.get(point.id, ())) - point.snapshots
    readiness = None
    sheet = ""
    if sheet_of:
        judgement = Judgement(point.review or Review(), damage.by_point(point.cluster_id))
        readiness = read_readiness(
            catalog, newest_first([catalog.preview(point), *listing.points]), judgement=judgement
        )
        sheet = sheet_of(readiness)
    new = catalog.write(point, archive, staging, sheet, len(unnamed))
    sheet_line = place_sheet(catalog.repository, point.cluster_id, sheet) if sheet else ""
    stored = StoredPoint(point, [], retention_lines=lines, sheet_line=sheet_line, readiness=readiness)
    if damage:
        return dataclasses.replace(stored, damage=damage.describe(catalog.repository))
    if doubt and not listing.unreadable:  # unreadable snapshots fail the retention below
        return dataclasses.replace(stored, retention_problem=doubt, is_retention_postponed=True)
    if not doubt and (uploads := [upload for upload in listing.notes.unfinished if upload.run == point.id]):
        with contextlib.suppress(SwarmError):  # locked or append-only, which costs at most ten minutes of the upload
            catalog.index_uploads(uploads)
    if undo := listing.notes.undo_ids([point.cluster_id]):
        stored.retention_lines.append(
            f"Kept the data from before the restores in place {', '.join(undo)}. quorate.swarm.remove_points removes it"
        )
    try:
        pruned = apply_retention(catalog, listing, point, new, Judgement(point.review or Review()), takes_all=takes_all)
    except SwarmError as error:
        return dataclasses.replace(
            stored, retention_problem=str(error), is_retention_postponed=isinstance(error, RepositoryInUse)
        )
    return dataclasses.replace(stored, removed=pruned.removed, retention_lines=[*stored.retention_lines, *pruned.lines])


def _require_own_id(listing: RepositoryListing, point: Point) -> None:
    """Refuse a second point with one ID: a restore would see only one of them, and retention remove both."""
    if point.review and point.review.follows < point.id and any(listed.id == point.id for listed in listing.points):
        cause = "another backup of this swarm began in the same second, and has that ID"
        raise CopyFailed(f"store recovery point {point.id}", cause, "Run again, and schedule them at different times")


def _damage(catalog: Catalog) -> tuple[RepositoryDamage, str]:
    """Check the repository for damage. If the check itself fails, also return why, so that the point is still stored."""
    check = DamageCheck(catalog.repository, catalog.last_listing)
    try:
        return check.check(), ""
    except SwarmError as error:
        return check.recorded(), say.text(t"The repository was not checked for lost packs. {error}")


def _future_warnings(listing: RepositoryListing, point: Point) -> t.Iterator[str]:
    """Warn about points that are dated in the future.

    A run that began later may have finished first, so a later ID alone proves nothing.
    """
    if ahead := [listed for listed in listing.points if listed.id > point.id and not is_past(listed.created)]:
        yield say.warning(
            t"these recovery points are dated in the future: {format_points(ahead)}. Retention ignores them, and once "
            t"their time has come they count as the newest. Correct the clock of this controller, or remove them: "
            t"{say.playbook('remove_points', {'remove_points_ids': [listed.id for listed in ahead]})}"
        )


def _share_kept_copies(catalog: Catalog, listing: RepositoryListing, point: Point) -> Point:
    """Add to a point the kept copies of another backup that has finished meanwhile. If that point is newer, amend it too."""
    if not point.review or not listing.points or listing.points[0].id == point.review.follows:
        return point
    newest = listing.points[0]
    other = read_stored_review(catalog, listing.points)
    if newest.id > point.id and (completed := with_kept_of(other, point.review)) != other:
        catalog.amend(newest, completed)
    review = with_kept_of(point.review, other)
    return dataclasses.replace(point, review=dataclasses.replace(review, unread=[*review.unread, *other.unread]))


def _with_stored_kept_copies(catalog: Catalog, listing: RepositoryListing, point: Point) -> Point:
    """Mark the kept copies whose point the user has removed. If that was before the loss, keep the copy before it."""
    if point.review is None or listing.unreadable:
        return point
    review = with_removals(point.review, {listed.id for listed in listing.points})
    baselines = dict(review.data)
    for lineage, baseline in review.data.items():
        by_point = {kept.point: kept for kept in baseline.kept}
        for kept in baseline.kept:
            is_wanting = kept.is_removed and kept.since == point.id
            if is_wanting and (earlier := _copy_before(catalog, listing, lineage, kept, baseline.failed)):
                by_point.setdefault(earlier.point, earlier)
                baselines[lineage] = dataclasses.replace(baseline, kept=[by_point[key] for key in sorted(by_point)])
    return dataclasses.replace(point, review=dataclasses.replace(review, data=baselines))


def _copy_before(
    catalog: Catalog, listing: RepositoryListing, lineage: str, removed: KeptCopy, failed: t.Container[str]
) -> KeptCopy | None:
    """Return the newest good copy that is older than a removed one, with the same reason and date.

    `failed` has the points whose copy has failed verification.
    """
    older = (listed for listed in listing.points if listed.id < removed.point and listed.id not in failed)
    for listed, contents in SoundPoints(catalog, listing, older, Judgement()).contents.items():
        if lineage in contents and SUSPECT + lineage not in contents:
            size = next(copy.size for copy in catalog.read(listed).copies if copy.lineage == lineage)
            return dataclasses.replace(removed, point=listed.id, size=size, is_removed=False)
    return None


def _without_removed_data(catalog: Catalog, listing: RepositoryListing, point: Point) -> Point:
    """Drop retired data from the ledger once no point has a copy of it."""
    ledger = point.ledger
    if ledger is None or listing.unreadable or not any(known.is_retired for known in ledger.data):
        return point
    sound = SoundPoints(catalog, listing, listing.points, Judgement())
    if sound.problems:
        return point
    copied = set().union(*set(sound.contents.values()))
    data = [known for known in ledger.data if not known.is_retired or known.lineage in copied]
    return dataclasses.replace(point, ledger=dataclasses.replace(ledger, data=data))
