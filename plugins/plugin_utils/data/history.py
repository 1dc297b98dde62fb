# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what the recovery points of a swarm have together. It runs restic on the controller."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.plugin_utils.data import points
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.composition import Composition
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.ledger import ledger_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Ledger, Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.points import ListedPoint


def read_ledger(catalog: Catalog, listed: t.Sequence[ListedPoint]) -> tuple[Ledger, list[str]]:
    """The ledger of a swarm with these points, newest first, and a warning for each point that cannot be read."""
    warnings: list[str] = []
    return ledger_of(_readable(catalog, listed, warnings)), warnings


def read_newest_copies(
    catalog: Catalog, base: ListedPoint, listed: t.Iterable[ListedPoint], *, with_retired: bool = False
) -> Point:
    """Read a complete point, with the copies of older complete ones for the data that it did not select."""
    composition = Composition(catalog.read(base), with_retired=with_retired)
    seen, older = {base.contents}, []
    for each in listed:
        is_older = each.cluster_id == base.cluster_id and each.is_complete and each.id < base.id
        if is_older and (not each.contents or each.contents not in seen):
            seen.add(each.contents)
            older.append(each)
    problems: list[str] = []
    manifests = _readable(catalog, older, problems)
    while not composition.is_whole and (point := next(manifests, None)):
        composition.add(point)
    lacking = [f"{each}: no complete recovery point has it" for each in composition.lacking]
    return dataclasses.replace(composition.point, skipped=[*composition.point.skipped, *lacking, *problems])


def read_wanted(
    catalog: Catalog, chosen: ListedPoint, listed: t.Iterable[ListedPoint], wanted: t.Any, *, with_retired: bool = False
) -> Point:
    """An ID means just that point. `latest` and a time mean the newest complete copy of everything."""
    if points.is_id(wanted):
        return catalog.read(chosen)
    return read_newest_copies(catalog, chosen, listed, with_retired=with_retired)


def _readable(catalog: Catalog, listed: t.Iterable[ListedPoint], problems: list[str]) -> t.Iterator[Point]:
    for each in listed:
        try:
            yield catalog.read(each)
        except SwarmError as error:
            problems.append(f"the data of recovery point {each.id}, which cannot be read: {error}")
