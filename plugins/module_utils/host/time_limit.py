# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""End a child process that takes too long or makes no progress, after giving it the chance to clean up."""

from __future__ import annotations

import contextlib
import signal
import subprocess
import threading
import time
import typing as t
from pathlib import Path

from ..errors import SwarmError

#: Seconds between SIGINT and SIGKILL.
GRACE = 30
#: Bytes that count as progress. An idle Go program reads a few each second.
_PROGRESS = 64 << 10
#: Seconds for a process whose progress cannot be seen, as on a system without /proc.
_UNOBSERVED = 21600
#: Seconds between two looks at a process.
_TICK = 1
#: A timer cannot wait for ever.
_YEAR = 365 * 86400


class Traffic(t.NamedTuple):
    """The bytes that a process and its children have passed through files, pipes and sockets (proc_pid_io(5))."""

    read: int
    written: int

    @classmethod
    def of(cls, pid: int) -> Traffic | None:
        try:
            fields = Path(f"/proc/{pid}/io").read_text(encoding="ascii").split()
        except OSError:
            return None
        read = int(fields[1])
        written = int(fields[3])
        with contextlib.suppress(OSError):
            children = Path(f"/proc/{pid}/task/{pid}/children").read_text(encoding="ascii").split()
            for child in filter(None, map(cls.of, map(int, children))):
                read += child.read
                written += child.written
        return cls(read, written)


#: It may raise SwarmError to end the process.
Observer = t.Callable[[Traffic], None]


class Watchdog:
    """Calls `expire` when a process has run for `seconds`, or has read nothing for `stall` seconds (0 is no such limit).

    Attributes:
        problem: Which limit was reached, as a clause; empty if none was.
        objection: The error with which the observer has ended the process.
    """

    def __init__(
        self, pid: int, expire: t.Callable[[], None], seconds: float, stall: float = 0, observe: Observer | None = None
    ) -> None:
        self._pid = pid
        self._expire = expire
        self._stall = stall
        self._observe = observe
        self._is_over = threading.Event()
        late = f"it did not finish within {round(seconds, 1):g} s"
        self._timer = threading.Timer(min(seconds, _YEAR), lambda: self._give_up(late))
        self.problem = ""
        self.has_stalled = False
        self.objection: SwarmError | None = None

    @property
    def has_expired(self) -> bool:
        return bool(self.problem)

    def start(self) -> None:
        self._timer.start()
        if self._stall or self._observe:
            threading.Thread(target=self._watch, daemon=True).start()

    def cancel(self) -> None:
        self._timer.cancel()
        self._is_over.set()

    def _give_up(self, problem: str) -> None:
        self.problem = problem
        self._expire()

    def _watch(self) -> None:
        advanced = time.monotonic()
        position = 0
        while not self._is_over.wait(_TICK):
            now = time.monotonic()
            traffic = Traffic.of(self._pid)
            if traffic and self._observe:
                try:
                    self._observe(traffic)
                except SwarmError as error:
                    self.objection = error
                    self._expire()
                    return
            if traffic and abs(traffic.read - position) >= _PROGRESS:
                advanced = now
                position = traffic.read
            if self._stall and now - advanced >= (self._stall if traffic else _UNOBSERVED):
                self.has_stalled = True
                self._give_up(f"it made no progress for {self._stall:g} s")
                return


class TimeLimit(Watchdog):
    """Limits the run time of a process, and its time without progress, for a block. The process has ended when the block is left."""

    def __init__(
        self, process: subprocess.Popen[bytes], seconds: float, stall: float = 0, observe: Observer | None = None
    ) -> None:
        super().__init__(process.pid, self._end, seconds, stall, observe)
        self._process = process

    def __enter__(self) -> TimeLimit:
        self.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self.cancel()
        self._end()
        if self.objection:
            raise self.objection

    def _end(self) -> None:
        self._process.send_signal(signal.SIGINT)
        try:
            self._process.wait(GRACE)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
