# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/backup_data/meta/argument_specs.yml by make generate."""

import dataclasses


@dataclasses.dataclass(frozen=True)
class BackupDataOptions:
    pause_limit: int = 60
    time_limit: int = 0
    full_copy: bool = False
    reread_days: int = 30
    give_up: list[str] = dataclasses.field(default_factory=list)
    kept_copy_days: int = 90
