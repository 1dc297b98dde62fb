# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/restore_data/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class RestoreDataOptions:
    restore_data: list[str] = dataclasses.field(default_factory=list)
    in_place: bool = False
    undo: str = ""
    cancel: bool = False
    give_up: bool = False
    network: bool = False
    nodes: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    confirmed: bool = False
