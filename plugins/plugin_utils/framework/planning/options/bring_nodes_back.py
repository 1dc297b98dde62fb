# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/bring_nodes_back/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class BringNodesBackOptions:
    host: str = ""
    join: bool = True
    send_back: list[str] = dataclasses.field(default_factory=list)
    worker_timeout: int = 90
    return_timeout: int = 120
    skip_start: list[str] = dataclasses.field(default_factory=list)
    before: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    known: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    lost_managers: list[str] = dataclasses.field(default_factory=list)
    successors: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    settings: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    former: list[dict[str, t.Any]] = dataclasses.field(default_factory=list)
