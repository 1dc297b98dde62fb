# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_escrow_mirror."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE
from .escrow import EscrowEntry


@dataclasses.dataclass
class EscrowMirrorResult:
    due: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: whether this host must write the store
    entries: list[EscrowEntry] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    unsaved: list[EscrowEntry] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
