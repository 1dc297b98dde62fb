# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record a failed restore or check command in every repository with that copy. It runs restic on the controller."""

import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.errors import SwarmError, error_text
from ....framework.runtime.temporary_directories import create_temporary_directory
from ..access.repository import Repository
from ..point.verification_record import VerificationRecord
from ..results import RecordedResults
from ..stored.catalog import Catalog
from ..stored.verification_store import FOREIGN_TIMEOUT, VerificationStore


def share(records: t.Iterable[VerificationRecord], others: t.Sequence[Repository]) -> RecordedResults:
    """Record verification results in the other repositories too. A failure matters only if a copy was rejected."""
    problems = []
    changed = False
    for results in records:
        for other in others:
            try:
                changed |= _pass_on(results, other)
            except (SwarmError, OSError) as error:
                if results.has_rejections:
                    problem = say.text(
                        t"The failed verification of {say.swarm(results.cluster_id)} was not recorded in {other.label}, so a "
                        t"restore from there may take that copy. {error_text(error)}"
                    )
                    problems.append(problem)
    return RecordedResults(problems, changed=changed)


def _pass_on(results: VerificationRecord, other: Repository) -> bool:
    """Record in another repository the results that hold there too, and return whether there are any."""
    store = VerificationStore(other) if results.has_rejections else VerificationStore(other, timeout=FOREIGN_TIMEOUT)
    applicable = store.read(results.cluster_id).applicable(results.volumes)
    if not applicable:
        return False
    catalog = Catalog(other, needs_all_points=True)
    present = {point.id for point in catalog.listed() if point.cluster_id == results.cluster_id}
    shared = VerificationRecord(results.cluster_id, [entry for entry in applicable if entry.point in present])
    if shared.volumes:
        VerificationStore(other, catalog.last_listing).add(shared, Path(create_temporary_directory()), present)
    return bool(shared.volumes)
