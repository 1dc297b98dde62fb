# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until a promotion, a demotion or a removal has taken effect."""

from __future__ import annotations

import contextlib
import typing as t

from ... import say
from ...engine.client import Engine
from ...engine.model import Node
from ...engine.services.storage import Policy
from ...errors import ELECTION_ERRORS, SwarmError, TimedOut
from ...wait import wait_for, watch
from ...workloads import node_rules
from ...workloads.impact import Event, impact_of
from ...workloads.workload import read_workloads
from ..workloads.hold import NodeHolds, hold, release

_MEMBER = ("follower", "leader")
#: Seconds that a promotion normally takes at most. A node that has locked itself is listed as down after ten or more.
_USUAL_PROMOTION = 5.0


def wait_for_role(engine: Engine, node: Node, role: str, *, timeout: float) -> None:
    """Wait until a node's Raft membership matches its role. Raises TimedOut."""
    if role == "manager" and _may_have_locked_itself(engine, node, timeout=min(timeout, _USUAL_PROMOTION)):
        _wait_with_tasks_held(engine, node, timeout=timeout)
    else:
        wait_for_membership(engine, node, _MEMBER if role == "manager" else ("worker",), timeout=timeout)


def wait_for_membership(engine: Engine, node: Node, wanted: t.Container[str], *, timeout: float) -> None:
    """Wait until the node list shows a node with one of the `wanted` memberships, such as `worker` or `absent`. Raises TimedOut."""
    name = say.node(node.hostname) or "that node"
    wait_for(
        lambda: node_rules.membership(engine.nodes(), node.id),
        lambda seen: seen in wanted,
        attempted=say.text("confirm the change of {} in the node list", node.name),
        timeout=timeout,
        tolerate=ELECTION_ERRORS,
        remedy=say.text("Check the engine's journal on {}; the managers must reach it at port 2377", name),
    )


def _may_have_locked_itself(engine: Engine, node: Node, *, timeout: float) -> bool:
    """Whether a promotion in an autolocked swarm is overdue (docs/development/swarm_behaviour.md, Members)."""
    with contextlib.suppress(*ELECTION_ERRORS):  # without a leader, no task moves
        if engine.local_state().autolock:
            seen = watch(
                lambda: node_rules.membership(engine.nodes(), node.id),
                lambda membership: membership in _MEMBER,
                first="",
                timeout=timeout,
                tolerate=ELECTION_ERRORS,
            )
            return seen not in _MEMBER
    return False


def _wait_with_tasks_held(engine: Engine, node: Node, *, timeout: float) -> None:
    """Wait for a promotion, and hold the node's tasks on their local data meanwhile. They stay held if the wait fails."""
    owns_holds = False
    outcome = "Its tasks with local data wait for it"
    try:
        owns_holds = not NodeHolds(engine, node.id).records  # else the caller releases them
        hold(engine, impact_of(read_workloads(engine, Policy()), [node.id], Event.RESTART), timeout=timeout)
    except SwarmError as error:  # the promotion may still succeed
        outcome = say.text("Its tasks may have moved: {}", error)
    try:
        wait_for_membership(engine, node, _MEMBER, timeout=timeout)
    except TimedOut as error:
        error.remedy += ". If that engine is locked, run docker swarm unlock there. " + outcome
        raise
    if owns_holds:
        release(engine, node.id, timeout=timeout, grace=0)
