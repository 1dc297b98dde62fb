# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of swarm_requirements and swarm_route_info."""

from __future__ import annotations

import dataclasses


@dataclasses.dataclass
class RequirementsResult:
    """A host's missing and installed requirements. A failed run returns them too, with the defaults if it had not inspected the host."""

    changed: bool = False
    problems: list[str] = dataclasses.field(default_factory=list)
    packages: list[str] = dataclasses.field(default_factory=list)
    environment: str | None = None
    environment_changed: bool = False
    limitations: list[str] = dataclasses.field(default_factory=list)
    machine: str = ""  #: as uname -m prints it
    restic: str = ""  #: where a given binary was installed
    leftovers: list[str] = dataclasses.field(default_factory=list)  #: the files of killed runs that were deleted


@dataclasses.dataclass(frozen=True)
class RouteResult:
    exists: bool
    changed: bool = False
