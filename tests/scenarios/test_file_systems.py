# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The unit tests of incremental backups and restores in place, with many more nights, on each file system and restic."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from quorate_lab import conda
from quorate_lab.process import execute

BUILD = Path(__file__).resolve().parents[2] / "build"
TESTS = BUILD / "ansible_collections/quorate/swarm/tests/unit/plugins/module_utils/operations"
#: Each has ten nights.
SEEDS = 10


@pytest.fixture(params=["ext4", "xfs"])
def disk(request, tmp_path):
    image, point = tmp_path / "image", tmp_path / request.param
    point.mkdir()
    execute(["truncate", "--size=4G", str(image)])
    execute([f"mkfs.{request.param}", "-q", str(image)])
    execute(["mount", "-o", "loop", str(image), str(point)])
    yield point
    execute(["umount", "--lazy", str(point)])
    image.unlink()


@pytest.mark.timeout(2400)
@pytest.mark.parametrize("restic", ["debian", "newest"])
def test_a_hundred_nights_and_every_safeguard(disk, restic):
    programs = conda.install(BUILD / "newest-restic", "restic") / "bin" if restic == "newest" else "/usr/bin"
    environment = {
        "PATH": f"{programs}:{os.environ['PATH']}",
        "PYTHONPATH": str(BUILD),
        "LC_ALL": "C.UTF-8",
        "QUORATE_NIGHT_SEEDS": " ".join(f"{disk.name}-{restic}-{number}" for number in range(SEEDS)),
        "QUORATE_KILL_STEP": "1",
    }
    files = [
        "backup_data/test_backup_nights.py",
        "backup_data/test_incremental_backup.py",
        "restore_data/test_restore_in_place.py",
    ]
    command = [
        sys.executable,
        "-m",
        "pytest",
        "-q",
        "--tb=short",
        "-p",
        "no:cacheprovider",
        f"--basetemp={disk}/tests",
        *files,
    ]
    done = subprocess.run(
        command, cwd=TESTS, env=environment, capture_output=True, text=True, errors="replace", check=False
    )
    assert done.returncode == 0 and "skipped" not in done.stdout, done.stdout[-20_000:]
