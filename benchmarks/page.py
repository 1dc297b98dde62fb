# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes benchmarks/results.md and the README's table from benchmarks/results/. With --check, only compares them."""

from __future__ import annotations

import argparse
import json
import re
import statistics
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
sys.path[:0] = [str(Path(__file__).resolve().parents[1] / place) for place in ("tests/scenarios", "tests/lab", "build")]

from common import RESULTS, ROOT, THIS_BUILD, Series  # noqa: E402
from published import BASELINES, CLAIMS, EARLIER_BUILDS, METHODS, PLAYBOOK_NOTES, Claim  # noqa: E402

PAGE = ROOT / "benchmarks" / "results.md"
README = ROOT / "README.md"
README_TABLE = re.compile(r"(?m)^\| operation \| this collection \|.*\n(?:\|.*\n)+")
INTRODUCTION = """# Benchmarks

The controller and all hosts share one machine with two CPUs, so separate disks are not covered, and latency only where stated. The collection and
its baseline alternate in one run. Compare the two figures of a row, not figures of different rows: the processor differs between runs.
Figures are medians of wall time unless stated otherwise. A ratio is followed by its range over the rounds.

`make bench` writes this page, and `make bench ARGS=NAME` repeats one benchmark. `benchmarks/results/NAME.json` has every round, further
cases, the engine version and the load. [Sizing](../docs/start/sizing.md) explains what the figures mean for your data.
"""

#: The content of each file in benchmarks/results/, by the name of its benchmark.
Results = Mapping[str, Mapping[str, Any]]


def table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "".join(f"| {' | '.join(cells)} |\n" for cells in (header, ["---"] * len(header), *rows))


def rounded(value: float) -> str:
    """Two significant digits, or the whole number."""
    return f"{value:.0f}" if value >= 9.95 else f"{value:#.2g}"


def median_of(series: Series, subject: str) -> str:
    return f"{rounded(statistics.median(series.values[subject]))} {series.unit}"


def ratio_of(series: Series, subject: str) -> str:
    ratios = series.ratios(subject)
    if ratios[-1] < 0.01:
        return "<0.01"
    median = f"{statistics.median(ratios):.2f}"
    return f"{median} ({ratios[0]:.2f}-{ratios[-1]:.2f})" if len(ratios) > 1 else median


def series_of(result: Mapping[str, Any]) -> list[Series]:
    return [Series(**each) for each in result.get("series", ())]


def measured_claims(results: Results) -> Iterator[tuple[Claim, Series]]:
    """Each claim whose benchmark has been run, with its series."""
    for claim in CLAIMS:
        if claim.benchmark not in results:
            continue
        found = [series for series in series_of(results[claim.benchmark]) if re.search(claim.case, series.case)]
        if len(found) != 1 or claim.subject not in found[0].values:
            sys.exit(f"{claim.benchmark}.json has no single series for {claim}. Correct benchmarks/published.py.")
        yield claim, found[0]


def method_of(name: str, result: Mapping[str, Any]) -> str:
    """A list item with the method, the machine and the number of rounds."""
    run = f"{result['date']}, {result['machine'].rpartition(',')[0].replace('(R)', '')}"
    counts = [len(series.values[series.baseline]) for series in series_of(result)]
    rounds = f"{min(counts)} to {max(counts)}" if min(counts) < max(counts) else counts[0]
    return f"- `{name}` ({run}, n={rounds}): {METHODS[name]}\n"


def newest_release(results: Results) -> str:
    """The last release on which anything was measured."""
    releases = [result["release"] for result in results.values() if "release" in result]
    return max(releases, key=lambda release: [int(part) for part in release.split(".")])


def has_baseline(claim: Claim, series: Series) -> bool:
    """Whether the page compares the figure with another. A comparison with an earlier build is left in the results."""
    return series.baseline != claim.subject and series.baseline not in EARLIER_BUILDS


def baseline_of(claim: Claim, series: Series) -> str:
    if not has_baseline(claim, series):
        return "none"
    return f"{median_of(series, series.baseline)} for {BASELINES[series.baseline]}"


