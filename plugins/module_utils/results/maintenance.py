# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_maintenance."""

from __future__ import annotations

import dataclasses

from .interruption import Interruption
from .node import DrainSummary


@dataclasses.dataclass(frozen=True)
class MaintenanceResult:
    changed: bool
    drained: DrainSummary | None  #: None when the maintenance ends
    interrupted: list[Interruption]
    since: str | None  #: None if the node was not in maintenance
    engine_version: str
