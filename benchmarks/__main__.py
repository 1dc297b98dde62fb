# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measures what the collection costs beside what people do by hand: make bench ARGS="FIGURE...", without ARGS all figures.

Each figure is a module of this directory with a function measure, and has its rows in published.py. Needs root.
ARGS=data measures data_stall and data_time. --megabytes and --files set the size of the volumes.
"""

from __future__ import annotations

import argparse
import importlib
import os
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path[:0] = [
    str(Path(__file__).resolve().parents[1] / place)
    for place in ("tests/scenarios", "tests/lab", "build", "tests/plans", "tests/playbooks", "tests", "tools/demo")
]

from common import DATA_FIGURES, DATA_FILES, DATA_MEGABYTES, FIGURES, ROUNDS, Bench, save  # noqa: E402

from quorate_lab import engine_under_test  # noqa: E402


def main() -> None:
    parser = argparse.ArgumentParser(description="Measure what the collection costs.")
    parser.add_argument(
        "figures", nargs="*", metavar="FIGURE", help=f"{', '.join(FIGURES)}; data for {' and '.join(DATA_FIGURES)}"
    )
    parser.add_argument(
        "--rounds", type=int, help=f"how often everything is measured (default: {ROUNDS}, or the figure's own)"
    )
    parser.add_argument(
        "--megabytes", type=int, default=DATA_MEGABYTES, help="of the data figures (default: %(default)s)"
    )
    parser.add_argument("--files", type=int, default=DATA_FILES, help="of the data figures (default: %(default)s)")
    parser.add_argument(
        "--against",
        type=Path,
        metavar="PATH",
        help="the collections path of another build, for every_playbook, outage, data_nodes and data_volumes",
    )
    parser.add_argument("--only", nargs="+", default=(), metavar="NAME", help="playbooks and swarms of every_playbook")
    parser.add_argument("--tasks", action="store_true", help="print the seconds of each task of every_playbook")
    options = parser.parse_args()
    if options.megabytes < 1 or options.files < 10:
        parser.error("the data figures need at least 1 megabyte and 10 files")
    wanted = [name for given in options.figures for name in (DATA_FIGURES if given == "data" else [given])]
    if unknown := sorted(set(wanted) - set(FIGURES)):
        parser.error(f"there is no figure {', '.join(unknown)}; there are {', '.join(FIGURES)}")
    engine = engine_under_test()
    with Bench(engine, megabytes=options.megabytes, files=options.files) as bench:
        bench.only, bench.prints_tasks = options.only, options.tasks
        if options.against:
            bench.builds["other build"] = options.against.resolve()
        for name in [name for name in FIGURES if not wanted or name in wanted]:
            began, load = time.monotonic(), os.getloadavg()[0]
            print(f"{name} (load average {load:.2f})", flush=True)
            figure = importlib.import_module(name)
            bench.count = options.rounds or getattr(figure, "DEFAULT_ROUNDS", ROUNDS)
            found = figure.measure(bench)
            save(name, found, engine=engine, load=load)
            print(f"{name}: {time.monotonic() - began:.0f} s", flush=True)


if __name__ == "__main__":
    main()
