# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reminders that every backup would repeat. A recovery point records them, so that the next run knows the new ones."""

from __future__ import annotations

import dataclasses
import hashlib


@dataclasses.dataclass(frozen=True)
class Reminder:
    text: str
    is_known: bool = False  #: whether the previous backup printed it too

    @property
    def fingerprint(self) -> str:
        return hashlib.sha256(self.text.encode(errors="replace")).hexdigest()[:16]


def is_sheet_line(line: str) -> bool:
    """Whether a line says where the recovery sheet is. A failure to write the sheet is a warning instead."""
    return line.startswith("Recovery sheet: ")
