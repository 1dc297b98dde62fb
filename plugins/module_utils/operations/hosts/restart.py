# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restart an engine safely, and heal a manager that its swarm lists as down after a restart.

The leader marks a registering node ready, waits until that is committed, and only then replaces the node's previous
session (moby/swarmkit manager/dispatcher/dispatcher.go, register()). If the heartbeat timer of that session fires in
between, the node is marked down although its new session works. Heartbeats never change the status; only another session
does, and the Engine API has no request that opens one. A second restart does, with any number of managers. It interrupts
no task, because a node that is down has none.
"""

from __future__ import annotations

import typing as t

from ...engine.model import Node
from ...engine.quorum import quorum_health, stop_reasons
from ...engine.survey import DECISIVE, Survey, survey
from ...errors import Refused, TimedOut
from ...file_names import NODE_KEY
from ...host.critical import uninterrupted
from ...module import Host
from ...state import node_keys
from ...state.kept_key import read_key_file
from ...wait import watch
from .engine_service import require_engine_service
from .standalone import remember_containers
from .startable import require_startable

#: Seconds after which a connected node that is down will stay so. An agent notices a lost session at its next heartbeat
#: (5 s), and opens another within 8 s (moby/swarmkit agent/agent.go, maxSessionFailureBackoff).
STUCK_AFTER = 15
#: Seconds for which `ready` must last. The leader writes the wrong status in its next batch, 0.1 s later.
_READY_FOR = 1.0
#: The second restart can lose the same race.
_RESTARTS = 2
_ATTEMPTED = "restart this manager, which the swarm lists as down although it is connected"


def restart_engine(
    host: Host, *, unlock_key: str = "", timeout: float = DECISIVE, while_stopped: t.Callable[[], None] = lambda: None
) -> None:
    """Stop and start the engine under the dead man's switch, and release the lock of the host.

    The caller has checked that the engine can start, and calls start_containers() afterwards.
    """
    host.daemon.claim()
    require_engine_service(host)
    remember_containers(host)
    with uninterrupted():
        host.daemon.arm(seconds=host.params["dead_man_timeout"])
        try:
            host.daemon.stop()
            while_stopped()
        finally:
            host.start_engine(timeout=timeout, unlock_key=unlock_key)
            host.daemon.start_later(0)
        host.daemon.release()


def heal_down_node(host: Host, *, timeout: float = DECISIVE) -> bool:
    """Restart and unlock this manager if it stays down after a start. Returns whether that was necessary.

    Call it after the unlock and Daemon.release(), and before start_containers(). It does nothing on a node that cannot
    read its own status: a worker, or a manager that is locked or has no quorum after `timeout` seconds.

    Raises:
        Refused: The node is down, and a restart is not safe.
        TimedOut: The node is still down after the restarts.
    """
    restarts = 0
    while _stays_down(host, timeout):
        if restarts == _RESTARTS:
            cause = f"the swarm still lists it as down after {restarts} more restarts"
            raise TimedOut("get this manager ready", cause, host.daemon.see_journal + ", here and on the leader")
        _require_quorum(host.engine.nodes(), host.engine.local_state().node_id)
        require_startable(host, attempted=_ATTEMPTED)
        unlock_key = _proven_unlock_key(host)
        if host.check:
            return True
        restart_engine(host, unlock_key=unlock_key, timeout=max(timeout, DECISIVE))
        host.warn("The swarm listed this manager as down although it was connected, so its engine was restarted.")
        restarts += 1
    return restarts > 0


def _stays_down(host: Host, timeout: float) -> bool:
    def look() -> Survey:
        return survey(host.engine, timeout=timeout)

    def is_down(found: Survey) -> bool:
        return found.state == "manager" and found.this_node is not None and found.this_node.state == "down"

    found = look()  # the state is pending until the agent has registered
    if found.state != "manager":
        return False
    found = watch(look, is_down, first=found, timeout=_READY_FOR)
    return is_down(found) and is_down(watch(look, lambda seen: not is_down(seen), first=found, timeout=STUCK_AFTER))


def _require_quorum(nodes: list[Node], node_id: str) -> None:
    """Refuse a restart that costs the quorum. With one or two managers every restart does, as the previous one did."""
    if quorum_health(nodes).managers > 2:
        for reason in stop_reasons(nodes, [node_id]):
            raise Refused(_ATTEMPTED, reason.message, reason.remedy)


def _proven_unlock_key(host: Host) -> str:
    """Return the swarm's unlock key; empty without autolock. Raises WrongKey if it would not unlock this manager."""
    unlock_key = host.engine.unlock_key()
    if unlock_key:
        host.hide(unlock_key)
    node_key = node_keys.parse_node_key(read_key_file(host.state.path / NODE_KEY))
    node_keys.fitting_key(
        node_key, node_keys.parse_unlock_keys([unlock_key] if unlock_key else []), attempted=_ATTEMPTED
    )
    return unlock_key
