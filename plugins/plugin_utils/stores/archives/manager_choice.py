# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose which manager of a swarm is backed up, and whether its engine is stopped for that. Pure."""

import dataclasses

from ....module_utils import say
from ....module_utils.engine.quorum import quorum_health, stop_reasons, stop_warnings
from ....module_utils.workloads.impact import Event, Impact, impact_of
from ....module_utils.workloads.node_rules import IN_MAINTENANCE
from ....module_utils.workloads.other_runs import run_in_progress
from ....module_utils.workloads.workload import Workloads
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.options.backup import BackupOptions
from ...framework.planning.plan import Play
from ...framework.planning.swarm_workloads import SITE_PREFIX, shared_volumes, workloads_of
from ...framework.planning.swarms import Swarm, describe_states


@dataclasses.dataclass(frozen=True)
class ManagerChoice:
    """The manager and the method, hot or cold, that are chosen for the backup of one swarm."""

    swarm: Swarm  #: its host is the manager that is backed up, its problem why none is
    method: str = ""  #: `cold` or `hot`
    reason: str = ""  #: why `auto` has chosen a hot backup
    peer: str = ""  #: the manager that makes a leader step down first
    impact: tuple[str, ...] = ()  #: what the stop will do to the applications
    ports: tuple[str, ...] = ()  #: the published ports that it closes on the manager
    shared: tuple[str, ...] = ()  #: the shared storage of the manager


@dataclasses.dataclass(frozen=True)
class _BackupCandidate:
    host: str
    info: HostInfo
    impact: Impact

    @property
    def availability(self) -> str:
        return next((node.availability for node in self.info.nodes if node.id == self.info.node_id), "active")

    @property
    def is_in_maintenance(self) -> bool:
        """Whether this manager is marked as in maintenance, so that maintain may restart it at any moment."""
        return any(IN_MAINTENANCE in node.labels for node in self.info.nodes if node.id == self.info.node_id)

    @property
    def leads_others(self) -> bool:
        """Whether this manager leads other managers, whose API would hang while it is stopped."""
        return leads_others(self.info)

    @property
    def hot_rank(self) -> tuple[object, ...]:
        return (
            bool(self.info.unstartable),
            self.is_in_maintenance,
            self.leads_others,
            self.availability != "drain",
            self.host,
        )

    @property
    def cold_rank(self) -> tuple[object, ...]:
        """The sort key for a cold backup: impact on applications, then a leader change, then the number of restarted tasks."""
        *harm, tasks = self.impact.disturbance
        return bool(self.info.unstartable), harm, self.leads_others, tasks, self.hot_rank


def possible_managers(infos: HostInfos) -> HostInfos:
    """Return the hosts that are, or may be, managers."""
    return {host: info for host, info in infos.items() if info.state not in ("worker", "inactive")}


def leads_others(info: HostInfo) -> bool:
    """Whether the host is the leader of a swarm with several managers."""
    return info.is_leader and info.quorum is not None and info.quorum.managers > 1


def choose(swarm: Swarm, play: Play) -> ManagerChoice:
    """Choose the manager to back up, and whether hot or cold. The candidates are those that the user has named, or else all."""
    options = play.options_for(BackupOptions)
    managers = [host for host, info in swarm.infos.items() if info.state == "manager"]
    named = [host for host in options.hosts if host in swarm.infos]
    unusable = {host: swarm.infos[host] for host in named if host not in managers}
    if swarm.problem or unusable:
        return ManagerChoice(dataclasses.replace(swarm, host=None, problem=swarm.problem or describe_states(unusable)))
    workloads = workloads_of(play, swarm.view, swarm.infos.values())
    candidates = [
        _BackupCandidate(host, swarm.infos[host], impact_of(workloads, [swarm.infos[host].node_id], Event.RESTART))
        for host in named or managers
    ]
    stoppable = candidates
    reason = ""
    if options.method == "auto":
        other_run = run_in_progress("stop a manager", swarm.view.nodes, workloads.services, play.now)
        objections = [
            other_run.cause if other_run else _objection(candidate, swarm, options, has_peer=len(managers) > 1)
            for candidate in candidates
        ]
        stoppable = [candidate for candidate, objection in zip(candidates, objections, strict=True) if not objection]
        reason = say.join("; ", dict.fromkeys(objections))
    if options.method == "hot" or not stoppable:
        chosen = min(candidates, key=lambda candidate: candidate.hot_rank)
        return ManagerChoice(dataclasses.replace(swarm, host=chosen.host), "hot", reason)
    return _choose_cold(swarm, stoppable, managers, workloads, options.leader)


