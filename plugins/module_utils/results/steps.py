# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The timed steps in the result of a module."""

from __future__ import annotations

import dataclasses
import typing as t

from ..host.critical import Steps


@dataclasses.dataclass(frozen=True)
class Step:
    step: str  #: its name
    seconds: float


def steps_taken(steps: Steps) -> list[Step]:
    """Return the steps that were recorded so far."""
    return [Step(**entry) for entry in steps.taken]


def total_seconds(steps: t.Iterable[Step]) -> float:
    return sum(step.seconds for step in steps)
