# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks of the collection, with lines of progress and one line a step, and counts the results.

Usage: .venv/bin/python tools/run_checks.py STEP... [-- PYTEST_ARGUMENT...]

"test", "check", "recovery", "slow", "thorough", "lint" and "distribution" stand for groups of steps. With arguments behind
"--", pytest runs with them on real hosts, and nothing else. The exit status is 0 when nothing failed.
"""

from __future__ import annotations

import argparse
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor

from checks.branch_coverage import IS_MEASURED, RECORDED_STEPS, coverage
from checks.distribution import build, docs, package
from checks.linters import (
    ansible_lint,
    changelog,
    documentation,
    generated,
    layers,
    mypy,
    ruff,
    ruff_format,
    sanity,
    utility_imports,
    workflows,
    yamllint,
)
from checks.progress import Progress
from checks.running import BUILD, IS_STRICT, Outcome, StepFailed, forbid_skips, prepare_home
from checks.suites import (
    interface,
    interruptions,
    node_units,
    plans,
    playbooks,
    recoveries,
    scenarios,
    slow_plans,
    slow_playbooks,
    slow_units,
    thorough_plans,
    thorough_playbooks,
    tooling,
    units,
)
from stage import ROOT, stage

Steps = Mapping[str, Callable[[], Outcome]]
LINT: Steps = {
    "ruff": ruff,
    "ruff-format": ruff_format,
    "yamllint": yamllint,
    "generated": generated,
    "workflows": workflows,
    "changelog": changelog,
    "layers": layers,
    "mypy": mypy,
    "documentation": documentation,
    "ansible-lint": ansible_lint,
}
DISTRIBUTION: Steps = {"package": package, "docs": docs}
SIMULATIONS: Steps = {"playbooks": playbooks, "plans": plans, "interface": interface}
UNITS: Steps = {"units": units, "slow-units": slow_units}
SLOW_SIMULATIONS: Steps = {"slow-plans": slow_plans, "slow-playbooks": slow_playbooks}
THOROUGH: Steps = {"thorough-plans": thorough_plans, "thorough-playbooks": thorough_playbooks}
RECOVERY: Steps = {"recoveries": recoveries, "interruptions": interruptions}
#: These lanes run at the same time, each one step after the other. The others take the CPU time that real hosts leave.
#: All labs share one lane, because "interruptions" must run alone. More lanes would starve the tests that have time limits.
#: "sanity" is long and has one process, so it starts at once: at the end it would leave the other cores idle.
LANES: tuple[Steps, ...] = (
    {"scenarios": scenarios, **RECOVERY},
    {**LINT, **UNITS},
    {**SIMULATIONS, **SLOW_SIMULATIONS, **THOROUGH},
    {
        "sanity": sanity,
        "node-units": node_units,
        **DISTRIBUTION,
        "tooling": tooling,
        "utility-imports": utility_imports,
    },
)
#: It needs the results of two lanes, and follows every run that has all RECORDED_STEPS.
AFTERWARDS: Steps = {"coverage": coverage} if IS_MEASURED else {}
STEPS = [name for lane in (*LANES, AFTERWARDS) for name in lane]
SLOW = ["slow-units", *SLOW_SIMULATIONS]
GROUPS = {
    "test": ["scenarios", "units", *SIMULATIONS],
    "check": [*LINT, "sanity", "node-units", *DISTRIBUTION, "tooling", *SLOW, *RECOVERY],
    "lint": list(LINT),
    "distribution": list(DISTRIBUTION),
    "recovery": list(RECOVERY),
    "slow": SLOW,
    "thorough": [*THOROUGH, "utility-imports"],
}


class Report:
    """Runs steps, prints a line for each, and keeps the sums."""

    def __init__(self) -> None:
        self.passed = 0
        self.failed = 0
        self.failed_steps: list[str] = []
        self.skip_reasons: Counter[str] = Counter()
        self.progress = Progress()
        self._lock = threading.Lock()

    def show(self, line: str) -> None:
        """Print a line, but not into the output of a failed step."""
        with self._lock:
            print(line, flush=True)

    def step(self, name: str, action: Callable[[], Outcome]) -> None:
        """Run one step; whatever goes wrong in it is its failure and no other step's."""
        start = time.monotonic()
        try:
            with self.progress.running(name):
                outcome = action()
        except StepFailed as failed:
            outcome = Outcome(passed=0, failed=1, output=str(failed))
        except Exception as error:  # a defect of this script must not hide the other steps
            outcome = Outcome(passed=0, failed=1, output=f"{type(error).__name__}: {error}\n")
        if IS_STRICT:
            outcome = forbid_skips(outcome)
        seconds = time.monotonic() - start
        numbers = [f"{outcome.passed} passed"] if outcome.passed + outcome.failed > 1 else []
        numbers += [
            f"{count} {word}" for count, word in ((outcome.failed, "failed"), (outcome.skipped, "skipped")) if count
        ]
        if outcome.remark:
            numbers.append(outcome.remark)
        verdict = "FAILED" if outcome.failed else "ok"
        if outcome.skipped and not outcome.passed + outcome.failed:
            verdict = "skipped"
        line = f"{verdict:<7} {name:<18} {seconds:7.1f} s  {', '.join(numbers)}".rstrip()
        with self._lock:
            self.passed += outcome.passed
            self.failed += outcome.failed
            self.skip_reasons.update(outcome.skip_reasons)
            print(line, flush=True)
            if outcome.failed:
                self.failed_steps.append(name)
            if outcome.failed and outcome.output:
                print(outcome.output.rstrip("\n"), flush=True)

    def lane(self, steps: Mapping[str, Callable[[], Outcome]]) -> None:
        """Run the steps one after the other."""
        for name, action in steps.items():
            self.step(name, action)


def main() -> int:
    """Run what the command line asks for and return the exit status."""
    words = sys.argv[1:]
    cut = words.index("--") if "--" in words else len(words)
    arguments = words[cut + 1 :]
    parser = argparse.ArgumentParser(description="Run the checks of the collection.")
    parser.add_argument("steps", nargs="+", metavar="STEP", help=", ".join([*GROUPS, *STEPS, "build"]))
    named = set(parser.parse_args(words[:cut]).steps)
    unknown = named - {*GROUPS, *STEPS, "build"}
    if unknown:
        parser.error(f"unknown step {', '.join(sorted(unknown))}")

    prepare_home()
    stage()
    if named == {"build"}:
        print(build(BUILD).relative_to(ROOT))
        return 0

    wanted = {step for name in named for step in GROUPS.get(name, [name])}
    if wanted.issuperset(RECORDED_STEPS):
        wanted.update(AFTERWARDS)
    report = Report()
    if arguments:
        report.step("scenarios", lambda: scenarios(arguments))
        wanted = set()
    with report.progress.shown(report.show), ThreadPoolExecutor(max_workers=len(LANES)) as pool:
        for lane in LANES:
            pool.submit(report.lane, {name: action for name, action in lane.items() if name in wanted})
    report.lane({name: action for name, action in AFTERWARDS.items() if name in wanted})
    for reason, count in report.skip_reasons.most_common():
        print(f"Left out {count} {'test' if count == 1 else 'tests'}: {reason}")
    if report.failed_steps:
        print(f"Failed steps: {', '.join(report.failed_steps)}")
    print(f"{report.passed} passed, {report.failed} failed")
    return 1 if report.failed else 0


if __name__ == "__main__":
    sys.exit(main())
