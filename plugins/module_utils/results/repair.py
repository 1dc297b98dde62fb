# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of swarm_repair and swarm_worker_identity."""

from __future__ import annotations

import dataclasses
import typing as t

from .backup_info import RaftMemberInfo
from .steps import Step

DamageKind = t.Literal[
    "raft_log",
    "snapshot",
    "rolled_back",
    "task_database",
    "network_database",
    "engine_database",
    "state_file",
    "certificate",
    "root_ca",
    "key",
    "engine",
]
#: `none`: nothing is damaged. `in_place`: files are replaced while the engine runs. `restart`: likewise, then the
#: engine restarts. `alone`: a repaired copy is swapped in, and leads the swarm alone. `replicate`: the raft store must
#: be sent again by another manager.
Method = t.Literal["none", "in_place", "restart", "alone", "replicate"]
#: `state`: the state on this disk is beyond repair. `host` and `unlock_key`: the operator can remove the obstacle.
Obstacle = t.Literal["", "state", "host", "unlock_key"]


@dataclasses.dataclass(frozen=True)
class Damage:
    kind: DamageKind
    message: str  #: what is wrong
    repair: str  #: what a repair does about it, in the infinitive; empty if it cannot

    @property
    def is_in_store(self) -> bool:
        """Whether the raft store is unusable, or has lost entries."""
        return self.kind in ("raft_log", "snapshot", "rolled_back", "key", "root_ca")


@dataclasses.dataclass(frozen=True)
class LostChange:
    index: int
    action: str
    kind: str
    name: str


@dataclasses.dataclass(frozen=True)
class Loss:
    """What a repair of the raft store from this disk alone loses."""

    entries: int  #: a lower bound
    may_be_more: bool
    drops_committed: bool
    readable: list[LostChange]  #: without those of tasks
    summary: list[str]


@dataclasses.dataclass(frozen=True)
class LogEnd:
    """The last usable entry of a raft log."""

    term: int
    index: int


@dataclasses.dataclass(frozen=True)
class IdentityRequest:
    """The public evidence of a worker's identity, in base64."""

    public_key: str
    certificate: str


@dataclasses.dataclass(frozen=True)
class RepairResult:
    changed: bool
    method: Method
    role: str  #: empty if the host has no swarm state
    cluster_id: str
    node_id: str
    damage: list[Damage]
    start_hazard: str  #: what a start of the engine would destroy; empty if nothing
    refusal: str  #: why this host cannot be repaired from its own disk; empty if it can
    obstacle: Obstacle  #: the kind of that reason
    clock: float  #: seconds since 1970
    unfinished: bool = False  #: whether an interrupted repair has left something behind
    managers: list[RaftMemberInfo] = dataclasses.field(default_factory=list)  #: this one included
    log_end: LogEnd | None = None
    loss: Loss | None = None
    identity_request: IdentityRequest | None = None
    impact: list[str] = dataclasses.field(default_factory=list)
    staying: dict[str, str] = dataclasses.field(default_factory=dict)
    quarantine: str | None = None
    steps: list[Step] = dataclasses.field(default_factory=list)

    @property
    def has_expired_root_ca(self) -> bool:
        return any(damage.kind == "root_ca" for damage in self.damage)

    @property
    def has_damaged_store(self) -> bool:
        return any(damage.is_in_store for damage in self.damage)


@dataclasses.dataclass(frozen=True)
class WorkerIdentity:
    """What a worker needs to be its old node again. The certificates are PEM in base64."""

    node_id: str
    certificate: str  #: empty in check mode
    root_ca: str
    address: str
    managers: list[RaftMemberInfo]  #: with IP:port


@dataclasses.dataclass(frozen=True)
class WorkerIdentities:
    identities: dict[str, WorkerIdentity]  #: by the name in the request
    refused: dict[str, str]  #: the reason for each refusal, by the name in the request
    changed: bool = False
