# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans that the phases of a maintenance run pass to the role's tasks and to each other."""

import dataclasses
import typing as t

from ...framework.planning.plan import Plan

#: The groups of nodes in the order of their maintenance. `begun` are those that an earlier run left unfinished.
TURNS = ("begun", "followers", "leader", "workers")
NEW_TURNS = TURNS[1:]
#: Whether a host is rebooted. With `ask`, it is checked after the upgrade and the custom tasks.
Reboot = t.Literal["yes", "no", "ask"]


@dataclasses.dataclass(frozen=True, kw_only=True)
class MaintenanceStep:
    """The maintenance of one node."""

    id: str
    cluster_id: str
    is_manager: bool
    stays_drained: bool  #: whether it was drained before the maintenance
    locks: bool  #: whether it must be unlocked after a restart
    round: int  #: within its turn; the nodes of one round are maintained in parallel
    together: list[str]  #: the IDs of the nodes that may be in maintenance at the same time
    through: str  #: the manager that drains it
    back_through: str  #: the manager that returns it to service
    witnesses: list[str]  #: the managers that check the applications afterwards
    shared: list[str]  #: its volumes on shared storage
    before: str  #: the current engine version
    engine: str  #: the new engine version; empty if unchanged
    packages: list[str]  #: the packages to install
    engine_packages: list[str]  #: the packages of the new engine
    fetch: list[str]  #: the command that downloads the packages
    reboot: Reboot
    work: str  #: a short description of the work, stored in a node label


@dataclasses.dataclass(kw_only=True)
class MaintainPlan(Plan):
    run: str  #: the start time, which also identifies the run in node labels
    turns: dict[str, dict[str, list[int]]]  #: by turn and host, the rounds up to and including the host's own
    #: Likewise the rounds that a host attends. A manager attends all of its swarm, to check the applications after each.
    attends: dict[str, dict[str, list[int]]] = dataclasses.field(default_factory=lambda: {turn: {} for turn in TURNS})
    nodes: dict[str, MaintenanceStep] = dataclasses.field(default_factory=dict)  #: by host
    postponed: list[str] = dataclasses.field(default_factory=list)  #: the due hosts that wait for the next run
    managers: list[str] = dataclasses.field(default_factory=list)  #: the hosts that list the nodes at the end
    left_out: list[str] = dataclasses.field(default_factory=list)  #: an error for each skipped swarm or host
    swarms: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: the hosts, by cluster ID
    #: The hosts of the swarms in which a node is due that no earlier run has begun.
    fresh: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class Rehearsal:
    """A test restore of a swarm's archive with the new engine."""

    cluster_id: str
    archive: str
    packages: list[str]


@dataclasses.dataclass(kw_only=True)
class RehearsalPlan(Plan):
    steps: dict[str, Rehearsal] = dataclasses.field(default_factory=dict)  #: by the host that has the archive


@dataclasses.dataclass(kw_only=True)
class StartPlan(Plan):
    engine_state: t.Literal["ready", "restarted"]  #: the option `state` of swarm_engine


@dataclasses.dataclass(kw_only=True)
class RoundPlan(Plan):
    hosts: list[str]  #: the hosts whose maintenance may start


@dataclasses.dataclass(kw_only=True)
class InspectionPlan(Plan):
    """The check of the applications after one round."""

    nodes: list[str]  #: the hosts that have just been maintained
    hosts: list[str]  #: these, and the managers of their swarms
    swarms: list[str]  #: their cluster IDs


@dataclasses.dataclass(frozen=True)
class Checked:
    """The verdict of the application check after a round, as the role records it on a maintained host."""

    broken: dict[str, list[str]]  #: the failures, by cluster ID


@dataclasses.dataclass(frozen=True)
class AbandonedNode:
    """A node that is still in maintenance because its host became unreachable."""

    id: str
    name: str


@dataclasses.dataclass(kw_only=True)
class CleanupPlan(Plan):
    #: For one manager per swarm, the nodes to return to service.
    steps: dict[str, list[AbandonedNode]] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(kw_only=True)
class MaintainReport(Plan):
    rebalance: list[str] = dataclasses.field(default_factory=list)  #: the hosts of the swarms to rebalance now
