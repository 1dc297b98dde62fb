# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans of roles/swarm/tasks/bring_nodes_back.yml, which later phases and the reports read."""

import dataclasses
import typing as t

from ....module_utils.results.info import RemoteManager
from ...framework.planning.plan import Plan, Play
from ...framework.planning.swarms import JoinEndpoint
from ...framework.planning.timeline import Phase
from ..nodes.node_changes import NodeRef
from ..nodes.steps import HeldNode, JoinStep

ACCEPTS_WRITES = "The swarm accepts writes again."


@dataclasses.dataclass(kw_only=True)
class WakePlan(Plan):
    """The engines to start, the managers to unlock, and what to wait for afterwards."""

    cluster_id: str
    start: dict[str, t.Literal["started", "restarted"]] = dataclasses.field(default_factory=dict)  #: by host
    unlock: list[str] = dataclasses.field(default_factory=list)
    skip_start: list[str] = dataclasses.field(default_factory=list)  #: hosts that stay stopped or locked on request
    ask: list[str] = dataclasses.field(default_factory=list)  #: hosts that wait and then report again
    awaited: list[str] = dataclasses.field(default_factory=list)  #: node IDs
    seconds: int = 0  #: limit of the wait
    transient_states: list[str] = dataclasses.field(default_factory=list)  #: states in which a host is polled again
    holds_tasks: bool = False  #: whether tasks with local data are held as soon as the quorum returns
    goal: str = "a quorum"  #: for the name of the waiting task


@dataclasses.dataclass(kw_only=True)
class JoinsPlan(Plan):
    """The plan for the joins of all managers, or of all workers."""

    through: JoinEndpoint
    joining: dict[str, JoinStep] = dataclasses.field(default_factory=dict)
    holds: list[HeldNode] = dataclasses.field(default_factory=list)
    may_need_release: bool = True  #: false if nothing is parked or held, and this run holds nothing either
    may_be_held: bool = True  #: false if no task is held, and this run holds none
    kept_out: dict[str, str] = dataclasses.field(default_factory=dict)  #: why each refused host may not join
    not_joined: list[str] = dataclasses.field(default_factory=list)  #: hosts that would join if joins were enabled


@dataclasses.dataclass(frozen=True)
class EarlyStart:
    """The hosts and paths for one run of roles/swarm/tasks/start_early.yml."""

    hosts: list[str]  #: the hosts whose storage is listed first
    paths: list[str]  #: the bind mounts to look for


@dataclasses.dataclass(kw_only=True)
class ManagersPlan(JoinsPlan):
    first_workers: dict[str, JoinStep] = dataclasses.field(default_factory=dict)  #: they join before the managers
    early_start: EarlyStart | None = None  #: before the managers join
    gone: list[NodeRef] = dataclasses.field(default_factory=list)  #: node entries to remove
    excused: list[str] = dataclasses.field(default_factory=list)  #: hosts whose absence the operator asked for


@dataclasses.dataclass(kw_only=True)
class WaitPlan(Plan):
    early_start: EarlyStart | None = None  #: before the wait
    awaited: list[str]  #: IDs of the nodes that may reconnect by themselves
    seconds: int
    goal: str  #: for the name of the waiting task
    through: JoinEndpoint
    reconnect: list[str] = dataclasses.field(default_factory=list)  #: workers that know no current manager's address
    managers: list[RemoteManager] = dataclasses.field(default_factory=list)  #: the addresses that those workers get
    holds: list[HeldNode] = dataclasses.field(default_factory=list)  #: applied before their engines restart
    refused: dict[str, str] = dataclasses.field(default_factory=dict)  #: why a worker that is cut off may not restart


@dataclasses.dataclass(kw_only=True)
class WorkersPlan(JoinsPlan):
    expected: list[str]  #: IDs of the nodes that should be ready at the end
    wait_began: float | None
    has_waited: bool = False  #: whether any node was awaited before these joins
    leader: str = ""  #: the node ID of a leader that steps down first
    steps_down_on: str = ""  #: the host that makes it step down
    #: Why each worker is still cut off that the managers list as ready, because its heartbeat has not expired yet.
    cut_off: dict[str, str] = dataclasses.field(default_factory=dict)
    releases_tasks: bool = False  #: whether tasks were held when the quorum returned


@dataclasses.dataclass(kw_only=True)
class ReturnPreview(Plan):
    """The changes that bringing the nodes back would make, as roles/swarm/tasks/preview_return.yml finds them."""

    changes: list[str]  #: lines for the plan of the operation; none if all nodes and services are back


def previewed_changes(play: Play) -> list[str]:
    """Return what bringing the nodes back would change, if the run has looked."""
    preview = play.outcome("returning", ReturnPreview).value
    return preview.changes if preview else []


def decided_at(play: Play, name: str) -> float | None:
    """Return when a registered plan was made, or None if it was skipped."""
    plan = play.outcome(name, Plan).value
    return plan.decided_at if plan else None


def rejoin_phases(play: Play) -> list[Phase]:
    """Return the phases of bringing the nodes back that have run, for the timeline in a report."""
    phases = []
    if wake := play.outcome("wake", WakePlan).value:
        phases.append(Phase("start and unlock nodes", wake.decided_at, is_idle=not (wake.start or wake.unlock)))
    if managers := play.outcome("managers", ManagersPlan).value:
        title = "join new workers and managers" if managers.first_workers else "join managers"
        phases.append(Phase(title, managers.decided_at, is_idle=not (managers.joining or managers.first_workers)))
    if workers := play.outcome("workers", WorkersPlan).value:
        if workers.wait_began is not None:
            phases.append(Phase("wait for nodes to reconnect", workers.wait_began, is_idle=not workers.has_waited))
        if play.has_result("late_outcome") and play.outcome("late_outcome", object).succeeded:
            phases.append(Phase("join workers, and restore large data", workers.decided_at))
        else:
            phases.append(Phase("join workers", workers.decided_at, is_idle=not workers.joining))
    if not play.outcome("unparked", object).skipped and (began := decided_at(play, "hosts")) is not None:
        phases.append(Phase("start tasks on their data", began))
    return phases
