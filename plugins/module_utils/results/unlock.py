# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_unlock."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE


@dataclasses.dataclass(frozen=True)
class QuorumNumbers:
    """Manager counts; None where unknown."""

    managers: int | None = None
    majority: int | None = None
    reachable: int | None = None


@dataclasses.dataclass
class UnlockFacts:
    """The state and key of a manager, which a failed unlock returns too; None where not known yet."""

    state: str | None
    cluster_id: str | None
    quorum: QuorumNumbers
    unlock_key_fingerprint: str | None  #: of the key that unlocks the manager
    kek_version: int | None
    recovered: bool  #: whether that key was recovered from the manager's disk


@dataclasses.dataclass
class UnlockResult(UnlockFacts):
    outcome: str  #: unlocked, unlocked_without_quorum, already_unlocked or locked_again
    stuck: bool  #: whether an unlock that waits for a quorum blocks the engine
    changed: bool = False
    #: True if a recovered key was stored in the escrow. The action plugin adds it.
    escrowed: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)
