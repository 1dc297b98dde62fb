# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/move_manager/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class MoveManagerOptions:
    hosts: list[str] = dataclasses.field(default_factory=list)
    confirmed: bool = False
    lost_managers: list[str] = dataclasses.field(default_factory=list)
    former: list[dict[str, t.Any]] = dataclasses.field(default_factory=list)
    worker_timeout: int = 90
