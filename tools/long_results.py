# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stored results of the long tests, and the pytest plugin that records each one as soon as its test ends."""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from pathlib import Path

import pytest

#: One result per line. The last one of a test counts.
RESULTS_FILE = "results.jsonl"


@dataclass(frozen=True)
class Result:
    """One run of a test, with the setup and teardown of its fixtures."""

    test: str
    #: The digest of the code that was tested.
    code: str
    #: "passed", "failed" or "skipped".
    outcome: str
    seconds: float
    #: The file with the report of a test that has not passed.
    output: str = ""


def load_results(directory: Path) -> dict[str, Result]:
    """Return the last result of each test."""
    if not (directory / RESULTS_FILE).exists():
        return {}
    results = [Result(**json.loads(line)) for line in (directory / RESULTS_FILE).read_text().splitlines()]
    return {result.test: result for result in results}


class Recorder:
    """Appends results to the directory. *code* has the digest for each test file."""

    def __init__(self, directory: Path, code: Mapping[str, str]) -> None:
        self._directory = directory
        self._code = code
        self._reports: dict[str, list[pytest.TestReport]] = defaultdict(list)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self._reports[report.nodeid].append(report)
        # A failure is recorded at once: a crashed worker reports no teardown.
        if report.when == "teardown" or report.failed:
            with (self._directory / RESULTS_FILE).open("a") as file:
                file.write(json.dumps(asdict(self._result_of(report.nodeid))) + "\n")

    def _result_of(self, test: str) -> Result:
        reports = self._reports[test]
        code = self._code[test.partition("::")[0]]
        seconds = round(sum(report.duration for report in reports), 1)
        output = self._directory / (re.sub(r"[^\w.]+", "-", test.partition("/test_")[2])[:200] + ".txt")
        if all(report.passed for report in reports):
            output.unlink(missing_ok=True)
            return Result(test, code, "passed", seconds)
        output.write_text("\n".join(report.longreprtext for report in reports) + reports[-1].capstdout)
        outcome = "failed" if any(report.failed for report in reports) else "skipped"
        return Result(test, code, outcome, seconds, str(output))


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--results", type=Path, help="directory for the results")
    parser.addoption("--code", action="append", default=[], metavar="FILE=DIGEST", help="the code that a file tests")


def pytest_configure(config: pytest.Config) -> None:
    # The workers of pytest-xdist send their reports to the main process.
    if not hasattr(config, "workerinput"):
        code = dict(pair.split("=") for pair in config.getoption("code"))
        config.pluginmanager.register(Recorder(config.getoption("results"), code))
