# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/bring_back/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class BringBackOptions:
    bring_back: list[str] = dataclasses.field(default_factory=list)
    at: t.Any = ""
    stop: list[str] = dataclasses.field(default_factory=list)
    allow_older_image: bool = False
    allow_other_swarm: bool = False
    confirmed: bool = False
