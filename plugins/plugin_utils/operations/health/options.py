# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/health/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class HealthOptions:
    fault_tolerance: int | None = None
    managers_drained: bool = False
    certificate_days: float = 14
    root_ca_days: float = 90
    trust_days: float = 0
    free_space: int = 1073741824
    snapshot_size: int = 268435456
    clock_skew: float = 10
    backup_level: t.Literal["manifest", "files"] = "manifest"
    backup_hours: float | None = None
    data_hours: float = 26
    archives_on: str = ""
    fail_on: t.Literal["error", "warning", "never"] = "error"
    settle_timeout: int = 60
    ask_timeout: int = 60
    remedy: t.Literal["none", "restart", "reboot", "replace"] = "none"
    restart_hosts: list[str] = dataclasses.field(default_factory=list)
    confirmed: bool = False
    reboot_command: str = ""
