# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_restore."""

from __future__ import annotations

import dataclasses

from .backup_info import ReachedPoint, ReissuedCertificate
from .forced_cluster import Difference, Peer
from .manifest import Inventory, Manifest
from .steps import Step


@dataclasses.dataclass(frozen=True)
class ArchivedManager:
    id: str
    hostname: str
    address: str


@dataclasses.dataclass(frozen=True)
class RestoreResult:
    """The fields that check mode returns too."""

    changed: bool
    cluster_id: str
    node_id: str
    address: str
    lent: bool  #: whether the address is added to the host temporarily
    autolock: bool
    certificate_reissued: ReissuedCertificate | None
    point: ReachedPoint | None
    revoked_join_tokens: list[str]
    impact: list[str]
    peers: list[Peer]
    managers: list[ArchivedManager]
    manifest: Manifest
    steps: list[Step]


@dataclasses.dataclass(frozen=True)
class CompletedRestore(RestoreResult):
    """The result outside check mode."""

    inventory: Inventory
    difference: Difference
    quarantine: str | None


@dataclasses.dataclass(frozen=True)
class RefusalDetails:
    state: str | None = None  #: of an engine that is already in a swarm


@dataclasses.dataclass(frozen=True)
class RestoreFailure:
    error_details: RefusalDetails = RefusalDetails()
