# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_member."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE
from ..engine.model import Node


@dataclasses.dataclass(frozen=True)
class Membership:
    """A host's state and identity in its swarm."""

    state: str
    node_id: str | None
    cluster_id: str | None
    address: str | None


@dataclasses.dataclass(frozen=True)
class MemberResult(Membership):
    changed: bool
    rejoin_unfinished: bool
    nodes: list[Node] | None
    previous_node_id: str | None
    quarantine: str | None
    diff: dict[str, Membership] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
