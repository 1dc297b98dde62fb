# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell a lost copy from a failed download. A node cannot, so the controller lists the repository with restic."""

import contextlib
import typing as t

from .....module_utils import say
from .....module_utils.encoding import Json
from .....module_utils.errors import SwarmError
from .....module_utils.restic.proof import suspects_index, suspects_packs
from .....module_utils.restic.restic_program import OPEN_TIMEOUT, NoRepository
from ..access.repository import Repository
from ..stored.damage_check import DamageCheck
from ..stored.losses import corrupt_snapshots
from ..stored.stores import all_stores


def with_proven_losses(repository: Repository, options: Json, result: Json, stores: t.Iterable[str]) -> Json:
    """Mark each untested trial in a result of swarm_data_verify as failed if the repository has lost its data.

    `stores` are those from which the host has read.
    """
    trials = list(result.get("trials") or ())
    corrupt = [number for number, trial in enumerate(trials) if _has_met_corruption(trial)]
    if corrupt:
        remedy = _record_corruption(repository, "\n".join(trials[number]["problem"] for number in corrupt))
        last = trials[corrupt[-1]]
        trials[corrupt[-1]] = {**last, "problem": say.text(t"{last['problem']} {remedy}")}
    untested = [number for number, trial in enumerate(trials) if trial["result"] == "untested"]
    if not untested and not corrupt:
        return result
    for number in untested:
        if suspects_index(problem := trials[number]["problem"]):
            trials[number] = {**trials[number], "problem": say.text(t"{problem} {repository.index_repair(*stores)}")}
    try:
        intact = _intact_snapshots(repository) if untested else set()
    except SwarmError:
        return {**result, "trials": trials}
    for number in untested:
        needed = (options["snapshots"][int(index)]["snapshot"] for index in options["trials"][number]["snapshots"])
        if not all(_is_among(snapshot, intact) for snapshot in needed):
            problem = say.text(t"The repository has lost data of this copy. {trials[number]['problem']}")
            trials[number] = {**trials[number], "result": "failed", "problem": problem}
    return {**result, "trials": trials}


def _has_met_corruption(trial: Json) -> bool:
    return trial["result"] == "failed" and suspects_packs(trial["problem"])


def _record_corruption(repository: Repository, errors: str) -> str:
    """Record the corrupt packs that restic's errors name, so that no backup relies on them, and return the remedy."""
    with contextlib.suppress(SwarmError):
        if damage := DamageCheck(repository).check(errors):
            return damage.describe(repository)
    return say.text(
        t"New backups may reuse the corrupt data. To find it, add {say.options({'verify_backup_read_parts': '1'})}"
    )


def _intact_snapshots(repository: Repository) -> set[str]:
    """Return the listed snapshots of all stores, without those that are proven to be damaged. Raises SwarmError."""
    listed = set()
    damaged = set()
    for store in all_stores(repository):
        with contextlib.suppress(NoRepository):
            listed |= repository.restic(store).with_timeout(OPEN_TIMEOUT).snapshot_ids()
        damaged |= corrupt_snapshots(repository, store)
    with contextlib.suppress(SwarmError):
        damaged.update(snapshot.id for snapshot in DamageCheck(repository).check().snapshots)
    return listed - damaged


def _is_among(snapshot: str, ids: t.Iterable[str]) -> bool:
    return any(identifier.startswith(snapshot) for identifier in ids)
