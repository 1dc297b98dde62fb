# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell an engine that hangs from one that is busy, is starting, or waits for an election."""

from __future__ import annotations

import time

from ...errors import Unreachable, Unsettled
from ...module import Host
from ...results.info import CONTAINERD, DOCKERD

#: Seconds without an answer after which an engine hangs. An idle one needs 0.05 s.
HUNG_AFTER = 12.0
#: Seconds from which an answer shows that the engine is busy.
_SLOW = 1.0
_PING_SECONDS = 2.0


def find_hung_process(host: Host, *, timeout: float) -> str | None:
    """Wait for the engine's first answer, and return the process that hangs, if any. Adapts the time limits of host.engine.

    A starting engine accepts connections long before it answers, so only the silence of an active service counts. A
    `timeout` below HUNG_AFTER is too short to tell.
    """
    if timeout < HUNG_AFTER:
        return None
    engine = host.engine
    started = time.monotonic()
    try:
        engine.connect(timeout=HUNG_AFTER)
    except Unreachable:  # survey() reports it
        return None
    except Unsettled:
        if host.daemon.active_for() < HUNG_AFTER:
            return None
        engine.hangs = True
        return CONTAINERD if engine.answers_ping(timeout=_PING_SECONDS) else DOCKERD
    waited = time.monotonic() - started
    if waited > _SLOW and host.daemon.active_for() > waited:
        engine.slack = 2 * waited
    return None
