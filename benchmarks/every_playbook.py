# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The wall time of every playbook, beside the build of --against. tour.py has the work that each one gets.

Each build has its own swarm of three autolocked managers and two workers. It is measured as it is, with ten times the
services and volumes, and with 50 ms of round trip between the controller and each host. --only selects playbooks and
swarms; their results replace the recorded ones, and the others stay. --tasks prints where the time goes.
"""

from __future__ import annotations

import functools
import json
import os
from contextlib import ExitStack

from common import RESULTS, Bench, Series, save
from tour import PLAYBOOKS, Tour

from quorate_lab.slots import borrowed_lab

DEFAULT_ROUNDS = 1
SWARMS = {
    "small": {"scale": 1, "round_trip": 0},
    "large": {"scale": 10, "round_trip": 0},
    "distant": {"scale": 1, "round_trip": 50},
}
#: Seconds from which a task is printed.
_NOTABLE = 0.3


def timed(tour: Tour, name: str, *, prints_tasks: bool) -> float:
    seconds = tour.run(name)
    if prints_tasks:
        brief = [took for dummy, took in tour.timed_tasks if took < _NOTABLE]
        print(*(f"    {took:5.1f} {task}" for task, took in tour.timed_tasks if took >= _NOTABLE), sep="\n")
        print(f"    {sum(brief):5.1f} {len(brief)} other tasks")
    return seconds


def measure(bench: Bench) -> list[Series]:
    recorded = RESULTS / "every_playbook.json"
    former = json.loads(recorded.read_text())["series"] if bench.only and recorded.exists() else []
    found = {series["case"]: Series(**series) for series in former}
    load = os.getloadavg()[0]
    bench.release()
    for swarm in [name for name in SWARMS if name in bench.only] or SWARMS:
        with ExitStack() as labs, bench.directory() as directory:
            tours = {
                build: Tour(
                    labs.enter_context(borrowed_lab(bench.engine)), directory / str(number), path, **SWARMS[swarm]
                )
                for number, (build, path) in enumerate(bench.builds.items())
            }
            for name in [name for name in PLAYBOOKS if name in bench.only] or PLAYBOOKS:
                print(f"{name}, {swarm}", flush=True)
                run = functools.partial(timed, name=name, prints_tasks=bench.prints_tasks)
                seconds = bench.rounds({build: functools.partial(run, tour) for build, tour in tours.items()})
                found[f"{name}, {swarm}"] = Series(f"{name}, {swarm}", "s", list(tours)[-1], seconds)
                # At once, so that a failure of the next playbook keeps this result.
                save("every_playbook", list(found.values()), engine=bench.engine, load=load)
    return list(found.values())
