# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""End a child process at a time limit, after giving it the chance to clean up."""

from __future__ import annotations

import signal
import subprocess
import threading

#: Seconds between SIGINT and SIGKILL.
GRACE = 30


class TimeLimit:
    """A block in which a process may run for so many seconds. The process has ended when the block is left."""

    def __init__(self, process: subprocess.Popen[bytes], seconds: float) -> None:
        self._process = process
        self._timer = threading.Timer(seconds, self._expire)
        self.has_expired = False

    def __enter__(self) -> TimeLimit:
        self._timer.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self._timer.cancel()
        self._end()

    def _expire(self) -> None:
        self.has_expired = True
        self._end()

    def _end(self) -> None:
        self._process.send_signal(signal.SIGINT)
        try:
            self._process.wait(GRACE)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
