# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the best copies across the recovery points of a swarm. It runs restic on the controller."""

import contextlib
import dataclasses
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.errors import Refused, SwarmError
from .....module_utils.parsing.text import unquoted
from ..point import points
from ..point.judgement import Judgement
from ..point.manifest import Point
from ..point.points import ListedPoint
from ..point.ranking import JudgedPoint
from ..point.verification_record import ARCHIVE
from ..results import ChosenPoint, EarlierSwarm
from ..sources.settings import Selector
from ..stored.catalog import Catalog
from ..stored.judging import read_judgement
from ..stored.losses import is_unreadable_for_good
from ..stored.verification_store import VerificationStore
from .composition import Composition, CompositionScope
from .copy_choice import matching_copies, named_copies


@dataclasses.dataclass(frozen=True)
class Wanted:
    """The recovery point and the data that a run asks for."""

    point: t.Any = "latest"  #: swarm_recovery_point
    named: t.Mapping[str, t.Any] = dataclasses.field(default_factory=dict)  #: swarm_data_points
    #: The points of an unfinished restore, by lineage.
    resumed: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    with_retired: bool = False
    requested: t.Sequence[Selector] = ()  #: the data that the user has named, if the run restores only that


class PointHistory:
    """Chooses the copies to restore from a swarm's recovery points, up to a chosen one. Methods raise SwarmError."""

    def __init__(
        self,
        catalog: Catalog,
        chosen: ListedPoint,
        listed: t.Iterable[ListedPoint],
        wanted: Wanted,
        judgement: Judgement | None = None,
    ) -> None:
        self._catalog = catalog
        self._wanted = wanted
        self._is_exact = points.is_id(wanted.point)
        self._listed = [point for point in listed if point.cluster_id == chosen.cluster_id]
        self._candidates = [chosen, *(point for point in self._listed if point.id < chosen.id and not self._is_exact)]
        self._judgement = judgement or read_judgement(catalog, self._listed)
        self._read: dict[ListedPoint, JudgedPoint] = {}
        self._errors: dict[ListedPoint, SwarmError] = {}

    def best(self) -> ChosenPoint:
        """Choose the copies to restore.

        An ID means just that point. `latest` and a time mean the newest usable copy of everything.
        """
        return self._chosen(None)

    def best_for_swarm(self) -> ChosenPoint:
        """Choose the copies and the newest good archive for a swarm restore, without reading it. If none is good, the point has none."""
        failed = self._judgement.review.of(ARCHIVE).failed
        for listed in self._candidates:
            judged = None if listed.id in failed else self._readable(listed)
            if judged and judged.point.archive:
                return self._chosen(judged.point)
        chosen = self.best()
        return dataclasses.replace(chosen, point=dataclasses.replace(chosen.point, archive=None))

    def best_with_archive(self, directory: Path, failed: t.Container[str] = ()) -> ChosenPoint:
        """Choose the copies to restore, and extract the newest good archive into a directory.

        `failed` has the points whose archive failed verification.
        """
        errors: list[SwarmError] = []
        for listed in sorted(self._candidates, key=lambda candidate: candidate.id in failed):
            judged = self._readable(listed)
            if judged is None or judged.point.archive is None:
                continue
            try:
                path = self._catalog.extract_archive(listed, judged.point.archive, directory)
            except SwarmError as error:
                self._require_damage(error)
                errors.append(error)
                continue
            chosen = self._chosen(judged.point)
            suspect = (
                candidate.id for candidate in self._candidates if candidate.id in failed and candidate.id >= listed.id
            )
            problems = [f"The archive of recovery point {point_id} failed verification." for point_id in suspect]
            problems += [say.text(t"A newer archive cannot be read. {_without_remedy(error)}") for error in errors]
            return dataclasses.replace(chosen, archive=str(path), problems=[*chosen.problems, *problems])
        remedy = t"Add {say.options({'swarm_recovery_point': 'ID'})} with another one of: {points.format_points(self._listed)}"
        lack = Refused(
            f"use recovery point {self._candidates[0].id}", "it is incomplete, and has no raft archive", remedy
        )
        raise next(iter([*errors, *self._errors.values()]), lack)

    def _chosen(self, archived: Point | None) -> ChosenPoint:
        base = next(filter(None, map(self._readable, self._candidates)), None)
        if base is None:
            raise self._errors[self._candidates[0]]
        older = None if archived is base.point else archived
        fixed, companions = self._fixed()
        scope = CompositionScope(not self._is_exact, self._wanted.with_retired, fixed, older, companions=companions)
        composition = self._composed(base, scope)
        requested = matching_copies(self._wanted.requested, composition.point)
        if requested and not any(copy.size or copy.lineage in {*fixed, *companions} for copy in requested):
            composition = self._composed(base, dataclasses.replace(scope, emptied={copy.lineage for copy in requested}))
        return ChosenPoint(
            dataclasses.replace(composition.point, review=self._judgement.review),
            self._listed,
            archive_point=older.id if older else "",
            is_exact=self._is_exact,
            unarchived_services=_services_since(older, base.point) if older else [],
            uses_other_points=bool(older or composition.point.snapshots - base.point.snapshots),
            passed_over=composition.passed_over,
            prescribed=sorted(companions),
            problems=[
                say.text(t"Recovery point {listed.id} cannot be read. {_without_remedy(error)}")
                for listed, error in self._errors.items()
            ],
        )

    def _composed(self, base: JudgedPoint, scope: CompositionScope) -> Composition:
        """Combine the best copies of several points.

        Each manifest costs a start of restic, so only those are read that may have something better.
        """
        used = [base]
        composition = Composition([base], scope)
        alike = {manifest.contents: judged.point for manifest, judged in self._read.items() if judged is base}
        for listed in self._candidates:
            if listed.id >= base.point.id:
                continue
            is_useful = composition.may_gain(alike.get(listed.contents) if listed.contents else None)
            if (is_useful or listed in self._read) and (judged := self._readable(listed)):
                used.append(judged)
                alike[listed.contents] = judged.point
                composition = Composition(used, scope)
        return composition

    def _fixed(self) -> tuple[dict[str, JudgedPoint], dict[str, JudgedPoint]]:
        """Return by lineage the points that the user or an unfinished restore prescribes, and the points for data copied with it.

        What the user names overrides the choice of an unfinished restore.
        """
        by_id = {listed.id: listed for listed in self._listed}
        fixed = {}
        for lineage, identifier in self._wanted.resumed.items():
            judged = self._readable(by_id[identifier]) if identifier in by_id else None
            if judged and lineage in judged.copies:
                fixed[lineage] = judged
        named = {}
        companions = {}
        for name, given in self._wanted.named.items():
            attempted = f"use {name}={given} in swarm_data_points"
            identifier = unquoted(given).upper()
            if identifier not in by_id:
                remedy = f"Give the ID of one of: {points.format_points(self._listed)}"
                raise Refused(attempted, "the swarm has no such recovery point", remedy)
            judged = self._readable(by_id[identifier])
            if judged is None:
                raise self._errors[by_id[identifier]]
            for selector in Selector.parse([name], "swarm_data_points"):
                for copy in named_copies(selector, judged.point, attempted):
                    for member in judged.groups[copy.lineage]:
                        fixed.pop(member.lineage, None)
                        companions[member.lineage] = judged
                    named[copy.lineage] = judged
        return {**fixed, **named}, companions

    def _readable(self, listed: ListedPoint) -> JudgedPoint | None:
        if listed not in self._read and listed not in self._errors:
            try:
                self._read[listed] = JudgedPoint(self._catalog.read(listed), self._judgement)
            except SwarmError as error:
                self._require_damage(error)
                self._errors[listed] = error
        return self._read.get(listed)

    @staticmethod
    def _require_damage(error: SwarmError) -> None:
        """Raise the error unless it shows damage.

        A connection problem or a newer format is no reason to restore older data.
        """
        if not is_unreadable_for_good(error):
            raise error