def row_of(claim: Claim, series: Series) -> Sequence[str]:
    ratio = ratio_of(series, claim.subject) if has_baseline(claim, series) else ""
    return (claim.label, median_of(series, claim.subject), baseline_of(claim, series), ratio, f"`{claim.benchmark}`")


def rows_of(claims: Iterable[tuple[Claim, Series]]) -> Iterator[Sequence[str]]:
    """The rows of a table. One that compares the figure above it with another baseline does not repeat that figure."""
    above: Sequence[float] = ()
    for claim, series in claims:
        label, result, *comparison = row_of(claim, series)
        values = series.values[claim.subject]
        yield (label, "" if values == above else result, *comparison)
        above = values


def playbook_table(result: Mapping[str, Any]) -> str:
    """The seconds of each playbook on each swarm that was measured, and its ratio to the earlier build on the small one."""
    found = {tuple(series.case.split(", ")): series for series in series_of(result)}
    swarms = list(dict.fromkeys(swarm for dummy, swarm in found))
    rows = []
    for name in sorted({name for name, dummy in found}):
        seconds = [median_of(found[name, swarm], THIS_BUILD) if (name, swarm) in found else "" for swarm in swarms]
        small = found.get((name, "small"))
        ratio = ratio_of(small, THIS_BUILD) if small and small.baseline != THIS_BUILD else ""
        rows.append((f"`{name}`", *seconds, ratio))
    return table(("playbook", *swarms, "small / previous release"), rows)


def page(results: Results) -> str:
    claims, parts = list(measured_claims(results)), [INTRODUCTION]
    release = newest_release(results)
    current = {name for name, result in results.items() if result.get("release") == release}
    for heading, wanted in (("on release", True), ("before release", False)):
        of_release = [(claim, series) for claim, series in claims if (claim.benchmark in current) is wanted]
        rows = list(rows_of(of_release))
        if rows:
            parts.append(f"## Measured {heading} {release}\n")
            parts.append(table(("case", "result", "baseline", "ratio", "method"), rows))
    if "every_playbook" in results:
        parts += ["## Every playbook\n", playbook_table(results["every_playbook"])]
    notes = [f"- {claim.label}: {claim.note}.\n" for claim, dummy in claims if claim.note]
    notes += [f"- {note}.\n" for note in PLAYBOOK_NOTES if "every_playbook" in results]
    parts += ["## Where the time goes\n", "".join(notes)]
    parts += ["## Methods\n", "".join(method_of(name, results[name]) for name in METHODS if name in results)]
    return "\n".join(parts)


def headline_figure(claim: Claim, series: Series, results: Results) -> str:
    if not claim.range_of:
        return median_of(series, claim.subject)
    values: list[float] = []
    for other in series_of(results[claim.benchmark]):
        if re.search(claim.range_of, other.case):
            values += other.values[claim.subject]
    return f"{rounded(min(values))} to {rounded(max(values))} {series.unit} in {len(values)} runs"


def readme(results: Results) -> str:
    """The README with the current headline figures."""
    rows = [
        (claim.headline, headline_figure(claim, series, results), baseline_of(claim, series))
        for claim, series in measured_claims(results)
        if claim.headline
    ]
    text, count = README_TABLE.subn(table(("operation", "this collection", "baseline"), rows), README.read_text())
    if count != 1:
        sys.exit("README.md must have one table that starts with the columns 'operation' and 'this collection'.")
    return text


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a page is out of date")
    check = parser.parse_args().check
    results = {path.stem: json.loads(path.read_text()) for path in sorted(RESULTS.glob("*.json"))}
    if undescribed := sorted(results.keys() - METHODS.keys()):
        sys.exit(f"Add the method of {', '.join(undescribed)} to benchmarks/published.py.")
    for path, text in ((PAGE, page(results)), (README, readme(results))):
        if not check:
            path.write_text(text)
        elif path.read_text() != text:
            sys.exit(f"{path.relative_to(ROOT)} differs from benchmarks/results/. Run benchmarks/page.py.")


if __name__ == "__main__":
    main()
