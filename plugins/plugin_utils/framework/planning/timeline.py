# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Account for the time of a run, from the times at which its plans were made."""

import dataclasses
import typing as t

from ....module_utils.results.steps import Step
from .lines import detail

#: Seconds below which a step of a module is not listed.
_SHORTEST_STEP = 0.5


@dataclasses.dataclass(frozen=True)
class Phase:
    """A part of a run. It lasts until the next one begins, so no time is left out."""

    title: str
    began: float  #: seconds since 1970, such as decided_at in a result of swarm_plan
    steps: t.Sequence[Step] = ()  #: the steps of the module that does the work
    is_idle: bool = False  #: whether it found nothing to do


def timeline(phases: t.Sequence[Phase], now: float) -> list[str]:
    """Return the total time and a line for each phase with work. The printed seconds add up to the total.

    The summary callback has printed the time of each step, so it needs -v for these lines.
    """
    times = [*(phase.began for phase in phases), now]
    elapsed = [round(time - times[0]) for time in times]
    lines = [f"{elapsed[-1]} s in all:"]
    idle_seconds = 0
    for phase, start, end in zip(phases, elapsed, elapsed[1:], strict=False):
        if phase.is_idle:
            idle_seconds += end - start
            continue
        steps = [f"{step.step} {step.seconds:.0f} s" for step in phase.steps if step.seconds > _SHORTEST_STEP]
        details = f" ({', '.join(steps)})" if steps else ""
        lines.append(f"{end - start:5} s  {phase.title}{details}")
    if idle_seconds:
        lines.append(f"{idle_seconds:5} s  other steps")
    return [detail(line) for line in lines]
