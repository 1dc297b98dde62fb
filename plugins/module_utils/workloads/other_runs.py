# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse to stop or remove a node while the labels of a swarm show that another run needs it. Pure."""

from __future__ import annotations

import typing as t

from ..encoding import Json
from ..engine.model import Node
from ..errors import Refused
from ..moment import moment, seconds_of
from .move_record import FINISH_MOVE, is_being_moved
from .node_rules import MaintenanceRecord
from .overrides.placing_label import recorded_slots
from .overrides.restoring_label import being_restored, excluded_nodes, restored_point

#: Seconds after which a label is taken for that of an interrupted run.
_ABANDONED = 3600


def restore_in_progress(attempted: str, services: t.Iterable[Json]) -> Refused | None:
    """The refusal if restore_data or move_data has stopped any of these services."""
    services = list(services)
    if names := being_restored(each for each in services if is_being_moved(each["Spec"])):
        remedy = f"Run again when that run has ended. If it was interrupted: {FINISH_MOVE}"
        return Refused(attempted, f"move_data has stopped {', '.join(names)}", remedy, services=names)
    names = being_restored(services)
    if not names:
        return None
    remedy = "Run again when that run has ended. If it was interrupted, run it again, or with restore_data_cancel=true"
    return Refused(attempted, f"restore_data is replacing the data of {', '.join(names)}", remedy, services=names)


def require_no_restore_on(attempted: str, services: t.Iterable[Json], node_ids: t.Collection[str]) -> None:
    """Refuse to take away a node on which a restore will start a task again. Until then, no task shows that need."""
    restored = (each for each in services if restored_point(each["Spec"]))
    needing = [
        each
        for each in restored
        if any(key in node_ids for key in (*recorded_slots(each["Spec"]).values(), *excluded_nodes(each["Spec"])))
    ]
    refusal = restore_in_progress(attempted, needing)
    if refusal:
        raise refusal


def run_in_progress(attempted: str, nodes: t.Iterable[Node], services: t.Iterable[Json], now: float) -> Refused | None:
    """The refusal to stop a manager while maintain works on one, or restore_data has stopped a service. Pure."""
    for node in nodes:
        absence = MaintenanceRecord.of(node.labels)
        if absence and absence.role == "manager" and now - moment(absence.since) < _ABANDONED:
            cause = f"maintain has had the manager {node.name} out of service since {absence.since}"
            remedy = "Run again when that run has ended. If it was interrupted, run quorate.swarm.maintain again first"
            return Refused(attempted, cause, remedy, nodes=[node.name])
    recent = (each for each in services if "UpdatedAt" not in each or now - seconds_of(each["UpdatedAt"]) < _ABANDONED)
    return restore_in_progress(attempted, recent)
