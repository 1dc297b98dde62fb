# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Poll until a condition holds or a timeout expires."""

from __future__ import annotations

import contextlib
import time
import typing as t

from . import say
from .errors import SwarmError, TimedOut
from .message import Message

Seen = t.TypeVar("Seen")


def wait_for(
    probe: t.Callable[[], Seen],
    done: t.Callable[[Seen], bool],
    *,
    attempted: str,
    timeout: float,
    sleep: float = 0.25,
    tolerate: tuple[type[SwarmError], ...] = (),
    remedy: str = "",
    clock: t.Callable[[], float] = time.monotonic,
    pause: t.Callable[[float], None] = time.sleep,
) -> Seen:
    """Probe until the answer is the awaited one, and return that answer.

    Args:
        probe: Reads the current state.
        done: Pure predicate over what was read.
        attempted: What is waited for, for the error ("see this manager reachable").
        timeout: Seconds. The probe is always made at least once.
        sleep: Seconds between two probes.
        tolerate: Kinds of error of the probe that mean "not yet".
        remedy: What to do when the time is up.

    Raises:
        TimedOut: The time is up; the cause is the last answer or the last tolerated error.
    """
    end = clock() + timeout
    while True:
        try:
            seen = probe()
            if done(seen):
                return seen
            last = "last observed state: " + _shown(seen)
        except tolerate as error:
            last = str(error)
        if clock() >= end:
            raise TimedOut(attempted, say.text("timed out after {:g} s; {}", timeout, last), remedy, timeout=timeout)
        pause(min(sleep, max(0.0, end - clock())))


def _shown(seen: object) -> str:
    """Format an answer like repr(), but keep the values of a message, also in a list."""
    if isinstance(seen, list):
        return say.text("[{}]", say.join(", ", map(_shown, seen)))
    return say.text("'{}'", seen) if isinstance(seen, Message) else repr(seen)


def watch(
    probe: t.Callable[[], Seen],
    done: t.Callable[[Seen], bool],
    *,
    first: Seen,
    timeout: float,
    tolerate: tuple[type[SwarmError], ...] = (),
) -> Seen:
    """Probe until the answer is the awaited one. On a timeout return the last answer, or `first` if there was none."""
    seen = [first]

    def look() -> Seen:
        seen[0] = probe()
        return seen[0]

    with contextlib.suppress(TimedOut):
        wait_for(look, done, attempted="", timeout=timeout, tolerate=tolerate)
    return seen[0]
