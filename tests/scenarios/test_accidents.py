# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Two seeds of the generator of accidents."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

ACCIDENTS = Path(__file__).resolve().parents[1] / "accidents"


@pytest.mark.recovery
def test_pasting_undoes_an_accident(tmp_path: Path) -> None:
    """The application gets a wrong secret, and the old one is removed. A node loses the label of the database."""
    command = [sys.executable, str(ACCIDENTS), "--seeds=6,21", f"--results={tmp_path}"]
    run = subprocess.run(command, capture_output=True, text=True, check=False)
    transcripts = "".join(path.read_text() for path in tmp_path.glob("*/seed-*.txt"))
    assert run.returncode == 0, transcripts + run.stdout + run.stderr
    assert "2 seeds: 2 solved" in run.stdout
