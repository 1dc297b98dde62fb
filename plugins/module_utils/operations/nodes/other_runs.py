# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the stop of an engine from overlapping with what another run does to the swarm."""

from __future__ import annotations

import time
import typing as t

from ...engine.client import Engine
from ...engine.model import Json, Node
from ...engine.restoring_label import being_restored, excluded_nodes, restored_point
from ...errors import Refused
from ...moment import moment
from ..workloads.outage import seconds_of
from ..workloads.place import recorded_slots
from .rules import Absence

#: Seconds after which a label is taken for that of an interrupted run.
_ABANDONED = 3600
#: Seconds from a run's last write to a manager's node until the swarm lists that manager as unreachable.
_STOP_SHOWS_IN = 5


def restore_in_progress(attempted: str, services: t.Iterable[Json]) -> Refused | None:
    """The refusal if restore_data has stopped any of these services."""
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
        absence = Absence.of(node.labels)
        if absence and absence.role == "manager" and now - moment(absence.since) < _ABANDONED:
            cause = f"maintain has had the manager {node.name} out of service since {absence.since}"
            remedy = "Run again when that run has ended. If it was interrupted, run quorate.swarm.maintain again first"
            return Refused(attempted, cause, remedy, nodes=[node.name])
    recent = (each for each in services if "UpdatedAt" not in each or now - seconds_of(each["UpdatedAt"]) < _ABANDONED)
    return restore_in_progress(attempted, recent)


def wait_for_earlier_stop(engine: Engine, node_id: str) -> None:
    """Wait until a manager that another run is about to stop shows as unreachable. The caller checks the quorum next.

    Every run writes to the node of a manager directly before it stops that manager, and then calls this. The raft log orders
    these writes, so of two runs, only the later one waits.
    """
    entries = {each["ID"]: each for each in engine.node_objects() if each.get("ManagerStatus") and "UpdatedAt" in each}
    own = entries.get(node_id)
    if own is None:
        return
    earlier = [each for each in entries.values() if each["Version"]["Index"] < own["Version"]["Index"]]
    ages = [seconds_of(own["UpdatedAt"]) - seconds_of(each["UpdatedAt"]) for each in earlier]
    if ages and min(ages) < _STOP_SHOWS_IN:
        time.sleep(_STOP_SHOWS_IN - max(0, min(ages)))
