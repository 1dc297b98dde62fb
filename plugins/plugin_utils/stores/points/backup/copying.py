# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring a further repository up to date with the recovery points of one swarm. It runs restic on the controller.

restic copy gives each snapshot a new ID, so a point gets a new manifest there, which is written last. A copy is thus an
ordinary repository: it has a point either whole or not at all.
"""

import contextlib
import dataclasses
import functools
import secrets
import tempfile
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.archive.retention import series_pruned_by
from .....module_utils.data.volumes.progress import line_by_line
from .....module_utils.errors import CopyFailed, SwarmError
from .....module_utils.message import Severity, severity_of
from .....module_utils.moment import is_past
from .....module_utils.restic.restic_program import RepositoryInUse, ResticFailed, ResticProgram, secrets_in
from ....framework.settings.persistence import require_persistent
from ....framework.settings.resolver import Settings
from ..access.relay import require_readable, run_relay
from ..access.repositories import copies_of
from ..access.repository import POINTS, Repository
from ..access.server import address_of
from ..access.sheet_storage import place_sheet
from ..access.transfer_progress import ResticCopyProgress, Show
from ..point.hindsight import joined_review, with_known_crashes
from ..point.judgement import Judgement
from ..point.kept_dates import later_dates, with_kept_of
from ..point.manifest import Point
from ..point.points import ListedPoint, newest_first
from ..removal import retention
from ..removal.pruning import SoundPoints, apply_retention
from ..results import CopiedPoints, CopyOutcome, RepositorySummary
from ..stored.catalog import Catalog, RepositoryListing, run_concurrently
from ..stored.damage import SEE_REPORT, RepositoryDamage
from ..stored.damage_check import DamageCheck
from ..stored.judging import read_judgement, read_review


class SourcePoints:
    """The points of one swarm in the main repository, read once for all copies. Its attributes raise SwarmError."""

    def __init__(
        self,
        catalog: Catalog,
        cluster_id: str,
        sheet: str,
        temporary: t.Callable[[], str],
        show: Show = lambda line: None,
        new_id: str = "",
    ) -> None:
        """Prepare to read the points on first use. `new_id` is that of the point which this run has stored."""
        self.show = show
        self.new_id = new_id
        self.catalog = catalog
        self.cluster_id = cluster_id
        self.sheet = sheet
        self._temporary = temporary

    @functools.cached_property
    def listing(self) -> RepositoryListing:
        return self.catalog.read_listing(self.cluster_id)

    @functools.cached_property
    def judgement(self) -> Judgement:
        return read_judgement(self.catalog, self.listing.points)

    @functools.cached_property
    def sound(self) -> SoundPoints:
        """The usable points, except those dated in the future, which would displace valid points in the other repository."""
        due = (listed for listed in self.listing.points if is_past(listed.created))
        return SoundPoints(self.catalog, self.listing, due, self.judgement)

    def directory(self) -> tempfile.TemporaryDirectory[str]:
        return tempfile.TemporaryDirectory(dir=self._temporary())


def update_copies(
    source: SourcePoints, settings: Settings, *, takes_all: bool, check_mode: bool, known: t.Container[str] = ()
) -> CopiedPoints:
    """Copy the missing points to each further repository, and apply its retention rules.

    A failure affects only that repository. `known` is as for Catalog.prepare().
    """
    outcomes = []
    main = source.catalog.repository
    labels = [main.swarm_label]
    entries = copies_of(settings, main)
    others = [main, *(entry.parsed for entry in entries if isinstance(entry.parsed, Repository))]
    for entry in entries:
        outcome = CopyOutcome(RepositorySummary(entry.label))
        outcomes.append(outcome)
        with _record_failure(outcome):
            outcome.place = RepositorySummary.of(entry.repository)
            require_persistent(settings, entry.repository.local_path)
            outcome.lines += _risks(main, entry.repository)
            target = Catalog(entry.repository)
            outcome.is_created = target.prepare(check_mode=check_mode, known=known)
            if not (outcome.is_created and check_mode) and (
                line := target.change_password(others, check_mode=check_mode)
            ):
                outcome.lines.append(line)
            labels.append(entry.repository.swarm_label)
            if not check_mode:
                _Update(source, target, outcome, takes_all=takes_all).run()
            elif not outcome.is_created:
                target.listed()
    changed = any(check_mode or result.is_created or result.copied for result in outcomes)
    return CopiedPoints(outcomes, changed, new_labels=[] if check_mode else labels)


def _risks(main: Repository, copy: Repository) -> t.Iterator[str]:
    own = secrets_in(copy.location, copy.environment)
    if any(own & secrets_in(nodes.location, nodes.environment) for nodes in (main.nodes, copy.nodes) if nodes):
        yield say.warning("the nodes are given the same credentials, so they may be able to delete it. Give it its own")


@contextlib.contextmanager
def _record_failure(outcome: CopyOutcome, subject: str = "") -> t.Iterator[None]:
    try:
        yield
    except SwarmError as error:
        outcome.problems.append(say.text(t"{subject}{error}"))
    except OSError as error:
        remedy = "Check the path, its permissions and the free space on the controller"
        outcome.problems.append(say.text(t"{subject}{say.quoted(error)}. {remedy}."))


class _Update:
    def __init__(self, source: SourcePoints, target: Catalog, outcome: CopyOutcome, *, takes_all: bool) -> None:
        self._source = source
        self._target = target
        self._outcome = outcome
        self._takes_all = takes_all
        dummy, self._listing = run_concurrently(lambda: source.sound, lambda: target.read_listing(source.cluster_id))
        self._damage = RepositoryDamage()

    def run(self) -> None:
        missing = self._missing()
        # The newest point must not wait for a long history, nor fail with it.
        for batch in (missing[:1], missing[1:]):
            if batch and not self._damage.spreads:
                self._copy(batch)
        self._note_gaps()
        self._check_route()
        if self._damage:
            self._outcome.lines.append(say.warning(self._damage.describe(self._target.repository)))
            self._outcome.problems.append(SEE_REPORT)
        if self._source.sheet:
            line = place_sheet(self._target.repository, self._source.cluster_id, self._source.sheet)
            self._outcome.lines.append(line)
            self._outcome.sheet_line = line if severity_of(line) is Severity.INFO else ""
        if self._outcome.copied and not self._outcome.problems:
            self._apply_retention()

    def _check_route(self) -> None:
        copy = self._target.repository
        if not copy.nodes:
            with _record_failure(self._outcome):
                require_readable(copy)

    def _missing(self) -> list[ListedPoint]:
        """Return the points to copy, newest first. A point that retention would remove at once is left out."""
        rules = self._target.repository.keep
        present = {point.id for point in self._listing.points}
        missing = {point: own for point, own in self._source.sound.contents.items() if point.id not in present}
        if self._listing.unreadable:  # an older point may be there already, and must not be listed twice
            missing = {listed: contents for listed, contents in missing.items() if listed.id == self._source.new_id}
        if not missing or not rules:
            return newest_first(missing)
        newest = newest_first(self._source.sound.contents)[0]
        own_series = series_pruned_by(rules)
        series = (point for point in self._listing.points if self._takes_all or point.series in own_series)
        judgement = Judgement(self._source.judgement.review)  # the damage of the source is not that of the copy
        kept = SoundPoints(self._target, self._listing, (point for point in series if point.id <= newest.id), judgement)
        verdict = retention.judge({**kept.contents, **missing}, self._source.catalog.read(newest), rules, judgement)
        return newest_first(missing.keys() - set(verdict.superseded))

    def _copy(self, batch: t.Sequence[ListedPoint]) -> None:
        """Copy the missing points. A point that fails does not hold back the others."""
        transferred = self._transfer(batch)
        if not transferred:
            return
        self._damage, self._listing = run_concurrently(self._check_structure, self._new_listing)
        if self._damage.spreads:
            self._outcome.problems.append("No point was added to this copy.")
            return
        written = {}
        damaged = self._damage.by_point(self._source.cluster_id)
        for listed in transferred:
            if listed.id in damaged:
                continue
            with _record_failure(self._outcome, f"Recovery point {listed.id}: "):
                written[listed.id] = self._write(listed)
        own = [manifest for manifest in self._target.listed() if manifest.cluster_id == self._source.cluster_id]
        self._listing = dataclasses.replace(self._listing, points=own)
        for point in written.values():
            with _record_failure(self._outcome, f"Recovery point {point.id}: "):
                self._read_back_or_withdraw(point)
                self._outcome.copied.append(point.id)
                self._share_dates(point)

    def _transfer(self, batch: t.Sequence[ListedPoint]) -> list[ListedPoint]:
        """Copy the data of points, store by store. Returns the points whose data is whole."""
        whole: dict[ListedPoint, dict[str, set[str]]] = {}
        for listed in batch:
            with _record_failure(self._outcome, f"Recovery point {listed.id}: "):
                whole[listed] = self._source.catalog.read(listed).snapshots_by_store
        stores = sorted({store for own in whole.values() for store in own})
        problems = self._target.open_stores(stores)
        progress = ResticCopyProgress(f"copying a snapshot to {self._target.repository.label}", self._source.show)
        for store in stores:
            with _open_copier(self._source.catalog.repository, self._target.repository, store) as restic:
                for listed in [listed for listed, own in whole.items() if store in own]:
                    snapshots = whole.pop(listed)
                    with _record_failure(self._outcome, f"Recovery point {listed.id}: "):
                        if store in problems:
                            raise problems[store]
                        # Despite --no-lock, restic locks the target.
                        restic.run(["copy", "--no-lock", *sorted(snapshots[store])], output=line_by_line(progress.take))
                        whole[listed] = snapshots
        return [listed for listed in batch if listed in whole]

    def _share_dates(self, copied: Point) -> None:
        """Pass the target's later expiry dates of kept copies back to the main repository, if that has the copies."""
        points = self._source.listing.points
        if copied.id != points[0].id:
            return
        review = self._source.catalog.read(points[0]).review
        if review and copied.review:
            later = later_dates(review, copied.review, {listed.id for listed in points})
            if later.data:
                self._source.catalog.amend(points[0], with_kept_of(review, later))
                self._source.catalog.listed()  # the amendment for a further repository needs the next serial

    def _new_listing(self) -> RepositoryListing:
        return self._target.read_listing(self._source.cluster_id)

    def _check_structure(self) -> RepositoryDamage:
        """Check the structure of the target repository.

        restic copy has verified what it has read, but trusts the index for what the copy had already.
        """
        try:
            return DamageCheck(self._target.repository).check()
        except ResticFailed as error:
            error.remedy = "No point was added to this copy. Check its storage; the next backup tries again"
            raise

    def _write(self, listed: ListedPoint) -> Point:
        point = self._with_own_review(self._with_new_ids(self._source.catalog.read(listed)))
        with self._source.directory() as extracted, self._source.directory() as staging:
            archive = None
            if point.archive:
                archive = self._source.catalog.extract_archive(listed, point.archive, Path(extracted))
            self._target.write(point, archive, Path(staging), self._source.sheet)
        return point

    def _with_own_review(self, point: Point) -> Point:
        """Add the kept copies of the target repository to a point, if it will be the newest one there."""
        present = self._listing.points
        if present and present[0].id > point.id:
            return point
        before = read_review(self._target, present)
        if before.unread and self._target.repository.keep and self._was_incomplete(present[0]):
            problem = say.text(
                t"Its retention is postponed again. {say.join(' ', before.unread)} If the storage works, remove that point "
                t"there: {self._target.repository.removal_command(point.cluster_id, [present[0].id])}"
            )
            self._outcome.problems.append(problem)
        skipped = [f"restic cannot read {name}." for name in self._listing.unreadable if name.startswith(POINTS)]
        before = dataclasses.replace(before, unread=[*before.unread, *skipped])
        point = with_known_crashes(point, before)
        point = dataclasses.replace(point, review=joined_review(point, before))
        return retention.with_adoptions(point, present, self._target.repository.keep, takes_all=self._takes_all)

    def _was_incomplete(self, listed: ListedPoint) -> bool:
        """Whether the review of a point in the target repository was written while some records were unreadable."""
        try:
            review = self._target.read(listed).review
        except SwarmError:
            return False
        return bool(review and review.unread)

    def _with_new_ids(self, point: Point) -> Point:
        """Return the point with the snapshot IDs of the target repository.

        Raises CopyFailed if a snapshot is not in the copy with the same content.
        """
        in_source = self._source.listing.snapshots
        in_target = self._listing.snapshots
        by_identity = {in_target.identities[snapshot]: snapshot for snapshot in in_target.data.get(point.id, ())}
        ids = {
            snapshot: by_identity.get(in_source.identities.get(snapshot, ("", "")), "") for snapshot in point.snapshots
        }
        if lacking := sorted(snapshot[:8] for snapshot in ids if not ids[snapshot]):
            cause = f"restic has not copied the snapshots {', '.join(lacking)}"
            raise CopyFailed(
                "copy its data",
                cause,
                t"Verify the main repository: {say.playbook('verify_backup', {'verify_backup_read_parts': '1'})}",
            )
        return dataclasses.replace(
            point,
            copies=[dataclasses.replace(copy, snapshot=ids[copy.snapshot]) for copy in point.copies],
            images=[dataclasses.replace(image, snapshot=ids[image.snapshot]) for image in point.images],
        )

    def _read_back_or_withdraw(self, point: Point) -> None:
        """Read copied points back, and remove them on failure, because the next run assumes that listed points were verified."""
        try:
            self._read_back(point)
        except SwarmError, OSError:
            manifests = [listed.snapshot for listed in self._listing.points if listed.id == point.id]
            with _record_failure(self._outcome, f"Recovery point {point.id} is still listed there: "):
                self._target.repository.restic(POINTS).forget(manifests)
            raise

    def _read_back(self, point: Point) -> None:
        listed = next((manifest for manifest in self._listing.points if manifest.id == point.id), None)
        if listed is None:
            raise CopyFailed("read it back", "the copy does not list it", "Check the storage")
        archive = point.archive
        with self._source.directory() as directory:
            dummy, found = run_concurrently(
                lambda: archive and self._target.extract_archive(listed, archive, Path(directory)),
                lambda: self._target.read(listed),
            )
        if found.snapshots != point.snapshots:
            raise CopyFailed("read it back", "the copy has another manifest", "Check what else writes to the copy")

    def _note_gaps(self) -> None:
        """Report the points and data that the target repository lacks although no copy step has failed."""
        source = self._source
        present = {point.id for point in self._listing.points}
        if unreadable := source.listing.unreadable:
            self._outcome.problems.append(
                f"Points may be missing, because restic cannot read {', '.join(unreadable)} in the main repository. "
                "If the next backup cannot read these files either, repair or delete them."
            )
        for listed in source.listing.points[:1]:
            if listed.id not in present and listed not in source.sound.contents:
                cause = next(iter(source.sound.problems), "Its time has not come.")
                problem = say.text(t"The newest recovery point {listed.id} was not copied. {cause}")
                removal = source.catalog.repository.removal_command(source.cluster_id, [listed.id])
                remedy = say.text(t"If that is not a passing fault of the storage, remove it: {removal}")
                if listed.id in source.judgement.damaged:
                    remedy = "Repair the main repository first."
                self._outcome.problems.append(say.text(t"{problem} {remedy}"))
        if self._listing.unreadable:
            skipped = ", ".join(self._listing.unreadable)
            self._outcome.lines.append(
                say.warning(f"restic cannot read {skipped}, so it may lack older points or their data")
            )
        stored = self._listing.snapshots.data
        lacking = [
            listed.id for listed in self._listing.points if len(stored.get(listed.id, ())) < listed.data_snapshots
        ]
        if lacking and not self._listing.unreadable_data:
            removal = self._target.repository.removal_command(source.cluster_id, lacking)
            self._outcome.problems.append(
                say.text(
                    t"It lacks data of recovery point {', '.join(lacking)}. The next backup copies a point again if the main "
                    t"repository still has it. First remove what is left there: {removal}"
                )
            )

    def _apply_retention(self) -> None:
        newest = self._listing.points[0]
        judgement = Judgement(read_review(self._target, self._listing.points))
        try:
            pruned = apply_retention(
                self._target, self._listing, self._target.read(newest), newest, judgement, takes_all=self._takes_all
            )
        except RepositoryInUse as error:
            self._outcome.lines.append(say.warning(t"retention is left to the next backup. {error}"))
            return
        self._outcome.removed = pruned.removed
        self._outcome.lines += pruned.lines


@contextlib.contextmanager
def _open_copier(source: Repository, target: Repository, store: str) -> t.Iterator[ResticProgram]:
    """Provide restic for the copy of a store.

    It has one environment for both repositories, so a source with conflicting credentials is relayed.
    """
    share_variables = source.backend == target.backend or source.environment.keys() & target.environment.keys()
    if source.local_path or target.local_path or not share_variables or source.environment == target.environment:
        yield target.restic_with_source(store, source, source.address(store), source.environment)
        return
    password = secrets.token_hex(16)
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(run_relay(source, store, password))
        yield target.restic_with_source(store, source, address_of(server.port, password), {})
