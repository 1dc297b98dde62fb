# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives beyond a documented limit are refused, with that limit as the cause."""

from __future__ import annotations

import subprocess

import pytest

from ansible_collections.quorate.swarm.plugins.modules import swarm_backup_info
from ansible_collections.quorate.swarm.tests.unit.oversized_archives import OVERSIZED


@pytest.mark.parametrize("name", OVERSIZED)
def test_oversized_archive(name, tmp_path, run_module):
    make, cause = OVERSIZED[name]
    (tmp_path / "swarm_blue_m1_20260101T000000Z.tar.gz").write_bytes(make())
    (entry,) = run_module(swarm_backup_info.main, directory=str(tmp_path))["archives"]
    assert cause in entry["problem"]


@pytest.mark.parametrize(
    ("command", "cause"),
    [("touch $(seq 1001)", "1000 members"), ("mkdir -p " + "d/" * 33, "32 levels"), ("truncate -s 65G f", "64 GiB")],
)
def test_oversized_directory(command, cause, tmp_path, run_module):
    subprocess.run(["sh", "-c", command], cwd=tmp_path, check=True)
    (entry,) = run_module(swarm_backup_info.main, archive=str(tmp_path))["archives"]
    assert f"more than {cause}" in entry["problem"]
