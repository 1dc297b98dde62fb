# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unlock all locked managers in parallel, and wait for the quorum of each swarm."""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.workload import Workloads
from ansible_collections.quorate.swarm.plugins.module_utils.results.engine import EngineResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.unlock import (
    QuorumNumbers,
    UnlockFacts,
    UnlockResult,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.failed_results import if_returned
from ansible_collections.quorate.swarm.plugins.plugin_utils.host_info import HostInfo, HostInfos
from ansible_collections.quorate.swarm.plugins.plugin_utils.options.unlock import UnlockOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarms import LEADERLESS, swarms_of

#: Seconds to wait for a leader. With one of three managers missing, it took up to 34.
WAIT = 60


@dataclasses.dataclass(kw_only=True)
class UnlockPlan(Plan):
    #: For each manager without a quorum, the cluster ID whose keys it gets from the escrow.
    steps: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(kw_only=True)
class WaitPlan(Plan):
    steps: dict[str, int] = dataclasses.field(default_factory=dict)  #: seconds that each manager waits for a leader


@dataclasses.dataclass(kw_only=True)
class FollowUpPlan(Plan):
    restart: list[str]  #: the managers whose blocked engine is restarted
    inspect: list[str]  #: the managers that found a leader, and are checked for an unfinished restart


@dataclasses.dataclass(kw_only=True)
class CompletionPlan(Plan):
    hosts: list[str]  #: the managers that are listed as down, or have standalone containers to start


@dataclasses.dataclass(frozen=True)
class HostStatus:
    """The latest state of a host, from swarm_info or swarm_unlock."""

    state: str
    description: str  #: the state as a phrase
    error: str
    quorum: QuorumNumbers
    key_matches: bool = False  #: in check mode, the state is still C(locked)
    stuck: bool = False

    @property
    def is_unlocked(self) -> bool:
        """Whether the manager is unlocked, or would be."""
        return not self.error and (self.state in ("manager", *LEADERLESS) or self.key_matches)


@dataclasses.dataclass(frozen=True)
class SwarmStatus:
    cluster_id: str
    managers: dict[str, HostStatus]

    @property
    def unlocked(self) -> list[HostStatus]:
        return [status for status in self.managers.values() if status.is_unlocked]

    @property
    def has_leader(self) -> bool:
        return any(status.state == "manager" for status in self.unlocked)

    @property
    def quorum(self) -> QuorumNumbers:
        """The counts from the manager that reaches the most others."""
        known = [status.quorum for status in self.managers.values() if status.quorum.managers]
        return max(known, key=lambda quorum: quorum.reachable or 0, default=QuorumNumbers())

    @property
    def can_have_quorum(self) -> bool:
        return len(self.unlocked) >= (self.quorum.majority or 1)


def plan(play: Play) -> UnlockPlan:
    """Select the managers that are locked or have no leader."""
    selected = {host: info for host, info in sorted(play.infos.items()) if info.state in ("locked", *LEADERLESS)}
    locked = ", ".join(host for host, info in selected.items() if info.state == "locked")
    lines = [f"Will unlock {locked}"] if locked else []
    if play.options_for(UnlockOptions).restart_if_stuck:
        lines += [f"If its engine has to be restarted, {line}" for line in _restart_impact(selected)]
    return UnlockPlan(lines=lines, steps={host: info.cluster_id for host, info in selected.items()})


def wait(play: Play) -> WaitPlan:
    """Decide how long each manager waits for a leader.

    Without an unlocked majority there is nothing to wait for, and an engine is queried only if it may be restarted.
    """
    steps: dict[str, int] = {}
    for swarm in _swarm_statuses(play, _host_statuses(play)):
        seconds = (play.site.swarm_wait_timeout or WAIT) if swarm.can_have_quorum else 0
        if seconds or play.options_for(UnlockOptions).restart_if_stuck:
            steps.update({host: seconds for host, status in swarm.managers.items() if status.state in LEADERLESS})
    return WaitPlan(steps=steps)


def follow_up(play: Play) -> FollowUpPlan:
    """Select the engines to restart and the managers to check, now that the wait is over."""
    tried, waited = _unlock_statuses(play, "tried"), _unlock_statuses(play, "waited")
    may_restart = play.options_for(UnlockOptions).restart_if_stuck
    return FollowUpPlan(
        restart=[host for host, status in waited.items() if status.stuck and may_restart],
        inspect=[host for host, status in {**tried, **waited}.items() if status.state == "manager"],
    )


def complete(play: Play) -> CompletionPlan:
    """Select the managers on which the check found an unfinished restart."""
    results = {host: outcome.read_as(EngineResult) for host, outcome in play.outcomes("checked", EngineResult).items()}
    return CompletionPlan(hosts=[host for host, result in results.items() if result.healed or _started(result)])


def report(play: Play) -> Plan:
    """Report on each swarm and host. A locked manager, or a swarm without a quorum, is a failure."""
    statuses = _host_statuses(play)
    swarms = _swarm_statuses(play, statuses)
    lines = [f"swarm {swarm.cluster_id}: {_describe_swarm(swarm, check=play.check)}" for swarm in swarms]
    with_leader = {host for swarm in swarms if swarm.has_leader for host in swarm.managers}
    for host, status in sorted(statuses.items()):
        lines.append(f"host {host}: {_describe_host(play, host, status, swarm_has_leader=host in with_leader)}")
    lines += [f"host {host}: {note}" for host in sorted(play.infos) for note in _describe_completion(play, host)]
    if not swarms:
        lines.append("FAILED: no swarm was found: no host of this play is a manager")
    if not any("FAILED: " in line for line in lines):
        return Plan(lines=lines)
    # A skipped host may be the cause of the failure.
    return Plan(lines=lines, failures=[line for line in lines if "FAILED: " in line or ": skipped, " in line])


def _restart_impact(infos: HostInfos) -> list[str]:
    """What restarts would stop. A manager that has had no quorum since its unlock runs only standalone containers."""
    workloads = Workloads(containers={host: info.facts.containers or () for host, info in infos.items()})
    return impact_of(workloads, list(infos), Event.RESTART).lines()


def _host_statuses(play: Play) -> dict[str, HostStatus]:
    statuses = {host: _initial_status(info) for host, info in play.infos.items()}
    statuses.update(_unlock_statuses(play, "tried"))
    statuses.update(_unlock_statuses(play, "waited"))
    for host, restart in play.outcomes("restarted", EngineResult).items():
        statuses[host] = dataclasses.replace(
            statuses[host],
            state="unreachable" if restart.unreachable else "locked",
            error=restart.cause or "locked again by the restart of its engine",
        )
    return statuses


def _initial_status(info: HostInfo) -> HostStatus:
    health = info.quorum
    quorum = QuorumNumbers(health.managers, health.majority, health.reachable) if health else QuorumNumbers()
    return HostStatus(state=info.state, description=info.why, error=info.cause, quorum=quorum)


def _unlock_statuses(play: Play, name: str) -> dict[str, HostStatus]:
    return {host: _status_after_unlock(outcome) for host, outcome in play.outcomes(name, UnlockResult).items()}


def _status_after_unlock(outcome: Outcome[UnlockResult]) -> HostStatus:
    facts, result = if_returned(outcome, UnlockFacts), outcome.value
    if outcome.unreachable:
        state = "unreachable"
    else:
        state = facts.state if facts and facts.state else "failed"
    return HostStatus(
        state=state,
        description=HostInfo({"state": state}, partial=True).why,
        error=outcome.cause,
        quorum=facts.quorum if facts else QuorumNumbers(),
        key_matches=result is not None and result.outcome == "unlocked",
        stuck=result is not None and result.stuck,
    )


def _swarm_statuses(play: Play, statuses: dict[str, HostStatus]) -> list[SwarmStatus]:
    swarms = []
    for swarm in swarms_of(play.infos):
        hosts = [host for host, info in swarm.infos.items() if info.state not in ("worker", "unreachable")]
        if hosts:
            swarms.append(SwarmStatus(swarm.cluster_id, {host: statuses[host] for host in hosts}))
    return swarms


def _describe_swarm(swarm: SwarmStatus, *, check: bool) -> str:
    quorum = swarm.quorum
    if swarm.has_leader:
        return f"has a quorum, {quorum.reachable} of {quorum.managers} managers reachable"
    unlocked = f"{len(swarm.unlocked)} of {quorum.managers or 'its'} managers"
    if check and swarm.can_have_quorum:
        return f"{unlocked} would be unlocked"
    failure = f"FAILED: no quorum: {unlocked} known to be unlocked, {quorum.majority or 'a majority'} needed"
    if swarm.can_have_quorum:
        return f"{failure}. They have elected no leader yet: run again, and then quorate.swarm.health to find the cause"
    return failure


def _describe_host(play: Play, host: str, status: HostStatus, *, swarm_has_leader: bool) -> str:
    if status.state == "unreachable":
        return "skipped, it cannot be reached"
    if status.state in ("inactive", "worker"):
        return f"nothing to unlock, {status.description}"
    if status.error:
        return f"FAILED: {status.error}"
    if status.state in LEADERLESS and swarm_has_leader:
        return "FAILED: it is unlocked, but has not found the leader of its swarm; see the journal of its engine"
    if not status.is_unlocked:
        return f"FAILED: {status.description}"
    attempt = if_returned(play.outcome("tried", UnlockResult, host), UnlockFacts)
    text = "was not locked"
    if attempt and attempt.unlock_key_fingerprint:
        text = f"{'would be unlocked' if play.check else 'unlocked'} with key {attempt.unlock_key_fingerprint}"
    if attempt and attempt.recovered:
        text += (
            ", which is not stored anywhere because a rotation was interrupted; run quorate.swarm.rotate_unlock_key now"
        )
    if status.stuck:
        text += (
            " and waits for the others; until they are unlocked, swarm requests hang and its engine takes 90 s to stop"
        )
    return text


def _describe_completion(play: Play, host: str) -> list[str]:
    """What was done on a host after its unlock, or could not be done."""
    outcome = play.outcomes("completed", EngineResult).get(host) or play.outcome("checked", EngineResult, host)
    result = outcome.read_as(EngineResult)
    verb = "would be" if play.check else "was"
    notes = []
    if result.healed:
        notes.append(f"the swarm listed it as down, so its engine {verb} restarted and unlocked again")
    notes += [f"container {name} {verb} started again" for name in _started(result)]
    if outcome.failed:
        notes.append(f"FAILED: {outcome.cause}")
    return notes


def _started(result: EngineResult) -> list[str]:
    return result.containers.started if result.containers else []
