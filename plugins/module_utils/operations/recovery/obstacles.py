# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the reasons against an operation, so that the operator learns all of them in one run."""

from __future__ import annotations

import contextlib
import typing as t

from ... import say
from ...errors import SwarmError


class Obstacles:
    """The errors of independent checks, in the order in which they were found. It is true if there are any."""

    def __init__(self, attempted: str) -> None:
        self._attempted = attempted
        self._errors: list[SwarmError] = []

    def __bool__(self) -> bool:
        return bool(self._errors)

    def add(self, *errors: SwarmError) -> None:
        self._errors += errors

    @contextlib.contextmanager
    def collect(self) -> t.Iterator[None]:
        """Record an error that the block raises, and continue after the block."""
        try:
            yield
        except SwarmError as error:
            self.add(error)

    def error(self) -> SwarmError:
        """Return the only error, or a combined error with the kind and details of the first."""
        first, *others = self._errors
        if not others:
            return first
        lines = say.join("", (say.text("\n- {}", error) for error in self._errors))
        combined = type(first)(
            self._attempted, say.text("there are {} obstacles:{}", len(self._errors), lines), **first.details
        )
        combined.remedy = ""  # each line has its own
        combined.details["obstacles"] = [str(error) for error in self._errors]
        return combined
