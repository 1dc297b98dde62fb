# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stages accidents on lab hosts, and tests whether the printed commands lead back to the application with its data.

Usage: .venv/bin/python tests/accidents --help

The exit status is 0 if nine of ten seeds were solved, and all others are merely unsolved.
"""

from __future__ import annotations

import argparse
import ipaddress
import signal
import sys
import tempfile
import time
import traceback
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import replace
from pathlib import Path
from queue import SimpleQueue

ROOT = Path(__file__).resolve().parents[2]
sys.path[:1] = [str(ROOT / "tests"), str(ROOT / "tests/scenarios"), str(ROOT / "tests/lab")]

from accidents.kinds import KINDS, Case, Turn, bridge_address  # noqa: E402
from accidents.oracle import Outcome  # noqa: E402
from accidents.ordinary import run_deployments  # noqa: E402
from accidents.premises import Premises, Terminal  # noqa: E402
from accidents.trial import Verdict, run_case  # noqa: E402
from soak.__main__ import install, seeds  # noqa: E402

from quorate_lab import Lab, engine_under_test  # noqa: E402
from quorate_lab.slots import borrowed_lab  # noqa: E402


def lab_of(job: int, options: argparse.Namespace) -> AbstractContextManager[Lab]:
    if not options.prefix:
        return borrowed_lab(engine_under_test())
    subnet = f"{options.subnet.network_address + job * options.subnet.num_addresses}/{options.subnet.prefixlen}"
    return Lab(f"{options.prefix}{job}", subnet, engine_under_test())


@contextmanager
def terminal_for(premises: Premises, directory: Path, transcript: Path) -> Iterator[Terminal]:
    """Yield a new controller with an empty repository."""
    transcript.unlink(missing_ok=True)
    with tempfile.TemporaryDirectory(prefix="quorate-accidents-") as home:
        yield Terminal(premises, directory, Path(home), directory / f"modules-{premises.lab.prefix}", transcript)


def try_case(case: Case, premises: Premises, directory: Path) -> Verdict:
    transcript, began = directory / f"seed-{case.seed}.txt", time.monotonic()
    try:
        premises.prepare(has_bridge_address=bridge_address in case.accidents)
        with terminal_for(premises, directory, transcript) as terminal:
            verdict = run_case(case, premises.lab, terminal)
        if case.accidents[0].turn is not Turn.ALONE:
            premises.release()
        ending = f"{verdict.outcome} {verdict.reason}"
    except Exception as error:
        verdict, ending = Verdict(Outcome.ERROR, str(error)), traceback.format_exc()
    with transcript.open("a") as file:
        file.write(f"== {ending}\n")
    print(f"seed {case.seed}, {case}: {verdict.outcome} after {time.monotonic() - began:.0f} s", flush=True)
    return verdict


def try_cases(cases: list[Case], directory: Path, options: argparse.Namespace) -> bool:
    jobs = min(options.jobs, len(cases))
    idle: SimpleQueue[Premises] = SimpleQueue()

    def verdict_of(case: Case) -> Verdict:
        premises = idle.get()
        try:
            return try_case(case, premises, directory)
        finally:
            idle.put(premises)

    with ExitStack() as labs:
        for job in range(jobs):
            idle.put(Premises(labs.enter_context(lab_of(job, options))))
        with ThreadPoolExecutor(jobs) as pool:
            verdicts = list(pool.map(verdict_of, cases))
    width = max(len(str(case)) for case in cases)
    print(f"\nSEED  {'ACCIDENTS':{width}}  DATABASE    PASTES  OUTCOME")
    for case, verdict in zip(cases, verdicts, strict=True):
        outcome = f"{verdict.outcome}: {verdict.reason}".removesuffix(": ")
        print(f"{case.seed:4}  {case!s:{width}}  {case.shape.database:10}  {verdict.pastes:6}  {outcome}")
    counts = Counter(verdict.outcome for verdict in verdicts)
    print(f"{len(cases)} seeds: {', '.join(f'{counts[outcome]} {outcome}' for outcome in Outcome)}")
    return counts.keys() <= {Outcome.SOLVED, Outcome.UNSOLVED} and counts[Outcome.UNSOLVED] * 10 <= len(cases)


def try_ordinary(seed: int, directory: Path, options: argparse.Namespace) -> bool:
    alarms = []
    with lab_of(0, options) as lab:
        premises = Premises(lab)
        premises.prepare()
        with terminal_for(premises, directory, directory / f"ordinary-{seed}.txt") as terminal:
            for name, errors in run_deployments(seed, lab, terminal):
                print(f"{name:28} {'; '.join(errors) or 'no error'}", flush=True)
                alarms.append(bool(errors))
    print(f"{len(alarms)} deployments, {sum(alarms)} with an error")
    return not any(alarms)


def kinds(text: str) -> list[str]:
    names = text.split(",")
    if unknown := [name for name in names if name not in KINDS]:
        raise argparse.ArgumentTypeError(f"there is no kind {unknown[0]}. Choose from {', '.join(KINDS)}")
    return names


def main() -> int:
    parser = argparse.ArgumentParser(description="Stage accidents, and paste the commands that are offered.")
    parser.add_argument("--seeds", type=seeds, default=f"1-{len(KINDS)}", help="such as 1-30,42")
    parser.add_argument("--jobs", type=int, default=4, help="labs at the same time")
    parser.add_argument("--kinds", type=kinds, default=list(KINDS), help="leave out the other accidents of each seed")
    parser.add_argument("--ordinary", action="store_true", help="deploy without accidents, to the first seed's stack")
    parser.add_argument("--collection", default="", metavar="COMMIT", help="test this commit, not the working tree")
    parser.add_argument("--results", type=Path, default=ROOT / "build/accidents", help="directory for transcripts")
    parser.add_argument("--prefix", help="name the labs PREFIX0, PREFIX1 ..., instead of borrowing free ones")
    parser.add_argument("--subnet", type=ipaddress.IPv4Network, default="10.78.0.0/24", help="that of PREFIX0")
    parser.add_argument("--list", action="store_true", help="only print the accidents of each seed")
    options = parser.parse_args()
    cases = []
    for case in map(Case.draw, options.seeds):
        if accidents := tuple(accident for accident in case.accidents if accident.name in options.kinds):
            cases.append(replace(case, accidents=accidents))
    if not cases or options.jobs < 1:
        parser.error("there is nothing to run: check --seeds, --kinds and --jobs")
    if options.list:
        print("\n".join(f"{case.seed:4}  {case.shape.database:10}  {case}" for case in cases))
        return 0
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # take the labs down
    directory = install(options.collection, options.results.resolve())
    print(f"Transcripts: {directory}", flush=True)
    if options.ordinary:
        return 0 if try_ordinary(cases[0].seed, directory, options) else 1
    return 0 if try_cases(cases, directory, options) else 1


if __name__ == "__main__":
    sys.exit(main())
