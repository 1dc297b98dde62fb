# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restored paths that tasks mount read-only, which the plan of a restore passes to the application check."""

import dataclasses


@dataclasses.dataclass(frozen=True)
class ReadPath:
    """A restored path that some tasks of a replicated service mount read-only."""

    service: str
    slots: list[int]
    path: str
    hostnames: list[str]  #: of the hosts that have it
