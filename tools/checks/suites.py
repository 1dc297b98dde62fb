# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test suites."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import IO

from environments import MissingPython, node_environment
from stage import COPY, ROOT

from checks.branch_coverage import RECORDING, record_of
from checks.progress import PLUGIN_PATH, progress_options
from checks.running import BUILD, VENV_BIN, Outcome, StepFailed, as_root, checked, count_cases, run

#: The directories with tests on real hosts.
REAL_HOSTS = ("tests/lab", "tests/scenarios")
FILES_TOGETHER = (f"--numprocesses={1 + (os.cpu_count() or 1)}", "--dist=loadfile", "--no-loadscope-reorder")
#: Labs that run at the same time compete for the CPU, so Ansible packs each module only once for them.
PACK_ONCE = {"QUORATE_REUSE_MODULES": "1"}
#: The marks of the unit tests and simulations of "make test", and of those of "make check".
QUICK = "not slow and not thorough"
SLOW = "slow and not thorough"
VENV = VENV_BIN.parent
#: The unit tests of the code that runs on managed nodes.
NODE_TESTS = ("tests/unit/plugins/modules", "tests/unit/plugins/module_utils")


def units() -> Outcome:
    """The unit tests of "make test"."""
    return _unit_tests("units", VENV, *RECORDING, "--numprocesses=2", "-m", QUICK, "tests/unit")


def slow_units() -> Outcome:
    """The unit tests that "make test" leaves out."""
    return _unit_tests("slow-units", VENV, *RECORDING, "-m", SLOW, "tests/unit")


def node_units(marks: str = QUICK) -> Outcome:
    """The unit tests of the code that runs on managed nodes, on their oldest Python and with the oldest Docker SDK."""
    try:
        oldest = node_environment()
    except MissingPython as missing:
        return Outcome(passed=0, skipped=1, skip_reasons={str(missing): 1})
    return _unit_tests("node-units", oldest, "--numprocesses=2", "-m", marks, *NODE_TESTS)


def _unit_tests(name: str, environment: Path, *arguments: str) -> Outcome:
    """Use by default more processes than cores, because the tests with real restic spend much of their time waiting."""
    return _pytest(name, environment, "--numprocesses=4", "--dist=loadfile", *arguments, cwd=COPY, variables={})


def playbooks() -> Outcome:
    """Every playbook on simulated swarms."""
    return _simulations("playbooks", "-m", QUICK, "tests/playbooks")


def slow_playbooks() -> Outcome:
    """The further tests of the playbooks that every change has to pass."""
    return _simulations("slow-playbooks", "-m", SLOW, "tests/playbooks")


def plans() -> Outcome:
    """Every operation on simulated swarms, with trouble at each of its steps."""
    return _simulations("plans", *RECORDING, "-m", QUICK, "tests/plans")


def slow_plans() -> Outcome:
    """The further simulations of operations that every change has to pass."""
    return _simulations("slow-plans", *RECORDING, "-m", SLOW, "tests/plans")


def thorough_playbooks() -> Outcome:
    """The tests of the playbooks that are too many for every change."""
    return _simulations("thorough-playbooks", "-m", "thorough", "tests/playbooks")


def thorough_plans() -> Outcome:
    """Every trouble on every host at each step of every operation."""
    return _simulations("thorough-plans", "-m", "thorough", "tests/plans")


def playbooks_with_all_forks() -> Outcome:
    """The playbook tests of "make check", with a process for each task as in a real run."""
    arguments = ("--dist=worksteal", "-m", "not thorough", "tests/playbooks")
    return _pytest("playbooks-with-all-forks", VENV, *arguments, variables={})


def _simulations(name: str, *arguments: str) -> Outcome:
    return _pytest(name, VENV, "--dist=worksteal", *arguments, variables={"QUORATE_FEWER_FORKS": "1"})


def interface() -> Outcome:
    """The public interface, compared with the record of the last release."""
    return _pytest("interface", VENV, "--numprocesses=0", "tests/interface", variables={})


def tooling() -> Outcome:
    """The commands that contributors use, and how they behave on a machine that lacks something."""
    return _pytest("tooling", VENV, "--numprocesses=0", "tests/tooling", variables={})


def _pytest(name: str, environment: Path, *arguments: str, cwd: Path = ROOT, variables: Mapping[str, str]) -> Outcome:
    """Run the pytest of a virtual environment, by default in two processes, with a report of this name."""
    report = BUILD / f"{name}.xml"
    report.unlink(missing_ok=True)
    options = ("-q", "-p", "no:cacheprovider", "--numprocesses=2", f"--junitxml={report}", *progress_options(name))
    variables = {
        **variables,
        **PLUGIN_PATH,
        "COVERAGE_FILE": str(record_of(name)),
        "QUORATE_COLLECTIONS_PATH": str(BUILD),
    }
    output = ""
    try:
        run(environment / "bin/python", "-m", "pytest", *options, *arguments, cwd=cwd, environment=variables)
    except StepFailed as failed:
        output = str(failed)
    return checked(count_cases([report] if report.exists() else []), status=bool(output), output=output)


def scenarios(arguments: Sequence[str] = ()) -> Outcome:
    """The essential tests on real hosts, several files at the same time, because they mostly wait.

    With arguments for pytest, it runs the tests that they select, and names each on the terminal.
    """
    if arguments:
        return pytest_run("scenarios", arguments)
    return quiet_run("scenarios", [*FILES_TOGETHER, "-m", "essential", *REAL_HOSTS], PACK_ONCE)


def recoveries() -> Outcome:
    """Restore, quorum recovery, unlocking, a short soak and two accidents on real hosts."""
    arguments = [*FILES_TOGETHER, "-m", "recovery and not alone", *REAL_HOSTS]
    return quiet_run("recoveries", arguments, PACK_ONCE)


def interruptions() -> Outcome:
    """Killed operations on real hosts. They must hit a short moment, so no other lab runs meanwhile."""
    return quiet_run("interruptions", ["-m", "recovery and alone", *REAL_HOSTS], {})


def quiet_run(name: str, arguments: Sequence[str], environment: Mapping[str, str]) -> Outcome:
    """Run pytest on real hosts, and keep its output for the case that a test fails."""
    with tempfile.TemporaryFile() as printed:
        outcome = pytest_run(name, [*progress_options(name), *arguments], {**environment, **PLUGIN_PATH}, printed)
        printed.seek(0)
        output = printed.read().decode(errors="replace")
    return replace(outcome, output=output + outcome.output) if outcome.failed else outcome


def pytest_run(
    name: str, arguments: Sequence[str], environment: Mapping[str, str] | None = None, output: IO[bytes] | None = None
) -> Outcome:
    """Run pytest on real hosts, with a report of this name. It prints to the terminal, or into the file *output*."""
    report = BUILD / f"{name}.xml"
    report.unlink(missing_ok=True)
    options = ("-q" if output else "-v", "-p", "no:cacheprovider", f"--junitxml={report}")
    command = [sys.executable, "-m", "pytest", *options, *arguments]
    if subprocess.run([ROOT / "tests/lab/can-start"], capture_output=True, check=False).returncode:
        run(*command, environment=environment)  # conftest.py skips each test that needs hosts, with the reason
        return count_cases([report])
    status = as_root(*command, environment=environment, output=output)
    outcome = count_cases([report] if report.exists() else [])
    return checked(outcome, status=status, output=f"pytest: exit status {status}, see above\n")
