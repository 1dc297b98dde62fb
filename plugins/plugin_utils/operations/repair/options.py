# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/repair/meta/argument_specs.yml by make generate."""

import dataclasses


@dataclasses.dataclass(frozen=True)
class RepairOptions:
    confirmed: bool = False
    allow_dropping_committed: bool = False
    lost_managers: list[str] = dataclasses.field(default_factory=list)
    second_host: str = ""
    task_database_limit: int = 512
