# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/maintain/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class MaintainOptions:
    engine_version: str = ""
    packages: t.Literal["engine", "all"] = "engine"
    reboot: t.Literal["never", "needed", "always"] = "needed"
    tasks: str = ""
    handlers: str = ""
    workers_at_a_time: str = "1"
    pause_after: int = 0
    minutes: int = 0
    allow_outage: bool = False
    rebalance: bool = False
    confirmed: bool = False
