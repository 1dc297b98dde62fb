# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove the node entries that interrupted joins leave behind.

A manager creates the entry when it issues the certificate, before the node has registered. If the join ends in between, the
entry has neither a host name nor an address, and stays in state unknown, which blocks backups.
"""

from __future__ import annotations

import typing as t

from ...engine.client import Engine
from ...engine.model import Node
from ...errors import ELECTION_ERRORS, EngineError
from ...wait import watch

#: Seconds that a join in progress gets to register. The engine reports a join as failed after 20 s.
_REGISTRATION_TIMEOUT = 30


def remove_abandoned_joins(engine: Engine, nodes: t.Iterable[Node], *, role: str, check: bool) -> bool:
    """Remove the nodes of this role that do not register in time. Returns whether there were any."""
    suspects = _unregistered(node for node in nodes if node.role == role)
    if not suspects:
        return False
    abandoned: set[str] = watch(
        lambda: suspects & _unregistered(engine.nodes()),
        lambda left: not left,
        first=set(),
        timeout=_REGISTRATION_TIMEOUT,
        tolerate=ELECTION_ERRORS,
    )
    if not check:
        for node_id in sorted(abandoned):
            _remove(engine, node_id)
    return bool(abandoned)


def _unregistered(nodes: t.Iterable[Node]) -> set[str]:
    return {node.id for node in nodes if not (node.hostname or node.address or node.manager)}


def _remove(engine: Engine, node_id: str) -> None:
    try:
        engine.remove_node(node_id, force=True)
    except EngineError as error:
        if error.details.get("status") != 404:  # the task of another joining host was faster
            raise
