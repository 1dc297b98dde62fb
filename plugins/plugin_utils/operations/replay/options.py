# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/replay/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class ReplayOptions:
    only: list[str] = dataclasses.field(default_factory=list)
    except_: list[str] = dataclasses.field(default_factory=list)
    start: bool = False
    nodes: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    confirmed: bool = False
