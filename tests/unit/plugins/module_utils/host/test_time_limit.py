# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import signal
import subprocess

from ansible_collections.quorate.swarm.plugins.module_utils.host import time_limit


def test_a_process_that_ignores_the_interrupt_is_killed(monkeypatch):
    monkeypatch.setattr(time_limit, "GRACE", 0)
    with subprocess.Popen(["sh", "-c", "trap '' INT; echo; exec sleep 60"], stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        with time_limit.TimeLimit(process, 0) as limit:
            assert process.wait() == -signal.SIGKILL
    assert limit.has_expired