def _choose_cold(
    swarm: Swarm, candidates: list[_BackupCandidate], managers: list[str], workloads: Workloads, leader: str
) -> ManagerChoice:
    if leader == "refuse":
        candidates = [candidate for candidate in candidates if not candidate.leads_others] or candidates
    chosen = min(candidates, key=lambda candidate: candidate.cold_rank)
    peer = ""
    if chosen.leads_others and leader == "step_down":
        peer = next((host for host in managers if host != chosen.host), "")
    return ManagerChoice(
        dataclasses.replace(swarm, host=chosen.host, problem=_refusal(chosen, leader, has_peer=bool(peer))),
        "cold",
        peer=peer,
        impact=tuple(chosen.impact.lines()),
        ports=tuple(map(str, chosen.impact.ports)),
        shared=tuple(shared_volumes(workloads, chosen.info.node_id)),
    )


def _objection(candidate: _BackupCandidate, swarm: Swarm, options: BackupOptions, *, has_peer: bool) -> str:
    """Return why the method `auto` must not stop a manager for a cold backup; empty if it may."""
    host = candidate.host
    info = candidate.info
    health = quorum_health(info.nodes)
    is_allowed = options.allow_control_plane_outage and health.reachable == health.managers <= 2
    if any(stop_reasons(info.nodes, [info.node_id])) and not is_allowed:
        return "it is the only manager" if health.managers == 1 else "stopping a manager would cost the quorum"
    if doubt := next(stop_warnings(info.nodes, [info.node_id]), ""):
        return doubt
    if not info.facts.workloads or not swarm.view.facts.workloads:
        return f"the workloads of {host} could not be read"
    if candidate.impact.interrupted:
        return f"stopping {host} would interrupt {', '.join(candidate.impact.interrupted)}"
    if candidate.impact.ports and options.managers_take_traffic:
        ports = ", ".join(map(str, candidate.impact.ports))
        return f"a stop would close the published ports {ports}, and backup_managers_take_traffic is true"
    if candidate.impact.effects and candidate.availability == "pause":
        return f"{host} is paused, and would not get its tasks back"
    return _refusal(candidate, options.leader, has_peer=has_peer)


def _refusal(candidate: _BackupCandidate, leader: str, *, has_peer: bool) -> str:
    """Return why a manager must not be stopped even on request; empty if it may be stopped."""
    if candidate.info.unstartable:
        return say.text(t"the engine of {candidate.host} would not start again: {candidate.info.unstartable}")
    if candidate.leads_others and leader == "refuse":
        return say.text(
            t"{candidate.host} is the leader. To let it step down first, add {say.options({'backup_leader': 'step_down'})}"
        )
    if candidate.leads_others and leader == "step_down" and not has_peer:
        return f"{candidate.host} is the leader, and no other manager of its swarm is there to promote it again"
    attempted = f"stop {candidate.host}"
    impact = candidate.impact
    refusal = impact.refusal(attempted, prefix=SITE_PREFIX) or impact.loss_refusal(attempted, prefix=SITE_PREFIX)
    remedy = say.text(t"For a hot backup, which stops nothing, add {say.options({'backup_method': 'hot'})}")
    return say.text(t"{refusal} {remedy}") if refusal else ""
