# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/verify_backup/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class VerifyBackupOptions:
    newest: int = 0
    level: t.Literal["manifest", "files", "raft", "boot"] = "raft"
    at: str = ""
    data: bool | None = None
    data_select: list[str] = dataclasses.field(default_factory=list)
    read_parts: int | None = None
