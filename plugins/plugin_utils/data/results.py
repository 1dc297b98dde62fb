# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the action swarm_recovery_point."""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.points import Listed


@dataclasses.dataclass(frozen=True)
class StoredPoint:
    point: Point
    removed: list[str]  #: IDs of the points that retention has removed
    retention_problem: str = ""  #: why retention failed
    is_retention_postponed: bool = False  #: whether that is only because another restic was at work
    changed: bool = True


@dataclasses.dataclass(frozen=True)
class ChosenPoint:
    point: Point
    points: list[Listed]  #: all of its swarm, newest first
    archive: str = ""  #: the path of its archive on the controller, if that was requested
    changed: bool = False
