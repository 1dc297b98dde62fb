# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open the repository for a backup, and store its recovery point. It runs restic on the controller."""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import RepositoryInUse
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.catalog import Catalog, Inventory, with_full_ids
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.history import read_ledger
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.pruning import SoundPoints, apply_retention
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import OpenedRepository, Place, StoredPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.sheet_storage import place_sheet


def open_repository(catalog: Catalog, cluster_ids: t.Sequence[str], *, check_mode: bool) -> OpenedRepository:
    """Open or create it, and read the ledgers of these swarms. Raises SwarmError."""
    is_created = catalog.prepare(check_mode=check_mode)
    listed = catalog.listed() if cluster_ids and not (is_created and check_mode) else []
    opened = OpenedRepository(is_created, place=Place.of(catalog.repository))
    for cluster_id in cluster_ids:
        opened.ledgers[cluster_id], problems = read_ledger(
            catalog, [each for each in listed if each.cluster_id == cluster_id]
        )
        opened.notes.extend(f"The swarm was not compared with {problem}" for problem in problems)
    return opened


def store(
    catalog: Catalog, point: Point, archive: Path | None, staging: Path, *, sheet: str = "", takes_all: bool = False
) -> StoredPoint:
    """Write a point, last of all that belongs to it, and apply retention. `staging` is an empty, temporary directory.

    The stored point has full snapshot IDs, and a failure for each snapshot that is missing. With `takes_all`, retention
    applies to the points of all series. Raises SwarmError.
    """
    inventory = catalog.inventory(point.cluster_id)
    point = with_full_ids(point, inventory.snapshots.data.get(point.id, []))
    point = _without_removed_data(catalog, inventory, point)
    new = catalog.write(point, archive, staging, sheet)
    sheet_line = place_sheet(catalog.repository, point.cluster_id, sheet) if sheet else ""
    try:
        pruned = apply_retention(catalog, inventory, point, new, takes_all=takes_all)
    except SwarmError as error:
        return StoredPoint(point, [], str(error), isinstance(error, RepositoryInUse), sheet_line=sheet_line)
    return StoredPoint(point, pruned.removed, retention_lines=pruned.lines, sheet_line=sheet_line)


def _without_removed_data(catalog: Catalog, inventory: Inventory, point: Point) -> Point:
    """Drop the retired data of which no point has a copy any more from the ledger."""
    ledger = point.ledger
    if ledger is None or inventory.unreadable or not any(each.is_retired for each in ledger.data):
        return point
    sound = SoundPoints(catalog, inventory, inventory.points)
    if sound.problems:
        return point
    copied = set().union(*set(sound.contents.values()))
    data = [each for each in ledger.data if not each.is_retired or each.lineage in copied]
    return dataclasses.replace(point, ledger=dataclasses.replace(ledger, data=data))
