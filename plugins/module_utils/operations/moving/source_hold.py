# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the tasks of a move on its source during the live copy. If that node failed, Swarm would start them empty elsewhere.

The stop of the services replaces the hold, so only a cancellation has to release it.
"""

from __future__ import annotations

import dataclasses

from ...encoding import Json
from ...engine.client import Engine
from ...engine.services.placement import is_active
from ...engine.services.storage import Policy
from ...workloads.impact import Event, impact_of
from ...workloads.move_record import Move
from ...workloads.overrides.hold_label import Hold
from ...workloads.workload import read_workloads
from ..workloads.hold import NodeHolds, hold, rewrite_held, write_hold


def hold_on_source(engine: Engine, move: Move, *, timeout: float) -> None:
    """Hold the tasks of a move on its source node.

    The plan warns of the services that cannot be held. Tasks that Swarm would not restart are not recorded in the
    node's hold label, because the move starts all tasks anew.
    """
    service_ids = {service.id for service in move.services if service.is_restarted}
    impact = impact_of(read_workloads(engine, Policy()), [move.source], Event.RESTART, service_ids=service_ids)
    effects = []
    for effect in impact.effects:
        if effect.hold:
            move_hold = dataclasses.replace(effect.hold, move=move.id)
            effects.append(dataclasses.replace(effect, hold=move_hold, may_stay_dead=False))
    hold(engine, dataclasses.replace(impact, effects=tuple(effects)), timeout=timeout)


def is_held_for(move: Move, spec: Json) -> bool:
    found = Hold.of(spec.get("Labels"))
    return found is not None and found.move == move.id


def release_from_source(engine: Engine, move: Move, *, answers: bool, timeout: float) -> list[str]:
    """Release the holds of a move.

    Returns the names of the services whose tasks do not run on the source, which keep an ordinary hold.
    """
    held = NodeHolds(engine, move.source)
    own = {key: held.services[key]["Name"] for key, service_hold in held.holds.items() if service_hold.move == move.id}
    is_up = answers and held.node is not None and held.node.state == "ready"
    running = {(task.service_id, task.slot) for task in held.tasks if is_active(task) and task.state == "running"}
    free = {}
    for key, name in own.items():
        if is_up and all((key, slot) in running for slot in held.holds[key].slots):
            free[key] = name
    rewrite_held(engine, free, timeout=timeout)
    for key, name in own.items():
        write_hold(engine, key, name, None if key in free else dataclasses.replace(held.holds[key], move=""))
    return sorted(name for key, name in own.items() if key not in free)
