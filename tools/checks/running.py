# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the tools of a check in the same environment on every machine, and counts their results."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import IO
from xml.etree import ElementTree

from environments import QUIET_ANSIBLE, search_path
from stage import COLLECTIONS, ROOT

BUILD = ROOT / "build"
#: The home directory of the tools: their caches stay in the tree, and the configuration of the user out of the result.
HOME = BUILD / "home"
VENV_BIN = Path(sys.executable).parent
#: CI sets it, so that a missing lab, program or Python cannot pass unnoticed.
IS_STRICT = bool(os.environ.get("QUORATE_STRICT"))


@dataclass(frozen=True)
class Outcome:
    """What a step did: numbers of checks or test cases, and the output to show when one failed."""

    passed: int = 1
    failed: int = 0
    skipped: int = 0
    output: str = ""
    remark: str = ""  #: shown on the line of the step
    skip_reasons: Mapping[str, int] = field(default_factory=dict)  #: the number of skipped tests for each reason


class StepFailed(Exception):
    """A step did not pass; the text is its output."""


def tool_environment() -> dict[str, str]:
    """Return the environment for the tools: the same on every machine, whatever is set up for the user."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHON"))}
    environment.update(
        ANSIBLE_COLLECTIONS_PATH=str(COLLECTIONS),
        ANSIBLE_NOCOLOR="1",
        LC_ALL="C.UTF-8",
        NO_COLOR="1",
        PATH=f"{VENV_BIN}{os.pathsep}{search_path()}",
        PYTHONUNBUFFERED="1",
        PYTHONWARNINGS=QUIET_ANSIBLE,
    )
    return environment


def prepare_home() -> None:
    """Create the home directory of the tools, with the user's pip configuration and cache in it."""
    HOME.mkdir(parents=True, exist_ok=True)
    for name in (".cache", ".config", ".pip"):
        link = HOME / name
        if not link.is_symlink() and (Path.home() / name).is_dir():
            link.symlink_to(Path.home() / name)


def run(*command: str | Path, cwd: Path = ROOT, environment: Mapping[str, str] | None = None) -> str:
    """Run a command and return what it printed. Raises StepFailed with that when its exit status is not 0.

    It leaves the processors to the scenarios, whose hosts would lose their quorum without them.
    """
    # Not a pipe: a process that outlives the command would keep it open, and this one waiting.
    with tempfile.TemporaryFile() as printed:
        done = subprocess.run(
            ["nice", *map(str, command)],
            cwd=cwd,
            env={**tool_environment(), "HOME": str(HOME), **(environment or {})},
            stdin=subprocess.DEVNULL,
            stdout=printed,
            stderr=subprocess.STDOUT,
            check=False,
        )
        printed.seek(0)
        output = printed.read().decode(errors="replace")
    if done.returncode != 0:
        raise StepFailed(f"{output}{Path(command[0]).name}: exit status {done.returncode}\n")
    return output


def as_root(*command: str | Path, environment: Mapping[str, str] | None = None, output: IO[bytes] | None = None) -> int:
    """Run a command as root, and return its exit status. It prints to the terminal, or into the file *output*."""
    settings = {"PYTHONDONTWRITEBYTECODE": "1", "PYTHONUNBUFFERED": "1", **(environment or {})}
    variables = {**tool_environment(), **settings}
    words = [str(word) for word in command]
    if os.geteuid() != 0:
        if not shutil.which("sudo"):
            raise StepFailed("The tests on real hosts need root, and sudo is not installed. Run them as root.\n")
        kept = (*settings, "PATH", "LC_ALL", "ANSIBLE_COLLECTIONS_PATH", "QUORATE_DEBIAN_MIRROR")
        words = ["sudo", "env", *(f"{name}={variables[name]}" for name in kept if name in variables), *words]
    return subprocess.run(words, cwd=ROOT, env=variables, stdout=output, stderr=output, check=False).returncode


def count_cases(reports: Iterable[Path]) -> Outcome:
    """Return the numbers of test cases in pytest's JUnit reports."""
    passed = failed = skipped = 0
    reasons: Counter[str] = Counter()
    for report in reports:
        for suite in ElementTree.parse(report).getroot().iter("testsuite"):
            bad = int(suite.get("failures", 0)) + int(suite.get("errors", 0))
            left_out = int(suite.get("skipped", 0))
            failed += bad
            skipped += left_out
            passed += int(suite.get("tests", 0)) - bad - left_out
            reasons.update(skip.get("message", "") for skip in suite.iter("skipped"))
    return Outcome(passed=passed, failed=failed, skipped=skipped, skip_reasons=reasons)


def checked(outcome: Outcome, *, status: int, output: str) -> Outcome:
    """Return the outcome of a run of pytest: one without any test case, or that broke down, counts as a failure."""
    broken = (status != 0 or outcome.passed == 0) and outcome.failed == 0
    return replace(outcome, failed=outcome.failed + broken, output=output if status else "")


def forbid_skips(outcome: Outcome) -> Outcome:
    """Return the outcome with each test that was skipped for lack of a program or a lab counted as failed."""
    failed = 0
    output = outcome.output
    for reason, count in outcome.skip_reasons.items():
        if reason.endswith(" is not installed") or reason.startswith("The lab "):
            failed += count
            output += f"QUORATE_STRICT forbids this skip: {reason}\n"
    return replace(outcome, failed=outcome.failed + failed, skipped=outcome.skipped - failed, output=output)
