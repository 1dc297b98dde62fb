# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_recover."""

from __future__ import annotations

import dataclasses
import typing as t

from ..encoding import OMIT_NONE
from .backup_info import RaftMemberInfo, UncommittedChange
from .forced_cluster import Difference, Peer
from .manifest import SwarmObjects
from .steps import Step

RecoveryOutcome = t.Literal["has_quorum", "recoverable", "quorum_returned", "recovered"]


@dataclasses.dataclass(frozen=True)
class ManagerIdentity:
    """This manager according to its state directory. A failure returns it too."""

    cluster_id: str | None
    node_id: str | None
    address: str
    autolock: bool
    managers: list[RaftMemberInfo]


@dataclasses.dataclass(frozen=True)
class RecoverResult(ManagerIdentity):
    changed: bool
    outcome: RecoveryOutcome
    steps: list[Step]
    moved_from: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    impact: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    staying: dict[str, str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    peers: list[Peer] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    dropped: list[UncommittedChange] | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(frozen=True)
class CompletedRecovery(RecoverResult):
    """The result once the engine was restarted. It has no inventory if the quorum returned meanwhile."""

    quarantine: str | None = None
    inventory: SwarmObjects | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    difference: Difference | None = dataclasses.field(default=None, metadata=OMIT_NONE)
