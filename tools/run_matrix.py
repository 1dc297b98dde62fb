# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the collection with every version that the README claims, one line a cell, and writes docs/reference/tested_versions.md.

Usage: .venv/bin/python tools/run_matrix.py [GROUP...] [--only VERSION...] [--what WORDS] [--resume] [--keep-passed]

The groups are core (ansible-core: all playbooks with a process for each task, and the search for leaked secrets), engine (Docker
Engine: scenarios and the demonstration, which backs up an autolocked swarm of three managers, loses them and restores it), sdk
(Docker SDK for Python: modules against a real engine, and the unit tests of what talks to it), python (the oldest of a node) and
galaxy (what Galaxy checks when a collection is imported).

Without a GROUP all of them run, one cell after the other. The table has
the last result of each cell, kept in tests/results/tested_versions.json, so that they need not all run at once. The exit status is 0
when no cell of this run failed.
"""

from __future__ import annotations

import argparse
import fcntl
import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import yaml
from checks.distribution import build
from checks.running import (
    BUILD,
    Outcome,
    StepFailed,
    as_root,
    count_cases,
    forbid_skips,
    prepare_home,
    run,
    tool_environment,
)
from checks.suites import VENV, node_units, playbooks_with_all_forks, pytest_run
from environments import NODE_PYTHON, PYTHON, SDKS, MissingPython, environment, node_environment
from stage import COPY, ROOT, stage

RELEASE = yaml.safe_load((ROOT / "galaxy.yml").read_text())["version"]
MATRIX = BUILD / "matrix"
RESULTS = ROOT / "tests/results/tested_versions.json"
TABLE = ROOT / "docs/reference/tested_versions.md"

#: Docker Engine, and the hosts that it is run on, whose Python the modules use. +containerd is its image store.
ENGINES = {
    "20.10": "Debian 12, Python 3.11",
    "26.1": "Debian 13, Python 3.13",
    "28.5": "Debian 13, Python 3.13",
    "28.5+containerd": "Debian 13, Python 3.13",
}
PLAYBOOKS = "playbooks on simulated swarms"
NO_SECRET = "no secret in output, results, arguments or files"
#: What the demonstration shows; its new worker has to join.
DEMONSTRATION = "backup, loss of all managers, restore"
#: The scenarios that are run on each engine, beside the demonstration.
SCENARIOS = [f"tests/scenarios/test_{name}.py" for name in ("info_and_quorum", "member_and_node", "backup")]

TITLES = {
    "core": "ansible-core",
    "python": "Python",
    "galaxy": "Galaxy",
    "sdk": "Docker SDK",
    "engine": "Docker Engine",
}
INTRODUCTION = """\
# Tested versions

