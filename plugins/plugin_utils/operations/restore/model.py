# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans that the phases of a restore return."""

import dataclasses
import typing as t

from ....module_utils.encoding import OMIT_NONE, Json
from ....module_utils.engine.services.host_storage import HostStorage
from ....module_utils.results.backup_info import ArchiveInfo, ReachedPoint
from ....module_utils.state.network_settings import NetworkSettings
from ....module_utils.workloads.node_settings import NodeSettings
from ...framework.planning.plan import Plan
from ...stores.archives.archive_search import ArchiveSource, PlaceListing
from ...stores.points.restore.lost_swarm import DataPlan
from ...swarm.recovery.joins import Role
from .late_data import LateData
from .options import RestoreOptions

#: Stands for the ID of a swarm where all keys of the escrow are tried.
ANY = "any"


@dataclasses.dataclass(frozen=True)
class Restoration:
    """Which archive is restored on which host, and how."""

    host: str
    archive: ArchiveInfo
    archive_name: str  #: as the operator named it, with "latest" resolved
    options: RestoreOptions


@dataclasses.dataclass(kw_only=True)
class BackupSearch(Plan):
    """The places in which a restore that names no archive looks for backups."""

    wanted: ArchiveSource
    managers: list[str]  #: those whose backup directories are listed
    reader: str  #: the host that lists the other places


@dataclasses.dataclass(kw_only=True)
class RestoreSource(Plan):
    """The archive or recovery point that a restore reads."""

    swarms: list[str]  #: the cluster IDs that it may have; empty for any
    has_point: bool = False  #: whether it is a recovery point
    reader: str = ""  #: the host that fetches the archive to the controller, if only its manifest tells restore_host
    listings: list[PlaceListing] = dataclasses.field(default_factory=list)  #: for a point, the archives beside it
    was_searched: bool = False  #: whether the run has chosen it. Only then are the following set
    archive: ArchiveSource | None = None
    options: dict[str, str] = dataclasses.field(default_factory=dict)  #: the variables that lead to the point
    notes: list[str] = dataclasses.field(default_factory=list)  #: lines for the plan


@dataclasses.dataclass(kw_only=True)
class RestoreRequest(Plan):
    """The validated options, as the tasks need them."""

    host: str
    level: t.Literal["manifest", "raft"] = "manifest"  #: how deeply the archive is read
    keys_of: str = ""  #: the swarm whose escrowed keys are tried for that
    read_specs: bool = False  #: whether the plan needs the specs of the archive's nodes and services
    expect: list[Json]  #: swarm_expect
    tries: int  #: how often the expectations are polled
    network: NetworkSettings  #: what the inventory gives the host
    recovery_point: str = ""  #: its ID
    first: list[str] = dataclasses.field(default_factory=list)  #: the services whose data goes first
    storage: list[HostStorage] = dataclasses.field(default_factory=list)  #: what the hosts have now


@dataclasses.dataclass(kw_only=True)
class ArchiveComparison(Plan):
    """How the hosts compare with the archive: what they already run, which nodes they replace, and which data they get."""

    cluster_id: str = ANY  #: of the archive
    verify: bool = True  #: false if the host already runs the archived swarm
    namesake: str = ""  #: without a map of nodes, another host that has the name of the archived manager
    is_restored: bool = False  #: whether the host has recorded that its state comes from this very archive
    unlock: bool = False  #: whether the host is locked, and an earlier run may have restored it
    tidy: bool = False  #: whether to clean up after an earlier run
    preview: bool = False  #: whether the plan needs to know what bringing the other nodes back would change
    check_point: bool = False  #: whether to compare the running swarm with restore_at before a plan that ends the run
    successors: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: the nodes that each host replaces
    left_out: list[str] = dataclasses.field(default_factory=list)  #: IDs of the nodes that the user maps to no host
    hostnames: dict[str, str] = dataclasses.field(default_factory=dict)  #: their new host names, by node ID
    merged: dict[str, NodeSettings] = dataclasses.field(default_factory=dict)  #: for hosts that replace several
    joins: dict[str, Role] = dataclasses.field(default_factory=dict)  #: the hosts that will join
    strangers: list[str] = dataclasses.field(default_factory=list)  #: warnings of those that replace no node
    engine_warnings: list[str] = dataclasses.field(default_factory=list)  #: for the plan, and again for the report
    lost_nodes: list[str] = dataclasses.field(default_factory=list)  #: IDs of the nodes that cannot come back
    data: DataPlan = dataclasses.field(default_factory=DataPlan)
    storage: list[HostStorage] = dataclasses.field(default_factory=list)  #: what the hosts will have with that data


@dataclasses.dataclass(kw_only=True)
class RestorePlan(Plan):
    cluster_id: str
    through: str  #: the manager that the other nodes join; empty if check mode leaves it unrestored
    restore: bool = False  #: whether the archive is applied now
    restore_data: bool = False  #: whether data is restored before that
    unstartable: list[str] = dataclasses.field(default_factory=list)  #: see Expected
    late: LateData = dataclasses.field(default_factory=LateData)  #: the part of it for which the swarm does not wait
    tidy: bool  #: whether to clean up after an earlier run
    check_point: bool = False  #: whether to compare the running swarm with restore_at
    rotate: dict[str, str | list[str]]  #: the unlock key to replace, in the form of rotate_unlock_key_only
    #: Fingerprints of unlock keys that an earlier run may have restored in place of the manifest's.
    other_keys: list[str] = dataclasses.field(default_factory=list)
    trust: list[str] = dataclasses.field(default_factory=list)  #: warnings of revoked credentials, for the report
    removed_nodes: dict[str, str] = dataclasses.field(default_factory=dict)  #: the names of those to remove, by ID
    replaced_nodes: list[str] = dataclasses.field(default_factory=list)  #: IDs of those that only lose certificates
    newer_archive: str = ""  #: the warning of an archive that is newer than the recovery point, for the report


@dataclasses.dataclass(frozen=True)
class RestoreStats:
    """The statistic quorate_restore."""

    good: bool
    parked: list[str]
    restored: bool
    cluster_id: str
    host: str
    archive: str
    point: ReachedPoint | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    recovery_point: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(kw_only=True)
class RestoreReport(Plan):
    stats: RestoreStats | None = None
    rotate: bool  #: whether the unlock key is rotated next
