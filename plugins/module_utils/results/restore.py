# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_restore."""

from __future__ import annotations

import dataclasses

from .backup_info import ReachedPoint, ReissuedCertificate
from .forced_cluster import Difference, Peer
from .manifest import Manifest, SwarmObjects
from .steps import Step


@dataclasses.dataclass(frozen=True)
class ArchivedManager:
    id: str
    hostname: str
    address: str


@dataclasses.dataclass(frozen=True)
class StoredNode:
    """A node of the restored raft store."""

    id: str
    hostname: str
    role: str
    address: str
    data: list[str]  #: the local data that services have on it, in words


@dataclasses.dataclass(frozen=True)
class ArchivedSwarm:
    """Facts about the archived swarm. A refusal returns them too, once the archive was extracted."""

    cluster_id: str
    node_id: str
    address: str
    moved_from: str | None  #: the archived raft address, if the manager gets another one
    peers: list[Peer]
    managers: list[ArchivedManager]


@dataclasses.dataclass(frozen=True)
class RestoreResult(ArchivedSwarm):
    """The result of a restore, with the fields that check mode returns too."""

    changed: bool
    autolock: bool
    certificate_reissued: ReissuedCertificate | None
    point: ReachedPoint | None
    revoked_join_tokens: list[str]
    nodes: list[StoredNode]
    incomplete_services: list[str]
    servers: list[str]
    impact: list[str]
    staying: dict[str, str]
    guarded_mounts: dict[str, bool]
    manifest: Manifest
    steps: list[Step]


@dataclasses.dataclass(frozen=True)
class CompletedRestore(RestoreResult):
    """The result of a restore outside check mode."""

    inventory: SwarmObjects
    difference: Difference
    quarantine: str | None


@dataclasses.dataclass(frozen=True)
class RefusalDetails:
    state: str | None = None  #: of an engine that is already in a swarm
    obstacles: list[str] = dataclasses.field(default_factory=list)  #: the messages, if there are several


@dataclasses.dataclass(frozen=True)
class RestoreFailure:
    error_details: RefusalDetails = dataclasses.field(default_factory=RefusalDetails)
    managers: list[ArchivedManager] | None = None  #: set if the result is an ArchivedSwarm too
