# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read recovery points for verify_backup and health, and store verification results. A bad swarm does not hide the others."""

import concurrent.futures
import dataclasses
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.errors import Refused, SwarmError
from ....framework.runtime.temporary_directories import create_temporary_directory
from ..access.repository import POINTS, Repository
from ..choice.history import PointHistory, Wanted
from ..point import points
from ..point.kept_dates import with_removals
from ..point.manifest import Point
from ..point.points import ListedPoint
from ..point.readiness import Readiness
from ..point.verification_record import VerificationRecord, Verified
from ..readiness.forecast import forecast
from ..readiness.reading import read_readiness, with_passes_in
from ..results import BackupStatus, ChosenPoint, ChosenPoints, RecordedResults, SwarmBackups
from ..stored.catalog import Catalog
from ..stored.damage_check import DamageCheck
from ..stored.judging import read_judgement
from ..stored.verification_store import VerificationStore


def choose_each(
    listed: t.Sequence[ListedPoint], wanted: t.Any, cluster_ids: t.Sequence[str]
) -> tuple[list[ListedPoint], list[str]]:
    """Choose for each swarm the point that `latest`, an ID or a time means. Pure. Raises Refused if that gives no point at all.

    Returns: the points, and a problem for each swarm that has no latest one. An ID or a time need not suit every swarm.
    """
    chosen = []
    errors = {}
    for cluster_id in cluster_ids or sorted({point.cluster_id for point in listed}) or [""]:
        own = [point for point in listed if point.cluster_id == cluster_id]
        try:
            chosen.append(points.choose(own or listed, wanted, [cluster_id]))
        except Refused as error:
            errors[cluster_id] = error
    if not chosen:
        raise next(iter(errors.values()))
    is_latest = str(wanted).strip().lower() == "latest"
    return chosen, [say.swarm_label(cluster_id) + str(error) for cluster_id, error in errors.items() if is_latest]


def read_each(
    catalog: Catalog, wanted: t.Any, cluster_ids: t.Sequence[str], named: t.Mapping[str, t.Any] | None = None
) -> ChosenPoints:
    """Read the copies that a restore of each swarm would take, and the newer copies that it would pass over. Raises SwarmError."""
    listed = catalog.listed()
    bases, problems = choose_each(listed, wanted, cluster_ids)
    found = ChosenPoints([], problems)
    store = VerificationStore(catalog.repository)
    for base in bases:
        history = PointHistory(catalog, base, listed, Wanted(wanted, named or {}))
        chosen = None
        try:
            chosen = history.best()
            if chosen.point.archive or not chosen.is_exact:
                chosen = history.best_with_archive(Path(create_temporary_directory()))
        except SwarmError as error:
            problems.append(say.text(t"{say.swarm_label(base.cluster_id, ', ')}recovery point {base.id}: {error}"))
        if chosen:
            found.chosen.append(chosen)
            found.failed_archives.extend(_verified(store, base.cluster_id)[0].failed_archives)
            found.passed_over.extend(_passed_over(catalog, chosen))
            problems += [say.text(t"{say.swarm_label(base.cluster_id)}{problem}") for problem in chosen.problems]
    return found


def _passed_over(catalog: Catalog, chosen: ChosenPoint) -> t.Iterator[Point]:
    """Yield the newer copies that a restore would skip.

    A copy whose companion is missing is left out, because a check command needs all data of its service.
    """
    for listed in chosen.points:
        own = [newer.copy for newer in chosen.passed_over if newer.point == listed.id and newer.is_suspect]
        if own:
            point = catalog.read(listed)
            lineages = {copy.lineage for copy in own}
            tasks = {(copy.node_id, use.service) for copy in own for use in copy.uses}
            for other in point.copies:
                if any((other.node_id, use.service) in tasks for use in other.uses):
                    lineages.add(other.lineage)
            yield dataclasses.replace(point, copies=[copy for copy in point.copies if copy.lineage in lineages])


def record(catalog: Catalog, records: t.Sequence[VerificationRecord], *, check_mode: bool) -> RecordedResults:
    """Store verification results.

    A failure to write is reported and not raised, because read-only credentials are enough to verify.
    """
    store = VerificationStore(catalog.repository)
    problems = []
    for results in () if check_mode else records:
        try:
            store.add(results, Path(create_temporary_directory()), {point.id for point in catalog.listed()})
        except SwarmError as error:
            problem = say.text(
                t"The results for {say.swarm(results.cluster_id)} were not recorded, so health will not show them. {error}"
            )
            problems.append(problem)
    return RecordedResults(problems, changed=len(problems) < len(records))


