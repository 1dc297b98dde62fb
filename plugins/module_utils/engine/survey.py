# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine the state of this engine and its swarm, including all failure states."""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t

from .. import say
from ..errors import Locked, NotAManager, QuorumLost, SwarmError, TimedOut, Unreachable, Unsettled
from ..redaction import redacted
from ..wait import wait_for
from .client import QUICK, Engine
from .model import LocalState, Node
from .quorum import QuorumHealth, quorum_health, settling_reasons

#: Seconds after which a lost quorum has shown itself: calls begun in the first 26 s may hang
#: (docs/development/swarm_behaviour.md, Loss of the quorum).
DECISIVE = 30.0


@dataclasses.dataclass(frozen=True)
class Survey:
    """The state of an engine and its swarm.

    Attributes:
        state: One of model.STATES.
        local: What the engine reports about itself; None when it is down.
        nodes: The node list; empty if unknown.
        health: The quorum; None if unknown.
        error: Why state is not `manager`, as the error that an operation needing a manager would raise.
    """

    state: str
    local: LocalState | None = None
    nodes: tuple[Node, ...] = ()
    health: QuorumHealth | None = None
    error: SwarmError | None = None

    @property
    def this_node(self) -> Node | None:
        """This engine's own entry in the node list."""
        return next((node for node in self.nodes if self.local and node.id == self.local.node_id), None)

    def require_manager(self) -> None:
        """Raise an error unless this engine is a manager with a leader."""
        if self.error is not None:
            raise self.error


def survey(
    engine: Engine, *, timeout: float = DECISIVE, settled: bool = False, awaited: t.Container[str] = ()
) -> Survey:
    """Determine the state of an engine and its swarm, waiting for transient states to pass. A lost quorum is never "not a manager".

    An election looks like a lost quorum: the engine hangs, or says that there is no leader, after a power cut of all
    managers for 25 s and more although two of three are up again. The quorum therefore counts as lost only if no
    leader appears within the timeout.

    Args:
        engine: The engine of this host.
        timeout: Seconds to wait for a stable state.
        settled: Whether to wait, in the same time, until no node is in state unknown (docs/development/swarm_behaviour.md, Change
            of leader).
        awaited: IDs of nodes to wait for as well, until they are ready, and reachable where they are managers by their
            role.

    Raises:
        SwarmError: only for what says nothing about the swarm: a missing or broken library, no permission, a TLS error.
    """
    attempted = "determine the state of this engine's swarm"
    remedy = "Run again; if the problem persists, restart the engine of this host"
    last = Survey("unsettled", error=Unsettled(attempted, f"timed out after {timeout:g} s: its engine hangs", remedy))
    end = time.monotonic() + timeout

    def probe() -> Survey:
        nonlocal last
        # The last probe starts in the last second, when the engine is least likely to still hang.
        last = _probe(engine, timeout=max(1.0, min(QUICK, end - time.monotonic() - 1)))
        return last

    def is_stable(found: Survey) -> bool:
        return (
            found.state not in ("pending", "quorum_lost", "unsettled")
            and not (settled and any(settling_reasons(found.nodes)))
            and all(node.is_back for node in found.nodes if node.id in awaited)
        )

    with contextlib.suppress(TimedOut):
        wait_for(probe, is_stable, attempted=attempted, timeout=timeout, tolerate=(Unsettled,))
    return last


def _probe(engine: Engine, *, timeout: float) -> Survey:
    """Determine the current state of an engine and its swarm, without waiting. Raises Unsettled if the engine hangs."""
    try:
        local = engine.local_state(timeout=timeout)
    except Unreachable as error:
        if error.details.get("tls"):  # something answers there, so the engine may well be running
            raise
        return Survey("daemon_down", error=error)
    if local.state != "manager":
        return Survey(local.state, local=local, error=_manager_error(local))
    try:
        nodes = tuple(engine.nodes(timeout=timeout))
    except (QuorumLost, Locked, NotAManager) as error:
        return Survey("worker" if isinstance(error, NotAManager) else error.kind, local=local, error=error)
    health = quorum_health(nodes)
    if health.leader is not None and health.reachable >= health.majority:
        return Survey("manager", local, nodes, health)
    # The leader of a quorum that was lost seconds ago still answers every read.
    numbers = f"{health.reachable} of {health.managers} managers are reachable, {health.majority} are needed"
    return Survey("quorum_lost", local, nodes, health, QuorumLost("use this manager", f"the quorum is lost: {numbers}"))


def _manager_error(local: LocalState) -> SwarmError:
    attempted = say.text("use the engine of {} as a manager", say.node(local.hostname))
    detail = say.text(" ({})", say.quoted(redacted(local.error))) if local.error else ""
    if local.state == "locked":
        return Locked(attempted)
    if local.state == "quorum_lost":
        return QuorumLost(attempted)
    if local.state == "unsettled":
        return Unsettled(attempted, Unsettled.cause + detail)
    if local.state == "pending":
        return Unsettled(attempted, "it is still joining its swarm" + detail, "Wait, then run again")
    if local.state == "error":
        return NotAManager(attempted, "its swarm is in state error" + detail, "See the journal of the engine")
    return NotAManager(attempted, "it is in no swarm" if local.state == "inactive" else "it is a worker")


def wait_until_settled(engine: Engine, *, timeout: float, option: str = "wait_timeout") -> tuple[Node, ...]:
    """Wait until there is a leader, a reachable majority, and no node in state unknown, and return the nodes.

    `option` names the source of the timeout in the error.

    Raises:
        SwarmError: Why there is no quorum, or Unsettled, with the nodes that are unknown.
    """
    found = survey(engine, timeout=timeout, settled=True)
    found.require_manager()
    for reason in settling_reasons(found.nodes):
        remedy = "Start the engines of these nodes or remove the nodes, or increase " + say.option(option)
        raise Unsettled("wait for the swarm to settle", f"timed out after {timeout:g} s: " + reason.message, remedy)
    return found.nodes