def read_chosen(
    catalog: Catalog, wanted: Wanted, cluster_ids: t.Sequence[str], archive_directory: Path | None = None
) -> ChosenPoint:
    """Read the point that a restore uses. Given a directory, also extract its archive there. Raises SwarmError."""
    listed = catalog.listed()
    chosen = points.choose(listed, wanted.point, cluster_ids)
    history = PointHistory(catalog, chosen, listed, wanted)
    if archive_directory is None:
        return history.best()
    failed: set[str] = set()
    with contextlib.suppress(SwarmError):  # an unreadable record must not stop a restore
        failed = VerificationStore(catalog.repository, catalog.last_listing).read(chosen.cluster_id).failed_archives
    best = history.best_with_archive(archive_directory, failed)
    return dataclasses.replace(best, earlier_swarms=list(_earlier_swarms(catalog, listed, chosen.cluster_id)))


def _earlier_swarms(catalog: Catalog, listed: t.Sequence[ListedPoint], cluster_id: str) -> t.Iterator[EarlierSwarm]:
    first = min(point.id for point in listed if point.cluster_id == cluster_id)
    newest = {point.cluster_id: point for point in reversed(listed)}
    for point in newest.values():
        if point.id < first:
            nodes = []
            with contextlib.suppress(SwarmError):  # damage to another swarm's point must not stop a restore
                nodes = catalog.read(point).nodes
            yield EarlierSwarm(point, nodes)


def _services_since(older: Point, newer: Point) -> list[str]:
    return sorted(newer.needs.services.keys() - older.needs.services.keys()) if older.needs and newer.needs else []


def _without_remedy(error: SwarmError) -> str:
    """Describe an error without its advice to choose another recovery point, which the run has just done."""
    return str(SwarmError(error.attempted, error.cause))
