# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes docs/development/fault_injection.md, the summary of the results."""

from __future__ import annotations

from collections import Counter

from faults.case import ALONE, FAILED, RERUN
from faults.operations import OPERATIONS
from faults.points import ROOT
from faults.results import Results
from faults.table import Case

PAGE = ROOT / "docs/development/fault_injection.md"
NOT_RUN = "not run"
OUTCOMES = (ALONE, RERUN, FAILED, NOT_RUN)
TEMPLATE = """\
# Fault injection

Each case interrupts one operation with one fault at one step, on three real autolocked managers that receive writes
(`backup_data` uses one). `make faults` runs the cases and writes this page; `tests/results/faults.json` has each result and its commit.

Measured on {dates} with Docker Engine {engines} and seed {seeds}. The last column says which release was tested.
A case that was not run was added after that test.

| Operation | Survived alone | Survived after a rerun | Failed | Not run | Release |
| --- | --- | --- | --- | --- | --- |
{rows}
{failures}
A case *survived alone* if the operation is complete, the swarm is healthy, every acknowledged write is present, every archive verifies, the
escrowed keys unlock every manager, and no temporary state remains. A *rerun* is the same playbook once more, after `unlock` if necessary.

The faults are killed modules, engines and controllers, power cuts with and without unsynced data, dropped connections, partitions, full
disks, clock jumps, a concurrent backup, a wrong key and a truncated archive. `tests/faults/injections.py` defines them.

`backup_data` is interrupted during the pause, the upload, and restic's `forget` and `prune`. Afterwards no container may be paused,
every complete point must restore
with the recorded checksums, and the next backup must succeed and pass `restic check --read-data`.

## Not covered

- These playbooks have no case: {uncovered}.
- The swarm has no workers, and no local data during a recovery, so no fault hits [parking](../runbooks/restore.md#a-service-stays-parked).
- No case of `backup_data` has a dump, a large volume, a remote or secondary repository, or a rerun from another controller.
- `make faults ARGS=--left-out` lists the omitted combinations of step and fault.
"""


def write_page(cases: list[Case], results: Results) -> None:
    """Count only results whose commit is known."""
    ran = {case: result for case in cases if (result := results.of(case)) and result.commit}

    def row(title: str, chosen: list[Case]) -> str:
        counts = Counter(ran[case].outcome if case in ran else NOT_RUN for case in chosen)
        releases = ", ".join(sorted({ran[case].release or "before 1.2.0" for case in chosen if case in ran}))
        return f"| {title} | {' | '.join(str(counts[outcome]) for outcome in OUTCOMES)} | {releases} |"

    def values(field: str) -> str:
        return ", ".join(sorted({str(getattr(result, field)) for result in ran.values()})) or "none"

    rows = [row(f"`{name}`", [case for case in cases if case.operation == name]) for name in OPERATIONS]
    failed = "".join(f"- `{case}`\n" for case, result in ran.items() if result.outcome == FAILED)
    days = sorted(result.date[:10] for result in ran.values())
    playbooks = sorted(path.stem for path in ROOT.glob("playbooks/*.yml"))
    PAGE.write_text(
        TEMPLATE.format(
            rows="\n".join([*rows, row(f"all {len(cases)} cases", cases)]),
            engines=values("engine"),
            seeds=values("seed"),
            dates=" to ".join(dict.fromkeys(days[:1] + days[-1:])) or "no date",
            failures=f"\nFailed cases:\n\n{failed}" if failed else "",
            uncovered=", ".join(f"`{name}`" for name in playbooks if name not in OPERATIONS),
        )
    )
