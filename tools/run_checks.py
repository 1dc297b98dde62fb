# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks of the collection, one line a step, and counts what passed and what failed.

Usage: .venv/bin/python tools/run_checks.py [STEP...] [-- PYTEST_ARGUMENT...]

Without a STEP all of them run but "long" and "long-alone". "lint" stands for the steps that only read the files. With arguments behind
"--", pytest runs with them on real hosts, and nothing else. The exit status is 0 when nothing failed.

Steps do not depend on each other. The scenarios mostly wait for their hosts, so the other steps run beside them, with
what the processors have left.
"""

from __future__ import annotations

import argparse
import sys
import threading
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor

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
    workflows,
    yamllint,
)
from checks.running import BUILD, Outcome, StepFailed, prepare_home
from checks.suites import alone, interface, long_alone, long_scenarios, plans, playbooks, scenarios, units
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
#: One after the other, because both write to one place.
ANSIBLE_TEST: Steps = {"sanity": sanity, "units": units}
#: These lanes run at the same time, each one step after the other.
LANES: tuple[Steps, ...] = (
    {"scenarios": scenarios},
    ANSIBLE_TEST,
    {**LINT, "interface": interface, "package": package, "docs": docs, "plans": plans, "playbooks": playbooks},
)
#: These follow, with nothing beside them.
AFTERWARDS: Steps = {"alone": alone, "long": long_scenarios, "long-alone": long_alone}
#: Steps that only run when they are named.
LONG = {"long", "long-alone"}
STEPS: Steps = {**{name: action for lane in LANES for name, action in lane.items()}, **AFTERWARDS}


class Report:
    """Runs steps, prints a line for each, and keeps the sums."""

    def __init__(self) -> None:
        self.passed = 0
        self.failed = 0
        self.failed_steps: list[str] = []
        self._lock = threading.Lock()

    def step(self, name: str, action: Callable[[], Outcome]) -> None:
        """Run one step; whatever goes wrong in it is its failure and no other step's."""
        start = time.monotonic()
        try:
            outcome = action()
        except StepFailed as failed:
            outcome = Outcome(passed=0, failed=1, output=str(failed))
        except Exception as error:  # a defect of this script must not hide the other steps
            outcome = Outcome(passed=0, failed=1, output=f"{type(error).__name__}: {error}\n")
        seconds = time.monotonic() - start
        numbers = [f"{outcome.passed} passed"] if outcome.passed + outcome.failed > 1 else []
        numbers += [
            f"{count} {word}" for count, word in ((outcome.failed, "failed"), (outcome.skipped, "skipped")) if count
        ]
        verdict = "FAILED" if outcome.failed else "ok"
        line = f"{verdict:<7} {name:<14} {seconds:7.1f} s  {', '.join(numbers)}".rstrip()
        with self._lock:
            self.passed += outcome.passed
            self.failed += outcome.failed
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
    parser.add_argument("steps", nargs="*", metavar="STEP", help=", ".join(["lint", *STEPS, "build"]))
    named = set(parser.parse_args(words[:cut]).steps)
    unknown = named - {"lint", *STEPS, "build"}
    if unknown:
        parser.error(f"unknown step {', '.join(sorted(unknown))}")

    prepare_home()
    stage()
    if named == {"build"}:
        print(build(BUILD).relative_to(ROOT))
        return 0

    wanted = (named or set(STEPS) - LONG) | (set(LINT) if "lint" in named else set())
    report = Report()
    if arguments:
        report.step("scenarios", lambda: scenarios(arguments))
        wanted = set()
    with ThreadPoolExecutor(max_workers=len(LANES)) as pool:
        for lane in LANES:
            pool.submit(report.lane, {name: action for name, action in lane.items() if name in wanted})
    report.lane({name: action for name, action in AFTERWARDS.items() if name in wanted})
    if report.failed_steps:
        print(f"Failed steps: {', '.join(report.failed_steps)}")
    print(f"{report.passed} passed, {report.failed} failed")
    return 1 if report.failed else 0


if __name__ == "__main__":
    sys.exit(main())
