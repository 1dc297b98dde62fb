# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_address."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE


@dataclasses.dataclass(frozen=True)
class AddressState:
    """Whether and how an IP address is assigned to a host."""

    address: str
    kind: str
    interface: str | None
    prefix: int | None


@dataclasses.dataclass(frozen=True)
class AddressResult(AddressState):
    changed: bool
    diff: dict[str, AddressState] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
