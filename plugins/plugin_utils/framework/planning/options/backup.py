# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/backup/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class BackupOptions:
    hosts: list[str] = dataclasses.field(default_factory=list)
    cluster_id: str = ""
    method: t.Literal["auto", "cold", "hot"] = "auto"
    managers_take_traffic: bool = True
    allow_control_plane_outage: bool = False
    keep: t.Any = "auto"
    leader: t.Literal["refuse", "step_down", "stop"] = "step_down"
    settle_timeout: int | None = None
