# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_unlock_key."""

from __future__ import annotations

import dataclasses

from ..encoding import OMIT_NONE
from .escrow import EscrowEntry


@dataclasses.dataclass(frozen=True)
class KeyFile:
    """Which unlock key a manager's key file needs."""

    sealed: bool
    kek_version: int | None
    opened_by: list[str]  #: fingerprints of the keys that decrypt it
    proven: bool  #: only the current key decrypts it; without autolock, it is not encrypted
    raft_key: str | None = None  #: fingerprint of the raft key; None while that is being replaced, or cannot be read


@dataclasses.dataclass
class UnlockKeyFacts:
    """The swarm's autolock setting and key fingerprints, which a failure returns too; None where not known yet."""

    cluster_id: str | None
    node_id: str | None
    autolock: bool | None
    previous_fingerprint: str | None  #: also None if autolock was off
    unlock_key_fingerprint: str | None  #: also None if autolock is off
    unreachable_managers: list[str]


@dataclasses.dataclass
class UnlockKeyResult(UnlockKeyFacts):
    change: str  #: none, enable, disable, rotate or replace_raft_key
    key_file: KeyFile
    changed: bool = False
    unlock_key: str | None = dataclasses.field(default=None, repr=False, metadata=OMIT_NONE)
    #: The swarm's escrow entries before the call. The action plugin adds them.
    escrow: list[EscrowEntry] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
