# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record in a ledger which data is still mounted, and which is no longer backed up. Pure."""

import dataclasses

from ...stores.points.backup.ledger import LedgerComparison
from ...stores.points.point.manifest import Coverage, Ledger, days_between
from ...stores.points.sources.selection import DataSelection


def with_coverage(
    ledger: Ledger, earlier: Ledger, selection: DataSelection, comparison: LedgerComparison, now: str, days: int
) -> Ledger:
    """Record in the ledger of the point `now` whether the data of each entry is still mounted, and still selected.

    A backup with other variables may be a single, narrow one. It proves nothing, so the data gets `days` to return.
    """
    swarm = selection.swarm
    items = {comparison.lineages[item.key]: item for item in swarm.items}
    selected = {comparison.lineages[item.key] for item in selection.wanted} | {gap.lineage for gap in comparison.lost}
    selected |= comparison.awaited
    mounts = {(name, mount["Source"]) for name, service in swarm.services.items() for mount in service.mounts}
    previous = {known.lineage: known.coverage for known in earlier.data}
    entries = []
    for known in ledger.data:
        item = items.get(known.lineage)
        before = previous.get(known.lineage) or Coverage(is_mounted=True)
        is_mounted = bool(item.uses) if item else any((use.service, use.template) in mounts for use in known.claims)
        coverage = Coverage(is_mounted, item.is_expendable if item else before.is_expendable, selection.digest)
        is_silent = not (item or known.is_retired or before.is_dropped or known.node_id in swarm.facts)
        if known.lineage not in selected and not (is_silent and before.selection in ("", selection.digest)):
            since = before.unselected_since or now
            is_proven = (
                known.is_retired or before.selection == selection.digest or (before.is_mounted and not is_mounted)
            )
            is_dropped = before.is_dropped or is_proven or days_between(since, now) >= days
            coverage = Coverage(is_mounted, coverage.is_expendable, before.selection, since, is_dropped)
        entries.append(dataclasses.replace(known, coverage=coverage))
    return dataclasses.replace(ledger, data=entries)
