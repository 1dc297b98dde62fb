# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the coverage of lines and branches, by the unit tests and the plans, from falling."""

from __future__ import annotations

import json
import os
from pathlib import Path

from stage import COPY, ROOT

from checks.running import BUILD, Outcome, StepFailed, run

#: Measuring slows the tests down by a third, so it is on request.
IS_MEASURED = bool(os.environ.get("QUORATE_COVERAGE"))
#: The options with which pytest records coverage, in the file that COVERAGE_FILE names.
RECORDING = (
    (f"--cov={COPY / 'plugins'}", f"--cov-config={ROOT / 'pyproject.toml'}", "--cov-report=") if IS_MEASURED else ()
)
#: The steps that record coverage. The floors hold for all of them together.
RECORDED_STEPS = ("units", "slow-units", "plans", "slow-plans")
#: The code that deletes, overwrites, pauses or stops something, below plugins/.
DESTRUCTIVE = (
    "module_utils/operations/",
    "module_utils/data/",
    "module_utils/raft/editor/",
    "module_utils/transfer/",
    "module_utils/archive/places.py",
    "module_utils/archive/restic.py",
    "module_utils/restic/restic_program.py",
    "module_utils/archive/retention.py",
    "module_utils/archive/writing.py",
    "module_utils/host/daemon.py",
    "module_utils/host/disk.py",
    "module_utils/host/files.py",
    "module_utils/state/directory.py",
    "module_utils/state/kept_key.py",
    "module_utils/state/suspension.py",
    "plugin_utils/stores/points/removal/",
    "plugin_utils/stores/points/access/damaged_files.py",
    "plugin_utils/stores/points/access/directory.py",
    "plugin_utils/stores/points/access/server.py",
    "plugin_utils/stores/points/backup/copying.py",
    "plugin_utils/stores/points/stored/catalog.py",
    "plugin_utils/stores/points/stored/damage_check.py",
    "plugin_utils/stores/points/stored/verification_store.py",
    "plugin_utils/framework/keys/escrow.py",
    "plugin_utils/framework/keys/vault_file.py",
    "plugin_utils/operations/remove_points/planner.py",
)
#: For each part, its paths and its floor in percent. That is a little below what is reached, as random tests vary.
PARTS = {"all code": (("",), 94.0), "destructive code": (DESTRUCTIVE, 91.5)}


def record_of(suite: str) -> Path:
    """Return the file with the coverage of a suite."""
    return BUILD / f"coverage-{suite}.sqlite"


def coverage() -> Outcome:
    """Compare what the RECORDED_STEPS have recorded with the floors."""
    options = (f"--rcfile={ROOT / 'pyproject.toml'}", f"--data-file={record_of('all')}", "--quiet")
    report = BUILD / "coverage.json"
    run("coverage", "combine", *options, "--keep", *map(record_of, RECORDED_STEPS))
    run("coverage", "json", *options, "-o", report, cwd=COPY / "plugins")
    files = json.loads(report.read_text())["files"]
    figures, too_low = [], []
    for part, (paths, floor) in PARTS.items():
        counts = [file["summary"] for path, file in files.items() if path.startswith(paths)]
        covered = sum(count["covered_lines"] + count["covered_branches"] for count in counts)
        percent = 100 * covered / sum(count["num_statements"] + count["num_branches"] for count in counts)
        figures.append(f"{percent:.1f} % of {part}")
        if percent < floor:
            too_low.append(
                f"The tests cover {figures[-1]}, and the floor is {floor} %. {report} has the missed lines.\n"
            )
    if too_low:
        raise StepFailed("".join(too_low))
    return Outcome(remark=", ".join(figures))
