# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import math
import signal
import subprocess
import sys
from types import SimpleNamespace

from ansible_collections.quorate.swarm.plugins.module_utils.host import time_limit


def test_a_process_that_ignores_the_interrupt_is_killed(monkeypatch):
    monkeypatch.setattr(time_limit, "GRACE", 0)
    with subprocess.Popen(["sh", "-c", "trap '' INT; echo; exec sleep 60"], stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        with time_limit.TimeLimit(process, 0) as limit:
            assert process.wait() == -signal.SIGKILL
    assert limit.has_expired


def test_only_a_process_that_stops_reading_is_ended(monkeypatch):
    """Each look at it takes a minute here. It reads a megabyte for each of the first ten."""
    looks = []
    monkeypatch.setattr(time_limit, "_TICK", 0.01)
    monkeypatch.setattr(time_limit, "time", SimpleNamespace(monotonic=lambda: 60 * len(looks)))
    script = "import sys\nwhile sys.stdin.buffer.read(1 << 20): pass"
    with subprocess.Popen([sys.executable, "-c", script], stdin=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:

        def feed(traffic):
            looks.append(traffic)
            if len(looks) <= 10:
                process.stdin.write(bytes(1 << 20))

        monkeypatch.setattr(time_limit, "GRACE", 0.1)
        with time_limit.TimeLimit(process, math.inf, 180, feed) as limit:
            process.wait()
    assert limit.problem == "it made no progress for 180 s" and len(looks) > 12
