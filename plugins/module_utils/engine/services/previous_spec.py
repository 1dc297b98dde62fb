# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a temporary change out of the spec that `docker service rollback` returns to."""

from __future__ import annotations

from ..client import Engine
from .placement import is_active


def forget_previous_spec(engine: Engine, service_id: str, *, attempted: str) -> None:
    """Overwrite the previous spec of a service by writing the current one again, unless a task of it is waiting for a node.

    The scheduler never looks at a pending task again once its service has a newer spec version, and a write that changes
    nothing does not replace that task (moby/swarmkit manager/scheduler/scheduler.go, noSuitableNode()).
    """
    if all(task.node_id for task in engine.tasks(service_id=service_id) if is_active(task)):
        engine.update_service(service_id, dict, attempted=attempted)
