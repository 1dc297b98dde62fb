# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/move_data/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class MoveDataOptions:
    move_data: list[str] = dataclasses.field(default_factory=list)
    target: str = ""
    source: str = ""
    bind_mounts: bool = False
    existing: t.Literal["refuse", "set_aside"] = "refuse"
    port: int = 0
    cancel: bool = False
    discard_writes: bool = False
    confirmed: bool = False
