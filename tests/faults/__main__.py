# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs operations of the collection under faults, one line a case, and writes docs/development/fault_injection.md and tests/results/faults.json.

Usage: .venv/bin/python tests/faults --help

Each result is stored at once, with its commit. Without a filter, only the cases run that have not been survived yet, so the
same command resumes an interrupted run. --since COMMIT also repeats older results. The exit status is 0 when all cases ran
and none failed.
"""

from __future__ import annotations

import argparse
import datetime
import random
import shlex
import sys
import tempfile
import threading
import time
import traceback
from collections import deque
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "scenarios"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "lab"))

from faults.case import FAILED, run_case
from faults.injections import FAULTS
from faults.operations import OPERATIONS
from faults.page import write_page
from faults.results import Results, tested_commit, tested_release
from faults.scene import Scene
from faults.table import Case, all_cases, omissions, selected
from helpers.runner import Runner

from quorate_lab import engine_under_test
from quorate_lab.slots import borrowed_lab


class Queue:
    """The cases that are still to do, for several labs."""

    def __init__(self, cases: list[Case], results: Results, seed: int, until: float) -> None:
        self._cases = deque(cases)
        self._results = results
        self._seed = seed
        self._commit = tested_commit()
        self._until = until
        self._total = len(cases)
        self._lock = threading.Lock()
        self.failed = 0
        self.done = 0

    def next(self) -> Case | None:
        with self._lock:
            return self._cases.popleft() if self._cases and time.monotonic() < self._until else None

    def work(self, engine: str) -> None:
        """Run cases in a lab of its own until there are no more."""
        with (
            borrowed_lab(engine, disks=True) as lab,
            tempfile.TemporaryDirectory(prefix="quorate-faults-") as directory,
        ):
            (Path(directory) / "runs").mkdir()
            scene = Scene(lab, Runner(Path(directory) / "runs", reuse_modules=True), Path(directory))
            while (case := self.next()) is not None:
                try:
                    result = run_case(scene, case, self._seed)
                except Exception:
                    print(f"      {replay(case, self._seed, engine)}", flush=True)
                    traceback.print_exc()
                    scene.stale = True
                    continue
                result.commit, result.release = self._commit, tested_release()
                with self._lock:
                    self._results.add(result)
                    self.done += 1
                    self.failed += result.outcome == FAILED
                    seconds = "" if result.seconds is None else f"{result.seconds:.0f} s"
                    told = (
                        f"{self.done}/{self._total}  {result.outcome:<22}  {seconds:>5}  ({result.took:.0f} s)  {case}"
                    )
                    print(told, flush=True)
                    for line in [*result.before_rerun, result.help]:
                        if line:
                            print(f"      before the rerun: {line}", flush=True)
                    for line in result.violated:
                        print(f"      VIOLATED: {line}", flush=True)
                    if result.violated:
                        print(f"      again: {replay(case, self._seed, engine)}", flush=True)


def replay(case: Case, seed: int, engine: str) -> str:
    """The command that runs a case again."""
    words = ["--operation", case.operation, "--point", str(case.point), "--fault", case.fault, "--seed", str(seed)]
    return f"make faults ARGS={shlex.quote(shlex.join([*words, '--engine', engine]))}"


def main() -> int:
    """Run what the command line asks for and return the exit status."""
    parser = argparse.ArgumentParser(description="Run operations under faults.")
    parser.add_argument("--list", action="store_true", help="only list the cases")
    parser.add_argument("--operation", default="", help="only cases of this operation")
    parser.add_argument("--point", default="", help="only at this point, or at points whose name matches this pattern")
    parser.add_argument("--fault", default="", help="only with this fault")
    parser.add_argument("--seed", type=int, default=1, help="decides delays, choices and the order")
    parser.add_argument("--engine", default=engine_under_test())
    parser.add_argument("--labs", type=int, default=4, help="labs at the same time")
    parser.add_argument("--since", default="", metavar="COMMIT", help="repeat results from before this commit")
    parser.add_argument("--left-out", action="store_true", help="only list what is not a case, and why")
    parser.add_argument("--limit", type=float, default=float("inf"), help="begin no case after so many seconds")
    options = parser.parse_args()
    if options.left_out:
        print("\n".join(omissions()))
        return 0
    cases = selected(options.operation, options.point, options.fault)
    if not cases:
        parser.error("there is no such case, see --list")
    if options.list:
        print("\n".join(map(str, cases)))
        print(f"{len(cases)} cases")
        return 0
    filtered = bool(options.operation or options.point or options.fault)
    results = Results(all_cases())
    if options.since or not filtered:
        cases = [
            case
            for case in cases
            if not results.is_done(case, options.seed, case.engine(options.engine), options.since)
        ]
    random.Random(options.seed).shuffle(cases)
    cases.sort(key=lambda case: list(FAULTS).index(case.fault))  # a run that is interrupted has seen the worst ones
    cases.sort(key=lambda case: len(OPERATIONS[case.operation].managers))  # another size takes a new lab
    began = time.monotonic()
    done = failed = 0
    for engine in sorted({case.engine(options.engine) for case in cases}):
        its_cases = [case for case in cases if case.engine(options.engine) == engine]
        queue = Queue(its_cases, results, options.seed, began + options.limit)
        lanes = [threading.Thread(target=queue.work, args=[engine]) for dummy in its_cases[: options.labs]]
        for lane in lanes:
            lane.start()
        for lane in lanes:
            lane.join()
        done += queue.done
        failed += queue.failed
    write_page(all_cases(), results)
    took = datetime.timedelta(seconds=round(time.monotonic() - began))
    print(f"{done} of {len(cases)} cases in {took}, {failed} failed")
    return 1 if failed or done < len(cases) else 0


if __name__ == "__main__":
    sys.exit(main())
