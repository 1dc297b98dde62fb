# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A contributor's first commands work in a plain clone, and name what the machine lacks."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections import Counter

import pytest
from checks.running import count_cases, forbid_skips
from stage import ROOT, stage

from ansible_collections.quorate.swarm.tests.unit.programs import needs


def run(*command, cwd=ROOT, **variables):
    """Run a command without the settings of make and of this test run."""
    environment = {"PATH": os.environ["PATH"], "HOME": os.environ["HOME"], **variables}
    return subprocess.run(command, cwd=cwd, env=environment, input="", capture_output=True, text=True, check=False)


def run_pytest(*arguments, **options):
    return run(sys.executable, "-m", "pytest", "-p", "no:cacheprovider", *arguments, **options)


def test_files_of_one_run_have_distinct_names(pytestconfig):
    """pytest imports a test file by its base name. The make targets run each suite alone, and would not notice."""
    names = Counter()
    for suite in pytestconfig.getini("testpaths"):
        names.update(path.name for path in (ROOT / suite).rglob("test_*.py"))
    assert [name for name, count in names.items() if count > 1] == []


def test_the_quick_run_leaves_out_a_slow_file_that_its_path_selects():
    directory = "tests/unit/plugins/module_utils/raft"
    quick = run_pytest("--collect-only", "-q", "-o", f"testpaths={directory}").stdout
    assert "test_cut.py" in quick and "test_salvage.py" not in quick
    assert "test_salvage.py" in run_pytest("--collect-only", "-q", directory).stdout


@needs("git")
@pytest.mark.parametrize("place", ["my clone", "ansible_collections/quorate/swarm"])
def test_pytest_imports_the_working_tree_and_no_other_copy(tmp_path, collections_path, place):
    clone = stage(tmp_path / place)
    with (clone / "plugins/module_utils/errors.py").open("a") as source:
        source.write("EDITED = True\n")
    (clone / "tests/unit/test_edit.py").write_text(
        "from ansible_collections.quorate.swarm.plugins.module_utils import errors\n"
        "def test_edit(): assert errors.EDITED\n"
    )
    other_copy = {"ANSIBLE_COLLECTIONS_PATH": collections_path, "PYTHONPATH": collections_path}
    result = run_pytest("tests/unit/test_edit.py", cwd=clone, **other_copy)
    assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.parametrize(
    ("file", "missing"),
    [
        ("tests/unit/plugins/module_utils/restic/test_restic_program.py", "restic"),
        ("tests/scenarios/test_unlock.py", "apt"),
    ],
)
def test_a_skip_names_what_is_missing_and_fails_in_ci(tmp_path, collections_path, file, missing):
    report = tmp_path / "report.xml"
    result = run_pytest(file, f"--junitxml={report}", PATH=str(tmp_path), ANSIBLE_COLLECTIONS_PATH=collections_path)
    assert result.returncode == 0, result.stdout + result.stderr
    outcome = count_cases([report])
    (reason,) = outcome.skip_reasons
    assert missing in reason and reason in result.stdout
    assert forbid_skips(outcome).failed == outcome.skipped > 0


@needs("make")
@pytest.mark.parametrize("arguments", [["demo"], ["test", "QUORATE_STRICT=1"]])
def test_the_demo_and_ci_refuse_in_two_lines_without_a_lab(tmp_path, arguments):
    (tmp_path / "id").symlink_to(shutil.which("id"))
    result = run(shutil.which("make"), *arguments, PATH=str(tmp_path))
    cause, remedy = [line for line in result.stderr.splitlines() if not line.startswith("make: ***")]
    assert result.returncode != 0 and not result.stdout
    assert "apt" in cause and "Debian" in remedy
