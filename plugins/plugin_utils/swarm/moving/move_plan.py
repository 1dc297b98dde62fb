# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of move_data, as the operations that include it read it."""

import dataclasses

from ....module_utils.workloads.workload import Workloads
from ...framework.planning.plan import Plan
from ...stores.points.runs import Run
from .steps import MoveStep


@dataclasses.dataclass(kw_only=True)
class MovePlan(Plan):
    cluster_id: str
    run: Run
    moves: list[MoveStep] = dataclasses.field(default_factory=list)
    reminders: list[str] = dataclasses.field(default_factory=list)  #: lines that the report repeats

    def without_moved(self, workloads: Workloads) -> Workloads:
        """Return the workloads without the moved services, as a drain after these moves will find them."""
        moved = {service.id for step in self.moves for service in step.move.services}
        return dataclasses.replace(
            workloads, services=[service for service in workloads.services if service["ID"] not in moved]
        )
