# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make every manager replace the key of its raft store.

A manager does that only when it sees autolock go from off to on (moby/swarmkit manager/deks.go, MaybeUpdateKEK()). It handles
each change of the swarm in turn, so autolock need differ from its usual setting only between two requests.

The entry that switches autolock on has the new unlock key, and stays in the log under the old raft key. So the unlock key
must be rotated once more when every manager has its new raft key.
"""

from __future__ import annotations

import time

from ... import say
from ...engine.client import Engine
from ...engine.model import Cluster
from ...errors import ELECTION_ERRORS, Refused
from ...host.critical import finished_if_killed
from ...wait import wait_for

#: Seconds for which an election may delay the return to the usual setting.
_ELECTION = 60
#: Seconds in which the engine completes a request of a process that was killed.
_IN_FLIGHT = 1
RENEW_AGAIN = say.text("To complete it, run: {}", say.playbook("renew_trust"))


def usual_autolock(cluster: Cluster) -> bool:
    """Whether a swarm is meant to have autolock, even if an interrupted replacement has switched it."""
    return cluster.autolock if cluster.usual_autolock is None else cluster.usual_autolock


def require_usual_autolock(cluster: Cluster, attempted: str) -> None:
    """Refuse while a raft key replacement has switched autolock: a copy of the state would need no key, or one that nobody has."""
    if cluster.usual_autolock is not None:
        cause = f"a running or interrupted replacement of the raft keys has switched autolock {'on' if cluster.autolock else 'off'}"
        raise Refused(attempted, cause, RENEW_AGAIN)


def replace_raft_keys(engine: Engine) -> None:
    """Make all managers replace their raft key by switching autolock from off to on. Its usual setting returns even after a kill."""
    cluster = engine.cluster()
    usual = usual_autolock(cluster)

    def finish() -> None:
        engine.close()  # the connection is that of the dead process
        time.sleep(_IN_FLIGHT)
        _switch_back(engine)

    with finished_if_killed(finish):
        try:
            if cluster.autolock:
                engine.set_autolock(False, usual=usual)
            if not usual:
                engine.set_autolock(True, usual=usual)
        finally:
            _switch_back(engine)


def _switch_back(engine: Engine) -> None:
    def switch() -> bool:
        usual = engine.cluster().usual_autolock
        if usual is not None:
            engine.set_autolock(usual)
        return True

    attempted = "switch autolock back to its usual setting"
    wait_for(switch, bool, attempted=attempted, timeout=_ELECTION, tolerate=ELECTION_ERRORS, remedy=RENEW_AGAIN)
