# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps every processor of this machine busy, and measures how busy they were."""

from __future__ import annotations

import os
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from helpers.backup import repeated

_BURNER = ("setpriv", "--pdeathsig=KILL", "sh", "-c", "while :; do :; done")


@dataclass
class Load:
    """The number of busy loops, and the use of all processors, as known at the end of the block."""

    burners: int = 0
    busy_percent: int = 0


@contextmanager
def busy_processors() -> Iterator[Load]:
    """Add a busy loop whenever the processors have been more than 5 % idle for half a second."""
    load, before = Load(), _ticks()
    with ExitStack() as burners:

        def add_burner_if_idle() -> None:
            sample = _ticks()
            time.sleep(0.5)
            if _idle_share(sample) > 0.05 and load.burners < (os.cpu_count() or 1):
                burners.callback(burners.enter_context(subprocess.Popen(_BURNER)).kill)
                load.burners += 1

        with repeated(add_burner_if_idle, interval=0):
            yield load
        load.busy_percent = round(100 * (1 - _idle_share(before)))


def _ticks() -> list[int]:
    """Time in user, nice, system, idle, iowait, irq, softirq and steal; see proc_stat(5)."""
    return [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]


def _idle_share(before: list[int]) -> float:
    spent = [now - then for now, then in zip(_ticks(), before, strict=True)]
    return (spent[3] + spent[4]) / sum(spent)
