# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test suites."""

from __future__ import annotations

import os
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

import environments
from environments import available_cores, core_environment
from stage import COPY, ROOT

from checks.running import BUILD, Outcome, StepFailed, as_root, checked, count_cases, run

#: The directories with tests on real hosts.
REAL_HOSTS = ("tests/lab", "tests/scenarios")
#: Test files there that run at the same time. They mostly wait, for elections, tasks and time-outs.
TOGETHER = (f"--numprocesses={1 + (os.cpu_count() or 1)}", "--dist=loadfile", "--no-loadscope-reorder")


def units(core: str = "") -> Outcome:
    """The unit tests with an ansible-core, by default the newest that this machine has a Python for."""
    return _unit_tests(core_environment(core or available_cores()[-1]), "tests/unit")


def units_of_nodes() -> Outcome:
    """The unit tests of the code that runs on managed nodes, on their oldest Python."""
    oldest = environments.environment("python-3.8")
    return _unit_tests(oldest, "tests/unit/plugins/modules", "tests/unit/plugins/module_utils")


def _unit_tests(environment: Path, *arguments: str) -> Outcome:
    name = f"units-{environment.name}"
    return _pytest(name, environment, "--dist=loadfile", *arguments, cwd=COPY, variables={"PYTHONPATH": str(BUILD)})


def _pytest(name: str, environment: Path, *arguments: str, cwd: Path = ROOT, variables: Mapping[str, str]) -> Outcome:
    """Run the pytest of a virtual environment in two processes, with a report of this name."""
    report = BUILD / f"{name}.xml"
    report.unlink(missing_ok=True)
    options = ("-q", "-p", "no:cacheprovider", "--numprocesses=2", f"--junitxml={report}")
    output = ""
    try:
        run(environment / "bin/python", "-m", "pytest", *options, *arguments, cwd=cwd, environment=variables)
    except StepFailed as failed:
        output = str(failed)
    return checked(count_cases([report] if report.exists() else []), status=bool(output), output=output)


def playbooks(core: str = "") -> Outcome:
    """Every playbook on simulated swarms, all tests with an ansible-core, or those that "make test" has with two.

    They are the oldest and the newest that this machine has a Python for.
    """
    cores = [core] if core else sorted({available_cores()[0], available_cores()[-1]})
    path = os.pathsep.join(str(ROOT / name) for name in ("build", "tools", "tests", "tests/playbooks"))
    command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "--numprocesses=2", "tests/playbooks"]
    marks = [""] if core else ["not thorough", "not thorough and not trap"]
    reports, output = [BUILD / f"playbooks-{core}.xml" for core in cores], ""
    for core, mark, report in zip(cores, marks, reports):  # noqa: B905 -- there may be one core alone
        report.unlink(missing_ok=True)
        try:
            run(*command, f"--junitxml={report}", "-m", mark, environment={"PYTHONPATH": path, "QUORATE_CORE": core})
        except StepFailed as failed:
            output += f"ansible-core {core}:\n{failed}"
    return checked(count_cases(filter(Path.exists, reports)), status=bool(output), output=output)


def plans() -> Outcome:
    """Every operation on simulated swarms, with trouble at each of its steps."""
    report = BUILD / "plans.xml"
    report.unlink(missing_ok=True)
    path = os.pathsep.join(str(ROOT / name) for name in ("build", "tools", "tests", "tests/playbooks"))
    python = core_environment(available_cores()[-1]) / "bin/python"
    command = (python, "-m", "pytest", "-q", "-p", "no:cacheprovider", "--numprocesses=2", f"--junitxml={report}")
    run(*command, "tests/plans", environment={"PYTHONPATH": path})
    return count_cases([report])


def interface() -> Outcome:
    """The public interface, compared with the records of the released commits."""
    report = BUILD / "interface.xml"
    run(sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", f"--junitxml={report}", "tests/interface")
    return count_cases([report])


def scenarios(arguments: Sequence[str] = ()) -> Outcome:
    """The essential tests on real hosts, several files at the same time. Their progress goes to the terminal as it happens."""
    return pytest_run("scenarios", arguments or [*TOGETHER, "-m", "essential and not alone", *REAL_HOSTS])


def alone() -> Outcome:
    """Those of them that measure time, with nothing beside them."""
    return pytest_run("alone", ["-m", "essential and alone", *REAL_HOSTS])


def long_scenarios() -> Outcome:
    """All other tests on real hosts, which take hours."""
    arguments = [*TOGETHER, "-m", "not essential and not alone and not matrix", *REAL_HOSTS]
    return pytest_run("long", arguments, environment={"QUORATE_REUSE_MODULES": "1"})


def long_alone() -> Outcome:
    """Those of them that measure time."""
    return pytest_run("long-alone", ["-m", "alone and not essential and not matrix", *REAL_HOSTS])


def pytest_run(name: str, arguments: Sequence[str], environment: Mapping[str, str] | None = None) -> Outcome:
    """Run pytest on real hosts, with a report of this name."""
    report = BUILD / f"{name}.xml"
    report.unlink(missing_ok=True)
    command = [sys.executable, "-m", "pytest", "-v", "-p", "no:cacheprovider", f"--junitxml={report}", *arguments]
    status = as_root(*command, environment=environment)
    outcome = count_cases([report] if report.exists() else [])
    return checked(outcome, status=status, output=f"pytest: exit status {status}, see above\n")
