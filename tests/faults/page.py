# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes docs/faults.md, the summary of the results."""

from __future__ import annotations

from collections import Counter

from faults.case import ALONE, FAILED, RERUN
from faults.injections import FAULTS
from faults.operations import OPERATIONS
from faults.points import ROOT
from faults.results import Results
from faults.table import Case

PAGE = ROOT / "docs/faults.md"
NOT_RUN = "not run"
OUTCOMES = (ALONE, RERUN, FAILED, NOT_RUN)
TEMPLATE = """\
# Fault injection

Each case interrupts one operation with one fault at one step, on three real autolocked managers that receive writes.
`make faults` runs the cases and writes this page.

## Results

| Operation | Survived alone | Survived after a rerun | Failed | Not run |
| --- | --- | --- | --- | --- |
{rows}

Docker Engine {engines}, seed {seeds}, commit {commits}.
`tests/results/faults.json` has each result with its commit, its recovery time and what the rerun had to repair.
{failures}
## Method

A case *survived alone* if, without intervention:

- the engines run, the swarm is healthy and the operation is complete;
- every acknowledged write is present, and every archive verifies;
- the escrowed keys unlock every manager;
- no temporary state of the operation remains.

It *survived after a rerun* if the same holds after running the same playbook once more. A manager that the fault has locked is
first unlocked with the playbook `unlock`.

The swarm has no workers and no services with local data, so no fault hits [parking](parked_services.md).
`make faults ARGS=--left-out` lists the omitted combinations with their reasons.

| Fault | What happens |
| --- | --- |
{faults}
"""


def write_page(cases: list[Case], results: Results) -> None:
    """Count only results whose commit is known."""
    ran = {case: result for case in cases if (result := results.of(case)) and result.commit}

    def row(title: str, chosen: list[Case]) -> str:
        counts = Counter(ran[case].outcome if case in ran else NOT_RUN for case in chosen)
        return f"| {title} | {' | '.join(str(counts[outcome]) for outcome in OUTCOMES)} |"

    def values(field: str) -> str:
        return ", ".join(sorted({str(getattr(result, field)) for result in ran.values()})) or "none"

    rows = [row(f"`{name}`", [case for case in cases if case.operation == name]) for name in OPERATIONS]
    failed = "".join(f"- `{case}`\n" for case, result in ran.items() if result.outcome == FAILED)
    PAGE.write_text(
        TEMPLATE.format(
            rows="\n".join([*rows, row(f"all {len(cases)} cases", cases)]),
            engines=values("engine"),
            seeds=values("seed"),
            commits=values("commit"),
            failures=f"\nFailed cases:\n\n{failed}" if failed else "",
            faults="\n".join(f"| `{name}` | {fault.text} |" for name, fault in FAULTS.items()),
        )
    )
