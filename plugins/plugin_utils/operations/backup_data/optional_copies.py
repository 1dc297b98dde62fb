# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add the copies of small read-only bind mounts to a new point. No task has a claim on them, and none is suspect. Pure."""

import dataclasses
import typing as t

from ....module_utils.results.data_backup import DataBackupResult
from ...stores.points.point.manifest import (
    OPTIONAL_LINEAGE,
    Copy,
    Ledger,
    OptionalPath,
    Point,
    days_between,
    lineage_id,
)
from ...stores.points.sources.read_only import eligible_nodes, is_needed
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.swarm_data import SwarmData


def optional_copies(selection: DataSelection, results: t.Mapping[str, DataBackupResult]) -> t.Iterator[Copy]:
    stored = {(node_id, data.source): data for node_id, result in results.items() for data in result.stored}
    for item in selection.optional:
        if found := stored.get((item.node.id, item.data.source)):
            yield Copy(
                **vars(found),
                node_id=item.node.id,
                uses=item.uses,
                lineage=OPTIONAL_LINEAGE + lineage_id(*item.key),
                path=item.path,
                excludes=selection.excludes[item.key],
                eligible_nodes=eligible_nodes(selection.swarm, item),
            )


def with_optional(
    point: Point, copies: t.Sequence[Copy], earlier: Ledger, selection: DataSelection, days: int
) -> Point:
    """Add the copies of read-only bind mounts to a point. Its ledger refers for `days` to older copies that were not renewed."""
    point = dataclasses.replace(point, copies=[*point.copies, *copies])
    renewed = {(copy.node_id, copy.source) for copy in point.copies}
    paths = [
        OptionalPath(copy.lineage, copy.source, copy.node_id, point.id, copy.uses, selection.digest) for copy in copies
    ]
    for path in earlier.optional:
        is_recent = days_between(path.point, point.id) < days
        if is_recent and (path.node_id, path.source) not in renewed and _is_still_needed(path, point, selection.swarm):
            paths.append(dataclasses.replace(path, is_left_to_others=path.selection != selection.digest))
    return dataclasses.replace(point, ledger=dataclasses.replace(point.ledger or Ledger(), optional=paths))


def _is_still_needed(path: OptionalPath, point: Point, swarm: SwarmData) -> bool:
    """Whether a service still mounts a path, and has not moved to a node that has stored its own copy."""
    return any(
        (use.service, use.template) not in point.served_mounts or swarm.services[use.service].slots_on(path.node_id)
        for use in path.uses
        if is_needed(swarm, use, path.source)
    )
