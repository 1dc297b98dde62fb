# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report what a backup has copied to swarm_data_copies. Pure."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.listing import abridged, counted
from ....module_utils.message import Severity, severity_of
from ...framework.planning.lines import detail
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan
from ...stores.points.access.repositories import COPIES
from ...stores.points.results import CopiedPoints, CopyOutcome, RepositorySummary

_IDS_SHOWN = 8


@dataclasses.dataclass(frozen=True)
class CopyStats:
    cluster_id: str
    name: str
    good: bool
    copied: list[str]  #: IDs of points


def report_copies(cluster_id: str, outcome: Outcome[CopiedPoints], summary: Plan, *, check: bool) -> list[CopyStats]:
    """Add the lines and the failures of one swarm's copies to a report."""
    copies = outcome.value.copies if outcome.value else []
    if outcome.cause:
        copies = [CopyOutcome(RepositorySummary(COPIES), problems=[say.text(t"{outcome.cause}.")])]
    for copy in copies:
        label = copy.place.label
        for line, is_in_verdict in _lines(copy, check=check):
            # Retention usually does the same in every repository.
            is_repeated = line in summary.lines and severity_of(line) is Severity.INFO
            labelled = say.prefixed(f"copy {label}: ", line)
            summary.lines.append(detail(labelled) if is_repeated or is_in_verdict else labelled)
        if not check:
            summary.verdict.append(
                f"  The secondary repository {label} is {'NOT ' if copy.problems else ''}up to date."
            )
        if copy.problems:
            problems = say.join(" ", copy.problems)
            summary.failures.append(say.text(t"{say.swarm_label(cluster_id)}the copy {label} FAILED. {problems}"))
    return [CopyStats(cluster_id, copy.place.label, not copy.problems, copy.copied) for copy in copies]


def _lines(copy: CopyOutcome, *, check: bool) -> t.Iterator[tuple[str, bool]]:
    """Yield each report line about a secondary repository, and whether the verdict repeats that line."""
    if copy.is_created:
        created = "Created a new repository. If you expected earlier points, check its path or address"
        yield "Would be created" if check else created, False
    if copy.copied:
        removal = f", and removed {counted(len(copy.removed), 'older point')}" if copy.removed else ""
        yield say.text(t"Copied and checked {abridged(copy.copied, _IDS_SHOWN)}{removal}"), not copy.removed
    elif not copy.problems:
        yield "Would get the new recovery point" if check else "Nothing was missing", not (check or copy.removed)
    if copy.removed:
        yield f"Removed older recovery points: {', '.join(copy.removed)}", False
    yield from ((line, False) for line in copy.lines if line != copy.sheet_line)
