# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_unlock_key_escrow."""

from __future__ import annotations

import dataclasses

from .escrow import EscrowEntry


@dataclasses.dataclass
class UnlockKeyEscrowResult:
    entries: list[EscrowEntry]
    written: list[EscrowEntry]  #: the entries that were added or changed
    changed: bool = False
