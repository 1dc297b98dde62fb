# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What verify_backup and health read from the repository, and write to it. A bad swarm does not hide the others."""

from __future__ import annotations

import concurrent.futures
import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, SwarmError
from ansible_collections.quorate.swarm.plugins.plugin_utils.data import points
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.history import read_newest_copies, read_wanted
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.points import ListedPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.repository import POINTS
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import (
    BackupStatus,
    ChosenPoint,
    ChosenPoints,
    RecordedResults,
    SwarmBackups,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification_record import VerificationRecord, Verified
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification_store import VerificationStore
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime.temporary_directories import temporary_directory


def choose_each(
    listed: t.Sequence[ListedPoint], wanted: t.Any, cluster_ids: t.Sequence[str]
) -> tuple[list[ListedPoint], list[str]]:
    """Resolve `latest`, an ID or a time for each swarm. Pure. Raises Refused if that gives no point at all.

    Returns: the points, and a problem for each swarm that has no latest one. An ID or a time need not suit every swarm.
    """
    chosen, errors = [], {}
    for cluster_id in cluster_ids or sorted({each.cluster_id for each in listed}) or [""]:
        own = [each for each in listed if each.cluster_id == cluster_id]
        try:
            chosen.append(points.choose(own or listed, wanted, [cluster_id]))
        except Refused as error:
            errors[cluster_id] = error
    if not chosen:
        raise next(iter(errors.values()))
    is_latest = str(wanted).strip().lower() == "latest"
    return chosen, [f"swarm {cluster_id}: {error}" for cluster_id, error in errors.items() if is_latest]


def read_each(catalog: Catalog, wanted: t.Any, cluster_ids: t.Sequence[str]) -> ChosenPoints:
    """Read a point of each swarm, with its archive. Raises SwarmError."""
    listed, found = catalog.listed(), []
    chosen, problems = choose_each(listed, wanted, cluster_ids)
    for each in chosen:
        point, archive = None, ""
        try:
            point = read_wanted(catalog, each, listed, wanted)
            if point.archive:
                archive = str(catalog.extract_archive(each, point.archive, Path(temporary_directory())))
        except SwarmError as error:
            problems.append(f"swarm {each.cluster_id}, recovery point {each.id}: {error}")
        if point:
            found.append(ChosenPoint(point, [one for one in listed if one.cluster_id == each.cluster_id], archive))
    return ChosenPoints(found, problems)


def record(catalog: Catalog, records: t.Sequence[VerificationRecord], *, check_mode: bool) -> RecordedResults:
    """A failure is only reported, because read-only credentials are enough to verify."""
    store, problems = VerificationStore(catalog.repository), []
    for each in () if check_mode else records:
        try:
            store.add(each, Path(temporary_directory()))
        except SwarmError as error:
            problems.append(
                f"The results for swarm {each.cluster_id} were not recorded, so health will not show them. {error}"
            )
    return RecordedResults(problems, changed=len(problems) < len(records))


def status(catalog: Catalog, cluster_ids: t.Sequence[str]) -> BackupStatus:
    """Read the newest points and the verification record of each swarm. Raises SwarmError."""
    repository = catalog.repository
    if repository.is_directory and repository.initialize and _is_missing(Path(repository.address(POINTS))):
        return BackupStatus({cluster_id: SwarmBackups([], []) for cluster_id in cluster_ids})  # before the first backup
    store = VerificationStore(repository)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:  # each start of restic spends half a second on its password
        records = pool.map(lambda cluster_id: _verified(store, cluster_id), cluster_ids)
        listed = catalog.listed()
        newest = [_newest(catalog, [each for each in listed if each.cluster_id == one]) for one in cluster_ids]
        return BackupStatus(
            {
                cluster_id: SwarmBackups(own, verified, problem, record_problem)
                for cluster_id, (own, problem), (verified, record_problem) in zip(cluster_ids, newest, records)
            }
        )


def _is_missing(path: Path) -> bool:
    """Raises OSError if that cannot be told."""
    try:
        path.stat()
    except FileNotFoundError:
        return True
    return False


def _newest(catalog: Catalog, listed: t.Sequence[ListedPoint]) -> tuple[list[Point], str]:
    wanted = dict.fromkeys([*listed[:1], *[each for each in listed if each.is_complete][:1]])
    try:
        return [
            read_newest_copies(catalog, each, listed) if each.is_complete else catalog.read(each) for each in wanted
        ], ""
    except SwarmError as error:
        return [], str(error)


def _verified(store: VerificationStore, cluster_id: str) -> tuple[list[Verified], str]:
    try:
        return store.read(cluster_id).volumes, ""
    except SwarmError as error:
        return [], str(error)
