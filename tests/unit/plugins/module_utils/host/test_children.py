# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A program that a killed module has started does not go on writing beside the next run."""

from __future__ import annotations

import os
import signal
import subprocess
import sys

import pytest

UTILS = "ansible_collections.quorate.swarm.plugins.module_utils"


@pytest.mark.parametrize(
    "start",
    [
        f"from {UTILS}.restic.restic_program import ResticProgram; ResticProgram(os.environ, timeout=90).run(['restore'])",
        f"from {UTILS}.data.files.programs import run_program; run_program(['restic'], attempted='', remedy='', timeout=90)",
    ],
    ids=["restic", "other programs"],
)
def test_it_ends_with_the_module(tmp_path, start):
    pipe, program = tmp_path / "pipe", tmp_path / "restic"
    os.mkfifo(pipe)
    program.write_text(
        f"#!{sys.executable}\nimport signal, time\nsignal.signal(signal.SIGINT, signal.SIG_DFL)\n"
        f"pipe = open({str(pipe)!r}, 'w')\ntime.sleep(20)\nprint('still there', file=pipe, flush=True)\n"
    )
    program.chmod(0o755)
    environment = {**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    with (
        subprocess.Popen([sys.executable, "-c", f"import os; {start}"], env=environment) as module,
        pipe.open() as said,
    ):
        module.send_signal(signal.SIGKILL)
        assert said.read() == ""
