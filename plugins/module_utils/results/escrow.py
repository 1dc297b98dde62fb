# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_escrow."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE


@dataclasses.dataclass(frozen=True)
class EscrowEntry:
    """One unlock key of one swarm. The key itself is returned only on request."""

    cluster_id: str
    fingerprint: str
    created: str
    retired: str | None  #: since when no manager needs the key; None while one may
    key: str | None = dataclasses.field(default=None, repr=False, metadata=OMIT_NONE)


@dataclasses.dataclass
class EscrowResult:
    entries: list[EscrowEntry] | None  #: None if no escrow is configured
    changed: bool = False
