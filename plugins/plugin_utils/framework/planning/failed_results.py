# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the results that some modules return together with an error."""

import typing as t

from .decoding import BadResult
from .outcome import Outcome


def if_returned[T](outcome: Outcome[t.Any], kind: type[T]) -> T | None:
    """Parse a result, or return None if the task ended without it. A successful task must match the type."""
    try:
        return outcome.read_as(kind)
    except BadResult:
        if outcome.succeeded and not outcome.message:  # with failed_when: false, only the message shows a failure
            raise
        return None
