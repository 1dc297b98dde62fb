# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find other runs in the labels of a swarm, and refuse what overlaps.py forbids beside them. Pure."""

from __future__ import annotations

import typing as t

from .. import say
from ..encoding import Json
from ..engine.model import Node
from ..errors import Refused
from ..moment import moment, seconds_of
from .move_record import FINISH_MOVE, Move, is_being_moved
from .node_rules import IN_MAINTENANCE, MaintenanceRecord
from .overlaps import Ongoing, Operation, is_refused
from .overrides.placing_label import recorded_slots
from .overrides.restoring_label import being_restored, excluded_nodes, restored_point

_FINISH_MAINTENANCE = "Run again when that run has ended. If it was interrupted, run quorate.swarm.maintain again first"


def restore_in_progress(attempted: str, services: t.Iterable[Json]) -> Refused | None:
    """Return the refusal to maintain a node while restore_data or move_data has stopped a service."""
    return _stopped_services(attempted, services) if is_refused(Operation.MAINTAIN, Ongoing.STOPPED_SERVICE) else None


def _stopped_services(attempted: str, services: t.Iterable[Json]) -> Refused | None:
    """Return the refusal if restore_data or move_data has stopped any of these services."""
    services = list(services)
    if names := being_restored(service for service in services if is_being_moved(service["Spec"])):
        remedy = say.text("Run again when that run has ended. If it was interrupted: {}", FINISH_MOVE)
        return Refused(attempted, f"move_data has stopped {', '.join(names)}", remedy, services=names)
    names = being_restored(services)
    if not names:
        return None
    cancel = say.literal("restore_data_cancel=true")
    remedy = say.text("Run again when that run has ended. If it was interrupted, run it again, or with {}", cancel)
    return Refused(attempted, f"restore_data is replacing the data of {', '.join(names)}", remedy, services=names)


def require_no_restore_on(attempted: str, services: t.Iterable[Json], node_ids: t.Collection[str]) -> None:
    """Refuse to take away a node on which a restore will start a task again. Until then, no task shows that need."""
    needing = []
    for service in services:
        if not restored_point(service["Spec"]):
            continue
        needed = {*recorded_slots(service["Spec"]).values(), *excluded_nodes(service["Spec"])}
        if is_refused(Operation.VACATE_NODE, Ongoing.STOPPED_SERVICE, shares_node=not needed.isdisjoint(node_ids)):
            needing.append(service)
    if refusal := _stopped_services(attempted, needing):
        raise refusal


def require_no_move(
    operation: Operation,
    attempted: str,
    move: Move | None,
    *,
    node_ids: t.Container[str] = (),
    services: t.Container[str] = (),
) -> None:
    """Refuse to change these nodes, or the services with these names, if the unfinished move needs them."""
    if move is None:
        return
    shares_node = move.source in node_ids or move.target in node_ids
    shares_service = any(service.name in services for service in move.services)
    if is_refused(operation, Ongoing.UNFINISHED_MOVE, shares_node=shares_node, shares_service=shares_service):
        raise Refused(attempted, f"the move of {move.names} has not finished", FINISH_MOVE)


def require_in_service(operation: Operation, attempted: str, nodes: t.Iterable[Node], needed: t.Container[str]) -> None:
    """Refuse while one of the needed node IDs is in maintenance."""
    absent = (node for node in nodes if IN_MAINTENANCE in node.labels)
    names = [node.name for node in absent if is_refused(operation, Ongoing.MAINTENANCE, shares_node=node.id in needed)]
    if names:
        cause = say.text("maintain has taken {} out of service", say.join(", ", names))
        raise Refused(attempted, cause, _FINISH_MAINTENANCE, nodes=names)


def run_in_progress(attempted: str, nodes: t.Iterable[Node], services: t.Iterable[Json], now: float) -> Refused | None:
    """Return the refusal to stop a manager while maintain works on one, or restore_data has stopped a service. Pure."""
    for node in nodes:
        absence = MaintenanceRecord.of(node.labels)
        if absence is None:
            continue
        age = now - moment(absence.since)
        if is_refused(Operation.STOP_MANAGER, Ongoing.MAINTENANCE, is_on_manager=absence.role == "manager", age=age):
            cause = say.text("maintain has had the manager {} out of service since {}", node.name, absence.since)
            return Refused(attempted, cause, _FINISH_MAINTENANCE, nodes=[node.name])
    recent = (service for service in services if _is_recent(service, now))
    return _stopped_services(attempted, recent)


def _is_recent(service: Json, now: float) -> bool:
    """Whether a run that has stopped this service would still count as in progress."""
    age = now - seconds_of(service["UpdatedAt"]) if "UpdatedAt" in service else 0
    return is_refused(Operation.STOP_MANAGER, Ongoing.STOPPED_SERVICE, age=age)
