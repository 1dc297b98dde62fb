# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans that the phases of a repair return."""

import dataclasses

from ...framework.planning.plan import Plan
from ...framework.planning.swarms import JoinEndpoint
from ...swarm.nodes.node_changes import NodeRef
from ...swarm.nodes.steps import JoinStep
from ...swarm.repair.choice import RepairChoice


@dataclasses.dataclass(frozen=True)
class HostOptions:
    """The options of swarm_repair that depend on the host. Only the inventory's managers are given unlock keys."""

    keys_of: str
    advertise_address: str
    listen_address: str
    data_path_address: str


@dataclasses.dataclass(kw_only=True)
class DiagnosisPlan(Plan):
    hosts: dict[str, HostOptions]


@dataclasses.dataclass(frozen=True)
class Rescue:
    node_id: str  #: of the damaged manager
    shared_volumes: list[str]
    second: str  #: the host that becomes the second manager
    promote: str  #: its node ID if it is a worker
    joining: dict[str, JoinStep]  #: its join step, by host, if it is not a worker
    through: JoinEndpoint


@dataclasses.dataclass(kw_only=True)
class RepairPlan(Plan):
    choice: RepairChoice
    issuer: str = ""  #: the manager that issues the workers' certificates
    requests: list[dict[str, str]] = dataclasses.field(default_factory=list)  #: for swarm_worker_identity
    workers_last: bool = False  #: whether they need the root CA that the repair of the manager extends
    fenced: list[str] = dataclasses.field(default_factory=list)  #: node IDs of the managers that are dropped
    stop: dict[str, int] = dataclasses.field(default_factory=dict)  #: seconds until each starts by itself; 0 for never
    rescue: Rescue | None = None
    temporary_managers: list[NodeRef] = dataclasses.field(default_factory=list)  #: demoted at the end
    demotes_on: str = ""  #: the manager that demotes them
    tidy: list[str] = dataclasses.field(default_factory=list)  #: hosts with leftovers of an interrupted run
    home: str = ""  #: a manager of the swarm once it is repaired
    replicates: bool = False  #: whether there is a rescue, the end of one, or a rejoin
    holds_tasks: bool = False  #: whether the repair of the members may bring the quorum back
    address_warnings: list[str] = dataclasses.field(default_factory=list)  #: repeated in the report
    acts: bool = False  #: whether there is work, outside check mode


@dataclasses.dataclass(frozen=True)
class RepairStats:
    """The statistic quorate_repair."""

    good: bool
    cluster_id: str
    repaired: list[str]
    lost_entries: int
    parked: list[str]


@dataclasses.dataclass(kw_only=True)
class RepairReport(Plan):
    stats: RepairStats
