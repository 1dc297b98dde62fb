# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the time and the peak memory that the refusal of an oversized archive takes, each in a new Python process.

Usage: .venv/bin/python benchmarks/archive_limits.py. It needs no hosts.
"""

from __future__ import annotations

import runpy
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
MOST_SECONDS, MOST_MEGABYTES = 2, 100
#: Prints processor seconds, the peak resident memory in KiB, and the cause of the refusal.
PROBE = """
import pathlib, sys, time
from plugins.module_utils.archive.verification import verify
from plugins.module_utils.errors import BadArchive
try:
    verify(pathlib.Path(sys.argv[1]), allow_missing_manifest=True)
except BadArchive as error:
    peak = pathlib.Path("/proc/self/status").read_text().partition("VmHWM:")[2].split()[0]
    print(time.process_time(), peak, error.cause)
"""


def main() -> None:
    cases = runpy.run_path(str(ROOT / "tests/unit/oversized_archives.py"))["OVERSIZED"]
    missed = []
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "archive")
        for name, (make, expected) in cases.items():
            path.write_bytes(make())
            output = subprocess.check_output([sys.executable, "-Bc", PROBE, path], cwd=ROOT, text=True)
            time, peak, cause = output.split(maxsplit=2)
            seconds, megabytes = float(time), int(peak) * 1024 / 1e6
            print(f"{name:28} {seconds:5.2f} s {megabytes:4.0f} MB")
            if seconds > MOST_SECONDS or megabytes > MOST_MEGABYTES or expected not in cause:
                missed.append(name)
    if missed:
        sys.exit(f"Goal missed: {', '.join(missed)}")


if __name__ == "__main__":
    main()
