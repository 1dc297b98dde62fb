# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_join_token_info."""

from __future__ import annotations

import dataclasses


@dataclasses.dataclass(frozen=True)
class JoinTokenResult:
    join_token: str = dataclasses.field(repr=False)
    changed: bool = False