`make matrix` writes this page; `tests/results/tested_versions.json` has the exact versions and counts. The last column says which
release of the collection was tested.
"""
NOT_COVERED = """\
Engine 20.10 runs on Debian 12, and the others on Debian 13. Not covered: [other distributions](../start/requirements.md#distributions),
and combinations of versions. The other scenarios run on Engine 26.1 by default.

## AWX

Release 2.0.0 has run once on AWX 24.6.1 with podman, in an execution environment with Python 3.15: `configure.yml`, the nightly data backup,
notifications, and a restore from the survey. The nightly workflow ran up to its report, which was corrected afterwards.
Not run: `ansible-builder` and Kubernetes.

## Engine 29

Debian has no package of Engine 29, so the tests imitate its image store and minimum API version on 28.5.
This release has not run on Engine 29 itself.
"""


#: The last result of a cell.
Row = dict[str, Any]


@dataclass(frozen=True)
class Cell:
    """One thing to test with one version."""

    group: str
    version: str
    what: str
    action: Callable[[], tuple[Outcome, str]]


def version_in(environment: Path, package: str) -> str:
    """The version of a package that was installed."""
    code = f"import importlib.metadata as metadata; print(metadata.version({package!r}))"
    return run(environment / "bin/python", "-c", code).strip()


def core_cells() -> Iterator[Cell]:
    installed = version_in(VENV, "ansible-core")
    version = installed.rpartition(".")[0]
    name = f"{installed} on Python {PYTHON}"
    secrets = ["-m", "matrix", "tests/scenarios/test_secrets.py"]
    yield Cell("core", version, PLAYBOOKS, lambda: (playbooks_with_all_forks(), name))
    yield Cell("core", version, NO_SECRET, lambda: (pytest_run("secrets", secrets), name))


def python_cells() -> Iterator[Cell]:
    what = "unit tests of the code that runs on nodes"
    yield Cell("python", NODE_PYTHON, what, lambda: (node_units(marks=""), NODE_PYTHON))


def demonstrate(*arguments: str) -> Outcome:
    """Run the demonstration, and count it as one test."""
    status = as_root(sys.executable, ROOT / "tools/demo", *arguments)
    return Outcome(failed=int(status != 0), output=f"exit status {status}, see above")


def engine_cells(*, keep_passed: bool = False) -> Iterator[Cell]:
    for version, host in ENGINES.items():

        def on_engine(version: str = version, host: str = host) -> tuple[Outcome, str]:
            return demonstrate("--engine", version), f"{version} on {host}"

        def scenarios(version: str = version, host: str = host) -> tuple[Outcome, str]:
            outcome = pytest_run(f"engine-{version}", SCENARIOS, environment={"QUORATE_ENGINE": version})
            return outcome, f"{version} on {host}"

        yield Cell("engine", version, DEMONSTRATION, on_engine)
        yield Cell("engine", version, "scenarios of facts, members, nodes and backup", scenarios)

    def variants() -> tuple[Outcome, str]:
        options = ["--keep-passed"] if keep_passed else []
        status = subprocess.call([sys.executable, ROOT / "tools/long_tests.py", "--matrix", *options])
        return Outcome(failed=int(status != 0), output=f"exit status {status}, see above"), "several"

    yield Cell("engine", "variants", "further engines and faults of the long tests", variants)


def sdk_cells() -> Iterator[Cell]:
    for version in (*SDKS, "newest"):

        def sdk(version: str = version) -> tuple[Path, str]:
            made = node_environment(version) if version in SDKS else VENV
            return made, f"{version_in(made, 'docker')} with requests {version_in(made, 'requests')}"

        def test_client(sdk: Callable[[], tuple[Path, str]] = sdk) -> tuple[Outcome, str]:
            made, name = sdk()
            report = MATRIX / "client.xml"
            tests = COPY / "tests/unit/plugins/module_utils/engine/test_client.py"
            pytest = (made / "bin/pytest", "-q", "-p", "no:cacheprovider", f"--junitxml={report}")
            run(*pytest, tests, environment={"PYTHONPATH": str(BUILD)})
            return count_cases([report]), name

        def use(sdk: Callable[[], tuple[Path, str]] = sdk) -> tuple[Outcome, str]:
            made, name = sdk()
            python = {"QUORATE_SDK_PYTHON": str(made / "bin/python")}
            return pytest_run("sdk", ["-m", "matrix", "tests/scenarios/test_docker_sdk.py"], environment=python), name

        yield Cell("sdk", version, "unit tests of the client", test_client)
        yield Cell("sdk", version, "modules on an engine", use)


def galaxy_cells() -> Iterator[Cell]:
    def check() -> tuple[Outcome, str]:
        galaxy = environment("galaxy")
        source = stage(MATRIX / "galaxy-source")
        with (source / "galaxy.yml").open("a") as metadata:  # the importer requires this key, and a publisher adds it
            metadata.write("repository: https://git.example.com/quorate.swarm\n")
        tarball = build(MATRIX, source)
        path = f"{galaxy / 'bin'}{os.pathsep}{tool_environment()['PATH']}"
        command = (galaxy / "bin/python", "-m", "galaxy_importer.main", tarball)
        output = run(*command, cwd=MATRIX, environment={"PATH": path})
        complaints = [line for line in output.splitlines() if re.match(r"(WARNING|ERROR|CRITICAL)\b", line)]
        if complaints or "completed successfully" not in output:
            raise StepFailed("\n".join(complaints or [output]) + "\n")
        return Outcome(), f"galaxy-importer {version_in(galaxy, 'galaxy-importer')}"

    yield Cell(
        "galaxy",
        "import",
        "a copy with a placeholder in `repository`, which the tarball lacks: no error, no warning",
        check,
    )


#: Cells that need root come last.
GROUPS: dict[str, Callable[[], Iterator[Cell]]] = {
    "core": core_cells,
    "python": python_cells,
    "galaxy": galaxy_cells,
    "sdk": sdk_cells,
    "engine": engine_cells,
}


def run_cell(cell: Cell) -> Row:
    """Run one, print its line, and return its row of the table."""
    start = time.monotonic()
    try:
        outcome, version = cell.action()
    except (StepFailed, MissingPython, subprocess.CalledProcessError) as failed:
        outcome, version = Outcome(passed=0, failed=1, output=str(failed)), cell.version
    outcome = forbid_skips(outcome)
    verdict = "FAILED" if outcome.failed else "ok"
    tests = f"{outcome.passed} passed" if outcome.passed > 1 or outcome.failed > 1 else ""
    tests += f", {outcome.failed} failed" if outcome.failed and tests else ""
    line = f"{verdict:<7} {cell.group:<7} {cell.version:<7} {cell.what:<46} {time.monotonic() - start:6.0f} s  {tests}"
    print(line.rstrip(), flush=True)
    if outcome.failed:
        print(outcome.output.rstrip("\n"), flush=True)
    return {
        "version": version,
        "verdict": verdict,
        "tests": tests,
        "date": time.strftime("%Y-%m-%d"),
        "release": RELEASE,
    }


def table(cells: list[Cell], results: dict[str, Row]) -> str:
    """The page of the documentation. Versions that have the same result of a test share a row."""
    lines = [INTRODUCTION, "| component | versions | test | result | release |", "| --- | --- | --- | --- | --- |"]
    rows: dict[tuple[str, str, str, str], list[Cell]] = {}
    for cell in cells:
        row = results.get(key(cell), {"verdict": "not run", "release": "none"})
        release = row["release"]
        rows.setdefault((cell.group, cell.what, row["verdict"], release), []).append(cell)
    for (group, what, verdict, release), alike in rows.items():
        versions = ", ".join(cell.version for cell in alike)
        lines.append(f"| {TITLES[group]} | {versions} | {what} | {verdict} | {release} |")
    return "\n".join([*lines, "", NOT_COVERED])


def load_results() -> dict[str, Row]:
    return json.loads(RESULTS.read_text()) if RESULTS.exists() else {}


def key(cell: Cell) -> str:
    return f"{cell.group} {cell.version} {cell.what}"


def record(cell: Cell, row: Row, cells: list[Cell]) -> None:
    """Add the result of a cell to the file and the page, which other runs may be writing too."""
    with (MATRIX / "results.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        results = {**load_results(), key(cell): row}
        RESULTS.write_text(json.dumps(results, indent=1, sort_keys=True) + "\n")
        TABLE.write_text(table(cells, results))


def main() -> int:
    """Run what the command line asks for, write the table, and return the exit status."""
    parser = argparse.ArgumentParser(description="Test the collection with every version that it supports.")
    parser.add_argument("groups", nargs="*", metavar="GROUP", help=f"{', '.join(GROUPS)}; all by default")
    parser.add_argument("--only", nargs="+", metavar="VERSION", help="only the cells of these versions")
    parser.add_argument(
        "--what", default="", metavar="WORDS", help="only the cells that have these words in their line"
    )
    parser.add_argument("--resume", action="store_true", help="skip the cells that have passed with this release")
    parser.add_argument(
        "--keep-passed", action="store_true", help="after a fix, repeat only the engine variants that have not passed"
    )
    options = parser.parse_args()
    unknown = set(options.groups) - set(GROUPS)
    if unknown:
        parser.error(f"unknown group {', '.join(sorted(unknown))}")

    prepare_home()
    stage()
    MATRIX.mkdir(parents=True, exist_ok=True)
    groups = {**GROUPS, "engine": partial(engine_cells, keep_passed=options.keep_passed)}
    cells = [cell for make in groups.values() for cell in make()]
    wanted = [
        cell
        for cell in cells
        if cell.group in (options.groups or GROUPS)
        and (not options.only or cell.version in options.only)
        and options.what in cell.what
    ]
    if options.resume:
        passed = {
            name for name, row in load_results().items() if (row["verdict"], row.get("release")) == ("ok", RELEASE)
        }
        wanted = [cell for cell in wanted if key(cell) not in passed]
    failed = 0
    for cell in wanted:
        row = run_cell(cell)
        failed += row["verdict"] != "ok"
        record(cell, row, cells)
    print(f"{len(wanted) - failed} cells passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
