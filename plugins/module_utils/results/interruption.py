# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The outages that several modules report."""

from __future__ import annotations

import dataclasses


@dataclasses.dataclass(frozen=True)
class Interruption:
    """For how long a service had no running task, or a standalone container was stopped."""

    name: str
    seconds: float
