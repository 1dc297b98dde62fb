# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_backup_info."""

from __future__ import annotations

import dataclasses
import typing as t

from ..encoding import OMIT_NONE, encode
from ..raft.reached_point import AmbiguousRemoval, LogPoint
from .manifest import InventoryItem, Manifest, SwarmObjects
from .steps import Step


@dataclasses.dataclass(frozen=True)
class RaftMemberInfo:
    id: str
    address: str


@dataclasses.dataclass(frozen=True)
class UncommittedChange:
    """A change that a restore loses."""

    action: str
    kind: str
    id: str
    name: str
    version: int


@dataclasses.dataclass(frozen=True)
class ReachedPoint:
    """The point in time that the option `at` selected."""

    index: int
    time: str
    ambiguous: list[AmbiguousRemoval]
    clock_went_back: bool
    summary: list[str]

    @classmethod
    def of(cls, point: LogPoint) -> ReachedPoint:
        return cls(point.index, point.time, list(point.ambiguous), point.clock_went_back, point.summary())


@dataclasses.dataclass(frozen=True)
class ReissuedCertificate:
    expired: str | None  #: when the archived node certificate expired
    expires: str | None  #: when its replacement expires


@dataclasses.dataclass(frozen=True)
class DrillResult:
    """The swarm that a test restore produced."""

    engine_version: str
    cluster_id: str
    node_id: str
    address: str
    autolock: bool
    key: t.Literal["not_needed", "proven"]
    inventory: SwarmObjects
    difference: dict[str, dict[str, list[InventoryItem]]]  #: by kind, then `missing`, `added` or `older`
    containers: int
    certificate_reissued: ReissuedCertificate | None
    steps: list[Step]


@dataclasses.dataclass(frozen=True)
class ArchivedNodeSpec:
    id: str
    version: int
    hostname: str
    state: str
    availability: str
    labels: dict[str, str]


@dataclasses.dataclass(frozen=True)
class ArchivedSpecs:
    """The node specs, data environments and servers of an archive, which the option `read_specs` adds."""

    nodes: list[ArchivedNodeSpec]
    data_environments: dict[str, dict[str, str]]  #: by service name, see engine/services/data_environment.py
    servers: list[str] = dataclasses.field(default_factory=list)  #: see workloads/archived_servers.py


@dataclasses.dataclass(frozen=True)
class ArchiveInfo:
    """What an inspection has found in one archive. The optional fields are present for good archives, depending on the level."""

    path: str
    size: int
    good: bool
    problem: str | None
    error: str | None
    manifest: Manifest | None  #: None if it is unreadable, and for a hand-made backup below the level `raft`
    unknown: list[str] | None = None
    warnings: list[str] | None = None
    inventory: SwarmObjects | None = None
    managers: list[RaftMemberInfo] | None = None
    uncommitted: list[UncommittedChange] | None = None
    unlock_key_is_current: bool | None = None
    recorded_key_fingerprints: list[str] | None = None
    restorable_until: str | None = None
    point: ReachedPoint | None = None
    specs: ArchivedSpecs | None = None
    boot: DrillResult | None = None

    def to_json(self) -> dict[str, t.Any]:
        """Encode the fields that the level has inspected. From the level `raft` on, a null means that autolock is off."""
        nullable = {"problem", "error", "manifest"}
        if self.inventory is not None:
            nullable.add("unlock_key_is_current")
        values = {field.name: getattr(self, field.name) for field in dataclasses.fields(self)}
        return {key: encode(value) for key, value in values.items() if value is not None or key in nullable}


@dataclasses.dataclass(frozen=True)
class BackupInfo:
    archives: list[ArchiveInfo]  #: newest first
    directory: str | None = None  #: None if one archive was named
    encrypted: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: names, newest first
    changed: bool = False
