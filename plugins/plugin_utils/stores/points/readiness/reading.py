# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from the repositories what a forecast needs. It runs restic on the controller."""

import contextlib
import dataclasses
import typing as t

from .....module_utils.errors import SwarmError
from ..access.repository import Repository
from ..choice.history import PointHistory, Wanted
from ..point.judgement import FAILED, Judgement, marked
from ..point.points import ListedPoint
from ..point.readiness import Readiness
from ..point.verification_record import Verified
from ..stored.catalog import Catalog
from ..stored.verification_store import FOREIGN_TIMEOUT, VerificationStore
from .forecast import forecast


def read_readiness(
    catalog: Catalog,
    listed: t.Sequence[ListedPoint],
    *,
    judgement: Judgement | None = None,
    just_verified: t.Iterable[Verified] = (),
) -> Readiness:
    """Forecast which services a restore from these points would bring back. `listed` is sorted newest first.

    If a failure among `just_verified` could not be recorded, a restore would still take that copy.
    """
    try:
        chosen = PointHistory(catalog, listed[0], listed, Wanted(), judgement).best_for_swarm()
    except SwarmError as error:
        return Readiness(listed[0].cluster_id, listed[0].id, problem=str(error))
    point = chosen.point
    failed = {(entry.point, entry.node_id, entry.data) for entry in just_verified if entry.result == "failed"}
    copies = [
        marked(copy, FAILED) if (copy.point or point.id, copy.node_id, copy.data) in failed else copy
        for copy in point.copies
    ]
    return forecast(dataclasses.replace(chosen, point=dataclasses.replace(point, copies=copies)))


def with_passes_in(others: t.Iterable[Repository], cluster_id: str, own: t.Sequence[Verified]) -> list[Verified]:
    """Add the verifications that have passed in other repositories. They do not clear a failure among `own`."""
    failed = {(entry.hostname, entry.data) for entry in own if entry.result == "failed"}
    found = list(own)
    for repository in others:
        with contextlib.suppress(SwarmError, OSError):  # its data then counts as untested
            for entry in VerificationStore(repository, timeout=FOREIGN_TIMEOUT).read(cluster_id).volumes:
                if entry.result != "failed" and (entry.hostname, entry.data) not in failed:
                    found.append(entry)
    return found
