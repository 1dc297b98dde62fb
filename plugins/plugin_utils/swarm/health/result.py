# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable health_result and the statistic quorate_health. Field names are public."""

import collections
import dataclasses

from ....module_utils import say
from ....module_utils.encoding import OMIT_NONE
from ....module_utils.engine.model import Node
from ....module_utils.engine.quorum import QuorumHealth
from ....module_utils.engine.releases import Profile
from ....module_utils.results.backup_info import ArchiveInfo
from ....module_utils.results.escrow import EscrowEntry
from ....module_utils.results.info import ServiceInfo
from ...stores.metrics.metrics_places import ReportWithMetrics
from ...stores.points.point.readiness import Readiness
from .finding import Finding


@dataclasses.dataclass(frozen=True)
class NodeHealth:
    """A manager of the swarm, or another node whose host was queried. Unknown values are None."""

    node_id: str
    host: str  #: empty if the node is not a host of the play
    hostname: str
    state: str | None  #: as HostInfo.state
    is_manager: bool
    reachable: bool
    leader: bool
    availability: str | None
    zone: str | None
    engine_version: str | None
    state_size: int | None
    certificate_expires: str | None
    free: int | None
    snapshot_size: int | None
    raft_index: int | None

    @property
    def name(self) -> str:
        return self.host or say.node(self.hostname, self.node_id)

    @property
    def is_silent(self) -> bool:
        return self.state in (None, "unreachable", "failed")


@dataclasses.dataclass(frozen=True)
class NewestArchive:
    path: str
    size: int
    created: str


@dataclasses.dataclass(frozen=True)
class LastBackup:
    time: str
    method: str
    size: int
    point: str  #: ID
    is_point_complete: bool


@dataclasses.dataclass(frozen=True)
class LastVerification:
    time: str
    point: str  #: ID
    result: str  #: `checked`, `restored` or `failed`
    is_only_read: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(frozen=True)
class VolumeHealth:
    """A volume or a bind mount on one node."""

    node_id: str
    hostname: str
    kind: str
    source: str
    services: list[str]
    skipped: str  #: why backup_data leaves it out; empty if it is selected
    is_overlooked: bool  #: whether it is in use and could be backed up, and nobody has decided against that
    backup: LastBackup | None
    verification: LastVerification | None
    is_optional: bool = False  #: whether it is a read-only bind mount, whose lack of a backup is no finding
    since: str = ""  #: when it was created or first filled, or the time of the run if it is empty; empty if unknown

    def __str__(self) -> str:
        return say.text(t"{self.kind} {self.source} on {say.node(self.hostname)}")


@dataclasses.dataclass(frozen=True)
class DataHealth:
    """The backups of a swarm's application data."""

    volumes: list[VolumeHealth]
    newest_point: str  #: ID; empty if there is none
    newest_failures: list[str]  #: what that point lacks
    complete_point: str  #: ID of the newest complete one; empty if there is none
    problem: str  #: why the backups are unknown
    record_problem: str  #: why only the verifications are unknown
    archive_point: str = ""  #: ID of the newest point with a good archive; empty if there is none

    def backup_text(self, volume: VolumeHealth) -> str:
        last = volume.backup
        if last is None:
            return "unknown" if self.problem else "none"
        method = {"pause": "paused copy", "live": "LIVE copy"}.get(last.method, last.method)
        return f"{last.time} ({method}{'' if last.is_point_complete else ', in an incomplete point'})"

    def verification_text(self, volume: VolumeHealth) -> str:
        last = volume.verification
        if last is None:
            return "unknown" if self.problem or self.record_problem else "none"
        result = {"restored": "restored, not checked", "failed": "FAILED"}.get(last.result, last.result)
        if last.is_only_read:
            result = "read, not restored"
        return f"{last.time} ({result}; point {last.point})"


@dataclasses.dataclass(frozen=True)
class StrayHost:
    """A host that belongs to no known swarm."""

    host: str
    state: str
    problem: str  #: empty if that is harmless
    data_root: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: of an engine that answers


@dataclasses.dataclass(frozen=True)
class SwarmSummary:
    """The fields of a swarm that the variable and the statistic share."""

    cluster_id: str
    host: str | None  #: the manager whose view is reported; None without a leader
    hosts: list[str]
    worst: str | None  #: the highest severity of the findings
    findings: list[Finding]
    summary: str
    quorum: QuorumHealth | None
    autolock: bool | None
    root_ca_issued: str | None
    root_ca_expires: str | None
    reaches_back_to: str | None  #: the start of the continuous point-in-time restore window
    newest_archive: NewestArchive | None
    members: list[NodeHealth]
    services_below: int  #: services with fewer tasks than desired
    #: Absent without swarm_data_repository.
    readiness: Readiness | None = dataclasses.field(default=None, kw_only=True, metadata=OMIT_NONE)


@dataclasses.dataclass(frozen=True)
class SwarmHealth(SwarmSummary):
    nodes: list[Node]
    services: list[ServiceInfo]
    profile: Profile
    archives: list[ArchiveInfo]
    unlock_keys: list[EscrowEntry]  #: without the keys themselves
    data: DataHealth | None = None  #: None without swarm_data_repository
    #: By name, the activity of each service that is resting or finished, and so lacks no tasks.
    idle_services: dict[str, str] = dataclasses.field(default_factory=dict)

    @property
    def restore_window(self) -> str:
        """A sentence on the period to which a restore can go back. Empty if unknown."""
        if not self.reaches_back_to or self.newest_archive is None:
            return ""
        return (
            f"A restore can go back to any point in time from {self.reaches_back_to} to {self.newest_archive.created}."
        )


@dataclasses.dataclass(frozen=True)
class SwarmHealthStats(SwarmSummary):
    """The health of a swarm for the statistics, without the long lists."""

    nodes: dict[str, int]  #: count by state
    services: int

    @classmethod
    def of(cls, swarm: SwarmHealth) -> SwarmHealthStats:
        shared = {field.name: getattr(swarm, field.name) for field in dataclasses.fields(SwarmSummary)}
        states = collections.Counter(node.state for node in swarm.nodes)
        return cls(**shared, nodes=dict(states), services=len(swarm.services))


@dataclasses.dataclass(frozen=True)
class HealthStats:
    swarms: list[SwarmHealthStats]
    worst: str | None
    others: list[StrayHost]
    unsettled: list[str]
    lines: list[str]
    failures: list[str]


def hosts_in(swarm: SwarmHealth) -> list[str]:
    """Return the hosts of the play that belong to a swarm."""
    return [member.host for member in swarm.members if member.host]


@dataclasses.dataclass(kw_only=True)
class HealthResult(ReportWithMetrics):
    swarms: list[SwarmHealth]
    others: list[StrayHost]
    worst: str | None  #: the highest severity; None without findings
    unsettled: list[str]  #: why the result may still change by itself
    stats: HealthStats | None = None
    #: By the manager that reads its raft log, the services whose last good state is looked up.
    sick_services: dict[str, list[str]] = dataclasses.field(default_factory=dict)
