# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run one step of a move on its source or its target, under the data lock."""

from __future__ import annotations

import dataclasses
import typing as t

from ...data.volumes.lock import hold_data_lock
from ...errors import Refused
from ...module import Host
from ...results.data_move import DataMoveResult
from ...transfer.session import Session
from ...workloads.move_record import Move
from .inspection import inspect
from .source import MoveSource
from .target import MoveTarget

_Step = t.Callable[[t.Any], DataMoveResult]
_ON_SOURCE: dict[str, _Step] = {
    "offered": MoveSource.offer,
    "vacated": MoveSource.vacate,
    "reinstated": MoveSource.reinstate,
    "cleaned": MoveSource.clean_up,
}
_ON_TARGET: dict[str, _Step] = {
    "prepared": MoveTarget.prepare,
    "connected": MoveTarget.connect,
    "copied": MoveTarget.copy,
    "verified": MoveTarget.verify,
    "placed": MoveTarget.move_into_place,
    "withdrawn": MoveTarget.withdraw,
    "cleaned": MoveTarget.clean_up,
}
#: These need no engine.
_ON_SESSION = {"reserved": Session.require_open, "closed": Session.close}


def take_step(host: Host) -> DataMoveResult:
    state = host.params["state"]
    if state == "inspected":
        lost = MoveSource(host, Move.parse(host.params["move"])).lost() if host.params["move"] else []
        return dataclasses.replace(inspect(host), lost=lost)
    move = Move.parse(host.params["move"])
    with hold_data_lock(host.params["run"], reserve=state not in ("closed", "cleaned"), check=host.check):
        step = _step(host, move, state)
        return DataMoveResult() if host.check else step() or DataMoveResult(changed=state == "closed")


def _step(host: Host, move: Move, state: str) -> t.Callable[[], DataMoveResult | None]:
    if state in _ON_SESSION:
        return lambda: _ON_SESSION[state](Session())
    node_id = host.engine.local_state().node_id
    if node_id == move.source and state in _ON_SOURCE:
        return lambda: _ON_SOURCE[state](MoveSource(host, move))
    if node_id == move.target and state in _ON_TARGET:
        return lambda: _ON_TARGET[state](MoveTarget(host, move))
    cause = f"this host is not the node for the state {state}"
    raise Refused(
        f"move {move.names}", cause, "Check that its engine is an unlocked member of the swarm, and run again"
    )
