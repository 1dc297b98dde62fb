# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a function in a thread that does not keep a cancelled module alive, as those of a ThreadPoolExecutor would."""

from __future__ import annotations

import re
import resource
import threading
import typing as t
from concurrent.futures import Future
from pathlib import Path

T = t.TypeVar("T")


def programs_at_once(most: int) -> int:
    """Return how many programs, up to `most`, fit in memory at once, if each needs as much as the largest child process so far."""
    largest_child = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss  # in KiB, like /proc/meminfo
    available = re.search(r"MemAvailable:\s*(\d+)", Path("/proc/meminfo").read_text(encoding="ascii"))
    fitting = int(available[1]) // 2 // max(1, largest_child) if available else 1
    return max(1, min(most, fitting))


def run_in_background(work: t.Callable[[], T]) -> Future[T]:
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(work())
        except BaseException as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future
