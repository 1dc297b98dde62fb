# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/schedule/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class ScheduleOptions:
    state: t.Literal["present", "absent"] = "present"
    name: str = "quorate-swarm-backup"
    playbook: str = ""
    inventory: str = ""
    arguments: list[str] = dataclasses.field(default_factory=list)
    environment: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    user: str = "root"
    calendar: str = "*-*-* 02:00:00"
    verification_calendar: str = ""
    on_failure: list[str] = dataclasses.field(default_factory=list)
    method: t.Literal["auto", "systemd", "cron"] = "auto"
    cron: str = "0 2 * * *"
    program: str = "ansible-playbook"
    directory: str = ""
    environment_file: str = ""
    random_delay: int | None = None
    persistent: bool = True
    timeout: int = 14400
    lock_timeout: int = 3600
    lock_inventory: bool | None = None
    trial: bool = True
