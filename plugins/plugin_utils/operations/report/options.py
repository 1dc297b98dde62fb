# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/report/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class ReportOptions:
    directory: str = ""
    host: str = "localhost"
    names: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    title: str = "Docker Swarm"
    archives: int = 10