def readiness_after(
    catalog: Catalog,
    cluster_ids: t.Iterable[str],
    records: t.Iterable[VerificationRecord],
    others: t.Sequence[Repository],
) -> t.Iterator[Readiness]:
    """Yield each swarm's recovery forecast after a verification with these results, whether or not they could be recorded."""
    results = {entry.cluster_id: entry.volumes for entry in records}
    for cluster_id in cluster_ids:
        try:
            own = [point for point in catalog.listed() if point.cluster_id == cluster_id]
            points.choose(own, "latest", [cluster_id])
        except SwarmError as error:
            yield Readiness(cluster_id, problem=str(error))
            continue
        new = results.get(cluster_id, [])
        yield read_readiness(catalog, own, just_verified=new).with_tests(
            [*all_verified(catalog, cluster_id, others), *new]
        )


def all_verified(catalog: Catalog, cluster_id: str, others: t.Iterable[Repository]) -> list[Verified]:
    """Return the verifications of a swarm as of the catalog's last listing, and those that have passed in other repositories."""
    own, dummy = _verified(VerificationStore(catalog.repository, catalog.last_listing), cluster_id)
    return with_passes_in(others, cluster_id, own.volumes)


def status(catalog: Catalog, cluster_ids: t.Sequence[str], others: t.Sequence[Repository] = ()) -> BackupStatus:
    """Read the newest points and the verification record of each swarm. Raises SwarmError."""
    repository = catalog.repository
    if repository.is_directory and repository.initialize and _is_missing(Path(repository.address(POINTS))):
        return BackupStatus({cluster_id: SwarmBackups([], []) for cluster_id in cluster_ids})  # before the first backup
    store = VerificationStore(repository)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:  # each start of restic spends half a second on its password
        records = pool.map(lambda cluster_id: _verified(store, cluster_id), cluster_ids)
        listed = catalog.listed()
        swarms = {}
        damage = DamageCheck(repository).recorded().describe(repository)
        for cluster_id, (verified, problem) in zip(cluster_ids, records, strict=True):
            own = [point for point in listed if point.cluster_id == cluster_id]
            everywhere = VerificationRecord(cluster_id, with_passes_in(others, cluster_id, verified.volumes))
            swarms[cluster_id] = dataclasses.replace(
                _backups(catalog, own, everywhere), record_problem=problem, damage=damage
            )
    return BackupStatus(swarms)


def _is_missing(path: Path) -> bool:
    """Whether the repository does not exist. Raises OSError if that cannot be determined."""
    try:
        path.stat()
    except FileNotFoundError:
        return True
    return False


def _backups(catalog: Catalog, listed: t.Sequence[ListedPoint], verified: VerificationRecord) -> SwarmBackups:
    if not listed:
        return SwarmBackups([], verified.volumes)
    try:
        newest = catalog.read(listed[0])
        judgement = read_judgement(catalog, listed)
        history = PointHistory(catalog, listed[0], listed, Wanted(), judgement)
        by_name = PointHistory(catalog, listed[0], listed, Wanted(with_retired=True), judgement).best()
        complete = [point for point in listed if point.is_complete and not newest.is_complete]
        unfailed = (point for point in listed if point.id not in verified.failed_archives)
        return SwarmBackups(
            readiness=forecast(history.best_for_swarm()).with_tests(verified.volumes),
            points=[by_name.point, *map(catalog.read, complete[:1])],
            verified=verified.volumes,
            incomplete=[point.id for point in listed if not point.is_complete],
            newest=newest,
            review=with_removals(judgement.review, {point.id for point in listed}),
            archive_point=next(
                (point.id for point in unfailed if point.is_complete or catalog.read(point).archive), ""
            ),
        )
    except SwarmError as error:
        return SwarmBackups([], verified.volumes, str(error))


def _verified(store: VerificationStore, cluster_id: str) -> tuple[VerificationRecord, str]:
    try:
        return store.read(cluster_id), ""
    except SwarmError as error:
        return VerificationRecord(cluster_id, []), str(error)
